//! Definition of the command line. The doc comments are the text of `--help`.

use std::path::PathBuf;

use clap::{Parser, ValueEnum};
use document::Dur;

/// Run a scenario on real servers with real worker processes, and compare it with the simulation
#[derive(Parser)]
#[command(
    name = "fencepost live",
    bin_name = "fencepost live",
    version,
    after_help = "The run takes as long as the scenario. Servers that it starts listen on 127.0.0.1 only.\n\n\
        Passwords for --endpoint come from the URL, or from ETCDCTL_USER and ETCDCTL_PASSWORD, REDISCLI_AUTH and \
        PGPASSWORD.\n\n\
        Exit codes: 0 no safety violation, 1 a safety violation, 2 the run is inconclusive, has failed or was interrupted."
)]
pub(crate) struct Args {
    /// Story, TOML or JSON file, or `-` for standard input
    #[arg(value_name = "NAME|FILE|-")]
    pub(crate) scenario: String,
    /// Lock service [default: the scenario's]
    #[arg(long, value_enum, value_name = "SERVICE")]
    pub(crate) on: Option<Service>,
    /// Database for the stores
    #[arg(long, value_enum, value_name = "DATABASE", default_value_t = Database::Postgres)]
    pub(crate) store: Database,
    /// Variant of the scenario to run
    #[arg(long, value_name = "NAME")]
    pub(crate) variant: Option<String>,
    /// Change a value of the scenario, for example store.billing.kind=unfenced; can be repeated
    #[arg(long = "set", value_name = "PATH=VALUE")]
    pub(crate) sets: Vec<String>,
    /// End the run at this time; later faults are skipped
    #[arg(long, value_name = "DURATION")]
    pub(crate) until: Option<Dur>,
    /// Use a running server instead of starting one: http:// or https://HOST:2379 (etcd), redis:// or
    /// rediss://HOST, zookeeper://HOST:2181 or postgres://USER@HOST/DATABASE; once for each service
    #[arg(long, value_name = "URL")]
    pub(crate) endpoint: Vec<String>,
    /// Trust these certificates (PEM) for TLS [default: those of the system]
    #[arg(long, value_name = "FILE")]
    pub(crate) cacert: Option<PathBuf>,
    /// Client certificate (PEM) for etcd or Redis
    #[arg(long, value_name = "FILE")]
    pub(crate) cert: Option<PathBuf>,
    /// Private key (PEM) of the client certificate
    #[arg(long, value_name = "FILE", requires = "cert")]
    pub(crate) key: Option<PathBuf>,
    /// Let all users of this machine use the client certificate during the run, through its ports on 127.0.0.1
    #[arg(long)]
    pub(crate) share_cert: bool,
    /// Text that your library puts before the name of a lock, for example mutex: [default: searched for]
    #[arg(long, value_name = "TEXT")]
    pub(crate) key_prefix: Option<String>,
    /// Run your own command as a worker, for example "A=python3 worker.py"; can be repeated
    #[arg(long, value_name = "NAME=COMMAND")]
    pub(crate) worker: Vec<String>,
    /// Write a file: .toml (scenario with the recording), .svg (timeline), .json or .md (report); can be
    /// repeated
    #[arg(long, short, value_name = "FILE", value_parser = output)]
    pub(crate) output: Vec<PathBuf>,
    /// Let the output replace an input or an existing scenario
    #[arg(long)]
    pub(crate) force: bool,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub(crate) enum Service {
    Etcd,
    Redis,
    Zookeeper,
    /// A lease in a row of PostgreSQL
    #[value(alias = "postgres")]
    PostgresRow,
    /// An advisory lock of PostgreSQL
    PostgresAdvisory,
}

impl Service {
    /// Returns the kind of the lock service in documents.
    pub(crate) fn kind(self) -> &'static str {
        match self {
            Self::Etcd => "etcd",
            Self::Redis => "redis",
            Self::Zookeeper => "zookeeper",
            Self::PostgresRow => "postgres-row",
            Self::PostgresAdvisory => "postgres-advisory",
        }
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub(crate) enum Database {
    /// PostgreSQL
    Postgres,
}

/// Checks the name of a file before the run: its end gives the format.
fn output(file: &str) -> Result<PathBuf, String> {
    let file = PathBuf::from(file);
    if let Some(folder) = file.parent().filter(|folder| !folder.as_os_str().is_empty() && !folder.is_dir()) {
        return Err(format!("there is no folder {}", folder.display()));
    }
    let is_known = file
        .extension()
        .is_some_and(|extension| ["toml", "svg", "json", "md"].iter().any(|known| extension == *known));
    if is_known {
        Ok(file)
    } else {
        Err("expected a name that ends with .toml, .svg, .json or .md".to_owned())
    }
}

//! `fencepost new`: prints the document for a system that flags describe.

use std::ffi::OsStr;
use std::path::PathBuf;

use anyhow::{Result, bail};
use clap::builder::{PossibleValue, PossibleValuesParser, StringValueParser, TypedValueParser};
use clap::{Arg, Args, Command, ValueEnum};
use document::lint::Rule;
use document::new_document::{Incident, LockChoice, STORES, System, Workload};
use document::{Dur, Value};
use files::{OutputFile, Protected};

use crate::CommandOutcome;
use crate::output::{print_warning, write_output};

#[derive(Debug, Args)]
pub(crate) struct NewArgs {
    /// What the workers do
    #[arg(value_parser = workloads())]
    workload: Workload,
    /// Client library, or a service such as redis or message-queue [default: a usual one for the workload]
    #[arg(long, alias = "client", value_name = "NAME", value_parser = Locks)]
    lock: Option<&'static LockChoice>,
    /// Duration of the lease, or `never`; for Kafka, max.poll.interval.ms [default: the product's]
    #[arg(long, alias = "ttl", value_name = "DURATION")]
    lease: Option<String>,
    /// Time without a renewal after which the client gives up its lock, before the lease ends [default: the library's]
    #[arg(long, value_name = "DURATION")]
    give_up: Option<Dur>,
    /// The client renews the lease until one renewal fails, and does not tell the worker
    #[arg(long, conflicts_with = "give_up")]
    renewals_stop_after_error: bool,
    /// The job's transaction commits after the release of the lock
    #[arg(long)]
    commit_after_release: bool,
    /// Duration of the job, 100ms to 48h; for a leader, the time between its writes [default: a part of the lease]
    #[arg(long, value_name = "DURATION")]
    job: Option<Dur>,
    /// Interval of a scheduled job [default: a minute, or more for a long job]
    #[arg(long, value_name = "DURATION")]
    every: Option<Dur>,
    /// What the job does: "emails sent" is one write at its end, "20 emails sent" are 20 during it
    #[arg(long, value_name = "WORDS")]
    does: Option<String>,
    /// What the job writes to
    #[arg(long, value_enum, default_value_t = StoreArg::Plain)]
    store: StoreArg,
    /// Name of that store, such as "balance"
    #[arg(long, value_name = "NAME")]
    store_name: Option<String>,
    /// Number of workers, 1 to 26; with raft at least 3
    #[arg(long, value_name = "N", default_value_t = 2)]
    workers: usize,
    /// What goes wrong during the first worker's job
    #[arg(long, value_enum)]
    fault: Option<FaultArg>,
    /// Duration of a fault that ends, or the size of a clock's jump [default: longer than a takeover]
    #[arg(long = "for", value_name = "DURATION", requires = "fault")]
    length: Option<Dur>,
    /// Write to a file instead of standard output
    #[arg(long, short, value_name = "FILE")]
    output: Option<PathBuf>,
    /// Let the output replace an existing scenario
    #[arg(long)]
    force: bool,
}

/// The entries of [`STORES`], in their order.
#[derive(Clone, Copy, Debug, ValueEnum)]
enum StoreArg {
    /// A database, file or bucket that checks nothing
    Plain,
    /// A table that checks fencing tokens
    Fenced,
    /// A table with a version column
    Versioned,
    /// An API without idempotency keys
    Api,
    /// An API with idempotency keys
    IdempotentApi,
    /// S3 objects, written with If-Match
    S3IfMatch,
    /// A Kafka topic, written in transactions
    Kafka,
    /// A table with a unique key for each item
    UniqueKey,
    /// A table in the lock's own PostgreSQL, which checks the lock with each write
    SameDatabase,
}

#[derive(Clone, Copy, Debug, ValueEnum)]
enum FaultArg {
    /// The holder is paused
    Pause,
    /// The holder's machine fails, and does not come back
    LostNode,
    /// The holder cannot reach the lock service
    Partition,
    /// The wall clock that decides the expiry jumps forward
    ClockJump,
    /// The lock service's leader, or its only server, crashes just after the grant
    Failover,
    /// The lock service answers no worker
    Outage,
    /// The holder gets SIGTERM
    Deploy,
    /// The job hangs in a call that never returns, while its renewals go on
    Hang,
}

fn workloads() -> impl TypedValueParser<Value = Workload> {
    let texts = Workload::ALL.iter().map(|workload| workload.text());
    let names = PossibleValuesParser::new(texts.map(|text| PossibleValue::new(text.name).help(text.about)));
    names.try_map(|name| Workload::named(&name).ok_or("unknown workload"))
}

/// Reads `--lock`. The error for another name leads to the product's model, and does not list all locks.
#[derive(Clone)]
struct Locks;

impl TypedValueParser for Locks {
    type Value = &'static LockChoice;

    fn parse_ref(
        &self,
        command: &Command,
        arg: Option<&Arg>,
        value: &OsStr,
    ) -> Result<Self::Value, clap::Error> {
        let named =
            |name: String| LockChoice::named(&name.to_ascii_lowercase()).ok_or_else(|| lock_hint(&name));
        StringValueParser::new().try_map(named).parse_ref(command, arg, value)
    }

    fn possible_values(&self) -> Option<Box<dyn Iterator<Item = PossibleValue> + '_>> {
        let value = |lock: &'static LockChoice| PossibleValue::new(lock.name.as_str()).help(&lock.title);
        Some(Box::new(LockChoice::all().iter().map(value)))
    }
}

fn lock_hint(name: &str) -> String {
    match LockChoice::search(name) {
        Some((_, Some(stand_in))) => stand_in.hint(),
        Some((lock, None)) => format!("did you mean `{}`?", lock.name),
        None => format!("{} `fencepost new --help` lists all locks", LockChoice::NOT_FOUND),
    }
}

pub(crate) fn new(args: NewArgs) -> Result<CommandOutcome> {
    if args.workload == Workload::ReadModifyWrite && args.does.is_some() {
        bail!(
            "--does: a read-modify-write only replaces a value; drop --does, and name its store with --store-name"
        );
    }
    let mut system = System::new(args.workload);
    system.lock = args.lock.unwrap_or(system.lock);
    system.lease = args.lease.unwrap_or_default();
    system.give_up = args.give_up.map(Into::into);
    system.stops_renewing_after_error = args.renewals_stop_after_error;
    system.commits_after_release = args.commit_after_release;
    system.job = args.job.map(Into::into);
    system.every = args.every.map(Into::into);
    system.does = args.does.unwrap_or_default();
    system.store = &STORES[args.store as usize];
    system.store_name = args.store_name.unwrap_or_default();
    system.workers = args.workers;
    system.incident = match args.fault {
        None | Some(FaultArg::Hang) => Incident::Nothing,
        Some(FaultArg::Pause) => Incident::Pause,
        Some(FaultArg::LostNode) => Incident::LostNode,
        Some(FaultArg::Partition) => Incident::Partition,
        Some(FaultArg::ClockJump) => Incident::ClockJump,
        Some(FaultArg::Failover) => Incident::Failover,
        Some(FaultArg::Outage) => Incident::Outage,
        Some(FaultArg::Deploy) => Incident::Deploy,
    };
    system.hangs = matches!(args.fault, Some(FaultArg::Hang));
    if system.hangs && args.length.is_some() {
        bail!("--for: a job that hangs does not go on; drop --for, or use --fault pause");
    }
    system.incident_length = args.length.map(Into::into);
    let document = explore::with_placed_fault(system.document()?);
    let scenario = document.scenario()?;
    let is_same = |text: &str| text == document.text();
    let protected = Protected::unless(args.force, Vec::new()).except(&is_same);
    let file = args.output.map(|path| OutputFile::new(&path, &protected)).transpose()?;
    if let Some(about) = document.at("about").and_then(Value::as_str) {
        print_warning(about);
    }
    for finding in document.lint(&scenario) {
        if finding.rule == Rule::AdjustedLease {
            print_warning(&finding.problem.message);
        }
    }
    write_output(document.text().as_bytes(), file.as_ref())?;
    Ok(CommandOutcome::Done)
}

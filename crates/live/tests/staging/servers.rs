//! Servers as a staging cluster has them: with TLS and a password.

use std::fs;
use std::net::{SocketAddr, TcpStream};
use std::path::Path;
use std::process::Command;
use std::time::{Duration, Instant};

use servers::etcd::Member;
use servers::{Program, reserve_address};
use tempfile::TempDir;

use crate::{path, postgres_programs, program};

/// It has characters that a URL must escape.
pub(super) const PASSWORD: &str = "zebra/7@quartz";
pub(super) const IN_URL: &str = "zebra%2F7%40quartz";

/// Certificates for localhost, and the servers that use them.
pub(super) struct Staging {
    programs: Vec<Program>,
    folder: TempDir,
}

impl Staging {
    /// `server.pem` and `client.pem` are signed by `ca.pem`. `own.pem` is self-signed.
    pub(super) fn new() -> Self {
        let staging = Self { programs: Vec::new(), folder: tempfile::tempdir().unwrap() };
        let signed = "-CA ca.pem -CAkey ca.key -addext basicConstraints=CA:FALSE";
        for (name, issuer) in [("ca", ""), ("own", ""), ("server", signed), ("client", signed)] {
            // etcd's JSON API refuses a certificate with a common name.
            staging.shell(&format!(
                "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 2 -subj /O={name} \
                 -addext subjectAltName=DNS:localhost -keyout {name}.key -out {name}.pem {issuer}"
            ));
        }
        staging
    }

    pub(super) fn file(&self, name: &str) -> String {
        self.folder.path().join(name).display().to_string()
    }

    /// Runs a command until it succeeds, because a server may still be starting. Returns its output.
    pub(super) fn shell(&self, script: &str) -> String {
        let start = Instant::now();
        loop {
            let mut command = Command::new("sh");
            command.args(["-c", script]).current_dir(&self.folder).env("PATH", path());
            let output = command.env("PGPASSWORD", PASSWORD).env("REDISCLI_AUTH", PASSWORD).output().unwrap();
            if output.status.success() {
                return String::from_utf8_lossy(&output.stdout).trim().to_owned();
            }
            assert!(start.elapsed() < Duration::from_secs(60), "{script}: {output:?}");
            std::thread::sleep(Duration::from_millis(100));
        }
    }

    fn start(&mut self, describe: impl FnOnce(SocketAddr, &Path) -> Program) -> u16 {
        let address = reserve_address().unwrap();
        let folder = self.folder.path().join(address.port().to_string());
        fs::create_dir(&folder).unwrap();
        let mut program = describe(address, &folder);
        program.start().unwrap();
        while TcpStream::connect(address).is_err() {
            program.check().unwrap();
            std::thread::sleep(Duration::from_millis(50));
        }
        self.programs.push(program);
        address.port()
    }

    /// Starts a server that also requires a client certificate.
    pub(super) fn redis(&mut self) -> u16 {
        self.start(|address, folder| {
            let server = servers::redis::server(
                "Redis",
                program("redis-server").as_ref(),
                (address.ip(), 0).into(),
                folder,
            );
            let server = server.args(["--tls-port", &address.port().to_string(), "--requirepass", PASSWORD]);
            let server = server.args(["--tls-cert-file", "../server.pem", "--tls-key-file", "../server.key"]);
            server.args(["--tls-ca-cert-file", "../ca.pem", "--save", ""])
        })
    }

    pub(super) fn redis_cli(&self, port: u16, command: &str) -> String {
        self.shell(&format!("redis-cli -h localhost -p {port} --tls --cacert ca.pem --cert client.pem --key client.key {command}"))
    }

    /// Starts a member whose user `tester` may use only keys that start with `fencepost_`. Tokens last 2 s.
    pub(super) fn etcd(&mut self, path: &Path) -> u16 {
        let port = self.start(|client, folder| {
            let members = [Member { name: "n1".into(), client, peer: reserve_address().unwrap() }];
            let urls = ["listen", "advertise"].map(|kind| format!("--{kind}-client-urls=https://{client}"));
            let server = servers::etcd::server(path, &members[0], &members, folder).args(urls);
            server.args([
                "--cert-file=../server.pem",
                "--key-file=../server.key",
                "--auth-token-ttl=2",
                "--bcrypt-cost=4",
            ])
        });
        for command in [
            &format!("user add root:{PASSWORD}"),
            "user grant-role root root",
            &format!("user add tester:{PASSWORD}"),
            "role add runs",
            "role grant-permission runs --prefix readwrite fencepost_",
            "user grant-role tester runs",
            "auth enable",
        ] {
            self.etcdctl(port, command);
        }
        port
    }

    pub(super) fn etcdctl(&self, port: u16, command: &str) -> String {
        self.shell(&format!("etcdctl --endpoints https://localhost:{port} --cacert ca.pem {command}"))
    }

    /// Starts a server that accepts only TLS, with the self-signed certificate.
    pub(super) fn postgres(&mut self) -> u16 {
        self.postgres_for("hostssl")
    }

    /// Starts a server that offers TLS, and accepts the connections of this type in `pg_hba.conf`.
    pub(super) fn postgres_for(&mut self, rule: &str) -> u16 {
        let files = [
            format!("--ssl-cert-file={}", self.file("own.pem")),
            format!("--ssl-key-file={}", self.file("own.key")),
        ];
        let port = self.start(|address, folder| {
            servers::postgres::create(&postgres_programs(), folder, Some(PASSWORD)).unwrap();
            fs::write(folder.join("data/pg_hba.conf"), format!("{rule} all all all scram-sha-256\n"))
                .unwrap();
            servers::postgres::server("PostgreSQL", &postgres_programs(), address, folder)
                .args(["--ssl=on"])
                .args(files)
        });
        self.psql(port, "SELECT 1");
        port
    }

    pub(super) fn psql(&self, port: u16, query: &str) -> String {
        self.shell(&format!("psql postgres://postgres@localhost:{port}/postgres -XAtc \"{query}\""))
    }

    /// Starts PgBouncer without TLS, in the mode for transactions. `ignored` are startup parameters.
    pub(super) fn pgbouncer(&mut self, server: u16, ignored: &str) -> u16 {
        self.start(|address, folder| {
            let port = address.port();
            let settings = format!(
                "[databases]\n* = host=127.0.0.1 port={server}\n[pgbouncer]\nlisten_addr = 127.0.0.1\nlisten_port = {port}\n\
                 unix_socket_dir =\nauth_type = scram-sha-256\nauth_file = users\npool_mode = transaction\n\
                 server_round_robin = 1\nserver_tls_sslmode = require\nignore_startup_parameters = {ignored}\n"
            );
            fs::write(folder.join("users"), format!("\"postgres\" \"{PASSWORD}\"\n")).unwrap();
            crate::pgbouncer(folder, &settings)
        })
    }
}

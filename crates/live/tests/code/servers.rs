//! Servers for one test. PostgreSQL has a socket file in its own folder. Redis has a reserved port, because
//! `redis-cli -c` refuses a socket file.

use std::fs::{self, Permissions};
use std::net::SocketAddr;
use std::os::unix::fs::PermissionsExt as _;
use std::path::Path;
use std::process::Command;
use std::time::{Duration, Instant};

use servers::Program;
use tempfile::TempDir;

use crate::scripts::{Ran, bash, prints};
use crate::{path, pgbouncer, postgres_programs, program};

fn write_redis_client(folder: &Path, address: SocketAddr) {
    // A program and not a function, because `timeout` starts it.
    let client = folder.join("redis-cli");
    let (host, port) = (address.ip(), address.port());
    fs::write(&client, format!("#!/bin/sh\nexec '{}' -h {host} -p {port} \"$@\"\n", program("redis-cli")))
        .unwrap();
    fs::set_permissions(&client, Permissions::from_mode(0o700)).unwrap();
}

fn shell_with_redis(folder: &Path, script: &str) -> Ran {
    Ran::of(bash(folder, &format!("PATH=$PWD:$PATH\n{script}")).env("PATH", path()))
}

/// Runs a script with the defaults of psql. Its environment has the address, for a second client.
fn psql(folder: &Path, script: &str) -> Ran {
    fs::write(folder.join("script.sql"), script).unwrap();
    let mut psql = Command::new(program("psql"));
    psql.env_clear().env("PATH", path()).env("PGHOST", folder).env("PGUSER", "postgres");
    Ran::of(psql.args(["-XAt", "-f", "script.sql"]).current_dir(folder))
}

fn private_folder() -> TempDir {
    tempfile::Builder::new().permissions(Permissions::from_mode(0o700)).tempdir().unwrap()
}

pub(super) struct Server {
    program: Program,
    folder: TempDir,
    client: fn(&Path, &str) -> Ran,
}

impl Server {
    pub(super) fn redis() -> Self {
        Self::redis_with(&program("redis-server"), &[])
    }

    pub(super) fn redis_6() -> Self {
        Self::redis_with(&crate::servers().join("redis-6/bin/redis-server").display().to_string(), &[])
    }

    /// Starts a cluster with one node. Its bus needs a port, although no other node uses it.
    pub(super) fn redis_cluster() -> Self {
        let bus = servers::reserve_address().unwrap().port().to_string();
        let server =
            Self::redis_with(&program("redis-server"), &["--cluster-enabled", "yes", "--cluster-port", &bus]);
        prints(&server.run("redis-cli CLUSTER ADDSLOTSRANGE 0 16383"), "OK");
        server.wait_for("redis-cli CLUSTER INFO | grep cluster_state:ok")
    }

    fn redis_with(path: &str, options: &[&str]) -> Self {
        let (folder, address) = (private_folder(), servers::reserve_address().unwrap());
        write_redis_client(folder.path(), address);
        let settings = format!("bind {}\nport {}\nsave \"\"\n", address.ip(), address.port());
        fs::write(folder.path().join("redis.conf"), settings).unwrap();
        let mut server = Program::new("Redis", path, folder.path()).args(["redis.conf"]).args(options);
        server.start().unwrap();
        Self { program: server, folder, client: shell_with_redis }.wait_for("redis-cli PING")
    }

    /// Kills Redis, and starts it again with its files.
    pub(super) fn crashed_redis(mut self) -> Self {
        self.program.kill();
        self.program.start().unwrap();
        self.wait_for("redis-cli PING | grep PONG")
    }

    pub(super) fn postgres() -> Self {
        let (folder, programs) = (private_folder(), postgres_programs());
        servers::postgres::create(&programs, folder.path(), None).unwrap();
        let server =
            servers::postgres::server("PostgreSQL", &programs, ([127, 0, 0, 1], 5432).into(), folder.path());
        let mut server = server.args(["-F", "--listen-addresses=", "-k"]).args([folder.path()]);
        server.start().unwrap();
        Self { program: server, folder, client: psql }.wait_for("SELECT 1")
    }

    /// Starts PgBouncer in front of this PostgreSQL.
    pub(super) fn pgbouncer(&self, pool_mode: &str) -> Self {
        let folder = private_folder();
        let settings = format!(
            "[databases]\npostgres = host={} user=postgres\n[pgbouncer]\nunix_socket_dir = {}\nlisten_port = 5432\n\
             auth_type = any\npool_mode = {pool_mode}\n",
            self.folder.path().display(),
            folder.path().display()
        );
        let mut program = pgbouncer(folder.path(), &settings);
        program.start().unwrap();
        Self { program, folder, client: psql }.wait_for("SELECT 1")
    }

    fn wait_for(self, script: &str) -> Self {
        let start = Instant::now();
        while !self.run(script).succeeded {
            assert!(start.elapsed() < Duration::from_secs(60), "{:?}", self.run(script));
            std::thread::sleep(Duration::from_millis(50));
        }
        self
    }

    /// Runs a shell script for Redis, or an SQL script for PostgreSQL.
    pub(super) fn run(&self, script: &str) -> Ran {
        (self.client)(self.folder.path(), script)
    }
}

//! Runs on servers that others use too: in cluster mode, with few rights, and with data that must stay small.

use std::net::SocketAddr;
use std::path::Path;
use std::process::Command;
use std::time::{Duration, Instant};

use servers::etcd::Member;
use servers::{Program, reserve_address};
use tempfile::TempDir;

use crate::evidence::is_inconclusive;
use crate::{Live, program, redis_worker, with_workers};

const COUNTER: &str = "--set=lock.token=counter";

struct Server {
    _program: Program,
    _folder: TempDir,
    address: SocketAddr,
    /// The command line client, with the arguments that name the server.
    client: Vec<String>,
}

impl Server {
    fn start(
        client: impl FnOnce(SocketAddr) -> Vec<String>,
        describe: impl FnOnce(SocketAddr, &Path) -> Program,
    ) -> Self {
        let (address, folder) = (reserve_address().unwrap(), tempfile::tempdir().unwrap());
        let mut server = describe(address, folder.path());
        server.start().unwrap();
        Self { _program: server, _folder: folder, address, client: client(address) }
    }

    fn redis(options: &[&str]) -> Self {
        let server = Self::start(
            |address| vec![program("redis-cli"), "-p".to_owned(), address.port().to_string()],
            |address, folder| {
                servers::redis::server("Redis", program("redis-server").as_ref(), address, folder)
                    .args(options)
            },
        );
        server.wait_for("PING", "PONG");
        server
    }

    fn redis_cluster() -> Self {
        let bus = reserve_address().unwrap().port().to_string();
        let server = Self::redis(&["--cluster-enabled", "yes", "--cluster-port", &bus]);
        assert_eq!(server.ask("CLUSTER ADDSLOTSRANGE 0 16383"), "OK");
        server.wait_for("CLUSTER INFO", "cluster_state:ok");
        server
    }

    fn etcd(options: &[&str]) -> Self {
        let server = Self::start(
            |address| vec![program("etcdctl"), format!("--endpoints=http://{address}")],
            |client, folder| {
                let members = [Member { name: "n1".into(), client, peer: reserve_address().unwrap() }];
                servers::etcd::server(program("etcd").as_ref(), &members[0], &members, folder).args(options)
            },
        );
        server.wait_for("get key -w fields", "Revision");
        server
    }

    fn ask(&self, command: &str) -> String {
        let output = Command::new(&self.client[0]).args(&self.client[1..]).args(command.split(' ')).output();
        String::from_utf8_lossy(&output.unwrap().stdout).trim().to_owned()
    }

    fn wait_for(&self, command: &str, answer: &str) {
        let start = Instant::now();
        while !self.ask(command).contains(answer) {
            assert!(start.elapsed() < Duration::from_secs(60), "{command}: {}", self.ask(command));
            std::thread::sleep(Duration::from_millis(50));
        }
    }

    /// Runs the built-in workers on Redis, as a user with these rights for the keys of a run.
    fn run_with_rights(&self, rights: &str, arguments: &[&str]) -> Live {
        assert_eq!(self.ask(&format!("ACL SETUSER tester reset on >zebra ~fencepost_* {rights}")), "OK");
        let endpoint = format!("--endpoint=redis://tester:zebra@{}", self.address);
        with_workers(["", ""], &[&[COUNTER, &endpoint], arguments].concat(), &[])
    }

    fn run_on_etcd(&self, revision: u64) -> Live {
        let endpoint = format!("--endpoint=http://{}", self.address);
        let revision = format!("--set=lock.revision={revision}");
        with_workers(["", ""], &["--on=etcd", "--until=2s", &endpoint, &revision], &[])
    }
}

fn tokens(live: &Live) -> Vec<Option<u64>> {
    live.recorded().facts.leases.iter().map(|lease| lease.token).collect()
}

#[test]
fn redis_in_cluster_mode_gives_tokens() {
    let redis = Server::redis_cluster();
    let endpoint = format!("--endpoint=redis://{}", redis.address);
    for prefix in ["--key-prefix=", "--key-prefix={app}:"] {
        let live = with_workers(["", ""], &[COUNTER, &endpoint, prefix], &[]);
        assert_eq!(tokens(live.exits(0)), [Some(1), Some(2)], "{}", live.text);
        assert_eq!(redis.ask("DBSIZE"), "0", "{}", live.text);
    }

    // The user's worker and the built-in one use the same key.
    let live = with_workers([&redis_worker("careless"), ""], &[COUNTER, &endpoint], &[]);
    assert_eq!(live.exits(1).recorded().facts.leases.len(), 2, "{}", live.text);
    assert_eq!(redis.ask("DBSIZE"), "0", "{}", live.text);
}

#[test]
fn redis_needs_no_dangerous_command_and_no_other_keys() {
    let redis = Server::redis(&[]);
    let live = redis.run_with_rights("+@all -@dangerous", &[]);
    live.exits(0).says("Recorded on Redis 8.");
    assert_eq!(tokens(&live), [Some(1), Some(2)], "{}", live.text);
    assert_eq!(redis.ask("DBSIZE"), "0", "{}", live.text);
}

#[test]
fn redis_without_hello_has_no_version() {
    let redis = Server::redis(&["--rename-command", "HELLO", ""]);
    redis.run_with_rights("+@all", &["--until=2s"]).exits(0).says("Recorded on Redis and PostgreSQL");
}

#[test]
fn an_error_of_redis_that_prevents_every_grant_is_named() {
    let live = Server::redis(&[]).run_with_rights("+@all -@scripting", &["--until=2s"]);
    is_inconclusive(&live, "A request of A failed: ");
    live.says("no permissions to run the 'evalsha' command");
}

#[test]
fn redis_is_refused_without_the_right_to_read_the_lock() {
    let live = Server::redis(&[]).run_with_rights("+@all -@read", &[]);
    live.exits(2).says("no permissions to run the 'type' command");
    assert!(live.runs.is_none(), "{}", live.text);
}

/// The limit allows a single write, but not the transaction that takes the lock.
#[test]
fn an_error_of_etcd_that_prevents_every_grant_is_named() {
    let live = Server::etcd(&["--max-request-bytes=100"]).run_on_etcd(1);
    is_inconclusive(&live, "A request of A failed: etcdserver: request is too large");
}

#[test]
fn the_revision_of_a_running_etcd_is_raised_by_at_most_100() {
    let etcd = Server::etcd(&[]);
    for revision in [102, 50_000_000] {
        etcd.run_on_etcd(revision).exits(2).says("use --set lock.revision=1\n");
        assert!(etcd.ask("get key -w fields").contains("\"Revision\" : 1\n"));
    }
    assert_eq!(tokens(etcd.run_on_etcd(101).exits(0)), [Some(102)]);
}

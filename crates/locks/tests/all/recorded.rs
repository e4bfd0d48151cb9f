//! Answers of real servers to the scripts in `tests/conformance/scripts`. The models must give the same ones.

use std::fs;
use std::path::{Path, PathBuf};

use kernel::{Keepalive, SimTime, Span};
use locks::dynamodb_item::DynamodbItem;
use locks::postgres_advisory::{AdvisoryScope, Config, Postgres};
use locks::postgres_row::{PostgresRow, RowRelease};
use locks::service::Durability;
use locks::zookeeper::{Protocol, Reply, Request, ZooKeeper, ZookeeperToken};
use locks::{AnyReplica, AnyService, ClientKind, Msg, Token, dynamodb_lock_client, kubernetes, redis};

use crate::common::script::{self, Language, word};
use crate::common::{N1, Setup, etcd_script, ms, s, service_script};

/// Plays a script against the model that its first words describe.
fn play(server: &[&str], script: &str) {
    let durability = if server.contains(&"always") { Durability::BeforeAnswer } else { Durability::Never };
    let service = |service, durability| service_script::check(&service, durability, script);
    let row = |release| {
        service(AnyService::PostgresRow(PostgresRow::new(Token(0), release)), Durability::BeforeAnswer)
    };
    match server[0] {
        "etcd" => etcd_script::check(&Setup::leases(|times| times.min_ttl = s(2)), N1, script),
        "redis" => service(AnyService::Redis(redis::Redis::new(false, Token(0))), durability),
        "redis-counter" => service(AnyService::Redis(redis::Redis::new(true, Token(0))), durability),
        "postgres-row" => row(RowRelease::Keep),
        "postgres-row-delete" => row(RowRelease::Delete),
        "postgres-advisory" => {
            let keepalive = Keepalive { idle: s(7_200), interval: s(75), count: 9 };
            let config = Config { scope: AdvisoryScope::Session, keepalive };
            service(AnyService::PostgresAdvisory(Postgres::new(config, None)), durability);
        }
        "dynamodb-item" => {
            let items = DynamodbItem::new(Token(0), Span::ZERO, None);
            service(AnyService::DynamodbItem(items), Durability::BeforeAnswer);
        }
        "dynamodb-lock-client" => {
            service(AnyService::Records(dynamodb_lock_client::server()), Durability::BeforeAnswer);
        }
        "kubernetes" => service(AnyService::Records(kubernetes::server(0)), Durability::BeforeAnswer),
        "zookeeper" => {
            let token = ZookeeperToken::Czxid;
            let zookeeper = AnyReplica::Zookeeper(ZooKeeper::new(ms(500), token, (1, 0)));
            let harness = Setup::default().log(&zookeeper, ClientKind::ZooKeeper(Protocol::new(token)));
            script::check(harness, N1, ZooKeeperScript, script);
        }
        other => panic!("no such server: {other}"),
    }
}

/// `connect 5000`, `create job`, `delete job 0`, `children job` and `close`. There is one session, which the first
/// transaction opens.
struct ZooKeeperScript;

const SESSION: u64 = 1 << 32 | 1;

impl Language for ZooKeeperScript {
    fn request(&mut self, op: &str, _id: u64, _now: SimTime) -> locks::Request {
        let lock = || word(op, 1).into();
        let number = |place| word(op, place).parse().unwrap_or_else(|_| panic!("not a number: {op}"));
        let request = match word(op, 0) {
            "connect" => Request::Connect { timeout: ms(number(1)) },
            "create" => Request::Create { lock: lock(), session: SESSION },
            "delete" => Request::Delete { lock: lock(), sequence: number(2), czxid: None },
            "children" => Request::Children { lock: lock(), session: None },
            "close" => Request::Close { session: SESSION, expired: false },
            other => panic!("unknown operation: {other}"),
        };
        locks::Request::ZooKeeper(request.into())
    }

    fn answer(&self, _op: &str, answer: &Msg) -> String {
        let Msg::Reply { reply: locks::Reply::ZooKeeper(reply), .. } = answer else { panic!("{answer:?}") };
        let zxid = |zxid: &u64| format!("{}:{}", zxid >> 32, zxid & 0xffff_ffff);
        match &**reply {
            Reply::Connected { timeout, .. } => format!("timeout {}", timeout.as_micros() / 1_000),
            Reply::Created { sequence, czxid } => format!("{sequence} at {}", zxid(czxid)),
            Reply::Children(nodes) if nodes.is_empty() => "none".to_owned(),
            Reply::Children(nodes) => {
                let text = |(sequence, czxid): &(u64, u64)| format!("{sequence} at {}", zxid(czxid));
                nodes.iter().map(text).collect::<Vec<_>>().join(", ")
            }
            Reply::Deleted => "deleted".to_owned(),
            Reply::Closed => "closed".to_owned(),
            other => panic!("{other:?}"),
        }
    }
}

fn folder() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("../../tests/conformance")
}

#[test]
fn the_models_answer_as_the_real_servers() {
    let mut played = 0;
    for path in crate::folders::entries(folder().join("recorded")).expect("the folder exists") {
        let text = fs::read_to_string(&path).expect("the file is text");
        let recording: toml::Table =
            text.parse().unwrap_or_else(|error| panic!("{}: {error}", path.display()));
        let answers = recording["answers"].as_table().expect("a table of answers");
        if answers.is_empty() {
            continue;
        }
        let system = recording["checks"].as_str().expect("a name");
        let scripts = folder().join("scripts").join(format!("{system}.txt"));
        let scripts = format!("\n{}", fs::read_to_string(scripts).expect("the scripts exist"));
        for script in scripts.split("\n=== ").skip(1) {
            let (head, operations) = script.split_once('\n').expect("a head");
            let (server, title) = head.split_once(" | ").expect("a server and a title");
            println!("{}: {title}", path.display());
            let answers = answers.get(title).and_then(toml::Value::as_array).expect("recorded answers");
            play(&server.split_whitespace().collect::<Vec<_>>(), &with_answers(operations, answers));
            played += 1;
        }
    }
    assert!(played > 50, "{played}");
}

/// Adds the answers to the operations that have one.
fn with_answers(operations: &str, answers: &[toml::Value]) -> String {
    let mut answers = answers.iter().map(|answer| answer.as_str().expect("an answer is text"));
    let operations = operations.lines().filter(|line| !line.is_empty()).map(|line| {
        if line.starts_with("wait ") || line.starts_with("down ") {
            return line.to_owned();
        }
        format!("{line} -> {}", answers.next().expect("an answer for each operation"))
    });
    operations.collect::<Vec<_>>().join("\n")
}

#[test]
fn a_wrong_answer_is_found() {
    let wrong = std::panic::catch_unwind(|| play(&["redis"], "claim job a 10s -> taken"));
    assert!(wrong.is_err());
}

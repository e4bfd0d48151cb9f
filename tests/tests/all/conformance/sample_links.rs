//! A remedy links to a sample only if the sample contains it.

use std::collections::BTreeSet;

use document::Document;
use document::remedies::RemedyKind::{self, *};
use fencepost_tests::documents::{document, preset};
use scenario::code::{Snippet, code_of_remedies};

const CLAIMS: &[&str] =
    &["SET fence = :'token'", "SET token = :'token'", "SET fence = :token", "initTransactions()"];
const TOKEN_CHECKS: &[&str] = &["fence <= :", "token <= :"];

/// Returns code that carries out a remedy, in the syntax of each product.
fn code_of(kind: RemedyKind) -> &'static [&'static str] {
    match kind {
        AtomicClaim => &["NX PX", "\"NX\", \"PX\"", "WHERE l.expires_at <", "OR expires < :now"],
        AtomicRelease => &["== ARGV[1] then\nreturn redis.call(\"DEL\""],
        AtomicWrite => &["'done', fence = :'token'\nWHERE id = 1 AND fence <=", "FOR UPDATE"],
        CheckLeaseRow => &["FOR UPDATE"],
        ClaimFirst | ClaimAtStart => CLAIMS,
        ConnectionLock => &["pg_try_advisory_lock("],
        Counter => &["\"INCR\""],
        Etcd => &["etcdctl", "concurrency.NewMutex("],
        Fence | SendToken | AcceptEqualToken => TOKEN_CHECKS,
        IdempotencyKeys => &["Idempotency-Key:"],
        LastingToken => &["getCzxid()", "SET holder = NULL"],
        OneClock => &["expires_at < clock_timestamp()"],
        ReadProgress => &["SELECT state", "WHERE state = 'done'", "get-object"],
        Redlock => &["new Redlock("],
        Renew => &["PEXPIRE", "SET expires_at =", "'SET expires =", "lock.lockAndGetToken()"],
        TransactionScope => &["pg_try_advisory_xact_lock("],
        UniqueEtags => &[".nonce = $nonce"],
        UniqueKey => &["DO NOTHING RETURNING"],
        Versions => &["AND version = :'version'", "--if-match"],
        WriteOnLockConnection => &["pid = pg_backend_pid()"],
        _ => &[],
    }
}

fn without_comments(text: &str) -> String {
    let is_code = |line: &&str| !["-- ", "# ", "// "].iter().any(|comment| line.starts_with(comment));
    text.lines().map(str::trim).filter(is_code).collect::<Vec<_>>().join("\n")
}

/// Returns the documents that have every sample, also with each mistake that they can have.
fn documents() -> Vec<(String, Document)> {
    let mut all = Vec::new();
    for (name, document) in super::samples::documents() {
        let scenario = document.scenario().unwrap();
        let store = scenario.store.first().map_or("", |store| &store.name);
        let lock = scenario.locks().first().copied().unwrap_or_default();
        let program = |start: &str| format!("[{{ acquire = '{lock}' }}, {start} {{ write = '{store}' }}]");
        for (path, value) in [
            ("lock.claim", "check-then-set"),
            ("lock.claim", "check-then-write"),
            ("lock.release", "delete"),
            ("lock.token", "sequence"),
            ("lock.timestamps", "client"),
            ("lock.pooler", "transaction"),
            ("store.0.check_gap", "1s"),
            ("store.0.equal_token", "rejected"),
            ("store.0.nonce", "false"),
            ("worker.0.send_token", "false"),
            ("worker.0.renew.automatic", "false"),
            ("worker.0.program", &program("")),
            ("worker.0.program", &program(&format!("{{ read = '{store}' }},"))),
        ] {
            let mut careless = document.clone();
            if careless.set(path, value).is_ok() && careless.scenario().is_ok() {
                all.push((format!("{name} with {path} = {value}"), careless));
            }
        }
        all.push((name.to_owned(), document));
    }
    all
}

#[test]
fn each_linked_sample_has_the_code_of_its_remedy() {
    let mut linked = BTreeSet::new();
    for (name, document) in documents() {
        for remedy in document.remedies(&document.scenario().unwrap()) {
            let kind = remedy.kind;
            for Snippet { file, text } in code_of_remedies(&document, &[remedy]) {
                let code = without_comments(&text);
                assert!(
                    code_of(kind).iter().any(|part| code.contains(part)),
                    "{name}: {file} lacks {kind:?}"
                );
                linked.insert(kind);
            }
        }
    }
    let with_code = RemedyKind::ALL.iter().copied().filter(|kind| !code_of(*kind).is_empty());
    assert_eq!(linked, with_code.collect());
}

fn links(document: &Document, kinds: &[RemedyKind]) -> Vec<Snippet> {
    let mut fixed = document.clone();
    let apply = |kind: &RemedyKind| {
        let remedy =
            fixed.remedy(&fixed.scenario().unwrap(), *kind, None).unwrap_or_else(|| panic!("no {kind:?}"));
        remedy.apply(&mut fixed).unwrap();
        remedy
    };
    code_of_remedies(document, &kinds.iter().map(apply).collect::<Vec<_>>())
}

#[test]
fn a_sample_that_lacks_a_part_of_a_fix_is_left_out() {
    let files = |document: &Document, kinds: &[RemedyKind]| -> Vec<&str> {
        links(document, kinds).iter().map(|snippet| snippet.file).collect()
    };
    let replicated = document("redis", &[("lock.kind", "redis-replicated")]);
    assert_eq!(files(&replicated, &[Fence, Counter]), ["redis-token.sh", "fenced-row.sql"]);
    assert_eq!(files(&replicated, &[WaitForReplica, Fence, Counter]), ["fenced-row.sql"]);
    assert!(files(&replicated, &[WaitForReplica]).is_empty());
    assert!(files(&document("dynamodb", &[]), &[PutIfAbsent]).is_empty());
    assert!(files(&preset("mysql-get-lock", &[]), &[WriteOnLockConnection]).is_empty());
    let pooled = preset("postgres-advisory", &[("lock.pooler", "transaction")]);
    assert_eq!(files(&pooled, &[TransactionScope]), ["postgres-transaction.sql"]);
}

#[test]
fn the_samples_of_a_fix_have_their_own_titles() {
    let samples = links(&preset("redis", &[]), &[Etcd, Fence]);
    let titles: Vec<&str> = samples.iter().map(Snippet::title).collect();
    assert_eq!(titles, ["Lock \"lock\" in etcd", "Store \"data\" with a fence"]);
}

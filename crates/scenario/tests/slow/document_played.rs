//! Random valid documents: each one runs to its end or stops early, without a panic, and a second
//! run gives the same result.

use document::Document;
use scenario::{expect, report, simulate};

/// Random numbers that can be reproduced: each failure message has the seed.
struct Draws(u64);

impl Draws {
    fn below(&mut self, bound: usize) -> usize {
        // Multiplier from Knuth's MMIX.
        self.0 = self.0.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1_442_695_040_888_963_407);
        (self.0 >> 33) as usize % bound.max(1)
    }
    fn one<'a>(&mut self, among: &[&'a str]) -> &'a str {
        among[self.below(among.len())]
    }
    fn maybe(&mut self, times: usize, of: usize) -> bool {
        self.below(of) < times
    }
}

/// Number of random scenarios.
const PLAYS: u64 = 200;

const SPANS: [&str; 10] = ["0s", "1us", "1ms", "20ms", "300ms", "1s", "2.5s", "7s", "15s", "1h"];
const SHORT: [&str; 5] = ["1ms", "20ms", "300ms", "1s", "2.5s"];
const WORKERS: [&str; 3] = ["A", "B", "C"];
const NODES: [&str; 5] = ["n1", "n2", "n3", "n4", "n5"];

const KINDS: [&str; 12] = [
    "unfenced",
    "fenced-row",
    "versioned-row",
    "s3-manifest",
    "external-api",
    "dynamodb",
    "stream",
    "id-generator",
    "kafka",
    "sql",
    "session-checked",
    "reservation",
];

/// Returns random settings for a kind of store.
fn keys(draws: &mut Draws, kind: &str) -> String {
    let span = draws.one(&["0s", "1us", "300ms", "1h"]);
    match kind {
        "unfenced" | "fenced-row" => format!(
            "equal_token = \"{}\"\ncheck_gap = \"{}\"\nfence_ttl = \"{}\"\n",
            draws.one(&["accepted", "rejected"]),
            draws.one(&["0s", "0s", "300ms"]),
            draws.one(&["1us", "1s", "1h"]),
        ),
        "s3-manifest" => format!("upload_time = \"{span}\"\nnonce = {}\n", draws.maybe(1, 2)),
        "external-api" => format!(
            "response_delay = \"{span}\"\nidempotency = {{ retention = \"{}\", in_progress_timeout = \"{}\" }}\n",
            draws.one(&["1us", "5s", "10000h"]),
            draws.one(&["1us", "1s", "60s"]),
        ),
        "dynamodb" => {
            format!(
                "transaction_time = \"{span}\"\nput_condition = \"{}\"\n",
                draws.one(&["overwrite", "if-absent"])
            )
        }
        "kafka" => format!(
            "transaction_time = \"{span}\"\npartitions = {}\nverify_transactions = {}\n",
            1 + draws.below(100),
            draws.maybe(1, 2)
        ),
        "sql" => format!("transaction_time = \"{span}\"\n"),
        "id-generator" => format!("keep_last_timestamp = {}\n", draws.maybe(1, 2)),
        "versioned-row" | "session-checked" => format!("check_gap = \"{span}\"\n"),
        _ => String::new(),
    }
}

/// Returns a random scenario.
fn compose(draws: &mut Draws) -> String {
    let nodes = 1 + draws.below(5);
    let quoted: Vec<String> = NODES[..nodes].iter().map(|node| format!("\"{node}\"")).collect();
    let mut text = format!(
        "version = 1\ntitle = \"Composed\"\nduration = \"{}\"\nseed = {}\n[network]\ndelay = \"{}\"\njitter = \"{}\"\nloss = \"{}\"\nduplicate = \"{}\"\n",
        draws.one(&["1ms", "5s", "20s", "30s"]),
        draws.below(1_000),
        draws.one(&["0s", "20us", "1ms", "50ms", "700ms"]),
        draws.one(&["0s", "1ms", "400ms"]),
        draws.one(&["0", "0", "5%", "1/2", "100%"]),
        draws.one(&["0", "0", "10%", "1"]),
    );
    text += &format!(
        "[lock]\nkind = \"etcd\"\nnodes = [{}]\nttl = \"{}\"\nleader = \"{}\"\ndisk_latency = \"{}\"\nexpiry_check = \"{}\"\nsnapshot_every = {}\nreads = \"{}\"\npre_vote = {}\ncheck_quorum = {}\n",
        quoted.join(", "),
        draws.one(&["2s", "5s", "10s"]),
        draws.one(&["none", "n1"]),
        draws.one(&["0s", "1ms", "200ms", "3s"]),
        draws.one(&["0s", "500ms"]),
        draws.one(&["1", "7", "10000"]),
        draws.one(&["read-index", "lease", "check-quorum"]),
        draws.maybe(1, 2),
        draws.maybe(3, 4),
    );
    if draws.maybe(1, 3) {
        text += "checkpoint = { every = \"1s\" }\n";
    }
    for store in ["disk", "tape"] {
        let kind = draws.one(&KINDS);
        text += &format!(
            "[[store]]\nname = \"{store}\"\nkind = \"{kind}\"\ndisk_latency = \"{}\"\nlock = \"job\"\n{}",
            draws.one(&["0s", "1ms", "2.5s"]),
            keys(draws, kind),
        );
    }
    // Either all workers wait in a queue, or none does.
    let waits: &[&str] =
        if draws.maybe(1, 2) { &["\"queue\""] } else { &["\"watch\"", "{ poll = \"300ms\" }"] };
    for worker in WORKERS {
        text += &format!(
            "[[worker]]\nname = \"{worker}\"\nhost = \"{}\"\nstart = \"{}\"\nmargin = \"{}\"\nwait = {}\nsend_token = {}\non_store_timeout = \"{}\"\non_rejected_write = \"{}\"\non_lock_loss = \"{}\"\non_lost_claim = \"{}\"\nrenew = {{ every = \"{}\", timeout = \"{}\", retry = \"{}\", anchor = \"{}\", clock = \"{}\", give_up = {}, schedule = \"{}\", on_loss = \"{}\", blocking = {}, automatic = {}{} }}\nshutdown = [{}]\nprogram = [{}]\n",
            draws.one(&["A", "B", "C", "n1", "box"]),
            draws.one(&SPANS),
            draws.one(&["0s", "1ms", "1.5s"]),
            draws.one(waits),
            draws.maybe(4, 5),
            draws.one(&["resend", "read-first"]),
            draws.one(&["stop", "restart", "ignore", "shut-down"]),
            draws.one(&["stop", "restart", "ignore", "shut-down"]),
            draws.one(&["release", "leave"]),
            draws.one(&["300ms", "1s"]),
            draws.one(&SHORT),
            draws.one(&SHORT),
            draws.one(&["sent", "received", "attempt", "failure"]),
            draws.one(&["monotonic", "wall"]),
            draws.one(&[
                "\"stop-time\"",
                "\"deadline\"",
                "\"first-error\"",
                "\"never\"",
                "{ after = \"7s\" }"
            ]),
            draws.one(&["monotonic", "wall"]),
            draws.one(&["report", "retry"]),
            draws.maybe(1, 3),
            draws.maybe(4, 5),
            draws.one(&["", ", max_failures = 2"]),
            draws.one(&["", "{ work = \"300ms\" }, { write = \"disk\" }, { release = \"job\" }"]),
            program(draws),
        );
    }
    text += &format!(
        "[[sweeper]]\nname = \"broom\"\nstore = \"disk\"\nlock = \"job\"\nevery = \"{}\"\n",
        draws.one(&["300ms", "2.5s"])
    );
    for id in 0..draws.below(5) {
        text += &fault(draws, id, nodes);
    }
    text
}

fn program(draws: &mut Draws) -> String {
    let mut steps = vec!["{ acquire = \"job\" }".to_owned()];
    for _ in 0..draws.below(8) {
        steps.push(step(draws, 0));
    }
    if draws.maybe(1, 2) {
        steps.push("{ release = \"job\" }".to_owned());
    }
    steps.join(", ")
}

fn step(draws: &mut Draws, depth: usize) -> String {
    let store = draws.one(&["disk", "tape"]);
    let span = draws.one(&SPANS);
    match draws.below(if depth < 2 { 14 } else { 12 }) {
        0 => "{ acquire = \"job\" }".to_owned(),
        1 => "{ release = \"job\" }".to_owned(),
        2 => "{ acquire = \"other\" }".to_owned(),
        3 => format!("{{ claim = \"{store}\" }}"),
        4 => format!("{{ read = \"{store}\" }}"),
        5 => format!("{{ take = \"{store}\", every = \"{}\" }}", draws.one(&SHORT)),
        6 => format!("{{ work = \"{span}\" }}"),
        7 => format!("{{ until = \"{span}\" }}"),
        8 => "{ check = \"stop-time\" }".to_owned(),
        9 => format!("{{ write = \"{store}\", effects = {} }}", draws.one(&["0", "1", "5000", "1000000000"])),
        10 => format!("{{ finish = \"{store}\" }}"),
        11 => "{ put = \"key\" }".to_owned(),
        12 => format!("{{ repeat = {}, steps = [{}] }}", 1 + draws.below(4), step(draws, depth + 1)),
        _ => format!(
            "{{ items = {}, steps = [{}, {{ write = \"{store}\" }}] }}",
            1 + draws.below(4),
            step(draws, depth + 1)
        ),
    }
}

fn fault(draws: &mut Draws, id: usize, nodes: usize) -> String {
    let kind = draws.one(&[
        "pause",
        "suspend",
        "crash",
        "terminate",
        "clock-jump",
        "clock-drift",
        "partition",
        "packet-loss",
        "delay",
        "duplicate",
        "disk-stall",
        "lost-writes",
        "restore",
    ]);
    let at = match draws.below(3) {
        0 => format!(
            "{{ after = \"{}\", nth = {}, plus = \"{}\" }}",
            draws.one(&[
                "anyone acquires",
                "A checks",
                "disk accepts",
                "n1 grants",
                "anyone renews",
                "broom finds an orphan"
            ]),
            1 + draws.below(3),
            draws.one(&["0s", "1us", "300ms"]),
        ),
        _ => format!("\"{}\"", draws.one(&["0s", "1us", "300ms", "1s", "2.5s", "7s", "15s"])),
    };
    let mut text = format!("[[fault]]\nid = \"f{id}\"\nkind = \"{kind}\"\nat = {at}\n");
    if kind != "clock-jump" && kind != "terminate" && draws.maybe(3, 4) {
        text += &format!("for = \"{}\"\n", draws.one(&SPANS[1..]));
    }
    let node = NODES[draws.below(nodes)];
    let anybody = draws.one(&["A", "B", "C", "disk", "tape", "broom", "leader", "follower", "holder", node]);
    let keeper = draws.one(&["disk", "tape", "leader", "follower", node]);
    text + &match kind {
        "pause" => {
            format!("on = \"{anybody}\"\npoint = \"{}\"\n", draws.one(&["before-input", "before-send"]))
        }
        "suspend" => {
            format!("on = \"{anybody}\"\nwall_clock = \"{}\"\n", draws.one(&["corrected", "behind"]))
        }
        "crash" => format!("on = \"{anybody}\"\nmode = \"{}\"\n", draws.one(&["refused", "silent"])),
        "clock-jump" => {
            format!("on = \"{anybody}\"\nby = \"{}\"\n", draws.one(&["-3s", "1us", "10000h", "-10000h"]))
        }
        "clock-drift" => {
            format!(
                "on = \"{anybody}\"\nppm = {}\n",
                draws.one(&["-900000", "-1", "0", "200", "1000000", "99000000"])
            )
        }
        "terminate" => format!("on = \"{}\"\n", draws.one(&WORKERS)),
        "disk-stall" | "lost-writes" => format!("on = \"{keeper}\"\n"),
        "restore" => format!("on = [\"{keeper}\"]\nbackup_at = \"0s\"\n"),
        _ => {
            let to = draws.one(&["others", "lock", "stores", "workers", "n1", "holder"]);
            let messages = draws.one(&["", "messages = \"renewals\"\n", "messages = \"writes\"\n"]);
            let more = match kind {
                "partition" => format!("mode = \"{}\"\n", draws.one(&["refused", "silent"])),
                "delay" => format!("extra = \"{}\"\n", draws.one(&SPANS)),
                _ => format!("chance = \"{}\"\n", draws.one(&["0", "1/3", "100%"])),
            };
            format!(
                "from = \"{anybody}\"\nto = \"{to}\"\nboth_ways = {}\n{messages}{more}",
                draws.maybe(1, 2)
            )
        }
    }
}

#[test]
fn composed_scenarios_play() {
    let (mut played, mut stopped_at, mut panics) = (0, 0, Vec::new());
    for seed in 0..PLAYS {
        let text = compose(&mut Draws(seed * 1_000_003));
        let document =
            Document::parse(&text).unwrap_or_else(|problems| panic!("seed {seed}: {problems}\n{text}"));
        let Ok(scenario) = document.scenario() else { continue };
        let outcome = std::panic::catch_unwind(|| {
            let one = simulate(&scenario);
            // Every report must work.
            let told = (
                report::table(&one).len(),
                report::markdown(&one, &[]).len(),
                expect::check_expectations(&one).len(),
            );
            let view = one.view(one.horizon());
            assert_eq!(view.processes.len(), one.topology.members.len());
            (report::json(&one, &[], false), told, one.stopped_at)
        });
        let Ok((json, _, broken)) = outcome else {
            panics.push((seed, text));
            continue;
        };
        played += 1;
        stopped_at += u64::from(broken.is_some());
        if seed % 10 == 0 {
            assert_eq!(
                report::json(&simulate(&scenario), &[], false),
                json,
                "seed {seed} differs the second time\n{text}"
            );
        }
    }
    if let Some((seed, text)) = panics.first() {
        let seeds: Vec<u64> = panics.iter().map(|(seed, _)| *seed).collect();
        panic!("seeds {seeds:?} panic; seed {seed} is\n{text}");
    }
    assert!(played > PLAYS / 2, "only {played} of {PLAYS} scenarios are valid");
    assert!(stopped_at < played / 10, "{stopped_at} of {played} runs stopped early");
}

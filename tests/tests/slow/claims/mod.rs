//! The refuter: attacks every claim of every command with plain runs of the user's own document. It shares no
//! code with the searches.
//!
//! A proven claim or an example fails if one run contradicts it. A sampled limit fails if it is beaten by more
//! than a fifth, and a sampled range if more than a fifth of its values contradict it. Every witness must show
//! what its claim says. Each refutation is printed with the command that repeats its run. A failed search fails the
//! test, and so does an [excuse](excuse::Excuse) that is used too often.
//!
//! The normal tests take a sample. The ignored ones take the share of the documents that
//! [`sampling`] selects, or else all; `tune` and `compare` get only some. `cargo xtask test claims` runs them.
//! These variables narrow or widen the ignored tests:
//!
//! | variable | selects | example |
//! |---|---|---|
//! | `CLAIMS_NAMES` | documents whose names contain one of these texts | `presets/redis,cases/k8s` |
//! | `CLAIMS_SEEDS` | generated documents; default: 500 that depend on the seed | `40..60`, `7` |
//! | `CLAIMS_FILES` | further files, for `claims::all_inputs`; absolute paths | `$PWD/a.toml,$PWD/b.toml` |
//! | `CLAIMS_COMMANDS` | commands | `tolerances,tune,fix,odds,run,search,compare` |
//! | `CLAIMS_DRAWS` | runs for each claim about a fault; default 64 | `500` |
//!
//! ```sh
//! CLAIMS_NAMES=redis CLAIMS_COMMANDS=tolerances cargo test --test slow claims::all_presets -- --ignored --nocapture
//! ```

mod added_fault;
mod commands;
mod documents;
mod draft;
mod draw;
mod ends;
mod excuse;
mod falsified;
mod generated;
pub(crate) mod judge;
mod own_values;
mod refuter;
mod report;
mod textbook;

use std::ops::Range;
use std::path::Path;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::{env, thread};

use explore::{Effort, Figure, Limit, LockFault, LockTable, LongestSafeSearch, Safety, ToleranceSearch};
use fencepost_tests::documents::untitled;
use kernel::Span;

use self::commands::COMMANDS;
use self::documents::Named;
use self::report::Report;
use crate::sampling;

/// Runs for each claim about a fault, in the sample and otherwise.
const SAMPLE_DRAWS: u64 = 24;
const DRAWS: u64 = 64;

/// Attacks the claims that these commands make about these documents, on all cores.
fn attack(documents: &[Named], commands: &[&str], draws: u64) -> Report {
    attack_jobs(&jobs(documents, commands, |_| 1), draws)
}

/// Returns each command with every n-th document. The first is random, so that a short list gets no more than its
/// share of the slow commands.
fn jobs<'a>(
    documents: &'a [Named],
    commands: &[&'a str],
    every: fn(&str) -> usize,
) -> Vec<(&'a Named, &'a str)> {
    let offset = sampling::rng(documents.len() as u64).below(u16::MAX.into()) as usize;
    let of_document = |(nth, named): (usize, &'a Named)| {
        commands
            .iter()
            .filter(move |command| (nth + offset).is_multiple_of(every(command)))
            .map(move |command| (named, *command))
    };
    documents.iter().enumerate().flat_map(of_document).collect()
}

/// `tune` computes the sheets of other settings, and `compare` takes only the job, the store and the lease from a
/// document. Both are slow.
fn thinned(command: &str) -> usize {
    match command {
        "tune" => 11,
        "compare" => 23,
        _ => 1,
    }
}

fn attack_jobs(jobs: &[(&Named, &str)], draws: u64) -> Report {
    let next = AtomicUsize::new(0);
    let work = || {
        let taken = std::iter::from_fn(|| jobs.get(next.fetch_add(1, Ordering::Relaxed)));
        taken.map(|(named, command)| Report::of(named, command, draws)).fold(Report::default(), Report::join)
    };
    thread::scope(|scope| {
        let count = thread::available_parallelism().map_or(1, usize::from);
        let threads: Vec<_> = (0..count).map(|_| scope.spawn(work)).collect();
        threads.into_iter().map(|thread| thread.join().unwrap()).fold(Report::default(), Report::join)
    })
}

fn sample(mut documents: Vec<Named>, names: &[&str], commands: &[&str]) {
    documents.retain(|(name, _)| names.iter().any(|wanted| name.rsplit('/').next() == Some(wanted)));
    assert_eq!(documents.len(), names.len());
    attack(&documents, commands, SAMPLE_DRAWS).assert_holds(names.len());
}

fn listed(variable: &str) -> Option<Vec<String>> {
    Some(env::var(variable).ok()?.split(',').map(str::to_owned).collect())
}

/// Returns the selected share of these documents or seeds, or all if the environment names documents.
fn share<T>(all: Vec<T>) -> Vec<T> {
    if ["CLAIMS_NAMES", "CLAIMS_SEEDS", "CLAIMS_FILES"].into_iter().any(|variable| listed(variable).is_some())
    {
        return all;
    }
    let count = all.len() as u64;
    sampling::choose(all, sampling::count(count, count))
}

fn seeds() -> Range<u64> {
    let Ok(seeds) = env::var("CLAIMS_SEEDS") else { return sampling::seeds(generated::COUNT) };
    match seeds.split_once("..") {
        Some((first, end)) => first.parse().unwrap()..end.parse().unwrap(),
        None => seeds.parse().map(|seed: u64| seed..seed + 1).unwrap(),
    }
}

/// Fails if a text is part of no document's name. It may select those of another test than the one that runs.
fn check_names(parts: &[String]) {
    let stored = [documents::inputs(), documents::stories(), documents::cases(), documents::presets()];
    let mut names: Vec<String> = stored.into_iter().flatten().map(|(name, _)| name).collect();
    names.extend(seeds().map(documents::generated_name));
    names.extend(listed("CLAIMS_FILES").unwrap_or_default());
    for part in parts {
        assert!(names.iter().any(|name| name.contains(part)), "CLAIMS_NAMES: no name contains `{part}`");
    }
}

/// Attacks all documents and commands that the environment selects.
fn all(mut documents: Vec<Named>) {
    let (names, commands) = (listed("CLAIMS_NAMES"), listed("CLAIMS_COMMANDS"));
    if let Some(names) = &names {
        check_names(names);
    }
    for command in commands.iter().flatten() {
        assert!(COMMANDS.contains(&command.as_str()), "CLAIMS_COMMANDS: `{command}` is not in {COMMANDS:?}");
    }
    documents
        .retain(|(name, _)| names.as_ref().is_none_or(|names| names.iter().any(|part| name.contains(part))));
    let documents: Vec<Named> = documents.into_iter().map(documents::on_drawn_network).collect();
    let is_narrowed = names.is_some() || commands.is_some();
    let commands =
        commands.as_ref().map_or(COMMANDS.to_vec(), |all| all.iter().map(String::as_str).collect());
    let draws = env::var("CLAIMS_DRAWS").map_or(DRAWS, |draws| draws.parse().unwrap());
    let jobs = jobs(&documents, &commands, if is_narrowed { |_| 1 } else { thinned });
    attack_jobs(&jobs, draws).assert_holds(if is_narrowed { 0 } else { documents.len() });
}

#[test]
#[should_panic(expected = "presets/reddis")]
fn a_mistyped_name_fails() {
    check_names(&["presets/redis", "presets/reddis"].map(str::to_owned));
}

#[test]
#[should_panic(expected = "1 failed")]
fn a_failed_search_fails() {
    let invalid = document::Document::parse("version = 1").unwrap();
    attack(&[("invalid".to_owned(), invalid)], &["fix"], SAMPLE_DRAWS).assert_holds(0);
}

#[test]
fn sheets_of_inputs_hold() {
    let names = ["check-step", "claim-in-two-steps", "consul-latency", "scheduled-job", "server-restart"];
    sample(documents::inputs(), &names, &["tolerances"]);
}

/// The candidate polls less often than the lease lasts, so only a crash after a later renewal shows the longest takeover.
#[test]
fn a_takeover_with_rare_polls_has_its_witness() {
    attack(&[("found/rare-polls".to_owned(), documents::found("rare-polls"))], &["tolerances"], SAMPLE_DRAWS)
        .assert_holds(1);
}

/// The workers have hosts of their own, so the server of the stopped one keeps leading. Each hold ends with a loss.
#[test]
fn a_takeover_from_a_server_without_a_worker_has_no_bound() {
    let (document, figure) = (documents::found("server-without-a-worker"), Figure::TakeoverStop);
    let sheet = ToleranceSearch::of_figures(&document, &[figure], Effort::Full).unwrap().finish();
    assert!(matches!(sheet.figures[0].limit, Limit::Beyond(_)), "{:?}", sheet.figures[0].limit);
}

/// B gets the lock while A has it. Nobody works for 1 s if A is cut off, but for 1.976 s if B is.
#[test]
fn the_idle_time_of_a_cell_covers_every_holder() {
    let text = r#"
        duration = "30s"
        lock = { kind = "handover", ttl = "5s", disk_latency = "10ms", wait = "300ms" }
        store = [{ name = "db", kind = "versioned-row", disk_latency = "10ms" }]
        [[worker]]
        name = "A"
        every = "2s"
        program = [{ acquire = "m" }, { repeat = 2, steps = [{ work = "1s" }, { write = "db" }] }, { release = "m" }]
        [[worker]]
        name = "B"
        extends = "A"
        start = "1s"
    "#;
    assert_eq!(idle_time(&untitled(text, &[]), "own", LockFault::Partition), Span::from_secs(2));
}

/// A releases its lock 40 µs after its last write. If only the release is delayed, B waits for 9.65 s.
#[test]
fn the_idle_time_of_a_cell_covers_a_lost_release() {
    let story = fencepost_tests::case("redis", None).document;
    assert_eq!(idle_time(&story, "postgres-row", LockFault::DelayedWrite), Span::from_millis(9_700));
}

/// B polls at random intervals. It takes longest after the renewal at 26 s.
#[test]
fn the_idle_time_of_a_cell_covers_the_worst_polls() {
    let preset = explore::preset("kube-controller-manager").unwrap();
    assert!(idle_time(&preset, "own", LockFault::DelayedWrite) >= Span::from_millis(10_743));
}

/// The stop time comes before the renewal, so a worker that has waited can lose the lock at once.
#[test]
fn no_job_is_short_enough_for_a_session_that_is_nearly_over() {
    let document = documents::found("session-nearly-over");
    let sheet = ToleranceSearch::of_figures(&document, &[Figure::Job], Effort::Full).unwrap().finish();
    assert_eq!(sheet.figures[0].limit, Limit::At(explore::Extent::Time(Span::ZERO)));
}

fn idle_time(document: &document::Document, lock: &str, fault: LockFault) -> Span {
    let column = LockFault::COLUMNS.iter().position(|column| *column == fault).unwrap();
    let mut search = LockTable::new(document, &[lock], None).unwrap().column_searches().swap_remove(column);
    while !search.advance(u64::MAX) {}
    search.result().unwrap().idle
}

#[test]
fn a_crash_during_the_acquisition_is_within_the_takeover_or_left_out() {
    let preset = explore::preset("postgres-advisory").unwrap();
    let claims = commands::claims("tolerances", &preset).unwrap();
    let crash = explore::Varied::Added(explore::AddedFault::Crash);
    let claim = claims.iter().find(|claim| claim.scope.varied == crash).unwrap();
    assert_eq!(claim.conditions, [explore::Condition::GrantIsKnown]);
}

/// A stale claim can arrive between the successor's claim and its write. The old holder then does the work instead.
#[test]
fn a_pause_before_a_claim_at_a_versioned_row_does_no_damage() {
    let (_, document) =
        documents::inputs().into_iter().find(|(name, _)| name.ends_with("stale-claim")).unwrap();
    assert_eq!(Safety::warning(&document), None);
}

/// A pause between the check and the set does damage if it ends after the next worker's renewal at 2.34 s, and
/// before its write.
#[test]
fn a_pause_within_a_slow_acquisition_is_found() {
    assert_finds_pause("slow-claim-in-two-steps", Span::from_millis(2_400));
}

fn assert_finds_pause(input: &str, longest: Span) {
    let (_, document) = documents::inputs().into_iter().find(|(name, _)| name.ends_with(input)).unwrap();
    let found = Safety::warning(&document);
    assert!(matches!(&found, Some(Safety::Exposed { fault, .. }) if fault.length <= longest), "{found:?}");
}

/// Pauses of 8 s do no damage here, but one of 4.527 s does.
#[test]
fn an_interrupted_search_calls_no_pause_safe_that_a_shorter_one_refutes() {
    let document = documents::found("shorter-pause");
    let mut search = LongestSafeSearch::new(&document, "f").unwrap();
    let mut longest = None;
    while !search.advance(50) {
        longest = longest.max(search.result().length());
    }
    let harmful = search.result().harmful.unwrap().length;
    assert!(longest < Some(harmful), "{longest:?} was called safe, but {harmful} does damage");
}

#[test]
fn proposals_for_inputs_hold() {
    sample(documents::inputs(), &["slow-shutdown"], &["tune"]);
}

#[test]
fn tables_of_locks_hold() {
    sample(documents::inputs(), &["pause-after-check"], &["compare"]);
}

#[test]
fn answers_about_inputs_hold() {
    sample(documents::inputs(), &["pause-after-check"], &["fix", "odds", "run", "search"]);
    sample(documents::inputs(), &["pause-without-check"], &["fix"]);
}

#[test]
fn claims_about_a_sample_of_the_other_documents_hold() {
    sample(documents::presets(), &["controller-runtime"], &["tolerances", "run"]);
    sample(documents::presets(), &["etcd-mutex"], &["run"]);
    sample(documents::cases(), &["kleppmann-gc-pause"], &["fix", "odds"]);
    let generated = documents::generated([6, 12, 16].into_iter());
    attack(&generated, &["tolerances", "odds", "run"], SAMPLE_DRAWS).assert_holds(generated.len());
}

#[test]
#[ignore = "slow: `cargo xtask test claims` runs it"]
fn all_inputs() {
    let files = listed("CLAIMS_FILES").unwrap_or_default().into_iter();
    all(files
        .map(|file| (file.clone(), fencepost_tests::documents::of_file(Path::new(&file))))
        .chain(share(documents::inputs()))
        .collect());
}

#[test]
#[ignore = "slow: `cargo xtask test claims` runs it"]
fn all_stories() {
    all(share(documents::stories()));
}

#[test]
#[ignore = "slow: `cargo xtask test claims` runs it"]
fn all_cases() {
    all(share(documents::cases()));
}

#[test]
#[ignore = "slow: `cargo xtask test claims` runs it"]
fn all_presets() {
    all(share(documents::presets()));
}

#[test]
#[ignore = "slow: `cargo xtask test claims` runs it"]
fn all_generated() {
    all(documents::generated(share(seeds().collect()).into_iter()));
}

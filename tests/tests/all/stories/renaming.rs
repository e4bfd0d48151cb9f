//! A law: the names of workers, stores and faults change no choice of `lint` or `fix`, even if they look like keys.

use document::{Document, Owner, Path, ValueChange};
use explore::FixSearch;
use fencepost_tests::cases;
use kernel::{Rng, Stream};

const WORDS: [&str; 16] = [
    "renewer",
    "locker",
    "ttl",
    "renew",
    "margin",
    "program",
    "kind",
    "at",
    "for",
    "client",
    "every",
    "shutdown",
    "hold_at_least",
    "my.renewer",
    "store.one",
    "fault.one",
];
/// Words in a store's name that tell its product, as documented.
const HINTS: [&str; 6] = ["s3", "bucket", "cluster", "k8s", "kubernetes", "apiserver"];
const SEED: u64 = 1;
const FIXED_CASES: usize = 6;
const FIX_STEPS: u64 = 400_000;

/// Returns the tables of the workers, stores and faults.
fn owners(document: &Document) -> Vec<Path> {
    let scenario = document.scenario().unwrap();
    let workers = scenario.worker.iter().map(|worker| Path::table(Owner::Worker, &worker.name));
    let stores = scenario.store.iter().map(|store| Path::table(Owner::Store, &store.name));
    let faults = scenario.fault.iter().map(|fault| Path::table(Owner::Fault, fault.id()));
    workers.chain(stores).chain(faults).collect()
}

fn renamed(document: &Document, rng: &mut Rng) -> Document {
    let (mut renamed, mut words) = (document.clone(), WORDS.to_vec());
    words.retain(|word| {
        !document.is_name_taken(word) && !document.has_owner(&Path::table(Owner::Fault, word))
    });
    for owner in owners(document).iter().take(words.len()) {
        let (old, word) = (owner.name(), words.swap_remove(rng.below(words.len() as u64) as usize));
        match owner.owner() {
            Owner::Fault => renamed.rename_fault(old, word),
            Owner::Store if HINTS.iter().any(|hint| old.to_lowercase().contains(hint)) => {
                renamed.rename_process(old, &format!("{old}-{word}"))
            }
            _ => renamed.rename_process(old, word),
        }
        .unwrap();
    }
    renamed
}

/// Returns a path with the number of its owner in place of the name.
fn numbered(owners: &[Path], path: &str) -> Path {
    let path = Path::parse(path);
    let number = owners.iter().position(|owner| owner.includes(&path));
    Path::new(path.owner(), &number.map(|number| number.to_string()).unwrap_or_default(), path.key())
}

/// Returns the paths of changes with their durations. Other values can contain names.
fn edits(owners: &[Path], changes: &[ValueChange]) -> Vec<(Path, Option<document::Dur>)> {
    changes.iter().map(|change| (numbered(owners, &change.path), change.value.parse().ok())).collect()
}

#[test]
fn names_change_no_finding_and_no_remedy() {
    let choices = |document: &Document| {
        let (scenario, owners) = (document.scenario().unwrap(), owners(document));
        let findings = document
            .lint(&scenario)
            .into_iter()
            .map(|found| (found.rule, numbered(&owners, &found.problem.path), edits(&owners, &found.fix)));
        let remedies = document.remedies(&scenario).into_iter().map(|remedy| {
            (remedy.kind, remedy.sort, remedy.setting, remedy.texts, edits(&owners, &remedy.changes))
        });
        (findings.collect::<Vec<_>>(), remedies.collect::<Vec<_>>())
    };
    let mut rng = Rng::new(Stream::new(SEED, 0, 0));
    for case in cases() {
        let renamed = renamed(&case.document, &mut rng);
        assert_eq!(choices(&renamed), choices(&case.document), "{}: {:?}", case.name(), owners(&renamed));
    }
}

#[test]
fn names_change_no_fix() {
    let choices = |document: &Document| {
        let mut search = FixSearch::of(document).unwrap().with_budget(FIX_STEPS);
        while !search.advance(u64::MAX) {}
        let (result, owners) = (search.result(), owners(document));
        let fixes = result.fixes.iter().map(|fix| {
            let kinds: Vec<_> = fix.remedies.iter().map(|remedy| remedy.kind).collect();
            (kinds, edits(&owners, &fix.changes), fix.removes, fix.purpose(&result), result.cost_of(fix))
        });
        fixes.collect::<Vec<_>>()
    };
    let (cases, mut rng, mut compared) = (cases(), Rng::new(Stream::new(SEED, 1, 0)), 0);
    for _ in 0..FIXED_CASES {
        let case = &cases[rng.below(cases.len() as u64) as usize];
        let (renamed, expected) = (renamed(&case.document, &mut rng), choices(&case.document));
        assert_eq!(choices(&renamed), expected, "{}: {:?}", case.name(), owners(&renamed));
        compared += expected.len();
    }
    assert!(compared >= FIXED_CASES, "only {compared} fixes");
}

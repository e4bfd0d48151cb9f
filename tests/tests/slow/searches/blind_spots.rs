//! Faults that a search misses if it has only whole milliseconds, or only one process at a time.

use document::Document;
use document::model::{Fault, FaultKind};
use explore::{
    Bounds, Cell, CommonFault, CounterexampleSearch, FaultDrop, Interval, LockFault, LockTable, LongestSafe,
    OddsSearch, OtherFaultSearch, PickedFault, StripSearch,
};
use fencepost_tests::case;
use kernel::Span;
use scenario::{Data, simulate};

const CHECKED: &str = "[{ acquire = 'job' }, { claim = 'billing' }, \
    { items = 6, steps = [{ work = '3s' }, { check = 'stop-time' }, { write = 'billing' }] }, { release = 'job' }]";
const FENCE: (&str, &str) = ("store.billing.kind", "fenced-row");

fn edited(story: &str, edits: &[(&str, &str)]) -> Document {
    let mut document = case(story, None).document;
    edits.iter().for_each(|(path, value)| document.set(path, value).unwrap());
    document
}

/// Each write follows a renewal within 0.3 ms.
fn checked(edit: (&str, &str)) -> Document {
    let stops = [("worker.A.renew.give_up", "stop-time"), ("worker.A.on_lock_loss", "stop")];
    edited("double-charge", &[stops[0], stops[1], ("worker.A.program", CHECKED), edit])
}

fn single_fault(document: &Document) -> Fault {
    single_fault_of(document, Bounds::default().kinds)
}

fn single_fault_of(document: &Document, kinds: Vec<FaultKind>) -> Fault {
    let mut search =
        CounterexampleSearch::new(document, Bounds { faults: 1, kinds, ..Bounds::default() }).unwrap();
    while !search.advance(u64::MAX) {}
    let scenario = search.result().found.unwrap().document.scenario().unwrap();
    assert_eq!(simulate(&scenario).assessment.data, Data::Damaged);
    scenario.fault.into_iter().find(Fault::enabled).unwrap()
}

/// Returns the cell of the user's own lock, as another thread would restore it.
fn own_cell(document: &Document, fault: LockFault) -> Cell {
    let column = LockFault::COLUMNS.iter().position(|column| *column == fault).unwrap();
    let start = || LockTable::new(document, &["own"], None).unwrap().column_searches().swap_remove(column);
    let (mut search, mut restored) = (start(), start());
    while !search.advance(u64::MAX) {}
    restored.restore(&search.save()).unwrap();
    assert_eq!(restored.result(), search.result());
    restored.result().unwrap()
}

fn other_faults(document: &Document) -> OtherFaultSearch {
    let mut search = OtherFaultSearch::new(document).unwrap();
    while !search.advance(u64::MAX) {}
    search
}

#[test]
fn the_longest_safe_pause_ends_with_the_takeover_despite_a_check() {
    for point in ["before-input", "before-send"] {
        let pauses = LongestSafe::of(&checked(("fault.pause.point", point)), "pause").unwrap();
        assert_eq!(pauses.length(), Some(Span::from_millis(3_099)), "{point}");
    }
}

#[test]
fn a_strip_has_the_harmful_start_between_two_milliseconds() {
    let (document, vary) =
        (checked(("fault.pause.point", "before-send")), "fault.pause.at=11s..13s".parse().unwrap());
    let mut search = StripSearch::new(&document, &vary).unwrap();
    while !search.advance(1) {
        assert!(search.strip().proven() < 1.0);
        let mut restored = StripSearch::new(&document, &vary).unwrap();
        restored.restore(&search.save_result()).unwrap();
        assert_eq!((restored.strip(), restored.is_over()), (search.strip(), false));
    }
    // `odds` divides this range after 12 s.
    let mut odds = OddsSearch::new(&document, &"fault.pause.at=11.001s..13s".parse().unwrap(), None).unwrap();
    odds.strips().into_iter().for_each(|piece| while !piece.advance(u64::MAX) {});
    for strip in [search.strip(), odds.odds().unwrap().rows.remove(0).1] {
        let harmful: Vec<_> =
            strip.ranges(Interval::is_unsafe).iter().map(|range| [range.from(), range.to()]).collect();
        assert_eq!(harmful, [[Span::from_micros(12_000_100); 2]]);
        assert_eq!(strip.proven(), 1.0);
    }
}

#[test]
fn a_pause_that_is_dropped_on_a_write_holds_it_back() {
    let document = checked(("fault", "[]"));
    let run = simulate(&document.scenario().unwrap());
    let pause = FaultDrop::new(&document, &run, PickedFault::Common(CommonFault::Pause), "A").unwrap();
    let duplicates = |millis| {
        let dropped = pause.at(Span::from_millis(millis)).unwrap();
        simulate(&dropped.document.scenario().unwrap()).verdict.duplicates
    };
    assert_eq!([11_999, 12_000, 12_001].map(duplicates), [0, 1, 0]);
}

#[test]
fn a_split_before_the_grant_defeats_a_fence_with_the_counter_of_redis() {
    let five = [("lock.nodes", "['n1', 'n2', 'n3', 'n4', 'n5']"), ("lock.wait", "1")];
    for edits in [&[][..], &[("network.delay", "20ms")], &[("lock.down_after", "12s")], &five] {
        let document = edited("double-charge", &[&[FENCE], edits].concat());
        // A short failover does the same, and the search finds it first.
        assert_eq!(
            single_fault_of(&document, vec![FaultKind::Partition]).kind(),
            FaultKind::Partition,
            "{edits:?}"
        );
        let shown = simulate(&own_cell(&document, LockFault::Partition).run.scenario().unwrap());
        assert_eq!((shown.assessment.data, shown.verdict.token_regressions), (Data::Damaged, 1), "{edits:?}");
        assert!(other_faults(&document).found().is_some(), "{edits:?}");
    }
}

/// The split has to begin between the first request of the acquisition and the grant.
#[test]
fn a_split_within_an_acquisition_loses_a_grant_of_felix() {
    let lock = ("lock", "{ kind = 'felix', ttl = '6s', consistency = 'leader', lag = '0s' }");
    for delay in ["30us", "2ms"] {
        let document = edited("double-charge", &[FENCE, lock, ("network.delay", delay)]);
        assert!(own_cell(&document, LockFault::Partition).is_unsafe(), "{delay}");
    }
}

#[test]
fn no_split_defeats_a_fence_with_tokens_from_a_majority() {
    for kind in ["etcd", "zookeeper"] {
        let lock = format!("{{ kind = '{kind}', ttl = '4s', nodes = ['n1', 'n2', 'n3'] }}");
        let cell = own_cell(&edited("double-charge", &[FENCE, ("lock", &lock)]), LockFault::Partition);
        assert_eq!((cell.data, cell.is_unsafe()), (Data::Intact, false), "{kind}");
    }
}

#[test]
fn a_leader_is_suspended_together_with_its_worker() {
    let document = edited("two-leaders", &[("lock.reads", "read-index")]);
    assert_eq!(single_fault(&document).kind(), FaultKind::Suspend);
    assert_eq!(own_cell(&document, LockFault::Pause).data, Data::Damaged);
    assert!(other_faults(&document).found().is_some());
}

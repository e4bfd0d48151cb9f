//! The table of remedies against faults.

use document::Document;
use document::remedies::RemedyKind as Kind;
use explore::{
    Failure, FixCell, FixColumn, FixSearch, FixTable, FixTableRow, Fixes, LockFault, Mark, Purpose,
};
use fencepost_tests::documents::{leaders_that_outlast_the_scenario, untitled};
use fencepost_tests::sweeps;
use kernel::Span;
use scenario::Data;

use super::{changed, document, settled};

const PAUSE: FixColumn = FixColumn::Fault(LockFault::Pause);

/// A finished search.
struct Answer {
    fixes: Fixes,
    table: FixTable,
}

impl Answer {
    fn of(document: &Document) -> Self {
        let mut search = FixSearch::of(document).unwrap();
        while !search.advance(u64::MAX) {}
        Self { fixes: search.result(), table: search.table() }
    }

    fn kinds(&self, row: &FixTableRow) -> Vec<Kind> {
        row.fix
            .iter()
            .flat_map(|index| &self.fixes.fixes[*index].remedies)
            .map(|remedy| remedy.kind)
            .collect()
    }

    fn find(&self, kind: Kind) -> Option<&FixTableRow> {
        self.table.rows.iter().find(|row| self.kinds(row).contains(&kind))
    }

    fn row(&self, kind: Kind) -> &FixTableRow {
        let all: Vec<_> = self.table.rows.iter().map(|row| self.kinds(row)).collect();
        self.find(kind).unwrap_or_else(|| panic!("no {kind:?} in {all:?}"))
    }

    fn cell<'a>(&self, row: &'a FixTableRow, column: FixColumn) -> &'a FixCell {
        row.cells[self.table.columns.iter().position(|one| *one == column).unwrap()].as_ref().unwrap()
    }

    /// Returns the marks of a row in the columns that are shown.
    fn marks(&self, row: &FixTableRow) -> String {
        self.table
            .shown_columns()
            .into_iter()
            .map(|column| self.table.shown_cell(row, column).unwrap().mark().sign())
            .collect()
    }

    /// Returns true if a row has a better mark than the first one somewhere, or clearly less of a failure.
    fn improves(&self, row: &FixTableRow) -> bool {
        let mut pairs = row.cells.iter().flatten().zip(self.table.rows[0].cells.iter().flatten());
        pairs.any(|(after, before)| {
            let has_no_more_work =
                after.mark() == before.mark() && after.work.is_none() && before.work.is_some();
            after.mark() < before.mark() || after.severity() < before.severity() || has_no_more_work
        })
    }

    fn shown(&self) -> Vec<&str> {
        self.table.shown_columns().into_iter().map(|column| self.table.columns[column].name()).collect()
    }
}

/// Two workers that write one item under a row in PostgreSQL, and never send a write again.
fn job(changes: &[(&str, &str)]) -> Document {
    let text = r#"
        duration = "500s"
        lock = { kind = "postgres-row", ttl = "4m" }
        store = [{ name = "data", kind = "unfenced" }]
        fault = [{ id = "f", kind = "partition", from = "workers", to = "lock", at = "8s", for = "35s" }]
        [[worker]]
        name = "A"
        store_timeout = "10000h"
        program = [{ acquire = "job" }, { read = "data" }, { items = 1, steps = [{ work = "120s" }, { write = "data" }] }, { release = "job" }]
        [[worker]]
        name = "B"
        extends = "A"
        start = "1s"
    "#;
    untitled(text, changes)
}

const BLIND: (&str, &str) =
    ("worker.A.program", "[{ acquire = 'job' }, { work = '20s' }, { write = 'data' }, { release = 'job' }]");

/// Returns true if the run of a cell shows another result than the cell.
fn replays_otherwise(document: &Document, cell: &FixCell) -> bool {
    let Some(changes) = &cell.changes else { return cell.result != Mark::Unknown };
    let shown = FixCell::run(document, changes).unwrap();
    if cell.fails() {
        // The page shows the plain run, which must last until its failure.
        return !cell.failure.occurs_in(&scenario::Trial::new(&shown.scenario().unwrap()).judge());
    }
    let has_failure = |run: scenario::Judged| cell.failure.occurs_in(&run) || run.assessment.is_unsafe;
    cell.holds() && has_failure(settled(&shown))
}

mod laws {
    use super::*;

    /// The refuter attacks the claims of the cells that hold.
    #[test]
    fn each_cell_replays_as_its_result_and_each_limit_is_a_cell() {
        let (mut failing, mut wrong) = (0, Vec::new());
        for (name, document) in crate::remedies::laws::sample(sweeps::count_of(16)) {
            let answer = Answer::of(&document);
            assert!(answer.table.rows.len() <= 7 && answer.table.is_filled(), "{name}");
            for row in &answer.table.rows {
                for (column, cell) in answer.table.columns.iter().zip(row.cells.iter().flatten()) {
                    failing += usize::from(cell.fails());
                    if replays_otherwise(&document, cell) {
                        wrong.push(format!("{name}: {:?}, {}", answer.kinds(row), column.name()));
                    }
                }
                let Some(fix) = row.fix.map(|index| &answer.fixes.fixes[index]) else { continue };
                if !answer.improves(row) {
                    wrong.push(format!("{name}: {} improves no cell", fix.name()));
                }
                let is_limit = |(column, cell): &(&FixColumn, &FixCell)| {
                    cell.fails() && matches!(column, FixColumn::Fault(_) | FixColumn::OwnRetry)
                };
                for (column, cell) in
                    answer.table.columns.iter().zip(row.cells.iter().flatten()).filter(is_limit)
                {
                    if fix.removes && fix.still_breaks.iter().all(|run| run.condition() != cell.condition()) {
                        wrong.push(format!("{name}: {} hides {}", fix.name(), column.name()));
                    }
                }
            }
        }
        assert!(wrong.is_empty() && failing > 10, "{wrong:#?}");
    }
}

#[test]
fn the_first_chapter_shows_what_defeats_each_remedy() {
    let answer = Answer::of(&document("double-charge", &[]));
    assert_eq!(
        answer.shown(),
        [
            "this-run",
            "pause",
            "delayed-write",
            "partition",
            "clock-jump",
            "server-failure",
            "restart",
            "own-retry"
        ]
    );
    let rows: Vec<_> = answer.table.rows.iter().map(|row| (answer.kinds(row), answer.marks(row))).collect();
    let expected = [
        (vec![], "✗✗✗✗✗✗✗✗"),
        (vec![Kind::Versions], "✓!✓!✓!✓✓"),
        (vec![Kind::UniqueKey], "✓!✓!✓!✓✓"),
        (vec![Kind::Fence], "✓!✓✗✓✗✓✗"),
        (vec![Kind::Fence, Kind::Etcd], "✓✓✓✓✓✓✓✗"),
        (vec![Kind::StopOnLoss, Kind::CheckBeforeWrite], "✓✗✗✗!✗✓✗"),
        (vec![Kind::LongerLease], "✓✗✗✗✗✗✗✗"),
    ];
    assert_eq!(rows, expected.map(|(kinds, marks)| (kinds, marks.to_owned())));
    assert_eq!(answer.row(Kind::LongerLease).reach, Some(Span::from_secs(9)));
}

/// The restarted server issues A's token again. That does damage only at a few starts of the crash.
#[test]
fn a_fence_does_not_hold_if_a_short_crash_of_a_server_repeats_a_token() {
    let document = document("operator", &[]);
    let answer = Answer::of(&document);
    assert!(answer.table.rows.len() > 1);
    for row in &answer.table.rows {
        let cell = answer.cell(row, FixColumn::Fault(LockFault::ServerFailure));
        assert_eq!((cell.fails(), cell.data), (true, Data::Damaged), "{:?}", answer.kinds(row));
        let run = FixCell::run(&document, cell.changes.as_ref().unwrap()).unwrap();
        assert_eq!(settled(&run).assessment.data, Data::Damaged);
    }
}

/// Only a worker other than the first holder does this damage, or only a few starts do.
#[test]
fn a_cell_fails_if_its_damage_is_rare() {
    for (story, faults) in [
        ("sweeper-storm", &[LockFault::Pause][..]),
        ("dynamodb-item", &[LockFault::Pause, LockFault::ClockJump]),
    ] {
        let document = document(story, &[]);
        let answer = Answer::of(&document);
        for fault in faults {
            let cell = answer.cell(&answer.table.rows[0], FixColumn::Fault(*fault));
            assert_eq!((cell.fails(), cell.failure), (true, Failure::Damage), "{story}, {fault:?}");
            assert!(!replays_otherwise(&document, cell), "{story}, {fault:?}");
        }
    }
}

/// The runs end long after the scenario. That must neither raise `takeover_goal`, nor count the time after the last item.
#[test]
fn a_longer_run_shows_a_stuck_lock_only_if_its_cell_has_one() {
    let document = leaders_that_outlast_the_scenario();
    let answer = Answer::of(&document);
    let marks: Vec<_> = answer.table.rows.iter().map(|row| answer.marks(row)).collect();
    assert_eq!(answer.shown(), ["this-run", "crash", "own-retry"]);
    assert_eq!(marks, ["!!✗", "✓✓✗"]);
    for row in &answer.table.rows {
        for (column, cell) in answer.table.columns.iter().zip(row.cells.iter().flatten()) {
            assert_eq!(
                cell.failure == Failure::Stuck,
                matches!(column, FixColumn::ThisRun | FixColumn::OwnFault)
            );
            assert!(!replays_otherwise(&document, cell), "{:?}, {}", answer.kinds(row), column.name());
        }
    }
}

/// The leaders' programs have no release, so a longer run ends with a worker that waits in vain.
#[test]
fn a_run_with_damage_ends_with_the_work_too() {
    let document = document("leader-election-lost", &[]);
    let answer = Answer::of(&document);
    for row in &answer.table.rows {
        let changes = answer.cell(row, PAUSE).changes.as_ref().unwrap();
        let mut shown = FixCell::run(&document, changes).unwrap().scenario().unwrap();
        let run = scenario::Trial::new(&shown).judge();
        shown.duration = document.scenario().unwrap().duration;
        let takeover = scenario::Trial::new(&shown).judge().longest_idle;
        assert_eq!((run.assessment.is_unsafe, run.longest_idle), (true, takeover), "{:?}", answer.kinds(row));
    }
}

#[test]
fn a_search_only_adds_rows_at_the_end_and_has_its_first_remedy_early() {
    let mut search = FixSearch::of(&document("redis", &[])).unwrap();
    let (mut names, mut first_at) = (Vec::new(), None);
    while !search.advance(25) {
        let fixes = search.result();
        let now: Vec<_> = search
            .table()
            .rows
            .iter()
            .map(|row| (row.fix.map(|index| fixes.fixes[index].name()), row.purpose))
            .collect();
        assert!(now.starts_with(&names), "{names:?}, and then {now:?}");
        if now.len() > 1 {
            first_at.get_or_insert(fixes.steps);
        }
        names = now;
    }
    assert_eq!(names.len(), 7);
    assert!(first_at.unwrap() * 5 < search.result().steps, "{first_at:?}");
}

#[test]
fn the_first_row_is_complete_before_a_remedy_appears_and_the_first_remedy_before_the_next() {
    let mut search = FixSearch::of(&document("double-charge", &[])).unwrap();
    let (mut counts, mut progress) = (Vec::new(), 0.0);
    while counts.last() < Some(&3) && !search.advance(10) {
        let rows = search.whole_table().rows;
        let earlier = &rows[..rows.len().saturating_sub(1)];
        assert!(earlier.iter().all(|row| row.cells.iter().all(Option::is_some)), "{} rows", rows.len());
        assert!(search.progress() >= progress);
        progress = search.progress();
        counts.push(rows.len());
    }
    counts.dedup();
    assert!(counts.ends_with(&[1, 2, 3]), "{counts:?}");
}

/// A smaller safety margin repairs only a run with another start of the pause, which no cell shows.
#[test]
fn a_remedy_that_improves_no_cell_gets_no_row() {
    let answer = Answer::of(&document("sql", &[]));
    let is_for_other_run =
        |fix: &explore::Fix| fix.repairs > 0 && fix.remedies[0].kind == Kind::SmallerMargin;
    assert!(answer.fixes.fixes.iter().any(is_for_other_run));
    assert!(answer.find(Kind::SmallerMargin).is_none());
    assert!(answer.table.rows.len() > 1 && answer.table.rows[1..].iter().all(|row| answer.improves(row)));
}

#[test]
fn a_controller_in_an_outage_sees_how_far_a_longer_deadline_reaches() {
    let document = document("k8s-api-restart", &[]);
    let answer = Answer::of(&document);
    assert_eq!(
        answer.shown(),
        ["this-run", "pause", "server-failure"],
        "the outage is in the column of its kind"
    );
    let row = &answer.table.rows[1];
    assert_eq!((answer.kinds(row), answer.marks(row).as_str()), (vec![Kind::LongerDeadline], "✓✗!"));
    let (reach, mut fixed) = (row.reach.unwrap(), changed(&document, &answer.fixes.fixes[0].changes));
    let id = document.scenario().unwrap().fault[0].id().to_owned();
    let mut losses = |length: Span| -> u64 {
        fixed.set(&format!("fault.{id}.for"), &document::Dur(length).to_string()).unwrap();
        let at = |start: u64| {
            fixed.set(&format!("fault.{id}.at"), &format!("{start}ms")).unwrap();
            settled(&fixed).losses
        };
        (5_000..12_000).step_by(97).map(at).sum()
    };
    assert!(losses(reach) == 0 && losses(reach.scaled(11, 10)) > 0, "{reach:?}");
}

#[test]
fn a_job_that_outlasts_its_lease_without_a_fault_gets_its_correction_first() {
    let text = r#"
        duration = "120s"
        lock = { kind = "message-queue", ttl = "30s" }
        store = [{ name = "db", kind = "external-api" }]
        [[worker]]
        name = "A"
        client = "sqs-consumer"
        program = [{ acquire = "m" }, { work = "45s" }, { write = "db" }, { release = "m" }]
        [[worker]]
        name = "B"
        extends = "A"
        start = "1s"
    "#;
    let answer = Answer::of(&untitled(text, &[]));
    assert_eq!(answer.table.rows[1].purpose, Some(Purpose::Prevent));
    assert_eq!(answer.table.heading(Purpose::Prevent), Purpose::Prevent.heading());
    assert!(!answer.table.columns.contains(&FixColumn::OwnFault));
    assert!(answer.cell(answer.row(Kind::IdempotencyKeys), PAUSE).holds());
}

#[test]
fn a_holder_that_gives_up_early_tries_for_longer_and_another_lock_has_new_damage() {
    let answer = Answer::of(&job(&[("worker.A.renew", "{ every = '5s', give_up = { after = '20s' } }")]));
    let first = &answer.table.rows[1];
    assert_eq!(answer.kinds(first), [Kind::GiveUpLater]);
    assert_eq!(answer.fixes.fixes[first.fix.unwrap()].after.losses, 0);
    let restart = FixColumn::Fault(LockFault::Restart);
    let (before, after) =
        (answer.cell(&answer.table.rows[0], restart), answer.cell(answer.row(Kind::ConnectionLock), restart));
    assert_eq!((before.holds(), after.fails(), after.is_new), (true, true, true));
}

#[test]
fn one_clock_does_not_hold_against_every_jump() {
    let answer = Answer::of(&job(&[
        BLIND,
        ("lock", "{ kind = 'postgres-row', ttl = '30s', timestamps = 'client' }"),
        ("worker.A.client", "shedlock"),
        ("worker.A.every", "100s"),
        ("duration", "199s"),
        ("fault", "[{ id = 'f', kind = 'clock-jump', on = 'B', at = '8s', by = '90s' }]"),
    ]));
    assert_eq!(answer.shown()[..2], ["this-run", "clock-jump"]);
    assert!(answer.marks(answer.row(Kind::OneClock)).starts_with("✓✗"));
}

#[test]
fn a_longer_lease_fails_if_the_clock_of_a_waiting_worker_jumps() {
    let answer = Answer::of(&job(&[
        ("lock", "{ kind = 'dynamodb-item', ttl = '60s' }"),
        ("worker.A.renew", "{ automatic = false, give_up = 'never', on_loss = 'retry' }"),
        ("fault", "[]"),
    ]));
    assert!(answer.cell(answer.row(Kind::LongerLease), FixColumn::Fault(LockFault::ClockJump)).fails());
}

#[test]
fn a_unique_key_that_would_reject_nothing_is_not_offered() {
    let document = job(&[
        BLIND,
        ("lock.ttl", "30s"),
        ("duration", "179s"),
        ("worker.A.renew", "{ automatic = false, give_up = 'never', on_loss = 'retry' }"),
        ("worker.A.every", "60s"),
        ("worker.A.wait", "skip"),
        ("fault", "[{ id = 'f', kind = 'pause', on = 'A', at = '8s', for = '120s' }]"),
    ]);
    let (answer, run) = (Answer::of(&document), settled(&document));
    assert_eq!((run.assessment.is_unsafe, run.verdict.duplicates), (true, 0));
    assert!(
        answer.fixes.fixes.iter().flat_map(|fix| &fix.remedies).all(|remedy| remedy.kind != Kind::UniqueKey)
    );
    assert!(answer.find(Kind::Fence).is_some());
}

#[test]
fn a_job_that_hangs_gets_a_maximum_run_time_whatever_its_library() {
    for (lock, client) in [("{ kind = 'consul' }", "consul-lock"), ("{ kind = 'etcd' }", "etcd-mutex")] {
        let document = job(&[
            BLIND,
            ("lock", lock),
            ("worker.A.client", client),
            ("worker.A.sidecar", "wrapper"),
            ("duration", "90s"),
            ("fault", "[{ id = 'f', kind = 'pause', on = 'A', at = '8s' }]"),
        ]);
        let answer = Answer::of(&document);
        let fix = &answer.fixes.fixes[answer.row(Kind::LimitRenewals).fix.unwrap()];
        assert_eq!(
            (answer.fixes.failures[0].failure <= Failure::Stuck, fix.after.ends_idle),
            (true, false),
            "{client}"
        );
    }
}

#[test]
fn a_longer_lease_fails_if_both_faults_last_longer() {
    let answer = Answer::of(&document("stale-read", &[]));
    assert!(answer.cell(answer.row(Kind::LongerLease), FixColumn::OwnFault).fails());
}

#[test]
fn a_cell_without_budget_does_not_hold() {
    let mut search = FixSearch::of(&document("redis", &[])).unwrap().with_budget(40_000);
    while !search.advance(u64::MAX) {}
    let answer = Answer { fixes: search.result(), table: search.table() };
    assert!(answer.table.rows.len() > 1);
    assert!(answer.table.rows.iter().all(|row| !answer.cell(row, PAUSE).holds()));
}

#[test]
fn a_longer_lease_covers_the_pause_at_every_start_and_states_no_longer_reach() {
    let text = r#"
        duration = "300s"
        lock = { kind = "message-queue", ttl = "20s", check_every = "20s" }
        store = [{ name = "data", kind = "unfenced" }]
        fault = [{ id = "f", kind = "pause", on = "A", at = "5s", for = "50s" }]
        [[worker]]
        name = "A"
        client = "bullmq"
        store_timeout = "10000h"
        program = [{ acquire = "message" }, { work = "110s" }, { write = "data" }, { release = "message" }]
        [[worker]]
        name = "B"
        extends = "A"
        start = "1s"
    "#;
    let document = untitled(text, &[]);
    let answer = Answer::of(&document);
    let row = answer.row(Kind::LongerLease);
    let fixed = changed(&document, &answer.fixes.fixes[row.fix.unwrap()].changes);
    let (lease, reach) = (fixed.scenario().unwrap().lock.ttl().0, row.reach.unwrap());
    // BullMQ renews after half of the lease.
    assert!(Span::from_secs(50) <= reach && reach <= lease.scaled(1, 2), "{reach} with {lease}");
}

#[test]
fn a_lease_that_only_moves_the_renewals_past_a_clock_jump_is_not_offered() {
    let jump = "[{ id = 'f', kind = 'clock-jump', on = 'A', at = '13.334s', by = '30s' }]";
    let changes = [
        ("lock", "{ kind = 'etcd', ttl = '10s' }"),
        ("duration", "60s"),
        ("worker.A.renew.clock", "wall"),
        ("fault", jump),
    ];
    let document = job(&changes);
    let answer = Answer::of(&document);
    assert!(answer.table.rows.len() > 1);
    for row in answer.table.rows.iter().filter(|row| answer.kinds(row).contains(&Kind::LongerLease)) {
        let fixed = changed(&document, &answer.fixes.fixes[row.fix.unwrap()].changes);
        assert!(fixed.scenario().unwrap().lock.ttl().0 > Span::from_secs(30));
    }
}

#[test]
fn only_the_own_retry_fails_if_a_late_write_replaces_a_newer_one() {
    let program = "[{ acquire = 'job' }, { claim = 'data' }, { repeat = 2, steps = [{ work = '1s' }, { write = 'data', effects = 0 }] }, { release = 'job' }]";
    let pause = "[{ id = 'f', kind = 'pause', on = 'A', at = '1s', for = '15s' }]";
    let document = job(&[
        ("lock", "{ kind = 'etcd', ttl = '10s' }"),
        ("duration", "30s"),
        ("store.data.kind", "fenced-row"),
        ("worker.A.program", program),
        ("worker.A.store_timeout", "1s"),
        ("worker.B.start", "20s"),
        ("fault", pause),
    ]);
    let answer = Answer::of(&document);
    let cell = |column| answer.cell(&answer.table.rows[0], column);
    assert!(cell(FixColumn::Fault(LockFault::DelayedWrite)).holds());
    assert!(cell(FixColumn::OwnRetry).fails());
    assert!(!replays_otherwise(&document, cell(FixColumn::OwnRetry)));
}

#[test]
fn a_job_of_hours_gets_a_result_in_every_cell() {
    let text = r#"
        duration = "3h"
        lock = { kind = "postgres-row", ttl = "1h" }
        store = [{ name = "data", kind = "unfenced" }]
        [[worker]]
        name = "A"
        renew = { automatic = false }
        wait = { poll = "1m" }
        store_timeout = "10000h"
        program = [{ acquire = "job" }, { read = "data" }, { items = 1, steps = [{ work = "90m" }, { write = "data" }] }, { release = "job" }]
        [[worker]]
        name = "B"
        extends = "A"
        start = "1s"
    "#;
    let answer = Answer::of(&untitled(text, &[]));
    assert!(answer.table.rows.len() > 2);
    assert!(
        answer
            .table
            .rows
            .iter()
            .flat_map(|row| &row.cells)
            .all(|cell| cell.as_ref().unwrap().result != Mark::Unknown)
    );
}

#[test]
fn every_cell_of_the_later_rows_has_its_first_runs_before_any_has_many() {
    let mut search = FixSearch::of(&document("double-charge", &[])).unwrap();
    let crosses = |table: FixTable| {
        let cells = table.rows.into_iter().flat_map(|row| row.cells).flatten();
        cells.filter(|cell| cell.fails()).count()
    };
    let mut early = Vec::new();
    while !search.advance(250) {
        let table = search.table();
        if table.rows.len() > 2 {
            early.push(crosses(table));
        }
    }
    assert_eq!(early[early.len() * 3 / 4], crosses(search.table()));
}

//! The table of the servers' logs, and the entry that the steps are about.

use fencepost_tests::explained::runs;
use fencepost_tests::layouts::TYPE_SCALE;
use fencepost_tests::played;
use kernel::{Health, SimTime, Span};
use scenario::Run;
use scenario::system::{LogCell, LogTable, entry_in_question, log_table};
use timeline::now::{NowOptions, layout_of_logs};
use timeline::schedule::Schedule;

fn chapter(variant: Option<&str>) -> Run {
    played("raft-log", variant, &[]).explained()
}

fn at_decision(run: &Run) -> LogTable {
    log_table(run, entry_in_question(run).unwrap().decided).unwrap()
}

/// Returns what each server has at the index of the entry in question, and whether it is committed.
fn marked(table: &LogTable) -> Vec<Option<(String, bool)>> {
    let is_marked = |cell: &&LogCell| Some(cell.index) == table.marked;
    let cells = table.rows.iter().map(|row| row.cells.iter().find(is_marked));
    cells.map(|cell| cell.map(|cell| (cell.text(), cell.is_committed))).collect()
}

fn entry(text: &str, is_committed: bool) -> Option<(String, bool)> {
    Some((text.to_owned(), is_committed))
}

#[test]
fn an_entry_gets_its_fill_and_its_token_with_the_commit() {
    let run = chapter(None);
    let commit = entry_in_question(&run).unwrap().decided;
    assert_eq!(commit, run.facts.leases[0].granted);
    let before = log_table(&run, commit.saturating_sub(Span::from_micros(1))).unwrap();
    assert_eq!(marked(&before), vec![entry("A", false); 3]);
    assert_eq!(marked(&at_decision(&run)), vec![entry("A: 33", true); 3]);
}

#[test]
fn a_server_that_is_down_keeps_its_log() {
    let run = chapter(None);
    let table = log_table(&run, run.end()).unwrap();
    assert_eq!(table.rows[0].node.health, Health::Down);
    assert_eq!(marked(&table), vec![entry("A: 33", true); 3]);
}

#[test]
fn a_replaced_entry_stays_beside_the_one_that_has_its_place() {
    let table = at_decision(&chapter(Some("cut-off")));
    assert_eq!(marked(&table), vec![entry("term 2", true); 3]);
    let replaced: Vec<_> = table.rows.iter().map(|row| row.replaced.as_ref().map(LogCell::text)).collect();
    assert_eq!(replaced, [Some("A".to_owned()), None, None]);
}

#[test]
fn the_refused_candidate_lacks_the_entry() {
    assert_eq!(
        marked(&at_decision(&chapter(Some("behind")))),
        [entry("A: 33", true), entry("A: 33", true), None]
    );
}

#[test]
fn the_promoted_replica_has_the_grant_only_after_its_copy() {
    for (variant, on_replica) in [(None, None), (Some("later"), entry("A: 33", true))] {
        let run = played("lost-token", variant, &[]).explained();
        assert_eq!(marked(&at_decision(&run)), [entry("A: 33", true), on_replica], "{variant:?}");
    }
    let run = played("lost-token", None, &[]).explained();
    assert_eq!(marked(&log_table(&run, run.end()).unwrap()), [entry("A: 33", true), entry("B: 33", true)]);
}

#[test]
fn a_run_without_a_new_leader_has_no_entry_in_question() {
    assert_eq!(entry_in_question(&chapter(Some("paused"))), None);
    assert_eq!(log_table(&played("redlock", None, &[]), SimTime::from_secs(1)), None);
}

#[test]
fn a_playback_stops_at_each_deciding_instant() {
    for variant in [None, Some("cut-off"), Some("behind")] {
        let run = chapter(variant);
        let decided = entry_in_question(&run).unwrap().decided;
        let stops = |until| Schedule::with_failovers(&run, SimTime::ZERO, until).instants();
        assert!(stops(SimTime::NEVER).contains(&decided), "{variant:?}");
        assert_eq!(stops(decided).last(), Some(&decided), "{variant:?}");
    }
}

#[test]
fn the_entry_in_question_stays_in_view_and_the_height_stays_the_same() {
    let mut checked = 0;
    for (name, run) in runs() {
        let Some(question) = entry_in_question(&run) else { continue };
        let mut heights = Vec::new();
        for at in [question.decided, question.new_leader, run.end()] {
            let table = log_table(&run, at).unwrap();
            let layout = layout_of_logs(&table, &NowOptions { width: 300.0, type_scale: TYPE_SCALE });
            let has = |text: &str| layout.texts.iter().any(|shown| shown.text == text);
            assert!(has(&table.marked.unwrap().to_string()), "{name} at {at}");
            let mut shown = layout.texts.iter().filter_map(|shown| shown.text.parse::<u64>().ok());
            let last = table.rows.iter().flat_map(|row| &row.cells).map(|cell| cell.index).max().unwrap();
            let is_complete = (1..=last).all(|index| shown.any(|number| number == index));
            assert!(is_complete || has("…"), "{name} at {at}");
            heights.push(layout.height);
        }
        heights.dedup();
        assert_eq!(heights.len(), 1, "{name}");
        checked += 1;
    }
    assert!(checked >= 8, "{checked}");
}

//! Checks the events that a sentence names against the facts of a run. It shares no code with the wording.

use kernel::{ProcessId, RecordKind, SimTime, Span};
use scenario::Run;
use scenario::facts::{DeadlineBy, Ending, IncidentKind};

/// A time in a sentence, with the error that its rounding allows.
#[derive(Clone, Copy, Debug)]
pub(super) struct Said {
    micros: u64,
    error: u64,
}

impl Said {
    /// Reads a time such as "6 min 1.5 s" from the beginning of a text.
    pub(super) fn parse(text: &str) -> Option<Self> {
        let words: Vec<&str> = text.split(' ').collect();
        let mut total = None;
        for pair in words.as_chunks::<2>().0 {
            let unit = match pair[1].trim_end_matches([',', '.', ':', ';', ')']) {
                "h" => 3_600e6,
                "min" => 60e6,
                "s" => 1e6,
                _ => break,
            };
            let Ok(number) = pair[0].parse::<f64>() else { break };
            total = Some(total.unwrap_or(0.0) + number * unit);
        }
        let micros = total?.round() as u64;
        Some(Self { micros, error: if micros < 300_000_000 { 5_000 } else { 50_000 } })
    }

    pub(super) fn is(self, at: SimTime) -> bool {
        self.micros.abs_diff(at.as_micros()) <= self.error
    }

    pub(super) fn is_before(self, at: SimTime) -> bool {
        self.micros + self.error < at.as_micros()
    }
}

/// A clause that gives an event a time.
#[derive(Debug)]
pub(super) struct Statement<'a> {
    /// The words before the time.
    pub(super) clause: &'a str,
    pub(super) at: Said,
    /// Time of the same event in the other run.
    pub(super) otherwise: Option<Said>,
}

pub(super) fn statements(text: &str) -> Vec<Statement<'_>> {
    let statement = |(place, _): (usize, &str)| {
        let (before, after) = (&text[..place], &text[place + " at ".len()..]);
        let start =
            [", ", "; ", ": ", ". "].iter().filter_map(|mark| Some(before.rfind(mark)? + mark.len())).max();
        let rest = after.split([',', ':']).next().unwrap_or_default();
        let otherwise =
            rest.split(". ").next()?.split_once(" instead of ").and_then(|(_, time)| Said::parse(time));
        Some(Statement { clause: &before[start.unwrap_or(0)..], at: Said::parse(after)?, otherwise })
    };
    text.match_indices(" at ").filter_map(statement).collect()
}

/// Returns the time at which a lease has run out: its last deadline, unless it ended before that.
pub(super) fn expiries(run: &Run) -> Vec<(ProcessId, SimTime)> {
    let expiries = run.facts.leases.iter().filter_map(|lease| {
        let deadline = lease.deadlines.last().map_or(SimTime::NEVER, |deadline| deadline.until);
        match lease.ended {
            Some((at, ending)) if at <= deadline => (ending == Ending::Expired).then_some((lease.worker, at)),
            _ => (deadline <= run.end()).then_some((lease.worker, deadline)),
        }
    });
    expiries.collect()
}

/// Returns the events that a clause can mean, by its verb. Each has the process that the sentence must name.
fn events(run: &Run, clause: &str) -> Vec<(ProcessId, SimTime)> {
    let facts = &run.facts;
    let has = |verbs: &[&str]| verbs.iter().any(|verb| clause.contains(verb));
    let incidents = |is_it: fn(&IncidentKind) -> bool| {
        facts.incidents.iter().filter(move |one| is_it(&one.what)).map(|one| (one.process, one.at))
    };
    let writes = |accepted: bool| {
        facts
            .writes
            .iter()
            .filter(move |write| write.accepted == accepted)
            .map(|write| (write.worker, write.at))
    };
    let ends = |is_it: fn(Ending) -> bool| {
        facts.leases.iter().filter_map(move |lease| {
            lease.ended.filter(|(_, how)| is_it(*how)).map(|(at, _)| (lease.worker, at))
        })
    };
    let beliefs = facts.beliefs.iter().filter_map(|belief| Some((belief.worker, belief.ended?.0)));
    let faults = facts.blocks.iter().map(|block| (ProcessId::NONE, block.from));
    let grants = facts.leases.iter().map(|lease| (lease.worker, lease.granted));
    if has(&["that began"]) && clause.ends_with("began") {
        faults.collect()
    } else if has(&["asked for votes"]) {
        facts.campaigns.iter().map(|campaign| (campaign.process, campaign.from)).collect()
    } else if has(&["the entry reached"]) || (has(&[" replaced "]) && clause.ends_with("entry")) {
        let replacements = run.logs().writes.iter().filter(|write| !write.replaced.is_empty());
        replacements.map(|write| (write.server, write.at)).collect()
    } else if has(&[" stored "]) && clause.ends_with("request") {
        let persists = run.trace.records().iter().filter(|one| matches!(one.what, RecordKind::Persisted(_)));
        persists.map(|record| (record.process, record.at)).collect()
    } else if has(&["refused to vote"]) {
        let refusals = run.trace.records().iter().filter(|record| {
            let mut line = String::new();
            record.write_line("", &mut line);
            line.contains("vote-answer(") && line.contains(" false)")
        });
        refusals.map(|record| (record.process, record.at)).collect()
    } else if has(&["still renewed"]) {
        let deadlines =
            facts.leases.iter().flat_map(|lease| lease.deadlines.iter().map(|one| (lease.worker, one)));
        deadlines
            .filter(|(_, one)| one.by == DeadlineBy::Renewal)
            .map(|(worker, one)| (worker, one.set))
            .collect()
    } else if has(&["trusted its leader lease"]) {
        let stops = facts.beliefs.iter().flat_map(|belief| &belief.stops);
        stops.map(|stop| (ProcessId::NONE, stop.sent)).collect()
    } else if has(&["lease expire", "delivery time"]) {
        expiries(run)
    } else if has(&["acquired ", " gets ", "got the lock"]) {
        let learned = facts.leases.iter().filter(|lease| !lease.beliefs.is_empty());
        learned.map(|lease| (lease.worker, lease.granted)).collect()
    } else if has(&["received the", "received message", "was granted", "is granted"]) {
        grants.collect()
    } else if has(&["became ", "becomes ", "restarts "]) {
        facts.leader_terms.iter().map(|term| (term.process, term.from)).collect()
    } else if has(&["gave up", "gives up", "suspends"]) {
        beliefs.chain(incidents(|what| matches!(what, IncidentKind::GivesUp { .. }))).collect()
    } else if has(&["'s check", "its check"]) {
        incidents(|what| matches!(what, IncidentKind::Checked { .. })).collect()
    } else if has(&[" rejects ", " rejected"]) {
        writes(false).collect()
    } else if has(&[
        " accepts ",
        " accepted",
        " writes",
        "took effect",
        "repeats",
        "raised the",
        "claimed",
        "claims ",
        "completes",
    ]) {
        writes(true).collect()
    } else if has(&["wrote"]) {
        writes(true).chain(facts.sent_writes.iter().map(|sent| (sent.worker, sent.at))).collect()
    } else if has(&[" grant", "is taken over", "deleted ", "connection is", "session"])
        && !has(&["connections"])
    {
        ends(|how| how != Ending::Released).chain(faults).collect()
    } else {
        let others = (incidents(|_| true).chain(writes(true)).chain(writes(false)).chain(ends(|_| true)))
            .chain(facts.sent_writes.iter().map(|sent| (sent.worker, sent.at)))
            .chain(facts.beliefs.iter().map(|belief| (belief.worker, belief.from)))
            .chain(facts.lock_waits.iter().map(|wait| (wait.worker, wait.from)))
            .chain(facts.expired_entries.iter().map(|entry| (entry.store, entry.at)))
            .chain(facts.messages.iter().map(|step| (ProcessId::NONE, step.at)));
        others
            .chain(beliefs)
            .chain(grants)
            .chain(faults)
            .chain(expiries(run))
            .map(|(_, at)| (ProcessId::NONE, at))
            .collect()
    }
}

/// Returns true if a run has the event of a clause in `text` at this time.
pub(super) fn is_in(run: &Run, text: &str, clause: &str, at: Said) -> bool {
    let is_named = |process: ProcessId| process == ProcessId::NONE || text.contains(run.name(process));
    events(run, clause).into_iter().any(|(process, time)| at.is(time) && is_named(process))
}

/// Returns the statements of a text that the run does not have.
pub(super) fn false_statements(run: &Run, text: &str) -> Vec<String> {
    let refuted = statements(text).into_iter().filter(|one| !is_in(run, text, one.clause, one.at));
    refuted.map(|one| format!("no such event: `{}` at {:?} in: {text}", one.clause, one.at)).collect()
}

#[test]
fn a_wrong_time_or_process_is_found() {
    let run = fencepost_tests::played("kleppmann-gc-pause", None, &[]);
    assert_eq!(false_statements(&run, "W1's lease expired at 10 s, and W2 wrote at 12 s."), [""; 0]);
    for wrong in
        ["W1's lease expired at 12 s.", "W2's lease expired at 10 s.", "storage rejects W1's write at 16 s."]
    {
        assert_eq!(false_statements(&run, wrong).len(), 1, "{wrong}");
    }
    assert!(Said::parse("6 min 1.5 s, and").unwrap().is(SimTime::ZERO + Span::from_millis(361_500)));
}

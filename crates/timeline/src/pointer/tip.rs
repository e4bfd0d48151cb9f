//! Tooltips of marks and bars, and the trace records that marks stand for.

use document::text::count;
use document::text::{instant, possessive, time};
use kernel::{ProcessId, RecordId, SimTime};
use scenario::facts::{Facts, IncidentKind, SweepKind, Write, WriteKind};
use scenario::terms::Check;
use scenario::{Group, Member};

use crate::build::bars::hold_texts;
use crate::build::roles::role_texts;
use crate::build::stores::verdict;
use crate::build::write_labels::claim_text;
use crate::model::protocol::CHIP_HEIGHT;
use crate::model::{BeliefState, Layout, Mark, MarkSource, MarkTone, Point, Rect, Scene};

/// Returns the tooltip of a mark: the time and a sentence.
pub fn tip(scene: &Scene<'_>, mark: &Mark) -> String {
    let facts = scene.facts;
    match mark.source {
        MarkSource::Write(nth) => facts.writes.get(nth).map(|write| self::write(scene, write, mark)),
        MarkSource::Sweep(nth) => facts.sweeps.get(nth).map(|sweep| {
            let what = match sweep.kind {
                SweepKind::OrphanSeen => "finds a claim whose lock is free",
                SweepKind::OrphanConfirmed => "finds the claim's lock still free and re-queues the job",
                SweepKind::Skipped => "skips a claim: its lock is held",
            };
            line(sweep.at, name(scene, sweep.sweeper), what)
        }),
        MarkSource::Moment(nth) => facts.incidents.get(nth).map(|incident| {
            line(incident.at, name(scene, incident.process), &self::incident(scene, &incident.what))
        }),
    }
    .unwrap_or_default()
}

/// Returns the tooltip of the bar at a point, with the bar's area; `None` if there is no bar, or if it has a label, as damage does.
pub fn bar_tip(scene: &Scene<'_>, layout: &Layout, point: Point) -> Option<(String, Rect)> {
    if let Some(bar) = layout.wait_bars.iter().find(|bar| bar.rect.contains(point)) {
        return Some((bar.text.clone(), bar.rect));
    }
    if let Some(receipt) = layout.receipts.iter().find(|receipt| receipt.rect.contains(point)) {
        let again = if receipt.repeated > 0 { ", accepted again" } else { "" };
        return Some((format!("{}{again}", receipt.items.with_writer(scene)), receipt.rect));
    }
    let has_label = |bar: Rect| layout.labels.iter().any(|label| bar.contains(label.at));
    // A bar with chips is too thin to point at.
    let is_at = |bar: Rect| bar.at_least(CHIP_HEIGHT).contains(point) && !has_label(bar);
    let roles = layout.servers.roles.iter().map(|bar| (bar.lane, bar.rect, role_texts(scene, bar.role)[0]));
    let candidates = layout.candidates.iter().map(|bar| (bar.lane, bar.rect, "candidate, asks for votes"));
    if let Some((lane, bar, role)) = candidates.chain(roles).find(|(_, bar, _)| is_at(*bar)) {
        return Some((
            format!("{}: {role}", layout.lane_name(scene.topology, layout.lanes[lane].process)),
            bar,
        ));
    }
    let leases = layout.leases.iter().map(|bar| (bar.rect, bar.hue));
    let beliefs = layout.beliefs.iter().map(|piece| (piece.rect, piece.hue));
    let data =
        layout.data.iter().filter(|bar| bar.is_painted && !bar.is_damaged).map(|bar| (bar.rect, bar.hue));
    let (bar, hue) = leases.chain(beliefs).chain(data).find(|(bar, _)| bar.contains(point))?;
    let is_worker = |member: &&Member| layout.hues.get(member.process.index()) == Some(&hue);
    let worker = scene.topology.group(Group::Workers).find(is_worker)?;
    if has_label(bar) {
        return None;
    }
    let (owner, at) = (possessive(&worker.name), layout.scale.at(point.x));
    let period = |from: SimTime, until: Option<SimTime>, token: Option<u64>| {
        let token = token.map(|token| format!(", token {token}")).unwrap_or_default();
        match until {
            Some(until) if scene.until.is_none_or(|shown| until <= shown) => {
                format!("from {} to {}{token}", instant(from), instant(until))
            }
            Some(_) | None => format!("since {}{token}", instant(from)),
        }
    };
    let text = match layout.lanes.iter().find(|lane| lane.rect.contains(point)).map(|lane| lane.group) {
        Some(Group::Stores) => format!("{} wrote last", worker.name),
        Some(Group::LockService) => format!("A copy of {owner} grant"),
        Some(_) => {
            let belief =
                scene.facts.beliefs.iter().rfind(|one| one.worker == worker.process && one.from <= at)?;
            let period = period(belief.from, belief.ended.map(|(ended, _)| ended), belief.token);
            let state = layout.beliefs.iter().find(|piece| piece.rect == bar).map(|piece| piece.state);
            let remark = match state {
                Some(BeliefState::Stale) => ". Here, its lease has already ended",
                Some(BeliefState::PastStopTime) => ". Here, its stop time has passed",
                Some(BeliefState::Valid) | None => "",
            };
            format!("{}, by its own account, {} {period}{remark}", worker.name, hold_texts(scene)[0])
        }
        None => {
            let lease =
                scene.facts.leases.iter().rfind(|one| one.worker == worker.process && one.granted <= at)?;
            let until = lease.end(scene.end).map(|(ended, _)| ended);
            format!("{owner} {} {}", lease.noun(), period(lease.granted, until, lease.token))
        }
    };
    Some((text, bar))
}

/// Returns the trace record of a mark.
pub fn record(facts: &Facts, mark: &Mark) -> Option<RecordId> {
    match mark.source {
        MarkSource::Write(nth) => facts.writes.get(nth).map(|write| write.record),
        MarkSource::Sweep(nth) => facts.sweeps.get(nth).map(|sweep| sweep.record),
        MarkSource::Moment(nth) => facts.incidents.get(nth).map(|incident| incident.record),
    }
}

fn line(at: SimTime, who: &str, what: &str) -> String {
    format!("{}: {who} {what}", time(at.display_micros()))
}

fn name<'a>(scene: &Scene<'a>, process: ProcessId) -> &'a str {
    scene.topology.name(process)
}

fn write(scene: &Scene<'_>, write: &Write, mark: &Mark) -> String {
    let what = match write.kind {
        _ if mark.count > 1 => format!("writes {} times", count(mark.count as u64)),
        WriteKind::Raise => {
            claim_text(write, scene.terms.store(write.store).map_or(Check::Nothing, |store| store.check))
                .to_string()
        }
        WriteKind::Item { item, effects: 0 | 1 } => format!("writes item {}", item + 1),
        WriteKind::Item { item, effects } => {
            format!("writes chunk {} ({} effects)", item + 1, count(effects.into()))
        }
        WriteKind::Finish => "marks the job done".to_string(),
        WriteKind::Requeue => "re-queues the job".to_string(),
    };
    let with = match write.token {
        // Writes with one token can carry different versions.
        None if mark.count > 1 && !write.carried.is_empty() => String::new(),
        _ if mark.count == 1 && !write.carried.is_empty() => format!(" with {}", write.carried),
        Some(token) => format!(" with token {token}"),
        None => " without a token".to_string(),
    };
    let end = match mark.tone {
        MarkTone::Normal if mark.count > 1 => format!(" until {}", time(mark.last.display_micros())),
        MarkTone::Normal => String::new(),
        MarkTone::Stopped | MarkTone::Harmful => format!(": {}", verdict(scene, write)),
    };
    line(write.at, name(scene, write.worker), &format!("{what}{with}{end}"))
}

fn incident(scene: &Scene<'_>, what: &IncidentKind) -> String {
    match what {
        IncidentKind::Checked { passed: true, .. } => "checks its stop time: not reached yet".to_string(),
        IncidentKind::Checked { passed: false, .. } => {
            "checks its stop time: passed, so it stops".to_string()
        }
        IncidentKind::RenewalFailed { server, why } => {
            format!("cannot renew via {}: {why}", name(scene, *server))
        }
        IncidentKind::ShutsDown { why } => format!("shuts down: {}", scenario::stop_reason(*why)),
        skip if skip.is_skip() => "skips its run: the lock is taken".to_string(),
        IncidentKind::Stopped { why } => format!("stops: {}", scenario::stop_reason(*why)),
        IncidentKind::Starts { .. } => "starts on schedule".to_string(),
        IncidentKind::GivesUp { .. } => {
            "gives up, and works on while it tries to release the lock".to_string()
        }
        IncidentKind::Finished => "finishes its program".to_string(),
        IncidentKind::LockHeld { holder, .. } => {
            format!("finds that {} holds the lock", name(scene, *holder))
        }
        IncidentKind::RenewedForOther { holder } => format!("renews the lease of {}", name(scene, *holder)),
        IncidentKind::AcquiredAgain { .. } => "acquires the lock that it holds".to_string(),
        IncidentKind::AwaitsOwnLock { .. } => "asks for the lock that it holds, and waits".to_string(),
        IncidentKind::KeptLock { .. } => {
            "releases one of several acquisitions, and keeps the lock".to_string()
        }
        IncidentKind::PlaceLost { .. } => "has lost its lease while it waited".to_string(),
        IncidentKind::Woken { .. } => "wakes: the lock may be free".to_string(),
        IncidentKind::Read { from, stale } => {
            format!("reads {} value from {}", if *stale { "a stale" } else { "a" }, name(scene, *from))
        }
        IncidentKind::Replayed { store, item, .. } => {
            format!("retries item {}: {} returns the stored result", item + 1, name(scene, *store))
        }
        IncidentKind::PutOff { store, why } => {
            format!("must retry at {}: {why}", name(scene, *store))
        }
        IncidentKind::RowLocked { store } => format!("locks the row at {}", name(scene, *store)),
        IncidentKind::RowAwaited { store, owner } => {
            format!("waits for the row at {}: {} has locked it", name(scene, *store), name(scene, *owner))
        }
        IncidentKind::RolledBack { store, why, .. } => {
            format!("is rolled back at {}: {why}", name(scene, *store))
        }
        IncidentKind::RecoveredEntry { writer, .. } => {
            format!("completes an unfinished entry of {}", name(scene, *writer))
        }
        IncidentKind::AcceptedAlone { writer, epoch, newest } => {
            format!(
                "accepts an entry of {} with epoch {epoch}: it has not seen epoch {newest}",
                name(scene, *writer)
            )
        }
        IncidentKind::HeldBack { why } => {
            format!("does not re-queue the job: {}", scenario::postpone_reason(*why))
        }
        IncidentKind::Restored => "restarts from a backup".to_string(),
        IncidentKind::Restarts { why } => format!("restarts its program: {}", scenario::stop_reason(*why)),
        IncidentKind::Restarted => "restarts".to_string(),
        IncidentKind::Woke => "resumes".to_string(),
    }
}

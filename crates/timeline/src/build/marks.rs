//! Layout of the marks of sweeps, checks and other events.

use kernel::Span;
use scenario::facts::{IncidentKind, Sweep, SweepKind};
use scenario::focus::{FocusMark, IncidentRole, LeaseEvent, MarkSubject};

use crate::build::builder::LayoutBuilder;
use crate::model::{
    Detail, Hue, LabelStyle, Lane, Mark, MarkKind, MarkSource, MarkTone, Point, Rect, Scene, StepBadge,
};
use crate::placement::{HALF_LINE, Obstacle, beside, level};

/// Width of a read with its shortest name.
const READ_ROOM: f64 = 60.0;

/// Time in which all candidates hear of the end of a lease.
const WAKE_UP: Span = Span::from_secs(1);

pub(crate) fn add(builder: &mut LayoutBuilder<'_>) {
    sweeps(builder);
    incidents(builder);
}

fn sweeps(builder: &mut LayoutBuilder<'_>) {
    for (nth, sweep) in builder.scene.facts.sweeps.iter().enumerate() {
        let (Some((lane_index, lane)), Some(x)) = (builder.lane(sweep.sweeper), builder.x(sweep.at)) else {
            continue;
        };
        if sweep.kind == SweepKind::Skipped && builder.scene.detail != Detail::All {
            continue;
        }
        let (kind, one, many) = match sweep.kind {
            SweepKind::OrphanSeen => (MarkKind::OrphanSeen, "job looks abandoned", "jobs look abandoned"),
            SweepKind::OrphanConfirmed => (MarkKind::OrphanConfirmed, "re-queued", "jobs re-queued"),
            SweepKind::Skipped => (MarkKind::Skipped, "", ""),
        };
        let centre = Point { x, y: lane.body.centre().y };
        let radius = builder.sizes.mark * if kind == MarkKind::Skipped { 0.6 } else { 0.9 };
        let mark = Mark::new(lane_index, kind, sweep.at, centre, radius, MarkSource::Sweep(nth));
        // A sweep can find several orphans at once.
        let is_with_it = |other: &&Sweep| {
            (other.sweeper, other.kind) == (sweep.sweeper, sweep.kind)
                && builder.x(other.at).is_some_and(|other| (other - x).abs() < 1.0)
        };
        let (earlier, later) = builder.scene.facts.sweeps.split_at(nth);
        let text = match later.iter().take_while(is_with_it).count() {
            _ if earlier.last().is_some_and(|last| is_with_it(&last)) => String::new(),
            1 => one.to_owned(),
            _ if one.is_empty() => String::new(),
            count => format!("{count} {many}"),
        };
        let has_step = builder.scene.steps().iter().any(|step| step.process == sweep.sweeper);
        labelled(builder, &lane, mark, &text, has_step);
    }
}

fn incidents(builder: &mut LayoutBuilder<'_>) {
    for (nth, incident) in builder.scene.facts.incidents.iter().enumerate() {
        let marked = role_of(builder.scene, nth);
        let has_arrow = builder.layout.servers.stale_answers.iter().any(|answer| answer.incident == nth);
        if has_arrow {
            continue;
        }
        let (Some((lane_index, lane)), Some(x)) = (builder.lane(incident.process), builder.x(incident.at))
        else {
            continue;
        };
        let usual = appearance(&incident.what);
        let is_harmful = usual.is_some_and(|(_, tone, _)| tone == MarkTone::Harmful);
        if let Some(marked) = marked
            && !is_harmful
        {
            deciding(builder, (lane_index, &lane), nth, marked, x);
            continue;
        }
        let Some((kind, tone, text)) = usual else { continue };
        let is_counted = |mark: &FocusMark| {
            matches!(mark.subject, MarkSubject::Lease(_, LeaseEvent::Woke { .. }))
                && (mark.at..mark.at + WAKE_UP).contains(&incident.at)
        };
        let is_woken = matches!(incident.what, IncidentKind::Woken { .. })
            && builder.scene.marks().iter().any(is_counted);
        let is_notable = is_harmful
            || is_woken
            || incident.what.is_skip()
            || matches!(incident.what, IncidentKind::RolledBack { .. });
        // A deciding mark at the same instant says more.
        let is_told = |mark: &FocusMark| {
            matches!(mark.subject, MarkSubject::Incident(..))
                && (mark.process, mark.at) == (incident.process, incident.at)
        };
        let is_shown =
            builder.scene.shows(incident.process, incident.at) && !builder.scene.marks().iter().any(is_told);
        if !is_notable && !is_shown {
            continue;
        }
        let (top, height) = builder.sizes.belief;
        let y = match kind {
            MarkKind::CheckPassed | MarkKind::CheckFailed | MarkKind::RenewalFailed => {
                lane.body.y + top - 6.0
            }
            MarkKind::Stopped | MarkKind::Finished => lane.body.y + top + height / 2.0,
            _ => lane.body.centre().y,
        };
        let y = y.min(lane.body.bottom() - 5.0);
        let (centre, radius) = (Point { x, y }, builder.sizes.mark * 0.8);
        let mark = Mark::new(lane_index, kind, incident.at, centre, radius, MarkSource::Moment(nth));
        let is_mechanism = matches!(
            incident.what,
            IncidentKind::RolledBack { .. }
                | IncidentKind::RecoveredEntry { .. }
                | IncidentKind::AcceptedAlone { .. }
                | IncidentKind::HeldBack { .. }
        );
        let explains = is_mechanism && is_shown && builder.scene.detail != Detail::All;
        labelled(builder, &lane, Mark { tone, hue: lane.hue, ..mark }, text, explains);
    }
}

/// Returns the reason for which the focus marks an incident.
fn role_of(scene: &Scene<'_>, incident: usize) -> Option<IncidentRole> {
    scene.marks().iter().find_map(|mark| match mark.subject {
        MarkSubject::Incident(index, role) if index == incident => Some(role),
        _ => None,
    })
}

/// Adds an incident that decides the outcome above the worker's bar, with its name.
fn deciding(
    builder: &mut LayoutBuilder<'_>,
    (index, lane): (usize, &Lane),
    nth: usize,
    role: IncidentRole,
    x: f64,
) {
    let at = builder.scene.facts.incidents[nth].at;
    let (kind, texts): (_, &[&str]) = match role {
        IncidentRole::Read => (MarkKind::Woken, &["reads"]),
        IncidentRole::ReadNothing => (MarkKind::Woken, &["reads: nothing yet", "reads"]),
        IncidentRole::ReadDone => (MarkKind::Woken, &["reads: already done", "reads: done", "reads"]),
        IncidentRole::CheckPassed => (MarkKind::CheckPassed, &["check passes", "passes"]),
        IncidentRole::CheckFailed => {
            (MarkKind::CheckFailed, &["check fails: no write", "check fails", "fails"])
        }
        IncidentRole::RenewalFailed => (MarkKind::RenewalFailed, &["renewal fails"]),
        IncidentRole::LossNoticed => {
            (MarkKind::CheckFailed, &["notices the loss, stops", "notices, stops", "stops"])
        }
    };
    let (top, height) = builder.sizes.belief;
    let centre = Point { x, y: lane.body.y + top - HALF_LINE };
    // Without room for its name, a read gives way to the check that follows it.
    let is_close = |next: &FocusMark| {
        matches!(next.subject, MarkSubject::Incident(_, IncidentRole::CheckPassed))
            && next.process == lane.process
            && (0.0..READ_ROOM).contains(&(builder.layout.scale.x(next.at) - x))
    };
    if kind == MarkKind::Woken && builder.scene.marks().iter().any(is_close) {
        return;
    }
    let mark = Mark::new(index, kind, at, centre, builder.sizes.mark * 0.9, MarkSource::Moment(nth));
    builder.push_mark(Mark { hue: lane.hue, ..mark });
    builder.space.occupy(Obstacle::Solid, mark.area());
    let style = if kind == MarkKind::CheckFailed { LabelStyle::MarkPrevented } else { LabelStyle::Stop };
    let at_bar = Rect::around(Point { x, y: lane.body.y + top + height / 2.0 }, 2.0);
    let mut places = vec![mark.area().grown(-1.0, 0.0), at_bar];
    // The number of a step is next to the mark.
    if builder.scene.has_step(lane.process, at) {
        places.push(mark.area().grown(2.5 * StepBadge::RADIUS, 0.0));
    }
    builder
        .label(Hue::Plain, 2)
        .texts(style, texts, &|width| places.iter().flat_map(|place| beside(*place, width)).collect());
}

/// Returns the mark and the label of an event; `None` if other parts of the timeline show the
/// event.
fn appearance(what: &IncidentKind) -> Option<(MarkKind, MarkTone, &'static str)> {
    Some(match what {
        IncidentKind::Checked { passed: true, .. } => (MarkKind::CheckPassed, MarkTone::Normal, ""),
        IncidentKind::Checked { passed: false, .. } => {
            (MarkKind::CheckFailed, MarkTone::Stopped, "stop time passed")
        }
        IncidentKind::RenewalFailed { .. } | IncidentKind::PlaceLost { .. } => {
            (MarkKind::RenewalFailed, MarkTone::Stopped, "")
        }
        IncidentKind::GivesUp { .. } => (MarkKind::CheckFailed, MarkTone::Stopped, "gives up"),
        IncidentKind::ShutsDown { .. } => (MarkKind::Stopped, MarkTone::Normal, "shuts down"),
        _ if what.is_skip() => (MarkKind::Stopped, MarkTone::Normal, "skips"),
        IncidentKind::Stopped { .. } => (MarkKind::Stopped, MarkTone::Normal, "stops"),
        IncidentKind::Finished => (MarkKind::Finished, MarkTone::Normal, "done"),
        IncidentKind::Woken { .. } => (MarkKind::Woken, MarkTone::Normal, ""),
        IncidentKind::Read { stale: true, .. } => (MarkKind::StaleRead, MarkTone::Harmful, "stale read"),
        IncidentKind::AwaitsOwnLock { .. } => (MarkKind::Skipped, MarkTone::Normal, "waits for itself"),
        IncidentKind::KeptLock { .. } => (MarkKind::Skipped, MarkTone::Normal, "releases once"),
        IncidentKind::Restored => (MarkKind::Restored, MarkTone::Normal, "restored"),
        IncidentKind::RowLocked { .. } => (MarkKind::Woken, MarkTone::Normal, ""),
        IncidentKind::RowAwaited { .. } => (MarkKind::Skipped, MarkTone::Normal, ""),
        IncidentKind::RolledBack { .. } => (MarkKind::Stopped, MarkTone::Stopped, "rolled back"),
        IncidentKind::RecoveredEntry { .. } => {
            (MarkKind::OrphanConfirmed, MarkTone::Normal, "recovers a write")
        }
        IncidentKind::AcceptedAlone { .. } => (MarkKind::Skipped, MarkTone::Normal, "accepts an old epoch"),
        IncidentKind::HeldBack { .. } => (MarkKind::Skipped, MarkTone::Normal, "does not re-queue"),
        IncidentKind::Restarts { .. } => (MarkKind::Stopped, MarkTone::Normal, "restarts"),
        IncidentKind::Read { stale: false, .. }
        | IncidentKind::LockHeld { .. }
        | IncidentKind::AcquiredAgain { .. }
        | IncidentKind::RenewedForOther { .. }
        | IncidentKind::Replayed { .. }
        | IncidentKind::PutOff { .. }
        | IncidentKind::Starts { .. }
        | IncidentKind::Woke
        | IncidentKind::Restarted => return None,
    })
}

/// Adds a mark with its label. Where bars are in the way, the label is at the top of the lane's body.
/// A label that `explains` a step comes before most others.
fn labelled(builder: &mut LayoutBuilder<'_>, lane: &Lane, mark: Mark, text: &str, explains: bool) {
    if !builder.mark(mark) || text.is_empty() {
        return;
    }
    let style = if mark.tone == MarkTone::Harmful { LabelStyle::MarkHarmful } else { LabelStyle::Mark };
    let top = lane.body.y + builder.sizes.belief.0 / 2.0;
    builder.label(Hue::Plain, if explains { 2 } else { 7 }).texts(style, &[text], &|width| {
        let raised = Rect { y: mark.area().y - HALF_LINE, ..mark.area() };
        let with_badge = mark.area().grown(2.5 * StepBadge::RADIUS, 0.0);
        let mut positions =
            [beside(mark.area(), width), beside(raised, width), level(mark.centre.x, top, width)].concat();
        if explains {
            positions.extend(beside(with_badge, width));
        }
        positions
    });
}

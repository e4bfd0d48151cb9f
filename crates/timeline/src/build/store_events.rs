//! Layout of what happens inside a store: row locks, and the answers of a journal's nodes.

use kernel::{ProcessId, SimTime};
use scenario::facts::{Incident, IncidentKind, WriteKind};
use scenario::focus::MarkSubject;

use crate::build::builder::LayoutBuilder;
use crate::model::{FenceLine, Hue, LabelStyle, LeaseBar, Point, Rect, Scene, WaitLine};
use crate::placement::{HALF_LINE, beside, inside};

pub(crate) fn add(builder: &mut LayoutBuilder<'_>) {
    row_locks(builder);
    for mark in builder.scene.marks() {
        let (Some((index, lane)), Some(x)) = (builder.lane(mark.process), builder.x(mark.at)) else {
            continue;
        };
        let line = lane.body.bottom() - 3.0;
        let (style, text) = match mark.subject {
            MarkSubject::Promise(epoch) => {
                let corners = [x, builder.last_x].map(|x| Point { x, y: line }).to_vec();
                builder.layout.fences.push(FenceLine { lane: index, corners });
                (LabelStyle::Stop, format!("promises epoch {epoch}"))
            }
            MarkSubject::NodeRejects => (LabelStyle::MarkPrevented, "rejects".to_owned()),
            _ => continue,
        };
        let place = Rect::around(Point { x, y: line - HALF_LINE - 1.0 }, 1.0);
        builder.label(Hue::Plain, 2).texts(style, &[&text], &|width| beside(place, width));
    }
}

/// Adds a bar for each transaction that holds a row lock, and a line for each wait for one.
fn row_locks(builder: &mut LayoutBuilder<'_>) {
    let scene = builder.scene;
    for (nth, incident) in scene.facts.incidents.iter().enumerate() {
        let later = &scene.facts.incidents[nth + 1..];
        let (is_held, until) = match incident.what {
            IncidentKind::RowLocked { store } => (true, end_of_transaction(scene, incident, store, later)),
            IncidentKind::RowAwaited { .. } => (
                false,
                later.iter().find(|next| next.process == incident.process).map_or(scene.end, |next| next.at),
            ),
            _ => continue,
        };
        let (Some((index, lane)), Some((x0, x1))) =
            (builder.lane(incident.process), builder.x_range(incident.at, until))
        else {
            continue;
        };
        let (top, height) = builder.sizes.belief;
        let rect = Rect::span(x0, lane.body.y + top, x1, lane.body.y + top + height);
        if is_held {
            builder.layout.leases.push(LeaseBar {
                lane: index,
                rect,
                hue: lane.hue,
                token: None,
                open: until == scene.end,
            });
            let texts = ["holds the row lock", "row lock"];
            builder.label(lane.hue, 2).texts(LabelStyle::LeaderTerm, &texts, &|width| inside(rect, width));
        } else {
            builder.layout.waits.push(WaitLine { lane: index, x0, x1, y: rect.centre().y, hue: lane.hue });
            let above = Rect { y: rect.y - HALF_LINE, ..rect };
            builder
                .label(lane.hue, 2)
                .texts(LabelStyle::Mark, &["waits for the row", "waits"], &|width| inside(above, width));
        }
    }
}

/// Returns the time of the commit or the rollback of the transaction that has locked a row.
fn end_of_transaction(scene: &Scene<'_>, locked: &Incident, store: ProcessId, later: &[Incident]) -> SimTime {
    let is_next_or_rollback = |next: &&Incident| match next.what {
        IncidentKind::RolledBack { store: of, .. } | IncidentKind::RowLocked { store: of } => of == store,
        IncidentKind::Restarted => next.process == store,
        _ => false,
    };
    let writes = &scene.facts.writes;
    let mut writes = writes[writes.partition_point(|write| write.record < locked.record)..].iter();
    let commit =
        writes.find(|write| write.store == store && write.accepted && write.kind == WriteKind::Finish);
    let ends = [commit.map(|write| write.at), later.iter().find(is_next_or_rollback).map(|next| next.at)];
    ends.into_iter().flatten().min().unwrap_or(scene.end)
}

//! Draws the lanes of replicated servers: the time without a leader, the roles, and stale answers.

use super::bars::harmful;
use super::pen::upright;
use super::{Pen, Tint};
use crate::model::{FailoverShade, FaultFamily, Layout, Point, Role};

/// Colour of the events of a failover and an election.
const ELECTION: Tint = Tint::of(FaultFamily::Crash.hue());
/// Room for the mark of a store's decision at the head of an arrow.
const DECISION: f64 = 10.0;

pub(super) fn paint(pen: &mut dyn Pen, layout: &Layout) {
    for FailoverShade { rect, .. } in &layout.failovers {
        pen.with_alpha(0.14, |pen| pen.fill(rect, ELECTION));
        let edges = [rect.x, rect.right()].map(|x| upright(x, rect.y, rect.bottom()).into());
        pen.with_alpha(0.5, |pen| pen.lines(&edges, 1.0, ELECTION));
    }
    for bar in &layout.servers.roles {
        match bar.role {
            Role::Leader => pen.fill_round(&bar.rect, 3.0, Tint::SERVER),
            Role::Deposed => harmful(pen, &bar.rect),
            Role::Follower => pen.fill_round(&bar.rect, 3.0, Tint::Line),
        }
    }
    for rect in &layout.servers.leader_leases {
        pen.stroke_round(rect, 3.0, 2.0, Tint::Paper);
        pen.stroke_round(&rect.grown(1.5, 1.5), 4.0, 2.0, Tint::Ink);
    }
    // The ramp rises as the election timer runs out.
    for rect in &layout.servers.timeouts {
        let [top, bottom] = upright(rect.right(), rect.y, rect.bottom());
        pen.with_alpha(0.2, |pen| pen.shape(&[Point { x: rect.x, ..bottom }, top, bottom], ELECTION));
    }
    for bar in &layout.candidates {
        pen.fill_round(&bar.rect, 2.0, Tint::Lane);
        pen.stroke_round(&bar.rect, 2.0, 1.0, Tint::SERVER);
    }
}

pub(super) fn stale_answers(pen: &mut dyn Pen, layout: &Layout) {
    for answer in &layout.servers.stale_answers {
        let [from, top, bottom, to] = answer.path;
        pen.with_dashes(5.0, 3.0, |pen| pen.line(&[from, top, bottom], 2.0, Tint::Bad));
        pen.arrow(bottom, to, DECISION, 2.0, Tint::Bad);
    }
}

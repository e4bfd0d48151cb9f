//! Workers with their leases.

use kernel::Health;
use scenario::facts::ServerRole;
use scenario::system::{Node, ServiceLease, SystemView, WorkerState, WorkerView, time_left};

use super::grid::{Circle, circles};
use super::hue;
use super::sheet::{Font, Sheet};
use crate::model::Hue;
use crate::paint::{Align, Tint};

pub(super) fn add(sheet: &mut Sheet, view: &SystemView) {
    let nodes: Vec<_> = view.workers.iter().map(|worker| &worker.node).collect();
    let lines = if view.servers.is_empty() { 1 } else { 3 };
    for (worker, circle) in view.workers.iter().zip(circles(sheet, &nodes, 78.0, lines)) {
        let hue = hue(view, worker.node.process);
        disc(sheet, &worker.node, &circle, hue, worker.state == WorkerState::Holds);
        lease(sheet, view, worker, &circle, hue);
    }
}

fn disc(sheet: &mut Sheet, node: &Node, circle: &Circle<'_>, hue: Hue, holds: bool) {
    match node.health {
        Health::Down => circle.draw(sheet, Tint::Lane, Some(Tint::FaultWash), Tint::InkSoft),
        _ if holds => circle.draw(sheet, Tint::of(hue), None, Tint::OnHue),
        _ => circle.draw(sheet, Tint::wash(hue), Some(Tint::of(hue)), Tint::Ink),
    }
}

fn lease(sheet: &mut Sheet, view: &SystemView, worker: &WorkerView, circle: &Circle<'_>, hue: Hue) {
    let is_stale = worker.service == Some(ServiceLease::Ended);
    let belief = worker.belief();
    let short = match worker.token {
        Some(token) => format!("token {token}"),
        None if is_stale => "still believes it".to_owned(),
        None => belief.clone(),
    };
    let font = if is_stale { Font::bold(Tint::Bad) } else { Font::plain(Tint::Ink) };
    let mut write = |nth, font, wordings: &[&str]| {
        sheet.text(circle.line(nth), Align::Middle, font, wordings);
    };
    match worker.node.trouble() {
        Some(trouble) if worker.state == WorkerState::NoLock => write(0, font, &[trouble]),
        Some(trouble) => {
            write(0, font, &[&format!("{trouble}, {belief}"), &format!("{trouble}, {short}"), trouble])
        }
        None => write(0, font, &[&belief, &short]),
    }
    let soft = Font::plain(Tint::InkSoft);
    if let Some(own) = worker.own {
        let left = time_left(own.left);
        write(
            1,
            soft,
            &[&format!("own clock: {left} left"), &format!("own clock: {left}"), &format!("own: {left}")],
        );
    }
    let line = 1 + u8::from(worker.own.is_some());
    let is_leaderless = view.shape.has_leader()
        && !view.servers.iter().any(|server| server.role.is_some_and(ServerRole::leads));
    match worker.service {
        Some(ServiceLease::Runs(lease)) => {
            let left = time_left(lease.left);
            write(
                line,
                soft,
                &[&format!("service: {left} left"), &format!("service: {left}"), &format!("lease: {left}")],
            );
        }
        Some(ServiceLease::Unlimited) => write(line, soft, &["service: no expiry", "no expiry"]),
        Some(ServiceLease::Ended) => write(line, Font::plain(Tint::Bad), &["service: ended", "ended"]),
        Some(ServiceLease::Unknown) if is_leaderless => {
            write(line, soft, &["service: no leader", "no leader"])
        }
        Some(ServiceLease::Unknown) => write(line, soft, &["service: unknown", "service: ?"]),
        None => {}
    }
    if let Some(own) = worker.own {
        circle.ring(sheet, own.share, if is_stale { Tint::Bad } else { Tint::of(hue) });
    }
}

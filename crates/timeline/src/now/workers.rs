//! Workers with their leases, and the other clients.

use kernel::Health;
use scenario::system::{Node, ServiceLease, SystemView, WorkerState, WorkerView, time_left};

use super::grid::{Circle, circles};
use super::hue;
use super::sheet::{Font, Sheet};
use crate::Hue;
use crate::paint::{Align, Tint};

pub(super) fn add(sheet: &mut Sheet, view: &SystemView) {
    let nodes: Vec<_> = view.workers.iter().map(|worker| &worker.node).chain(&view.others).collect();
    let lines = if view.servers.is_empty() { 1 } else { 3 };
    let circles = circles(sheet, &nodes, 86.0, lines);
    for (nth, (node, circle)) in nodes.iter().zip(&circles).enumerate() {
        let hue = hue(view, node.process);
        let worker = view.workers.get(nth);
        disc(sheet, node, circle, hue, worker.is_some_and(|worker| worker.state == WorkerState::Holds));
        match (worker, node.trouble()) {
            (Some(worker), _) => lease(sheet, worker, circle, hue),
            (None, trouble) => {
                sheet.text(circle.line(0), Align::Middle, Font::plain(Tint::Ink), trouble.as_slice());
            }
        }
    }
}

fn disc(sheet: &mut Sheet, node: &Node, circle: &Circle<'_>, hue: Hue, holds: bool) {
    match node.health {
        Health::Down => circle.draw(sheet, Tint::Lane, Some(Tint::FaultWash), Tint::InkSoft),
        _ if holds => circle.draw(sheet, Tint::of(hue), None, Tint::OnHue),
        _ => circle.draw(sheet, Tint::wash(hue), Some(Tint::of(hue)), Tint::Ink),
    }
}

fn lease(sheet: &mut Sheet, worker: &WorkerView, circle: &Circle<'_>, hue: Hue) {
    let is_stale = worker.service == Some(ServiceLease::Ended);
    let belief = worker.belief();
    let short = worker.token.map_or(belief.clone(), |token| format!("token {token}"));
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
    match worker.service {
        Some(ServiceLease::Runs(lease)) => {
            let left = time_left(lease.left);
            write(
                2,
                soft,
                &[&format!("service: {left} left"), &format!("service: {left}"), &format!("lease: {left}")],
            );
        }
        Some(ServiceLease::Unlimited) => write(2, soft, &["service: no expiry", "no expiry"]),
        Some(ServiceLease::Ended) => write(2, Font::plain(Tint::Bad), &["service: ended", "ended"]),
        Some(ServiceLease::Unknown) => write(2, soft, &["service: unknown", "service: ?"]),
        None => {}
    }
    if let Some(own) = worker.own {
        circle.ring(sheet, own.share, if is_stale { Tint::Bad } else { Tint::of(hue) });
    }
}

//! Lock servers: role, election timer, and term or record.

use kernel::Health;
use scenario::facts::ServerRole;
use scenario::system::{ServerView, SystemView, time_left};

use super::grid::{Circle, circles};
use super::hue;
use super::sheet::{Font, Sheet};
use crate::model::Rect;
use crate::paint::{Align, Tint};

pub(super) fn add(sheet: &mut Sheet, view: &SystemView) {
    if view.servers.is_empty() {
        let room = sheet.line();
        sheet.text(room, Align::Middle, Font::plain(Tint::InkSoft), &["No lock service"]);
    }
    let nodes: Vec<_> = view.servers.iter().map(|server| &server.node).collect();
    for (server, circle) in view.servers.iter().zip(circles(sheet, &nodes, 66.0, 2)) {
        let (fill, outline, ink) = match (server.node.health, server.role) {
            (Health::Down, _) => (Tint::Lane, Some(Tint::FaultWash), Tint::InkSoft),
            (Health::Paused, _) => (Tint::FaultWash, Some(Tint::Fault), Tint::Ink),
            (_, Some(role)) if role.leads() => (Tint::SERVER, None, Tint::OnHue),
            (_, Some(ServerRole::Candidate) | None) => (Tint::Line, Some(Tint::SERVER), Tint::Ink),
            (_, Some(_)) => (Tint::Paper, Some(Tint::FaultWash), Tint::Ink),
        };
        circle.draw(sheet, fill, outline, ink);
        if let Some(share) = server.election_timer {
            circle.ring(sheet, share, Tint::SERVER);
        }
        let has_status = status(sheet, server, &circle);
        record(sheet, view, server, &circle, has_status);
        let (font, term) = (Font::plain(Tint::InkSoft), server.term.map(|term| format!("term {term}")));
        match (server.votes, term) {
            (Some(votes), Some(term)) => {
                let (long, short) = (votes.text(), format!("{} of {}", votes.granted, votes.voters));
                sheet.text(circle.line(1), Align::Middle, font, &[&format!("{term}, {long}"), &long, &short]);
            }
            (_, Some(term)) => {
                sheet.text(circle.line(1), Align::Middle, font, &[&term]);
            }
            (_, None) => {}
        }
    }
}

/// Writes health and role. Returns false if there is nothing to say.
fn status(sheet: &mut Sheet, server: &ServerView, circle: &Circle<'_>) -> bool {
    let (trouble, role) = (server.node.trouble(), server.role.map(ServerRole::word));
    let Some(short) = trouble.or(role) else { return false };
    let long = trouble.zip(role).map_or(short.to_owned(), |(trouble, role)| format!("{role}, {trouble}"));
    let font = match server.role {
        _ if server.node.health == Health::Down => Font::bold(Tint::Bad),
        Some(role) if role.leads() => Font::bold(Tint::Ink),
        _ => Font::plain(Tint::Ink),
    };
    sheet.text(circle.line(0), Align::Middle, font, &[&long, short]);
    true
}

/// Writes the holder that a server without a log has recorded, and the time that is left.
fn record(sheet: &mut Sheet, view: &SystemView, server: &ServerView, circle: &Circle<'_>, has_status: bool) {
    let Some(records) = &server.records else { return };
    let (room, soft) = (circle.line(u8::from(has_status)), Font::plain(Tint::InkSoft));
    let Some(record) = records.first() else {
        sheet.text(room, Align::Middle, soft, &["no holder"]);
        return;
    };
    let (holder, tint) = (view.name(record.holder), Tint::of(hue(view, record.holder)));
    let left = record.left.map(time_left);
    let long = left.as_ref().map(|left| format!("{left} left"));
    match left.as_deref().zip(long.as_deref()) {
        _ if records.len() > 1 => {
            let all: Vec<_> =
                records.iter().map(|held| format!("{}: {}", held.lock, view.name(held.holder))).collect();
            sheet.pill(room, Tint::InkSoft, &[&all.join(", "), &format!("{} locks", all.len())]);
        }
        Some((left, long)) if has_status => {
            sheet.pill(room, tint, &[&format!("{holder}: {long}"), &format!("{holder}: {left}"), holder]);
        }
        times => {
            sheet.pill(room, tint, &[&format!("held by {holder}"), holder]);
            if let Some((left, long)) = times {
                sheet.text(Rect { y: room.bottom() + 1.0, ..room }, Align::Middle, soft, &[long, left]);
            }
        }
    }
}

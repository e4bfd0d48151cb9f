//! A layout as text with one line per item, for snapshot tests.

use std::fmt::Write as _;

use document::text::token;

use crate::model::{Layout, Point, Rect, Scene};

/// Returns the layout as text, with rounded pixels.
pub fn describe(scene: &Scene<'_>, layout: &Layout) -> String {
    let mut text = String::with_capacity(4096);
    write_all(&mut text, scene, layout).expect("writing to a string can't fail");
    text
}

fn rect(r: &Rect) -> String {
    format!("x {:.1}..{:.1} y {:.0}..{:.0}", r.x, r.right(), r.y, r.bottom())
}

fn point(p: &Point) -> String {
    format!("{:.1},{:.0}", p.x, p.y)
}

fn write_all(text: &mut String, scene: &Scene<'_>, layout: &Layout) -> std::fmt::Result {
    let names: Vec<&str> = layout.lanes.iter().map(|lane| scene.topology.name(lane.process)).collect();
    writeln!(text, "{:.0} × {:.0}, plot {}", layout.options.width, layout.height, rect(&layout.plot))?;
    let ticks: Vec<String> =
        layout.ticks.iter().map(|tick| format!("{} at {:.1}", tick.at, tick.x)).collect();
    writeln!(text, "ticks: {}", ticks.join(", "))?;
    for (name, lane) in names.iter().zip(&layout.lanes) {
        writeln!(text, "lane {name}: {:?} {:?} {}", lane.group, lane.hue, rect(&lane.rect))?;
        if lane.body != lane.rect {
            writeln!(text, "  body {}", rect(&lane.body))?;
        }
    }
    for band in &layout.leader_terms {
        writeln!(text, "{} leader, term {}: {}", names[band.lane], band.term, rect(&band.rect))?;
    }
    for bar in &layout.servers.roles {
        writeln!(text, "{} {:?}: {}", names[bar.lane], bar.role, rect(&bar.rect))?;
    }
    for line in layout.servers.arrows.iter().map(|arrow| arrow.line) {
        let loss = if line.arrives { "" } else { ", lost" };
        writeln!(text, "message from {} to {}{loss}", point(&line.from), point(&line.to))?;
    }
    for chip in &layout.servers.chips {
        let hollow = if chip.is_hollow { ", hollow" } else { "" };
        writeln!(text, "{} chip {}{hollow}: {}", names[chip.lane], chip.text, rect(&chip.rect))?;
    }
    for mark in &layout.servers.commits {
        writeln!(text, "{} commit: {}", names[mark.lane], point(&mark.centre))?;
    }
    for shade in &layout.failovers {
        writeln!(text, "no leader: {}", rect(&shade.rect))?;
    }
    for bar in &layout.candidates {
        writeln!(text, "{} candidate: {}", names[bar.lane], rect(&bar.rect))?;
    }
    for bar in &layout.leases {
        let lane = layout.lanes.get(bar.lane);
        let is_belief =
            lane.is_some_and(|lane| lane.group == scenario::Group::Workers && lane.rect.overlaps(&bar.rect));
        writeln!(
            text,
            "{} {}, {}: {}{}",
            names[bar.lane],
            if is_belief { "pale belief" } else { "lease" },
            token(bar.token),
            rect(&bar.rect),
            open(bar.open)
        )?;
    }
    for piece in &layout.beliefs {
        writeln!(
            text,
            "{} belief, {}, {:?}: {}",
            names[piece.lane],
            token(piece.token),
            piece.state,
            rect(&piece.rect)
        )?;
    }
    for wait in &layout.waits {
        writeln!(text, "{} waits: x {:.1}..{:.1}", names[wait.lane], wait.x0, wait.x1)?;
    }
    for notch in &layout.lease_ticks {
        writeln!(text, "{} notch {:?}: x {:.1}", names[notch.lane], notch.kind, notch.x)?;
    }
    for clock in &layout.clocks {
        writeln!(text, "{} clock: {}", names[clock.lane], rect(&clock.row))?;
        for reading in &clock.readings {
            let note = if reading.is_deciding { ", decides" } else { "" };
            writeln!(text, "  {} at {:.1}{note}", reading.text, reading.x)?;
        }
    }
    for gap in &layout.skew_gaps {
        let way = if gap.is_late { "after" } else { "before" };
        writeln!(text, "{} stop time {way} deadline: x {:.1}..{:.1}", names[gap.lane], gap.x0, gap.x1)?;
    }
    for fence in &layout.fences {
        let corners: Vec<String> = fence.corners.iter().map(point).collect();
        writeln!(text, "{} fence: {}", names[fence.lane], corners.join(" "))?;
    }
    for bar in &layout.data {
        let damage = if bar.is_damaged { ", damaged" } else { "" };
        writeln!(text, "{} data of {:?}{damage}: {}", names[bar.lane], bar.hue, rect(&bar.rect))?;
    }
    for part in &layout.fence_parts {
        writeln!(text, "{} fence {}: {}", names[part.lane], part.token, rect(&part.rect))?;
    }
    for one in &layout.receipts {
        writeln!(
            text,
            "{} receipt {} of {:?}, {} repeated: {}",
            names[one.lane],
            one.text,
            one.hue,
            one.repeated,
            rect(&one.rect)
        )?;
    }
    for one in &layout.empty_receipts {
        writeln!(text, "{} empty receipt {}: {}", names[one.lane], one.text, rect(&one.rect))?;
    }
    for bar in &layout.work_after_loss {
        writeln!(text, "work after a loss: {}", rect(bar))?;
    }
    for badge in &layout.steps {
        writeln!(text, "step {}: {}", badge.step + 1, point(&badge.centre))?;
    }
    for block in &layout.blocks {
        let id = &scene.topology.fault(block.fault).id;
        writeln!(text, "fault {id} {}: {}", block.kind.name(), rect(&block.main))?;
        if let Some(handle) = &block.handle {
            writeln!(text, "  handle {}", point(handle))?;
        }
        for piece in &layout.pieces[block.pieces.clone()] {
            writeln!(text, "  {:?} {}", piece.shape, rect(&piece.rect))?;
        }
    }
    for mark in &layout.marks {
        let from = mark.origin.map_or_else(String::new, |origin| format!(" from {}", point(&origin)));
        let (kind, tone) = (mark.kind, mark.tone);
        writeln!(text, "{} {kind:?} {tone:?} {}: {}{from}", names[mark.lane], mark.at, point(&mark.centre))?;
        if mark.count > 1 {
            writeln!(text, "  {} writes until {}: {}", mark.count, mark.last, rect(&mark.area()))?;
        }
    }
    if let Some(stopped) = &layout.stopped {
        writeln!(text, "not simulated: {}", rect(stopped))?;
    }
    for label in &layout.labels {
        writeln!(text, "label {:?} {}: {}", label.style, point(&label.at), label.text)?;
    }
    Ok(())
}

fn open(open: bool) -> &'static str {
    if open { ", not ended" } else { "" }
}

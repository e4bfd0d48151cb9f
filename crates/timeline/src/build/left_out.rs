//! Layout of what a picture leaves out: folded lanes, and markers for damage, faults and steps outside its view.

use document::text::join_words;
use kernel::ProcessId;
use scenario::Group;
use scenario::facts::Block;

use crate::build::builder::LayoutBuilder;
use crate::build::steps::is_in_view;
use crate::model::fault_sides::hits_directly;
use crate::model::servers::ServerItems;
use crate::model::{Captions, Detail, Fold, LabelStyle, Marker, Rect, text_width};
use crate::placement::Obstacle;

/// Kind of an event that is left out.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Event {
    Damage,
    /// The last step.
    Result,
    Fault,
    Step,
}

/// Height of a switch or a marker.
const HEIGHT: f64 = 24.0;
const COMPACT_HEIGHT: f64 = 18.0;

pub(crate) fn add(builder: &mut LayoutBuilder<'_>) {
    let has_switches = builder.scene.focus.is_some() && builder.scene.detail != Detail::Compact;
    if builder.scene.focus.is_some() {
        markers(builder);
    }
    servers(builder, has_switches);
    if has_switches {
        others(builder);
    }
}

fn width(builder: &LayoutBuilder<'_>, text: &str) -> f64 {
    text_width(text, LabelStyle::ByBar) * builder.layout.options.type_scale + 8.0
}

fn folded(builder: &LayoutBuilder<'_>, are_servers: bool) -> Vec<ProcessId> {
    let is_server =
        |process: &ProcessId| builder.scene.topology.members[process.index()].group == Group::LockService;
    builder.lanes.folded.iter().copied().filter(|process| is_server(process) == are_servers).collect()
}

/// Adds the switch of the servers. A picture with neither that switch nor a role leaves out their messages, too.
fn servers(builder: &mut LayoutBuilder<'_>, has_switch: bool) {
    let switch = if has_switch { switch_of_servers(builder) } else { None };
    if let Some((text, rect)) = switch {
        let folded = folded(builder, true);
        builder.layout.folds.push(Fold { is_of_servers: true, folded, text, rect });
    } else if builder.layout.servers.roles.is_empty() {
        builder.layout.servers = ServerItems::default();
    }
}

fn switch_of_servers(builder: &LayoutBuilder<'_>) -> Option<(String, Rect)> {
    let lane = builder.lanes.locks.first()?;
    let text = match builder.scene.topology.group(Group::LockService).count() {
        1 => "1 server".to_owned(),
        count if builder.scene.topology.has_regions() => format!("{count} regions"),
        count => format!("{count} servers"),
    };
    let (w, caption) = (width(builder, &text) + 12.0, lane.caption);
    let rect = match builder.layout.options.captions {
        Captions::Beside(_) => Rect { y: caption.bottom() - HEIGHT + 1.0, w, h: HEIGHT, ..caption },
        Captions::Above => {
            Rect { x: caption.right() - w, y: caption.centre().y - HEIGHT / 2.0, w, h: HEIGHT }
        }
    };
    Some((text, rect))
}

fn others(builder: &mut LayoutBuilder<'_>) {
    let (folded, footer) = (folded(builder, false), builder.lanes.footer);
    if folded.is_empty() {
        return;
    }
    // Between the markers, or left of them if the captions have a column.
    let markers = || builder.layout.markers.iter().map(|marker| marker.rect);
    let right = markers().map(|rect| rect.x).find(|x| *x > footer.x).unwrap_or(footer.right());
    let (x, right) = match (builder.layout.options.captions, markers().find(|rect| rect.x <= footer.x)) {
        (Captions::Beside(_), early) => (0.0, early.map_or(right, |rect| rect.x)),
        (Captions::Above, early) => (early.map_or(footer.x, |rect| rect.right()), right),
    };
    let names: Vec<&str> = folded.iter().map(|process| builder.scene.topology.name(*process)).collect();
    let long = format!("not shown: {}", join_words(&names, "and"));
    let shares_footer = builder.lanes.wait.is_none() && !builder.scene.wait().is_empty();
    let text = if x + width(builder, &long) + 12.0 <= right && !shares_footer {
        long
    } else {
        format!("{} more", folded.len())
    };
    let rect = Rect { x, w: width(builder, &text) + 12.0, ..footer };
    builder.layout.folds.push(Fold { is_of_servers: false, folded, text, rect });
}

fn markers(builder: &mut LayoutBuilder<'_>) {
    let (scene, layout) = (builder.scene, &builder.layout);
    let is_compact = scene.detail == Detail::Compact;
    let is_drawn = |store, at| builder.lane(store).is_some() && builder.x(at).is_some();
    let damage = scene
        .facts
        .writes
        .iter()
        .filter(|write| scene.is_damaged_by(write) && !is_drawn(write.store, write.at));
    let is_in_shared_lane = |block: &Block| {
        let mut servers =
            builder.layout.shared.iter().map(|lane| &scene.topology.members[lane.server.index()]);
        builder.x(block.from).is_some() && servers.any(|server| hits_directly(block, server))
    };
    let faults = scene
        .facts
        .blocks
        .iter()
        .filter(|block| layout.block(block.fault).is_none())
        .filter(|block| !is_in_shared_lane(block));
    let steps = scene.steps().iter().filter(|step| {
        !is_in_view(builder, step) && !matches!(step.subject, scenario::StepSubject::Fault(_))
    });
    let events =
        damage.map(|write| (Event::Damage, write.at)).chain(faults.map(|block| (Event::Fault, block.from)));
    let events = events
        .chain(steps.map(|step| {
            (if scene.steps().last() == Some(step) { Event::Result } else { Event::Step }, step.at)
        }))
        .filter(|(event, at)| !builder.is_after_until(*at) && (!is_compact || *event == Event::Damage));
    let (early, late): (Vec<_>, Vec<_>) = events.partition(|(_, at)| *at < layout.scale.from());
    // A compact picture has no footer: its markers are at the bottom of the last lane.
    let footer = builder.lanes.footer;
    let footer =
        if is_compact { Rect { y: footer.y - COMPACT_HEIGHT, h: COMPACT_HEIGHT, ..footer } } else { footer };
    let last = layout.scale.to();
    let middle = layout.scale.at(layout.plot.centre().x).as_micros();
    for (events, is_early) in [(early, true), (late, false)] {
        let Some(&(nearest, at)) =
            events.iter().min_by_key(|(kind, at)| (*kind, at.as_micros().abs_diff(middle)))
        else {
            continue;
        };
        let count = |kind| events.iter().filter(|(other, _)| *other == kind).count();
        let text = match (nearest, count(Event::Fault)) {
            (Event::Damage, _) => "damage".to_owned(),
            (Event::Result, _) => "result".to_owned(),
            (Event::Fault, 1) => "1 fault".to_owned(),
            (Event::Fault, faults) => format!("{faults} faults"),
            (Event::Step, _) => "steps".to_owned(),
        };
        let text = if is_early {
            format!("← {text} earlier")
        } else if at > last {
            format!("{text} later →")
        } else {
            format!("{text} not shown")
        };
        let w = width(builder, &text);
        let rect = Rect { x: if is_early { footer.x } else { footer.right() - w }, w, ..footer };
        builder.space.occupy(Obstacle::Solid, rect);
        builder.layout.markers.push(Marker {
            at,
            has_damage: nearest == Event::Damage,
            has_result: count(Event::Result) > 0,
            text,
            rect,
        });
    }
}

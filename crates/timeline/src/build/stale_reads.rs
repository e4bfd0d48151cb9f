//! Layout of the outdated answer of a lock server, as an arrow to its reader.

use scenario::focus::{FocusMark, MarkSubject};

use crate::build::builder::LayoutBuilder;
use crate::model::servers::StaleAnswer;
use crate::model::{Hue, LabelStyle, MarkSource, Point, Rect};
use crate::placement::{HALF_LINE, Obstacle, beside};

/// Width of the arrow's detour. The write that it decides arrives at the same place, and would hide a straight arrow.
const DETOUR: f64 = 42.0;
/// Height in which the arrow turns aside, and back.
const BEND: f64 = 16.0;

pub(crate) fn add(builder: &mut LayoutBuilder<'_>) {
    for mark in builder.scene.marks() {
        answer(builder, mark);
    }
}

fn answer(builder: &mut LayoutBuilder<'_>, mark: &FocusMark) -> Option<()> {
    let MarkSubject::StaleRead { incident, misjudged } = mark.subject else { return None };
    let (scene, x) = (builder.scene, builder.x(mark.at)?);
    let (_, server) = builder.lane(mark.process)?;
    let (_, reader) = builder.lane(scene.facts.incidents[incident].process)?;
    let write = misjudged.map(|index| &scene.facts.writes[index]);
    let from = Point { x, y: builder.server_bar(&server, x, x).bottom() };
    let decision =
        builder.layout.marks.iter().find(|mark| misjudged.map(MarkSource::Write) == Some(mark.source));
    let to = decision.map_or(Point { x, y: reader.body.centre().y }, |decision| decision.centre);
    let aside = if to.x + DETOUR < builder.last_x { to.x + DETOUR } else { x - DETOUR };
    let bend = ((to.y - from.y) / 2.0).clamp(-BEND, BEND);
    let [top, bottom] = [from.y + bend, to.y - bend].map(|y| Point { x: aside, y });
    builder.space.occupy_line(Obstacle::NamedArrow, top, bottom);
    builder.space.occupy_line(Obstacle::NamedArrow, bottom, to);
    builder.layout.servers.stale_answers.push(StaleAnswer { incident, path: [from, top, bottom, to] });

    let short = "stale read";
    let long = write.map_or_else(
        || short.to_owned(),
        |write| {
            let state = if write.accepted { "holds the lock" } else { "has no lock" };
            format!("{short}: \"{} {state}\"", scene.topology.name(write.worker))
        },
    );
    let rows = ((bottom.y - top.y) / (HALF_LINE / 2.0)) as usize;
    builder.label(Hue::Plain, 1).texts(LabelStyle::MarkHarmful, &[&long, short], &|width| {
        let heights = (0..=rows).map(|row| top.y + row as f64 * HALF_LINE / 2.0);
        heights.flat_map(|y| beside(Rect::around(Point { x: aside, y }, 2.0), width)).collect()
    });
    Some(())
}

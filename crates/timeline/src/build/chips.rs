//! Layout of the servers' logs: a chip where a server stores entries, and a mark where a leader commits them. Without
//! every detail, only the entries that the steps are about have them.

use document::text::possessive;
use kernel::{ProcessId, SimTime};
use scenario::logs::{Commit, Entry, LogWrite};
use scenario::system::{entries_of_steps, entry_name};
use scenario::{Group, Run};

use crate::build::builder::LayoutBuilder;
use crate::model::labels::width;
use crate::model::protocol::{CHIP_FONT, CHIP_HEIGHT};
use crate::model::{Chip, CommitMark, Hue, Point, Rect};
use crate::placement::Obstacle;

/// Width of a chip without a text, and the room beside a text.
const NARROW: f64 = 7.0;
const PADDING: f64 = 4.0;
/// Width of the mark for the commit of entries that decide no grant.
const SMALL_COMMIT: f64 = 8.0;

/// The entries that a picture shows.
struct Shown<'a> {
    run: &'a Run,
    /// `None` for all.
    named: Option<Vec<usize>>,
}

impl Shown<'_> {
    /// Returns the one that stands for several: one that decides a grant, or else the first.
    fn main_of(&self, entries: &[usize]) -> Option<usize> {
        let mut shown = entries
            .iter()
            .copied()
            .filter(|entry| self.named.as_ref().is_none_or(|named| named.contains(entry)));
        shown.clone().find(|entry| self.entry(*entry).decides_grant()).or_else(|| shown.next())
    }

    fn entry(&self, index: usize) -> &Entry {
        &self.run.logs().entries[index]
    }
}

pub(super) fn add(builder: &mut LayoutBuilder<'_>, run: &Run) {
    let (logs, scale) = (run.logs(), builder.layout.scale);
    let writes = logs.writes_between(scale.from(), scale.to());
    // Narrow chips that cover the lanes would say nothing.
    let servers = run.topology.group(Group::LockService).count();
    let has_room = writes.len() as f64 * NARROW <= builder.layout.plot.w * servers as f64;
    let shows_all = has_room && builder.shows_whole_protocol();
    let shown = Shown { run, named: (!shows_all).then(|| entries_of_steps(run)) };

    // A chip's text can cover the places of later ones, so the strong ones come first.
    let is_strong = |write: &usize| {
        shown.main_of(&logs.writes[*write].entries).is_some_and(|entry| shown.entry(entry).decides_grant())
    };
    let (strong, pale): (Vec<usize>, Vec<usize>) = writes.clone().partition(is_strong);
    for write in strong {
        chip(builder, &shown, write);
    }
    for commit in logs.commits_between(scale.from(), scale.to()) {
        commit_mark(builder, &shown, commit);
    }
    for write in pale {
        chip(builder, &shown, write);
    }
    builder.layout.servers.chips.reverse();
    for write in writes {
        replacement(builder, &shown, &logs.writes[write]);
    }
}

fn hue_of(builder: &LayoutBuilder<'_>, entry: &Entry) -> Hue {
    entry.worker.map_or(Hue::Plain, |worker| builder.hue(worker))
}

/// Returns the index of a server's lane, and the place of an instant on its bar.
fn place(builder: &LayoutBuilder<'_>, server: ProcessId, at: SimTime) -> Option<(usize, Point)> {
    let ((index, lane), x) = builder.lane(server).zip(builder.x(at))?;
    Some((index, builder.server_bar(&lane, x, x).centre()))
}

/// Returns the texts of an entry, from the longest to the shortest. It has its token once it is committed.
fn texts(builder: &LayoutBuilder<'_>, run: &Run, entry: &Entry, is_committed: bool) -> Vec<String> {
    let Some(worker) = entry.worker.filter(|_| entry.decides_grant()).map(|worker| run.name(worker)) else {
        return vec![entry_name(entry)];
    };
    match entry.lease.and_then(|lease| run.facts.leases[lease].token).filter(|_| is_committed) {
        Some(token) => {
            let named = format!("{worker}: {}", run.terms.token(token));
            std::iter::once(named).chain(builder.scene.bare_token(token)).collect()
        }
        None => vec![worker.to_owned()],
    }
}

/// Takes the room for the first text that fits around a point, or else for a box of the `least` width without a text.
fn fit(
    builder: &mut LayoutBuilder<'_>,
    centre: Point,
    texts: Vec<String>,
    is_bold: bool,
    least: f64,
) -> (Rect, String) {
    let area = |width: f64| Rect::around(centre, 0.0).grown(width / 2.0, CHIP_HEIGHT / 2.0);
    let with_area = |text: String| {
        let width = width(&text, CHIP_FONT, is_bold) * builder.layout.options.type_scale;
        (area(width + 2.0 * PADDING), text)
    };
    let fitting =
        texts.into_iter().map(with_area).find(|(rect, _)| builder.space.is_clear(rect, &[Obstacle::Solid]));
    let (rect, text) = fitting.unwrap_or((area(least), String::new()));
    builder.space.occupy(Obstacle::Solid, rect.grown(1.0, 0.0));
    (rect, text)
}

fn commit_mark(builder: &mut LayoutBuilder<'_>, shown: &Shown<'_>, index: usize) {
    let run = shown.run;
    let Commit { at, leader, entries, .. } = &run.logs().commits[index];
    let (Some((lane, centre)), Some(entry)) = (place(builder, *leader, *at), shown.main_of(entries)) else {
        return;
    };
    let entry = shown.entry(entry);
    let hue = hue_of(builder, entry);
    let mark = CommitMark {
        lane,
        commit: index,
        centre,
        hue,
        is_strong: entry.decides_grant(),
        text: String::new(),
        width: SMALL_COMMIT,
    };
    if !mark.is_strong {
        return builder.layout.servers.commits.push(mark);
    }
    let (area, text) = fit(builder, centre, texts(builder, run, entry, true), true, CHIP_HEIGHT);
    let is_first = builder.layout.servers.commits.iter().all(|earlier| !earlier.is_strong);
    let waiting = entry.lease.map(|lease| &run.facts.leases[lease]).filter(|lease| lease.granted > *at);
    let queued = waiting.map(|lease| format!("committed: {} is queued", run.name(lease.worker)));
    let labels: &[&str] = match &queued {
        Some(queued) => &[queued, "queued"],
        None if is_first && run.topology.only_server().is_none() => {
            &["a majority has it: committed", "majority: committed", "committed"]
        }
        None => &[],
    };
    builder.label_event(area, hue, if is_first { 1 } else { 2 }, labels);
    builder.layout.servers.commits.push(CommitMark { width: area.w, text, ..mark });
}

fn chip(builder: &mut LayoutBuilder<'_>, shown: &Shown<'_>, index: usize) {
    let (run, write) = (shown.run, &shown.run.logs().writes[index]);
    let Some((lane, centre)) = place(builder, write.server, write.at) else { return };
    let Some(main) = shown.main_of(&write.entries) else {
        if shown.named.is_none() {
            let (rect, text) = fit(builder, centre, vec!["snapshot".to_owned()], false, NARROW);
            let (hue, is_strong, is_hollow, is_committed) = (Hue::Plain, false, false, true);
            builder.layout.servers.chips.push(Chip {
                lane,
                write: index,
                rect,
                text,
                hue,
                is_strong,
                is_hollow,
                is_committed,
            });
        }
        return;
    };
    let (entry, is_committed) = (shown.entry(main), run.logs().counts_at(main, write.at));
    let mut texts = texts(builder, run, entry, is_committed);
    if shown.named.is_none() && write.entries.len() > 1 {
        let others = write.entries.len() - 1;
        texts.iter_mut().for_each(|text| *text += &format!(" +{others}"));
    }
    let (hue, is_strong, is_hollow) = (hue_of(builder, entry), entry.decides_grant(), entry.never_commits());
    let (rect, text) = fit(builder, centre, texts, is_strong, NARROW);
    builder.layout.servers.chips.push(Chip {
        lane,
        write: index,
        rect,
        text,
        hue,
        is_strong,
        is_hollow,
        is_committed,
    });
    if is_strong && is_hollow && entry.writes[0] == index {
        label_missing_commit(builder, run, main, rect);
    }
}

/// Says how few servers ever get an entry, beside the chip of the leader that has created it.
fn label_missing_commit(builder: &mut LayoutBuilder<'_>, run: &Run, index: usize, chip: Rect) {
    let (entry, copies) = (&run.logs().entries[index], run.logs().servers_with(index, run.end()).len());
    let servers = run.topology.group(Group::LockService).count();
    let counted = format!("{copies} of {servers}");
    // Felix can grant a lock without the commit.
    let result = if entry.lease.is_none() { "no grant" } else { "not committed" };
    let (long, short) = if 2 * copies > servers {
        (format!("{counted} have it, but no commit"), "no commit".to_owned())
    } else {
        (format!("only {counted}: {result}"), format!("{counted}: {result}"))
    };
    builder.label_event(chip, hue_of(builder, entry), 1, &[&long, &short, result]);
}

/// Joins the chip of each entry that a write drops to that write.
fn replacement(builder: &mut LayoutBuilder<'_>, shown: &Shown<'_>, write: &LogWrite) {
    let (run, logs) = (shown.run, shown.run.logs());
    let (Some((_, end)), Some(entry)) =
        (place(builder, write.server, write.at), shown.main_of(&write.replaced))
    else {
        return;
    };
    let own_writes =
        logs.writes_of(entry).filter(|earlier| earlier.server == write.server && earlier.at <= write.at);
    let Some(stored) = own_writes.last() else { return };
    let entry = shown.entry(entry);
    let (hue, start) = (hue_of(builder, entry), Point { x: builder.layout.scale.x_within(stored.at), ..end });
    builder.layout.servers.replacements.push((start, end, hue));
    let owner = entry.worker.map_or("an".to_owned(), |worker| possessive(run.name(worker)));
    let texts = [&*format!("{owner} entry is replaced"), "replaced"];
    let priority = if entry.decides_grant() { 1 } else { 3 };
    builder.label_event(Rect::around(end, 0.0), hue, priority, &texts);
}

//! Layout of the servers' logs: a chip where a server stores entries, and a mark where a leader commits them.

use document::text::possessive;
use kernel::{ProcessId, SimTime};
use scenario::logs::{Commit, Entry, LogWrite, ServerLogs};
use scenario::system::{entry_name, entry_title};
use scenario::{Group, Run};

use crate::build::builder::LayoutBuilder;
use crate::model::labels::width;
use crate::model::protocol::{CHIP_FONT, CHIP_HEIGHT};
use crate::model::{Chip, CommitMark, Hue, Point, Rect};
use crate::placement::Obstacle;

/// Width of a chip without a text, and the room beside a text.
const NARROW: f64 = 7.0;
const PADDING: f64 = 4.0;

pub(super) fn add(builder: &mut LayoutBuilder<'_>, run: &Run) {
    let (logs, scale) = (run.logs(), builder.layout.scale);
    let writes = logs.writes_between(scale.from(), scale.to());
    // Narrow chips that cover the lanes would say nothing.
    let servers = run.topology.group(Group::LockService).count();
    if writes.len() as f64 * NARROW > builder.layout.plot.w * servers as f64 {
        return;
    }
    for commit in logs.commits_between(scale.from(), scale.to()) {
        commit_mark(builder, run, commit);
    }
    // A chip's text can cover the places of later ones, so the strong ones come first.
    let (strong, pale): (Vec<usize>, Vec<usize>) = writes
        .clone()
        .partition(|write| main_entry(logs, &logs.writes[*write].entries).is_some_and(Entry::decides_grant));
    for write in strong.into_iter().chain(pale) {
        chip(builder, run, write);
    }
    builder.servers.protocol.chips.reverse();
    for write in writes {
        replacement(builder, run, &logs.writes[write]);
    }
}

/// Returns the entry that stands for several: one that decides a grant, or else the first.
fn main_entry<'a>(logs: &'a ServerLogs, entries: &[usize]) -> Option<&'a Entry> {
    let mut entries = entries.iter().map(|entry| &logs.entries[*entry]);
    entries.clone().find(|entry| entry.decides_grant()).or_else(|| entries.next())
}

fn hue_of(builder: &LayoutBuilder<'_>, entry: Option<&Entry>) -> Hue {
    entry.and_then(|entry| entry.worker).map_or(Hue::Plain, |worker| builder.hue(worker))
}

/// Returns the index of a server's lane, and the place of an instant on its bar.
fn place(builder: &LayoutBuilder<'_>, server: ProcessId, at: SimTime) -> Option<(usize, Point)> {
    let ((index, lane), x) = builder.lane(server).zip(builder.x(at))?;
    Some((index, builder.server_bar(&lane, x, x).centre()))
}

fn commit_mark(builder: &mut LayoutBuilder<'_>, run: &Run, index: usize) {
    let Commit { at, leader, entries, .. } = &run.logs().commits[index];
    let Some((lane, centre)) = place(builder, *leader, *at) else { return };
    let entry = main_entry(run.logs(), entries);
    let (hue, is_strong) = (hue_of(builder, entry), entry.is_some_and(Entry::decides_grant));
    let mark = CommitMark { lane, commit: index, centre, hue, is_strong };
    if is_strong {
        builder.space.occupy(Obstacle::Solid, mark.area());
        let servers = run.topology.group(Group::LockService).count();
        let majority = format!("{} of {servers}", servers / 2 + 1);
        let counted = [format!("{majority} have it: committed"), format!("{majority}: committed")];
        let is_first = builder.servers.protocol.commits.iter().all(|earlier| !earlier.is_strong);
        let waiting = entry.and_then(|entry| entry.lease).map(|lease| &run.facts.leases[lease]);
        let queued = waiting
            .filter(|lease| lease.granted > *at)
            .map(|lease| format!("committed: {} is queued", run.name(lease.worker)));
        let texts = match &queued {
            Some(queued) => vec![queued, "queued"],
            None if is_first && servers > 1 => vec![&*counted[0], &counted[1]],
            None => vec!["committed"],
        };
        builder.label_event(centre.x, mark.area(), hue, if is_first { 1 } else { 2 }, &texts);
    }
    builder.servers.protocol.commits.push(mark);
}

/// Returns the texts of a chip, from the longest to the shortest.
fn texts(builder: &LayoutBuilder<'_>, run: &Run, write: &LogWrite) -> Vec<String> {
    let Some(entry) = main_entry(run.logs(), &write.entries) else { return vec!["snapshot".to_owned()] };
    let worker = entry.worker.map_or("", |worker| run.name(worker));
    let lease = entry.lease.map(|lease| &run.facts.leases[lease]);
    let token = if entry.never_commits() { None } else { lease.and_then(|lease| lease.token) };
    let mut texts = match token {
        Some(token) => {
            let named = format!("{worker}: {}", run.terms.token(token));
            std::iter::once(named).chain(builder.scene.bare_token(token)).collect()
        }
        None if entry.decides_grant() => vec![entry_title(run, entry), worker.to_owned()],
        None => vec![entry_name(entry)],
    };
    if write.entries.len() > 1 {
        let others = write.entries.len() - 1;
        texts.iter_mut().for_each(|text| *text += &format!(" +{others}"));
    }
    texts
}

fn chip(builder: &mut LayoutBuilder<'_>, run: &Run, index: usize) {
    let (logs, write) = (run.logs(), &run.logs().writes[index]);
    let Some((lane, centre)) = place(builder, write.server, write.at) else { return };
    let entry = main_entry(logs, &write.entries);
    let (hue, is_strong) = (hue_of(builder, entry), entry.is_some_and(Entry::decides_grant));
    let area = |width: f64| Rect::around(centre, 0.0).grown(width / 2.0, CHIP_HEIGHT / 2.0);
    let with_area = |text: String| {
        let width = width(&text, CHIP_FONT, is_strong) * builder.layout.options.type_scale;
        (area(width + 2.0 * PADDING), text)
    };
    let mut forms = texts(builder, run, write).into_iter().map(with_area);
    let fitting = forms.find(|(rect, _)| builder.space.is_clear(rect, &[Obstacle::Solid]));
    let (rect, text) = fitting.unwrap_or((area(NARROW), String::new()));
    builder.space.occupy(Obstacle::Solid, rect.grown(1.0, 0.0));
    let is_hollow = entry.is_some_and(Entry::never_commits);
    builder.servers.protocol.chips.push(Chip { lane, write: index, rect, text, hue, is_strong, is_hollow });
    if is_strong && is_hollow && entry.is_some_and(|entry| entry.writes[0] == index) {
        label_missing_commit(builder, run, write.entries[0], rect);
    }
}

/// Says how few servers ever get an entry, beside the chip of the leader that has created it.
fn label_missing_commit(builder: &mut LayoutBuilder<'_>, run: &Run, index: usize, chip: Rect) {
    let (entry, copies) = (&run.logs().entries[index], run.logs().servers_with(index, run.end()).len());
    let counted = format!("{copies} of {}", run.topology.group(Group::LockService).count());
    let verb = if copies == 1 { "has" } else { "have" };
    // Felix can grant a lock without the commit.
    let result = if entry.lease.is_none() { ", no grant" } else { "" };
    let texts =
        [&*format!("{counted} {verb} it: not committed{result}"), &format!("{counted}: not committed")];
    builder.label_event(chip.centre().x, chip, hue_of(builder, Some(entry)), 1, &texts);
}

/// Joins the chip of each entry that a write drops to that write.
fn replacement(builder: &mut LayoutBuilder<'_>, run: &Run, write: &LogWrite) {
    let logs = run.logs();
    let (Some((_, end)), Some(entry)) =
        (place(builder, write.server, write.at), main_entry(logs, &write.replaced))
    else {
        return;
    };
    let mut own_writes = entry.writes.iter().map(|earlier| &logs.writes[*earlier]);
    let Some(stored) = own_writes.rfind(|earlier| earlier.server == write.server && earlier.at <= write.at)
    else {
        return;
    };
    let (hue, start) =
        (hue_of(builder, Some(entry)), Point { x: builder.layout.scale.x_within(stored.at), ..end });
    builder.servers.protocol.replacements.push((start, end, hue));
    let owner = entry.worker.map_or("an".to_owned(), |worker| possessive(run.name(worker)));
    let texts = [&*format!("{owner} entry is replaced"), "replaced"];
    let priority = if entry.decides_grant() { 1 } else { 3 };
    builder.label_event(end.x, Rect::around(end, 0.0), hue, priority, &texts);
}

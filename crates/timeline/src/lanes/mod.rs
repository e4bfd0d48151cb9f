//! Positions of the lanes, their headings and the host brackets.

mod geometry;
mod of_fault;
pub(crate) mod rows;
mod shared_lanes;

use document::model::Shape;
use kernel::ProcessId;
use scenario::{Group, Member};

pub use self::geometry::Geometry;
pub use self::of_fault::lanes_of_fault;
use self::shared_lanes::Needs;
use crate::lanes::rows::Rows;
use crate::model::fault_sides::hits_directly;
use crate::model::items::SharedLane;
use crate::model::options::Sizes;
use crate::model::protocol::MessageRoom;
use crate::model::{
    Captions, Detail, Heading, HostBracket, Hue, LabelStyle, Lane, LockLane, Options, Rect, Scale, Scene,
    role_caption, text_width,
};

#[derive(Clone, PartialEq, Debug)]
pub(crate) struct Lanes {
    pub(crate) lanes: Vec<Lane>,
    pub(crate) locks: Vec<LockLane>,
    /// Rows above the groups of lanes. Labels use them, and titles with every detail.
    pub(crate) headings: Vec<Heading>,
    /// Colour of each process, by process id.
    pub(crate) hues: Vec<Hue>,
    /// Processes that have no lane, although they would have one with every detail.
    pub(crate) folded: Vec<ProcessId>,
    /// The layout takes these over.
    pub(crate) shared: Vec<SharedLane>,
    /// Row for the parts of a wait.
    pub(crate) wait: Option<Rect>,
    /// Row below the lanes, which tells what is left out. It has no height without a focus.
    pub(crate) footer: Rect,
    pub(crate) hosts: Vec<HostBracket>,
    pub(crate) rows: Rows,
    pub(crate) message_room: MessageRoom,
    /// Lanes that show a clock, with the area of its row.
    pub(crate) clock_rows: Vec<(usize, Rect)>,
    /// Index of each process's lane, by process id.
    of_process: Vec<usize>,
    pub(crate) height: f64,
}

/// Heights of a caption with two lines, of the footer, and of the rows for a switch and for a wait.
const TWO_LINES: f64 = 40.0;
const FOOTER: f64 = 24.0;
const SWITCH: f64 = 18.0;
const WAIT: f64 = 26.0;

const GROUPS: [Group; 5] =
    [Group::LockService, Group::Workers, Group::Stores, Group::Sweepers, Group::Others];

/// Returns the lanes, and the largest sizes with which they fit into the available height. If the store would be below
/// that height, the servers without a fault are folded, first those without a step.
fn lanes(needs: Needs<'_>, options: &Options, scale: &Scale) -> (Lanes, Sizes) {
    let scene = needs.scene;
    let is_shown = |member: &Member| scene.shown.is_none_or(|shown| shown.contains(&member.process));
    let (mut lanes, mut sizes) = fitted(needs, options, scale, &is_shown);
    // A log means nothing without those of the other servers.
    let can_fold =
        scene.detail == Detail::Steps && scene.focus.is_some() && !needs.message_room.between_servers;
    for keeps_lane in [Needs::needs_lane, Needs::cannot_fold] {
        if can_fold && options.height.is_some_and(|height| lanes.footer.y > height) {
            let is_needed = |member: &Member| {
                member.group != Group::LockService || is_struck(scene, member) || keeps_lane(needs, member)
            };
            (lanes, sizes) = fitted(needs, options, scale, &|member| is_shown(member) && is_needed(member));
        }
    }
    // All stores if that is possible, and otherwise the first.
    for wanted in [usize::MAX, 1] {
        if can_fold && let Some(fewer) = with_stores_in_view(needs, options, scale, &lanes, wanted) {
            (lanes, sizes) = fewer;
        }
    }
    (lanes, sizes)
}

/// Folds further servers, and workers without a step, until the `wanted` number of stores is within the height. Those with a fault come last.
/// Returns `None` if that is not needed, or not enough.
fn with_stores_in_view(
    needs: Needs<'_>,
    options: &Options,
    scale: &Scale,
    all: &Lanes,
    wanted: usize,
) -> Option<(Lanes, Sizes)> {
    let (scene, height) = (needs.scene, options.height?);
    let hides_store = |of: &Lanes| {
        let stores = of.lanes.iter().filter(|lane| lane.group == Group::Stores);
        stores.take(wanted).any(|store| store.rect.bottom() > height)
    };
    // A picture without steps, such as that of a compared run, cannot tell which lanes matter.
    if !hides_store(all) || scene.steps().is_empty() {
        return None;
    }
    let members = all.lanes.iter().rev().map(|lane| &scene.topology.members[lane.process.index()]);
    let with_selected =
        members.clone().rfind(|member| needs.has_selected_fault(member)).map(|member| member.process);
    let spare = members.filter(|member| match member.group {
        // The lane of the lock can have the steps of a server.
        Group::LockService => Some(member.process) != with_selected,
        Group::Workers => !needs.needs_lane(member),
        Group::Stores | Group::Sweepers | Group::Others => false,
    });
    let (struck, calm): (Vec<&Member>, Vec<&Member>) =
        spare.partition(|member| is_struck(scene, member) || needs.needs_lane(member));
    let mut folded = all.folded.clone();
    for member in calm.into_iter().chain(struck) {
        folded.push(member.process);
        folded.extend(all.shared.iter().filter(|lane| lane.owner == member.process).map(|lane| lane.server));
        let (lanes, sizes) = fitted(needs, options, scale, &|member| !folded.contains(&member.process));
        if !hides_store(&lanes) {
            return Some((lanes, sizes));
        }
    }
    None
}

fn fitted(
    needs: Needs<'_>,
    options: &Options,
    scale: &Scale,
    is_shown: &dyn Fn(&Member) -> bool,
) -> (Lanes, Sizes) {
    let scene = needs.scene;
    let (mut members, mut folded) = (Vec::new(), Vec::new());
    let mut hues = vec![Hue::Plain; scene.topology.members.len()];
    for group in GROUPS {
        // Each worker keeps its colour if others are not shown.
        for (nth, member) in in_order(scene, group).into_iter().enumerate() {
            hues[member.process.index()] = match group {
                Group::Workers => Hue::Worker(nth as u16),
                Group::LockService => Hue::Service,
                Group::Stores | Group::Sweepers | Group::Others => Hue::Plain,
            };
            match is_shown(member) {
                true => members.push(member),
                false => folded.push(member.process),
            }
        }
    }
    let is_used = |users: &[ProcessId]| members.iter().any(|member| users.contains(&member.process));
    let locks = scene.terms.locks.iter().enumerate().filter(|(_, (_, users))| is_used(users));
    let locks: Vec<LockLane> = locks.map(|(lock, _)| LockLane::new(lock)).collect();
    // The switch of the servers, in the first lane of a lock, tells who shares a lane.
    let shared = if locks.is_empty() { Vec::new() } else { shared_lanes::of(needs, scale, &members) };
    members.retain(|member| shared.iter().all(|lane| lane.server != member.process));
    let mut lanes = Lanes {
        lanes: Vec::with_capacity(members.len()),
        locks,
        shared,
        hues,
        folded,
        wait: (!scene.wait().is_empty()).then(Rect::default),
        footer: Rect::default(),
        headings: Vec::new(),
        hosts: Vec::new(),
        rows: Rows::of(scene, &members),
        message_room: needs.message_room,
        clock_rows: Vec::new(),
        of_process: vec![0; scene.topology.members.len()],
        height: 0.0,
    };
    let count = members.len() + lanes.locks.len();
    let sizes = |stretch: f64| Sizes::of(count, options.captions, scene.detail, stretch);
    let mut stretch = 1.0;
    if let Some(height) = options.height {
        let (mut fits, mut too_large) = Sizes::STRETCH;
        for _ in 0..8 {
            let middle = (fits + too_large) / 2.0;
            lanes.stack(scene, &members, options, &sizes(middle), scale);
            if lanes.height <= height { fits = middle } else { too_large = middle }
        }
        stretch = fits;
    }
    let sizes = sizes(stretch);
    lanes.stack(scene, &members, options, &sizes, scale);
    // Rounded sizes leave a few pixels, by which the picture would change its height from run to run.
    lanes.height = options
        .height
        .filter(|height| (0.0..FOOTER).contains(&(height - lanes.height)))
        .unwrap_or(lanes.height);
    lanes.hosts = brackets(&lanes.lanes);
    (lanes, sizes)
}

/// Returns the processes of a group in the cast's order, except that processes of one host are
/// adjacent. Background clients are included only if a fault affects them: the timeline shows
/// nothing else about them.
fn in_order<'a>(scene: &Scene<'a>, group: Group) -> Vec<&'a Member> {
    let mut members: Vec<&Member> = Vec::new();
    for member in scene.topology.group(group) {
        if group == Group::Others && !is_struck(scene, member) {
            continue;
        }
        match members.iter().rposition(|other| other.host == member.host) {
            Some(index) => members.insert(index + 1, member),
            None => members.push(member),
        }
    }
    members
}

fn is_struck(scene: &Scene<'_>, member: &Member) -> bool {
    // A partition between two sets of hosts affects every process; it is no reason for a lane.
    scene.facts.blocks.iter().any(|block| hits_directly(block, member))
}

/// Returns the width of a caption in one line. That of a server has room for its role, or for those that share its lane.
fn caption_width(scene: &Scene<'_>, member: &Member) -> f64 {
    const PADDING: f64 = 20.0;
    let note = match member.group {
        Group::LockService => "leader · term 10".to_owned(),
        _ => role_caption(scene, member.process),
    };
    text_width(&member.name, LabelStyle::ByBar) + text_width(&note, LabelStyle::Mark) + PADDING
}

/// Returns a bracket for each host with several adjacent lanes.
fn brackets(lanes: &[Lane]) -> Vec<HostBracket> {
    let mut brackets: Vec<HostBracket> = Vec::new();
    for pair in lanes.windows(2).filter(|pair| pair[0].host == pair[1].host && pair[0].group == pair[1].group)
    {
        match brackets.last_mut().filter(|last| last.host == pair[0].host) {
            Some(last) => last.rect = last.rect.with(&pair[1].rect),
            None => brackets.push(HostBracket { host: pair[0].host, rect: pair[0].rect.with(&pair[1].rect) }),
        }
    }
    brackets
}

impl Lanes {
    /// Puts the lanes and their headings one below the other.
    fn stack(
        &mut self,
        scene: &Scene<'_>,
        members: &[&Member],
        options: &Options,
        sizes: &Sizes,
        scale: &Scale,
    ) {
        self.lanes.clear();
        self.headings.clear();
        self.clock_rows.clear();
        let across = |top: f64, bottom: f64| Rect::span(scale.left(), top, scale.right(), bottom);
        let mut y = sizes.axis;
        let caption = |y: f64, top: f64, bottom: f64| match options.captions {
            Captions::Beside(width) => Rect::span(0.0, top, width - 12.0, bottom),
            Captions::Above => across(y, top),
        };
        let is_compact = scene.detail == Detail::Compact;
        // Labels can use the rest of a caption's row.
        let shares_rows = options.captions == Captions::Above && scene.detail == Detail::Steps;
        let mut heading = |group: Group, y: f64| {
            // The row of the first heading also has the labels of the leases.
            if (is_compact || shares_rows) && group != Group::LockService {
                return y;
            }
            let lanes = members.iter().filter(|member| member.group == group).count();
            let rect = Rect { x: 0.0, y: y + sizes.heading_gap, w: options.width, h: sizes.heading };
            self.headings.push(Heading { group, lanes, rect });
            rect.bottom()
        };
        let mut before = None;
        for (nth, lane) in self.locks.iter_mut().enumerate() {
            if before.replace(Group::LockService).is_none() {
                y = heading(Group::LockService, y);
            }
            // Beside the first lane, the caption has a second line for the servers.
            let least =
                if nth == 0 && options.captions != Captions::Above && !is_compact { TWO_LINES } else { 0.0 };
            let (top, bottom) = (y + sizes.caption, y + sizes.caption + sizes.lock.max(least));
            (lane.rect, lane.caption) = (across(top, bottom), caption(y, top, bottom));
            y = bottom + sizes.gap;
        }
        for (index, member) in members.iter().enumerate() {
            let Member { process, host, group, .. } = **member;
            if before != Some(group) && (before, group) != (Some(Group::Stores), Group::Sweepers) {
                y = heading(group, y);
            }
            before = Some(group);
            let top = y + sizes.caption;
            let mut body_top = top + self.rows.fault_rows(index) as f64 * sizes.fault;
            let has_clock_row = self.rows.clocks.contains(&index);
            if has_clock_row {
                self.clock_rows.push((index, across(top, top + sizes.clock)));
                body_top += sizes.clock;
            }
            let bottom = body_top
                + match group {
                    // Such a server has no bars.
                    Group::LockService if has_clock_row && scene.topology.shape == Shape::SingleRecord => {
                        sizes.gap
                    }
                    Group::LockService if self.message_room.between_servers => sizes.log,
                    Group::LockService => sizes.server,
                    Group::Workers => sizes.worker,
                    // The further nodes of a journal decide no writes.
                    Group::Stores if scene.terms.store(process).is_none() => sizes.small,
                    Group::Stores => sizes.store,
                    Group::Sweepers | Group::Others => sizes.small,
                };
            let (mut caption, hue) = (caption(y, top, bottom), self.hues[process.index()]);
            if shares_rows {
                caption.w = caption.w.min(caption_width(scene, member) * options.type_scale);
            }
            if let Some(of_process) = self.of_process.get_mut(usize::from(process.0)) {
                *of_process = index;
            }
            let (rect, body) = (across(top, bottom), across(body_top, bottom));
            self.lanes.push(Lane { process, host, group, hue, rect, body, caption });
            y = bottom + sizes.gap;
        }
        if let Some(row) = &mut self.wait {
            *row = across(y + sizes.caption, y + sizes.caption + WAIT);
            y = row.bottom();
        }
        self.footer = across(y, if scene.focus.is_some() && !is_compact { y + FOOTER } else { y });
        y = self.footer.bottom();
        // Without a column for the captions, the switch for every detail is below the footer.
        if options.has_handles && scene.focus.is_some() && options.captions == Captions::Above {
            y += SWITCH;
        }
        self.height = y + 4.0;
    }

    /// Returns the lane of a process with its index; `None` if the process has no lane.
    pub(crate) fn of(&self, process: ProcessId) -> Option<(usize, &Lane)> {
        let index = *self.of_process.get(usize::from(process.0))?;
        self.lanes.get(index).filter(|lane| lane.process == process).map(|lane| (index, lane))
    }
}

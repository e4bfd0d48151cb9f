//! The layout of a timeline: positions of lanes, bars, blocks, marks and labels.

use std::ops::Range;

use document::ClockTime;
use document::model::FaultKind;
use kernel::{FaultId, HostId, ProcessId, SimTime};
use scenario::{Group, Member};

use crate::model::items::SharedLane;
use crate::model::servers::ServerItems;
use crate::model::{
    CandidateBar, ClockLine, DataBar, FailoverShade, Fold, Label, LockLane, Marker, Options, Point, Rect,
    Scale, SkewGap, StepBadge, Tick, TimingHandle,
};
use crate::model::{EmptyReceipt, FencePart, Receipt, WaitBar};

/// Layout of a timeline. The `lane` of each item is an index in `lanes`.
#[derive(Clone, PartialEq, Debug)]
pub struct Layout {
    /// Options with which the layout was computed.
    pub options: Options,
    /// Mapping from true time to pixels.
    pub scale: Scale,
    /// Total height.
    pub height: f64,
    /// Area of the time axis, at the top.
    pub axis: Rect,
    /// Area right of the captions and below the axis.
    pub plot: Rect,
    /// Ticks of the time axis.
    pub ticks: Vec<Tick>,
    /// Clock time at which the simulation starts. The axis then shows clock times.
    pub starts: Option<ClockTime>,
    /// Headings of the groups of lanes, with every detail.
    pub headings: Vec<Heading>,
    /// Lanes from top to bottom, one for each process that is not folded and shares no other's lane.
    pub lanes: Vec<Lane>,
    /// Colour of each process, by process id.
    pub hues: Vec<Hue>,
    /// Lanes with the leases of the lock service, one for each lock. They are above all other lanes.
    pub lock_lanes: Vec<LockLane>,
    /// Data of the stores over time.
    pub data: Vec<DataBar>,
    /// Numbers of duplicates over time, each as the outline of an area below a store's data.
    pub duplicates: Vec<Vec<Point>>,
    /// Numbered steps of the focus that are in view.
    pub steps: Vec<StepBadge>,
    /// Dotted lines from the end of a lease down to its holder, who still believes in it.
    pub(crate) lease_ends: Vec<(Point, Point)>,
    /// Groups of lanes that can be folded.
    pub folds: Vec<Fold>,
    /// Damage, faults and steps that the picture leaves out.
    pub markers: Vec<Marker>,
    /// Area for a band with the outcomes of other leases, if the picture has handles and a focus.
    pub outcomes: Option<Rect>,
    /// Hosts with more than one process.
    pub hosts: Vec<HostBracket>,
    /// Leader terms of the lock service.
    pub leader_terms: Vec<LeaderTermBand>,
    /// Times without a leader after a crash.
    pub failovers: Vec<FailoverShade>,
    /// Intervals in which servers were candidates.
    pub candidates: Vec<CandidateBar>,
    /// Pale bars: leases as the lock service recorded them, and beliefs that no step talks about.
    pub leases: Vec<LeaseBar>,
    /// Intervals in which workers believed that they held a lock, split by [`BeliefState`].
    pub beliefs: Vec<BeliefPiece>,
    /// Intervals in which workers waited for a lock, and lock-delays.
    pub waits: Vec<WaitLine>,
    pub lease_ticks: Vec<LeaseTick>,
    /// Drag handles for the durations of leases.
    pub timing_handles: Vec<TimingHandle>,
    /// Clocks that are wrong at some time.
    pub clocks: Vec<ClockLine>,
    /// Distances between stop times and deadlines while a clock is wrong.
    pub skew_gaps: Vec<SkewGap>,
    /// Fences of the stores.
    pub fences: Vec<FenceLine>,
    /// Faults, from back to front.
    pub blocks: Vec<Block>,
    /// Pieces of the blocks; [`Block::pieces`] is a range of them.
    pub pieces: Vec<BlockPiece>,
    /// Writes, sweeps and other events.
    pub marks: Vec<Mark>,
    /// Labels within and between the lanes.
    pub labels: Vec<Label>,
    /// True if the view contains too many events to draw one by one.
    pub(crate) is_crowded: bool,
    /// Part of the plot after the end of a run that reached its limit of events.
    pub stopped: Option<Rect>,
    /// Servers that share the lane of another one.
    pub(crate) shared: Vec<SharedLane>,
    pub servers: ServerItems,
    /// Parts of [`Focus::wait`](scenario::Focus::wait) that are in view.
    pub wait_bars: Vec<WaitBar>,
    /// The names of these parts and of their row.
    pub wait_labels: Vec<Label>,
    /// Receipts of the stores whose writes add effects. They are painted in place of those stores' `data`.
    pub receipts: Vec<Receipt>,
    /// Receipts of the items that are never written.
    pub empty_receipts: Vec<EmptyReceipt>,
    /// Writes that lead to a receipt and explain nothing else. Only their arrows are painted.
    pub(crate) arrows_to_receipts: Vec<Mark>,
    /// Lines from the writes that a store has answered from its idempotency keys to the receipts of their items.
    pub replays: Vec<[Point; 4]>,
    /// Parts of the fences of the stores that check tokens. They are painted in place of those stores' `fences`.
    pub fence_parts: Vec<FencePart>,
    /// Bars of the workers that go on after they have given up their locks.
    pub work_after_loss: Vec<Rect>,
}

/// Heading of a group of lanes.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct Heading {
    pub group: Group,
    /// Number of lanes in the group.
    pub lanes: usize,
    pub rect: Rect,
}

/// Lane of a process.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct Lane {
    pub process: ProcessId,
    pub host: HostId,
    pub group: Group,
    /// Colour of the process's bars and marks.
    pub hue: Hue,
    /// Whole lane: the rows of a wrong clock and of faults, and the body below them.
    pub rect: Rect,
    /// Area of the bars and marks.
    pub body: Rect,
    /// Area of the process's name and state.
    pub caption: Rect,
}

/// Bracket over adjacent lanes whose processes run on the same host.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct HostBracket {
    pub host: HostId,
    /// Area from the top of the first lane to the bottom of the last.
    pub rect: Rect,
}

/// Colour by owner.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub enum Hue {
    /// Index of a worker, from 0.
    Worker(u16),
    /// Lock service.
    Service,
    /// Everything else.
    Plain,
}

/// Interval in which a server was the leader.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct LeaderTermBand {
    pub lane: usize,
    pub rect: Rect,
    pub term: u64,
}

/// A lease as the lock service recorded it. Drawn in a pale colour in the lane of its lock, or of a server
/// that has a copy.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct LeaseBar {
    /// Lane of the holder, or of the server with the copy; 0 if the holder is folded.
    pub lane: usize,
    pub rect: Rect,
    pub hue: Hue,
    pub token: Option<u64>,
    /// True if the lease had not ended at the end of the run.
    pub open: bool,
}

/// State of a holder's belief, compared with its stop time and the lock service's record.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum BeliefState {
    /// Before the stop time, and the lease has not ended.
    Valid,
    /// After the stop time: the holder must not write.
    PastStopTime,
    /// After the end of the lease, which the holder has not noticed: its writes are dangerous.
    Stale,
}

/// Part of an interval in which a worker believed that it held the lock.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct BeliefPiece {
    pub lane: usize,
    pub rect: Rect,
    pub hue: Hue,
    pub token: Option<u64>,
    pub state: BeliefState,
    /// True for the first piece of a belief.
    pub first: bool,
}

/// Interval in which a worker waited for a lock.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct WaitLine {
    pub lane: usize,
    /// Left end.
    pub x0: f64,
    /// Right end.
    pub x1: f64,
    pub y: f64,
    pub hue: Hue,
}

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum LeaseTickKind {
    /// The lock service received a renewal.
    Renewal,
    /// Instant at which something would have happened, such as a deadline that a renewal has extended.
    Deadline,
    /// The deadline was set again without a renewal, for example by a new leader.
    Restart,
    /// Last stop time of the holder.
    Stop,
}

/// Thin vertical line on a bar.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct LeaseTick {
    pub lane: usize,
    pub kind: LeaseTickKind,
    pub x: f64,
    pub top: f64,
    pub bottom: f64,
    pub hue: Hue,
}

/// Check of a store, as a wall above its data for the time in which the check is in force.
#[derive(Clone, PartialEq, Debug)]
pub struct FenceLine {
    pub lane: usize,
    /// Ends of the wall, and the points between them at which the checked value changes.
    pub corners: Vec<Point>,
}

/// A fault that the user can drag.
#[derive(Clone, PartialEq, Debug)]
pub struct Block {
    /// Fault of the document.
    pub fault: FaultId,
    pub kind: FaultKind,
    /// Start of the fault.
    pub from: SimTime,
    /// End of the fault; `None` if it lasts until the end of the run.
    pub until: Option<SimTime>,
    /// Range in [`Layout::pieces`].
    pub pieces: Range<usize>,
    /// Piece with the drag handles and the label.
    pub main: Rect,
    /// True if the user can change the fault's duration.
    pub is_resizable: bool,
    /// True if no log states the fault. Its outline is dashed.
    pub is_assumed: bool,
    /// X coordinate of the event to which the fault is anchored.
    pub anchor: Option<f64>,
    /// Centre of the handle that changes the size of a clock jump or a clock drift.
    pub handle: Option<Point>,
}

/// Shape of a block's piece.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum PieceShape {
    /// Fills the fault's row above the bars.
    Full,
    /// Pale area behind the bars. A fault that plays no part has no other pieces.
    Shade,
    /// Part of a clock's row that a jump or a drift changes.
    Skew,
    /// Marker of an instantaneous fault.
    Point,
}

/// Part of a block.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct BlockPiece {
    pub rect: Rect,
    pub shape: PieceShape,
}

/// Event that a mark shows.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum MarkKind {
    /// A worker raised the fence or claimed the row.
    Raise,
    /// A worker wrote an item of its work.
    Item,
    /// A worker marked the job as done.
    Finish,
    /// A sweeper re-queued the job.
    Requeue,
    /// A sweeper found an orphaned claim for the first time.
    OrphanSeen,
    /// A sweeper confirmed an orphaned claim.
    OrphanConfirmed,
    /// A sweeper found a claim whose lock is held.
    Skipped,
    /// A worker checked its stop time, which had not passed.
    CheckPassed,
    /// A worker checked its stop time, which had passed, and stopped.
    CheckFailed,
    RenewalFailed,
    /// A worker stopped before the end of its program.
    Stopped,
    /// A worker finished its program.
    Finished,
    /// A worker learned something: the result of a read, or that the lock may be free.
    Woken,
    /// A worker read an outdated value.
    StaleRead,
    /// A process restarted from a backup.
    Restored,
}

/// Severity of a marked event.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum MarkTone {
    /// Normal operation.
    Normal,
    /// Prevented problem, such as a rejected stale write.
    Stopped,
    /// Problem, such as an accepted stale write.
    Harmful,
}

/// Fact that a mark shows, as an index in a list of [`Facts`](scenario::facts::Facts).
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum MarkSource {
    /// Index in `facts.writes`.
    Write(usize),
    /// Index in `facts.sweeps`.
    Sweep(usize),
    /// Index in `facts.incidents`.
    Moment(usize),
}

/// Mark of an event.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct Mark {
    pub lane: usize,
    pub kind: MarkKind,
    pub tone: MarkTone,
    pub at: SimTime,
    pub centre: Point,
    pub radius: f64,
    pub hue: Hue,
    /// Position at which the request was sent: the start of the mark's arrow.
    pub origin: Option<Point>,
    /// Event of the mark; the first, if the mark stands for several.
    pub source: MarkSource,
    /// Number of events: ordinary writes of one worker and token share a mark if they are near.
    pub count: usize,
    /// Time of the last event.
    pub last: SimTime,
    /// Distance from `centre` to the position of the last event.
    pub length: f64,
    /// True if the arrow is drawn in full strength: for the first write of a token, and for the
    /// first of nearby writes with another tone.
    pub is_prominent: bool,
}

impl Mark {
    /// Returns the mark of one normal event, without an arrow.
    pub(crate) fn new(
        lane: usize,
        kind: MarkKind,
        at: SimTime,
        centre: Point,
        radius: f64,
        source: MarkSource,
    ) -> Self {
        let (tone, hue) = (MarkTone::Normal, Hue::Plain);
        Self {
            lane,
            kind,
            tone,
            at,
            centre,
            radius,
            hue,
            origin: None,
            source,
            count: 1,
            last: at,
            length: 0.0,
            is_prominent: false,
        }
    }

    /// Returns the x coordinate of the arrow at a height, or of its nearer end.
    pub(crate) fn arrow_x(&self, y: f64) -> f64 {
        let Some(origin) = self.origin else { return self.centre.x };
        let share = ((y - origin.y) / (self.centre.y - origin.y)).clamp(0.0, 1.0);
        origin.x + (self.centre.x - origin.x) * share
    }

    /// Returns true if the arrow passes through an area.
    pub(crate) fn arrow_crosses(&self, area: &Rect) -> bool {
        let Some(origin) = self.origin else { return false };
        if area.bottom() < origin.y.min(self.centre.y) || origin.y.max(self.centre.y) < area.y {
            return false;
        }
        let (upper, lower) = (self.arrow_x(area.y), self.arrow_x(area.bottom()));
        upper.min(lower) <= area.right() && area.x <= upper.max(lower)
    }

    /// Returns the area of the mark.
    pub fn area(&self) -> Rect {
        Rect { w: 2.0 * self.radius + self.length, ..Rect::around(self.centre, self.radius) }
    }
}

impl Heading {
    /// Returns the text of the heading.
    pub fn title(&self) -> &'static str {
        match (self.group, self.lanes) {
            (Group::LockService, _) => "The service grants",
            (Group::Workers, 1) => "The worker believes",
            (Group::Workers, _) => "The workers believe",
            (Group::Stores, 1) => "The store holds",
            (Group::Stores, _) => "The stores hold",
            (Group::Sweepers, 1) => "Sweeper",
            (Group::Sweepers, _) => "Sweepers",
            (Group::Others, _) => "Others",
        }
    }
}

impl Layout {
    /// Returns the block of a fault; `None` if the fault is not in view.
    pub fn block(&self, fault: FaultId) -> Option<&Block> {
        self.blocks.iter().find(|block| block.fault == fault)
    }
    /// Returns true if a fault plays no part in the run.
    pub(crate) fn is_quiet(&self, block: &Block) -> bool {
        self.pieces.get(block.pieces.start).is_some_and(|main| main.shape == PieceShape::Shade)
    }
    /// Returns the area of a process's lane. Folded servers are in the first lane of their locks.
    pub fn area_of(&self, member: &Member) -> Option<Rect> {
        let folded = self.lock_lanes.first().filter(|_| member.group == Group::LockService);
        self.lane_of(member.process).map(|lane| self.lanes[lane].body).or(folded.map(|lane| lane.rect))
    }
    /// Returns the index of a process's lane, or of the lane that it shares.
    pub fn lane_of(&self, process: ProcessId) -> Option<usize> {
        let process =
            self.shared.iter().find(|lane| lane.server == process).map_or(process, |lane| lane.owner);
        self.lanes.iter().position(|lane| lane.process == process)
    }
}

//! Servers whose lanes would look the same share one.

use document::model::FaultKind;
use document::text::join_words;
use kernel::{FaultId, ProcessId, SimTime};
use scenario::facts::FaultTarget;
use scenario::focus::MarkSubject;
use scenario::{Group, Member, StepSubject, Topology};

use crate::model::fault_sides::{is_shown_on, smaller_side};
use crate::model::items::SharedLane;
use crate::model::protocol::MessageRoom;
use crate::model::{Detail, Layout, Scale, Scene};

/// Distance in pixels within which two instants look the same.
const SAME_PLACE: f64 = 3.0;

/// Something that a server's lane shows.
#[derive(PartialEq)]
enum Shown<'a> {
    KeyOf(ProcessId),
    Term(u64),
    Campaign,
    /// A fault with its size.
    Fault(FaultKind, &'a str),
    /// A fault of the network. Another one can have another far side.
    Links(FaultId),
    /// Offset and drift.
    WrongClock(i64, i32),
    Mark(MarkSubject),
}

/// The things in a lane, each with its left and its right end.
struct Story<'a>(Vec<(Shown<'a>, f64, f64)>);

impl<'a> Story<'a> {
    fn of(scene: &Scene<'a>, scale: &Scale, server @ &Member { process, host, .. }: &Member) -> Self {
        let (facts, mut story) = (scene.facts, Vec::new());
        let mut add = |shown, from: SimTime, until: Option<SimTime>| {
            let until = until.map_or(scene.end, |until| until.min(scene.end));
            if from <= scale.to() && scale.from() <= until {
                story.push((shown, scale.x_within(from), scale.x_within(until)));
            }
        };
        for copy in facts.grant_copies.iter().filter(|copy| copy.server == process) {
            add(Shown::KeyOf(copy.worker), copy.from, Some(copy.until));
        }
        for term in facts.leader_terms.iter().filter(|term| term.process == process) {
            add(Shown::Term(term.term), term.from, term.until);
        }
        for campaign in facts.campaigns.iter().filter(|campaign| campaign.process == process) {
            add(Shown::Campaign, campaign.from, campaign.until);
        }
        for block in &facts.blocks {
            if is_shown_on(block, server) {
                let planned = scene.topology.fault(block.fault);
                // A clock stays wrong after its fault.
                let until = if planned.kind.is_instant() { None } else { block.until };
                let shown = match block.target {
                    FaultTarget::Links(_) => Shown::Links(block.fault),
                    _ => Shown::Fault(planned.kind, &planned.details.detail),
                };
                add(shown, block.from, until);
            }
        }
        for clock in facts.wrong_clocks.iter().filter(|clock| clock.host == host) {
            add(Shown::WrongClock(clock.offset, clock.drift_ppm), SimTime::ZERO, None);
        }
        for mark in scene.marks().iter().filter(|mark| mark.process == process) {
            if matches!(
                mark.subject,
                MarkSubject::Lease(..)
                    | MarkSubject::WriteNotCopied(_)
                    | MarkSubject::Election(..)
                    | MarkSubject::LeaderLease { .. }
            ) {
                add(Shown::Mark(mark.subject), mark.at, Some(mark.at));
            }
        }
        Self(story)
    }

    fn looks_like(&self, other: &Self) -> bool {
        let is_near = |one: f64, other: f64| (one - other).abs() < SAME_PLACE;
        self.0.len() == other.0.len()
            && self.0.iter().zip(&other.0).all(|((shown, left, right), (other, other_left, other_right))| {
                shown == other && is_near(*left, *other_left) && is_near(*right, *other_right)
            })
    }
}

/// Returns true if one lane can stand for both servers.
pub(super) fn look_alike(scene: &Scene<'_>, scale: &Scale, SharedLane { server, owner }: SharedLane) -> bool {
    let story = |process: ProcessId| Story::of(scene, scale, &scene.topology.members[process.index()]);
    story(owner).looks_like(&story(server))
}

/// Decides which servers get a lane of their own.
#[derive(Clone, Copy)]
pub(super) struct Needs<'a> {
    pub(super) scene: &'a Scene<'a>,
    pub(super) selected: Option<FaultId>,
    pub(super) message_room: MessageRoom,
}

impl Needs<'_> {
    fn strikes(self, fault: FaultId, server: &Member) -> bool {
        let mut blocks = self.scene.facts.blocks.iter().filter(|block| block.fault == fault);
        blocks.any(|block| match &block.target {
            FaultTarget::Links(links) => smaller_side(links).first() == Some(&server.host),
            _ => block.affects(server.process, server.host),
        })
    }

    pub(super) fn has_selected_fault(self, server: &Member) -> bool {
        self.selected.is_some_and(|fault| self.strikes(fault, server))
    }

    /// Returns true if a server has the selected fault or one that is a step.
    pub(super) fn cannot_fold(self, server: &Member) -> bool {
        let mut steps = self.scene.steps().iter();
        let has_fault = steps
            .any(|step| matches!(step.subject, StepSubject::Fault(fault) if self.strikes(fault, server)));
        has_fault || self.has_selected_fault(server)
    }

    /// Returns true if a server cannot fold, or acts in a step.
    pub(super) fn needs_lane(self, server: &Member) -> bool {
        let mut steps = self.scene.steps().iter();
        let acts = steps
            .any(|step| step.process == server.process && !matches!(step.subject, StepSubject::Fault(_)));
        self.cannot_fold(server) || acts
    }
}

/// Returns the servers among the `members` that an earlier one stands for.
pub(super) fn of(needs: Needs<'_>, scale: &Scale, members: &[&Member]) -> Vec<SharedLane> {
    let scene = needs.scene;
    let mut shared = Vec::new();
    if scene.detail != Detail::Steps || scene.focus.is_none() || needs.message_room.between_servers {
        return shared;
    }
    let mut owners: Vec<(ProcessId, Story<'_>)> = Vec::new();
    for server in members.iter().filter(|member| member.group == Group::LockService) {
        let story = Story::of(scene, scale, server);
        match owners.iter().find(|(_, other)| other.looks_like(&story)) {
            Some(&(owner, _)) if !needs.needs_lane(server) => {
                shared.push(SharedLane { server: server.process, owner });
            }
            Some(_) | None => owners.push((server.process, story)),
        }
    }
    shared
}

impl Layout {
    /// Returns the servers that share the lane of a process, without that process.
    pub fn sharing_lane_of(&self, process: ProcessId) -> Vec<ProcessId> {
        self.shared.iter().filter(|lane| lane.owner == process).map(|lane| lane.server).collect()
    }

    /// Returns the name of a process's lane, with those of the servers that share it: "n4 and n5".
    pub fn lane_name(&self, topology: &Topology, process: ProcessId) -> String {
        let processes = std::iter::once(process).chain(self.sharing_lane_of(process));
        let names: Vec<&str> = processes.map(|process| topology.name(process)).collect();
        if names.len() > 2 { names.join(", ") } else { join_words(&names, "and") }
    }
}

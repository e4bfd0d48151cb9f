//! The frame that was fitted to a run. It stays while the run is edited, so that the picture holds still.

use document::model::{self, Scenario};
use kernel::{FaultId, ProcessId};
use scenario::{Focus, Group, Run};
use timeline::{Frame, Scene, View, lanes_of_fault};

use crate::state::session::awaits_test;

/// Inputs of a frame. If one of them changes, the frame is fitted again.
#[derive(Clone, PartialEq)]
pub(super) struct Occasion {
    /// Numbers of opened documents, and of requests to fit the frame.
    pub(super) openings: u32,
    pub(super) fits: u32,
    /// The group of each process.
    pub(super) groups: Vec<Group>,
    /// The range and the lanes that the document names.
    pub(super) focus: Option<model::Focus>,
    /// A stopped run has no steps to fit.
    pub(super) is_stopped: bool,
}

/// The part of the run that the user has asked for.
#[derive(Clone, Copy, Default, PartialEq)]
pub(super) struct Request {
    pub(super) view: Option<View>,
    /// Number of requests for something that the picture has left out.
    pub(super) reveals: u32,
}

#[derive(Clone, PartialEq)]
pub(super) struct HeldFrame {
    /// `None` if the frame is for the run of an earlier document, during a long simulation.
    pub(super) occasion: Option<Occasion>,
    pub(super) fitted: Frame,
    /// The scenario of the fitted run, until its causes are tested. They can need further lanes.
    untested: Option<Scenario>,
    request: Request,
    /// The latest request for which lanes were unfolded, and those lanes.
    pub(super) unfolded_for: Request,
    requested_lanes: Vec<ProcessId>,
    /// The id of each fault, and the lanes that were unfolded for it.
    lanes_of_faults: Vec<(String, Vec<ProcessId>)>,
}

impl HeldFrame {
    pub(super) fn new(occasion: Option<Occasion>, run: &Run, focus: &Focus) -> Self {
        let mut fitted = Frame::of(focus);
        fitted.unfold_active(run);
        Self {
            occasion,
            fitted,
            untested: awaits_test(run).then(|| run.scenario.clone()),
            request: Request::default(),
            unfolded_for: Request::default(),
            requested_lanes: Vec::new(),
            lanes_of_faults: run
                .topology
                .faults
                .iter()
                .map(|fault| (fault.id.to_string(), Vec::new()))
                .collect(),
        }
    }

    /// Follows an edit. Only a new fault and the `selected` one get lanes, which go again with their fault.
    pub(super) fn follow_run(&mut self, run: &Run, selected: Option<&str>) {
        if !awaits_test(run) && self.untested.take().is_some_and(|scenario| scenario == run.scenario) {
            self.fitted.unfold_active(run);
        }
        let before = std::mem::take(&mut self.lanes_of_faults);
        for (planned, fault) in run.topology.faults.iter().zip((0..).map(FaultId)) {
            let known = before.iter().find(|(id, _)| *id == *planned.id);
            let mut lanes = known.map(|(_, lanes)| lanes.clone()).unwrap_or_default();
            if known.is_none() || selected == Some(&planned.id) {
                let mut needed = lanes_of_fault(&Scene::of(run), fault);
                needed.retain(|lane| !lanes.contains(lane));
                lanes.extend(needed);
            }
            self.lanes_of_faults.push((planned.id.to_string(), lanes));
        }
    }

    /// Unfolds the lanes that take part in a newly requested view, unless a drag has moved the view.
    pub(super) fn follow_request(&mut self, run: &Run, request: Request, is_dragging: bool) {
        let is_new = std::mem::replace(&mut self.request, request) != request;
        if is_new && !is_dragging {
            let mut frame = self.fitted.clone();
            frame.view = request.view.unwrap_or(frame.view);
            frame.unfold_active(run);
            self.requested_lanes = frame.processes.unwrap_or_default();
            self.unfolded_for = request;
        }
    }

    /// Returns the fitted frame with all further lanes.
    pub(super) fn frame(&self, run: &Run) -> Frame {
        let mut frame = self.fitted.clone();
        if frame.view.to > run.horizon() {
            frame.view = frame.view.within(run.horizon());
        }
        let of_faults = self.lanes_of_faults.iter().flat_map(|(_, lanes)| lanes);
        frame.unfold(of_faults.chain(&self.requested_lanes).copied());
        frame
    }
}

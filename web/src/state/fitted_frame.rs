//! The frame of the open run without the user's zoom. It has the range with which the scenario was opened, widened as far
//! as an edited run needs.

use document::model::Scenario;
use editor::with_room_for_fault;
use leptos::prelude::*;
use scenario::{Focus, Group, Run};
use timeline::{Frame, View};

use crate::state::fault_info::fault_named;
use crate::state::session::Session;

/// Focus of a lesson's step, and the scenario whose own focus it replaces.
pub(super) type LessonFocus = RwSignal<Option<(Scenario, Focus)>>;

/// If one of these changes, the range is chosen again.
#[derive(Clone, PartialEq)]
struct Occasion {
    /// Numbers of opened documents, and of requests to fit the frame.
    openings: u32,
    fits: u32,
    /// The group of each process.
    groups: Vec<Group>,
    /// A stopped run has no steps to fit.
    is_stopped: bool,
}

#[derive(Clone, PartialEq)]
pub(super) struct FittedFrame {
    /// `None` if the frame is for the run of an earlier document, during a long simulation.
    occasion: Option<Occasion>,
    /// The scenario at that occasion, and its range.
    scenario: Scenario,
    opened: View,
    pub(super) frame: Frame,
}

impl FittedFrame {
    /// Returns a frame that follows the session's run, except while the user holds something.
    pub(super) fn of(session: Session, lesson_focus: LessonFocus) -> Memo<Self> {
        Memo::new(move |last: Option<&Self>| {
            let run = session.run.get();
            let occasion = Occasion {
                openings: session.openings.get(),
                fits: session.fits.get(),
                groups: run.topology.members.iter().map(|member| member.group).collect(),
                is_stopped: run.stopped_at.is_some(),
            };
            match last.filter(|last| last.applies_to(&occasion, &run)) {
                Some(last) if session.is_held() => last.clone(),
                Some(last) if last.scenario != run.scenario => {
                    Self { frame: after_edit(session, &run, last.opened), ..last.clone() }
                }
                Some(_) | None => {
                    let frame = as_opened(session, &run, lesson_focus);
                    let occasion = session.current_run().is_some().then_some(occasion);
                    Self { occasion, scenario: run.scenario.clone(), opened: frame.view, frame }
                }
            }
        })
    }

    fn applies_to(&self, occasion: &Occasion, run: &Run) -> bool {
        let names_other_range = run.scenario.focus.is_some() && run.scenario.focus != self.scenario.focus;
        self.occasion.as_ref() == Some(occasion) && !names_other_range
    }
}

fn after_edit(session: Session, run: &Run, opened: View) -> Frame {
    let selected = session.selected_fault.get().and_then(|id| fault_named(&run.topology, &id));
    Frame::after_edit(run, opened, selected)
}

/// A lesson or an author can choose a range that leaves out steps. That choice was not made for a run that has been edited since.
pub(super) fn as_opened(session: Session, run: &Run, lesson_focus: LessonFocus) -> Frame {
    if let Some((scenario, focus)) = &*lesson_focus.read()
        && *scenario == run.scenario
    {
        let mut frame = Frame::of(focus);
        frame.unfold_active(run);
        return frame;
    }
    let mut frame = Frame::of(&run.focus);
    frame.view = with_room_for_fault(&session.document.read_untracked(), run, frame.view);
    if session.has_edits_since_focus() {
        return after_edit(session, run, frame.view);
    }
    frame.fold_idle_servers(run);
    frame
}

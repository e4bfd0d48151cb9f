//! Verdicts and pictures of the stories. Simulates one story per frame while the gallery is open,
//! and each story once.

use document::Document;
use leptos::html;
use leptos::prelude::*;
use scenario::Tone;

use crate::timeline::Thumbnail;
use crate::ui::measure::measure;
use crate::ui::shared::Shared;

/// Verdict and picture of a simulated story.
pub(super) struct Preview {
    pub(super) sentence: String,
    pub(super) tone: Tone,
    pub(super) picture: Thumbnail,
}

#[derive(Clone, Copy)]
pub(super) struct Previews {
    dialog: NodeRef<html::Dialog>,
    /// The simulated stories in order; `None` for an invalid document.
    known: RwSignal<Vec<Option<Shared<Preview>>>>,
    /// Notifies the cards that the gallery has opened: they cannot paint while it is closed.
    pub(super) opened: Trigger,
}

impl Previews {
    pub(super) fn new(dialog: NodeRef<html::Dialog>) -> Self {
        Self { dialog, known: RwSignal::default(), opened: Trigger::new() }
    }

    pub(super) fn get(self, place: usize) -> Option<Shared<Preview>> {
        self.known.read().get(place)?.clone()
    }

    /// Simulates the next story in the next frame, and continues while the gallery is open.
    pub(super) fn simulate_next(self) {
        request_animation_frame(move || {
            let is_open = self.dialog.get_untracked().is_some_and(|dialog| dialog.open());
            let place = self.known.with_untracked(Vec::len);
            let Some(story) = scenario::stories().get(place).filter(|_| is_open) else { return };
            let preview = measure("face", || Preview::of(story)).map(Shared::new);
            self.known.update(|known| known.push(preview));
            self.simulate_next();
        });
    }
}

impl Preview {
    fn of(story: &scenario::BuiltInScenario) -> Option<Self> {
        let scenario = Document::parse(story.text).and_then(|document| document.scenario()).ok()?;
        let run = scenario::simulate(&scenario);
        let picture = Thumbnail::of(&run);
        Some(Self { sentence: run.focus.summary, tone: run.headline.tone, picture })
    }
}

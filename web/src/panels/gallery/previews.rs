//! Verdicts and pictures of the stories. Simulates one story per frame while the gallery is open,
//! and each story once.

use document::Document;
use leptos::prelude::*;
use scenario::{Banner, Colour, Move};

use crate::timeline::Thumbnail;
use crate::ui::dialog::DialogHandle;
use crate::ui::measure::measure;
use crate::ui::shared::Shared;

/// Verdict and picture of a simulated story.
pub(super) struct Preview {
    pub(super) sentence: String,
    pub(super) colour: Colour,
    pub(super) picture: Thumbnail,
}

#[derive(Clone, Copy)]
pub(super) struct Previews {
    dialog: DialogHandle,
    /// The simulated stories in order; `None` for an invalid document.
    known: RwSignal<Vec<Option<Shared<Preview>>>>,
}

impl Previews {
    pub(super) fn new(dialog: DialogHandle) -> Self {
        Self { dialog, known: RwSignal::default() }
    }

    pub(super) fn get(self, place: usize) -> Option<Shared<Preview>> {
        self.known.read().get(place)?.clone()
    }

    /// Simulates the next story in the next frame, and continues while the gallery is open.
    pub(super) fn simulate_next(self) {
        request_animation_frame(move || {
            let place = self.known.with_untracked(Vec::len);
            let Some(story) = scenario::stories().get(place).filter(|_| self.dialog.is_open()) else {
                return;
            };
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
        let Banner { headline, colour, .. } = run.banner(Move::Opened);
        Some(Self { sentence: headline, colour, picture })
    }
}

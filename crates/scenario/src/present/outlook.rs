//! The headline of a run together with the results of other runs.

use document::product::Evidence;

use super::explanation::causes;
use super::run::Run;
use crate::explain::outlook::{Outlook, SearchResult};
use crate::words::events::{Headline, Tone};
use crate::words::verdict::longer_run;

impl Run {
    /// Returns the headline with tested causes, and with the tone and the sentences that follow from other runs.
    pub fn headline_with(&self, outlook: &Outlook) -> Headline {
        let (tone, outlook) = outlook.tone_and_text(self, self.headline.tone);
        Headline { tone, outlook, because: causes(self), ..self.headline.clone() }
    }
}

impl Outlook {
    /// Returns [`Headline::tone`] and [`Headline::outlook`] for a run that has the tone `own` without these results.
    pub fn tone_and_text(&self, run: &Run, own: Tone) -> (Tone, String) {
        let (tone, search) = self.weigh(run.assessment, own);
        let of_search = search.and_then(|search| match search {
            // That is the longer run, which has its own sentence.
            SearchResult::Damaged(_) if run.topology.faults.is_empty() => None,
            SearchResult::Damaged(text) | SearchResult::Exposed(text) | SearchResult::Protected(text) => {
                Some(text.clone())
            }
            SearchResult::Unknown if run.is_recorded() => None,
            SearchResult::Unknown => Evidence::of(&run.scenario).condition(),
        });
        let of_longer = self.longer.map(|longer| longer_run(run.assessment, &longer));
        (tone, of_longer.into_iter().chain(of_search).collect::<Vec<_>>().join(" "))
    }
}

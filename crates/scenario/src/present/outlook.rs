//! The headline of a run together with the results of other runs.

use explain::outlook::{Outlook, SearchResult};
use explain::words::events::{Headline, Tone};
use explain::words::verdict::longer_run;

use super::explanation::causes;
use super::run::Run;

impl Run {
    /// Returns the headline with tested causes, and with the tone and the sentences that follow from other runs.
    pub fn headline_with(&self, outlook: &Outlook) -> Headline {
        let (tone, outlook) = self.tone_and_outlook(outlook, self.headline.tone);
        Headline { tone, outlook, because: causes(self), ..self.headline.clone() }
    }

    /// Returns [`Headline::tone`] and [`Headline::outlook`] for a run that has the tone `own` without these results.
    pub fn tone_and_outlook(&self, outlook: &Outlook, own: Tone) -> (Tone, String) {
        let own = if own == Tone::Plain && self.is_left_open() { Tone::Fault } else { own };
        let (tone, search) = outlook.weigh(self.assessment, own);
        let of_search = search.and_then(|search| match search {
            // That is the longer run, which has its own sentence.
            SearchResult::Damaged(_) if self.topology.faults.is_empty() => None,
            SearchResult::Damaged(text) | SearchResult::Exposed(text) | SearchResult::Protected(text) => {
                Some(text.clone())
            }
            SearchResult::Unknown => None,
        });
        let of_longer = outlook.longer.map(|longer| longer_run(self.assessment, &longer));
        (tone, of_longer.into_iter().chain(of_search).collect::<Vec<_>>().join(" "))
    }
}

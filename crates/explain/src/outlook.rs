//! The results of other runs that complete the account of a run.

use judge::assessment::{Assessment, Data, Tone};
use judge::trial::Judged;

/// Results of other runs, for `scenario::Run::headline_with`.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Outlook {
    /// The same run, continued until it has settled, if that shows something new.
    pub longer: Option<Judged>,
    /// Result of a search for other faults; `None` if the headline is not about them.
    pub search: Option<SearchResult>,
}

/// Result of a search for other faults. The search supplies its own sentences.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum SearchResult {
    /// The search has no answer.
    Unknown,
    /// No fault that was tried is unsafe. The sentences say which these are, and what the search leaves out.
    Protected(String),
    /// The fault of this sentence is unsafe.
    Exposed(String),
    /// The scenario does damage without a fault, as this sentence says.
    Damaged(String),
}

impl Outlook {
    /// Collects the results. Either can be missing.
    pub const fn new(longer: Option<Judged>, search: Option<SearchResult>) -> Self {
        Self { longer, search }
    }

    /// Returns the tone of a design whose run alone has the tone `own`, and the result of the search if it is worth
    /// telling. Only a run with intact data needs one, and a run with trouble gets no reassurance.
    pub fn weigh(&self, assessment: Assessment, own: Tone) -> (Tone, Option<&SearchResult>) {
        let has_later_trouble = self.longer.is_some_and(|longer| longer.assessment.tone() != Tone::Plain);
        let tone = if has_later_trouble { Tone::Fault } else { own };
        let search = match (assessment.data, &self.search) {
            (Data::Intact, Some(search)) => search,
            (Data::NotModelled, Some(_)) => &SearchResult::Unknown,
            (Data::Damaged | Data::Open, _) | (_, None) => return (tone, None),
        };
        match search {
            SearchResult::Exposed(_) | SearchResult::Damaged(_) => (Tone::Fault, Some(search)),
            SearchResult::Protected(_) if tone == Tone::Plain => (Tone::Good, Some(search)),
            SearchResult::Unknown if tone == Tone::Plain => (tone, Some(search)),
            SearchResult::Protected(_) | SearchResult::Unknown => (tone, None),
        }
    }
}

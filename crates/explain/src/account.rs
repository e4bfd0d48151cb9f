//! The account of a run. The headline, the focus and the banner are views of it.

use judge::assessment::{Finding, Rating};

use super::explainer::{Attribution, Explainer};
use super::steps::Step;
use super::wait::Wait;

pub struct Account<'a> {
    pub run: &'a Explainer<'a>,
    pub rating: Rating,
    /// The causes, and what each fault did.
    pub attribution: Attribution,
    pub steps: Vec<Step<'a>>,
    /// The time without work that the headline is about. Otherwise the longest one, if it is too long or its holder is blocked.
    pub(crate) wait: Option<Wait<'a>>,
    is_about_wait: bool,
}

impl<'a> Account<'a> {
    pub fn new(run: &'a Explainer<'a>, attribution: Attribution) -> Self {
        let Explainer { assessor, assessment, finding, .. } = *run;
        let rating = Rating::of(assessor, assessment, run.findings);
        // The headline of a harmless takeover gives way to an open end.
        let gives_way = finding == Finding::Takeover && assessment.unsettled.is_some();
        let of_headline = if gives_way { None } else { assessor.wait_of(finding) };
        let longest = assessor.longest().copied().filter(|idle| {
            idle.length() > run.scenario.takeover_goal() || !assessor.blocked(idle).chain.is_empty()
        });
        Self {
            run,
            rating,
            steps: run.steps(&attribution),
            attribution,
            wait: of_headline.or(longest).map(|idle| Wait::of(assessor, idle, run.trace)),
            is_about_wait: of_headline.is_some(),
        }
    }

    pub fn wait_of_headline(&self) -> Option<&Wait<'a>> {
        if self.is_about_wait { self.wait.as_ref() } else { None }
    }
}

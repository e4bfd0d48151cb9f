//! The findings of the linter, in the words of the page.

use document::lint::{Level, Rule};

use crate::state::changes::change_phrases;
use crate::state::sentences::in_page_words;
use crate::state::session::ValidDocument;

/// The findings of one rule.
#[derive(Clone, PartialEq)]
pub(crate) struct Risk {
    pub(crate) is_error: bool,
    pub(crate) text: String,
    /// The name of the change that resolves all of them, and the document with it.
    pub(crate) fix: Option<(String, String)>,
}

/// Returns one risk for each rule with findings, the errors first.
pub(crate) fn risks(ValidDocument { document, scenario, .. }: &ValidDocument) -> Vec<Risk> {
    let findings = document.lint(scenario);
    let of_rule = |rule: &Rule| {
        let same: Vec<_> = findings.iter().filter(|finding| finding.rule == *rule).collect();
        let message = in_page_words(&same.first()?.problem.message);
        let changes: Vec<_> = same.iter().flat_map(|finding| finding.fix.clone()).collect();
        let fixed = if changes.is_empty() { None } else { document.edited(&changes).ok() };
        Some(Risk {
            is_error: rule.level() == Level::Error,
            text: if same.len() > 1 {
                format!("{message} This occurs {} times.", same.len())
            } else {
                message
            },
            fix: fixed.map(|fixed| (change_phrases(document, &fixed).join(". "), fixed.to_toml())),
        })
    };
    let mut risks: Vec<Risk> = Rule::ALL.iter().filter_map(of_rule).collect();
    kernel::order::by_key(&mut risks, |risk| !risk.is_error);
    risks
}

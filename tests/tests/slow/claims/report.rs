//! Counts of what was attacked, and each refutation with the command that repeats it.

use std::fs;
use std::path::Path;

use document::ValueChange;
use explore::{Claim, Extent};

use super::commands::{NoAnswer, claims_with_documents};
use super::documents::Named;
use super::excuse::Excused;
use super::refuter::{Refutation, Refuter};

#[derive(Default)]
pub(super) struct Report {
    claims: usize,
    /// Claims in whose scope no run was judged without an excuse, such as a limit of zero.
    untested: usize,
    runs: u64,
    excused: Excused,
    /// Commands that do not apply to their document.
    refused: usize,
    failed_searches: Vec<String>,
    refutations: Vec<String>,
}

impl Report {
    /// Attacks the claims of one command about one document.
    pub(super) fn of(named: &Named, command: &str, draws: u64) -> Self {
        let mut report = Self::default();
        let claims = claims_with_documents(named, command).unwrap_or_else(|why| {
            match why {
                NoAnswer::Refused => report.refused += 1,
                NoAnswer::Failed(why) => {
                    report.failed_searches.push(format!("{}, {command}: {why}", named.0))
                }
            }
            Vec::new()
        });
        let claims = claims.iter().flat_map(|(about, claims)| claims.iter().map(move |claim| (about, claim)));
        for (index, ((name, document), claim)) in claims.enumerate() {
            let mut refuter = Refuter::new(claim, draws);
            match refuter.attack(document) {
                Ok(()) => report.untested += usize::from(refuter.judged == refuter.excused.total()),
                Err(Refutation { reason, draft }) => {
                    let file = if draft.origin.is_some() {
                        format!("{name}-{command}-{index}")
                    } else {
                        name.clone()
                    };
                    let path = save(&file, &draft.origin.as_ref().unwrap_or(document).to_toml());
                    let options: Vec<_> = draft.edits.iter().map(ValueChange::option).collect();
                    let (claim, options) = (describe(claim), options.join(" "));
                    report.refutations.push(format!(
                        "{name}, {command}: {claim}: {reason}\n    fencepost run {path} {options}"
                    ));
                }
            }
            report.claims += 1;
            report.runs += refuter.judged;
            report.excused.join(&refuter.excused);
        }
        report
    }

    pub(super) fn join(mut self, other: Self) -> Self {
        self.claims += other.claims;
        self.untested += other.untested;
        self.runs += other.runs;
        self.excused.join(&other.excused);
        self.refused += other.refused;
        self.failed_searches.extend(other.failed_searches);
        self.refutations.extend(other.refutations);
        self
    }

    fn counts(&self) -> String {
        let Self { claims, untested, runs, excused, refused, .. } = self;
        let (refuted, failed) = (self.refutations.len(), self.failed_searches.len());
        format!(
            "{claims} claims, {refuted} refuted, {untested} untested; {runs} runs, {excused}; \
             {refused} searches refused, {failed} failed"
        )
    }

    /// Fails if a search failed, if a claim was refuted, or if success means nothing: too many runs were excused, there
    /// are fewer than `least` claims, or a quarter of them met no run.
    pub(super) fn assert_holds(mut self, least: usize) {
        self.refutations.sort();
        let counts = self.counts();
        assert!(self.refutations.is_empty(), "{counts}\n{}", self.refutations.join("\n"));
        assert!(self.failed_searches.is_empty(), "{counts}\n{}", self.failed_searches.join("\n"));
        let frequent = self.excused.above_cap(self.runs);
        assert!(frequent.is_empty(), "{frequent:?} excuse too many runs: {counts}");
        assert!(least == 0 || (self.claims >= least && self.untested * 4 < self.claims), "{counts}");
        println!("{counts}");
    }
}

/// Writes a document to a file in the build directory, and returns its path.
fn save(name: &str, text: &str) -> String {
    let folder = Path::new(env!("CARGO_TARGET_TMPDIR")).join("claims");
    let path = folder.join(format!("{}.toml", name.replace('/', "-")));
    fs::create_dir_all(&folder).and_then(|()| fs::write(&path, text)).unwrap();
    path.display().to_string()
}

fn describe(Claim { scope, statement, basis, .. }: &Claim) -> String {
    let size = |extent| match extent {
        Extent::Time(time) => time.to_string(),
        Extent::Ppm(ppm) => format!("{ppm} ppm"),
    };
    let sizes = scope.sizes.map(|(least, most)| format!(" from {} to {}", size(least), size(most)));
    let starts = scope.starts.map(|(first, last)| format!(", starting from {first} to {last}"));
    format!(
        "{basis:?} {statement:?} for {:?}{}{}",
        scope.varied,
        sizes.unwrap_or_default(),
        starts.unwrap_or_default()
    )
}

//! The user's place among the moves of a chapter, and the edit that makes its next move.

use scenario::{ChapterMove, Run, Variant, simulate};

use crate::valid_document::ValidDocument;

/// The result of [`next_move`].
#[derive(Debug)]
pub struct MadeMove {
    pub document: ValidDocument,
    pub lost: Lost,
}

/// The user's edits that a move takes back.
#[derive(Debug, PartialEq, Eq)]
pub enum Lost {
    /// Those with these paths, which the move itself sets or makes invalid. There may be none.
    Values(Vec<String>),
    /// The faults would hide the point of the move.
    Faults,
    /// Other edits would hide it, too.
    All,
}

/// Returns the variant that a document stands for. Of those that differ only by drags, it is one with the result of the `run`.
pub fn variant_of<'a>(variants: &'a [Variant], open: &ValidDocument, run: &Run) -> Option<&'a Variant> {
    let nearest = Variant::nearest(variants, &open.document)?;
    if nearest.is(&open.document) {
        return Some(nearest);
    }
    let siblings = variants.iter().filter(|variant| variant.differs_only_by_drags(nearest));
    let fitting = siblings.clone().find(|variant| variant.name.is_some() && is_shown_by(variant, open, run));
    fitting.or_else(|| siblings.into_iter().next())
}

/// Returns true if a run has the result that the variant's answer describes, from a fault of the same kind.
pub fn is_shown_by(variant: &Variant, open: &ValidDocument, run: &Run) -> bool {
    // The fence stops a stale write, whatever has caused it.
    let is_about_any_fault = variant.name.as_deref() == Some(ChapterMove::FENCED);
    (is_about_any_fault || variant.has_faults_like(&run.scenario))
        && (variant.is_confirmed_by(run) || variant.has_result_like(&open.document, run))
}

/// Gives the open document the settings of the `target`, and keeps as many edits as leave its point visible: with them, the
/// chapter as written still does its damage, and the target has its result. `variants` begins with the chapter as written.
pub fn next_move(
    variants: &[Variant],
    open: &ValidDocument,
    run: &Run,
    target: &Variant,
) -> Option<MadeMove> {
    let (written, current) = (variants.first()?, variant_of(variants, open, run)?);
    let revision = |document| open.followed_by(document).ok().map(|revision| revision.with_result());
    let with_own_faults = current.with_own_faults(&open.document);
    for (edited, keeps_faults) in [(&open.document, true), (&with_own_faults, false)] {
        let moved = current.move_to(target, edited);
        let (Some(before), Some(after)) =
            (revision(current.move_to(written, edited).document), revision(moved.document))
        else {
            continue;
        };
        if written.has_kind_of_result(&simulate(&before.scenario))
            && is_shown_by(target, &after, &simulate(&after.scenario))
        {
            let lost = if keeps_faults { Lost::Values(moved.replaced) } else { Lost::Faults };
            return Some(MadeMove { document: after, lost });
        }
    }
    Some(MadeMove {
        document: ValidDocument::new(target.without_edits(&open.document)).ok()?,
        lost: Lost::All,
    })
}

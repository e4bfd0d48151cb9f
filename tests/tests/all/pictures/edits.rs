//! Edits on the timeline that must change only what the user means: keys on a fault, and drops in a chapter.

use document::Path;
use document::model::{Fault, FaultKind};
use editor::{
    ValidDocument, bring_back, has_only_written_fault, moved_end, replaced_fault, without_only_fault,
};
use explore::{CommonFault, FaultDrop, PickedFault};
use fencepost_tests::case;
use kernel::Span;
use scenario::{PAGE_CHAPTERS, simulate};

fn open(story: &str) -> ValidDocument {
    ValidDocument::new(case(story, None).document).unwrap()
}

/// Adds a fault to a process, at 2 s. Fails if the process cannot have it.
fn with_fault(open: &ValidDocument, fault: PickedFault, on: &str) -> Option<ValidDocument> {
    let sized = FaultDrop::new(&open.document, &simulate(&open.scenario), fault, on).ok()?;
    open.followed_by(sized.added(Span::from_secs(2)).ok()?.0.document).ok()
}

fn edited(open: &ValidDocument, edits: &[(Path, String)]) -> ValidDocument {
    let mut document = open.document.clone();
    for (path, value) in edits {
        document.set(path, value).unwrap();
    }
    open.followed_by(document).unwrap()
}

fn last_fault(revision: &ValidDocument) -> &Fault {
    revision.scenario.fault.last().unwrap()
}

#[test]
fn a_key_moves_the_end_of_each_kind_of_fault_by_its_step_or_not_at_all() {
    for kind in FaultKind::ALL {
        let on_any_process = |story: ValidDocument| {
            let members = simulate(&story.scenario).topology.members.clone();
            members.iter().find_map(|member| with_fault(&story, PickedFault::Kind(kind), &member.name))
        };
        let mut stories = scenario::stories().iter().map(|story| open(story.name));
        let added = stories.find_map(on_any_process).unwrap_or_else(|| panic!("no {kind:?}"));
        let (fault, run) = (last_fault(&added), simulate(&added.scenario));
        let length_after = |micros| {
            let edits = moved_end(&run, fault.id(), micros).ok()?;
            Some(last_fault(&edited(&added, &edits)).span()?.0)
        };
        let (longer, shorter, step) = (length_after(100_000), length_after(-100_000), Span::from_millis(100));
        match fault.span() {
            _ if kind.is_instant() => assert_eq!((longer, shorter), (None, None), "{kind:?}"),
            Some(length) => {
                assert_eq!(longer, Some(length.0 + step), "{kind:?}");
                assert_eq!(shorter, Some(length.0.saturating_sub(step).max(step.min(length.0))), "{kind:?}");
            }
            None => assert!(longer.is_none() && shorter.is_some(), "{kind:?}"),
        }
    }
}

#[test]
fn a_fault_that_outlasts_the_run_does_not_get_shorter_by_the_key_that_extends_it() {
    let long = edited(&open("double-charge"), &[(Path::parse("fault.pause.for"), "100s".to_owned())]);
    let edits = moved_end(&simulate(&long.scenario), "pause", 1_000_000).unwrap();
    assert_eq!(last_fault(&edited(&long, &edits)).span().unwrap().0, Span::from_secs(101));
}

#[test]
fn only_the_fault_of_a_chapter_is_replaced() {
    for chapter in PAGE_CHAPTERS.iter().filter(|chapter| chapter.replaces_fault) {
        let start = open(chapter.story);
        let written = &start.scenario.fault;
        let drop = |open: &ValidDocument, fault| {
            let replaces = has_only_written_fault(open, written);
            let target = if replaces { without_only_fault(open).unwrap() } else { open.clone() };
            with_fault(&target, PickedFault::Common(fault), "A").unwrap()
        };
        let enabled =
            |revision: &ValidDocument| revision.scenario.fault.iter().map(Fault::enabled).collect::<Vec<_>>();
        let first = drop(&start, CommonFault::Pause);
        assert_eq!(enabled(&first), [false, true]);
        let second = drop(&first, CommonFault::ClockSkew);
        assert_eq!(enabled(&second), [false, true, true]);

        let mut all = second.document.clone();
        bring_back(&mut all, replaced_fault(&second, written).unwrap()).unwrap();
        let all = second.followed_by(all).unwrap();
        assert_eq!(enabled(&all), [true; 3]);

        // The user's faults also stay while they are switched off.
        let off = |nth: usize| (Path::parse(&format!("fault.{nth}.enabled")), "false".to_owned());
        let switched_off = edited(&all, &[off(1), off(2)]);
        assert!(replaced_fault(&switched_off, written).is_none());
        assert_eq!(enabled(&drop(&switched_off, CommonFault::Pause)), [false, false, false, true]);
    }
}

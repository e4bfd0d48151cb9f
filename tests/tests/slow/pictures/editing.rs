//! Laws of the editor, for random sequences of inputs in the chapters.

use std::cell::Cell;
use std::rc::Rc;

use document::new_document::{LockChoice, System, Workload};
use document::{Document, Path};
use editor::{
    Aim, Editor, Effect, Evaluated, Grip, Input, Lane, LaneChange, Move, NewFault, ValidDocument,
    with_room_for_fault,
};
use explore::{CommonFault, PLAYGROUND, PickedFault};
use fencepost_tests::case;
use fencepost_tests::layouts::options_for;
use kernel::{FaultId, Rng, SimTime, Span};
use scenario::link::Link;
use scenario::{PAGE_CHAPTERS, Run, simulate};
use timeline::{BlockPart, FaultDrag, Frame, Layout, Scene, SkewDrag, Timing, TimingDrag, layout};

use crate::sampling::{rng, sample};

/// The editor, and a page that carries out its effects.
struct Page {
    editor: Editor,
    open: Evaluated,
    undo_steps: Vec<Rc<ValidDocument>>,
    selected: Option<String>,
    rejection: Option<String>,
    notice: Option<String>,
    /// Number of simulations for the latest input, and whether the first of them was complete.
    simulations: Cell<u32>,
    was_complete: Cell<bool>,
}

impl Page {
    fn new(document: Document) -> Self {
        let document = Rc::new(ValidDocument::new(document).unwrap());
        let run = Some(Rc::new(simulate(&document.scenario)));
        Self {
            editor: Editor::default(),
            open: Evaluated { document, run },
            undo_steps: Vec::new(),
            selected: None,
            rejection: None,
            notice: None,
            simulations: Cell::new(0),
            was_complete: Cell::new(false),
        }
    }

    fn of(story: &str) -> Self {
        Self::new(case(story, None).document)
    }

    fn send(&mut self, input: Input) {
        self.simulations.set(0);
        let counted = |document: &Rc<ValidDocument>| {
            let run = simulate(&document.scenario);
            if self.simulations.replace(self.simulations.get() + 1) == 0 {
                self.was_complete
                    .set(!explore::Continued::is_needed(&document.rewound().unwrap().scenario, &run));
            }
            Some(run)
        };
        for effect in self.editor.step(input, &counted) {
            match effect {
                Effect::Open(open) => self.open = open,
                Effect::AddUndoStep(before) => self.undo_steps.push(before.document),
                Effect::Select(id) => self.selected = Some(id),
                Effect::Reject(problems) => self.rejection = problems.map(|problems| problems.to_string()),
                Effect::Tell(sentence) => self.notice = Some(sentence),
                Effect::AwaitRest(_) => {}
            }
        }
    }

    fn begin(&mut self, grip: Grip, new_fault: Option<NewFault>) {
        self.send(Input::Begin { grip, open: self.open.clone(), new_fault: new_fault.map(Rc::new) });
    }

    fn run(&self) -> Rc<Run> {
        self.open.run.clone().expect("each effect has a run")
    }

    fn get(&self, path: &str) -> String {
        self.open.document.document.get(path).unwrap_or_default()
    }

    /// Returns the picture of the whole run, which no view exceeds.
    fn layout(&self) -> Layout {
        let run = self.run();
        let frame = Frame::all(&run);
        layout(&Scene::framed(&run, &frame), &options_for(&frame, (1_000.0, 600.0)))
    }

    fn lane(&self, name: &str) -> Lane {
        Lane::Of(self.run().topology.process(name).unwrap())
    }

    fn pick_up(&self, fault: CommonFault) -> Result<NewFault, String> {
        NewFault::new(
            &self.open.document,
            &self.run(),
            PickedFault::Common(fault),
            &Lane::all(&self.layout()),
        )
    }

    fn drop_fault(&mut self, fault: CommonFault, lane: Lane, start: Span) {
        let new_fault = self.pick_up(fault).unwrap();
        let aim = Aim { lane: new_fault.index_of(lane).unwrap(), start };
        self.begin(Grip::Pointer, Some(new_fault));
        self.send(Input::Move(Move::Aim(aim)));
        self.send(Input::Commit);
    }

    fn drag(&mut self, change: Move) {
        self.begin(Grip::Pointer, None);
        self.send(Input::Move(change));
        self.send(Input::Commit);
    }

    fn drag_to_lane(&mut self, fault: &str, from: &str, to: &str) {
        let lane = LaneChange { fault: fault.to_owned(), from: self.lane(from), to: vec![self.lane(to)] };
        self.drag(Move::Set { edits: Vec::new(), lane: Some(lane) });
    }
}

fn pick<T: Clone>(rng: &mut Rng, all: &[T]) -> T {
    all[rng.below(all.len() as u64) as usize].clone()
}

/// The thing in the hand.
#[derive(Clone, Copy, Debug)]
enum Held {
    NewFault { lanes: usize },
    Fault(FaultId, BlockPart),
    Lease,
}

/// Returns a move to a random instant of the `layout`, which shows the run from which the move goes on.
fn random_move(held: Held, run: &Run, layout: &Layout, rng: &mut Rng) -> Option<Move> {
    let start = Span::from_millis(rng.below(1 + layout.scale.to().as_micros() / 1_000));
    let (way_from, step) =
        (|at: SimTime| start.display_micros() - at.display_micros(), layout.scale.drag_step());
    Some(match held {
        Held::NewFault { .. } if rng.below(8) == 0 => Move::Miss(None),
        Held::NewFault { lanes } => Move::Aim(Aim { lane: rng.below(lanes as u64) as usize, start }),
        Held::Fault(fault, part) => {
            let drag = FaultDrag::of(run, fault, part).expect("each fault can be moved");
            let edge = if part == BlockPart::End { drag.until.unwrap_or(run.horizon()) } else { drag.from };
            let mut edits = drag.moved(way_from(edge), step);
            edits.extend(SkewDrag::of(run, fault).into_iter().flat_map(|skew| skew.stepped(1)));
            let from = Lane::at(layout, layout.block(fault).expect("no fault vanishes").main.centre())?;
            let lane = LaneChange { fault: drag.fault, from, to: vec![pick(rng, &Lane::all(layout))] };
            Move::Set { edits, lane: (rng.below(3) == 0).then_some(lane) }
        }
        Held::Lease => {
            let drag = TimingDrag::of(&run.scenario, Timing::Ttl, &run.scenario.worker[0].name)?;
            Move::set(drag.by(rng.below(4_000_000) as i64 - 1_000_000, step))
        }
    })
}

/// Begins a random gesture.
fn take_hold(page: &mut Page, grip: Grip, rng: &mut Rng) -> Held {
    let layout = page.layout();
    if rng.below(3) == 0
        && let Ok(new_fault) = page.pick_up(pick(rng, &CommonFault::ALL))
    {
        let lanes = new_fault.lanes.len();
        page.begin(grip, Some(new_fault));
        return Held::NewFault { lanes };
    }
    page.begin(grip, None);
    if layout.blocks.is_empty() || rng.below(5) == 0 {
        return Held::Lease;
    }
    let block = pick(rng, &layout.blocks);
    let parts = [BlockPart::Body, BlockPart::Start, BlockPart::End];
    Held::Fault(block.fault, if block.is_resizable { pick(rng, &parts) } else { BlockPart::Body })
}

/// Makes one random gesture, and checks each of its inputs.
fn check_gesture(page: &mut Page, rng: &mut Rng, name: &str) {
    let (before, steps) = (page.open.clone(), page.undo_steps.len());
    let (mut run, mut layout) = (page.run(), page.layout());
    let grip = pick(rng, &[Grip::Pointer, Grip::Keys]);
    let held = take_hold(page, grip, rng);
    for _ in 0..rng.below(4) {
        if grip == Grip::Keys {
            (run, layout) = (page.run(), page.layout());
        }
        let Some(change) = random_move(held, &run, &layout, rng) else { continue };
        let name = format!("{name}, {change:?}");
        let is_aim = matches!(change, Move::Aim(_));
        page.send(Input::Move(change));
        let hand = page.editor.hand().unwrap();
        if !matches!(held, Held::Lease) {
            assert_eq!(page.rejection, None, "{name}");
        }
        assert!(!is_aim || hand.latest.is_some(), "{name}: {:?}", hand.refusal);
        assert!(page.simulations.get() <= if page.was_complete.get() { 1 } else { 2 }, "{name}");
        if hand.is_dragging() && rng.below(2) == 0 {
            page.send(Input::Rest);
            assert_eq!(page.simulations.get(), 0, "{name}");
        }
        assert_eq!(page.undo_steps.len(), steps, "{name}");
    }
    let latest = page.editor.hand().unwrap().latest.clone();
    let is_cancelled = rng.below(3) == 0;
    page.send(if is_cancelled { Input::Cancel } else { Input::Commit });
    assert!(page.editor.hand().is_none() && page.simulations.get() == 0, "{name}");
    match latest.filter(|latest| !is_cancelled && latest.document.document != before.document.document) {
        Some(latest) => {
            assert!(Rc::ptr_eq(&page.run(), latest.run.as_ref().unwrap()), "{name}");
            assert_eq!(page.undo_steps.len(), steps + 1, "{name}");
            assert!(Rc::ptr_eq(&page.undo_steps[steps], &before.document), "{name}");
        }
        None => {
            assert!(Rc::ptr_eq(&page.open.document, &before.document), "{name}");
            assert!(Rc::ptr_eq(&page.run(), before.run.as_ref().unwrap()), "{name}");
            assert_eq!(page.undo_steps.len(), steps, "{name}");
        }
    }
    assert!(!is_cancelled || page.rejection.is_none(), "{name}");
    page.rejection = None;
}

#[test]
fn random_gestures_keep_the_laws() {
    const GESTURES: usize = 6;
    for story in PAGE_CHAPTERS.iter().map(|chapter| chapter.story).chain([PLAYGROUND]) {
        let original = case(story, None).document;
        for seed in 0..sample(6, 200) {
            let (mut page, mut rng) = (Page::new(original.clone()), rng(seed));
            for nth in 0..GESTURES {
                let name = format!("{story}, seed {seed}, gesture {nth}");
                check_gesture(&mut page, &mut rng, &name);
                let link = Link::to(story, None, &original, &page.open.document.document).fragment();
                let linked = simulate(&Link::parse(&link).unwrap().document().unwrap().scenario().unwrap());
                assert_eq!(linked.digest(), page.run().digest(), "{name}: {link}");
                assert_eq!(
                    page.open.document.written_duration(),
                    original.get("duration").unwrap(),
                    "{name}"
                );
            }
        }
    }
}

#[test]
fn the_continued_part_of_a_run_takes_faults_and_is_given_back() {
    let mut page = Page::of("clock-skew");
    page.drop_fault(CommonFault::Pause, page.lane("W1"), Span::from_secs(3));
    assert!(page.run().horizon() > SimTime::from_secs(15));

    page.drop_fault(CommonFault::Pause, page.lane("W2"), Span::from_secs(15));
    let late = page.selected.clone().unwrap();
    assert_eq!(page.get(&format!("fault.{late}.at")), "15s");
    page.drag(Move::set(vec![(Path::parse("fault.jump.at"), "16s".to_owned())]));
    assert_eq!((page.get("fault.jump.at").as_str(), page.rejection.as_deref()), ("16s", None));

    let mut typed = page.open.document.document.clone();
    for fault in ["w1-pause", &late] {
        typed.remove_fault(fault).unwrap();
    }
    typed.set("fault.jump.at", "2s").unwrap();
    let typed = page.open.document.followed_by(typed).unwrap().with_result();
    assert_eq!(typed.document.get("duration").unwrap(), "12s");
}

#[test]
fn a_fault_changes_its_lane_or_the_lane_says_why_not() {
    let mut page = Page::of("double-charge");
    page.drag_to_lane("pause", "A", "B");
    assert_eq!((page.get("fault.pause.on").as_str(), page.notice.as_deref()), ("B", None));

    page.drop_fault(CommonFault::Partition, page.lane("A"), Span::from_secs(2));
    page.drag_to_lane("a-partition", "A", "B");
    assert_eq!([page.get("fault.a-partition.from"), page.get("fault.a-partition.to")], ["B", "lock"]);

    page.drop_fault(CommonFault::Failover, Lane::LockService, Span::from_secs(2));
    let steps = page.undo_steps.len();
    page.drag_to_lane("failover", "n1", "A");
    assert!(page.notice.is_some());
    assert_eq!(page.undo_steps.len(), steps);
}

#[test]
fn keys_pass_over_a_lane_that_refuses() {
    let mut document = case("double-charge", None).document;
    document
        .add_fault(document::model::FaultKind::Terminate, "B", "3s".parse().unwrap(), "1s".parse().unwrap())
        .unwrap();
    let mut page = Page::new(document);
    page.begin(Grip::Keys, None);
    let to = vec![page.lane("n1"), page.lane("A")];
    let lane = LaneChange { fault: "b-terminate".to_owned(), from: page.lane("B"), to };
    page.send(Input::Move(Move::Set { edits: Vec::new(), lane: Some(lane) }));
    page.send(Input::Rest);
    assert_eq!((page.get("fault.b-terminate.on").as_str(), page.undo_steps.len()), ("A", 1));
}

#[test]
fn a_fault_that_hits_nothing_is_an_outline_that_can_be_moved() {
    let never = "{ after = \"W1 acquires\", nth = 9 }";
    for at in ["3s", never] {
        let mut page = Page::of("failover");
        page.drop_fault(CommonFault::Failover, Lane::LockService, Span::from_secs(3));
        let id = page.selected.clone().unwrap();
        page.drag(Move::set(vec![(Path::parse(&format!("fault.{id}.at")), at.to_owned())]));
        assert_eq!(page.rejection, None);
        let (fault, run) = (FaultId(1), page.run());
        assert!(
            !run.facts.blocks.iter().any(|block| block.fault == fault && block.until != Some(block.from))
        );
        assert!(page.layout().block(fault).is_some_and(|outline| outline.main.w > 24.0), "{at}");

        let drag = FaultDrag::of(&run, fault, BlockPart::Body).unwrap();
        page.drag(Move::set(drag.moved_to(SimTime::from_millis(100))));
        assert_eq!(page.get(&format!("fault.{id}.at")), "0.1s");
    }
}

#[test]
fn a_new_scenario_opens_with_room_for_a_pause_and_its_result() {
    let (mut checked, mut too_short) = (0, Vec::new());
    for &workload in Workload::ALL {
        for lock in LockChoice::all().iter().filter(|lock| lock.fits(workload)) {
            let mut system = System::new(workload);
            system.lock = lock;
            let Ok(document) = system.document() else { continue };
            let mut page = Page::new(document);
            let run = page.run();
            let view = with_room_for_fault(&page.open.document, &run, Frame::of(&run.focus).view);
            // Such a scenario opens on what it already has to show.
            if !run.topology.faults.is_empty() || run.assessment.is_unsafe {
                continue;
            }
            let Some(hold) = run.facts.beliefs.first() else { continue };
            checked += 1;
            let start = hold.from.since(SimTime::ZERO) + view.to.since(view.from).scaled(1, 20);
            page.drop_fault(CommonFault::Pause, Lane::Of(hold.worker), start);
            let damage =
                page.run().facts.writes.iter().find(|write| write.does_damage()).map(|write| write.at);
            // A lock that never expires needs a longer run than the written one.
            if view.to < run.horizon() && damage.is_some_and(|at| at > view.to) {
                too_short.push(format!("{workload:?}, {}: {damage:?} after {:?}", lock.name, view.to));
            }
        }
    }
    assert_eq!(too_short, [""; 0]);
    assert!(checked > 50, "{checked}");
}

//! The schedule of a playback by steps.

use document::Document;
use fencepost_tests::{case, cases, played};
use kernel::{SimTime, Span};
use scenario::facts::ServerRole;
use scenario::system::{self, SystemView};
use scenario::{FIRST_STORY, Run, StepSubject, simulate};
use timeline::paint::{self, Accent, Curtain, Pen, Text, Tint};
use timeline::schedule::{Caption, Moment, Schedule, shown_until};
use timeline::{Flight, FlightPath, Frame, MarkSource, Options, Point, Rect, Scene, layout};

const FRAME: Span = Span::from_millis(20);

fn moments(schedule: &Schedule) -> Vec<Moment> {
    (0..).map_while(|frame| schedule.moment(FRAME.times(frame))).collect()
}

fn time_of(moments: &[Moment], counts: impl Fn(&Moment) -> bool) -> Span {
    FRAME.times(moments.iter().filter(|moment| counts(moment)).count() as u64)
}

#[test]
fn every_story_shows_each_step_long_enough_to_read_it() {
    for case in cases() {
        let (name, run) = (case.name(), case.run().explained());
        let all = moments(&Schedule::of(&run));
        assert!(all.is_sorted_by_key(|moment| (moment.at, moment.reached)), "{name}");
        assert_eq!(all.first().map(|moment| moment.at), Some(run.focus.from), "{name}");
        for (index, step) in run.focus.steps.iter().enumerate() {
            let first = all.iter().find(|moment| moment.reached > index).expect(&name);
            assert_eq!((first.at, first.reached), (step.at, index + 1), "{name}");
            // 300 words a minute.
            let needed = Span::from_millis(200).times(document::text::words(&step.text).len() as u64);
            assert!(time_of(&all, |moment| moment.reached == index + 1) >= needed, "{name}: {}", step.text);
        }
        assert!(FRAME.times(all.len() as u64) < Span::from_secs(50), "{name}");
    }
}

/// Returns true if the picture has the mark of a write after this many steps.
fn shows_write(run: &Run, reached: usize, write: usize) -> bool {
    let frame = Frame::of(&run.focus);
    let scene = Scene { until: shown_until(&run.focus.steps, reached), ..Scene::framed(run, &frame) };
    let layout = layout(&scene, &Options { view: Some(frame.view), ..Options::for_width(930.0) });
    assert_eq!(
        FlightPath::of(run, &layout, write).is_some(),
        layout.marks.iter().any(|mark| mark.source == MarkSource::Write(write))
    );
    FlightPath::of(run, &layout, write).is_some()
}

#[test]
fn the_clock_holds_while_a_deciding_write_travels() {
    for (story, variant) in [(FIRST_STORY.name, None), (FIRST_STORY.name, Some("fenced")), ("billing", None)]
    {
        let run = played(story, variant, &[]).explained();
        let (last, all) = (run.focus.steps.len() - 1, moments(&Schedule::of(&run)));
        let StepSubject::Write(write) = run.focus.steps[last].subject else { panic!("{story}") };
        let is_flying = |moment: &Moment| moment.flight.is_some_and(|flight| flight.write == write);
        assert!(
            all.iter()
                .filter(|moment| is_flying(moment))
                .all(|moment| moment.at == run.facts.writes[write].at)
        );
        assert!(time_of(&all, |moment| is_flying(moment) && moment.reached == last) >= Span::from_secs(1));
        assert_eq!(
            [last, last + 1].map(|reached| shows_write(&run, reached, write)),
            [false, true],
            "{story}"
        );
    }
}

#[test]
fn idle_time_does_not_lengthen_the_playback() {
    let length = |pause| {
        let run = played(FIRST_STORY.name, None, &[("fault.gc.for", pause), ("duration", "2h")]).explained();
        Schedule::of(&run).length()
    };
    assert!(length("1h") < length("15s") + Span::from_secs(3));
}

#[test]
fn a_part_of_the_run_has_only_its_steps() {
    let run = played(FIRST_STORY.name, None, &[]).explained();
    let all = moments(&Schedule::between(&run, SimTime::from_secs(5), SimTime::from_secs(13)));
    let mut reached: Vec<usize> = all.iter().map(|moment| moment.reached).collect();
    reached.dedup();
    assert_eq!((all[0].at, reached), (SimTime::from_secs(5), vec![1, 2, 3]));
    assert_eq!(Schedule::between(&run, SimTime::from_secs(17), SimTime::NEVER).moment(Span::ZERO), None);
    let late_focus = played(FIRST_STORY.name, None, &[("focus", "{ from = '11s', to = '20s' }")]).explained();
    assert!(Schedule::of(&late_focus).way_to(0).is_some());
}

/// Its captions are written for these steps.
#[test]
fn the_introduction_moves_at_once_and_ends_within_15_seconds() {
    use StepSubject::{Fault, Lease, Write};
    let run = played(FIRST_STORY.name, None, &[]).explained();
    let subjects: Vec<_> = run.focus.steps.iter().map(|step| step.subject).collect();
    assert!(matches!(subjects[..], [Fault(_), Lease(_), Write(_), Write(_)]), "{subjects:?}");
    let schedule = Schedule::introduction(&run);
    let all = moments(&schedule);
    assert!(all[1].at > all[0].at);
    assert_eq!(schedule.caption_at(Span::ZERO), schedule.caption(0));
    assert!(schedule.length() < Span::from_secs(15), "{:?}", schedule.length());
}

/// Returns each moment of a schedule with its caption.
fn captioned(schedule: &Schedule) -> Vec<(Moment, &Caption)> {
    let at = |frame| schedule.moment(FRAME.times(frame)).zip(schedule.caption_at(FRAME.times(frame)));
    (0..).map_while(at).collect()
}

#[test]
fn a_write_travels_under_its_own_caption() {
    let first = played(FIRST_STORY.name, None, &[]).explained();
    let stories = cases().into_iter().map(|case| case.run().explained()).map(|run| (Schedule::of(&run), run));
    for (schedule, run) in stories.chain([(Schedule::introduction(&first), first)]) {
        let all = captioned(&schedule);
        for (before, (moment, caption)) in all.iter().zip(&all[1..]) {
            let Some(flight) =
                moment.flight.filter(|flight| before.0.flight.is_none_or(|last| last.write != flight.write))
            else {
                continue;
            };
            let worker = run.name(run.facts.writes[flight.write].worker);
            assert!(caption.sentence.starts_with(worker), "{}: {caption:?}", run.scenario.title);
            assert_eq!(before.1, *caption, "{}: it comes before the flight", run.scenario.title);
        }
    }
}

/// Returns the picture "Now" at each stop of a failover that is dropped into a story.
fn stages(story: &str, at: &str) -> Vec<SystemView> {
    let mut document = case(story, None).document;
    let fault = format!("{{ id = 'failover', kind = 'failover', at = '{at}', for = '10s' }}");
    let added = Document::parse(&format!("fault = {fault}")).expect("valid TOML");
    document.add("fault", added.at("fault").expect("a fault").clone()).expect("a list of faults");
    let run = simulate(&document.scenario().expect("a valid scenario")).explained();
    let schedule = Schedule::with_failovers(&run, Schedule::beginning(&run), SimTime::NEVER);
    let all = moments(&schedule);
    assert!(all.is_sorted_by_key(|moment| (moment.at, moment.reached, moment.passed)));
    assert_eq!(all.last().map(|moment| moment.reached), Some(run.focus.steps.len()));
    let mut shown = Vec::new();
    for (stop, at) in schedule.instants().into_iter().enumerate() {
        let (leaves, rests) = schedule.way_to_stop(stop).expect("the stop exists");
        let is_step = (0..run.focus.steps.len()).any(|step| schedule.way_to(step) == Some((leaves, rests)));
        if !is_step {
            assert!(schedule.moment(leaves).is_some_and(|moment| moment.shows_servers));
            assert!(rests.saturating_sub(leaves) >= Span::from_millis(1_500), "slowly enough to follow");
            shown.push(system::view(&run, at, false));
        }
    }
    shown
}

fn leaders(view: &SystemView) -> usize {
    let leads = |role| matches!(role, Some(ServerRole::Leader { .. } | ServerRole::Primary));
    view.servers.iter().filter(|server| leads(server.role)).count()
}

#[test]
fn an_election_stops_at_the_timeout_the_request_the_vote_and_the_new_leader() {
    let [_copy, _majority, _grant, timeout, request, vote, elected] = &stages(FIRST_STORY.name, "4300ms")[..]
    else {
        panic!("three stages of the commit, and four of the election")
    };
    let carries = |view: &SystemView, name: &str| view.messages.iter().any(|message| message.name == name);
    assert!(timeout.servers.iter().any(|server| server.election_timer.is_some_and(|left| left < 0.001)));
    assert!(carries(request, "vote?") && carries(vote, "vote: yes"));
    assert_eq!([timeout, request, vote, elected].map(leaders), [0, 0, 0, 1]);
}

#[test]
fn a_promotion_stops_at_the_timeout_and_the_new_primary() {
    assert_eq!(stages("playground", "1s").iter().map(leaders).collect::<Vec<_>>(), [0, 1]);
}

#[test]
fn the_deciding_write_is_the_stale_one() {
    for variant in [None, Some("fenced")] {
        let run = played(FIRST_STORY.name, variant, &[]).explained();
        let flight = Flight::of_deciding_write(&run, Span::ZERO).expect("W1 writes late");
        assert_eq!(run.name(run.facts.writes[flight.write].worker), "W1");
        assert_eq!(Flight::of_deciding_write(&run, Span::from_secs(2)), None);
    }
}

/// A pen that keeps only the texts.
#[derive(Default)]
struct Texts(Vec<String>);

impl Pen for Texts {
    fn set_alpha(&mut self, _: f64) {}
    fn set_dashes(&mut self, _: Option<(f64, f64)>) {}
    fn fill(&mut self, _: &Rect, _: Tint) {}
    fn fill_round(&mut self, _: &Rect, _: f64, _: Tint) {}
    fn stroke_round(&mut self, _: &Rect, _: f64, _: f64, _: Tint) {}
    fn disc(&mut self, _: Point, _: f64, _: Tint) {}
    fn ring(&mut self, _: Point, _: f64, _: f64, _: Tint) {}
    fn line(&mut self, _: &[Point], _: f64, _: Tint) {}
    fn lines(&mut self, _: &[(Point, Point)], _: f64, _: Tint) {}
    fn shape(&mut self, _: &[Point], _: Tint) {}
    fn hatch(&mut self, _: &Rect, _: f64, _: f64, _: Tint) {}
    fn text(&mut self, text: &Text<'_>) {
        self.0.push(text.text.to_owned());
    }
}

#[test]
fn a_curtain_cuts_no_label() {
    let run = played(FIRST_STORY.name, None, &[]).explained();
    let frame = Frame::of(&run.focus);
    let layout = layout(
        &Scene::framed(&run, &frame),
        &Options { view: Some(frame.view), ..Options::for_width(930.0) },
    );
    let is_drawn = |text: &String, x: f64| {
        let mut pen = Texts::default();
        paint::words(
            &mut pen,
            &layout,
            &Accent { curtain: Some(Curtain { x, opacity: 1.0 }), ..Accent::default() },
        );
        pen.0.iter().filter(|drawn| *drawn == text).count()
    };
    assert!(layout.labels.len() > 5);
    for label in &layout.labels {
        let right = label.area(layout.options.type_scale).right();
        assert!(is_drawn(&label.text, right - 1.0) < is_drawn(&label.text, right + 5.0), "{}", label.text);
    }
}

//! The page on one screen, and the first tasks of a new user by mouse, touch and keyboard.

use std::cell::Cell;

use fantoccini::key::Key;
use fencepost_tests::cases;
use fencepost_tests::sweeps;
use scenario::link::Link;

use crate::accessibility::findings;
use crate::appearance::wait_two_frames;
use crate::driver::{journey, on_link};
use crate::input::Pointer;
use crate::page::Page;

/// Pixels by which the skew of the first story is dragged up.
pub(crate) const SKEW_DRAG: f64 = 64.0;

/// Returns the controls that are visible. A name in a lane, and an event or a step in its list, are texts. The chapters
/// and the variants open other runs, and do not count.
const CONTROLS: &str =
    "return [...document.querySelectorAll('button, select, input, summary, a[href], [role=slider]')]
    .filter(e => e.checkVisibility({ visibilityProperty: true }) && !e.matches('.visually-hidden, .length, #steps button'))
    .filter(e => !e.matches('.place, #variants button'))
    .map(e => e.id || e.dataset.fault || e.textContent)";

#[test]
fn every_story_and_variant_has_its_native_result_and_fits_one_screen() {
    on_link("one-screen", "", async |page| {
        page.resize(1366, 768).await;
        wait_two_frames(&page).await;
        let controls = page.strings(CONTROLS, vec![]).await;
        assert!(controls.len() <= 30, "{} controls: {controls:?}", controls.len());
        let scrolled =
            "const box = document.querySelector('.timelines'); return box.scrollHeight - box.clientHeight";
        assert_eq!(page.number(scrolled).await, 0.0, "the timeline needs no scrollbar");
        for case in sweeps::part_of(cases()) {
            let link =
                Link { story: Some(case.story.to_owned()), variant: case.variant.clone(), ..Link::default() };
            page.enter(&format!("#{}", link.fragment())).await;
            page.shows_run(&case.name(), &case.run()).await;
            page.screenshot(&format!("story-{}", case.name().replace('/', "-"))).await;
            let overflow = "const root = document.scrollingElement;
                return Math.max(root.scrollHeight - innerHeight, root.scrollWidth - innerWidth)";
            assert_eq!(page.number(overflow).await, 0.0, "{}", case.name());
        }
    });
}

journey! {
    the_screen_follows_the_window_edits_and_links:
    the_timeline_grows_with_the_window,
    an_edited_story_has_no_conclusion,
    a_skew_that_changes_nothing_says_why_and_offers_a_change,
    every_tab_of_a_link_opens_its_content,
}

async fn the_timeline_grows_with_the_window(page: &Page) {
    page.click("#detail").await;
    let small = page.seen(".stage").await;
    page.resize(1920, 1200).await;
    let has_grown = async || {
        let large = page.seen(".stage").await;
        large.w > small.w + 200.0 && large.h > small.h + 100.0
    };
    page.wait_for("a larger timeline", &true, has_grown).await;
}

/// Every value of `tab=` that a release wrote into links.
async fn every_tab_of_a_link_opens_its_content(page: &Page) {
    for (tab, content) in [
        ("state", "#state .card"),
        ("why", "#why .chain"),
        ("now", "#now-sentence"),
        ("steps", "#steps li"),
        ("tries", "#tries .tries"),
        ("charts", "#chart-leases"),
        ("curves", "#curves-search"),
        ("setup", "#setup .form"),
        ("words", "#document"),
        ("code", "#code pre"),
        ("lesson", "#lesson-say"),
    ] {
        page.enter(&format!("#v=1&story=billing&tab={tab}")).await;
        page.shown(tab, &format!("return document.querySelector('{content}')?.checkVisibility() === true"))
            .await;
    }
}

async fn an_edited_story_has_no_conclusion(page: &Page) {
    assert_ne!(page.text(".takeaway").await, "");
    page.keys("[data-fault='a-pause']", &Key::Right).await;
    page.wait_for("the conclusion", &String::new(), async || page.text(".takeaway").await).await;
    assert!(page.text("#story b").await.starts_with("Edited: "));
}

async fn a_skew_that_changes_nothing_says_why_and_offers_a_change(page: &Page) {
    page.enter("#v=1&story=billing&at=2s").await;
    page.click("#all-faults summary").await;
    page.choose("#add-whom", "A").await;
    page.click("[data-kind='clock-jump']").await;
    page.element("#selected #skew-offer").await;
    let note = page.text("#fault-answer").await;
    assert!(note.contains("A measures leases on the monotonic clock"), "{note}");
    assert_eq!(findings(page).await, [""; 0]);
    let events = async || page.with_events(async || page.texts("#events tbody tr").await).await;
    let before = events().await;
    page.click("#skew-offer").await;
    page.wait_for("another run", &true, async || events().await != before).await;
    assert_eq!(page.texts("#skew-offer").await, [""; 0]);
}

/// A new user with one way of input, who counts actions.
struct User {
    page: Page,
    /// `None`: the keyboard.
    pointer: Option<Pointer>,
    actions: Cell<u32>,
}

impl User {
    async fn press(&self, css: &str) {
        self.actions.update(|actions| actions + 1);
        self.page
            .shown(css, &format!("return document.querySelector(\"{css}\")?.checkVisibility() === true"))
            .await;
        wait_two_frames(&self.page).await;
        match self.pointer {
            Some(pointer) => {
                self.page.press(pointer, self.page.place(css).await.middle()).await;
                self.page.release(pointer).await;
            }
            None if css.starts_with("[data-fault") => self.page.keys(css, &Key::Shift).await,
            None if css.starts_with("[data-add") => {
                // One press picks the fault up, and another adds it.
                self.actions.update(|actions| actions + 1);
                self.page.keys(css, &Key::Enter.repeat(2)).await;
            }
            None => self.page.keys(css, &Key::Enter).await,
        }
    }

    async fn drag_skew_up(&self) {
        self.actions.update(|actions| actions + 1);
        self.page.element(".fault.skew").await;
        wait_two_frames(&self.page).await;
        let from = self.page.place(".fault.skew").await.middle();
        let Some(pointer) = self.pointer else {
            return self.page.keys(".fault.skew", &format!("{}{}", Key::Shift, Key::Up)).await;
        };
        self.page.press(pointer, from).await;
        self.page.move_pointer(pointer, from, (from.0, from.1 - SKEW_DRAG), 8).await;
        // The verdict follows during the drag.
        self.page.says_part("stale write was accepted").await;
        self.page.release(pointer).await;
    }
}

/// Runs a task from the first story: by mouse and keyboard on a laptop, and by touch on a phone.
fn within(most: u32, name: &'static str, task: impl AsyncFn(&User) + 'static) {
    on_link(name, "", async move |page| {
        for (pointer, (width, height)) in
            [(Some(Pointer::Mouse), (1366, 768)), (None, (1366, 768)), (Some(Pointer::Finger), (390, 844))]
        {
            page.start_over().await;
            page.resize(width, height).await;
            page.enter(&format!("#v=1&story={}", scenario::FIRST_STORY.name)).await;
            let user = User { page: page.clone(), pointer, actions: Cell::new(0) };
            task(&user).await;
            assert!(user.actions.get() <= most, "{} actions with {pointer:?}", user.actions.get());
        }
    });
}

#[test]
fn a_dragged_skew_causes_a_stale_write() {
    within(5, "first-skew", async |user| {
        user.press("[data-fault='gc']").await;
        user.press("#remove-fault").await;
        user.press("[data-add='clock-skew']").await;
        user.page.says_part("W2 lost the lock at 3 s.").await;
        user.drag_skew_up().await;
        user.page.says_part("stale write was accepted").await;
    });
}

#[test]
fn a_failover_leads_to_its_deciding_vote() {
    within(4, "first-failover", async |user| {
        user.press("[data-add='failover']").await;
        user.press("#show-vote").await;
        user.page.element("#now-sentence").await;
        let is_in_view = "const said = document.querySelector('#now-sentence'), { top, bottom } = said.getBoundingClientRect();
            return said.textContent.includes('vote') && top >= 0 && bottom <= innerHeight";
        user.page.shown("the vote", is_in_view).await;
    });
}

#[test]
fn redis_breaks_and_is_fixed() {
    within(5, "first-redis", async |user| {
        user.press("#story").await;
        user.press(".story-card[data-story='redis'] [data-do='open']").await;
        user.page.element("#verdict.bad").await;
        user.press("#find-fixes").await;
        user.press(crate::fixes::FIRST_REMEDY).await;
        user.press(crate::fixes::APPLY).await;
        user.page.element("#verdict.good").await;
    });
}

//! People who use the page for the first time, each with a goal. The tests count their actions: a click, a
//! choice, a drag, or a text with Enter.

use std::cell::Cell;

use fantoccini::key::Key;
use fencepost_tests::run_text;

use crate::driver::{dist, in_browser};
use crate::importing::{LOG, paste};
use crate::input::Pointer;
use crate::page::{Page, SENTENCE};
use crate::site::Site;

struct Visitor {
    page: Page,
    actions: Cell<u32>,
}

impl Visitor {
    fn acts(&self) {
        self.actions.set(self.actions.get() + 1);
    }

    async fn click(&self, css: &str) {
        self.acts();
        self.page.click(css).await;
    }

    async fn choose(&self, css: &str, value: &str) {
        self.acts();
        self.page.choose(css, value).await;
    }

    /// Clicks a text, types another one and presses Enter. The click selects the name of a lane.
    async fn rename(&self, css: &str, name: &str) {
        self.click(css).await;
        self.acts();
        if !css.starts_with(".caption") {
            self.page.keys(css, &format!("{}a", Key::Control)).await;
        }
        self.page.keys(css, &format!("{name}{}", Key::Enter)).await;
    }

    async fn verdict(&self) -> String {
        self.page.text(SENTENCE).await
    }

    async fn verdict_class(&self, class: &str) {
        let script = format!("return document.querySelector('#verdict').classList.contains('{class}')");
        self.page.shown(&format!("a verdict that is {class}"), &script).await;
    }

    fn needs_at_most(&self, most: u32) {
        assert!(self.actions.get() <= most, "{} actions, at most {most} are expected", self.actions.get());
    }
}

/// Opens the page as on the first visit.
fn first_visit<Done: Future<Output = ()> + 'static>(
    name: &'static str,
    then: impl FnOnce(Visitor) -> Done + 'static,
) {
    in_browser(name, Site::of(dist()), async move |page| {
        page.open("").await;
        then(Visitor { page, actions: Cell::new(0) }).await;
    });
}

/// An SRE rebuilds a Kubernetes incident with the names of the own system, and links it.
#[test]
fn an_sre_rebuilds_a_kubernetes_incident_and_links_it() {
    first_visit("first-kubernetes", async |visitor| {
        visitor.click("#new-open").await;
        visitor.choose("#new-workload", "2").await;
        visitor.choose("#new-incident", "0").await;
        visitor.acts();
        visitor.page.keys("#new-store-name", "invoices").await;
        visitor.click("#new-create").await;
        visitor.verdict_class("bad").await;
        visitor.click("#tab-tune").await;
        assert_eq!(visitor.page.attrs("[data-duration]", "data-duration").await.len(), 3);
        for (nth, name) in [(2, "billing-7f9c"), (3, "billing-b4d1")] {
            visitor.rename(&format!(".caption:nth-child({nth}) .editable"), name).await;
            visitor
                .page
                .wait_for("the name", &name.to_owned(), async || {
                    visitor.page.texts(".caption b").await[nth - 1].clone()
                })
                .await;
        }
        visitor.click("#tab-why").await;
        visitor.rename(".about h2 .editable", "Two controllers in production").await;
        let copy = "window.taken = ''; navigator.clipboard.writeText = text => (window.taken = text, Promise.resolve())";
        visitor.page.run(copy, vec![]).await;
        visitor.click("#export summary").await;
        visitor.click("#copy-link").await;
        visitor.page.shown("the link", "return window.taken !== ''").await;
        visitor.needs_at_most(15);

        // The receiver sees the same incident under its title.
        let verdict = visitor.verdict().await;
        let link = visitor.page.run("return window.taken", vec![]).await;
        let link = link.as_str().and_then(|link| link.split_once('#')).expect("a link").1.to_owned();
        visitor.page.open(&format!("#{link}")).await;
        assert_eq!(visitor.verdict().await, verdict);
        assert!(visitor.page.client.title().await.unwrap().starts_with("Two controllers in production"));
        let document =
            scenario::link::Link::parse(&link).and_then(|link| link.document()).expect("a valid link");
        let run = run_text(&document.to_toml());
        assert!(run.headline.because.contains("billing-7f9c was paused"), "{}", run.headline.because);
    });
}

/// A teacher starts the first lesson and gets a question before the answer.
#[test]
fn a_teacher_finds_a_question_in_the_first_lesson() {
    first_visit("first-lesson", async |visitor| {
        visitor.click("#learn-open").await;
        visitor.click("#course button").await;
        visitor.click("#lesson-on").await;
        visitor.click("#lesson-on").await;
        assert_eq!(visitor.verdict().await, "What happens next?");
        assert!(visitor.page.texts(".lesson-option").await.len() >= 2);
        visitor.needs_at_most(4);
    });
}

/// An engineer finds Tune in the menu of a chapter, and changes the lease.
#[test]
fn an_engineer_tries_another_lease() {
    first_visit("first-lease", async |visitor| {
        visitor.click("#more summary").await;
        visitor.click("#open-tune").await;
        visitor.click("[data-duration='lock.ttl']").await;
        visitor.acts();
        visitor.page.keys("[data-duration='lock.ttl']", &format!("{}a", Key::Control)).await;
        visitor.page.keys("[data-duration='lock.ttl']", &format!("20s{}", Key::Enter)).await;
        visitor.verdict_class("plain").await;
        visitor.needs_at_most(4);
    });
}

/// An SRE pastes a controller's log, asks to survive an outage of 30 s, and copies the flags.
#[test]
fn an_sre_gets_flags_from_a_log() {
    first_visit("first-log", async |visitor| {
        let page = &visitor.page;
        page.run("navigator.clipboard.writeText = async text => { window.taken = text }", vec![]).await;
        visitor.acts();
        paste(page, "body", LOG).await;
        page.shown("the answer", "return document.querySelector('#import-tune')?.checkVisibility() === true")
            .await;
        visitor.click("#import-tune").await;
        visitor.acts();
        page.fill("#goal-survive", "30").await;
        visitor.click("[data-copy-settings='flags']").await;
        page.shown("the flags", "return window.taken?.startsWith('--leader-elect-lease-duration=')").await;
        assert!(page.text(".offers li").await.contains("To survive an outage of 30 s"));
        visitor.needs_at_most(5);
        page.click(".offers [data-do='apply']").await;
        let applied =
            "return window.taken.includes('duration=' + document.querySelector('[data-duration]').value)";
        page.shown("the proposed lease", applied).await;
    });
}

/// Somebody with a phone drags the pause with a finger.
#[test]
fn a_finger_moves_the_pause_on_a_phone() {
    first_visit("first-phone", async |visitor| {
        visitor.page.resize(390, 844).await;
        visitor.verdict_class("bad").await;
        let pause = visitor.page.place("[data-fault='pause']").await;
        visitor.acts();
        let (x, y) = pause.middle();
        visitor.page.press(Pointer::Finger, (x, y)).await;
        visitor.page.move_pointer(Pointer::Finger, (x, y), (x + pause.w / 3.0, y), 8).await;
        visitor.page.release(Pointer::Finger).await;
        visitor.page.says_part("2 customers").await;
        visitor.needs_at_most(1);
    });
}

/// Somebody without a mouse reads a definition, turns the fence on, and plays the run.
#[test]
fn the_keyboard_is_enough() {
    first_visit("first-keyboard", async |visitor| {
        visitor.page.keys("#more summary", &Key::Enter).await;
        visitor.page.keys("#open-legend", &Key::Enter).await;
        let definitions = visitor.page.text("#legend dl").await;
        assert!(definitions.contains("A write is stale"), "{definitions}");
        visitor.acts();
        visitor.page.keys("#fence-switch", " ").await;
        visitor.verdict_class("good").await;
        visitor.acts();
        visitor.page.run("document.activeElement.blur()", vec![]).await;
        visitor.page.keys("body", " ").await;
        // The playback starts shortly before the write that the fence rejects, and tells what happens.
        visitor
            .page
            .shown("the playback", "return document.querySelector('#playhead').ariaValueNow < 17500")
            .await;
        let run = fencepost_tests::played("double-charge", Some("fenced"), &[]).explained();
        let last = timeline::schedule::Schedule::between(&run, run.focus.steps[3].at, kernel::SimTime::NEVER);
        visitor.page.says(&last.caption_at(kernel::Span::ZERO).expect("an announcement").sentence).await;
        visitor.needs_at_most(2);
    });
}

/// A page that is served over plain HTTP has no `navigator.clipboard`, and Safari 16 and 17 copy only with a selection.
#[test]
fn a_visitor_copies_a_link_over_plain_http() {
    first_visit("first-plain-http", async |visitor| {
        let page = &visitor.page;
        let without_clipboard = "delete Navigator.prototype.clipboard;
            const execute = document.execCommand.bind(document);
            document.execCommand = command => String(getSelection()) !== '' && execute(command);
            addEventListener('copy', event => window.taken = event.clipboardData.getData('text/plain'))";
        page.run(without_clipboard, vec![]).await;
        visitor.click("#export summary").await;
        visitor.click("#copy-link").await;
        page.shown("the link", "return window.taken?.includes('#v=1') === true").await;
    });
}

//! The controls of `<fence-post>` with a real mouse and a finger. Outside its shadow root, their events have another target.

use document::Document;
use fencepost_tests::played;
use scenario::link::Link;

use crate::appearance::wait_two_frames;
use crate::banner::Host;
use crate::driver::in_browser;
use crate::embeds::{go, html, place_in, shows_run_of};
use crate::input::Pointer;
use crate::page::Page;
use crate::playhead::shown;

const STORY: &str = "kleppmann-gc-pause";
const AUTHORS_EDIT: (&str, &str) = ("fault.gc.for", "17s");
const FENCE: (&str, &str) = ("store.storage.kind", "fenced-row");

/// A reader of the page's only figure.
struct Reader<'a> {
    page: &'a Page,
    pointer: Pointer,
}

impl Reader<'_> {
    async fn taps(&self, css: &str) {
        self.sees(css).await;
        wait_two_frames(self.page).await;
        self.page.press(self.pointer, place_in(self.page, 0, css).await.middle()).await;
        self.page.release(self.pointer).await;
    }

    async fn sees(&self, css: &str) {
        let exists = Host::Figure(0).script(&format!("return root.querySelector('{css}') !== null"));
        self.page.shown(css, &exists).await;
    }

    /// Waits for the run of the story with these edits. The figure's document and its link must have them too.
    async fn sees_edits(&self, edits: &[(&str, &str)]) {
        shows_run_of(self.page, 0, STORY, None, edits).await;
        let script = Host::Figure(0).script("return [root.host.document, root.host.link]");
        let [text, link] = <[String; 2]>::try_from(self.page.strings(&script, vec![]).await).unwrap();
        for document in [Document::parse(&text).unwrap(), Link::parse(&link).unwrap().document().unwrap()] {
            for (path, value) in edits {
                assert_eq!(document.get(path).as_deref(), Some(*value));
            }
        }
    }
}

async fn the_history_starts_at_the_embedded_scenario(reader: &Reader<'_>) {
    reader.sees_edits(&[AUTHORS_EDIT]).await;
    reader.sees("#undo.idle").await;
    reader.taps("#fence-switch").await;
    reader.sees_edits(&[AUTHORS_EDIT, FENCE]).await;
    reader.taps("#undo").await;
    reader.sees_edits(&[AUTHORS_EDIT]).await;
    reader.sees("#undo.idle").await;
    reader.taps("#redo").await;
    reader.sees_edits(&[AUTHORS_EDIT, FENCE]).await;
    reader.taps("#more summary").await;
    reader.taps("#reset").await;
    reader.sees_edits(&[AUTHORS_EDIT]).await;
}

async fn other_faults_are_listed_and_lanes_unfold(reader: &Reader<'_>) {
    reader.taps("#fence-switch").await;
    reader.sees("#other-faults:not([hidden], [data-state=open])").await;
    reader.taps("#open-other-faults").await;
    reader.sees("#other-faults-said p").await;
    reader.taps("#open-other-faults").await;
    reader.taps("#undo").await;
    reader.sees_edits(&[AUTHORS_EDIT]).await;
    for button in ["#detail", "#fold-servers"] {
        let lanes = Host::Figure(0).script("return root.querySelectorAll('.caption').length");
        for comparison in ["> 4", "=== 4"] {
            reader.taps(button).await;
            reader.page.shown(button, &format!("{lanes} {comparison}")).await;
        }
    }
}

async fn the_menu_takes_a_press_and_closes_after_one_outside(reader: &Reader<'_>) {
    reader.taps("#more summary").await;
    reader.sees("#reset:disabled").await;
    reader.taps("#fence-switch").await;
    reader.taps("#more summary").await;
    reader.taps("#reset").await;
    reader.sees("#more:not([open]) summary:focus").await;
    reader.taps("#more summary").await;
    reader.sees("#reset:disabled").await;
    reader.taps("#speed").await;
    reader.sees("#more[open] #speed:focus").await;
    // The open list would take the next press, and WebDriver's keys do not reach that of Firefox.
    reader.page.run(&Host::Figure(0).script("root.querySelector('#speed').blur()"), vec![]).await;
    reader.sees("#more[open]").await;
    reader.taps(".verdict-sentence").await;
    reader.sees("#more:not([open])").await;
}

async fn the_view_the_playback_and_the_folds_respond(reader: &Reader<'_>) {
    reader.taps("#closer").await;
    reader.taps("#follow[aria-pressed=true]").await;
    reader.taps("#follow[aria-pressed=false]").await;
    let width = async || place_in(reader.page, 0, "#in-view").await.w;
    let close = width().await;
    reader.taps("#closer").await;
    reader.page.wait_for("a closer view", &true, async || width().await < close - 1.0).await;
    reader.taps("#farther").await;
    reader.page.wait_for("the view before", &true, async || (width().await - close).abs() < 1.0).await;
    reader.taps("#whole").await;
    reader.sees(".zoomed.idle").await;
    reader.taps("#play[aria-label=Play]").await;
    reader.taps("#play[aria-label=Pause]").await;
    reader.sees("#play[aria-label=Play]").await;
    let playhead = Host::Figure(0).script("return +root.querySelector('#playhead').ariaValueNow");
    reader.taps("#show-result").await;
    let steps = played(STORY, None, &[AUTHORS_EDIT]).explained().focus.steps;
    for (button, step) in [("#step-on", 0), ("#step-on", 1), ("#step-back", 0)] {
        reader.taps(button).await;
        reader.page.shown(button, &format!("{playhead} === {}", shown(steps[step].at))).await;
    }
    for fold in [".figure-more", "#legend", "#all-events"] {
        reader.taps(&format!("{fold} summary")).await;
        reader.sees(&format!("{fold}[open]")).await;
    }
}

#[test]
fn the_controls_work_by_mouse_and_by_touch() {
    in_browser("figure-controls", html(), async |page| {
        go(&page, "").await;
        let (path, value) = AUTHORS_EDIT;
        let embed = format!(
            "document.body.innerHTML = '<fence-post link=\"v=1&story={STORY}&={path}={value}\"></fence-post>'"
        );
        for pointer in [Pointer::Mouse, Pointer::Finger] {
            page.run(&embed, vec![]).await;
            let reader = Reader { page: &page, pointer };
            the_history_starts_at_the_embedded_scenario(&reader).await;
            other_faults_are_listed_and_lanes_unfold(&reader).await;
            the_menu_takes_a_press_and_closes_after_one_outside(&reader).await;
            the_view_the_playback_and_the_folds_respond(&reader).await;
        }
    });
}

//! Basic access to the page: reading elements, clicking, typing, and waiting.

use std::cell::Cell;
use std::path::PathBuf;
use std::rc::Rc;
use std::time::Duration;

use document::Dur;
use explore::Continued;
use fantoccini::elements::Element;
use fantoccini::key::Key;
use fantoccini::{Client, Locator};
use fencepost_tests::played;
use scenario::Run;
use serde_json::{Value, json};

use crate::appearance::wait_two_frames;
use crate::banner::Host;
use crate::browser::Browser;
use crate::driver::{BILLING, workspace};

/// Timeout for an expected change of the page. Long, for searches on slow machines.
const SHOWS_WITHIN: Duration = Duration::from_secs(240);
/// Shortest and longest pause between two looks at the page. Each look takes CPU time from what it waits for.
const PAUSE_MIN: Duration = Duration::from_millis(15);
const PAUSE_MAX: Duration = Duration::from_millis(250);

/// Size of the window in CSS pixels, unless a test sets another one.
const WINDOW: (u32, u32) = (1400, 900);

/// Selector of the verdict's sentence.
pub(crate) const SENTENCE: &str = "#verdict .verdict-sentence";

/// The page in a browser.
#[derive(Clone)]
pub(crate) struct Page {
    pub(crate) client: Client,
    pub(crate) browser: Browser,
    pub(crate) address: String,
    /// Set if the test has changed more than its tab, so that the next test needs a new browser.
    pub(crate) has_changed_browser: Rc<Cell<bool>>,
    /// Place of the latest press of a pointer.
    pub(crate) last_press: Rc<Cell<Option<(f64, f64)>>>,
}

/// Position and size of an element in the window, in CSS pixels.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Rect {
    pub(crate) x: f64,
    pub(crate) y: f64,
    pub(crate) w: f64,
    pub(crate) h: f64,
}

impl Rect {
    pub(crate) fn middle(self) -> (f64, f64) {
        (self.x + self.w / 2.0, self.y + self.h / 2.0)
    }
}

impl Page {
    /// Loads the page with this query, and waits for the verdict. Skips the introduction.
    pub(crate) async fn open(&self, query: &str) {
        // Set the exact size: a headless browser's window loses some height to its frame.
        self.resize(WINDOW.0, WINDOW.1).await;
        self.visit(query).await;
        let skip = "dispatchEvent(new KeyboardEvent('keydown', { key: 'Shift' }));
            return document.querySelector('.intro') === null";
        self.shown("the end of the introduction", skip).await;
    }

    /// Loads the page with this query, and waits for the program.
    pub(crate) async fn visit(&self, query: &str) {
        // Firefox does not wait for a page whose address has a fragment if the same site is open.
        self.client.goto("about:blank").await.expect("about:blank loads");
        self.client.goto(&format!("{}{query}", self.address)).await.expect("the page is served");
        self.shown("the verdict", &format!("return document.querySelector('{SENTENCE}') !== null")).await;
    }

    /// Opens a link in the loaded page, as the address bar does.
    pub(crate) async fn enter(&self, link: &str) {
        // Unlike a change of `location.hash`, this also works for the link that the address has.
        let enter = "history.pushState(null, '', arguments[0]); dispatchEvent(new PopStateEvent('popstate'))";
        self.run(enter, vec![link.into()]).await;
        wait_two_frames(self).await;
    }

    /// Returns to `billing` as after a load, without the user's scenarios. The theme and the progress stay as they are.
    pub(crate) async fn start_over(&self) {
        let clear = "document.activeElement.blur();
            for (const dialog of document.querySelectorAll('dialog[open]')) dialog.close();
            for (const menu of document.querySelectorAll('details[open]')) menu.open = false;
            for (const key of Object.keys(localStorage)) if (key.startsWith('fencepost-scenario.')) localStorage.removeItem(key);
            dispatchEvent(new Event('storage'));
            scrollTo(0, 0);
            return [innerWidth, innerHeight]";
        if self.run(clear, vec![]).await != json!(WINDOW) {
            self.resize(WINDOW.0, WINDOW.1).await;
        }
        self.enter(&format!("{BILLING}&tab=steps")).await;
    }

    /// Runs a script in the page and returns its result.
    pub(crate) async fn run(&self, script: &str, with: Vec<Value>) -> Value {
        self.client.execute(script, with).await.unwrap_or_else(|error| panic!("{script}: {error}"))
    }

    /// Waits until a script returns `true`.
    pub(crate) async fn shown(&self, what: &str, script: &str) {
        self.wait_for(what, &Value::Bool(true), async || self.run(script, vec![]).await).await;
    }

    /// Waits until `look` returns the expected value. Panics with the last value after
    /// [`SHOWS_WITHIN`].
    pub(crate) async fn wait_for<T: PartialEq + std::fmt::Debug>(
        &self,
        what: &str,
        expected: &T,
        look: impl AsyncFn() -> T,
    ) {
        if let Err(seen) = look_until(look, |seen| seen == expected).await {
            panic!("{what}: it should have become\n  {expected:?}\nbut is\n  {seen:?}");
        }
    }

    pub(crate) async fn element(&self, css: &str) -> Element {
        let find = async || self.client.find(Locator::Css(css)).await;
        let (Ok(last) | Err(last)) = look_until(find, Result::is_ok).await;
        last.unwrap_or_else(|error| panic!("{css}: {error}"))
    }

    /// Waits for an element and returns its text. The element need not be in view.
    pub(crate) async fn text(&self, css: &str) -> String {
        self.first(css, async || self.texts(css).await).await
    }

    /// Returns the texts of all matching elements.
    pub(crate) async fn texts(&self, css: &str) -> Vec<String> {
        let script = "return [...document.querySelectorAll(arguments[0])].map(e => e.textContent.trim())";
        self.strings(script, vec![css.into()]).await
    }

    /// Returns an attribute of all matching elements; an empty string where it is missing.
    pub(crate) async fn attrs(&self, css: &str, name: &str) -> Vec<String> {
        let script = "return [...document.querySelectorAll(arguments[0])].map(e => e.getAttribute(arguments[1]) ?? '')";
        self.strings(script, vec![css.into(), name.into()]).await
    }

    pub(crate) async fn attr(&self, css: &str, name: &str) -> String {
        self.first(css, async || self.attrs(css, name).await).await
    }

    /// Waits for the first result of `look`. While the page reloads there is none.
    async fn first(&self, css: &str, look: impl AsyncFn() -> Vec<String>) -> String {
        let found = look_until(look, |found| !found.is_empty()).await;
        found.unwrap_or_else(|_| panic!("there is no {css}")).remove(0)
    }

    /// Returns the value of a field.
    pub(crate) async fn value(&self, css: &str) -> String {
        self.element(css).await.prop("value").await.expect("the element exists").unwrap_or_default()
    }

    /// Returns a property of an element as text.
    pub(crate) async fn prop(&self, css: &str, name: &str) -> String {
        self.element(css).await.prop(name).await.expect("the element exists").unwrap_or_default()
    }

    pub(crate) async fn strings(&self, script: &str, with: Vec<Value>) -> Vec<String> {
        let answer = self.run(script, with).await;
        // Firefox returns `null` while it leaves a page.
        serde_json::from_value::<Option<_>>(answer).expect("the script returns strings").unwrap_or_default()
    }

    pub(crate) async fn number(&self, script: &str) -> f64 {
        self.run(script, vec![]).await.as_f64().unwrap_or_else(|| panic!("{script}: no number"))
    }

    /// Waits until no timeline of the page or of its figures has one of these classes.
    pub(crate) async fn has_no_stage(&self, classes: &str) {
        let script = format!(
            "const figures = [...document.querySelectorAll('fence-post')].map(e => e.shadowRoot);
            return [document, ...figures].every(root => !root?.querySelector('.stage:is({classes})'))"
        );
        self.shown(&format!("the end of {classes}"), &script).await;
    }

    /// Waits until the picture has its final lanes and axis after a gesture.
    pub(crate) async fn comes_to_rest(&self) {
        self.has_no_stage(".held").await;
        self.stands_still().await;
    }

    /// Waits until the picture has followed the latest edit. Keys hold it for a moment, and its transition begins after
    /// that. A pointer holds it until the test lets go, and the banner is busy meanwhile.
    pub(crate) async fn stands_still(&self) {
        let script = "const figures = [...document.querySelectorAll('fence-post')].map(e => e.shadowRoot);
            return [document, ...figures].every(root =>
                !root?.querySelector('.stage.held') || root.querySelector('.verdict-lines[aria-busy=true]'))";
        self.shown("the end of a hold by keys", script).await;
        wait_two_frames(self).await;
        self.has_no_stage(".gliding").await;
    }

    /// Scrolls an element into view and returns its position.
    pub(crate) async fn place(&self, css: &str) -> Rect {
        self.element(css).await;
        self.has_no_stage(".gliding").await;
        let script = "const e = document.querySelector(arguments[0]);
            e.scrollIntoView({ block: 'nearest', behavior: 'instant' });
            const r = e.getBoundingClientRect();
            return [r.x, r.y, r.width, r.height]";
        let answer = self.run(script, vec![css.into()]).await;
        let [x, y, w, h] = serde_json::from_value(answer).expect("a rectangle has four numbers");
        Rect { x, y, w, h }
    }

    /// Returns the position of an element without scrolling.
    pub(crate) async fn seen(&self, css: &str) -> Rect {
        self.has_no_stage(".gliding").await;
        let script = "const r = document.querySelector(arguments[0]).getBoundingClientRect();
            return [r.x, r.y, r.width, r.height]";
        let answer = self.run(script, vec![css.into()]).await;
        let [x, y, w, h] = serde_json::from_value(answer).expect("a rectangle has four numbers");
        Rect { x, y, w, h }
    }

    pub(crate) async fn click(&self, css: &str) {
        self.has_no_stage(".gliding").await;
        // The bottom bar covers the end of a scrolled page. The browser keeps this space free.
        self.run(
            "document.querySelector(arguments[0])?.scrollIntoView({ block: 'nearest' })",
            vec![css.into()],
        )
        .await;
        self.element(css).await.click().await.unwrap_or_else(|error| panic!("{css}: {error}"));
    }

    /// Clicks a row of the event list. Scrolls the list first, because its head can cover the row.
    pub(crate) async fn click_event(&self, nth: usize) {
        self.open_tab("events").await;
        let button = format!("[data-event='{nth}'] button");
        self.element(&button).await;
        let scroll = "const row = document.querySelector(arguments[0]).closest('tr');
            row.closest('.scroller').scrollTop = row.offsetTop - 100";
        self.run(scroll, vec![button.as_str().into()]).await;
        self.click(&button).await;
    }

    /// Focuses an element and presses keys.
    pub(crate) async fn keys(&self, css: &str, keys: &str) {
        self.element(css).await.send_keys(keys).await.unwrap_or_else(|error| panic!("{css}: {error}"));
    }

    /// Replaces the text of a field and presses Enter.
    pub(crate) async fn fill(&self, css: &str, text: &str) {
        // Ctrl is released at the end of the first call. Geckodriver ignores an explicit release.
        self.keys(css, &format!("{}a", Key::Control)).await;
        self.keys(css, &format!("{text}{}", Key::Enter)).await;
    }

    /// Selects an option of a list by its value.
    pub(crate) async fn choose(&self, css: &str, value: &str) {
        let list = self.element(css).await;
        list.select_by_value(value).await.unwrap_or_else(|error| panic!("{css}, {value}: {error}"));
    }

    /// Waits until the page shows the verdict, explanation and events of a native run of the same
    /// document.
    pub(crate) async fn shows_run_of(
        &self,
        story: &str,
        variant: Option<&str>,
        edits: &[(&str, &str)],
    ) -> Run {
        let run = played(story, variant, edits).explained();
        self.shows_run(&format!("the verdict on {story} {variant:?} {edits:?}"), &run).await;
        run
    }

    /// Does the same as [`Self::shows_run_of`] for edits that the user has made on the page.
    pub(crate) async fn shows_edited(&self, story: &str, edits: &[(&str, &str)]) {
        self.shows_run(&format!("the verdict on {story} after {edits:?}"), &edited(story, edits)).await;
    }

    /// Waits until the page shows the verdict, explanation and events of this run.
    pub(crate) async fn shows_run(&self, what: &str, run: &Run) {
        self.shows_banner_of(Host::Page, what, &run.clone().explained()).await;
        let events: Vec<String> = run.events.iter().map(|event| event.text.clone()).collect();
        let listed = async || self.texts("#events tbody td:last-child").await;
        self.with_events(async || self.wait_for("the events", &events, listed).await).await;
    }

    /// Waits until the selected pause of `billing` leads to no stale write, and the page has the verdict of that run.
    pub(crate) async fn shows_pause_without_stale_write(&self) {
        let look = async || {
            let at = self.value("[data-field='a-pause.at']").await;
            let length = self.value("[data-field='a-pause.for']").await;
            let run = played("billing", None, &[("fault.a-pause.at", &at), ("fault.a-pause.for", &length)]);
            run.facts.writes.iter().all(|write| !write.stale)
                && self.text(SENTENCE).await == run.focus.summary
        };
        self.wait_for("a run without a stale write", &true, look).await;
    }

    /// Waits until the verdict is this sentence.
    pub(crate) async fn says(&self, sentence: &str) {
        self.wait_for("the verdict", &sentence.to_owned(), async || self.text(SENTENCE).await).await;
    }

    /// Waits until the verdict contains this text.
    pub(crate) async fn says_part(&self, part: &str) {
        let part = part.to_owned();
        let look = async || Some(self.text(SENTENCE).await).filter(|said| !said.contains(&part));
        self.wait_for(&format!("a verdict without `{part}`"), &None, look).await;
    }

    /// Saves a screenshot for people to look at, if `FENCEPOST_SCREENSHOTS` is set.
    pub(crate) async fn screenshot(&self, name: &str) {
        if std::env::var_os("FENCEPOST_SCREENSHOTS").is_some() {
            self.save_screenshot(name).await;
        }
    }

    /// Returns true if the test is to renew pictures of the documentation.
    pub(crate) fn renews_pictures(&self) -> bool {
        self.browser == Browser::Chromium && std::env::var_os("UPDATE").is_some()
    }

    /// Saves a screenshot to the browser's folder in `target` and returns its path.
    pub(crate) async fn save_screenshot(&self, name: &str) -> PathBuf {
        let folder = workspace().join("target").join(self.browser.pictures());
        let file = folder.join(format!("{name}.png"));
        std::fs::create_dir_all(&folder).expect("the folder can be created");
        match self.client.screenshot().await {
            Ok(picture) => std::fs::write(&file, picture).expect("the screenshot can be written"),
            Err(error) => eprintln!("no picture of {name}: {error}"),
        }
        file
    }
}

/// Looks until it sees what is wanted. After [`SHOWS_WITHIN`], the error has what it saw last.
async fn look_until<T>(look: impl AsyncFn() -> T, is_wanted: impl Fn(&T) -> bool) -> Result<T, T> {
    let mut seen = look().await;
    let wait = async {
        let mut pause = PAUSE_MIN;
        while !is_wanted(&seen) {
            tokio::time::sleep(pause).await;
            pause = (pause * 3 / 2).min(PAUSE_MAX);
            seen = look().await;
        }
    };
    match tokio::time::timeout(SHOWS_WITHIN, wait).await {
        Ok(()) => Ok(seen),
        Err(_) => Err(seen),
    }
}

/// Returns the run of a story after edits on the page, which continues a run that would end during its work.
pub(crate) fn edited(story: &str, edits: &[(&str, &str)]) -> Run {
    let run = played(story, None, edits);
    if !Continued::is_needed(&run.scenario, &run) {
        return run;
    }
    let duration = Dur(Continued::to_result(&run.scenario).duration).to_string();
    played(story, None, &[edits, &[("duration", &duration)]].concat())
}

//! The user's scenarios: their list in the gallery, text that is being typed, and storage that is full, blocked or damaged.

use document::Document;
use fantoccini::key::Key;
use fencepost_tests::case;

use crate::accessibility::findings;
use crate::driver::{BILLING, on_link, on_page, workspace};
use crate::editing::type_document;
use crate::exports::Downloads;
use crate::input::PAUSE;
use crate::page::Page;

const DESCRIPTION: &str = "#why [aria-label='Description']";
const TITLE: &str = "#why [aria-label='Title']";
const UNFENCED: [(&str, &str); 1] = [("store.billing.kind", "unfenced")];

impl Page {
    /// Returns the documents in the storage.
    pub(crate) async fn stored(&self) -> Vec<Document> {
        let script =
            "return Object.entries(localStorage).filter(([key]) => key.startsWith('fencepost-scenario.'))
            .map(([, json]) => JSON.parse(json).text)";
        self.strings(script, vec![]).await.iter().map(|text| Document::parse(text).unwrap()).collect()
    }

    /// Waits until the stored documents have these values at a path, in any order. Ignores documents without the path.
    pub(crate) async fn stores(&self, path: &str, values: &[&str]) {
        let sorted = |mut values: Vec<String>| {
            values.sort();
            values
        };
        let look =
            async || sorted(self.stored().await.iter().filter_map(|document| document.get(path)).collect());
        self.wait_for(path, &sorted(values.iter().map(|&value| value.to_owned()).collect()), look).await;
    }

    pub(crate) async fn create(&self, title: &str) {
        self.click("#new-open").await;
        self.click("#new-create").await;
        self.set_title(title).await;
    }

    /// The title and the description of a story are folded.
    async fn unfold_about(&self) {
        if self.attrs("details.about[open]", "class").await.is_empty() {
            self.click(".about summary").await;
        }
    }

    pub(crate) async fn set_title(&self, title: &str) {
        self.open_tab("why").await;
        self.unfold_about().await;
        self.fill(TITLE, title).await;
        self.has_title(title).await;
    }

    pub(crate) async fn has_title(&self, title: &str) {
        self.wait_for("the title", &title.to_owned(), async || self.text("#story b").await).await;
    }

    /// Presses a button of a scenario in the open gallery.
    pub(crate) async fn in_list(&self, title: &str, action: &str) {
        self.click(&format!("[data-scenario]:has([aria-label='{title}']) [data-do='{action}']")).await;
    }
}

/// Replaces the text of a field, and stays in it.
async fn type_in(page: &Page, css: &str, text: &str) {
    page.keys(css, &format!("{}a", Key::Control)).await;
    page.keys(css, text).await;
}

/// Sends the events of a switch to another tab. The tabs of a headless browser are always visible.
async fn hide(page: &Page) {
    let script = "document.activeElement.dispatchEvent(new FocusEvent('blur'));
        Object.defineProperty(document, 'hidden', { value: true, configurable: true });
        document.dispatchEvent(new Event('visibilitychange', { bubbles: true }));
        delete document.hidden";
    page.run(script, vec![]).await;
}

/// Returns true if the page wants the browser to ask before it leaves. WebDriver confirms the real question unseen.
async fn asks_before_leaving(page: &Page) -> bool {
    page.run("return !dispatchEvent(new Event('beforeunload', { cancelable: true }))", vec![]).await == true
}

async fn has_status(page: &Page, status: &str) {
    page.wait_for("the status", &status.to_owned(), async || page.text("#saved").await).await;
}

#[test]
fn scenarios_are_managed_in_their_list_and_an_unreadable_one_harms_no_other() {
    on_link("library", "", async |page| {
        let downloads = Downloads::of(&page, "library").await;
        page.create("Mine").await;
        page.click("#story").await;
        let hint = page.text("#own-hint").await;
        assert!(hint.contains("Safari") && hint.contains("download"), "{hint}");
        page.in_list("Mine", "duplicate").await;
        for (old, new) in [("Mine (copy)", "[1] <b>"), ("Mine", "My job")] {
            page.in_list(old, "rename").await;
            page.fill("[data-scenario] input", new).await;
        }
        page.has_title("My job").await;
        page.in_list("My job", "rename").await;
        page.keys("[data-scenario] input", &format!("no{}", Key::Escape)).await;
        page.in_list("My job", "delete").await;
        page.stores("title", &["[1] <b>"]).await;
        assert_eq!(findings(&page).await, [""; 0]);
        page.click("#undo-delete:focus").await;
        page.stores("title", &["[1] <b>", "My job"]).await;

        page.in_list("My job", "download").await;
        let stored = page.stored().await;
        let is_whole =
            async || stored.iter().any(|each| each.text().as_bytes() == downloads.read("my-job.toml"));
        page.wait_for("the file", &true, is_whole).await;
        page.in_list("[1] <b>", "open").await;
        page.has_title("[1] <b>").await;

        // iOS offers no files with an extension that it does not know, so the field accepts all.
        page.open_tab("words").await;
        assert_eq!(page.attr("#open-file", "accept").await, "");
        let file = workspace().join("crates/scenario/stories/redis.toml");
        page.keys("#open-file", file.to_str().unwrap()).await;
        let opened = case("redis", None).document.get("title").unwrap();
        page.stores("title", &["[1] <b>", "My job", &opened]).await;
        page.click("#story").await;
        page.in_list("[1] <b>", "open").await;
        page.has_title("[1] <b>").await;

        let damage = "const prefix = `fencepost-scenario.${localStorage.getItem('fencepost-start')}.`;
            const [key, json] = Object.entries(localStorage).find(([key]) => key.startsWith(prefix));
            localStorage.setItem('fencepost-scenario.cut.0', json.slice(0, 99));
            localStorage.setItem('fencepost-scenario.bad.0', JSON.stringify({ ...JSON.parse(json), title: 'Bad', text: '~' }));
            localStorage.setItem(key, JSON.stringify({ ...JSON.parse(json), history: '[' }))";
        page.run(damage, vec![]).await;
        page.open("").await;
        page.has_title("[1] <b>").await;
        page.click("#story").await;
        page.element("[data-scenario='cut'] [data-do='open']:disabled").await;
        assert_eq!(page.texts("[data-scenario]").await.len(), 5);
        page.in_list("Bad", "open").await;
        page.element("#refusal .refusal:not([hidden])").await;
        page.has_title("[1] <b>").await;
    });
}

#[test]
fn a_draft_takes_no_other_edit_and_an_invalid_file_is_a_new_scenario() {
    const TEXT: &str = "#document";
    on_page("library-draft", async |page| {
        let has_text = async |text: &str| {
            page.wait_for("the text", &text.to_owned(), async || page.value(TEXT).await).await;
        };
        let valid = case("billing", None).document.to_toml();
        let draft = valid.replace("\nduration", "\nduraton");
        page.open_tab("words").await;
        type_document(&page, &draft).await;
        has_status(&page, "Document has errors; kept as a draft").await;
        page.click("#fence-switch").await;
        page.click("#show-errors").await;
        page.keys(PAUSE, &Key::Right).await;
        page.click("#show-errors").await;
        page.click("#document-problems .chip").await;
        has_text(&valid).await;
        page.click("#undo").await;
        has_text(&draft).await;

        let corrected = case("redis", None).document;
        let file = workspace().join("target/e2e/typo.toml");
        std::fs::create_dir_all(file.parent().unwrap()).unwrap();
        std::fs::write(&file, format!("{}~", corrected.text())).unwrap();
        page.keys("#open-file", file.to_str().unwrap()).await;
        page.element(".page.blank").await;
        type_document(&page, corrected.text()).await;
        page.shows_run("the file", &scenario::simulate(&corrected.scenario().unwrap())).await;
        page.cannot_undo().await;
        let titles = [case("billing", None).document, corrected].map(|each| each.get("title").unwrap());
        page.stores("title", &[&titles[0], &titles[1]]).await;

        // The second click of a double click finds no other row.
        page.click("#story").await;
        let delete = "[data-scenario] [data-do='delete']";
        page.element(delete).await;
        let twice =
            "const { x, y, width, height } = document.querySelector(arguments[0]).getBoundingClientRect();
            const click = () => document.elementFromPoint(x + width / 2, y + height / 2).click();
            click();
            return new Promise(requestAnimationFrame).then(click)";
        page.run(twice, vec![delete.into()]).await;
        page.stores("title", &[&titles[0]]).await;
        page.click("[data-scenario] [data-do='open']").await;
        has_text(&draft).await;
    });
}

#[test]
fn an_immediate_reload_keeps_each_edit_and_a_demonstration_changes_none() {
    on_page("library-reload", async |page| {
        page.keys(PAUSE, &Key::Right).await;
        page.run(
            "window.isOld = true; document.querySelector('#fence-switch').click(); location.reload()",
            vec![],
        )
        .await;
        page.shown("the new page", "return !window.isOld").await;
        let edits = [("fault.a-pause.at", "4.1s"), UNFENCED[0]];
        page.shows_run_of("billing", None, &edits).await;
        page.click("#undo").await;
        // As in Chromium, if the address is updated after the reload has begun.
        page.run("history.replaceState(null, '', '#v=1&story=billing')", vec![]).await;
        page.client.refresh().await.unwrap();
        page.shows_run_of("billing", None, &edits[..1]).await;
        page.click("#redo").await;
        page.shows_run_of("billing", None, &edits).await;

        let before = page.stored().await;
        assert_eq!(before.len(), 1);
        page.open_tab("tune").await;
        page.has_tune_results().await;
        page.click("[data-figure='takeover_crash']:enabled:not(.outdated)").await;
        page.shown("the run", "return document.title.includes('takeover after a crash')").await;
        assert!(page.stored().await == before);
        page.click("#back-to-scenario").await;
        page.open_lesson().await;
        page.click("#lesson-return").await;
        page.has_title(&case("billing", None).document.get("title").unwrap()).await;
        page.run("dispatchEvent(new Event('pagehide'))", vec![]).await;
        assert!(page.stored().await == before);
    });
}

#[test]
fn edits_of_a_story_share_an_entry_until_it_is_renamed() {
    on_page("library-story", async |page| {
        page.click("#fence-switch").await;
        page.open(BILLING).await;
        page.keys(PAUSE, &Key::Right).await;
        page.stores("fault.a-pause.at", &["4.1s"]).await;
        page.open("").await;
        page.open_tab("tries").await;
        page.click("[data-revision='1'] .row-button").await;
        page.shows_run_of("billing", None, &UNFENCED).await;
        page.set_title("Mine").await;
        page.choose_story("billing").await;
        page.keys(PAUSE, &Key::Left).await;
        page.stores("fault.a-pause.at", &["4s", "3.9s"]).await;
    });
}

#[test]
fn typed_text_is_saved_when_the_page_is_hidden_or_left() {
    const LENGTH: &str = "[data-field='a-pause.for']";
    const NEW_TITLE: &str = "[data-scenario] input";
    on_page("library-typing", async |page| {
        page.set_title("Mine").await;
        page.select("a-pause").await;
        for (tab, field, path, seconds) in [
            ("setup", "#setup [data-path='lock.ttl']", "lock.ttl", "12s"),
            ("tune", "[data-duration='lock.ttl']", "lock.ttl", "13"),
            ("why", LENGTH, "fault.a-pause.for", "16"),
        ] {
            page.open_tab(tab).await;
            type_in(&page, field, seconds).await;
            has_status(&page, "not saved yet").await;
            hide(&page).await;
            page.stores(path, &[&format!("{}s", seconds.trim_end_matches('s'))]).await;
            has_status(&page, "saved in this browser").await;
            assert_eq!(page.value(&format!("{field}:focus")).await, seconds);
        }

        type_in(&page, LENGTH, "soon").await;
        hide(&page).await;
        assert_eq!(page.value(LENGTH).await, "soon");
        assert_eq!(page.text("#refusal span").await, "");
        has_status(&page, "not saved yet").await;
        assert!(asks_before_leaving(&page).await);
        type_in(&page, LENGTH, "17").await;
        assert!(!asks_before_leaving(&page).await);
        page.stores("fault.a-pause.for", &["17s"]).await;

        page.click("#story").await;
        page.in_list("Mine", "rename").await;
        type_in(&page, NEW_TITLE, "My").await;
        for (more, title) in [(" j", "My j"), ("ob", "My job")] {
            page.keys(NEW_TITLE, more).await;
            hide(&page).await;
            page.stores("title", &[title]).await;
        }
        page.keys(NEW_TITLE, &Key::Escape).await;
        page.stores("title", &["Mine"]).await;
        page.click("#gallery-close").await;

        page.unfold_about().await;
        type_in(&page, DESCRIPTION, "Half a wo").await;
        hide(&page).await;
        page.stores("about", &["Half a wo"]).await;
        page.keys(DESCRIPTION, "rd").await;
        page.client.refresh().await.unwrap();
        page.has_title("Mine").await;
        page.open_tab("why").await;
        assert_eq!(page.text(DESCRIPTION).await, "Half a word");
    });
}

#[test]
fn a_failed_save_offers_the_file_and_is_reported_after_each_reload() {
    let fill = "for (let size = 1 << 23; size >= 1; size >>= 1) try { localStorage.setItem(size, 'x'.repeat(size)) } catch {}";
    let block = "for (const name of ['localStorage', 'sessionStorage'])
        Object.defineProperty(window, name, { get() { throw new DOMException('', 'SecurityError') } })";
    on_link("library-full", "", async move |page| {
        let downloads = Downloads::of(&page, "library-full").await;
        page.create("Before").await;
        page.run(fill, vec![]).await;
        page.set_title("After").await;
        page.choose_story("billing").await;
        page.click("#unsaved [data-do='download']").await;
        let title =
            async || Document::parse(str::from_utf8(&downloads.read("after.toml")).ok()?).ok()?.get("title");
        page.wait_for("the file", &Some("After".to_owned()), title).await;

        page.create("New").await;
        type_in(&page, TITLE, "Typed").await;
        for _ in 0..2 {
            page.run(block, vec![]).await;
            page.client.refresh().await.unwrap();
            page.has_title("Typed").await;
            has_status(&page, "not saved").await;
            page.element("#unsaved").await;
            assert!(asks_before_leaving(&page).await);
            // Without a click, Chromium does not ask at the next reload, and logs an error.
            page.click("#story").await;
            let listed = async || page.texts("[data-scenario] b").await;
            page.wait_for("the list", &vec!["Typed".to_owned(), "After".to_owned()], listed).await;
        }
        page.click("#gallery-close").await;
        page.stores("title", &["Before"]).await;

        page.run("localStorage.removeItem(1 << 22)", vec![]).await;
        page.choose_story("redis").await;
        page.stores("title", &["After", "Typed"]).await;
        assert!(!asks_before_leaving(&page).await);
        assert_eq!(page.texts("#unsaved").await, [""; 0]);

        page.choose_story("billing").await;
        page.run(block, vec![]).await;
        page.click("#fence-switch").await;
        page.element("#unsaved").await;
        page.client.refresh().await.unwrap();
        page.shows_run_of("billing", None, &UNFENCED).await;
        page.stores("store.billing.kind", &["unfenced"]).await;
    });
}

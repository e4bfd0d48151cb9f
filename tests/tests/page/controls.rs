//! Ways to the page's controls that are in a tab or a menu, or that need a selection.

use fantoccini::key::Key;

use crate::page::Page;

impl Page {
    /// Opens a tab of the side panel as a user does: by its label, or from a menu.
    pub(crate) async fn open_tab(&self, tab: &str) {
        if self.attrs(&format!("#tab-{tab}"), "id").await.is_empty() {
            if tab == "code" {
                self.open_all_exports().await;
            } else if tab == "import" {
                self.click("#new-open").await;
            } else {
                self.click("#more summary").await;
            }
            self.click(&format!("#open-{tab}")).await;
        } else {
            self.click(&format!("#tab-{tab}")).await;
        }
        self.element(&format!("#{tab}")).await;
    }

    /// Waits for the results of the tab Tune. They move what is below them as they arrive, so an earlier click could miss.
    pub(crate) async fn has_tune_results(&self) {
        let has_results = "return document.querySelector('.tolerance:not(.outdated)') !== null
            && document.querySelector('#tolerances-progress').textContent === ''
            && document.querySelector('#trade-off .panel-head .hint').textContent === ''";
        self.shown("the results of Tune", has_results).await;
    }

    pub(crate) async fn click_in_menu(&self, menu: &str, css: &str) {
        self.click(&format!("{menu} summary")).await;
        self.click(css).await;
    }

    /// Opens the menu Share, and "More" in it.
    pub(crate) async fn open_all_exports(&self) {
        self.click_in_menu("#export", "#export-more summary").await;
    }

    /// Opens the lesson of the open story.
    pub(crate) async fn open_lesson(&self) {
        self.click("#learn-open").await;
        self.click("#lesson-open").await;
    }

    /// Clicks a button of the header's menu "More".
    pub(crate) async fn more(&self, css: &str) {
        self.click_in_menu("#more", css).await;
    }

    /// Opens the tab Events for `look`, and then the previous tab again. It uses no pointer, so that it works
    /// during a drag.
    pub(crate) async fn with_events<T>(&self, look: impl AsyncFn() -> T) -> T {
        let before = self.attr(".side-content", "id").await;
        let press = async |css: &str| {
            self.element(css).await;
            self.run("document.querySelector(arguments[0]).click()", vec![css.into()]).await;
        };
        press("#tab-events").await;
        self.element("#events .scroller").await;
        let seen = look().await;
        if self.attrs(&format!("#tab-{before}"), "id").await.is_empty() {
            press(&format!("{} summary", menu_of(&before))).await;
            press(&format!("#open-{before}")).await;
            self.element(&format!("#{before}")).await;
        } else {
            press(&format!("#tab-{before}")).await;
        }
        seen
    }

    /// Selects a fault, which shows its numbers below the timeline.
    pub(crate) async fn select(&self, fault: &str) {
        let css = format!("[data-fault='{fault}']");
        self.element(&css).await;
        self.run(
            "const fault = document.querySelector(arguments[0]); fault.blur(); fault.focus()",
            vec![css.into()],
        )
        .await;
        self.element(&format!("#selected [data-field^='{fault}.']")).await;
    }

    /// Returns the variant that the picker shows; an empty text for none.
    pub(crate) async fn variant(&self) -> String {
        self.value("#story").await.split_once('/').map_or("", |(_, variant)| variant).to_owned()
    }

    /// Opens a story from the gallery.
    pub(crate) async fn choose_story(&self, story: &str) {
        let card = format!(".story-card[data-story='{story}'] [data-do='open']");
        self.click("#story").await;
        // `click` scrolls only to an element that exists.
        self.element(&card).await;
        self.click(&card).await;
    }

    /// Chooses a variant of the open story; with an empty text, the story itself.
    pub(crate) async fn choose_variant(&self, variant: &str) {
        if self.variant().await != variant {
            let tab = self.attr(".side-content", "id").await;
            self.open_tab("why").await;
            if self.attrs("#variants[open]", "id").await.is_empty() {
                self.click("#variants summary").await;
            }
            self.click(&format!("#variants [value='{variant}']")).await;
            self.open_tab(&tab).await;
        }
    }

    /// Opens a chapter or the playground by its number in the header.
    pub(crate) async fn open_place(&self, number: usize) {
        if self.run("return document.querySelector('#chapters').checkVisibility()", vec![]).await == true {
            self.click_in_menu("#chapters", &format!("#chapters [value='{number}']")).await;
        } else {
            self.click(&format!(".places > [value='{number}']")).await;
        }
    }

    /// Opens the tab Why with the full verdict.
    pub(crate) async fn open_full_verdict(&self) {
        self.open_tab("why").await;
        if self.attr("#why-more", "aria-expanded").await == "false" {
            self.click("#why-more").await;
        }
    }

    /// Chooses a run to compare with, in the tab Why.
    pub(crate) async fn compare(&self, value: &str) {
        self.open_full_verdict().await;
        self.choose("#compare", value).await;
    }

    pub(crate) async fn seek_start(&self) {
        self.keys("#playhead", &Key::Home).await;
    }

    pub(crate) async fn seek_end(&self) {
        self.keys("#playhead", &Key::End).await;
    }

    /// Waits until there is nothing to undo.
    pub(crate) async fn cannot_undo(&self) {
        self.shown("no Undo", "return document.querySelector('#undo').matches('.idle')").await;
    }
}

fn menu_of(tab: &str) -> &'static str {
    if tab == "code" { "#export" } else { "#more" }
}

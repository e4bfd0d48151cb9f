//! Two tabs of one browser lose none of each other's edits.

use fantoccini::key::Key;
use fantoccini::wd::WindowHandle;
use fencepost_tests::sweeps;
use kernel::{Rng, Stream};

use crate::driver::{BILLING, on_link};
use crate::input::PAUSE;
use crate::page::{Page, SENTENCE};

/// Opens the page in a new tab, and returns the tab that was open.
async fn open_tab(page: &Page, link: &str) -> WindowHandle {
    let left = switch(page, page.client.new_window(true).await.unwrap().handle).await;
    page.open(link).await;
    left
}

async fn switch(page: &Page, to: WindowHandle) -> WindowHandle {
    let left = page.client.window().await.unwrap();
    page.client.switch_to_window(to).await.unwrap();
    page.focus_tab().await;
    left
}

#[test]
fn both_versions_of_a_scenario_and_of_a_story_exist_after_a_conflict() {
    on_link("tabs-conflict", "", async |page| {
        page.create("Mine").await;
        let first = open_tab(&page, "").await;
        page.set_title("Second").await;
        let second = switch(&page, first).await;
        page.has_title("Second").await;
        page.click("#undo").await;
        page.has_title("Mine").await;
        page.stores("title", &["Mine"]).await;

        // This tab edits before it follows the other one's edit, which a hidden tab does not do.
        page.run("Object.defineProperty(document, 'hidden', { value: true, configurable: true })", vec![])
            .await;
        let first = switch(&page, second).await;
        page.has_title("Mine").await;
        page.set_title("Second").await;
        let second = switch(&page, first).await;
        page.stores("title", &["Second"]).await;
        page.has_title("Mine").await;
        page.set_title("First").await;
        page.stores("title", &["First", "Second"]).await;
        page.run("delete document.hidden", vec![]).await;
        let first = switch(&page, second).await;
        page.client.refresh().await.unwrap();
        page.has_title("Second").await;

        page.open(BILLING).await;
        page.keys(PAUSE, &Key::Right).await;
        switch(&page, first).await;
        page.stores("fault.a-pause.at", &["4.1s"]).await;
        page.choose_story("billing").await;
        page.keys(PAUSE, &Key::Left).await;
        page.stores("fault.a-pause.at", &["3.9s", "4.1s"]).await;
    });
}

#[test]
fn progress_of_both_tabs_is_stored_and_a_failure_to_store_it_is_reported() {
    const ANSWERS: &str =
        "return localStorage['fencepost-lessons'].split('\\n').slice(1).map(line => line.trim()).sort()";
    on_link("tabs-progress", "#v=1&story=billing&tab=lesson", async |page| {
        let first = open_tab(&page, "#v=1&story=kleppmann-gc-pause&tab=lesson").await;
        page.click("#lesson-on").await;
        switch(&page, first).await;
        page.click("#lesson-on").await;
        let both = ["billing 1", "kleppmann-gc-pause 1"].map(str::to_owned).to_vec();
        page.wait_for("the progress", &both, async || page.strings(ANSWERS, vec![]).await).await;

        // As a tab with an earlier release does it.
        let overwrite = "localStorage['fencepost-lessons'] = ''; dispatchEvent(new Event('storage'))";
        page.run(overwrite, vec![]).await;
        page.wait_for("the restored progress", &both, async || page.strings(ANSWERS, vec![]).await).await;

        page.run(
            "Storage.prototype.setItem = () => { throw new DOMException('', 'QuotaExceededError') }",
            vec![],
        )
        .await;
        page.click("#lesson-back").await;
        page.element("#unsaved").await;
    });
}

#[derive(Clone, Copy, Debug)]
enum Action {
    Create,
    Edit,
    OpenOwn,
    Link,
    Cell,
    Back,
    Reload,
    Close,
    Switch,
}

/// Every action at least once, and those that lead to conflicts more often.
const ROUND: [Action; 15] = {
    use Action::{Back, Cell, Close, Create, Edit, Link, OpenOwn, Reload, Switch};
    [
        Create, Edit, Edit, Edit, Edit, OpenOwn, OpenOwn, Link, Cell, Back, Reload, Close, Switch, Switch,
        Switch,
    ]
};

/// Each edit gives its scenario a new title. `FENCEPOST_SEED` chooses another sequence.
#[test]
fn random_actions_leave_every_scenario_in_its_last_state() {
    let seed = std::env::var("FENCEPOST_SEED").map_or(1, |seed| seed.parse().expect("the seed is a number"));
    on_link("tabs-random", "", async move |page| {
        let mut rng = Rng::new(Stream::new(seed, 0, 0));
        let mut titles = vec!["Mine".to_owned()];
        page.create(&titles[0]).await;
        let mut other = open_tab(&page, "").await;
        let mut actions = ROUND.repeat(sweeps::count_of(3) as usize);
        while !actions.is_empty() {
            let action = actions.swap_remove(rng.below(actions.len() as u64) as usize);
            let (shown, new) = (page.text("#story b").await, format!("Edit {}", actions.len()));
            println!("FENCEPOST_SEED={seed}: {action:?} in {shown}");
            match action {
                Action::Create => {
                    page.create(&new).await;
                    titles.push(new);
                }
                Action::Edit => {
                    page.set_title(&new).await;
                    titles.retain(|title| *title != shown);
                    titles.push(new);
                }
                Action::OpenOwn => open_own(&page, &titles[rng.below(titles.len() as u64) as usize]).await,
                Action::Link => {
                    page.run("location.hash = 'v=1&story=redis&=title=Linked'", vec![]).await;
                    page.has_title("Linked").await;
                }
                Action::Cell => {
                    page.click("#locks-open").await;
                    page.click("#lock-1-pause[data-mark]").await;
                    page.click("#cell-open").await;
                }
                Action::Back => {
                    page.client.back().await.unwrap();
                    if page.client.current_url().await.unwrap().scheme() == "about" {
                        page.client.forward().await.unwrap();
                    }
                }
                Action::Reload => {
                    page.client.refresh().await.unwrap();
                    if titles.contains(&shown) {
                        page.has_title(&shown).await;
                    }
                }
                Action::Close => {
                    page.client.close_window().await.unwrap();
                    page.client.switch_to_window(other).await.unwrap();
                    other = open_tab(&page, "").await;
                }
                Action::Switch => other = switch(&page, other).await,
            }
            page.element(SENTENCE).await;
            page.stores("title", &titles.iter().map(String::as_str).collect::<Vec<_>>()).await;
        }
        page.open("").await;
        for title in &titles {
            open_own(&page, title).await;
        }
    });
}

async fn open_own(page: &Page, title: &str) {
    page.click("#story").await;
    page.in_list(title, "open").await;
    page.has_title(title).await;
}

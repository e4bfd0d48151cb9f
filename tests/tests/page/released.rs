//! Browser state and links of earlier releases (`tests/released`).

use std::collections::BTreeMap;

use document::Document;
use fencepost_tests::{case, run_text};
use scenario::link::Link;
use scenario::simulate;
use serde_json::{Value, json};

use crate::banner::Host;
use crate::driver::{dist, in_browser, workspace};
use crate::page::Page;
use crate::plain_words::has_no_keys;
use crate::playground::is_at_goal;
use crate::site::Site;

/// The first releases, which stored one document instead of a list.
const WITHOUT_LIST: [&str; 4] = ["b2d82aa", "f2a0024", "a67416d", "0bcccf22"];
/// Beginning of the key of a scenario in the list.
const SCENARIO: &str = "fencepost-scenario.";

/// Keys and values of the local storage.
type State = BTreeMap<String, String>;

fn read(release: &str, file: &str) -> String {
    std::fs::read_to_string(workspace().join("tests/released").join(release).join(file)).expect(file)
}

fn state(release: &str, file: &str) -> State {
    serde_json::from_str(&read(release, file)).expect(file)
}

/// Returns the entries of the list of scenarios by their ids.
fn entries(state: &State) -> BTreeMap<String, Value> {
    let entry = |(key, json): (&String, &String)| {
        let (id, _) = key.strip_prefix(SCENARIO)?.split_once('.')?;
        Some((id.to_owned(), serde_json::from_str::<Value>(json).expect(key)))
    };
    state.iter().filter_map(entry).collect()
}

fn text(value: &Value) -> String {
    value.as_str().expect("the field is a string").to_owned()
}

fn number(value: &Value) -> Option<usize> {
    value.as_u64().map(|number| number as usize)
}

/// Returns the text of each revision of a stored history.
fn revision_texts(revisions: &[Value]) -> Vec<String> {
    let mut texts: Vec<String> = Vec::new();
    for revision in revisions {
        let parent = number(&revision["from"]).map_or("", |from| texts[from].as_str());
        let [head, tail] = ["head", "tail"].map(|field| number(&revision[field]).expect(field));
        let whole =
            format!("{}{}{}", &parent[..head], text(&revision["middle"]), &parent[parent.len() - tail..]);
        texts.push(whole);
    }
    texts
}

async fn storage(page: &Page) -> State {
    let state = page.run("return Object.fromEntries(Object.entries(localStorage))", vec![]).await;
    serde_json::from_value(state).expect("the storage has strings")
}

/// Loads the page without a link, with this state. Of the previous state, only the list of scenarios stays.
async fn load(page: &Page, state: &State) {
    // The page saves when it closes, so another file of the site writes the state.
    let files = std::fs::read_dir(dist()).expect("the page is built");
    let mut names = files.map(|file| file.expect("the folder is readable").file_name().display().to_string());
    let icon =
        names.find(|name| name.starts_with("icon") && name.ends_with(".svg")).expect("the page has an icon");
    page.client.goto(&format!("{}{icon}", page.address)).await.expect("the icon is served");
    let save = "for (const key of Object.keys(localStorage)) if (!key.startsWith(arguments[1])) localStorage.removeItem(key);
        for (const [key, text] of Object.entries(arguments[0])) localStorage.setItem(key, text);";
    page.run(save, vec![json!(state), SCENARIO.into()]).await;
    page.open("").await;
    assert_eq!(page.attr("html", "data-theme").await, state["fencepost-theme"]);
}

/// Checks that the page has read the progress in lessons and goals, which it saves again at each start.
async fn keeps_progress(page: &Page, state: &State) {
    assert_eq!(storage(page).await["fencepost-lessons"], state["fencepost-lessons"]);
}

async fn editor_has(page: &Page, what: &str, text: &str) {
    page.wait_for(what, &text.to_owned(), async || page.value("#document").await).await;
}

/// Waits until the page shows the verdict, the variant and the draft or the text of an entry.
async fn shows_entry(page: &Page, entry: &Value) {
    page.says(&run_text(&text(&entry["text"])).explained().focus.summary).await;
    page.open_tab("words").await;
    let written = if entry["draft"].is_null() { "text" } else { "draft" };
    editor_has(page, written, &text(&entry[written])).await;
    assert_eq!(page.variant().await, entry["variant"].as_str().unwrap_or_default());
}

/// Opens an entry from the list, and then its last valid text and each revision of its history.
async fn opens_whole(page: &Page, id: &str, entry: &Value) {
    let open = format!("[data-scenario='{id}'] [data-do='open']");
    page.click("#story").await;
    // `click` scrolls only to an element that exists.
    page.element(&open).await;
    page.click(&open).await;
    shows_entry(page, entry).await;
    if !entry["draft"].is_null() {
        page.click("#document-problems .chip").await;
        editor_has(page, "the text behind the draft", &text(&entry["text"])).await;
    }
    if let Some(history) = entry["history"].as_str() {
        let revisions: Vec<Value> = serde_json::from_str(history).expect("JSON");
        has_history(page, &revisions, entry["draft"].as_str()).await;
    }
}

/// A draft that was `reverted` has added two revisions below the open one: itself, and the return from it.
async fn has_history(page: &Page, revisions: &[Value], reverted: Option<&str>) {
    let texts = revision_texts(revisions);
    let open = revisions.iter().position(|revision| revision["is_open"] == true).expect("a revision is open");
    if reverted.is_some() {
        page.click("#undo").await;
        page.click("#undo").await;
    }
    page.open_tab("tries").await;
    page.element(&format!("[data-revision='{open}'][aria-current]")).await;
    assert_eq!(page.texts("[data-revision]").await.len(), revisions.len() + reverted.map_or(0, |_| 2));
    // The page computes the texts of the open revision again, so they can differ from the stored ones.
    for (nth, revision) in revisions.iter().enumerate().filter(|(nth, _)| *nth != open) {
        let row = page.texts(&format!("[data-revision='{nth}'] .row-button > *")).await;
        let [change, sentence] = &row[..] else { panic!("{row:?}") };
        assert_eq!(*sentence, text(&revision["sentence"]));
        // The page derives the description of the change from the stored texts.
        assert_eq!(change == "Original", revision["from"].is_null());
        assert_eq!(change == "No value changed", revision["change"] == "no change", "{revision}");
    }
    has_no_keys(page, "#tries").await;

    page.open_tab("words").await;
    let stored = |field: &str| number(&revisions[open][field]).expect("the history has several revisions");
    let (button, target) = match reverted {
        Some(_) => ("#redo", open),
        None if revisions[open]["next"].is_null() => ("#undo", stored("from")),
        None => ("#redo", stored("next")),
    };
    page.click(button).await;
    editor_has(page, button, reverted.unwrap_or(&texts[target])).await;

    for nth in (0..revisions.len()).filter(|nth| ![open, target].contains(nth)) {
        page.open_tab("tries").await;
        // The rows are replaced when a run ends, so one script finds the row and clicks it.
        let choose = format!(
            "const row = document.querySelector(\"[data-revision='{nth}']\");
            row?.querySelector('.row-button').click();
            return row?.hasAttribute('aria-current') === true"
        );
        page.shown("the chosen revision", &choose).await;
        page.open_tab("words").await;
        editor_has(page, &format!("revision {nth}"), &texts[nth]).await;
    }
}

/// Follows the release's links to the playground. The first has no goal, and opens the saved one.
async fn follows_links_to_the_playground(page: &Page, release: &str) {
    let mut goals = Vec::new();
    for line in read(release, "links.txt").lines().filter(|line| line.contains("&story=playground")) {
        let (fragment, _) = line.split_once('\t').expect("the numbers follow the link");
        let link = Link::parse(fragment).expect(fragment);
        let scenario = link.document().expect(fragment).scenario().expect(fragment);
        let goal = link.tab.as_deref().and_then(|tab| tab.strip_prefix("goal,"));
        page.enter(&format!("#{fragment}")).await;
        page.element(&format!("#playground [data-goal='{}'][aria-current]", goal.unwrap_or("clock"))).await;
        page.shows_run(fragment, &simulate(&scenario)).await;
        // Each link with a goal reaches it.
        let is_reached = async || !page.texts("#playground-done").await.is_empty();
        page.wait_for(fragment, &goal.is_some(), is_reached).await;
        if goal.is_none() {
            assert_eq!(page.attrs("#playground .goals .done", "data-goal").await, ["pause", "clock"]);
        }
        goals.push(goal.unwrap_or_default().to_owned());
    }
    assert_eq!(goals, ["", "pause", "clock", "failover", "repair"]);
}

/// One browser goes through the releases up to the first with a list, so that load also reads what the earlier loads have stored.
#[test]
fn saved_state_and_links_to_the_playground_open_whole() {
    in_browser("released-state", Site::of(dist()), async |page| {
        let mut expected: BTreeMap<String, Value> = BTreeMap::new();
        for release in WITHOUT_LIST {
            let saved = state(release, "local-storage.json");
            let entry = json!({
                "text": saved["fencepost-document"],
                "draft": saved["fencepost-draft"],
                "variant": saved.get("fencepost-variant"),
            });
            load(&page, &saved).await;
            shows_entry(&page, &entry).await;
            keeps_progress(&page, &saved).await;
            let mut ids = entries(&storage(&page).await).into_keys();
            let id = ids.find(|id| !expected.contains_key(id)).expect("the document has become an entry");
            expected.insert(id, entry);
        }
        let release = "f6b1ee8b";
        let saved = state(release, "local-storage.json");
        expected.extend(entries(&saved));
        load(&page, &saved).await;
        shows_entry(&page, &expected[&saved["fencepost-start"]]).await;
        keeps_progress(&page, &saved).await;
        follows_links_to_the_playground(&page, release).await;
        // No link has replaced a scenario, or added one.
        assert_eq!(page.stored().await.len(), expected.len());
        for (id, entry) in &expected {
            opens_whole(&page, id, entry).await;
        }
    });
}

/// The state and the links are those of one visit that reached all five goals.
#[test]
fn the_five_goals_keep_their_progress_and_their_links() {
    const GOALS: [&str; 5] = ["pause", "clock", "failover", "repair", "provider"];
    in_browser("released-goals", Site::of(dist()), async |page| {
        let saved = state("7034d8b4", "local-storage.json");
        let entry = &entries(&saved)[&saved["fencepost-start"]];
        load(&page, &saved).await;
        page.element("#playground [data-goal='provider'][aria-current]").await;
        assert_eq!(page.attrs("#playground .goals .done", "data-goal").await, GOALS);
        keeps_progress(&page, &saved).await;
        page.open_tab("words").await;
        editor_has(&page, "the saved repair", &text(&entry["text"])).await;
        // The history has no branches, and is too long for its tab to list every revision.
        let revisions: Vec<Value> = serde_json::from_str(&text(&entry["history"])).expect("JSON");
        for earlier in revision_texts(&revisions).iter().rev().skip(1) {
            page.click("#undo").await;
            editor_has(&page, "the revision before", earlier).await;
        }

        let links = read("7034d8b4", "links.txt");
        for goal in GOALS {
            let line = links.lines().find(|line| line.contains(&format!("&tab=goal,{goal}&"))).expect(goal);
            let (fragment, _) = line.split_once('\t').expect("the numbers follow the link");
            let document = Link::parse(fragment).and_then(|link| link.document()).expect(goal);
            page.enter(&format!("#{fragment}")).await;
            page.element(&format!("#playground [data-goal='{goal}'][aria-current]")).await;
            page.element("#playground-done").await;
            page.open_tab("words").await;
            let shown = async || Document::parse(&page.value("#document").await).ok();
            page.wait_for(goal, &Some(document), shown).await;
        }
    });
}

/// The state and the links are those of one visit that opened each variant, and moved a fault in each story.
#[test]
fn the_chapters_and_the_postgresql_designs_keep_their_edits_and_their_links() {
    in_browser("released-chapters", Site::of(dist()), async |page| {
        let saved = state("f4262545", "local-storage.json");
        let entries = entries(&saved);
        load(&page, &saved).await;
        shows_entry(&page, &entries[&saved["fencepost-start"]]).await;
        for (id, entry) in &entries {
            opens_whole(&page, id, entry).await;
        }
        for line in read("f4262545", "links.txt").lines() {
            let (fragment, _) = line.split_once('\t').expect("the numbers follow the link");
            let document = Link::parse(fragment).and_then(|link| link.document()).expect(fragment);
            page.enter(&format!("#{fragment}")).await;
            page.shows_run(fragment, &simulate(&document.scenario().expect(fragment))).await;
        }
    });
}

/// The state is that of one visit that went through two chapters, and reached the goal of each.
#[test]
fn the_way_through_the_chapters_continues() {
    in_browser("released-progress", Site::of(dist()), async |page| {
        let saved = state("0562c3a0", "local-storage.json");
        load(&page, &saved).await;
        is_at_goal(&page, "clock").await;
        assert_eq!(page.attrs(".places > .done", "value").await, ["1", "2"]);
        keeps_progress(&page, &saved).await;
        page.open_tab("words").await;
        editor_has(&page, "the saved goal", &text(&entries(&saved)[&saved["fencepost-start"]]["text"])).await;
        page.click("#playground-on").await;
        page.element(".places > [value='3'][aria-current]").await;
    });
}

/// The state is that of one visit that finished the first chapter, and then dragged its pause until the run was continued.
#[test]
fn a_continued_run_keeps_its_duration_and_the_chapters_their_progress() {
    in_browser("released-continued", Site::of(dist()), async |page| {
        let saved = state("3a7c049d", "local-storage.json");
        let id = &saved["fencepost-start"];
        let entry = &entries(&saved)[id];
        load(&page, &saved).await;
        shows_entry(&page, entry).await;
        let shown = Document::parse(&page.value("#document").await).expect("the text is valid");
        assert_eq!(shown.get("duration").as_deref(), Some("46s"));
        assert_eq!(page.attrs(".places > .done", "value").await, ["1"]);
        keeps_progress(&page, &saved).await;
        opens_whole(&page, id, entry).await;
    });
}

/// The state is that after the chapters 1, 2 and 4, at the goal to which the second has led. Each has a line under its name.
#[test]
fn the_chapters_keep_their_progress_by_name() {
    in_browser("released-names", Site::of(dist()), async |page| {
        let saved = state("331be150", "local-storage.json");
        let entries = entries(&saved);
        load(&page, &saved).await;
        is_at_goal(&page, "clock").await;
        assert_eq!(page.attrs(".places > .done", "value").await, ["1", "2", "4"]);
        keeps_progress(&page, &saved).await;
        page.open_tab("words").await;
        editor_has(&page, "the saved goal", &text(&entries[&saved["fencepost-start"]]["text"])).await;
        page.click("#playground-on").await;
        page.element(".places > [value='3'][aria-current]").await;
        let edited = entries.iter().find(|(_, entry)| entry["story"] == "early-expiry");
        let (id, entry) = edited.expect("the second chapter has an edit");
        opens_whole(&page, id, entry).await;
    });
}

/// The state is that of one visit that edited a story with regions and two scenarios with presets. One has an invalid draft.
#[test]
fn scenarios_with_regions_and_presets_open_whole() {
    in_browser("released-presets", Site::of(dist()), async |page| {
        let saved = state("e8a04ff7", "local-storage.json");
        let entries = entries(&saved);
        load(&page, &saved).await;
        shows_entry(&page, &entries[&saved["fencepost-start"]]).await;
        for (id, entry) in &entries {
            opens_whole(&page, id, entry).await;
        }
    });
}

#[test]
fn the_address_of_a_frame_shows_only_its_figure() {
    in_browser("released-figure-link", Site::of(dist()), async |page| {
        let address = read("0562c3a0", "figure-link.txt");
        let (_, fragment) = address.trim().split_once('#').expect("the address has a link");
        let document = Link::parse(fragment).and_then(|link| link.document()).expect(fragment);
        page.visit(address.trim()).await;
        let run = simulate(&document.scenario().expect(fragment)).explained();
        page.shows_banner_of(Host::Page, "the figure", &run).await;
        page.element("[data-add=pause]").await;
        assert_eq!(page.texts(".header, .side").await, [""; 0]);
    });
}

#[test]
fn an_open_lesson_resumes() {
    in_browser("released-lesson", Site::of(dist()), async |page| {
        let saved = state("f6b1ee8b", "local-storage-lesson.json");
        load(&page, &saved).await;
        let steps = case("redis", None).document.scenario().expect("the story is valid").step;
        page.wait_for("the step", &steps[2].text, async || page.text("#lesson-say").await).await;
        page.element("#lesson:not([hidden])").await;
        keeps_progress(&page, &saved).await;
    });
}

//! A property test of the page's state, which needs no browser: two tabs on one storage do random things, and nothing is
//! lost that the user has not deleted. Each edit writes a mark of its own into the scenario, such as `<12>`.

mod storage;

use std::collections::BTreeSet;

use any_spawner::Executor;
use editor::Move;
use kernel::{Rng, Stream};
use leptos::prelude::*;
use leptos::task::tick;
use scenario::link::Link;
use wasm_bindgen_test::wasm_bindgen_test;

use super::history::History;
use super::lesson::progress::SavedProgress;
use super::lesson::{Answer, stored};
use super::library::{Entry, Item, Library, PendingWrite};
use super::session::{Choice, OpenRequest, Session};
use crate::ui::shared::Shared;
use storage::Browser;

const SEEDS: u64 = 16;
const ACTIONS: usize = 80;

/// A chapter, and another story.
const STORIES: [&str; 2] = ["double-charge", "redis"];
const LINES_OF_PROGRESS: [&str; 3] = ["redis", "playground", "chapter:pause"];
/// One typo breaks the syntax, and the other one a rule.
const TYPOS: [&str; 2] = ["~~\n", "duraton = 1\n"];
const FILE: &str = r#"title = "File"
keywords = "MARK"
version = 1
duration = "2s"
lock = { kind = "redis", ttl = "1s" }
worker = [{ name = "A", program = [{ acquire = "job" }, { release = "job" }] }]
"#;

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Action {
    Edit,
    Gesture,
    Type,
    Typo,
    Correct,
    Revert,
    Undo,
    Redo,
    Rename,
    OpenFile,
    OpenInvalidFile,
    OpenStory,
    OpenOwn,
    OpenSame,
    FollowLink,
    Delete,
    Restore,
    Reload,
    Answer,
    StartOver,
    Fill,
    Deliver,
}

/// Every action, and more often those that lead to conflicts.
const CHOICES: &[Action] = {
    use self::Action::{
        Answer, Correct, Delete, Deliver, Edit, Fill, FollowLink, Gesture, OpenFile, OpenInvalidFile,
        OpenOwn, OpenSame, OpenStory, Redo, Reload, Rename, Restore, Revert, StartOver, Type, Typo, Undo,
    };
    &[
        Edit,
        Edit,
        Edit,
        Gesture,
        Type,
        Type,
        Typo,
        Typo,
        Correct,
        Correct,
        Revert,
        Undo,
        Undo,
        Redo,
        Rename,
        OpenFile,
        OpenInvalidFile,
        OpenStory,
        OpenOwn,
        OpenSame,
        OpenSame,
        FollowLink,
        Delete,
        Restore,
        Reload,
        Reload,
        Answer,
        Answer,
        Answer,
        StartOver,
        Fill,
        Deliver,
        Deliver,
        Deliver,
        Deliver,
    ]
};

type Marks = BTreeSet<usize>;

fn marks(text: &str) -> Marks {
    text.split('<').filter_map(|part| part.split_once('>')?.0.parse().ok()).collect()
}

/// Returns the marks that the user sees on opening an entry.
fn shown_marks(entry: &Entry) -> Marks {
    marks(entry.draft.as_ref().unwrap_or(&entry.text))
}

/// Returns the marks of an entry and of all its revisions.
fn all_marks(entry: &Entry) -> Marks {
    let history = entry.history.as_deref().and_then(History::from_json);
    let revisions = (0..).map_while(|nth| history.as_ref()?.saved_text(nth));
    revisions.flat_map(|text| marks(&text)).chain(marks(&entry.text)).chain(shown_marks(entry)).collect()
}

struct Tab {
    owner: Owner,
    session: Session,
    progress: RwSignal<SavedProgress>,
}

impl Tab {
    fn open(
        browser: Browser,
        nth: usize,
        link: Option<Link>,
        id: Option<String>,
        pending: Vec<PendingWrite>,
    ) -> Self {
        let owner = Owner::new_root(None);
        let (session, progress) = owner.with(|| {
            let library = Library::new(browser.storage_of(nth), pending);
            let session = Session::resume(library, link.map(Ok), id).unwrap();
            session.save_each_change();
            (session, stored::progress(session))
        });
        Self { owner, session, progress }
    }

    /// Returns the text in the editor.
    fn text(&self) -> String {
        let draft = self.session.draft.get().map(|draft| draft.text);
        draft.unwrap_or_else(|| self.session.document.get().document.to_toml())
    }
}

/// Lets the effects run, and those that they wake.
async fn settle() {
    for _ in 0..4 {
        tick().await;
    }
}

struct World {
    browser: Browser,
    tabs: [Tab; 2],
    rng: Rng,
    log: String,
    /// Edits that must be in a scenario or in its history.
    kept: Marks,
    /// Those among them that must be in a scenario as it opens.
    current: Marks,
    /// Lines of progress, each with a step that has an answer.
    answers: BTreeSet<(&'static str, usize)>,
    deleted: Vec<Shared<Item>>,
}

impl World {
    fn new(seed: u64) -> Self {
        let browser = Browser::new();
        Self {
            browser,
            tabs: [0, 1].map(|nth| Tab::open(browser, nth, None, None, Vec::new())),
            rng: Rng::new(Stream::new(seed, 0, 0)),
            log: format!("seed {seed}:"),
            kept: Marks::new(),
            current: Marks::new(),
            answers: BTreeSet::new(),
            deleted: Vec::new(),
        }
    }

    fn pick<T: Clone>(&mut self, all: &[T]) -> Option<T> {
        all.get(self.rng.below(all.len().max(1) as u64) as usize).cloned()
    }

    /// Does an action whose mark is `number`. Returns `None` if it was impossible, or if the page has rejected it.
    async fn act(&mut self, nth: usize, action: Action, number: usize) -> Option<()> {
        let (session, other) = (self.tabs[nth].session, self.tabs[1 - nth].session);
        let (library, text, mark) = (session.library, self.tabs[nth].text(), format!("<{number}>"));
        let keywords =
            format!("{} {mark}", session.document.get().document.get("keywords").unwrap_or_default());
        let file = FILE.replace("MARK", &mark);
        session.rejection.set(None);
        match action {
            Action::Edit => _ = session.set_or_reset(&document::Path::parse("keywords"), &keywords),
            Action::Gesture => {
                session.move_by_key(Move::set(vec![(document::Path::parse("keywords"), keywords)]));
                session.let_go();
            }
            Action::Type => _ = session.edit_text(&format!("{text}# {mark}\n"), self.rng.below(2) == 0),
            Action::Typo => _ = session.edit_text(&format!("{}{text}# {mark}\n", self.pick(&TYPOS)?), false),
            Action::Correct => {
                session.draft.get()?;
                let corrected = TYPOS.iter().fold(text.clone(), |text, typo| text.replace(typo, ""));
                assert!(session.edit_text(&corrected, false), "{}", self.log);
            }
            Action::Revert => {
                session.draft.get().filter(|_| !session.is_blank())?;
                let valid = session.document.get().document.to_toml();
                session.revert_draft();
                assert_eq!(self.tabs[nth].text(), valid, "{}", self.log);
                session.undo();
                assert_eq!(self.tabs[nth].text(), text, "{}", self.log);
                session.redo();
                assert_eq!(self.tabs[nth].text(), valid, "{}", self.log);
            }
            Action::Undo => session.can_undo().then(|| session.undo())?,
            Action::Redo => session.can_redo().then(|| session.redo())?,
            Action::Rename => {
                let item = self.pick(&library.items.get())?;
                let entry = item.entry.as_ref()?;
                session.rename(&item.key, entry, &format!("{} {mark}", entry.title)).ok()?;
                self.kept.insert(number);
                self.current.insert(number);
            }
            Action::OpenFile => _ = session.open_new(&file),
            Action::OpenInvalidFile => _ = session.open_new(&format!("{}{file}", self.pick(&TYPOS)?)),
            Action::OpenStory => {
                session.choose(&Choice { story: self.pick(&STORIES)?.to_owned(), variant: None })
            }
            Action::OpenOwn | Action::OpenSame => {
                let mut items = library.items.get();
                items.retain(|item| action == Action::OpenOwn || Some(&item.key.id) == other.id().as_ref());
                let item = self.pick(&items)?;
                session.open_entry(&item.key, item.entry.as_ref()?);
            }
            Action::FollowLink => session.switch_to(OpenRequest::of(&other.link()).unwrap(), None),
            Action::Delete => {
                let item = self.pick(&library.items.get())?;
                library.delete(&item.key);
                let gone = all_marks(item.entry.as_ref()?);
                self.kept.retain(|mark| !gone.contains(mark));
                self.current.retain(|mark| !gone.contains(mark));
                self.deleted.push(item);
            }
            Action::Restore => {
                let item = self.deleted.pop()?;
                self.kept.extend(all_marks(item.entry.as_ref()?));
                library.restore(item);
            }
            Action::Reload => self.reload(nth).await,
            Action::Answer => {
                let story = self.pick(&LINES_OF_PROGRESS)?;
                let mut progress = self.tabs[nth].progress.get().of(story);
                progress.put_at(number, Answer::Done);
                self.tabs[nth].progress.write().take(progress);
                self.answers.insert((story, number));
            }
            Action::StartOver => {
                // Otherwise, it would be open which of two unseen changes is the later one.
                (!self.browser.contents().is_full).then_some(())?;
                self.deliver_all().await;
                let story = LINES_OF_PROGRESS[0];
                let mut progress = self.tabs[nth].progress.get().of(story);
                progress.start_over();
                self.tabs[nth].progress.write().take(progress);
                self.answers.retain(|(of, _)| *of != story);
                self.deliver_all().await;
            }
            Action::Fill => {
                let is_full = !self.browser.contents().is_full;
                self.browser.contents().is_full = is_full;
            }
            Action::Deliver => {
                self.browser.deliver(nth);
                session.catch_up(self.rng.below(4) > 0);
            }
        }
        settle().await;
        self.tabs[nth].session.rejection.get().is_none().then_some(())
    }

    /// Lets both tabs learn of each other's writes, until neither writes any more.
    async fn deliver_all(&self) {
        for _ in 0..5 {
            let mut was_news = false;
            for (nth, tab) in self.tabs.iter().enumerate() {
                settle().await;
                was_news |= self.browser.deliver(nth);
                tab.session.catch_up(true);
            }
            settle().await;
            if !was_news && !self.browser.deliver(0) {
                return;
            }
        }
        panic!("the tabs never stop writing; {}", self.log);
    }

    /// A reload takes longer than the way of a write to the other tab.
    async fn reload(&mut self, nth: usize) {
        self.deliver_all().await;
        let (session, text) = (self.tabs[nth].session, self.tabs[nth].text());
        session.let_go_and_save();
        let versions = session
            .library
            .items
            .get()
            .iter()
            .filter(|item| Some(&item.key.id) == session.id().as_ref())
            .count();
        let has_warned = session.library.has_unsaved_progress.get();
        let (link, id, pending) = (session.link(), session.id(), session.library.pending_writes());
        self.tabs[nth].owner.cleanup();
        self.tabs[nth] = Tab::open(self.browser, nth, Some(link), id, pending);
        if versions == 1 {
            assert_eq!(self.tabs[nth].text(), text, "{}", self.log);
        }
        if has_warned {
            let known = self.tabs.each_ref().map(|tab| tab.progress.get());
            self.answers
                .retain(|(story, step)| known.iter().any(|known| known.of(story).answer_to(*step).is_some()));
        }
    }

    /// Does an action, and notes what it must keep.
    async fn step(&mut self, nth: usize, action: Action, number: usize) -> bool {
        self.log += &format!(" {number}:{action:?}({nth})");
        let before = marks(&self.tabs[nth].text());
        let had_draft = self.tabs[nth].session.draft.get().is_some();
        let is_done = self.act(nth, action, number).await.is_some();
        let (session, shown) = (self.tabs[nth].session, marks(&self.tabs[nth].text()));
        let is_edit = matches!(action, Action::Edit | Action::Gesture | Action::Type | Action::Typo);
        let is_file = matches!(action, Action::OpenFile | Action::OpenInvalidFile);
        if is_edit || is_file {
            assert_eq!(
                is_done,
                !(had_draft && matches!(action, Action::Edit | Action::Gesture)),
                "{}",
                self.log
            );
            assert_eq!(shown.contains(&number), is_done, "{}", self.log);
        }
        if is_edit || action == Action::Correct {
            assert!(shown.is_superset(&before), "{}", self.log);
        }
        if (is_edit || is_file) && is_done {
            self.kept.insert(number);
            // Edits of a story move to its history when the user edits the story anew.
            if session.choice.get().story.is_empty() {
                self.current.insert(number);
            }
        }
        if matches!(action, Action::Revert | Action::Undo | Action::Redo) {
            self.current.retain(|mark| shown.contains(mark) || !before.contains(mark));
        }
        self.check();
        is_done
    }

    fn stored_entries(&self) -> Vec<Entry> {
        self.browser.contents().disk.values().filter_map(|json| serde_json::from_str(json).ok()).collect()
    }

    /// Checks that each edit is stored, or else in a scenario that its tab calls unsaved.
    fn check(&self) {
        let mut entries = self.stored_entries();
        for tab in &self.tabs {
            entries.extend(tab.session.library.unsaved().iter().filter_map(|item| item.entry.clone()));
            let saved = tab.session.stored_id().and_then(|_| tab.session.library.get(&tab.session.key()?));
            if let Some(entry) = saved.as_ref().and_then(|item| item.entry.as_ref()) {
                assert_eq!(*entry.draft.as_ref().unwrap_or(&entry.text), tab.text(), "{}", self.log);
            }
        }
        for (expected, found) in
            [(&self.kept, all_marks as fn(&Entry) -> Marks), (&self.current, shown_marks)]
        {
            let found: Marks = entries.iter().flat_map(found).collect();
            assert!(expected.is_subset(&found), "lost {:?}; {}", expected.difference(&found), self.log);
        }
    }

    /// With room in the storage, everything gets stored, and both tabs and a new one have all progress.
    async fn finish(mut self) {
        self.browser.contents().is_full = false;
        self.deliver_all().await;
        self.reload(0).await;
        self.check();
        for Tab { session, progress, .. } in &self.tabs {
            let library = session.library;
            assert!(library.unsaved().is_empty() && !library.has_unsaved_progress.get(), "{}", self.log);
            let is_outdated =
                |key| library.get(&key).is_none() && library.find(&|newer, _| newer.id == key.id).is_some();
            assert!(!session.key().is_some_and(is_outdated), "{}", self.log);
            let lines = LINES_OF_PROGRESS.map(|story| (story, progress.get().of(story)));
            let answered = lines.iter().flat_map(|(story, line)| {
                (0..ACTIONS).filter(|step| line.answer_to(*step).is_some()).map(|step| (*story, step))
            });
            assert_eq!(answered.collect::<BTreeSet<_>>(), self.answers, "{}", self.log);
        }
        self.tabs.iter().for_each(|tab| tab.owner.cleanup());
    }
}

#[wasm_bindgen_test]
async fn no_accepted_edit_and_no_progress_is_lost() {
    // Another test may have done this.
    let _ = Executor::init_wasm_bindgen();
    let mut done = BTreeSet::new();
    for seed in 0..SEEDS {
        let mut world = World::new(seed);
        settle().await;
        for number in 0..ACTIONS {
            let (nth, action) = (world.rng.below(2) as usize, world.pick(CHOICES).unwrap());
            if world.step(nth, action, number).await {
                done.insert(action);
            }
        }
        world.finish().await;
    }
    assert_eq!(done, CHOICES.iter().copied().collect());
}

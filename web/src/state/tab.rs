//! The open tab of the side panel, and its name in links.

use leptos::prelude::*;

use crate::state::scope::Scope;
use crate::state::search::Goal;

/// Stands in a link in place of the tab while the table of locks is open.
pub(crate) const LOCKS_IN_LINK: &str = "locks";

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Tab {
    Now,
    Why,
    Events,
    Tune,
    Setup,
    Safety,
    History,
    Charts,
    Code,
    Editor,
    Legend,
    Import,
    Repair,
}

/// Each tab with its id and its label. Links contain the ids, so they must not change.
const TABS: [(Tab, &str, &str); 13] = [
    (Tab::Now, "now", "Now"),
    (Tab::Why, "why", "Why"),
    (Tab::Events, "events", "Events"),
    (Tab::Tune, "tune", "Tune"),
    (Tab::Setup, "setup", "Setup"),
    (Tab::Safety, "fixes", "Is it safe?"),
    (Tab::History, "tries", "History"),
    (Tab::Charts, "charts", "Charts"),
    (Tab::Code, "code", "Code"),
    (Tab::Editor, "words", "Document"),
    (Tab::Legend, "legend", "Legend"),
    (Tab::Import, "import", "Import"),
    (Tab::Repair, "repair", "Repair"),
];

impl Tab {
    /// The tabs that are always listed. A button opens each of the others.
    pub(crate) const LISTED: &[Self] =
        &[Self::Why, Self::Safety, Self::Now, Self::Events, Self::Tune, Self::Setup];
    pub(crate) const LISTED_IN_CHAPTERS: &[Self] = &[Self::Why, Self::Now, Self::Events, Self::Setup];
    /// The same while the playground asks for a repair.
    pub(crate) const LISTED_AT_REPAIR: &[Self] =
        &[Self::Repair, Self::Why, Self::Now, Self::Events, Self::Setup];

    pub(crate) fn id(self) -> &'static str {
        TABS[self as usize].1
    }

    pub(crate) fn label(self) -> &'static str {
        TABS[self as usize].2
    }

    fn named(name: &str) -> Option<Self> {
        match name {
            "state" => Some(Self::Now),
            "steps" => Some(Self::Why),
            "curves" => Some(Self::Tune),
            "break" => Some(Self::Safety),
            // The playground opens it at its goals.
            "repair" => None,
            _ => TABS.iter().find(|(_, id, _)| *id == name).map(|(tab, ..)| *tab),
        }
    }
}

#[derive(Clone, Copy)]
pub(crate) struct OpenTab {
    pub(crate) tab: RwSignal<Tab>,
    /// True if "Now" shows the state of every process.
    pub(crate) shows_details: RwSignal<bool>,
    /// True if "Now" has the heartbeats among its messages.
    pub(crate) shows_heartbeats: RwSignal<bool>,
    /// True if "Why" shows more than the steps.
    pub(crate) shows_chains: RwSignal<bool>,
    /// True if a link has asked for Curves, which Tune otherwise folds.
    pub(crate) shows_curves: RwSignal<bool>,
    /// True while the table of locks covers the page.
    pub(crate) shows_locks: RwSignal<bool>,
    /// The goal of Tune.
    pub(crate) goal: RwSignal<Option<Goal>>,
    /// Name that a link has while "Why" shows the steps: that of the playground's goal.
    pub(crate) in_place_of_why: RwSignal<Option<String>>,
    /// Notifies the side panel that a button elsewhere has opened a tab.
    pub(crate) requested: Trigger,
}

impl OpenTab {
    pub(crate) fn new(scope: Scope) -> Self {
        Self {
            tab: RwSignal::new(Tab::Why),
            shows_chains: RwSignal::new(false),
            shows_details: RwSignal::new(false),
            shows_heartbeats: RwSignal::new(false),
            shows_curves: scope.signal(),
            shows_locks: scope.signal(),
            goal: scope.signal(),
            in_place_of_why: RwSignal::new(None),
            requested: Trigger::new(),
        }
    }

    pub(crate) fn from_context() -> Self {
        expect_context()
    }

    /// Opens a tab, and brings it into view.
    pub(crate) fn show(self, tab: Tab) {
        self.tab.set(tab);
        self.requested.notify();
    }

    /// Opens "Now" for a message, which may be a heartbeat.
    pub(crate) fn show_now(self, is_heartbeat: bool) {
        self.shows_heartbeats.set(is_heartbeat);
        self.show(Tab::Now);
    }

    /// Opens a tab, or leaves it if it is open.
    pub(crate) fn toggle(self, tab: Tab) {
        self.show(if self.tab.get_untracked() == tab { Tab::Why } else { tab });
    }

    /// Opens the tab that a link names, if it exists. A goal can follow the name after a comma.
    pub(crate) fn follow_link(self, name: Option<&str>) {
        let (name, goal) = name.map(|name| name.split_once(',').unwrap_or((name, ""))).unzip();
        self.goal.set(goal.and_then(Goal::from_link));
        self.shows_locks.set(name == Some(LOCKS_IN_LINK));
        if let Some(tab) = name.and_then(Tab::named) {
            self.tab.set(tab);
            self.shows_details.set(name == Some("state"));
            self.shows_curves.set(name == Some("curves"));
            self.shows_chains.set(name == Some("why"));
        }
    }

    /// Returns the name for a link.
    pub(crate) fn name_in_link(self) -> String {
        match (self.tab.get_untracked(), self.goal.get_untracked()) {
            _ if self.shows_locks.get_untracked() => LOCKS_IN_LINK.to_owned(),
            (tab @ (Tab::Why | Tab::Repair), _)
                if tab == Tab::Repair || !self.shows_chains.get_untracked() =>
            {
                self.in_place_of_why.get_untracked().unwrap_or_else(|| "steps".to_owned())
            }
            (tab @ Tab::Tune, Some(goal)) => format!("{},{goal}", tab.id()),
            (tab, _) => tab.id().to_owned(),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[wasm_bindgen_test::wasm_bindgen_test(unsupported = test)]
    fn every_name_of_a_link_opens_its_tab() {
        for (tab, id, _) in TABS.into_iter().filter(|(tab, ..)| *tab != Tab::Repair) {
            assert_eq!((tab.id(), Tab::named(id)), (id, Some(tab)));
        }
        let aliases = ["state", "curves", "break", "x"].map(Tab::named);
        assert_eq!(aliases, [Some(Tab::Now), Some(Tab::Tune), Some(Tab::Safety), None]);
    }

    #[wasm_bindgen_test::wasm_bindgen_test(unsupported = test)]
    fn the_goal_and_the_table_of_locks_stay_with_their_scenario() {
        let scope = Scope::default();
        let tabs = OpenTab::new(scope);
        for name in ["tune,job:30s", "locks"] {
            tabs.follow_link(Some(name));
            assert_eq!(tabs.name_in_link(), name);
            scope.reset();
            assert_eq!(tabs.name_in_link(), "tune");
        }
    }
}

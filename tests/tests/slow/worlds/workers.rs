//! Generates random workers: the policies of their client libraries, and their programs.

use super::draw::{Draw, Kind, Routine};
use super::locks::Waits;

impl Draw {
    /// Adds a worker that acquires these locks, each for the store of the same number.
    pub(crate) fn worker(&mut self, number: u64, locks: &[u64]) {
        self.line("[[worker]]");
        self.pair("name", format!("\"W{number}\""));
        let start = self.ms(0, 5_000);
        self.pair("start", start);
        if self.once_in(2) {
            let margin = self.ms(0, 1_500);
            self.pair("margin", margin);
        }
        self.renewal();
        let wait = match (self.waits, self.below(2)) {
            (Waits::Queue, _) => "\"queue\"".to_owned(),
            (Waits::PollOrWatch, 1) => "\"watch\"".to_owned(),
            (Waits::PollOrWatch | Waits::Poll, _) => {
                format!("{{ poll = {} }}", self.ms(200, 2_000))
            }
        };
        self.pair("wait", wait);
        if self.kind == Kind::Any && self.once_in(4) {
            self.pair("send_token", "false");
        }
        if self.once_in(3) {
            let timeout = self.ms(100, 2_000);
            self.pair("store_timeout", timeout);
        }
        // Reading a journal does not show whether a write succeeded.
        if self.once_in(3) && !self.text.contains("kind = \"journal\"") {
            self.pair("on_store_timeout", "\"read-first\"");
        }
        for key in ["on_rejected_write", "on_lock_loss"] {
            if self.once_in(2) {
                let then = self.one_of(&["stop", "restart", "ignore"]);
                self.pair(key, format!("\"{then}\""));
            }
        }
        match self.routine {
            Some(routine) => self.routine_program(routine),
            None => self.program(locks),
        }
    }

    fn routine_program(&mut self, routine: Routine) {
        let mut steps = Vec::new();
        if routine == Routine::Job && !self.once_in(3) {
            steps.push(format!("{{ take = \"S1\", every = {} }}", self.ms(200, 1_000)));
        }
        steps.push("{ acquire = \"L1\" }".to_owned());
        if !self.once_in(6) {
            steps.push(format!("{{ {} = \"S1\" }}", self.one_of(&["claim", "claim", "read"])));
        }
        let check = self.one_of(&["", "{ check = \"stop-time\" }, "]);
        let (work, effects) = (self.ms(300, 1_500), self.below(3));
        let pass = format!("[{{ work = {work} }}, {check}{{ write = \"S1\", effects = {effects} }}]");
        steps.push(match routine {
            Routine::Leader => format!("{{ repeat = {}, steps = {pass} }}", self.between(20, 120)),
            Routine::Schedule(_) => format!("{{ items = 2, steps = {pass} }}"),
            Routine::Job => format!("{{ items = 4, steps = {pass} }}, {{ finish = \"S1\" }}"),
        });
        // A leader that releases its lock has a successor.
        if (routine == Routine::Leader) == self.once_in(10) {
            steps.push("{ release = \"L1\" }".to_owned());
        }
        if let Routine::Schedule(every) = routine {
            self.pair("every", format!("\"{every}s\""));
        }
        self.pair("program", format!("[{}]", steps.join(", ")));
    }

    fn renewal(&mut self) {
        let mut renew = Vec::new();
        if self.once_in(2) {
            renew.push(format!("every = {}", self.ms(300, 1_900)));
        }
        if self.once_in(2) {
            renew.push(format!("timeout = {}", self.ms(50, 1_500)));
        }
        if self.routine.is_some() && self.once_in(12) {
            renew.push(format!("max_duration = {}", self.ms(5_000, 60_000)));
        }
        if self.once_in(3) {
            renew.push("anchor = \"received\"".to_owned());
        }
        if self.once_in(3) {
            renew.push("clock = \"wall\"".to_owned());
        }
        if self.once_in(2) {
            let give_up = self.one_of(&["stop-time", "deadline", "first-error", "never"]);
            renew.push(format!("give_up = \"{give_up}\""));
        }
        self.pair("renew", format!("{{ {} }}", renew.join(", ")));
    }

    fn program(&mut self, locks: &[u64]) {
        let mut steps = Vec::new();
        if self.once_in(5) {
            steps.push(format!("{{ take = \"S{}\", every = {} }}", locks[0], self.ms(200, 1_000)));
        }
        for lock in locks {
            steps.push(format!("{{ acquire = \"L{lock}\" }}"));
        }
        for store in locks {
            steps.extend(self.work(*store));
        }
        for lock in locks.iter().rev() {
            if !self.once_in(4) {
                steps.push(format!("{{ release = \"L{lock}\" }}"));
            }
        }
        if self.kind == Kind::Any && !locks.contains(&1) && self.once_in(2) {
            steps.push("{ write = \"S1\" }".to_owned()); // Without its lock.
        }
        let times = self.between(1, 3);
        let steps = steps.join(", ");
        let program = if times == 1 { steps } else { format!("{{ repeat = {times}, steps = [{steps}] }}") };
        self.pair("program", format!("[{program}]"));
    }

    /// Returns the steps for one store, which run while the worker holds the lock.
    fn work(&mut self, store: u64) -> Vec<String> {
        let raises_first = self.kind == Kind::Protected;
        let mut steps = Vec::new();
        if !raises_first && self.once_in(4) {
            steps.push(format!("{{ read = \"S{store}\" }}"));
        }
        if raises_first || !self.once_in(3) {
            steps.push(format!("{{ claim = \"S{store}\" }}"));
        }
        let mut round = vec![format!("{{ work = {} }}", self.ms(10, 1_500))];
        if self.once_in(2) {
            round.push("{ check = \"stop-time\" }".to_owned());
            round.push(format!("{{ work = {} }}", self.ms(0, 300)));
        }
        if self.once_in(6) {
            round.push(format!("{{ read = \"S{store}\" }}"));
        }
        let effects = self.between(0, 100);
        round.push(format!("{{ write = \"S{store}\", effects = {effects} }}"));
        let count = self.between(1, 12);
        let verb = self.one_of(&["items", "repeat"]);
        steps.push(format!("{{ {verb} = {count}, steps = [{}] }}", round.join(", ")));
        if self.once_in(2) {
            steps.push(format!("{{ finish = \"S{store}\" }}"));
        }
        if self.once_in(8) && self.has_plain_keys {
            steps.push("{ put = \"beside\" }".to_owned());
        }
        steps
    }
}

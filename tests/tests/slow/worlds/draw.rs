//! Generates random scenario documents as text.

use std::fmt::Write as _;

use kernel::{Rng, Stream};

use super::locks::{Guarantees, Waits};

/// A random scenario with its expected properties.
#[derive(Clone, Debug)]
pub(crate) struct RandomScenario {
    /// The document.
    pub(crate) text: String,
    /// True if every write has a token, every store compares it and applies the write in one step,
    /// every program raises the fence before it reads or writes, and no disk loses data.
    pub(crate) is_protected: bool,
    /// True if the disks of the lock service and the stores lose no persisted data.
    pub(crate) disks_are_durable: bool,
    /// Guarantees of the lock service.
    pub(crate) guarantees: Guarantees,
}

/// Generates the scenario of this kind with this seed.
pub(crate) fn draw(seed: u64, kind: Kind) -> RandomScenario {
    draw_with(seed, kind, None)
}

/// Generates a scenario with one store and few faults, whose workers all have this routine.
pub(crate) fn draw_routine(seed: u64, routine: Routine) -> RandomScenario {
    draw_with(seed, Kind::Any, Some(routine))
}

fn draw_with(seed: u64, kind: Kind, routine: Option<Routine>) -> RandomScenario {
    let rng = Rng::new(Stream::new(seed, 7_001, kind as u64));
    let guarantees = Guarantees { is_durable: true, tokens_increase: true };
    let mut draw = Draw {
        rng,
        text: String::new(),
        kind,
        routine,
        waits: Waits::Poll,
        can_query_grants: false,
        has_plain_keys: false,
        disks_are_durable: true,
        guarantees,
    };
    draw.document(seed);
    let Draw { text, disks_are_durable, guarantees, .. } = draw;
    RandomScenario { text, is_protected: kind == Kind::Protected, disks_are_durable, guarantees }
}

/// Kind of a random scenario.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Kind {
    /// No restrictions.
    Any,
    /// Correct clients and stores with unrestricted faults, except that disks lose nothing.
    Protected,
    /// Stores without a fence, and pauses of workers.
    Unfenced,
}

/// Work that goes on long after the faults.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Routine {
    Leader,
    /// With this period in seconds.
    Schedule(u64),
    /// One job, for which workers poll and which a sweeper watches.
    Job,
}

pub(crate) struct Draw {
    pub(crate) rng: Rng,
    pub(crate) text: String,
    pub(crate) kind: Kind,
    pub(crate) routine: Option<Routine>,
    pub(crate) waits: Waits,
    /// True if the lock service can be asked whether a grant is valid.
    pub(crate) can_query_grants: bool,
    /// True if workers can write other keys of the lock service.
    pub(crate) has_plain_keys: bool,
    pub(crate) disks_are_durable: bool,
    pub(crate) guarantees: Guarantees,
}

impl Draw {
    pub(crate) fn below(&mut self, bound: u64) -> u64 {
        self.rng.below(bound)
    }

    pub(crate) fn between(&mut self, least: u64, most: u64) -> u64 {
        least + self.below(most - least + 1)
    }

    /// Returns true with a probability of 1/`times`.
    pub(crate) fn once_in(&mut self, times: u64) -> bool {
        self.below(times) == 0
    }

    pub(crate) fn one_of<T: Copy>(&mut self, of: &[T]) -> T {
        of[self.below(of.len() as u64) as usize]
    }

    /// Returns a random duration in the format of a document.
    pub(crate) fn ms(&mut self, least: u64, most: u64) -> String {
        format!("\"{}ms\"", self.between(least, most))
    }

    pub(crate) fn line(&mut self, line: &str) {
        self.text.push_str(line);
        self.text.push('\n');
    }

    pub(crate) fn pair(&mut self, key: &str, value: impl std::fmt::Display) {
        writeln!(self.text, "{key} = {value}").expect("writing to a string can't fail");
    }

    fn document(&mut self, seed: u64) {
        let horizon = self.between(15, 30);
        self.pair("version", 1);
        self.pair("title", format!("\"World {seed}\""));
        self.pair("duration", format!("\"{horizon}s\""));
        self.pair("seed", seed);
        self.network();
        let service = self.service(seed);
        self.can_query_grants = matches!(service, "etcd" | "zookeeper" | "consul");
        self.has_plain_keys = service == "etcd";
        let nodes = self.nodes(service);
        self.hosts(nodes);
        self.lock(service, nodes, horizon);
        // A consumer works on one message.
        let stores =
            if service == "message-queue" || self.routine.is_some() { 1 } else { self.between(1, 2) };
        for store in 1..=stores {
            self.store(store);
        }
        let workers = self.between(if self.kind == Kind::Unfenced { 2 } else { 1 }, 4);
        for worker in 1..=workers {
            // The first worker acquires all locks, because a document must not name a lock that no
            // worker acquires.
            let locks: Vec<u64> =
                if worker == 1 { (1..=stores).collect() } else { vec![self.between(1, stores)] };
            self.worker(worker, &locks);
        }
        let sweeper_once_in = match self.routine {
            None => 3,
            Some(Routine::Job) => 1,
            Some(Routine::Leader | Routine::Schedule(_)) => 12,
        };
        if self.once_in(sweeper_once_in) {
            self.sweeper();
        }
        let faults = if self.routine.is_some() { self.between(1, 2) } else { self.between(0, 8) };
        for fault in 1..=faults {
            self.fault(fault, &Cast { nodes, workers, stores, horizon });
        }
    }

    fn network(&mut self) {
        self.line("[network]");
        let delay = self.between(20, 5_000);
        self.pair("delay", format!("\"{delay}us\""));
        if self.routine.is_some() && !self.once_in(6) {
            return;
        }
        if self.once_in(2) {
            let jitter = self.ms(0, 3);
            self.pair("jitter", jitter);
        }
        for key in ["loss", "duplicate"] {
            if self.kind != Kind::Unfenced && self.once_in(4) {
                let chance = self.one_of(&["1/100", "5%", "15%"]);
                self.pair(key, format!("\"{chance}\""));
            }
        }
        if self.once_in(2) {
            self.line("[[network.link]]\nfrom = \"workers\"\nto = \"stores\"");
            let delay = self.ms(0, 80);
            self.pair("delay", delay);
        }
    }

    fn hosts(&mut self, nodes: u64) {
        let names = if nodes > 0 { ["n1", "W1"].as_slice() } else { &["W1"] };
        for name in names {
            if self.once_in(if self.routine.is_some() { 12 } else { 4 }) {
                self.line("[[host]]");
                self.pair("name", format!("\"{name}\""));
                let ppm = self.between(0, 400_000) as i64 - 200_000;
                self.pair("drift_ppm", ppm);
                let offset = self.between(0, 10_000) as i64 - 5_000;
                self.pair("wall_offset", format!("\"{offset}ms\""));
            }
        }
    }

    fn sweeper(&mut self) {
        self.line("[[sweeper]]\nname = \"sweep\"\nstore = \"S1\"");
        let (every, again) = (self.ms(500, 4_000), self.ms(0, 3_000));
        self.pair("every", every);
        self.pair("recheck_after", again);
    }
}

/// Numbers of the processes that faults can hit, and the end of the run in seconds.
pub(crate) struct Cast {
    pub(crate) nodes: u64,
    pub(crate) workers: u64,
    pub(crate) stores: u64,
    pub(crate) horizon: u64,
}

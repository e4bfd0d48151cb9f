//! Generates random faults of every kind: at fixed times or after events, on names or roles.

use super::draw::{Cast, Draw, Kind};

/// Faults that stop a process are listed several times, because they matter most.
const KINDS: [&str; 16] = [
    "pause",
    "pause",
    "pause",
    "suspend",
    "suspend",
    "crash",
    "power-off",
    "clock-jump",
    "clock-drift",
    "partition",
    "packet-loss",
    "delay",
    "duplicate",
    "disk-stall",
    "lost-writes",
    "restore",
];

/// Events of a worker to which a fault can be anchored.
const WORKERS_DO: [&str; 6] = ["acquires", "renews", "checks", "claims", "writes", "loses"];

impl Draw {
    pub(crate) fn fault(&mut self, number: u64, topology: &Cast) {
        let kind = match self.kind {
            Kind::Unfenced => "pause",
            Kind::Protected => self.one_of(&KINDS[..14]),
            Kind::Any => self.one_of(&KINDS),
        };
        self.line("[[fault]]");
        self.pair("id", format!("\"f{number}\""));
        self.pair("kind", format!("\"{kind}\""));
        // A restore needs a fixed time, because its backup must be taken earlier.
        let at = if kind == "restore" || self.routine.is_some() { None } else { self.anchor(topology) };
        let instant = self.between(1_000, topology.horizon * 900);
        self.pair("at", at.unwrap_or_else(|| format!("\"{instant}ms\"")));
        if kind != "clock-jump" && !self.once_in(8) {
            let least = if kind == "pause" { 1_000 } else { 10 };
            let span = self.ms(least, 12_000);
            self.pair("for", span);
        }
        self.targets(kind, instant, topology);
    }

    fn anchor(&mut self, topology: &Cast) -> Option<String> {
        if !self.once_in(3) {
            return None;
        }
        let sentence = match self.below(4) {
            0 if topology.nodes > 0 => format!(
                "n{} {}",
                self.between(1, topology.nodes),
                self.one_of(&["becomes leader", "grants", "expires"])
            ),
            1 => format!("S{} {}", self.between(1, topology.stores), self.one_of(&["accepts", "rejects"])),
            2 => format!("anyone {}", self.one_of(&WORKERS_DO)),
            _ => format!("W{} {}", self.between(1, topology.workers), self.one_of(&WORKERS_DO)),
        };
        let (nth, plus) = (self.between(1, 3), self.ms(0, 500));
        Some(format!("{{ after = \"{sentence}\", nth = {nth}, plus = {plus} }}"))
    }

    fn targets(&mut self, kind: &str, instant: u64, topology: &Cast) {
        match kind {
            "pause" => {
                let on = if self.kind == Kind::Unfenced {
                    self.worker_name(topology)
                } else {
                    self.any_process(topology)
                };
                self.pair("on", on);
                if self.once_in(2) {
                    self.pair("point", "\"before-send\"");
                }
            }
            "power-off" => {
                let on = self.any_process(topology);
                self.pair("on", on);
            }
            "suspend" => {
                let on = self.any_process(topology);
                self.pair("on", on);
                if self.once_in(2) {
                    self.pair("wall_clock", "\"behind\"");
                }
            }
            "crash" => {
                let on = self.any_process(topology);
                self.pair("on", on);
                if self.once_in(2) {
                    self.pair("mode", "\"silent\"");
                }
            }
            "clock-jump" => {
                let (on, by) = (self.any_process(topology), self.between(0, 10_000) as i64 - 5_000);
                self.pair("on", on);
                self.pair("by", format!("\"{by}ms\""));
            }
            "clock-drift" => {
                let (on, ppm) = (self.any_process(topology), self.between(0, 1_400_000) as i64 - 700_000);
                self.pair("on", on);
                self.pair("ppm", ppm);
            }
            "disk-stall" => {
                let on = self.with_disk(topology);
                self.pair("on", on);
            }
            "lost-writes" => {
                self.disks_are_durable = false;
                let on = self.with_disk(topology);
                self.pair("on", on);
            }
            "restore" => {
                self.disks_are_durable = false;
                let on = self.with_disk(topology);
                self.pair("on", on);
                let taken = self.between(0, instant - 1);
                self.pair("backup_at", format!("\"{taken}ms\""));
            }
            _ => self.links(kind, topology),
        }
    }

    fn links(&mut self, kind: &str, topology: &Cast) {
        let (from, to) = match self.below(3) {
            0 => (self.any_process(topology), "\"others\"".to_owned()),
            1 => {
                let there =
                    if topology.nodes > 0 { ["\"lock\"", "\"stores\""].as_slice() } else { &["\"stores\""] };
                ("\"workers\"".to_owned(), self.one_of(there).to_owned())
            }
            _ => (self.any_process(topology), self.any_process(topology)),
        };
        self.pair("from", from);
        self.pair("to", to);
        if self.once_in(3) {
            self.pair("both_ways", "false");
        }
        match kind {
            "partition" if self.once_in(2) => self.pair("mode", "\"refused\""),
            "partition" => {}
            "delay" => {
                let extra = self.ms(1, 4_000);
                self.pair("extra", extra);
            }
            _ => {
                let chance = self.one_of(&["10%", "1/2", "100%"]);
                self.pair("chance", format!("\"{chance}\""));
            }
        }
    }

    fn any_process(&mut self, topology: &Cast) -> String {
        match self.below(8) {
            0 if topology.nodes > 0 => "\"leader\"".to_owned(),
            1 if topology.nodes > 0 => "\"follower\"".to_owned(),
            2..=4 => "\"holder\"".to_owned(),
            5 => self.with_disk(topology),
            _ => self.worker_name(topology),
        }
    }

    fn worker_name(&mut self, topology: &Cast) -> String {
        format!("\"W{}\"", self.between(1, topology.workers))
    }

    fn with_disk(&mut self, topology: &Cast) -> String {
        match self.below(4) {
            _ if topology.nodes == 0 => format!("\"S{}\"", self.between(1, topology.stores)),
            0 => format!("\"S{}\"", self.between(1, topology.stores)),
            _ => format!("\"n{}\"", self.between(1, topology.nodes)),
        }
    }
}

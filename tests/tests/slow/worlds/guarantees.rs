//! Tests the guarantees of each lock service in many random scenarios, and finds violations of
//! guarantees that the service does not give. In all scenarios, the workers are correct: they are
//! never paused, count their lease from before the request on an accurate monotonic clock, and stop
//! at their stop time.

use std::fmt::Write as _;

use document::Document;
use kernel::{Rng, Span, Stream};
use scenario::{Run, simulate};

const WORLDS: u64 = 60;

/// Faults in addition to packet loss and partitions.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
enum ExtraFaults {
    /// No further faults.
    Nothing,
    /// Servers crash and restart.
    Crashes,
    /// The wall clocks of servers jump.
    ServersClocks,
    /// The wall clocks of workers are off by up to 1.5 s, and jump by up to 1.5 s.
    WorkersClocks,
    /// The clocks of workers run at 0.6 to 2 times the normal rate.
    WorkersRates,
    /// Workers crash without releasing their locks.
    Deaths,
}

struct Draw {
    rng: Rng,
    text: String,
}

impl Draw {
    fn between(&mut self, least: u64, most: u64) -> u64 {
        least + self.rng.below(most - least + 1)
    }
    /// Returns a random number between -`most` and `most`.
    fn around(&mut self, most: u64) -> i64 {
        self.between(0, 2 * most) as i64 - most as i64
    }
    fn line(&mut self, line: &str) {
        self.text.push_str(line);
        self.text.push('\n');
    }
    fn fault(&mut self, kind: &str, number: u64, more: &str) {
        let at = self.between(500, 25_000);
        self.line(&format!(
            "[[fault]]\nid = \"{kind}-{number}\"\nkind = \"{kind}\"\nat = \"{at}ms\"\n{more}"
        ));
    }

    fn faults(&mut self, faults: ExtraFaults, nodes: u64, workers: u64) {
        // More faults for several servers, which tolerate more.
        for number in 0..self.between(1, 4) * if nodes > 1 { 5 } else { 1 } {
            let (node, worker) = (self.between(1, nodes), self.between(1, workers));
            let (span, step, clock) = (self.between(50, 1_500), self.around(8_000), self.around(1_500));
            let ppm = self.between(0, 1_400_000) as i64 - 400_000;
            match faults {
                ExtraFaults::Nothing => {}
                ExtraFaults::Crashes => {
                    self.fault("crash", number, &format!("on = \"n{node}\"\nfor = \"{span}ms\""));
                }
                ExtraFaults::ServersClocks => {
                    self.fault("clock-jump", number, &format!("on = \"n{node}\"\nby = \"{step}ms\""));
                }
                ExtraFaults::WorkersClocks => {
                    self.fault("clock-jump", number, &format!("on = \"W{worker}\"\nby = \"{clock}ms\""));
                }
                ExtraFaults::WorkersRates => {
                    self.fault("clock-drift", number, &format!("on = \"W{worker}\"\nppm = {ppm}"));
                }
                ExtraFaults::Deaths => {
                    self.fault("crash", number, &format!("on = \"W{worker}\"\nfor = \"{span}ms\""));
                }
            }
        }
    }

    fn world(&mut self, seed: u64, lock: &str, faults: ExtraFaults) {
        let nodes = match lock {
            _ if lock.contains("redlock") => 5,
            _ if lock.contains("handover") || lock.contains("n3") => 3,
            _ => 1,
        };
        let workers = self.between(2, 4);
        let (delay, jitter) = (self.between(100, 20_000), self.between(0, 30));
        self.line(&format!("version = 1\ntitle = \"A promise\"\nduration = \"30s\"\nseed = {seed}"));
        self.line(&format!("[network]\ndelay = \"{delay}us\"\njitter = \"{jitter}ms\"\nloss = \"2%\""));
        if faults == ExtraFaults::WorkersClocks {
            for worker in 1..=workers {
                let offset = self.around(1_500);
                self.line(&format!("[[host]]\nname = \"W{worker}\"\nwall_offset = \"{offset}ms\""));
            }
        }
        self.line(&format!("[lock]\n{lock}"));
        for worker in 1..=workers {
            let (start, hold, rest) =
                (self.between(0, 3_000), self.between(200, 9_000), self.between(0, 2_000));
            let mut program = String::new();
            write!(
                program,
                "{{ repeat = 10, steps = [{{ acquire = \"job\" }}, {{ work = \"{hold}ms\" }}, \
                 {{ release = \"job\" }}, {{ work = \"{rest}ms\" }}] }}"
            )
            .expect("writing to a string can't fail");
            self.line(&format!("[[worker]]\nname = \"W{worker}\"\nstart = \"{start}ms\""));
            self.line("renew = { timeout = \"300ms\" }\non_lock_loss = \"restart\"");
            self.line(&format!("program = [{program}]"));
        }
        // All lock services must tolerate partitions between workers and servers.
        for number in 0..self.between(0, 6) {
            let (worker, span) = (self.between(1, workers), self.between(500, 8_000));
            let whom = format!("from = \"W{worker}\"\nto = \"lock\"\nfor = \"{span}ms\"");
            self.fault("partition", number, &whom);
        }
        self.faults(faults, nodes, workers);
    }
}

/// Returns the number of scenarios with this lock and these faults in which `is_so` is true.
fn count(lock: &str, faults: ExtraFaults, is_so: impl Fn(&Run) -> bool) -> u64 {
    let (mut found, mut held) = (0, 0);
    for seed in 0..WORLDS {
        let rng = Rng::new(Stream::new(seed, 7_003, faults as u64));
        let mut draw = Draw { rng, text: String::new() };
        draw.world(seed, lock, faults);
        let document =
            Document::parse(&draw.text).unwrap_or_else(|problems| panic!("{problems}\n{}", draw.text));
        let scenario = document.scenario().unwrap_or_else(|problems| panic!("{problems}\n{}", draw.text));
        let run = simulate(&scenario);
        held += run.facts.beliefs.len();
        found += u64::from(is_so(&run));
    }
    assert!(held as u64 > WORLDS * 4, "only {held} holders in total: {faults:?} with\n{lock}");
    found
}

fn has_overlap(run: &Run) -> bool {
    run.verdict.overlap > Span::ZERO
}
fn has_repeated_token(run: &Run) -> bool {
    run.verdict.token_regressions > 0
}
fn has_lost_grant(run: &Run) -> bool {
    run.verdict.lost_acks > 0
}

#[track_caller]
fn assert_never(lock: &str, troubles: &[ExtraFaults], is_so: impl Fn(&Run) -> bool + Copy) {
    for faults in troubles {
        assert_eq!(count(lock, *faults, is_so), 0, "{faults:?} with\n{lock}");
    }
}

#[track_caller]
fn found(lock: &str, faults: ExtraFaults, is_so: impl Fn(&Run) -> bool) {
    let worlds = count(lock, faults, is_so);
    println!("in {worlds} of {WORLDS} scenarios: {faults:?} with {lock:?}");
    assert!(worlds > 0, "in none of {WORLDS} scenarios: {faults:?} with\n{lock}");
}

use ExtraFaults::{Crashes, Deaths, Nothing, ServersClocks, WorkersClocks, WorkersRates};

#[test]
fn a_redis_grants_once_unless_its_clock_is_set_or_it_forgets() {
    let redis = |persistence: &str| {
        format!("kind = \"redis\"\nttl = \"4s\"\ntoken = \"counter\"\npersistence = \"{persistence}\"")
    };
    for kept in ["none", "everysec", "always"] {
        assert_never(&redis(kept), &[Nothing, WorkersClocks, Deaths], has_overlap);
        assert_never(&redis(kept), &[Nothing, WorkersClocks, Deaths], has_repeated_token);
    }
    assert_never(&redis("always"), &[Crashes], has_overlap);
    assert_never(&redis("always"), &[Crashes, ServersClocks], has_repeated_token);
    assert_never(&redis("always"), &[Crashes], has_lost_grant);
    for forgets in ["none", "everysec"] {
        found(&redis(forgets), Crashes, has_overlap);
        found(&redis(forgets), Crashes, has_repeated_token);
        found(&redis(forgets), Crashes, has_lost_grant);
    }
    found(&redis("always"), ServersClocks, has_overlap);
}

#[test]
fn redlock_grants_once_unless_clocks_are_set_or_servers_forget() {
    let redlock = |persistence: &str| {
        format!(
            "kind = \"redlock\"\nnodes = [\"n1\", \"n2\", \"n3\", \"n4\", \"n5\"]\nttl = \"4s\"\npersistence = \"{persistence}\""
        )
    };
    assert_never(&redlock("none"), &[Nothing, WorkersClocks, Deaths], has_overlap);
    assert_never(&redlock("always"), &[Crashes], has_overlap);
    found(&redlock("none"), Crashes, has_overlap);
    found(&redlock("always"), ServersClocks, has_overlap);
}

#[test]
fn a_row_grants_once_unless_the_servers_clock_is_set_and_counts_unless_it_is_deleted() {
    let row = |release: &str| format!("kind = \"postgres-row\"\nttl = \"4s\"\nrelease = \"{release}\"");
    for release in ["keep", "delete"] {
        assert_never(&row(release), &[Nothing, Crashes, WorkersClocks, Deaths], has_overlap);
        assert_never(&row(release), &[Crashes], has_lost_grant);
        found(&row(release), ServersClocks, has_overlap);
    }
    assert_never(&row("keep"), &[Nothing, Crashes, ServersClocks, WorkersClocks, Deaths], has_repeated_token);
    found(&row("delete"), Nothing, has_repeated_token);
}

/// Clocks are off by at most 1.5 s and jump up to four times by at most 1.5 s, so two clocks differ
/// by less than 15 s.
#[test]
fn an_item_grants_once_with_a_margin_above_the_offset_of_clocks() {
    let item = |more: &str| format!("kind = \"dynamodb-item\"\nttl = \"4s\"\n{more}");
    assert_never(&item(""), &[Nothing, Crashes, ServersClocks, Deaths], has_overlap);
    assert_never(&item("clock_margin = \"15s\""), &[WorkersClocks], has_overlap);
    found(&item(""), WorkersClocks, has_overlap);
    found(&item("clock_margin = \"500ms\""), WorkersClocks, has_overlap);
    assert_never(&item(""), &[Nothing, Crashes, ServersClocks, WorkersClocks, Deaths], has_repeated_token);
    found(&item("deleted_after = \"100ms\""), Deaths, has_repeated_token);
}

#[test]
fn records_that_are_watched_grant_once_however_clocks_are_set_unless_they_run_wrong() {
    let kubernetes = "kind = \"kubernetes\"\nttl = \"4s\"\nretry = \"500ms\"";
    let lock_client = "kind = \"dynamodb-lock-client\"\nttl = \"4s\"";
    for lock in [kubernetes, lock_client] {
        let kept = [Nothing, Crashes, ServersClocks, WorkersClocks, Deaths];
        assert_never(lock, &kept, has_overlap);
        assert_never(lock, &kept, has_repeated_token);
        assert_never(lock, &kept, has_lost_grant);
        found(lock, WorkersRates, has_overlap);
    }
}

#[test]
fn a_lab_grants_once_until_its_process_ends() {
    let lab = "kind = \"lab\"\nttl = \"4s\"";
    let kept = [Nothing, ServersClocks, WorkersClocks, Deaths];
    assert_never(lab, &kept, has_overlap);
    assert_never(lab, &kept, has_repeated_token);
    found(lab, Crashes, has_overlap);
    found(lab, Crashes, has_repeated_token);
}

#[test]
fn a_connection_grants_once_until_it_is_thought_dead_or_is_the_poolers() {
    let advisory = |more: &str| format!("kind = \"postgres-advisory\"\n{more}");
    // Partitions last at most 8 s. A longer keepalive timeout never closes a holder's connection.
    let patient = "keepalives_idle = \"2s\"\nkeepalives_interval = \"4s\"\nkeepalives_count = 3";
    let pooled = format!("{patient}\npooler = \"transaction\"");
    let kept = [Nothing, ServersClocks, WorkersClocks, WorkersRates, Deaths];
    for safe in [patient.to_owned(), format!("{pooled}\nscope = \"transaction\"")] {
        assert_never(&advisory(&safe), &kept, has_overlap);
        assert_never(&advisory(&safe), &kept, has_lost_grant);
        found(&advisory(&safe), Crashes, has_overlap);
        found(&advisory(&safe), Crashes, has_lost_grant);
    }
    found(&advisory(&pooled), Nothing, has_overlap);
    let impatient = "keepalives_idle = \"500ms\"\nkeepalives_interval = \"200ms\"\nkeepalives_count = 3";
    found(&advisory(impatient), Nothing, has_overlap);
}

#[test]
fn without_a_lock_two_hold_in_every_world() {
    let worlds = (0..WORLDS).filter(|seed| {
        let text = format!(
            "version = 1\ntitle = \"None\"\nduration = \"20s\"\nseed = {seed}\n[lock]\nkind = \"none\"\n\
             [[worker]]\nname = \"W1\"\nprogram = [{{ acquire = \"job\" }}, {{ work = \"5s\" }}, {{ release = \"job\" }}]\n\
             [[worker]]\nname = \"W2\"\nextends = \"W1\"\nstart = \"{}ms\"",
            seed * 80
        );
        let document = Document::parse(&text).unwrap_or_else(|problems| panic!("{problems}"));
        has_overlap(&simulate(&document.scenario().unwrap_or_else(|problems| panic!("{problems}"))))
    });
    assert_eq!(worlds.count() as u64, WORLDS);
}

#[test]
fn a_single_writer_is_handed_over_without_overlap_unless_the_wait_is_too_short() {
    let patient =
        "kind = \"handover\"\nnodes = [\"n1\", \"n2\", \"n3\"]\nttl = \"1500ms\"\nwait = \"1600ms\"";
    let impatient =
        "kind = \"handover\"\nnodes = [\"n1\", \"n2\", \"n3\"]\nttl = \"1500ms\"\nwait = \"700ms\"";
    assert_never(patient, &[Nothing, Crashes, ServersClocks, WorkersClocks, Deaths], has_overlap);
    assert_never(patient, &[Nothing, Crashes, ServersClocks, WorkersClocks, Deaths], has_repeated_token);
    found(impatient, Nothing, has_overlap);
}

#[test]
fn a_felix_grants_once_on_a_quorum_loses_claims_with_a_leader_and_repeats_versions_in_memory() {
    let felix = |more: &str| format!("kind = \"felix\"\nttl = \"4s\"\n{more}");
    let quorum = felix("nodes = [\"n1\", \"n2\", \"n3\"]\nconsistency = \"quorum\"");
    assert_never(&quorum, &[Nothing, Crashes, WorkersClocks, Deaths], has_overlap);
    assert_never(&quorum, &[Nothing, Crashes, ServersClocks, Deaths], has_repeated_token);
    assert_never(&quorum, &[Crashes], has_lost_grant);
    let leader = felix("nodes = [\"n1\", \"n2\", \"n3\"]\nconsistency = \"leader\"\nlag = \"500ms\"");
    assert_never(&leader, &[Nothing, Deaths], has_overlap);
    found(&leader, Crashes, has_overlap);
    found(&leader, Crashes, has_lost_grant);
    let memory = felix("nodes = [\"n1\"]\nconsistency = \"memory\"");
    assert_never(&memory, &[Nothing, Crashes, ServersClocks, Deaths], has_repeated_token);
    found(&memory, Crashes, has_overlap);
}

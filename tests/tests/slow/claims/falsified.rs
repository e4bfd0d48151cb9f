//! Checks the refuter itself: it accepts true claims, and refutes the same claims after they were falsified.

use document::{Document, Path, ValueChange};
use explore::{
    AddedFault, Basis, Claim, Condition, Extent, Failure, LeftOut, Outcome, Statement, Varied, Witness,
};
use kernel::Span;

use super::commands::claims;
use super::draft::{MILLISECOND, micros};
use super::excuse::Excuse;
use super::refuter::Refuter;

/// The lease is renewed every 2 s, so between 4 s and 6 s of it are left. A renewal that times out in a pause
/// is repeated 500 ms later. The pause does damage.
fn document() -> Document {
    let text = r#"
        version = 1
        title = "A paused holder"
        duration = "30s"
        lock = { kind = "redis", ttl = "6s" }
        store = [{ name = "db", kind = "unfenced" }]
        fault = [{ id = "f", kind = "pause", on = "A", at = "2500ms", for = "10s", point = "before-send" }]
        [[worker]]
        name = "A"
        store_timeout = "1h"
        program = [{ acquire = "m" }, { claim = "db" }, { items = 20, steps = [{ work = "1s" }, { write = "db" }] }, { release = "m" }]
        [[worker]]
        name = "B"
        extends = "A"
        start = "1s"
    "#;
    Document::parse(text).unwrap()
}

/// Returns a proven claim without a witness, for sizes in milliseconds.
fn claim(varied: Varied, sizes: Option<(u64, u64)>, statement: Statement) -> Claim {
    static ANY: std::sync::LazyLock<Claim> =
        std::sync::LazyLock::new(|| claims("search", &document()).unwrap().remove(0));
    let (mut claim, time) = (ANY.clone(), |millis| Extent::Time(Span::from_millis(millis)));
    (claim.scope.varied, claim.scope.sizes) = (varied, sizes.map(|(least, most)| (time(least), time(most))));
    (claim.statement, claim.basis, claim.witness) = (statement, Basis::Proven, None);
    (claim.subject, claim.left_out) = (Vec::new(), Vec::new());
    claim
}

fn sampled(mut claim: Claim) -> Claim {
    claim.basis = Basis::Sampled(1);
    claim
}

fn set(path: &str, value: &str) -> Vec<ValueChange> {
    vec![ValueChange { path: path.to_owned(), value: value.to_owned() }]
}

fn is_refuted(claim: &Claim) -> bool {
    let mut refuter = Refuter::new(claim, 48);
    let is_refuted = refuter.attack(&document()).is_err();
    assert!(is_refuted || refuter.judged > 0, "no run was judged for {claim:?}");
    is_refuted
}

#[test]
fn limits_that_are_too_high_are_refuted() {
    for (fault, failure, holds, fails) in [
        (AddedFault::Pause, Failure::Lost, 3_400, 4_300),
        (AddedFault::Pause, Failure::Damage, 3_400, 8_000),
        (AddedFault::Partition, Failure::Lost, 2_000, 6_000),
        (AddedFault::OutageRefused, Failure::Lost, 3_000, 4_500),
        (AddedFault::OutageSilent, Failure::Lost, 2_000, 4_500),
        (AddedFault::Latency, Failure::Lost, 900, 1_100),
        (AddedFault::ClockJump, Failure::Damage, 3_000, 20_000),
    ] {
        let up_to = |most| claim(Varied::Added(fault), Some((0, most)), Statement::Never(failure));
        assert_eq!((is_refuted(&up_to(holds)), is_refuted(&up_to(fails))), (false, true), "{fault:?}");
    }
}

/// Returns the claim of a cell of `compare` or `fix`: no length up to 20 s does damage, at any start in the first 6 s.
fn no_damage(fault: AddedFault) -> Claim {
    let sizes = (fault != AddedFault::Stop).then_some((1, 20_000));
    let mut claim = sampled(claim(Varied::Added(fault), sizes, Statement::Never(Failure::Damage)));
    (claim.scope.starts, claim.scope.keeps_workers) = (Some((Span::ZERO, Span::from_secs(6))), true);
    claim
}

/// The workers ignore the loss of their lock, and write once more after they have released it in a shutdown.
#[test]
fn cells_without_damage_are_refuted_unless_the_store_has_a_fence() {
    let shutdown = r#"[{ release = "m" }, { work = "2500ms" }, { write = "db" }]"#;
    let careless = [set("worker.A.on_lock_loss", "ignore"), set("worker.A.shutdown", shutdown)].concat();
    let fence =
        [set("lock.token", "counter"), set("lock.persistence", "always"), set("store.db.kind", "fenced-row")];
    for fault in [
        AddedFault::Failover,
        AddedFault::Restart,
        AddedFault::Partition,
        AddedFault::Split,
        AddedFault::DelayedWrite,
        AddedFault::Stop,
    ] {
        let mut claim = no_damage(fault);
        claim.subject.clone_from(&careless);
        let found = Refuter::new(&claim, 48).attack(&document()).err().map(|found| found.reason);
        assert_eq!(found.as_deref(), Some("the run has Damage"), "{fault:?}");
        claim.subject.extend(fence.concat());
        assert!(!is_refuted(&claim), "{fault:?}");
    }
}

/// Only a pause that ends between 30 ms and 60 ms before the lease does damage. Fewer than one in 600 random lengths do that.
#[test]
fn damage_that_needs_a_particular_end_is_found() {
    let document = Document::parse(include_str!("inputs/distant-store.toml")).unwrap();
    let varied = Varied::OwnFault { id: "f".to_owned(), any_point: false };
    let mut own = sampled(claim(varied, Some((0, 20_000)), Statement::Never(Failure::Damage)));
    own.scope.starts = Some((Span::ZERO, Span::from_secs(4)));
    own.subject = set("fault", r#"[{ id = "f", kind = "pause", on = "A", at = "1s", for = "15s" }]"#);
    for (claim, id) in [(no_damage(AddedFault::Pause), "added"), (own, "f")] {
        let found = Refuter::new(&claim, 256).attack(&document).expect_err(id);
        assert_eq!(found.reason, "the run has Damage");
        let run = found.draft.run().unwrap();
        let (resumed, (expired, _)) =
            (run.facts.blocks[0].until.unwrap(), run.facts.leases[0].ended.unwrap());
        let early = micros(expired).checked_sub(micros(resumed));
        assert!(
            early.is_some_and(|early| (30 * MILLISECOND..=60 * MILLISECOND).contains(&early)),
            "{id}: {resumed:?}, {expired:?}"
        );
        let longest = found.draft.with(&format!("fault.{id}.for"), "20s").unwrap();
        assert!(!longest.run().unwrap().assessment.is_unsafe, "{id}");
    }
}

#[test]
fn a_sampled_limit_may_be_a_fifth_too_high() {
    let up_to = |most| {
        sampled(claim(Varied::Added(AddedFault::Pause), Some((0, most)), Statement::Never(Failure::Lost)))
    };
    assert_eq!((is_refuted(&up_to(4_200)), is_refuted(&up_to(5_500))), (false, true));
}

#[test]
fn times_that_are_too_short_are_refuted() {
    let within = |fault, millis| {
        claim(Varied::Added(fault), None, Statement::TakeoverWithin(Span::from_millis(millis)))
    };
    assert!(!is_refuted(&within(AddedFault::Crash, 7_100)) && is_refuted(&within(AddedFault::Crash, 5_500)));
    let after_stop = |millis| {
        let mut claim = within(AddedFault::Stop, millis);
        claim.conditions = vec![Condition::GrantIsKnown];
        claim
    };
    assert!(!is_refuted(&after_stop(1_100)) && is_refuted(&after_stop(1)));
    assert!(is_refuted(&within(AddedFault::CrashAndFailover, 7_100)));
    let mut overlap = claim(Varied::Added(AddedFault::Partition), None, Statement::OverlapWithin(Span::ZERO));
    assert!(!is_refuted(&overlap));
    overlap.subject = set("worker.A.on_lock_loss", "ignore");
    assert!(is_refuted(&overlap));
}

#[test]
fn a_claim_is_refuted_without_its_condition() {
    let document = explore::preset("raft").unwrap();
    let mut claims = claims("tolerances", &document).unwrap().into_iter();
    let mut claim = claims.find(|claim| claim.scope.varied == Varied::Added(AddedFault::Crash)).unwrap();
    assert_eq!(claim.conditions, [Condition::ServerCrashes]);
    assert_eq!(claim.json()["conditions"][0], "server-crashes");
    assert!(Refuter::new(&claim, 48).attack(&document).is_ok());
    claim.conditions.clear();
    assert!(Refuter::new(&claim, 48).attack(&document).is_err());
}

#[test]
fn excused_runs_are_counted() {
    let crash = Varied::Added(AddedFault::Crash);
    let claim = sampled(claim(crash, None, Statement::TakeoverWithin(Span::from_millis(5_500))));
    let mut refuter = Refuter::new(&claim, 48);
    assert!(refuter.attack(&document()).is_ok());
    assert!(refuter.excused.of(Excuse::SampledTime) > 0);
}

#[test]
fn ranges_with_another_outcome_are_refuted() {
    let lengths = |sizes, outcome| {
        claim(Varied::Duration(Path::parse("fault.f.for")), Some(sizes), Statement::Always(outcome))
    };
    assert!(
        !is_refuted(&lengths((1, 3_000), Outcome::Safe))
            && !is_refuted(&lengths((9_000, 12_000), Outcome::Harm))
    );
    assert!(
        is_refuted(&lengths((1, 7_000), Outcome::Safe))
            && is_refuted(&lengths((3_000, 12_000), Outcome::Harm))
    );
    assert!(!is_refuted(&sampled(lengths((1, 6_000), Outcome::Safe))));
    assert!(is_refuted(&sampled(lengths((1, 12_000), Outcome::Safe))));
    let own = Varied::OwnFault { id: "f".to_owned(), any_point: true };
    let up_to = |most| claim(own.clone(), Some((0, most)), Statement::Never(Failure::Damage));
    assert!(!is_refuted(&up_to(3_400)) && is_refuted(&up_to(9_000)));
}

#[test]
fn examples_and_witnesses_must_show_their_failure() {
    let mut example = claim(Varied::Nothing, None, Statement::Shows(Failure::Damage));
    assert!(!is_refuted(&example));
    example.witness = Some(Witness::Changes(set("fault.f.for", "1s")));
    assert!(is_refuted(&example));
    let mut limit = claim(Varied::Added(AddedFault::Pause), Some((0, 500)), Statement::Never(Failure::Lost));
    limit.witness = example.witness;
    assert!(is_refuted(&limit));
}

#[test]
fn only_a_claim_without_a_proof_may_leave_out_a_part() {
    let mut never = claim(Varied::Nothing, None, Statement::Never(Failure::Damage));
    never.left_out = vec![LeftOut::Part(Path::parse("fault.f"))];
    assert!(is_refuted(&never) && !is_refuted(&sampled(never)));
}

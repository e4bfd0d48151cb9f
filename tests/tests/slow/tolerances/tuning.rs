//! Settings, their rules, and the searches over them.

use document::Document;
use document::product::Preset;
use explore::{Figure, Goals, Settings, TradeOffSearch, TuneSearch, Tuning};
use fencepost_tests::sweeps;
use kernel::Span;

use super::{preset, seconds, sheet};

fn goals(survive: &[&str], takeover: Option<u64>) -> Goals {
    let mut goals = Goals { takeover: takeover.map(Span::from_secs), ..Goals::default() };
    survive.iter().for_each(|goal| goals.add_survival(goal).unwrap());
    goals
}

fn tune(document: &Document, goals: &Goals) -> Tuning {
    let mut search = TuneSearch::new(document, goals).unwrap();
    search.advance(u64::MAX);
    search.result().unwrap()
}

fn secs<const N: usize>(values: [u64; N]) -> [Span; N] {
    values.map(Span::from_secs)
}

#[test]
fn the_current_values_of_every_preset_are_valid_and_are_read_back() {
    for name in explore::presets() {
        let settings = Settings::of(&preset(name, &[])).unwrap();
        let values = settings.values();
        let written = settings.with(&values).unwrap_or_else(|problems| panic!("{name}: {problems}"));
        assert_eq!(Settings::of(&written).unwrap().values(), values, "{name}");
        for setting in settings.list() {
            assert!((setting.least..=setting.most).contains(&setting.value), "{name}: {setting:?}");
        }
    }
}

#[test]
fn no_setting_changes_another_one() {
    for name in ["kubernetes", "patroni", "redis"] {
        let settings = Settings::of(&preset(name, &[])).unwrap();
        let mut values = settings.values();
        values[0] = values[0].times(2);
        assert_eq!(Settings::of(&settings.with(&values).unwrap()).unwrap().values(), values, "{name}");
    }
}

#[test]
fn patroni_has_the_same_settings_with_every_service() {
    for kind in Preset::Patroni.services() {
        let settings = Settings::of(&preset("patroni", &[("lock.kind", kind)])).unwrap();
        assert_eq!(settings.values()[..3], secs([30, 10, 10]), "{kind}");
        let formats: Vec<&str> =
            settings.snippets(&settings.values()).iter().map(|snippet| snippet.format).collect();
        assert_eq!(formats[..2], ["patronictl", "patroni.yml"]);
    }
}

#[test]
fn values_that_break_a_rule_of_the_library_get_its_reason() {
    for (name, values, reason) in [
        ("kubernetes", [15, 15, 2], "RenewDeadline of less than the LeaseDuration"),
        ("kubernetes", [15, 10, 9], "1.2 times RetryPeriod"),
        ("patroni", [30, 10, 11], "a ttl of at least 32s"),
        ("patroni", [19, 2, 3], "a ttl of at least 20s"),
    ] {
        let problems = Settings::of(&preset(name, &[])).unwrap().with(&secs(values)).unwrap_err();
        assert!(problems.to_string().contains(reason), "{problems}");
    }
}

#[test]
fn round_settings_come_before_the_shortest_that_survive() {
    let (document, goals) =
        (preset("controller-runtime", &[]), goals(&["outage=30s", "latency=8s"], Some(90)));
    let mut search = TuneSearch::new(&document, &goals).unwrap();
    while !search.advance(1_500) {
        assert_eq!(search.result(), None);
    }
    let tuning = search.result().unwrap();
    let values: Vec<&[Span]> = tuning.proposals.iter().map(|proposal| &proposal.values[..]).collect();
    assert_eq!(values, [secs([50, 35, 2]), secs([40, 31, 1])]);
    for proposal in &tuning.proposals {
        assert!(seconds(&proposal.tolerances, Figure::OutageRefused) >= 30.0);
        assert_eq!(proposal.tolerances.time(Figure::Overlap), Some(Span::ZERO));
        let margin = proposal.tolerances.margin.unwrap();
        assert!(margin.time >= Span::from_secs(3) && margin.ppm >= 200_000);
    }
    let shorter = search.settings().with(&secs([40, 30, 1])).unwrap();
    assert!(seconds(&sheet(&shorter, &[Figure::OutageRefused]), Figure::OutageRefused) < 30.0);
    assert_eq!(explore::settings_for(&document, &goals).as_ref(), Some(&tuning.proposals[0].set));
}

#[test]
fn a_leader_that_waits_for_its_release_gets_a_longer_lease() {
    let mut document = preset("kube-scheduler", &[]);
    for change in explore::settings_for(&document, &goals(&["outage=30s"], None)).unwrap() {
        document.set(&change.path, &change.value).unwrap();
    }
    assert_eq!(sheet(&document, &[Figure::Overlap]).time(Figure::Overlap), Some(Span::ZERO));
}

#[test]
fn contradicting_goals_get_the_nearest_ones() {
    let tuning = tune(&preset("postgres-row", &[]), &goals(&["outage=30s"], Some(20)));
    assert!(tuning.proposals.is_empty() && tuning.conflict.is_some());
    let [surviving, fast] = &tuning.nearest[..] else { panic!("{:?}", tuning.conflict) };
    assert!(seconds(&surviving.tolerances, Figure::OutageSilent) >= 30.0);
    assert!((30.0..35.0).contains(&seconds(&surviving.tolerances, Figure::TakeoverCrash)));
    assert!(seconds(&fast.tolerances, Figure::TakeoverCrash) <= 20.0);
    assert!(seconds(&fast.tolerances, Figure::OutageRefused) > 15.0);
}

#[test]
fn a_brief_search_gives_the_same_advice_with_fewer_runs() {
    let advice = |start: fn(&Document, &Goals) -> Result<TuneSearch, document::Problems>,
                  document: &Document,
                  goals: &Goals| {
        let mut search = start(document, goals).unwrap();
        search.advance(u64::MAX);
        let Tuning { before, proposals, conflict, nearest } = search.result().unwrap();
        let offer = |one: &explore::Proposal| {
            let figures =
                [Figure::OutageSilent, Figure::TakeoverCrash].map(|figure| one.tolerances.time(figure));
            (one.values.clone(), one.goals.clone(), figures, one.tolerances.margin, one.hazard(&before))
        };
        let offers: Vec<_> = proposals.iter().chain(&nearest).map(offer).collect();
        ((offers, conflict, before.hazard()), search.runs())
    };
    // The second one has a conflict, and damage without a fault.
    let unsafe_job = [("worker.A.renew.max_duration", "1m"), ("worker.A.program.2.repeat", "200")];
    for (document, takeover) in
        [(preset("postgres-row", &[]), None), (preset("kafka-consumer", &unsafe_job), Some(20))]
    {
        let goals = goals(&["outage=30s"], takeover);
        let (whole, brief) =
            (advice(TuneSearch::new, &document, &goals), advice(TuneSearch::brief, &document, &goals));
        assert_eq!(brief.0, whole.0);
        assert_eq!(brief.0.2.is_some_and(|hazard| hazard.contains("without a fault")), takeover.is_some());
        assert!(brief.1 < whole.1);
    }
}

#[test]
fn a_longer_outage_costs_a_longer_takeover() {
    let mut search = TradeOffSearch::new(&preset("kubernetes", &[])).unwrap();
    while !search.advance(50) {}
    let points = search.points();
    assert!(points.len() >= 8);
    assert!(points.is_sorted_by(|one, next| one.outage < next.outage && one.takeover < next.takeover));
    assert!(points.iter().all(|point| search.settings().with(&point.values).is_ok()));
}

#[test]
fn values_between_the_round_ones_come_before_a_conflict() {
    let document = preset("controller-runtime", &[]);
    let tuning = tune(&document, &goals(&["outage=60s"], Some(85)));
    assert_eq!((tuning.conflict, &tuning.proposals[0].values[..]), (None, &secs([78, 61, 1])[..]));
    let conflict = tune(&document, &goals(&["outage=60s"], Some(80))).conflict.unwrap().to_string();
    assert!(
        conflict.contains("LeaseDuration = 78 s, RenewDeadline = 61 s and RetryPeriod = 1 s"),
        "{conflict}"
    );
}

/// From the defaults, 40 s, 31 s and 1 s meet these goals. They have a smaller margin than these settings.
#[test]
fn a_conflict_names_the_margin_that_is_kept() {
    let document = preset("controller-runtime", &[("lock.ttl", "50s"), ("lock.renew_deadline", "35s")]);
    let tuning = tune(&document, &goals(&["outage=30s"], Some(45)));
    assert_eq!(tuning.before.margin.unwrap().time, Span::from_secs(13));
    let conflict = tuning.conflict.unwrap().to_string();
    for value in ["13 s", "26 %", "RetryPeriod below 1 s"] {
        assert!(conflict.contains(value), "{value}: {conflict}");
    }
}

#[test]
fn a_conflict_names_the_shorter_lease_that_survives() {
    let document = preset("redis", &[("worker.A.renew.give_up", r#"{ after = "20s" }"#)]);
    let conflict = tune(&document, &goals(&["outage=5s"], Some(10))).conflict.unwrap().to_string();
    assert!(conflict.contains("With a shorter lease"), "{conflict}");
}

#[test]
fn the_shortest_lease_is_that_of_the_product() {
    for (name, least) in sweeps::part_of([
        ("consul", 10),
        ("patroni", 20),
        ("kafka-consumer", 6),
        ("service-bus-processor", 5),
        ("laravel", 60),
        ("redisson4", 1),
    ]) {
        let goals = Goals { takeover: Some(Span::from_millis(100)), ..Goals::default() };
        assert_eq!(tune(&preset(name, &[]), &goals).nearest[0].values[0], Span::from_secs(least), "{name}");
    }
    assert_eq!(
        tune(&preset("consul", &[]), &goals(&[], Some(40))).proposals[1].values[0],
        Span::from_secs(12)
    );
}

#[test]
fn a_lease_outlasts_a_holder_that_does_not_count_it() {
    let document = preset("redis", &[("worker.A.renew.give_up", r#"{ after = "20s" }"#)]);
    let tuning = tune(&document, &goals(&[], Some(10)));
    assert!(tuning.conflict.unwrap().to_string().contains("With a shorter lease, the margin would shrink"));
    assert!(tuning.nearest.iter().all(|near| near.values[0] == Span::from_secs(30)));
}

/// Returns the document with the settings for an outage of 30 s.
fn tuned(mut document: Document) -> Option<Document> {
    for change in explore::settings_for(&document, &goals(&["outage=30s"], None))? {
        document.set(&change.path, &change.value).unwrap();
    }
    Some(document)
}

#[test]
fn settings_keep_the_margin_and_leave_time_for_a_shutdown() {
    let shutdown = [("worker.A.shutdown", r#"[{ work = "15s" }]"#), ("worker.A.on_lock_loss", "shut-down")];
    for (name, sets, least, ppm) in [
        ("redis", &[("worker.A.margin", "6s")][..], 6, 200_000),
        ("redis", &shutdown, 1, 0),
        ("controller-runtime", &shutdown, 1, 0),
    ] {
        let margin = sheet(&tuned(preset(name, sets)).unwrap(), &[Figure::Overlap]).margin.unwrap();
        assert!(margin.time >= Span::from_secs(least) && margin.ppm >= ppm, "{name}: {margin:?}");
    }
}

#[test]
fn no_settings_stop_a_holder_too_late() {
    // This client counts from its first failure, so every session timeout is too short for it.
    assert_eq!(tuned(preset("zookeeper", &[])), None);
}

#[test]
fn the_servers_keep_their_tick_if_they_can() {
    let document = tuned(preset("curator", &[("lock.tick", "2400ms"), ("lock.ttl", "20s")])).unwrap();
    assert_eq!(Settings::of(&document).unwrap().values(), [46_000, 2_400].map(Span::from_millis));
}

#[test]
fn no_option_repeats_settings_that_miss_the_goal() {
    let tuning = tune(&preset("redisson", &[]), &goals(&["outage=30s"], None));
    assert!(tuning.conflict.is_some() && tuning.proposals.is_empty() && tuning.nearest.is_empty());
}

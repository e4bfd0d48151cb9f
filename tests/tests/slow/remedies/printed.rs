//! The settings that remedies and `tune` print are the ones that were simulated.
//!
//! The tests read the printed text back, as a user of the product would enter it, and compare the result with the
//! promised scenario. They take only the templates from the products' files, and convert units and keys themselves.
//! `UPDATE=1 cargo test --test slow printed::` rewrites the golden file.

mod switches;

use std::fmt::Write as _;
use std::fs;
use std::path::Path;

use document::model::{Client, Scenario};
use document::product::Preset;
use document::product::{Evidence, EvidenceLevel, Snippet};
use document::remedies::{Remedy, RemedyKind, Role, Sort};
use document::{Document, Dur, Table, Value};
use explore::{Figure, FixSearch, Fixes, Goals, Settings, ToleranceSearch, TuneSearch, Tuning};
use fencepost_tests::documents::preset;
use fencepost_tests::golden;
use kernel::Span;

/// Returns each preset on each of its services, with and without renewals, and each service without a preset.
fn documents() -> Vec<(String, Document)> {
    let mut all = Vec::new();
    for library in Preset::all() {
        for kind in library.services() {
            let document = preset(library.name(), &[("lock.kind", kind)]);
            let mut renewing = document.clone();
            let renew = renewing.remedy(&document.scenario().unwrap(), RemedyKind::Renew, None);
            all.push((format!("{} on {kind}", library.name()), document));
            if let Some(renew) = renew.filter(|renew| renew.sort == Sort::Setting || !renew.texts.is_empty())
            {
                renew.apply(&mut renewing).unwrap();
                all.push((format!("{} on {kind}, renewing", library.name()), renewing));
            }
        }
    }
    let kinds = ["etcd", "consul", "hazelcast", "kubernetes", "redis-replicated", "postgres-advisory"];
    all.extend(kinds.map(|kind| (kind.to_owned(), preset(kind, &[]))));
    all
}

/// Returns the files of all products.
fn files() -> Vec<Table> {
    let folder = Path::new(env!("CARGO_MANIFEST_DIR")).join("../crates/document/products");
    let entries = [folder.clone(), folder.join("services")]
        .map(|folder| fencepost_tests::folders::entries(folder).unwrap());
    let paths = entries.into_iter().flatten();
    let paths = paths.filter(|path| path.extension().is_some_and(|extension| extension == "toml"));
    paths.map(|path| fs::read_to_string(path).unwrap().parse().unwrap()).collect()
}

/// Returns the name, the key and a template of each setting in the files of all products.
fn templates() -> Vec<(String, String, String)> {
    let mut all = Vec::new();
    for file in files() {
        for setting in file.get("setting").and_then(Value::as_array).unwrap_or_default() {
            let text = |key| setting.get(key).and_then(Value::as_str).unwrap().to_owned();
            let written = setting.get("write").and_then(Value::as_table).into_iter().flat_map(Table::iter);
            let plain = format!("{} {{words}}", text("name"));
            for template in written.map(|(_, template)| template.as_str().unwrap().to_owned()).chain([plain])
            {
                all.push((text("name"), text("key"), template));
            }
        }
    }
    all
}

/// Reads the number in a line as the product does, in microseconds.
fn read(line: &str, template: &str) -> Option<u64> {
    let (before, rest) = template.split_once('{')?;
    let (placeholder, after) = rest.split_once('}')?;
    let value = line.strip_prefix(before)?.strip_suffix(after)?;
    let (number, unit) =
        value.split_at(value.find(|c: char| !c.is_ascii_digit() && c != '.').unwrap_or(value.len()));
    let micros = match (placeholder, unit.trim()) {
        ("min", "") => 60e6,
        ("s" | "decimal", "") | ("go" | "words", "s") | ("go_code", "* time.Second") => 1e6,
        ("ms", "") | ("go" | "words", "ms") | ("go_code", "* time.Millisecond") => 1e3,
        _ => return None,
    };
    assert!(matches!(placeholder, "decimal" | "words") || !number.contains('.'), "{line}");
    Some((number.parse::<f64>().ok()? * micros).round() as u64)
}

/// Returns the document of a user who enters these lines, and changes nothing else.
fn entered(document: &Document, lines: &[&str], templates: &[(String, String, String)]) -> Document {
    let scenario = document.scenario().unwrap();
    let old = Client::of(&scenario, &scenario.worker[0]).settings();
    let mut values: Vec<(&str, &str, u64, bool)> = old
        .iter()
        .map(|known| (known.setting.name, known.setting.key, known.value.as_micros(), false))
        .collect();
    for line in lines {
        let found = templates.iter().find_map(|(name, key, template)| {
            let is_unset =
                key == "worker.hold_at_least" || (key == "lock.ttl" && scenario.lock.never_expires());
            let is_own = is_unset || values.iter().any(|known| known.0 == name && known.1 == key);
            Some((name.as_str(), key.as_str(), read(line, template).filter(|_| is_own)?, true))
        });
        let new = found.unwrap_or_else(|| panic!("no setting of the product reads {line:?}"));
        values.retain(|known| known.0 != new.0);
        values.push(new);
    }
    let of = |name: &str| values.iter().find(|known| known.0 == name).map(|known| known.2);
    let dur = |micros| Dur(Span::from_micros(micros)).to_string();
    let mut document = document.clone();
    let mut set =
        |key: &str, value: String| document.set(&key.replace("worker.", "worker.A."), &value).unwrap();
    // node-redlock computes `driftFactor * duration + 2`.
    let drift = || of("lease").unwrap() * of("driftFactor").unwrap_or(10_000) / 1_000_000 + 2_000;
    for &(name, key, value, is_entered) in &values {
        match name {
            "retry_timeout" => {
                set(key, format!("{{ after = \"{}\" }}", dur(of("loop_wait").unwrap() + value)));
                set("worker.renew.timeout", dur(value / 3_000 * 1_000));
            }
            "automaticExtensionThreshold" => set(key, dur(of("lease").unwrap() - drift() - value)),
            "driftFactor" => set(key, dur(drift())),
            _ if !is_entered => {}
            _ if key == "worker.wait" => set(key, format!("{{ poll = \"{}\" }}", dur(value))),
            _ => set(key, dur(value)),
        }
    }
    // In a document, a default can follow another key. The settings of a real product stay as they are.
    let scenario = document.scenario().unwrap_or_else(|problems| panic!("{lines:?}: {problems}"));
    for now in Client::of(&scenario, &scenario.worker[0]).settings() {
        let kept = values.iter().find(|known| known.0 == now.setting.name && !known.3);
        if let Some((_, key, value, _)) = kept.filter(|known| known.2.abs_diff(now.value.as_micros()) > 1_000)
        {
            document.set(&key.replace("worker.", "worker.A."), &dur(*value)).unwrap();
        }
    }
    document
}

/// Returns everything that decides how the workers and their service behave, with times to the millisecond.
fn behavior(scenario: &Scenario) -> Vec<String> {
    let of = |worker| {
        let Client { lock, renew, margin, every, timeout, retry, give_up, wait, anchor, .. } =
            Client::of(scenario, worker);
        let mut lock = lock.into_owned();
        let mut drift = None;
        if let document::model::Lock::Redlock(servers) = &mut lock {
            drift = Some(
                servers.drift.take().map_or(servers.ttl.0.scaled(1, 100) + Span::from_millis(2), Span::from),
            );
        }
        let times = [margin, every, timeout, retry, drift.unwrap_or_default()]
            .map(|time| (time.as_micros() + 500) / 1_000);
        format!(
            "{times:?} {give_up:?} {wait:?} {anchor:?} {:?} {:?} {lock:?} {:?}",
            renew.max_duration, worker.hold_at_least, worker.program
        )
    };
    scenario.worker.iter().map(of).collect()
}

fn with_and_without_schedule((name, document): (String, Document)) -> Vec<(String, Document)> {
    let mut scheduled = document.clone();
    scheduled.set("worker.A.every", "1m").unwrap();
    vec![(format!("{name}, scheduled"), scheduled), (name, document)]
}

fn duration_remedies(document: &Document) -> Vec<Remedy> {
    let scenario = document.scenario().unwrap();
    let mut remedies = document.remedies(&scenario);
    remedies.retain(|remedy| remedy.kind.role() == Role::Duration && remedy.sort == Sort::Setting);
    remedies
}

#[test]
fn the_printed_settings_of_each_remedy_give_the_promised_scenario() {
    let (templates, mut count) = (templates(), 0);
    for (name, document) in documents().into_iter().flat_map(with_and_without_schedule) {
        let scenario = document.scenario().unwrap();
        for first in duration_remedies(&document) {
            for remedy in
                first.durations.iter().filter_map(|time| document.remedy(&scenario, first.kind, Some(*time)))
            {
                let mut promised = document.clone();
                remedy.apply(&mut promised).unwrap();
                let lines: Vec<&str> = remedy.texts.iter().map(|text| text.text.as_str()).collect();
                let entered = entered(&document, &lines, &templates).scenario();
                let entered = entered.unwrap_or_else(|problems| panic!("{name}: {lines:?}: {problems}"));
                assert_eq!(
                    behavior(&entered),
                    behavior(&promised.scenario().unwrap()),
                    "{name}: {}",
                    remedy.phrase
                );
                count += 1;
            }
        }
    }
    assert!(count > 1_000, "{count}");
}

#[test]
fn a_preset_gets_no_duration_that_its_product_cannot_set() {
    for (name, document) in documents().into_iter().filter(|(name, _)| name.contains(" on ")) {
        for remedy in document.remedies(&document.scenario().unwrap()) {
            let is_of_work = |path: &str| path.ends_with("program") || path.ends_with("store_timeout");
            if remedy.kind.role() == Role::Duration
                && !remedy.changes.iter().any(|change| is_of_work(&change.path))
            {
                // The user's own code can end a job.
                let is_own_code = (remedy.kind, remedy.sort) == (RemedyKind::LimitRenewals, Sort::CodeChange);
                assert!(is_own_code || !remedy.texts.is_empty(), "{name}: {}", remedy.phrase);
            }
        }
    }
}

#[test]
fn the_printed_settings_of_tune_give_the_promised_scenario() {
    let (templates, mut count) = (templates(), 0);
    for (name, document) in documents() {
        let settings = Settings::of(&document).unwrap();
        let scenario = document.scenario().unwrap();
        let known = Client::of(&scenario, &scenario.worker[0]).settings();
        for nth in 0..settings.list().len() {
            let mut values = settings.values();
            values[nth] += settings.list()[nth].step;
            let Ok(promised) = settings.with(&values) else { continue };
            // Each setting is in one of the snippets at least.
            let snippets = settings.snippets(&values);
            // Two products can have one name for different settings.
            let line_of = |name: &str| {
                let has_key =
                    |key: &str| known.iter().any(|own| (own.setting.name, own.setting.key) == (name, key));
                let own = templates.iter().filter(|(of, key, _)| of == name && has_key(key));
                own.flat_map(|(_, _, template)| snippets.iter().map(move |snippet| (template, &snippet.text)))
                    .find_map(|(template, text)| {
                        let rest = &text[text.find(template.split('{').next()?)?..];
                        let ends = (1..=rest.len()).rev().filter(|end| rest.is_char_boundary(*end));
                        ends.map(|end| &rest[..end]).find(|line| read(line, template).is_some())
                    })
            };
            let lines: Vec<&str> =
                settings.list().iter().map(|setting| line_of(setting.name).expect(&name)).collect();
            let entered = entered(&document, &lines, &templates).scenario().unwrap();
            assert_eq!(behavior(&entered), behavior(&promised.scenario().unwrap()), "{name}: {lines:?}");
            count += 1;
        }
    }
    assert!(count > 60, "{count}");
}

/// The file shows each text once, so that a reviewer can compare it with the product's documentation.
#[test]
fn the_texts_are_those_of_the_golden_file() {
    let mut out = String::new();
    for (name, document) in documents() {
        let _ = writeln!(out, "\n# {name}");
        let settings = Settings::of(&document).unwrap();
        let mut snippets = settings.snippets(&settings.values());
        snippets.pop();
        let mut write = |title: &str, snippets: &[Snippet]| {
            for Snippet { place, text, .. } in snippets {
                let _ = writeln!(out, "{title} | {place}: {}", text.replace('\n', " ⏎ "));
            }
        };
        write("tune", &snippets);
        for remedy in document.remedies(&document.scenario().unwrap()) {
            write(&remedy.phrase, &Snippet::join(&remedy.texts));
        }
    }
    golden::check("printed-settings.txt", &out).unwrap_or_else(|difference| panic!("{difference}"));
}

fn remedy(document: &Document, kind: RemedyKind, seconds: Option<u64>) -> Option<Vec<String>> {
    let remedy = document.remedy(&document.scenario().unwrap(), kind, seconds.map(Span::from_secs))?;
    Some(remedy.texts.into_iter().map(|text| text.text).collect())
}

#[test]
fn remedies_obey_the_units_and_limits_of_their_products() {
    use RemedyKind::{Expiry, LongerLease, Renew, RenewSooner};
    let shedlock = |kind, ttl| preset("shedlock", &[("lock.kind", kind), ("lock.ttl", ttl)]);
    let cases: [(Document, _, _, Option<&[&str]>); 10] = [
        (preset("laravel", &[("lock.ttl", "1m")]), LongerLease, Some(90), Some(&["->withoutOverlapping(2)"])),
        (preset("curator", &[]), LongerLease, Some(90), Some(&[".sessionTimeoutMs(90000)", "tickTime=4500"])),
        (preset("patroni", &[]), RenewSooner, Some(3), Some(&["-s loop_wait=3"])),
        (preset("kafka-consumer", &[]), LongerLease, Some(1_800), Some(&["session.timeout.ms=1800000"])),
        (preset("kafka-consumer", &[]), LongerLease, Some(2_700), None),
        (preset("consul-lock", &[]), LongerLease, None, None),
        (preset("terraform", &[]), Expiry, None, None),
        (shedlock("redis", "30s"), Renew, None, Some(&["new KeepAliveLockProvider(provider, executor)"])),
        (shedlock("redis", "29s"), Renew, None, None),
        (shedlock("dynamodb-item", "60s"), Renew, None, None),
    ];
    for (document, kind, seconds, wanted) in cases {
        let wanted = wanted.map(|lines| lines.iter().map(|line| (*line).to_owned()).collect());
        assert_eq!(remedy(&document, kind, seconds), wanted, "{}", document.to_toml());
    }
}

#[test]
fn a_shorter_loop_wait_leaves_retry_timeout_alone() {
    let mut document = preset("patroni", &[]);
    let sooner =
        document.remedy(&document.scenario().unwrap(), RemedyKind::RenewSooner, Some(Span::from_secs(3)));
    sooner.unwrap().apply(&mut document).unwrap();
    assert_eq!(Settings::of(&document).unwrap().values(), [30, 3, 10].map(Span::from_secs));
}

fn tune(document: &Document, goal: &str) -> Tuning {
    let mut goals = Goals::default();
    goals.add_survival(goal).unwrap();
    let mut search = TuneSearch::new(document, &goals).unwrap();
    search.advance(u64::MAX);
    search.result().unwrap()
}

#[test]
fn tune_uses_the_settings_that_the_product_has() {
    let laravel = tune(&preset("laravel", &[("lock.ttl", "1m")]), "job=30m");
    assert_eq!(laravel.proposals[0].snippets[0].text, "->withoutOverlapping(31)");
    let redlock = tune(&preset("node-redlock", &[]), "outage=5s");
    assert!(redlock.proposals[0].tolerances.time(Figure::OutageSilent) >= Some(Span::from_secs(5)));
    for name in ["controller-runtime", "client-go"] {
        let settings = Settings::of(&preset(name, &[])).unwrap();
        let formats: Vec<&str> =
            settings.snippets(&settings.values()).iter().map(|snippet| snippet.format).collect();
        assert_eq!(formats, ["go", "set"]);
    }
    let kafka = Settings::of(&preset("kafka-consumer", &[])).unwrap();
    assert!(kafka.with(&[Span::from_secs(1_800)]).is_ok() && kafka.with(&[Span::from_secs(1_801)]).is_err());
    // Brokers can allow more, so a document may have it.
    assert!(preset("kafka-consumer", &[("lock.ttl", "40m")]).scenario().is_ok());
    assert!(
        Settings::of(&preset("consul-lock", &[]))
            .unwrap()
            .list()
            .iter()
            .all(|setting| *setting.key != *"lock.ttl")
    );
}

#[test]
fn advice_has_the_spelling_of_the_document() {
    let document = preset(
        "controller-runtime",
        &[
            ("spelling.LeaseDuration", "--election-lease={go}"),
            ("spelling.RenewDeadline", "vip_renewdeadline={s}"),
        ],
    );
    let wanted = ["--election-lease=30s", "vip_renewdeadline=20"];
    assert_eq!(remedy(&document, RemedyKind::LongerDeadline, Some(20)).unwrap(), wanted);
    let settings = Settings::of(&document).unwrap();
    assert!(settings.with(&[15_000, 9_500, 2_000].map(Span::from_millis)).is_err());
}

fn fixes(document: &Document) -> Fixes {
    let mut search = FixSearch::of(document).unwrap();
    while !search.advance(1_000) {}
    search.result()
}

#[test]
fn no_duration_is_fitted_to_the_lower_bound_of_an_outage() {
    let log = "E0517 07:02:11.300000 1 leaderelection.go:332] error retrieving resource lock ops/scaler: context deadline exceeded\n\
               I0517 07:02:11.300100 1 leaderelection.go:285] failed to renew lease ops/scaler: timed out waiting for the condition\n";
    let mut document = Document::parse(&import::import(log).unwrap().document).unwrap();
    let has_deadline = |fixes: &Fixes| {
        fixes
            .fixes
            .iter()
            .flat_map(|fix| &fix.remedies)
            .any(|remedy| remedy.kind == RemedyKind::LongerDeadline)
    };
    let assumed = fixes(&document);
    assert!(assumed.is_open_ended && !has_deadline(&assumed) && assumed.failures[0].tolerated.is_none());
    let settings = Settings::of(&document).unwrap();
    assert!(settings.list().iter().all(|setting| settings.is_assumed(setting)));
    // The program is assumed as well, so it can have flags.
    assert!(settings.snippets(&settings.values()).iter().any(|snippet| snippet.format == "flags"));

    let length = format!("fault.{}.for", document.scenario().unwrap().fault[0].id());
    document.set(&length, "20s").unwrap();
    let stated = fixes(&document);
    assert!(!stated.is_open_ended && has_deadline(&stated));
}

#[test]
fn a_figure_that_a_default_of_the_model_decides_says_so() {
    let latency = |name, sets| {
        let search =
            ToleranceSearch::of_figures(&preset(name, sets), &[Figure::Latency], explore::Effort::Quick);
        search.unwrap().finish().figures[0].assumes
    };
    assert_eq!(latency("etcd-mutex", &[]), Some("renew.timeout"));
    assert_eq!(latency("etcd-mutex", &[("worker.A.renew.timeout", "1s")]), None);
    assert_eq!(latency("patroni", &[]), None);
    assert_eq!(latency("controller-runtime", &[]), None);
}

#[test]
fn each_measured_product_names_a_recording_of_its_version() {
    let root = Path::new(env!("CARGO_MANIFEST_DIR")).join("..");
    let texts = |path: &Path| match fencepost_tests::folders::entries(path) {
        Ok(files) => files.iter().filter_map(|file| fs::read_to_string(file).ok()).collect::<String>(),
        Err(_) => fs::read_to_string(path).unwrap(),
    };
    let mut measured = 0;
    for name in explore::presets() {
        let evidence = Evidence::of(&preset(name, &[]).scenario().unwrap());
        assert_eq!(evidence.level == EvidenceLevel::Measured, evidence.recording.is_some(), "{name}");
        if let Some(recording) = evidence.recording {
            let recorded = texts(&root.join(recording));
            let mut numbers = evidence.version.split([' ', ',']).filter(|word| word.contains('.'));
            assert!(numbers.all(|number| recorded.contains(number)), "{name}: {}", evidence.version);
            measured += 1;
        }
    }
    assert!(measured > 10);
}

#[test]
fn evidence_follows_the_service_and_the_faults() {
    let of = |name, sets| Evidence::of(&preset(name, sets).scenario().unwrap());
    assert_eq!(of("patroni", &[]).level, EvidenceLevel::Measured);
    assert_eq!(of("patroni", &[("lock.kind", "consul")]).level, EvidenceLevel::Read);
    let mixed = of("kube-scheduler", &[("worker.B.client", "controller-runtime")]);
    assert_eq!((mixed.level, mixed.product), (EvidenceLevel::Read, "controller-runtime"));
    let cut = [("fault", r#"[{ id = "cut", kind = "partition", from = "A", to = "lock", at = "1s" }]"#)];
    let has_failsafe = |evidence: Evidence| evidence.not_modelled.contains(&"failsafe_mode");
    assert!(has_failsafe(of("patroni", &cut)) && !has_failsafe(of("patroni", &[])));
}

#[test]
fn presets_have_the_behavior_of_their_sources() {
    let worker = |name, kind| preset(name, &[("lock.kind", kind)]).scenario().unwrap().worker.remove(0);
    for (kind, checks) in [("postgres-row", true), ("dynamodb-item", false), ("redis", false)] {
        assert_eq!(worker("shedlock", kind).release_checks_owner, Some(checks), "{kind}");
    }
    for (name, kind) in
        [("liquibase", "postgres-row"), ("redis-py", "redis"), ("redisson4", "redis"), ("redisson", "redis")]
    {
        assert_eq!(worker(name, kind).release_on_terminate, Some(false), "{name}");
    }
    let lock = |name, kind| preset(name, &[("lock.kind", kind)]).scenario().unwrap().lock;
    use document::model::Lock;
    use locks::postgres_row::Timestamps;
    assert!(
        matches!(lock("laravel", "postgres-row"), Lock::PostgresRow(row) if row.timestamps == Timestamps::Client)
    );
    assert!(matches!(lock("redisson4", "redis-replicated"), Lock::RedisReplicated(redis) if redis.wait == 1));
}

#[test]
fn patroni_on_consul_names_the_health_check_that_it_lacks() {
    let names_key = |is_on| {
        let document = preset("patroni", &[("lock.kind", "consul"), ("lock.health_check", is_on)]);
        Evidence::of(&document.scenario().unwrap())
            .not_modelled
            .iter()
            .any(|text| text.contains("consul.checks"))
    };
    assert!(names_key("false") && !names_key("true"));
}

#[test]
fn lint_asks_for_no_change_that_the_product_cannot_make() {
    let has_finding = |document: Document| {
        let findings = document.lint(&document.scenario().unwrap());
        findings.iter().any(|finding| finding.rule == document::lint::Rule::WallClockLease)
    };
    assert!(!has_finding(preset("patroni", &[])));
    assert!(has_finding(preset("etcd", &[("worker.A.renew.schedule", "wall")])));
}

#[test]
fn tune_calls_no_settings_too_short_that_it_could_not_simulate() {
    let tuning = tune(&preset("etcd-mutex", &[]), "pause=3h");
    assert!(
        tuning.conflict.is_some_and(|why| why.to_string().contains("unknown")) && tuning.nearest.is_empty()
    );
}

#[test]
fn a_drift_factor_stays_when_tune_changes_the_lease() {
    let settings = Settings::of(&preset("node-redlock", &[("lock.drift", "3002ms")])).unwrap();
    let tuned = settings.with(&[90, 60].map(Span::from_secs)).unwrap();
    assert_eq!(
        ["lock.drift", "worker.A.renew.every"].map(|key| tuned.get(key).unwrap()),
        ["9.002s", "20.998s"]
    );
}

#[test]
fn one_text_never_stands_for_two_values() {
    let document = preset("node-redlock", &[("lock.ttl", "10s"), ("worker.B.ttl", "30s")]);
    assert_eq!(remedy(&document, RemedyKind::RenewSooner, Some(5)), None);
}

#[test]
fn a_changed_key_without_a_setting_is_printed_as_well() {
    let stated = [("lock.ttl", "400s"), ("worker.A.renew", r#"{ first = "200s", every = "100s" }"#)];
    let lines = remedy(&preset("bullmq", &stated), RemedyKind::ShorterLease, Some(60)).unwrap();
    assert_eq!(lines, ["lockDuration: 60000,", "renew.every 20s", "renew.first 30s"]);
}

#[test]
fn a_spelling_that_lacks_a_setting_is_followed_by_the_rest() {
    let settings =
        Settings::of(&preset("controller-runtime", &[("spelling.RenewDeadline", "DEADLINE={go}")])).unwrap();
    let snippets = settings.snippets(&settings.values());
    assert_eq!(
        snippets.iter().map(|snippet| snippet.format).collect::<Vec<_>>(),
        ["imported", "missing", "go", "set"]
    );
    assert!(snippets[1].text.contains("LeaseDuration") && snippets[1].text.contains("RetryPeriod"));
}

#[test]
fn lint_lengthens_a_lease_that_the_product_cannot_renew() {
    let program = r#"[{ acquire = "lock" }, { work = "20s" }, { release = "lock" }]"#;
    for name in ["celery", "shedlock"] {
        let document = preset(name, &[("lock.ttl", "10s"), ("worker.A.program", program)]);
        let findings = document.lint(&document.scenario().unwrap());
        let finding =
            findings.iter().find(|finding| finding.rule == document::lint::Rule::WorkOutlastsLease).unwrap();
        assert_eq!((&*finding.fix[0].path, &*finding.fix[0].value), ("lock.ttl", "30s"), "{name}");
    }
}

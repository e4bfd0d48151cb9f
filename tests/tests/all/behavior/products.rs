//! Presets that are only a file, and the models that stand for other products.

use document::model::{Client, GiveUp};
use document::new_document::{LockChoice, STORES, System, Workload};
use document::product::Preset;
use document::remedies::RemedyKind;
use document::{Document, Dur, StandIn};
use fencepost_tests::documents::untitled;
use kernel::Span;
use scenario::{Run, simulate};

use super::{error, run};

/// Presets that need no code, each with the preset whose fixed behavior it has.
const ONLY_A_FILE: [(Preset, Option<Preset>); 6] = [
    (Preset::AzureBlobLease, None),
    (Preset::Hangfire, None),
    (Preset::NatsKv, None),
    (Preset::Oban, None),
    (Preset::ShedlockMongodb, Some(Preset::Shedlock)),
    (Preset::SidekiqUniqueJobs, None),
];

fn with_pause(preset: Preset) -> Document {
    let mut document = explore::preset(preset.name()).unwrap();
    document.set("fault", "[{ id = 'f', kind = 'pause', on = 'A', at = '500ms', for = '90s' }]").unwrap();
    document
}

fn trace(run: &Run) -> String {
    let mut text = String::new();
    run.trace.records().iter().for_each(|record| record.write_line("", &mut text));
    text
}

#[test]
fn the_name_of_a_preset_does_not_affect_the_trace() {
    for (preset, base) in ONLY_A_FILE {
        let named = with_pause(preset).scenario().unwrap();
        assert_eq!(named.worker[1].client, Some(preset));
        let mut unnamed = named.clone();
        unnamed.worker.iter_mut().for_each(|worker| worker.client = base);
        assert_eq!(trace(&simulate(&named)), trace(&simulate(&unnamed)), "{}", preset.name());
    }
}

const MIXED: &str = r#"
duration = "1m"
lock = { kind = "postgres-row", ttl = "30s" }
worker = [
  { name = "A", client = "shedlock-mongodb", program = [{ acquire = "job" }] },
  { name = "B", extends = "A", client = "shedlock" },
  { name = "C", extends = "B", client = "nats-kv" },
  { name = "D", extends = "C" },
]"#;

#[test]
fn each_worker_has_the_preset_that_it_states_or_inherits() {
    let scenario = untitled(MIXED, &[]).scenario().unwrap();
    assert_eq!(
        scenario.worker.iter().map(|worker| worker.client.unwrap()).collect::<Vec<_>>(),
        [Preset::ShedlockMongodb, Preset::Shedlock, Preset::NatsKv, Preset::NatsKv]
    );
}

#[test]
fn a_document_cannot_use_a_preset_on_another_service() {
    assert!(error(MIXED, &[("worker.C.client", "oban")]).contains("worker.C.client"));
}

#[test]
fn the_answers_name_the_products_own_server() {
    for preset in ONLY_A_FILE.map(|(preset, _)| preset).into_iter().filter(|preset| preset.server().is_some())
    {
        let document = with_pause(preset);
        let scenario = document.scenario().unwrap();
        let run = simulate(&scenario).explained();
        assert_eq!(Some(run.terms.service), preset.server());
        let mut texts = vec![fencepost_tests::explained::text_of(&run)];
        texts.extend(document.lint(&scenario).into_iter().map(|finding| finding.problem.message));
        texts.extend(
            Client::of(&scenario, &scenario.worker[0])
                .evidence()
                .not_modelled
                .iter()
                .map(ToString::to_string),
        );
        let stand_in = document::product::Product::of_lock(&scenario.lock).title;
        assert_eq!(texts.iter().find(|text| text.contains(stand_in)), None, "{}", preset.name());
    }
}

#[test]
fn a_product_is_found_by_its_name_or_gets_a_stand_in() {
    for (text, lock) in [
        ("Oban", "oban"),
        ("azure-blob", "azure-blob-lease"),
        ("Agenda on MongoDB", "message-queue"),
        ("mongodb", "postgres-row"),
        ("go-redsync/redsync", "redlock"),
        ("GoodJob", "postgres-advisory"),
        ("redison", "redisson"),
    ] {
        assert_eq!(LockChoice::search(text).map(|(found, _)| &*found.name), Some(lock), "{text}");
    }
    assert!(LockChoice::search("").is_none() && StandIn::of("no such thing").is_none());
}

fn system(workload: Workload, lock: &str) -> System {
    let mut system = System::new(workload);
    system.lock = LockChoice::named(lock).unwrap();
    system
}

fn result(system: &System) -> Run {
    simulate(&system.document().unwrap().scenario().unwrap())
}

#[test]
fn a_commit_after_the_release_loses_an_update_without_a_fault() {
    let mut stock = system(Workload::ReadModifyWrite, "redisson4");
    stock.job = Some(Span::from_millis(200));
    assert!(!result(&stock).assessment.is_unsafe);
    stock.commits_after_release = true;
    assert!(result(&stock).assessment.is_unsafe);
}

#[test]
fn renewals_that_stop_after_an_error_need_an_error_to_do_damage() {
    let mut job = system(Workload::Job, "redis");
    (job.lease, job.job, job.stops_renewing_after_error) =
        ("60s".to_owned(), Some(Span::from_secs(180)), true);
    assert!(!result(&job).assessment.is_unsafe);
    let mut document = job.document().unwrap();
    document
        .set("fault", "[{ id = 'f', kind = 'partition', from = 'A', to = 'lock', at = '10s', for = '25s' }]")
        .unwrap();
    assert!(simulate(&document.scenario().unwrap()).assessment.is_unsafe);
    document.set("worker.A.renew.max_failures", "100").unwrap();
    assert!(!simulate(&document.scenario().unwrap()).assessment.is_unsafe);
}

#[test]
fn giving_up_sets_the_renew_deadline_of_client_go() {
    let mut leader = system(Workload::Leader, "client-go");
    leader.give_up = Some(Span::from_secs(14));
    let scenario = leader.document().unwrap().scenario().unwrap();
    let client = Client::of(&scenario, &scenario.worker[0]);
    assert_eq!(client.duration("lock.renew_deadline"), Some(Span::from_secs(14)));
    assert_eq!(client.gives_up_after(), Some(Span::from_secs(16)));
}

#[test]
fn patroni_on_kubernetes_gives_up_by_its_own_settings() {
    let mut leader = system(Workload::Leader, "patroni:kubernetes");
    leader.give_up = Some(Span::from_secs(5));
    let scenario = leader.document().unwrap().scenario().unwrap();
    assert_eq!(Client::of(&scenario, &scenario.worker[0]).give_up, GiveUp::After(Dur(Span::from_secs(5))));
}

#[test]
fn a_new_document_has_only_what_the_real_server_offers() {
    let with_lease = |lock: &str, lease: &str| {
        let mut job = system(Workload::Job, lock);
        lease.clone_into(&mut job.lease);
        job.document().is_ok()
    };
    assert_eq!(
        ["10s", "30s", "24h", "never"].map(|lease| with_lease("azure-blob-lease", lease)),
        [false, true, false, true]
    );
    assert!(with_lease("sidekiq-unique-jobs", "5s"));
    let has_table = |lock| system(Workload::Job, lock).can_have_store(STORES.last().unwrap());
    assert_eq!(["postgres-row", "nats-kv"].map(has_table), [true, false]);
}

#[test]
fn sqs_extends_a_message_for_twelve_hours_and_no_setting_changes_that() {
    let text = r#"
        duration = "14h"
        lock = { kind = "message-queue", ttl = "10m" }
        worker = [
          { name = "A", client = "sqs-consumer", renew.automatic = true, wait.poll = "1m", program = [{ acquire = "m" }, { work = "13h" }, { release = "m" }] },
          { name = "B", extends = "A", start = "1s" },
        ]"#;
    let expiry = |changes| run(text, changes).facts.leases[0].ended.unwrap().0.as_micros() / 60_000_000;
    // With an extension every 7 min, the one at 714 min would reach beyond the 720.
    let every = ("worker.A.renew.every", "7m");
    let (usual, longer, shorter) = (
        [every],
        [every, ("worker.A.renew.max_duration", "13h")],
        [every, ("worker.A.renew.max_duration", "1h")],
    );
    assert_eq!([expiry(&usual), expiry(&longer), expiry(&shorter)], [717, 717, 66]);
    let document = untitled(text, &[]);
    assert!(document.remedy(&document.scenario().unwrap(), RemedyKind::RenewLonger, None).is_none());
}

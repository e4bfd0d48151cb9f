//! Combines every preset with every fault and with the keys for restarts and schedules.

use document::Dur;
use document::model::FaultKind;
use document::product::Preset;
use fencepost_tests::documents::untitled;
use kernel::Span;
use scenario::{Trial, simulate};

const BASE: &str = r#"
duration = "150s"
lock = { kind = "lab" }
store = [{ name = "data", kind = "unfenced" }]
worker = [
  { name = "A", program = [{ acquire = "job" }, { claim = "data" }, { items = 4, steps = [{ work = "3s" }, { write = "data" }] }, { release = "job" }] },
  { name = "B", extends = "A", start = "1s" },
]
"#;

const KEYS: [(&str, &str); 8] = [
    ("worker.A.every", "20s"),
    ("worker.A.hold_at_least", "8s"),
    ("worker.A.restart", r#"{ delay = "2s", backoff = "3s", new_identity = true }"#),
    ("worker.A.on_lock_loss", "restart"),
    ("worker.A.on_lost_claim", "retry"),
    ("worker.A.renew.max_duration", "5s"),
    ("worker.A.renew.anchor", "first-attempt"),
    ("lock.ttl", "never"),
];

#[test]
fn the_search_and_the_full_simulation_agree_and_no_sentence_shows_an_endless_lease() {
    let (mut turn, mut runs) = (0_u64, 0);
    for library in Preset::all() {
        for (service, fault) in
            library.services().iter().flat_map(|service| FaultKind::ALL.map(|fault| (service, fault)))
        {
            turn += 1;
            let draw = turn.wrapping_mul(0x9e37_79b9_7f4a_7c15) >> 32;
            let mut document = untitled(BASE, &[("lock.kind", service), ("worker.A.client", library.name())]);
            for (_, (path, value)) in KEYS.iter().enumerate().filter(|(bit, _)| draw >> bit & 1 == 1) {
                if document.accepts_edit(&|edited| edited.set(path, value)) {
                    document.set(path, value).unwrap();
                }
            }
            let Some(on) = ["A", "n1"].into_iter().find(|on| document.accepts_fault(fault, on)) else {
                continue;
            };
            document
                .add_fault(fault, on, Dur(Span::from_millis((draw >> 8) % 12_000)), Dur::secs(45))
                .unwrap();
            let scenario = document.scenario().unwrap();
            let run = simulate(&scenario);
            let judged = Trial::new(&scenario).judge();
            assert_eq!(
                (judged.verdict, judged.assessment),
                (run.verdict, run.assessment),
                "{}",
                document.to_toml()
            );
            for text in run
                .events
                .iter()
                .map(|event| &event.text)
                .chain([&run.headline.sentence, &run.headline.because])
            {
                assert!(
                    !text.contains("36000") && !text.contains("the network deletes"),
                    "{text}\n{}",
                    document.to_toml()
                );
            }
            runs += 1;
        }
    }
    assert!(runs > 400, "{runs}");
}

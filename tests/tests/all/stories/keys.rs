//! Each key that a table has as text is a key of the format.

use document::{Owner, Path};
use explore::PlaygroundGoal;
use fencepost_tests::cases;
use fencepost_tests::listings::listed;

fn assert_known(path: &Path) {
    assert!(document::keys_of(path.owner()).any(|key| key == path.key()), "{path}");
}

#[test]
fn services_and_their_risks_have_known_keys() {
    for case in cases() {
        let scenario = case.document.scenario().unwrap();
        for setting in document::product::Product::of_lock(&scenario.lock).settings() {
            assert_known(&Path::of_setting(setting.key, "A"));
        }
        for risk in scenario.lock_risks() {
            assert_known(&Path::new(Owner::Lock, "", risk.key));
        }
    }
}

#[test]
fn listings_have_known_keys() {
    for case in cases() {
        for behaviour in listed(&case.document).into_iter().take(1).flat_map(|program| program.behaviour) {
            assert_known(&Path::parse(&behaviour.path()));
            for choice in 0..behaviour.choices.len() {
                let mut document = case.document.clone();
                behaviour.set_duration(&mut document, "1s").unwrap();
                // A choice fails if it removes a key that the worker inherits.
                if behaviour.choose(&mut document, choice).is_ok() {
                    assert_eq!(document.check_structure(), Ok(()), "{}: {}", case.name(), behaviour.key);
                }
            }
        }
    }
}

#[test]
fn goals_have_known_keys() {
    for path in PlaygroundGoal::ALL.iter().flat_map(|goal| goal.settings) {
        assert_known(&Path::parse(path));
    }
}

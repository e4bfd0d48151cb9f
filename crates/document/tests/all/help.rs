//! The texts that forms show for keys.

use document::help::key_help;
use document::model::{FaultKind, KINDS, StoreKind};
use document::{Document, Dur};

/// Every key that a form can show has a text, and each kind of store has fewer keys than all together.
#[test]
fn every_key_is_explained() {
    let mut document = Document::parse(
        r#"version = 1
title = "All"
duration = "30s"
lock = { kind = "etcd" }
store = [{ name = "data", kind = "unfenced" }]
worker = [{ name = "A", program = [{ acquire = "job" }, { write = "data" }, { release = "job" }] }]
"#,
    )
    .expect("a document");
    let check = |document: &Document, path: &str| {
        let scenario = document.scenario().unwrap_or_else(|problems| panic!("{path}: {problems}"));
        for key in document.keys(path) {
            let help = key_help(&scenario, path, key).unwrap_or_else(|| panic!("{path}.{key}"));
            assert!(help.setting.is_none_or(|_| !help.about.starts_with("The ")), "{path}.{key}: {help:?}");
            assert!(help.default.is_none_or(|default| default.matches('"').count() % 2 == 0), "{help:?}");
            assert!(!help.about.is_empty() && !help.about.contains("Default:"), "{path}.{key}: {help:?}");
        }
    };
    for path in ["", "network", "worker.A"] {
        check(&document, path);
    }
    for kind in KINDS {
        document.switch("lock.kind", kind.name).expect("the document fits every kind");
        check(&document, "lock");
    }
    document.switch("lock.kind", "etcd").expect("a valid document");
    for kind in StoreKind::ALL {
        if document.switch("store.data.kind", kind.name()).is_ok() {
            check(&document, "store.data");
            let help = key_help(&document.scenario().unwrap(), "store.data", "transaction_time").unwrap();
            assert_eq!(help.is_unused, !["sql", "dynamodb", "kafka"].contains(&kind.name()), "{kind:?}");
        }
    }
    for kind in FaultKind::ALL {
        if let Ok(id) = document.clone().add_fault(kind, "A", Dur::secs(1), Dur::secs(1)) {
            let mut document = document.clone();
            document.add_fault(kind, "A", Dur::secs(1), Dur::secs(1)).expect("as before");
            if document.scenario().is_ok() {
                check(&document, &format!("fault.{id}"));
            }
        }
    }
}

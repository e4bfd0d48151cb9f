//! The answers that *New* offers, in all their combinations.

use document::new_document::{INCIDENTS, LockChoice, STORES, System, WORKERS_MAX, Workload};

#[test]
fn a_combination_is_offered_exactly_if_it_gives_a_document() {
    for &workload in Workload::ALL {
        for lock in LockChoice::all().iter().filter(|lock| lock.fits(workload)) {
            let mut system = System::new(workload);
            system.choose_lock(lock);
            for store in STORES {
                let has_store = system.can_have_store(store);
                for incident in INCIDENTS {
                    let is_offered = has_store && system.can_have_incident(incident.part);
                    for workers in [1, WORKERS_MAX] {
                        (system.store, system.incident, system.workers) = (store, incident.part, workers);
                        let refusal = system.document().err();
                        assert_eq!(refusal.is_none(), is_offered, "{system:?}: {refusal:?}");
                    }
                }
            }
        }
    }
}

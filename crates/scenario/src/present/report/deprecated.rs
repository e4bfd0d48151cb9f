//! Adds the deprecated fields of release b2d82aa to the JSON report, after the current ones.

use serde_json::Value;

use crate::judge::verdict::verdict_number::VerdictNumber;
use crate::present::run::Run;
use crate::present::why::Counterfactual;

pub(super) fn add_fields(report: &mut Value, run: &Run, counterfactuals: &[Counterfactual]) {
    let orphans = run.orphans();
    report["verdict"]["orphans"] = orphans.into();
    copy(&mut report["load"], "max_woken", "woken_at_most");
    for why in items(report, "why") {
        copy(why, "numbers", "lines");
        copy(why, "more_cases", "others");
        for name in items(why, "lines") {
            if orphans > 0 && *name == VerdictNumber::Unfinished.name() {
                *name = "orphans".into();
            }
        }
        for link in items(why, "chain") {
            copy(link, "observable", "known");
        }
    }
    for (json, counterfactual) in items(report, "counterfactuals").zip(counterfactuals) {
        if let Some(orphans) = counterfactual.orphans {
            json["verdict"]["orphans"] = orphans.into();
        }
    }
    copy(report, "stopped_at_us", "broken_off_us");
    copy(report, "counterfactuals", "otherwise");
}

fn copy(object: &mut Value, current: &str, old: &str) {
    if let Some(value) = object.get(current).cloned() {
        object[old] = value;
    }
}

fn items<'a>(object: &'a mut Value, key: &str) -> impl Iterator<Item = &'a mut Value> {
    object[key].as_array_mut().into_iter().flatten()
}

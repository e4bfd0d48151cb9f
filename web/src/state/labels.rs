//! The page's words for the keys of a document. The fields of Setup and all descriptions of changes take them from here.

use document::fault_text::FaultDetails;
use document::help::key_help;
use document::model::{Client, Fault, Scenario};
use document::product::SettingValue;
use document::text::capitalised;
use document::{Owner, Path};

/// Keys whose own words would not tell what they mean.
const WORDS: &[(Owner, &str, &str)] = &[
    (Owner::Scenario, "about", "description"),
    (Owner::Scenario, "assumed", "assumed values"),
    (Owner::Scenario, "expect", "expectations"),
    (Owner::Scenario, "starts", "start time"),
    (Owner::Scenario, "step", "lesson"),
    (Owner::Scenario, "variant", "variants"),
    (Owner::Lock, "min_ttl", "shortest lease"),
    (Owner::Lock, "nodes", "servers"),
    (Owner::Lock, "ttl", "lease"),
    (Owner::Network, "link", "links"),
    (Owner::Host, "drift_ppm", "clock rate"),
    (Owner::Host, "wall_offset", "clock offset"),
    (Owner::Store, "fence_ttl", "lifetime of the fence"),
    (Owner::Store, "idempotency", "idempotency keys"),
    (Owner::Worker, "every", "schedule"),
    (Owner::Worker, "extends", "inheritance"),
    (Owner::Worker, "on_store_timeout", "on timeout"),
    (Owner::Worker, "renew.anchor", "start of the lease"),
    (Owner::Worker, "renew.clock", "clock for the lease"),
    (Owner::Worker, "renew.every", "renewal interval"),
    (Owner::Worker, "renew.first", "first renewal"),
    (Owner::Worker, "renew.give_up", "giving up"),
    (Owner::Worker, "renew.give_up.after", "time until it gives up"),
    (Owner::Worker, "renew.max_duration", "time limit of renewals"),
    (Owner::Worker, "renew.on_loss", "reaction to a lost lease"),
    (Owner::Worker, "renew.retry", "retry interval"),
    (Owner::Worker, "renew.schedule", "clock for renewals"),
    (Owner::Worker, "renew.timeout", "request timeout"),
    (Owner::Worker, "ttl", "lease"),
    (Owner::Worker, "wait", "wait for the lock"),
    (Owner::Worker, "wait.poll", "polling interval"),
    (Owner::Sweeper, "recheck_after", "re-check after"),
    (Owner::Fault, "at", "start"),
    (Owner::Fault, "at.after", "starting event"),
    (Owner::Fault, "at.nth", "occurrence of the event"),
    (Owner::Fault, "at.plus", "time after the event"),
    (Owner::Fault, "by", "size"),
    (Owner::Fault, "extra", "delay"),
    (Owner::Fault, "for", "length"),
    (Owner::Fault, "from", "one end"),
    (Owner::Fault, "id", "name"),
    (Owner::Fault, "on", "target"),
    (Owner::Fault, "ppm", "rate"),
    (Owner::Fault, "to", "other end"),
];

/// Names a value as the user's product does, or else in plain words: "lockAtMostFor", "margin".
pub(crate) fn label(scenario: &Scenario, path: &Path) -> String {
    let (table, key) = path.table_and_key();
    match setting_at(scenario, path) {
        // Other settings have another value than their key, or are only a part of it.
        Some(known) if !known.setting.is_derived() && !has_parts(path) => {
            known.setting.name.trim_start_matches('-').to_owned()
        }
        _ => match key_help(scenario, &table, key).and_then(|help| help.setting) {
            Some(setting) => setting.to_owned(),
            None => plain_label(path),
        },
    }
}

/// Names a value in the same words for all products.
pub(crate) fn plain_label(path: &Path) -> String {
    match WORDS.iter().find(|(owner, key, _)| *owner == path.owner() && *key == path.key()) {
        Some((_, _, words)) => (*words).to_owned(),
        None => path.key().replace("renew.", "renewal ").replace(['_', '.'], " "),
    }
}

/// Returns the text for a word from a list of choices.
pub(crate) fn choice_label(word: &str) -> String {
    word.replace('-', " ")
}

/// Names the owner of a value: "Store billing", "A's pause".
pub(crate) fn owner_label(scenario: &Scenario, path: &Path) -> String {
    match path.owner() {
        Owner::Scenario => "Simulation".to_owned(),
        Owner::Lock => "Lock service".to_owned(),
        Owner::Network => "Network".to_owned(),
        Owner::Fault if let Some(fault) = fault_at(scenario, path) => {
            FaultDetails::of(fault).fill(&capitalised(fault.kind().text().noun))
        }
        owner => format!("{} {}", capitalised(owner.section()), path.name()),
    }
}

/// Returns the fault to which a path belongs.
pub(super) fn fault_at<'a>(scenario: &'a Scenario, path: &Path) -> Option<&'a Fault> {
    scenario.fault.iter().find(|fault| path.name_of(Owner::Fault) == Some(fault.id()))
}

/// Returns the client that uses the value at a path. The first worker stands for all users of the lock.
pub(super) fn client_at<'a>(scenario: &'a Scenario, path: &Path) -> Option<Client<'a>> {
    let worker = match path.owner() {
        Owner::Lock => scenario.worker.first()?,
        _ => scenario.worker.iter().find(|worker| path.name_of(Owner::Worker) == Some(&worker.name))?,
    };
    Some(Client::of(scenario, worker))
}

/// Returns the product's setting for a path, with its effective value.
pub(super) fn setting_at(scenario: &Scenario, path: &Path) -> Option<SettingValue> {
    let settings = client_at(scenario, path)?.settings();
    settings.into_iter().find(|known| Path::of_setting(known.setting.key, path.name()) == *path)
}

/// Returns true if the format has keys below this one.
pub(super) fn has_parts(path: &Path) -> bool {
    let start = format!("{}.", path.key());
    path.owner().keys().iter().any(|key| key.starts_with(&start))
}

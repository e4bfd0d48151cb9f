//! Gives the client of a new document its reaction to renewals that fail.

use kernel::Span;

use crate::document::Document;
use crate::model::Client;
use crate::product::Role;
use crate::text::length;
use format::base::{LockKey, Path, Problem, Problems, WorkerKey};
use format::syntax::value::Value;
use format::values::duration::Dur;

/// Renewals that a client tries before it gives up early.
const ATTEMPTS: u64 = 4;
/// Shortest time after which a client gives up.
const GIVE_UP_MIN: Span = Span::from_millis(100);

fn refuse(message: String) -> Result<(), Problems> {
    Err(Problem::of_path("", message, None).into())
}

/// Lets the workers give up their lock after this time without a renewal. They renew often enough to keep it without a
/// fault. The document says so if their library has no setting for this.
pub(super) fn give_up_after(after: Span, document: &mut Document) -> Result<(), Problems> {
    let scenario = document.scenario()?;
    let client = Client::of(&scenario, &scenario.worker[0]);
    if !client.renews || client.ttl == Span::ZERO {
        return refuse("only a client that renews a lease can give up early".into());
    }
    if !(GIVE_UP_MIN..client.ttl).contains(&after) {
        let (least, lease) = (length(GIVE_UP_MIN), length(client.ttl));
        return refuse(format!(
            "a client gives up after at least {least}, and before its lease of {lease} ends"
        ));
    }
    let every = Dur(client.every.min(after.scaled(1, ATTEMPTS))).to_string();
    let deadline = client.settings().into_iter().find(|known| known.setting.role == Some(Role::Deadline));
    if deadline.is_some_and(|known| known.setting.key == &*Path::lock(LockKey::RENEW_DEADLINE)) {
        document.set(&Path::lock(LockKey::RENEW_DEADLINE), &Dur(after).to_string())?;
        document.set(&Path::lock(LockKey::RETRY), &every)?;
        return Ok(());
    }
    document.set(&Path::worker("A", WorkerKey::RENEW_EVERY), &every)?;
    document
        .set(&Path::worker("A", WorkerKey::RENEW_GIVE_UP), &format!("{{ after = \"{}\" }}", Dur(after)))?;

    if let Some(preset) = client.preset().filter(|_| deadline.is_none()) {
        let about = format!(
            "No setting of {} gives up the lock after {}, so this needs code of your own.",
            preset.product().title,
            length(after)
        );
        document.set_value("about", Value::String(about))?;
    }
    Ok(())
}

/// Lets the renewals end for good with the first one that fails. The worker is not told.
pub(super) fn stop_renewing_after_error(document: &mut Document) -> Result<(), Problems> {
    let scenario = document.scenario()?;
    let client = Client::of(&scenario, &scenario.worker[0]);
    if !client.renews || client.ttl == Span::ZERO {
        return refuse("only a client that renews a lease can stop renewing it".into());
    }
    let keys = [
        (WorkerKey::RENEW_MAX_FAILURES, "1"),
        (WorkerKey::RENEW_GIVE_UP, "never"),
        (WorkerKey::RENEW_ON_LOSS, "retry"),
    ];
    for (key, value) in keys {
        document.set(&Path::worker("A", key), value)?;
    }
    Ok(())
}

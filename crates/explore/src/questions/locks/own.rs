//! The row with the user's document as it is, without its faults.

use document::model::{Client, FenceSwitch, Scenario, Wait, Worker, requires_tokens};
use document::remedies::RemedyKind;
use document::{Document, Dur, Path, Problems, StoreKey};

use super::setup::holder;
use super::{LockRow, LockSetup, LockTable};
use crate::kit::catalogue::Lengths;
use crate::kit::new_fault::{table, text};
use crate::questions::safety::SafetySearch;

/// Returns the row. `fence` switches the fence of its stores.
pub(super) fn row(document: &Document, setup: &LockSetup, fence: Option<bool>) -> Result<LockRow, Problems> {
    let mut own = SafetySearch::subject(document);
    for key in ["about", "takeaway", "focus"] {
        // The document need not have the key.
        let _ = own.remove(key);
    }
    let stated = own.scenario()?;
    let holder = holder(document, &stated)?;
    if let Some(is_fenced) = fence {
        switch_fence(&mut own, &stated, is_fenced)?;
    }
    let has_added_rival = add_rival(&mut own, &stated, holder, setup)?;
    let lengths = Lengths::of(&own.scenario()?);
    let mut row = LockRow::new(
        LockTable::OWN,
        &Scenario { worker: vec![holder.clone()], ..stated.clone() },
        own,
        setup,
    );
    (row.lease, row.job, row.fault) = (Client::of(&stated, holder).ttl, setup.own_job, lengths.long);
    row.has_added_rival = has_added_rival;
    row.check(fence == Some(true))?;
    Ok(row)
}

fn switch_fence(document: &mut Document, stated: &Scenario, is_fenced: bool) -> Result<(), Problems> {
    let kind = if is_fenced { FenceSwitch::On.kind() } else { FenceSwitch::Off.kind() };
    for store in stated.store.iter().filter(|store| requires_tokens(store) != is_fenced) {
        document.switch(&Path::store(&store.name, StoreKey::KIND), kind.name())?;
    }
    if is_fenced {
        for needed in [RemedyKind::ClaimFirst, RemedyKind::ClaimAtStart, RemedyKind::SendToken] {
            if let Some(remedy) = document.remedy(&document.scenario()?, needed, None) {
                remedy.apply(document)?;
            }
        }
    }
    Ok(())
}

/// Adds a copy of the holder if no other worker wants its lock, because no fault could then show anything. Returns true
/// if it has.
fn add_rival(
    document: &mut Document,
    stated: &Scenario,
    holder: &Worker,
    setup: &LockSetup,
) -> Result<bool, Problems> {
    let locks = holder.locks();
    let competes =
        |other: &Worker| other.name != holder.name && other.locks().iter().any(|lock| locks.contains(lock));
    // With Raft, a further worker would need a node of its own.
    if locks.is_empty() || stated.worker.iter().any(competes) || stated.lock.is_leadership() {
        return Ok(false);
    }
    let mut names = (2..).map(|nth| format!("worker-{nth}"));
    let name = names.find(|name| !document.is_name_taken(name)).unwrap_or_default();
    let start = Dur(holder.start.unwrap_or_default().0 + setup.second_start());
    let mut keys = vec![("name", text(name)), ("extends", text(&holder.name)), ("start", text(start))];
    if stated.wait(holder) == Wait::Skip && holder.every.is_none() {
        keys.push(("wait", table(vec![("poll", text("1s"))])));
    }
    document.add("worker", table(keys))?;
    Ok(true)
}

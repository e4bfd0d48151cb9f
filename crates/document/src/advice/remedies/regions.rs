//! Remedies for the regions of a global table.

use kernel::Span;

use super::RemedyKind as Kind;
use super::edits::{Edits, text};
use format::base::{LockKey, NetworkKey, Path};
use format::syntax::value::Value;

/// Leads the workers to the first region. A worker uses the nearest one, so the others get the longest links.
pub(super) fn one_region(_: Kind, edits: &mut Edits<'_>) -> Option<()> {
    let lock = &edits.scenario.lock;
    let others = lock.has_regions().then(|| &lock.nodes()[1..])?;
    let others = Value::Array(others.iter().cloned().map(Value::String).collect());
    let network = &edits.scenario.network;
    let delays = network.link.iter().filter_map(|link| link.delay).chain(network.delay);
    let longest = delays.map(|delay| delay.0).max().unwrap_or_default() + Span::from_secs(1);
    let link = format!("from = 'workers'\nto = {others}\ndelay = '{}'", text(longest)).parse().ok()?;
    let path = Path::network(NetworkKey::LINK);
    let mut links = edits.document.at(&path).and_then(Value::as_array).unwrap_or_default().to_vec();
    links.push(Value::Table(link));
    edits.set(&path, &Value::Array(links).to_string());
    Some(())
}

/// Makes the table strongly consistent, with a third region if it has only two.
pub(super) fn strong_consistency(kind: Kind, edits: &mut Edits<'_>) -> Option<()> {
    let lock = &edits.scenario.lock;
    if !lock.offers(kind) || !lock.has_regions() {
        return None;
    }
    if let [first, second] = lock.nodes() {
        let nodes = [first, second, "third"].map(|name| Value::String(name.to_owned()));
        edits.lock(LockKey::NODES, &Value::Array(nodes.into()).to_string());
    }
    edits.unset(&Path::lock(LockKey::LAG));
    edits.lock(LockKey::CONSISTENCY, "strong");
    Some(())
}

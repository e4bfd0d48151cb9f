//! Explains the keys of a document for the page's forms. The texts are the comments of the [model](crate::model),
//! which the JSON Schema contains as well. These forms have a meaning:
//!
//! - "The setting RetryPeriod: ..." is the name of the key in the real product.
//! - "Default: "2s"" is the default.

use crate::advice::unused;
use crate::model::{Network, Scenario, Store, Sweeper, Worker};
use format::base::{Owner, Path};
use format::read::Keys;

/// Explanation of a key.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct KeyHelp {
    /// Name of the setting in the real product.
    pub setting: Option<&'static str>,
    /// Meaning in one sentence or more. If there is a setting, it begins with a small letter.
    pub about: &'static str,
    /// The default, or how it is determined.
    pub default: Option<&'static str>,
    /// True if the key has no effect with this kind of lock service or store.
    pub is_unused: bool,
}

/// Explains a key of a table such as `lock`, `worker.A` or `fault.gc`. The path of the root is empty.
pub fn key_help(scenario: &Scenario, path: &str, key: &str) -> Option<KeyHelp> {
    let owner = Path::parse(path).owner();
    let is_at_path = |name: &str| *Path::table(owner, name) == *path;
    let keys = match owner {
        Owner::Scenario => path.is_empty().then_some(Scenario::KEYS)?,
        Owner::Lock => scenario.lock.keys(),
        Owner::Store => {
            let store = scenario.store.iter().find(|store| is_at_path(&store.name));
            if let Some((comment, is_used)) = store.and_then(|store| store.kind().help(key)) {
                return Some(KeyHelp { is_unused: !is_used, ..KeyHelp::of(comment) });
            }
            Store::KEYS
        }
        Owner::Worker => Worker::KEYS,
        Owner::Sweeper => Sweeper::KEYS,
        Owner::Network => Network::KEYS,
        Owner::Fault => scenario.fault.iter().find(|fault| is_at_path(fault.id()))?.keys(),
        Owner::Host => return None,
    };
    let comment = keys.iter().find(|(other, _)| *other == key)?.1;
    Some(KeyHelp { is_unused: unused::is_unused(scenario, owner, key), ..KeyHelp::of(comment) })
}

impl KeyHelp {
    fn of(comment: &'static str) -> Self {
        let (about, rest) = comment.split_once("Default: ").unwrap_or((comment, ""));
        let setting =
            about.strip_prefix("The setting ").and_then(|about| about.split([' ', ':', ',', '.']).next());
        let about = setting.and_then(|_| about.split_once(": ")).map_or(about, |(_, about)| about);
        let default = rest.split([';', ',']).next().unwrap_or_default();
        let default = default.split(". ").next().unwrap_or_default().trim_end_matches('.');
        // A value in quotes can be followed by the case in which it applies.
        let default = default.strip_prefix('"').and_then(|value| value.strip_suffix('"')).unwrap_or(default);
        Self {
            setting,
            about: about.trim(),
            default: Some(default).filter(|default| !default.is_empty()),
            is_unused: false,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn comments_become_names_and_defaults() {
        let deadline = KeyHelp::of(
            "The setting RenewDeadline: time to keep trying. Default: two thirds of `ttl`, such as \"10s\".",
        );
        assert_eq!(
            (deadline.setting, deadline.default),
            (Some("RenewDeadline"), Some("two thirds of `ttl`"))
        );
        let nodes = KeyHelp::of("Names. Default: \"5ms\". For `sql`.");
        assert_eq!((nodes.setting, nodes.default, nodes.is_unused), (None, Some("5ms"), false));
    }
}

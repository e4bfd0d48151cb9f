//! Explains the keys of a document for the page's forms. The texts are the comments of the [model](crate::model),
//! which the JSON Schema contains as well. These forms have a meaning:
//!
//! - "The setting RetryPeriod: ..." is the name of the key in the real product.
//! - "Default: "2s"" is the default.
//! - "For `sql` and `kafka`." is the list of the kinds of store that have the key.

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
        Owner::Store => Store::KEYS,
        Owner::Worker => Worker::KEYS,
        Owner::Sweeper => Sweeper::KEYS,
        Owner::Network => Network::KEYS,
        Owner::Fault => scenario.fault.iter().find(|fault| is_at_path(fault.id()))?.keys(),
        Owner::Host => return None,
    };
    let comment = keys.iter().find(|(other, _)| *other == key)?.1;
    if unused::is_unused(scenario, owner, key) {
        return Some(KeyHelp { is_unused: true, ..KeyHelp::of(comment, None) });
    }
    let kind = scenario.store.iter().find(|store| owner == Owner::Store && is_at_path(&store.name));
    Some(KeyHelp::of(comment, kind.map(|store| store.kind.name())))
}

impl KeyHelp {
    fn of(comment: &'static str, kind: Option<&str>) -> Self {
        let (about, rest) = comment.split_once("Default: ").unwrap_or((comment, ""));
        let setting =
            about.strip_prefix("The setting ").and_then(|about| about.split([' ', ':', ',', '.']).next());
        let about = setting.and_then(|_| about.split_once(": ")).map_or(about, |(_, about)| about);
        let default = rest.split([';', ',']).next().unwrap_or_default();
        let default = default.split(". ").next().unwrap_or_default().trim_end_matches('.');
        // A value in quotes can be followed by the case in which it applies.
        let default = default.strip_prefix('"').and_then(|value| value.strip_suffix('"')).unwrap_or(default);
        let kinds = comment.rsplit_once("For `").map(|(_, kinds)| kinds);
        Self {
            setting,
            about: about.split(" For `").next().unwrap_or_default().trim(),
            default: Some(default).filter(|default| !default.is_empty()),
            is_unused: kind
                .is_some_and(|kind| kinds.is_some_and(|kinds| !kinds.split('`').any(|word| word == kind))),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn comments_become_names_defaults_and_kinds() {
        let help = |comment, kind| KeyHelp::of(comment, kind);
        let deadline = help(
            "The setting RenewDeadline: time to keep trying. Default: two thirds of `ttl`, such as \"10s\".",
            None,
        );
        assert_eq!(
            (deadline.setting, deadline.default),
            (Some("RenewDeadline"), Some("two thirds of `ttl`"))
        );
        let nodes = help("Names. Default: \"5ms\". For `sql` and\n `kafka`.", Some("kafka"));
        assert_eq!((nodes.setting, nodes.default, nodes.is_unused), (None, Some("5ms"), false));
        assert!(help("Names. For `sql` and `kafka`.", Some("stream")).is_unused);
    }
}

//! Reads a path from its text.

use super::{Owner, Path};

impl Path {
    /// Reads a path with current names. `Document::edit` tells whether it leads anywhere.
    ///
    /// Names can contain dots, so the key is the longest end that the format has, and the rest is the name.
    pub fn parse(text: &str) -> Self {
        let (owner, rest) = split_owner(text);
        let (name, key) = if owner.is_named() { split_name(owner, rest) } else { ("", rest) };
        Self { text: text.to_owned(), owner, name_length: name.len(), key_length: key.len() }
    }

    /// Returns the key if the owner can have this name. The text alone does not tell whether "worker.x.renew.every"
    /// belongs to `x` or to `x.renew`.
    pub fn key_of(&self, name: &str) -> Option<&str> {
        let (owner, rest) = split_owner(self);
        match rest.strip_prefix(name)? {
            "" => Some(""),
            after_name => after_name.strip_prefix('.').filter(|key| owner.has(key)),
        }
    }

    /// Returns the path of a product's setting for a worker. A setting has no name in its key: "worker.renew.every".
    pub fn of_setting(key: &str, worker: &str) -> Self {
        let (owner, key) = split_owner(key);
        Self::new(owner, worker, key)
    }
}

fn split_owner(text: &str) -> (Owner, &str) {
    let (first, rest) = text.split_once('.').unwrap_or((text, ""));
    let owner = Owner::SECTIONS.iter().find(|owner| owner.section() == first);
    owner.map_or((Owner::Scenario, text), |owner| (*owner, rest))
}

fn split_name(owner: Owner, text: &str) -> (&str, &str) {
    let mut rest = text;
    while let Some((_, key)) = rest.split_once('.') {
        if owner.has(key) {
            return (&text[..text.len() - key.len() - 1], key);
        }
        rest = key;
    }
    (text, "")
}

/// Returns whether the first part of a path is `name`.
pub fn starts_with_name(path: &str, name: &str) -> bool {
    path.strip_prefix(name).is_some_and(|after| after.is_empty() || after.starts_with('.'))
}

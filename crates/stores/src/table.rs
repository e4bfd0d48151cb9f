//! The keys of a store's table that depend on its kind: how they are read, checked and described.

use std::sync::LazyLock;

use format::StoreKey;
use format::base::{Finding, Location, list};
use format::check::Check;
use format::read::{Fields, Flatten};

use crate::registry::OwnSettings;
use crate::settings::check_lifetime;
use crate::{FenceSwitch, StoreKind};

const KIND_COMMENT: &str = "Kind of the store, which decides how the store checks writes.";

/// The kind of a store and its settings.
#[derive(Clone, Debug, PartialEq)]
pub struct Settings {
    pub(crate) own: OwnSettings,
    /// Stated keys that only other kinds have.
    pub(crate) foreign: Vec<&'static str>,
}

impl StoreKind {
    /// Returns true if a document may state a key for this kind.
    pub fn has_key(self, key: StoreKey) -> bool {
        self.key_names().contains(&key.0)
    }

    /// Returns the kinds for which a key has an effect. A row whose fence is off only keeps the keys of the fence.
    fn using(key: &'static str) -> impl Iterator<Item = Self> {
        Self::ALL
            .into_iter()
            .filter(move |kind| kind.has_key(StoreKey(key)) && *kind != FenceSwitch::Off.kind())
    }

    /// Returns the comment of a key that depends on the kind, and whether the key has an effect with this kind.
    pub fn help(self, key: &str) -> Option<(&'static str, bool)> {
        if key == StoreKey::KIND.0 {
            return Some((KIND_COMMENT, true));
        }
        let key = *Settings::keys().iter().find(|known| **known == key)?;
        let (_, comment) = Self::using(key).next()?.keys().iter().find(|(own, _)| *own == key)?;
        Some((comment, Self::using(key).any(|kind| kind == self)))
    }
}

impl Flatten for Settings {
    fn keys() -> &'static [&'static str] {
        static KEYS: LazyLock<Vec<&str>> = LazyLock::new(|| {
            let mut keys = vec![StoreKey::KIND.0];
            for key in StoreKind::ALL.iter().flat_map(|kind| kind.key_names()) {
                if !keys.contains(key) {
                    keys.push(key);
                }
            }
            keys
        });
        &KEYS
    }

    fn read(fields: &mut Fields<'_>) -> Self {
        let kind: StoreKind = fields.required(StoreKey::KIND.0);
        let mut foreign = Vec::new();
        for &key in Self::keys() {
            if fields.has(key)
                && !kind.has_key(StoreKey(key))
                && let Some(other) = StoreKind::using(key).next()
            {
                // The JSON Schema gives each key its type, whatever the kind.
                other.read_keys(fields, Some(key));
                foreign.push(key);
            }
        }
        Self { own: kind.read_keys(fields, None), foreign }
    }
}

impl Settings {
    /// Adds the problems of the settings. `store` is the place of their table.
    pub fn check(&self, store: &Location, findings: &mut Vec<Finding>) {
        let mut check = Check::new(store, findings);
        // The author of such a key expects an effect.
        for &key in &self.foreign {
            let off = Some(FenceSwitch::Off.kind()).filter(|kind| kind.has_key(StoreKey(key)));
            let names: Vec<&str> = StoreKind::using(key).chain(off).map(StoreKind::name).collect();
            let message = format!("a store of kind `{}` does not support `{key}`", self.kind().name());
            let hint = match names.as_slice() {
                [name] => format!("only `{name}` does"),
                _ => format!("{} do", list(&names, "and")),
            };
            check.report_with_hint(key, message, Some(hint));
        }
        let durations = self.durations();
        check.delay("check_gap", durations.check_gap);
        self.check_own(&mut check);
        check_lifetime(&mut check, "fence_ttl", durations.fence_ttl);
    }
}

#[cfg(feature = "schema")]
mod schema {
    use std::borrow::Cow;

    use format::base::list;
    use format::read::Flatten;
    use schemars::{JsonSchema, Schema, SchemaGenerator, json_schema};

    use super::{KIND_COMMENT, Settings, StoreKind};

    impl JsonSchema for StoreKind {
        fn schema_name() -> Cow<'static, str> {
            "StoreKind".into()
        }

        fn json_schema(generator: &mut SchemaGenerator) -> Schema {
            let kinds = Self::ALL.map(|kind| {
                let description = kind.schema(generator).remove("description");
                json_schema!({ "type": "string", "const": kind.name(), "description": description })
            });
            json_schema!({ "oneOf": kinds, "description": "Kind of a store: how the store checks writes." })
        }
    }

    /// One table with the keys of all kinds. Each description names the kinds that use its key.
    impl JsonSchema for Settings {
        fn schema_name() -> Cow<'static, str> {
            "StoreSettings".into()
        }

        fn json_schema(generator: &mut SchemaGenerator) -> Schema {
            let mut kind = generator.subschema_for::<StoreKind>();
            kind.insert("description".to_owned(), KIND_COMMENT.into());
            let mut properties = json_schema!({ "kind": kind });
            for &key in Self::keys() {
                let Some(first) = StoreKind::using(key).next() else { continue };
                let mut property = first.schema(generator).as_value()["properties"][key].clone();
                let comment = property["description"].as_str().unwrap_or_default();
                if !comment.contains("For `") {
                    let names: Vec<&str> = StoreKind::using(key).map(StoreKind::name).collect();
                    property["description"] = format!("{comment} For {}.", list(&names, "and")).into();
                }
                properties.insert(key.to_owned(), property);
            }
            json_schema!({ "type": "object", "properties": properties, "required": ["kind"] })
        }
    }
}

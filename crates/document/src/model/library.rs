//! Client libraries that have a preset. Each is a file in `products`, which [`crate::product`] describes.
//!
//! [`Library`] is released, and cannot grow: it has the presets in `presets.txt`. `PresetName` has these first, and then
//! those of all other files. [`Preset`](crate::product::Preset) is its public form.

use format::read::{Read, Reader};

include!(concat!(env!("OUT_DIR"), "/library.rs"));

impl Library {
    /// Returns the name that documents and reports use.
    pub const fn name(self) -> &'static str {
        PresetName::ALL[self as usize].name()
    }
}

impl Read for Library {
    /// Accepts each preset. For one that is no variant, the value is a placeholder, which `inherit::resolve` replaces.
    fn read(from: &Reader<'_>) -> Self {
        Self::ALL.get(PresetName::read(from) as usize).copied().unwrap_or(Self::ALL[0])
    }
}

#[cfg(feature = "schema")]
impl schemars::JsonSchema for Library {
    fn schema_name() -> std::borrow::Cow<'static, str> {
        PresetName::schema_name()
    }

    fn json_schema(generator: &mut schemars::SchemaGenerator) -> schemars::Schema {
        PresetName::json_schema(generator)
    }
}

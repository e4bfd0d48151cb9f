//! The list of all kinds of store, and the enums that dispatch to their modules.

use format::StoreKey;
use format::advice::Risk;
use format::check::Check;
use format::read::{Fields, Keys, Read};

use crate::settings::KindSettings;
use crate::{Durations, Guard, Properties, SampleLock, StoreSample};

/// Defines the enums. Each module has a [`Guard`] with the name of its kind, and `Settings` that implement
/// [`KindSettings`].
macro_rules! stores {
    ($($Kind:ident = $module:ident,)*) => {
        /// Kind of a store: how the store checks writes.
        #[derive(Clone, Copy, Debug, PartialEq, Eq, format::Read)]
        pub enum StoreKind {
            $($Kind,)*
        }

        impl StoreKind {
            /// Returns a description in one line.
            pub const fn about(self) -> &'static str {
                match self { $(Self::$Kind => crate::$module::Settings::ABOUT,)* }
            }

            pub(crate) const fn key_names(self) -> &'static [&'static str] {
                match self { $(Self::$Kind => crate::$module::Settings::NAMES,)* }
            }

            /// Returns the kind's own keys, each with its comment.
            pub(crate) const fn keys(self) -> &'static [(&'static str, &'static str)] {
                match self { $(Self::$Kind => crate::$module::Settings::KEYS,)* }
            }

            /// Reads those of the kind's keys that are `wanted`.
            pub(crate) fn read_keys(self, fields: &Fields<'_>, wanted: Option<&'static str>) -> OwnSettings {
                let part = fields.part(wanted);
                match self { $(Self::$Kind => OwnSettings::$Kind(Read::read(&part)),)* }
            }

            #[cfg(feature = "schema")]
            pub(crate) fn schema(self, generator: &mut schemars::SchemaGenerator) -> schemars::Schema {
                use schemars::JsonSchema;
                match self { $(Self::$Kind => crate::$module::Settings::json_schema(generator),)* }
            }
        }

        /// Kind of a store, with its configuration.
        #[derive(Clone, Copy, PartialEq, Eq, Debug)]
        pub enum Kind {
            $($Kind(crate::$module::$Kind),)*
        }

        impl Kind {
            /// Returns the guard of this kind of store.
            pub fn guard(&self) -> &dyn Guard {
                match self { $(Self::$Kind(guard) => guard,)* }
            }

            pub fn properties(&self) -> &'static Properties {
                self.guard().properties()
            }
        }

        /// The settings of one kind. No trait object stands in for them, so that a program contains only the methods
        /// that it calls.
        #[derive(Clone, Debug, PartialEq)]
        pub(crate) enum OwnSettings {
            $($Kind(crate::$module::Settings),)*
        }

        impl crate::Settings {
            pub const fn kind(&self) -> StoreKind {
                match self.own { $(OwnSettings::$Kind(_) => StoreKind::$Kind,)* }
            }

            /// Returns the guard, with defaults for the keys that are not stated.
            pub fn build(&self) -> Kind {
                match &self.own { $(OwnSettings::$Kind(own) => own.build(),)* }
            }

            /// Returns real code for the store, if there is any.
            pub fn sample(&self, lock: SampleLock) -> Option<StoreSample> {
                match &self.own { $(OwnSettings::$Kind(own) => own.sample(lock),)* }
            }

            pub fn durations(&self) -> Durations {
                match &self.own { $(OwnSettings::$Kind(own) => own.durations(),)* }
            }

            pub(crate) fn check_own(&self, check: &mut Check<'_>) {
                match &self.own { $(OwnSettings::$Kind(own) => own.check(check),)* }
            }

            /// Returns the risky settings of a store with this name.
            pub fn risks(&self, name: &str) -> Vec<Risk<Self>> {
                let mut all = Vec::new();
                match &self.own { $(OwnSettings::$Kind(own) => own.risks(name, &mut all),)* }
                all
            }

            /// Gives a risky key or a duration the value with which it causes no failure.
            pub fn reset(&mut self, key: StoreKey) {
                match &mut self.own { $(OwnSettings::$Kind(own) => own.reset(key),)* }
            }

            /// Returns the names of the store's further processes. Their default is there only after [`Self::resolve`].
            pub fn nodes(&self) -> &[String] {
                match &self.own { $(OwnSettings::$Kind(own) => own.nodes(),)* }
            }

            /// Fills in the defaults that depend on the name of the store.
            pub fn resolve(&mut self, name: &str) {
                match &mut self.own { $(OwnSettings::$Kind(own) => own.resolve(name),)* }
            }
        }
    };
}

stores! {
    Unfenced = unfenced,
    FencedRow = fenced_row,
    VersionedRow = versioned_row,
    Sql = sql,
    Dynamodb = dynamodb,
    S3Manifest = s3_manifest,
    Stream = stream,
    Kafka = kafka,
    Journal = journal,
    SessionChecked = session_checked,
    ExternalApi = external_api,
    Reservation = reservation,
    IdGenerator = id_generator,
}

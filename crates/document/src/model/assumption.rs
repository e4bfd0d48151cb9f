//! Values of a document that no log and no setting states.

use derive::Read;
#[cfg(feature = "schema")]
use schemars::JsonSchema;

use super::Scenario;
use format::base::{FaultKey, Path};

/// A value that no input of `fencepost import` states. It does not change the run. It stops being an assumption
/// when the document has another value at `key`.
#[derive(Clone, Debug, PartialEq, Read)]
#[cfg_attr(feature = "schema", derive(JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct Assumption {
    /// Path of the value, such as "lock.ttl". "fault.ID.kind" marks a whole fault as assumed.
    pub key: String,
    /// The assumed value, as text. Default: the document omits the key, and its default is assumed.
    #[serde(default)]
    pub value: String,
    /// Least value that fits the log.
    #[serde(default)]
    pub from: Option<String>,
    /// Greatest value that fits the log.
    #[serde(default)]
    pub to: Option<String>,
    /// Reason for the value, at most 4,000 characters.
    #[serde(default)]
    pub why: String,
    /// For an assumed fault: the cause that the log names, such as "refused connections". At most 200 characters.
    #[serde(default)]
    pub logged: Option<String>,
    /// For such a cause that other durations do not repair: the advice, in one sentence of at most 200 characters.
    #[serde(default)]
    pub advice: Option<String>,
    /// An event of the log that the imported run lacks or contradicts, such as "at 08:20:44.000, db2 holds the lock". At
    /// most 200 characters.
    #[serde(default)]
    pub missing: Option<String>,
}

impl Assumption {
    /// Returns whether the log gives a least value and no greatest one.
    pub fn is_lower_bound(&self) -> bool {
        self.from.is_some() && self.to.is_none()
    }
}

impl Scenario {
    /// Returns the assumption about the value at a path, if that value is assumed.
    pub fn assumption(&self, key: &str) -> Option<&Assumption> {
        self.assumed.iter().find(|assumption| assumption.key == key)
    }

    /// Returns a sentence about an event of the log that the imported run lacks or contradicts, if there is one.
    pub fn warning_of_import(&self) -> Option<String> {
        let missing = self.assumed.iter().find_map(|assumption| assumption.missing.as_ref())?;
        Some(format!("The import did not reproduce this event of the log: {missing}."))
    }

    /// Returns the advice for a cause that the log names, if no duration repairs that cause.
    pub fn advice_of_log(&self) -> Option<&str> {
        let mut faults = self.fault.iter().filter(|fault| fault.enabled());
        faults.find_map(|fault| self.assumed_fault(fault.id())?.advice.as_deref())
    }

    /// Returns the assumption about a fault as a whole, if no log states the fault.
    pub fn assumed_fault(&self, id: &str) -> Option<&Assumption> {
        self.assumption(&Path::fault(id, FaultKey::KIND))
    }

    /// Returns the assumption about the length of a fault, if no log states that length.
    pub fn assumed_length(&self, id: &str) -> Option<&Assumption> {
        self.assumption(&Path::fault(id, FaultKey::FOR))
    }
}

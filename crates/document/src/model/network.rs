//! Links between hosts, and the clocks of hosts.

use derive::Read;
#[cfg(feature = "schema")]
use schemars::JsonSchema;

use super::yes;
use format::values::chance::Chance;
use format::values::duration::{Dur, SignedDur};

/// Properties of the links between hosts. Messages within a host arrive at once.
#[derive(Clone, Debug, Default, PartialEq, Read)]
#[cfg_attr(feature = "schema", derive(JsonSchema))]
#[serde(deny_unknown_fields, default)]
pub struct Network {
    /// Delay of a message in one direction. Default: "1ms". At most "1h".
    pub delay: Option<Dur>,
    /// Maximum additional delay, drawn at random for each message. Default: "0s". At most "1h".
    pub jitter: Dur,
    /// Probability that a message is lost, such as "1/100" or "1%". Default: "0".
    pub loss: Chance,
    /// Probability that a message is delivered twice. Default: "0".
    pub duplicate: Chance,
    /// Links with other properties. If several entries match a link, the last one applies.
    pub link: Vec<Link>,
}

/// A set of links with properties of their own. Keys that are left out have the values of
/// `network`.
#[derive(Clone, Debug, PartialEq, Read)]
#[cfg_attr(feature = "schema", derive(JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct Link {
    /// Hosts at one end of the links: names of processes or hosts, or a group ("workers", "stores",
    /// "lock", or "others" for all the rest).
    pub from: Names,
    /// Hosts at the other end of the links.
    pub to: Names,
    /// Applies the entry to both directions. Default: true. If false, it applies only to messages
    /// `from` the first end `to` the other.
    #[serde(default = "yes")]
    pub both_ways: bool,
    /// Delay of a message in one direction. At most "1h".
    #[serde(default)]
    pub delay: Option<Dur>,
    /// Maximum additional delay, drawn at random for each message. At most "1h".
    #[serde(default)]
    pub jitter: Option<Dur>,
    /// Probability that a message is lost.
    #[serde(default)]
    pub loss: Option<Chance>,
    /// Probability that a message is delivered twice.
    #[serde(default)]
    pub duplicate: Option<Chance>,
}

/// A name or a list of names.
#[derive(Clone, Debug, PartialEq, Read)]
#[cfg_attr(feature = "schema", derive(JsonSchema), schemars(untagged))]
#[serde(rename_all = "kebab-case")]
#[read(by_type)]
pub enum Names {
    /// A name.
    One(String),
    /// A list of names.
    Several(Vec<String>),
}

impl Names {
    /// Returns the names in order.
    pub fn iter(&self) -> impl Iterator<Item = &str> {
        match self {
            Self::One(name) => std::slice::from_ref(name),
            Self::Several(names) => names.as_slice(),
        }
        .iter()
        .map(String::as_str)
    }
}

/// A host with clocks that are wrong from the start.
#[derive(Clone, Debug, PartialEq, Read)]
#[cfg_attr(feature = "schema", derive(JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct Host {
    /// Name of the host: the name of a process that runs on it, or the name in the `host` key of a
    /// process.
    pub name: String,
    /// Offset of the wall clock from true time: ahead ("3s") or behind ("-3s"). Default: "0s".
    #[serde(default)]
    pub wall_offset: SignedDur,
    /// Deviation of both clocks from true time in parts per million, -900,000 to 99,000,000.
    /// Positive values make them fast. A percentage such as "10 %" is possible, too. Default: 0.
    #[serde(default)]
    pub drift_ppm: i32,
}

//! Parses the events that instants refer to: "A checks", "n2 becomes leader", "anyone acquires".

use crate::base::{hint, list};

/// Kind of a process.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum ProcessKind {
    /// A member of the lock service.
    Server,
    /// A worker.
    Worker,
    /// A store.
    Store,
    /// A sweeper.
    Sweeper,
    /// A worker's sidecar.
    Sidecar,
    /// A further node of a journal.
    Node,
}

impl ProcessKind {
    /// Returns the name with its article: "a worker".
    pub const fn words(self) -> &'static str {
        match self {
            Self::Server => "a member of the lock service",
            Self::Worker => "a worker",
            Self::Store => "a store",
            Self::Sweeper => "a sweeper",
            Self::Sidecar => "a sidecar",
            Self::Node => "a node of a journal",
        }
    }
}

macro_rules! verbs {
    ($($kind:ident: $($verb:ident $name:literal),*;)*) => {
        /// Verb of an event that a fault or a lesson step can wait for.
        #[derive(Clone, Copy, PartialEq, Eq, Debug)]
        pub enum Verb {
            $($(#[doc = $name] $verb),*),*
        }

        impl Verb {
            pub const ALL: &[Self] = &[$($(Self::$verb),*),*];

            /// Returns the verb as documents write it. Processes note the event under this name.
            pub const fn name(self) -> &'static str {
                match self { $($(Self::$verb => $name),*),* }
            }

            /// Returns the kind of process that the verb belongs to.
            pub const fn process_kind(self) -> ProcessKind {
                match self { $($(Self::$verb)|* => ProcessKind::$kind),* }
            }
        }
    };
}

verbs! {
    Worker:
        Acquires "acquires",
        Renews "renews",
        FailsToRenew "fails to renew",
        Releases "releases",
        Loses "loses",
        Requests "requests",
        Wakes "wakes",
        Checks "checks",
        Claims "claims",
        Writes "writes",
        Finishes "finishes",
        ShutsDown "shuts down",
        Stops "stops",
        Restarts "restarts";
    Store:
        Accepts "accepts",
        Rejects "rejects";
    Server:
        PreVotes "asks for pre-votes",
        Campaigns "campaigns",
        Votes "votes",
        BecomesLeader "becomes leader",
        Follows "follows",
        LosesLeader "loses its leader",
        StepsDown "steps down",
        SendsSnapshot "sends a snapshot",
        InstallsSnapshot "installs a snapshot",
        Halts "halts",
        Grants "grants",
        Expires "expires",
        Frees "frees",
        TakesOver "takes over";
    Sweeper:
        FindsOrphan "finds an orphan",
        Requeues "requeues";
}

impl Verb {
    /// Returns true if a worker's lock client notes the event. With a sidecar, the client is there.
    pub const fn is_of_lock_client(self) -> bool {
        matches!(
            self,
            Self::Acquires
                | Self::Renews
                | Self::FailsToRenew
                | Self::Releases
                | Self::Loses
                | Self::Requests
                | Self::Wakes
        )
    }
}

/// An event as named in a document: a process and a verb.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct EventPattern<'a> {
    /// Name of a process, a role, or "anyone".
    pub subject: &'a str,
    pub verb: Verb,
}

/// Parses an event such as "A checks". The error is a message with an optional hint.
pub fn parse(pattern: &str) -> Result<EventPattern<'_>, (String, Option<String>)> {
    let pattern = pattern.trim();
    let Some((subject, what)) = pattern.split_once(char::is_whitespace) else {
        return Err((format!("{pattern:?} is not an event such as \"A checks\""), None));
    };
    let what = what.split_whitespace().collect::<Vec<_>>().join(" ");
    match Verb::ALL.iter().find(|verb| verb.name() == what) {
        Some(verb) => Ok(EventPattern { subject, verb: *verb }),
        None => Err((format!("unknown event \"{what}\""), verb_hint(&what))),
    }
}

fn verb_hint(what: &str) -> Option<String> {
    let verbs: Vec<&str> = Verb::ALL.iter().map(|verb| verb.name()).collect();
    hint(what, verbs.iter().copied()).or_else(|| Some(format!("use one of {}", list(&verbs, "or"))))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn sentences_are_taken_apart() {
        let parsed = parse(" n2  becomes   leader ");
        assert_eq!(parsed, Ok(EventPattern { subject: "n2", verb: Verb::BecomesLeader }));
        assert_eq!(parse("anyone acquires").map(|pattern| pattern.subject), Ok("anyone"));
    }

    #[test]
    fn a_wrong_verb_finds_the_right_one() {
        let (_, hint) = parse("A acquire").expect_err("no such verb");
        assert_eq!(hint.as_deref(), Some("did you mean `acquires`?"));
        let (_, hint) = parse("A sings").expect_err("no such verb");
        assert!(hint.is_some_and(|hint| hint.contains("requeues")));
        assert!(parse("checks").is_err() && parse("").is_err());
    }
}

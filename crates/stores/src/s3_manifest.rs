//! An object in S3 that records the progress of the work. Workers create it with `If-None-Match: *`
//! and replace it with `If-Match`.
//!
//! S3 checks only that ETags are equal. The ETag of an object uploaded in one part is a digest of
//! its bytes, so equal bytes have equal ETags. An object that was changed and changed back looks
//! unchanged (the ABA problem), unless every body contains a nonce.

use std::fmt;

use format::advice::{RemedyKind, Rule, Sign};
use format::check::Check;
use format::{Dur, StoreKey, sample};
use kernel::Span;

use crate::properties::CLAIMED_ROW;
use crate::risks::{Risks, risk};
use crate::settings::{KindSettings, or_zero};
use crate::{
    Admission, CheckWords, Concurrency, Durations, Guard, Kind, Op, Precondition, Properties, Rejection, Row,
    RowState, SampleLock, SampleStart, StoreCheck, StoreSample, StoreState, Token, Version,
};

/// An S3 object that lists the finished items. S3 rejects a write if the ETag has changed since
/// the worker read it.
#[derive(Clone, Debug, PartialEq, format::Read)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub(crate) struct Settings {
    /// Duration of an upload. Default: "0s".
    #[serde(default)]
    upload_time: Option<Dur>,
    /// Adds a unique value to each manifest, so that no two manifests have the same ETag. Default:
    /// true.
    #[serde(default)]
    nonce: Option<bool>,
}

impl KindSettings for Settings {
    const ABOUT: &'static str =
        "An S3 object, written with If-Match. S3 answers 412 if its ETag has changed.";

    fn build(&self) -> Kind {
        Kind::S3Manifest(S3Manifest { nonce: self.nonce.unwrap_or(true), upload: or_zero(self.upload_time) })
    }
    fn sample(&self, _lock: SampleLock) -> Option<StoreSample> {
        Some(SampleStart::ReadsVersion.of(sample!(
            "s3-manifest.sh",
            Emulated,
            Versions,
            ReadProgress,
            UniqueEtags
        )))
    }
    fn durations(&self) -> Durations {
        Durations {
            write_time: self.upload_time.map(|time| (StoreKey::UPLOAD_TIME, time)),
            ..Durations::default()
        }
    }
    fn check(&self, check: &mut Check<'_>) {
        check.delay("upload_time", self.upload_time);
    }
    fn risks(&self, name: &str, all: &mut Risks) {
        if self.nonce == Some(false) {
            let text = format!(
                "Two versions of {name} with the same content have the same ETag, so a stale write can match."
            );
            all.push_mut(risk!(StoreKey::NONCE))
                .remedy(RemedyKind::UniqueEtags, "true")
                .cause(Sign::StaleAccepted, "gives equal manifests the same ETag")
                .warning(Rule::EqualEtags, &text);
        }
    }
    fn reset(&mut self, key: StoreKey) {
        match key {
            StoreKey::UPLOAD_TIME => self.upload_time = None,
            StoreKey::NONCE => self.nonce = None,
            _ => {}
        }
    }
}

const PROPERTIES: Properties = Properties {
    check: StoreCheck::Etag,
    can_reject: true,
    claim_excludes: true,
    only_appends: false,
    makes_ids: false,
    is_replicated: false,
    fence_switch: None,
    words: CheckWords::new("checks ETags", "checks the ETag", "old ETag"),
    claimed: CLAIMED_ROW,
    replays: None,
};

/// Rejects a write if the manifest has changed since the worker read it.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct S3Manifest {
    /// If true, every body contains a nonce, so that equal progress has different ETags.
    pub nonce: bool,
    /// Duration of an upload.
    pub upload: Span,
}

/// Prints an ETag as a quoted hexadecimal number, like S3.
pub(crate) struct Etag(pub(crate) Version);

impl fmt::Display for Etag {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "\"{:08x}\"", self.0.0)
    }
}

impl S3Manifest {
    /// Returns the object's ETag, or [`Version::NONE`] if there is no object. The ETag has 32 bits,
    /// not 128 as in S3.
    fn etag(self, row: &Row) -> Version {
        if row.version == 0 {
            return Version::NONE;
        }
        let state = match row.state {
            RowState::Queued => 0_u32,
            RowState::Running => 1,
            RowState::Done => 2,
        };
        let nonce = if self.nonce { row.version } else { 0 };
        // FNV-1a.
        let hash = [state, row.done, nonce]
            .into_iter()
            .flat_map(u32::to_le_bytes)
            .fold(0x811c_9dc5_u32, |hash, byte| (hash ^ u32::from(byte)).wrapping_mul(0x0100_0193));
        Version(hash.max(1))
    }
}

impl Guard for S3Manifest {
    fn properties(&self) -> &'static Properties {
        &PROPERTIES
    }
    fn admit(&self, state: &StoreState, op: Op) -> Admission {
        match op {
            // A claim reads the manifest and replaces it with that ETag in one step.
            Op::Raise(_) | Op::Read | Op::Scan | Op::Requeue(_) => Admission::ACCEPT,
            Op::Write(precondition, _) | Op::Part(precondition, _) | Op::Finish(precondition) => {
                let (sent, is) = (precondition.version(), self.etag(&state.row));
                if sent == is {
                    Admission::ACCEPT
                } else {
                    Admission::Reject(Rejection::EtagChanged { sent, is })
                }
            }
        }
    }
    fn version(&self, state: &StoreState, _op: Op) -> Option<Version> {
        Some(self.etag(&state.row))
    }
    fn concurrency(&self) -> Option<Concurrency> {
        Some(Concurrency::Upload(self.upload))
    }
    fn describe_precondition(&self, op: Op) -> Option<String> {
        match op {
            Op::Write(precondition, _) | Op::Part(precondition, _) | Op::Finish(precondition) => {
                Some(match precondition.version() {
                    Version::NONE => "If-None-Match *".into(),
                    version => format!("If-Match {}", Etag(version)),
                })
            }
            _ => None,
        }
    }
    fn reason(&self, op: Op, _fence: Option<Token>) -> String {
        match (op.precondition().map(Precondition::version), self.describe_precondition(op)) {
            (Some(Version::NONE), Some(_)) => "there was no object".into(),
            (Some(version), Some(_)) => format!("the manifest still has ETag {}", Etag(version)),
            (_, None) | (None, _) => "the claim replaces the manifest that it has just read".into(),
        }
    }
    fn shows(&self, state: &StoreState) -> Vec<(String, String)> {
        let etag = self.etag(&state.row);
        let text = if etag == Version::NONE { "no object".into() } else { Etag(etag).to_string() };
        vec![("ETag".into(), text)]
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::fixtures::write;

    fn state(version: u32, state: RowState, done: u32) -> StoreState {
        StoreState::new(Row { version, state, done, ..Row::default() })
    }

    fn manifest(nonce: bool) -> S3Manifest {
        S3Manifest { nonce, upload: Span::ZERO }
    }

    fn admit(nonce: bool, state: &StoreState, sent: Version) -> Admission {
        manifest(nonce).admit(state, write(None, sent.0))
    }

    #[test]
    fn the_etag_that_was_seen_passes_and_any_other_gets_412() {
        let (one, other) = (state(3, RowState::Running, 1), state(4, RowState::Running, 2));
        let guard = manifest(true);
        let (version, is) = (guard.etag(&one.row), guard.etag(&other.row));
        assert_eq!(admit(true, &one, version), Admission::ACCEPT);
        let refused = Admission::Reject(Rejection::EtagChanged { sent: version, is });
        assert_eq!(admit(true, &other, version), refused);
    }

    #[test]
    fn to_be_created_it_must_not_be_there() {
        assert_eq!(admit(true, &state(0, RowState::Queued, 0), Version::NONE), Admission::ACCEPT);
        let there = admit(true, &state(1, RowState::Queued, 0), Version::NONE);
        assert!(matches!(there, Admission::Reject(Rejection::EtagChanged { sent: Version::NONE, .. })));
    }

    #[test]
    fn equal_bytes_have_equal_etags_unless_each_body_has_a_nonce() {
        let (first, again) = (state(2, RowState::Queued, 1), state(4, RowState::Queued, 1));
        let etag = |nonce, state: &StoreState| manifest(nonce).etag(&state.row);
        assert_eq!(etag(false, &first), etag(false, &again));
        assert_ne!(etag(true, &first), etag(true, &again));
    }
}

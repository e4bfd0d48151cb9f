//! A disk that one address has reserved, as with SCSI-3 persistent reservations. A claim preempts the
//! reservation of the previous address.
//!
//! The store knows addresses, not grants: if an address is given to another worker, its reservation goes
//! with it. A reservation can also have a TTL, after which any address can write.

use format::{Dur, StoreKey, sample};
use kernel::Span;

use crate::risks::{self, Risks};
use crate::settings::KindSettings;
use crate::{
    Admission, CheckWords, Durations, Guard, Key, Kind, Op, Properties, Put, Rejection, SampleLock,
    SampleStart, StoreCheck, StoreSample, StoreState, Token,
};

/// A disk that is reserved for the address of the worker that claimed it last (SCSI-3 persistent
/// reservations). Rejects writes from other addresses.
#[derive(Clone, Debug, PartialEq, format::Read)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub(crate) struct Settings {
    /// Time after the claim at which the reservation ends.
    #[serde(default)]
    fence_ttl: Option<Dur>,
}

impl KindSettings for Settings {
    const ABOUT: &'static str = "A disk that is reserved for one address. Rejects writes from others.";

    fn build(&self) -> Kind {
        Kind::Reservation(Reservation { ttl: self.fence_ttl.map(|ttl| ttl.0) })
    }
    fn sample(&self, _lock: SampleLock) -> Option<StoreSample> {
        Some(SampleStart::Claims.of(sample!("reservation.sh", Mocked)))
    }
    fn durations(&self) -> Durations {
        Durations { fence_ttl: self.fence_ttl, ..Durations::default() }
    }
    fn risks(&self, name: &str, all: &mut Risks) {
        let warning = |ttl: &str| {
            format!(
                "{name} ends a reservation {ttl} after the claim, and then accepts writes from every address. Remove this key, or keep the reservation for a day."
            )
        };
        risks::fence_ttl(self.fence_ttl, &warning, all);
    }
    fn reset(&mut self, key: StoreKey) {
        if key == StoreKey::FENCE_TTL {
            self.fence_ttl = None;
        }
    }
}

const PROPERTIES: Properties = Properties {
    check: StoreCheck::Reservation,
    can_reject: true,
    claim_excludes: true,
    only_appends: false,
    makes_ids: false,
    is_replicated: false,
    fence_switch: None,
    words: CheckWords::new("checks reservations", "checks the reservation", "reserved"),
    claimed: "reserved the disk",
    replays: None,
};

/// Accepts writes only from the address that has the reservation.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Reservation {
    /// TTL of a reservation; `None` if it does not expire.
    pub ttl: Option<Span>,
}

impl Guard for Reservation {
    fn properties(&self) -> &'static Properties {
        &PROPERTIES
    }
    fn admit(&self, state: &StoreState, op: Op) -> Admission {
        let address = op.precondition().map_or(0, |precondition| precondition.version().0);
        match (op, state.get(Key::Reservation)) {
            (Op::Raise(_), _) => {
                let put = Some(Put { key: Key::Reservation, value: address, ttl: self.ttl });
                Admission::Accept { fence: None, put }
            }
            (_, Some(holder)) if holder != address => Admission::Reject(Rejection::Reserved),
            (_, Some(_) | None) => Admission::ACCEPT,
        }
    }
    fn uses_address(&self) -> bool {
        true
    }
    fn describe_precondition(&self, _op: Op) -> Option<String> {
        None
    }
    fn reason(&self, op: Op, _fence: Option<Token>) -> String {
        match op {
            Op::Raise(_) => "the claim reserves the disk for its address",
            _ => "no other address has reserved the disk",
        }
        .into()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::fixtures::write;
    use crate::{Precondition, StateEntry, Version};

    #[test]
    fn only_the_reserved_address_can_write() {
        let guard = Reservation { ttl: None };
        let mut state = StoreState::default();
        assert_eq!(guard.admit(&state, write(None, 7)), Admission::ACCEPT, "no reservation yet");
        let claim = Op::Raise(Precondition::new(None, Version(7)));
        let Admission::Accept { put: Some(put), .. } = guard.admit(&state, claim) else { panic!("a claim") };
        state.put(StateEntry { key: put.key, value: put.value, expires_at: None });
        assert_eq!(guard.admit(&state, write(None, 7)), Admission::ACCEPT);
        assert_eq!(guard.admit(&state, write(None, 8)), Admission::Reject(Rejection::Reserved));
    }
}

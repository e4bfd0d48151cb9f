//! A store that accepts every write: the common case, and the one that loses money.

use format::read::{Keys, Read, Reader};
use format::{StoreKey, sample};

use crate::properties::CLAIMED_ROW;
use crate::registry::OwnSettings;
use crate::settings::KindSettings;
use crate::{
    Admission, CheckWords, Durations, FenceSwitch, Guard, Kind, Op, Properties, SampleLock, SampleStart,
    StoreCheck, StoreKind, StoreSample, StoreState, Token, fenced_row,
};

/// Checks nothing. The keys of `fenced-row` are allowed but have no effect, so that the fence
/// can be switched off.
#[derive(Clone, Debug, PartialEq)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub(crate) struct Settings(fenced_row::Settings);

impl Read for Settings {
    fn read(from: &Reader<'_>) -> Self {
        Self(Read::read(from))
    }
}

impl Keys for Settings {
    const NAMES: &'static [&'static str] = fenced_row::Settings::NAMES;
    const KEYS: &'static [(&'static str, &'static str)] = fenced_row::Settings::KEYS;
}

impl KindSettings for Settings {
    const ABOUT: &'static str = "Accepts every write.";

    fn build(&self) -> Kind {
        Kind::Unfenced(Unfenced)
    }
    fn sample(&self, _lock: SampleLock) -> Option<StoreSample> {
        Some(SampleStart::StartsOver.of(sample!("unfenced.sql", Run)))
    }
    fn durations(&self) -> Durations {
        self.0.durations()
    }
    fn reset(&mut self, key: StoreKey) {
        self.0.reset(key);
    }
}

const PROPERTIES: Properties = Properties {
    check: StoreCheck::Nothing,
    can_reject: false,
    claim_excludes: false,
    only_appends: false,
    makes_ids: false,
    is_replicated: false,
    fence_switch: Some(FenceSwitch::Off),
    words: CheckWords::NO_FENCE,
    claimed: CLAIMED_ROW,
    replays: None,
};

/// Accepts every write.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Unfenced;

impl Guard for Unfenced {
    fn properties(&self) -> &'static Properties {
        &PROPERTIES
    }
    fn admit(&self, _shelf: &StoreState, _op: Op) -> Admission {
        Admission::ACCEPT
    }
    fn reason(&self, _op: Op, _fence: Option<Token>) -> String {
        "the store does not check tokens".into()
    }
}

impl FenceSwitch {
    /// Returns the kind of a plain row whose fence is in this position.
    pub const fn kind(self) -> StoreKind {
        match self {
            Self::Off => StoreKind::Unfenced,
            Self::On => StoreKind::FencedRow,
        }
    }
}

impl crate::Settings {
    /// Replaces the store by a row with a fence. A row whose fence is off keeps its keys.
    pub fn turn_fence_on(&mut self) {
        let keys =
            if let OwnSettings::Unfenced(own) = &self.own { own.0.clone() } else { Default::default() };
        self.own = OwnSettings::FencedRow(keys);
    }
}

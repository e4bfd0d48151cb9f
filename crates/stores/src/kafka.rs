//! Kafka partitions, written to by a producer with a transactional ID.
//!
//! A producer that calls `InitProducerId` gets the next epoch of its transactional ID from the
//! coordinator. A partition learns a new epoch with the first write that has it, and accepts the
//! previous epoch until then. Partitions therefore fence a zombie producer late, and one by one.
//! Since KIP-890, a partition verifies the epoch with the coordinator before it begins a
//! transaction.
//!
//! A producer numbers its batches. If a partition has a batch of this epoch already, it answers
//! without appending the batch again (`ProducerStateEntry.findDuplicateBatch`), so a retry after a
//! lost answer causes no duplicate.

use format::advice::{RemedyKind, Rule, Sign};
use format::base::limits::PARTITIONS_MAX;
use format::check::Check;
use format::{Dur, StoreKey, sample};
use kernel::Span;

use crate::risks::{Risks, risk};
use crate::settings::{KindSettings, or_zero};
use crate::{
    Admission, CheckWords, Concurrency, Durations, Guard, Item, Key, Kind, Op, Properties, Put, Rejection,
    SampleLock, SampleStart, StoreCheck, StoreSample, StoreState, Token, Version,
};

/// Kafka partitions. Each partition checks the producer's epoch against the highest epoch that
/// this partition has seen.
#[derive(Clone, Debug, PartialEq, format::Read)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub(crate) struct Settings {
    /// Duration of a transaction.
    #[serde(default)]
    transaction_time: Option<Dur>,
    /// Number of partitions, 1 to 100. Item n goes to partition n modulo this number. Default: 3.
    #[serde(default)]
    #[cfg_attr(feature = "schema", schemars(range(min = 1, max = 100)))]
    partitions: Option<u32>,
    /// Makes a partition ask the coordinator before it accepts a new transaction (KIP-890).
    /// Default: false.
    #[serde(default)]
    verify_transactions: Option<bool>,
}

impl KindSettings for Settings {
    const ABOUT: &'static str =
        "Kafka partitions. Each one rejects epochs older than the newest it has seen.";

    fn build(&self) -> Kind {
        Kind::Kafka(Kafka {
            partitions: self.partitions.unwrap_or(3),
            verifies_epoch: self.verify_transactions.unwrap_or(false),
            transaction: or_zero(self.transaction_time),
        })
    }
    fn sample(&self, _lock: SampleLock) -> Option<StoreSample> {
        Some(SampleStart::Claims.of(sample!("kafka.java", Read, ClaimFirst, ClaimAtStart)))
    }
    fn durations(&self) -> Durations {
        Durations {
            write_time: self.transaction_time.map(|time| (StoreKey::TRANSACTION_TIME, time)),
            ..Durations::default()
        }
    }
    fn check(&self, check: &mut Check<'_>) {
        check.delay("transaction_time", self.transaction_time);
        if let Some(partitions) = self.partitions {
            check.up_to("partitions", partitions.into(), PARTITIONS_MAX.into());
        }
    }
    fn risks(&self, name: &str, all: &mut Risks) {
        if self.verify_transactions != Some(true) {
            let text = format!(
                "{name} accepts a request that arrives after its transaction was aborted, and adds it to the next one. Kafka rejects it by default since version 3.6."
            );
            all.push_mut(risk!(StoreKey::VERIFY_TRANSACTIONS))
                .remedy(RemedyKind::VerifyTransactions, "true")
                .cause(Sign::StaleAccepted, "does not verify the epoch of a transaction with its coordinator")
                .warning(Rule::UnverifiedTransactions, &text);
        }
    }
    fn reset(&mut self, key: StoreKey) {
        match key {
            StoreKey::TRANSACTION_TIME => self.transaction_time = None,
            StoreKey::VERIFY_TRANSACTIONS => self.verify_transactions = Some(true),
            _ => {}
        }
    }
}

const PROPERTIES: Properties = Properties {
    check: StoreCheck::Epoch,
    can_reject: true,
    claim_excludes: true,
    only_appends: true,
    makes_ids: false,
    is_replicated: false,
    fence_switch: None,
    words: CheckWords::EPOCH,
    claimed: "took over the transactional ID",
    replays: Some("knows its sequence number and appends nothing"),
};

/// State of a transactional ID's producer in a partition.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) struct ProducerState {
    /// Newest epoch known to the partition. Kafka's epochs have 15 bits.
    epoch: u32,
    /// Last item appended with this epoch. One item is enough to detect duplicates, because a
    /// producer waits for each answer.
    last: Option<u32>,
}

impl ProducerState {
    /// Creates the state after an abort marker: no item was appended with its epoch.
    pub(crate) fn marked(epoch: u32) -> Self {
        Self { epoch, last: None }
    }
    /// Creates the state after this item was appended.
    fn appended(epoch: u32, item: Item) -> Self {
        Self { epoch, last: Some(item.number) }
    }
    /// Encodes the state as a stored value: the epoch in the upper 16 bits, the item in the lower
    /// 16 bits.
    pub(crate) fn encoded(self) -> u32 {
        self.epoch << 16 | self.last.map_or(0, |number| number % 0xffff + 1)
    }
    fn newest(encoded: u32) -> u32 {
        encoded >> 16
    }
}

/// The partitions of a topic, and the coordinator of a transactional ID.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Kafka {
    /// Number of partitions. Item n is written to partition n modulo this number.
    pub partitions: u32,
    /// If true, a partition verifies the epoch with the coordinator first (KIP-890).
    pub verifies_epoch: bool,
    /// Time between the write of an item and the commit of its transaction.
    pub transaction: Span,
}

impl Kafka {
    fn partition_of(self, item: Item) -> u32 {
        item.number % self.partitions.max(1)
    }
    /// Returns the epoch that the next call of `InitProducerId` gets.
    pub(crate) fn next_epoch(state: &StoreState) -> u32 {
        state.get(Key::Epoch).map_or(0, |epoch| epoch + 1)
    }
    /// Returns the epoch of a producer; `None` if the producer has not called `InitProducerId`.
    fn epoch(version: Version) -> Option<u32> {
        version.0.checked_sub(1)
    }

    /// Compares a producer's epoch with the newest epoch in a partition, or with the coordinator's
    /// if `partition` is `None`.
    fn compare(epoch: u32, newest: Option<u32>, partition: Option<u32>) -> Result<(), Rejection> {
        match newest {
            Some(newest) if epoch < newest => Err(Rejection::ProducerFenced { epoch, newest, partition }),
            Some(_) | None => Ok(()),
        }
    }

    fn produce(self, state: &StoreState, version: Version, item: Item) -> Result<Admission, Rejection> {
        // Without a transactional ID, a producer has an ID of its own, which no other producer can
        // take over.
        let Some(epoch) = Self::epoch(version) else { return Ok(Admission::ACCEPT) };
        let partition = self.partition_of(item);
        let encoded = state.get(Key::EpochAt(partition));
        if self.verifies_epoch {
            Self::compare(epoch, state.get(Key::Epoch), None)?;
        }
        Self::compare(epoch, encoded.map(ProducerState::newest), Some(partition))?;
        let appended = ProducerState::appended(epoch, item).encoded();
        if encoded == Some(appended) {
            return Ok(Admission::Replay);
        }
        let put = Some(Put::permanent(Key::EpochAt(partition), appended));
        Ok(Admission::Accept { fence: None, put })
    }
}

impl Guard for Kafka {
    fn properties(&self) -> &'static Properties {
        &PROPERTIES
    }
    fn admit(&self, state: &StoreState, op: Op) -> Admission {
        let decision = match op {
            Op::Raise(_) => {
                let put = Some(Put::permanent(Key::Epoch, Self::next_epoch(state)));
                Ok(Admission::Accept { fence: None, put })
            }
            Op::Write(precondition, item) | Op::Part(precondition, item) => {
                self.produce(state, precondition.version(), item)
            }
            // A finish goes to the coordinator, not to a partition.
            Op::Finish(precondition) => match Self::epoch(precondition.version()) {
                Some(epoch) => Self::compare(epoch, state.get(Key::Epoch), None).map(|()| Admission::ACCEPT),
                None => Ok(Admission::ACCEPT),
            },
            Op::Read | Op::Scan | Op::Requeue(_) => Ok(Admission::ACCEPT),
        };
        decision.unwrap_or_else(Admission::Reject)
    }
    /// Returns an epoch only to a producer that has requested one.
    fn version(&self, state: &StoreState, op: Op) -> Option<Version> {
        match op {
            Op::Raise(_) => state.get(Key::Epoch).map(|epoch| Version(epoch + 1)),
            _ => None,
        }
    }
    fn concurrency(&self) -> Option<Concurrency> {
        Some(Concurrency::Transaction(self.transaction))
    }
    fn partition(&self, item: Item) -> Option<u32> {
        Some(self.partition_of(item))
    }
    fn describe_precondition(&self, op: Op) -> Option<String> {
        match op {
            Op::Write(precondition, _) | Op::Part(precondition, _) | Op::Finish(precondition) => {
                Self::epoch(precondition.version()).map(|epoch| format!("epoch {epoch}"))
            }
            _ => None,
        }
    }
    fn reason(&self, op: Op, _fence: Option<Token>) -> String {
        match (self.describe_precondition(op), op.item()) {
            (Some(epoch), Some(item)) => {
                format!("{epoch} is not below the newest epoch in partition {}", self.partition_of(item))
            }
            (Some(epoch), None) => format!("{epoch} is the coordinator's newest epoch"),
            (None, Some(_)) => "a producer without a transactional ID is not fenced".into(),
            (None, None) => "InitProducerId returns the next epoch".into(),
        }
    }
    fn shows(&self, state: &StoreState) -> Vec<(String, String)> {
        let entries = state.entries();
        entries
            .filter_map(|entry| match entry.key {
                Key::Epoch => Some(("coordinator".into(), format!("epoch {}", entry.value))),
                Key::EpochAt(partition) => {
                    let epoch = ProducerState::newest(entry.value);
                    Some((format!("partition {partition}"), format!("epoch {epoch}")))
                }
                _ => None,
            })
            .collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::StateEntry;
    use crate::fixtures::{claim, row_with_version, write};

    const KAFKA: Kafka = Kafka { partitions: 3, verifies_epoch: false, transaction: Span::ZERO };

    /// Returns a state in which the coordinator has issued `epoch` and the first partition knows
    /// `at_partition`.
    fn state(epoch: u32, at_partition: Option<u32>) -> StoreState {
        let mut state = row_with_version(1);
        state.put(StateEntry { key: Key::Epoch, value: epoch, expires_at: None });
        if let Some(epoch) = at_partition {
            let value = ProducerState::marked(epoch).encoded();
            state.put(StateEntry { key: Key::EpochAt(0), value, expires_at: None });
        }
        state
    }

    #[test]
    fn init_producer_id_gives_out_the_next_epoch() {
        let remembers = |state: &StoreState| match KAFKA.admit(state, claim(None)) {
            Admission::Accept { put, .. } => put.map(|put| put.value),
            Admission::Replay | Admission::Retry(_) | Admission::Reject(_) => None,
        };
        assert_eq!(remembers(&row_with_version(0)), Some(0));
        assert_eq!(remembers(&state(0, None)), Some(1));
    }

    #[test]
    fn a_partition_that_has_not_seen_the_new_epoch_accepts_the_zombie() {
        let zombie = write(None, 1); // epoch 0
        let refused =
            |guard: Kafka, state: &StoreState| matches!(guard.admit(state, zombie), Admission::Reject(_));
        assert!(!refused(KAFKA, &state(1, None)));
        assert!(!refused(KAFKA, &state(1, Some(0))));
        assert!(refused(KAFKA, &state(1, Some(1))));
        let verifies_epoch = Kafka { verifies_epoch: true, ..KAFKA };
        assert!(refused(verifies_epoch, &state(1, None)), "the coordinator knows the new epoch");
    }

    #[test]
    fn a_repetition_is_not_appended_again_and_the_next_producer_is_no_repetition() {
        let mut state = state(1, None);
        let under = |epoch: u32| KAFKA.admit(&state, write(None, epoch + 1));
        let Admission::Accept { put: Some(put), .. } = under(0) else { panic!("{:?}", under(0)) };
        state.put(StateEntry { key: put.key, value: put.value, expires_at: None });
        let under = |epoch: u32| KAFKA.admit(&state, write(None, epoch + 1));
        assert_eq!(under(0), Admission::Replay);
        assert!(matches!(under(1), Admission::Accept { .. }), "each epoch begins at sequence 0");
    }

    #[test]
    fn another_item_of_the_partition_is_appended() {
        let item = |number| Item { number, effects: 5, first: 0 };
        let (first, next) = (ProducerState::appended(1, item(0)), ProducerState::appended(1, item(3)));
        assert_ne!(first.encoded(), next.encoded());
        assert_ne!(first.encoded(), ProducerState::marked(1).encoded());
        assert_eq!(ProducerState::newest(next.encoded()), 1);
    }

    #[test]
    fn only_who_takes_the_id_over_learns_its_epoch() {
        assert_eq!(KAFKA.version(&state(1, None), claim(None)), Some(Version(2)));
        assert_eq!(KAFKA.version(&state(1, None), write(None, 1)), None);
    }
}

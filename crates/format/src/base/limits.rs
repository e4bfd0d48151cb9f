//! Limits of a scenario. They keep simulations short, prevent overflows, and detect typing errors.

use kernel::{Rate, Span};

/// Maximum size of a document's text. A thousand times the size of a typical scenario, and still
/// fast to parse in a browser.
pub const TEXT_BYTES_MAX: usize = 256 * 1024;
/// Maximum size of a file with such a text, which it has in UTF-16 with a byte order mark.
pub const FILE_BYTES_MAX: usize = 2 * TEXT_BYTES_MAX + 2;
/// The only version of the document format so far.
pub const VERSION: u32 = 1;
/// Maximum simulated duration: a week.
pub const HORIZON_MAX: Span = kernel::HORIZON_MAX;
/// Maximum of every other duration: 10,000 hours.
pub const DURATION_MAX: Span = Span::from_secs(10_000 * 3_600);
// The last reading of the fastest clock leaves room for an offset and a lease.
const _: () = assert!(
    HORIZON_MAX.display_micros() * (Rate::FASTEST.millionths() / Rate::NOMINAL.millionths()) as i64
        + 2 * DURATION_MAX.display_micros()
        < Span::FOREVER.display_micros()
);
/// Upper bound of seeds and of all numbers in a simulation (tokens, terms, revisions). JavaScript
/// represents integers exactly only below it.
pub const EXACT_MAX: u64 = 1 << 53;
/// Upper bound of the initial values of terms, revisions and other counters, and of the amount that
/// each restore adds. It keeps them below [`EXACT_MAX`].
pub const COUNTER_MAX: u64 = 1 << 46;
const _: () = assert!((FAULTS_MAX as u64 + 2) * COUNTER_MAX < EXACT_MAX);
/// Upper bound of ZooKeeper's first epoch, which is the upper half of a transaction ID.
pub const EPOCH_MAX: u64 = COUNTER_MAX >> 32;
/// Maximum `sync_limit` of ZooKeeper, in ticks.
pub const SYNC_LIMIT_MAX: u64 = 1_000;
/// Maximum number of connections in a pool.
pub const POOL_SIZE_MAX: u64 = 100;
/// Maximum number of unanswered keepalive probes.
pub const KEEPALIVES_MAX: u64 = 100;
/// Maximum length of a name: enough for the names of pods.
pub const NAME_CHARS_MAX: usize = 63;
/// Maximum length of a title.
pub const TITLE_CHARS_MAX: usize = 200;
/// Maximum length of other texts, such as descriptions and lesson steps.
pub const TEXT_CHARS_MAX: usize = 4_000;
/// Maximum length of the words for a store's effects, which occur in every sentence about a write.
pub const EFFECT_CHARS_MAX: usize = 64;
/// Maximum length of a variant's name, which must fit into a list.
pub const VARIANT_CHARS_MAX: usize = 64;
/// Maximum number of members of a lock service. No real service has more than nine voting members.
pub const NODES_MAX: usize = 9;
/// Maximum number of workers.
pub const WORKERS_MAX: usize = 32;
/// Maximum number of stores.
pub const STORES_MAX: usize = 16;
/// Maximum number of sweepers.
pub const SWEEPERS_MAX: usize = 8;
// Each worker can have a sidecar, and one more process makes the background writes or is the reaper.
const _: () = assert!(
    NODES_MAX + 2 * WORKERS_MAX + STORES_MAX * (1 + JOURNAL_NODES_MAX) + SWEEPERS_MAX < kernel::MEMBERS_MAX
);
/// Maximum number of faults.
pub const FAULTS_MAX: usize = 64;
/// Maximum number of items in other lists: hosts, links, expectations, lesson steps, variants.
pub const LIST_MAX: usize = 256;
/// Maximum number of steps in a program, including nested steps.
pub const STEPS_MAX: usize = 256;
/// Maximum nesting depth of loops.
pub const NESTING_MAX: usize = 8;
/// Maximum number of iterations of a loop, and of items in a loop over items.
pub const REPEAT_MAX: u32 = 10_000;
/// Maximum number of effects of one write.
pub const EFFECTS_MAX: u32 = 1_000_000_000;
/// Maximum number of locks that one worker acquires.
pub const LOCKS_PER_WORKER_MAX: usize = 4;
/// Maximum number of partitions of a topic.
pub const PARTITIONS_MAX: u32 = 100;
/// Maximum number of journal nodes besides the first.
pub const JOURNAL_NODES_MAX: usize = 8;
/// Maximum value of `max_requeues`, the number of rows that a sweeper may re-queue in one sweep.
pub const REQUEUES_MAX: u32 = 1_000;
/// Maximum number of writes by other clients of the lock service.
pub const BACKGROUND_WRITES_MAX: usize = 1_000;
/// Minimum interval of repeated actions: at most a thousand repetitions per second.
pub const INTERVAL_MIN: Span = Span::from_millis(1);
/// Maximum delay, jitter and disk latency.
pub const DELAY_MAX: Span = Span::from_secs(3_600);
/// Maximum lock-delay of Consul (`agent/consul/session_endpoint.go`) and of Chubby (OSDI 2006,
/// section 2.4).
pub const LOCK_DELAY_MAX: Span = Span::from_secs(60);
/// Lowest clock drift in parts per million: the clock runs at a tenth of true time.
pub const PPM_MIN: i32 = -900_000;
/// Highest clock drift in parts per million: the clock runs at a hundred times true time.
pub const PPM_MAX: i32 = (Rate::FASTEST.millionths() - Rate::NOMINAL.millionths()) as i32;
/// Highest occurrence of an event to which an instant can refer.
pub const NTH_MAX: u32 = 1_000_000;
/// Maximum number of options of a question.
pub const OPTIONS_MAX: usize = 6;

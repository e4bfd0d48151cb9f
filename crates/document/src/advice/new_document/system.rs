//! Creates a document from the description of a user's system. Its program has only the steps of the workload, and the
//! one without which the store takes no write.

use std::fmt::Write as _;

use kernel::Span;

use super::fault::{IncidentFault, write_hang};
use super::renewals::{give_up_after, stop_renewing_after_error};
use super::{Answer, Incident, LockChoice, PERIOD, STORES, StorePart, Workload, begins, check_job, no_token};
use crate::advice::remedies::{RemedyKind, has_no_token};
use crate::document::Document;
use crate::model::{Client, Expiry, Lock, Scenario, StoreCheck, Wait};
use crate::product::Preset;
use format::base::limits::{DURATION_MAX, HORIZON_MAX, REPEAT_MAX};
use format::base::{FaultKey, LockKey, Path, Problem, Problems, WorkerKey};
use format::syntax::value::Value;
use format::values::duration::Dur;

/// The workers have the letters as names.
const WORKERS_MAX: usize = 26;
/// Number of Raft servers that survive the loss of one.
const RAFT_SERVERS_MIN: usize = 3;
/// Time scale of a lock without a lease.
const SCALE: Span = Span::from_secs(30);
/// Time between the starts of two workers.
const STAGGER: Span = Span::from_secs(1);
/// Longest failover. This is down-after-milliseconds in the tutorial of Redis Sentinel.
const FAILOVER_MAX: Span = Span::from_secs(5);
/// Time from a release to the commit that follows it. A waiting worker gets the lock sooner.
const COMMIT: Span = Span::from_millis(150);
/// Time after the last expected event.
const SLACK: Span = Span::from_secs(10);

/// The answers from which *New* and `fencepost new` make a document. `None` and empty texts stand for usual values.
#[derive(Clone, Debug)]
pub struct System {
    pub workload: Workload,
    pub lock: &'static LockChoice,
    /// A duration, or "never".
    pub lease: String,
    /// Duration of the work under the lock; for a leader, of the work before each write.
    pub job: Option<Span>,
    /// Interval of a scheduled job.
    pub every: Option<Span>,
    /// What the job does: "emails sent" for one write, or "20 emails sent" for that many during the job.
    pub does: String,
    pub store: &'static Answer<StorePart>,
    /// Name of the store. Spaces become hyphens.
    pub store_name: String,
    /// Time without a renewal after which the client gives up its lock.
    pub give_up: Option<Span>,
    /// Number of workers, 1 to 26. With Raft, there are at least 3.
    pub workers: usize,
    /// [`Incident::Deploy`] is SIGTERM alone.
    pub incident: Incident,
    /// Duration of the incident, or the size of a clock's jump.
    pub incident_length: Option<Span>,
    /// True if the first job hangs for ever, while its renewals go on.
    pub hangs: bool,
    /// True if the last write reaches the store after the release, as with a lock inside a transaction.
    pub commits_after_release: bool,
    /// True if the client renews the lease until one renewal fails, and does not tell the worker.
    pub stops_renewing_after_error: bool,
}

/// Durations that follow from the answers and from the lock's settings.
struct Times {
    job: Span,
    every: Option<Span>,
    incident_start: Span,
    incident_length: Span,
    /// Time until a failed server is replaced or back. One that outlasts the lease would hide a lost grant.
    failover: Span,
    /// Start of the second worker.
    second_start: Span,
    /// Time between the starts of further workers.
    stagger: Span,
    duration: Span,
}

impl System {
    /// Returns two workers with the workload's usual lock, a store that checks nothing, and no fault.
    pub fn new(workload: Workload) -> Self {
        Self {
            workload,
            lock: LockChoice::named(workload.text().lock).expect("each workload names a lock"),
            lease: String::new(),
            job: None,
            every: None,
            does: String::new(),
            store: &STORES[0],
            store_name: String::new(),
            give_up: None,
            workers: 2,
            incident: Incident::Nothing,
            incident_length: None,
            hangs: false,
            commits_after_release: false,
            stops_renewing_after_error: false,
        }
    }

    /// Creates the document. Fails if the answers do not fit together.
    pub fn document(&self) -> Result<Document, Problems> {
        self.check()?;
        self.build().map_err(|mut problems| {
            // Nobody has seen the text yet.
            problems.0.iter_mut().for_each(|problem| problem.line = None);
            problems
        })
    }

    /// Returns true if the lock has what a store needs: tokens, or a database.
    pub fn can_have_store(&self, store: &'static Answer<StorePart>) -> bool {
        let depends_on_lock = store.part.needs_token || store.part.needs_database;
        !depends_on_lock || Self { lock: self.lock, store, ..Self::new(self.lock.workload) }.build().is_ok()
    }

    /// Returns false for a failover without a lock service, and for incidents that would part a worker from its own Raft server.
    pub fn can_have_incident(&self, incident: Incident) -> bool {
        if self.lock.is_leadership() {
            return !matches!(incident, Incident::Outage | Incident::Deploy);
        }
        incident != Incident::Failover || self.lock.kind != "none"
    }

    /// Changes the lock, and resets the answers that do not fit the new one.
    pub fn choose_lock(&mut self, lock: &'static LockChoice) {
        let usual = Self::new(self.workload);
        self.lock = lock;
        self.workers = self.worker_count();
        if !self.can_have_store(self.store) {
            self.store = usual.store;
        }
        if !self.can_have_incident(self.incident) {
            self.incident = usual.incident;
        }
    }

    fn worker_count(&self) -> usize {
        if self.lock.is_leadership() { self.workers.max(RAFT_SERVERS_MIN) } else { self.workers }
    }

    fn check(&self) -> Result<(), Problem> {
        let refuse = |message: String| Err(Problem::of_path("", message, None));
        if self.lock.is_leadership() && self.workload != Workload::Leader {
            return refuse("only a leader can have Raft's leadership as its lock".into());
        }
        if !self.lock.fits(self.workload) {
            let name = &self.lock.name;
            return refuse(if self.workload == Workload::QueueConsumer {
                format!(
                    "a queue consumer needs a queue as its lock, and `{name}` is none; for jobs in a table, use `oban` or \
                     `message-queue`"
                )
            } else {
                format!("`{name}` is a queue, so its workload must be `queue-consumer`")
            });
        }
        if !self.can_have_incident(self.incident) {
            let why = if self.lock.is_leadership() {
                "each worker is part of its Raft server, so choose a partition or a failover"
            } else {
                "a failover needs a lock service"
            };
            return refuse(why.into());
        }
        if self.every.is_some() && self.workload != Workload::ScheduledJob {
            return refuse("only a scheduled job has an interval".into());
        }
        if !self.does.is_empty() && self.workload == Workload::ReadModifyWrite {
            return refuse(
                "a read-modify-write replaces a value, so give the name of its store instead".into(),
            );
        }
        if self.commits_after_release && self.workload == Workload::Leader {
            return refuse("a leader does not release its lock, so no commit can follow that".into());
        }
        if self.stops_renewing_after_error && self.give_up.is_some() {
            return refuse("a client that stops renewing without a word does not give up its lock".into());
        }
        if !(1..=WORKERS_MAX).contains(&self.workers) {
            return refuse(format!("a new scenario has 1 to {WORKERS_MAX} workers"));
        }
        if !(1..=REPEAT_MAX).contains(&self.writes().0) {
            return refuse(format!("a job has 1 to {REPEAT_MAX} writes"));
        }
        self.job.map_or(Ok(()), check_job)
    }

    fn build(&self) -> Result<Document, Problems> {
        // Only a whole document gives the lock's settings, on which the store and the times depend.
        let settings_with = |store_keys| {
            self.with_worker(SCALE, store_keys, "program = [{ acquire = \"job\" }]\n")?.scenario()
        };
        let store_keys = if self.store.part.needs_database {
            if let Some(server) = self.lock.own_server().filter(|_| self.lock.kind != "postgres-advisory") {
                return Err(Problem::of_path(
                    "",
                    format!("{server} cannot check the lock in a write to a table"),
                    None,
                )
                .into());
            }

            self.store.part.keys_in_database(&settings_with(STORES[0].part.keys)?.lock)?
        } else {
            self.store.part.keys
        };
        let settings = settings_with(store_keys)?;
        check_lease(&settings)?;
        let times = self.times(&settings);
        let mut rest = self.workers(&settings, &times);
        let fault = IncidentFault {
            incident: self.incident,
            begins: times.incident_start,
            length: Dur(times.incident_length).to_string(),
            clock_of: self.deciding_clock(&settings.lock),
            crashing: IncidentFault::crashing(&settings.lock),
            is_in_server: self.lock.is_leadership(),
        };
        fault.write(&mut rest);
        if self.hangs {
            write_hang(self.store.part.name, times.incident_start, &mut rest);
        }
        let mut document = self.with_worker(times.duration, store_keys, &rest)?;
        let has_one_server = settings.lock.nodes().len() == 1;
        let usual_downtime = if self.lock.is_leadership() {
            Some(times.incident_length)
        } else {
            has_one_server.then_some(times.failover)
        };
        let downtime = self.incident_length.or(usual_downtime);
        if let Some(downtime) = downtime
            && self.incident == Incident::Failover
        {
            document.set(&Path::fault("incident", FaultKey::FOR), &Dur(downtime).to_string())?;
        }
        if settings.lock.timer(LockKey::DOWN_AFTER).is_some() {
            document.set(&Path::lock(LockKey::DOWN_AFTER), &Dur(times.failover).to_string())?;
        }
        let needs_renewals = self.workload == Workload::Leader
            || self.hangs
            || self.give_up.is_some()
            || self.stops_renewing_after_error;
        if needs_renewals
            && self.lock.has_lease()
            && let Some(renewals) = document.remedy(&document.scenario()?, RemedyKind::Renew, None)
        {
            renewals.apply(&mut document)?;
        }
        if let Some(after) = self.give_up {
            give_up_after(after, &mut document)?;
        }
        if self.stops_renewing_after_error {
            stop_renewing_after_error(&mut document)?;
        }
        let scenario = document.scenario()?;
        if self.store.part.needs_token && has_no_token(&scenario) {
            let counter = document.remedy(&scenario, RemedyKind::Counter, None).ok_or_else(no_token)?;
            counter.changes.iter().try_for_each(|change| document.set(&change.path, &change.value))?;
        }
        document.set_effect(self.store.part.name, self.writes().1)?;
        let store_name = self.store_name.split_whitespace().collect::<Vec<_>>().join("-");
        if !store_name.is_empty() {
            document.rename_process(self.store.part.name, &store_name)?;
        }
        document.scenario()?;
        Document::parse(&document.to_toml())
    }

    /// Returns the host whose wall clock decides when a lease ends.
    fn deciding_clock(&self, lock: &Lock) -> &'static str {
        let is_of_workers =
            lock.is_none() || matches!(lock.expiry(), Expiry::Observed(_) | Expiry::Timestamp { .. });
        if !is_of_workers {
            return "n1";
        }
        if self.workers > 1 { "B" } else { "A" }
    }

    /// Returns the number of writes, and their words.
    fn writes(&self) -> (u32, &str) {
        let (first, words) = self.does.split_once(' ').unwrap_or_default();
        if let Ok(count) = first.replace(',', "").parse() {
            (count, words)
        } else if self.does.is_empty() && self.workload == Workload::Migration {
            (1, "migrations applied")
        } else {
            (1, &self.does)
        }
    }

    /// Returns the document whose text goes on with `rest` after the first worker's client.
    fn with_worker(&self, duration: Span, store_keys: &str, rest: &str) -> Result<Document, Problems> {
        let LockChoice { title, keys, client, kind, .. } = self.lock;
        let name = self.store.part.name;
        let title = Value::String(format!("{} ({title})", self.workload.text().title));
        let mut out = format!("version = 1\ntitle = {title}\nduration = \"{}\"\n", Dur(duration));
        if let Some(fact) = self.lock.deployment {
            let _ = writeln!(out, "{}", fact.line());
        }
        let _ = writeln!(out, "\n[lock]\n{keys}");
        if let Some(server) = self.lock.own_server() {
            let _ = writeln!(out, "# This kind of lock stands for the real server ({server}).");
        }
        if self.lock.is_leadership() {
            let servers: Vec<String> = (1..=self.worker_count()).map(|nth| format!("\"n{nth}\"")).collect();
            let _ = writeln!(out, "nodes = [{}]", servers.join(", "));
        }
        if self.lock.is_hand_written() && kind.starts_with("redis") {
            out.push_str("release = \"delete\"\n");
        }
        let _ = writeln!(out, "\n[[store]]\nname = \"{name}\"\n{store_keys}\n\n[[worker]]\nname = \"A\"");
        if self.lock.is_leadership() {
            out.push_str("host = \"n1\"\n");
        }
        if let Some(client) = client {
            let _ = writeln!(out, "client = \"{}\"", client.name());
        }
        if self.lock.is_hand_written() {
            out.push_str("renew = { automatic = false, give_up = \"never\", on_loss = \"retry\" }\n");
            if self.workload == Workload::QueueConsumer {
                out.push_str("on_lock_loss = \"restart\"\n");
            }
            if kind != "postgres-advisory" {
                out.push_str("on_lost_claim = \"leave\"\nrelease_on_terminate = false\n");
            }
        }
        let mut document = Document::parse(&(out + rest))?;
        let is_as_it_is = self.lease.is_empty() || (self.lease == "never" && !self.lock.has_lease());
        if !is_as_it_is {
            if !self.lock.has_lease() {
                return Err(Problem::of_path("", "this lock has no lease", None).into());
            }
            // A Kafka consumer's heartbeats have a thread of their own, so its batch has until the next poll.
            let is_kafka = self.lock.preset() == Some(Preset::KafkaConsumer);
            let poll_limit = Path::worker("A", WorkerKey::RENEW_MAX_DURATION);
            let key = if is_kafka { poll_limit } else { Path::lock(LockKey::TTL) };
            document.set_value(&key, Value::String(self.lease.clone()))?;
        }
        Ok(document)
    }

    /// Returns the time until another worker gets the lock of a holder that has become silent.
    fn takeover(&self, client: &Client<'_>) -> Span {
        if let Some(takeover) = self.lock.takeover
            && self.lease.is_empty()
            && self.job.is_none_or(|job| job < client.ttl)
        {
            return takeover;
        }
        if client.ttl == Span::ZERO {
            return SCALE;
        }
        let polls = client.lock.timer(LockKey::RETRY).unwrap_or_default().times(2);
        client.free_after + client.lock.longest_check_delay(client.ttl) + polls + STAGGER
    }

    fn times(&self, settings: &Scenario) -> Times {
        let client = Client::of(settings, &settings.worker[0]);
        let takeover = self.takeover(&client);
        let scale = if client.ttl == Span::ZERO { SCALE } else { client.ttl.min(takeover) };
        let is_leader = self.workload == Workload::Leader;
        let job = self.job.unwrap_or_else(|| round_down(scale.scaled(1, if is_leader { 5 } else { 2 })));
        let every = (self.workload == Workload::ScheduledJob).then(|| {
            // A job of a day gets about one start in an hour.
            self.every
                .unwrap_or_else(|| job.max(takeover).scaled(1, 24).rounded_up_to(Span::from_secs(PERIOD)))
        });
        let has_fault = self.hangs || !matches!(self.incident, Incident::Nothing | Incident::LongJob);
        let incident_start = begins(if is_leader { SCALE } else { job });
        // The next holder has written by the end of the fault.
        let usual_length = takeover + every.unwrap_or_default().min(takeover) + job + SLACK.scaled(1, 2);
        let incident_length = self.incident_length.unwrap_or(usual_length.rounded_up_to(SLACK));

        // A worker that tries only once stands for the next attempt.
        let is_next_attempt = client.wait == Wait::Skip && every.is_none();
        // Without a schedule, the second worker arrives during the first job.
        let stagger = if every.is_some() { STAGGER } else { STAGGER.min(job.scaled(1, 2)) };
        let second_start = if is_next_attempt { incident_start + takeover } else { stagger };
        let turns = if self.workload == Workload::ReadModifyWrite { self.workers.max(2) as u64 } else { 2 };
        // A jump takes no time, however large it is.
        let lasting = if self.incident == Incident::ClockJump {
            usual_length.rounded_up_to(SLACK)
        } else {
            incident_length
        };
        let outage = if has_fault { incident_start + lasting.max(takeover) } else { takeover };
        let mut duration =
            (outage + job.times(turns) + SLACK.max(stagger.times(self.workers as u64))).rounded_up_to(SLACK);
        if is_leader {
            duration += takeover.rounded_up_to(SLACK);
        }
        if self.hangs {
            // A lock counts as stuck only if nobody works for half of a short run.
            duration = duration.max(job.times(4).rounded_up_to(SLACK));
        }
        // The heartbeats of several servers would use up the budget of a long run.
        let longest_period =
            if settings.lock.nodes().len() > 1 { Span::from_secs(3_600) } else { HORIZON_MAX };
        if let Some(every) = every.filter(|every| has_fault && *every <= longest_period) {
            duration = duration.max(every + job + SLACK);
        }
        if let Some(every) = every.filter(|every| (SLACK..duration).contains(every)) {
            // The run ends just before a start.
            duration = duration.rounded_up_to(every).saturating_sub(STAGGER);
        }
        Times {
            job,
            every,
            incident_start,
            incident_length,
            failover: round_down(scale.scaled(1, 6)).min(FAILOVER_MAX),
            second_start,
            stagger,
            duration: duration.min(HORIZON_MAX),
        }
    }

    /// Returns the first worker's schedule and program, and the other workers.
    fn workers(&self, settings: &Scenario, times: &Times) -> String {
        let mut out = String::new();
        if !self.store.part.has_retries {
            let hours = DURATION_MAX.div_floor(Span::from_secs(3_600));
            let _ = writeln!(out, "store_timeout = \"{hours}h\" # The client never sends a write again.");
        }
        if let Some(every) = times.every {
            let _ = writeln!(out, "every = \"{}\"", Dur(every));
            if settings.worker[0].wait != Some(Wait::Skip) {
                out.push_str("wait = \"skip\"\n");
            }
        }
        let _ = writeln!(
            out,
            "program = [\n  {},\n]",
            self.program(settings.store[0].properties().check, times).join(",\n  ")
        );
        for (nth, name) in (0..).zip('B'..).take(self.worker_count() - 1) {
            let start = Dur(times.second_start + times.stagger.times(nth));
            let _ = writeln!(out, "\n[[worker]]\nname = \"{name}\"\nextends = \"A\"\nstart = \"{start}\"");
            if self.lock.is_leadership() {
                let _ = writeln!(out, "host = \"n{}\"", nth + 2);
            }
        }
        out
    }

    fn program(&self, check: StoreCheck, times: &Times) -> Vec<String> {
        let (lock, store) = (self.workload.text().lock_name, self.store.part.name);
        let step = |verb: &str, object: &str| format!("{{ {verb} = \"{object}\" }}");
        let mut steps = vec![step("acquire", lock)];
        if check == StoreCheck::Epoch {
            steps.push(step("claim", store));
        } else if check.is_read_first()
            || !matches!(self.workload, Workload::ScheduledJob | Workload::QueueConsumer)
        {
            steps.push(step("read", store));
        }
        let (count, words) = self.writes();
        let work = step("work", &Dur(times.job.scaled(1, count.into())).to_string());
        let replaces = words.is_empty() && self.workload == Workload::Leader;
        let write =
            if replaces { format!("{{ write = \"{store}\", effects = 0 }}") } else { step("write", store) };
        if self.workload == Workload::Leader {
            let passes = (times.duration.div_floor(times.job) + 1) * u64::from(count);
            let passes = passes.next_multiple_of(100);
            let (inner, outer) = (passes.min(REPEAT_MAX.into()), passes.div_ceil(REPEAT_MAX.into()));
            let pass = format!("{{ repeat = {inner}, steps = [{work}, {write}] }}");
            steps.push(if outer > 1 { format!("{{ repeat = {outer}, steps = [{pass}] }}") } else { pass });
            return steps;
        }
        if self.commits_after_release {
            // The transaction shows all its writes at once. The next holder reads before that.
            let commit =
                if count > 1 { format!("{{ write = \"{store}\", effects = {count} }}") } else { write };
            let work = step("work", &Dur(times.job).to_string());
            steps.extend([work, step("release", lock), step("work", &Dur(COMMIT).to_string()), commit]);
            return steps;
        }
        if count > 1 || matches!(self.workload, Workload::Migration | Workload::Job) {
            steps.push(format!("{{ items = {count}, steps = [{work}, {write}] }}"));
        } else {
            steps.extend([work, write]);
        }
        steps.push(step("release", lock));
        steps
    }
}

/// Checks the lease against the limits of a server for which the kind of lock only stands.
fn check_lease(settings: &Scenario) -> Result<(), Problem> {
    let client = Client::of(settings, &settings.worker[0]);
    let (Some(preset), Some(server)) = (client.preset(), settings.own_server()) else { return Ok(()) };
    let (Some(least), Some(most)) = (preset.ttl_min(), preset.ttl_max()) else { return Ok(()) };
    if client.ttl == Span::ZERO || (least..=most).contains(&client.ttl) {
        return Ok(());
    }
    Err(Problem::of_path("", format!("{server} grants leases of {} to {}", Dur(least), Dur(most)), None))
}

/// Rounds down to whole seconds, or to tenths below one second.
fn round_down(span: Span) -> Span {
    let unit = Span::from_millis(if span < Span::from_secs(1) { 100 } else { 1_000 });
    unit.times(span.div_floor(unit).max(1))
}

//! Turns events into the lines of a recording.

use std::collections::BTreeMap;

use super::events::{Context, Entry, Event, Held, LATE_MAX, Report, Request, Work};

/// Grant that a worker relies on.
#[derive(Clone, Copy, Debug, Default)]
struct Holding {
    grant: u64,
    token: Option<u64>,
}

/// Number of the first request that is made up for a worker that numbers none.
const FIRST_ID: u32 = 1 << 31;

/// Order of events at the same instant: what the later ones can depend on comes first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Rank {
    Freed,
    Granted,
    Client,
    Store,
}

/// Returns the lines of the recording: all events in the order in which they can have caused each other.
/// `entries` come from [`with_holders`](super::with_holders).
pub(crate) fn lines(entries: &[Entry], context: &Context) -> Vec<String> {
    let items = entries.iter().filter_map(|entry| match &entry.what {
        Event::Decided { request, .. } if request.operation == "write" => Some(request.item),
        Event::Reported { report: Report::Wrote { item, .. }, .. } => *item,
        _ => None,
    });
    let mut composer = Composer {
        context,
        entries,
        unused_item: items.max().map_or(0, |item| item.saturating_add(1)),
        lines: Vec::new(),
        holding: BTreeMap::new(),
        progress: BTreeMap::new(),
        seen: BTreeMap::new(),
        next_id: FIRST_ID,
    };
    entries.iter().for_each(|entry| composer.add(entry));
    let mut lines = composer.lines;
    lines.sort_by_key(|(at, rank, _)| (*at, *rank));
    lines.iter().map(|(at, _, line)| format!("{at} {line}")).collect()
}

/// Turns events into lines.
struct Composer<'a> {
    context: &'a Context,
    /// All events in order.
    entries: &'a [Entry],
    lines: Vec<(u64, Rank, String)>,
    /// Last grant of each worker, which it relies on even after it has lost the lock.
    holding: BTreeMap<&'a str, Holding>,
    /// Index of an item that nobody writes.
    unused_item: u32,
    /// Next item of each command that has given an index.
    progress: BTreeMap<&'a str, u32>,
    /// Version of the row that each process has read last.
    seen: BTreeMap<(&'a str, &'a str), u32>,
    next_id: u32,
}

impl<'a> Composer<'a> {
    fn push(&mut self, at: u64, rank: Rank, line: String) {
        self.lines.push((at, rank, line));
    }

    /// Returns the time of the first line that fits.
    fn time_of(&self, fits: impl Fn(&str) -> bool) -> Option<u64> {
        let line = |entry: &&Entry| matches!(&entry.what, Event::Line(line) if fits(line));
        self.entries.iter().find(line).map(|entry| entry.at)
    }

    fn add(&mut self, entry: &'a Entry) {
        let at = entry.at;
        match &entry.what {
            Event::Line(line) => {
                if let [worker, "acquires", lock, grant, token, ..] = line.split(' ').collect::<Vec<_>>()[..]
                {
                    self.acquired(at, worker, lock, grant, token);
                }
                self.push(at, Rank::Client, line.clone());
            }
            Event::Granted { server, lock, held } => self.granted(at, server, lock, held),
            Event::Extended { server, grant, deadline } => {
                self.push(at, Rank::Granted, format!("{server} extends {grant} {deadline}"));
            }
            Event::Freed { server, lock, grant, kept } => {
                self.freed(at, server, lock, *grant, kept.as_deref())
            }
            Event::Decided { store, worker, request, .. } if request.operation == "read" => {
                // A worker that polls reads the same version many times.
                if self.seen.insert((worker, store), request.version) != Some(request.version) {
                    self.push(at, Rank::Store, format!("{store} answers {worker} {}", request.id));
                }
            }
            Event::Decided { store, worker, request, accepted, fence } => {
                self.decided(at, store, worker, request, *accepted, *fence);
            }
            Event::Reported { worker, report, grant } => self.reported(at, worker, report, *grant),
            Event::Started { worker } => self.started(at, worker),
            Event::Failed { .. }
            | Event::RequestFailed { .. }
            | Event::Unreadable { .. }
            | Event::OtherKey { .. } => {}
        }
    }

    /// A command waits for its lock from its start, unless it reports its waits, or holds locks without a report.
    fn started(&mut self, at: u64, worker: &str) {
        let Some(Work { lock, .. }) = self.context.works.get(worker) else { return };
        let reports = || self.entries.iter().filter_map(|entry| entry.report_of(worker));
        let is_granted =
            |entry: &Entry| matches!(&entry.what, Event::Granted { held, .. } if held.holder == worker);
        let is_end_known = reports().any(|report| matches!(report, Report::Acquired { .. }))
            || !self.entries.iter().any(is_granted);
        if is_end_known && !reports().any(|report| matches!(report, Report::Waiting {})) {
            self.push(at, Rank::Client, format!("{worker} requests {lock}"));
        }
    }

    /// Notes the grant that a worker of ours relies on. The record misses a lock that is held for a moment
    /// only.
    fn acquired(&mut self, at: u64, worker: &'a str, lock: &str, grant: &str, token: &str) {
        let number = grant.parse().unwrap_or_default();
        self.holding.insert(worker, Holding { grant: number, token: token.parse().ok() });
        if self.entries.len() > 1 && self.granted_at(number).is_none() {
            let server = self.context.servers.first().map_or("", String::as_str);
            self.push(at, Rank::Granted, format!("{server} grants {lock} {worker} {grant} {token} -"));
            let end = self.time_of(|line| line.starts_with(&format!("{worker} loses {lock} {grant} ")));
            if let Some(end) = end {
                self.push(end, Rank::Freed, format!("{server} frees {lock} {grant} released"));
            }
        }
    }

    fn granted(&mut self, at: u64, server: &str, lock: &str, held: &Held) {
        let Held { holder, grant, token, deadline } = held;
        if !self.context.clients.contains(holder) {
            return;
        }
        // The worker can learn of the grant before the record shows it.
        let learned = self.entries.iter().find(|other| match &other.what {
            Event::Line(line) => line.starts_with(&format!("{holder} acquires {lock} {grant} ")),
            Event::Reported { grant: reported, .. } => *reported == Some(*grant),
            _ => false,
        });
        let granted = learned.map_or(at, |learned| learned.at.min(at));
        for line in self.lines.iter_mut().filter(|line| (line.0, line.1) == (at, Rank::Freed)) {
            line.0 = granted; // The lock was free by then.
        }
        let (token, deadline) = (optional(*token), optional(*deadline));
        let line = format!("{server} grants {lock} {holder} {grant} {token} {deadline}");
        self.push(granted, Rank::Granted, line);
    }

    /// `kept` has the other grants if the lock was free long before the deadline.
    fn freed(&mut self, at: u64, server: &str, lock: &str, grant: u64, kept: Option<&[u64]>) {
        // A worker that waits can learn of it before the record shows it.
        let wakes = format!(" wakes {lock}");
        let since = self.granted_at(grant).unwrap_or(0);
        let woken = self.entries.iter().find(|other| {
            other.at >= since
                && at.saturating_sub(other.at) < LATE_MAX
                && matches!(&other.what, Event::Line(line) if line.ends_with(&wakes))
        });
        let freed = woken.map_or(at, |woken| woken.at.min(at));
        let how = match kept {
            _ if self.is_released(at, lock, grant) => "released".to_owned(),
            None => self.context.freed.to_owned(),
            Some(kept) if self.has_lost_data(at, grant) => {
                let kept: String = kept.iter().map(|grant| format!(" {grant}")).collect();
                return self.push(freed, Rank::Freed, format!("{server} recovers{kept}"));
            }
            Some(_) => self.early_end(at, lock, grant),
        };
        self.push(freed, Rank::Freed, format!("{server} frees {lock} {grant} {how}"));
    }

    fn is_released(&self, at: u64, lock: &str, grant: u64) -> bool {
        self.entries.iter().any(|other| match &other.what {
            Event::Line(line) => line.ends_with(&format!(" loses {lock} {grant} released")),
            // A command does not say which grant it has released.
            Event::Reported { worker, report: Report::Released {}, .. }
                if other.at.abs_diff(at) < LATE_MAX =>
            {
                self.holding.get(worker.as_str()).is_some_and(|holding| holding.grant == grant)
            }
            _ => false,
        })
    }

    /// Returns the time at which the record showed a grant first.
    fn granted_at(&self, grant: u64) -> Option<u64> {
        let is_grant =
            |entry: &&Entry| matches!(&entry.what, Event::Granted { held, .. } if held.grant == grant);
        self.entries.iter().find(is_grant).map(|entry| entry.at)
    }

    /// Returns true if a fault has affected a server since a grant. The server may then have lost data.
    fn has_lost_data(&self, at: u64, grant: u64) -> bool {
        let since = self.granted_at(grant).unwrap_or(0);
        let is_server = |word: &str| self.context.servers.iter().any(|server| server == word);
        self.entries.iter().filter(|entry| (since..=at).contains(&entry.at)).any(|entry| match &entry.what {
            Event::Line(line) => {
                line.starts_with('!') && line.contains(" begins ") && line.split(' ').any(is_server)
            }
            _ => false,
        })
    }

    /// Returns why a lock was free before its deadline, although its holder has not reported a release.
    fn early_end(&self, at: u64, lock: &str, grant: u64) -> String {
        let nearby = self.entries.iter().filter(|entry| entry.at.abs_diff(at) < LATE_MAX);
        for entry in nearby {
            match &entry.what {
                // A worker that does not check whose lock it releases.
                Event::Line(line)
                    if line.contains(&format!(" loses {lock} ")) && line.ends_with(" released") =>
                {
                    return format!("deleted {}", line.split(' ').next().unwrap_or_default());
                }
                Event::Granted { lock: taken, held, .. }
                    if taken == lock && held.grant != grant && entry.at == at =>
                {
                    return "replaced".to_owned();
                }
                _ => {}
            }
        }
        "released".to_owned() // By a command that did not report it.
    }

    fn decided(
        &mut self,
        at: u64,
        store: &str,
        worker: &'a str,
        request: &Request,
        accepted: bool,
        fence: Option<u64>,
    ) {
        let Request { id, operation, token, version, item, effects } = request;
        let sent = self.time_of(|line| line.starts_with(&format!("{worker} sends {store} {id} ")));
        if sent.is_none() {
            let under = optional(self.holding.get(worker).map(|holding| holding.grant));
            let sent = match operation.as_str() {
                "requeue" => format!("requeue {} {}", optional(*token), optional(fence)),
                "write" => format!("write {} {version} {item} {effects}", optional(*token)),
                operation => format!("{operation} {} {version}", optional(*token)),
            };
            self.push(at, Rank::Client, format!("{worker} sends {store} {id} {under} {sent}"));
        }
        let verb = if accepted { "accepts" } else { "rejects" };
        let line = format!("{store} {verb} {worker} {id} {}", optional(fence));
        // The clock of another machine is not exact.
        self.push(at.max(sent.unwrap_or(0)), Rank::Store, line);
    }

    fn reported(&mut self, at: u64, worker: &'a str, report: &Report, granted: Option<u64>) {
        let Some(Work { lock, store, effects: usual, ttl }) = self.context.works.get(worker) else { return };
        let Holding { grant, token } = self.holding.get(worker).copied().unwrap_or_default();
        let until = at + ttl;
        let line = match report {
            Report::Acquired { token } => {
                self.next_id += 1;
                let grant = granted.unwrap_or(self.next_id.into());
                self.holding.insert(worker, Holding { grant, token: *token });
                format!("{worker} acquires {lock} {grant} {} {at} {until}", optional(*token))
            }
            Report::Waiting {} => format!("{worker} requests {lock}"),
            Report::Renewed {} => format!("{worker} renews {lock} {grant} {at} {until}"),
            Report::Lost {} => {
                let lost = format!("{worker} loses {lock} {grant} lease-gone");
                let Some(verb) = self.after_loss(at, worker) else {
                    return self.push(at, Rank::Client, lost);
                };
                self.push(at, Rank::Client, lost);
                format!("{worker} {verb} lease-gone")
            }
            Report::Released {} => format!("{worker} loses {lock} {grant} released"),
            Report::GaveUp {} => format!("{worker} stops taken"),
            Report::Wrote { item, effects, accepted } => {
                let item = self.item(worker, *item);
                self.next_id += 1;
                let (id, under) = (self.next_id, optional(Some(grant).filter(|grant| *grant != 0)));
                let verb = if *accepted { "accepts" } else { "rejects" };
                self.push(at, Rank::Store, format!("{store} {verb} {worker} {id} -"));
                let (token, effects) = (optional(token), effects.unwrap_or(*usual));
                format!("{worker} sends {store} {id} {under} write {token} 0 {item} {effects}")
            }
        };
        self.push(at, Rank::Client, line);
    }

    /// Returns what a command does that has lost its lock; `None` if it works on, or exits.
    fn after_loss(&self, at: u64, worker: &str) -> Option<&'static str> {
        let finishes = format!("{worker} finishes");
        let next = self.entries.iter().filter(|entry| entry.at > at).find_map(|entry| {
            match (&entry.what, entry.report_of(worker)) {
                (_, Some(Report::Waiting {} | Report::Acquired { .. })) => Some(Some("restarts")),
                (_, Some(Report::Wrote { .. })) => Some(None),
                (Event::Decided { worker: of, .. }, _) if of == worker => Some(None),
                (Event::Line(line), _) if *line == finishes => Some(None),
                _ => None,
            }
        });
        next.unwrap_or(Some("stops"))
    }

    /// Returns the item that a command has written. Without an index, nothing says that it is a duplicate.
    fn item(&mut self, worker: &'a str, given: Option<u32>) -> u32 {
        let item = given.or(self.progress.get(worker).copied()).unwrap_or(self.unused_item);
        if given.is_some() || self.progress.contains_key(worker) {
            self.progress.insert(worker, item.saturating_add(1));
        }
        self.unused_item = self.unused_item.max(item.saturating_add(1));
        item
    }
}

fn optional(number: Option<u64>) -> String {
    number.map_or_else(|| "-".to_owned(), |number| number.to_string())
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::recording::samples::*;

    #[test]
    fn a_grant_without_a_name_belongs_to_the_command_that_reported_it() {
        let acquired = |token| Report::Acquired { token };
        // B reports a lock that it does not have. C's grant has a name.
        let entries = vec![
            granted(50, "", 7),
            reported(40, "A", acquired(Some(7))),
            granted(60, "C", 8),
            reported(70, "B", acquired(None)),
        ];
        let lines = recording(entries, &context());
        assert_eq!(
            lines,
            [
                "40 n1 grants job A 7 7 -",
                "40 A acquires job 7 7 40 50",
                "60 n1 grants job C 8 8 -",
                "70 B acquires job 2147483650 - 70 80",
            ]
        );
    }

    #[test]
    fn a_lock_that_ends_before_its_deadline_has_a_reason() {
        let end = |between: Vec<Entry>| {
            let entries = [vec![granted(10, "C", 7)], between, vec![freed(1_000, 7, Some(vec![9]))]];
            recording(entries.concat(), &context()).pop().unwrap()
        };
        assert_eq!(end(vec![line(900, "C loses job 7 released")]), "1000 n1 frees job 7 released");
        assert_eq!(end(vec![line(900, "B loses job 5 released")]), "1000 n1 frees job 7 deleted B");
        assert_eq!(end(vec![line(900, "!n1-crash begins n1")]), "1000 n1 recovers 9");
        assert_eq!(end(vec![line(900, "!a-pause begins A")]), "1000 n1 frees job 7 released");
        let replaced = vec![granted(10, "C", 7), freed(1_000, 7, Some(Vec::new())), granted(1_000, "B", 8)];
        assert_eq!(recording(replaced, &context())[1], "1000 n1 frees job 7 replaced");
    }

    /// The worker that waited for the first grant wakes within the same half second.
    #[test]
    fn a_lock_that_is_held_for_a_moment_is_freed_after_its_grant() {
        let entries = vec![
            granted(10, "A", 7),
            line(90, "B wakes job"),
            freed(100, 7, None),
            granted(100, "B", 8),
            line(390, "C wakes job"),
            freed(400, 8, None),
        ];
        let lines = recording(entries, &context());
        assert!(lines.contains(&"90 n1 frees job 7 expired".to_owned()), "{lines:?}");
        assert!(lines.contains(&"390 n1 frees job 8 expired".to_owned()), "{lines:?}");
    }

    #[test]
    fn an_earlier_release_does_not_explain_the_end_of_a_later_grant() {
        let entries = vec![
            granted(1_000_000, "A", 7),
            reported(1_000_000, "A", Report::Acquired { token: None }),
            reported(3_000_000, "A", Report::Released {}),
            freed(3_000_000, 7, None),
            granted(5_000_000, "A", 8),
            reported(5_000_000, "A", Report::Acquired { token: None }),
            freed(7_000_000, 8, None),
        ];
        let lines = recording(entries, &context());
        assert!(lines.contains(&"3000000 n1 frees job 7 released".to_owned()), "{lines:?}");
        assert!(lines.contains(&"7000000 n1 frees job 8 expired".to_owned()), "{lines:?}");
    }

    #[test]
    fn nothing_is_recorded_before_its_cause() {
        let request =
            Request { id: 3, operation: "write".into(), token: Some(8), version: 0, item: 2, effects: 5 };
        let (store, worker, fence) = ("billing".into(), "B".into(), Some(8));
        let decided = Event::Decided { store, worker, request, accepted: true, fence };
        // The record shows B's grant after B has it, and the clock of the database is behind.
        let entries = vec![
            granted(10, "A", 7),
            freed(100, 7, None),
            granted(100, "B", 8),
            line(90, "B acquires job 8 8 85 95"),
            line(120, "B sends billing 3 8 write 8 0 2 5"),
            Entry { at: 110, what: decided },
        ];
        let lines = recording(entries, &context());
        assert_eq!(
            lines[1..],
            [
                "90 n1 frees job 7 expired",
                "90 n1 grants job B 8 8 -",
                "90 B acquires job 8 8 85 95",
                "120 B sends billing 3 8 write 8 0 2 5",
                "120 billing accepts B 3 8",
            ]
        );
    }

    #[test]
    fn writes_without_an_index_are_no_duplicates() {
        let wrote =
            |at, worker, item| reported(at, worker, Report::Wrote { item, effects: None, accepted: true });
        let items = |entries| -> Vec<String> {
            let lines = recording(entries, &context());
            lines.iter().filter_map(|line| line.split(' ').nth(9)).map(str::to_owned).collect()
        };
        assert_eq!(
            items(vec![wrote(1, "A", None), wrote(2, "A", None), wrote(3, "B", None)]),
            ["0", "1", "2"]
        );
        assert_eq!(items(vec![wrote(1, "A", None), wrote(2, "B", Some(0))]), ["1", "0"]);
        assert_eq!(
            items(vec![wrote(1, "A", Some(4)), wrote(2, "A", None), wrote(3, "B", None)]),
            ["4", "5", "6"]
        );
    }

    #[test]
    fn a_command_waits_from_its_start_unless_it_reports_its_waits() {
        let started = |worker: &str| Entry { at: 5, what: Event::Started { worker: worker.into() } };
        let entries = vec![started("A"), started("B"), reported(30, "B", Report::Waiting {})];
        assert_eq!(recording(entries, &context()), ["5 A requests job", "30 B requests job"]);
        // Nothing would end the wait of a command that does not report its lock.
        assert_eq!(
            recording(vec![started("A"), granted(9, "A", 7)], &context()),
            ["9 n1 grants job A 7 7 -"]
        );
    }

    #[test]
    fn a_command_that_is_silent_after_a_loss_no_longer_works() {
        let after = |later: Vec<Entry>| {
            recording([vec![reported(5, "A", Report::Lost {})], later].concat(), &context())[1].clone()
        };
        assert_eq!(after(Vec::new()), "5 A stops lease-gone");
        assert_eq!(after(vec![reported(9, "A", Report::Waiting {})]), "5 A restarts lease-gone");
        let wrote = Report::Wrote { item: None, effects: None, accepted: true };
        assert!(after(vec![reported(9, "A", wrote)]).starts_with("9 A sends"));
    }
}

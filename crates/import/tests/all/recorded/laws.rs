//! From damaged recordings, an import may know less, but says nothing that the recording contradicts.

use document::Document;
use import::{Cause, Error, Import, Kind, LineUse, Observed, Reader};
use kernel::{Rng, Stream};

use super::{Real, runs, wrong_ranges};
use crate::millis;

const HOUR: i64 = 3_600_000;
/// Hours by which the second of two joined incidents is moved.
const DISTANCE: i64 = 4;
/// Time for which a request can wait after the end of a fault.
const TIMEOUT: i64 = 10_000;

type Logs = Vec<(&'static str, String)>;

/// Damages each recording a number of times: once, or as often as `cargo xtask test laws` asks for.
fn for_damaged(purpose: u64, damage: fn(&Real, &mut Rng) -> (Logs, Option<Real>)) {
    let number = |variable| std::env::var(variable).ok().map(|text| text.parse::<u64>().unwrap());
    let mut rng = Rng::new(Stream::new(1 + number("FENCEPOST_SEED").unwrap_or(0), purpose, 0));
    let (mut answered, mut wrong) = (0, Vec::new());
    for _ in 0..number("FENCEPOST_SHARE").unwrap_or(1).div_ceil(10) {
        for real in runs() {
            let (logs, later) = damage(&real, &mut rng);
            let Some(import) = import(&logs) else { continue };
            // With one party of each incident, whole hours between them look like another zone. The answer says that.
            if import.sentences.iter().any(|sentence| sentence.contains("seems to have another time zone")) {
                continue;
            }
            answered += 1;
            for what in contradictions(&import, &real, later.as_ref()) {
                wrong.push(format!("{}: {what}\n{:#?}\n{logs:#?}", real.name, import.sentences));
            }
        }
    }
    let titles: Vec<&str> = wrong.iter().filter_map(|text| text.lines().next()).collect();
    assert!(wrong.is_empty(), "{titles:#?}\nThe first one:\n{}", wrong[0]);
    assert!(answered >= 50, "{answered}");
}

fn import(logs: &Logs) -> Option<Import> {
    let mut reader = Reader::new();
    for (name, text) in logs {
        reader.begin(name);
        reader.feed(text.as_bytes()).unwrap();
    }
    match reader.finish() {
        Ok(import) => Some(import),
        Err(Error::Unknown) => None,
        Err(error) => panic!("{error}: {logs:?}"),
    }
}

fn whole(real: &Real) -> Logs {
    real.logs.iter().map(|(name, text)| (*name, format!("{}\n", text.trim_end()))).collect()
}

/// Removes lines at the start, at the end, or at both.
fn cut(logs: Logs, rng: &mut Rng) -> Logs {
    let mut cut_one = |text: String| {
        let lines: Vec<&str> = text.split_inclusive('\n').collect();
        let mut ends = [0, 0].map(|_| rng.below(lines.len() as u64 + 1) as usize);
        ends.sort_unstable();
        match rng.below(3) {
            0 => lines[ends[0]..].concat(),
            1 => lines[..ends[1]].concat(),
            _ => lines[ends[0]..ends[1]].concat(),
        }
    };
    logs.into_iter().map(|(name, text)| (name, cut_one(text))).collect()
}

#[test]
fn logs_are_cut() {
    for_damaged(1, |real, rng| (cut(whole(real), rng), None));
}

#[test]
fn a_takeover_without_the_lines_of_its_wait_does_not_date_the_fault() {
    let real = runs().find(|real| real.name == "scheduler-blackhole-30s-phase1.0").unwrap();
    let acquisition = |(name, text): (&'static str, String)| {
        (
            name,
            text.split_inclusive('\n')
                .filter(|line| line.contains("successfully acquired"))
                .take(1)
                .collect(),
        )
    };
    let import = import(&whole(&real).into_iter().map(acquisition).collect()).unwrap();
    let (checked, wrong) = wrong_ranges(&import, &real);
    assert_eq!((checked.len(), wrong), (1, Vec::new()));
}

#[test]
fn a_party_is_dropped() {
    for_damaged(2, |real, rng| {
        let mut logs = whole(real);
        logs.remove(rng.below(2) as usize);
        (if rng.below(2) == 0 { cut(logs, rng) } else { logs }, None)
    });
}

#[test]
fn files_are_reordered() {
    for_damaged(3, |real, rng| {
        let mut logs = whole(real);
        logs.reverse();
        if rng.below(2) == 0 {
            // A log was rotated, and its newer file comes first.
            let (name, text) = logs.pop().unwrap();
            let lines: Vec<&str> = text.split_inclusive('\n').collect();
            let (older, newer) = lines.split_at(rng.below(lines.len() as u64) as usize);
            logs.extend([(name, newer.concat()), ("a.log.1", older.concat())]);
        }
        (logs, None)
    });
}

#[test]
fn distant_incidents_are_joined() {
    for_damaged(4, |real, rng| {
        let product = real.name.split('-').next().unwrap();
        let mut others: Vec<Real> = runs().filter(|other| other.name.starts_with(product)).collect();
        let later = others.swap_remove(rng.below(others.len() as u64) as usize);
        let lease = |real: &Real| {
            let name =
                real.logs[0].1.split_once("kube-system/").map(|(_, rest)| rest.split("...").next().unwrap());
            name.unwrap_or("no lease")
        };
        let moved = |text: String| {
            let text = text.replace(lease(&later), lease(real));
            text.replace(" 06:", &format!(" {:02}:", 6 + DISTANCE))
                .replace(" 05:", &format!(" {:02}:", 5 + DISTANCE))
        };
        let mut parts = [whole(real), whole(&later)];
        if rng.below(2) == 0 {
            parts = parts.map(|logs| cut(logs, rng));
        }
        let [first, second] = parts;
        let logs = first.into_iter().zip(second).map(|((name, one), (_, other))| (name, one + &moved(other)));
        (logs.collect(), Some(later))
    });
}

/// Returns what an import says against a recording, and against a `later` one that was joined to it.
fn contradictions(import: &Import, first: &Real, later: Option<&Real>) -> Vec<String> {
    // Returns the recording of a time, and the time in that recording.
    let truth = |at: i64| match later {
        Some(later) if at > first.begins + HOUR => (later, at - DISTANCE * HOUR),
        _ => (first, at),
    };
    let mut wrong = Vec::new();
    for event in &import.observed {
        let (real, at) = truth(millis(&event.at));
        if !is_true(event, real, at) {
            wrong.push(format!("{event:?}"));
        }
    }
    for sentence in import.sentences.iter().filter(|sentence| !sentence.contains("scenario")) {
        let words: Vec<&str> =
            sentence.split(' ').map(|word| word.trim_end_matches([';', ',', '.'])).collect();
        let time = |word: &str| (word.len() == 8 && word.contains(':')).then(|| truth(millis(word)));
        for phrase in words.windows(4) {
            let is_false = match (phrase, time(phrase[1]), time(phrase[3])) {
                (["from", _, "to", _], Some((real, from)), Some((_, to))) => {
                    let is_one_incident = millis(phrase[3]) - millis(phrase[1]) < HOUR;
                    !(is_one_incident
                        && real.is_in_fault(from + 999)
                        && real.is_in_fault(to.max(real.begins)))
                }
                (["gave", "up", "at", _], _, Some((real, at))) => {
                    real.gave_up.is_none_or(|gave_up| (gave_up - at).abs() > 1_100)
                }
                (["gave", "up", "by", _], _, Some((real, at))) => {
                    real.gave_up.is_none_or(|gave_up| gave_up > at + 1_000)
                }
                _ => false,
            };
            wrong.extend(is_false.then(|| sentence.clone()));
        }
    }
    // The ranges hold for the settings of the scenario. A slow lock service does not fail each request.
    let has_ranges = later.is_none() && has_real_settings(import, first) && !first.name.contains("latency");
    if has_ranges && import.reproduced == Some(true) {
        wrong.extend(wrong_ranges(import, first).1);
    }
    if import.reproduced != Some(false) {
        wrong.extend(unreported(import));
    }
    let equal = import.differences.iter().filter(|difference| difference.logged == difference.simulated);
    wrong.extend(equal.map(|difference| format!("no difference: {difference:?}")));
    let scenario = Document::parse(&import.document).unwrap().scenario().unwrap();
    let is_listed =
        import.inputs.iter().flat_map(|input| &input.lines).any(|line| line.used == LineUse::Missing);
    if [scenario.warning_of_import().is_some(), is_listed] != [import.reproduced == Some(false); 2] {
        wrong.push("the document, the list of lines and `reproduced` disagree".to_owned());
    }
    wrong
}

fn has_real_settings(import: &Import, real: &Real) -> bool {
    let settings = match real.name.split('-').next() {
        Some("patroni") => [("lock.ttl", "30s"), (".renew.every", "10s"), (".give_up.after", "20s")],
        _ => [("lock.ttl", "15s"), ("lock.renew_deadline", "10s"), ("lock.retry", "2s")],
    };
    let has = |(key, value): &(&str, &str)| {
        import.assumed.iter().any(|own| own.key.ends_with(key) && own.value == *value)
    };
    settings.iter().all(has)
}

impl Real {
    fn is_in_fault(&self, at: i64) -> bool {
        at >= self.begins && self.ends.is_none_or(|ends| at <= ends + TIMEOUT)
    }
}

fn is_true(event: &Observed, real: &Real, at: i64) -> bool {
    match (event.kind, event.cause) {
        (Kind::GaveUp, _) => {
            event.input.starts_with("a.log") && real.gave_up.is_some_and(|gave_up| at >= gave_up - 5)
        }
        (Kind::RequestFailed, Some(Cause::Refused)) => real.name.contains("refused") && real.is_in_fault(at),
        // After a pause, client-go tries for another RenewDeadline.
        (Kind::RequestFailed, _) if real.name.contains("pause") => {
            real.gave_up.is_some_and(|gave_up| at <= gave_up + 5)
        }
        (Kind::RequestFailed, _) => real.is_in_fault(at),
        (Kind::Paused, _) => real.name.contains("pause"),
        _ => true,
    }
}

/// Returns the losses, acquisitions and failed requests of the log that its run does not have.
fn unreported(import: &Import) -> Vec<String> {
    let scenario = Document::parse(&import.document).unwrap().scenario().unwrap();
    let run = scenario::simulate(&scenario);
    let terms = |party: &str| {
        let is_own = |name: &str| name.trim_end_matches("-restarted") == party;
        run.facts.beliefs.iter().filter(|belief| is_own(run.topology.name(belief.worker))).collect::<Vec<_>>()
    };
    let time = |at| millis(&scenario.local_start().unwrap().time_of_day(at));
    let is_absent = |event: &&Observed| match event.kind {
        Kind::RequestFailed if matches!(event.cause, Some(Cause::Timeout | Cause::Refused)) => {
            !run.facts.blocks.iter().any(|block| {
                let until = block.until.map_or(i64::MAX, |until| time(until) + 3 * TIMEOUT);
                (time(block.from) - 1_000..until).contains(&millis(&event.at))
            })
        }
        Kind::Acquired | Kind::Renewed => terms(&event.party).is_empty(),
        Kind::GaveUp => !terms(&event.party)
            .iter()
            .filter_map(|belief| belief.ended)
            .any(|(ended, _)| (time(ended) - millis(&event.at)).abs() <= TIMEOUT),
        _ => false,
    };
    import.observed.iter().filter(is_absent).map(|event| format!("not in the run: {event:?}")).collect()
}

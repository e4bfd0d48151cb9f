//! Real code for the lock service and the stores of a scenario, with the scenario's names and durations.
//!
//! The kinds of lock and store have one file for each service, client library and store. In a file,
//! `{{ttl_ms}}` and similar words stand for values of the scenario. A comment at its top says if the file was run, and
//! where it differs from the scenario.

mod differences;
mod libraries;
mod samples;

use document::model::{Client, Scenario, Worker};
use document::remedies::Remedy;
use document::{Document, LockKey};
use format::advice::Sample;
use kernel::Span;
use locks::LockSample;
use stores::StoreSample;

use self::libraries::{has_keep_alive, patroni_dcs, shedlock_provider};

/// Waits without a limit. `lockAndGetToken` ignores its lease time, and starts the watchdog.
const REDISSON_FIXED_LEASE: &str = "tryLockAndGetToken(-1, {{ttl_ms}}, TimeUnit.MILLISECONDS)";

/// Longest time for which a write's transaction may hold its row locks without a statement.
const IDLE_MAX_MS: u64 = 10_000;

/// Code for a part of a scenario.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Snippet {
    /// Name of the file, such as "redis.sh".
    pub file: &'static str,
    pub text: String,
}

impl Snippet {
    /// Returns a name that tells the code from the other code of its scenario: `Store "data" with a fence`.
    pub fn title(&self) -> &str {
        let first_line = self.text.lines().next().unwrap_or_default();
        let (_comment, line) = first_line.split_once(' ').unwrap_or_default();
        line.split_once(": ").map_or(line, |(title, _details)| title).trim_end_matches(" (psql)")
    }
}

/// A sample with the values of a scenario.
struct FilledSample {
    sample: Sample,
    differences: Vec<String>,
    snippet: Snippet,
}

/// Returns the samples that show how to carry out remedies. Each contains one of them, and contradicts none.
pub fn code_of_remedies(document: &Document, remedies: &[Remedy]) -> Vec<Snippet> {
    let samples_with = |is_applied: &dyn Fn(&Remedy) -> bool| {
        let mut fixed = document.clone();
        for remedy in remedies.iter().filter(|remedy| is_applied(remedy)) {
            if remedy.apply(&mut fixed).is_err() {
                return Vec::new();
            }
        }
        fixed.scenario().map(|scenario| filled_samples(&scenario)).unwrap_or_default()
    };
    let contains = |filled: &FilledSample, remedy: &Remedy| filled.sample.remedies.contains(&remedy.kind);
    let (before, after) = (samples_with(&|_| false), samples_with(&|_| true));
    let with_contained = samples_with(&|remedy| after.iter().any(|filled| contains(filled, remedy)));
    let is_shown = |new: &&FilledSample| {
        let has_changed = before.iter().all(|old| old.snippet != new.snippet);
        // A difference that only the other remedies bring means that the code lacks one of them.
        let lacks_another = with_contained.iter().any(|old| {
            old.sample.file == new.sample.file
                && new.differences.iter().any(|difference| !old.differences.contains(difference))
        });
        has_changed && !lacks_another && remedies.iter().any(|remedy| contains(new, remedy))
    };
    after.iter().filter(is_shown).map(|filled| filled.snippet.clone()).collect()
}

/// Returns the code for the lock service, then for each kind of store. Services that cannot be installed have
/// none.
pub fn code(scenario: &Scenario) -> Vec<Snippet> {
    filled_samples(scenario).into_iter().map(|filled| filled.snippet).collect()
}

fn filled_samples(scenario: &Scenario) -> Vec<FilledSample> {
    let worker = scenario.worker.iter().find(|worker| !worker.locks().is_empty()).or(scenario.worker.first());
    let fill = |sample: Sample, store: &str, differences: Vec<String>| {
        let text = filled(&with_notes(sample, &differences), scenario, worker, store);
        FilledSample { sample, differences, snippet: Snippet { file: sample.file, text } }
    };
    let mut all = Vec::new();
    if let Some(worker) = worker
        && let Some(lock @ LockSample { sample, .. }) = samples::of_lock(&scenario.lock, worker.client)
    {
        all.push(fill(sample, "", differences::of_lock(lock, &Client::of(scenario, worker))));
    }
    for store in &scenario.store {
        if let Some(StoreSample { sample, start }) = samples::of_store(store, scenario)
            && all.iter().all(|known| known.sample.file != sample.file)
        {
            all.push(fill(sample, &store.name, differences::of_store(start, store, scenario)));
        }
    }
    all
}

/// Adds comments below the title of a file.
fn with_notes(sample: Sample, differences: &[String]) -> String {
    let (title, body) = sample.text.split_once('\n').unwrap_or_default();
    let (comment, _) = title.split_once(' ').unwrap_or_default();
    let mut text = format!("{title}\n{comment} {}\n", samples::evidence(sample.trial));
    if !differences.is_empty() {
        text.extend([comment, " Unlike the scenario, it\n"]);
    }
    for difference in differences {
        text.extend([comment, " - ", difference, "\n"]);
    }
    text + "\n" + body
}

/// Replaces the placeholders. Where a product needs whole seconds, a lease is rounded up and an interval down, so
/// that renewals are not later than in the scenario.
fn filled(text: &str, scenario: &Scenario, worker: Option<&Worker>, store: &str) -> String {
    let millis = |span: Span| (span.as_micros().div_ceil(1_000)).to_string();
    let seconds_up = |span: Span| (span.as_micros().div_ceil(1_000_000)).to_string();
    let seconds_down = |span: Span| (span.as_micros() / 1_000_000).max(1).to_string();
    let client = worker.map(|worker| Client::of(scenario, worker));
    let lock = client.as_ref().map_or(&scenario.lock, |client| &client.lock);
    let (ttl, retry) = (lock.ttl().0, lock.client_defaults().retry);
    let (renew, requested) =
        client.as_ref().map_or((Span::ZERO, ttl), |client| (client.every, client.requested));
    let deadline = lock.timer(LockKey::RENEW_DEADLINE).unwrap_or(ttl);
    let retry_timeout = client.as_ref().and_then(Client::retry_timeout).unwrap_or(renew);
    let timeout_ms = request_timeout_ms(ttl, renew);
    let idle_ms = if ttl == Span::ZERO { IDLE_MAX_MS } else { timeout_ms.min(IDLE_MAX_MS) };
    let clock = if lock.expiry().is_by_workers() {
        "// Without usingDbTime(), the workers' clocks decide when the lock expires."
    } else {
        ".usingDbTime()"
    };
    let at_least = worker.and_then(|worker| worker.hold_at_least).map_or(ttl.scaled(1, 2), Span::from);
    let renews = client.as_ref().is_some_and(|client| client.renews);
    let keep_alive = if client.as_ref().is_some_and(has_keep_alive) {
        "        // Renews after half of lockAtMostFor, and stops at its first failure.\n        \
         return new KeepAliveLockProvider(provider, Executors.newScheduledThreadPool(1));"
    } else {
        "        return provider; // nothing renews the lock"
    };
    let checks_owner = worker.is_some_and(|worker| worker.release_checks_owner == Some(true));
    let releases = client.as_ref().is_some_and(|client| client.renew.release_on_give_up == Some(true));
    let name = scenario.locks().first().copied().unwrap_or("job");
    text.replace("{{provider}}", shedlock_provider(lock).trim_end())
        .replace("{{keep_alive}}", keep_alive)
        .replace("{{safe_update}}", &checks_owner.to_string())
        .replace("{{release_on_cancel}}", &releases.to_string())
        .replace("{{acquire}}", if renews { "lockAndGetToken()" } else { REDISSON_FIXED_LEASE })
        .replace("{{monitor_ms}}", &millis(ttl.saturating_sub(renew.scaled(1, 2))))
        .replace("{{lock}}", name)
        .replace("{{lease_name}}", &lease_name(name))
        .replace("{{worker}}", worker.map_or("A", |worker| &worker.name))
        .replace("{{store}}", store)
        .replace("{{clock}}", clock)
        .replace("{{ttl_ms}}", &millis(ttl))
        .replace("{{ttl_s}}", &seconds_up(ttl))
        .replace("{{at_least_ms}}", &millis(at_least))
        .replace("{{patroni_ttl_s}}", &seconds_up(requested))
        .replace("{{dcs}}", patroni_dcs(lock))
        .replace("{{renew_ms}}", &millis(renew))
        .replace("{{renew_s}}", &seconds_down(renew))
        .replace("{{renew_deadline_ms}}", &millis(deadline))
        .replace("{{retry_ms}}", &millis(retry))
        .replace("{{retry_timeout_s}}", &seconds_down(retry_timeout))
        .replace("{{idle_ms}}", &idle_ms.to_string())
        .replace("{{timeout_ms}}", &timeout_ms.to_string())
        .replace("{{timeout_s}}", &format!("{}.{:03}", timeout_ms / 1_000, timeout_ms % 1_000))
        .replace("{{lock_delay_s}}", &seconds_up(lock.delay().0))
}

/// Returns a name that Kubernetes accepts for a Lease: small letters and digits, with hyphens between them.
fn lease_name(lock: &str) -> String {
    let words: Vec<&str> =
        lock.split(|c: char| !c.is_ascii_alphanumeric()).filter(|word| !word.is_empty()).collect();
    if words.is_empty() { "lock".to_owned() } else { words.join("-").to_ascii_lowercase() }
}

/// Returns the time limit of a request: half of the lease that is left when a renewal is due. It is never 0,
/// which means "no limit" to most programs.
fn request_timeout_ms(ttl: Span, renew: Span) -> u64 {
    let left = if renew < ttl { ttl.saturating_sub(renew) } else { ttl };
    (left.as_micros() / 2_000).max(1)
}

#[cfg(test)]
mod tests {
    use document::product::Preset;

    use super::*;

    fn of(story: &str, edits: &[(&str, &str)]) -> Vec<Snippet> {
        let mut document =
            Document::parse(crate::stories::story(story).expect("a story").text).expect("a document");
        edits.iter().for_each(|(path, value)| document.switch(path, value).expect("a valid value"));
        code(&document.scenario().expect("a scenario"))
    }

    #[test]
    fn the_scenario_s_values_are_filled_in() {
        let redis = of("redis", &[("lock.ttl", "2500ms")]);
        assert_eq!(
            redis.iter().map(|snippet| snippet.file).collect::<Vec<_>>(),
            ["redis.sh", "unfenced.sql"]
        );
        assert!(redis[0].text.contains("lock:job") && redis[0].text.contains("PX 2500"), "{}", redis[0].text);
        let kubernetes = of("kubernetes", &[("lock.ttl", "30s")]);
        for setting in ["LeaseDuration:   30000 ", "RenewDeadline:   20000 ", "RetryPeriod:     2000 "] {
            assert!(kubernetes[0].text.contains(setting), "{setting}");
        }
    }

    /// Checks the code for a lock service with one worker.
    #[track_caller]
    fn check(lock: &str, worker: &str, parts: &[&str]) {
        let text = format!(
            "version = 1\ntitle = 'Code'\nduration = '1m'\nlock = {{ {lock} }}\n\
             [[worker]]\nname = 'A'\nprogram = [{{ acquire = 'job' }}]\n{worker}"
        );
        let scenario = Document::parse(&text).expect("a document").scenario().expect("a scenario");
        let text = code(&scenario).remove(0).text;
        assert!(parts.iter().all(|part| text.contains(part)) && !text.contains("{{"), "{text}");
    }

    /// client-go panics unless the lease is longer than RenewDeadline.
    #[test]
    fn a_short_kubernetes_lease_is_not_rounded() {
        let settings = ["LeaseDuration:   2000 ", "RenewDeadline:   1333 ", "RetryPeriod:     200 "];
        check("kind = 'kubernetes', ttl = '2s', retry = '200ms'", "", &settings);
    }

    #[test]
    fn a_lease_gets_a_name_that_kubernetes_accepts() {
        let names = ["Nightly_Job", "job", "_a__1_", "作业"].map(lease_name);
        assert_eq!(names, ["nightly-job", "job", "a-1", "lock"]);
    }

    #[test]
    fn a_renewal_ends_before_the_lease() {
        check("kind = 'redis', ttl = '900ms'", "", &["every 300 ms", "timeout 0.300 "]);
        check("kind = 'redis', ttl = '4s'", "renew.every = '3s'", &["timeout 0.500 "]);
        let hazelcast = "kind = 'hazelcast', ttl = '2s', session_heartbeat = '1500ms'";
        check(hazelcast, "", &["TimeToLiveSeconds(2)", "IntervalSeconds(1)"]);
    }

    #[test]
    fn patroni_has_the_scenario_s_retry_timeout() {
        let worker = "client = 'patroni'\nrenew = { every = '10s', give_up = { after = '15s' } }";
        check("kind = 'etcd', ttl = '20s'", worker, &["ttl: 20 ", "loop_wait: 10\n", "retry_timeout: 5 "]);
    }

    #[test]
    fn shedlock_has_the_provider_of_the_lock_service() {
        for (kind, provider) in [
            ("postgres-row", "CREATE TABLE shedlock"),
            ("redis", "new RedisLockProvider"),
            ("dynamodb-item", "new DynamoDBLockProvider"),
        ] {
            let lock = format!("kind = '{kind}', ttl = '60s'");
            check(&lock, "client = 'shedlock'", &[provider, "lockAtLeastFor = \"30000ms\""]);
        }
    }

    /// The model stops a leader at its renew deadline. client-go does so only without this setting.
    #[test]
    fn a_kubernetes_leader_does_not_wait_for_a_release() {
        let text = of("kubernetes", &[]).remove(0).text;
        let settings = text.lines().filter_map(|line| line.trim().strip_prefix("ReleaseOnCancel:"));
        assert_eq!(settings.collect::<Vec<_>>(), [" false,"]);
    }

    #[test]
    fn each_sample_of_a_preset_exists() {
        for library in Preset::ALL.into_iter().filter(|library| !library.sample().is_empty()) {
            let lock = format!("kind = '{}', ttl = '60s'", library.services()[0]);
            check(&lock, &format!("client = '{}'", library.name()), &[]);
        }
    }

    #[test]
    fn no_placeholder_remains() {
        let snippets = crate::stories().iter().flat_map(|story| of(story.name, &[]));
        let mut files: Vec<&str> = snippets
            .map(|snippet| {
                assert!(!snippet.text.contains("{{"), "{}: {}", snippet.file, snippet.text);
                snippet.file
            })
            .collect();
        files.sort_unstable();
        files.dedup();
        assert!(files.len() > 12, "{files:?}");
    }
}

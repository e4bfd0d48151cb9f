//! Loads and runs the files of each release. `tests/released/README.md` describes them.

use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::path::{Path, PathBuf};

use document::Document;
use document::model::Scenario;
use scenario::check::{Case, cases};
use scenario::link::Link;
use scenario::{Run, report, simulate};
use serde_json::{Value, json};
use sha2::{Digest as _, Sha256};

use crate::common::root;
use crate::folders::entries;

fn releases() -> [PathBuf; 11] {
    [
        "b2d82aa", "f2a0024", "a67416d", "0bcccf22", "f6b1ee8b", "7034d8b4", "f4262545", "0562c3a0",
        "3a7c049d", "331be150", "e8a04ff7",
    ]
    .map(|commit| root().join("tests/released").join(commit))
}

fn read(release: &Path, file: &str) -> String {
    fs::read_to_string(release.join(file)).unwrap_or_else(|error| panic!("{file}: {error}"))
}

fn count_files(folder: &Path) -> usize {
    entries(folder).unwrap().iter().map(|path| if path.is_dir() { count_files(path) } else { 1 }).sum()
}

#[test]
fn no_file_is_edited() {
    for release in releases() {
        let sums = read(&release, "SHA256SUMS");
        for (sum, file) in sums.lines().map(|line| line.split_once("  ").unwrap()) {
            let found = hex::encode(Sha256::digest(read(&release, file)));
            assert_eq!(found, sum, "restore {file}, and list a corrected result in corrected.txt");
        }
        assert_eq!(
            count_files(&release),
            sums.lines().count() + 2,
            "only SHA256SUMS and corrected.txt have no checksum"
        );
    }
}

/// Returns the result for a key. Computes it only if no equal key is known.
fn once<K: PartialEq, V>(known: &mut Vec<(K, V)>, key: K, compute: impl FnOnce(&K) -> V) -> &V {
    let place = known.iter().position(|(other, _)| *other == key).unwrap_or(known.len());
    if place == known.len() {
        let result = compute(&key);
        known.push((key, result));
    }
    &known[place].1
}

fn verdict(scenario: &Scenario) -> Value {
    let run = simulate(scenario);
    let mut verdict = report::json(&run, &[], false)["verdict"].take();
    // Stored expectations can ask for this number.
    verdict["orphans"] = run.orphans().into();
    verdict
}

/// Returns the numbers of a release's verdict that are different now.
fn changed_numbers(verdict: &Value, released: &str, names: &BTreeSet<&str>) -> Vec<String> {
    let released: BTreeMap<_, _> = released.split(' ').filter_map(|number| number.split_once('=')).collect();
    let changed = names.iter().filter_map(|name| {
        let now = verdict[name].to_string();
        (now != *released.get(name).unwrap_or(&"0")).then(|| format!("{name}={now}"))
    });
    changed.collect()
}

/// Returns the name, the link and the released numbers of each link and each picture.
fn links(release: &Path) -> Vec<(String, String, String)> {
    let mut links = Vec::new();
    for (index, line) in read(release, "links.txt").lines().enumerate() {
        let (fragment, numbers) = line.split_once('\t').unwrap();
        links.push((format!("links.txt:{}", index + 1), fragment.to_owned(), numbers.to_owned()));
    }
    let pictures = release.join("pictures");
    if pictures.exists() {
        for line in read(release, "pictures.txt").lines() {
            let (file, numbers) = line.split_once('\t').unwrap();
            let fragment = timeline::svg::link_in(&read(&pictures, file)).expect(file);
            links.push((file.to_owned(), fragment, numbers.to_owned()));
        }
    }
    links
}

/// Returns the expectations that fail for another reason than the wording of an event.
fn failures(mut case: Case) -> Vec<String> {
    let questions = case.scenario.step.iter_mut().filter_map(|step| step.ask.as_mut());
    let expectations = questions.flat_map(|ask| &mut ask.expect).chain(&mut case.scenario.expect);
    for event in expectations.filter_map(|expect| expect.event.as_mut()) {
        if event.contains.take().is_some() {
            event.times = None;
        }
    }
    let failed = explore::check_expectations(&case).into_iter().filter(|outcome| !outcome.ok);
    failed.map(|outcome| format!("fails: {}", outcome.what)).collect()
}

#[test]
fn documents_links_and_pictures_have_their_released_or_corrected_results() {
    let (mut verdicts, mut failed, mut outdated) = (Vec::new(), Vec::new(), Vec::new());
    for release in releases() {
        let names = read(&release, "numbers.txt");
        let names = names.lines().collect();
        let mut found = BTreeSet::new();
        let mut add = |name: &str, changes: Vec<String>| {
            found.extend(changes.iter().map(|change| format!("{name}\t{change}")))
        };
        let mut files = Vec::new();
        for (name, numbers) in
            read(&release, "results.txt").lines().map(|line| line.split_once('\t').unwrap())
        {
            let (file, variant) =
                name.split_once('/').map_or((name, None), |(file, variant)| (file, Some(variant)));
            let of_file = once(&mut files, file.to_owned(), |file| {
                cases(&Document::parse(&read(&release.join("documents"), file)).expect(name)).expect(name)
            });
            let case = of_file.iter().find(|case| case.variant.as_deref() == variant).expect(name);
            let now = once(&mut verdicts, case.scenario.clone(), verdict);
            add(name, changed_numbers(now, numbers, &names));
            let key = (case.document.clone(), case.variant.clone());
            add(name, once(&mut failed, key, |_| failures(case.clone())).clone());
        }
        for (name, fragment, numbers) in links(&release) {
            let document = Link::parse(&fragment).and_then(|link| link.document()).expect(&name);
            let now = once(&mut verdicts, document.scenario().expect(&name), verdict);
            add(&name, changed_numbers(now, &numbers, &names));
        }
        let corrected = read(&release, "corrected.txt");
        let listed = corrected.lines().filter(|line| !line.is_empty() && !line.starts_with('#'));
        let listed: BTreeSet<String> = listed.map(str::to_owned).collect();
        let added = found.difference(&listed).map(|line| format!("+ {line}"));
        let differences: Vec<_> =
            added.chain(listed.difference(&found).map(|line| format!("- {line}"))).collect();
        if !differences.is_empty() {
            outdated.push(format!(
                "results differ from corrected.txt in {}:\n{}",
                release.display(),
                differences.join("\n")
            ));
        }
    }
    assert!(outdated.is_empty(), "{}", outdated.join("\n"));
}

#[test]
fn assumptions_focus_and_comparison_are_kept() {
    let release = root().join("tests/released/0bcccf22");
    let scenario =
        |file| Document::parse(&read(&release.join("documents"), file)).unwrap().scenario().unwrap();
    assert!(scenario("imported.toml").assumed.iter().any(|assumed| assumed.key == "lock.ttl"));

    let focus = simulate(&scenario("focus.toml")).focus;
    assert_eq!([focus.from, focus.to].map(|at| at.as_micros()), [8_000_000, 14_000_000]);

    let mut links = links(&release).into_iter().map(|(_, fragment, _)| Link::parse(&fragment).unwrap());
    let link = links.find(|link| link.comparison.is_some()).unwrap();
    let other = link.comparison.as_ref().unwrap().other(&link.document().unwrap()).unwrap();
    assert_eq!(simulate(&other.scenario().unwrap()).verdict.duplicates, 5_000);
}

#[test]
fn a_followed_process_is_kept() {
    for file in ["follow.toml", "follow.json"] {
        let text = read(&root().join("tests/released/f4262545/documents"), file);
        let run = simulate(&Document::parse(&text).unwrap().scenario().unwrap()).explained();
        assert_eq!(run.scenario.focus.as_ref().unwrap().follow, ["n1"], "{file}");
        assert!(run.focus.steps.iter().any(|step| run.name(step.process) == "n1"), "{file}");
    }
}

#[test]
fn an_event_that_an_import_lacks_is_kept() {
    let text = read(&root().join("tests/released/f6b1ee8b"), "documents/imported.toml");
    let warning = Document::parse(&text).unwrap().scenario().unwrap().warning_of_import().unwrap();
    assert!(warning.contains("09:41:05"), "{warning}");
}

#[test]
fn an_upgrade_keeps_the_meaning_and_the_lines_of_each_document() {
    for release in releases() {
        for path in entries(release.join("documents")).unwrap() {
            let text = fs::read_to_string(&path).unwrap();
            let written = Document::parse(&text).unwrap();
            let upgraded = Document::parse(&written.upgraded_text()).unwrap();
            assert_eq!(upgraded, written, "{path:?}");
            assert_eq!(upgraded.upgraded_text(), upgraded.text(), "{path:?}");
            assert_eq!(upgraded.text().lines().count(), text.lines().count(), "{path:?}");
            assert_eq!(upgraded.text() != text, release.ends_with("b2d82aa"), "{path:?}");
        }
    }
}

#[test]
fn the_documents_that_a_browser_saved_run() {
    for release in releases() {
        let saved: BTreeMap<String, String> =
            serde_json::from_str(&read(&release, "local-storage.json")).unwrap();
        let list = saved.iter().filter(|(key, _)| key.starts_with("fencepost-scenario."));
        let mut entries: Vec<Value> = list.map(|(_, json)| serde_json::from_str(json).unwrap()).collect();
        if entries.is_empty() {
            entries.push(json!({ "text": saved["fencepost-document"], "story": saved["fencepost-story"] }));
        }
        for entry in entries {
            let [text, story] = ["text", "story"].map(|field| entry[field].as_str().unwrap());
            let scenario = Document::parse(text).unwrap().scenario().unwrap();
            assert!(!simulate(&scenario).facts.leases.is_empty(), "{release:?}: {}", scenario.title);
            assert!(story.is_empty() || scenario::story(story).is_some(), "{release:?}: {story}");
        }
    }
}

#[test]
fn each_recording_shows_its_stale_write() {
    let mut texts = BTreeSet::new();
    for release in &releases()[1..] {
        let text = read(release, "recording.toml");
        if texts.insert(text.clone()) {
            let scenario = Document::parse(&text).unwrap().scenario().unwrap();
            let run = Run::recorded(&scenario, scenario.recording.as_ref().unwrap()).unwrap();
            assert_eq!((run.verdict.stale_accepted, run.verdict.duplicates), (1, 5_000), "{release:?}");
        }
    }
}

//! The page "Write a scenario" shows what its files contain, and the scenarios to copy do what their page says.

use std::fs;
use std::path::Path;

use document::Document;

fn read(name: &str) -> String {
    fs::read_to_string(Path::new(env!("CARGO_MANIFEST_DIR")).join("../docs/tasks").join(name)).unwrap()
}

#[test]
fn each_step_shows_the_lines_that_its_file_adds() {
    let (page, mut before) = (read("write-scenario.md"), String::new());
    for step in 1..=6 {
        let (section, file) = (page.split("\n## ").nth(step).unwrap(), read(&format!("first-{step}.toml")));
        let mut blocks = section.split("```").filter_map(|block| block.strip_prefix("toml\n"));
        assert!(blocks.all(|block| file.contains(block)), "step {step}");
        assert!(file.lines().all(|line| before.contains(line) || section.contains(line)), "step {step}");
        before = file;
    }
}

#[test]
fn each_line_of_the_last_sections_can_be_pasted() {
    let (page, first) = (read("write-scenario.md"), read("first-1.toml"));
    let rest = page.split_once("\n## Other locks and stores").unwrap().1;
    let rest = rest.split_once("\n## Other jobs").unwrap().0;
    let cells = rest.lines().filter_map(|row| Some(row.strip_suffix("` |")?.split_once(" | `")?.1));
    let blocks = rest.split("```").filter_map(|block| block.strip_prefix("toml\n"));
    let parts: Vec<&str> = cells.chain(blocks.flat_map(|block| block.split("\n\n"))).collect();
    assert_eq!(parts.len(), 19);
    for part in parts {
        let key = part.split(' ').next().unwrap();
        let text = match first.lines().find(|line| line.starts_with(key)) {
            Some(old) => first.replace(old, part),
            None => format!("{first}\n{part}"),
        };
        let scenario = Document::parse(&text).and_then(|document| document.scenario());
        let run = scenario::simulate(&scenario.unwrap_or_else(|problems| panic!("{part}: {problems}")));
        assert!(run.facts.writes.iter().any(|write| write.accepted), "{part}");
    }
}

fn run(text: &str) -> scenario::Run {
    scenario::simulate(&Document::parse(text).and_then(|document| document.scenario()).unwrap())
}

#[test]
fn each_row_of_other_jobs_does_what_it_says() {
    let (page, first) = (read("write-scenario.md"), read("first-1.toml"));
    let shown = |text: &'static str| {
        assert!(page.contains(&format!("`{text}`")), "{text}");
        text
    };
    let accepted = |text: &str| run(text).facts.writes.iter().filter(|write| write.accepted).count();
    let (work, renew) = (r#"{ work = "2s" }, { write = "db" }"#, r#"renew = "3s""#);

    let items = shown(r#"{ items = 3, steps = [{ work = "2s" }, { write = "db" }] }"#);
    assert_eq!((accepted(&first), accepted(&first.replace(work, items))), (2, 3));

    let (take, finish) = (shown(r#"{ take = "jobs", every = "1s" }"#), shown(r#"{ finish = "jobs" }"#));
    let blind = first.replace(r#"{ read = "db" }, "#, "");
    let table = blind.replace(work, &format!("{take}, {work}, {finish}"));
    let table = table.replace("store = [", r#"store = [{ name = "jobs", kind = "unfenced" }, "#);
    assert_eq!((run(&blind).verdict.duplicates, run(&table).verdict.duplicates), (1, 0));

    let schedule = format!("{}\n{}", shown(r#"every = "1m""#), shown(r#"wait = "skip""#));
    let cron = blind.replace(renew, &schedule).replace(r#"start = "1s""#, "");
    let behind = format!("{}\n{cron}", shown(r#"host = [{ name = "B", wall_offset = "-5s" }]"#));
    assert_eq!((run(&cron).verdict.duplicates, run(&behind).verdict.duplicates), (0, 1));

    let long = first.replace(r#"work = "2s""#, r#"work = "12s""#);
    let unrenewed = long.replace(renew, shown(r#"renew = { automatic = false, give_up = "never" }"#));
    assert_eq!(run(&long).verdict.stale_accepted, 0);
    assert!(run(&unrenewed).verdict.stale_accepted > 0);
}

#[test]
fn workers_without_a_client_stop_in_time_except_on_zookeeper() {
    let (page, first) = (read("write-scenario.md"), read("first-1.toml"));
    let own_lock = first.lines().find(|line| line.starts_with("lock")).unwrap();
    let locks =
        page.lines().filter_map(|row| row.strip_suffix("` |")?.split_once(" | `").map(|(_, line)| line));
    let cut =
        r#"fault = [{ id = "cut", kind = "partition", from = "A", to = "lock", at = "1s", for = "100s" }]"#;
    for lock in locks.filter(|line| line.starts_with("lock")).chain([own_lock]) {
        let text =
            format!("{cut}\n{first}").replace(own_lock, lock).replace(r#"work = "2s""#, r#"work = "80s""#);
        let verdict = run(&text.replace(r#"duration = "30s""#, r#"duration = "90s""#)).verdict;
        assert_eq!(verdict.concurrent_work > kernel::Span::ZERO, lock.contains("zookeeper"), "{lock}");
    }
}

#[test]
fn each_scenario_to_copy_and_its_repair_meet_their_expectations() {
    let page = read("../start/examples.md");
    let blocks: Vec<&str> = page.split("```").filter_map(|block| block.strip_prefix("toml\n")).collect();
    assert_eq!(blocks.len(), 4);
    for block in blocks {
        let original = Document::parse(block).unwrap();
        for document in [original.with_variant("fixed").unwrap(), original] {
            let run = scenario::simulate(&document.scenario().unwrap());
            let outcomes = scenario::expect::check_expectations(&run);
            assert!(
                !outcomes.is_empty() && outcomes.iter().all(|outcome| outcome.ok),
                "{outcomes:?}\n{block}"
            );
        }
    }
}

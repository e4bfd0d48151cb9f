//! The page "Write a scenario" shows what its files contain.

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
    let cells = rest.lines().filter_map(|row| Some(row.strip_suffix("` |")?.split_once(" | `")?.1));
    let blocks = rest.split("```").filter_map(|block| block.strip_prefix("toml\n"));
    let parts: Vec<&str> = cells.chain(blocks.flat_map(|block| block.split("\n\n"))).collect();
    assert_eq!(parts.len(), 20);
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

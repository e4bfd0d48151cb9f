//! The page "Write a scenario" shows what its files contain.

use std::fs;
use std::path::Path;

#[test]
fn each_step_shows_the_lines_that_its_file_adds() {
    let tasks = Path::new(env!("CARGO_MANIFEST_DIR")).join("../docs/tasks");
    let read = |name: &str| fs::read_to_string(tasks.join(name)).unwrap();
    let (page, mut before) = (read("write-scenario.md"), String::new());
    for step in 1..=6 {
        let (section, file) = (page.split("\n## ").nth(step).unwrap(), read(&format!("first-{step}.toml")));
        let mut blocks = section.split("```").filter_map(|block| block.strip_prefix("toml\n"));
        assert!(blocks.all(|block| file.contains(block)), "step {step}");
        assert!(file.lines().all(|line| before.contains(line) || section.contains(line)), "step {step}");
        before = file;
    }
}

//! Checks the documentation. Each lock service has a page that starts with a table of the same
//! rows. The table in docs/models/locks/README.md is generated from these, and the diagram in docs/formats/exports.md
//! and the pictures of the tasks from their scenarios. `UPDATE=1 cargo test -p fencepost-tests --test all docs::`
//! rewrites them.

use std::fs;
use std::path::PathBuf;

use document::Document;
use document::lint::{Level, Rule};
use document::model::KINDS;
use fencepost_tests::golden::check_generated;

const ROWS: [&str; 6] = ["decided by", "clock", "token", "lost on failover", "waiting", "defaults"];
const BEGIN: &str =
    "<!-- locks: made from docs/models/locks by `UPDATE=1 cargo test -p fencepost-tests --test all docs::` -->";
const END: &str = "<!-- end of locks -->";

fn root() -> PathBuf {
    PathBuf::from(env!("CARGO_MANIFEST_DIR")).join("..")
}

fn page(kind: &str) -> String {
    let path = root().join("docs/models/locks").join(format!("{kind}.md"));
    fs::read_to_string(&path)
        .unwrap_or_else(|error| panic!("no page for {kind}: {}: {error}", path.display()))
}

/// Returns the cells of a page's table in the order of [`ROWS`]. Panics if the page does not start
/// with the table.
fn cells(kind: &str) -> Vec<String> {
    let text = page(kind);
    let lines: Vec<&str> = text.lines().collect();
    let heading = lines.first().copied().unwrap_or_default();
    assert!(
        heading.starts_with("# ") && heading.ends_with(&format!("`lock.kind = \"{kind}\"`")),
        "docs/models/locks/{kind}.md: its heading is {heading:?}"
    );
    assert_eq!(lines.get(1..4), Some(["", "| | |", "|---|---|"].as_slice()), "docs/models/locks/{kind}.md");
    let table: Vec<&str> = lines[4..].iter().take_while(|line| line.starts_with('|')).copied().collect();
    assert_eq!(table.len(), ROWS.len(), "docs/models/locks/{kind}.md: the rows of its table");
    let cell = |(line, row): (&&str, &str)| {
        let of_row = line.strip_prefix(&format!("| {row} | ")).and_then(|rest| rest.strip_suffix(" |"));
        let cell = of_row.unwrap_or_else(|| panic!("docs/models/locks/{kind}.md: a row {row:?}, not {line:?}"));
        assert!(!cell.is_empty() && !cell.contains('|'), "docs/models/locks/{kind}.md: {line:?}");
        cell.to_owned()
    };
    table.iter().zip(ROWS).map(cell).collect()
}

fn table() -> String {
    let mut table = format!("| kind | {} |\n|---|{}\n", ROWS.join(" | "), "---|".repeat(ROWS.len()));
    for kind in KINDS {
        let name = kind.name;
        table.push_str(&format!("| [{name}]({name}.md) | {} |\n", cells(name).join(" | ")));
    }
    table
}

#[test]
fn the_table_of_lock_services_is_that_of_the_pages() {
    check_generated("docs/models/locks/README.md", [BEGIN, END], &table());
}

/// The page about exports shows the output of `fencepost run --format mermaid`.
#[test]
fn the_diagram_in_the_docs_is_the_story_s() {
    let diagram = scenario::report::mermaid(&fencepost_tests::played("kleppmann-gc-pause", None, &[]));
    let marks = [
        "<!-- mermaid: made by `UPDATE=1 cargo test -p fencepost-tests --test all docs::` -->",
        "<!-- end of mermaid -->",
    ];
    check_generated("docs/formats/exports.md", marks, &format!("```mermaid\n{diagram}```\n"));
}

#[test]
fn every_page_is_of_a_kind() {
    for entry in fs::read_dir(root().join("docs/models/locks")).expect("read docs/models/locks") {
        let name =
            entry.expect("read the folder").file_name().into_string().expect("the name is valid UTF-8");
        let kind = name.strip_suffix(".md").unwrap_or(&name);
        let is_known = kind == "README" || KINDS.iter().any(|known| known.name == kind);
        assert!(is_known, "docs/models/locks/{name}: no such lock service");
    }
}

#[test]
fn every_page_has_the_same_sections() {
    for kind in KINDS {
        let text = page(kind.name);
        for section in [
            "How it works",
            "Clock",
            "Fencing token",
            "Failover",
            "Client library",
            "Not modelled",
            "Scenarios",
            "Sources",
        ] {
            let heading = format!("\n## {section}\n\n");
            assert!(text.contains(&heading), "docs/models/locks/{}.md has no section {section:?}", kind.name);
        }
    }
}

/// Pages must name only existing scenarios and variants.
#[test]
fn every_story_that_a_page_names_is_there() {
    let cases = fencepost_tests::cases();
    for kind in KINDS {
        let text = page(kind.name);
        let (_, stories) = text.split_once("\n## Scenarios\n\n").expect("a page names its scenarios");
        let stories = stories.split("\n\n").next().unwrap_or_default();
        let names: Vec<&str> = stories.split('`').skip(1).step_by(2).collect();
        assert!(!names.is_empty(), "docs/models/locks/{}.md names no scenario", kind.name);
        for name in names {
            let is_known =
                cases.iter().any(|case| case.story == name || case.variant.as_deref() == Some(name));
            assert!(is_known, "docs/models/locks/{}.md: unknown scenario or variant `{name}`", kind.name);
        }
    }
}

/// The pages about the format and the model must link to the page of each lock service.
#[test]
fn the_pages_are_linked() {
    for file in ["docs/formats/scenario.md", "docs/models/README.md"] {
        let text = fs::read_to_string(root().join(file)).expect("read the page");
        for kind in KINDS {
            let link = format!("(locks/{}.md)", kind.name);
            assert!(text.contains(&link), "{file} does not link to {link}");
        }
    }
}

/// Returns all files in a folder and its subfolders whose names end with `end`.
fn files(folder: &str, end: &str) -> Vec<PathBuf> {
    let mut found = Vec::new();
    let mut folders = vec![root().join(folder)];
    while let Some(folder) = folders.pop() {
        for entry in fs::read_dir(&folder).unwrap_or_else(|error| panic!("{}: {error}", folder.display())) {
            let path = entry.expect("read the folder").path();
            if path.is_dir() {
                folders.push(path);
            } else if path.to_string_lossy().ends_with(end) {
                found.push(path);
            }
        }
    }
    found.sort();
    found
}

/// Figures in the book and in the examples must show valid documents.
#[test]
fn every_figure_opens() {
    let mut figures = 0;
    for path in files("docs", ".md").into_iter().chain(files("npm/examples", ".md")) {
        let text = fs::read_to_string(&path).expect("read the page");
        let blocks = |begin, end| text.split(begin).skip(1).filter_map(move |rest| rest.split(end).next());
        for block in blocks("```fencepost\n", "```").chain(blocks("<!-- fencepost\n", "-->")) {
            let mut parsed = figure::Block::parse(block);
            if let Some(file) = parsed.option("file") {
                parsed.source = fs::read_to_string(path.with_file_name(file)).expect("read the scenario");
            }
            let opened = parsed.link().and_then(|link| link.document());
            let played = opened.and_then(|document| document.scenario().map_err(|why| why.to_string()));
            assert!(played.is_ok(), "{}: {block}\n{}", path.display(), played.err().unwrap_or_default());
            figures += 1;
        }
    }
    assert!(figures > KINDS.len(), "only {figures} figures, less than one per lock service");
}

/// GitHub shows a code block as code, so only examples of the syntax may be one.
#[test]
fn each_figure_of_the_reference_has_a_current_picture() {
    let mut pictures = Vec::new();
    for page in files("docs", ".md") {
        let text = fs::read_to_string(&page).expect("read the page");
        assert!(!text.contains("\n\n```fencepost\n"), "{} has a figure without a picture", page.display());
        if text.contains("images/reference/") {
            let (figures, _) = crate::manual::essay::figures_of(&page, "reference");
            crate::manual::essay::check_pictures(&figures, "reference");
            pictures
                .extend(figures.keys().map(|name| root().join(format!("docs/images/reference/{name}.svg"))));
        }
    }
    pictures.sort();
    pictures.dedup();
    assert_eq!(pictures, files("docs/images/reference", ".svg"));
}

/// Compares the order, too: errors first, then as in the code.
#[test]
fn every_rule_has_a_section() {
    let page = fs::read_to_string(root().join("docs/commands/lint.md")).expect("the page exists");
    let (errors, warnings) = page.split_once("\n## Warnings\n").expect("errors, then warnings");
    for (level, part) in [(Level::Error, errors), (Level::Warning, warnings)] {
        let sections: Vec<&str> = part.lines().filter_map(|line| line.strip_prefix("### ")).collect();
        let rules = Rule::ALL.iter().filter(|rule| rule.level() == level).map(|rule| rule.name());
        assert_eq!(sections, rules.collect::<Vec<_>>());
    }
}

#[test]
fn the_tables_of_client_libraries_are_those_of_their_files() {
    use crate::manual::product_tables::{behavior, evidence, presets, settings};
    for (name, table) in
        [("presets", presets()), ("behavior", behavior()), ("evidence", evidence()), ("settings", settings())]
    {
        let begin = format!(
            "<!-- {name}: made from crates/document/products by `UPDATE=1 cargo test -p fencepost-tests --test all docs::` -->"
        );
        // The three tables are in one file, so one test rewrites them.
        check_generated("docs/models/clients.md", [&begin, &format!("<!-- end of {name} -->")], &table);
    }
}

#[test]
fn the_book_has_every_page() {
    let contents = fs::read_to_string(root().join("docs/SUMMARY.md")).expect("read the table of contents");
    for path in files("docs", ".md") {
        let path = path.strip_prefix(root().join("docs")).expect("a path in docs");
        let link = format!("({})", path.display()).replace('\\', "/");
        assert!(path.ends_with("SUMMARY.md") || contents.contains(&link), "docs/SUMMARY.md lacks {link}");
    }
}

/// Returns the pages below a title of the table of contents.
fn pages_of(part: &str) -> Vec<PathBuf> {
    let contents = fs::read_to_string(root().join("docs/SUMMARY.md")).expect("read the table of contents");
    let list =
        contents.split("\n# ").find_map(|section| section.strip_prefix(part)).expect("a part of the book");
    let files = list.lines().filter_map(|line| line.split_once("](")?.1.strip_suffix(')'));
    files.map(|file| root().join("docs").join(file)).collect()
}

/// Counts as `wc -w` does, so commands and their output are included.
#[test]
fn the_manual_before_the_reference_has_less_than_8000_words() {
    let pages = ["Start", "Tasks", "Concepts"].into_iter().flat_map(pages_of);
    let words: usize =
        pages.map(|page| fs::read_to_string(page).expect("read the page").split_whitespace().count()).sum();
    assert!((1..8000).contains(&words), "start, tasks and concepts have {words} words");
}

/// The tests of the command line compare the output of the commands (`transcripts`).
#[test]
fn each_task_has_a_command_a_current_picture_and_a_next_step() {
    let mut pages = pages_of("Tasks");
    pages.sort();
    assert_eq!(pages, files("docs/tasks", ".md"));
    for page in pages {
        let (figures, text) = crate::manual::essay::figures_of(&page, "tasks");
        let has_all = text.contains("\n$ fencepost ") && !figures.is_empty() && text.contains("\n## Next\n");
        assert!(has_all, "{}", page.display());
        crate::manual::essay::check_pictures(&figures, "tasks");
    }
}

/// The scenario that a new user copies first.
#[test]
fn the_scenario_of_the_tour_meets_its_expectations() {
    let page = fs::read_to_string(root().join("docs/start/tour.md")).expect("read the page");
    let text = page.split("```").find_map(|block| block.strip_prefix("toml")).expect("a document");
    let scenario = Document::parse(text).expect("a document").scenario().expect("a valid scenario");
    let outcomes = scenario::expect::check_expectations(&scenario::simulate(&scenario));
    assert!(!outcomes.is_empty() && outcomes.iter().all(|outcome| outcome.ok), "{outcomes:?}");
}

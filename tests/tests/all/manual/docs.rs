//! Checks the documentation. The keys of each lock service are generated from the schema, the tables of client
//! libraries from their files, and the table of stories, the diagram and the pictures from their scenarios.
//! `UPDATE=1 cargo test --test all docs::` rewrites them.

use std::fs;
use std::path::PathBuf;

use document::Document;
use document::lint::{Level, Rule};
use document::model::KINDS;
use fencepost_tests::folders;
use fencepost_tests::golden::check_generated;

/// Kinds that have a section of docs/models/locks/README.md in place of a page, with its anchor.
const IN_THE_INDEX: [(&str, &str); 2] = [("lab", "#lock-in-one-process"), ("none", "#no-lock-service")];

fn root() -> PathBuf {
    PathBuf::from(env!("CARGO_MANIFEST_DIR")).join("..")
}

fn lock_page(name: &str) -> String {
    let path = root().join("docs/models/locks").join(format!("{name}.md"));
    fs::read_to_string(&path).unwrap_or_else(|error| panic!("{}: {error}", path.display()))
}

fn kinds_with_a_page() -> impl Iterator<Item = &'static str> {
    KINDS.iter().map(|kind| kind.name).filter(|name| IN_THE_INDEX.iter().all(|(kind, _)| kind != name))
}

#[test]
fn the_keys_of_each_lock_service_are_those_of_the_schema() {
    let schema = document::schema();
    let marks = ["<!-- keys: made by `UPDATE=1 cargo test --test all docs::` -->", "<!-- end of keys -->"];
    // `none` has no keys.
    for (kind, page) in kinds_with_a_page().map(|kind| (kind, kind)).chain([("lab", "README")]) {
        let table = crate::manual::lock_keys::table(&schema, kind);
        check_generated(&format!("docs/models/locks/{page}.md"), marks, &table);
    }
}

#[test]
fn the_diagram_of_the_first_story_is_the_golden_one() {
    let diagram = scenario::report::mermaid(&fencepost_tests::played("kleppmann-gc-pause", None, &[]));
    fencepost_tests::golden::check_file(&root().join("docs/formats/diagram.mmd"), &diagram).unwrap();
}

/// The problems that the stories show, each with the names of its stories.
const PROBLEMS: [(&str, &str); 9] = [
    (
        "A holder is paused past its lease",
        "double-charge kleppmann-gc-pause billing redis zookeeper consul chubby playground",
    ),
    ("A job runs twice", "message-processed-twice skip-locked external-api none sweeper-storm"),
    ("A clock is wrong", "early-expiry clock-skew hazelcast redlock dynamodb-item id-generator"),
    (
        "A token is issued twice",
        "lost-token failover redis-failover operator restored-backup postgres-row lab global-table raft-log",
    ),
    ("There are two leaders", "two-leaders raft minority stale-read controller-epoch handover"),
    (
        "A lock is lost or stuck",
        "leader-election-lost kubernetes lock-never-released sidecar dynamodb-lock-client herd",
    ),
    ("A worker only seems to have the lock", "etcd-line postgres-advisory"),
    ("A fence has gaps", "fence-options sql dynamodb kafka journal felix"),
    (
        "The store has no fence",
        "versioned-row s3-manifest stream session-checked lease-row advisory-connection row-lock",
    ),
];

#[test]
fn the_list_of_stories_has_each_once_with_its_title_and_link() {
    let (mut list, mut listed) = (String::new(), Vec::new());
    for (problem, names) in PROBLEMS {
        list += &format!("\n## {problem}\n\n");
        for name in names.split(' ') {
            let title = Document::parse(scenario::story(name).unwrap().text).unwrap().get("title").unwrap();
            list += &format!("- [`{name}`](../../#v=1&story={name}): {title}\n");
            listed.push(name);
        }
    }
    let mut all: Vec<&str> = scenario::stories().iter().map(|story| story.name).collect();
    all.sort_unstable();
    listed.sort_unstable();
    assert_eq!(listed, all, "add a new story to PROBLEMS");
    let marks =
        ["<!-- stories: made by `UPDATE=1 cargo test --test all docs::` -->", "<!-- end of stories -->"];
    check_generated("docs/page/stories.md", marks, &format!("{list}\n"));
}

#[test]
fn the_readme_is_short_and_has_the_scenario_of_its_picture() {
    let readme = fs::read_to_string(root().join("README.md")).unwrap();
    assert!(readme.contains(include_str!("../../../scenarios/late-write.toml")));
    assert!(readme.lines().count() <= 130);
}

#[test]
fn the_best_known_incident_needs_its_pause() {
    let mut document = Document::parse(include_str!("../../../cases/kleppmann-gc-pause.toml")).unwrap();
    for has_pause in [true, false] {
        document.set("fault.gc.enabled", &has_pause.to_string()).unwrap();
        assert_eq!(
            scenario::Trial::new(&document.scenario().unwrap()).settle().assessment.is_unsafe,
            has_pause
        );
    }
}

#[test]
fn every_page_is_of_a_kind() {
    for path in folders::entries(root().join("docs/models/locks")).expect("read docs/models/locks") {
        let name = path.file_name().expect("a name").display().to_string();
        let kind = name.strip_suffix(".md").unwrap_or(&name);
        let is_known = kind == "README" || kinds_with_a_page().any(|known| known == kind);
        assert!(is_known, "docs/models/locks/{name}: no such lock service");
    }
}

#[test]
fn every_page_names_its_kind_stories_omissions_and_sources() {
    for kind in kinds_with_a_page() {
        let (text, file) = (lock_page(kind), format!("docs/models/locks/{kind}.md"));
        let heading = text.lines().next().unwrap_or_default();
        assert!(
            heading.ends_with(&format!("`lock.kind = \"{kind}\"`")),
            "{file}: its heading is {heading:?}"
        );
        assert!(!stories_in(&text).is_empty(), "{file} names no story");
        assert!(text.contains("\n## Not modelled\n"), "{file} does not say what the model leaves out");
        // A handover is a pattern, not a product.
        assert!(kind == "handover" || text.contains("\n## Sources\n"), "{file} names no sources");
    }
}

/// Returns the names in the paragraphs that list stories.
fn stories_in(page: &str) -> Vec<&str> {
    let lists =
        page.split("\n\n").filter(|text| text.starts_with("Story: ") || text.starts_with("Stories: "));
    lists.flat_map(|list| list.split('`').skip(1).step_by(2)).collect()
}

#[test]
fn every_story_that_a_page_names_is_there() {
    let cases = fencepost_tests::cases();
    for path in files("docs/models", ".md") {
        let text = fs::read_to_string(&path).expect("read the page");
        for name in stories_in(&text) {
            assert!(
                cases.iter().any(|case| case.story == name),
                "{}: unknown story `{name}`",
                path.display()
            );
        }
    }
}

/// The table that compares the lock services must have a row with a link for each of them.
#[test]
fn the_pages_are_linked() {
    let index = lock_page("README");
    let pages = kinds_with_a_page().map(|kind| (kind, format!("{kind}.md")));
    for (kind, target) in pages.chain(IN_THE_INDEX.map(|(kind, anchor)| (kind, anchor.to_owned()))) {
        let row = format!("| [{kind}]({target}) |");
        assert!(index.contains(&row), "docs/models/locks/README.md has no row that starts with {row}");
    }
}

/// Returns all files in a folder and its subfolders whose names end with `end`.
fn files(folder: &str, end: &str) -> Vec<PathBuf> {
    let mut found = Vec::new();
    let mut folders = vec![root().join(folder)];
    while let Some(folder) = folders.pop() {
        for path in folders::entries(&folder).unwrap_or_else(|error| panic!("{}: {error}", folder.display()))
        {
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
    use crate::manual::product_tables::{behavior, evidence, presets, second_acquire, stand_ins};
    for (name, table) in [
        ("products", presets() + &stand_ins()),
        ("behavior", behavior()),
        ("second acquire", second_acquire()),
        ("evidence", evidence()),
    ] {
        let begin = format!("<!-- {name}: made by `UPDATE=1 cargo test --test all docs::` -->");
        // The tables are in one file, so one test rewrites them.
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

/// Returns the pages below a title of the table of contents, without those that the sidebar folds away.
fn pages_of(part: &str) -> Vec<PathBuf> {
    let contents = fs::read_to_string(root().join("docs/SUMMARY.md")).expect("read the table of contents");
    let list =
        contents.split("\n# ").find_map(|section| section.strip_prefix(part)).expect("a part of the book");
    let files =
        list.lines().filter_map(|line| line.strip_prefix("- ")?.split_once("](")?.1.strip_suffix(')'));
    files.map(|file| root().join("docs").join(file)).collect()
}

/// The first parts of the book.
const USES: [&str; 3] = ["Open it", "Embed it", "Test it headless"];

/// The tests of the command line compare the output of the commands (`transcripts`).
#[test]
fn each_task_has_a_command_a_current_picture_and_a_next_step() {
    let before_the_reference = [USES.map(pages_of).concat(), pages_of("Your own system")].concat();
    let mut pages = files("docs/tasks", ".md");
    pages.push(root().join("docs/commands/figure.md"));
    for page in pages {
        assert!(before_the_reference.contains(&page), "{} is not listed as a task", page.display());
        let (figures, text) = crate::manual::essay::figures_of(&page, "tasks");
        let has_all = text.contains("\n$ fencepost ") && !figures.is_empty() && text.contains("\n## Next\n");
        assert!(has_all, "{}", page.display());
        crate::manual::essay::check_pictures(&figures, "tasks");
    }
}

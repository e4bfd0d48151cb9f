//! The essay, `docs/README.md`: its pictures are current, and its numbers and claims are those of its figures' runs.
//! `UPDATE=1` rewrites the pictures.

use std::collections::BTreeMap;
use std::fs;
use std::path::{Path, PathBuf};

use document::text::{instant, length, rounded_length};
use document::{Document, Dur};
use fencepost_tests::golden;
use figure::{Block, Figure};
use kernel::SimTime;
use scenario::Run;
use scenario::facts::WriteKind;

fn docs() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("../docs")
}

/// Returns the figures of a page by the names of their pictures in `images/{folder}`, and the text between them.
pub(crate) fn figures_of(page: &Path, folder: &str) -> (BTreeMap<String, Block>, String) {
    let whole = fs::read_to_string(page).unwrap();
    let mut parts = whole.split("\n\n<!-- fencepost\n");
    let (mut figures, mut text) = (BTreeMap::new(), parts.next().unwrap().to_owned());
    for part in parts {
        let (block, rest) = part.split_once("-->\n").unwrap();
        let (name, rest) =
            rest.split_once(&format!("images/{folder}/")).unwrap().1.split_once(".svg)").unwrap();
        let mut block = Block::parse(block);
        if let Some(file) = block.option("file") {
            block.source = fs::read_to_string(page.with_file_name(file)).unwrap();
        }
        figures.insert(name.to_owned(), block);
        // The rest of the line can have a second picture.
        text += rest.trim_start_matches(|letter| letter != '\n');
    }
    (figures, text)
}

/// Compares the picture of each figure with its file in `images/{folder}`.
pub(crate) fn check_pictures(figures: &BTreeMap<String, Block>, folder: &str) {
    for (name, block) in figures {
        let path = docs().join(format!("images/{folder}/{name}.svg"));
        golden::check_file(&path, &figure(block, None).svg().unwrap()).unwrap();
    }
}

pub(crate) fn essay() -> (BTreeMap<String, Block>, String) {
    figures_of(&docs().join("README.md"), "essay")
}

pub(crate) fn figure(block: &Block, value: Option<&str>) -> Figure {
    let mut options = block.figure_options();
    options.value = value.map(str::to_owned).or(options.value);
    Figure::new(&block.link().unwrap(), &options).unwrap()
}

fn run(name: &str, value: Option<&str>) -> (Document, Run) {
    let figure = figure(&essay().0[name], value);
    figure.run(figure.start()).unwrap()
}

/// Runs the billing job with a variant and changed values, for a statement that has no figure.
fn billing(variant: Option<&str>, changes: &[(&str, &str)]) -> Run {
    let mut document = Document::parse(include_str!("../../../../docs/essay/billing.toml")).unwrap();
    if let Some(variant) = variant {
        document = document.with_variant(variant).unwrap();
    }
    for (path, value) in changes {
        document.set(path, value).unwrap();
    }
    scenario::simulate(&document.scenario().unwrap())
}

fn charges(run: &Run) -> Vec<SimTime> {
    let charges = run
        .facts
        .writes
        .iter()
        .filter(|write| write.accepted && matches!(write.kind, WriteKind::Item { .. }));
    charges.map(|write| write.at).collect()
}

fn tokens(run: &Run) -> Vec<String> {
    run.facts.leases.iter().map(|lease| lease.token.unwrap().to_string()).collect()
}

#[test]
fn each_figure_has_its_picture() {
    let figures = essay().0;
    assert_eq!(figures.len(), 13);
    check_pictures(&figures, "essay");
}

/// A second picture has the name of the first, and the value of the control.
#[test]
fn each_control_has_a_second_picture_with_another_result() {
    let (page, figures) = (fs::read_to_string(docs().join("README.md")).unwrap(), essay().0);
    let mut with_two = Vec::new();
    for line in page.lines() {
        let names: Vec<&str> =
            line.split("images/essay/").skip(1).map(|rest| rest.split_once(".svg").unwrap().0).collect();
        let [name, second] = names[..] else { continue };
        let value = second.strip_prefix(&format!("{name}-")).unwrap();
        let [first, other] = [None, Some(value)].map(|value| figure(&figures[name], value));
        // Raft keeps the data intact either way, so its result is in the steps.
        let has_logs = figures[name].option("logs").is_some();
        let result = |figure: &Figure| {
            let picture = figure.picture(figure.start()).unwrap();
            if has_logs { picture.description } else { picture.summary }
        };
        assert_ne!(result(&first), result(&other), "{second}");
        golden::check_file(&docs().join(format!("images/essay/{second}.svg")), &other.svg().unwrap())
            .unwrap();
        with_two.push(name);
    }
    assert_eq!(
        with_two.len(),
        figures.values().filter(|block| block.option("control") != Some("none")).count()
    );
}

#[test]
fn each_figure_shows_the_cause_that_its_text_names() {
    for (name, value, label) in [
        ("check", "11s", "check fails"),
        ("check", "11.7s", "check passes"),
        ("raise", "before-the-read", "raises the fence"),
        ("clock", "13.5s", "check passes"),
        ("redis", "5.5s", "no copy of A's"),
        ("commit", "connected", "committed"),
        ("commit", "cut-off", "replaced"),
        ("retry", "fence", "retry after a timeout"),
        ("retry", "idempotency-key", "key known"),
        ("version", "old-version", "old version"),
    ] {
        assert!(
            figure(&essay().0[name], Some(value)).svg().unwrap().contains(label),
            "{name}, {value}: {label}"
        );
    }
    assert!(figure(&essay().0["raft"], None).svg().unwrap().contains("refuses"));
}

#[test]
fn no_figure_has_a_token_before_the_text_explains_it() {
    for name in ["alone", "lease", "pause", "check"] {
        assert!(run(name, None).1.facts.leases.iter().all(|lease| lease.token.is_none()), "{name}");
    }
}

#[test]
fn links_to_the_headings_of_releases_keep_working() {
    let page = fs::read_to_string(docs().join("README.md")).unwrap();
    let headings = page.lines().filter(|line| line.starts_with('#'));
    let mut anchors: Vec<String> = headings
        .map(|line| {
            line.trim_start_matches(['#', ' ']).to_lowercase().replace(['?', '\'', ','], "").replace(' ', "-")
        })
        .collect();
    anchors.extend(page.split("<a id=\"").skip(1).map(|rest| rest.split('"').next().unwrap().to_owned()));
    // Those of `3a7c049d`, and then the new ones of `331be150`.
    let released = "leases-and-fencing-tokens no-lock a-lock-and-a-crash a-lease the-pause check-before-you-write \
        a-longer-lease whose-clock the-token when-to-raise-the-fence where-tokens-come-from two-leaders \
        a-store-that-cannot-fence what-to-take-away where-to-go-next the-playground \
        a-lock-that-expires the-fence the-clock the-lost-token rafts-log the-remedies";
    for anchor in released.split(' ') {
        assert_eq!(anchors.iter().filter(|known| *known == anchor).count(), 1, "{anchor}");
    }
}

/// The style sheet scales a picture down to 5/6.
#[test]
fn no_font_has_less_than_12_pixels() {
    for (name, block) in essay().0 {
        let figure = figure(&block, None);
        for value in figure.positions(7) {
            for elements in figure.picture(&value).unwrap().elements {
                assert!(fencepost_tests::markup::smallest_font(&elements) >= 12.0, "{name}, {}", value.text);
            }
        }
    }
}

#[test]
fn every_number_of_the_text_comes_from_a_run() {
    let setting = |name, value, path| length(run(name, value).0.get(path).unwrap().parse::<Dur>().unwrap().0);
    let (pause, token, redis) =
        (run("pause", None).1, tokens(&run("token", None).1), tokens(&run("redis", None).1));
    let resumes = pause.facts.blocks[0].until.unwrap();
    let phrases = [
        "[playground]: ../#v=1&story=playground".to_owned(),
        format!("Each charge takes {}", rounded_length(charges(&pause)[1].since(charges(&pause)[0]))),
        format!("Ours lasts {}", setting("lease", None, "lock.ttl")),
        format!("here every {}", setting("lease", None, "worker.A.renew.every")),
        format!("paused for {}.", setting("pause", None, "fault.pause.for")),
        format!(
            "lease expires at {}",
            rounded_length(pause.facts.leases[0].ended.unwrap().0.since(SimTime::ZERO))
        ),
        format!("At {}, A resumes", instant(resumes)),
        "With a lease of 10 s, A resumes".to_owned(),
        "In 2021, the developers".to_owned(),
        format!("The lease lasts {}", setting("clock", None, "lock.ttl")),
        format!("it needs {} for a charge", setting("clock", None, "worker.B.program.2.steps.0.work")),
        format!("it needs {} for a charge", setting("redis", None, "worker.B.program.2.steps.0.work")),
        format!("the lease is back at {}", setting("redis", None, "lock.ttl")),
        format!("A gets token {}, and B gets token {}", token[0], token[1]),
        format!("already seen {}, and rejects {}", token[1], token[0]),
        format!("paused for just {}", setting("raise", None, "fault.pause.for")),
        format!("has not seen token {} yet", tokens(&run("raise", None).1)[1]),
        format!("With a jump of {}", setting("clock", None, "fault.jump.by")),
        format!("crashes at {}", setting("redis", None, "fault.failover.at")),
        format!("with token {} again", redis[1]),
    ];
    assert_eq!(redis[0], redis[1]);
    // The test of transcripts checks the code blocks.
    let prose: String = essay().1.split("```").step_by(2).collect();
    let mut text = prose.split_whitespace().collect::<Vec<_>>().join(" ");
    for markup in ["<b class=\"w1\">", "<b class=\"w2\">", "</b>"] {
        text = text.replace(markup, "");
    }
    for phrase in &phrases {
        assert!(text.contains(phrase), "the essay should say: {phrase}");
    }
    for phrase in &phrases {
        text = text.replace(phrase, "");
    }
    let is_name = |word: &&str| {
        ["S3", "n1", "n2", "n3"].iter().any(|name| word.starts_with(name)) || word.contains("://")
    };
    let unchecked: Vec<_> =
        text.split(' ').filter(|word| !is_name(word) && word.contains(char::is_numeric)).collect();
    assert_eq!(unchecked, [""; 0]);
}

/// The number of charges where the text says what a position of a slider does. Six are right.
#[test]
fn each_figure_shows_what_the_text_says() {
    for (name, value, count) in [
        ("alone", None, 6),
        ("alone", Some("true"), 3),
        ("lease", Some("never"), 3),
        ("lease", None, 6),
        ("pause", None, 9),
        ("pause", Some("2s"), 6),
        ("check", Some("11s"), 6),
        ("check", None, 7),
        ("token", None, 6),
        ("token", Some("off"), 9),
        ("raise", None, 7),
        ("raise", Some("before-the-read"), 6),
        ("clock", None, 10),
        ("clock", Some("1s"), 6),
        ("redis", None, 10),
        ("redis", Some("8.5s"), 6),
        ("commit", None, 6),
        ("commit", Some("cut-off"), 6),
        ("raft", None, 6),
        ("leaders", None, 7),
        ("leaders", Some("on"), 6),
        ("retry", None, 7),
        ("retry", Some("idempotency-key"), 6),
        ("version", None, 6),
    ] {
        assert_eq!(charges(&run(name, value).1).len(), count, "{name}, {value:?}");
    }
    let stale = |value| run("version", Some(value)).1.verdict.stale_accepted;
    assert_eq!((stale("old-version"), stale("reread-version")), (0, 1));
    for (name, value) in [("commit", None), ("commit", Some("cut-off")), ("raft", None)] {
        assert_eq!(run(name, value).1.verdict.token_regressions, 0, "{name}, {value:?}");
    }
}

#[test]
fn each_statement_without_a_figure_has_a_run() {
    let duplicates = |variant, changes| billing(variant, changes).verdict.duplicates;
    assert_eq!(duplicates(Some("stops"), &[]), 1);
    assert_eq!(duplicates(None, &[("lock.ttl", "10s")]), 0);
    assert_eq!(duplicates(Some("server-fails"), &[]), 0);
    assert_eq!(duplicates(Some("worker-pauses"), &[]), 3);
    assert_eq!(
        duplicates(
            None,
            &[("store.billing.kind", "external-api"), ("store.billing.idempotency.retention", "24h")]
        ),
        0
    );
}

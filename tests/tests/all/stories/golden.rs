//! Compares the summaries of all built-in scenarios and variants with golden files. Commit a change
//! of these files only if you can explain it. To rewrite them:
//! `UPDATE=1 cargo test -p fencepost-tests --test all golden::`.

use fencepost_tests::{cases, golden, summary::summary};

#[test]
fn tales() {
    let mut differences = Vec::new();
    for case in cases() {
        let file = format!("{}.txt", case.name().replace('/', "."));
        differences.extend(golden::check(&file, &summary(&case.run())).err());
    }
    assert!(differences.is_empty(), "{}", differences.join("\n"));
}

/// Finds golden files of removed scenarios.
#[test]
fn no_golden_file_is_without_its_story() {
    let mut known: Vec<String> =
        cases().iter().map(|case| format!("{}.txt", case.name().replace('/', "."))).collect();
    known.extend(
        [
            "digests.txt",
            "explanations.txt",
            "answers.txt",
            "banners.txt",
            "early-ends.txt",
            "endings.txt",
            "second-acquire.txt",
            "fault-effects.txt",
            "listings.txt",
            "mechanisms.txt",
            "missed-periods.txt",
            "new-documents.txt",
            "new-systems.txt",
            "sample-notes.txt",
            "printed-settings.txt",
            "own-overwrites.txt",
            "pictured.txt",
            "receipts.txt",
            "remedy-ranks.txt",
            "sentences.txt",
            "sequence.txt",
            "agreement.txt",
            "attribution.txt",
            "truth.txt",
            "unlocked-writes.txt",
            "waits.txt",
        ]
        .map(str::to_owned),
    );
    for path in fencepost_tests::folders::entries(golden::path("")).expect("read the folder of golden files")
    {
        let name = path.file_name().expect("a name").display().to_string();
        assert!(known.contains(&name), "golden/{name} belongs to no scenario");
    }
}

#[test]
fn each_tale_opens_with_its_moral() {
    for case in cases() {
        let page = summary(&case.run());
        let first = page.lines().next().unwrap_or_default();
        assert!(first.len() > 20 && first.ends_with('.'), "{}: {first:?} is not a takeaway", case.name());
    }
}

//! Checks the expectations of a document, of its variants and of its lesson.

use document::Document;

pub(super) fn check(name: &str, bytes: &[u8]) {
    let text = str::from_utf8(bytes).unwrap_or_else(|problem| panic!("{name}, {problem}"));
    let document = Document::parse(text).unwrap_or_else(|problems| panic!("{name}, {problems}"));
    let cases = scenario::check::cases(&document).unwrap_or_else(|invalid| {
        let (variant, problems) = &invalid[0];
        panic!("{name}, {}: {problems}", variant.as_deref().unwrap_or("as written"))
    });
    let mut failed = Vec::new();
    for case in cases {
        let variant = case.variant.as_deref().unwrap_or("as written");
        for outcome in explore::check_expectations(&case) {
            if !outcome.ok {
                failed.push(format!("{name}, {variant}: expected {}, but got {}", outcome.what, outcome.got));
            }
        }
    }
    assert!(failed.is_empty(), "{}", failed.join("\n"));
}

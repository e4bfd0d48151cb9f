//! Generates the files in `assets/generated`, which Trunk copies into the page.

use std::fs;
use std::path::{Path, PathBuf};

use document::Document;
use fencepost_tests::folders::entries;
use fencepost_tests::{golden, played};
use scenario::link::Link;
use scenario::{Chapter, PAGE_CHAPTERS};
use timeline::svg::{PREVIEW_WIDTHS, introduction, preview};

fn assets() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("../assets")
}

/// Returns the bar of a chapter with its question, as `web/src/panels/chapter_bar.rs` has it.
fn bar(chapter: &Chapter) -> String {
    format!(
        "<div class=\"goal-bar preview\"><div class=\"moves\" style=\"--all:{};--seen:1\"></div>\
         <p class=\"bar-text\"><b>{}</b></p><button class=\"chip\" disabled>Show result</button></div>\n",
        chapter.moves.len() + 1,
        timeline::svg::escaped(chapter.question)
    )
}

#[test]
fn the_preview_shows_the_first_chapter() {
    let html = bar(&PAGE_CHAPTERS[0])
        + &introduction(&played(PAGE_CHAPTERS[0].story, None, &[]).explained(), &PREVIEW_WIDTHS);
    golden::check_file(&assets().join("generated/preview.html"), &html).unwrap();
}

#[test]
fn each_later_chapter_has_a_preview() {
    let folder = assets().join("generated/chapters");
    for chapter in &PAGE_CHAPTERS[1..] {
        let html = bar(chapter) + &preview(&played(chapter.story, None, &[]).explained(), &PREVIEW_WIDTHS);
        golden::check_file(&folder.join(chapter.story).with_extension("html"), &html).unwrap();
    }
    assert_eq!(entries(folder).unwrap().len(), PAGE_CHAPTERS.len() - 1, "a preview has no chapter");
}

#[test]
fn each_recording_has_a_page_that_opens_it() {
    let pages = assets().join("generated/recorded");
    let recordings = entries(assets().join("recorded")).unwrap();
    for file in &recordings {
        let name = file.file_stem().unwrap().to_str().unwrap();
        let story = scenario::story(name).expect("a recording has the name of its story");
        let text = format!("{}\n{}", story.text, fs::read_to_string(file).unwrap());
        // The fragment has no quotes: they are encoded.
        let address = format!("../#{}", Link::to_whole(&Document::parse(&text).unwrap()).fragment());
        let page = format!(
            "<!DOCTYPE html><meta charset=utf-8><title>Fencepost</title>\
             <meta http-equiv=refresh content=\"0;url={address}\"><a href=\"{address}\">Open the recording</a>"
        );
        golden::check_file(&pages.join(name).with_extension("html"), &page).unwrap();
    }
    assert_eq!(entries(pages).unwrap().len(), recordings.len(), "a page has no recording");
}

#[test]
fn the_gallery_lists_every_recording() {
    let cards = include_str!("../../../../web/src/panels/gallery/cards.rs");
    for file in entries(assets().join("recorded")).unwrap() {
        let name = file.file_name().unwrap().display();
        assert!(cards.contains(&format!("assets/recorded/{name}")), "{name}");
    }
}

//! Editing on the page: settings, faults and the document's text. Each result equals a native run
//! of the same document.

use document::model::FaultKind;
use document::{Document, Dur};
use fantoccini::key::Key;
use fencepost_tests::case;
use kernel::Span;
use scenario::{Run, simulate};

use crate::driver::{journey, on_link, workspace};
use crate::input::{PAUSE, Pointer};
use crate::page::Page;

const DOCUMENT: &str = "#document";

/// Waits until the page shows the run of this document.
async fn plays(page: &Page, what: &str, document: &Document) {
    let scenario = document.scenario().unwrap_or_else(|problems| panic!("{problems}"));
    page.shows_run(what, &simulate(&scenario)).await;
}

fn billing() -> Document {
    case("billing", None).document
}

/// Replaces the editor's text and sends an input event, as typing does.
pub(crate) async fn type_document(page: &Page, text: &str) {
    let script = "const area = document.querySelector(arguments[0]);
        area.focus();
        area.value = arguments[1];
        area.dispatchEvent(new Event('input', { bubbles: true }));";
    page.run(script, vec![DOCUMENT.into(), text.into()]).await;
}

journey! {
    settings_and_faults_are_edited:
    another_lock_service_and_store_are_chosen_from_lists,
    faults_are_added_doubled_and_taken_out,
    why_leads_to_the_timeline,
    a_risky_setting_is_fixed,
    tune_changes_durations,
    the_code_has_the_document_s_numbers,
    a_recording_is_pasted_with_its_document,
    the_document_is_edited_as_text_and_survives_a_reload,
}

/// Lists change the lock service and the store and show a description of each kind. Undo restores
/// them.
async fn another_lock_service_and_store_are_chosen_from_lists(page: &Page) {
    page.open_tab("setup").await;
    let kinds = page.attrs("[data-path='lock.kind'] option", "value").await;
    let mut known = billing().choices("lock.kind");
    known.sort_unstable();
    let mut listed = kinds.clone();
    listed.sort_unstable();
    assert_eq!(listed, known, "every kind is in the list");
    page.choose("[data-path='lock.kind']", "zookeeper").await;
    page.shows_edited("billing", &[("lock.kind", "zookeeper")]).await;
    let about = page.text("[data-section='lock'] .about-kind").await;
    assert!(about.starts_with("Sessions and ephemeral"), "{about}");
    // By keyboard: geckodriver removes the focus from a list after it selects an option.
    page.keys("[data-path='store.billing.kind']", "v").await;
    let focused = "return document.activeElement.dataset.path";
    assert_eq!(page.run(focused, vec![]).await, "store.billing.kind", "the focus stays where it was");
    page.shows_edited("billing", &[("lock.kind", "zookeeper"), ("store.billing.kind", "versioned-row")])
        .await;
    page.click("#undo").await;
    page.click("#undo").await;
    page.shows_run_of("billing", None, &[]).await;
    // A valid and an invalid value in a field.
    page.fill("[data-path='worker.A.margin']", "4s").await;
    page.shows_edited("billing", &[("worker.A.margin", "4s")]).await;
    page.fill("[data-path='lock.ttl']", "soon").await;
    let refusal = page.text("#refusal span").await;
    assert!(refusal.contains("lock.ttl: \"soon\" is not a duration"), "{refusal}");
    assert_eq!(page.value("[data-path='lock.ttl']").await, "10s");
}

/// Faults are added by dragging from the palette and by a click. Keys duplicate and remove them.
async fn faults_are_added_doubled_and_taken_out(page: &Page) {
    page.click("#all-faults summary").await;
    page.element("[data-kind='crash']").await;
    let (_, second) = page.pause_block().await;
    // The palette and the timeline must both be in view.
    let chip = page.place("[data-kind='crash']").await;
    let from = page.pick_up(Pointer::Mouse, chip.middle()).await;
    let pause = page.seen(PAUSE).await;
    // In A's lane, 20 s after the start of its pause. Rounding may move the drop by a little.
    let target = (pause.x + 20.0 * second, pause.middle().1);
    page.move_pointer(Pointer::Mouse, from, target, 12).await;
    page.wait_for("the drop target", &true, async || page.text("#drop-line b").await.contains(" of A "))
        .await;
    page.release(Pointer::Mouse).await;
    let at: Dur = page.value("[data-field='a-crash.at']").await.parse().unwrap();
    assert!(at.0.as_micros().abs_diff(24_000_000) < 500_000, "{at}");
    let mut document = billing();
    document.add_fault(FaultKind::Crash, "A", at, Dur(Span::from_secs(6))).unwrap();
    plays(page, "a crash of A", &document).await;

    // Keys on the pause: duplicate it 6 s later, then remove the first one.
    page.keys(PAUSE, "d").await;
    document.duplicate_fault("a-pause", Dur(Span::from_secs(6))).unwrap();
    plays(page, "a second pause", &document).await;
    page.keys(PAUSE, &Key::Delete.to_string()).await;
    document.remove_fault("a-pause").unwrap();
    plays(page, "without the first pause", &document).await;
    page.click("#undo").await;
    page.click("#undo").await;
    page.click("#undo").await;
    page.shows_run_of("billing", None, &[]).await;

    // A click adds the fault to the selected process at the playhead.
    page.seek_start().await;
    page.click("#all-faults summary").await;
    page.choose("#add-whom", "B").await;
    page.click("[data-kind='clock-drift']").await;
    let mut document = billing();
    document.add_fault(FaultKind::ClockDrift, "B", Dur(Span::ZERO), Dur(Span::from_secs(6))).unwrap();
    plays(page, "B's clocks run fast", &document).await;
}

/// A pasted recording is compared with its simulation, until another one or none replaces it.
async fn a_recording_is_pasted_with_its_document(page: &Page) {
    page.open_tab("words").await;
    let text = billing().to_toml();
    let recording = std::fs::read_to_string(workspace().join("assets/recorded/billing.toml")).unwrap();
    let start: Vec<&str> = recording.lines().take(12).chain(["]"]).collect();
    let compared = async || page.texts(".compared-verdict span:not(.hint)").await;
    let mut sentences = Vec::new();
    for recording in [&recording, &start.join("\n")] {
        let text = format!("{text}\n{recording}");
        let scenario = Document::parse(&text).unwrap().scenario().unwrap();
        let recorded = Run::recorded(&scenario, scenario.recording.as_ref().unwrap()).unwrap();
        type_document(page, &text).await;
        sentences.push(recorded.focus.summary);
        page.wait_for("the recording", &sentences[sentences.len() - 1..].to_vec(), compared).await;
    }
    assert_ne!(sentences[0], sentences[1]);
    type_document(page, &text).await;
    page.wait_for("no recording", &Vec::new(), compared).await;
}

/// Valid text is simulated as it is typed, and keeps its comments. Invalid text becomes a draft
/// with its errors. Both survive a reload.
async fn the_document_is_edited_as_text_and_survives_a_reload(page: &Page) {
    page.open_tab("words").await;
    let text = billing().to_toml();
    page.wait_for("the text", &text, async || page.value(DOCUMENT).await).await;
    let shorter = text.replace("for  = \"15s\"", "for  = \"2s\"");
    type_document(page, &shorter).await;
    page.shows_run_of("billing", None, &[("fault.a-pause.for", "2s")]).await;

    let ttl = text.lines().find(|line| line.starts_with("ttl ")).expect("the lock has a ttl");
    let wrong = shorter.replace(ttl, "ttl = \"ten\"");
    type_document(page, &wrong).await;
    let line = text.lines().position(|line| line.starts_with("ttl ")).unwrap() + 1;
    let problems = page.texts(".problems li").await;
    assert_eq!(problems.len(), 1, "{problems:?}");
    assert!(
        problems[0].starts_with(&format!("line {line}, lock.ttl: \"ten\" is not a duration")),
        "{problems:?}"
    );
    page.shows_run_of("billing", None, &[("fault.a-pause.for", "2s")]).await;
    page.click(".problems button").await;
    let selected = "const a = document.querySelector('#document'); return a.value.slice(a.selectionStart, a.selectionEnd)";
    assert_eq!(page.run(selected, vec![]).await, "ttl = \"ten\"");

    // A reload keeps the valid document and the draft. The address follows an edit after a moment.
    page.shown("the address", "return location.hash.includes('a-pause.for')").await;
    page.client.refresh().await.unwrap();
    page.shows_run_of("billing", None, &[("fault.a-pause.for", "2s")]).await;
    page.open_tab("words").await;
    page.wait_for("the draft", &wrong, async || page.value(DOCUMENT).await).await;
    page.click("#document-problems .chip").await;
    page.wait_for("the last good text", &shorter, async || page.value(DOCUMENT).await).await;

    // An edit of a fault changes the text and keeps its comments.
    page.keys(PAUSE, &Key::Right.to_string()).await;
    let dragged = shorter.replacen("at   = \"4s\"", "at   = \"4.1s\"", 1);
    page.wait_for("the dragged text", &dragged, async || page.value(DOCUMENT).await).await;
    page.more("#reset").await;
    page.shows_run_of("billing", None, &[]).await;
}

/// People copy the address, so it has no comments. A reload opens the user's own copy, which has them.
#[test]
fn comments_stay_out_of_the_address_and_survive_a_reload() {
    let text = include_str!("../../scenarios/late-write.toml");
    let link = scenario::link::Link { text: Some(text.to_owned()), ..Default::default() };
    on_link("own-comments", &format!("#{}", link.fragment()), async move |page| {
        page.open_tab("words").await;
        let commented = format!("seed = 4711 # CANARY\n{text}");
        type_document(&page, &commented).await;
        page.shown("the edit in the address", "return location.hash.includes('4711')").await;
        assert_eq!(page.run("return location.hash.includes('CANARY')", vec![]).await, false);
        page.client.refresh().await.unwrap();
        page.open_tab("words").await;
        page.wait_for("the own copy", &commented, async || page.value(DOCUMENT).await).await;
    });
}

/// The Why tab shows a chain of events, and a click moves the playhead to one of them.
async fn why_leads_to_the_timeline(page: &Page) {
    page.open_full_verdict().await;
    let full = explore::examined(&fencepost_tests::played("billing", None, &[])).because;
    page.wait_for("the causes", &true, async || page.text("#full-verdict").await.contains(&full)).await;
    let chain = page.texts("#why .chain li").await;
    assert!(
        chain.iter().any(|link| link.contains("13.50") && link.contains("A could not know this")),
        "{chain:?}"
    );
    page.click("#why .chain li:nth-child(4) button").await;
    page.wait_for("the playhead", &"4000".to_owned(), async || page.attr("#playhead", "aria-valuenow").await)
        .await;
}

/// The risky settings stand below the table, one for each rule, and a button fixes each.
async fn a_risky_setting_is_fixed(page: &Page) {
    const NO_RISKS: &str =
        "return document.querySelector('#remedies') !== null && document.querySelector('.risk') === null";
    page.open_tab("fixes").await;
    page.shown("no risks", NO_RISKS).await;
    page.click("#fence-switch").await;
    page.shown("a risk", "return document.querySelectorAll('.risk').length === 1").await;
    page.screenshot("risks").await;
    // The table above the button is still growing, so a click could miss.
    page.keys(".risk button", &Key::Enter).await;
    page.shown("no risks", NO_RISKS).await;
    page.open_tab("why").await;
    page.shows_run_of("billing", None, &[]).await;
}

/// The durations of the lock are fields in the tab Tune. They have the names of the lock service.
async fn tune_changes_durations(page: &Page) {
    page.open_tab("tune").await;
    let lease = "[data-duration='lock.ttl']";
    let now = async || page.prop(lease, "value").await;
    assert_eq!(now().await, "10s");
    page.fill(lease, "20s").await;
    page.shows_edited("billing", &[("lock.ttl", "20s")]).await;
    page.keys(lease, &Key::Down.to_string()).await;
    page.shows_edited("billing", &[("lock.ttl", "19s")]).await;
    page.fill(lease, "soon").await;
    page.wait_for("the valid value", &"19s".to_owned(), now).await;
    assert!(page.text("#refusal").await.contains("soon"));

    let track = page.seen("[data-slider='lock.ttl']").await.middle();
    page.press(Pointer::Mouse, track).await;
    // The end of the lease leaves the view, and the knob waits at the edge.
    page.move_pointer(Pointer::Mouse, track, (track.0 + 40.0, track.1), 5).await;
    page.shows_track(true).await;
    page.release(Pointer::Mouse).await;
    assert_ne!(now().await, "19s");
    page.click("#undo").await;
    page.wait_for("the lease before the drag", &"19s".to_owned(), now).await;
}

/// The tab Code fills in the numbers of the document, and its buttons copy the code.
async fn the_code_has_the_document_s_numbers(page: &Page) {
    page.open_tab("code").await;
    assert!(page.text("#code pre").await.contains("lease grant 10"));
    page.run(
        "window.taken = ''; navigator.clipboard.writeText = text => (window.taken = text, Promise.resolve())",
        vec![],
    )
    .await;
    page.open_tab("tune").await;
    page.fill("[data-duration='lock.ttl']", "12s").await;
    page.open_tab("code").await;
    page.wait_for("the new lease", &true, async || page.text("#code pre").await.contains("lease grant 12"))
        .await;
    page.click("#code .chip").await;
    page.shown("the copy", "return window.taken.includes('lease grant 12')").await;
}

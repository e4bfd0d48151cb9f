//! Text and files that are pasted or dropped on the page.

use fencepost_tests::case;

use crate::accessibility::findings;
use crate::driver::journey;
use crate::page::Page;

/// A controller's log. Its token must not be kept anywhere.
pub(crate) const LOG: &str = r#"I0302 14:02:50.100000 1 leaderelection.go:271] successfully acquired lease shop/operator
E0302 14:03:12.500000 1 leaderelection.go:448] error retrieving resource lock shop/operator: Get "/leases/operator?token=hunter2": connection refused
I0302 14:03:22.500000 1 leaderelection.go:297] failed to renew lease shop/operator: context deadline exceeded
"#;

/// Sends the event of a paste to an element. Returns true if the page has left it to the browser.
pub(crate) async fn paste(page: &Page, css: &str, text: &str) -> bool {
    let script = "const data = new DataTransfer();
        data.setData('text/plain', arguments[1]);
        const event = new ClipboardEvent('paste', { bubbles: true, cancelable: true });
        Object.defineProperty(event, 'clipboardData', { value: data });
        return document.querySelector(arguments[0]).dispatchEvent(event)";
    page.run(script, vec![css.into(), text.into()]).await == true
}

/// Encodes a text as Windows PowerShell does.
pub(crate) fn utf16(text: &str) -> Vec<u8> {
    format!("\u{feff}{text}").encode_utf16().flat_map(u16::to_le_bytes).collect()
}

async fn drop_file(page: &Page, bytes: &[u8]) {
    let script = "const dataTransfer = new DataTransfer();
        dataTransfer.items.add(new File([new Uint8Array(arguments[0])], 'dropped'));
        document.body.dispatchEvent(new DragEvent('drop', { dataTransfer, bubbles: true, cancelable: true }))";
    page.run(script, vec![bytes.into()]).await;
}

journey! {
    text_and_files_are_imported:
    other_text_is_a_scenario_or_gets_the_list_of_formats,
    a_dropped_log_is_marked_and_its_assumptions_can_be_changed,
    utf_16_is_read_and_an_invalid_byte_stops_only_a_scenario,
}

async fn a_dropped_log_is_marked_and_its_assumptions_can_be_changed(page: &Page) {
    drop_file(page, LOG.as_bytes()).await;
    page.shown(
        "the answer",
        "return document.querySelector('#import-said')?.textContent.includes('14:03:22')",
    )
    .await;
    let marks = page.attrs(".log-mark i", "data-definition").await;
    assert!(marks.iter().any(|mark| mark.contains("14:03:22") && mark.contains("gives up")), "{marks:?}");
    assert_eq!(page.texts("#import-marks li").await, marks);
    let lines = page.texts("#import-lines code").await;
    assert_eq!([&*lines[0], &lines[2]], [0, 2].map(|index| LOG.lines().nth(index).unwrap()));
    assert!(lines[1].ends_with("connection refused") && !lines[1].contains("hunter2"), "{lines:?}");
    assert_eq!(findings(page).await, [""; 0]);
    page.fill("#assumed [data-path='lock.ttl']", "45").await;
    page.shown(
        "the saved change",
        "return [location.hash, JSON.stringify(localStorage)].every(text => text.includes('45s'))",
    )
    .await;
    assert_eq!(
        page.run(
            "return /hunter2|leaderelection/.test(location.hash + JSON.stringify(localStorage))",
            vec![]
        )
        .await,
        false
    );
}

async fn other_text_is_a_scenario_or_gets_the_list_of_formats(page: &Page) {
    assert!(!paste(page, "body", "Dear all, the job ran twice.").await);
    page.shown("the formats", "return document.querySelector('#import-formats')?.open").await;
    assert!(page.text("#import-formats").await.contains("Patroni"));
    page.shows_run_of("billing", None, &[]).await;
    assert!(paste(page, "#import-text", LOG).await, "a field takes the text itself");
    drop_file(page, case("redis", None).document.text().as_bytes()).await;
    page.shows_run_of("redis", None, &[]).await;
}

async fn utf_16_is_read_and_an_invalid_byte_stops_only_a_scenario(page: &Page) {
    let scenario = case("failover", None).document;
    for log in [utf16(LOG), [LOG.as_bytes(), b"\xe9"].concat()] {
        drop_file(page, &log).await;
        page.shown(
            "the log",
            "return document.querySelector('#import-said')?.textContent.includes('14:03:22')",
        )
        .await;
        drop_file(page, &utf16(scenario.text())).await;
        page.shows_run_of("failover", None, &[]).await;
    }
    drop_file(page, &[b"# \xe9\n", scenario.text().as_bytes()].concat()).await;
    page.shown(
        "the error",
        "return document.querySelector('#document-problems')?.textContent.includes('invalid UTF-8')",
    )
    .await;
}

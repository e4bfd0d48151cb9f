//! Documents with long simulations. The page stays responsive and shows the result.

use fencepost_tests::benchmarks;
use scenario::link::Link;

use crate::driver::on_link;
use crate::page::{Page, SENTENCE};

/// Records the verdict's texts and counts frames.
const WATCH: &str = "
    window.said = []; window.drawn = 0;
    const say = () => said.push(document.querySelector(arguments[0]).textContent);
    new MutationObserver(say).observe(document.querySelector('#verdict'), { subtree: true, childList: true, characterData: true });
    const draw = () => { window.drawn += 1; requestAnimationFrame(draw); };
    draw();";

/// A worker that restarts after each rejected write. All of its writes are rejected.
const RESTARTS: &str = "version = 1\ntitle = \"Restarts\"\nduration = \"5m\"\nlock = { kind = \"postgres-advisory\" }\n\
    store = [{ name = \"disk\", kind = \"fenced-row\" }]\n\
    worker = [{ name = \"A\", on_rejected_write = \"restart\", program = [{ acquire = \"job\" }, { claim = \"disk\" }] }]\n";

fn link(text: &str) -> String {
    Link { text: Some(text.to_owned()), ..Link::default() }.fragment()
}

async fn is_stopped(page: &Page) {
    page.wait_for("the verdict", &true, async || page.text(SENTENCE).await.starts_with("Stopped at ")).await;
}

#[test]
fn a_run_without_end_is_stopped_and_the_page_answers_meanwhile() {
    on_link("heavy", "", async |page| {
        page.run(WATCH, vec![SENTENCE.into()]).await;
        page.run("location.hash = arguments[0]", vec![link(RESTARTS).into()]).await;
        is_stopped(&page).await;
        let said = page.run("return said.join()", vec![]).await;
        assert!(said.as_str().is_some_and(|said| said.contains("Simulating: ")), "{said}");
        let drawn = page.run("return drawn", vec![]).await;
        assert!(drawn.as_u64() > Some(5), "frames between the slices: {drawn}");
        page.open_tab("events").await;
        assert!(
            page.texts("#events tbody tr").await.len() <= 500,
            "the table has the events around the playhead"
        );

        page.click("#open-document").await;
        assert_eq!(page.attr("#tab-words", "aria-selected").await, "true");
        // The next story opens without delay.
        page.run("location.hash = 'v=1&story=redis'", vec![]).await;
        page.shows_run_of("redis", None, &[]).await;
    });
}

/// A link to a long simulation opens on a new page.
#[test]
fn a_link_to_a_long_run_opens() {
    on_link("heavy-link", &format!("#{}", link(RESTARTS)), async |page| {
        is_stopped(&page).await;
        page.open(&format!("#{}", link(&benchmarks::writers(80_000).to_toml()))).await;
        page.wait_for("the verdict", &true, async || {
            page.text(SENTENCE).await.contains("10,000 writes applied 8 times")
        })
        .await;
    });
}

/// Four workers that acquire a lock thousands of times in turn. One of them is paused once.
const GRANTS: &str = "version = 1\ntitle = \"Grants\"\nduration = \"10m\"\nlock = { kind = \"etcd\" }\n\
    store = [{ name = \"log\", kind = \"unfenced\" }]\n\
    worker = [{ name = \"A\", program = [{ repeat = 10000, steps = [{ acquire = \"job\" }, { check = \"stop-time\" }, { write = \"log\" }, { release = \"job\" }] }] },\
    { name = \"B\", extends = \"A\" }, { name = \"C\", extends = \"A\" }, { name = \"D\", extends = \"A\" }]\n\
    fault = [{ id = \"p\", kind = \"pause\", on = \"A\", at = \"5s\", for = \"20s\" }]\n";

/// Every tab has content for a run with tens of thousands of grants, and the page stays responsive.
#[test]
fn every_panel_opens_over_a_long_run() {
    on_link("heavy-panels", "", async |page| {
        page.run("location.hash = arguments[0]", vec![link(GRANTS).into()]).await;
        page.wait_for("the verdict", &true, async || page.text(SENTENCE).await.starts_with("Stopped at "))
            .await;
        for tab in ["now", "events", "tune", "why", "tries", "charts", "setup", "words"] {
            page.open_tab(tab).await;
            page.wait_for(tab, &true, async || !page.text(&format!("#{tab}")).await.is_empty()).await;
        }
        page.seek_end().await;
        page.wait_for("the playhead", &true, async || page.attr("#playhead", "aria-valuenow").await != "0")
            .await;
    });
}

//! Figures that load their document from a file, with `src`.

use crate::driver::in_browser;
use crate::embeds::{go, html, shows_run_of, text_in};
use crate::page::Page;
use crate::site::Site;

/// Returns the address of a new file.
async fn file(page: &Page, text: &str) -> String {
    page.strings("return [URL.createObjectURL(new Blob([arguments[0]]))]", vec![text.into()]).await.remove(0)
}

#[test]
fn a_figure_loads_a_file_or_names_it_in_its_error() {
    in_browser("figure-files", Site { policy: None, ..html() }, async |page| {
        go(&page, "index.html").await;
        let text_of = |story| scenario::story(story).unwrap().text;
        let block = "document.body.innerHTML = `<pre class=fencepost>src = '${arguments[0]}'</pre>`;
            return import('./fencepost/blocks.js').then(() => true)";
        page.run(block, vec![file(&page, text_of("clock-skew")).await.into()]).await;
        shows_run_of(&page, 0, "clock-skew", None, &[]).await;

        let load = async |address: &str| {
            page.run(
                "document.querySelector('fence-post').setAttribute('src', arguments[0])",
                vec![address.into()],
            )
            .await;
        };
        for (address, cause) in [
            ("missing.toml".to_owned(), "404"),
            ("index.html".to_owned(), "web page"),
            (file(&page, &" ".repeat(document::limits::TEXT_BYTES_MAX + 1)).await, "256 KiB"),
            (file(&page, "version = 1\nduration = \n").await, "line 2"),
        ] {
            load(&address).await;
            page.wait_for(&address, &true, async || text_in(&page, 0, ".note").await.contains(&address))
                .await;
            let note = text_in(&page, 0, ".note").await;
            assert!(note.contains(cause), "{note}");
        }
        load(&file(&page, &format!("\u{feff}{}", text_of("failover").replace('\n', "\r\n"))).await).await;
        shows_run_of(&page, 0, "failover", None, &[]).await;
        // The browser reports the missing file, too.
        page.console_errors().await;
    });
}

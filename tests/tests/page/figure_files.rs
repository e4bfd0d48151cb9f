//! Figures that load their document from a file, with `src`.

use crate::driver::in_browser;
use crate::embeds::{go, html, shows_run_of, text_in};
use crate::importing::utf16;

/// Adds a file to the built example, and returns its address.
pub(crate) fn file(name: &str, content: impl AsRef<[u8]>) -> String {
    std::fs::write(html().root.join(name), content).unwrap();
    name.to_owned()
}

#[test]
fn a_figure_loads_a_file_or_names_it_in_its_error() {
    in_browser("figure-files", html(), async |page| {
        go(&page, "index.html").await;
        let text_of = |story| scenario::story(story).unwrap().text;
        let block = "document.body.innerHTML = `<pre class=fencepost>src = '${arguments[0]}'</pre>`;
            document.head.append(Object.assign(document.createElement('script'), { type: 'module', src: 'fencepost/blocks.js' }))";
        page.run(block, vec![file("first.toml", text_of("clock-skew")).into()]).await;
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
            (file("large.toml", " ".repeat(document::limits::TEXT_BYTES_MAX + 1)), "256 KiB"),
            (file("invalid.toml", "version = 1\nduration = \n"), "line 2"),
            (file("empty.toml", ""), "empty"),
            (file("latin.toml", b"# \xe9\n"), "not text in UTF-8"),
        ] {
            load(&address).await;
            page.wait_for(&address, &true, async || text_in(&page, 0, ".note").await.contains(&address))
                .await;
            let note = text_in(&page, 0, ".note").await;
            assert!(note.contains(cause) && !note.contains("link"), "{note}");
        }
        load(&file("windows.toml", format!("\u{feff}{}", text_of("failover").replace('\n', "\r\n")))).await;
        shows_run_of(&page, 0, "failover", None, &[]).await;
        load(&file("powershell.toml", utf16(text_of("clock-skew")))).await;
        shows_run_of(&page, 0, "clock-skew", None, &[]).await;
        // The browser reports the missing file, too.
        page.console_errors().await;
    });
}

/// The first file fails before the figure is live, and the second afterwards.
#[test]
fn a_file_that_has_failed_is_loaded_again() {
    in_browser("figure-files-again", html(), async |page| {
        go(&page, "index.html").await;
        page.run("window.figure = document.createElement('fence-post')", vec![]).await;
        for (story, broken) in [("clock-skew", ""), ("failover", "duration = ")] {
            let address = file(&format!("mended-{story}.toml"), broken);
            let embed = "figure.setAttribute('src', arguments[0]); document.body.replaceChildren(figure)";
            page.run(embed, vec![address.as_str().into()]).await;
            page.wait_for(&address, &true, async || text_in(&page, 0, ".note").await.contains(&address))
                .await;

            file(&address, scenario::story(story).unwrap().text);
            let load = "return figure.load().then(() => figure.shadowRoot.querySelector('.note').hidden)";
            assert_eq!(page.run(load, vec![]).await, true, "{story}");
            shows_run_of(&page, 0, story, None, &[]).await;
        }
    });
}

//! The page in a frame of another page, and its saved copy.

use crate::accessibility::findings;
use crate::appearance::wait_two_frames;
use crate::driver::{dist, in_browser};
use crate::page::Page;
use crate::site::Site;

/// Opens an article with a frame that ends below the screen, and waits for an element in that frame.
async fn embed(page: &Page, address: &str, css: &str) {
    page.client.goto(&format!("{}docs/index.htm", page.address)).await.expect("the page is served");
    let article =
        "document.body.innerHTML = '<iframe width=700 height=800 style=\"margin: 500px 0\"></iframe>';
        document.querySelector('iframe').src = arguments[0]";
    page.run(article, vec![address.into()]).await;
    page.shown(css, &format!("return !!frames[0].document.querySelector('{css}')")).await;
    wait_two_frames(page).await;
}

#[test]
fn a_frame_has_only_the_figure_and_scrolls_nothing() {
    in_browser("page-in-frame", Site::of(dist()), async |page| {
        page.resize(1000, 700).await;
        embed(&page, "/?figure#v=1&story=playground", ".caption").await;
        let fits = "return ['html', '.figure-parts', '.figure-pictures'].map(css => frames[0].document.querySelector(css))
            .every(e => e.scrollHeight <= e.clientHeight && e.scrollWidth <= e.clientWidth)";
        page.shown("a figure that fits", fits).await;
        assert_eq!(page.number("return scrollY + localStorage.length").await, 0.0);

        embed(&page, "/#v=1&story=kleppmann-gc-pause&tab=lesson", ".lesson-subject:not([hidden])").await;
        assert_eq!(page.number("return scrollY").await, 0.0);

        page.client
            .goto(&format!("{}?figure#v=1&story=playground", page.address))
            .await
            .expect("the page is served");
        page.element("[data-add=pause]").await;
        assert_eq!(page.texts(".header, .side, .goal-bar").await, [""; 0]);
        assert_eq!(findings(&page).await, [""; 0]);
    });
}

#[test]
fn the_store_stays_in_a_frame_after_a_drop_and_undo_keeps_the_embedded_edit() {
    in_browser("frame-drops", Site::of(dist()), async |page| {
        page.open("?figure#v=1&story=double-charge&variant=healthy&=lock.initial_counter=70").await;
        page.resize(700, 720).await;
        let is_in_view = "const bottom = css => document.querySelector(css).getBoundingClientRect().bottom;
            return bottom('.caption:last-child') <= bottom('.figure-pictures')";
        for fault in ["pause", "clock-skew", "failover"] {
            page.cannot_undo().await;
            page.click(&format!("[data-add='{fault}']")).await;
            page.element("#remove-fault").await;
            page.comes_to_rest().await;
            page.shown("the store", is_in_view).await;
            page.click("#undo").await;
        }
        assert!(page.attr("#open-app", "href").await.contains("initial_counter=70"));
    });
}

#[test]
fn a_saved_page_says_that_it_needs_webassembly() {
    in_browser("saved-without-wasm", Site::of(dist()), async |page| {
        page.open("").await;
        let open = "return offlinePage('', '', 'v=1').then((html) => {
            const without = html.replace('<div id=', '<script>delete window.WebAssembly</script>$&');
            const src = URL.createObjectURL(new Blob([without], { type: 'text/html' })) + '#v=1';
            document.body.append(Object.assign(document.createElement('iframe'), { src }));
        })";
        page.run(open, vec![]).await;
        page.shown(
            "the cause",
            "return !!frames[0].document.body?.innerText.includes('WebAssembly is turned off')",
        )
        .await;
    });
}

//! Searches run in Web Workers, or on the page's thread where a policy forbids workers.

use crate::driver::{BILLING, dist, in_browser};
use crate::page::Page;
use crate::site::Site;

/// The page's own slices of a search.
const SLICES: &str = "return performance.getEntriesByName('explore').length";
const UNFENCED: &str = "&variant=unfenced";

fn sites() -> [(bool, Site); 2] {
    [(true, Site::of(dist())), (false, Site { policy: Some("worker-src 'none'"), ..Site::of(dist()) })]
}

/// Clicks the button of a search, and returns the seconds until it is over.
async fn search(page: &Page, button: &str) -> f64 {
    let script = "const button = document.querySelector(arguments[0]), began = performance.now();
        window.took = 0;
        new MutationObserver(() => { if (button.textContent !== 'Cancel') window.took ||= performance.now() - began })
            .observe(button, { subtree: true, childList: true, characterData: true });
        button.closest('details')?.setAttribute('open', '');
        button.click();";
    page.run(script, vec![button.into()]).await;
    page.shown("the end of the search", "return took > 0").await;
    page.number("return took").await / 1e3
}

#[test]
fn a_search_has_the_same_result_with_and_without_workers() {
    let results = std::rc::Rc::new(std::cell::RefCell::new(Vec::new()));
    for (has_workers, site) in sites() {
        let results = results.clone();
        in_browser("workers", site, async move |page| {
            page.open("?measure#v=1&story=kleppmann-gc-pause&tab=tune").await;
            search(&page, "#often-search").await;
            assert_eq!(page.number(SLICES).await == 0.0, has_workers);
            let programs = "return performance.getEntriesByType('resource').filter(e => e.name.endsWith('.wasm')).length";
            assert_eq!(page.number(programs).await, 1.0);
            let said = page.text("#often-said").await;
            results.borrow_mut().push(said);
            if !has_workers {
                // The browser reports the blocked worker.
                let errors = page.console_errors().await;
                assert!(errors.iter().all(|error| error.contains("worker")), "{errors:?}");
            }
        });
    }
    let results = results.borrow();
    assert!(results[0].contains("Once in "), "{}", results[0]);
    assert_eq!(results[0], results[1]);
}

#[test]
#[ignore = "a measure: cargo xtask bench"]
fn searches_are_measured() {
    for (has_workers, site) in sites() {
        in_browser("searches-measured", site, async move |page| {
            page.open(&format!("{BILLING}{UNFENCED}&tab=tune")).await;
            let (curves, often) =
                (search(&page, "#curves-search").await, search(&page, "#often-search").await);
            let place = if has_workers { "in workers" } else { "on the page's thread" };
            println!("measured: searches {place}: Curves {curves:.1} s, How often? {often:.1} s");
            let _ = page.console_errors().await;
        });
    }
}

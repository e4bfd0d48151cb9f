//! Runs a test in a browser.

use std::env;
use std::path::{Path, PathBuf};
use std::rc::Rc;
use std::time::Duration;

use tokio::task::LocalSet;
use tokio::time::timeout;

use crate::browser::Browser;
use crate::page::Page;
use crate::pool::Slot;
use crate::session::Session;
use crate::site::{self, Site};

/// Timeout of a test. Long, for journeys on slow machines.
const TEST_WITHIN: Duration = Duration::from_secs(900);

/// Link to the scenario that most tests use.
pub(crate) const BILLING: &str = "#v=1&story=billing";

/// Link to the same without its fence.
pub(crate) const UNFENCED_BILLING: &str = "#v=1&story=billing&=store.billing.kind=unfenced";

/// Runs a test on the page in a new tab, with the scenario `billing`. Fails if the browser's console has
/// errors. A failed test saves a screenshot.
pub(crate) fn on_page<Done: Future<Output = ()> + 'static>(
    name: &'static str,
    test: impl FnOnce(Page) -> Done + 'static,
) {
    on_link(name, BILLING, test);
}

/// Same as [`on_page`] for another query or link.
pub(crate) fn on_link<Done: Future<Output = ()> + 'static>(
    name: &'static str,
    link: &str,
    test: impl FnOnce(Page) -> Done + 'static,
) {
    let link = link.to_owned();
    in_browser(name, Site::of(dist()), async move |page| {
        page.open(&link).await;
        test(page).await;
    });
}

/// Defines a test whose parts share one load of the page, and the results of its searches. Each part is an
/// `async fn(&Page)`, and begins after [`Page::start_over`]. A query such as `"?measure"` can follow the name.
macro_rules! journey {
    ($name:ident $(, $query:literal)?: $($part:ident,)+) => {
        #[test]
        fn $name() {
            let link = [$($query,)? $crate::driver::BILLING].concat();
            $crate::driver::on_link(stringify!($name), &link, async |page| {
                $(
                    println!("{}", stringify!($part));
                    page.start_over().await;
                    $part(&page).await;
                )+
            });
        }
    };
}
pub(crate) use journey;

/// Same as [`on_page`] for any site. The test opens the page itself.
pub(crate) fn in_browser<Done: Future<Output = ()> + 'static>(
    name: &'static str,
    site: Site,
    test: impl FnOnce(Page) -> Done + 'static,
) {
    let browser = Browser::chosen();
    let mut slot = Slot::wait();
    let session = slot.session.take().unwrap_or_else(|| Session::start(browser));
    let is_reusable = LocalSet::new().block_on(&session.runtime, async {
        let address = site::serve(site).await;
        let page = Page {
            client: session.client.clone(),
            browser,
            address,
            has_changed_browser: Rc::default(),
            last_press: Rc::default(),
        };
        let steps = page.clone();
        let run = tokio::task::spawn_local(async move {
            timeout(TEST_WITHIN, test(steps.clone())).await.expect("the test ends in time");
            assert_eq!(steps.console_errors().await, [""; 0], "the console has errors");
        });
        if let Err(failure) = run.await {
            let screenshot = page.save_screenshot(&format!("failed-{name}")).await;
            eprintln!("{name}: the browser showed {}", screenshot.display());
            std::panic::resume_unwind(failure.into_panic());
        }
        // Errors from closing this page must not fail the next test.
        !page.has_changed_browser.get()
            && session.reset().await
            && page.focus_tab().await
            && page.console_errors().await.is_empty()
    });
    slot.session = is_reusable.then_some(session);
}

/// Returns the workspace's folder.
pub(crate) fn workspace() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).parent().expect("the crate is in the workspace").to_path_buf()
}

/// Returns the folder of the built page.
pub(crate) fn dist() -> PathBuf {
    env::var_os("FENCEPOST_DIST").map_or_else(|| workspace().join("dist"), PathBuf::from)
}

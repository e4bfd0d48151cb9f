//! Accessibility: axe finds no serious problem in any view and theme, the keyboard reaches every
//! control, and at 200 % zoom nothing is cut off.

use fantoccini::key::Key;
use serde_json::{Value, json};

use crate::driver::{journey, on_page};
use crate::page::Page;

/// Variable with the path of axe's script. `cargo xtask test e2e` sets it.
const AXE: &str = "FENCEPOST_AXE";

/// Returns axe's findings that are serious or critical, with the affected elements.
pub(crate) async fn findings(page: &Page) -> Vec<String> {
    findings_with(page, json!({})).await
}

/// Same as [`findings`] for the rules about colours, which are all that a theme can break.
pub(crate) async fn findings_about_colours(page: &Page) -> Vec<String> {
    findings_with(page, json!({ "runOnly": ["color-contrast", "link-in-text-block"] })).await
}

async fn findings_with(page: &Page, options: Value) -> Vec<String> {
    if page.run("return 'axe' in window", vec![]).await == false {
        let script =
            std::env::var(AXE).unwrap_or_else(|_| panic!("{AXE} must be the path of axe-core's axe.min.js"));
        let axe = std::fs::read_to_string(&script).unwrap_or_else(|error| panic!("{script}: {error}"));
        page.run(&format!("{axe}; return true"), vec![]).await;
    }
    let run = "const [options, done] = arguments;
        window.axe.run(document, { ...options, resultTypes: ['violations'] }).then(
            result => done(result.violations
                .filter(each => each.impact === 'serious' || each.impact === 'critical')
                .map(each => each.id + ': ' + each.help + ': ' + each.nodes.map(node => node.target.join(' ')).join(', '))),
            error => done(['axe: ' + error]));";
    let found = page.client.execute_async(run, vec![options]).await.expect("axe runs in the page");
    serde_json::from_value(found).expect("axe returns strings")
}

#[test]
fn axe_finds_nothing_serious_in_any_view() {
    on_page("axe", async |page| {
        for scheme in ["light", "dark"] {
            page.prefer(scheme).await;
            let look = async || match scheme {
                "light" => findings(&page).await,
                _ => findings_about_colours(&page).await,
            };
            page.select("a-pause").await;
            for tab in ["why", "events", "tune", "tries", "charts", "code", "words", "legend", "now", "setup"]
            {
                page.open_tab(tab).await;
                page.run("for (const more of document.querySelectorAll('.more')) more.open = true", vec![])
                    .await;
                assert_eq!(look().await, [""; 0], "{scheme}, {tab}");
            }
            for menu in ["#all-faults summary", "#more summary"] {
                page.click(menu).await;
                assert_eq!(look().await, [""; 0], "{scheme}, {menu}");
                page.click(menu).await;
            }
            page.compare("store.billing.kind=unfenced").await;
            page.click("#closer").await;
            page.click_event(12).await;
            page.click("#export summary").await;
            assert_eq!(look().await, [""; 0], "{scheme}, compared and closer");
            page.click("#export summary").await;
            page.click("#compare-close").await;
            page.click("#whole").await;
        }
    });
}

journey! {
    keyboard_zoom_and_reduced_motion:
    every_control_is_reached_by_keyboard,
    arrow_keys_move_between_events,
    at_twice_the_size_nothing_is_cut_off,
    reduced_motion_is_respected,
}

/// The Tab key reaches every control, and every control has a name.
async fn every_control_is_reached_by_keyboard(page: &Page) {
    let script = "const shown = e => e.offsetParent !== null || getComputedStyle(e).position === 'fixed';
        const all = [...document.querySelectorAll('button, select, input, textarea, a[href], summary, [tabindex]')]
            .filter(e => shown(e) && !e.disabled && !e.closest('[hidden]'));
        // Arrow keys reach the tabs and the events. Setup has a field for each name and duration.
        return all.filter(e => e.tabIndex < 0 && !e.matches('[role=tab], .side-content, .length, .caption .editable, #events tbody button')).map(e => e.outerHTML.slice(0, 90))";
    assert_eq!(page.strings(script, vec![]).await, [""; 0], "the Tab key does not reach these");
    let focus = "const nameless = [];
        for (const e of document.querySelectorAll('button, select, input, [tabindex=\"0\"]')) {
            const label = e.getAttribute('aria-label') || e.textContent.trim() || e.labels?.[0]?.textContent.trim()
                || e.getAttribute('aria-labelledby') || e.title;
            if (!label) nameless.push(e.outerHTML.slice(0, 90));
        }
        return nameless";
    assert_eq!(page.strings(focus, vec![]).await, [""; 0], "these have no name");
}

/// The table of events is one tab stop, with arrow keys inside.
async fn arrow_keys_move_between_events(page: &Page) {
    page.open_tab("events").await;
    let stops = "return document.querySelectorAll('#events tbody [tabindex=\"0\"]').length";
    assert_eq!(page.number(stops).await, 1.0);
    let focused = "return document.activeElement.closest('tr')?.dataset.event ?? ''";
    let current = page.attr("#events [aria-current]", "data-event").await;
    page.run("document.querySelector('#events tbody [tabindex=\"0\"]').focus()", vec![]).await;
    assert_eq!(page.run(focused, vec![]).await, current.as_str());
    page.keys("#events tbody [tabindex='0']", &Key::Down.to_string()).await;
    let next = current.parse::<u32>().expect("events have numbers") + 1;
    assert_eq!(page.run(focused, vec![]).await, next.to_string().as_str());
}

/// At 200 % zoom a window of 1400 pixels has 700 CSS pixels. The page does not scroll sideways.
async fn at_twice_the_size_nothing_is_cut_off(page: &Page) {
    page.resize(700, 450).await;
    let wide = "return document.documentElement.scrollWidth <= window.innerWidth";
    page.shown("no sideways scrolling", wide).await;
    page.screenshot("look-200").await;
    assert_eq!(page.run(wide, vec![]).await, Value::Bool(true));
}

/// With reduced motion nothing on the page is animated.
async fn reduced_motion_is_respected(page: &Page) {
    page.prefer_less_motion().await;
    let moving = "return [...document.querySelectorAll('*')].filter(e => {
            const style = getComputedStyle(e);
            const lasts = text => text.split(',').some(part => parseFloat(part) > 0.02);
            return lasts(style.transitionDuration) || (style.animationName !== 'none' && lasts(style.animationDuration));
        }).map(e => e.className || e.tagName)";
    assert_eq!(page.strings(moving, vec![]).await, [""; 0]);
}

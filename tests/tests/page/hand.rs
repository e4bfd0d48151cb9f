//! Things that the hand can rely on in every gesture. `slow/pictures/editing.rs` has the editor's laws.

use fantoccini::key::Key;

use crate::appearance::wait_two_frames;
use crate::driver::{in_browser, journey};
use crate::embeds::{go, html, shows_run_of};
use crate::input::Pointer;
use crate::page::Page;

const MOUSE: Pointer = Pointer::Mouse;
const STORY: &str = "double-charge";
const PAUSE: &str = "[data-fault='pause']";

journey! {
    a_gesture_does_what_the_hand_expects:
    a_fault_is_dragged_to_another_lane,
    keys_change_the_lane_and_escape_takes_them_back,
    a_lane_says_why_it_refuses_a_fault,
    escape_takes_back_a_slider,
    no_tooltip_follows_a_release,
    a_phone_has_remove_in_its_toolbar,
}

async fn open(page: &Page, story: &str) {
    page.enter(&format!("#v=1&story={story}")).await;
    page.shows_run_of(story, None, &[]).await;
    page.comes_to_rest().await;
}

async fn hold_over_last_worker(page: &Page, fault: &str) {
    let from = page.seen(fault).await.middle();
    let (_, y) = page.seen(".caption:nth-last-child(2)").await.middle();
    page.press(MOUSE, from).await;
    page.move_pointer(MOUSE, from, (from.0, y), 4).await;
}

async fn a_fault_is_dragged_to_another_lane(page: &Page) {
    open(page, STORY).await;
    hold_over_last_worker(page, PAUSE).await;
    page.release(MOUSE).await;
    page.shows_run_of(STORY, None, &[("fault.pause.on", "B")]).await;
    page.click("#undo").await;
    page.shows_run_of(STORY, None, &[]).await;
}

async fn keys_change_the_lane_and_escape_takes_them_back(page: &Page) {
    open(page, STORY).await;
    // One script sends all keys, so that the series cannot end between them.
    let series = "for (const [key, altKey] of [['ArrowLeft', false], ['ArrowDown', true], ['Escape', false]])
        document.querySelector(arguments[0]).dispatchEvent(new KeyboardEvent('keydown', { key, altKey, bubbles: true }))";
    page.run(series, vec![PAUSE.into()]).await;
    page.comes_to_rest().await;
    page.shows_run_of(STORY, None, &[]).await;
    page.cannot_undo().await;
    page.keys(PAUSE, &format!("{}{}", Key::Alt, Key::Down)).await;
    page.shows_run_of(STORY, None, &[("fault.pause.on", "B")]).await;
}

async fn a_lane_says_why_it_refuses_a_fault(page: &Page) {
    open(page, "lost-token").await;
    hold_over_last_worker(page, "[data-fault='failover']").await;
    page.element("#drop-line:not(.visually-hidden)").await;
    let why = page.text("#drop-line b").await;
    page.release(MOUSE).await;
    page.wait_for("the reason", &why, async || page.text(".notice").await).await;
    page.cannot_undo().await;
}

async fn escape_takes_back_a_slider(page: &Page) {
    const SLIDER: &str = "[data-slider='lock.ttl']";
    open(page, "billing").await;
    page.open_tab("tune").await;
    let (before, from) = (page.prop(SLIDER, "value").await, page.seen(SLIDER).await.middle());
    let to = (from.0 + 30.0, from.1);
    page.press(MOUSE, from).await;
    page.move_pointer(MOUSE, from, to, 3).await;
    assert_ne!(page.prop(SLIDER, "value").await, before);
    page.press_key(Key::Escape).await;
    page.move_pointer(MOUSE, to, from, 3).await;
    page.release(MOUSE).await;
    assert_eq!(page.prop(SLIDER, "value").await, before);
    page.shows_run_of("billing", None, &[]).await;
    page.cannot_undo().await;
}

async fn no_tooltip_follows_a_release(page: &Page) {
    open(page, STORY).await;
    let from = page.seen(PAUSE).await.middle();
    let to = (from.0 - 60.0, from.1);
    page.press(MOUSE, from).await;
    page.move_pointer(MOUSE, from, to, 4).await;
    page.release(MOUSE).await;
    page.comes_to_rest().await;
    let near = (to.0 + 3.0, to.1);
    page.move_pointer(MOUSE, to, near, 2).await;
    wait_two_frames(page).await;
    page.element(".tip[hidden]").await;

    let away = (to.0, page.seen(".caption:nth-last-child(2)").await.middle().1);
    page.move_pointer(MOUSE, near, away, 2).await;
    page.move_pointer(MOUSE, away, to, 2).await;
    page.element(".tip:not([hidden])").await;
}

async fn a_phone_has_remove_in_its_toolbar(page: &Page) {
    page.resize(390, 844).await;
    open(page, "two-leaders").await;
    page.run("scrollTo(0, 0); document.querySelector('[data-fault]').focus({ preventScroll: true })", vec![])
        .await;
    page.press(Pointer::Finger, page.place(".dock #remove-fault").await.middle()).await;
    page.release(Pointer::Finger).await;
    page.shown("no fault", "return !document.querySelector('[data-fault]')").await;
}

#[test]
fn a_figure_keeps_its_keys_and_its_menu_from_the_host() {
    const ROOT: &str = "document.querySelector('fence-post').shadowRoot";
    in_browser("figure-host", html(), async |page| {
        go(&page, "").await;
        let add =
            "document.body.innerHTML = '<main tabindex=-1><fence-post story=billing></fence-post></main>';
            window.heard = []; addEventListener('keydown', event => heard.push(event.key))";
        page.run(add, vec![]).await;
        shows_run_of(&page, 0, "billing", None, &[]).await;
        page.run(&format!("{ROOT}.querySelector('[data-fault]').focus()"), vec![]).await;
        page.run(
            &format!(
                "for (const key of ['.', '+', 'x']) {ROOT}.activeElement.dispatchEvent(
                    new KeyboardEvent('keydown', {{ key, bubbles: true, composed: true, cancelable: true }}))"
            ),
            vec![],
        )
        .await;
        assert_eq!(page.strings("return heard", vec![]).await, ["x"]);

        for (next, stays_open) in [
            ("document.querySelector('main')".to_owned(), true),
            (format!("{ROOT}.querySelector('#play')"), false),
        ] {
            let leave = format!(
                "const menu = {ROOT}.querySelector('#more'); menu.open = true; menu.firstElementChild.focus();
                {next}.focus(); return menu.open"
            );
            assert_eq!(page.run(&leave, vec![]).await, stays_open, "{next}");
        }
    });
}

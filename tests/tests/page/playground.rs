//! The playground, from the first story to the repair, with the page's controls alone.

use fantoccini::key::Key;

use crate::accessibility::findings;
use crate::appearance::{FIND_MISPLACED, wait_two_frames};
use crate::driver::{dist, in_browser};
use crate::input::Pointer;
use crate::page::Page;
use crate::site::Site;

/// The goals that ask for damage, each with its fault and a lane for it.
pub(crate) const ATTACKS: [(&str, &str, &str); 3] = [
    ("pause", "pause", ".caption:nth-last-child(3)"),
    ("clock", "clock-skew", ".caption.lock"),
    ("failover", "failover", ".caption.lock"),
];

pub(crate) async fn is_at_goal(page: &Page, name: &str) {
    page.element(&format!("#playground [data-goal='{name}'][aria-current]")).await;
}

/// Drags a fault onto a lane, a second after the first grant.
pub(crate) async fn drop_fault(page: &Page, pointer: Pointer, fault: &str, lane: &str) {
    let chip = page.seen(&format!("[data-add='{fault}']")).await.middle();
    page.seek_start().await;
    page.keys("#playhead", &format!("{}{}", Key::Shift, Key::Right)).await;
    wait_two_frames(page).await;
    let from = page.pick_up(pointer, chip).await;
    let (lane, x) = (page.seen(lane).await, page.seen(".playhead").await.x);
    page.move_pointer(pointer, from, (x, lane.y + lane.h - 1.0), 6).await;
    page.release(pointer).await;
}

#[test]
fn all_five_goals_are_reached_by_mouse_and_by_touch() {
    for (pointer, (width, height)) in [(Pointer::Mouse, (1366, 768)), (Pointer::Finger, (390, 720))] {
        in_browser("playground", Site::of(dist()), async move |page| {
            page.open("").await;
            page.resize(width, height).await;
            page.open_place(6).await;
            for (goal, fault, lane) in ATTACKS {
                is_at_goal(&page, goal).await;
                page.shows_run_of("playground", None, &[]).await;
                assert_eq!(page.texts("#playground-done").await, [""; 0]);
                page.screenshot(&format!("playground-{goal}-{width}-before")).await;
                drop_fault(&page, pointer, fault, lane).await;
                page.element("#playground-done").await;
                page.says_part("charged twice").await;
                wait_two_frames(&page).await;
                page.screenshot(&format!("playground-{goal}-{width}")).await;
                assert_eq!(page.strings(FIND_MISPLACED, vec![]).await, [""; 0]);
                page.click("#playground-on").await;
            }
            page.watch_work().await;
            repairs_billing(&page).await;
            repairs_the_provider(&page).await;
            assert_eq!(page.attrs("#playground .goals .done", "data-goal").await.len(), 5);
            page.click("#playground-on").await;
            assert_eq!(page.texts("#playground-summary li").await.len(), 5);
            let names_etcd =
                async || page.texts("#playground-unneeded").await.concat().contains("the check and etcd");
            page.wait_for("the unneeded cards", &true, names_etcd).await;
            assert_eq!(findings(&page).await, [""; 0]);
            page.click("#playground-own").await;
            page.element("#new[open]").await;
        });
    }
}

async fn switch_on(page: &Page, card: &str) {
    page.click(&format!("[data-card='{card}']")).await;
    page.element(&format!("[data-card='{card}'][aria-checked='true']")).await;
}

async fn attack_again(page: &Page) {
    page.click("#attack.main:not([hidden])").await;
}

/// Switches on a card that stops the attack on the screen. That attack stays, and reaches no goal.
async fn stops_attack_with(page: &Page, card: &str) {
    let attack = page.attrs("[data-fault]", "data-fault").await;
    switch_on(page, card).await;
    page.element("#attack.main").await;
    page.becomes_idle().await;
    assert_eq!(page.attrs("[data-fault]", "data-fault").await, attack);
    assert_eq!(page.texts("#playground-done, #verdict.bad, #verdict.good").await, [""; 0]);
}

/// Checks that the first screen has all lanes, so that no pinned copy of the store covers a worker.
async fn has_lanes_in_view(page: &Page) {
    page.run("scrollTo(0, 0)", vec![]).await;
    wait_two_frames(page).await;
    let script = "const isInView = (caption) => caption.getBoundingClientRect().bottom < innerHeight;
        return [...document.querySelectorAll('.caption')].every(isInView) && !document.querySelector('.pinned:not([hidden])')";
    page.shown("all lanes", script).await;
}

/// Waits for an attack whose id has this word.
async fn is_defeated_by(page: &Page, kind: &str) {
    page.says_part("Your repair fails").await;
    let has_attack =
        async || page.attrs("[data-fault]", "data-fault").await.iter().all(|id| id.contains(kind));
    page.wait_for(kind, &true, has_attack).await;
    page.element("#verdict.bad").await;
    assert_eq!(page.texts("#playground-done").await, [""; 0]);
}

async fn repairs_billing(page: &Page) {
    is_at_goal(page, "repair").await;
    page.says_part("charged twice").await;
    assert_eq!(page.attrs("[data-card]", "data-card").await.len(), 6);
    has_lanes_in_view(page).await;
    switch_on(page, "Fence").await;
    is_defeated_by(page, "pause").await;
    assert_eq!(findings(page).await, [""; 0]);
    assert_eq!(page.strings(FIND_MISPLACED, vec![]).await, [""; 0]);
    stops_attack_with(page, "RaiseFirst").await;
    page.says_part("rejected").await;
    attack_again(page).await;
    is_defeated_by(page, "crash").await;
    has_lanes_in_view(page).await;
    stops_attack_with(page, "Etcd").await;
    attack_again(page).await;
    page.element("#playground-done").await;
    page.says_part("rejected").await;
    has_lanes_in_view(page).await;
    page.element("#verdict.good").await;
    page.click("#playground-on").await;
}

async fn repairs_the_provider(page: &Page) {
    is_at_goal(page, "provider").await;
    assert_eq!(page.attrs("[data-card]:disabled", "data-card").await, ["Fence", "RaiseFirst"]);
    assert_eq!(page.attrs("[data-card][aria-checked='true']", "data-card").await, ["Etcd"]);
    has_lanes_in_view(page).await;
    switch_on(page, "Check").await;
    is_defeated_by(page, "slow-provider").await;
    stops_attack_with(page, "IdempotencyKey").await;
    attack_again(page).await;
    page.element("#playground-done").await;
    page.element("#verdict.good").await;
}

#[test]
fn a_link_keeps_its_run_and_runs_judge_any_edit() {
    in_browser("playground-repair", Site::of(dist()), async |page| {
        page.open("#v=1&story=playground&tab=goal,repair").await;
        page.resize(1366, 768).await;
        page.element("#verdict.warn #attack.main").await;
        page.shows_run_of("playground", None, &[]).await;
        attack_again(&page).await;
        page.element("#verdict.bad").await;

        page.open_tab("repair").await;
        page.click("#playground-settings summary").await;
        page.choose("#repair [data-path='store.billing.kind']", "external-api").await;
        page.fill("#repair [data-path='store.billing.idempotency.retention']", "24h").await;
        attack_again(&page).await;
        page.element("#playground-done").await;
        page.element("#playground-tried").await;
        assert_eq!(findings(&page).await, [""; 0]);
        page.shown(
            "the link",
            "return location.hash.includes('tab=goal,repair') && location.hash.includes('24h')",
        )
        .await;

        // The judgement is that of one repair.
        page.fill("#repair [data-path='store.billing.idempotency.retention']", "2m").await;
        page.element("#attack.main").await;
        assert_eq!(page.texts("#playground-done").await, [""; 0]);
        page.click("#undo").await;
        page.element("#playground-done").await;

        // An attack is an undo step of its own.
        page.click("#redo").await;
        attack_again(&page).await;
        page.element("#verdict.bad").await;
        page.click("#undo").await;
        page.element("#verdict.warn #attack.main").await;
        assert_eq!(page.texts("#playground-done").await, [""; 0]);
    });
}

#[test]
fn play_shows_an_election_beside_the_timeline_or_in_its_place() {
    in_browser("election", Site::of(dist()), async |page| {
        page.prefer_less_motion().await;
        page.open("#v=1&story=kleppmann-gc-pause&+fault={id=%22f%22,kind=%22failover%22,at=%224300ms%22,for=%2210s%22}").await;
        for (width, picture) in [(1366, "#now canvas"), (390, "#now-in-place canvas")] {
            page.resize(width, 768).await;
            page.seek_start().await;
            let mut shown = Vec::new();
            for _ in 0..12 {
                page.click("#step-on").await;
                wait_two_frames(&page).await;
                shown.push(!page.texts(picture).await.is_empty());
            }
            // The commit has three stages, and three steps lead to the crash. Four stages and the step of the new leader
            // follow, and then the write.
            assert_eq!(shown, [&[true; 3][..], &[false; 3], &[true; 5], &[false]].concat(), "{width}");
            page.click("#show-result").await;
        }
    });
}

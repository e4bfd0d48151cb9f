//! The page shows tested causes, and answers each move.

use fantoccini::key::Key;
use fencepost_tests::played;
use scenario::{FaultRole, Move, Run};

use crate::banner::Host;
use crate::driver::journey;
use crate::input::Pointer;
use crate::page::{Page, edited};

async fn shows_answer(page: &Page, run: &Run, latest: Move<'_>) {
    let run = run.clone().explained();
    let mut banner = run.banner(latest);
    if let Move::Selected(id) = latest {
        let answer = banner.details.pop().unwrap();
        let index = run.topology.faults.iter().position(|fault| &*fault.id == id).unwrap();
        let is_in_steps = matches!(run.focus.faults[index].role, FaultRole::Causes | FaultRole::Changes);
        let shown = if is_in_steps { String::new() } else { answer };
        page.wait_for("what the fault did", &shown, async || page.text("#selected #fault-answer").await)
            .await;
    }
    let details =
        async || page.texts("#run-details, #run-change.visually-hidden").await.join(" ").trim().to_owned();
    page.wait_for("the details", &banner.details.join(" "), details).await;
    page.shows_banner(Host::Page, "the answer", banner).await;
}

journey! {
    faults_are_explained:
    a_selected_fault_has_a_sentence_unless_the_steps_tell_its_effect,
    a_drag_gets_its_answer_when_the_pointer_rests,
    an_edit_and_its_undo_are_compared_with_the_run_before,
    a_wait_is_listed_part_by_part,
}

async fn a_wait_is_listed_part_by_part(page: &Page) {
    assert_eq!(page.texts("#wait").await, [""; 0]);
    page.enter("#v=1&story=chubby").await;
    let parts: Vec<String> = played("chubby", None, &[])
        .focus
        .wait_totals()
        .into_iter()
        .map(|(_, text)| text.to_owned())
        .collect();
    page.wait_for("the reasons", &parts, async || page.texts("#wait dd").await).await;
    assert_eq!(page.texts("#wait dt").await[..2], ["12 s", "60 s"]);
}

async fn a_selected_fault_has_a_sentence_unless_the_steps_tell_its_effect(page: &Page) {
    let run = played("billing", None, &[]);
    for fault in &run.topology.faults {
        page.enter(&format!("#v=1&story=billing&fault={}", fault.id)).await;
        shows_answer(page, &run, Move::Selected(&fault.id)).await;
    }
}

async fn a_drag_gets_its_answer_when_the_pointer_rests(page: &Page) {
    let (block, second) = page.pause_block().await;
    let from = block.middle();
    page.press(Pointer::Mouse, from).await;
    page.move_pointer(Pointer::Mouse, from, (from.0 + 1.5 * second, from.1), 5).await;
    let at = page.value("[data-field='a-pause.at']").await;
    let run = played("billing", None, &[("fault.a-pause.at", &at)]);
    let before = played("billing", None, &[]);
    shows_answer(page, &run, Move::Edited(&before)).await;
    page.release(Pointer::Mouse).await;
    shows_answer(page, &run, Move::Edited(&before)).await;

    // A click selects the fault again, and so asks what it does.
    let (block, _) = page.pause_block().await;
    page.press(Pointer::Mouse, block.middle()).await;
    page.release(Pointer::Mouse).await;
    shows_answer(page, &run, Move::Selected("a-pause")).await;
}

async fn an_edit_and_its_undo_are_compared_with_the_run_before(page: &Page) {
    page.enter("#v=1&story=billing").await;
    let fenced = played("billing", None, &[]).explained();
    let unfenced = played("billing", None, &[("store.billing.kind", "unfenced")]).explained();
    page.click("#fence-switch").await;
    shows_answer(page, &unfenced, Move::Edited(&fenced)).await;
    page.click("#undo").await;
    shows_answer(page, &fenced, Move::Edited(&unfenced)).await;

    page.keys("[data-length='lock.ttl']", &format!("{}{}", Key::Shift, Key::Right)).await;
    shows_answer(page, &edited("billing", &[("lock.ttl", "11s")]), Move::Edited(&fenced)).await;
}

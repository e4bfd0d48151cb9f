//! The page shows tested causes, and answers each move.

use fencepost_tests::played;
use scenario::Run;

use crate::driver::journey;
use crate::input::Pointer;
use crate::page::Page;

async fn shows_explanation(page: &Page, run: Run, fault: &str) {
    let index =
        run.topology.faults.iter().position(|known| *known.id == *fault).expect("the run has the fault");
    let focus = run.explained().focus;
    let effect = &focus.faults[index];
    page.wait_for("the fault's sentence", &effect.text, async || {
        page.text("#fault-effect").await.trim().to_owned()
    })
    .await;
    assert_eq!(page.attr("#fault-effect", "data-role").await, effect.role.word());
    assert_eq!(page.text(".verdict-because").await, focus.cause);
}

async fn shows_answer(page: &Page, run: &Run, before: &Run) {
    let answer = run.answer_since(before).expect("both runs are whole");
    page.wait_for("the answer", &answer, async || page.text("#fault-effect").await.trim().to_owned()).await;
    let cause = run.clone().explained().focus.cause;
    page.wait_for("the cause", &cause, async || page.text(".verdict-because").await).await;
}

journey! {
    faults_are_explained:
    each_selected_fault_has_its_sentence,
    a_drag_gets_its_answer_when_the_pointer_rests_and_the_view_stays,
    an_edit_and_its_undo_are_compared_with_the_run_before,
}

async fn each_selected_fault_has_its_sentence(page: &Page) {
    let run = played("billing", None, &[]);
    for fault in &run.topology.faults {
        page.enter(&format!("#v=1&story=billing&fault={}", fault.id)).await;
        shows_explanation(page, run.clone(), &fault.id).await;
    }
}

async fn a_drag_gets_its_answer_when_the_pointer_rests_and_the_view_stays(page: &Page) {
    let (block, second) = page.pause_block().await;
    let from = block.middle();
    page.press(Pointer::Mouse, from).await;
    page.move_pointer(Pointer::Mouse, from, (from.0 + 1.5 * second, from.1), 5).await;
    let at = page.value("[data-field='a-pause.at']").await;
    let view = page.attr("#in-view", "aria-valuetext").await;
    let run = played("billing", None, &[("fault.a-pause.at", &at)]);
    let before = played("billing", None, &[]);
    shows_answer(page, &run, &before).await;
    page.release(Pointer::Mouse).await;
    shows_answer(page, &run, &before).await;
    assert_eq!(page.attr("#in-view", "aria-valuetext").await, view);

    // A click selects the fault again, and so asks what it does.
    let (block, _) = page.pause_block().await;
    page.press(Pointer::Mouse, block.middle()).await;
    page.release(Pointer::Mouse).await;
    shows_explanation(page, run, "a-pause").await;
}

async fn an_edit_and_its_undo_are_compared_with_the_run_before(page: &Page) {
    page.enter("#v=1&story=billing").await;
    let fenced = played("billing", None, &[]);
    let unfenced = played("billing", None, &[("store.billing.kind", "unfenced")]);
    page.click("#fence-switch").await;
    shows_answer(page, &unfenced, &fenced).await;
    page.click("#undo").await;
    shows_answer(page, &fenced, &unfenced).await;
}

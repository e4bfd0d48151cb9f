//! The servers' logs above the steps: their instant at rest, after a move, and during a drag.

use fencepost_tests::played;
use kernel::SimTime;
use scenario::Run;
use scenario::system::{entry_in_question, log_table};

use crate::accessibility::findings;
use crate::driver::on_link;
use crate::input::Pointer;
use crate::page::Page;

async fn shows_logs(page: &Page, run: &Run, at: SimTime) {
    let wanted = log_table(run, at).unwrap().text();
    page.wait_for("the logs", &wanted, async || text(page).await).await;
}

async fn text(page: &Page) -> String {
    page.strings("return [document.querySelector('#logs-text')?.textContent ?? '']", vec![]).await.remove(0)
}

async fn shows_decision(page: &Page, variant: Option<&str>) {
    let run = played("raft-log", variant, &[]).explained();
    shows_logs(page, &run, entry_in_question(&run).unwrap().decided).await;
}

#[test]
fn a_move_plays_to_its_deciding_instant_or_goes_there_at_once() {
    on_link("logs-moves", "#v=1&story=raft-log", async |page| {
        shows_decision(&page, None).await;
        assert_eq!(findings(&page).await, [""; 0]);
        page.click("#next-move").await;
        page.element(".page.playing").await;
        page.element(".page:not(.playing) .playhead:not(.resting)").await;
        shows_decision(&page, Some("cut-off")).await;

        page.prefer_less_motion().await;
        page.click("#next-move").await;
        shows_decision(&page, Some("behind")).await;
        assert_eq!(page.texts(".page.playing").await, [""; 0]);
        page.click("#next-move").await;
        page.wait_for("no logs", &String::new(), async || text(&page).await).await;
    });
}

#[test]
fn the_logs_show_the_election_during_a_drag_and_otherwise_follow_the_playhead() {
    on_link("logs-drag", "#v=1&story=raft-log", async |page| {
        let run = played("raft-log", None, &[]).explained();
        let block = page.seen("[data-fault='failover']").await;
        page.press(Pointer::Mouse, block.middle()).await;
        shows_logs(&page, &run, entry_in_question(&run).unwrap().new_leader).await;
        page.release(Pointer::Mouse).await;
        shows_decision(&page, None).await;
        page.seek_start().await;
        shows_logs(&page, &run, SimTime::ZERO).await;
    });
}

//! The page does no work while nobody uses it.

use crate::banner::Host;
use crate::driver::{BILLING, on_link};
use crate::input::Pointer;
use crate::page::Page;

/// Keeps the timers, frames and questions to workers that the program has asked for, until their callbacks have run.
const WATCH: &str = "
    window.pending = new Set();
    window.requests = 0;
    const begin = (key) => { window.requests += 1; pending.add(key) };
    for (const [ask, cancel] of [['setTimeout', 'clearTimeout'], ['setInterval', 'clearInterval'], ['requestAnimationFrame', 'cancelAnimationFrame']]) {
        const [askBrowser, cancelInBrowser] = [window[ask], window[cancel]];
        window[ask] = (then, ...rest) => {
            // The driver has timers too.
            if (!new Error().stack.includes('wasm')) return askBrowser(then, ...rest);
            const id = askBrowser((...all) => {
                then(...all);
                if (ask !== 'setInterval') pending.delete(ask + id);
            }, ...rest);
            begin(ask + id);
            return id;
        };
        window[cancel] = (id) => { pending.delete(ask + id); cancelInBrowser(id) };
    }
    const post = Worker.prototype.postMessage;
    Worker.prototype.postMessage = function (...all) {
        const question = {};
        begin(question);
        this.addEventListener('message', () => pending.delete(question), { once: true });
        post.apply(this, all);
    }";

impl Page {
    /// Begins to watch the work that the program schedules.
    pub(crate) async fn watch_work(&self) {
        self.run(WATCH, vec![]).await;
    }

    /// Waits until the program has scheduled work since [`Page::watch_work`], and has none left. What has not
    /// happened by then does not happen without new input.
    pub(crate) async fn becomes_idle(&self) {
        self.shown("an idle program", "return requests > 0 && pending.size === 0").await;
    }
}

#[test]
fn the_searches_after_a_drag_end_and_nothing_else_is_scheduled() {
    on_link("idle", &format!("?search{BILLING}"), async |page| {
        page.watch_work().await;
        let (block, second) = page.pause_block().await;
        let (from, to) = (block.middle(), (block.middle().0 + second, block.middle().1));
        page.press(Pointer::Mouse, from).await;
        page.move_pointer(Pointer::Mouse, from, to, 5).await;
        page.release(Pointer::Mouse).await;
        page.has_checked_other_faults(Host::Page).await;
        page.becomes_idle().await;
        assert_ne!(page.text("#outcomes-text").await, "");
    });
}

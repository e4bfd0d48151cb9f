//! Compares the banner of the page or of a figure with that of a native run.

use explore::PLAYGROUND;
use fencepost_tests::case;
use scenario::{Banner, Move, Run};
use timeline::colour_style;

use crate::page::Page;

/// The element that has a banner.
#[derive(Clone, Copy)]
pub(crate) enum Host {
    Page,
    Figure(usize),
}

impl Host {
    /// Returns a script in which `root` is the document, or the shadow root of the figure.
    pub(crate) fn script(self, body: &str) -> String {
        match self {
            Self::Page => format!("const root = document; {body}"),
            Self::Figure(nth) => {
                format!("const root = document.querySelectorAll('fence-post')[{nth}]?.shadowRoot; {body}")
            }
        }
    }
}

fn texts(banner: Banner) -> Vec<String> {
    vec![format!("verdict {}", colour_style(banner.colour).class), banner.headline, banner.cause]
}

impl Page {
    async fn banner(&self, host: Host) -> Vec<String> {
        let read = "const banner = root?.querySelector('#verdict');
            const text = css => banner.querySelector(css).textContent.trim();
            return banner ? [banner.className, text('.verdict-sentence'), text('.verdict-because')] : []";
        self.strings(&host.script(read), vec![]).await
    }

    /// Waits for this colour, headline and sentence.
    pub(crate) async fn shows_banner(&self, host: Host, what: &str, banner: Banner) {
        self.wait_for(what, &texts(banner), async || self.banner(host).await).await;
    }

    /// Waits for the banner of an explained run, after any move.
    pub(crate) async fn shows_banner_of(&self, host: Host, what: &str, run: &Run) {
        let opened = run.banner(Move::Opened);
        // The playground has its own colours and sentences.
        if run.scenario.title == case(PLAYGROUND, None).document.scenario().unwrap().title
            && matches!(host, Host::Page)
        {
            return self.says(&opened.headline).await;
        }
        self.shows_banner(host, what, opened).await;
    }

    /// Waits until the banner's control has its final answer, unless the run has damage.
    pub(crate) async fn has_checked_other_faults(&self, host: Host) {
        assert!(self.attrs("[data-no-search]", "lang").await.is_empty(), "open the page with `?search`");
        let is_over =
            "return root.querySelector('#other-faults').matches('[hidden], :not([data-state=open])')";
        self.shown("the end of the search for other faults", &host.script(is_over)).await;
    }
}

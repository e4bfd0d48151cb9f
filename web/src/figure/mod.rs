//! The figure that other pages embed: verdict, timeline and controls of a run. The figures of a
//! page share one WebAssembly instance, and each has its own session.

mod control;
pub(crate) mod frame;
mod host_events;
mod view;

use std::any::Any;
use std::cell::RefCell;
use std::rc::Rc;

use document::Dur;
use js_sys::Function;
use kernel::SimTime;
use leptos::mount::mount_to;
use leptos::prelude::*;
use scenario::link::Link;
use web_sys::HtmlElement;

use crate::state::search::Goal;
use crate::state::session::OpenRequest;
use crate::ui::signal::SetIfChanged as _;
use crate::ui::theme::Theme;
pub use control::ControlFigure;
use host_events::HostEvents;
use view::{Fit, Handles};

/// Source of a figure's document.
#[derive(Clone, Copy)]
pub enum Source<'a> {
    /// Fragment of a link, without the `#`.
    Link(&'a str),
    /// Text of a code block: see [`Link::from_embed`].
    Block(&'a str),
}

impl Source<'_> {
    fn link(self) -> Result<Link, String> {
        match self {
            Self::Link(link) => Link::parse(link),
            Self::Block(block) => Link::from_embed(block),
        }
    }

    fn open(self) -> Result<OpenRequest, String> {
        OpenRequest::of(&self.link()?)
    }
}

/// A mounted figure. Dropping it unmounts the figure.
pub struct Figure {
    parts: Handles,
    place: HtmlElement,
    host_events: HostEvents,
    /// Owns the figure's signals and listeners.
    owner: Owner,
    /// Dropping this unmounts the elements.
    _mounted: Box<dyn Any>,
}

impl Figure {
    /// Mounts a figure in `place`. `app` is the URL of the full page; without it the figure has no
    /// link to the page. `emit` is called with a name and an object for each event.
    ///
    /// # Errors
    ///
    /// Returns the reason if the source is invalid. Then nothing is mounted.
    pub fn new(
        place: HtmlElement,
        source: Source<'_>,
        is_dark: bool,
        app: Option<String>,
        emit: Function,
    ) -> Result<Self, String> {
        let opened = source.open()?;
        let host_events = HostEvents::new(emit);
        let theme = Theme::of(is_dark);
        theme.apply_to(&place);
        let made: Rc<RefCell<Option<Handles>>> = Rc::default();
        let owner = Owner::new();
        let mounted = {
            let (made, theme_root, host_events) = (Rc::clone(&made), place.clone(), host_events.clone());
            owner.with(|| {
                mount_to(place.clone(), move || {
                    let (parts, seen) = view::figure(opened, theme, theme_root, app, Fit::Lanes);
                    host_events.follow(parts.session, parts.playback, parts.conclusion);
                    *made.borrow_mut() = Some(parts);
                    seen
                })
            })
        };
        let parts = made.borrow_mut().take().ok_or("the figure could not be mounted")?;
        Ok(Self { parts, place, host_events, owner, _mounted: Box::new(mounted) })
    }

    /// Opens another source.
    ///
    /// # Errors
    ///
    /// Returns the reason if the source is invalid. Then the figure does not change.
    pub fn show(&self, source: Source<'_>) -> Result<(), String> {
        let opened = source.open()?;
        self.parts.playback.stop();
        self.parts.session.load(opened);
        Ok(())
    }

    /// Moves the playhead to `at_us` microseconds, or to the end if that is earlier.
    pub fn seek(&self, at_us: u64) {
        self.parts.playback.stop();
        self.parts.session.seek(SimTime::from_micros(at_us));
    }

    /// Hides the verdict and everything after an instant such as "4s". `None` shows them again.
    ///
    /// # Errors
    ///
    /// Returns the reason if the instant is invalid. Then nothing changes.
    pub fn hide_after(&self, at: Option<&str>) -> Result<(), String> {
        let at = at.map(str::parse::<Dur>).transpose()?;
        self.parts.session.hide_after(at.map(|at| SimTime::ZERO + at.0));
        Ok(())
    }

    /// Starts the search for damage, which completes the verdict. Otherwise it waits for the reader.
    pub fn complete_verdict(&self) {
        self.parts.is_used.set_if_changed(true);
    }

    /// Shows or hides the picture of the system at the playhead.
    pub fn show_now(&self, is_shown: bool) {
        self.parts.shows_now.set(is_shown);
    }

    /// Puts the servers' logs beside the timeline, or back into the fold with the steps.
    pub fn show_logs(&self, is_shown: bool) {
        self.parts.shows_logs.set(is_shown);
    }

    /// Shows or hides the buttons that add a fault.
    pub fn show_palette(&self, is_shown: bool) {
        self.parts.shows_palette.set(is_shown);
    }

    /// Shows the settings and their tolerances, and searches for a goal such as `outage:30s` if the text has one.
    /// `None` hides them.
    pub fn show_tune(&self, goal: Option<&str>) {
        self.parts.shows_tune.set(goal.is_some());
        self.parts.tuner.goal.set(goal.and_then(Goal::from_link));
    }

    /// Starts playback at the playhead, at `speed` times real time. At the end, starts over.
    pub fn play(&self, speed: u32) {
        self.parts.playback.speed.set(Some(speed.clamp(1, 1_000)));
        if !untrack(|| self.parts.playback.is_at_speed()) {
            self.parts.playback.stop();
            self.parts.playback.toggle();
        }
    }

    /// Pauses playback.
    pub fn pause(&self) {
        self.parts.playback.stop();
    }

    /// Switches to the dark or the light theme.
    pub fn set_dark(&self, is_dark: bool) {
        let theme = Theme::of(is_dark);
        theme.apply_to(&self.place);
        self.parts.theme.set(theme);
    }

    /// Returns the fragment of a link to the open document, without the `#`.
    pub fn link(&self) -> String {
        self.parts.session.link().fragment()
    }

    /// Returns the current document as TOML.
    pub fn document(&self) -> String {
        untrack(|| self.parts.session.edited_document()).document.to_toml()
    }
}

impl Drop for Figure {
    fn drop(&mut self) {
        self.parts.playback.stop();
        self.host_events.disconnect();
        self.owner.cleanup();
    }
}

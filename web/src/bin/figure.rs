//! JavaScript API of the figure, used by `npm/fence-post.js`.

use fencepost_web::Source;
use figure::Block;
use js_sys::Function;
use wasm_bindgen::prelude::wasm_bindgen;
use wasm_bindgen::{JsError, JsValue};
use web_sys::HtmlElement;

fn main() {}

/// A mounted figure. `free()` removes it.
#[wasm_bindgen]
pub struct Figure(fencepost_web::Figure);

#[wasm_bindgen]
impl Figure {
    /// Mounts a figure in `place`. `source` is a link, or the text of a code block if `is_block`.
    /// `app` is the URL of the full page. `emit` is called with a name and an object for each event.
    /// Throws if the source is invalid.
    #[wasm_bindgen(constructor)]
    pub fn new(
        place: HtmlElement,
        source: &str,
        is_block: bool,
        dark: bool,
        app: Option<String>,
        emit: Function,
    ) -> Result<Self, JsError> {
        to_js(fencepost_web::Figure::new(place, source_of(source, is_block), dark, app, emit)).map(Self)
    }

    /// Opens another link or code block. Throws if the source is invalid.
    pub fn show(&self, source: &str, is_block: bool) -> Result<(), JsError> {
        to_js(self.0.show(source_of(source, is_block)))
    }

    /// Moves the playhead to `at_us` microseconds.
    pub fn seek(&self, at_us: f64) {
        self.0.seek(at_us.max(0.0) as u64);
    }

    /// Hides the verdict and everything after an instant such as "4s". Without one, shows them again. Throws if
    /// the instant is invalid.
    pub fn hide_after(&self, at: Option<String>) -> Result<(), JsError> {
        to_js(self.0.hide_after(at.as_deref()))
    }

    /// Starts the search for damage, which completes the verdict.
    pub fn complete_verdict(&self) {
        self.0.complete_verdict();
    }

    /// Shows or hides the picture of the system at the playhead.
    pub fn show_now(&self, is_shown: bool) {
        self.0.show_now(is_shown);
    }

    /// Puts the servers' logs beside the timeline, or back into the fold with the steps.
    pub fn show_logs(&self, is_shown: bool) {
        self.0.show_logs(is_shown);
    }

    /// Shows or hides the buttons that add a fault.
    pub fn show_palette(&self, is_shown: bool) {
        self.0.show_palette(is_shown);
    }

    /// Shows the settings and their tolerances, with a goal if the text has one. `undefined` hides them.
    pub fn show_tune(&self, goal: Option<String>) {
        self.0.show_tune(goal.as_deref());
    }

    /// Starts playback at `speed` times real time, at least 1.
    pub fn play(&self, speed: f64) {
        self.0.play(speed.max(1.0) as u32);
    }

    /// Pauses playback.
    pub fn pause(&self) {
        self.0.pause();
    }

    /// Switches to the dark or the light theme.
    pub fn set_dark(&self, dark: bool) {
        self.0.set_dark(dark);
    }

    /// Returns a link to the open document.
    pub fn link(&self) -> String {
        self.0.link()
    }

    /// Returns the current document as TOML.
    pub fn document(&self) -> String {
        self.0.document()
    }
}

/// A figure with one control.
#[wasm_bindgen]
pub struct ControlFigure(fencepost_web::ControlFigure);

#[wasm_bindgen]
impl ControlFigure {
    /// Creates the figure. `options` has a name and a value for each option. Throws if the source or an option is
    /// invalid.
    #[wasm_bindgen(constructor)]
    pub fn new(source: &str, is_block: bool, options: Vec<String>) -> Result<Self, JsError> {
        let options = block_of(source, options).figure_options();
        to_js(fencepost_web::ControlFigure::new(source_of(source, is_block), &options)).map(Self)
    }

    /// Returns the markup of the figure at its start.
    pub fn html(&self) -> Result<String, JsError> {
        to_js(self.0.html())
    }

    /// Returns the frame at a position of the slider; without one, at its start.
    pub fn frame(&self, position: Option<usize>) -> JsValue {
        self.0.frame(position)
    }
}

/// Returns a link to the scenario of a code block with the options `variant`, `at` and `fault`. `options` is as for
/// [`ControlFigure::new`]. Throws if the block is invalid.
#[wasm_bindgen]
pub fn link_of(source: &str, options: Vec<String>) -> Result<String, JsError> {
    to_js(block_of(source, options).link().map(|link| link.fragment_with_comments()))
}

/// Returns the maximum size of a document in bytes.
#[wasm_bindgen]
pub fn document_bytes_max() -> usize {
    document::limits::TEXT_BYTES_MAX
}

fn block_of(source: &str, options: Vec<String>) -> Block {
    let (mut block, mut options) = (Block::default(), options.into_iter());
    source.clone_into(&mut block.source);
    block.options = std::iter::from_fn(|| options.next().zip(options.next())).collect();
    block
}

fn source_of(source: &str, is_block: bool) -> Source<'_> {
    if is_block { Source::Block(source) } else { Source::Link(source) }
}

fn to_js<T>(done: Result<T, String>) -> Result<T, JsError> {
    done.map_err(|why| JsError::new(&why))
}

//! A figure with one control that is drawn at each move of its slider. `npm/fence-post.js` shows it.

use ::figure::{Figure, Options, Value};
use js_sys::Array;
use timeline::tone_style;
use wasm_bindgen::JsValue;

use super::Source;
use super::host_events::{object, verdict};

/// Least number of positions of a range: about one for every two pixels of the slider.
const POSITIONS: usize = 150;

/// A figure with one control.
pub struct ControlFigure {
    figure: Figure,
    positions: Vec<Value>,
}

impl ControlFigure {
    /// Creates the figure.
    ///
    /// # Errors
    ///
    /// Returns the reason if the source or an option is invalid.
    pub fn new(source: Source<'_>, options: &Options) -> Result<Self, String> {
        let figure = Figure::new(&source.link()?, options)?;
        Ok(Self { positions: figure.positions(POSITIONS), figure })
    }

    /// Returns the markup of the figure at its start.
    ///
    /// # Errors
    ///
    /// Returns the reason if the scenario cannot be run.
    pub fn html(&self) -> Result<String, String> {
        self.figure.html(&self.positions)
    }

    /// Returns the frame at a position of the slider, or at the start, with its document and its verdict. If the
    /// scenario is invalid with that value, the frame has no picture and its summary has the reason.
    pub fn frame(&self, position: Option<usize>) -> JsValue {
        let value = position.and_then(|position| self.positions.get(position)).unwrap_or(self.figure.start());
        let text = ("value", value.text.as_str().into());
        let pictures =
            |[wide, narrow]: [&str; 2]| ("pictures", Array::of2(&wide.into(), &narrow.into()).into());
        let result = match self.figure.run(value) {
            Ok(result) => result,
            Err(why) => {
                return object(&[
                    text,
                    pictures(["", ""]),
                    ("summary", why.into()),
                    ("description", "".into()),
                ]);
            }
        };
        let (picture, (document, run)) = (self.figure.draw(value, &result), &result);
        object(&[
            text,
            pictures([&picture.elements[0], &picture.elements[1]]),
            ("summary", picture.summary.into()),
            ("description", picture.description.into()),
            ("tone", tone_style(picture.tone).class.into()),
            ("listing", picture.listing.into()),
            ("link", picture.link.into()),
            ("document", document.to_toml().into()),
            ("edited", (value != self.figure.start()).into()),
            ("verdict", object(&verdict(run, &run.headline))),
        ])
    }
}

//! The picture "Now" as a self-contained SVG file.

use document::text::instant;
use kernel::SimTime;
use scenario::Run;
use scenario::system::{self, LogTable};

use super::SvgOptions;
use super::image::{SvgImage, TYPE_SCALE_BOLD};
use super::text::number;
use crate::now::{NowLayout, NowOptions, layout_of_logs, layout_with_logs, paint};
use crate::paint::Tint;

/// Width in CSS pixels that suits the picture "Now".
pub const NOW_WIDTH: f64 = 440.0;
/// Greatest width of the system within a wider file.
const SYSTEM_WIDTH_MAX: f64 = 700.0;
/// Margin beside the system, which has a margin of its own.
const MARGIN: f64 = 10.0;
/// Margin with which the logs begin where the steps do.
const LOGS_MARGIN: f64 = 21.0;

/// Returns the SVG of the system at an instant, without heartbeats. [`SvgOptions::view`] has no
/// effect. The output is deterministic.
pub fn now(run: &Run, at: SimTime, options: &SvgOptions) -> String {
    let view = system::view(run, at, false);
    let title = format!("{}, at {}", run.scenario.title, instant(view.at));
    let mut image = SvgImage::empty(options);
    image.words(&title, 15.0, true, Tint::Ink);
    let width = (image.width - 2.0 * MARGIN).min(SYSTEM_WIDTH_MAX);
    let logs = system::log_table(run, at);
    let layout = layout_with_logs(&view, logs.as_ref(), &NowOptions { width, type_scale: TYPE_SCALE_BOLD });
    image.sheet(&layout, (image.width - width) / 2.0);
    image.words(&view.sentence, 13.0, false, Tint::Ink);
    image.height += 14.0;
    image.finish_as(&title, &view.lines().join(" "), options.theme)
}

impl SvgImage {
    /// Adds the logs at the deciding instant, if a step is about one.
    pub(super) fn logs(&mut self, run: &Run) {
        let question = system::entry_in_question(run);
        if let Some(table) = question.and_then(|question| system::log_table(run, question.decided)) {
            self.log_table(&table, LOGS_MARGIN);
        }
    }

    pub(super) fn log_table(&mut self, table: &LogTable, margin: f64) {
        let width = (self.width - 2.0 * margin).min(SYSTEM_WIDTH_MAX);
        self.sheet(&layout_of_logs(table, &NowOptions { width, type_scale: TYPE_SCALE_BOLD }), margin);
    }

    fn sheet(&mut self, layout: &NowLayout, left: f64) {
        let (x, y) = (number(left), number(self.height));
        self.pen.elements.push_str(&format!("<g transform=\"translate({x} {y})\">\n"));
        paint(&mut self.pen, layout);
        self.pen.elements.push_str("</g>\n");
        self.height += layout.height + 6.0;
    }
}

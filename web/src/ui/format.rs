//! Formats times for columns and fields, and pixels for styles. Uses integers only: float
//! formatting would add to the size of the program.

use document::text::{LONG_TIME, length, seconds, time};
use document::{Dur, SignedDur};
use kernel::{SimTime, Span};
use timeline::Rect;

/// Returns a text in lower case. The browser has the tables that `str::to_lowercase` would add to the download.
pub(crate) fn lower_case(text: &str) -> String {
    js_sys::JsString::from(text).to_lower_case().into()
}

/// Formats an instant with at least two decimals, so that the text does not jump while it changes:
/// "19.05 s", "4.00 s". A long time has minutes and hours instead: "12 min 3.5 s".
pub(crate) fn fixed_seconds(at: SimTime) -> String {
    let micros = at.display_micros();
    if at.since(SimTime::ZERO) < LONG_TIME { reading(micros) } else { time(micros) }
}

/// Formats the value of a slider: "250 ms", "15 s", "1 h 30 min".
pub(crate) fn slider_length(span: Span) -> String {
    if span < LONG_TIME { length(span) } else { time(span.display_micros()) }
}

/// Formats a duration for a field, so that it can be read back: "15s", "1h30m".
pub(crate) fn field_length(span: Span) -> String {
    if span < LONG_TIME {
        return Dur(span).to_string();
    }
    time(span.display_micros()).replace("min", "m").replace(' ', "")
}

/// Formats a clock reading in the same way: "−2.95 s".
pub(crate) fn reading(micros: i64) -> String {
    format!("{} s", seconds(micros, 2))
}

/// Formats an instant for a table column: "19.05".
pub(crate) fn seconds_column(at: SimTime) -> String {
    seconds(at.as_micros() as i64, 2)
}

/// Rounds an instant to milliseconds, the precision that the page shows.
pub(crate) fn millis(at: SimTime) -> u64 {
    (at.as_micros() + 500) / 1_000
}

/// Normalizes a duration that the user typed. A number without a unit is in seconds.
pub(crate) fn normalize_duration(text: &str) -> String {
    let text = text.trim();
    let bare = !text.is_empty() && text.chars().all(|c| c.is_ascii_digit() || c == '.');
    // A number of ten digits is a Unix time, and timestamps need their spaces.
    let duration = if bare { format!("{text}s") } else { text.to_owned() };
    if duration.parse::<SignedDur>().is_ok() { duration.replace(' ', "") } else { text.to_owned() }
}

/// Formats pixels for a style, rounded to a tenth.
pub(crate) fn px(pixels: f64) -> String {
    let tenths = (pixels * 10.0).round() as i64;
    let sign = if tenths < 0 { "-" } else { "" };
    format!("{sign}{}.{}px", tenths.abs() / 10, tenths.abs() % 10)
}

/// Formats a rectangle as the style of an element with an absolute position.
pub(crate) fn rect_style(Rect { x, y, w, h }: Rect) -> String {
    format!("left:{};top:{};width:{};height:{}", px(x), px(y), px(w), px(h))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[wasm_bindgen_test::wasm_bindgen_test(unsupported = test)]
    fn instants_that_change_in_place_keep_their_decimals() {
        assert_eq!(fixed_seconds(SimTime::from_millis(19_050)), "19.05 s");
        assert_eq!(fixed_seconds(SimTime::from_millis(4_000)), "4.00 s");
        assert_eq!(fixed_seconds(SimTime::from_micros(1_234_567)), "1.235 s");
        assert_eq!(reading(-2_950_000), "−2.95 s");
        assert_eq!(millis(SimTime::from_micros(1_234_567)), 1_235);
    }

    #[wasm_bindgen_test::wasm_bindgen_test(unsupported = test)]
    fn long_times_have_minutes_and_hours() {
        assert_eq!(fixed_seconds(SimTime::from_millis(723_500)), "12 min 3.5 s");
        assert_eq!(slider_length(Span::from_secs(5_400)), "1 h 30 min");
        for text in ["250ms", "299s", "5m", "12m3.5s", "1h30m"] {
            assert_eq!(field_length(text.parse::<Dur>().unwrap().0), text);
        }
    }

    #[wasm_bindgen_test::wasm_bindgen_test(unsupported = test)]
    fn a_bare_number_is_seconds() {
        for (text, value) in
            [("4.2", "4.2s"), (" 4.2s ", "4.2s"), ("250 ms", "250ms"), ("soon", "soon"), ("", "")]
        {
            assert_eq!(normalize_duration(text), value);
        }
        for text in ["2026-03-02 14:03:23", "1772460203", "1 5s"] {
            assert_eq!(normalize_duration(text), text);
        }
    }

    #[wasm_bindgen_test::wasm_bindgen_test(unsupported = test)]
    fn pixels_are_rounded_to_the_tenth() {
        for (pixels, text) in [(0.0, "0.0px"), (12.34, "12.3px"), (-0.26, "-0.3px"), (7.96, "8.0px")] {
            assert_eq!(px(pixels), text);
        }
    }
}

//! Parses the drift of a clock.

use crate::values::duration::{NumberError, comma_error, scaled};

/// Parses a drift into parts per million: "10 %", "-0.5%", "200 ppm", "80 % slow".
pub fn ppm(text: &str) -> Result<i32, String> {
    let lower = text.trim().to_ascii_lowercase();
    let (sign, size) = match lower.strip_prefix(['-', '−']).or_else(|| lower.strip_suffix("slow")) {
        Some(size) => (-1, size),
        None => (1, lower.strip_prefix('+').or_else(|| lower.strip_suffix("fast")).unwrap_or(&lower)),
    };
    let size = size.trim();
    let (number, scale) = match size.strip_suffix('%') {
        Some(number) => (number, 10_000),
        None => (size.strip_suffix("ppm").unwrap_or(size), 1),
    };
    match scaled(number.trim(), scale).map(i32::try_from) {
        Ok(Ok(size)) => Ok(sign * size),
        Ok(Err(_)) => Err(format!("{text:?} is too large for a drift")),
        Err(NumberError::TooPrecise) => Err(format!("{text:?} is more precise than one part per million")),
        Err(NumberError::Invalid) => Err(comma_error(text)
            .unwrap_or_else(|| format!("{text:?} is not a drift such as \"200 ppm\" or \"-10 %\""))),
    }
}

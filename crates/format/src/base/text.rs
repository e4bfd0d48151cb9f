//! Formats numbers and times for sentences.

use kernel::{SimTime, Span};

/// Quotes that word processors and chat programs put in place of straight ones.
pub(crate) const SMART_QUOTES: [char; 7] = ['“', '”', '„', '‘', '’', '«', '»'];

/// Formats seconds to the millisecond, with at least `decimals_min` decimals: "19.05", "−3".
pub fn seconds(micros: i64, decimals_min: usize) -> String {
    let millis = (micros.unsigned_abs() + 500) / 1_000;
    let mut text = format!("{}.{:03}", millis / 1_000, millis % 1_000);
    let shortest = text.len() - 3 + decimals_min;
    while text.len() > shortest && text.ends_with('0') {
        text.pop();
    }
    if text.ends_with('.') {
        text.pop();
    }
    if micros < 0 && millis > 0 { format!("−{text}") } else { text }
}

/// Formats an instant: "19.05 s".
pub fn instant(at: SimTime) -> String {
    if at == SimTime::NEVER { "never".into() } else { reading(at.display_micros()) }
}

/// Formats an instant without rounding, because a fault needs exactly this start: "12.0001 s".
pub fn exact_instant(at: SimTime) -> String {
    let micros = at.display_micros();
    let digits = format!("{}.{:06}", micros / 1_000_000, micros % 1_000_000);
    format!("{} s", digits.trim_end_matches('0').trim_end_matches('.'))
}

/// Does the same as [`length`], but without rounding.
pub fn exact_time(time: Span) -> String {
    if time.display_micros() % 1_000 == 0 { length(time) } else { exact_instant(SimTime::ZERO + time) }
}

/// Formats a clock reading in microseconds: "−2.95 s".
pub fn reading(micros: i64) -> String {
    format!("{} s", seconds(micros, 0))
}

/// Time from which people read minutes and hours more easily than seconds.
pub const LONG_TIME: Span = Span::from_secs(300);

/// Formats an instant or a duration in microseconds to the millisecond, with minutes and hours from [`LONG_TIME`] on:
/// "19.05 s", "12 min 3.5 s", "2 h".
pub fn time(micros: i64) -> String {
    let millis = (micros.unsigned_abs() + 500) / 1_000;
    if millis * 1_000 < LONG_TIME.as_micros() {
        return reading(micros);
    }
    let (hours, minutes, rest) = (millis / 3_600_000, millis / 60_000 % 60, millis % 60_000);
    let mut parts = Vec::new();
    if hours > 0 {
        parts.push(format!("{hours} h"));
    }
    if minutes > 0 {
        parts.push(format!("{minutes} min"));
    }
    if rest > 0 {
        parts.push(reading(rest as i64 * 1_000));
    }
    format!("{}{}", if micros < 0 { "−" } else { "" }, parts.join(" "))
}

/// Formats a duration: "15 s", "250 ms".
pub fn length(span: Span) -> String {
    offset(span.display_micros())
}

/// Rounds to hundredths of a second from one second on, and to tenths beside minutes: the rest is message delays, and
/// does not matter in a sentence.
pub fn rounded_micros(micros: i64) -> i64 {
    let size = micros.unsigned_abs();
    if size < 1_000_000 {
        return micros;
    }
    let unit = if size < LONG_TIME.as_micros() { 10_000 } else { 100_000 };
    (micros + unit / 2).div_euclid(unit) * unit
}

/// Formats a rounded duration for a sentence, in larger units if it is long: "14.9 s", "59 min",
/// "23 h 59 min".
pub fn rounded_length(span: Span) -> String {
    let micros = span.display_micros();
    let rounded = |unit: i64| (micros + unit / 2) / unit;
    let (parts, large, small) = match rounded(1_000_000) {
        _ if micros < 1_000_000 => return length(span),
        ..300 => return offset(rounded(10_000) * 10_000),
        seconds @ ..3_600 => (seconds, "min", "s"),
        _ => (rounded(60_000_000), "h", "min"),
    };
    match (parts / 60, parts % 60) {
        (whole, 0) => format!("{whole} {large}"),
        (whole, rest) => format!("{whole} {large} {rest} {small}"),
    }
}

/// Formats a signed duration in microseconds: "−3 s". Rounded to the millisecond from 10 ms on,
/// exact below.
pub fn offset(micros: i64) -> String {
    let length = match micros.unsigned_abs() {
        short @ ..10_000 => short,
        long => (long + 500) / 1_000 * 1_000,
    };
    format!("{}{}", if micros < 0 { "−" } else { "" }, Span::from_micros(length))
}

/// Formats the drift of a clock: "80 % slow", "200 ppm fast".
pub fn drift(ppm: i32) -> String {
    let (way, size) = (if ppm < 0 { "slow" } else { "fast" }, ppm.unsigned_abs());
    match size {
        ..1_000 => format!("{size} ppm {way}"),
        _ => format!("{} % {way}", seconds(i64::from(size) * 100, 0)),
    }
}

/// Formats a number with separators: "5,000".
pub fn count(number: u64) -> String {
    let digits = number.to_string();
    let mut text = String::new();
    for (index, digit) in digits.chars().enumerate() {
        if index > 0 && (digits.len() - index).is_multiple_of(3) {
            text.push(',');
        }
        text.push(digit);
    }
    text
}

/// Formats a fencing token: "token 7", or "no token".
pub fn token(token: Option<u64>) -> String {
    token.map_or_else(|| "no token".into(), |token| format!("token {token}"))
}

/// Joins words: "A, B and C".
pub fn join_words<T: AsRef<str>>(words: &[T], conjunction: &str) -> String {
    let words: Vec<&str> = words.iter().map(AsRef::as_ref).collect();
    match words.split_last() {
        None => String::new(),
        Some((last, [])) => (*last).to_owned(),
        Some((last, rest)) => format!("{} {conjunction} {last}", rest.join(", ")),
    }
}

/// Returns the singular of a regular plural: "invoice", "entry", "batch".
pub fn singular(plural: &str) -> String {
    let stem = plural
        .strip_suffix("es")
        .filter(|stem| stem.ends_with(['s', 'x', 'z']) || stem.ends_with("ch") || stem.ends_with("sh"));
    match plural.strip_suffix("ies") {
        Some(stem) => format!("{stem}y"),
        None => stem.or_else(|| plural.strip_suffix('s')).unwrap_or(plural).to_owned(),
    }
}

/// Returns the possessive form of a name: "A's", "workers'".
pub fn possessive(name: &str) -> String {
    if name.ends_with('s') { format!("{name}'") } else { format!("{name}'s") }
}

/// Returns a text with its first letter in upper case.
pub fn capitalised(text: &str) -> String {
    let mut chars = text.chars();
    chars.next().map_or(String::new(), |first| first.to_uppercase().chain(chars).collect())
}

/// Splits a text at the positions where a line may break. A number and its unit stay together
/// ("19.05 s").
pub fn words(text: &str) -> Vec<&str> {
    let mut words = Vec::new();
    let mut from = 0;
    for (at, _) in text.char_indices().filter(|(_, c)| c.is_whitespace()) {
        let (before, after) = (&text[from..at], text[at..].trim_start());
        let unit = after.split(|c: char| !c.is_alphabetic()).next().unwrap_or_default();
        if before.ends_with(|c: char| c.is_ascii_digit()) && matches!(unit, "h" | "min" | "s" | "ms" | "µs")
        {
            continue;
        }
        words.push(before.trim());
        from = at;
    }
    words.push(text[from..].trim());
    words.retain(|word| !word.is_empty());
    words
}

/// Formats a number with its noun: "5,000 invoices", "1 effect".
pub fn quantity(number: u64, many: &str) -> String {
    match number {
        1 => format!("1 {}", singular(many)),
        _ => format!("{} {many}", count(number)),
    }
}

/// Formats a duration as people state it: "3 min", "90 s".
pub fn stated_length(span: Span) -> String {
    const MINUTE: Span = Span::from_secs(60);
    let minutes = span.div_floor(MINUTE);
    match minutes {
        2..60 if MINUTE.times(minutes) == span => format!("{minutes} min"),
        5.. => rounded_length(span),
        _ => length(span),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn instants_keep_their_milliseconds_and_no_more() {
        let text: Vec<String> =
            [0, 19_050_000, 13_000_240, 499, 500, 59_999_600, -3_000_000].map(reading).into();
        assert_eq!(text, ["0 s", "19.05 s", "13 s", "0 s", "0.001 s", "60 s", "−3 s"]);
        assert_eq!(instant(SimTime::NEVER), "never");
    }

    #[test]
    fn long_times_have_minutes_and_hours() {
        let text = [299_999_000, 299_999_600, 723_500_000, 7_200_000_000, -3_601_000_000].map(time);
        assert_eq!(text, ["299.999 s", "5 min", "12 min 3.5 s", "2 h", "−1 h 1 s"]);
    }

    #[test]
    fn columns_have_decimals_to_line_up() {
        assert_eq!(
            [4_000_000, 1_234_567, 19_050_000].map(|micros| seconds(micros, 2)),
            ["4.00", "1.235", "19.05"]
        );
    }

    #[test]
    fn lengths_below_a_second_have_a_smaller_unit() {
        let text: Vec<String> =
            [0, 15_000_000, 5_499_760, 999_940, 250_080, 1_500, 50, -3_000_000, -2_000].map(offset).into();
        assert_eq!(text, ["0 s", "15 s", "5.5 s", "1 s", "250 ms", "1.5 ms", "50 µs", "−3 s", "−2 ms"]);
    }

    #[test]
    fn a_number_keeps_its_unit() {
        assert_eq!(words("from 4 s  to 19.05 s; 3 sheep"), ["from", "4 s", "to", "19.05 s;", "3", "sheep"]);
        assert_eq!(words("  "), [""; 0]);
        assert_eq!(words("250 ms"), ["250 ms"]);
    }

    #[test]
    fn plurals_become_singular() {
        let words = ["invoices", "entries", "batches", "boxes", "messages", "data"].map(singular);
        assert_eq!(words, ["invoice", "entry", "batch", "box", "message", "data"]);
    }

    #[test]
    fn counts_have_separators() {
        assert_eq!([0, 999, 5000, 1_000_015].map(count), ["0", "999", "5,000", "1,000,015"]);
    }
}

//! Parses the timestamps of logs. `docs/formats/scenario.md` lists the forms.
//!
//! Every form but Unix time has a time of day in its middle. The date is before it, and the zone after it.

use crate::values::duration::scaled;

const SECOND: i64 = 1_000_000;
const MINUTE: i64 = 60 * SECOND;
/// A day in microseconds.
pub const DAY: i64 = 24 * 60 * MINUTE;

const MONTHS: &str = "january february march april may june july august september october november december";
const WEEKDAYS: &str = "monday tuesday wednesday thursday friday saturday sunday";

/// Names of zones with their offsets in hours. Names that several large zones share (CST, IST, BST) are
/// left out.
const ZONES: [(&str, i64); 15] = [
    ("z ut utc gmt wet", 0),
    ("cet west", 1),
    ("cest eet sast", 2),
    ("eest msk", 3),
    ("hkt sgt awst", 8),
    ("jst kst", 9),
    ("aest", 10),
    ("aedt", 11),
    ("nzst", 12),
    ("nzdt", 13),
    ("edt", -4),
    ("est cdt", -5),
    ("mdt", -6),
    ("mst pdt", -7),
    ("pst", -8),
];

/// Reason for which a text is rejected. It follows the quoted text in a message.
pub type Why = &'static str;

const NOT_A_TIME: Why = "is not a time such as \"14:03:22\" or \"2026-03-02T14:03:22Z\"";
/// Reason for a date such as 30 February.
pub(crate) const NO_SUCH_DATE: Why = "has a date that does not exist";

/// A timestamp, with the parts that its text has.
#[derive(Clone, Copy, Debug)]
pub struct Timestamp {
    pub date: Date,
    /// Microseconds since midnight.
    pub time: i64,
    /// Microseconds by which the zone is ahead of UTC.
    pub zone: Option<i64>,
}

/// Date of a timestamp.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Date {
    Missing,
    WithoutYear {
        month: i64,
        day: i64,
    },
    /// Days since 1970-01-01.
    Days(i64),
}

/// Returns true if a text is meant as a timestamp, and not as a duration.
pub(crate) fn is_timestamp(text: &str) -> bool {
    text.contains(':') || unix_time(text).is_some() || with_colons(text).is_some()
}

/// Parses a timestamp.
pub fn parse(text: &str) -> Result<Timestamp, Why> {
    let text = text.trim();
    let text = text.strip_prefix('[').and_then(|text| text.strip_suffix(']')).unwrap_or(text);
    if let Some(micros) = unix_time(text) {
        return Ok(Timestamp { date: Date::Days(micros / DAY), time: micros % DAY, zone: Some(0) });
    }
    let text = with_colons(text).unwrap_or_else(|| text.to_owned()).to_ascii_lowercase();
    let hour_before = |(colon, _)| {
        let hour = text[..colon].trim_end_matches(is_digit).len();
        (matches!(colon - hour, 1 | 2) && split_digits(&text[colon + 1..]).0.len() == 2).then_some(hour)
    };
    let (before, rest) = text.split_at(text.match_indices(':').find_map(hour_before).ok_or(NOT_A_TIME)?);
    let (time, after) = time_of_day(rest).ok_or(NOT_A_TIME)?;
    let (zone, year) = zone_and_year(after)?;
    let date = date(&format!("{before} {year}"))?;
    if date == Date::Missing {
        let has_seconds = rest.len() - after.len() > "14:03".len();
        if rest.len() == "1:30".len() {
            return Err("can be hours and minutes, or minutes and seconds: write HH:MM:SS, or use units");
        }
        if after.trim_start().starts_with('-') && (!has_seconds || after.len() < "-0500".len()) {
            return Err("can be a range or a time with a zone: write a range with `..`, or add the date");
        }
    }
    Ok(Timestamp { date, time, zone })
}

fn is_digit(c: char) -> bool {
    c.is_ascii_digit()
}

/// Splits a text after the digits at its start.
fn split_digits(text: &str) -> (&str, &str) {
    text.split_at(text.len() - text.trim_start_matches(is_digit).len())
}

/// Parses a number that has only digits.
fn number(text: &str, most: i64) -> Option<i64> {
    text.parse().ok().filter(|number| text.starts_with(is_digit) && *number <= most)
}

/// Parses Unix time into microseconds. From 2001 to 2286, the number of digits tells the unit.
fn unix_time(text: &str) -> Option<i64> {
    let (whole, rest) = split_digits(text);
    let decimals = if rest.is_empty() { rest } else { rest.strip_prefix('.')? };
    if !matches!(whole.len(), 10 | 13 | 16 | 19) || !decimals.chars().all(is_digit) {
        return None;
    }
    format!("{whole}{decimals}000000")[..16].parse().ok()
}

/// Inserts the colons into the basic format of ISO 8601: "20260302T140322Z".
fn with_colons(text: &str) -> Option<String> {
    let (date, rest) = split_digits(text);
    let (time, rest) = split_digits(rest.strip_prefix(['T', 't'])?);
    (date.len() == 8 && time.len() == 6)
        .then(|| format!("{date} {}:{}:{}{rest}", &time[..2], &time[2..4], &time[4..]))
}

/// Parses the time at the start of a text, and returns the rest. Drops digits below a microsecond.
fn time_of_day(text: &str) -> Option<(i64, &str)> {
    let (hour, rest) = split_digits(text);
    let (minute, mut rest) = split_digits(rest.strip_prefix(':')?);
    let (mut hour, mut micros) = (number(hour, 23)?, number(minute, 59)? * MINUTE);
    if let Some((second, after)) = rest.strip_prefix(':').map(split_digits) {
        // 60 is a leap second.
        micros += number(second, 60).filter(|_| second.len() == 2)? * SECOND;
        rest = after;
        if let Some((decimals, after)) = rest.strip_prefix(['.', ',']).map(split_digits) {
            micros += scaled(&format!("0.{decimals:.6}"), SECOND as u64).ok()? as i64;
            rest = after;
        }
    }
    for (half, first_hour) in [("am", 0), ("pm", 12)] {
        if let Some(after) = rest.trim_start().strip_prefix(half) {
            hour = (1..=12).contains(&hour).then_some(hour % 12 + first_hour)?;
            rest = after;
        }
    }
    Some((hour * 60 * MINUTE + micros, rest))
}

/// Parses what follows the time. The year is empty if it is not there.
fn zone_and_year(text: &str) -> Result<(Option<i64>, &str), Why> {
    // Java and JavaScript append the name of the zone in brackets.
    let (text, long_name) = text.split_once(['[', '(']).unwrap_or((text, ""));
    let (mut zone, mut name, mut year) = (None, None, "");
    // Go appends the reading of its monotonic clock.
    for word in text.split_whitespace().filter(|word| !word.starts_with("m=")) {
        if let Some(offset) = offset(word).filter(|offset| zone.is_none_or(|zone| zone == *offset)) {
            zone = Some(offset);
        } else if year.is_empty() && word.len() == 4 && word.chars().all(is_digit) {
            year = word;
        } else if name.is_none() && word.starts_with(char::is_alphabetic) && !word.contains(is_digit) {
            name = Some(word);
        } else {
            return Err("continues after the time with something that is no time zone");
        }
    }
    let name = name.unwrap_or(long_name.trim_end_matches([']', ')']));
    if zone.is_none() && !name.is_empty() {
        let known = ZONES.iter().find(|(names, _)| names.split(' ').any(|known| known == name));
        let unknown =
            "has a time zone whose name is unknown or ambiguous: write its offset as +HH:MM or -HH:MM";
        zone = Some(known.ok_or(unknown)?.1 * 60 * MINUTE);
    }
    Ok((zone, year))
}

/// Parses the offset of a zone: "+01:00", "+0100", "+01", "utc+1".
fn offset(word: &str) -> Option<i64> {
    let signed = word.strip_prefix("utc").or_else(|| word.strip_prefix("gmt")).unwrap_or(word);
    let digits = signed.strip_prefix(['+', '-', '−'])?;
    let (hours, minutes) = match digits.len() {
        _ if digits.contains(':') => digits.split_once(':')?,
        1 | 2 => (digits, "00"),
        _ => digits.split_at_checked(2)?,
    };
    let minutes = number(hours, 24)? * 60 + number(minutes, 59).filter(|_| minutes.len() == 2)?;
    Some(if signed.starts_with('+') { minutes } else { -minutes } * MINUTE)
}

/// Returns the position, from 1, of a name or its abbreviation.
fn position(names: &str, word: &str) -> Option<i64> {
    (1..)
        .zip(names.split(' '))
        .find(|(_, name)| word.len() >= 3 && name.starts_with(word))
        .map(|(nth, _)| nth)
}

/// Removes the process and role of Redis ("1:M "), or the severity of klog ("I").
fn without_prefix(text: &str) -> &str {
    let redis =
        split_digits(text).1.strip_prefix(':').and_then(|rest| rest.strip_prefix(['m', 's', 'c', 'x']));
    let klog = text.strip_prefix(['i', 'w', 'e', 'f']).filter(|rest| rest.starts_with(is_digit));
    redis.or(klog).unwrap_or(text)
}

fn date(text: &str) -> Result<Date, Why> {
    if text.trim().is_empty() {
        return Ok(Date::Missing);
    }
    let (mut numbers, mut month) = (Vec::new(), None);
    for word in without_prefix(text).split(|c: char| c.is_whitespace() || "-/.,:@_".contains(c)) {
        match split_digits(word) {
            ("", "" | "at") => {}
            ("", name) if position(WEEKDAYS, name).is_some() => {}
            ("", name) if month.is_none() => month = Some(position(MONTHS, name).ok_or(NOT_A_TIME)?),
            (digits, "" | "t" | "st" | "nd" | "rd" | "th") => {
                numbers.push((digits.len(), number(digits, i64::MAX).ok_or(NOT_A_TIME)?));
            }
            _ => return Err(NOT_A_TIME),
        }
    }
    // Each number comes with its count of digits.
    let (year, month, day) = match (month, numbers.as_slice()) {
        (Some(month), &[(1 | 2, day)]) => return Ok(Date::WithoutYear { month, day }),
        (None, &[(4, both)]) => return Ok(Date::WithoutYear { month: both / 100, day: both % 100 }),
        (Some(month), &[(1 | 2, day), (4, year)] | &[(4, year), (1 | 2, day)])
        | (None, &[(4, year), (1 | 2, month), (1 | 2, day)]) => (year, month, day),
        (None, &[(8, all)]) => (all / 10_000, all / 100 % 100, all % 100),
        // Dates with dots begin with the day.
        (None, &[(1 | 2, day), (1 | 2, month), (4, year)])
            if day > 12 || day == month || text.contains('.') =>
        {
            (year, month, day)
        }
        (None, &[(1 | 2, month), (2, day @ 13..), (4, year)]) => (year, month, day),
        (_, [_, _, ..]) => return Err("has an ambiguous order of day, month and year: write YYYY-MM-DD"),
        _ => return Err(NOT_A_TIME),
    };
    days(year, month, day).map(Date::Days).ok_or(NO_SUCH_DATE)
}

/// Returns the days since 1970-01-01 in the Gregorian calendar; `None` if the date does not exist.
pub fn days(year: i64, month: i64, day: i64) -> Option<i64> {
    let first_of = |month: i64| {
        // Years begin in March, so that the leap day is the last one.
        let (year, month) = if month > 2 { (year, month - 3) } else { (year - 1, month + 9) };
        let leap_days = year.div_euclid(4) - year.div_euclid(100) + year.div_euclid(400);
        365 * year + leap_days + (153 * month + 2) / 5 - 719_468
    };
    let days = first_of(month) + day - 1;
    ((1..=12).contains(&month) && day >= 1 && days < first_of(month + 1)).then_some(days)
}

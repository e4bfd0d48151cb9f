//! Clock times, so that the times of an incident's log can be copied into a document.
//!
//! If the document says when the simulation `starts`, an instant can be a date and time, or only a time of
//! day. Without a zone, it is in that of `starts`. Reading converts it to the duration since the start.

use std::str::FromStr;

use kernel::SimTime;

use crate::base::limits::DURATION_MAX;
use crate::values::duration::Dur;
use crate::values::timestamp::{self, DAY, Date, NO_SUCH_DATE, Timestamp, Why};

/// Date and time, in microseconds since 1970 in UTC.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct ClockTime(pub i64);

impl FromStr for ClockTime {
    type Err = String;
    fn from_str(text: &str) -> Result<Self, String> {
        text.parse().map(|start: Start| Self(start.utc))
    }
}

impl ClockTime {
    /// Returns the time of day at an instant of the simulation that starts at this time: "14:03:31". Call
    /// it on `Scenario::local_start` for the zone of the document.
    pub fn time_of_day(self, at: SimTime) -> String {
        let micros = (self.0 + at.as_micros() as i64).rem_euclid(DAY);
        let (seconds, millis) = (micros / 1_000_000, micros / 1_000 % 1_000);
        let fraction = if millis == 0 { String::new() } else { format!(".{millis:03}") };
        let fraction = fraction.trim_end_matches('0');
        format!("{:02}:{:02}:{:02}{fraction}", seconds / 3_600, seconds / 60 % 60, seconds % 60)
    }
}

/// The value of `starts`, with its zone.
#[derive(Clone, Copy, Debug)]
pub struct Start {
    /// Microseconds since 1970 in UTC.
    utc: i64,
    /// Microseconds by which the zone is ahead of UTC.
    pub zone: i64,
}

impl FromStr for Start {
    type Err = String;
    fn from_str(text: &str) -> Result<Self, String> {
        let Timestamp { date, time, zone } =
            timestamp::parse(text).map_err(|why| format!("{text:?} {why}"))?;
        let zone = zone.unwrap_or(0);
        let missing = match date {
            Date::Days(days) => return Ok(Self { utc: days * DAY + time - zone, zone }),
            Date::WithoutYear { .. } => "year",
            Date::Missing => "date",
        };
        Err(format!("{text:?} has no {missing}: expected a date and time such as \"2026-03-02T14:03:22Z\""))
    }
}

impl Start {
    /// Returns the duration until a clock time. A time without a date is the next one after the start. A
    /// date without a year is the nearest one.
    pub fn until(self, text: &str) -> Result<Dur, Why> {
        let Timestamp { date, time, zone } = timestamp::parse(text)?;
        let on = |days: i64| days * DAY + time - zone.unwrap_or(self.zone) - self.utc;
        let after = match date {
            Date::Days(days) => on(days),
            Date::Missing => on(0).rem_euclid(DAY),
            Date::WithoutYear { month, day } => {
                // 400 years have 146,097 days.
                let year = 1970 + self.utc / DAY * 400 / 146_097;
                let dates = (year - 1..=year + 1).filter_map(|year| timestamp::days(year, month, day));
                dates.map(on).min_by_key(|after| after.abs()).ok_or(NO_SUCH_DATE)?
            }
        };
        let after = Dur::from_micros(u64::try_from(after).map_err(|_| "is before `starts`")?);
        if after.0 > DURATION_MAX { Err("is more than a year after `starts`") } else { Ok(after) }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn times_count_from_the_start() {
        let start: ClockTime = "2026-03-02T23:59:50Z".parse().expect("a time");
        for (at, text) in [(0, "23:59:50"), (9_250, "23:59:59.25"), (10_000, "00:00:00")] {
            assert_eq!(start.time_of_day(SimTime::from_millis(at)), text);
        }
        assert_eq!("1970-01-01T00:00:01Z".parse(), Ok(ClockTime(1_000_000)));
        assert_eq!("2024-02-29T00:00:00Z".parse(), Ok(ClockTime(19_782 * DAY)));
    }
}

//! Reads strings, numbers and booleans.

use std::str::FromStr;

use super::{Read, Reader};
use crate::syntax::value::{Table, Value};
use crate::values::clock_time::ClockTime;
use crate::values::drift;

impl Read for String {
    fn read(from: &Reader<'_>) -> Self {
        match from.value {
            Some(Value::String(text)) => text.clone(),
            _ => from.mismatch("a string"),
        }
    }
}

/// Description of a boolean in messages.
pub(super) const TRUE_OR_FALSE: &str = "true or false";

impl Read for bool {
    fn read(from: &Reader<'_>) -> Self {
        match from.value {
            Some(Value::Boolean(yes)) => *yes,
            _ => from.mismatch(TRUE_OR_FALSE),
        }
    }
}

macro_rules! whole_numbers {
    ($($type:ty: $range:literal,)*) => {$(
        impl Read for $type {
            fn read(from: &Reader<'_>) -> Self {
                match from.value {
                    Some(Value::Integer(number)) => (*number).try_into().unwrap_or_else(|_| from.mismatch($range)),
                    _ => from.mismatch("an integer"),
                }
            }
        }
    )*};
}

whole_numbers! {
    u32: "an integer from 0 to 4294967295",
    u64: "an integer of 0 or more",
}

/// Reads a drift in parts per million, which is the only signed integer of the model.
impl Read for i32 {
    fn read(from: &Reader<'_>) -> Self {
        let wanted = "an integer in parts per million, or a string such as \"10 %\"";
        text_with(from, wanted, &drift::ppm, |number| {
            number.try_into().map_err(|_| format!("{number} is too large for a drift"))
        })
    }
}

impl<T: Read> Read for Option<T> {
    fn read(from: &Reader<'_>) -> Self {
        Some(T::read(from))
    }
}

/// Reads any value that JSON has as well.
impl Read for Value {
    fn read(from: &Reader<'_>) -> Self {
        match from.value {
            Some(Value::Array(_)) => Self::Array(Vec::read(from)),
            Some(Value::Table(_)) => Self::Table(Table::read(from)),
            Some(Value::Datetime(_)) | None => {
                Self::Boolean(from.mismatch("a string, a number, a boolean, a list or a table"))
            }
            Some(value) => value.clone(),
        }
    }
}

/// Reads a string with `FromStr`. Integers have a parser of their own, because a missing unit is a
/// common mistake.
pub fn text<T: FromStr<Err = String> + Default>(
    from: &Reader<'_>,
    wanted: &str,
    number: fn(i64) -> Result<T, String>,
) -> T {
    text_with(from, wanted, &str::parse, number)
}

/// Reads a string like [`text`], with another parser.
pub fn text_with<T: Default>(
    from: &Reader<'_>,
    wanted: &str,
    parse: &dyn Fn(&str) -> Result<T, String>,
    number: fn(i64) -> Result<T, String>,
) -> T {
    let read = match from.value {
        Some(Value::Datetime(text)) if from.is_instant() && text.contains(':') => parse(text),
        Some(Value::String(text)) => parse(text),
        Some(Value::Integer(whole)) => number(*whole),
        _ => return from.mismatch(wanted),
    };
    read.unwrap_or_else(|why| {
        from.report(why, None);
        T::default()
    })
}

impl Read for ClockTime {
    fn read(from: &Reader<'_>) -> Self {
        let read = match from.value {
            Some(Value::String(text) | Value::Datetime(text)) => text.parse(),
            _ => return from.mismatch("a date and time such as \"2026-03-02T14:03:22Z\""),
        };
        read.unwrap_or_else(|why| {
            from.report(why, None);
            Self::default()
        })
    }
}

/// Describes a value for a message.
pub(super) fn words(value: &Value) -> String {
    match value {
        Value::String(text) if text.chars().count() > 60 => "a long string".to_owned(),
        Value::String(text) => format!("{text:?}"),
        Value::Integer(number) => number.to_string(),
        Value::Float(number) => number.to_string(),
        Value::Boolean(yes) => yes.to_string(),
        Value::Datetime(_) => "a date".to_owned(),
        Value::Array(_) => "a list".to_owned(),
        Value::Table(_) => "a table".to_owned(),
    }
}

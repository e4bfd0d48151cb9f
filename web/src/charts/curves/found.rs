//! The result of the search for Curves: as a curve, as a map and as text.

use document::text::length;
use document::{Document, Path, Value};
use explore::{Interval, Odds, Outcome, Strip, Vary};
use kernel::{SimTime, Span};
use scenario::series::Point;
use scenario::{Amount, Availability, Data, Tone, VerdictNumber};
use timeline::{Edit, Hue, duration};

use super::harm::{middle_of_harm, nearest_harm};
use crate::charts::picture::{Cell, Ink, LineStyle, Picture, Shade, Unit};
use crate::state::session::ValidDocument;
use crate::ui::shared::Shared;

/// Result of a search.
#[derive(Clone, PartialEq)]
pub(super) struct Found {
    /// The document, with the chosen durations set to zero.
    pub(super) document: Document,
    /// The duration on the horizontal axis.
    pub(super) vary: Vary,
    /// The duration of which every value was examined.
    pub(super) every: Option<Vary>,
    pub(super) odds: Shared<Odds>,
}

impl Found {
    /// Reports if the result holds for a document: only the chosen durations may differ.
    pub(super) fn is_of(&self, document: &Document) -> bool {
        without(document, &self.vary, self.every.as_ref()) == self.document
    }

    /// Returns the columns with a result.
    fn columns(&self) -> Vec<Column<'_>> {
        let rows = &self.odds.rows;
        let value = |place: usize| rows.get(place).and_then(|(value, _)| *value);
        let column = |place: usize| {
            let (at, strip) = (value(place)?, &rows[place].1);
            let edge = |other: Option<Span>| {
                let other = other.unwrap_or(at);
                SimTime::from_micros(at.as_micros().midpoint(other.as_micros()))
            };
            let (from, until) = (edge(place.checked_sub(1).and_then(value)), edge(value(place + 1)));
            (strip.worst() != Outcome::Unknown).then_some(Column { at, from, until, strip })
        };
        (0..rows.len()).filter_map(column).collect()
    }

    /// Returns the changes that open the run with this value. With `every`, chooses a value that does
    /// damage, if there is one.
    pub(super) fn edits(&self, at: SimTime, document: &Document) -> Vec<Edit> {
        let Some(column) = self.column_at(at) else { return Vec::new() };
        let every = self.every.as_ref().and_then(|every| {
            let now = document.get(&every.path)?.parse::<document::Dur>().ok()?;
            let harm = middle_of_harm(column.strip, SimTime::ZERO + now.0)?;
            Some((every.path.clone(), duration(harm.as_micros())))
        });
        std::iter::once((self.vary.path.clone(), duration(column.at.as_micros()))).chain(every).collect()
    }
}

/// Outcomes for one value of the duration on the horizontal axis.
struct Column<'a> {
    at: Span,
    /// Begin and end of the column in a chart.
    from: SimTime,
    until: SimTime,
    strip: &'a Strip,
}

/// Returns a document with the chosen durations set to zero.
pub(super) fn without(document: &Document, vary: &Vary, every: Option<&Vary>) -> Document {
    let mut document = document.clone();
    for vary in std::iter::once(vary).chain(every) {
        // A path that does not exist changes nothing.
        let _ = document.set_value(&vary.path, Value::String("0s".to_owned()));
    }
    document
}

/// Quantity that the curve shows.
#[derive(Clone, Copy, PartialEq)]
pub(super) enum Shown {
    /// Share of the values of the second duration that do damage.
    Damage,
    Number(VerdictNumber),
}

impl Shown {
    pub(super) fn parse(name: &str) -> Self {
        let number = VerdictNumber::ALL.iter().find(|number| number.name() == name);
        number.map_or(Self::Damage, |number| Self::Number(*number))
    }

    fn unit(self, strip: &Strip) -> Unit {
        match self {
            Self::Damage => Unit::Share,
            Self::Number(number) => match worst(strip, number) {
                Amount::Count(_) => Unit::Count,
                Amount::Time(_) => Unit::Length,
            },
        }
    }

    fn value(self, strip: &Strip) -> i64 {
        match self {
            Self::Damage => (strip.share_of(Interval::is_unsafe) * 10_000.0).round() as i64,
            Self::Number(number) => worst(strip, number).integer() as i64,
        }
    }
}

/// Returns the highest value of a number.
fn worst(strip: &Strip, number: VerdictNumber) -> Amount {
    let all = strip.intervals().iter().map(|interval| number.of(&interval.most));
    all.max_by_key(|amount| amount.integer()).unwrap_or(Amount::Count(0))
}

impl Found {
    fn column_at(&self, at: SimTime) -> Option<Column<'_>> {
        let distance = |column: &Column<'_>| column.at.as_micros().abs_diff(at.as_micros());
        self.columns().into_iter().min_by_key(distance)
    }

    /// Returns the changes that open the run at a point of the map. A point beside damage is moved
    /// into it, because damage can be narrower than a pixel.
    pub(super) fn edits_of_cell(&self, at: SimTime, value: i64) -> Option<Vec<Edit>> {
        let (every, column) = (self.every.as_ref()?, self.column_at(at)?);
        let value = SimTime::from_micros(value.unsigned_abs());
        let near = Span::from_micros((every.to.as_micros() - every.from.as_micros()) / 100);
        let value = nearest_harm(column.strip, value, near).unwrap_or(value);
        let edit = |path: &Path, micros: u64| (path.clone(), duration(micros));
        Some(vec![edit(&self.vary.path, column.at.as_micros()), edit(&every.path, value.as_micros())])
    }

    pub(super) fn curve(&self, shown: Shown) -> Picture {
        let columns = self.columns();
        let mut picture = Picture::default();
        let Some(first) = columns.first() else { return picture };
        picture.unit = shown.unit(first.strip);
        let point = |column: &Column<'_>| {
            let at = SimTime::ZERO + column.at;
            Point { at, micros: shown.value(column.strip) }
        };
        // An invalid scenario has no number: 0 would look like the best result.
        let valid = columns.iter().filter(|column| column.strip.worst() != Outcome::Invalid);
        let corners: Vec<Point> = valid.map(point).collect();
        let most = corners.iter().map(|corner| corner.micros).max().unwrap_or_default();
        picture.limits = Some(match picture.unit {
            Unit::Share => (0, (most.max(100) + most / 12).min(10_000)),
            Unit::Count => (0, most.max(1) + most / 12),
            Unit::Length | Unit::Offset => (0, most.max(1_000_000) + most / 12),
        });
        picture.line(corners, Ink::Lane(Hue::Service), LineStyle::Solid);
        if self.every.is_none() || shown != Shown::Damage {
            let shade = |column: &Column<'_>| {
                let ink =
                    column.strip.ranges(|_| true).first().and_then(ink).filter(|ink| *ink != Ink::Good)?;
                Some(Shade { from: column.from, until: column.until, ink })
            };
            picture.shades = columns.iter().filter_map(shade).collect();
            // Neighbors with the same colour become one shade, without a seam.
            picture.shades.dedup_by(|next, shade| {
                let is_same = shade.until == next.from && shade.ink == next.ink;
                if is_same {
                    shade.until = next.until;
                }
                is_same
            });
        }
        picture
    }

    /// Returns the outcomes for both durations. Damage covers everything else.
    pub(super) fn map(&self, every: &Vary) -> Picture {
        let limits = (every.from.as_micros() as i64, every.to.as_micros() as i64);
        let mut picture = Picture { unit: Unit::Length, limits: Some(limits), ..Picture::default() };
        for column in self.columns() {
            let cell = |interval: explore::Interval| {
                Some(Cell {
                    from: column.from,
                    until: column.until,
                    values: (interval.from().as_micros() as i64, interval.to().as_micros() as i64),
                    ink: ink(&interval)?,
                    is_proven: interval.proven,
                })
            };
            picture.cells.extend(column.strip.tones().into_iter().filter_map(cell));
        }
        kernel::order::by_key(&mut picture.cells, |cell| cell.ink == Ink::Bad);
        picture
    }

    /// Describes the columns in text, neighbours with the same text together. Returns the first value of each
    /// row, its values in words, and its text.
    pub(super) fn rows(&self, shown: Shown, checked: &ValidDocument) -> Vec<(Span, String, String)> {
        let columns = self.columns();
        let texts: Vec<_> =
            columns.iter().map(|column| (column.at, self.describe(shown, column.strip, checked))).collect();
        let row = |same: &[(Span, String)]| {
            let ((from, text), (to, _)) = (&same[0], &same[same.len() - 1]);
            let values =
                if from == to { length(*from) } else { format!("{} to {}", length(*from), length(*to)) };
            (*from, values, text.clone())
        };
        texts.chunk_by(|one, next| one.1 == next.1).map(row).collect()
    }

    fn describe(&self, shown: Shown, strip: &Strip, checked: &ValidDocument) -> String {
        match (shown, strip.worst()) {
            (_, Outcome::Invalid) => "The scenario is invalid.".to_owned(),
            (Shown::Number(number), _) => {
                let up_to = if self.every.is_some() { "up to " } else { "" };
                format!("{}: {up_to}{}", number.label(), worst(strip, number).text())
            }
            (Shown::Damage, _) if self.every.is_some() => strip.sentence(&checked.scenario),
            (Shown::Damage, _) => {
                let Some(assessment) = strip.intervals().first().and_then(|run| run.assessment) else {
                    return String::new();
                };
                let data = match assessment.data {
                    Data::Damaged => "Damage.",
                    Data::Intact => "No damage.",
                    Data::Open => "The run does not settle.",
                    Data::NotModelled if assessment.is_unsafe => "Two workers work at once.",
                    Data::NotModelled => "No two workers work at once.",
                };
                let availability = match assessment.availability {
                    _ if assessment.tone() != Tone::Fault => "",
                    Availability::NoProgress => " Work is left unfinished.",
                    Availability::Stuck => " The lock is stuck.",
                    Availability::Lost | Availability::Ok => " The lock is lost.",
                };
                format!("{data}{availability}")
            }
        }
    }
}

fn ink(interval: &Interval) -> Option<Ink> {
    match interval.tone() {
        Some(Tone::Bad) => Some(Ink::Bad),
        Some(Tone::Fault) => Some(Ink::Warn),
        Some(Tone::Plain | Tone::Good) => Some(Ink::Good),
        None => (interval.outcome == Outcome::Invalid).then_some(Ink::Soft),
    }
}

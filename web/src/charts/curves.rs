//! The tab Curves: how the verdict changes with one duration, in this run or for every value of
//! another duration.

use std::rc::Rc;

use document::model::At;
use document::text::length;
use document::{Document, Value};
use explore::{Interval, Odds, OddsSearch, Outcome, Strip, Vary};
use kernel::{SimTime, Span};
use leptos::ev::MouseEvent;
use leptos::html;
use leptos::prelude::*;
use scenario::series::Point;
use scenario::{Amount, Availability, Data, Tone, VerdictNumber};
use timeline::{Edit, Hue, duration};

use super::frame::{Frame, HorizontalAxis};
use super::picture::{Cell, Ink, LineStyle, Picture, Shade, Unit};
use crate::form::{Html, escape_html, form};
use crate::outcomes::{middle_of_harm, nearest_harm};
use crate::reactive::{Memo, State, effect, flag, memo, on, text};
use crate::search::{SHOW_EVERY_MS, UserSearch, run_slice};
use crate::session::{Session, ValidDocument};
use crate::shared::Shared;
use crate::theme::Theme;
use crate::timeline::{FaultInfo, lease_durations};
use crate::timer::now;

/// A duration that can be chosen.
#[derive(Clone, PartialEq)]
struct Choice {
    path: String,
    /// Name such as "Start of A's pause".
    name: String,
    /// Suggested range.
    range: (Span, Span),
}

/// Returns the durations of leases, and the starts and lengths of faults.
fn choices(run: &scenario::Run, checked: &ValidDocument) -> Vec<Choice> {
    let leases = lease_durations(&checked.scenario).into_iter().map(|(path, name, now)| {
        let to = Span::from_micros(now.as_micros().max(1_000_000) * 3);
        Choice { path, name, range: (Span::from_micros(to.as_micros() / 30), to) }
    });
    let whole = (Span::ZERO, checked.scenario.duration.0);
    let faults = checked.scenario.fault.iter().filter(|fault| fault.enabled()).flat_map(|fault| {
        let info = FaultInfo::find(run, fault.id());
        let choice = |key: &str, what: &str| {
            let name = format!("{what} of {}", info.as_ref()?.text);
            Some(Choice { path: format!("fault.{}.{key}", fault.id()), name, range: whole })
        };
        let start = matches!(fault.at(), At::Instant(_)).then(|| choice("at", "Start"));
        let length = info.as_ref().is_some_and(|info| info.has_duration).then(|| choice("for", "Length"));
        [start, length].into_iter().flatten().flatten()
    });
    leases.chain(faults).collect()
}

/// Result of a search.
#[derive(Clone, PartialEq)]
struct Found {
    /// The document, with the chosen durations set to zero.
    document: Document,
    /// The duration on the horizontal axis.
    vary: Vary,
    /// The duration of which every value was examined.
    every: Option<Vary>,
    odds: Shared<Odds>,
}

impl Found {
    /// Reports if the result holds for a document: only the chosen durations may differ.
    fn is_of(&self, document: &Document) -> bool {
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
    fn edits(&self, at: SimTime, document: &Document) -> Vec<Edit> {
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
fn without(document: &Document, vary: &Vary, every: Option<&Vary>) -> Document {
    let mut document = document.clone();
    for vary in std::iter::once(vary).chain(every) {
        // A path that does not exist changes nothing.
        let _ = document.set_value(&vary.path, Value::String("0s".to_owned()));
    }
    document
}

/// Quantity that the curve shows.
#[derive(Clone, Copy, PartialEq)]
enum Shown {
    /// Share of the values of the second duration that do damage.
    Damage,
    Number(VerdictNumber),
}

impl Shown {
    fn parse(name: &str) -> Self {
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
    fn edits_of_cell(&self, at: SimTime, value: i64) -> Option<Vec<Edit>> {
        let (every, column) = (self.every.as_ref()?, self.column_at(at)?);
        let value = SimTime::from_micros(value.unsigned_abs());
        let near = Span::from_micros((every.to.as_micros() - every.from.as_micros()) / 100);
        let value = nearest_harm(column.strip, value, near).unwrap_or(value);
        let edit = |path: &str, micros: u64| (path.to_owned(), duration(micros));
        Some(vec![edit(&self.vary.path, column.at.as_micros()), edit(&every.path, value.as_micros())])
    }

    fn curve(&self, shown: Shown) -> Picture {
        let columns = self.columns();
        let mut picture = Picture::default();
        let Some(first) = columns.first() else { return picture };
        picture.unit = shown.unit(first.strip);
        let point = |column: &Column<'_>| {
            let at = SimTime::ZERO + column.at;
            Point { at, micros: shown.value(column.strip) }
        };
        let corners: Vec<Point> = columns.iter().map(point).collect();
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
    fn map(&self, every: &Vary) -> Picture {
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
        picture.cells.sort_by_key(|cell| cell.ink == Ink::Bad);
        picture
    }

    /// Describes the columns in text. Each has a button that opens its run.
    fn list(&self, shown: Shown, checked: &ValidDocument) -> Html<SimTime> {
        let mut out = Html::new();
        let columns = self.columns();
        let describe = |column: &Column<'_>| self.describe(shown, column.strip, checked);
        out.text.push_str("<ul class=said>");
        let mut texts = columns.iter().map(describe).peekable();
        let mut first = 0;
        for (place, column) in columns.iter().enumerate() {
            let Some(text) = texts.next() else { break };
            if texts.peek() == Some(&text) {
                continue;
            }
            let from = columns[first].at;
            let values = if from == column.at {
                length(from)
            } else {
                format!("{} to {}", length(from), length(column.at))
            };
            let open = out.action(SimTime::ZERO + from);
            out.text.push_str(&format!(
                "<li><button type=button class=chip data-do={open} aria-label='Open {}'>{values}</button> {}</li>",
                length(from),
                escape_html(&text)
            ));
            first = place + 1;
        }
        out.text.push_str("</ul>");
        out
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

/// Keeps the options of a list up to date. If the selected one is gone, selects the first.
fn options(html: Memo<String>) -> NodeRef<html::Select> {
    let place = NodeRef::<html::Select>::new();
    effect(move || {
        let Some(place) = place.get() else { return };
        let chosen = (place.length() > 0).then(|| place.value());
        place.set_inner_html(&html.get());
        if let Some(chosen) = chosen {
            place.set_value(&chosen);
            if place.selected_index() < 0 {
                place.set_selected_index(0);
            }
        }
    });
    place
}

#[component]
pub(crate) fn Curves(is_open: Memo<bool>, theme: State<Theme>) -> impl IntoView {
    let session = Session::from_context();
    let search = UserSearch::new(session);
    let found: State<Option<Found>> = State::new(None);
    let problem = State::new(String::new());
    // The document and its run. While the tab is closed, they do not change, so that nothing is computed.
    let now = State::new((session.document.get_untracked(), session.run.get_untracked()));
    effect(move || {
        if is_open.get() {
            now.set((session.document.get(), session.run.get()));
        }
    });
    let choices = memo(move || now.with(|(document, run)| choices(run, document)));
    let shown = State::new(Shown::Damage);
    // A single run has no share with damage.
    let is_map = State::new(true);

    let option = |path: &str, name: &str| format!("<option value='{path}'>{}</option>", escape_html(name));
    let vary = options(memo(move || {
        choices.with(|all| all.iter().map(|choice| option(&choice.path, &choice.name)).collect())
    }));
    let every = options(memo(move || {
        let every = |choice: &Choice| option(&choice.path, &format!("every {}", lower_case(&choice.name)));
        let all: String = choices.with(|all| all.iter().map(every).collect());
        // Starts of faults are the most useful: their times are chance.
        let first_start =
            choices.with(|all| all.iter().find(|choice| choice.path.ends_with(".at")).map(every));
        let first = first_start.unwrap_or_default();
        format!("{first}<option value=''>this run only</option>{}", all.replacen(&first, "", 1))
    }));
    let number = options(memo(move || {
        let mut numbers = VerdictNumber::ALL.to_vec();
        numbers.sort_by_key(|number| *number != VerdictNumber::LongestTakeover);
        let share = is_map.get().then(|| option("", "share with damage"));
        share.into_iter().chain(numbers.iter().map(|number| option(number.name(), number.label()))).collect()
    }));
    let show_number = move || {
        if let Some(number) = number.get_untracked() {
            shown.set(Shown::parse(&number.value()));
        }
    };
    let chosen = State::new(String::new());
    let range = memo(move || {
        let chosen = chosen.get();
        choices.with_untracked(|all| {
            let choice = all.iter().find(|choice| choice.path == chosen).or(all.first());
            choice.map(|choice| choice.range)
        })
    });
    let end = move |read: fn((Span, Span)) -> Span| {
        text(move || range.get().map_or_else(String::new, |range| duration(read(range).as_micros())))
    };
    let [from, to] = [(); 2].map(|()| NodeRef::<html::Input>::new());

    let progress = memo(move || search.progress());
    let press = on(move |_: MouseEvent| {
        if progress.with_untracked(Option::is_some) {
            return search.cancel();
        }
        let value = |input: NodeRef<html::Input>| input.get_untracked().map(|input| input.value());
        let path = |list: NodeRef<html::Select>| list.get_untracked().map(|list| list.value());
        let (Some(from), Some(to), Some(vary), Some(every)) =
            (value(from), value(to), path(vary), path(every))
        else {
            return;
        };
        let every = choices.with_untracked(|all| {
            let choice = all.iter().find(|choice| choice.path == every)?;
            Some(Vary { path: every, from: choice.range.0, to: choice.range.1 })
        });
        let started = format!("{vary}={from}..{to}").parse::<Vary>().and_then(|vary| {
            let document = session.document.with_untracked(|now| now.document.clone());
            let search = match &every {
                Some(every) => OddsSearch::new(&document, every, Some(&vary)),
                None => OddsSearch::of_points(&document, &vary),
            };
            Ok((vary, document, search.map_err(|problems| problems.to_string())?))
        });
        match started {
            Ok((vary, document, odds)) => {
                problem.set(String::new());
                show_number();
                let document = without(&document, &vary, every.as_ref());
                start(search, odds, move |odds| {
                    let (document, vary, every) = (document.clone(), vary.clone(), every.clone());
                    found.set(Some(Found { document, vary, every, odds: Shared::new(odds) }));
                });
            }
            Err(why) => problem.set(why),
        }
    });

    let curve = memo(move || found.with(|found| found.as_ref().map(|found| found.curve(shown.get()))));
    let map = memo(move || {
        found.with(|found| found.as_ref().and_then(|found| Some(found.map(found.every.as_ref()?))))
    });
    let list = memo(move || {
        found.with(|found| match found {
            Some(found) => now.with(|(document, _)| found.list(shown.get(), document)),
            None => Html::new(),
        })
    });
    let open = move |session: Session, at: SimTime| {
        found.with_untracked(|found| {
            let edits = session.document.with_untracked(|now| Some(found.as_ref()?.edits(at, &now.document)));
            session.commit(&edits.unwrap_or_default());
        });
    };
    let open_cell = move |at: SimTime, value: i64| {
        let edits = found.with_untracked(|found| found.as_ref()?.edits_of_cell(at, value));
        session.commit(&edits.unwrap_or_default());
    };
    let axis = move |choose: Rc<dyn Fn(SimTime, i64)>| HorizontalAxis {
        ends: memo(move || {
            let ends = found.with(|found| found.as_ref().map(|found| (found.vary.from, found.vary.to)));
            ends.map_or_else(Default::default, |(from, to)| (SimTime::ZERO + from, SimTime::ZERO + to))
        }),
        marked: memo(move || {
            let path = found.with(|found| found.as_ref().map(|found| found.vary.path.clone()));
            let value = path.and_then(|path| now.with(|(document, _)| document.document.get(&path)));
            let value = value.and_then(|value| value.parse::<document::Dur>().ok());
            SimTime::ZERO + value.map_or(Span::ZERO, |value| value.0)
        }),
        choose,
    };
    let status = text(move || match progress.get() {
        Some(progress) => progress,
        None if problem.with(|problem| !problem.is_empty()) => problem.get(),
        None => {
            let is_old = found.with(|found| {
                let found = found.as_ref();
                found.is_some_and(|found| now.with(|(document, _)| !found.is_of(&document.document)))
            });
            if is_old { "The scenario has changed since this search.".to_owned() } else { String::new() }
        }
    });
    view! {
        <h2>"Compare values"</h2>
        <p class="hint">
            "Shows how the result changes with a duration, in this run or for every value of another duration. Red areas do damage. Click a
            point to open its run."
        </p>
        <div class="chips curves-form">
            <label>"Vary "<select id="curves-vary" node_ref=vary on:change=on(move |event| chosen.set(event_target_value(&event)))></select></label>
            <label class="field">"from "<input id="curves-from" size="6" spellcheck="false" autocomplete="off" node_ref=from prop:value=end(|range| range.0) /></label>
            <label class="field">"to "<input id="curves-to" size="6" spellcheck="false" autocomplete="off" node_ref=to prop:value=end(|range| range.1) /></label>
            <label>"for "<select id="curves-every" node_ref=every on:change=on(move |event| is_map.set(!event_target_value(&event).is_empty()))></select></label>
            <label>"Show "<select id="curves-shown" node_ref=number on:change=on(move |_: leptos::ev::Event| show_number())></select></label>
            <button type="button" id="curves-search" class="chip" on:click=press>
                {text(move || if progress.with(Option::is_some) { "Cancel".into() } else { "Search".into() })}
            </button>
        </div>
        <p id="curves-status" role="status">{status}</p>
        <div hidden=flag(move || found.with(Option::is_none))>
            <Frame id="chart-curve" label="Curve" said="curves-said" picture=curve theme axis=axis(Rc::new(move |at, _| open(session, at))) />
            <div hidden=flag(move || map.with(Option::is_none))>
                <p class="hint">
                    "Each column shows the outcome for every value of the second duration: red for damage, yellow for a stuck lock or unfinished work (without a store, also for a lost lock),
                    green for neither. Pale colours are sampled, strong ones are proven."
                </p>
                <Frame id="chart-map" label="Map of the outcomes" said="curves-said" picture=map theme axis=axis(Rc::new(open_cell)) />
            </div>
            <div id="curves-said">{form(list, open)}</div>
        </div>
    }
}

/// Runs a search. `show` receives intermediate results and the final one.
fn start(search: UserSearch, mut odds: OddsSearch, show: impl Fn(Odds) + 'static) {
    let count = odds.searches().count();
    let mut finished = 0;
    let mut shown_ms = now();
    search.start(move || {
        let is_over = run_slice(|| {
            let is_over = odds.searches().nth(finished).is_none_or(|search| search.advance(1));
            finished += usize::from(is_over);
            finished >= count
        });
        if is_over || now() - shown_ms >= SHOW_EVERY_MS {
            shown_ms = now();
            // A result that is invalid as a whole is visible as such.
            odds.odds().into_iter().for_each(&show);
        }
        (!is_over).then(|| finished as f64 / count as f64)
    });
}

fn lower_case(name: &str) -> String {
    let mut chars = name.chars();
    chars.next().map_or_else(String::new, |first| first.to_lowercase().chain(chars).collect())
}

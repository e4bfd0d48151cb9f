//! The trade-off between the outage that a holder survives and the time of a takeover.

use std::rc::Rc;

use explore::Figure;
use kernel::{SimTime, Span};
use leptos::prelude::*;
use scenario::series::Point;

use super::frame::{Frame, HorizontalAxis};
use super::picture::{Dot, Ink, LineStyle, Picture, Unit, VerticalLine};
use crate::state::search::CurvePoint;
use crate::state::tune::{Figures, Sliders, TradeOffs, Tuner};
use crate::ui::format::slider_length;

fn point(outage: u64, takeover: u64) -> Point {
    Point { at: SimTime::from_micros(outage), micros: takeover as i64 }
}

/// Returns the curve, with a mark for the current settings.
fn picture(points: &[CurvePoint], now: Option<Point>) -> Picture {
    let corners: Vec<Point> = points.iter().map(|each| point(each.outage, each.takeover)).collect();
    let mut dots: Vec<Dot> =
        corners.iter().map(|at| Dot { at: *at, ink: Ink::Soft, label: String::new() }).collect();
    dots.extend(now.map(|at| Dot { at, ink: Ink::Good, label: String::new() }));
    let highest = dots.iter().map(|dot| dot.at.micros).max().unwrap_or_default().max(1_000);
    let mut picture =
        Picture { unit: Unit::Length, limits: Some((0, highest + highest / 12)), dots, ..Picture::default() };
    picture.vertical_lines.extend(now.map(|now| VerticalLine {
        at: now.at,
        ink: Ink::Good,
        label: "now".to_owned(),
    }));
    picture.line(corners, Ink::Soft, LineStyle::Solid);
    picture
}

/// The curve and its points as a list. Nothing is computed while `is_open` is false.
#[component]
pub(crate) fn TradeOffChart(sliders: Sliders, figures: Figures, is_open: Memo<bool>) -> impl IntoView {
    let tuner = Tuner::from_context();
    let search = TradeOffs::new(tuner, is_open);
    let points = Memo::new(move |_| search.points());
    let now = Memo::new(move |_| {
        let sheet = figures.sheet().ok().filter(|_| figures.is_current() && sliders.problem().is_none())?;
        let time = |figure| sheet.row(figure)?.micros;
        Some(point(
            time(Figure::OutageRefused)?.min(time(Figure::OutageSilent)?),
            time(Figure::TakeoverCrash)?,
        ))
    });
    let picture = Memo::new(move |_| Some(picture(&points.read(), now.get())));
    let marked = Memo::new(move |_| now.get().map_or(SimTime::ZERO, |now| now.at));
    let ends = Memo::new(move |_| {
        let longest = points
            .read()
            .iter()
            .map(|point| point.outage)
            .fold(marked.get().as_micros(), u64::max)
            .max(1_000);
        (SimTime::ZERO, SimTime::from_micros(longest + longest / 12))
    });
    let apply = move |point: &CurvePoint| {
        if untrack(|| search.is_current()) {
            tuner.apply(&point.values);
        }
    };
    let choose = Rc::new(move |at: SimTime, _| {
        let points = points.get_untracked();
        points.iter().min_by_key(|point| point.outage.abs_diff(at.as_micros())).into_iter().for_each(apply);
    });
    let row = move |point: CurvePoint| {
        let time = |micros| slider_length(Span::from_micros(micros));
        let named = |(nth, value): (usize, &u64)| {
            Some(format!("{} {}", untrack(|| sliders.get(nth))?.name, time(*value)))
        };
        let settings = point.values.iter().enumerate().filter_map(named).collect::<Vec<_>>().join(", ");
        let text = format!(": outage {}, takeover {}", time(point.outage), time(point.takeover));
        view! { <li><button type="button" class="link" on:click=move |_| apply(&point)>{settings}</button>{text}</li> }
    };
    let hint = move || match (search.is_current(), points.read().is_empty()) {
        (true, true) => "No settings were found that limit both outage and takeover.",
        _ => "Sampled takeover (upwards) by survived outage. Click a point to apply it.",
    };
    view! {
        <div class="panel-head">
            <h2>"Trade-off"</h2>
            <span class="hint">{move || (!search.is_current()).then_some("Searching…")}</span>
        </div>
        <p class="hint">{hint}</p>
        <div hidden=move || points.read().is_empty()>
            <div class:outdated=move || !search.is_current()>
                <Frame id="chart-trade-off" label="Takeover by survived outage" said="trade-off-said" picture axis=HorizontalAxis { ends, marked, choose } />
            </div>
            <details class="more">
                <summary>"Points"</summary>
                <ul id="trade-off-said" class="said">{move || search.is_current().then(|| points.get().into_iter().map(row).collect_view())}</ul>
            </details>
        </div>
    }
}

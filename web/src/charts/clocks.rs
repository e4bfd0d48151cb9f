//! Chart of the selected hosts' clocks against true time, with stop times and lease deadlines.

use document::text::{instant, reading};
use kernel::SimTime;
use leptos::prelude::*;
use scenario::series::{HostClocks, LeaseLimit, LeaseSeries, Point, clocks, describe_clocks, leases};
use scenario::{Group, Member, Run};
use timeline::Hue;

use super::Descriptions;
use super::frame::{Frame, HorizontalAxis};
use super::picture::{Dot, Ink, LineStyle, Picture, VerticalLine};
use crate::state::session::Session;
use crate::timeline::TimelineContext;
use crate::ui::shared::Shared;

/// A host with a check box.
struct HostOption {
    clocks: HostClocks,
    hue: Hue,
    /// Default of the check box.
    shown_by_default: bool,
}

#[component]
pub(super) fn Clocks() -> impl IntoView {
    let session = Session::from_context();
    let ctx = TimelineContext::from_context();
    // Hosts whose check box differs from its default.
    let toggled = session.scope.signal::<Vec<String>>();
    let readings = RwSignal::new(false);
    let hosts =
        Memo::new(move |_| Shared::new(cards(&session.run.read(), &|member| ctx.hue(member.process))));
    let shows = move |host: &HostOption| {
        host.shown_by_default != toggled.read().iter().any(|name| **name == *host.clocks.name)
    };
    let picture = Memo::new(move |_| {
        let hosts = hosts.get();
        let chosen: Vec<&HostOption> = hosts.iter().filter(|host| shows(host)).collect();
        Some(picture(&session.run.read(), &chosen, readings.get()))
    });
    let items = Memo::new(move |_| {
        let describe =
            |host: &HostOption| (host.hue, host.clocks.name.to_string(), describe_clocks(&host.clocks));
        hosts.get().iter().filter(|host| shows(host)).map(describe).collect()
    });
    let check_box = move |host: &HostOption| {
        let name = host.clocks.name.to_string();
        let own = name.clone();
        let toggle = move |_| {
            toggled.update(|toggled| match toggled.iter().position(|name| *name == own) {
                Some(place) => drop(toggled.remove(place)),
                None => toggled.push(own.clone()),
            });
        };
        view! { <label class="chip"><input type="checkbox" aria-label=name.clone() prop:checked=shows(host) on:change=toggle />{name.clone()}</label> }
    };
    view! {
        <h2>"Clocks against true time"</h2>
        <p class="hint">
            "A solid line is a host's monotonic clock, a dashed line its wall clock. A dot marks a holder's stop time, a vertical
            line the lease's deadline at the lock service."
        </p>
        <div class="chips" role="group" aria-label="Chart options">
            {move || hosts.get().iter().map(check_box).collect_view()}
            <label class="chip">
                <input type="checkbox" aria-label="show clock time" on:change=move |event| readings.set(event_target_checked(&event)) />
                "show clock time"
            </label>
        </div>
        <Frame id="chart-clocks" label="Clocks against true time" said="clocks-said" picture axis=HorizontalAxis::of_run(session) />
        <Descriptions id="clocks-said" items />
    }
}

/// Lists the hosts that can be shown. By default the chart shows workers' hosts and hosts with
/// wrong clocks.
fn cards(run: &Run, hue: &dyn Fn(&Member) -> Hue) -> Vec<HostOption> {
    let card = |clocks: HostClocks| {
        let on_it = || run.topology.members.iter().filter(|member| member.host == clocks.host);
        let worker = on_it().find(|member| member.group == Group::Workers);
        let is_off = !clocks.are_exact();
        if !is_off && on_it().all(|member| member.group == Group::Others) {
            return None;
        }
        let hue = worker.or_else(|| on_it().next()).map_or(Hue::Plain, hue);
        Some(HostOption { shown_by_default: worker.is_some() || is_off, hue, clocks })
    };
    clocks(run).into_iter().filter_map(card).collect()
}

fn picture(run: &Run, chosen: &[&HostOption], readings: bool) -> Picture {
    let mut picture = Picture::default();
    let shown = |corners: &[Point]| -> Vec<Point> {
        corners.iter().map(|corner| if readings { *corner } else { corner.off_true() }).collect()
    };
    if readings {
        let truth = [0, run.end().as_micros()].map(SimTime::from_micros);
        let truth = truth.map(|at| Point { at, micros: at.as_micros() as i64 });
        picture.line(truth.to_vec(), Ink::Soft, LineStyle::Thin);
    }
    for card in chosen {
        picture.line(shown(&card.clocks.mono), Ink::Lane(card.hue), LineStyle::Solid);
        picture.line(shown(&card.clocks.wall), Ink::Lane(card.hue), LineStyle::Dashed);
    }
    for lines in &leases(run) {
        let host = run.topology.members.get(lines.worker.index()).map(|member| member.host);
        if let Some(card) = chosen.iter().find(|card| Some(card.clocks.host) == host) {
            limits(&mut picture, lines, Ink::Lane(card.hue), readings);
        }
    }
    picture
}

fn limits(picture: &mut Picture, lines: &LeaseSeries, ink: Ink, readings: bool) {
    if readings {
        lines.beliefs.iter().for_each(|side| picture.line(steps(&side.limits), ink, LineStyle::Thin));
        lines.record.iter().for_each(|side| picture.line(steps(&side.limits), ink, LineStyle::ThinDashed));
    }
    for stop in lines.beliefs.iter().flat_map(|side| &side.limits) {
        if let Some(at) = stop.reached_at {
            let corner = Point { at, micros: stop.reading };
            let at = if readings { corner } else { corner.off_true() };
            picture.dots.push(Dot { at, ink, label: format!("stop {}", reading(stop.reading)) });
        }
    }
    for at in lines.record.iter().flat_map(|side| &side.limits).filter_map(|deadline| deadline.reached_at) {
        picture.vertical_lines.push(VerticalLine { at, ink, label: format!("deadline {}", instant(at)) });
    }
}

/// Converts limits to a step line: each reading for as long as it was in force.
fn steps(limits: &[LeaseLimit]) -> Vec<Point> {
    let step = |limit: &LeaseLimit| [limit.from, limit.until].map(|at| Point { at, micros: limit.reading });
    limits.iter().flat_map(step).collect()
}

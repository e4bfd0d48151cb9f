//! State of every process at the playhead.

use kernel::Health;
use leptos::prelude::*;
use scenario::ProcessView;

use crate::state::session::Session;
use crate::ui::format::{fixed_seconds, reading};

/// A card for each process.
#[component]
pub(super) fn ProcessCards() -> impl IntoView {
    let session = Session::from_context();
    let cards = move || {
        let run = session.run.get();
        let card = |state: ProcessView| view! { <Card name=run.name(state.process).to_owned() state /> };
        run.view(session.at()).processes.into_iter().map(card).collect_view()
    };
    view! {
        <h2>"State at " <span class="figure">{move || fixed_seconds(session.at())}</span></h2>
        <div class="cards">{cards}</div>
    }
}

#[component]
fn Card(name: String, state: ProcessView) -> impl IntoView {
    let (health, clocks) = (word(state.health), clocks(&state));
    let line = |(name, value)| view! { <div><dt>{name}</dt><dd>{value}</dd></div> };
    view! {
        <div class="card" role="group" aria-label=name.clone() data-process=name.clone()>
            <h3><span>{name.clone()}</span><span class=format!("health {health}")>{health}</span></h3>
            <p class="clocks figure">{clocks}</p>
            <dl>{state.lines.into_iter().map(line).collect_view()}</dl>
        </div>
    }
}

/// Formats the clocks of a process: one value if they agree, otherwise both.
fn clocks(state: &ProcessView) -> String {
    let (mono, wall) = (state.mono.as_micros() as i64, state.wall_micros);
    // No-break spaces: a line may break between the clocks, but not before a unit.
    let clock = |name: &str, micros| format!("{name} {}", reading(micros)).replace(' ', "\u{a0}");
    if mono == wall {
        clock("clock", mono)
    } else {
        format!("{} · {}", clock("monotonic", mono), clock("wall", wall))
    }
}

fn word(health: Health) -> &'static str {
    match health {
        Health::Running => "running",
        Health::Paused => "paused",
        Health::Down => "down",
    }
}

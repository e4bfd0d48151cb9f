//! The rows below the timeline that show where each attack gets past the repair.

use document::{Document, FaultKey, Path};
use explore::{AttackRows, RepairCard, describe_band};
use kernel::{SimTime, Span};
use leptos::ev::MouseEvent;
use leptos::html;
use leptos::prelude::*;
use scenario::{Band, BandPart, Colour};
use timeline::{BandLayout, Rect, Scale, colour_style};

use crate::state::bands::{Bands, searched};
use crate::state::lesson::Playground;
use crate::state::search::{BandQuestion, BandTask};
use crate::state::session::Session;
use crate::timeline::{BandPicture, TimelineContext, band_canvas};
use crate::ui::pointer::position;

/// Lower edge of a track in its canvas, and the height of that canvas.
const TRACK_BOTTOM: f64 = 13.0;
const CANVAS: f64 = 22.0;
/// Distance in pixels within which a click or a tap hits a thin line.
const REACH: f64 = 12.0;

#[component]
pub(crate) fn AttackBands() -> impl IntoView {
    let (session, playground, ctx) =
        (Session::from_context(), Playground::from_context(), TimelineContext::from_context());
    let task = Memo::new(move |_| {
        let question = BandQuestion::Attacks { goal: playground.place.get() };
        Some(BandTask { document: playground.repair.subject.read().to_toml(), question })
    });
    let (found, root) = (searched(session, task), NodeRef::<html::Div>::new());
    let axis = Memo::new(move |_| ctx.axis());
    let row = move |nth: usize| {
        let picture = Memo::new(move |_| {
            let (width, scale) = axis.get();
            let row = Rect::span(scale.left(), 0.0, scale.right(), TRACK_BOTTOM);
            let placed = |band| BandLayout::without_words(band, row, &|start| scale.x(SimTime::ZERO + start));
            BandPicture {
                area: Rect { x: 0.0, y: 0.0, w: width, h: CANVAS },
                bands: Vec::from_iter(found.read().all.get(nth).map(placed)),
                pale: Vec::new(),
            }
        });
        let click = move |event: MouseEvent| {
            let is_by_key = event.detail() == 0;
            let x = if is_by_key { None } else { root.get_untracked().map(|root| position(&event, &root).x) };
            let (_, scale) = axis.get_untracked();
            if let Some(attack) = untrack(|| attack(playground, &found.read(), nth, scale, x)) {
                session.replace(&attack, attack.get(&Path::fault("0", FaultKey::ID)));
            }
        };
        let text = move |of: fn(&Band) -> String| move || found.read().all.get(nth).map(of);
        let name = text(|band| band.name.clone());
        let results = text(|band| format!(": {}", describe_band(band).as_deref().unwrap_or("not possible")));
        view! {
            <button type="button" on:click=click>
                <span>{name}</span><span class="visually-hidden">{results}</span>{band_canvas("bands", found, picture)}
            </button>
        }
    };
    let count = Memo::new(move |_| found.read().all.len());
    let note = move || note(&found.read(), RepairCard::Check.is_on(&session.document.read().scenario));
    view! {
        <section id="attack-bands" aria-label="Attacks on the repair">
            <p class="hint"><span class="track-legend" aria-hidden="true">{move || legend(&found.read())}</span>{note}</p>
            <div node_ref=root>{move || (0..count.get()).map(row).collect_view()}</div>
        </section>
    }
}

/// Names each colour that the rows have.
fn legend(found: &Bands) -> impl IntoView + use<> {
    let entry = |colour: Colour| {
        let mut labels: Vec<&str> = Vec::new();
        for part in found.all.iter().flat_map(|band| &band.parts) {
            if part.colour == Some(colour) && !labels.contains(&&*part.label) {
                labels.push(&part.label);
            }
        }
        let text = if colour == Colour::Amber && labels.len() > 1 {
            "other trouble".to_owned()
        } else {
            labels.join(" or ")
        };
        (!text.is_empty()).then(|| view! { <span class=colour_style(colour).class>{text}</span>" " })
    };
    [Colour::Red, Colour::Green, Colour::Amber, Colour::Neutral].map(entry)
}

fn is_red(part: &BandPart) -> bool {
    part.colour == Some(Colour::Red)
}

fn note(found: &Bands, has_check: bool) -> String {
    if let Some(percent) = found.progress {
        return format!("Trying the attacks… {percent} %");
    }
    let is_line = |part: &BandPart| is_red(part) && part.first == part.last;
    if has_check && found.all.first().is_some_and(|pauses| pauses.parts.iter().any(is_line)) {
        "A tick is a pause between the check and the write.".to_owned()
    } else {
        "Choose one of the starts tried to see its run.".to_owned()
    }
}

/// Returns the attack at a position in a row. Without a position, it is in the first part with damage, or else with a stopped write.
fn attack(
    playground: Playground,
    found: &Bands,
    row: usize,
    scale: Scale,
    x: Option<f64>,
) -> Option<Document> {
    if found.is_outdated {
        return None;
    }
    let band = found.all.get(row)?;
    let start = match x.filter(|x| *x >= scale.left()) {
        Some(x) => {
            let reach = Span::from_micros(scale.micros_of(REACH).unsigned_abs());
            band.snapped(scale.rounded_at(x).since(SimTime::ZERO), reach)
        }
        None => band.parts.iter().min_by_key(|part| (!is_red(part), !part.is_sought()))?.first,
    };
    let mut rows = AttackRows::new(&playground.repair.subject.read(), &playground.goal()).ok()?;
    if let Some(further) = &found.further_attack {
        rows.add_row(Document::parse(further).ok()?)?;
    }
    rows.attack_at(row, start)
}

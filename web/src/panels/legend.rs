//! Legend of the timeline's shapes, of the terms and of the keys.

use leptos::prelude::*;

use crate::ui::terms::TERMS;

/// SVG paths of 32 × 16 pixels, each with the class that gives it its colour.
type Shape = &'static [(&'static str, &'static str)];

#[rustfmt::skip]
const SHAPES: [(Shape, &str); 27] = [
    (&[("ink", "M9 8a7 7 0 1 0 14 0a7 7 0 1 0-14 0"), ("on", "M14 6l2-2v8")],
        "a step of the explanation; Why has its sentence"),
    (&[("wash", "M0 2h30v12h-30z"), ("ink", "M27.5 3h4v10h-4z"), ("line", "M9 10v4M18 10v4")],
        "lease that the lock service has granted. Drag its end to change the lease. Each tick is a renewal"),
    (&[("leader", "M0 3h12v10h-12z"), ("bad", "M12 3h9v10h-9z"), ("follower", "M21 3h11v10h-11z")],
        "role of a server: leader or primary; replaced, but it has not stepped down; follower or replica"),
    (&[("line", "M1 2l8 8M17 2l9 9"), ("own", "M13 14l-8-2 6-6z"), ("cross", "M23 8l7 7M30 8l-7 7")],
        "a message arrives, or is lost. Zoom in or show every detail for all of them: answers are dashed, and heartbeats thin. A click opens Now"),
    (&[("line", "M.5 3.5h12v9h-12z"), ("own", "M16 3h16v10h-16z")],
        "a log entry: outlined while it is only stored, and filled from its commit on"),
    (&[("election", "M0 14h20V4zM26.2 15V7H23l4-6 4 6h-3.2v8z")],
        "a follower gets no heartbeat, and its timer runs out; the vote that gives it a majority"),
    (&[("own", "M0 2h32v12h-32z")],
        "the worker believes that it holds the lock, with this token. Pale if no step talks about it"),
    (&[("past", "M1 2.5h30v11h-30z"), ("line", "M6 13l8-10M14 13l8-10M22 13l8-10")],
        "past its stop time: the worker must not write"),
    (&[("bad", "M0 2h32v12h-32z")],
        "the lease has ended, but the worker still believes that it holds the lock"),
    (&[("lost", "M0 2h32v12h-32z")],
        "the worker knows that the lock is gone, and works on"),
    (&[("ink", "M12 2h8l-4 6zM15.2 6h1.6v9h-1.6z")],
        "stop time: the lease minus the margin, on the worker's own clock"),
    (&[("line", "M3 8l3 3 5-6"), ("cross", "M20 4l8 8M28 4l-8 8")],
        "stop time checked, not reached yet; renewal failed"),
    (&[("line", "M4 8a3.5 3.5 0 1 0 7 0a3.5 3.5 0 1 0-7 0"), ("good", "M18 8a6 6 0 1 0 12 0a6 6 0 1 0-12 0"), ("on", "M21 8h6")],
        "read; a failed check or the lock client stops the worker"),
    (&[("dots", "M0 8h32")],
        "waiting for the lock"),
    (&[("leader", "M1 8h3v7H1zM8 8h3v7H8zM15 2h3v13h-3zM22 2h3v13h-3zM29 2h3v13h-3zM1 11h31v1H1z")],
        "fence: the highest token that the store has seen. A write with a lower one ends here"),
    (&[("ink", "M0 9h32v4h-32zM12 3h3v6h-3z")],
        "another check of a store, such as that of a version"),
    (&[("wash", "M1 1h12v13l-3-2-3 2-3-2-3 2z"), ("bad", "M18 2h12v13l-3-2-3 2-3-2-3 2z")],
        "receipt: an item that the store has accepted, with its number, in its writer's colour. A red one repeats the one to which it is joined"),
    (&[("own", "M0 2h17v12h-17z"), ("bad", "M18 2h14v12h-14z"), ("on", "M20 13l6-10M26 13l6-10")],
        "data of a store whose writes replace each other, in the colour of its last writer; striped if that write did damage"),
    (&[("line", "M16 0v11"), ("own", "M9 2h14v6h-14zM12 10h8l-4 6z")],
        "a write on its way from the worker to the store, with its token"),
    (&[("own", "M6 3l5 5-5 5-5-5z"), ("own", "M12.5 8a4.5 4.5 0 1 0 9.0 0a4.5 4.5 0 1 0-9.0 0"), ("own", "M23 3.5h9v9h-9z")],
        "claim that raises the fence; write; work done or worker stopped"),
    (&[("good", "M9.5 8a6.5 6.5 0 1 0 13.0 0a6.5 6.5 0 1 0-13.0 0"), ("on", "M13.5 5.5l5 5M18.5 5.5l-5 5")],
        "stale write rejected"),
    (&[("bad", "M9.5 8a6.5 6.5 0 1 0 13.0 0a6.5 6.5 0 1 0-13.0 0"), ("on", "M16 4.5v4M16 10.5v1")],
        "stale write accepted, or valid write rejected"),
    (&[("fault", "M1 1.5h30v13h-30z"), ("grip", "M1.5 3.5v9M30.5 3.5v9")],
        "fault: drag it to move it, or an edge to resize it"),
    (&[("quiet", "M1 1.5h30v13h-30z")],
        "fault that changes no grant and no write"),
    (&[("skew", "M1 4h30v10h-30zM6 4v4M11 4v4M21 4v4")],
        "a wrong clock with its own readings; the filled one decides. Drag a skew sideways for its start, and up or down for its size"),
    (&[("leader", "M0 1h10v6h-10z"), ("gap", "M10 0h12v16h-12z"), ("leader", "M22 9h10v6h-10z")],
        "failover: the time without a leader, until the election, promotion or restart"),
    (&[("safe", "M0 8h32"), ("harm", "M9 3v10M22 3v10")],
        "track, while you hold a fault: the result of each start that was tried. Red is damage, green a stopped write, dashes are other trouble, and grey is no damage. The knob is the current start"),
];

#[component]
pub(crate) fn Legend() -> impl IntoView {
    let row = |(shape, words): (Shape, &'static str)| {
        let paths = shape
            .iter()
            .map(|&(class, path)| view! { <path class=format!("l-{class}") d=path /> })
            .collect_view();
        view! { <li><svg viewBox="0 0 32 16" aria-hidden="true">{paths}</svg><span>{words}</span></li> }
    };
    let term = |(term, definition)| view! { <dt>{term}</dt><dd>{definition}</dd> };
    view! {
        <div class="legend">
            <ul>{SHAPES.into_iter().map(row).collect_view()}</ul>
            <p class="hint">"Each worker and its writes share a colour. Hover for details, click to see the causes."</p>
            <dl>{TERMS.into_iter().map(term).collect_view()}</dl>
            <p class="hint">
                "Keys: Space plays; comma and full stop go to the previous and the next event; + and − zoom, 0 fits, [ and ] move;
                Ctrl+Z undoes; Escape deselects. On a fault: arrow keys move it, Delete removes it, D duplicates it, N moves it to the next
                change of the outcome."
            </p>
        </div>
    }
}

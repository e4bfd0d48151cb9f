//! Labels of writes: the token on the arrow, and the outcome on it or at its end. None touches another arrow.

use scenario::Group;
use scenario::facts::{Write, WriteKind};
use scenario::focus::{MarkSubject, WriteRole};
use scenario::terms::Check;

use crate::build::builder::LayoutBuilder;
use crate::build::stores::{Accepted, StoreLane, is_retry, verdict};
use crate::model::labels::plate;
use crate::model::{Captions, Detail, LabelStyle, Layout, Mark, MarkSource, MarkTone, Point, Rect, Scene};
use crate::placement::{DISPLACES_ARROWS, HALF_LINE, LOWEST_PRIORITY, LabelRequest};

/// Length of an arrow's head, with its gap to the mark.
const HEAD: f64 = 11.0;
/// Distance between the heights at which a label is tried near the end of its arrow, and their number.
const RISE: f64 = 4.0;
const HEIGHTS_MAX: u8 = 14;
/// Distance that a label beside its arrow keeps from other arrows, so that it does not seem to be theirs.
const CLEARANCE: f64 = 22.0;

/// Height above the data up to which an outcome reads as that of the store, and not as that of a worker's bar.
const NEAR_STORE: f64 = 66.0;
/// Shares of an outcome's width that can lie left of its arrow, in order of preference.
const SHARES: [f64; 5] = [0.5, 0.75, 0.25, 0.97, 0.03];

/// Returns the reason for which the focus marks a write.
pub(crate) fn role_of(scene: &Scene<'_>, write: usize) -> Option<WriteRole> {
    scene.marks().iter().find_map(|mark| match mark.subject {
        MarkSubject::Write(index, role) if index == write => Some(role),
        _ => None,
    })
}

/// Returns heights along an arrow: near its head, above the bars of the workers that it passes, and on its head.
pub(crate) fn heights(builder: &LayoutBuilder<'_>, mark: &Mark) -> Vec<f64> {
    let top = mark.origin.map_or(f64::INFINITY, |origin| origin.y);
    // The arrow of a repeat passes the row of the first receipts.
    let data_top = builder.lanes.lanes[mark.lane].body.y + builder.sizes.data.0;
    let lowest = (mark.centre.y - mark.radius).min(data_top) - HEAD - HALF_LINE;
    let near_head = (0..HEIGHTS_MAX).map(|nth| lowest - f64::from(nth) * RISE);
    let workers = builder.lanes.lanes.iter().rev().filter(|lane| lane.group == Group::Workers);
    let above_bars = workers.map(|lane| lane.body.y + builder.sizes.belief.0 / 2.0);
    let all = near_head.chain(above_bars).chain([lowest + HEAD / 2.0, lowest + HEAD]);
    all.filter(|y| y - HALF_LINE >= top).collect()
}

/// A write that gets labels, among the others that do.
struct Arrow<'a> {
    mark: Mark,
    others: Vec<Mark>,
    heights: Vec<f64>,
    store: StoreLane<'a>,
}

/// Place of a label, relative to its arrow.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Place {
    /// Right or left of the end, above the wall.
    Right,
    Left,
    /// Under the end, below the data.
    Below,
    /// On a plate near the store.
    Low,
    /// On a plate at any height.
    Along,
    /// On a plate that is centred on the arrow.
    Centred,
    /// On a plate that touches the arrow with one end, like a flag.
    Flag,
}

impl<'a> Arrow<'a> {
    fn new(builder: &LayoutBuilder<'a>, index: usize, named: &[usize]) -> Option<Self> {
        let marks = &builder.layout.marks;
        let others = named.iter().filter(|other| **other != index).map(|other| marks[*other]).collect();
        Some(Self {
            mark: marks[index],
            others,
            heights: heights(builder, &marks[index]),
            store: StoreLane::of(builder, marks[index].lane)?,
        })
    }

    fn is_clear(&self, area: &Rect) -> bool {
        !self.others.iter().any(|other| other.arrow_crosses(area))
    }

    /// Returns positions along the arrow, for each offset from the arrow to the start of the text.
    fn on(&self, place: Place, style: LabelStyle, width: f64, shifts: &[f64]) -> Vec<Point> {
        let top = if place == Place::Low { self.store.data.y - NEAR_STORE } else { 0.0 };
        let apart = if place == Place::Flag { 2.0 } else { CLEARANCE / 2.0 };
        let mut positions = Vec::new();
        for shift in shifts {
            let all = self
                .heights
                .iter()
                .copied()
                .filter(|y| *y >= top)
                .map(|y| Point { x: self.mark.arrow_x(y) + shift, y });
            positions.extend(all.filter(|at| self.is_clear(&style.area(*at, width).grown(apart, 2.0))));
        }
        positions
    }

    fn positions(&self, place: Place, style: LabelStyle, width: f64) -> Vec<Point> {
        let (x, y) = (self.mark.arrow_x(self.store.data.y), self.store.wall - HALF_LINE - 1.0);
        let gap = self.mark.radius + 4.0;
        let reach = gap + width + CLEARANCE;
        let beside = |start: f64, kept_clear: f64| {
            let is_clear = self.is_clear(&style.area(Point { x: kept_clear, y }, reach));
            if is_clear { vec![Point { x: start, y }] } else { Vec::new() }
        };
        let (shifts, padding) = (SHARES.map(|share| -share * width), -plate(Rect::default()).x);
        match place {
            Place::Right => beside(x + gap, x + 1.0),
            Place::Left => beside(x - gap - width, x - 1.0 - reach),
            Place::Below => {
                let within =
                    |shift: f64| (x + shift).min(self.store.data.right() - width).max(self.store.data.x);
                let y = self.store.below_data();
                [shifts[0], -width, 0.0].map(|shift| Point { x: within(shift), y }).to_vec()
            }
            Place::Low | Place::Along => self.on(place, style, width, &shifts),
            Place::Centred => self.on(place, style, width, &shifts[..1]),
            Place::Flag => self.on(place, style, width, &[padding, -width - padding]),
        }
    }

    /// Labels the write with the first text that fits one of the places. Returns the index of that text.
    fn label(
        &self,
        builder: &mut LayoutBuilder<'_>,
        style: LabelStyle,
        texts: &[&str],
        places: &[Place],
    ) -> Option<usize> {
        // Among the arrows of all writes, a whole outcome matters more than one of them.
        let is_outcome = matches!(style, LabelStyle::MarkHarmful | LabelStyle::MarkPrevented);
        let priorities: &[u8] = if is_outcome && builder.scene.detail == Detail::All {
            &[DISPLACES_ARROWS]
        } else {
            &[LOWEST_PRIORITY, DISPLACES_ARROWS]
        };
        let mut fits = |text: &str, place: Place, priority: u8| {
            let mut request = LabelRequest::new(self.mark.hue, priority, builder.layout.options.type_scale);
            let positions = |width| self.positions(place, style, width);
            match place {
                Place::Right | Place::Left | Place::Below => request.texts(style, &[text], &positions),
                Place::Low | Place::Along | Place::Centred | Place::Flag => {
                    request.on_arrow(style, text, &positions)
                }
            };
            builder.place_now(request)
        };
        priorities.iter().copied().find_map(|priority| {
            texts.iter().position(|text| places.iter().any(|place| fits(text, *place, priority)))
        })
    }
}

/// Places the labels of the marks with these indices: first the outcomes, which matter most.
pub(crate) fn add(builder: &mut LayoutBuilder<'_>, named: &[usize]) {
    let scene = builder.scene;
    let arrows: Vec<_> = named.iter().filter_map(|index| Arrow::new(builder, *index, named)).collect();
    let are_told: Vec<bool> = arrows.iter().map(|arrow| outcome(builder, arrow)).collect();
    let mut has_claim = false;
    for (arrow, is_told) in arrows.iter().zip(are_told) {
        let MarkSource::Write(nth) = arrow.mark.source else { continue };
        let write = &scene.facts.writes[nth];
        let check = scene.terms.store(write.store).map_or(Check::Nothing, |store| store.check);
        let role = role_of(scene, nth);
        let names_claim = write.kind == WriteKind::Raise && (role.is_some() || !has_claim);
        let texts: &[&str] = match role {
            Some(WriteRole::Late) => &["late, but nobody had taken over", "late, not overtaken", "late"],
            Some(WriteRole::Last) => &["last write, in time", "last write"],
            Some(WriteRole::StoresKey) => &["stores the key", "stored"],
            Some(WriteRole::SetsMarker) => &["sets the in-progress marker", "sets a marker", "marker"],
            _ => &[claim_text(write, check), "claim"],
        };
        if arrow.mark.tone == MarkTone::Normal && (role.is_some() || names_claim) {
            has_claim |= names_claim;
            // The wall's new value is right of a claim, and damage has the row below.
            let has_damage = builder.layout.data.iter().any(|bar| bar.is_damaged);
            let places: &[Place] =
                if has_damage { &[Place::Left, Place::Right] } else { &[Place::Left, Place::Below] };
            arrow.label(builder, LabelStyle::Stop, texts, places);
        }
        // Where nobody checks it, a token only shows whose data is the newer one.
        let replaces_data = write.kind != WriteKind::Raise && !arrow.store.terms.adds_effects;
        if role != Some(WriteRole::Last) && (check != Check::Nothing || replaces_data) {
            token(builder, arrow, write, check, is_told);
        }
    }
}

fn short_verdict(write: &Write) -> &'static str {
    if !write.accepted {
        "rejected"
    } else if write.duplicates == 0 {
        "accepted"
    } else {
        "duplicate"
    }
}

/// Returns what a claim does at a store with this check.
pub(crate) fn claim_text(write: &Write, check: Check) -> &'static str {
    match check {
        Check::Token if write.token > write.fence => "raises the fence",
        Check::Epoch => "raises the epoch",
        Check::Reservation => "reserves the store",
        _ => "claims the job",
    }
}

/// Adds what a write carries. Unless its outcome `is_told` in full, a token that is too low comes with the fence.
fn token(builder: &mut LayoutBuilder<'_>, arrow: &Arrow<'_>, write: &Write, check: Check, is_told: bool) {
    let terms = builder.scene.terms;
    let (long, short) = match (check, write.token) {
        (Check::Nothing | Check::Token | Check::Grant, Some(token)) if terms.tokens_matter => {
            let number = terms.token(token);
            let named = format!("token {number}");
            let short = builder.scene.bare_token(token).unwrap_or_else(|| named.clone());
            match write.fence {
                Some(fence) if token < fence && !write.accepted && !is_told => {
                    (format!("{number} < {}", terms.token(fence)), short)
                }
                _ if builder.layout.options.captions == Captions::Above => (short.clone(), short),
                _ => (named, short),
            }
        }
        _ => {
            let value = write.carried.replace("If-Match", "ETag");
            (value.clone(), value)
        }
    };
    if !short.is_empty() {
        arrow.label(builder, LabelStyle::Fence, &[&long, &short], &[Place::Centred, Place::Flag]);
    }
}

/// Adds the store's decision, unless it is the usual one. Returns true if its longest text fits.
fn outcome(builder: &mut LayoutBuilder<'_>, arrow: &Arrow<'_>) -> bool {
    let style = match arrow.mark.tone {
        MarkTone::Normal => return false,
        MarkTone::Stopped => LabelStyle::MarkPrevented,
        MarkTone::Harmful => LabelStyle::MarkHarmful,
    };
    let long;
    let texts: &[&str] = if let MarkSource::Write(nth) = arrow.mark.source {
        let write = &builder.scene.facts.writes[nth];
        long = verdict(builder.scene, write);
        // The red receipt says that.
        if Accepted::of(builder.scene, write) == Some(Accepted::Repeated)
            && arrow.store.terms.adds_effects
            && builder.scene.detail != Detail::All
        {
            return true;
        }
        if is_retry(builder.scene, write) {
            &[&long, "retry, accepted", "retry"]
        } else if write.stale && write.accepted {
            &[&long, "stale, accepted", "accepted"]
        } else if role_of(builder.scene, nth) == Some(WriteRole::Overwrite) {
            &[&long, "overwrites"]
        } else {
            &[&long, short_verdict(write)]
        }
    } else {
        &["key known: no effect", "no effect"]
    };
    let near = arrow.label(builder, style, texts, &[Place::Right, Place::Left, Place::Low]);
    if near.is_none() {
        arrow.label(builder, style, &texts[1..], &[Place::Along, Place::Below, Place::Flag]);
    }
    near == Some(0)
}

/// Leaves out the arrows without labels whose place a label has taken. Their marks stay.
pub(crate) fn remove_covered_arrows(layout: &mut Layout, named: &[usize]) {
    for label in &layout.labels {
        let area = label.area(layout.options.type_scale);
        for (index, mark) in layout.marks.iter_mut().enumerate() {
            if mark.arrow_crosses(&area) && !named.contains(&index) {
                mark.origin = None;
            }
        }
    }
}

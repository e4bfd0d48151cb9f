//! Placement of labels: each takes its longest text that has a free position.

mod occupied_space;

use kernel::FaultId;

use crate::model::labels::plate;
use crate::model::{Hue, Label, LabelStyle, Point, Rect, text_width};
use crate::placement::occupied_space::OccupiedSpace;

/// Priority of the labels that are placed first. If none of their positions is free, they take the
/// nearest free one.
pub(crate) const REQUIRED: u8 = 0;
/// Last priority of the labels that may take the place of an arrow without a label.
pub(crate) const DISPLACES_ARROWS: u8 = 2;
/// Priority of the labels that are placed last.
pub(crate) const LOWEST_PRIORITY: u8 = 7;

/// Returns the number of labels from which on a picture without every detail leaves out those of this priority.
const fn labels_max(priority: u8) -> usize {
    match priority {
        REQUIRED => usize::MAX,
        1..=DISPLACES_ARROWS => 18,
        3 => 13,
        _ => 12,
    }
}

/// Distance from the edge of a bar to its label.
pub(crate) const INSET: f64 = 6.0;
/// Distance between an item and a label beside it.
const GAP: f64 = 5.0;
/// Distance between an item and the centre line of a label above or below it.
pub(crate) const HALF_LINE: f64 = 8.5;

/// A label to place.
pub(crate) struct LabelRequest {
    hue: Hue,
    priority: u8,
    type_scale: f64,
    /// Texts in order of preference.
    forms: Vec<Form>,
    /// Fault that the label names.
    pub(crate) fault: Option<FaultId>,
}

struct Form {
    text: String,
    style: LabelStyle,
    width: f64,
    /// Positions in order of preference, as in [`Label::at`].
    positions: Vec<Point>,
    /// True if the text lies on a plate on its own arrow.
    is_on_arrow: bool,
}

impl Form {
    fn area(&self, at: Point) -> Rect {
        let text = self.style.area(at, self.width);
        if self.is_on_arrow { plate(text) } else { text }
    }
}

impl LabelRequest {
    pub(crate) fn new(hue: Hue, priority: u8, type_scale: f64) -> Self {
        assert!(priority <= LOWEST_PRIORITY, "priority {priority} is out of range");
        Self { hue, priority, type_scale, forms: Vec::new(), fault: None }
    }

    /// Returns true for a required label that shares no block with the number of a step, such as that of damage.
    pub(crate) fn comes_first(&self) -> bool {
        self.priority == REQUIRED && self.fault.is_none()
    }

    /// Adds texts in order of preference. `positions` returns the positions for a text of a width.
    pub(crate) fn texts(
        &mut self,
        style: LabelStyle,
        texts: &[&str],
        positions: &dyn Fn(f64) -> Vec<Point>,
    ) -> &mut Self {
        for text in texts {
            let width = text_width(text, style) * self.type_scale;
            let positions = positions(width);
            if !positions.is_empty() {
                self.forms.push(Form {
                    text: (*text).to_owned(),
                    style,
                    width,
                    positions,
                    is_on_arrow: false,
                });
            }
        }
        self
    }

    /// Adds a text on a plate. Its `positions` must keep clear of all named arrows but its own.
    pub(crate) fn on_arrow(
        &mut self,
        style: LabelStyle,
        text: &str,
        positions: &dyn Fn(f64) -> Vec<Point>,
    ) -> &mut Self {
        let first = self.forms.len();
        self.texts(style, &[text], positions);
        self.forms[first..].iter_mut().for_each(|form| form.is_on_arrow = true);
        self
    }
}

/// Returns positions within a bar, from left to right; none if the text is too wide.
pub(crate) fn inside(bar: Rect, width: f64) -> Vec<Point> {
    let room = bar.w - 2.0 * INSET - width;
    let shares: &[f64] = if room < 0.0 { &[] } else { &[0.0, 0.2, 0.5, 1.0] };
    shares.iter().map(|share| Point { x: bar.x + INSET + share * room, y: bar.centre().y }).collect()
}

/// Returns the position at the start of a bar; none if the text is too wide.
pub(crate) fn at_start(bar: Rect, width: f64) -> Vec<Point> {
    inside(bar, width).into_iter().take(1).collect()
}

/// Returns positions within a bar, with the one in the middle first.
pub(crate) fn centred(bar: Rect, width: f64) -> Vec<Point> {
    let mut positions = inside(bar, width);
    if !positions.is_empty() {
        positions.insert(0, Point { x: bar.centre().x - width / 2.0, y: bar.centre().y });
    }
    positions
}

/// Returns the positions right and left of an item.
pub(crate) fn beside(item: Rect, width: f64) -> Vec<Point> {
    let y = item.centre().y;
    vec![Point { x: item.right() + GAP, y }, Point { x: item.x - GAP - width, y }]
}

/// Returns the positions at height `y` that are centred on `x`, begin there and end there.
pub(crate) fn level(x: f64, y: f64, width: f64) -> Vec<Point> {
    [x - width / 2.0, x + GAP, x - GAP - width].map(|x| Point { x, y }).to_vec()
}

/// Kind of an item that is in the way of labels.
#[derive(Clone, Copy)]
pub(crate) enum Obstacle {
    /// No label covers it: a mark, a handle or a text.
    Solid,
    /// Only labels without a halo lie on it: a bar or a block.
    Bar,
    /// Labels with a halo cover it only if they have no other position. It passes behind bars.
    Line,
    /// Arrow of a write without labels. It is left out if an important label has no other position.
    Arrow,
    /// Arrow of a write with labels. Only those lie on it.
    NamedArrow,
}

/// The most that a label may cover.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Covering {
    Nothing,
    Lines,
    Arrows,
}

/// Maximum number of obstacles that a label skips within its bar.
const SKIPS_MAX: usize = 12;

/// Height of the horizontal bands into which the picture is divided, so that a test looks only at
/// nearby obstacles.
const BAND: f64 = 32.0;

/// Space for labels, with its obstacles.
pub(crate) struct Space {
    bounds: Rect,
    /// Occupied space by band and by [`Obstacle`].
    bands: Vec<[OccupiedSpace; 5]>,
    /// True if the picture has only its most important labels.
    pub(crate) limits_labels: bool,
    placed: usize,
}

/// Returns the free point that is nearest to `first`, on a grid with columns `apart`. Points at the same height
/// count as nearer, because they are in the same lane.
pub(crate) fn nearest(first: Point, apart: f64, is_free: &dyn Fn(&Point) -> bool) -> Option<Point> {
    let ring = |cost: i32| {
        (-12..=12_i32).filter(move |down| (0..=24).contains(&(cost - 2 * down.abs()))).flat_map(move |down| {
            let right = cost - 2 * down.abs();
            [-right, right].map(|right| Point {
                x: first.x + f64::from(right) * apart,
                y: first.y + f64::from(down) * 4.0,
            })
        })
    };
    (0..=48).flat_map(ring).find(|at| is_free(at))
}

impl Space {
    pub(crate) fn new(bounds: Rect) -> Self {
        let bands = vec![Default::default(); (bounds.bottom() / BAND) as usize + 1];
        Self { bounds, bands, limits_labels: false, placed: 0 }
    }

    fn bands_of(&self, rect: &Rect) -> std::ops::RangeInclusive<usize> {
        let band = |y: f64| ((y / BAND) as usize).min(self.bands.len() - 1);
        band(rect.y)..=band(rect.bottom())
    }

    pub(crate) fn occupy(&mut self, obstacle: Obstacle, rect: Rect) {
        for band in self.bands_of(&rect) {
            self.bands[band][obstacle as usize].occupy(&rect);
        }
    }

    /// Adds a line as an obstacle. A slope counts as a few boxes.
    pub(crate) fn occupy_line(&mut self, obstacle: Obstacle, from: Point, to: Point) {
        let (dx, dy) = (to.x - from.x, to.y - from.y);
        let parts = (dx.abs().min(dy.abs()) / 4.0).ceil().clamp(1.0, 8.0);
        let (w, h) = (dx / parts, dy / parts);
        for nth in 0..parts as u8 {
            let (x, y) = (from.x + w * f64::from(nth), from.y + h * f64::from(nth));
            let part = Rect { x: x.min(x + w), y: y.min(y + h), w: w.abs(), h: h.abs() };
            self.occupy(obstacle, part.grown(2.0, 0.5));
        }
    }

    /// Returns the right end of an obstacle of this kind in an area.
    fn blocked_until(&self, obstacle: Obstacle, rect: &Rect) -> Option<f64> {
        self.bands_of(rect).find_map(|band| self.bands[band][obstacle as usize].blocked_until(rect))
    }

    /// Returns the right end of an obstacle that is in the way of a text.
    fn in_the_way(&self, form: &Form, at: Point, covering: Covering) -> Option<f64> {
        let (rect, has_halo) = (form.area(at), form.style.has_halo());
        let (avoids_arrows, avoids_lines) =
            (covering < Covering::Arrows, form.style.avoids_lines() && covering < Covering::Lines);
        for [solid, bars, lines, arrows, named_arrows] in &self.bands[self.bands_of(&rect)] {
            let kinds = [
                (solid, true),
                (bars, has_halo),
                (named_arrows, !form.is_on_arrow),
                (arrows, avoids_arrows),
                (lines, avoids_lines && !form.is_on_arrow),
            ];
            for &(occupied, is_avoided) in &kinds {
                if is_avoided && let Some(end) = occupied.blocked_until(&rect) {
                    return Some(end);
                }
            }
        }
        None
    }

    fn is_free(&self, form: &Form, at: Point, covering: Covering) -> bool {
        self.holds(&form.area(at)) && self.in_the_way(form, at, covering).is_none()
    }

    fn holds(&self, rect: &Rect) -> bool {
        self.bounds.contains(Point { x: rect.x, y: rect.y })
            && self.bounds.contains(Point { x: rect.right(), y: rect.bottom() })
    }

    fn first_free(&self, form: &Form, covering: Covering) -> Option<Point> {
        let mut positions = form.positions.iter().copied();
        if form.style.has_halo() {
            return positions.find(|at| self.is_free(form, *at, covering));
        }
        // Within a bar, any place will do: right of the preferred position, or else right of the next one.
        let last = form.positions.iter().map(|at| at.x).fold(f64::MIN, f64::max);
        let from = |mut at: Point| {
            for _ in 0..SKIPS_MAX {
                let Some(end) = self.in_the_way(form, at, covering) else {
                    return self.holds(&form.area(at)).then_some(at);
                };
                at.x = end + GAP / 2.0;
                if at.x > last {
                    break;
                }
            }
            None
        };
        positions.take(2).find_map(from)
    }

    /// Returns true if an area is within the bounds, and has none of these obstacles.
    pub(crate) fn is_clear(&self, rect: &Rect, obstacles: &[Obstacle]) -> bool {
        self.holds(rect) && obstacles.iter().all(|obstacle| self.blocked_until(*obstacle, rect).is_none())
    }

    fn choose<'a>(&self, request: &'a LabelRequest) -> Option<(&'a Form, Point)> {
        let most = if request.priority <= DISPLACES_ARROWS { Covering::Arrows } else { Covering::Lines };
        let passes = [Covering::Nothing, Covering::Lines, Covering::Arrows].into_iter();
        let own = passes.take_while(|covering| *covering <= most).find_map(|covering| {
            request.forms.iter().find_map(|form| Some((form, self.first_free(form, covering)?)))
        });
        if own.is_some() || request.priority != REQUIRED {
            return own;
        }
        let shortest = request.forms.last()?;
        Some((shortest, nearest(shortest.positions[0], 8.0, &|at| self.is_free(shortest, *at, most))?))
    }

    /// Places labels in order of priority. Leaves out those without a free position.
    pub(crate) fn place(&mut self, requests: &[LabelRequest]) -> Vec<Label> {
        let mut labels = Vec::new();
        // There are few priorities, and a pass for each avoids the code size of a sort.
        for priority in 0..=LOWEST_PRIORITY {
            for request in requests.iter().filter(|request| request.priority == priority) {
                if self.limits_labels && self.placed >= labels_max(priority) {
                    break;
                }
                let Some((form, at)) = self.choose(request) else { continue };
                self.placed += 1;
                let margin = if form.is_on_arrow { 1.0 } else { 4.0 };
                self.occupy(Obstacle::Solid, form.area(at).grown(margin, 0.0));
                let (text, style) = (form.text.clone(), form.style);
                labels.push(Label { text, style, hue: request.hue, at, fault: request.fault });
            }
        }
        labels
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const BOUNDS: Rect = Rect { x: 0.0, y: 0.0, w: 300.0, h: 100.0 };

    fn request(texts: &[&str], style: LabelStyle, xs: &[f64], priority: u8) -> LabelRequest {
        let mut request = LabelRequest::new(Hue::Plain, priority, 1.0);
        request.texts(style, texts, &|_| xs.iter().map(|x| Point { x: *x, y: 10.0 }).collect());
        request
    }

    #[test]
    fn a_label_takes_its_longest_text_with_a_free_position() {
        let requests = [
            request(&["first"], LabelStyle::Mark, &[10.0], 1),
            request(&["second"], LabelStyle::Mark, &[12.0, 80.0], 1),
            request(&["third"], LabelStyle::Mark, &[14.0], 1),
            request(&["the fourth label", "4"], LabelStyle::Mark, &[280.0], 1),
        ];
        let placed = Space::new(BOUNDS).place(&requests);
        let texts: Vec<(&str, f64)> = placed.iter().map(|label| (label.text.as_str(), label.at.x)).collect();
        assert_eq!(texts, [("first", 10.0), ("second", 80.0), ("4", 280.0)]);
    }

    #[test]
    fn a_required_label_moves_to_the_nearest_free_position() {
        let placed = Space::new(BOUNDS).place(&[request(&["outside"], LabelStyle::Mark, &[290.0], REQUIRED)]);
        assert_eq!(placed[0].at, Point { x: 250.0, y: 10.0 });
    }

    #[test]
    fn each_kind_of_obstacle_keeps_off_its_labels() {
        let x = |obstacle, style, xs: &[f64]| {
            let mut space = Space::new(BOUNDS);
            space.occupy(obstacle, Rect { x: 8.0, y: 5.0, w: 10.0, h: 10.0 });
            space.place(&[request(&["text"], style, xs, 1)]).first().map(|label| label.at.x)
        };
        assert_eq!(x(Obstacle::Solid, LabelStyle::OnBar, &[10.0]), None);
        assert_eq!(x(Obstacle::Bar, LabelStyle::OnBar, &[10.0]), Some(10.0));
        assert_eq!(x(Obstacle::Bar, LabelStyle::Mark, &[10.0]), None);
        assert_eq!(x(Obstacle::Line, LabelStyle::Mark, &[10.0, 40.0]), Some(40.0));
        assert_eq!(x(Obstacle::Line, LabelStyle::Mark, &[10.0]), Some(10.0));
        assert_eq!(x(Obstacle::NamedArrow, LabelStyle::Mark, &[10.0]), None);
        assert_eq!(x(Obstacle::Arrow, LabelStyle::OnBar, &[10.0, 90.0]), Some(20.5));
    }
}

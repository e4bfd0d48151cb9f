//! The picture under construction. It places every text, so that none overlaps another or is clipped.

use kernel::ProcessId;

use super::{LINE, MARGIN, NowLayout, NowOptions, NowText};
use crate::model::labels::width;
use crate::model::{Point, Rect};
use crate::paint::{Align, Tint};

/// A part of the picture that is not text.
#[derive(Clone, PartialEq, Debug)]
pub(super) enum Figure {
    /// A rectangle with round corners, or a circle.
    Box {
        rect: Rect,
        radius: f64,
        fill: Tint,
        outline: Option<Tint>,
    },
    Line {
        points: Vec<Point>,
        width: f64,
        tint: Tint,
        is_dashed: bool,
    },
    Triangle {
        corners: [Point; 3],
        tint: Tint,
    },
}

#[derive(Clone, Copy, PartialEq, Debug)]
pub(super) struct Font {
    pub(super) size: f64,
    pub(super) bold: bool,
    pub(super) tint: Tint,
    pub(super) halo: Option<Tint>,
}

impl Font {
    /// Returns the font for text on the background.
    pub(super) fn plain(tint: Tint) -> Self {
        Self { size: 12.0, bold: false, tint, halo: Some(Tint::Paper) }
    }

    pub(super) fn bold(tint: Tint) -> Self {
        Self { bold: true, ..Self::plain(tint) }
    }

    /// Returns the font for text on a figure.
    pub(super) fn inside(self) -> Self {
        Self { halo: None, ..self }
    }
}

/// Padding at each side of the text in a pill.
const PILL_PADDING: f64 = 6.0;

pub(super) struct Sheet {
    pub(super) width: f64,
    pub(super) type_scale: f64,
    /// Lower edge of the content so far.
    pub(super) y: f64,
    /// Area of each process with its texts. Links end at its upper and lower edge.
    pub(super) nodes: Vec<(ProcessId, Rect)>,
    /// Lines of links, which lie below all other figures.
    pub(super) links: Vec<Figure>,
    /// Areas without text that the names of messages must not cover.
    pub(super) obstacles: Vec<Rect>,
    figures: Vec<Figure>,
    texts: Vec<NowText>,
}

impl Sheet {
    pub(super) fn new(options: &NowOptions) -> Self {
        Self {
            width: options.width,
            type_scale: options.type_scale,
            y: MARGIN,
            nodes: Vec::new(),
            links: Vec::new(),
            obstacles: Vec::new(),
            figures: Vec::new(),
            texts: Vec::new(),
        }
    }

    pub(super) fn finish(mut self) -> NowLayout {
        self.links.append(&mut self.figures);
        let Self { width, y, nodes, texts, links, .. } = self;
        NowLayout { width, height: (y + MARGIN).ceil(), nodes, texts, figures: links }
    }

    /// Takes the next line of the picture, over its whole width.
    pub(super) fn line(&mut self) -> Rect {
        self.y += LINE;
        Rect::span(MARGIN, self.y - LINE, self.width - MARGIN, self.y)
    }

    pub(super) fn measure(&self, text: &str, font: Font) -> f64 {
        width(text, font.size, font.bold) * self.type_scale
    }

    pub(super) fn add(&mut self, figure: Figure) {
        self.figures.push(figure);
    }

    pub(super) fn add_box(&mut self, rect: Rect, radius: f64, fill: Tint, outline: Option<Tint>) {
        self.add(Figure::Box { rect, radius, fill, outline });
    }

    /// Returns the first wording that fits, or else the last one with its middle left out.
    fn fitted(&self, room: f64, font: Font, wordings: &[&str]) -> Option<String> {
        if let Some(text) = wordings.iter().find(|text| self.measure(text, font) <= room) {
            return Some((*text).to_owned());
        }
        // An ellipsis is as wide as the font is high, which is more than the estimate.
        let room = room - font.size / 2.0;
        crate::model::labels::shortened(wordings.last()?, &|text| self.measure(text, font) <= room)
    }

    fn is_free(&self, rect: &Rect) -> bool {
        let is_inside = rect.x >= 0.0 && rect.y >= 0.0 && rect.right() <= self.width;
        is_inside && !self.texts.iter().any(|text| text.rect.overlaps(rect))
    }

    /// Places a text in a room. `wordings` are in order of preference. Returns the area of the text,
    /// or `None` if it is left out.
    pub(super) fn text(&mut self, room: Rect, align: Align, font: Font, wordings: &[&str]) -> Option<Rect> {
        let text = self.fitted(room.w, font, wordings).filter(|text| !text.is_empty())?;
        let (w, h) = (self.measure(&text, font), font.size + 2.0);
        let x = if align == Align::Left { room.x } else { room.centre().x - w / 2.0 };
        let rect = Rect { x, y: room.centre().y - h / 2.0, w, h };
        self.is_free(&rect).then(|| {
            self.texts.push(NowText { text, rect, align, font });
            rect
        })
    }

    /// Places a text on a coloured pill in the middle of a room.
    pub(super) fn pill(&mut self, room: Rect, fill: Tint, wordings: &[&str]) {
        let font = Font::bold(Tint::OnHue).inside();
        if let Some(rect) = self.text(room.grown(-PILL_PADDING, 0.0), Align::Middle, font, wordings) {
            self.add_box(rect.grown(PILL_PADDING, 1.5), 9.0, fill, None);
            self.obstacles.push(rect.grown(PILL_PADDING, 1.5));
        }
    }

    /// Places a pill at the first of these points where it covers nothing, or leaves it out.
    pub(super) fn pill_near(&mut self, points: impl Iterator<Item = Point>, fill: Tint, text: &str) {
        let w =
            (self.measure(text, Font::bold(Tint::OnHue)) + 2.0 * PILL_PADDING + 1.0).min(self.width - 2.0);
        let around = |at: Point| Rect {
            x: (at.x - w / 2.0).min(self.width - w - 1.0).max(1.0),
            y: at.y - 9.0,
            w,
            h: 18.0,
        };
        let is_clear =
            |room: &Rect| self.is_free(room) && !self.obstacles.iter().any(|other| other.overlaps(room));
        if let Some(room) = points.map(around).find(is_clear) {
            self.pill(room, fill, &[text]);
        }
    }
}

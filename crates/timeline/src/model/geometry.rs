//! Points and rectangles in CSS pixels. The y axis points down.

#[derive(Clone, Copy, PartialEq, Debug, Default)]
pub struct Point {
    pub x: f64,
    pub y: f64,
}

/// An axis-aligned rectangle.
#[derive(Clone, Copy, PartialEq, Debug, Default)]
pub struct Rect {
    /// Left edge.
    pub x: f64,
    /// Top edge.
    pub y: f64,
    /// Width.
    pub w: f64,
    /// Height.
    pub h: f64,
}

/// Returns the number at a share of the way from one to another.
pub(crate) fn between(from: f64, to: f64, share: f64) -> f64 {
    from + (to - from) * share
}

impl Rect {
    /// Moves the top and the bottom a share of the way to those of another rectangle, whose sides it takes.
    pub(crate) fn towards(&self, end: &Self, share: f64) -> Self {
        Self { y: between(self.y, end.y, share), h: between(self.h, end.h, share), ..*end }
    }
    /// Creates a rectangle from its edges. Negative sizes become 0.
    pub fn span(left: f64, top: f64, right: f64, bottom: f64) -> Self {
        Self { x: left, y: top, w: (right - left).max(0.0), h: (bottom - top).max(0.0) }
    }
    /// Creates the square around a circle.
    pub fn around(centre: Point, radius: f64) -> Self {
        Self { x: centre.x - radius, y: centre.y - radius, w: 2.0 * radius, h: 2.0 * radius }
    }
    pub fn right(&self) -> f64 {
        self.x + self.w
    }
    pub fn bottom(&self) -> f64 {
        self.y + self.h
    }
    pub fn centre(&self) -> Point {
        Point { x: self.x + self.w / 2.0, y: self.y + self.h / 2.0 }
    }
    /// Returns true if the point is inside or on the edge.
    pub fn contains(&self, p: Point) -> bool {
        p.x >= self.x && p.x <= self.right() && p.y >= self.y && p.y <= self.bottom()
    }
    /// Returns true if the rectangles share more than an edge.
    pub fn overlaps(&self, other: &Self) -> bool {
        self.x < other.right() && other.x < self.right() && self.y < other.bottom() && other.y < self.bottom()
    }
    /// Returns the rectangle enlarged by `dx` at the left and right, and by `dy` at the top and
    /// bottom.
    pub fn grown(&self, dx: f64, dy: f64) -> Self {
        Self { x: self.x - dx, y: self.y - dy, w: self.w + 2.0 * dx, h: self.h + 2.0 * dy }
    }
    /// Returns the rectangle enlarged around its centre to at least `least` in width and height,
    /// for touch targets.
    pub fn at_least(&self, least: f64) -> Self {
        self.grown(((least - self.w) / 2.0).max(0.0), ((least - self.h) / 2.0).max(0.0))
    }
    /// Returns the smallest rectangle that contains both.
    pub fn with(&self, other: &Self) -> Self {
        Self::span(
            self.x.min(other.x),
            self.y.min(other.y),
            self.right().max(other.right()),
            self.bottom().max(other.bottom()),
        )
    }
    /// Returns the distance to a point; 0 if the point is inside.
    pub fn distance(&self, p: Point) -> f64 {
        let dx = (self.x - p.x).max(p.x - self.right()).max(0.0);
        let dy = (self.y - p.y).max(p.y - self.bottom()).max(0.0);
        dx.hypot(dy)
    }
}

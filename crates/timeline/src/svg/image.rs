//! Composition of a picture: the title and the verdict at the top, the lanes with their names
//! below, and then the steps.

use document::text::TextHash;
use kernel::Span;
use scenario::{Focus, FocusStep, Run, Tone};

use super::animation::Animation;
use super::colours::rules;
use super::pen::SvgPen;
use super::text::{escaped, line, lines, number};
use super::{SvgOptions, Theme, WIDTH_MAX, WIDTH_MIN};
use crate::model::labels::width;
use crate::model::{
    Captions, Detail, Frame, Layout, Options, Point, Rect, Scene, View, describe_receipts, lock_caption,
    role_caption,
};
use crate::paint::{self, Accent, Align, Pen as _, Text, Tint};
use crate::schedule::Schedule;

/// Margin around the content, in pixels.
const MARGIN: f64 = 16.0;
/// Margin beside a layout that has its own: the one with names above the lanes.
const MARGIN_NARROW: f64 = 2.0;
/// Allowance for the reader's font: text is measured in the widths of Helvetica, but the system may
/// use a font as wide as DejaVu Sans, whose bold variant is wider still.
const TYPE_SCALE: f64 = 1.13;
pub(super) const TYPE_SCALE_BOLD: f64 = 1.18;
/// Fonts with the widths that the layout assumes.
const FONT: &str = "\"Helvetica Neue\", Helvetica, Arial, \"Liberation Sans\", \"Noto Sans\", sans-serif";
/// Font size of the lanes' names.
const NAME: f64 = 12.5;
/// Font size of notes beside them.
const NOTE: f64 = 12.0;
/// A note that fits only in a smaller font is left out.
const NOTE_LEAST: f64 = 8.0;
/// Minimum width of the names' column, which the headings need.
const NAMES_LEAST: f64 = 126.0;
/// Maximum width of the names' column, relative to the picture's width.
const NAMES_MOST: f64 = 0.25;
/// Distance between a name and its lane.
pub(super) const NAME_GAP: f64 = 14.0;

/// Returns the verdict and the receipts of a run, for screen readers.
pub(super) fn description(run: &Run) -> String {
    format!("{} {}", run.headline.text(), describe_receipts(&Scene::of(run))).trim_end().to_owned()
}

/// A picture under construction.
pub(super) struct SvgImage {
    pub(super) pen: SvgPen,
    pub(super) width: f64,
    /// Height of the content so far.
    pub(super) height: f64,
    /// Style rules in addition to those of the colours. `#id` stands for the picture, and `id-` begins a name of its own.
    rules: String,
}

impl SvgImage {
    pub(super) fn empty(picture: &SvgOptions) -> Self {
        Self {
            pen: SvgPen::new(),
            width: picture.width.clamp(WIDTH_MIN, WIDTH_MAX).round(),
            height: MARGIN,
            rules: String::new(),
        }
    }

    /// Returns the picture of a run, and of a compared one with its name below it. An animation plays the
    /// steps, and then shows the verdicts.
    pub(super) fn of(
        run: &Run,
        compared: Option<(&str, &Run)>,
        picture: &SvgOptions,
        frame: &Frame,
        is_animated: bool,
    ) -> Self {
        let mut image = Self::empty(picture);
        let runs = std::iter::once(run).chain(compared.map(|(_, other)| other));
        let longest = runs.map(|run| Schedule::of(run).length()).max().unwrap_or_default();
        let mut animation = is_animated.then(|| Animation::endless(longest));
        image.words(&run.scenario.title, 15.0, true, Tint::Ink);
        image.run(run, picture, frame, animation.as_mut());
        if let Some((name, other)) = compared {
            let line = Rect { x: MARGIN, y: image.height + MARGIN, w: image.width - 2.0 * MARGIN, h: 1.0 };
            image.pen.fill(&line, Tint::Line);
            image.height += 2.0 * MARGIN;
            image.words(&format!("Compared with: {name}"), 15.0, true, Tint::Ink);
            image.run(other, picture, &frame.for_compared(run, other), animation.as_mut());
        }
        let rules = animation.as_ref().map(Animation::rules).unwrap_or_default();
        Self { height: image.height + MARGIN - 4.0, rules, ..image }
    }

    /// Adds the verdict, the timeline and the steps of a run.
    fn run(&mut self, run: &Run, picture: &SvgOptions, frame: &Frame, mut animation: Option<&mut Animation>) {
        let schedule = Schedule::of(run);
        self.appearing(animation.as_deref_mut(), schedule.length(), &|image| {
            image.verdict(run, frame.detail)
        });
        self.lanes(run, picture, frame, animation.as_deref_mut());
        self.appearing(animation.as_deref_mut(), schedule.length(), &|image| image.logs(run));
        for (index, step) in run.focus.steps.iter().enumerate() {
            let arrives =
                schedule.legs.iter().find(|leg| leg.step == index).map_or(Span::ZERO, |leg| leg.arrives);
            self.appearing(animation.as_deref_mut(), arrives, &|image| image.step(index, step));
        }
    }

    /// Adds a part that an animation shows from this time on.
    fn appearing(&mut self, animation: Option<&mut Animation>, from: Span, add: &dyn Fn(&mut Self)) {
        let Some(animation) = animation else { return add(self) };
        self.pen.elements.push_str(&format!("<g class=\"{}\">\n", animation.shown_from(from)));
        add(self);
        self.pen.elements.push_str("</g>\n");
    }

    /// Adds the verdict and its explanation.
    fn verdict(&mut self, run: &Run, detail: Detail) {
        let headline = &run.headline;
        let tone = match headline.tone {
            Tone::Good => Tint::Good,
            Tone::Bad => Tint::Bad,
            Tone::Fault => Tint::Fault,
            Tone::Plain => Tint::Ink,
        };
        self.height += 5.0;
        let top = self.height;
        let Focus { summary, cause, availability, .. } = &run.focus;
        let short = [
            summary,
            cause,
            availability.as_ref().unwrap_or(&String::new()),
            &headline.outlook,
            &headline.assumed,
        ]
        .map(String::clone);
        let lines: Vec<&str> = match detail {
            Detail::All => headline.lines().collect(),
            Detail::Steps | Detail::Compact => {
                short.iter().map(String::as_str).filter(|line| !line.is_empty()).collect()
            }
        };
        for (nth, line) in lines.into_iter().enumerate() {
            if nth == 0 {
                self.words(line, 13.0, true, tone)
            } else {
                self.words(line, 12.0, false, Tint::InkSoft)
            }
        }
        let bar = Rect::span(MARGIN, top, MARGIN + 3.0, self.height);
        self.pen.fill_round(&bar, 1.5, tone);
        self.height += 6.0;
    }

    /// Adds text over the whole width, broken into lines. Text beside the verdict's bar is indented
    /// by the width of the bar.
    pub(super) fn words(&mut self, text: &str, size: f64, bold: bool, tint: Tint) {
        let left = MARGIN + if size < 15.0 { 11.0 } else { 0.0 };
        let height = (size * 1.4).round();
        let scale = if bold { TYPE_SCALE_BOLD } else { TYPE_SCALE };
        let room = (self.width - left - MARGIN) / scale;
        for line in lines(text, size, bold, room) {
            let at = Point { x: left, y: self.height + height / 2.0 };
            self.pen.text(&Text { text: &line, at, align: Align::Left, size, bold, tint, halo: None });
            self.height += height;
        }
    }

    fn step(&mut self, index: usize, step: &FocusStep) {
        self.words(&format!("{}. {}", index + 1, step.text), 12.0, false, Tint::Ink);
    }

    /// Adds the timeline.
    fn lanes(&mut self, run: &Run, picture: &SvgOptions, frame: &Frame, animation: Option<&mut Animation>) {
        let scene = Scene::framed(run, frame);
        let layout = svg_layout(run, &scene, picture.view.unwrap_or(frame.view), self.width);
        let margin = if layout.options.captions == Captions::Above { MARGIN_NARROW } else { MARGIN };
        let (x, y) = (number(margin), number(self.height));
        self.pen.elements.push_str(&format!("<g transform=\"translate({x} {y})\">\n"));
        match animation {
            Some(animation) => animation.play(&mut self.pen, run, &Schedule::of(run), &scene, &layout),
            None => draw(&mut self.pen, &scene, &layout),
        }
        self.pen.elements.push_str("</g>\n");
        self.height += layout.height;
    }

    pub(super) fn finish(self, run: &Run, theme: Theme) -> String {
        self.finish_as(&run.scenario.title, &description(run), theme)
    }

    pub(super) fn finish_as(self, title: &str, description: &str, theme: Theme) -> String {
        let Self { pen, width, height, rules: own_rules } = self;
        let mut background = SvgPen::new();
        let card = Rect { x: 0.5, y: 0.5, w: width - 1.0, h: height - 1.0 };
        background.fill_round(&card, 10.0, Tint::Paper);
        background.stroke_round(&card.grown(0.5, 0.5), 10.0, 1.0, Tint::Line);
        let mut used = pen.used;
        for colour in background.used {
            crate::model::sorted::insert(&mut used, colour);
        }
        let title = escaped(title);
        let description = escaped(description);
        let shown = background.elements + &pen.elements;
        let id = format!("fencepost-{}", TextHash::of(&[&title, &description, &shown]));
        let rules = rules(&id, &used, theme)
            + &own_rules.replace("#id", &format!("#{id}")).replace("id-", &format!("{id}-"));
        let (width, height) = (number(width), number(height));
        format!(
            "<svg xmlns=\"http://www.w3.org/2000/svg\" id=\"{id}\" width=\"{width}\" height=\"{height}\" viewBox=\"0 0 {width} {height}\" \
             role=\"img\" aria-labelledby=\"{id}-title {id}-desc\">\n\
             <title id=\"{id}-title\">{title}</title>\n\
             <desc id=\"{id}-desc\">{description}</desc>\n\
             <style>\n#{id} {{ max-width: 100%; height: auto; font-family: {FONT} }}\n{rules}</style>\n\
             {shown}</svg>\n"
        )
    }
}

/// Draws a layout with the names of its lanes.
pub(super) fn draw(pen: &mut SvgPen, scene: &Scene<'_>, layout: &Layout) {
    draw_lanes(pen, layout);
    names(pen, scene, layout);
}

pub(super) fn draw_lanes(pen: &mut SvgPen, layout: &Layout) {
    let nothing = Accent::default();
    paint::picture(pen, layout, &nothing);
    paint::words(pen, layout, &nothing);
}

/// Draws the headings and the names of the lanes.
pub(super) fn names(pen: &mut SvgPen, scene: &Scene<'_>, layout: &Layout) {
    let above = layout.options.captions == Captions::Above;
    let left = if above { layout.scale.left() } else { 0.0 };
    // Arrows cross the names that are above the lanes.
    let halo = above.then_some(Tint::Paper);
    let is_compact = scene.detail == Detail::Compact;
    for heading in &layout.headings {
        let at = Point { x: left, y: heading.rect.bottom() - 9.0 };
        let text = heading.title();
        let tint = Tint::InkSoft;
        pen.text(&Text { text, at, align: Align::Left, size: 13.0, bold: true, tint, halo });
    }
    for lane in &layout.lock_lanes {
        let (name, note) = lock_caption(scene, lane);
        // The second line belongs to the servers.
        let first_line = Rect { h: lane.caption.h.min(22.0), ..lane.caption };
        if is_compact {
            compact_caption(pen, first_line, &name, note);
        } else {
            caption(pen, if above { lane.caption } else { first_line }, &name, note, true, halo);
        }
    }
    for lane in &layout.lanes {
        let (name, note) =
            (&layout.lane_name(scene.topology, lane.process), role_caption(scene, lane.process));
        if is_compact {
            compact_caption(pen, lane.caption, name, &note);
        } else {
            caption(pen, lane.caption, name, &note, above, halo);
        }
    }
    let folds = layout.folds.iter().map(|fold| (&fold.text, fold.rect, Tint::InkSoft));
    let markers = layout
        .markers
        .iter()
        .map(|marker| (&marker.text, marker.rect, if marker.has_damage { Tint::Bad } else { Tint::InkSoft }));
    for (text, rect, tint) in folds.chain(markers) {
        let at = Point { x: rect.x, y: rect.centre().y };
        pen.text(&Text { text, at, align: Align::Left, size: NOTE, bold: tint == Tint::Bad, tint, halo });
    }
}

/// Draws the name of a lane, and a note after it or below it.
fn caption(pen: &mut SvgPen, area: Rect, name: &str, note: &str, is_one_line: bool, halo: Option<Tint>) {
    let size = NAME * (area.w.max(1.0) / name_width(name)).min(1.0);
    let shift = if is_one_line || note.is_empty() { 0.0 } else { 8.0 };
    let at = Point { x: area.x, y: area.centre().y - shift };
    pen.text(&Text { text: name, at, align: Align::Left, size, bold: true, tint: Tint::Ink, halo });
    if !note.is_empty() {
        let at = if is_one_line {
            Point { x: at.x + name_width(name) + 4.0, ..at }
        } else {
            Point { y: at.y + 2.0 * shift, ..at }
        };
        let room = (area.right() + NAME_GAP - 4.0 - at.x) / TYPE_SCALE;
        let has_second_line = !is_one_line && at.y + 1.5 * NOTE <= area.bottom();
        let parts = match note.split_once(' ') {
            Some((first, rest)) if has_second_line && width(note, NOTE, false) > room => vec![first, rest],
            _ => vec![note],
        };
        let widest = parts.iter().map(|part| width(part, NOTE, false)).fold(room, f64::max);
        let size = NOTE * room / widest;
        if size < NOTE_LEAST {
            return;
        }
        for (nth, text) in parts.into_iter().enumerate() {
            let at = Point { y: at.y + nth as f64 * NOTE, ..at };
            pen.text(&Text { text, at, align: Align::Left, size, bold: false, tint: Tint::InkSoft, halo });
        }
    }
}

/// Draws the name of a lane with a note below it. A figure is scaled down on small screens, so the font does not shrink:
/// a long name loses its middle, and a note that does not fit is left out.
fn compact_caption(pen: &mut SvgPen, area: Rect, name: &str, note: &str) {
    const NAME_HEIGHT: f64 = 16.0;
    let room = (area.w + NAME_GAP - 4.0) / TYPE_SCALE;
    let mut notes = lines(note, NOTE, false, room);
    let has_whole_words = notes.join(" ") == note;
    let is_too_high = notes.len() > 1 && NAME_HEIGHT + notes.len() as f64 * NOTE > area.h;
    if !has_whole_words || is_too_high {
        notes.clear();
    }
    let shift = if notes.is_empty() { 0.0 } else { (NAME_HEIGHT + (notes.len() - 1) as f64 * NOTE) / 2.0 };
    let at = Point { x: area.x, y: area.centre().y - shift };
    let name = line(name, NAME, true, (area.w + NAME_GAP - 4.0) / TYPE_SCALE_BOLD);
    let name =
        Text { text: &name, at, align: Align::Left, size: NAME, bold: true, tint: Tint::Ink, halo: None };
    pen.text(&name);
    for (nth, text) in notes.iter().enumerate() {
        let at = Point { y: at.y + NAME_HEIGHT + nth as f64 * NOTE, ..at };
        pen.text(&Text { text, at, size: NOTE, bold: false, tint: Tint::InkSoft, ..name });
    }
}

/// Returns the page's layout for a picture of this width, with a column that fits the names, and without
/// drag handles.
fn svg_layout(run: &Run, scene: &Scene<'_>, view: View, image: f64) -> Layout {
    let mut options = Options {
        view: Some(view),
        type_scale: TYPE_SCALE_BOLD,
        has_handles: false,
        ..Options::for_width(image)
    };
    match options.captions {
        Captions::Beside(_) => {
            let names = scene.topology.members.iter().map(|member| name_width(&member.name));
            let widest = names.fold(NAMES_LEAST, f64::max);
            options.captions = Captions::Beside((widest + NAME_GAP).min(image * NAMES_MOST).round());
            // The layout has its own margin on the right.
            options.width -= MARGIN;
        }
        Captions::Above => options.width -= 2.0 * MARGIN_NARROW,
    }
    crate::build::layout_of_run(run, scene, &options)
}

pub(super) fn name_width(name: &str) -> f64 {
    width(name, NAME, true) * TYPE_SCALE_BOLD
}

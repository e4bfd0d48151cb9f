//! Colours and font of the canvas, read from the tokens in assets/tokens.css.

use leptos::prelude::*;
use timeline::paint::{HUES, Tint};
use timeline::{Hue, LabelStyle, text_width};
use wasm_bindgen::JsCast as _;
use web_sys::{CanvasRenderingContext2d, HtmlCanvasElement};

use crate::ui::canvas::context_2d;
use crate::ui::shared::Shared;
use crate::ui::theme::{Theme, theme_root};

/// Colours and font in CSS notation.
pub(crate) struct Palette {
    pub(crate) paper: String,
    pub(crate) lane: String,
    pub(crate) line: String,
    pub(crate) ink: String,
    pub(crate) ink_soft: String,
    pub(crate) accent: String,
    pub(crate) accent_wash: String,
    pub(crate) bad: String,
    pub(crate) bad_wash: String,
    pub(crate) good: String,
    pub(crate) warn: String,
    pub(crate) fault: String,
    pub(crate) fault_wash: String,
    pub(crate) on_hue: String,
    pub(crate) hues: Vec<String>,
    pub(crate) washes: Vec<String>,
    pub(crate) font: String,
}

/// Measures how much wider the page's font is than the layout assumes.
pub(crate) fn type_scale() -> f64 {
    const SAMPLE: &str = "thinks it holds the lock, token 7 < 12, rejected at 19.05 s";
    let context = || -> Option<CanvasRenderingContext2d> {
        let canvas: HtmlCanvasElement = document().create_element("canvas").ok()?.dyn_into().ok()?;
        context_2d(&canvas)
    };
    let Some(context) = context() else { return 1.0 };
    let (style, font) = (LabelStyle::Fault, Palette::read().font);
    let (size, _) = style.font();
    context.set_font(&format!("600 {}px {font}", size as u32));
    let measure = context.measure_text(SAMPLE).map_or(0.0, |metrics| metrics.width());
    (measure / text_width(SAMPLE, style)).clamp(0.7, 1.6)
}

impl Palette {
    /// Returns the palette of the current theme.
    pub(crate) fn current() -> Memo<Shared<Self>> {
        let theme = Theme::signal();
        Memo::new(move |_| {
            theme.track();
            Shared::new(Self::read())
        })
    }

    pub(crate) fn hue(&self, hue: Hue) -> &str {
        self.of_tint(Tint::of(hue))
    }

    pub(crate) fn of_tint(&self, tint: Tint) -> &str {
        match tint {
            Tint::Paper => &self.paper,
            Tint::Lane => &self.lane,
            Tint::Line => &self.line,
            Tint::Ink => &self.ink,
            Tint::InkSoft => &self.ink_soft,
            Tint::Accent => &self.accent,
            Tint::AccentWash => &self.accent_wash,
            Tint::Good => &self.good,
            Tint::Bad => &self.bad,
            Tint::BadWash => &self.bad_wash,
            Tint::Fault => &self.fault,
            Tint::FaultWash => &self.fault_wash,
            Tint::OnHue => &self.on_hue,
            Tint::Worker(nth) => &self.hues[nth % HUES],
            Tint::WorkerWash(nth) => &self.washes[nth % HUES],
        }
    }

    /// Reads the current values of the tokens.
    pub(crate) fn read() -> Self {
        let style =
            theme_root().and_then(|theme_root| window().get_computed_style(&theme_root).ok().flatten());
        let token = |name: &str| -> String {
            let value =
                style.as_ref().and_then(|style| style.get_property_value(name).ok()).unwrap_or_default();
            value.trim().to_string()
        };
        let numbered = |prefix: &str| (0..HUES).map(|nth| token(&format!("--{prefix}-{nth}"))).collect();
        Self {
            paper: token("--paper"),
            lane: token("--lane"),
            line: token("--line"),
            ink: token("--ink"),
            ink_soft: token("--ink-soft"),
            accent: token("--accent"),
            accent_wash: token("--accent-wash"),
            bad: token("--bad"),
            bad_wash: token("--bad-wash"),
            good: token("--good"),
            warn: token("--warn"),
            fault: token("--fault"),
            fault_wash: token("--fault-wash"),
            on_hue: token("--on-hue"),
            hues: numbered("hue"),
            washes: numbered("hue-wash"),
            font: token("--font"),
        }
    }
}

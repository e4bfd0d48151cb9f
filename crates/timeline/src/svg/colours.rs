//! Values of the colours. A test compares them with the tokens of `assets/tokens.css`.

use super::Theme;
use crate::paint::{HUES, Tint};

/// Returns the name of a colour's token, and its values in the light and the dark theme.
const fn token(tint: Tint) -> (&'static str, &'static str, &'static str) {
    match tint {
        Tint::Paper => ("paper", "#fbfaf7", "#11151b"),
        Tint::Lane => ("lane", "#f6f5f1", "#151a21"),
        Tint::Line => ("line", "#e3e0d8", "#2a313c"),
        Tint::Ink => ("ink", "#1b2330", "#e9ebf0"),
        Tint::InkSoft => ("ink-soft", "#5a6270", "#a2aab8"),
        Tint::Accent => ("accent", "#2a56a5", "#92b4ff"),
        Tint::AccentWash => ("accent-wash", "#dde7f7", "#22314f"),
        Tint::Good => ("good", "#177549", "#55c98f"),
        Tint::Bad => ("bad", "#c0271d", "#ff8279"),
        Tint::BadWash => ("bad-wash", "#fce9e7", "#351a1a"),
        Tint::Fault => ("fault", "#6a675c", "#a9aaa6"),
        Tint::FaultWash => ("fault-wash", "#cfccc0", "#3d4045"),
        Tint::OnHue => ("on-hue", "#ffffff", "#10141a"),
        Tint::Worker(0) => ("hue-0", "#2d6cc9", "#74a7f5"),
        Tint::Worker(1) => ("hue-1", "#9a6410", "#dba74a"),
        Tint::Worker(2) => ("hue-2", "#7a50b8", "#b795f2"),
        Tint::Worker(3) => ("hue-3", "#0f7878", "#57bcbc"),
        Tint::Worker(4) => ("hue-4", "#b03c7c", "#e68abc"),
        Tint::Worker(_) => ("hue-5", "#567519", "#a9c463"),
        Tint::WorkerWash(0) => ("hue-wash-0", "#c3d7f3", "#2a3f63"),
        Tint::WorkerWash(1) => ("hue-wash-1", "#ead7b4", "#4d3d1f"),
        Tint::WorkerWash(2) => ("hue-wash-2", "#dacdef", "#41345e"),
        Tint::WorkerWash(3) => ("hue-wash-3", "#bfe0df", "#1f4747"),
        Tint::WorkerWash(4) => ("hue-wash-4", "#f0cbdf", "#553048"),
        Tint::WorkerWash(_) => ("hue-wash-5", "#d8e3bd", "#3a4524"),
    }
}

/// Use of a colour.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub(super) enum ColourUse {
    /// Fill of a shape or a text.
    Fill,
    /// Stroke of a line.
    Line,
    /// Halo of a text.
    Halo,
}

/// Returns the CSS class for a use of a colour.
pub(super) fn class(tint: Tint, used: ColourUse) -> String {
    let (name, ..) = token(tint);
    match used {
        ColourUse::Fill => name.to_string(),
        ColourUse::Line => format!("{name}-line"),
        ColourUse::Halo => format!("{name}-halo"),
    }
}

/// Returns the CSS rules for these colours, scoped to the picture with this id.
pub(super) fn rules(id: &str, used: &[(Tint, ColourUse)], theme: Theme) -> String {
    let all =
        |dark: bool| -> String { used.iter().map(|(tint, used)| rule(id, *tint, *used, dark)).collect() };
    match theme {
        Theme::Light => all(false),
        Theme::Dark => all(true),
        Theme::Both => format!("{}@media (prefers-color-scheme: dark) {{\n{}}}\n", all(false), all(true)),
    }
}

/// Returns the rules for a page that defines the tokens of `assets/tokens.css`: the colours then
/// follow the page's theme.
pub(super) fn rules_by_token(id: &str, used: &[(Tint, ColourUse)]) -> String {
    let rule = |(tint, used): &(Tint, ColourUse)| {
        let (name, ..) = token(*tint);
        rule_with(id, *tint, *used, &format!("var(--{name})"))
    };
    used.iter().map(rule).collect()
}

/// Returns the rules for all colours inside the elements with this class. They are dark if the element has
/// `data-theme="dark"`, or no such attribute on a dark system, and never in print.
pub fn colour_rules(class: &str) -> String {
    let values = |dark: bool| -> String {
        let value =
            |(name, on_light, on_dark)| format!("--fp-{name}:{};", if dark { on_dark } else { on_light });
        all_tints().map(token).map(value).collect()
    };
    let (light, dark) = (values(false), values(true));
    let uses = all_tints()
        .map(token)
        .map(|(name, ..)| format!(".{class} :is(.{name},.{name}-line){{--fp-paint:var(--fp-{name})}}\n"));
    let halos = all_tints()
        .map(token)
        .map(|(name, ..)| format!(".{class} .{name}-halo{{stroke:var(--fp-{name})}}\n"));
    format!(
        ".{class}{{{light}}}\n\
         @media screen{{.{class}[data-theme=dark]{{{dark}}}}}\n\
         @media screen and (prefers-color-scheme:dark){{.{class}:not([data-theme]){{{dark}}}}}\n\
         .{class} svg *{{fill:var(--fp-paint)}}\n\
         .{class} svg [class$=-line]{{fill:none;stroke:var(--fp-paint)}}\n\
         .{class} svg [class$=-halo]{{stroke-width:3.5;stroke-linejoin:round;paint-order:stroke}}\n{}",
        uses.chain(halos).collect::<String>()
    )
}

fn all_tints() -> impl Iterator<Item = Tint> {
    use Tint::{
        Accent, AccentWash, Bad, BadWash, Fault, FaultWash, Good, Ink, InkSoft, Lane, Line, OnHue, Paper,
        Worker, WorkerWash,
    };
    let plain =
        [Paper, Lane, Line, Ink, InkSoft, Accent, AccentWash, Good, Bad, BadWash, Fault, FaultWash, OnHue];
    plain.into_iter().chain((0..HUES).map(Worker)).chain((0..HUES).map(WorkerWash))
}

fn rule(id: &str, tint: Tint, used: ColourUse, dark: bool) -> String {
    let (_, on_light, on_dark) = token(tint);
    rule_with(id, tint, used, if dark { on_dark } else { on_light })
}

fn rule_with(id: &str, tint: Tint, used: ColourUse, value: &str) -> String {
    let says = match used {
        ColourUse::Fill => format!("fill: {value}"),
        ColourUse::Line => format!("fill: none; stroke: {value}"),
        ColourUse::Halo => {
            format!("stroke: {value}; stroke-width: 3.5; stroke-linejoin: round; paint-order: stroke")
        }
    };
    format!("#{id} .{} {{ {says} }}\n", class(tint, used))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn colours_are_the_page_s_tokens() {
        let file = concat!(env!("CARGO_MANIFEST_DIR"), "/../../assets/tokens.css");
        let css = std::fs::read_to_string(file).expect("tokens.css is readable");
        let (light, dark) = css.split_once(":root[data-theme=\"dark\"]").expect("a dark theme");
        for tint in all_tints() {
            let (name, on_light, on_dark) = token(tint);
            assert!(light.contains(&format!("--{name}: {on_light};")), "{name} on light");
            assert!(dark.contains(&format!("--{name}: {on_dark};")), "{name} on dark");
        }
    }

    #[test]
    fn dark_colours_are_behind_the_query_or_alone() {
        let used = [(Tint::Ink, ColourUse::Fill), (Tint::Bad, ColourUse::Line)];
        let light = "#p .ink { fill: #1b2330 }\n#p .bad-line { fill: none; stroke: #c0271d }\n";
        let dark = "#p .ink { fill: #e9ebf0 }\n#p .bad-line { fill: none; stroke: #ff8279 }\n";
        assert_eq!(rules("p", &used, Theme::Light), light);
        assert_eq!(rules("p", &used, Theme::Dark), dark);
        let both = format!("{light}@media (prefers-color-scheme: dark) {{\n{dark}}}\n");
        assert_eq!(rules("p", &used, Theme::Both), both);
    }
}

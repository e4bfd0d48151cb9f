//! The HTML of a figure. `assets/fencepost-figure.js` builds it without `innerHTML`, so every attribute has a value
//! in double quotes, and every element is closed.

use std::fmt::Write as _;

use scenario::Tone;
use timeline::svg::escaped;
use timeline::tone_style;

use crate::control::Value;
use crate::figure::{Figure, HEIGHT_MAX, WIDTHS};

const STYLES: &str = include_str!("../assets/fencepost-figure.css");
const SCRIPT: &str = include_str!("../assets/fencepost-figure.js");

/// Height of a line of the summary, and the characters that it can have in a wide font.
const LINE: f64 = 20.0;
const LINE_MAX: usize = 80;
/// Minimum scale of a picture, at which its smallest font of 12 pixels has 10. The style sheet keeps to it, too.
const SCALE_MIN: f64 = 0.84;

/// Names and contents of the style sheet and the script that all figures share.
pub const FILES: [(&str, &str); 2] = [("fencepost-figure.css", STYLES), ("fencepost-figure.js", SCRIPT)];

/// Place of the [`FILES`].
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Files {
    /// In the figure's HTML.
    Inline,
    /// In the folder with this address, for a content security policy that forbids inline styles and scripts.
    At(String),
    /// The page already has them.
    Loaded,
}

impl Files {
    fn address(folder: &str, file: usize) -> String {
        let slash = if folder.is_empty() || folder.ends_with('/') { "" } else { "/" };
        escaped(&format!("{folder}{slash}{}", FILES[file].0))
    }

    pub(crate) fn styles(&self) -> String {
        match self {
            Self::Inline => format!("<style>{}</style>\n", code_lines(STYLES).collect::<String>()),
            Self::At(folder) => format!("<link rel=\"stylesheet\" href=\"{}\"/>\n", Self::address(folder, 0)),
            Self::Loaded => String::new(),
        }
    }

    /// With `async`, the script need not wait for the rest of a long page.
    pub(crate) fn script(&self) -> String {
        match self {
            Self::Inline => {
                // Material for MkDocs runs it again as a classic script after each navigation.
                let lines = code_lines(SCRIPT).map(|line| line.trim_start_matches("export "));
                let code = lines.collect::<Vec<_>>().join("\n");
                format!("<script type=\"module\" async>(() => {{\n{code}\n}})();</script>\n")
            }
            Self::At(folder) => {
                format!("<script type=\"module\" async src=\"{}\"></script>\n", Self::address(folder, 1))
            }
            Self::Loaded => String::new(),
        }
    }
}

/// Returns the lines of a file without indentation, empty lines and comments, each of which has its own lines.
fn code_lines(file: &str) -> impl Iterator<Item = &str> {
    let is_comment = |line: &str| line.starts_with("//") || line.starts_with("/*");
    file.lines().map(str::trim).filter(move |line| !line.is_empty() && !is_comment(line))
}

/// Returns the element that starts the script for its figure. Its attribute has single quotes, because JSON has many
/// double ones.
pub(crate) fn frames_element(data: &serde_json::Value) -> String {
    let data = data.to_string().replace('&', "&amp;").replace('\'', "&#39;").replace('<', "&lt;");
    format!("<fencepost-frames hidden data-frames='{data}'></fencepost-frames>\n")
}

impl Figure {
    /// Returns the figure at its start, with a control for these positions but without frames, styles and script.
    ///
    /// # Errors
    /// As in [`Self::run`].
    pub fn html(&self, positions: &[Value]) -> Result<String, String> {
        self.html_with(positions, &self.tones(positions)?, "", "")
    }

    pub(crate) fn html_with(
        &self,
        positions: &[Value],
        tones: &[Tone],
        before: &str,
        after: &str,
    ) -> Result<String, String> {
        let picture = self.picture(&self.start)?;
        let mut html = format!("<figure class=\"fencepost-figure\">\n{before}<div class=\"fp-card\">\n");
        let description = escaped(&picture.description);
        for ((class, width), elements) in
            ["fp-wide", "fp-narrow"].into_iter().zip(WIDTHS).zip(&picture.elements)
        {
            // Only in the wide picture does a second line of the summary take from the height.
            let room = HEIGHT_MAX
                - if width == WIDTHS[0] && self.longest_summary.len() > LINE_MAX { LINE } else { 0.0 };
            let scale = if self.is_small { (room / self.height).clamp(SCALE_MIN, 1.0) } else { 1.0 };
            let [width, height, shown] = [width, self.height, width * scale].map(|pixels| pixels as u32);
            let _ = writeln!(
                html,
                "<svg class=\"{class}\" width=\"{shown}\" viewBox=\"0 0 {width} {height}\" role=\"img\" \
                 aria-label=\"{description}\">\n{elements}</svg>"
            );
        }
        let explore = self.options.app.as_deref().map_or_else(String::new, |app| {
            let address = escaped(&format!("{}#{}", app.split('#').next().unwrap_or_default(), picture.link));
            format!(
                "<a class=\"fp-explore\" href=\"{address}\" target=\"_blank\" rel=\"noopener\">Explore</a>"
            )
        });
        let summary = format!(
            "<div class=\"fp-summary\" data-tone=\"{}\" data-longest=\"{}\"><span aria-live=\"polite\">{}</span></div>",
            tone_style(picture.tone).class,
            escaped(&self.longest_summary),
            escaped(&picture.summary)
        );
        let _ = match self.inputs(positions, tones) {
            Some(inputs) => writeln!(html, "<div class=\"fp-row\">{inputs}{explore}</div>\n{summary}"),
            None => writeln!(html, "<div class=\"fp-row\">{summary}{explore}</div>"),
        };
        if self.options.listing.is_some() {
            let _ = writeln!(html, "<div class=\"fp-listing\">\n{}</div>", picture.listing);
        }
        html.push_str("</div>\n");
        html.push_str(after);
        if let Some(caption) = &self.options.caption {
            let _ = writeln!(html, "<figcaption>{}</figcaption>", escaped(caption));
        }
        Ok(html + "</figure>\n")
    }
}

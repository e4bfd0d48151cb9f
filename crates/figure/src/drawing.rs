//! Pre-renders a figure for all positions of its control. It advances in small steps, so that a page can show
//! its progress.

use document::text::count;
use scenario::Tone;
use serde_json::json;
use timeline::svg::in_ascii;
use timeline::tone_style;

use crate::control::Value;
use crate::figure::Figure;
use crate::html::{Files, frames_element};
use crate::positions::Changes;
use crate::table::Table;

/// Length of the beginning of a link that differs with every value: its version and its check.
const LINK_HEAD: usize = "v=1&check=01234567".len();
const GAPS: &str = "the search did not reach all values, so the outcome may change between two frames; a shorter range helps";

/// A figure that is being drawn.
pub struct Drawing {
    figure: Figure,
    /// The search that adds positions, until it is over.
    changes: Option<Changes>,
    /// True if that search has not examined the whole range.
    has_gaps: bool,
    positions: Vec<Value>,
    table: Table,
    /// The frames so far: tone, and the runs of pieces of value, summary, description, both pictures
    /// and the listing.
    frames: Vec<serde_json::Value>,
    links: Vec<String>,
    tones: Vec<Tone>,
    longest_summary: String,
    /// True once two frames have different summaries or tones.
    has_other_result: bool,
}

impl Drawing {
    /// Usual least number of positions of a range.
    pub const FRAMES: usize = 40;
    /// Maximum number of frames.
    pub(crate) const FRAMES_MAX: usize = 300;
    /// Maximum size of the HTML in bytes.
    pub const BYTES_MAX: usize = 1_000_000;

    /// Begins a figure with at least `frames` round values of a range, and those at which its outcome changes.
    ///
    /// # Errors
    /// If these are too many frames.
    pub fn new(figure: Figure, frames: usize) -> Result<Self, String> {
        let positions = figure.positions(frames.clamp(2, Self::FRAMES_MAX + 1));
        check_count(positions.len(), "ask for fewer frames")?;
        let changes = Some(Changes::new(&figure)?);
        let (table, frames, links, tones, longest_summary) = Default::default();
        Ok(Self {
            figure,
            changes,
            has_gaps: false,
            positions,
            table,
            frames,
            links,
            tones,
            longest_summary,
            has_other_result: false,
        })
    }

    /// Runs one simulation. Returns true when all frames are drawn.
    ///
    /// # Errors
    /// If the scenario is invalid with a value, or if there are too many frames or bytes.
    pub fn advance(&mut self) -> Result<bool, String> {
        check_count(
            self.positions.len(),
            "each change of its outcome adds two, so choose a shorter range or fewer frames",
        )?;
        check_size(self.table.bytes())?;
        if let Some(changes) = &mut self.changes {
            if let Some(mut values) = changes.advance(&self.figure)? {
                self.has_gaps = changes.has_gaps;
                values.append(&mut self.positions);
                (self.changes, self.positions) = (None, self.figure.in_order(values));
            }
            return Ok(false);
        }
        let Some(value) = self.positions.get(self.frames.len()) else { return Ok(true) };
        let picture = self.figure.picture(value)?;
        let [wide, narrow] = &picture.elements;
        let texts = [&value.text, &picture.summary, &picture.description, wide, narrow, &picture.listing]
            .map(|text| self.table.add(text));
        self.frames.push(json!([tone_style(picture.tone).class, texts]));
        self.links.push(picture.link);
        if let Some(tone) = self.tones.last() {
            self.has_other_result |= *tone != picture.tone || self.longest_summary != picture.summary;
        }
        self.tones.push(picture.tone);
        if picture.summary.len() > self.longest_summary.len() {
            self.longest_summary = picture.summary;
        }
        Ok(false)
    }

    /// Returns the share of the frames that are drawn, from 0 to 1.
    pub fn progress(&self) -> f64 {
        self.frames.len() as f64 / self.positions.len() as f64
    }

    /// Returns the positions of the control. They are complete when the first frame is drawn.
    pub fn positions(&self) -> &[Value] {
        &self.positions
    }

    /// Returns the reasons why a finished figure may not show what its author wants.
    pub fn warnings(&self) -> Vec<String> {
        let mut warnings: Vec<String> = self.figure.control.left_out.iter().cloned().collect();
        if self.has_gaps {
            warnings.push(GAPS.to_owned());
        }
        // The logs can differ between runs with the same summary.
        if self.frames.len() > 1 && !self.has_other_result && !self.figure.has_logs {
            warnings.push(format!(
                "the control never changes the result: all {} positions say \"{}\"; choose other values, or a \
                 `number` for the sentence",
                self.frames.len(),
                self.longest_summary
            ));
        }
        warnings
    }

    /// Draws the remaining frames, and returns the HTML, in ASCII. It has no empty line, which would end it in Markdown.
    ///
    /// # Errors
    /// As in [`Self::advance`].
    pub fn finish(&mut self, files: &Files) -> Result<String, String> {
        while !self.advance()? {}
        let (patterns, pieces) = self.table.json();
        let mut data = json!({ "patterns": patterns, "pieces": pieces, "frames": self.frames });
        if self.figure.options.app.is_some() {
            let (shared, links) = split_links(&self.links);
            (data["link"], data["links"]) = (shared.into(), links.into());
        }
        self.figure.longest_summary.clone_from(&self.longest_summary);
        let html = self.figure.html_with(
            &self.positions,
            &self.tones,
            &files.styles(),
            &(frames_element(&data) + &files.script()),
        )?;
        let html = in_ascii(&html);
        check_size(html.len()).map(|()| html)
    }
}

/// Returns the part that all links have after their check, and each link with a space in its place.
fn split_links(links: &[String]) -> (&str, Vec<String>) {
    let first = &links[0][LINK_HEAD..];
    let common = |link: &String| {
        link.bytes().skip(LINK_HEAD).zip(first.bytes()).take_while(|(one, other)| one == other).count()
    };
    let shared = &first[..links.iter().map(common).min().unwrap_or(0)];
    (
        shared,
        links
            .iter()
            .map(|link| format!("{} {}", &link[..LINK_HEAD], &link[LINK_HEAD + shared.len()..]))
            .collect(),
    )
}

fn check_count(frames: usize, advice: &str) -> Result<(), String> {
    if frames <= Drawing::FRAMES_MAX {
        return Ok(());
    }
    Err(format!("the figure would have more than {} frames; {advice}", Drawing::FRAMES_MAX))
}

fn check_size(bytes: usize) -> Result<(), String> {
    if bytes <= Drawing::BYTES_MAX {
        return Ok(());
    }
    let most = count(Drawing::BYTES_MAX as u64 / 1_000);
    Err(format!(
        "the figure would be larger than {most} kB; choose fewer frames, fewer lanes or a shorter view"
    ))
}

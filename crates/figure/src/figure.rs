//! A figure: its scenario and control, and the time range, lanes and height that all its pictures have.

use document::{Document, DurRange, hint};
use kernel::{ProcessId, SimTime};
use scenario::link::Link;
use scenario::{Group, Run, Tone, VerdictNumber};
use timeline::svg::{CompactTexts, Theme, compact, compact_layout, compact_logs, compact_svg, with_link};
use timeline::{Frame, View};

use crate::control::{Control, Value, Values};
use crate::listing;
use crate::options::{Options, names, with_hint};
use crate::sentence::{parse_number, sentence};

/// Widths of a figure's two pictures in pixels: for a column of text, and for a phone.
pub const WIDTHS: [f64; 2] = [720.0, 360.0];
/// Height of a picture that leaves room for the control and the summary within 320 pixels.
pub(crate) const HEIGHT_MAX: f64 = 260.0;
/// Number of values whose runs decide the time range, the lanes and the height.
const SAMPLES: usize = 7;
/// Maximum number of events that a run may process. A move of the slider waits for it.
const INPUTS_MAX: u64 = 400_000;

/// A figure with one control, or with none.
#[derive(Clone, Debug)]
pub struct Figure {
    /// Link to the scenario, and the document that it opens.
    link: Link,
    linked: Document,
    pub(crate) document: Document,
    pub(crate) control: Control,
    pub(crate) options: Options,
    pub(crate) start: Value,
    frame: Frame,
    /// Height of both pictures, and of the timeline at their top.
    pub(crate) height: f64,
    timeline_height: f64,
    pub(crate) has_logs: bool,
    /// True if the picture has so few lanes that it is scaled down to [`HEIGHT_MAX`].
    pub(crate) is_small: bool,
    /// The longest summary of the sampled runs.
    pub(crate) longest_summary: String,
    number: Option<VerdictNumber>,
    /// Workers whose program is listed, and the lines of the longest listing.
    listed: Vec<String>,
    listing_lines: usize,
    /// Events of the longest sampled run.
    inputs_max: u64,
}

/// The figure at one position of its control.
#[derive(Clone, Debug, PartialEq)]
pub struct Picture {
    /// Value of the control.
    pub value: Value,
    /// Outcome of this run in a sentence.
    pub summary: String,
    /// Tone of the summary.
    pub tone: Tone,
    /// The steps of the run, for readers who do not see the picture.
    pub description: String,
    /// Fragment of a link to the scenario with this value.
    pub link: String,
    /// SVG elements for each of the [`WIDTHS`].
    pub elements: [String; 2],
    /// HTML of the listing's lines; empty without [`Options::listing`].
    pub listing: String,
}

impl Figure {
    /// Creates the figure of a link's scenario. Simulates a few values.
    ///
    /// # Errors
    /// If the scenario or an option is invalid, or the scenario is invalid with one of those values.
    pub fn new(link: &Link, options: &Options) -> Result<Self, String> {
        let figure = Self::of(link.document()?, options)?;
        if link.story.is_none() {
            return Ok(figure);
        }
        // The name of a story is shorter than its text.
        Ok(Self {
            link: Link { at: None, tab: None, ..link.clone() },
            linked: figure.document.clone(),
            ..figure
        })
    }

    /// Creates the figure of a document. A program that calls only this does not contain the built-in stories.
    ///
    /// # Errors
    /// As in [`Self::new`].
    pub fn of(document: Document, options: &Options) -> Result<Self, String> {
        let scenario = document.scenario().map_err(|problems| problems.to_string())?;
        let of = |option: &'static str| move |why: String| format!("{option}: {why}");
        let control = options.control.as_deref().unwrap_or(Options::CONTROL);
        let control = Control::parse(control, &document, &scenario).map_err(of("control"))?;
        let start = control.start(&document, options.value.as_deref()).map_err(of("value"))?;
        options.app.as_deref().map_or(Ok(()), check_address).map_err(of("app"))?;
        let number = options.number.as_deref().map(parse_number).transpose().map_err(of("number"))?;
        let listed = options.listing.as_deref().map(|text| listing::parse_workers(text, &scenario));
        let listed = listed.transpose().map_err(of("listing"))?.unwrap_or_default();
        let mut results = vec![run(&control, &document, &start)?];
        for value in control.values(&document, SAMPLES).iter().filter(|value| **value != start) {
            results.push(run(&control, &document, value)?);
        }
        let runs: Vec<&Run> = results.iter().map(|(_, run)| run).collect();
        let frame = shared_frame(&runs, options)?;
        let lay_out =
            |height| runs.iter().map(|run| compact_layout(run, &frame, WIDTHS[0], height)).collect();
        let mut layouts: Vec<_> = lay_out(None);
        let has_logs = options.has_logs().map_err(of("logs"))?;
        let is_small = !has_logs && layouts.iter().all(|layout| layout.lanes.len() <= 3);
        if is_small && layouts.iter().any(|layout| layout.height > HEIGHT_MAX) {
            layouts = lay_out(Some(HEIGHT_MAX));
        }
        let timeline_height = layouts.iter().map(|layout| layout.height).fold(0.0, f64::max).ceil();
        let height = if has_logs {
            height_with_logs(&runs, &frame, timeline_height).map_err(of("logs"))?
        } else {
            timeline_height
        };
        let summaries = runs.iter().map(|run| sentence(run, number));
        let listings = results.iter().map(|(document, run)| listing::lines(&listed, document, run).len());
        Ok(Self {
            link: Link::to_whole(&document),
            linked: Link::essential(&document),
            options: options.clone(),
            longest_summary: summaries.max_by_key(String::len).unwrap_or_default(),
            listing_lines: listings.max().unwrap_or_default(),
            inputs_max: runs.iter().map(|run| run.inputs_taken).max().unwrap_or_default(),
            document,
            control,
            start,
            frame,
            height,
            timeline_height,
            has_logs,
            is_small,
            number,
            listed,
        })
    }

    /// Returns true if the scenario is valid with a value.
    pub(crate) fn allows(&self, value: &Value) -> bool {
        self.control.scenario(&self.document, value).is_ok()
    }

    /// Returns the name of the control.
    pub(crate) fn label(&self) -> &str {
        self.options.label.as_deref().unwrap_or(&self.control.label)
    }

    /// Returns the tone at each position of a slider. Returns none if that takes longer than a move of it may.
    pub(crate) fn tones(&self, positions: &[Value]) -> Result<Vec<Tone>, String> {
        let is_slider = matches!(self.control.values, Values::Range(_));
        if !is_slider || self.inputs_max.saturating_mul(positions.len() as u64) > INPUTS_MAX {
            return Ok(Vec::new());
        }
        positions
            .iter()
            .map(|value| Ok(simulate(&self.control, &self.document, value)?.1.focus.tone))
            .collect()
    }

    /// Returns the positions of the control in order: all of a choice; the start and at least `count` round values
    /// of a range, except those with which the scenario is invalid.
    pub fn positions(&self, count: usize) -> Vec<Value> {
        self.in_order(self.control.values(&self.document, count))
    }

    /// Sorts values of a range, together with the start.
    pub(crate) fn in_order(&self, mut values: Vec<Value>) -> Vec<Value> {
        if self.control.number(&self.start).is_some() {
            values.push(self.start.clone());
            kernel::order::by_key(&mut values, |value| self.control.number(value));
            values.dedup();
        }
        values
    }

    /// Returns the value at which the control starts.
    pub fn start(&self) -> &Value {
        &self.start
    }

    /// Returns the scenario with a value, and its run.
    ///
    /// # Errors
    /// If the scenario is invalid with that value, or takes too long.
    pub fn run(&self, value: &Value) -> Result<(Document, Run), String> {
        run(&self.control, &self.document, value)
    }

    /// Draws a result of [`Self::run`].
    pub fn draw(&self, value: &Value, (document, run): &(Document, Run)) -> Picture {
        let mut link = self.link.clone();
        link.changes.extend(self.linked.changes_to(&if link.story.is_some() {
            document.clone()
        } else {
            Link::essential(document)
        }));
        link.fault = self.control.fault().map(str::to_owned).or(link.fault);
        let steps = run.focus.steps.iter().map(|step| step.text.as_str());
        let receipts = timeline::describe_receipts(&timeline::Scene::of(run));
        let sentences: Vec<&str> = ["Timeline."].into_iter().chain(steps).chain([&*receipts]).collect();
        Picture {
            value: value.clone(),
            summary: sentence(run, self.number),
            tone: run.focus.tone,
            description: sentences.join(" ").trim_end().to_owned(),
            link: link.fragment(),
            elements: WIDTHS.map(|width| self.elements(run, width)),
            listing: listing::html(&listing::lines(&self.listed, document, run), self.listing_lines),
        }
    }

    fn elements(&self, run: &Run, width: f64) -> String {
        let mut elements = compact(run, &self.frame, width, self.timeline_height);
        if self.has_logs {
            let (logs, _) = compact_logs(run, &self.frame, width, self.timeline_height);
            elements.push_str(&logs);
        }
        elements
    }

    /// Returns the picture at the start as an SVG file with its scenario, for Markdown that runs no scripts.
    ///
    /// # Errors
    /// As in [`Self::run`].
    pub fn svg(&self) -> Result<String, String> {
        let result = self.run(&self.start)?;
        let (document, run) = &result;
        let texts = CompactTexts {
            title: if self.control.path.is_empty() {
                String::new()
            } else {
                format!("{} {}", self.label(), self.start.text)
            },
            summary: sentence(run, self.number),
            listing: listing::lines(&self.listed, document, run),
            has_logs: self.has_logs,
        };
        let svg = compact_svg(run, &texts, &self.frame, WIDTHS[0], Theme::Both);
        Ok(with_link(&svg, &self.draw(&self.start, &result).link))
    }

    /// Simulates and draws a value.
    ///
    /// # Errors
    /// As in [`Self::run`].
    pub fn picture(&self, value: &Value) -> Result<Picture, String> {
        Ok(self.draw(value, &self.run(value)?))
    }
}

/// Returns the time range and the lanes for all these runs. The first one is that of the control's start.
fn shared_frame(runs: &[&Run], options: &Options) -> Result<Frame, String> {
    let mut frame = Frame::of(&runs[0].focus);
    if runs.len() > 1 {
        frame.magnified = None;
    }
    for Run { focus, .. } in runs {
        frame.view = View { from: frame.view.from.min(focus.from), to: frame.view.to.max(focus.to) };
    }
    if let Some(view) = &options.view {
        let end = runs.iter().map(|run| run.horizon()).max().unwrap_or_default();
        frame.view = parse_view(view, end).map_err(|why| format!("view: {why}"))?;
    }
    for run in runs {
        frame.unfold(run.focus.processes.iter().copied());
        frame.unfold_active(run);
    }
    if let Some(lanes) = &options.lanes {
        frame.processes = Some(parse_lanes(lanes, runs[0]).map_err(|why| format!("lanes: {why}"))?);
    }
    Ok(frame)
}

/// Returns the height that the timeline and the logs need in all these runs.
fn height_with_logs(runs: &[&Run], frame: &Frame, timeline_height: f64) -> Result<f64, String> {
    let mut height = timeline_height;
    for run in runs {
        let (_, bottom) = compact_logs(run, frame, WIDTHS[0], timeline_height);
        height = height.max(bottom.ceil());
    }
    if height > timeline_height {
        Ok(height)
    } else {
        Err("this lock service has neither a replicated log nor replicas".to_owned())
    }
}

fn run(control: &Control, document: &Document, value: &Value) -> Result<(Document, Run), String> {
    let (document, run) = simulate(control, document, value)?;
    Ok((document, run.explained()))
}

/// Returns the scenario with a value, and its run without tested causes.
pub(crate) fn simulate(
    control: &Control,
    document: &Document,
    value: &Value,
) -> Result<(Document, Run), String> {
    let (document, scenario) = control.scenario(document, value)?;
    let mut simulation = scenario::Simulation::new(&scenario);
    if !simulation.advance(INPUTS_MAX) {
        return Err(
            control.with_value(value, "the run has too many events for a figure; shorten its `duration`")
        );
    }
    Ok((document, simulation.finish()))
}

/// Accepts relative addresses, and those of the web. Others could run a script.
fn check_address(address: &str) -> Result<(), String> {
    let start = address.split(['/', '?', '#']).next().unwrap_or_default();
    let is_web = ["http:", "https:"].iter().any(|scheme| start.eq_ignore_ascii_case(scheme));
    if is_web || !start.contains(':') {
        Ok(())
    } else {
        Err(format!("expected a relative address, or one with http or https, found {address:?}"))
    }
}

fn parse_view(text: &str, end: SimTime) -> Result<View, String> {
    let range: DurRange = text.parse()?;
    let view = View { from: SimTime::ZERO + range.from.0, to: (SimTime::ZERO + range.to.0).min(end) };
    if view.from < view.to { Ok(view) } else { Err(format!("{text} has no part of the run")) }
}

fn parse_lanes(text: &str, run: &Run) -> Result<Vec<ProcessId>, String> {
    let mut processes = Vec::new();
    for name in names(text) {
        match run.topology.process(name) {
            Some(process) => processes.push(process),
            None if name == "servers" => {
                processes.extend(run.topology.group(Group::LockService).map(|server| server.process));
            }
            None => {
                let names = run.topology.members.iter().map(|member| &*member.name).chain(["servers"]);
                return Err(with_hint(format!("unknown process `{name}`"), hint(name, names)));
            }
        }
    }
    if processes.is_empty() { Err("expected the names of processes".to_owned()) } else { Ok(processes) }
}

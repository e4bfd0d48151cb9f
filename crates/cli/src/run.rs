//! `fencepost run`: runs a scenario and reports the result.

use std::fmt::Write as _;
use std::io::{self, IsTerminal as _};
use std::path::Path;

use anyhow::{Result, bail};
use document::Document;
use document::lint::Rule;
use document::model::{Fault, FaultKind, Feature, Scenario};
use document::text::instant;
use files::{OutputFile, Protected};
use kernel::SimTime;
use scenario::link::Link;
use scenario::why::otherwise;
use scenario::{Run, Tone, listing, report, simulate};
use timeline::Frame;
use timeline::svg::{NOW_WIDTH, SvgOptions, Theme, WIDTH, animated_svg, framed_svg, now, with_link};

use crate::CommandOutcome;
use crate::args::{DetailArg, RunArgs, RunFormat, ThemeArg};
use crate::fail_on::Findings;
use crate::output::{Styled, print, print_warning, write_output};
use crate::png;
use crate::scenarios::{NamedDocument, file_of, load_changed, problems_error};
use crate::wrap::terminal_columns;

pub(crate) fn run(args: &RunArgs) -> Result<CommandOutcome> {
    let is_read_at_once = io::stdout().is_terminal() && args.output.is_none() && !args.trace;
    let format = args.format.unwrap_or(if is_read_at_once { RunFormat::Summary } else { RunFormat::Table });
    validate_flags(args, format)?;
    let NamedDocument { name, document } = load_changed(&args.scenario)?;
    let scenario = document.scenario().map_err(|problems| problems_error(&name, &problems))?;
    let is_same = |text: &str| format == RunFormat::Toml && text == document.to_toml();
    let protected =
        Protected::unless(args.force, Vec::from_iter(file_of(&args.scenario.scenario))).except(&is_same);
    let file = args.output.as_ref().map(|path| OutputFile::new(path, &protected)).transpose()?;
    let mut run = simulate(&scenario);
    if !matches!(format, RunFormat::Toml | RunFormat::Program) {
        explore::conclude(&document, &mut run);
    }
    if matches!(format, RunFormat::Summary | RunFormat::Table | RunFormat::Json | RunFormat::Markdown) {
        run.describe(&document);
    }
    if matches!(format, RunFormat::Summary | RunFormat::Table) {
        for warning in [missing_tokens(&document, &scenario), missing_replica(&scenario)].iter().flatten() {
            print_warning(warning);
        }
    }
    let report = told(&document, &run, args, format)?;
    match (format, &file) {
        (RunFormat::Summary | RunFormat::Table, None) => {
            with_colour(&String::from_utf8_lossy(&report), run.headline.tone).print()?;
        }
        (RunFormat::Program, None) => print(&String::from_utf8_lossy(&report))?,
        (_, file) => write_output(&report, file.as_ref())?,
    }
    if args.format.is_none()
        && let Some(path) = &args.output
        && let Some(meant) = format_of(path)
    {
        eprintln!("warning: {} contains a text table; did you mean --format {meant}?", path.display());
    }
    Ok(args.fail_on.outcome(|| Findings::of_run(&run)))
}

/// Returns a warning with the lines to write if a fence gets no tokens, although it could.
fn missing_tokens(document: &Document, scenario: &Scenario) -> Option<String> {
    let mut findings = document.lint(scenario).into_iter();
    let finding = findings.find(|finding| finding.rule == Rule::NoToken && !finding.fix.is_empty())?;
    let fixed = document.edited(&finding.fix).ok()?;
    let mut warning = finding.problem.message;
    for change in &finding.fix {
        let path = change.target();
        let (table, key) = path.table_and_key();
        let _ = write!(warning, " In `{table}`, write `{key} = {}`.", fixed.at(&path)?);
    }
    Some(warning)
}

/// Returns a warning with the line to write if a failover hits a single Redis server.
fn missing_replica(scenario: &Scenario) -> Option<String> {
    let is_failover = |fault: &Fault| fault.enabled() && fault.kind() == FaultKind::Failover;
    let warning = r#"`redis` has no replica, so a failover only stops its server. In `lock`, write `kind = "redis-replicated"`."#;
    (scenario.lock.has(Feature::ReplicasInOtherKind)
        && scenario.lock.kind().nodes_max == 1
        && scenario.fault.iter().any(is_failover))
    .then(|| warning.to_owned())
}

/// Returns the value of `--format` that the extension of a file suggests.
fn format_of(path: &Path) -> Option<&'static str> {
    Some(match path.extension()?.to_ascii_lowercase().to_str()? {
        "svg" => "svg",
        "png" => "png",
        "json" => "json",
        "toml" => "toml",
        "md" | "markdown" => "markdown",
        "mmd" | "mermaid" => "mermaid",
        _ => return None,
    })
}

/// Colours the verdict of a report. It follows the title and an empty line, and continues on indented lines.
fn with_colour(report: &str, tone: Tone) -> Styled {
    let (title, rest) = report.split_at(report.find("\n\n").map_or(0, |end| end + 2));
    let mut lines = rest.split_inclusive('\n');
    let first = lines.next().map_or(0, str::len);
    let further: usize = lines.take_while(|line| line.starts_with(' ')).map(str::len).sum();
    let (verdict, rest) = rest.split_at(first + further);
    let mut out = Styled::default();
    out.push(title);
    out.paint(tone, verdict);
    out.push(rest);
    out
}

/// Formats a run as the arguments ask.
fn told(document: &Document, run: &Run, args: &RunArgs, format: RunFormat) -> Result<Vec<u8>> {
    let text = match format {
        RunFormat::Toml => document.to_toml(),
        RunFormat::Program => listing::text(&listing::programs(document, &run.scenario)),
        RunFormat::Json => report::json_text(run, &otherwise(document, run), args.trace),
        RunFormat::Summary => {
            let last_line = "To see every grant, write and event, use --format table.";
            match (terminal_columns(), &args.output) {
                (Some(columns), None) => report::summary_for_terminal(run, last_line, columns),
                _ => report::summary(run, last_line),
            }
        }
        RunFormat::Table => report::table(run) + &trace(run, args.trace, "\nTrace, SHA-256 ", "", ""),
        RunFormat::Markdown => {
            report::markdown(run, &otherwise(document, run))
                + &trace(run, args.trace, "\n## Trace\n\nSHA-256 ", "\n```text", "```\n")
        }
        RunFormat::Mermaid => report::mermaid(run),
        RunFormat::Svg => with_link(
            &picture(run, args)?,
            &Link::to_document(document, args.scenario.variant.as_deref()).fragment(),
        ),
        RunFormat::Png => return png::render_png(&picture(run, args)?),
    };
    Ok(text.into_bytes())
}

fn picture(run: &Run, args: &RunArgs) -> Result<String> {
    let theme = match args.theme {
        Some(ThemeArg::Light) => Theme::Light,
        Some(ThemeArg::Dark) => Theme::Dark,
        Some(ThemeArg::Both) => Theme::Both,
        None if args.format == Some(RunFormat::Png) => Theme::Light,
        None => Theme::Both,
    };
    let options = |default| SvgOptions { width: args.width.map_or(default, f64::from), theme, view: None };
    let Some(time) = args.now else {
        let frame = if args.detail == Some(DetailArg::All) { Frame::all(run) } else { Frame::of(&run.focus) };
        let draw = if args.animated { animated_svg } else { framed_svg };
        return Ok(draw(run, &options(WIDTH), &frame));
    };
    let at = SimTime::ZERO + time.0;
    if at > run.end() {
        bail!("--now {time} is after the end of the simulation at {}", instant(run.end()));
    }
    Ok(now(run, at, &options(NOW_WIDTH)))
}

/// Checks that the options fit the format.
fn validate_flags(args: &RunArgs, format: RunFormat) -> Result<()> {
    let (is_picture, has_trace) = match format {
        RunFormat::Svg | RunFormat::Png => (true, false),
        RunFormat::Table | RunFormat::Json | RunFormat::Markdown => (false, true),
        RunFormat::Summary | RunFormat::Mermaid | RunFormat::Program | RunFormat::Toml => (false, false),
    };
    if !is_picture && args.theme.is_some() {
        bail!("--theme requires --format svg or png");
    }
    if !is_picture && args.width.is_some() {
        bail!("--width requires --format svg or png");
    }
    if !is_picture && args.detail.is_some() {
        bail!("--detail requires --format svg or png");
    }
    if !is_picture && args.now.is_some() {
        bail!("--now requires --format svg or png");
    }
    if format != RunFormat::Svg && args.animated {
        bail!("--animated requires --format svg");
    }
    if !has_trace && args.trace {
        bail!("--trace requires --format table, json or markdown");
    }
    if format == RunFormat::Png && args.theme == Some(ThemeArg::Both) {
        bail!("--theme both requires --format svg; for png, use light or dark");
    }
    if format == RunFormat::Png && args.output.is_none() && io::stdout().is_terminal() {
        bail!("cannot write a PNG to a terminal; use --output FILE");
    }
    Ok(())
}

fn trace(run: &Run, wanted: bool, title: &str, open: &str, close: &str) -> String {
    if !wanted {
        return String::new();
    }
    let mut out = format!("{title}{}\n", run.digest());
    if !open.is_empty() {
        let _ = writeln!(out, "{open}");
    }
    for line in run.trace_lines() {
        let _ = writeln!(out, "{line}");
    }
    out + close
}

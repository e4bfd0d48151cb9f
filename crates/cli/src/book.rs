//! `fencepost book`: a preprocessor for mdBook. Replaces code blocks in the language `fencepost`
//! with figures. A block with a control is pre-rendered. Any other becomes the `<fence-post>` element,
//! which runs the scenario in the page, around a static picture.

use std::fmt::Write as _;
use std::io::Read as _;
use std::path::{Path, PathBuf};

use anyhow::{Context as _, Result, anyhow};
use figure::{Block, Files};
use scenario::simulate;
use serde_json::Value;
use timeline::Frame;
use timeline::svg::{SvgOptions, framed_svg};
use timeline::{Options, Scene};

use crate::CommandOutcome;
use crate::args::BookArgs;
use crate::figure::print_warnings;
use crate::output::write_output;

/// Language of the code blocks to replace.
const LANGUAGE: &str = "fencepost";
/// First and last line of a block in a comment. The figure replaces it and the line after it, which has a picture for
/// readers of the Markdown.
const COMMENT: (&str, &str) = ("<!-- fencepost", "-->");
/// Width of the text column in mdBook, in CSS pixels. There, the picture is as large as the
/// timeline of the live figure.
const WIDTH: f64 = 750.0;
/// Height of a live figure without its timeline, in CSS pixels: verdict, controls and borders.
const CONTROLS_HEIGHT: f64 = 245.0;

/// Surroundings of a chapter's blocks.
#[derive(Clone, Default)]
struct Chapter {
    /// Folder in which the option `file` is looked up.
    folder: PathBuf,
    /// Address that *Explore* opens, unless a block has its own.
    app: Option<String>,
    /// True once a figure has brought the style sheet and the script.
    has_files: bool,
}

impl Chapter {
    /// Returns the surroundings of the chapter at `path` in this book.
    fn within(&self, path: &Path) -> Self {
        let folder = path.parent().unwrap_or(path);
        let from_root = |app: &String| match is_address(app) {
            true => app.clone(),
            false => "../".repeat(folder.components().count()) + app,
        };
        Self { folder: self.folder.join(folder), app: self.app.as_ref().map(from_root), has_files: false }
    }
}

pub(crate) fn book(args: &BookArgs) -> Result<CommandOutcome> {
    if let [_, renderer] = args.supports.as_slice() {
        return Ok(if renderer == "html" { CommandOutcome::Done } else { CommandOutcome::Failed });
    }
    let mut input = String::new();
    std::io::stdin().read_to_string(&mut input).context("cannot read standard input")?;
    let input: Value = serde_json::from_str(&input)
        .context("expected a book as JSON from mdBook, which calls this command; see docs/embed/README.md")?;
    let Value::Array(mut input) = input else {
        return Err(anyhow!("expected a JSON array of a context and a book from mdBook"));
    };
    let Some(mut book) = input.pop() else { return Err(anyhow!("expected a book from mdBook")) };
    let setting = |pointer| input.first()?.pointer(pointer)?.as_str();
    let folder =
        Path::new(setting("/root").unwrap_or(".")).join(setting("/config/book/src").unwrap_or("src"));
    let app = setting("/config/preprocessor/fencepost/app").map(str::to_owned);
    chapters(&mut book, &Chapter { folder, app, has_files: false })?;
    write_output(book.to_string().as_bytes(), None)?;
    Ok(CommandOutcome::Done)
}

/// Replaces the code blocks of all chapters. Searches the whole JSON, because the structure around
/// chapters differs between versions of mdBook.
fn chapters(value: &mut Value, root: &Chapter) -> Result<()> {
    match value {
        Value::Array(items) => items.iter_mut().try_for_each(|value| chapters(value, root)),
        Value::Object(object) => {
            let path = PathBuf::from(object.get("path").and_then(Value::as_str).unwrap_or_default());
            let mut chapter = root.within(&path);
            if let Some(Value::String(content)) = object.get_mut("content") {
                *content = with_figures(content, &mut chapter)
                    .with_context(|| root.folder.join(&path).display().to_string())?;
            }
            object.values_mut().try_for_each(|value| chapters(value, root))
        }
        _ => Ok(()),
    }
}

/// Replaces the `fencepost` blocks of a chapter with figures. Blocks nested in other blocks stay:
/// they are examples.
fn with_figures(text: &str, chapter: &mut Chapter) -> Result<String> {
    let mut out = String::with_capacity(text.len());
    let mut lines = text.split_inclusive('\n').enumerate();
    while let Some((nth, line)) = lines.next() {
        let is_comment = line.trim_end() == COMMENT.0;
        let Some((fence, info)) = fence(line).or(is_comment.then_some(("", LANGUAGE))) else {
            out.push_str(line);
            continue;
        };
        let is_end = |line: &str| match is_comment {
            true => line.trim_end() == COMMENT.1,
            false => {
                self::fence(line).is_some_and(|(other, info)| other.starts_with(fence) && info.is_empty())
            }
        };
        let mut block = String::new();
        let mut end = "";
        for (_, line) in lines.by_ref() {
            if is_end(line) {
                end = line;
                break;
            }
            block.push_str(line);
        }
        if info.split([' ', ',']).next() != Some(LANGUAGE) {
            out.extend([line, &block, end]);
            continue;
        }
        let html = figure(Block::parse(&block), chapter).map_err(|why| {
            // The second attempt fails with the line numbers of the page.
            let why = figure(Block::parse_in_page(&block, nth + 1), chapter).err().unwrap_or(why);
            anyhow!("code block at line {}: {why}", nth + 1)
        })?;
        // An empty line would end the HTML block in Markdown, so there is one before and one after it, and none within.
        let indent = &line[..line.len() - line.trim_start_matches(' ').len()];
        out.push('\n');
        for line in html.lines().filter(|line| !line.trim().is_empty()) {
            let _ = writeln!(out, "{indent}{line}");
        }
        out.push('\n');
        if is_comment {
            out.extend(lines.next().map(|(_, line)| line).filter(|line| !line.starts_with("![")));
        }
    }
    Ok(out)
}

/// Parses a line that starts or ends a code block. Returns its fence and its info string.
fn fence(line: &str) -> Option<(&str, &str)> {
    let text = line.trim_end();
    let indent = text.len() - text.trim_start_matches(' ').len();
    let text = text.trim_start_matches(' ');
    let mark = text.chars().next().filter(|mark| indent < 4 && matches!(mark, '`' | '~'))?;
    let info = text.trim_start_matches(mark);
    let fence = &text[..text.len() - info.len()];
    // With another backtick in the info string, the line is inline code.
    (fence.len() >= 3 && !(mark == '`' && info.contains(mark))).then_some((fence, info.trim()))
}

/// Returns the HTML of a block.
fn figure(mut block: Block, chapter: &mut Chapter) -> Result<String, String> {
    let Some(file) = block.option("file").or(block.option("src")) else { return html(&block, chapter) };
    let path = chapter.folder.join(file);
    if block.option("file").is_none() && is_address(file) && !path.is_file() {
        // Only the browser can load it, so the figure has no picture until then.
        return Ok(format!("<fence-post {}src=\"{}\">\n</fence-post>", attributes(&block), attribute(file)));
    }
    block.source =
        std::fs::read_to_string(&path).map_err(|error| format!("cannot read {}: {error}", path.display()))?;
    html(&block, chapter).map_err(|why| format!("{}: {why}", path.display()))
}

/// Returns the HTML of a block that has its scenario.
fn html(block: &Block, chapter: &mut Chapter) -> Result<String, String> {
    if block.has_control() {
        let files =
            if std::mem::replace(&mut chapter.has_files, true) { Files::Loaded } else { Files::Inline };
        return block.draw(chapter.app.clone(), &files).map(print_warnings);
    }
    let document = block.link()?.document()?;
    let scenario = document.scenario().map_err(|problems| problems.to_string())?;
    let mut run = simulate(&scenario);
    explore::conclude(&document, &mut run);
    let frame = Frame::of(&run.focus);
    let layout = timeline::layout_of_run(&run, &Scene::framed(&run, &frame), &Options::for_width(WIDTH));
    let height = layout.height + CONTROLS_HEIGHT;
    let attributes = attributes(block);
    // A picture would give away what `hide-after` hides.
    let options = SvgOptions { width: WIDTH, ..SvgOptions::default() };
    let picture =
        if block.option("hide-after").is_some() { String::new() } else { framed_svg(&run, &options, &frame) };
    let source = attribute(block.source_without_comments().trim());
    // Of two equal attributes, the first one counts.
    Ok(format!(
        "<fence-post {attributes}height=\"{height:.0}\" document=\"{source}\">\n{picture}</fence-post>"
    ))
}

/// Returns true for an address that does not depend on the chapter's folder.
fn is_address(text: &str) -> bool {
    text.starts_with('/') || text.contains("://")
}

/// Returns the options of a block, except those that name its scenario.
fn attributes(block: &Block) -> String {
    let mut attributes = String::new();
    for (name, value) in block.options.iter().filter(|(name, _)| name != "file" && name != "src") {
        let _ = write!(attributes, "{name}=\"{}\" ", attribute(value));
    }
    attributes
}

/// Escapes a text for an HTML attribute, on one line.
fn attribute(text: &str) -> String {
    text.replace('&', "&amp;").replace('"', "&quot;").replace('<', "&lt;").replace('\n', "&#10;")
}

#[cfg(test)]
mod tests {
    use super::*;

    fn with_figures(text: &str) -> Result<String> {
        let root = Chapter { app: Some("lab/".to_owned()), ..Chapter::default() };
        super::with_figures(text, &mut root.within(Path::new("part/one.md")))
    }

    #[test]
    fn blocks_with_a_control_are_drawn_ahead_and_share_their_script() {
        let block = "control = \"fence\"\nkleppmann-gc-pause\n";
        let out = with_figures(&format!(
            "```fencepost\n{block}```\n<!-- fencepost\n{block}-->\n![a](a.svg)\nend\n"
        ))
        .unwrap();
        let count = |part| out.matches(part).count();
        assert_eq!(
            ["<figure ", "<script", "<fence-post", "a.svg", "href=\"../lab/#v=1"].map(count),
            [2, 1, 0, 0, 2]
        );
        assert!(out.ends_with("</figure>\n\nend\n"));
    }

    #[test]
    fn an_address_is_left_to_the_browser() {
        let with = |option: &str| with_figures(&format!("```fencepost\ncontrol = 'fence'\n{option}\n```\n"));
        for address in ["/scenarios/a.toml", "https://example.org/a.toml"] {
            let element = format!("\n<fence-post control=\"fence\" src=\"{address}\">\n</fence-post>\n\n");
            assert_eq!(with(&format!("src = '{address}'")).unwrap(), element);
        }
        assert!(with("src = 'missing.toml'").is_err() && with("file = '/missing.toml'").is_err());
    }

    #[test]
    fn other_options_become_attributes() {
        let out = with_figures("```fencepost\nhide-after = \"4s\"\nbilling\n```\n").unwrap();
        assert!(
            out.contains("<fence-post hide-after=\"4s\" ")
                && out.contains("document=\"billing\"")
                && !out.contains("<svg")
        );
    }

    #[test]
    fn only_blocks_of_its_language_become_figures() {
        let chapter = "# One\n\n```rust\nfn main() {}\n```\n\n````markdown\n```fencepost\nbilling\n```\n````\n\n~~~fencepost\nstory=billing&variant=unfenced\n~~~\nend\n";
        let out = with_figures(chapter).unwrap();
        let (before, rest) = out.split_once("<fence-post ").expect("the output contains a figure");
        let until = chapter.find("~~~").unwrap();
        assert_eq!(before, format!("{}\n", &chapter[..until]), "the text before the figure is unchanged");
        let (height, rest) = rest.split_once("\" document=\"").expect("the figure reserves its height");
        assert!(
            height.strip_prefix("height=\"").is_some_and(|height| height.parse::<u32>().is_ok()),
            "{height}"
        );
        assert!(rest.starts_with("story=billing&amp;variant=unfenced\">\n"), "{rest}");
        assert!(rest.ends_with("</fence-post>\n\nend\n"), "{rest}");
        assert!(rest.contains("5,000 invoices charged twice"), "the picture shows the verdict");
        let within = rest.split("</fence-post>").next().unwrap();
        assert!(!within.contains("\n\n"), "an empty line would end the figure");
    }

    #[test]
    fn a_figure_stands_in_a_list_and_behind_a_line() {
        let out = with_figures("- one:\n  ```fencepost\n  billing\n  ```\n").unwrap();
        assert!(out.starts_with("- one:\n\n  <fence-post height=\""), "{out}");
        assert!(out.contains("\" document=\"billing\">\n  <svg"), "{out}");
        assert!(out.ends_with("\n  </fence-post>\n\n"), "{out}");
        let code = "```x``` is code\n";
        assert_eq!(with_figures(code).unwrap(), code);
    }

    #[test]
    fn options_can_have_single_quotes_and_comments() {
        let of = |option: &str| with_figures(&format!("```fencepost\n{option}\nbilling\n```\n"));
        let plain = of("hide-after = \"4s\"").unwrap();
        for option in ["hide-after = '4s'", "hide-after = \"4s\" # the question", "hide-after='4s'# 'why'"] {
            assert_eq!(of(option).unwrap(), plain, "{option}");
        }
        assert!(of("hide-aftr = \"4s\"").is_err() && of("file").is_err());
    }

    #[test]
    fn a_mistake_in_a_scenario_has_its_line_in_the_page() {
        let page =
            "# One\n\n```fencepost\ncontrol = \"none\"\nversion = 1\ntitle = \"t\"\nduration = ?\n```\n";
        let refused = with_figures(page).unwrap_err().to_string();
        assert!(refused.contains("line 7"), "{refused}");
    }

    #[test]
    fn a_bad_block_says_where_it_is() {
        let refused = with_figures("# One\n\n```fencepost\nbiling\n```\n").unwrap_err().to_string();
        assert!(refused.contains("line 3") && refused.contains("did you mean `billing`?"), "{refused}");
    }
}

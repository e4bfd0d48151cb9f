//! `fencepost book`: a preprocessor for mdBook. Replaces code blocks in the language `fencepost`
//! with figures: the `<fence-post>` element, which runs the scenario in the page, around a static
//! picture.

use std::fmt::Write as _;
use std::io::Read as _;

use anyhow::{Context as _, Result, anyhow};
use scenario::link::Link;
use scenario::simulate;
use serde_json::Value;
use timeline::Frame;
use timeline::svg::{SvgOptions, framed_svg};
use timeline::{Options, Scene, layout};

use crate::CommandOutcome;
use crate::args::BookArgs;
use crate::output::write_output;

/// Language of the code blocks to replace.
const LANGUAGE: &str = "fencepost";
/// Width of the text column in mdBook, in CSS pixels. There, the picture is as large as the
/// timeline of the live figure.
const WIDTH: f64 = 750.0;
/// Height of a live figure without its timeline, in CSS pixels: verdict, controls and borders.
const CONTROLS_HEIGHT: f64 = 245.0;

pub(crate) fn book(args: &BookArgs) -> Result<CommandOutcome> {
    if let [_, renderer] = args.supports.as_slice() {
        return Ok(if renderer == "html" { CommandOutcome::Done } else { CommandOutcome::Failed });
    }
    let mut input = String::new();
    std::io::stdin().read_to_string(&mut input).context("cannot read standard input")?;
    let input: Value = serde_json::from_str(&input)
        .context("expected a book as JSON from mdBook, which calls this command; see docs/embedding.md")?;
    let Value::Array(mut input) = input else {
        return Err(anyhow!("expected a JSON array of a context and a book from mdBook"));
    };
    let Some(mut book) = input.pop() else { return Err(anyhow!("expected a book from mdBook")) };
    chapters(&mut book)?;
    write_output(book.to_string().as_bytes(), None)?;
    Ok(CommandOutcome::Done)
}

/// Replaces the code blocks of all chapters. Searches the whole JSON, because the structure around
/// chapters differs between versions of mdBook.
fn chapters(value: &mut Value) -> Result<()> {
    match value {
        Value::Array(items) => items.iter_mut().try_for_each(chapters),
        Value::Object(object) => {
            let name = object.get("name").and_then(Value::as_str).unwrap_or_default().to_owned();
            if let Some(Value::String(content)) = object.get_mut("content") {
                *content = with_figures(content).with_context(|| format!("chapter \"{name}\""))?;
            }
            object.values_mut().try_for_each(chapters)
        }
        _ => Ok(()),
    }
}

/// Replaces the `fencepost` blocks of a chapter with figures. Blocks nested in other blocks stay:
/// they are examples.
fn with_figures(chapter: &str) -> Result<String> {
    let mut out = String::with_capacity(chapter.len());
    let mut lines = chapter.split_inclusive('\n').enumerate();
    while let Some((nth, line)) = lines.next() {
        let Some((fence, info)) = fence(line) else {
            out.push_str(line);
            continue;
        };
        let is_ours = info.split([' ', ',']).next() == Some(LANGUAGE);
        let mut block = String::new();
        let mut end = "";
        for (_, line) in lines.by_ref() {
            if self::fence(line).is_some_and(|(other, info)| other.starts_with(fence) && info.is_empty()) {
                end = line;
                break;
            }
            block.push_str(line);
        }
        if is_ours {
            let indent = &line[..line.len() - line.trim_start_matches(' ').len()];
            out.push_str(
                &figure(&block, indent).map_err(|why| anyhow!("code block at line {}: {why}", nth + 1))?,
            );
        } else {
            out.extend([line, &block, end]);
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

/// Returns the HTML of a figure, indented like its block. An empty line would end the HTML block in
/// Markdown, so there is one before and one after the figure, and none within.
fn figure(block: &str, indent: &str) -> Result<String, String> {
    let document = Link::from_embed(block)?.document()?;
    let scenario = document.scenario().map_err(|problems| problems.to_string())?;
    let mut run = simulate(&scenario);
    explore::conclude(&document, &mut run);
    let picture =
        framed_svg(&run, &SvgOptions { width: WIDTH, ..SvgOptions::default() }, &Frame::of(&run.focus));
    let scene = Scene::of(&run);
    let height = layout(&scene, &Options::for_width(WIDTH)).height + CONTROLS_HEIGHT;
    let block = attribute(block.trim());
    let mut out = format!("\n{indent}<fence-post height=\"{height:.0}\" document=\"{block}\">\n");
    for line in picture.lines().filter(|line| !line.trim().is_empty()) {
        let _ = writeln!(out, "{indent}{line}");
    }
    let _ = writeln!(out, "{indent}</fence-post>\n");
    Ok(out)
}

/// Escapes a text for an HTML attribute, on one line.
fn attribute(text: &str) -> String {
    text.replace('&', "&amp;").replace('"', "&quot;").replace('<', "&lt;").replace('\n', "&#10;")
}

#[cfg(test)]
mod tests {
    use super::*;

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
    fn a_bad_block_says_where_it_is() {
        let refused = with_figures("# One\n\n```fencepost\nbiling\n```\n").unwrap_err().to_string();
        assert!(refused.contains("line 3") && refused.contains("did you mean `billing`?"), "{refused}");
    }
}

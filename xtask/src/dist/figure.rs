//! Builds the figure that other pages embed: its WebAssembly module, style sheet and scripts.

use std::path::Path;

use anyhow::{Context as _, Result};
use base64::Engine as _;
use base64::prelude::BASE64_STANDARD;
use fs_err as fs;

use super::stories::js_string;
use super::wasm::Wasm;
use crate::project::Project;
use crate::setup::Toolbox;
use crate::{compress, folder, log};

pub(super) const PROGRAM: Wasm =
    Wasm { package: "fencepost-web", profile: "web", program: "fencepost-figure", name: "figure" };

/// Parts of the style sheet, in order.
const STYLES: [&str; 13] = [
    "styles/figure.css",
    "tokens.css",
    "styles/base.css",
    "styles/controls.css",
    "styles/verdict.css",
    "styles/faults.css",
    "styles/timeline.css",
    "styles/now.css",
    "styles/events.css",
    "styles/legend.css",
    "styles/charts.css",
    "styles/tune.css",
    "../crates/figure/assets/fencepost-figure.css",
];
/// Files of `npm/` that a page with figures requests.
const SCRIPTS: [&str; 7] = [
    "fence-post.js",
    "scenario-file.js",
    "blocks.js",
    "block-syntax.js",
    "frame.html",
    "frame.css",
    "frame.js",
];

/// Builds the figure into a folder, with all files that a page requests.
pub(crate) fn build(project: &Project, toolbox: &Toolbox, into: &Path) -> Result<()> {
    log::line("Building the embeddable figure");
    fs::create_dir_all(into)?;
    PROGRAM.build(project, toolbox, into)?;
    let style = STYLES.iter().map(|name| fs::read_to_string(project.root.join("assets").join(name)));
    let style = js_string(&rem_to_px(&style.collect::<Result<String, _>>()?));
    let script = into.join("figure.js");
    fs::write(&script, add_style(&fs::read_to_string(&script)?, &style)?)?;
    for name in SCRIPTS {
        folder::add(&project.root.join("npm").join(name), into)?;
    }
    for name in ["fencepost-figure.js", "fencepost-figure.css"] {
        folder::add(&project.root.join("crates/figure/assets").join(name), into)?;
    }
    Ok(())
}

/// Adds the style sheet to the script of wasm-bindgen, and a policy for pages that require trusted
/// types.
///
/// The style sheet is not a file, because bundlers would not find it, or would apply it to the
/// whole page.
fn add_style(script: &str, style: &str) -> Result<String> {
    const SET_HTML: &str = ".innerHTML = getStringFromWasm0(arg1, arg2)";
    let (before, after) = script.split_once(SET_HTML).context("figure.js no longer sets `innerHTML`")?;
    Ok(format!(
        "{before}.innerHTML = trusted(getStringFromWasm0(arg1, arg2)){after}
const policy = globalThis.trustedTypes?.createPolicy('fencepost', {{ createHTML: (html) => html }});
const trusted = (html) => policy?.createHTML(html) ?? html;
export const style = {style};
"
    ))
}

/// Writes the module as a script too, compressed and in Base64, for tools that can't copy files.
pub(super) fn inline(folder: &Path) -> Result<()> {
    let text = BASE64_STANDARD.encode(compress::gzip(&fs::read(folder.join("figure_bg.wasm"))?)?);
    Ok(fs::write(folder.join("figure-inline.js"), format!("export default '{text}';\n"))?)
}

/// Converts `rem` to pixels, because the surrounding page can have any root font size.
fn rem_to_px(style: &str) -> String {
    const UNIT: &str = "rem";
    let mut out = String::new();
    let mut rest = style;
    while let Some((before, after)) = rest.split_once(UNIT) {
        let number = before.trim_end_matches(|letter: char| letter.is_ascii_digit() || letter == '.').len();
        let is_unit = !after.starts_with(|letter: char| letter.is_alphanumeric() || letter == '-');
        match before[number..].parse::<f64>() {
            Ok(rem) if is_unit => out.push_str(&format!("{}{}px", &before[..number], rem * 16.0)),
            Ok(_) | Err(_) => out.extend([before, UNIT]),
        }
        rest = after;
    }
    out + rest
}

#[cfg(test)]
mod tests {
    use super::rem_to_px;

    #[test]
    fn a_figure_has_sizes_of_its_own() {
        let style = "/* remote */ a { margin: 1.5rem -0.25rem .5rem; width: 3px }";
        assert_eq!(rem_to_px(style), "/* remote */ a { margin: 24px -4px 8px; width: 3px }");
    }
}

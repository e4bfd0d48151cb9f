//! `fencepost upgrade`: replaces the names of earlier releases in files.

use std::fs;
use std::path::Path;

use anyhow::{Context as _, Result, ensure};
use document::Document;
use files::{OutputFile, Protected, decode, encode_like};

use crate::CommandOutcome;
use crate::args::UpgradeArgs;
use crate::output::{print, print_error};
use crate::scenarios::{Candidate, Content, all, problems_error};

pub(crate) fn upgrade(args: &UpgradeArgs) -> Result<CommandOutcome> {
    let mut outcome = CommandOutcome::Done;
    for Candidate { name, content } in args.files.iter().flat_map(|argument| files(argument)) {
        let result = match content {
            Content::Scenario(document) => upgrade_file(&name, &document),
            Content::NotAScenario => continue,
            Content::Unreadable(error) => Err(error),
        };
        match result {
            Ok(true) => print(&format!("{name}: upgraded\n"))?,
            Ok(false) => print(&format!("{name}: up to date\n"))?,
            Err(error) => {
                print_error(&error);
                outcome = CommandOutcome::Invalid;
            }
        }
    }
    Ok(outcome)
}

/// Loads a file or a directory, also if it has the name of a built-in scenario.
fn files(argument: &str) -> Vec<Candidate> {
    let is_reserved = argument == "-" || scenario::story(argument).is_some();
    let name = if is_reserved { format!("./{argument}") } else { argument.to_owned() };
    let found = fs::metadata(&name).with_context(|| format!("cannot read {name}")).and_then(|_| all(&name));
    found.unwrap_or_else(|error| vec![Candidate { name, content: Content::Unreadable(error) }])
}

/// Returns true if the file had old names. Changes it only if the result is a valid scenario.
fn upgrade_file(name: &str, document: &Document) -> Result<bool> {
    let text = &*document.upgraded_text();
    let invalid = |problems| problems_error(name, &problems);
    let upgraded = Document::parse(text).map_err(invalid)?;
    upgraded.scenario().map_err(invalid)?;
    ensure!(upgraded == *document, "cannot upgrade {name} without changing its meaning");
    let has_old_names = text != document.text();
    if has_old_names {
        let path = Path::new(name);
        let bytes =
            with_new_text(path, document.text(), text).with_context(|| format!("cannot write {name}"))?;
        OutputFile::new(path, &Protected::NOTHING)?.write(&bytes)?;
    }
    Ok(has_old_names)
}

/// Returns the bytes of a file with another text, in the same encoding.
fn with_new_text(path: &Path, old: &str, new: &str) -> Result<Vec<u8>> {
    ensure!(fs::metadata(path)?.is_file(), "it is not a regular file");
    let bytes = fs::read(path)?;
    ensure!(decode(&bytes)? == old, "the file has changed since it was read");
    Ok(encode_like(&bytes, new))
}

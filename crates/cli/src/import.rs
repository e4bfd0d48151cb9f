//! `fencepost import`: turns logs and settings into a scenario.

use std::fs::File;
use std::io::{self, ErrorKind, IsTerminal as _, Read, Write as _};
use std::path::Path;

use anyhow::{Context as _, Result};
use import::{BYTES_MAX, Error, Import, Reader};

use crate::args::{Format, ImportArgs};
use crate::wrap::Wrap;
use crate::{CommandOutcome, output};

pub(crate) fn import(args: &ImportArgs) -> Result<CommandOutcome> {
    let sizes = args.files.iter().filter_map(|file| file.metadata().ok()).map(|metadata| metadata.len());
    if sizes.fold(0, u64::saturating_add) > BYTES_MAX {
        return Err(Error::TooLarge.into());
    }
    let mut reader = if args.format == Format::Json { Reader::new() } else { Reader::quoting() };
    for file in &args.files {
        let is_stdin = file == Path::new("-");
        let name = if is_stdin { "standard input".to_owned() } else { file.display().to_string() };
        reader.begin(&name);
        let fed = match is_stdin {
            true => feed(&mut reader, io::stdin().lock()),
            false => File::open(file).map_err(Into::into).and_then(|file| feed(&mut reader, file)),
        };
        fed.with_context(|| format!("cannot read {name}"))?;
    }
    let import = reader.finish()?;
    if args.format == Format::Json {
        output::write_output(format!("{:#}\n", import.to_json()).as_bytes(), None)?;
        return Ok(CommandOutcome::Done);
    }
    output::print(&import.document)?;
    let sentences =
        import.sentences.iter().map(|sentence| Wrap::for_standard_error().item("", &plain(sentence)));
    let answer: String = sentences.chain(details(&import).iter().map(|line| plain(line) + "\n")).collect();
    let _ = write!(io::stderr(), "{answer}");
    Ok(CommandOutcome::Done)
}

/// Replaces control characters. Logs and file names can contain sequences that control the terminal.
fn plain(line: &str) -> String {
    line.replace('\t', " ").replace(char::is_control, "?")
}

/// Returns the lines that follow the answer's sentences.
fn details(import: &Import) -> Vec<String> {
    let mut answer = Vec::new();
    for input in import.inputs.iter().filter(|input| !input.lines.is_empty()) {
        answer.extend([String::new(), format!("How {} was read:", input.name)]);
        for line in &input.lines {
            answer.push(format!("  {line}"));
            answer.extend(line.text.iter().map(|text| format!("    > {text}")));
        }
    }
    // A terminal has shown the assumptions with the document.
    if !io::stdout().is_terminal() && !import.assumed.is_empty() {
        answer.push(String::new());
        answer.extend(import.assumed.iter().map(|assumed| format!("assumed: {assumed}")));
    }
    answer
}

fn feed(reader: &mut Reader, mut input: impl Read) -> Result<()> {
    let mut chunk = vec![0; 1 << 16];
    loop {
        match input.read(&mut chunk) {
            Ok(0) => return Ok(()),
            Ok(length) => reader.feed(&chunk[..length])?,
            Err(error) if error.kind() == ErrorKind::Interrupted => {}
            Err(error) => return Err(error.into()),
        }
    }
}

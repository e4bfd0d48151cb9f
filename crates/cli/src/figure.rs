//! `fencepost figure`: prints a pre-rendered figure with one control.

use std::fs;

use anyhow::{Context as _, Error, Result};
use figure::{Drawn, FILES, Figure, Files, Options};
use files::{OutputFile, Protected};
use scenario::link::Link;

use crate::CommandOutcome;
use crate::args::FigureArgs;
use crate::output::{print_warning, write_output};
use crate::scenarios::{NamedDocument, file_of, load_changed, problems_error};

pub(crate) fn figure(args: &FigureArgs) -> Result<CommandOutcome> {
    let NamedDocument { name, document } = load_changed(&args.scenario)?;
    document.scenario().map_err(|problems| problems_error(&name, &problems))?;
    let options = Options {
        control: Some(args.control.clone()),
        value: args.value.clone(),
        label: args.label.clone(),
        caption: args.caption.clone(),
        lanes: args.lanes.clone(),
        view: args.view.clone(),
        app: args.app.clone(),
        listing: args.listing.clone(),
        number: args.number.clone(),
        logs: Some(args.logs.to_string()),
    };
    let files = match (&args.files_url, &args.files) {
        (Some(address), _) => Files::At(address.clone()),
        (None, Some(folder)) => Files::At(folder.to_string_lossy().replace('\\', "/")),
        (None, None) => Files::Inline,
    };
    let figure = Figure::new(&Link::to_document(&document, args.scenario.variant.as_deref()), &options)
        .map_err(Error::msg)?;
    let protected = Protected::unless(args.force, Vec::from_iter(file_of(&args.scenario.scenario)));
    let mut shared = Vec::new();
    if let Some(folder) = &args.files {
        fs::create_dir_all(folder).with_context(|| format!("cannot create {}", folder.display()))?;
        for (name, text) in FILES {
            shared.push((OutputFile::new(&folder.join(name), &protected)?, text));
        }
    }
    let output = args.output.as_ref().map(|path| OutputFile::new(path, &protected)).transpose()?;
    let html =
        if args.svg { figure.svg() } else { Drawn::new(figure, args.frames, &files).map(print_warnings) }
            .map_err(Error::msg)?;
    shared.iter().try_for_each(|(file, text)| file.write(text.as_bytes()))?;
    write_output(html.as_bytes(), output.as_ref())?;
    Ok(CommandOutcome::Done)
}

/// Prints the warnings of a figure, and returns its HTML.
pub(crate) fn print_warnings(drawn: Drawn) -> String {
    for warning in &drawn.warnings {
        print_warning(warning);
    }
    drawn.html
}

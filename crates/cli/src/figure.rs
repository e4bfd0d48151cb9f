//! `fencepost figure`: prints a pre-rendered figure with one control.

use std::fs;

use anyhow::{Context as _, Error, Result};
use figure::{Drawn, FILES, Figure, Files, Options};

use crate::CommandOutcome;
use crate::args::FigureArgs;
use crate::link::link_to;
use crate::output::{print_warning, write_output};
use crate::scenarios::{NamedDocument, load_changed, problems_error};

pub(crate) fn figure(args: &FigureArgs) -> Result<CommandOutcome> {
    let NamedDocument { name, document } = load_changed(&args.scenario)?;
    document.scenario().map_err(|problems| problems_error(&name, &problems))?;
    let mut options = Options::default();
    options.control = Some(args.control.clone());
    options.value.clone_from(&args.value);
    options.label.clone_from(&args.label);
    options.caption.clone_from(&args.caption);
    options.lanes.clone_from(&args.lanes);
    options.view.clone_from(&args.view);
    options.listing.clone_from(&args.listing);
    options.number.clone_from(&args.number);
    options.logs = Some(args.logs.to_string());
    options.app.clone_from(&args.app);
    let files = match (&args.files_url, &args.files) {
        (Some(address), _) => Files::At(address.clone()),
        (None, Some(folder)) => Files::At(folder.to_string_lossy().replace('\\', "/")),
        (None, None) => Files::Inline,
    };
    let figure =
        Figure::new(&link_to(&document, args.scenario.variant.as_deref()), &options).map_err(Error::msg)?;
    let html =
        if args.svg { figure.svg() } else { Drawn::new(figure, args.frames, &files).map(print_warnings) }
            .map_err(Error::msg)?;
    if let Some(folder) = &args.files {
        fs::create_dir_all(folder).with_context(|| format!("cannot create {}", folder.display()))?;
        FILES.iter().try_for_each(|(name, text)| write_output(text.as_bytes(), Some(&folder.join(name))))?;
    }
    write_output(html.as_bytes(), args.output.as_deref())?;
    Ok(CommandOutcome::Done)
}

/// Prints the warnings of a figure, and returns its HTML.
pub(crate) fn print_warnings(drawn: Drawn) -> String {
    for warning in &drawn.warnings {
        print_warning(warning);
    }
    drawn.html
}

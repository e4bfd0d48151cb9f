//! Output to the terminal, to pipes and to files.

use std::fmt::Write as _;
use std::io::{self, ErrorKind, IsTerminal as _, Write as _};

use anstyle::{AnsiColor, Style};
use anyhow::{Context as _, Result};
use clap::ColorChoice;
use files::OutputFile;
use scenario::Tone;

/// Applies `--color` to all further output.
pub(crate) fn use_color(choice: ColorChoice) {
    let choice = match choice {
        ColorChoice::Auto => anstream::ColorChoice::Auto,
        ColorChoice::Always => anstream::ColorChoice::Always,
        ColorChoice::Never => anstream::ColorChoice::Never,
    };
    choice.write_global();
}

const fn style(tone: Tone) -> Style {
    match tone {
        Tone::Plain => Style::new().bold(),
        Tone::Good => AnsiColor::Green.on_default().bold(),
        Tone::Bad => AnsiColor::Red.on_default().bold(),
        Tone::Fault => AnsiColor::Yellow.on_default().bold(),
    }
}

/// Text with colours. All that is added is [escaped], so its only control sequences are those of the colours.
#[derive(Default)]
pub(crate) struct Styled(String);

impl Styled {
    pub(crate) fn push(&mut self, text: &str) {
        self.0 += &escaped(text);
    }

    /// Adds text in the colour of a tone. Each line has its own sequences, because pagers and logs show lines alone.
    pub(crate) fn paint(&mut self, tone: Tone, text: &str) {
        let style = style(tone);
        for line in escaped(text).split_inclusive('\n') {
            let (words, end) = line.split_at(line.trim_end().len());
            let _ = write!(self.0, "{style}{words}{style:#}{end}");
        }
    }

    /// Prints the text to standard output, without the colours if they are off.
    pub(crate) fn print(&self) -> Result<()> {
        write_to(anstream::stdout().lock(), self.0.as_bytes())
    }
}

/// Prints text to standard output. A closed pipe (`fencepost run .. | head`) is not an error.
pub(crate) fn print(text: &str) -> Result<()> {
    write_to(io::stdout().lock(), escaped(text).as_bytes())
}

/// Writes to a file, or to standard output if there is none. Pipes get the bytes unchanged; a
/// terminal gets [escaped] text.
pub(crate) fn write_output(bytes: &[u8], file: Option<&OutputFile>) -> Result<()> {
    match (file, std::str::from_utf8(bytes)) {
        (Some(file), _) => file.write(bytes),
        (None, Ok(text)) if io::stdout().is_terminal() => print(text),
        (None, _) => write_to(io::stdout().lock(), bytes),
    }
}

fn write_to(mut out: impl io::Write, bytes: &[u8]) -> Result<()> {
    match out.write_all(bytes).and_then(|()| out.flush()) {
        Err(error) if error.kind() == ErrorKind::BrokenPipe => Ok(()),
        outcome => outcome.context("cannot write to standard output"),
    }
}

/// Prints an error to standard error. Each line is an error of its own, or an item of its list.
pub(crate) fn print_error(error: &anyhow::Error) {
    let (mut err, style) = (anstream::stderr().lock(), style(Tone::Bad));
    let label = format!("{style}error:{style:#} ");
    for line in escaped(&format!("{error:#}")).lines() {
        // A failure to write to standard error can't be reported anywhere.
        let _ = writeln!(err, "{}{line}", if line.starts_with("- ") { "" } else { &label });
    }
}

pub(crate) fn print_warning(warning: &str) {
    let style = style(Tone::Fault);
    let _ = writeln!(anstream::stderr(), "{style}warning:{style:#} {}", escaped(warning));
}

/// Replaces control characters with escapes such as `\u{1b}`, because names, titles and paths can
/// contain sequences that control the terminal.
fn escaped(text: &str) -> String {
    let mut out = String::with_capacity(text.len());
    for char in text.chars() {
        // Bidirectional controls reorder the surrounding text.
        let is_bidi_control = matches!(char, '\u{202a}'..='\u{202e}' | '\u{2066}'..='\u{2069}');
        if is_bidi_control || (char.is_control() && !matches!(char, '\n' | '\t')) {
            let _ = write!(out, "{}", char.escape_unicode());
        } else {
            out.push(char);
        }
    }
    out
}

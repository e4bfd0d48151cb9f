//! A code block of a documentation page: options and a scenario. `npm/block-syntax.js` reads the same syntax.

use scenario::link::Link;

use crate::{Drawing, Drawn, Figure, Files, Options};

/// Options of a block besides those of [`Options`].
const OTHER_OPTIONS: [&str; 12] = [
    "variant",
    "at",
    "fault",
    "add-faults",
    "hide-after",
    "now",
    "tune",
    "theme",
    "height",
    "loading",
    "file",
    "src",
];

/// The text of a code block, in its parts.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Block {
    /// Names and values of the lines `name = "value"` before the first section of a document.
    pub options: Vec<(String, String)>,
    /// The other lines: the name of a story, a link, or a document.
    pub source: String,
}

impl Block {
    /// Splits the text of a block.
    pub fn parse(text: &str) -> Self {
        Self::split(text, "")
    }

    /// Splits the text of a block that follows `lines_before` lines of its page. The source has empty lines in place of
    /// those and of the options, so that its errors name lines of the page.
    pub fn parse_in_page(text: &str, lines_before: usize) -> Self {
        Self::split(&("\n".repeat(lines_before) + text), "\n")
    }

    fn split(text: &str, in_place_of_option: &str) -> Self {
        let (mut block, mut is_head) = (Self::default(), true);
        for line in text.split_inclusive('\n') {
            is_head &= !line.trim_start().starts_with(['[', '{']);
            match option(line).filter(|_| is_head) {
                Some(option) => {
                    block.options.push(option);
                    block.source.push_str(in_place_of_option);
                }
                None => block.source.push_str(line),
            }
        }
        block
    }

    /// Returns the value of an option.
    pub fn option(&self, name: &str) -> Option<&str> {
        self.options.iter().rfind(|(other, _)| other == name).map(|(_, value)| value.as_str())
    }

    /// Returns the link to the scenario, with the options `variant`, `at` and `fault`.
    ///
    /// # Errors
    /// If the block is empty, or its link or `at` is invalid.
    pub fn link(&self) -> Result<Link, String> {
        let mut link = Link::from_embed(&self.source)?;
        let option = |name| self.option(name).map(str::to_owned);
        (link.variant, link.fault) = (option("variant").or(link.variant), option("fault").or(link.fault));
        if let Some(at) = self.option("at") {
            link.at = Some(
                kernel::SimTime::ZERO + at.parse::<document::Dur>().map_err(|why| format!("at: {why}"))?.0,
            );
        }
        Ok(link)
    }

    /// Returns the source for a page that others read: without the comments of its document, also if a link has that.
    pub fn source_without_comments(&self) -> String {
        match Link::from_embed(&self.source) {
            Ok(Link { text: Some(text), .. }) if text == self.source => document::without_comments(&text),
            Ok(link) if link.text.is_some() => link.fragment(),
            Ok(_) | Err(_) => self.source.clone(),
        }
    }

    /// Returns the options of a figure with a control.
    pub fn figure_options(&self) -> Options {
        let mut options = Options::default();
        for (name, value) in &self.options {
            // The other options are not those of such a figure.
            let _ = options.set(name, value);
        }
        options
    }

    /// Returns true if the block is a figure with a control, which is pre-rendered.
    pub fn has_control(&self) -> bool {
        self.option("control").is_some()
    }

    /// Pre-renders the block. *Explore* opens `app`, unless the block has its own.
    ///
    /// # Errors
    /// If the scenario or an option is invalid, or the figure is too large.
    pub fn draw(&self, app: Option<String>, files: &Files) -> Result<Drawn, String> {
        let mut options = self.figure_options();
        options.app = options.app.or(app);
        Drawn::new(Figure::new(&self.link()?, &options)?, Drawing::FRAMES, files)
    }
}

fn option(line: &str) -> Option<(String, String)> {
    let (name, value) = line.split_once('=')?;
    let name = Options::NAMES.iter().chain(&OTHER_OPTIONS).find(|known| **known == name.trim())?;
    let (value, rest) = quoted(value.trim())?;
    let rest = rest.trim_start();
    (rest.is_empty() || rest.starts_with('#')).then(|| ((*name).to_owned(), value))
}

/// Reads a value in single or double quotes, and returns it with the text after it. Only double quotes have escapes.
fn quoted(text: &str) -> Option<(String, &str)> {
    if let Some(literal) = text.strip_prefix('\'') {
        let (value, rest) = literal.split_once('\'')?;
        return Some((value.to_owned(), rest));
    }
    let (mut letters, mut value) = (text.strip_prefix('"')?.chars(), String::new());
    loop {
        match letters.next()? {
            '"' => return Some((value, letters.as_str())),
            '\\' => value.push(letters.next().filter(|letter| matches!(letter, '"' | '\\'))?),
            letter => value.push(letter),
        }
    }
}

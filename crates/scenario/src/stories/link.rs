//! Links to scenarios: the part of a page's address after `#`. A link has a built-in story with
//! changes, or a whole document, and the playhead, selected fault, open tab and compared run.
//!
//! ```text
//! #v=1&story=billing&variant=election&at=19.05s&fault=a-pause&tab=why&=fault.a-pause.for=8s&-fault.n1-dies
//! ```
//!
//! Users save such links, so the meaning of version 1 must not change. Unknown parts are rejected.
//!
//! A link that [`Link::fragment`] writes has the part `check` before everything else, so that no beginning of it
//! opens another scenario. A link without it is read as it is.

use std::borrow::Cow;
use std::fmt::Write as _;

use document::limits::HORIZON_MAX;
use document::text::TextHash;
use document::{Change, Document, Dur, Problem, Problems, without_comments};
use kernel::SimTime;
use percent_encoding::{AsciiSet, NON_ALPHANUMERIC, percent_decode_str, utf8_percent_encode};

use crate::stories::{stories, story};

/// Maximum length of a link, in bytes.
const LENGTH_MAX: usize = 200_000;
const VERSION: &str = "1";
/// Beginning of every link that is written.
const START: &str = "v=1&check=";
/// Beginning of a change that only the compared run has.
const OF_COMPARISON: &str = "other";
/// Maximum number of characters that an error quotes.
const QUOTED_MAX: usize = 40;

const INCOMPLETE: &str =
    "the link is incomplete. Ask for it again, or remove its part `check` if you changed it by hand";

/// Contents of a link.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Link {
    /// Name of the built-in story; `None` if the link has the whole document.
    pub story: Option<String>,
    /// Variant of the story, or of the document in `text`.
    pub variant: Option<String>,
    /// Changes to the story or variant.
    pub changes: Vec<Change>,
    /// Whole document: used if the document has no story, or if `text` is shorter than the changes.
    pub text: Option<String>,
    /// Position of the playhead.
    pub at: Option<SimTime>,
    /// ID of the selected fault.
    pub fault: Option<String>,
    /// Open tab of the page.
    pub tab: Option<String>,
    /// Time range to which the user has zoomed.
    pub view: Option<(SimTime, SimTime)>,
    /// True if the timeline shows every detail.
    pub shows_all: bool,
    /// Run that the page shows beside the document's.
    pub comparison: Option<Comparison>,
}

/// A second run: that of the same document with some changes.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Comparison {
    /// Noun phrase for the run, such as "lease of 20s".
    pub name: String,
    pub changes: Vec<Change>,
}

impl Comparison {
    /// Creates the comparison of a document with another one.
    pub fn between(document: &Document, other: &Document, name: String) -> Self {
        Self { name, changes: document.changes_to(other) }
    }

    /// Returns the document of the second run.
    pub fn other(&self, document: &Document) -> Result<Document, Problem> {
        let mut other = document.clone();
        self.changes.iter().try_for_each(|change| other.apply(change))?;
        Ok(other)
    }
}

impl Link {
    /// Creates a link to an edited story from its original document (`told`) and its current
    /// document (`now`).
    pub fn to(story: &str, variant: Option<&str>, told: &Document, now: &Document) -> Self {
        let changes = told.changes_to(now);
        Self {
            story: Some(story.to_owned()),
            variant: variant.map(str::to_owned),
            changes,
            ..Self::default()
        }
    }

    /// Creates a link to a whole document, without the parts that do not change the run.
    pub fn to_whole(document: &Document) -> Self {
        Self { text: Some(Self::essential(document).to_toml()), ..Self::default() }
    }

    /// Creates a link to a document with changes, to which `variant` was applied before them. It keeps the variants, which a
    /// control can choose.
    pub fn to_document(changed: &Document, variant: Option<&str>) -> Self {
        Self::to_story(changed, variant)
            .unwrap_or_else(|| Self { text: Some(changed.to_toml()), ..Self::default() })
    }

    /// Creates a link to the run of such a document, with a selected fault.
    pub fn to_run(changed: &Document, variant: Option<&str>, fault: Option<&str>) -> Self {
        let link = Self::to_story(changed, variant).unwrap_or_else(|| Self::to_whole(changed));
        Self { fault: fault.map(str::to_owned), ..link }
    }

    /// Returns a short link if the document comes from a story.
    fn to_story(changed: &Document, variant: Option<&str>) -> Option<Self> {
        let story = stories().iter().find(|story| story.text == changed.text())?;
        let written = Document::parse(story.text);
        let original = match variant {
            Some(variant) => written.and_then(|written| written.with_variant(variant)),
            None => written,
        };
        original.ok().map(|original| Self::to(story.name, variant, &original, changed))
    }

    /// Returns a document without the parts that do not change the run.
    pub fn essential(document: &Document) -> Document {
        let mut document = document.clone();
        for unused in ["expect", "step", "variant"] {
            // A document without this key stays as it is.
            let _ = document.remove(unused);
        }
        document
    }

    /// Parses a code block of a page that embeds a scenario: the name of a story, a link, or a
    /// document. A link can be whole or only the part after `#`, with or without its version. Does
    /// not validate the document.
    pub fn from_embed(block: &str) -> Result<Self, String> {
        let line = block.trim();
        if line.is_empty() {
            return Err("the block is empty: expected the name of a story, a link, or a document".to_owned());
        }
        if line.contains(char::is_whitespace) || line.starts_with('{') {
            return Ok(Self { text: Some(block.to_owned()), ..Self::default() });
        }
        let fragment = line.split_once('#').map_or(line, |(_, fragment)| fragment);
        match fragment {
            name if !name.contains('=') => Ok(Self { story: Some(name.to_owned()), ..Self::default() }),
            link if link.starts_with("v=") => Self::parse(link),
            link => Self::parse(&format!("v={VERSION}&{link}")),
        }
    }

    /// Returns the document before the changes: the story, or the variant of the document in
    /// `text`. Returns `None` if the link has neither.
    pub fn original(&self) -> Result<Option<Document>, String> {
        let Some(name) = &self.story else { return self.variant_of_text() };
        let story = story(name).ok_or_else(|| {
            let hint = document::hint(name, stories().iter().map(|story| story.name));
            format!(
                "the link refers to an unknown story `{name}`{}",
                hint.map_or_else(String::new, |hint| format!("; {hint}"))
            )
        })?;
        let told = Document::parse(story.text).map_err(|problems| problems.to_string())?;
        match &self.variant {
            None => Ok(Some(told)),
            Some(variant) => told.with_variant(variant).map(Some).map_err(|problems| problems.to_string()),
        }
    }

    fn variant_of_text(&self) -> Result<Option<Document>, String> {
        let (Some(text), Some(variant)) = (&self.text, &self.variant) else { return Ok(None) };
        let document = Document::parse(text).and_then(|document| document.with_variant(variant));
        document.map(Some).map_err(|problems| problems.to_string())
    }

    /// Returns the document with all changes applied.
    pub fn document(&self) -> Result<Document, String> {
        let is_variant_of_text = self.story.is_none() && self.variant.is_some();
        let original = match self.text.as_ref().filter(|_| !is_variant_of_text) {
            Some(text) => Document::parse(text)
                .map_err(|problems: Problems| format!("the document is incomplete or invalid: {problems}"))?,
            None => {
                self.original()?.ok_or("the link names neither a story nor a document: it is incomplete")?
            }
        };
        let mut document = original.clone();
        for change in &self.changes {
            let undone = |problem| format!("a change in the link does not apply: {problem}");
            document.apply(change).map_err(undone)?;
        }
        document.remove_outdated(&original);
        Ok(document)
    }

    /// Returns the part of the link after `#`. It leaves out the comments of the document, which can have host names and
    /// lines of logs.
    pub fn fragment(&self) -> String {
        self.fragment_of(self.text.as_deref().map(without_comments).as_deref())
    }

    /// Returns a fragment that keeps the comments, and so the numbers of the lines. Load it, but do not publish it.
    pub fn fragment_with_comments(&self) -> String {
        self.fragment_of(self.text.as_deref())
    }

    fn fragment_of(&self, document: Option<&str>) -> String {
        let mut out = String::new();
        let text = |at: SimTime| Dur(at.since(SimTime::ZERO)).to_string();
        let (at, view) =
            (self.at.map(text), self.view.map(|(from, to)| format!("{}..{}", text(from), text(to))));
        let named = [
            ("story", self.story.as_deref()),
            ("variant", self.variant.as_deref()),
            ("at", at.as_deref()),
            ("fault", self.fault.as_deref()),
            ("tab", self.tab.as_deref()),
            ("view", view.as_deref()),
            ("detail", self.shows_all.then_some("all")),
            ("text", document),
        ];
        for (name, value) in named.into_iter().filter_map(|(name, value)| Some((name, value?))) {
            let _ = write!(out, "&{name}=");
            escape(&mut out, value);
        }
        write_changes(&mut out, "", &self.changes);
        if let Some(Comparison { name, changes }) = &self.comparison {
            out.push_str("&compare=");
            escape(&mut out, name);
            write_changes(&mut out, OF_COMPARISON, changes);
        }
        let check = checks(&out).last().unwrap_or(TextHash::of(&[]));
        format!("{START}{check}{out}")
    }

    /// Parses the part of a link after `#`.
    pub fn parse(fragment: &str) -> Result<Self, String> {
        if fragment.len() > LENGTH_MAX {
            return Err(format!("the link is longer than {} kB", LENGTH_MAX / 1_000));
        }
        let fragment = fragment.trim_start_matches('#');
        if is_cut_off(fragment) {
            return Err(INCOMPLETE.to_owned());
        }
        let mut link = Self::default();
        let mut version = None;
        for part in fragment.split('&').filter(|part| !part.is_empty()) {
            let of_comparison = part.strip_prefix(OF_COMPARISON);
            let signed = of_comparison.unwrap_or(part);
            let (sign, rest) = match signed.chars().next() {
                Some(sign @ ('=' | '-' | '+')) => (Some(sign), &signed[1..]),
                _ => (None, part),
            };
            let (name, value) = match rest.split_once('=') {
                Some((name, value)) => (unescape(name)?, Some(unescape(value)?)),
                None => (unescape(rest)?, None),
            };
            if let Some(sign) = sign {
                let change = Change::from_link(sign, &name, value.as_deref());
                let changes = match of_comparison {
                    Some(_) => link.comparison.as_mut().map(|comparison| &mut comparison.changes),
                    None => Some(&mut link.changes),
                };
                let changes = changes.ok_or("the link has a part `other` without `compare` before it")?;
                changes.push(change.ok_or_else(|| invalid_at(part))?);
                continue;
            }
            let Some(value) = value else { return Err(invalid_at(part)) };
            match name.as_str() {
                "v" => version = Some(value),
                "check" => {}
                "story" => link.story = Some(value),
                "variant" => link.variant = Some(value),
                "text" => link.text = Some(value),
                "fault" => link.fault = Some(value),
                "tab" => link.tab = Some(value),
                "compare" => link.comparison.get_or_insert_default().name = value,
                "at" => link.at = Some(instant("at", &value)?),
                "view" => link.view = Some(view(&value)?),
                "detail" if value == "all" => link.shows_all = true,
                "detail" => {
                    return Err(format!(
                        "the link's `detail` can only be `all`, not `{value}`; the link may be incomplete"
                    ));
                }
                _ => {
                    return Err(format!("the link has an unknown part `{name}`"));
                }
            }
        }
        match version.as_deref() {
            Some(VERSION) => Ok(link),
            Some(other) => Err(format!("the link has version {other}; only version {VERSION} is supported")),
            None => Err("the link has no version: it is incomplete, or not a Fencepost link".to_owned()),
        }
    }
}

fn write_changes(out: &mut String, prefix: &str, changes: &[Change]) {
    for change in changes {
        let (sign, path, value) = change.to_link();
        let _ = write!(out, "&{prefix}{sign}");
        escape(out, path);
        if let Some(value) = value {
            out.push('=');
            escape(out, &value);
        }
    }
}

/// Returns the hash after each part that defines the scenario or the compared one. The parts count as decoded, because
/// programs that pass a link on encode other characters.
fn checks(fragment: &str) -> impl Iterator<Item = TextHash> {
    let defines_scenario = |part: &&str| {
        ["story=", "variant=", "text=", "=", "-", "+", "compare=", OF_COMPARISON]
            .iter()
            .any(|start| part.starts_with(start))
    };
    fragment.split('&').filter(defines_scenario).scan(TextHash::of(&[]), |hash, part| {
        *hash = hash.followed_by(&["&", &percent_decode_str(part).decode_utf8_lossy()]);
        Some(*hash)
    })
}

/// Returns true if a link ends before or in its check, or does not have the parts that were checked. More changes
/// may follow them.
fn is_cut_off(fragment: &str) -> bool {
    match fragment.split('&').find_map(|part| part.strip_prefix("check=")) {
        Some(check) => !checks(fragment).chain([TextHash::of(&[])]).any(|hash| hash.to_string() == check),
        None => START.starts_with(fragment) && !["", "v=1"].contains(&fragment),
    }
}

/// Says that a part cannot be read, and quotes its end.
fn invalid_at(part: &str) -> String {
    let quoted = match part.char_indices().nth_back(QUOTED_MAX) {
        Some((from, _)) => format!("…{}", &part[from..]),
        None => part.to_owned(),
    };
    format!("the link is invalid at `{quoted}`: it may be incomplete")
}

/// Parses an instant in the part `name` of a link.
fn instant(name: &str, value: &str) -> Result<SimTime, String> {
    let at: Dur =
        value.parse().map_err(|why| format!("the link's `{name}`: {why}; the link may be incomplete"))?;
    if at.0 > HORIZON_MAX {
        let most = Dur(HORIZON_MAX);
        return Err(format!("the link's `{name}`: {value} is too late: a simulation lasts at most {most}"));
    }
    Ok(SimTime::ZERO + at.0)
}

fn view(value: &str) -> Result<(SimTime, SimTime), String> {
    let invalid = || {
        format!(
            "the link's `view`: expected a range such as 4s..20s, found `{value}`; the link may be incomplete"
        )
    };
    let (from, to) = value.split_once("..").ok_or_else(invalid)?;
    Some((instant("view", from)?, instant("view", to)?)).filter(|(from, to)| from < to).ok_or_else(invalid)
}

/// Characters that are encoded in a link: all but those that are unambiguous in a URL fragment.
const ENCODED: &AsciiSet = &NON_ALPHANUMERIC
    .remove(b'-')
    .remove(b'.')
    .remove(b'_')
    .remove(b'~')
    .remove(b':')
    .remove(b',')
    .remove(b'/')
    .remove(b'*')
    .remove(b'(')
    .remove(b')')
    .remove(b'!');

fn escape(out: &mut String, text: &str) {
    out.extend(utf8_percent_encode(text, ENCODED));
}

fn unescape(text: &str) -> Result<String, String> {
    // The decoder leaves an incomplete sequence as it is.
    let is_complete = text
        .split('%')
        .skip(1)
        .all(|rest| rest.len() >= 2 && rest.bytes().take(2).all(|digit| digit.is_ascii_hexdigit()));
    let decoded = percent_decode_str(text).decode_utf8().ok().filter(|_| is_complete);
    decoded.map(Cow::into_owned).ok_or_else(|| invalid_at(text))
}

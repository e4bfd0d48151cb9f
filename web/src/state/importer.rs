//! Reads logs, settings and scenario documents that the user pastes, drops or chooses. Their lines are only shown:
//! the session gets the scenario that the reader derives.

use document::Document;
use document::limits::FILE_BYTES_MAX;
use document::text::capitalised;
use import::{BYTES_MAX, Error, Import, Reader};
use leptos::prelude::*;
use leptos::task::spawn_local;
use scenario::link::Link;
use timeline::svg::link_in;
use web_sys::{Blob, FileList, TextDecodeOptions, TextDecoder};

use crate::state::sentences::in_page_words;
use crate::state::session::{OpenRequest, Session};
use crate::state::tab::{OpenTab, Tab};
use crate::ui::download::blob;
use crate::ui::file_text::{FileText, in_utf8};
use crate::ui::shared::Shared;
use crate::ui::signal::SetIfChanged as _;

/// Bytes that are read at once. The page answers the user between two such parts.
const PART_BYTES: u64 = 1 << 18;
/// Largest input that can be in UTF-16. The browser's reader, which knows that encoding, holds the whole text in memory.
const UTF16_BYTES_MAX: u64 = 1 << 27;

/// A file or a text, with its name.
type Input = (String, Blob);

#[derive(Clone, Copy)]
pub(crate) struct Importer {
    session: Session,
    tabs: OpenTab,
    /// Number of the current reading. An earlier one ends at its next part.
    reading: StoredValue<u32>,
    /// Progress in percent while inputs are read.
    pub(crate) progress: RwSignal<Option<u64>>,
    /// Reason for which the last inputs gave no scenario.
    pub(crate) failure: RwSignal<Option<Failure>>,
    /// The text in the form. It stays until it has given a scenario.
    pub(crate) typed: RwSignal<String>,
    imported: RwSignal<Option<Imported>>,
}

/// The last import, with the id and the description of its scenario.
type Imported = (Shared<Import>, Option<String>, String);

#[derive(Clone, PartialEq)]
pub(crate) enum Failure {
    UnknownFormat,
    Other(String),
}

impl From<Error> for Failure {
    fn from(error: Error) -> Self {
        match error {
            Error::Unknown => Self::UnknownFormat,
            Error::OtherProduct(preset) => Self::Other(format!(
                "Cannot read the logs and settings of this product. Start with New, and its preset “{preset}”."
            )),
            other => Self::Other(format!("{}.", in_page_words(&capitalised(&other.to_string())))),
        }
    }
}

enum Content {
    Scenario(FileText),
    /// The link in an exported picture.
    Link(OpenRequest),
    Import(Import),
    Cancelled,
}

impl Importer {
    pub(crate) fn new(session: Session, tabs: OpenTab) -> Self {
        Self {
            session,
            tabs,
            reading: StoredValue::new(0),
            progress: RwSignal::new(None),
            failure: session.scope.signal(),
            typed: RwSignal::default(),
            imported: RwSignal::new(None),
        }
    }

    pub(crate) fn from_context() -> Self {
        expect_context()
    }

    /// Returns the last import while its scenario is open.
    pub(crate) fn imported(self) -> Option<Shared<Import>> {
        let (import, id, about) = self.imported.get()?;
        (self.session.id() == id && self.session.document.read().scenario.about == about).then_some(import)
    }

    pub(crate) fn read_text(self, text: &str) {
        let input = blob(text, "text/plain").map(|blob| ("the text".to_owned(), blob));
        self.read(input.into_iter().collect(), Some(text.to_owned()));
    }

    pub(crate) fn read_files(self, files: &FileList) {
        self.read(
            (0..files.length())
                .filter_map(|nth| files.get(nth))
                .map(|file| (file.name(), file.into()))
                .collect(),
            None,
        );
    }

    pub(crate) fn cancel(self) {
        *self.reading.write_value() += 1;
        self.progress.set_if_changed(None);
    }

    /// `text` is that of the only input, unless they are files.
    fn read(self, inputs: Vec<Input>, text: Option<String>) {
        if inputs.is_empty() {
            return;
        }
        self.cancel();
        self.failure.set(None);
        self.progress.set(Some(0));
        self.tabs.show(Tab::Import);
        let reading = self.reading.get_value();
        spawn_local(async move {
            let read = self.read_all(&inputs, reading).await;
            if self.reading.get_value() == reading {
                self.progress.set(None);
                if read.is_ok() && text == Some(self.typed.get_untracked()) {
                    self.typed.set(String::new());
                }
                self.show(read);
            }
        });
    }

    async fn read_all(self, inputs: &[Input], reading: u32) -> Result<Content, Failure> {
        let size = |(_, blob): &Input| blob.size() as u64;
        let total: u64 = inputs.iter().map(size).sum();
        if total > BYTES_MAX {
            return Err(Error::TooLarge.into());
        }
        if let [(name, blob)] = inputs {
            let start = part(blob, 0, FILE_BYTES_MAX as u64).ok_or_else(|| unreadable(name))?;
            let file = FileText::of(&start).await.ok_or_else(|| unreadable(name))?;
            if let Some(link) = link_in_picture(&file.text) {
                return link.map(Content::Link);
            }
            if total <= FILE_BYTES_MAX as u64 && is_scenario(&file.text) {
                return Ok(Content::Scenario(file));
            }
        }
        let (mut reader, mut done) = (Reader::quoting(), 0);
        for input @ (name, blob) in inputs {
            reader.begin(name);
            let utf8 = if size(input) <= UTF16_BYTES_MAX { in_utf8(blob).await } else { Some(blob.clone()) };
            let (utf8, decoder) = utf8.zip(TextDecoder::new().ok()).ok_or_else(|| unreadable(name))?;
            let length = utf8.size() as u64;
            for from in (0..length).step_by(PART_BYTES as usize) {
                let text = next_text(&decoder, &utf8, from).await.ok_or_else(|| unreadable(name))?;
                if self.reading.get_value() != reading {
                    return Ok(Content::Cancelled);
                }
                reader.feed_text(&text)?;
                self.progress.set_if_changed(Some((done + size(input) * from / length) * 100 / total));
            }
            done += size(input);
        }
        Ok(Content::Import(reader.finish()?))
    }

    fn show(self, read: Result<Content, Failure>) {
        match read {
            Ok(Content::Scenario(file)) => {
                let is_valid = self.session.open_file(file);
                self.session.notice.set(Some("Scenario opened.".to_owned()));
                self.tabs.show(if is_valid { Tab::Now } else { Tab::Editor });
            }
            Ok(Content::Link(opened)) => {
                self.session.switch_to(opened, None);
                self.session.keep();
                self.session.notice.set(Some("Scenario opened.".to_owned()));
                self.tabs.show(Tab::Why);
            }
            Ok(Content::Import(import)) => {
                self.session.open_new(&import.document);
                let about = self.session.document.read_untracked().scenario.about.clone();
                self.imported.set(Some((Shared::new(import), untrack(|| self.session.id()), about)));
            }
            Ok(Content::Cancelled) => {}
            Err(failure) => self.failure.set(Some(failure)),
        }
    }
}

fn unreadable(name: &str) -> Failure {
    Failure::Other(format!("The browser cannot read {name}. It may be a folder, or have changed."))
}

fn part(blob: &Blob, from: u64, length: u64) -> Option<Blob> {
    blob.slice_with_f64_and_f64(from as f64, (from + length) as f64).ok()
}

/// Decodes a part of a blob in UTF-8. The decoder keeps an incomplete character for the next part.
async fn next_text(decoder: &TextDecoder, blob: &Blob, from: u64) -> Option<String> {
    let buffer = part(blob, from, PART_BYTES)?.array_buffer().await.ok()?;
    let options = TextDecodeOptions::new();
    options.set_stream(true);
    decoder.decode_with_buffer_source_and_options(&buffer.into(), &options).ok()
}

/// Returns the scenario in the beginning of an SVG file; `None` for other text.
fn link_in_picture(text: &str) -> Option<Result<OpenRequest, Failure>> {
    let is_picture = text.trim_start().starts_with('<') && text.contains("<svg");
    let link = link_in(text).ok_or_else(|| "this picture carries no scenario".to_owned());
    let opened = is_picture.then(|| OpenRequest::of(&Link::parse(&link?)?))?;
    Some(opened.map_err(|why| Failure::Other(format!("{}.", capitalised(&why)))))
}

/// Returns true for a scenario document, valid or not.
fn is_scenario(text: &str) -> bool {
    let document = Document::parse(text);
    let has_sections = document
        .as_ref()
        .is_ok_and(|document| ["lock", "worker"].iter().all(|key| document.at(key).is_some()));
    // A typo can break the syntax, or the name of one of the two sections.
    let has_header = text.lines().any(|line| ["[lock]", "[[worker]]"].contains(&line.trim()));
    let is_broken_json = document.is_err()
        && text.trim_start().starts_with('{')
        && ["\"version\":", "\"lock\":", "\"worker\":"].iter().all(|key| text.contains(key));
    let is_valid = || document.is_ok_and(|document| document.scenario().is_ok());
    has_sections || has_header || is_broken_json || is_valid()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[wasm_bindgen_test::wasm_bindgen_test(unsupported = test)]
    fn a_scenario_is_told_from_other_text() {
        let text = scenario::stories()[0].text;
        assert!(is_scenario(text));
        let json = r#"{"version": 1, "lock": {"kind": "redis"} "worker": []}"#.to_owned();
        for invalid in [format!("{text}\n= 1"), text.replace("[[worker]]", "[[wroker]]"), json] {
            assert!(is_scenario(&invalid));
        }
        assert!(!is_scenario(r#"{"kind": "Lease", "spec": {}}"#));
    }
}

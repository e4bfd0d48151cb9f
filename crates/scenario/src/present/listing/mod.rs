//! The workers' programs as numbered lines of pseudocode, with what their client does meanwhile.
//!
//! A listing is a view of the document's steps and of the effective settings. Its edits are changes of the document.
//!
//! ```
//! use document::Document;
//! use scenario::listing::{LineEdit, programs};
//!
//! let mut document = Document::parse(r#"
//!     version = 1
//!     title = "One worker"
//!     duration = "10s"
//!     lock = { kind = "redis" }
//!     worker = [{ name = "A", program = [{ work = "2s" }, { acquire = "job" }] }]
//! "#)?;
//! let program = programs(&document, &document.scenario()?).remove(0);
//! assert_eq!(program.lines[0].text, "work 2 s");
//!
//! program.edit(&mut document, 0, &LineEdit::Down)?;
//! assert_eq!(programs(&document, &document.scenario()?)[0].lines[0].text, "acquire job");
//! # Ok::<(), Box<dyn std::error::Error>>(())
//! ```

mod assumptions;
mod behaviour;
mod client;
mod edit;
mod fields;
mod lines;
mod positions;
mod text;

use std::ops::Range;

use document::Document;
use document::model::{Client, Scenario};
use document::text::join_words;

pub use self::assumptions::{Assumption, assumptions};
pub use self::behaviour::{Behaviour, Choice, Source};
pub use self::edit::LineEdit;
pub use self::fields::{Field, FieldKind, NewStep};
pub use self::lines::Line;
pub use self::positions::{Position, Visit};
pub use self::text::{changed_lines, text};

/// The listing of the workers that share a program.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Program {
    pub workers: Vec<String>,
    /// The program, and then the steps of the shutdown. The number of a line is its index plus 1.
    pub lines: Vec<Line>,
    pub behaviour: Vec<Behaviour>,
    /// Names of the workers' client libraries.
    pub libraries: Vec<&'static str>,
}

/// Returns the listings of all workers. `scenario` is that of the document.
pub fn programs(document: &Document, scenario: &Scenario) -> Vec<Program> {
    let mut programs: Vec<Program> = Vec::new();
    for worker in &scenario.worker {
        let lines = lines::of(scenario, worker);
        let index = programs.iter().position(|program| program.lines == lines).unwrap_or(programs.len());
        if index == programs.len() {
            programs.push(Program { lines, ..Program::default() });
        }
        programs[index].add_worker(document, &Client::of(scenario, worker));
    }
    programs
}

impl Program {
    /// Number of workers that a heading names.
    const NAMES_MAX: usize = 4;

    /// Returns "A and B run".
    pub fn heading(&self) -> String {
        match self.workers.as_slice() {
            [one] => format!("{one} runs"),
            [first, others @ ..] if others.len() >= Self::NAMES_MAX => {
                format!("{first} and {} others run", others.len())
            }
            all => format!("{} run", join_words(all, "and")),
        }
    }

    /// Returns "Their client (Redisson)".
    pub fn client_heading(&self) -> String {
        let whose = if self.workers.len() == 1 { "Its" } else { "Their" };
        if self.libraries.is_empty() {
            format!("{whose} lock client")
        } else {
            format!("{whose} client ({})", self.libraries.join(", "))
        }
    }

    /// Returns "A: " for a behaviour that only some of the workers have, and otherwise nothing.
    pub fn subject_of(&self, behaviour: &Behaviour) -> String {
        if behaviour.workers == self.workers { String::new() } else { behaviour.workers.join(", ") + ": " }
    }

    /// Returns the sentence about a behaviour.
    pub fn text_of(&self, behaviour: &Behaviour) -> String {
        self.subject_of(behaviour) + &behaviour.text()
    }

    /// Returns the indices of a line and of the lines in its loop.
    pub fn lines_within(&self, line: usize) -> Range<usize> {
        let inner = self.lines.iter().skip(line + 1).take_while(|inner| inner.depth > self.lines[line].depth);
        line..line + 1 + inner.count()
    }

    fn add_worker(&mut self, document: &Document, client: &Client<'_>) {
        self.workers.push(client.worker.name.clone());
        let library = client.preset().map(|library| library.product().title);
        self.libraries.extend(library.filter(|title| !self.libraries.contains(title)));
        for new in client::behaviour(document, client, &self.lines) {
            if let Some(known) = self.behaviour.iter_mut().find(|known| known.is_like(&new)) {
                known.workers.extend(new.workers);
            } else {
                let same_key = self.behaviour.iter().rposition(|known| known.key == new.key);
                self.behaviour.insert(same_key.map_or(self.behaviour.len(), |index| index + 1), new);
            }
        }
    }
}

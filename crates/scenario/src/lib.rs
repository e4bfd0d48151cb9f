//! Simulates scenario documents and reports the result.
//!
//! [`simulate`] turns a checked document into a [`Run`]: facts derived from the trace, a verdict in
//! numbers and in words, and the events as sentences. All of them come from the trace alone, never
//! from the state of a process.
//!
//! The crate `judge` judges a run, and `explain` finds its causes and has its sentences. The private module `present`
//! joins their results, and `stories` builds on that. The public modules are re-exported from all four.
//!
//! ```
//! use document::Document;
//! use scenario::{report, simulate};
//!
//! let story = scenario::story("billing").ok_or("no such story")?;
//! let mut document = Document::parse(story.text)?;
//! let fenced = simulate(&document.scenario()?);
//! assert_eq!((fenced.verdict.stale_rejected, fenced.verdict.duplicates), (1, 0));
//!
//! document.set("store.billing.kind", "unfenced")?;
//! let unfenced = simulate(&document.scenario()?);
//! assert_eq!((unfenced.verdict.stale_accepted, unfenced.verdict.duplicates), (1, 5_000));
//! println!("{}", report::table(&unfenced));
//! # Ok::<(), Box<dyn std::error::Error>>(())
//! ```

mod present;
mod stories;

pub use explain::outlook::{Outlook, SearchResult};
pub use explain::words::events::{Event, Headline, Tone};
pub use explain::words::reasons::{postpone_reason, stop_reason, unsettled_reason};
pub use explain::words::{events, terms};
pub use judge::assessment::{Assessment, Availability, Colour, Data, Unsettled};
pub use judge::facts::Facts;
pub use judge::trial::{Judged, StepsReached, Trial};
pub use judge::verdict::Verdict;
pub use judge::verdict::verdict_number::{Amount, VerdictNumber, numbers};
pub use judge::world::topology::{Group, Member, PlannedFault, Topology};
pub use judge::world::{recording, topology};
pub use judge::{cancel, facts, logs, verdict};
pub use present::band::{Band, BandPart};
pub use present::banner::{Banner, Move};
pub use present::focus::FaultDifference;
pub use present::focus::{FaultEffect, FaultRole, Focus, FocusStep, StepSubject, WaitPart};
pub use present::preview::Preview;
pub use present::report::{code, compare};
pub use present::run::{Run, Simulation, View, simulate};
pub use present::view::ProcessView;
pub use present::{focus, listing, report, series, system, why};
pub use stories::chapters::{Chapter, ChapterCaption, ChapterMove, ChapterSequel, PAGE_CHAPTERS};
pub use stories::check::{expect, lint};
pub use stories::course::{CourseLesson, LESSONS};
pub use stories::variant::MovedDocument;
pub use stories::variant::Variant;
pub use stories::{BuiltInScenario, FIRST_STORY, check, lesson, link, stories, story};

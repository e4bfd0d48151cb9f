//! Reads inputs as streams.

#[cfg(not(target_family = "wasm"))]
mod bytes;
mod entries;
mod lines;
mod markup;
mod prefix;
mod quote;
mod unread;

use std::rc::Rc;

pub(crate) use self::entries::{Entries, Entry, Writer};
use self::lines::Lines;
pub(crate) use self::prefix::{Dated, Stamp};
pub(crate) use self::quote::Quote;
pub(crate) use self::unread::Unread;
use self::unread::UnreadMessage;
use crate::formats::{self, Concern, Family, Lower, Message, Nuance, Reason};
use crate::history::History;
use crate::settings::Settings;
use crate::time::{Millis, SECOND};
use crate::{BYTES_MAX, Error, Import, Input, Kind, model};

/// Lines after a failed request in which its cause can follow.
const CONTINUATION_LINES: u64 = 3;
/// Lines after a failed request or a loss in which a program repeats it in its own words, or reacts to it.
const ECHO_LINES: u64 = 10;

/// Reads logs and settings in chunks of any size. Its memory does not grow with the size of the inputs. To
/// cancel, drop it.
#[derive(Default)]
pub struct Reader {
    #[cfg(not(target_family = "wasm"))]
    decoder: Option<encoding_rs::Decoder>,
    lines: Lines,
    bytes: u64,
    /// True if the current input has a zero byte, as archives and unreadable encodings have, but also damaged logs.
    has_zero: bool,
    /// Name of the first input with a zero byte and no known line.
    not_text: Option<String>,
    found: Found,
}

/// Contents of the lines so far.
#[derive(Default)]
struct Found {
    is_quoting: bool,
    inputs: Vec<Input>,
    /// One for each input.
    unread: Vec<Unread>,
    line: u64,
    entries: Entries,
    settings: Settings,
    /// The latest event, which the next lines can complete.
    open: Option<Entry>,
    /// Writer of the latest event.
    writer: Option<Rc<Writer>>,
    /// Cause in a traceback since the latest event. Patroni prints it before its own message.
    traceback: Option<Traceback>,
    /// True if a line since the latest event announces a switchover.
    is_requested: bool,
    /// Line of the latest loss in this input.
    loss: Option<u64>,
    has_lines_without_time: bool,
}

/// A line that can give the cause of the next failed request.
struct Traceback {
    reason: &'static Reason,
    line: Quote,
    waited: Option<Millis>,
    /// The line as a warning that was not understood, in case no request takes its cause.
    unread: Option<UnreadMessage>,
}

impl Reader {
    pub fn new() -> Self {
        Self::default()
    }

    /// Creates a reader whose result has the [text](crate::Line::text) of each listed line. Show it to the owner of the
    /// logs, and do not store it.
    pub fn quoting() -> Self {
        Self { found: Found { is_quoting: true, ..Found::default() }, ..Self::default() }
    }

    /// Ends the current input and begins the next one. The name appears in the answer, not in the document.
    pub fn begin(&mut self, name: &str) {
        self.end_input();
        #[cfg(not(target_family = "wasm"))]
        self.decoder.take();
        self.found.inputs.push(Input { name: name.to_owned(), ..Input::default() });
        self.found.unread.push(Unread::default());
        self.found.settings.input = self.found.inputs.len() - 1;
    }

    /// Reads the next text of the current input.
    ///
    /// # Errors
    /// If all inputs together exceed [`BYTES_MAX`].
    pub fn feed_text(&mut self, chunk: &str) -> Result<(), Error> {
        self.begin_if_first();
        self.bytes += chunk.len() as u64;
        if self.bytes > BYTES_MAX {
            return Err(Error::TooLarge);
        }
        self.has_zero |= chunk.contains('\0');
        self.lines.feed(chunk, &mut |line| self.found.read(line));
        Ok(())
    }

    /// Builds the scenario. It simulates up to some dozen short runs.
    ///
    /// # Errors
    /// If an input is not text, no input has a known format, or the settings are invalid.
    pub fn finish(mut self) -> Result<Import, Error> {
        self.end_input();
        if let Some(name) = self.not_text {
            return Err(Error::NotText(name));
        }
        let Found { inputs, unread, mut entries, settings, has_lines_without_time, .. } = self.found;
        entries.end();
        let logged = History::family(&entries);
        if logged.is_none() {
            if let Some(why) = settings.unreadable.first() {
                return Err(Error::Settings(why.clone()));
            }
            if has_lines_without_time {
                return Err(Error::NoTimes);
            }
        }
        let unknown =
            inputs.iter().find_map(|input| input.preset).map_or(Error::Unknown, Error::OtherProduct);
        let family = logged.or(inputs.iter().rev().find_map(|input| input.configured)).ok_or(unknown)?;
        model::import(&History::new(family, entries, inputs, unread, &settings), &settings)
    }

    fn begin_if_first(&mut self) {
        if self.found.inputs.is_empty() {
            self.begin("the text");
        }
    }

    fn end_input(&mut self) {
        std::mem::take(&mut self.lines).end(&mut |line| self.found.read(line));
        self.found.close();
        self.found.drop_traceback();
        let Found { inputs, settings, line, loss, writer, .. } = &mut self.found;
        settings.end_block();
        let has_events = writer.as_ref().is_some_and(|writer| writer.input + 1 == inputs.len());
        if let Some(input) = inputs.last_mut() {
            (input.configured, input.preset) = (settings.configured.take(), settings.preset.take());
            if std::mem::take(&mut self.has_zero) && !has_events && input.configured.is_none() {
                self.not_text.get_or_insert_with(|| input.name.clone());
            }
        }
        (*line, *loss) = (0, None);
    }
}

impl Found {
    fn read(&mut self, line: &str) {
        self.line += 1;
        let unquoted = markup::unquote(line);
        if unquoted.has_fence {
            self.settings.end_block();
        }
        let line = unquoted.text.as_str();
        let lower = Lower::new(line);
        self.settings.note_signs(&lower, self.line);
        if self.open.as_ref().is_some_and(|open| self.line - open.line.number > CONTINUATION_LINES) {
            self.close();
        }
        if let Some(message) = formats::message(line, &lower) {
            // ZooKeeper's client can report an expiry only as the exception of a failed request.
            let is_expiry = (message.family, message.kind) == (Family::Zookeeper, Kind::GaveUp);
            let failure = self.open.as_mut().filter(|open| is_expiry && open.kind == Kind::RequestFailed);
            let of_failure = || {
                let failure = failure?;
                failure.reason.get_or_insert(Reason::GONE);
                Some(failure.stamp)
            };
            return match prefix::stamp(&lower, message.start).or_else(of_failure) {
                Some(stamp) => self.event(line, &lower, message, stamp),
                None => self.without_time(line, &lower, &message),
            };
        }
        self.other_line(line, &lower);
        self.is_requested |= formats::fulfils_request(&lower);
        self.settings.read(line, &lower, self.line);
    }

    /// Takes a line that is no event as the cause of a failed request, or as one that was not understood.
    fn other_line(&mut self, line: &str, lower: &Lower) {
        let is_recent = |line: Option<u64>| line.is_some_and(|line| self.line - line <= ECHO_LINES);
        let concern =
            formats::concern(line, lower, is_recent(self.unread.last().and_then(|unread| unread.trouble)));
        let is_echo =
            is_recent(self.loss) && lower.has_any(&["stopped leading", "expired", "lost", "no longer"]);
        let is_traceback = formats::is_traceback(lower);
        let stamp =
            (self.open.is_some() || concern.is_some()).then(|| prefix::stamp(lower, lower.len())).flatten();
        let (number, quoted) = (self.line, self.is_quoting.then_some(line));
        let quote = || Quote::new(number, quoted, 0);
        let mut is_cause = false;
        if let Some(open) = &mut self.open {
            // A collector gives each line of a traceback a time, and can show the newest line first.
            let is_earlier = |stamp: Stamp| (0..SECOND).contains(&(open.stamp.local - stamp.local));
            if !stamp.is_none_or(|stamp| is_traceback && is_earlier(stamp)) {
                self.close();
            } else if open.kind == Kind::RequestFailed && open.reason.is_none() {
                (open.reason, open.waited) = (formats::reason(lower), formats::waited(lower));
                open.cause_line = open.reason.map(|_| quote());
                is_cause = open.reason.is_some();
            }
        }
        let reason = is_traceback.then(|| formats::reason(lower)).flatten();
        let unread = match concern {
            _ if is_cause => None,
            Some(Concern::Warning) => Some(self.unread_message(None, line, lower)),
            Some(Concern::Product(family)) => Some(self.unread_message(Some(family), line, lower)),
            // Without a level and a time, the line is prose, source code or a part of a traceback.
            Some(Concern::Trouble) if stamp.is_some() && reason.is_none() && !is_echo => {
                Some(self.unread_message(None, line, lower))
            }
            Some(Concern::Trouble) | None => None,
        };
        if let Some(reason) = reason {
            self.drop_traceback();
            self.traceback =
                Some(Traceback { reason, line: quote(), waited: formats::waited(lower), unread });
        } else if let Some(message) = unread {
            self.note_unread(message);
        }
    }

    fn drop_traceback(&mut self) {
        if let Some(message) = self.traceback.take().and_then(|traceback| traceback.unread) {
            self.note_unread(message);
        }
    }

    /// Takes a message without a time as a part of the event before it, such as its exception.
    fn without_time(&mut self, line: &str, lower: &str, message: &Message<'_>) {
        if message.kind == Kind::Paused {
            return self.note_unread(self.unread_message(None, line, lower));
        }
        if message.nuance.needs_context() {
            return;
        }
        let quote = self.quote(line, message.start);
        match &mut self.open {
            Some(open) if open.kind == message.kind => {
                if open.reason.is_none() && message.reason.is_some() {
                    open.cause_line = Some(quote);
                }
                (open.reason, open.duration) =
                    (open.reason.or(message.reason), open.duration.or(message.duration));
            }
            Some(open)
                if matches!(open.kind, Kind::GaveUp | Kind::Stopped)
                    && !message.kind.holds()
                    && message.nuance != Nuance::Release => {}
            _ => {
                self.has_lines_without_time = true;
                self.note_unread(self.unread_message(None, line, lower));
            }
        }
    }

    fn quote(&self, line: &str, message: usize) -> Quote {
        Quote::new(self.line, self.is_quoting.then_some(line), message)
    }

    fn unread_message(&self, family: Option<Family>, line: &str, lower: &str) -> UnreadMessage {
        // Other fields can fill the whole quote.
        let message = ["\"msg\":", "\"message\":", " msg="].iter().find_map(|key| lower.find(key));
        UnreadMessage::new(family, lower, self.quote(line, message.unwrap_or(0)))
    }

    fn note_unread(&mut self, message: UnreadMessage) {
        if let Some(unread) = self.unread.last_mut() {
            unread.add(message);
        }
    }

    fn event(&mut self, line: &str, lower: &str, message: Message<'_>, stamp: Stamp) {
        self.close();
        let Message { family, start, kind, reason, name, leader, subject, duration, closes, nuance } =
            message;
        let lacks_cause = (family, kind, reason) == (Family::Patroni, Kind::RequestFailed, None);
        let (reason, cause_line, waited) =
            match self.traceback.take_if(|_| lacks_cause && nuance != Nuance::Release) {
                Some(traceback) => (Some(traceback.reason), Some(traceback.line), traceback.waited),
                None if kind == Kind::RequestFailed => (reason, None, formats::waited(lower)),
                None => (reason, None, None),
            };
        self.drop_traceback();
        let is_requested = std::mem::take(&mut self.is_requested) && kind == Kind::Acquired;
        if matches!(kind, Kind::GaveUp | Kind::Stopped) {
            self.loss = Some(self.line);
        }
        let (source, process) = prefix::writer(line, lower, start);
        let mut writer =
            Writer { input: self.inputs.len() - 1, family, source: source.map(str::to_owned), process };
        // A program can mix lines of klog with lines of another logger, which have no process ID.
        if let Some(last) = &self.writer
            && (last.input, last.family, &last.source) == (writer.input, family, &writer.source)
        {
            writer.process = process.or(last.process);
        }
        if nuance == Nuance::OfLibrary && !self.entries.knows(&writer) {
            self.note_unread(self.unread_message(Some(family), line, lower));
        }
        if let Some(unread) = self.unread.last_mut()
            && matches!(
                kind,
                Kind::RequestFailed | Kind::Suspended | Kind::Paused | Kind::GaveUp | Kind::Stopped
            )
        {
            unread.note_trouble(self.line);
        }
        let writer = Rc::clone(self.writer.insert(Rc::new(writer)));
        self.open = Some(Entry {
            writer,
            line: self.quote(line, start),
            stamp,
            kind,
            reason,
            cause_line,
            name: name.map(str::to_owned),
            leader: leader.map(str::to_owned),
            subject,
            duration,
            waited,
            closes,
            continues: false,
            nuance: if is_requested { Nuance::Requested } else { nuance },
        });
    }

    fn close(&mut self) {
        if let Some(entry) = self.open.take() {
            self.entries.add(entry);
        }
    }
}

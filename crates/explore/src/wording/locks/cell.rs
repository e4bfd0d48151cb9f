//! The words of a cell.

use document::Document;
use document::text::{capitalised, rounded_length};
use kernel::Span;
use scenario::link::Link;
use scenario::{Availability, Data};
use serde_json::{Value, json};

use crate::kit::mark::Mark;
use crate::kit::violation::Harm;
use crate::questions::locks::Cell;
use crate::wording::claims;
use crate::wording::faults::{clause, size};
use crate::wording::marks::{CellText, unknown};

impl Cell {
    /// Returns what happens to the lock and the data, in at most two words. Tables show the [mark](Cell::mark) instead.
    pub const fn data_text(&self) -> &'static str {
        if self.lacks_token && !matches!(self.data, Data::Damaged) {
            return "no writes";
        }
        match (self.harm(), self.data) {
            (Harm::Effects, _) => "damaged",
            (Harm::None, Data::Intact) if self.is_at_risk => "at risk",
            (Harm::None, Data::Intact) => "intact",
            (Harm::None, Data::NotModelled) => "no overlap",
            (Harm::None, _) => "unknown",
            _ => "unsafe",
        }
    }

    /// Returns how long nobody works, in a few words.
    pub fn idle_text(&self) -> String {
        self.idle_words().0
    }

    /// Returns the same for a line that has the heading "idle".
    pub fn short_idle_text(&self) -> String {
        self.idle_words().1
    }

    fn idle_words(&self) -> (String, String) {
        let (long, short) = if self.availability == Availability::NoProgress {
            ("job not done", "not done")
        } else if self.is_endless {
            ("stays idle", "no end")
        } else if self.waits_for_server {
            ("waits for the server", "until back")
        } else if self.idle == Span::ZERO {
            ("never idle", "never")
        } else if self.idle < Span::from_secs(1) {
            ("idle < 1 s", "< 1 s")
        } else {
            let time = rounded_length(self.idle);
            return (format!("idle {time}"), time);
        };
        (long.to_owned(), short.to_owned())
    }

    /// Returns the result in sentences.
    pub fn text(&self) -> String {
        if self.mark() == Mark::NotDone {
            return self.result_sentence();
        }
        format!("{} {}.", self.result_sentence(), self.idle_sentence())
    }

    /// Returns the cell in the words that all tables share.
    pub fn cell_text(&self) -> CellText {
        CellText::new(self.mark(), self.text(), Some(self.covered()))
    }

    /// If the lock breaks by another fault than the one that every row has in this column, returns that fault as a
    /// clause: "the holder is cut off from all other hosts for 15 s".
    pub fn other_fault(&self) -> Option<String> {
        let (fault, role) = self.shown_fault();
        self.has_other_fault().then(|| clause(fault, role) + &size(fault))
    }

    /// Returns the fault of [`Cell::run`] as a clause. It has its size if that is not the column's.
    fn fault_text(&self) -> String {
        let (fault, role) = self.shown_fault();
        clause(fault, role) + &if self.has_usual_size() { String::new() } else { size(fault) }
    }

    fn result_sentence(&self) -> String {
        let (mark, form) = (self.mark(), self.fault_text());
        let when =
            if self.needs_no_fault { ", even without a fault".to_owned() } else { format!(" if {form}") };
        let text = match (mark, self.harm()) {
            (Mark::Unknown, _) => return unknown(Some(self.covered()), self.left_out.as_deref()),
            (_, Harm::Effects) => format!("damage{when}"),
            (_, Harm::StaleWrite) => {
                format!("damage: a stale write changes the data{when}; no effect is applied twice")
            }
            (_, Harm::Unjudged) => {
                format!("damage: two workers work at once{when}, and no store can notice it")
            }
            (_, Harm::LostGrant) => format!("no damage, but the service loses a grant if {form}"),
            (_, Harm::NoLock) => "no damage, but nothing keeps the second worker out".to_owned(),
            (Mark::GrantedTwice, _) => format!("{} if {form}, and the store checks nothing", mark.text()),
            _ if self.lacks_token => "no damage, but the fence rejects every write".to_owned(),
            _ if !self.gets_work_done() => format!("{}, even without a fault", mark.text()),
            (Mark::NoneFound, _) if self.data == Data::NotModelled => {
                format!("none found: no two workers work at once if {form}")
            }
            (Mark::NoneFound, _) => format!("none found: no damage if {form}"),
            _ => format!("{} if {form}", mark.text()),
        };
        format!("{}.", capitalised(&text))
    }

    fn idle_sentence(&self) -> String {
        let idle = rounded_length(self.idle);
        if self.availability == Availability::NoProgress {
            "The job is not done".to_owned()
        } else if self.is_endless {
            "Nobody works until the end of the run".to_owned()
        } else if self.waits_for_server {
            format!("The workers wait for the only server, so nobody works for up to {idle}")
        } else if self.idle == Span::ZERO {
            "The work is not interrupted".to_owned()
        } else if self.shown_idle() > self.idle {
            format!("With the column's own fault, nobody works for up to {idle}")
        } else if self.idle_run.is_none() {
            format!("Nobody works for up to {idle}")
        } else {
            format!(
                "Nobody works for up to {idle} (in this run, up to {})",
                rounded_length(self.shown_idle())
            )
        }
    }

    /// Returns the part of the page's address that opens [`Cell::run`], from `#` on.
    pub fn link(&self) -> String {
        link(&self.run)
    }

    pub(super) fn json(&self) -> Value {
        json!({
            "mark": self.mark().name(),
            "data": self.data.name(),
            "unsafe": self.is_unsafe(),
            "availability": self.availability.name(),
            "text": self.text(),
            "link": self.link(),
            "at_risk": self.is_at_risk,
            "idle_us": self.bounds_idle().then(|| self.idle.as_micros()),
            "idle_link": self.idle_run.as_ref().map(link),
            "waits_for_server": self.waits_for_server,
            "other_fault": self.other_fault(),
            "coverage": self.covered().json(),
            "claims": claims::json(&self.claims()),
        })
    }
}

pub(crate) fn link(document: &Document) -> String {
    format!("#{}", Link::to_whole(document).fragment())
}

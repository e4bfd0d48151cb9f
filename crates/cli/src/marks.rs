//! The marks of cells, as `fix` and `compare` print them.

use explore::Mark;
use scenario::Tone;

use crate::wrap::USUAL_COLUMNS;

const GAP: &str = "   ";

pub(crate) const fn tone(mark: Mark) -> Tone {
    match mark {
        Mark::NoneFound => Tone::Good,
        Mark::Damage => Tone::Bad,
        Mark::LostLock | Mark::StuckLock | Mark::NotDone | Mark::GrantedTwice | Mark::Unknown => Tone::Fault,
    }
}

/// Returns the entries of a legend in lines. No entry is broken.
pub(crate) fn legend(entries: &[String]) -> String {
    let mut lines: Vec<String> = Vec::new();
    for entry in entries {
        match lines.last_mut() {
            Some(line) if line.chars().count() + GAP.len() + entry.chars().count() <= USUAL_COLUMNS => {
                line.extend([GAP, entry]);
            }
            Some(_) | None => lines.push(entry.clone()),
        }
    }
    lines.into_iter().map(|line| line + "\n").collect()
}

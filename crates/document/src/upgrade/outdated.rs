//! Keeps saved changes working when the scenario that they apply to has grown.

use crate::document::Document;
use format::base::{LockKey, Path, ScenarioKey};

/// Settings that built-in scenarios received after their first release.
const LATER_SETTINGS: [LockKey; 1] = [LockKey::SERVER_IDLE_TIMEOUT];

impl Document {
    /// Removes the lesson steps and expectations of a valid `original` that edits have made invalid.
    ///
    /// A link or a command can be older than these parts of a built-in scenario. For example, it
    /// ends the simulation before a lesson step that did not exist yet.
    pub fn remove_outdated(&mut self, original: &Self) {
        if self == original {
            return;
        }
        while let Some(path) = self.outdated_part(original) {
            if self.remove(&path).is_err() {
                return;
            }
        }
    }

    fn outdated_part(&self, original: &Self) -> Option<Path> {
        let problems = self.scenario().err()?;
        original.scenario().ok()?;
        problems.0.iter().find_map(|problem| {
            let path = Path::parse(&problem.path);
            if LATER_SETTINGS.iter().any(|key| path.is(*key)) {
                return (original.at(&path)? == self.at(&path)?).then_some(path);
            }
            let list =
                [ScenarioKey::STEP, ScenarioKey::EXPECT].into_iter().find(|key| path.is_within(*key))?;
            let item = Path::scenario(list).join(path.key_parts().nth(1)?);
            original.at(&Path::scenario(list))?.as_array()?.contains(self.at(&item)?).then_some(item)
        })
    }
}

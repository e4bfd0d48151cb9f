//! Catalog of the built-in stories, for the gallery. Needs no simulation.

use document::{Document, LockKey, Path};

/// A built-in story.
#[derive(Clone)]
pub(crate) struct StoryInfo {
    pub(crate) name: &'static str,
    pub(crate) title: String,
    /// First sentence of the story's description.
    pub(crate) about: String,
    /// Further words by which the gallery's search finds it.
    pub(crate) keywords: String,
    /// Heading in the gallery.
    pub(crate) subject: String,
    /// Kinds of the lock service and of the stores.
    pub(crate) kinds: String,
    /// True if the story has a lesson with questions.
    pub(crate) has_lesson: bool,
}

thread_local! {
    static CATALOG: Vec<StoryInfo> = scenario::stories().iter().map(story_info).collect();
}

/// Calls `read` with all stories, in display order. Parses their documents once.
pub(crate) fn books<T>(read: impl FnOnce(&[StoryInfo]) -> T) -> T {
    CATALOG.with(|books| read(books))
}

/// Describes a story. An invalid document would leave only the name; tests of the stories rule that
/// out.
fn story_info(story: &scenario::BuiltInScenario) -> StoryInfo {
    let document = Document::parse(story.text).ok();
    let text = |key: &str| document.as_ref().and_then(|document| document.get(key));
    let items = |key: &str| {
        let list = document.as_ref().and_then(|document| document.at(key)?.as_array());
        list.unwrap_or_default().iter()
    };
    let about = text("about").unwrap_or_default();
    let lock = text(&Path::lock(LockKey::KIND)).unwrap_or_default();
    let mut kinds = vec![lock.as_str()];
    for kind in items("store").filter_map(|store| store.get("kind")?.as_str()) {
        if !kinds.contains(&kind) {
            kinds.push(kind);
        }
    }
    StoryInfo {
        name: story.name,
        title: text("title").unwrap_or_else(|| story.name.to_string()),
        about: first_sentence(&about).to_string(),
        keywords: text("keywords").unwrap_or_default(),
        subject: text("subject").unwrap_or_else(|| "Others".to_string()),
        kinds: kinds.join(" · ").replace('-', " "),
        has_lesson: items("step").any(|step| step.get("ask").is_some()),
    }
}

pub(crate) fn first_sentence(text: &str) -> &str {
    text.find(". ").map_or(text, |end| &text[..=end])
}

#[cfg(test)]
mod tests {
    use super::*;

    #[wasm_bindgen_test::wasm_bindgen_test(unsupported = test)]
    fn a_sentence_ends_with_its_full_stop_and_not_within_a_figure() {
        for (text, first) in [
            ("One. Two.", "One."),
            ("At 19.05 s it ends. Then not.", "At 19.05 s it ends."),
            ("Only one.", "Only one."),
            ("", ""),
        ] {
            assert_eq!(first_sentence(text), first);
        }
    }

    #[wasm_bindgen_test::wasm_bindgen_test(unsupported = test)]
    fn every_story_says_what_it_is_and_where_it_is_filed() {
        books(|books| {
            assert_eq!(books.len(), scenario::stories().len());
            for story_info in books {
                assert!(
                    story_info.about.ends_with('.') && story_info.about.len() > 20,
                    "{}: {:?}",
                    story_info.name,
                    story_info.about
                );
                assert_ne!(story_info.subject, "Others", "{}", story_info.name);
                assert!(
                    !story_info.kinds.is_empty() && story_info.title != story_info.name,
                    "{}",
                    story_info.name
                );
            }
            let billing = books.iter().find(|story_info| story_info.name == "billing").unwrap();
            assert_eq!(billing.kinds, "etcd · fenced row");
            assert!(billing.has_lesson);
        });
    }
}

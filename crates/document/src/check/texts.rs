//! Checks the length of texts.

use super::Checker;
use format::base::limits::{EFFECT_CHARS_MAX, TEXT_CHARS_MAX, TITLE_CHARS_MAX, VARIANT_CHARS_MAX};
use format::base::{Location, hint};

/// Settings of products that can have a spelling.
const SPELLED: [&str; 6] =
    ["LeaseDuration", "RenewDeadline", "RetryPeriod", "ttl", "loop_wait", "retry_timeout"];

impl Checker<'_> {
    pub(super) fn texts(&mut self) {
        let (raw, root) = (self.raw, Location::root());
        self.text(root.key("about"), &raw.about, TEXT_CHARS_MAX);
        self.text(root.key("takeaway"), &raw.takeaway, TEXT_CHARS_MAX);
        self.text(root.key("subject"), &raw.subject, TITLE_CHARS_MAX);
        self.text(root.key("keywords"), &raw.keywords, TEXT_CHARS_MAX);
        self.text(root.key("source"), &raw.source, TITLE_CHARS_MAX);
        if let Some(recording) = &raw.recording {
            self.text(root.key("recording").key("on"), &recording.on, TITLE_CHARS_MAX);
            let reasons = recording.inconclusive.concat();
            self.text(root.key("recording").key("inconclusive"), &reasons, TEXT_CHARS_MAX);
        }
        for (index, assumed) in raw.assumed.iter().enumerate() {
            let location = root.key("assumed").item(index, None);
            self.text(location.key("why"), &assumed.why, TEXT_CHARS_MAX);
            for (key, text) in [
                ("key", Some(&assumed.key)),
                ("value", Some(&assumed.value)),
                ("from", assumed.from.as_ref()),
                ("to", assumed.to.as_ref()),
                ("logged", assumed.logged.as_ref()),
                ("advice", assumed.advice.as_ref()),
                ("missing", assumed.missing.as_ref()),
            ] {
                self.text(location.key(key), text.map_or("", String::as_str), TITLE_CHARS_MAX);
            }
        }
        for (name, template) in raw.spelling.iter() {
            self.spelling(root.key("spelling").key(name), name, template);
        }
        for (index, store) in raw.store.iter().enumerate() {
            let Some(words) = &store.effect else { continue };
            let location = root.key("store").item(index, Some(&store.name)).key("effect");
            self.text(location.key("noun"), &words.noun, EFFECT_CHARS_MAX);
            self.text(location.key("verb"), &words.verb, EFFECT_CHARS_MAX);
            self.text(location.key("item"), words.item.as_deref().unwrap_or_default(), EFFECT_CHARS_MAX);
        }
        for (name, variant) in raw.variant.iter() {
            let location = root.key("variant").key(name);
            self.text(location.clone(), name, VARIANT_CHARS_MAX);
            self.text(location.key("about"), &variant.about, TEXT_CHARS_MAX);
        }
        for (index, step) in raw.step.iter().enumerate() {
            let location = root.key("step").item(index, None);
            self.text(location.key("text"), &step.text, TEXT_CHARS_MAX);
            if let Some(task) = &step.task {
                let location = location.key("task");
                self.text(location.key("goal"), &task.goal, TEXT_CHARS_MAX);
                self.text(location.key("explanation"), &task.explanation, TEXT_CHARS_MAX);
            }
            let Some(ask) = &step.ask else { continue };
            let location = location.key("ask");
            self.text(location.key("question"), &ask.question, TEXT_CHARS_MAX);
            self.text(location.key("explanation"), &ask.explanation, TEXT_CHARS_MAX);
            for (index, option) in ask.options.iter().enumerate() {
                self.text(location.key("options").item(index, None), option, TEXT_CHARS_MAX);
            }
        }
    }

    fn spelling(&mut self, location: Location, name: &str, template: &str) {
        let placeholders: usize =
            ["{go}", "{s}", "{ms}"].map(|it| template.split(it).count() - 1).iter().sum();
        if !SPELLED.contains(&name) {
            self.report_with_hint(location, "unknown setting", hint(name, SPELLED));
        } else if placeholders != 1 || template.contains(char::is_control) {
            self.report(location, "expected one line with one of `{go}`, `{s}` and `{ms}`");
        } else {
            self.text(location, template, TITLE_CHARS_MAX);
        }
    }

    fn text(&mut self, location: Location, text: &str, most: usize) {
        let count = text.chars().count();
        if count > most {
            self.report(location, format!("{count} characters are too many: the maximum is {most}"));
        }
    }
}

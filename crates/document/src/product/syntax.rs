//! Settings in the unit and the syntax that a product takes.

use kernel::Span;

use super::{NamedRemedy, Product, Setting, SettingValue};
use crate::model::Client;
use format::base::text::length;
use format::base::{Path, WorkerKey};

/// A place in which settings are written, such as a file or the command line.
#[derive(Debug, PartialEq, Eq)]
pub(super) struct Form {
    /// Name in reports.
    pub(super) format: &'static str,
    pub(super) place: &'static str,
    /// Text before the first setting.
    pub(super) head: &'static str,
    pub(super) separator: &'static str,
}

impl Form {
    pub(super) const EMPTY: Self = Self { format: "", place: "", head: "", separator: "\n" };
    /// For a client whose syntax is not known.
    const PLAIN: Self = Self { format: "settings", place: "In your client", head: "", separator: ", " };
    /// For the spelling of imported settings.
    const IMPORTED: Self = Self { format: "imported", place: "As in your settings", ..Self::EMPTY };
    const MISSING: Self =
        Self { format: "missing", place: "Also needed, but not in your settings", ..Self::PLAIN };
    const IMPORTED_FLAGS: Self = Self { format: "flags", place: "As flags", head: "", separator: " " };
}

/// Text to copy into a configuration.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Snippet {
    /// Name of the syntax, such as "flags", "go" or "patroni.yml". "settings" is plain words, and "set" is options
    /// of `fencepost`.
    pub format: &'static str,
    pub text: String,
    /// Heading that says where the text belongs: "In zoo.cfg".
    pub place: &'static str,
}

/// One setting as its product takes it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SettingText {
    pub name: &'static str,
    pub text: String,
    form: &'static Form,
}

impl SettingText {
    /// Returns a value whose syntax is not known.
    pub(crate) fn plain(name: &'static str, value: &str) -> Self {
        Self { name, text: format!("{name} {value}"), form: &Form::PLAIN }
    }
}

impl Snippet {
    /// Joins the texts that belong in the same place. Of several texts for one setting, the last one counts.
    pub fn join(texts: &[SettingText]) -> Vec<Self> {
        let mut snippets: Vec<Self> = Vec::new();
        for (nth, SettingText { name, text, form }) in texts.iter().enumerate() {
            if texts[nth + 1..].iter().any(|later| (later.name, later.form) == (name, form)) {
                continue;
            }
            let Form { format, place, head, separator } = **form;
            match snippets.iter_mut().find(|snippet| snippet.format == format) {
                Some(snippet) => snippet.text.extend([separator, text]),
                None => snippets.push(Self { format, place, text: format!("{head}{text}") }),
            }
        }
        snippets
    }
}

impl Client<'_> {
    /// Returns the template in which the document's author writes a setting.
    pub(super) fn spelling(&self, setting: &Setting) -> Option<&str> {
        self.scenario
            .spelling
            .iter()
            .find(|(name, _)| *name == setting.name)
            .map(|(_, template)| template.as_str())
    }

    /// Returns a value in each place where it can be written, the usual one first.
    pub(crate) fn texts(&self, SettingValue { setting, value }: SettingValue) -> Vec<SettingText> {
        let text = |form, text| SettingText { name: setting.name, text, form };
        let own = self.spelling(setting).map(|template| {
            (if template.starts_with("--") { &Form::IMPORTED_FLAGS } else { &Form::IMPORTED }, template)
        });
        let mut templates: Vec<(&'static Form, &str)> = own.into_iter().collect();
        // If an import only assumed the preset, the real program can have any syntax of the service's usual client.
        let is_assumed =
            self.scenario.assumed.iter().any(|assumed| Path::parse(&assumed.key).is(WorkerKey::CLIENT));
        let usual = Product::of_lock(&self.lock)
            .setting
            .iter()
            .filter(|usual| is_assumed && usual.name == setting.name);
        for &(form, template) in setting.write.iter().chain(usual.flat_map(|usual| usual.write)) {
            if templates.iter().all(|(known, _)| known.format != form.format) {
                templates.push((form, template));
            }
        }
        let texts: Vec<SettingText> =
            templates.into_iter().map(|(form, template)| text(form, filled(template, value))).collect();
        if texts.is_empty() { vec![SettingText::plain(setting.name, &length(value))] } else { texts }
    }

    /// Returns values in each syntax of the product, the usual one first.
    pub fn snippets(&self, values: &[SettingValue]) -> Vec<Snippet> {
        let all: Vec<Vec<SettingText>> = values.iter().map(|value| self.texts(*value)).collect();
        let spelled = values.iter().position(|known| self.spelling(known.setting).is_some());
        let own = spelled.map(|nth| all[nth][0].form.format);
        // The document's own spelling comes first, and names the settings that it lacks.
        let mut texts: Vec<SettingText> =
            all.iter().flatten().filter(|text| Some(text.form.format) == own).cloned().collect();
        for known in values.iter().filter(|_| own.is_some()) {
            if texts.iter().all(|text| text.name != known.setting.name) {
                texts.push(SettingText {
                    form: &Form::MISSING,
                    ..SettingText::plain(known.setting.name, &known.text())
                });
            }
        }
        texts.extend(all.into_iter().flatten().filter(|text| Some(text.form.format) != own));
        Snippet::join(&texts)
    }
}

impl NamedRemedy {
    /// Returns what the user writes for a remedy with this duration, if the product has a text for it.
    pub(crate) fn text(&self, duration: Span) -> Option<SettingText> {
        let (form, template) = self.write.first()?;
        Some(SettingText { name: self.name, text: filled(template, duration), form })
    }
}

/// Placeholders for whole numbers, with the microseconds in their unit.
const WHOLE: [(&str, u64); 3] = [("{min}", 60_000_000), ("{s}", 1_000_000), ("{ms}", 1_000)];

/// Returns the shortest duration that a template can express.
pub(super) fn unit_of(template: &str) -> Span {
    Span::from_micros(WHOLE.iter().find(|(name, _)| template.contains(name)).map_or(1, |(_, micros)| *micros))
}

/// Replaces the placeholder of a template with a duration.
fn filled(template: &str, value: Span) -> String {
    let micros = value.as_micros();
    let (count, unit, constant) = match micros {
        _ if micros.is_multiple_of(1_000_000) => (micros / 1_000_000, "s", "Second"),
        _ if micros.is_multiple_of(1_000) => (micros / 1_000, "ms", "Millisecond"),
        _ => (micros, "us", "Microsecond"),
    };
    let decimal = format!("{}.{:06}", micros / 1_000_000, micros % 1_000_000);
    let text = template
        .replace("{go}", &format!("{count}{unit}"))
        .replace("{go_code}", &format!("{count} * time.{constant}"))
        .replace("{decimal}", decimal.trim_end_matches('0').trim_end_matches('.'));
    WHOLE.iter().fold(text, |text, (name, unit)| text.replace(name, &micros.div_ceil(*unit).to_string()))
}

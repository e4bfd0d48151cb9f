//! The author's choices for a figure.

use document::hint;

/// Options of a figure, as texts. They have the same names as attributes, in code blocks and on the command line.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Options {
    /// `PATH=FROM..TO`, `PATH=ONE,OTHER`, `fence` or `none`. Default: `none`.
    pub control: Option<String>,
    /// Value at which the control starts. Default: that of the scenario.
    pub value: Option<String>,
    /// Name of the control.
    pub label: Option<String>,
    /// Text below the figure.
    pub caption: Option<String>,
    /// Names of the processes that have a lane, with commas between them. `servers` names all of the lock service.
    pub lanes: Option<String>,
    /// Time range, such as `4s..20s`.
    pub view: Option<String>,
    /// Address of a Fencepost page or of a `frame.html`, which *Explore* opens.
    pub app: Option<String>,
    /// Names of the workers whose program is listed, with commas between them. `workers` names all.
    pub listing: Option<String>,
    /// Number of the verdict that the sentence reports, such as `longest_takeover`.
    pub number: Option<String>,
    /// `true` or an empty text adds the servers' logs below the timeline. Default: `false`.
    pub logs: Option<String>,
}

impl Options {
    /// Default of `control`.
    pub const CONTROL: &str = "none";

    /// Names of all options.
    pub const NAMES: &[&str] =
        &["control", "value", "label", "caption", "lanes", "view", "app", "listing", "number", "logs"];

    /// Sets an option by its name.
    ///
    /// # Errors
    /// If there is no such option.
    pub fn set(&mut self, name: &str, value: &str) -> Result<(), String> {
        let Self { control, value: start, label, caption, lanes, view, app, listing, number, logs } = self;
        let names = Self::NAMES.iter().copied();
        let mut options =
            names.clone().zip([control, start, label, caption, lanes, view, app, listing, number, logs]);
        let unknown = || with_hint(format!("unknown option `{name}`"), hint(name, names));
        *options.find(|(known, _)| *known == name).ok_or_else(unknown)?.1 = Some(value.to_owned());
        Ok(())
    }

    /// Returns true if the figure has the servers' logs.
    pub(crate) fn has_logs(&self) -> Result<bool, String> {
        match self.logs.as_deref() {
            Some("" | "true") => Ok(true),
            Some("false") | None => Ok(false),
            Some(other) => Err(format!("expected true or false, found `{other}`")),
        }
    }
}

pub(crate) fn with_hint(message: String, hint: Option<String>) -> String {
    hint.map_or_else(|| message.clone(), |hint| format!("{message}; {hint}"))
}

/// Splits a list of names at commas and spaces.
pub(crate) fn names(list: &str) -> impl Iterator<Item = &str> {
    list.split([',', ' ']).filter(|name| !name.is_empty())
}

//! The author's choices for a figure.

use document::hint;

/// Options of a figure, as texts. They have the same names as attributes, in code blocks and on the command line.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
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
}

impl Options {
    /// Names of all options.
    pub const NAMES: [&str; 7] = ["control", "value", "label", "caption", "lanes", "view", "app"];

    /// Sets an option by its name.
    ///
    /// # Errors
    /// If there is no such option.
    pub fn set(&mut self, name: &str, value: &str) -> Result<(), String> {
        let Self { control, value: start, label, caption, lanes, view, app } = self;
        let mut options = Self::NAMES.into_iter().zip([control, start, label, caption, lanes, view, app]);
        let unknown = || with_hint(format!("unknown option `{name}`"), hint(name, Self::NAMES));
        *options.find(|(known, _)| *known == name).ok_or_else(unknown)?.1 = Some(value.to_owned());
        Ok(())
    }
}

pub(crate) fn with_hint(message: String, hint: Option<String>) -> String {
    hint.map_or_else(|| message.clone(), |hint| format!("{message}; {hint}"))
}

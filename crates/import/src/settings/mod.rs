//! Finds lock settings in flags, variables, YAML, JSON and Go. Every other value is dropped.

mod keys;
mod signs;

use document::product::Preset;

use self::keys::{Key, keys, plain_value};
use crate::formats::{Family, Lower, after, announced_settings, has_any, retry_timeout, word};
use crate::time::{self, Millis};

/// Values, anchors and levels of nesting that are kept at once.
const VALUES_MAX: usize = 256;
/// Lines at the start of an input in which other products are looked for.
const PRESET_LINES: u64 = 2_000;

/// Keys of Patroni that switch on a mode which the model lacks, each with the sentence that says so.
const MODES: [(&str, &str); 2] = [
    (
        "failsafe_mode",
        "failsafe_mode is on, but the scenario does not have it: the real leader outlasts an outage of the lock service while it reaches all members.",
    ),
    ("pause", "pause is on, but the scenario does not have it: the real cluster does not fail over."),
];

/// A duration that a product lets its users set.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Setting {
    LeaseDuration,
    RenewDeadline,
    RetryPeriod,
    Ttl,
    LoopWait,
    RetryTimeout,
}

impl Setting {
    pub(crate) const fn name(self) -> &'static str {
        match self {
            Self::LeaseDuration => "LeaseDuration",
            Self::RenewDeadline => "RenewDeadline",
            Self::RetryPeriod => "RetryPeriod",
            Self::Ttl => "ttl",
            Self::LoopWait => "loop_wait",
            Self::RetryTimeout => "retry_timeout",
        }
    }

    fn is_of_patroni(self) -> bool {
        matches!(self, Self::Ttl | Self::LoopWait | Self::RetryTimeout)
    }
}

/// A key with its value.
struct Pair {
    key: Key,
    /// Keys above it, in lower case, each followed by a slash.
    parents: String,
    /// `None` if it is invalid.
    value: Option<Millis>,
    spelling: String,
    line: u64,
}

/// Line that gives a setting.
#[derive(Clone, Copy)]
pub(crate) struct Origin {
    pub(crate) input: usize,
    pub(crate) line: u64,
}

/// The value of a setting.
struct Stated {
    value: Millis,
    spelling: String,
    origin: Origin,
}

#[derive(Default)]
pub(crate) struct Settings {
    /// Index of the current input.
    pub(crate) input: usize,
    values: [Option<Stated>; 6],
    /// Descriptions of values that are not durations.
    pub(crate) unreadable: Vec<String>,
    /// Settings that have several values.
    pub(crate) conflicts: Vec<Setting>,
    /// Program that a line names.
    pub(crate) program: Option<Preset>,
    /// Kind of the lock service of Patroni, and true if only a port suggests it.
    pub(crate) service: Option<(&'static str, bool)>,
    /// Patroni's `retry_timeout`, as the timeout of a request to Consul shows it.
    pub(crate) retry_timeout: Option<Millis>,
    /// True if a flag or a key switches leader election off.
    pub(crate) is_off: bool,
    /// Sentences about the [`MODES`] that are on.
    pub(crate) modes: Vec<&'static str>,
    /// LeaseDuration, RenewDeadline and RetryPeriod, as the program has logged them at its start.
    pub(crate) announced: Option<([Millis; 3], Origin)>,
    /// True for ZooKeeper's client since 3.9.3, which ends a silent session by itself; `None` if no line tells.
    pub(crate) ends_sessions: Option<bool>,
    /// Library of which the current input has a configuration, even one without durations.
    pub(crate) configured: Option<Family>,
    /// Preset of another product that the current input names.
    pub(crate) preset: Option<&'static str>,
    block: Block,
}

/// State within an input, or within a block of Markdown.
#[derive(Default)]
struct Block {
    pairs: Vec<Pair>,
    /// Open mappings, each with its indentation.
    parents: Vec<(usize, String)>,
    anchors: Vec<(String, String)>,
    /// Argument whose value is in the next line.
    open: Option<Key>,
    /// True after the key `postgresql`.
    has_database: bool,
    /// True after the key `scope` or `restapi`.
    has_member: bool,
}

impl Settings {
    pub(crate) fn get(&self, setting: Setting) -> Option<(Millis, Origin)> {
        self.values[setting as usize].as_ref().map(|stated| (stated.value, stated.origin))
    }

    /// Returns the template of the line that gave a setting.
    pub(crate) fn spelling(&self, setting: Setting) -> Option<&str> {
        let Stated { spelling, .. } = self.values[setting as usize].as_ref()?;
        // A Lease shows the setting, but is not the place to change it.
        let is_of_lease =
            spelling.contains("leaseDurationSeconds") && self.get(Setting::RenewDeadline).is_none();
        Some(&**spelling).filter(|spelling| !is_of_lease && !spelling.contains(" Duration"))
    }

    /// Looks for the names of programs, services and versions in any line in lower case.
    pub(crate) fn note_signs(&mut self, lower: &Lower, number: u64) {
        if self.program.is_none() && lower.has_any(&["kube", "leader", "controllermanager"]) {
            self.program = signs::find(signs::PROGRAMS, lower);
        }
        let may_name_service = [
            "patroni",
            "consul",
            "etcd",
            "kazoo",
            "zookeeper c",
            "port=",
            "concurrent",
            "objectcache",
            "k8sc",
            "url: /v",
        ];
        if self.service.is_none_or(|(_, is_guess)| is_guess) && lower.has_any(&may_name_service) {
            self.service = signs::find(signs::SERVICES, lower).or(self.service);
        }
        if self.retry_timeout.is_none() && lower.has_any(&["read timeout="]) {
            self.retry_timeout = retry_timeout(lower);
        }
        if lower.has_any(&["except it is a sessionexpiredexception"]) {
            self.ends_sessions = Some(lower.has_any(&["or sessiontimeoutexception"]));
        }
        if lower.has_any(&["info: pause: "]) && !self.modes.contains(&MODES[1].1) {
            self.modes.push(MODES[1].1);
        }
        if self.preset.is_none() && number <= PRESET_LINES {
            self.preset = signs::preset(lower);
        }
    }

    /// Reads a line that is no event.
    pub(crate) fn read(&mut self, line: &str, lower: &Lower, number: u64) {
        let text = lower.trim_start();
        // A prompt of a shell is no comment.
        if text.is_empty()
            || text.starts_with("//")
            || (text.starts_with('#') && !text.starts_with("# kube-"))
        {
            return;
        }
        let indent = lower.len() - text.len();
        let text = text.split(" #").next().unwrap_or_default().trim_end();
        let has_switch = lower.has_any(&["failsafe_mode", "pause", "elect"]);
        let has_key = lower.has_any(&["lease", "renew", "retry", "ttl", "loop"]);
        let lower = &lower[..indent + text.len()];
        if let Some(values) = has_switch.then(|| announced_settings(lower)).flatten() {
            self.announced.get_or_insert((values, Origin { input: self.input, line: number }));
            self.configured = Some(Family::ClientGo);
        }
        if has_switch {
            self.note_switches(lower);
        }
        self.block.parents.retain(|(other, _)| *other < indent);
        if text.contains('&')
            && self.block.anchors.len() < VALUES_MAX
            && let Some(rest) = after(text, ": &")
        {
            let name = plain_value(rest);
            let value = after(rest, " ").map_or("", plain_value);
            self.block.anchors.push((format!("{name:.80}"), format!("{value:.80}")));
        }
        if let Some(key) = self.block.open.take() {
            self.add(key, "", text, number);
        }
        for key in if has_key { keys(line, lower) } else { Vec::new() } {
            let (head, rest) = (&lower[..key.start], &lower[key.end..]);
            let is_bare_flag = key.is_argument && rest.trim_matches([' ', '"', '\'', ',', '\\']).is_empty();
            // OpenShift writes each flag as a list with its value.
            let opens_list = rest == ":" && text.starts_with("leader-elect-");
            if is_bare_flag || opens_list {
                self.block.open = Some(Key { is_argument: true, ..key });
            } else {
                self.add(key, head, rest, number);
            }
        }
        self.note_section(text, indent);
    }

    fn note_switches(&mut self, lower: &str) {
        for (key, sentence) in MODES.into_iter().filter(|(key, _)| lower.contains(key)) {
            let is_on = lower.match_indices(key).any(|(start, _)| {
                let rest = lower[start + key.len()..].trim_start_matches(['"', '\'']);
                !lower[..start].ends_with(|c: char| c.is_alphanumeric() || c == '_')
                    && rest.starts_with(':')
                    && ["true", "on", "yes"].contains(&plain_value(rest))
            });
            if is_on && !self.modes.contains(&sentence) {
                self.modes.push(sentence);
            }
        }
        for key in ["--leader-elect", "leaderelect:"].into_iter().filter(|key| lower.contains(key)) {
            self.configured = Some(Family::ClientGo);
            self.is_off |= lower.split(key).skip(1).any(|rest| plain_value(rest) == "false");
        }
    }

    /// Notes the key at the start of a line without its indentation.
    fn note_section(&mut self, text: &str, indent: usize) {
        let key =
            word(text.trim_start_matches(['"', '-', ' ']), |c| c.is_ascii_alphanumeric() || "-_".contains(c));
        let Some(value) = after(text, key).and_then(|rest| rest.trim_start_matches('"').strip_prefix(':'))
        else {
            return;
        };
        let block = &mut self.block;
        block.has_database |= key == "postgresql";
        block.has_member |= matches!(key, "scope" | "restapi");
        if !value.is_empty() && !value.trim_start().starts_with(['{', '&']) {
            return;
        }
        if key == "leaderelection" {
            self.configured = Some(Family::ClientGo);
        }
        let service = Preset::Patroni.services().iter().find(|kind| **kind == key.trim_end_matches('3'));
        // The section at the top level is the one that Patroni reads.
        if let Some(kind) = service.filter(|_| block.parents.is_empty() || self.service.is_none()) {
            self.service = Some((kind, false));
        }
        if block.parents.len() < VALUES_MAX {
            block.parents.push((indent, format!("{key:.80}/")));
        }
    }

    /// Adds a key, with the text before and after it.
    fn add(&mut self, key: Key, head: &str, rest: &str, line: u64) {
        let Some((value, spelling)) = key.value(rest, &self.block.anchors) else { return };
        let mut parents: Vec<String> = self.block.parents.iter().map(|(_, key)| key.clone()).collect();
        for (at, brace) in head.match_indices(['{', '}']).take(VALUES_MAX) {
            if brace == "}" {
                parents.pop();
            } else {
                let before = head[..at].trim_end_matches([' ', ':', '"', '\'', '\\']);
                let key = before.rsplit(|c: char| !c.is_ascii_alphanumeric()).next().unwrap_or_default();
                parents.push(format!("{key:.80}/"));
            }
        }
        if self.block.pairs.len() == VALUES_MAX {
            self.use_pairs();
        }
        self.block.pairs.push(Pair { key, parents: parents.concat(), value, spelling, line });
    }

    /// Ends an input, or a block of Markdown.
    pub(crate) fn end_block(&mut self) {
        if self.block.has_database && self.block.has_member {
            self.configured = Some(Family::Patroni);
        }
        self.use_pairs();
        self.block = Block::default();
    }

    fn use_pairs(&mut self) {
        let pairs = std::mem::take(&mut self.block.pairs);
        for pair @ Pair { key, parents, .. } in &pairs {
            let has_sibling = pairs.iter().any(|other| {
                other.parents == *parents
                    && other.key.setting != key.setting
                    && other.key.setting.is_of_patroni() == key.setting.is_of_patroni()
            });
            // Other programs have keys of these names, too.
            let belongs = match key.setting {
                Setting::Ttl => {
                    !key.prefix.is_empty()
                        || parents.ends_with("dcs/")
                        || parents.ends_with("patroni/")
                        || (parents.is_empty() && self.block.has_database)
                }
                Setting::RetryPeriod => {
                    parents.contains("leader") || has_any(&key.prefix, &["leader", "vip_"])
                }
                _ => true,
            };
            if belongs || has_sibling {
                self.set(pair);
            }
        }
    }

    fn set(&mut self, Pair { key, value, spelling, line, .. }: &Pair) {
        let setting = key.setting;
        self.configured = Some(if setting.is_of_patroni() { Family::Patroni } else { Family::ClientGo });
        match *value {
            // A released Lease has a duration of 1 s.
            Some(time::SECOND) if key.unit == "s" && setting == Setting::LeaseDuration => {}
            Some(millis) => {
                let origin = Origin { input: self.input, line: *line };
                let stated = Stated { value: millis, spelling: spelling.clone(), origin };
                let old = self.values[setting as usize].replace(stated);
                if old.is_some_and(|old| old.value != millis) && !self.conflicts.contains(&setting) {
                    self.conflicts.push(setting);
                }
            }
            None if self.unreadable.len() < 6 => {
                let example = if key.unit == "s" { "a number of seconds" } else { "a duration with a unit" };
                let name = setting.name();
                self.unreadable
                    .push(format!("{name} in line {line} is not {example}, above 0 and up to a day"));
            }
            None => {}
        }
    }
}

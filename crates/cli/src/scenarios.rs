//! Loads scenarios: built-in ones, files, directories and standard input.

use std::collections::BTreeSet;
use std::fs;
use std::io::{self, Read as _};
use std::path::{Path, PathBuf};

use anyhow::{Result, anyhow, bail};
use document::{Document, Problems, Value, hint, limits};
use files::decode;
use scenario::recording;

use crate::args::{ScenarioArgs, Setting};

/// A document with the name under which errors are reported.
pub(crate) struct NamedDocument {
    /// Name of the built-in scenario, or path of the file.
    pub(crate) name: String,
    pub(crate) document: Document,
}

impl NamedDocument {
    fn read(name: String, text: &str) -> Result<Self> {
        match Document::parse(text) {
            Ok(document) => Ok(Self { name, document }),
            Err(problems) => Err(problems_error(&name, &problems)),
        }
    }
}

/// Returns an error that lists all problems, one per line, each with the document's name.
pub(crate) fn problems_error(name: &str, problems: &Problems) -> anyhow::Error {
    let lines: Vec<String> = problems.0.iter().map(|problem| format!("{name}, {problem}")).collect();
    anyhow!("{}", lines.join("\n"))
}

/// Loads the scenario that an argument names.
fn load_one(argument: &str) -> Result<NamedDocument> {
    if argument == "-" {
        return read_from("standard input".to_owned(), Ok(io::stdin().lock()));
    }
    if let Some(story) = scenario::story(argument) {
        return NamedDocument::read(argument.to_owned(), story.text);
    }
    let path = Path::new(argument);
    if path.is_dir() {
        bail!("{argument} is a directory; use `fencepost check` for directories");
    }
    if !path.exists() {
        return Err(not_found(argument));
    }
    from_file(path)
}

/// Returns the file that an argument names; `None` for a story.
pub(crate) fn file_of(argument: &str) -> Option<&Path> {
    match argument {
        "-" => Some(Path::new("/dev/stdin")),
        _ if scenario::story(argument).is_some() => None,
        _ => Some(Path::new(argument)),
    }
}

/// Loads a scenario and applies `--variant`, then `--set`, then `--seed`.
pub(crate) fn load_changed(args: &ScenarioArgs) -> Result<NamedDocument> {
    let NamedDocument { name, document } = load_one(&args.scenario)?;
    match document.scenario().map(|scenario| recording::check(&scenario)) {
        // An edit of the scenario can leave an intact recording behind, and a simulation does not need it.
        Ok(Err(invalid)) if invalid.is_unknown_name() => {
            eprintln!("warning: {name}, {}", invalid.problem(&document))
        }
        Ok(Err(invalid)) => bail!("{name}, {}", invalid.problem(&document)),
        // `--set` can still correct an invalid scenario.
        Ok(Ok(())) | Err(_) => {}
    }
    let mut document = changed(&name, document, args.variant.as_deref(), &args.sets)?;
    if let Some(seed) = args.seed {
        let seed = i64::try_from(seed).map_err(|_| anyhow!("--seed {seed} is too large"))?;
        let told = document.set_value("seed", Value::Integer(seed));
        told.map_err(|problem| anyhow!("--seed {seed}: {problem}"))?;
    }
    Ok(NamedDocument { name, document })
}

/// Applies `--variant`, then `--set`.
pub(crate) fn changed(
    name: &str,
    document: Document,
    variant: Option<&str>,
    sets: &[Setting],
) -> Result<Document> {
    let mut document = match variant {
        Some(variant) => {
            document.with_variant(variant).map_err(|problems| problems_error(name, &problems))?
        }
        None => document,
    };
    let original = document.clone();
    for setting in sets {
        let told = document.set(&setting.path, &setting.value);
        told.map_err(|problem| anyhow!("--set {}={}: {problem}", setting.path, setting.value))?;
    }
    document.remove_outdated(&original);
    Ok(document)
}

/// A file or a built-in scenario to check.
pub(crate) struct Candidate {
    /// Name of the built-in scenario, or path of the file.
    pub(crate) name: String,
    pub(crate) content: Content,
}

/// Result of loading a file or a built-in scenario.
pub(crate) enum Content {
    Scenario(Document),
    /// Data that is not a scenario, such as a `package.json`.
    NotAScenario,
    /// Unreadable or invalid file, with the error.
    Unreadable(anyhow::Error),
}

/// Loads what an argument of `fencepost check` names: a document, or all TOML and JSON files in a
/// directory.
///
/// # Errors
/// If the argument names nothing, or a directory without scenarios.
pub(crate) fn all(argument: &str) -> Result<Vec<Candidate>> {
    let path = Path::new(argument);
    if scenario::story(argument).is_some() || !path.is_dir() {
        if argument != "-" && scenario::story(argument).is_none() && !path.exists() {
            return Err(not_found(argument));
        }
        let content =
            load_one(argument).map_or_else(Content::Unreadable, |found| Content::Scenario(found.document));
        return Ok(vec![Candidate { name: argument.to_owned(), content }]);
    }
    let mut candidates = Vec::new();
    collect(path, &mut BTreeSet::new(), &mut candidates);
    if candidates.is_empty() {
        bail!("no .toml or .json files in {argument}");
    }
    if candidates.iter().all(|candidate| matches!(candidate.content, Content::NotAScenario)) {
        bail!("no scenarios in {argument}: none of its files has the key `duration` or `worker`");
    }
    Ok(candidates)
}

/// Reads a file that may not be a scenario.
fn content(path: &Path) -> Content {
    let document = match from_file(path) {
        Ok(found) => found.document,
        Err(_) if is_json_without_keys(path) => return Content::NotAScenario,
        Err(error) => return Content::Unreadable(error),
    };
    let is_scenario = ["duration", "worker", "fault", "expect"].iter().any(|key| document.at(key).is_some());
    if is_scenario { Content::Scenario(document) } else { Content::NotAScenario }
}

fn is_document(path: &Path) -> bool {
    path.extension().is_some_and(|extension| extension == "toml" || extension == "json")
}

/// Returns true if a file is valid JSON, but not an object.
fn is_json_without_keys(path: &Path) -> bool {
    let json = fs::read(path)
        .ok()
        .and_then(|bytes| serde_json::from_str::<serde_json::Value>(&decode(&bytes).ok()?).ok());
    json.is_some_and(|json| !json.is_object())
}

fn from_file(path: &Path) -> Result<NamedDocument> {
    read_from(path.display().to_string(), fs::File::open(path))
}

fn read_from(name: String, input: io::Result<impl io::Read>) -> Result<NamedDocument> {
    let mut bytes = Vec::new();
    // One byte more than the limit is enough to reject the input.
    let read = input.and_then(|input| input.take(limits::FILE_BYTES_MAX as u64 + 1).read_to_end(&mut bytes));
    read.map_err(|error| anyhow!("cannot read {name}: {error}"))?;
    parse_bytes(name, &bytes)
}

fn parse_bytes(name: String, bytes: &[u8]) -> Result<NamedDocument> {
    parse_document(name.clone(), bytes).map_err(|error| {
        if is_input_of_import(&name, bytes) {
            return anyhow!(
                "{name} looks like a log or like settings. `fencepost import` turns those into a scenario."
            );
        }
        error
    })
}

/// `import` also finds settings in a scenario with a syntax error, whose author needs that error instead.
fn is_input_of_import(name: &str, bytes: &[u8]) -> bool {
    const SIGNS_OF_SCENARIO: [&str; 4] = ["[[worker]]", "[lock]", "acquire =", "\"acquire\":"];
    let has_extension =
        |wanted: &str| Path::new(name).extension().is_some_and(|own| own.eq_ignore_ascii_case(wanted));
    let text = decode(bytes);
    let has_sign = |sign: &&str| text.as_ref().is_ok_and(|text| text.contains(sign));
    let is_scenario = has_extension("toml") || SIGNS_OF_SCENARIO.iter().any(has_sign);
    let mut reader = import::Reader::new();
    has_extension("log") || (!is_scenario && reader.feed(bytes).and_then(|()| reader.finish()).is_ok())
}

fn parse_document(name: String, bytes: &[u8]) -> Result<NamedDocument> {
    if bytes.len() > limits::FILE_BYTES_MAX {
        bail!("{name}: the document is larger than {} kB", limits::TEXT_BYTES_MAX / 1024);
    }
    let text = decode(bytes).map_err(|problem| anyhow!("{name}, {problem}"))?;
    NamedDocument::read(name, &text)
}

/// Adds all documents in a directory and its subdirectories, sorted by name. `seen` contains the
/// directories read so far, because symbolic links can lead to a directory twice or form a cycle.
fn collect(directory: &Path, seen: &mut BTreeSet<PathBuf>, candidates: &mut Vec<Candidate>) {
    let entries = fs::canonicalize(directory).and_then(|real| match seen.insert(real) {
        true => fs::read_dir(directory)?.collect::<io::Result<Vec<_>>>(),
        false => Ok(Vec::new()),
    });
    let mut entries = match entries {
        Ok(entries) => entries,
        Err(error) => {
            let name = directory.display().to_string();
            let content = Content::Unreadable(anyhow!("cannot read {name}: {error}"));
            return candidates.push(Candidate { name, content });
        }
    };
    entries.retain(|entry| !entry.file_name().to_string_lossy().starts_with('.'));
    entries.sort_by_key(fs::DirEntry::path);
    for path in entries.iter().map(fs::DirEntry::path) {
        if path.is_dir() {
            collect(&path, seen, candidates);
        } else if is_document(&path) {
            candidates.push(Candidate { name: path.display().to_string(), content: content(&path) });
        }
    }
}

fn not_found(argument: &str) -> anyhow::Error {
    let beside = nearby_documents(Path::new(argument));
    let known = scenario::stories().iter().map(|story| story.name).chain(beside.iter().map(String::as_str));
    match hint(argument, known) {
        Some(hint) => anyhow!("unknown scenario or file `{argument}`; {hint}"),
        None => {
            anyhow!("unknown scenario or file `{argument}`; `fencepost stories` lists the stories")
        }
    }
}

/// Returns the paths of the documents in the same directory, for suggestions. They are relative if
/// `path` is.
fn nearby_documents(path: &Path) -> Vec<String> {
    let directory = path.parent().filter(|parent| !parent.as_os_str().is_empty());
    let Ok(entries) = fs::read_dir(directory.unwrap_or(Path::new("."))) else { return Vec::new() };
    let names = entries.flatten().map(|entry| entry.file_name());
    let documents = names.filter(|name| is_document(Path::new(name)));
    let mut names: Vec<String> = documents
        .map(|name| directory.map_or_else(|| PathBuf::from(&name), |directory| directory.join(&name)))
        .map(|path| path.display().to_string())
        .collect();
    names.sort();
    names
}

//! Compiles the files in `products` to constants, so that a program contains only the parts that it uses.
//! CONTRIBUTING.md describes their format.

mod behavior;
mod hints;
mod literal;

use std::error::Error;
use std::fmt::Write as _;
use std::path::{Path, PathBuf};
use std::{env, fs};

use toml::{Table, Value};

use crate::behavior::Behavior;
use crate::literal::{Literals, pascal_case};

type Result<T> = std::result::Result<T, Box<dyn Error>>;

/// Keys at the top of a file. The compiler checks those of its tables.
const KEYS: [&str; 25] = [
    "title",
    "about",
    "names",
    "note",
    "signs",
    "version",
    "source",
    "services",
    "sample",
    "behavior",
    "fixed_behavior",
    "other_remedy",
    "has_own_server",
    "measured",
    "outdated",
    "not_modelled",
    "lock",
    "worker",
    "of_lease",
    "on",
    "form",
    "setting",
    "remedy",
    "hints",
    "new",
];

/// The file of a product.
struct File {
    name: String,
    is_preset: bool,
    behavior: Behavior,
    table: Table,
}

impl File {
    fn read(path: &Path, is_preset: bool) -> Result<Self> {
        let failed = |why: &dyn std::fmt::Display| format!("{}: {why}", path.display());
        let text = fs::read_to_string(path).map_err(|error| failed(&error))?;
        let table: Table = text.parse().map_err(|error| failed(&error))?;
        if let Some(key) = table.keys().find(|key| !KEYS.contains(&key.as_str())) {
            return Err(failed(&format!("unknown key `{key}`")).into());
        }
        let name = path.file_stem().unwrap_or_default().to_string_lossy().into_owned();
        let behavior = Behavior::read(&table).map_err(|why| failed(&why))?;
        Ok(Self { name, is_preset, behavior, table })
    }

    fn text(&self, key: &str) -> &str {
        self.table.get(key).and_then(Value::as_str).unwrap_or_default()
    }

    fn list(&self, key: &str) -> &[Value] {
        self.table.get(key).and_then(Value::as_array).map_or(&[], Vec::as_slice)
    }

    fn words(&self, key: &str) -> Vec<&str> {
        self.list(key).iter().filter_map(Value::as_str).collect()
    }

    /// Returns the entries of a table, each with its name under the key `name_key`.
    fn entries(&self, key: &str, name_key: &str) -> Value {
        let entries = self.table.get(key).and_then(Value::as_table).into_iter().flatten();
        let named = entries.map(|(name, entry)| {
            let mut entry = entry.as_table().cloned().unwrap_or_default();
            entry.insert(name_key.to_owned(), name.as_str().into());
            Value::Table(entry)
        });
        Value::Array(named.collect())
    }

    fn literal(&self, key: &str, value: &Value) -> Result<String> {
        let literals = Literals { forms: self.list("form") };
        literals.of(key, value).map_err(|why| format!("products/{}.toml: {why}", self.name).into())
    }

    fn product(&self) -> Result<String> {
        let kept = "title version source services has_own_server measured outdated fixed_behavior not_modelled other_remedy setting";
        let mut fields = self.table.clone();
        fields.retain(|key, _| kept.split(' ').any(|kept| kept == key));
        fields.insert("remedy".to_owned(), self.entries("remedy", "kind"));
        fields.insert("known".to_owned(), self.behavior.known());
        self.literal("product", &Value::Table(fields))
    }

    /// Returns the defaults for each lock service.
    fn defaults(&self) -> Result<String> {
        let for_service = |service: &str| {
            let special = self.table.get("on").and_then(|on| on.get(service));
            let keys = |section: &str, mut keys: Table| {
                for table in [self.table.get(section), special.and_then(|on| on.get(section))] {
                    merge(&mut keys, table.and_then(Value::as_table).unwrap_or(&Table::new()));
                }
                Value::String(lines(&keys))
            };
            let unless = special.and_then(|on| on.get("unless")).cloned().unwrap_or_else(|| "".into());
            let of_lease = self.entries("of_lease", "target");
            let fields = [
                ("lock", keys("lock", Table::new())),
                ("worker", keys("worker", self.behavior.worker_keys())),
                ("unless", unless),
                ("of_lease", of_lease),
            ];
            Value::Table(fields.into_iter().map(|(key, value)| (key.to_owned(), value)).collect())
        };
        self.literal("defaults", &Value::Array(self.words("services").into_iter().map(for_service).collect()))
    }
}

/// Returns a table as TOML with one line for each key.
fn lines(table: &Table) -> String {
    table.iter().fold(String::new(), |text, (key, value)| format!("{text}{key}={value}\n"))
}

/// Adds keys to a table, and to its `renew` and `restart`.
fn merge(table: &mut Table, other: &Table) {
    for (key, value) in other {
        match (table.get_mut(key), value) {
            (Some(Value::Table(own)), Value::Table(other))
                if ["renew", "restart"].contains(&key.as_str()) =>
            {
                merge(own, other);
            }
            _ => drop(table.insert(key.clone(), value.clone())),
        }
    }
}

/// Returns the enum `Library`.
fn library(presets: &[File]) -> String {
    let mut code = String::from(
        "/// Client library whose behavior a worker has.\n\
         #[derive(Clone, Copy, Debug, PartialEq, Eq, derive::Read)]\n\
         #[cfg_attr(feature = \"schema\", derive(schemars::JsonSchema))]\n\
         #[serde(rename_all = \"kebab-case\")]\n\
         pub enum Library {\n",
    );
    for preset in presets {
        let _ = writeln!(code, "#[doc = {:?}]\n{},", preset.text("about"), pascal_case(&preset.name));
    }
    code + "}\n"
}

/// Returns a constant with one item for each file.
fn constant(name: &str, item: &str, files: &[File], of: &dyn Fn(&File) -> Result<String>) -> Result<String> {
    let items = files.iter().map(of).collect::<Result<Vec<_>>>()?;
    Ok(format!("pub(super) const {name}: &[{item}] = &[\n{}\n];\n", items.join(",\n")))
}

/// Returns the constants of the module `product`.
fn products(presets: &[File], services: &[File]) -> Result<String> {
    Ok([
        constant("PRESETS", "Product", presets, &File::product)?,
        constant("SERVICES", "Product", services, &File::product)?,
        constant("DEFAULTS", "&[Defaults]", presets, &File::defaults)?,
        constant("SAMPLES", "&str", presets, &|file| Ok(format!("{:?}", file.text("sample"))))?,
        constant("SIGNS", "&[&str]", presets, &|file| Ok(format!("&{:?}", file.words("signs"))))?,
        constant("PASS_TOKEN", "bool", presets, &|file| Ok(file.behavior.has_token().to_string()))?,
    ]
    .concat())
}

/// Returns the answers to "Which lock?" in the order of their ranks.
fn answers(files: &[&File]) -> Result<String> {
    let mut answers = Vec::new();
    for file in files {
        for answer in file.list("new") {
            let mut part = answer.as_table().cloned().unwrap_or_default();
            let [rank, title, about] = ["rank", "title", "about"].map(|key| part.remove(key));
            let (Some(Value::Integer(rank)), Some(Value::String(title)), Some(Value::String(about))) =
                (rank, title, about)
            else {
                return Err(format!("products/{}.toml: `new` needs rank, title and about", file.name).into());
            };
            part.extend(file.is_preset.then(|| ("client".to_owned(), file.name.as_str().into())));
            let part = file.literal("new", &Value::Table(part))?;
            answers.push((rank, format!("Answer {{ title: {title:?}, about: {about:?}, part: {part} }}")));
        }
    }
    answers.sort();
    let answers: Vec<String> = answers.into_iter().map(|(_, code)| code).collect();
    Ok(format!("&[\n{}\n]", answers.join(",\n")))
}

fn main() -> Result<()> {
    println!("cargo::rerun-if-changed=products");
    let folder = Path::new("products");
    let names = fs::read_to_string(folder.join("presets.txt"))?;
    let presets = names.lines().map(|name| File::read(&folder.join(format!("{name}.toml")), true));
    let presets = presets.collect::<Result<Vec<_>>>()?;
    let paths = fs::read_dir(folder.join("services"))?.map(|entry| Ok(entry?.path()));
    let mut paths = paths.collect::<Result<Vec<PathBuf>>>()?;
    let is_hidden =
        |path: &PathBuf| path.file_name().is_some_and(|name| name.to_string_lossy().starts_with('.'));
    paths.retain(|path| path.extension().is_some_and(|extension| extension == "toml") && !is_hidden(path));
    paths.sort();
    let services = paths.iter().map(|path| File::read(path, false)).collect::<Result<Vec<_>>>()?;
    let all: Vec<&File> = services.iter().chain(&presets).collect();

    let out = PathBuf::from(env::var("OUT_DIR")?);
    fs::write(out.join("library.rs"), library(&presets))?;
    fs::write(out.join("products.rs"), products(&presets, &services)?)?;
    fs::write(out.join("answers.rs"), answers(&all)?)?;
    let others = fs::read_to_string(folder.join("names.toml"))?.parse()?;
    fs::write(out.join("names.toml"), hints::names(&all, others))?;
    Ok(())
}

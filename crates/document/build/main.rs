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
const KEYS: [&str; 28] = [
    "extends",
    "title",
    "order",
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
    "server",
    "server_is_sql",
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

/// Keys that a file does not take from the preset that it extends.
const OWN_KEYS: [&str; 7] = ["order", "names", "signs", "hints", "new", "sample", "measured"];

/// The file of a product.
struct File {
    name: String,
    is_preset: bool,
    behavior: Behavior,
    table: Table,
}

impl File {
    /// Reads a file, which can extend another one in its folder.
    fn read(path: &Path, is_preset: bool) -> Result<Self> {
        let failed = |why: &dyn std::fmt::Display| format!("{}: {why}", path.display());
        let mut table = table_in(path)?;
        if let Some(key) = table.keys().find(|key| !KEYS.contains(&key.as_str())) {
            return Err(failed(&format!("unknown key `{key}`")).into());
        }
        if table.get("order").is_some_and(|order| !order.is_integer()) {
            return Err(failed(&"`order` needs a whole number").into());
        }
        if let Some(name) = table.get("extends") {
            let base = path.with_file_name(format!("{}.toml", name.as_str().unwrap_or_default()));
            let base = table_in(&base).map_err(|why| failed(&format!("`extends` needs a preset: {why}")))?;
            if base.contains_key("extends") {
                return Err(failed(&"`extends` needs a preset that extends no other").into());
            }
            for (key, value) in base.into_iter().filter(|(key, _)| !OWN_KEYS.contains(&key.as_str())) {
                table.entry(key).or_insert(value);
            }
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
        let kept = "title version source services server server_is_sql measured outdated fixed_behavior not_modelled other_remedy setting";
        let mut fields = self.table.clone();
        fields.retain(|key, _| kept.split(' ').any(|kept| kept == key));
        fields.insert("remedy".to_owned(), self.entries("remedy", "kind"));
        fields.insert("known".to_owned(), self.behavior.known());
        let second_acquire = behavior::second_acquire(&self.table, &self.words("services"))
            .map_err(|why| format!("products/{}.toml: {why}", self.name))?;
        fields.insert("second_acquire".to_owned(), second_acquire);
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

fn table_in(path: &Path) -> Result<Table> {
    let read = || -> Result<Table> { Ok(fs::read_to_string(path)?.parse()?) };
    read().map_err(|why| format!("{}: {why}", path.display()).into())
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

/// Returns the enum `Preset`, with a variant for each file.
fn enum_of(presets: &[File]) -> String {
    let mut code = "/// Client library whose behavior a worker has.\n\
        #[derive(Clone, Copy, Debug, PartialEq, Eq, derive::Read)]\n\
        #[cfg_attr(feature = \"schema\", derive(schemars::JsonSchema))]\n\
        #[serde(rename_all = \"kebab-case\")]\n\
        pub enum Preset {\n"
        .to_owned();
    for file in presets {
        let _ = writeln!(code, "#[doc = {:?}]\n{},", file.text("about"), pascal_case(&file.name));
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

/// Returns the files of products in a folder, in the order of their names.
fn paths_in(folder: &Path) -> Result<Vec<PathBuf>> {
    let mut paths = fs::read_dir(folder)?.map(|entry| Ok(entry?.path())).collect::<Result<Vec<PathBuf>>>()?;
    let is_product = |name: &str| !name.starts_with('.') && name != "names";
    paths.retain(|path| {
        path.extension().is_some_and(|extension| extension == "toml")
            && path.file_stem().is_some_and(|name| is_product(&name.to_string_lossy()))
    });
    paths.sort();
    Ok(paths)
}

fn main() -> Result<()> {
    println!("cargo::rerun-if-changed=products");
    let folder = Path::new("products");
    let mut presets =
        paths_in(folder)?.iter().map(|path| File::read(path, true)).collect::<Result<Vec<_>>>()?;
    presets.sort_by_key(|file| file.table.get("order").and_then(Value::as_integer).unwrap_or(i64::MAX));
    let services = paths_in(&folder.join("services"))?;
    let services = services.iter().map(|path| File::read(path, false)).collect::<Result<Vec<_>>>()?;
    let all: Vec<&File> = services.iter().chain(&presets).collect();

    let out = PathBuf::from(env::var("OUT_DIR")?);
    fs::write(out.join("preset.rs"), enum_of(&presets))?;
    fs::write(out.join("products.rs"), products(&presets, &services)?)?;
    fs::write(out.join("answers.rs"), answers(&all)?)?;
    let others = table_in(&folder.join("names.toml"))?;
    fs::write(out.join("names.toml"), hints::names(&all, others))?;
    Ok(())
}

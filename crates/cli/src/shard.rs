//! `fencepost odds --shard` and `fencepost merge`: examine the parts of a search in several processes,
//! for example on several machines.

use std::fmt::Display;
use std::fs;
use std::path::Path;
use std::str::FromStr;

use anyhow::{Context as _, Result, anyhow, bail};
use document::{Document, without_comments};
use explore::{OddsSearch, Vary};
use serde_json::{Value, json};

use crate::CommandOutcome;
use crate::all_cores::finish;
use crate::args::MergeArgs;
use crate::odds::report;
use crate::output::write_output;
use crate::scenarios::problems_error;

/// One of several processes that share a search.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Shard {
    /// From 1 to `count`.
    number: usize,
    count: usize,
}

impl FromStr for Shard {
    type Err = String;
    fn from_str(text: &str) -> Result<Self, String> {
        let parts = text.split_once('/').and_then(|(number, count)| {
            Some(Self { number: number.parse().ok()?, count: count.parse().ok()? })
        });
        let shard = parts.filter(|shard| (1..=shard.count).contains(&shard.number));
        shard.ok_or_else(|| "expected a number and a count, from 1/8 to 8/8".to_owned())
    }
}

impl Shard {
    /// Returns whether this process examines the search with this index.
    fn has(self, index: usize) -> bool {
        index % self.count == self.number - 1
    }

    /// Runs the searches of this shard to their end.
    fn finish(self, search: &mut OddsSearch) -> Result<()> {
        let own = search.searches().enumerate().filter(|(index, _)| self.has(*index));
        if !finish(own.map(|(_, search)| search))? {
            bail!("a shard must be complete: run it again");
        }
        Ok(())
    }

    /// Examines the searches of this shard and prints their results.
    pub(crate) fn examine(
        self,
        document: &Document,
        vary: &[Vary],
        search: &mut OddsSearch,
    ) -> Result<CommandOutcome> {
        self.finish(search)?;
        let results = search.save().into_iter().enumerate().filter(|(index, _)| self.has(*index));
        let mut piece = json!({
            "version": env!("CARGO_PKG_VERSION"),
            "scenario": without_comments(&document.to_toml()),
            "vary": vary.iter().map(Vary::to_string).collect::<Vec<_>>(),
            "shard": [self.number, self.count],
            "settled": true,
            "results": results.collect::<Vec<_>>(),
        });
        piece["checksum"] = checksum(&piece).into();
        write_output(format!("{piece}\n").as_bytes(), None)?;
        Ok(CommandOutcome::Done)
    }
}

/// Returns the checksum of a shard's result. It does not depend on the layout or the encoding of the file.
fn checksum(piece: &Value) -> String {
    let content = json!(["version", "scenario", "vary", "shard", "results"].map(|key| &piece[key]));
    format!("{:08x}", crc32fast::hash(content.to_string().as_bytes()))
}

fn damaged(name: &str, why: impl Display) -> anyhow::Error {
    anyhow!("{name} is damaged: run this shard again ({why})")
}

/// Result of a shard.
struct Piece {
    name: String,
    value: Value,
    shard: Shard,
}

impl Piece {
    fn read(path: &Path) -> Result<Self> {
        let name = path.display().to_string();
        let bytes = fs::read(path).map_err(|error| anyhow!("cannot read {name}: {error}"))?;
        let text = files::decode(&bytes).map_err(|error| damaged(&name, error))?;
        let mut value: Value = match serde_json::from_str(&text) {
            Ok(value) => value,
            Err(error) if error.is_eof() => return Err(damaged(&name, "the file is empty or cut off")),
            Err(error) if text.contains("\"shard\"") => {
                return Err(damaged(&name, format!("invalid JSON: {error}")));
            }
            Err(_) => Value::Null,
        };
        // Results of earlier releases have no checksum.
        if value.get("results").and(value.get("checksum")).is_some_and(|sum| *sum != checksum(&value)) {
            return Err(damaged(&name, "its content does not match its checksum"));
        }
        let shard = serde_json::from_value::<(usize, usize)>(value["shard"].clone()).ok();
        let shard = shard.and_then(|(number, count)| format!("{number}/{count}").parse().ok());
        let shard = shard.ok_or_else(|| anyhow!("{name} is not an output of `fencepost odds --shard`"))?;
        // Results of earlier releases have the comments.
        if let Some(Value::String(scenario)) = value.get_mut("scenario") {
            *scenario = without_comments(scenario);
        }
        Ok(Self { name, value, shard })
    }

    /// Adds the results to the search, and checks that they complete the part of this shard.
    fn restore(&self, search: &mut OddsSearch) -> Result<()> {
        let results: Vec<(usize, Value)> = serde_json::from_value(self.value["results"].clone())
            .map_err(|_| damaged(&self.name, "it has no list of results"))?;
        let own = (0..search.searches().count()).filter(|index| self.shard.has(*index));
        if !own.eq(results.iter().map(|(index, _)| *index)) {
            return Err(damaged(&self.name, "results are missing, or belong to another shard"));
        }
        if self.value["settled"] != true {
            // Earlier releases called a run safe although it had not settled.
            eprintln!("{} is from an earlier release: examining its part again", self.name);
            return self.shard.finish(search);
        }
        for (index, result) in results {
            if search.restore(index, &result).is_none() {
                return Err(damaged(&self.name, format!("result {index} has impossible values")));
            }
            if !search.searches().nth(index).is_some_and(|search| search.advance(0)) {
                return Err(damaged(&self.name, format!("result {index} is incomplete")));
            }
        }
        Ok(())
    }
}

/// Prints the output of a single process that examines everything.
pub(crate) fn merge(args: &MergeArgs) -> Result<CommandOutcome> {
    let pieces = args.files.iter().map(|file| Piece::read(file)).collect::<Result<Vec<_>>>()?;
    let [first, others @ ..] = pieces.as_slice() else { bail!("expected at least one file") };
    for other in others {
        for (key, what) in
            [("version", "version of Fencepost"), ("scenario", "scenario"), ("vary", "`--vary`")]
        {
            if other.value[key] != first.value[key] {
                bail!(
                    "{} and {} have a different {what}: merge parts of the same search",
                    first.name,
                    other.name
                );
            }
        }
        if other.shard.count != first.shard.count {
            bail!("{} and {} have a different number of shards", first.name, other.name);
        }
    }
    let count = first.shard.count;
    let missing = (1..=count).find(|number| !pieces.iter().any(|piece| piece.shard.number == *number));
    if let Some(missing) = missing {
        bail!("shard {missing}/{count} is missing: run `fencepost odds` with `--shard {missing}/{count}`");
    }
    let invalid = || damaged(&first.name, "its `scenario` or `vary` is invalid");
    let document = first.value["scenario"].as_str().with_context(invalid)?;
    let wrong = |problems| problems_error(&first.name, &problems);
    let document = Document::parse(document).map_err(wrong)?;
    let scenario = document.scenario().map_err(wrong)?;
    let vary: Vec<String> = serde_json::from_value(first.value["vary"].clone()).with_context(invalid)?;
    let vary = vary
        .iter()
        .map(|vary| vary.parse())
        .collect::<Result<Vec<Vary>, String>>()
        .map_err(|why| damaged(&first.name, why))?;
    let varied = vary.first().with_context(invalid)?;
    let mut search = OddsSearch::new(&document, varied, vary.get(1)).map_err(wrong)?;
    for piece in &pieces {
        let differs =
            |other: &&Piece| other.shard == piece.shard && other.value["results"] != piece.value["results"];
        if let Some(other) = pieces.iter().find(differs) {
            bail!(
                "{} and {} have different results for the same shard: run it again",
                piece.name,
                other.name
            );
        }
        piece.restore(&mut search)?;
    }
    report(&scenario, varied, &search.odds().map_err(wrong)?, None, args.format)
}

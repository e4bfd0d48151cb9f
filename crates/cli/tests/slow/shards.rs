//! Tests of `fencepost odds --shard` and `fencepost merge`.

use std::fs;
#[cfg(unix)]
use std::{path::Path, process::Command};

use crate::common::{bad, good};

const SEARCH: [&str; 7] =
    ["odds", "billing", "--variant", "unfenced", "--set", "worker.A.margin=1s", "--vary"];

/// Writes the shards of a search to files. Returns the directory and their paths.
fn shards(vary: &[&str], count: usize) -> (tempfile::TempDir, Vec<String>) {
    let directory = tempfile::tempdir().expect("create a temporary directory");
    let write = |number| {
        let shard = format!("{number}/{count}");
        let piece = good(&[SEARCH.as_slice(), vary, &["--shard", &shard]].concat());
        let path = directory.path().join(format!("{number}.json"));
        fs::write(&path, piece).expect("write the file");
        path.to_str().expect("the path is valid UTF-8").to_owned()
    };
    let paths = (1..=count).map(write).collect();
    (directory, paths)
}

#[test]
fn merged_shards_are_the_output_of_one_process() {
    let map = ["fault.a-pause.at=3s..5s", "--vary", "fault.a-pause.for=8s..12s"];
    for (vary, format) in [(["fault.a-pause.at=0s..5s"].as_slice(), "--json"), (&map, "--csv")] {
        let (_directory, mut paths) = shards(vary, 3);
        paths.reverse();
        let paths: Vec<&str> = paths.iter().map(String::as_str).collect();
        let merged = good(&[&["merge", format], paths.as_slice()].concat());
        assert_eq!(merged, good(&[SEARCH.as_slice(), vary, &[format]].concat()));
    }
}

#[test]
fn wrong_shards_are_explained() {
    let (directory, paths) = shards(&["fault.a-pause.at=0s..100ms"], 2);
    let (_other, others) = shards(&["fault.a-pause.at=0s..200ms"], 2);
    let error = bad(&["merge", &paths[0]]);
    assert!(error.contains("shard 2/2 is missing: run `fencepost odds` with `--shard 2/2`"), "{error}");
    let error = bad(&["merge", &paths[0], &others[1]]);
    assert!(error.contains("have a different `--vary`: merge parts of the same search"), "{error}");
    let odd = directory.path().join("odd.json");
    fs::write(&odd, "{}").expect("write the file");
    let error = bad(&["merge", odd.to_str().expect("UTF-8")]);
    assert!(error.contains("is not an output of `fencepost odds --shard`"), "{error}");
    let piece = fs::read_to_string(&paths[1]).expect("read the file").replace("\"safe\",true", "\"safe\",7");
    fs::write(&odd, piece).expect("write the file");
    let error = bad(&["merge", &paths[0], odd.to_str().expect("UTF-8")]);
    assert!(error.contains("is damaged: run this shard again"), "{error}");
    for shard in ["3/2", "0/2", "2", "a/b"] {
        let error = bad(&[SEARCH.as_slice(), &["fault.a-pause.at=0s..1s", "--shard", shard]].concat());
        assert!(error.contains("expected a number and a count, from 1/8 to 8/8"), "{error}");
    }
}

/// Returns the code block in a language from the page of `odds`.
#[cfg(unix)]
fn example(language: &str) -> String {
    let page =
        fs::read_to_string(crate::common::root().join("docs/commands/odds.md")).expect("read the page");
    let (_, block) = page.split_once(&format!("```{language}\n")).expect("the page has an example");
    block.split("```").next().unwrap_or_default().to_owned()
}

/// Runs a program that calls `fencepost`, and returns its output.
#[cfg(unix)]
fn output(program: &mut Command) -> String {
    let folder = Path::new(env!("CARGO_BIN_EXE_fencepost")).parent().expect("the folder of the program");
    let path = format!("{}:{}", folder.display(), std::env::var("PATH").unwrap_or_default());
    let output = program.env("PATH", path).output().expect("start the program");
    assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
    String::from_utf8(output.stdout).expect("the output is UTF-8")
}

/// Runs the example with a replacement for Dask that has one worker.
#[cfg(unix)]
#[test]
#[ignore = "needs Python: `cargo xtask test system` runs it"]
fn the_dask_example_examines_everything() {
    const DASK: &str = "class Client:
    def __enter__(self): return self
    def __exit__(self, *error): pass
    def map(self, function, items): return map(function, items)
    def gather(self, results): return list(results)
";
    let directory = tempfile::tempdir().expect("create a temporary directory");
    let file = |name: &str| directory.path().join(name);
    fs::create_dir(file("dask")).expect("create a directory");
    fs::write(file("dask/distributed.py"), DASK).expect("write the module");
    fs::write(file("odds.py"), example("python")).expect("write the example");
    let merged = output(Command::new("python3").arg(file("odds.py")));
    assert_eq!(merged, good(&["odds", "redis", "--vary", "fault.a-pause.at=0s..40s"]));
}

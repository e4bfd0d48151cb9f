//! `--output` is checked before a server starts.

use std::fs;
use std::process::Command;

#[test]
fn an_output_replaces_no_scenario_but_its_earlier_recording() {
    let folder = tempfile::tempdir().unwrap();
    let text = scenario::story("kleppmann-gc-pause").unwrap().text;
    let recorded = format!("{text}\n[recording]\non = \"etcd\"\nevents = []\n");
    fs::write(folder.path().join("input.toml"), &recorded).unwrap();
    for (old, arguments, is_refused) in [
        (recorded.clone(), "input.toml -o old.toml", false),
        (recorded.clone(), "input.toml -o ./input.toml", true),
        (recorded.clone(), "input.toml --set lock.ttl=11s -o old.toml", true),
        (format!("# Mine\n{recorded}"), "input.toml -o old.toml", true),
        (text.to_owned(), "input.toml -o old.toml", true),
        (text.to_owned(), "input.toml -o old.toml --force", false),
    ] {
        fs::write(folder.path().join("old.toml"), &old).unwrap();
        let mut live = Command::new(env!("CARGO_BIN_EXE_fencepost-live"));
        // Without programs in `PATH`, a run that is not refused fails when it starts its servers.
        live.args(arguments.split(' ')).current_dir(&folder).env("PATH", folder.path());
        let errors = String::from_utf8(live.output().unwrap().stderr).unwrap();
        assert_eq!(errors.contains("--force"), is_refused, "{arguments}: {errors}");
        assert_eq!(fs::read_to_string(folder.path().join("old.toml")).unwrap(), old);
    }
}

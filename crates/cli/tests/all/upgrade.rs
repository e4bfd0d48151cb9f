//! `fencepost upgrade`, and old names in other commands.

use std::fs;

use crate::common::{bad, fencepost, good, with_input};

const OLD: &str = "\u{feff}version = 1\r\ntitle = 'T'\r\nhorizon   = '9s' # horizon\r\nlock.kind = 'lab'";

#[test]
fn only_names_change_and_only_once() {
    let folder = tempfile::tempdir().unwrap();
    let file = folder.path().join("old.toml");
    fs::write(&file, OLD).unwrap();
    let permissions = fs::metadata(&file).unwrap().permissions();
    for (argument, said) in
        [(file.as_path(), "old.toml: upgraded\n"), (folder.path(), "old.toml: up to date\n")]
    {
        assert!(good(&["upgrade", argument.to_str().unwrap()]).ends_with(said));
        assert_eq!(fs::read_to_string(&file).unwrap(), OLD.replacen("horizon", "duration", 1));
    }
    assert_eq!(fs::metadata(&file).unwrap().permissions(), permissions);
    assert_eq!(fs::read_dir(folder.path()).unwrap().count(), 1);
}

#[test]
fn a_file_in_utf_16_keeps_its_encoding() {
    let folder = tempfile::tempdir().unwrap();
    let file = folder.path().join("old.toml");
    for order in [u16::to_le_bytes, u16::to_be_bytes] {
        let encoded = |text: &str| text.encode_utf16().flat_map(order).collect::<Vec<u8>>();
        fs::write(&file, encoded(OLD)).unwrap();
        good(&["upgrade", file.to_str().unwrap()]);
        assert_eq!(fs::read(&file).unwrap(), encoded(&OLD.replacen("horizon", "duration", 1)));
    }
}

#[test]
fn a_bad_file_stays_and_the_others_are_upgraded() {
    let folder = tempfile::tempdir().unwrap();
    let [wrong, old] = ["wrong.toml", "old.toml"].map(|name| folder.path().join(name));
    for (line, cause) in
        [("[[", "invalid TOML"), ("duration = '1s'", "old name of `duration`"), ("sead = 1", "line 5, sead")]
    {
        let text = format!("{OLD}\n{line}");
        fs::write(&wrong, &text).unwrap();
        fs::write(&old, OLD).unwrap();
        let ran = fencepost(&["upgrade", wrong.to_str().unwrap(), old.to_str().unwrap()]);
        assert!(ran.code == Some(2) && ran.stderr.contains(cause), "{ran:?}");
        assert_eq!(fs::read_to_string(&wrong).unwrap(), text);
        assert!(fs::read_to_string(&old).unwrap().contains("duration"));
    }
    assert!(bad(&["upgrade", "billing"]).contains("cannot read ./billing"));
}

#[cfg(unix)]
#[test]
fn links_and_read_only_files_stay() {
    use std::os::unix::fs::{PermissionsExt as _, symlink};
    let folder = tempfile::tempdir().unwrap();
    let [file, link] = ["old.toml", "link.toml"].map(|name| folder.path().join(name));
    fs::write(&file, OLD).unwrap();
    symlink(&file, &link).unwrap();
    fs::set_permissions(&file, fs::Permissions::from_mode(0o444)).unwrap();
    assert!(bad(&["upgrade", link.to_str().unwrap()]).contains("read-only"));
    fs::set_permissions(&file, fs::Permissions::from_mode(0o644)).unwrap();
    good(&["upgrade", link.to_str().unwrap()]);
    assert!(link.is_symlink() && fs::read_to_string(&file).unwrap().contains("duration"));
}

#[test]
fn flags_take_old_paths() {
    let run = |set| good(&["run", "kleppmann-gc-pause", "--set", set]);
    assert_eq!(run("horizon=12s"), run("duration=12s"));
    let odds = |vary| good(&["odds", "redis", "--json", "--vary", vary]);
    assert_eq!(odds("lock.disk=1ms..3ms"), odds("lock.disk_latency=1ms..3ms"));
}

#[test]
fn failed_expectations_show_the_current_wording_and_the_orphans() {
    let billing = scenario::story("billing").unwrap().text;
    let expect = "[[expect]]\nevent.contains = \"B's lease runs out\"\nverdict.orphans = 1";
    let ran = with_input(&["check", "-"], &format!("{billing}\n{expect}"));
    assert_eq!(ran.code, Some(1), "{ran:?}");
    assert!(ran.stdout.contains("B's lease expires") && ran.stdout.contains("orphans = 0"), "{ran:?}");
}

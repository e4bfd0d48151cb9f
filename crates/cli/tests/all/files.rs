//! Tests of whole files: encodings, long runs, zones, names in other scripts, and damage.

use document::limits::TEXT_BYTES_MAX;
use serde_json::{Value, json};

use crate::common::{Ran, fencepost, root};

const JOB: &str = include_str!("../files/job.toml");
/// Output of `odds` with [`VARY`] and `--shard 1/1` for [`JOB`], from a release without checksums.
const OLD_PIECE: &str = include_str!("../files/shard-without-checksum.json");
const VARY: &str = "--vary=fault.gc.at=0s..4s";

/// Runs a command on a file with this content.
fn on_file(args: &[&str], content: impl AsRef<[u8]>) -> Ran {
    let directory = tempfile::tempdir().expect("create a temporary directory");
    let path = directory.path().join("file");
    std::fs::write(&path, content).expect("write the file");
    fencepost(&[args, &[path.to_str().expect("the path is valid UTF-8")]].concat())
}

fn output(args: &[&str], content: impl AsRef<[u8]>) -> String {
    let ran = on_file(args, content);
    assert_eq!((ran.code, ran.stderr.as_str()), (Some(0), ""), "{args:?}: {}", ran.stdout);
    ran.stdout
}

fn assert_refused(command: &str, content: impl AsRef<[u8]>, cause: &str) {
    let Ran { code, stdout, stderr } = on_file(&[command], content);
    assert_eq!(code, Some(if command == "lint" { 1 } else { 2 }), "{cause}: {stdout}{stderr}");
    assert!(stdout.contains(cause) || stderr.contains(cause), "{cause}: {stdout}{stderr}");
}

fn utf16(text: &str, order: fn(u16) -> [u8; 2]) -> Vec<u8> {
    text.encode_utf16().flat_map(order).collect()
}

#[test]
fn utf_16_is_read_after_a_byte_order_mark() {
    let text = JOB.replace("Job", "Größe 𠮷");
    let expected = output(&["run"], &text);
    for order in [u16::to_le_bytes, u16::to_be_bytes] {
        assert_eq!(output(&["run"], utf16(&format!("\u{feff}{text}"), order)), expected);
        assert_refused("run", utf16(JOB, order), "not text in UTF-8");
    }
    let of_size =
        |bytes: usize| utf16(&format!("\u{feff}{JOB}{}", "#".repeat(bytes - JOB.len())), u16::to_le_bytes);
    output(&["run"], of_size(TEXT_BYTES_MAX));
    assert_refused("run", of_size(TEXT_BYTES_MAX + 1), "larger than 256 kB");
    assert_refused("run", b"\xff\xfe#\0\n\0#", "line 2: invalid UTF-16");
    assert_refused("run", b"\xff\xfe\0\xd8#\0", "line 1: invalid UTF-16");
    assert_refused("run", b"\xff\xfe\0\0#\0\0\0", "not text in UTF-8");
}

/// On a server whose clock is a hundred times too fast, a lease of 10,000 hours lasts for 100.
#[test]
fn a_week_is_simulated_with_the_fastest_clock() {
    let text = r#"
        version = 1
        title = "A week"
        duration = "7d"
        lock = { kind = "redis", ttl = "10000h" }
        host = [{ name = "n1", drift_ppm = "9900 %", wall_offset = "10000h" }]
        worker = [
          { name = "A", start = "67h", program = [{ acquire = "job" }, { work = "7d" }] },
          { name = "B", extends = "A", start = "68h", wait = { poll = "10m" } },
        ]
        expect = [{ grant = { worker = "B", at = "167h..167h11m" } }]
    "#;
    assert!(output(&["check"], text).starts_with("ok "));
}

#[test]
fn times_of_day_are_shown_in_the_zone_of_the_start() {
    let text = format!("starts = 2026-03-02T14:03:22+01:00\n{}", JOB.replace("\"1s\"", "14:03:23"));
    assert_eq!(
        output(&["run"], &text),
        output(&["run"], JOB).replace("lock at 10 s.", "lock at 14:03:32 (10 s).")
    );
    assert!(output(&["run", "--format=svg"], &text).contains(">14:03:22<"));
    assert_refused("run", text.replace("14:03:23", "13:03:23"), "runs from 14:03:22 to 14:03:52");
}

#[test]
fn names_in_other_scripts_work_everywhere() {
    let named = |name: &str| JOB.replace("\"A\"", &format!("\"{name}\""));
    let report = |name: &str, format| {
        let margin = format!("--set=worker.{name}.margin=1s");
        let anchor = format!("--set=fault.gc.at={{ after = \"{name} claims\", plus = \"1s\" }}");
        output(&["run", "--format", format, &margin, &anchor], named(name))
    };
    // Each name is four columns wide.
    for name in ["東京", "Ko\u{308}ln", "узел"] {
        for format in ["table", "markdown"] {
            assert_eq!(report(name, format), report("Oslo", format).replace("Oslo", name), "{format}");
        }
        assert_eq!(output(&["run"], report(name, "toml")), report(name, "table"));
        assert!(report(name, "mermaid").contains(&format!(" as {name}\n")));
        let in_picture = timeline::svg::in_ascii(name);
        assert!(report(name, "svg").contains(&format!(">{in_picture}<")));
        let link = scenario::link::Link { text: Some(named(name)), ..Default::default() }.fragment();
        let opened =
            scenario::link::Link::parse(&link).and_then(|link| link.document()).expect("a valid link");
        let code = scenario::code::code(&opened.scenario().expect("a valid document"));
        assert!(link.is_ascii() && code[0].text.contains(name));
    }
}

#[test]
fn damaged_recordings_are_refused() {
    let recorded =
        |event: &str| format!("{JOB}[recording]\non = \"x\"\nevents = [\"1 A requests job\",\n\"{event}\"]");
    for command in ["run", "check", "lint"] {
        assert_refused(command, recorded("2 A acquires job x"), "expected a number, found \"x\"");
        assert_refused(command, recorded(""), "line 14, recording.events.1");
    }
    // The scenario can have been edited since.
    assert_refused("check", recorded("2 A requests other"), "the scenario has no lock \"other\"");
    let ran = on_file(&["run"], recorded("2 C requests job"));
    assert_eq!(ran.stdout, output(&["run"], JOB));
    assert!(ran.stderr.starts_with("warning: ") && ran.stderr.contains("no process \"C\""), "{}", ran.stderr);
}

#[test]
fn recordings_of_real_servers_are_accepted() {
    for path in crate::folders::entries(root().join("assets/recorded")).expect("list the recordings") {
        let story = path.file_stem().and_then(|name| scenario::story(name.to_str()?)).expect("its story");
        let recording = std::fs::read_to_string(path).expect("read the recording");
        output(&["run"], format!("{}\n{recording}", story.text));
    }
}

#[test]
fn a_piece_can_be_formatted_but_not_changed() {
    let mut piece: Value = serde_json::from_str(&output(&["odds", VARY, "--shard=1/1"], JOB)).expect("JSON");
    let (expected, text) = (output(&["odds", VARY], JOB), format!("\u{feff}{piece:#}"));
    assert_eq!(output(&["merge"], &text), expected);
    assert_eq!(output(&["merge"], utf16(&text, u16::to_le_bytes)), expected);
    assert_refused("merge", &text[..text.len() / 2], "cut off");
    assert_refused("merge", text.replace("15s", "16s"), "checksum");
    piece["results"][0][1][0] = json!(1);
    assert_refused("merge", piece.to_string(), "checksum");
}

#[test]
fn a_piece_without_a_checksum_must_be_consistent() {
    let mut piece: Value = serde_json::from_str(&output(&["odds", VARY, "--shard=1/1"], JOB)).expect("JSON");
    piece.as_object_mut().expect("an object").remove("checksum");
    let text = piece.to_string();
    assert!(output(&["merge", "--csv"], &text).contains(",harm,true,"));
    assert_refused("merge", text.replacen("\"harm\"", "\"safe\"", 1), "impossible values");
    let mut unexamined = piece.clone();
    let interval = &mut unexamined["results"][1][1][1][0];
    (interval[1], interval[5]) = ("unknown".into(), Value::Null);
    assert_refused("merge", unexamined.to_string(), "is incomplete");
    piece["results"].as_array_mut().expect("a list").pop();
    assert_refused("merge", piece.to_string(), "results are missing");
}

/// Its runs were not continued until they had settled.
#[test]
fn a_piece_of_an_earlier_release_is_examined_again() {
    let ran = on_file(&["merge", "--csv"], OLD_PIECE);
    assert_eq!((ran.code, ran.stdout), (Some(0), output(&["odds", VARY, "--csv"], JOB)));
    assert!(ran.stderr.contains("from an earlier release"), "{}", ran.stderr);
}

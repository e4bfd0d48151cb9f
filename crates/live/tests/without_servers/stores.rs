//! The shell scripts of stores must not continue after an error.

use crate::scripts::{Ran, bash, prints, stops, store};

/// Shell functions replace the programs, and fail for one argument.
#[test]
fn shell_scripts_of_stores_stop_at_an_error() {
    const PROGRAMS: &str = r#"
        answer() { case " $* " in *" $fails "*) echo failed >&2; return 1 ;; esac; echo "$1"; }
        sg_persist() { answer '  0x2a' "$@"; }
        s2() { answer 7 "$@"; }
        aws() { answer etag "$@"; }
        jq() { answer '{}' "$@"; }"#;
    let folder = tempfile::tempdir().unwrap();
    for (kind, argument) in [
        ("reservation", "--read-keys"),
        ("reservation", "--preempt-abort"),
        ("stream", "check-tail"),
        ("s3-manifest", "nonce"),
    ] {
        let run = |fails| {
            let script = format!("fails={fails}{PROGRAMS}\n{}echo working", store(kind));
            Ran::of(&mut bash(folder.path(), &script))
        };
        prints(&run("nothing"), "working");
        stops(&run(argument), "failed");
    }
}

//! Tests of `--format png`, whose renderer the quick tests leave out.

use crate::common::{good, written};

/// Returns the width and the height from a PNG's header.
fn size_of(png: &[u8]) -> (u32, u32) {
    assert_eq!(png.get(..8), Some(b"\x89PNG\r\n\x1a\n".as_slice()), "not a PNG");
    let number = |at: usize| u32::from_be_bytes(png[at..at + 4].try_into().expect("four bytes"));
    (number(16), number(20))
}

/// A PNG has two pixels for each CSS pixel, and is not empty.
#[test]
#[ignore = "needs a font: `cargo xtask test system` runs it"]
fn a_png_is_the_picture_in_pixels() {
    let height = |svg: String| -> u32 {
        let (_, rest) = svg.split_once(" height=\"").expect("the SVG has a height");
        rest.split('"').next().and_then(|number| number.parse().ok()).expect("a number")
    };
    for width in ["1000", "700"] {
        let tall = height(good(&["run", "billing", "--format", "svg", "--width", width]));
        let light = written(&["billing", "--format", "png", "--width", width]);
        assert_eq!(size_of(&light), (2 * width.parse::<u32>().expect("a number"), 2 * tall));
        let dark = written(&["billing", "--format", "png", "--width", width, "--theme", "dark"]);
        assert_eq!(size_of(&dark), size_of(&light));
        // An empty picture of this size has only a few kB.
        assert!(light.len() > 30_000 && dark.len() > 30_000 && light != dark);
    }
}

/// Runs the command in a pseudo-terminal.
#[cfg(unix)]
#[test]
fn a_png_is_not_for_a_terminal() {
    let terminal = nix::pty::openpty(None, None).expect("open a pseudo-terminal");
    let ran = std::process::Command::new(env!("CARGO_BIN_EXE_fencepost"))
        .args(["run", "billing", "--format", "png"])
        .stdout(terminal.slave)
        .output()
        .expect("run the command");
    let told = String::from_utf8_lossy(&ran.stderr);
    assert!(told.contains("error: cannot write a PNG to a terminal; use --output FILE"), "{told}");
    assert_eq!(ran.status.code(), Some(2));
}

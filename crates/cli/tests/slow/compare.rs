//! `fencepost compare` with all of its rows.

use std::process::Command;

use crate::terminal::on_terminal;

#[test]
fn the_output_of_the_manuals_example_fits_a_screen() {
    let mut command = Command::new(env!("CARGO_BIN_EXE_fencepost"));
    command.args(["compare", "billing", "--no-fence"]);
    let ran = on_terminal(command);
    let output = ran.stdout;
    assert_eq!(ran.code, Some(0), "{}", ran.stderr);
    assert!(output.lines().all(|line| line.chars().count() <= 90), "{output}");
    assert!(output.lines().count() <= 60, "{output}");
}

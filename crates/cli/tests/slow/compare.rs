//! `fencepost compare` with all of its rows.

use crate::common::good;

#[test]
fn the_output_of_the_manuals_example_fits_a_screen() {
    let output = good(&["compare", "billing", "--no-fence"]);
    assert!(output.lines().all(|line| line.chars().count() <= 90), "{output}");
    assert!(output.lines().count() <= 60, "{output}");
}

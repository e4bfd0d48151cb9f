//! Passes the errors of requests to the lock service from a built-in worker to the main process.

use crate::machine::secrets::masked;

/// Start of a line with an error. The other lines of a worker start with a time.
const START: &str = "failed ";

/// Prints an error as a line of the worker's output.
pub(crate) fn print(why: &str) {
    println!("{START}{}", masked(why).replace('\n', " "));
}

/// Returns the error in a line of a worker's output.
pub(crate) fn read(line: &str) -> Option<&str> {
    line.strip_prefix(START)
}

//! The program `fencepost-live`. It pauses processes with signals, which only Unix has.

#[cfg(unix)]
use fencepost_live::main;

#[cfg(not(unix))]
fn main() -> std::process::ExitCode {
    eprintln!("error: fencepost live needs Linux or macOS");
    std::process::ExitCode::from(2)
}

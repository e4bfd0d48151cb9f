//! Runs a command after each long step. `.ci/run` saves its cache in this way, so that a stopped run keeps its builds.

use std::env;
use std::sync::Mutex;
use std::time::Duration;

use crate::log;
use crate::process::{Output, Program};
use crate::project::Project;

/// Variable with a command for `sh`.
const VARIABLE: &str = "FENCEPOST_AFTER_LONG_STEP";
const LONG: Duration = Duration::from_secs(60);

/// Runs the command, if there is one. Its failure is not that of the step.
pub(super) fn after_step(project: &Project, took: Duration) {
    static ONE_AT_A_TIME: Mutex<()> = Mutex::new(());
    let Some(command) = env::var_os(VARIABLE) else { return };
    if took < LONG {
        return;
    }
    let _turn = ONE_AT_A_TIME.lock();
    let shell = Program::new("sh").arg("-c").arg(command).dir(&project.root);
    if let Err(error) = shell.deadline_secs(300).output(Output::CapturedAndPrinted).succeed() {
        log::line(format!("      continuing, although {error:#}"));
    }
}

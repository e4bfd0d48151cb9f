//! Records how real servers behave (`tests/conformance`).

use std::fs;

use anyhow::{Context as _, Result};

use crate::log;
use crate::process::{Output, Program};
use crate::project::Project;
use crate::servers;

/// Isolates the servers: they listen in a network of their own, where no port is in use, and they end with this
/// program, however that ends.
const ISOLATED: [&str; 9] = [
    "--user",
    "--map-user=1000",
    "--map-group=1000",
    "--keep-caps",
    "--net",
    "--pid",
    "--fork",
    "--kill-child",
    "--mount-proc",
];

/// Returns the folders that the wanted systems need; none stands for all.
fn needed(wanted: &[String]) -> Vec<&str> {
    let are_job_libraries = wanted.iter().all(|name| ["bullmq", "celery"].contains(&name.as_str()));
    if wanted.is_empty() || !are_job_libraries {
        return Vec::new();
    }
    wanted.iter().map(String::as_str).chain(["redis-8"]).collect()
}

/// Records the wanted systems, or all of them.
pub(crate) fn run(project: &Project, wanted: &[String]) -> Result<()> {
    Program::new("unshare").args(ISOLATED).arg("true").succeed().context(
        "the servers need Linux and permission to create namespaces; in a container, that is `--privileged`",
    )?;
    let servers = project.servers();
    servers::install(project, &needed(wanted))?;
    project.cargo(&["build", "--package", "fencepost-conformance"]).output(Output::Inherited).succeed()?;
    let data = project.target().join("conformance");
    let _ = fs::remove_dir_all(&data); // An interrupted run leaves its data.
    fs::create_dir_all(&data)?;
    Program::new("unshare")
        .args(ISOLATED)
        .arg(project.target().join("debug/fencepost-conformance"))
        .args(wanted)
        .env("FENCEPOST_SERVERS", &servers)
        .env("FENCEPOST_RUN", &data)
        .deadline_secs(3_600)
        .output(Output::Inherited)
        .succeed()
        .with_context(|| {
            format!("the recording is incomplete; {} has the logs of the servers", data.display())
        })?;
    let _ = fs::remove_dir_all(&data);
    log::line(
        "Run `UPDATE=1 cargo test -p fencepost-tests --test all conformance::` to update docs/evidence/conformance.md.",
    );
    Ok(())
}

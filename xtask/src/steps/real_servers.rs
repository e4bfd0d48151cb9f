//! Steps that run scenarios on real servers, and install these first.

use anyhow::Result;

use super::Context;
use super::native::{WITH_NETWORK, cargo_program};
use crate::{servers, test_report};

/// Runs the story `billing` on etcd and PostgreSQL.
pub(super) fn once(context: &Context<'_>) -> Result<()> {
    servers::install(context.project, &["etcd-3.4", "postgresql-18"])?;
    test(context, &["--test", "live", "a_fence_in_postgresql_rejects_the_late_chunk"])
}

/// Runs all scenarios, workers and code samples.
pub(super) fn all(context: &Context<'_>) -> Result<()> {
    let wanted =
        ["tools", "go", "etcd-3.4", "redis-6", "redis-8", "postgresql-18", "patroni", "debian", "debian-13"];
    servers::install(context.project, &wanted)?;
    // The servers should not slow each other down.
    test(context, &["--test", "live", "--", "--test-threads=3"])
}

fn test(context: &Context<'_>, args: &[&str]) -> Result<()> {
    let test = cargo_program(context, &["test", "--quiet", "--features", "fencepost-live/servers"]);
    test_report::run(test.args(WITH_NETWORK).args(args).env("FENCEPOST_SERVERS", context.project.servers()))
}

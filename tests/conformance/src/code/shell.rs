//! Shell scripts. A line that is inserted before one of their comments causes a fault, or stands for the work.

use std::fs;

use anyhow::{Context as _, Result, ensure};

use super::{all_situations, before, store, text};
use crate::aws::{self, Bucket, DynamoDb};
use crate::recording::Observed;
use crate::server::{Server, installed};
use crate::{consul, etcd, redis};

const WORK: &str = "echo working";

/// Lease of all locks. A renewal is due after at most half of it, and must end within the other half.
const TTL_SECONDS: u64 = 30;

/// Pauses the server until the script ends, and prints how long that took.
const SILENCE: &str = "kill -STOP $server; SECONDS=0; trap 'echo waited $SECONDS; kill -CONT $server' EXIT";

/// Pauses the server and then kills it, for scripts without a time limit of their own.
const SILENCE_THEN_END: &str =
    "kill -STOP $server; (sleep 5; kill -KILL $server) & export AWS_MAX_ATTEMPTS=1";

pub(super) fn consul() -> Result<Observed> {
    let datacenter = consul::Datacenter::new(&consul::systems()[0], 1)?;
    Shell::new(&datacenter.0[0], &[]).lock("kind = \"consul\"", "ask -X PUT $consul/session/destroy/$session")
}

pub(super) fn dynamodb_item() -> Result<Observed> {
    let dynamodb = DynamoDb::new()?;
    let settings = aws::environment("http://localhost:8000");
    Shell::new(&dynamodb.0, &settings)
        .lock("kind = \"dynamodb-item\"", "aws dynamodb delete-table --table-name locks")
}

pub(super) fn etcd() -> Result<Observed> {
    let cluster = etcd::Cluster::new(&etcd::systems()[0], 1, &[])?;
    let server = &cluster.members[0];
    let settings = [("ETCDCTL_ENDPOINTS", format!("http://{}:2379", server.host.address()))];
    Shell::new(server, &settings).lock("kind = \"etcd\"", "etcdctl lease revoke $lease")
}

pub(super) fn redis(lock: &str) -> Result<Observed> {
    let redis = redis::Redis::new(&redis::systems()[1], &["--save", ""])?;
    let error = "trap 'redis-cli CONFIG SET min-replicas-to-write 0' EXIT; redis-cli CONFIG SET min-replicas-to-write 1";
    Shell::new(&redis.server, &[]).lock(lock, error)
}

pub(super) fn dynamodb_store() -> Result<Observed> {
    let dynamodb = DynamoDb::new()?;
    let settings = aws::environment("http://localhost:8000");
    let (shell, script) = (Shell::new(&dynamodb.0, &settings), store("dynamodb")? + WORK);
    shell.works(&format!("token=5\n{script}"))?;
    shell.stops(&format!("token=4\n{script}"))?;
    let script = format!("token=6\n{script}");
    // The write has a lower token than the fence, as after a takeover.
    shell.stops(&before(&script, "# Write", "token=5")?)?;
    shell.works(&script)?;
    for fault in ["aws dynamodb delete-table --table-name billing", SILENCE_THEN_END] {
        shell.stops_after(&script, "# Write", fault)?;
    }
    Ok(all_situations())
}

pub(super) fn s3_manifest() -> Result<Observed> {
    let bucket = Bucket::new()?;
    let settings = aws::environment("http://localhost:9000");
    let shell = Shell::new(&bucket.0, &settings);
    let script = format!("bucket=bucket\n{}{WORK}", store("s3-manifest")?);
    shell.works(&script)?;
    // Another worker replaces the manifest; the bucket does not exist; the server is silent.
    for fault in ["put", "bucket=missing", SILENCE_THEN_END] {
        shell.stops_after(&script, "# Write", fault)?;
    }
    Ok(all_situations())
}

/// Runs scripts on the host of a server.
struct Shell<'a> {
    server: &'a Server,
    settings: &'a [(&'a str, String)],
}

impl<'a> Shell<'a> {
    fn new(server: &'a Server, settings: &'a [(&'a str, String)]) -> Self {
        Self { server, settings }
    }

    /// Runs the script of a lock in all situations. After the line `error`, the server answers with errors.
    fn lock(&self, lock: &str, error: &str) -> Result<Observed> {
        let script = text(&format!("{lock}, ttl = \"{TTL_SECONDS}s\""), "", "unfenced")?;
        let acquires = before(&script, "# Renew", "echo working $token")?;
        let token = || -> Result<Option<u64>> {
            let said = self.works(&acquires)?;
            Ok(said.lines().find_map(|line| line.strip_prefix("working ")).map(str::parse).transpose()?)
        };
        let (first, second) = (token()?, token()?);
        ensure!(first < second || !script.contains("$token"), "token {second:?} after {first:?}");

        self.works(&before(&script, "# Renew", "echo working; exit")?)?;
        self.stops(&acquires)?;

        // Each run has a lock of its own, because a run that stops does not release it.
        let renews = before(&script, "# Release", WORK)?;
        self.stops_after(&acquires.replace("job", "job1"), "# Acquire", error)?;
        self.stops_after(&renews.replace("job", "job2"), "# Renew", error)?;
        self.stops_after(&acquires.replace("job", "job3"), "# Acquire", SILENCE)?;
        let said = self.stops_after(&renews.replace("job", "job4"), "# Renew", SILENCE)?;
        let waited = said.lines().find_map(|line| line.strip_prefix("waited ")).context("no time")?;
        ensure!(waited.parse::<u64>()? < TTL_SECONDS / 2, "the renewal waited {waited} s");
        Ok(all_situations())
    }

    fn works(&self, script: &str) -> Result<String> {
        let (status, said) = self.run(script)?;
        ensure!(status == Some(0) && said.contains("working"), "does not work: {said}");
        Ok(said)
    }

    fn stops(&self, script: &str) -> Result<String> {
        let (status, said) = self.run(script)?;
        ensure!(status == Some(1) && !said.contains("working"), "does not stop: {said}\n{script}");
        Ok(said)
    }

    /// Checks that a script reaches a fault before a comment, and then stops.
    fn stops_after(&self, script: &str, comment: &str, fault: &str) -> Result<String> {
        let said = self.stops(&before(script, comment, &format!("{fault} || exit 2; echo fault"))?)?;
        ensure!(said.contains("fault\n"), "stops before `{fault}`: {said}");
        Ok(said)
    }

    /// Returns the exit status and the output of a script.
    fn run(&self, script: &str) -> Result<(Option<i32>, String)> {
        let folder = crate::server::folder()?;
        fs::write(folder.join("code.sh"), script)?;
        let programs = ["redis-8/bin", "etcd-3.4/bin", "consul/bin", "aws/bin", "tools/bin"];
        let path = programs.map(|folder| format!("{}:", installed(folder))).concat();
        let mut command = self.server.host.command("bash");
        command.env("PATH", path + &std::env::var("PATH").unwrap_or_default());
        command.env("server", self.server.id()?.to_string()).envs(self.settings.iter().cloned());
        let output = command.arg("code.sh").current_dir(folder).output()?;
        let said = [output.stdout, output.stderr].concat();
        Ok((output.status.code(), String::from_utf8_lossy(&said).into_owned()))
    }
}

//! Runs scenarios on real servers. `cargo xtask test live` installs them and sets `FENCEPOST_SERVERS`.

#![allow(clippy::disallowed_methods, reason = "real processes need real time")]

mod code;
mod evidence;
mod scripts;
mod shared;
mod staging;

use std::ffi::{OsStr, OsString};
use std::fs;
use std::net::TcpListener;
use std::path::{Path, PathBuf};
use std::process::{Command, Output, Stdio};
use std::time::{Duration, Instant};

use document::Document;
use scenario::{Run, Verdict, simulate};

/// Folders with programs, below `FENCEPOST_SERVERS`.
const PROGRAMS: [&str; 5] = ["etcd-3.4/bin", "redis-8/bin", "postgresql-18/bin", "tools/bin", "go/bin"];

fn servers() -> PathBuf {
    std::env::var_os("FENCEPOST_SERVERS").expect("start this test with `cargo xtask test live`").into()
}

fn program(name: &str) -> String {
    let folder =
        PROGRAMS.iter().map(|folder| servers().join(folder)).find(|folder| folder.join(name).is_file());
    folder.unwrap_or_else(|| panic!("{name} is not installed")).join(name).display().to_string()
}

fn postgres_programs() -> PathBuf {
    servers().join("postgresql-18/bin")
}

fn pgbouncer(folder: &Path, settings: &str) -> servers::Program {
    fs::write(folder.join("pgbouncer.ini"), settings).unwrap();
    let debian = servers().join("debian/usr");
    let pooler = servers::Program::new("PgBouncer", debian.join("sbin/pgbouncer"), folder).without_root();
    let libraries = debian.join(format!("lib/{}-linux-gnu", std::env::consts::ARCH));
    pooler.args(["pgbouncer.ini"]).variable("LD_LIBRARY_PATH", libraries)
}

fn example(name: &str) -> String {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("examples").join(name).display().to_string()
}

/// Returns the path of a file in `tests/workers`.
fn worker_file(name: &str) -> String {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/workers").join(name).display().to_string()
}

/// Returns the command of the worker for Redis, with these habits.
fn redis_worker(habits: &str) -> String {
    format!("{} '{}' {habits}", program("python3"), worker_file("redis_worker.py"))
}

/// Returns the command of the worker for etcd, with this prefix for its key.
fn etcd_worker(prefix: &str) -> String {
    format!("sh '{}' {prefix}", worker_file("etcd_worker.sh"))
}

/// Runs the scenario of `tests/workers` with commands for A and B. An empty command leaves the built-in worker.
fn with_workers(commands: [&str; 2], arguments: &[&str], variables: &[(&str, &str)]) -> Live {
    let mut all = vec![worker_file("scenario.toml")];
    let workers = ["A", "B"].into_iter().zip(commands).filter(|(_, command)| !command.is_empty());
    all.extend(workers.map(|(name, command)| format!("--worker={name}={command}")));
    let all: Vec<&str> = all.iter().map(String::as_str).chain(arguments.iter().copied()).collect();
    live_by(&all, |command| command.envs(variables.iter().copied()).output().unwrap())
}

/// Result of a run.
struct Live {
    /// Standard output and standard error.
    text: String,
    /// Contents of the files in all formats.
    files: String,
    code: Option<i32>,
    /// The run as it was recorded and as it is simulated, unless it failed.
    runs: Option<(Run, Run)>,
}

impl Live {
    fn recorded(&self) -> &Run {
        &self.runs.as_ref().unwrap_or_else(|| panic!("{}", self.text)).0
    }
    fn simulated(&self) -> &Run {
        &self.runs.as_ref().unwrap_or_else(|| panic!("{}", self.text)).1
    }
    #[track_caller]
    fn exits(&self, code: i32) -> &Self {
        assert_eq!(self.code, Some(code), "{}", self.text);
        self
    }
    #[track_caller]
    fn says(&self, text: &str) {
        assert!(self.text.contains(text), "`{text}` is not in:\n{}", self.text);
    }
}

/// Returns a value for `PATH` with all servers.
fn path() -> OsString {
    let own = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/servers");
    let system = std::env::var_os("PATH").unwrap_or_default();
    let programs = PROGRAMS.iter().map(|folder| servers().join(folder)).chain([own]);
    std::env::join_paths(programs.chain(std::env::split_paths(&system))).unwrap()
}

fn command(arguments: &[&str], path: &OsStr, folder: &Path) -> Command {
    let mut command = Command::new(env!("CARGO_BIN_EXE_fencepost-live"));
    command.args(arguments).env("PATH", path).env("TMPDIR", folder).stdin(Stdio::null());
    command
}

fn live(arguments: &[&str]) -> Live {
    live_with_path(arguments, &path())
}

fn live_with_path(arguments: &[&str], path: &OsStr) -> Live {
    live_by(arguments, |command| command.env("PATH", path).output().unwrap())
}

/// Lets `run` run the program, and checks that it leaves no process and no data.
fn live_by(arguments: &[&str], run: impl FnOnce(&mut Command) -> Output) -> Live {
    let folder = tempfile::tempdir().unwrap();
    let files =
        ["toml", "json", "md", "svg"].map(|format| folder.path().join("recorded").with_extension(format));
    let mut command = command(arguments, &path(), folder.path());
    let output = run(command.args(files.iter().flat_map(|file| [OsStr::new("--output"), file.as_os_str()])));
    let text =
        [output.stdout, output.stderr].map(|text| String::from_utf8_lossy(&text).into_owned()).join("\n");
    let runs = fs::read_to_string(&files[0]).ok().map(|text| {
        let scenario = Document::parse(&text).unwrap().scenario().unwrap();
        (Run::recorded(&scenario, scenario.recording.as_ref().unwrap()).unwrap(), simulate(&scenario))
    });
    let texts = files.iter().filter_map(|file| fs::read_to_string(file).ok()).collect();
    files.iter().for_each(|file| drop(fs::remove_file(file)));
    let left: Vec<_> = fs::read_dir(folder.path()).unwrap().map(|entry| entry.unwrap().path()).collect();
    assert!(left.is_empty(), "{left:?} is left\n{text}");
    nothing_runs_in(folder.path());
    Live { text, files: texts, code: output.status.code(), runs }
}

/// Returns the commands of the processes that run in this folder or have it in their environment. Redis and
/// PostgreSQL overwrite their environment, and a user's command runs in another folder.
fn processes_in(folder: &Path) -> Vec<String> {
    let text = |file: PathBuf| String::from_utf8_lossy(&fs::read(file).unwrap_or_default()).into_owned();
    let uses_folder = |process: &PathBuf| {
        fs::read_link(process.join("cwd")).is_ok_and(|current| current.starts_with(folder))
            || text(process.join("environ")).contains(folder.to_str().unwrap())
    };
    let processes = fs::read_dir("/proc").unwrap().flatten().map(|process| process.path());
    let commands = processes.filter(uses_folder).map(|process| text(process.join("cmdline")));
    commands.map(|command| command.trim_end_matches('\0').replace('\0', " ")).collect()
}

/// Checks that these processes end soon.
#[track_caller]
fn nothing_runs_in(folder: &Path) {
    let start = Instant::now();
    while !processes_in(folder).is_empty() && start.elapsed() < Duration::from_secs(10) {
        std::thread::sleep(Duration::from_millis(50));
    }
    assert_eq!(processes_in(folder), Vec::<String>::new());
}

/// Returns the numbers of a verdict that do not depend on exact times.
fn counts(verdict: &Verdict) -> [u64; 7] {
    let Verdict { stale_accepted, corrupting, stale_rejected, valid_rejected, duplicates, .. } = *verdict;
    let Verdict { unlocked_accepted, token_regressions, .. } = *verdict;
    [
        stale_accepted,
        corrupting,
        stale_rejected,
        valid_rejected,
        duplicates,
        unlocked_accepted,
        token_regressions,
    ]
}

#[track_caller]
fn agrees(live: &Live) {
    assert_eq!(counts(&live.recorded().verdict), counts(&live.simulated().verdict), "{}", live.text);
}

#[test]
fn a_fence_in_postgresql_rejects_the_late_chunk() {
    let live = live(&["billing", "--until", "25s"]);
    assert_eq!(live.code, Some(0), "{}", live.text);
    agrees(&live);
    assert_eq!(live.recorded().verdict.stale_rejected, 1);
    live.says("Recorded on etcd 3.4.16 and PostgreSQL 18.6");
    let tokens: Vec<_> = live.recorded().facts.leases.iter().map(|lease| lease.token).collect();
    assert_eq!(tokens, [Some(7), Some(12)], "the revisions of etcd are those of the scenario");
}

#[test]
fn without_a_fence_the_table_has_5000_duplicate_rows() {
    let live = live(&["billing", "--variant", "unfenced", "--until", "25s"]);
    assert_eq!(live.code, Some(1), "{}", live.text);
    agrees(&live);
    assert_eq!(live.recorded().verdict.duplicates, 5_000);
    live.says("The table \"billing\" has 5,000 duplicate rows.");
}

/// The server is killed and loses the lock, as in the model.
#[test]
fn a_crash_of_redis_loses_the_lock() {
    let live = live(&["redis", "--variant", "crash", "--until", "12s"]);
    agrees(&live);
    live.says("Recorded on Redis 8.8.0");
    assert!(live.recorded().verdict.lost_acks > 0, "{}", live.text);
}

/// A partition separates B from all servers for 5 s.
#[test]
fn a_queue_in_zookeeper_continues_after_a_partition() {
    let live = live(&["zookeeper", "--until", "30s"]);
    assert_eq!(live.code, Some(0), "{}", live.text);
    agrees(&live);
    live.says("Recorded on ZooKeeper 3.8");
}

#[test]
fn postgresql_issues_a_token_twice() {
    let live = live(&["postgres-row", "--until", "25s"]);
    agrees(&live);
    assert_eq!(live.recorded().verdict.token_regressions, 1);
}

#[test]
fn an_advisory_lock_survives_a_pause() {
    let set = ["--set", "store.billing.kind=unfenced"];
    let live = live(&[&["redis", "--on", "postgres-advisory", "--until", "24s"], &set[..]].concat());
    assert_eq!(live.code, Some(0), "{}", live.text);
    agrees(&live);
    assert_eq!(live.recorded().facts.leases.len(), 1, "the connection of a paused worker stays open");
}

/// The worker renews its lease after a pause, and never looks at the answer.
#[test]
fn a_worker_in_python_that_ignores_the_loss_is_caught() {
    let worker = format!("A={} {}", program("python3"), example("careless.py"));
    let live = live(&["billing", "--until", "25s", "--worker", &worker]);
    assert_eq!(live.code, Some(1), "{}", live.text);
    let run = live.recorded();
    assert!(run.verdict.stale_accepted >= 3, "{}", live.text);
    let late = run.facts.writes.iter().filter(|write| write.stale);
    assert!(late.clone().all(|write| run.name(write.worker) == "A" && write.at.as_micros() > 18_000_000));
}

/// The worker checks its lease before each write, but is paused between the check and the write.
#[test]
fn a_careful_worker_in_node_sends_one_late_write() {
    let worker = format!("A={} {}", program("node"), example("careful.mjs"));
    let live = live(&["billing", "--until", "25s", "--worker", &worker]);
    assert_eq!(live.recorded().verdict.stale_accepted, 1, "{}", live.text);
}

#[test]
fn a_worker_in_go_takes_part_unless_a_fault_sets_its_clock() {
    let folder = tempfile::tempdir().unwrap();
    let worker = folder.path().join("worker");
    let mut build = Command::new(program("go"));
    build.args(["build", "-o"]).arg(&worker).arg(example("worker.go")).env("CGO_ENABLED", "0");
    build.env("GOCACHE", folder.path().join("cache")).env("GOPATH", folder.path().join("path"));
    assert!(build.status().unwrap().success());
    let worker = worker.display();
    let live_with = |name: &str, until| {
        live(&[
            "billing",
            "--until",
            until,
            "--set=fault.a-pause.for=500ms",
            "--worker",
            &format!("{name}={worker}"),
        ])
    };
    let run = live_with("A", "5s");
    assert_eq!(run.code, Some(0), "{}", run.text);
    assert!(run.recorded().facts.writes.iter().any(|write| run.recorded().name(write.worker) == "A"));
    let refused = live_with("B", "20s");
    assert_eq!(refused.code, Some(2));
    refused.says("--worker B (fault b-clock): a fault sets the clock of this worker, but Go programs");
}

#[test]
fn a_fault_sets_the_clock_of_a_foreign_worker() {
    let folder = tempfile::tempdir().unwrap();
    let code = folder.path().join("clock.py");
    let lines = "import time\nstart = time.time() - time.monotonic()\nprint('{\"event\": \"acquired\"}', flush=True)\n\
                 while time.time() - time.monotonic() - start > -2: time.sleep(0.1)\n\
                 print('{\"event\": \"wrote\"}', flush=True)\n";
    fs::write(&code, lines).unwrap();
    let worker = format!("B={} {}", program("python3"), code.display());
    let set = ["--set", "fault.b-clock.at=2s", "--set", "fault.b-dies.enabled=false"];
    let live = live(&[&["billing", "--until", "4s", "--worker", &worker], &set[..]].concat());
    let run = live.recorded();
    let written = run.facts.writes.iter().find(|write| run.name(write.worker) == "B");
    assert!(written.is_some_and(|write| write.at.as_micros() >= 2_000_000), "{}", live.text);
}

#[test]
fn a_running_server_is_used_and_cleaned() {
    let (address, folder) = (servers::reserve_address().unwrap(), tempfile::tempdir().unwrap());
    let port = address.port().to_string();
    let mut server =
        servers::redis::server("Redis", program("redis-server").as_ref(), address, folder.path());
    server.start().unwrap();
    let live = live(&[
        "redis",
        "--variant",
        "crash",
        "--until",
        "8s",
        "--endpoint",
        &format!("redis://127.0.0.1:{port}"),
    ]);
    let keys = Command::new(program("redis-cli")).args(["-p", &port, "dbsize"]).output().unwrap();
    assert_eq!(live.code, Some(0), "{}", live.text);
    live.says("Fault n1-crash is skipped");
    assert_eq!(String::from_utf8_lossy(&keys.stdout).trim(), "0");
}

#[test]
fn what_prevents_a_run_is_named() {
    let refused = |arguments: &[&str], text: &str| {
        let live = live(arguments);
        assert_eq!(live.code, Some(2), "{}", live.text);
        live.says(text);
    };
    refused(&["billing", "--worker", "A=false"], "A has ended (exit status: 1)");
    refused(&["billing", "--endpoint", "http://127.0.0.1:9"], "127.0.0.1:9");
}

/// Returns a folder with the programs that the scenario `billing` needs, except etcd.
fn programs_without_etcd() -> tempfile::TempDir {
    let programs = tempfile::tempdir().unwrap();
    for name in ["postgres", "initdb", "unshare", "sh"] {
        let target = which::which(name).unwrap_or_else(|_| program(name).into());
        std::os::unix::fs::symlink(target, programs.path().join(name)).unwrap();
    }
    programs
}

#[test]
fn a_missing_server_is_named() {
    let live = live_with_path(&["billing"], programs_without_etcd().path().as_os_str());
    assert_eq!(live.code, Some(2), "{}", live.text);
    live.says("`etcd` is not installed");
    live.says("--endpoint");
}

/// Only n2 gets a port that is in use. If all members failed, the error could name any of them.
#[test]
fn a_port_in_use_is_named_with_its_server() {
    let listener = TcpListener::bind("127.0.0.1:0").unwrap();
    let (address, etcd) = (listener.local_addr().unwrap(), program("etcd"));
    let script = format!(
        r#"#!/bin/sh
        [ "$1" = --name=n2 ] && set -- "$@" --listen-client-urls=http://{address}
        exec "{etcd}" "$@""#
    );
    let programs = programs_without_etcd();
    let file = programs.path().join("etcd");
    fs::write(&file, script).unwrap();
    fs::set_permissions(&file, std::os::unix::fs::PermissionsExt::from_mode(0o755)).unwrap();
    let live = live_with_path(&["billing"], programs.path().as_os_str());
    assert_eq!(live.code, Some(2), "{}", live.text);
    live.says("n2 has ended");
    live.says(&format!("{address}: bind: address already in use"));
}

/// Nothing survives the program, even if it is killed.
#[test]
fn servers_and_workers_end_with_the_program() {
    let folder = tempfile::tempdir().unwrap();
    let mut program = command(&["billing"], &path(), folder.path()).stderr(Stdio::piped()).spawn().unwrap();
    let mut text = std::io::BufReader::new(program.stderr.take().unwrap());
    let mut line = String::new();
    while !line.starts_with("Running") {
        line.clear();
        assert!(std::io::BufRead::read_line(&mut text, &mut line).unwrap() > 0);
    }
    let processes = processes_in(folder.path());
    let count = |name| processes.iter().filter(|command| command.contains(name)).count();
    assert_eq!(count("bin/etcd"), 3, "{processes:?}");
    assert_eq!(
        count("fencepost-live role"),
        5,
        "A, B, C, the sweeper and the background writes: {processes:?}"
    );
    program.kill().unwrap();
    program.wait().unwrap();
    nothing_runs_in(folder.path());
}

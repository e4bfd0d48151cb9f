//! Installs real servers, for the recordings in `tests/conformance` and the tests of `fencepost live`.

use std::path::Path;

use anyhow::{Context as _, Result};

use crate::log;
use crate::process::{self, Program};
use crate::project::Project;
use crate::setup::{cache, conda, debian, npm};

/// Folders with packages of conda-forge, which need no administrator.
const CONDA: [(&str, &[&str]); 15] = [
    ("tools", &["python=3.12", "nodejs=26", "openjdk=21", "moto=5.1", "flask", "flask-cors"]),
    ("aws", &["awscli"]),
    ("go", &["go=1.26"]),
    ("etcd-3.4", &["etcd=3.4.16"]),
    ("redis-6", &["redis-server=6.2"]),
    ("redis-7", &["redis-server=7.2"]),
    ("redis-8", &["redis-server=8.8"]),
    ("valkey-9", &["valkey-server=9.1"]),
    ("postgresql-15", &["postgresql=15.18"]),
    ("postgresql-16", &["postgresql=16.14"]),
    ("postgresql-17", &["postgresql=17.10"]),
    ("postgresql-18", &["postgresql=18.6"]),
    ("consul", &["consul=1.7.3"]),
    ("minio", &["minio-server=2025.01.20"]),
    ("kubernetes", &["kubernetes-server=1.34.3"]),
];

/// Job libraries from npm and PyPI. `tests/conformance/src/jobs` writes these versions into the recordings.
const BULLMQ: [&str; 2] = ["bullmq@6.9.0", "ioredis@6.2.0"];
const CELERY: [&str; 3] = ["celery==5.7.0", "kombu==5.7.0", "redis==8.2.1"];

/// Patroni from PyPI, for its sample.
const PATRONI: [&str; 1] = ["patroni[etcd3,psycopg3]==4.1.5"];

/// Packages of the installed Debian. Like the following ones, they are unpacked, not installed.
const PGBOUNCER: &[&str] = &["pgbouncer", "libc-ares2"];

/// Packages of Debian 13 for etcd 3.5 and for ZooKeeper 3.9. They also run on Debian 12.
const TRIXIE: &[&str] = &["etcd-server", "etcd-client", "libjctools-java", "libcommons-cli-java"];

/// Packages of ZooKeeper and Curator.
const ZOOKEEPER: &[&str] = &[
    "zookeeper",
    "libzookeeper-java",
    "libcurator-client-java",
    "libcurator-framework-java",
    "libcurator-recipes-java",
    "libnetty-java",
    "libdropwizard-metrics-java",
    "libsnappy-java",
    "libsnappy-jni",
    "libjackson2-core-java",
    "libjackson2-databind-java",
    "libjackson2-annotations-java",
    "libslf4j-java",
    "libguava-java",
    "libcommons-io-java",
];

/// Installs the wanted servers that are missing, or all of them, in a folder that all clones share.
pub(crate) fn install(project: &Project, wanted: &[&str]) -> Result<()> {
    let servers = &project.servers();
    let once = |name: &str, create: &dyn Fn(&Path) -> Result<()>| {
        if !wanted.is_empty() && !wanted.contains(&name) {
            return Ok(());
        }
        cache::once(&servers.join(name), |folder| {
            log::line(format!("Installing {name}"));
            create(folder).with_context(|| format!("cannot install {name}"))
        })
    };
    for (name, packages) in CONDA {
        once(name, &|folder| conda::install(folder, packages))?;
    }
    let path = process::path_with([servers.join("tools/bin")])?;
    for (name, redlock) in [("node-redlock-4", "redlock@4.2.0"), ("node-redlock-5", "redlock@5.0.0-beta.2")] {
        once(name, &|folder| npm::install(folder, &[redlock, "ioredis@5"], &path))?;
    }
    once("bullmq", &|folder| {
        conda::install(folder, &["nodejs=26"])?;
        npm::install(folder, &BULLMQ, &process::path_with([folder.join("bin")])?)
    })?;
    for (name, packages) in [("celery", CELERY.as_slice()), ("patroni", &PATRONI)] {
        once(name, &|folder| {
            conda::install(folder, &["python=3.11", "pip"])?;
            let pip = Program::new(folder.join("bin/python")).args(["-m", "pip", "install", "--quiet"]);
            pip.args(packages).deadline_secs(300).succeed().map(drop)
        })?;
    }
    once("debian", &|folder| debian::unpack(None, &[PGBOUNCER, ZOOKEEPER].concat(), folder))?;
    once("debian-13", &|folder| debian::unpack(Some("trixie"), &[TRIXIE, ZOOKEEPER].concat(), folder))
}

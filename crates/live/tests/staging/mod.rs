//! Runs on servers with TLS and passwords. No output and no file may contain a password.

mod servers;

use self::servers::{IN_URL, PASSWORD, Staging};
use crate::{Live, etcd_worker, program, redis_worker, with_workers, worker_file};

/// Everything that a user or a run has created in the database.
const OBJECTS: &str = "SELECT (SELECT count(*) FROM pg_class WHERE oid >= 16384) \
    + (SELECT count(*) FROM pg_proc WHERE oid >= 16384) + (SELECT count(*) FROM pg_namespace WHERE oid >= 16384)";

#[track_caller]
fn secret(live: Live) -> Live {
    for part in ["zebra", "quartz"] {
        assert!(!live.text.contains(part) && !live.files.contains(part), "{}\n{}", live.text, live.files);
    }
    live
}

/// Checks that a run with the built-in workers fails with this cause, and without a warning about its data.
#[track_caller]
fn refuses(arguments: &[&str], variables: &[(&str, &str)], cause: &str) {
    let live = secret(with_workers(["", ""], arguments, variables));
    live.exits(2).says(cause);
    assert!(!live.text.contains("Warning"), "{}", live.text);
}

/// The run ends before its pause, and leaves a busy machine enough time for a grant.
fn short_run(arguments: &[&str], variables: &[(&str, &str)]) -> Live {
    let arguments = [&["--on=postgres-row", "--until=2s", "--set=fault.f.at=3s"], arguments].concat();
    secret(with_workers(["", ""], &arguments, variables))
}

#[test]
fn redis_and_postgresql_are_used_with_tls() {
    let mut staging = Staging::new();
    let (redis, postgres) = (staging.redis(), staging.postgres());
    let [cacert, cert, key] = [("cacert", "ca.pem"), ("cert", "client.pem"), ("key", "client.key")]
        .map(|(option, file)| format!("--{option}={}", staging.file(file)));
    let lock = format!("--endpoint=rediss://:{IN_URL}@localhost:{redis}");
    let verified = format!("sslmode=verify-full&sslrootcert={}", staging.file("own.pem"));
    let store = format!("--endpoint=postgres://postgres:{IN_URL}@localhost:{postgres}/postgres?{verified}");
    let worker = redis_worker("careless key=mutex:% logs-its-settings");
    let live = secret(with_workers([&worker, &worker], &[&lock, &store, &cacert, &cert, &key], &[]));
    live.exits(1).says("postgres://postgres:***@127.0.0.1");
    assert_eq!(staging.redis_cli(redis, "DBSIZE"), "0", "also the counter of the library is deleted");

    let lock = format!("--endpoint=rediss://localhost:{redis}");
    let variables = [("REDISCLI_AUTH", PASSWORD)];
    let live = secret(with_workers(["", ""], &[&lock, &store, &cacert, &cert, &key], &variables));
    assert_eq!(live.exits(0).recorded().facts.leases.len(), 2);
    assert_eq!(staging.psql(postgres, OBJECTS), "0");

    refuses(&[&lock, &store, &cacert, &cert, &key], &[], "set REDISCLI_AUTH");
    refuses(
        &[&lock, &store, &cacert, &cert, &key],
        &[("REDISCLI_AUTH", "zebra-wrong")],
        "invalid username-password pair",
    );
    refuses(&[&lock, &store, &cert, &key], &variables, "--cacert");
    refuses(&[&lock, &store, &cacert], &variables, "client certificate");
    refuses(
        &[&lock.replace("localhost", "127.0.0.1"), &store, &cacert, &cert, &key],
        &variables,
        "not valid for name",
    );
    refuses(&[&lock.replace("rediss", "redis"), &store], &variables, "rediss://");
}

#[test]
fn sslmode_means_what_it_means_for_psql() {
    let mut staging = Staging::new();
    let port = staging.postgres();
    let url =
        |host, settings: &str| format!("--endpoint=postgres://postgres@{host}:{port}/postgres?{settings}");
    let [own, other] = ["own.pem", "ca.pem"].map(|file| format!("sslrootcert={}", staging.file(file)));
    let variables = [("PGPASSWORD", PASSWORD)];
    // The run ends before its pause, and leaves a busy machine enough time for a grant.
    let run = |endpoint: &str, variables: &[(&str, &str)]| {
        let arguments = ["--on=postgres-advisory", "--until=2s", "--set=fault.f.at=3s", endpoint];
        secret(with_workers(["", ""], &arguments, variables))
    };
    for settings in ["", "sslmode=require", &format!("sslmode=verify-ca&{own}")] {
        run(&url("127.0.0.1", settings), &variables).exits(0);
    }
    for (endpoint, cause) in [
        (url("localhost", "sslmode=disable"), "no encryption"),
        (url("localhost", "sslmode=verify-full"), "is not trusted"),
        (url("localhost", &format!("sslmode=require&{other}")), "is not trusted"),
        (url("127.0.0.1", &format!("sslmode=verify-full&{own}")), "not valid for name"),
    ] {
        refuses(&[&endpoint], &variables, cause);
    }
    let home = tempfile::tempdir().unwrap();
    let variables = [("PGPASSWORD", PASSWORD), ("HOME", home.path().to_str().unwrap())];
    let (endpoint, root) = (url("127.0.0.1", "sslmode=verify-ca"), home.path().join(".postgresql/root.crt"));
    refuses(&[&endpoint], &variables, "needs a root certificate");
    std::fs::create_dir(root.parent().unwrap()).unwrap();
    std::fs::copy(staging.file("ca.pem"), &root).unwrap();
    refuses(&[&endpoint], &variables, "is not trusted");
    std::fs::copy(staging.file("own.pem"), &root).unwrap();
    run(&endpoint, &variables).exits(0);
    refuses(&[&url("localhost", "")], &[], "set PGPASSWORD");
    refuses(&[&url("localhost", "")], &[("PGPASSWORD", "zebra-wrong")], "password authentication failed");
}

#[test]
fn without_sslmode_only_this_machine_is_trusted_unchecked() {
    let mut staging = Staging::new();
    let port = staging.postgres();
    let without_tls = staging.pgbouncer(port, "options");
    let url = |host, port| format!("--endpoint=postgres://postgres@{host}:{port}/postgres");
    let [own, other] = ["own.pem", "ca.pem"].map(|file| format!("--cacert={}", staging.file(file)));
    let variables = [("PGPASSWORD", PASSWORD)];
    // 0.0.0.0 reaches the servers of this test, but is no loopback address.
    refuses(&[&url("0.0.0.0", port)], &variables, "is not trusted");
    refuses(&[&url("0.0.0.0", port), &own], &variables, "not valid for name");
    refuses(&[&url("0.0.0.0", without_tls)], &variables, "offers no TLS");
    refuses(&[&url("localhost", port), &other], &variables, "is not trusted");
    refuses(&[&url("localhost", without_tls), &own], &variables, "offers no TLS");
    short_run(&[&url("localhost", port), &own], &variables).exits(0);
    short_run(&[&format!("{}?sslmode=prefer", url("0.0.0.0", without_tls))], &variables).exits(0);
}

#[test]
fn allow_and_prefer_try_both_ways_as_psql_does() {
    let mut staging = Staging::new();
    let variables = [("PGPASSWORD", PASSWORD)];
    let other = format!("sslrootcert={}", staging.file("ca.pem"));
    for rule in ["hostssl", "hostnossl"] {
        let port = staging.postgres_for(rule);
        for settings in
            ["sslmode=allow", "sslmode=prefer", "sslmode=require", &format!("sslmode=prefer&{other}")]
        {
            let url = format!("postgres://postgres@localhost:{port}/postgres?{settings}");
            let of_psql = staging.shell(&format!("psql '{url}' -XAtc 'SELECT 0' || echo 2"));
            short_run(&[&format!("--endpoint={url}")], &variables).exits(of_psql.parse().unwrap());
        }
    }
}

#[test]
fn the_client_certificate_is_lent_to_no_other_user() {
    if !nix::unistd::geteuid().is_root() {
        return eprintln!("Skipped: only root can connect as another user");
    }
    let mut staging = Staging::new();
    let lock = format!("--endpoint=rediss://localhost:{}", staging.redis());
    let [cacert, cert, key] = [("cacert", "ca.pem"), ("cert", "client.pem"), ("key", "client.key")]
        .map(|(option, file)| format!("--{option}={}", staging.file(file)));
    let answers = staging.file("answers");
    let worker = format!("{} '{}' '{answers}'", program("python3"), worker_file("other_user.py"));
    for (option, expected) in
        [(None, "own served\nother refused\n"), (Some("--share-cert"), "own served\nother served\n")]
    {
        let arguments: Vec<&str> =
            [&lock, &cacert, &cert, &key].map(String::as_str).into_iter().chain(option).collect();
        let live = with_workers([&worker, ""], &arguments, &[("REDISCLI_AUTH", PASSWORD)]);
        assert_eq!(std::fs::read_to_string(&answers).expect(&live.text), expected);
    }
}

/// A is `etcdctl` with gRPC, B a built-in worker. The tokens expire during the run.
#[test]
fn etcd_is_used_with_tls_and_a_restricted_user() {
    for version in ["etcd-3.4/bin/etcd", "debian-13/usr/bin/etcd"] {
        let mut staging = Staging::new();
        let (etcd, postgres) = (staging.etcd(&crate::servers().join(version)), staging.postgres());
        let lock = format!("--endpoint=https://localhost:{etcd}");
        let store = format!("--endpoint=postgres://postgres@localhost:{postgres}/postgres");
        let arguments = [
            "--on=etcd",
            "--set=store.db.kind=fenced-row",
            "--set=duration=7s",
            "--set=fault.f.for=5s",
            &lock,
            &store,
        ];
        let ca = staging.file("ca.pem");
        let mut variables = vec![("PGPASSWORD", PASSWORD), ("ETCDCTL_CACERT", &ca)];
        refuses(&arguments, &variables, "set ETCDCTL_USER");
        variables.push(("ETCDCTL_USER", "tester:zebra-wrong"));
        refuses(&arguments, &variables, "invalid user ID or password");
        variables.extend([("ETCDCTL_USER", "tester"), ("ETCDCTL_PASSWORD", PASSWORD)]);

        let live = secret(with_workers([&etcd_worker(""), ""], &arguments, &variables));
        assert_eq!(live.exits(0).recorded().verdict.stale_rejected, 1, "{}", live.text);
        assert_eq!(staging.etcdctl(etcd, &format!("--user root:{PASSWORD} get --prefix ''")), "");
    }
}

#[test]
fn a_run_behind_pgbouncer_leaves_nothing() {
    let mut staging = Staging::new();
    let postgres = staging.postgres();
    let variables = [("PGPASSWORD", PASSWORD)];
    // PgBouncer refuses the search path, or drops it.
    let [refusing, dropping] = ["extra_float_digits", "options"].map(|ignored| {
        format!("--endpoint=postgres://postgres@localhost:{}/postgres", staging.pgbouncer(postgres, ignored))
    });
    let live = secret(with_workers(["", ""], &["--on=postgres-row", &refusing], &variables));
    assert_eq!(live.exits(0).recorded().facts.leases.len(), 2, "{}", live.text);
    let arguments = ["--on=etcd", "--set=duration=7s", "--set=fault.f.for=5s", &dropping];
    let worker = etcd_worker("");
    secret(with_workers([&worker, &worker], &arguments, &variables)).exits(1).says("duplicate rows");
    assert_eq!(staging.psql(postgres, OBJECTS), "0");

    refuses(&["--on=postgres-advisory", &dropping], &variables, "behind a pooler");
    refuses(&[&format!("{dropping}?sslmode=require")], &variables, "offers no TLS");
}

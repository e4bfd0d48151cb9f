//! PostgreSQL row. Expected results follow `INSERT … ON CONFLICT DO UPDATE … WHERE expires <
//! clock_timestamp()`.

use locks::postgres_row::{PostgresRow, RowRelease};
use locks::service::Durability;
use locks::{AnyService, ClientKind, Policy, Token, Wait, claim};

use crate::common::service_script::check;
use crate::common::{Command, Harness, N1, POLICY, crash, ms, s, wall_step};

fn row(first: u64, release: RowRelease) -> AnyService {
    AnyService::PostgresRow(PostgresRow::new(Token(first), release))
}

fn script(release: RowRelease, text: &str) {
    check(&row(0, release), Durability::BeforeAnswer, text);
}

#[test]
fn a_row_is_inserted_with_token_1_and_counts_up_from_what_is_there() {
    script(
        RowRelease::Keep,
        "look job a        -> free
         claim job a 10s   -> token 1
         claim job b 10s   -> taken
         look job b        -> held",
    );
    check(&row(41, RowRelease::Keep), Durability::BeforeAnswer, "claim job a 10s -> token 42");
}

/// `expires < clock_timestamp()` is strict, with a resolution of one microsecond.
#[test]
fn a_row_is_free_when_its_expiry_is_behind() {
    script(
        RowRelease::Keep,
        "claim job a 10s   -> token 1
         wait 10s
         claim job b 10s   -> taken
         wait 1us
         claim job b 10s   -> token 2",
    );
}

/// Because of `clock_timestamp()` rather than `now()`, a renewal at the exact expiry still finds
/// the row, and one a microsecond later does not.
#[test]
fn a_renewal_is_in_time_until_the_expiry_is_behind() {
    script(
        RowRelease::Keep,
        "claim job a 10s   -> token 1
         wait 10s
         renew job a 10s   -> renewed
         wait 10.000001s
         renew job a 10s   -> not its own
         claim job b 10s   -> token 2
         renew job a 10s   -> not its own
         release job a     -> not its own
         look job a        -> held",
    );
}

#[test]
fn a_release_that_keeps_the_row_keeps_its_token() {
    script(
        RowRelease::Keep,
        "claim job a 10s   -> token 1
         release job b     -> not its own
         release job a     -> released
         look job b        -> free
         claim job b 10s   -> token 2
         release job b     -> released
         claim job a 10s   -> token 3",
    );
}

#[test]
fn a_release_that_deletes_the_row_begins_again_at_token_1() {
    script(
        RowRelease::Delete,
        "claim job a 10s   -> token 1
         wait 10.000001s
         claim job b 10s   -> token 2
         release job a     -> not its own
         claim job a 10s   -> taken
         release job b     -> released
         claim job a 10s   -> token 1",
    );
    // This also applies to a row with a high counter.
    check(
        &row(41, RowRelease::Delete),
        Durability::BeforeAnswer,
        "claim job a 10s   -> token 42
         release job a     -> released
         claim job a 10s   -> token 1",
    );
}

#[test]
fn a_restart_loses_nothing_and_its_time_counts() {
    script(
        RowRelease::Keep,
        "claim job a 10s   -> token 1
         wait 4s
         down 6s
         claim job b 10s   -> taken
         renew job a 10s   -> renewed
         down 11s
         renew job a 10s   -> not its own
         claim job b 10s   -> token 2",
    );
}

const POLL: Policy = Policy { wait: Wait::Poll(s(1)), ..POLICY };

/// Only the server's wall clock counts; the clients' clocks may read anything.
#[test]
fn clients_clocks_do_not_matter_and_the_servers_does() {
    for (step, since) in [(0, None), (7_000, None), (9_000, Some(5_102))] {
        let service = row(0, RowRelease::Keep);
        let kind = ClientKind::Claim(claim::Protocol::default());
        let mut harness = Harness::of(1, &service, Durability::BeforeAnswer, kind, ms(1));
        let a = harness.worker(POLL, &[(0, Command::Acquire)]);
        let b = harness.worker_with_clock_offset(3_600_000, POLL, &[(100, Command::Acquire)]);
        harness.fault(5_000, None, wall_step(N1, step));
        harness.fault(5_300, Some(5_600), crash(N1));
        let run = harness.run(5_950);
        assert_eq!(run.holds(a), [(2, 1)]);
        assert_eq!(run.holds(b).first().map(|(at, _)| *at), since, "{step}");
    }
}

//! Generates random stores of every kind, with their options.

use super::draw::{Draw, Kind};

/// Stores that compare tokens and apply the write in one step.
const FENCED: [&str; 3] = ["fenced-row", "sql", "dynamodb"];
const OTHER_USERS: [&str; 7] =
    ["unfenced", "versioned-row", "s3-manifest", "external-api", "stream", "id-generator", "kafka"];

impl Draw {
    pub(crate) fn store(&mut self, number: u64) {
        self.line("[[store]]");
        self.pair("name", format!("\"S{number}\""));
        self.pair("lock", format!("\"L{number}\""));
        let kind = match self.kind {
            Kind::Unfenced => "unfenced",
            Kind::Protected => self.one_of(&FENCED),
            Kind::Any => {
                let of: &[&str] = if self.once_in(2) { &OTHER_USERS } else { &FENCED };
                let of = self.one_of(of);
                // Needs a lock service that can be asked about a grant.
                match of {
                    "unfenced" if self.can_query_grants && self.once_in(2) => "session-checked",
                    // The sweeper uses the first store, and a journal has no index for it.
                    "unfenced" if number > 1 && self.once_in(2) => "journal",
                    _ => of,
                }
            }
        };
        self.pair("kind", format!("\"{kind}\""));
        // A copy of the generator leaves the rest of the world as tests with a fixed seed know it.
        if kind == "dynamodb" && (self.kind == Kind::Protected || self.rng.clone().below(2) == 0) {
            self.pair("retry_conflicts", "true");
            self.pair("consistent_read", "true");
        }
        if self.once_in(3) {
            let disk = self.ms(0, 20);
            self.pair("disk_latency", disk);
        }
        let start = self.text.len();
        if self.kind == Kind::Any && self.once_in(2) {
            self.option(kind);
        }
        // With a row lock, the worker's program determines the length of a transaction.
        let holds_lock = self.text.get(start..).is_some_and(|said| said.contains("row-lock"));
        if !holds_lock && self.once_in(2) {
            self.time_taken(kind);
        }
    }

    fn claim(&mut self, claim: &str) {
        self.pair("claim", format!("\"{claim}\""));
        if claim == "row-lock" && self.once_in(2) {
            let idle = self.ms(500, 5_000);
            self.pair("idle_timeout", idle);
        }
    }

    /// Adds a random duration of the store's operations.
    fn time_taken(&mut self, kind: &str) {
        let key = match kind {
            "sql" | "dynamodb" | "kafka" => "transaction_time",
            "s3-manifest" => "upload_time",
            "external-api" => "response_delay",
            _ => return,
        };
        let time = self.ms(0, 300);
        self.pair(key, time);
    }

    /// Adds an option that makes the store more or less safe than by default.
    fn option(&mut self, kind: &str) {
        match kind {
            "fenced-row" if self.once_in(3) => {
                let lifetime = self.ms(100, 5_000);
                self.pair("fence_ttl", lifetime);
            }
            "fenced-row" | "versioned-row" | "session-checked" if self.once_in(2) => {
                let gap = self.ms(1, 500);
                self.pair("check_gap", gap);
            }
            "fenced-row" | "sql" if self.once_in(2) => self.pair("equal_token", "\"rejected\""),
            "sql" => {
                let claim = self.one_of(&["row-lock", "conditional-update", "unique-key"]);
                self.claim(claim);
            }
            "dynamodb" => self.pair("put_condition", "\"if-absent\""),
            "s3-manifest" => self.pair("nonce", "false"),
            "external-api" => {
                let (keep, marker) = (self.ms(1_000, 30_000), self.ms(100, 5_000));
                self.pair("idempotency", format!("{{ retention = {keep}, in_progress_timeout = {marker} }}"));
            }
            "id-generator" => self.pair("keep_last_timestamp", "false"),
            "kafka" => {
                let partitions = self.between(1, 5);
                self.pair("partitions", partitions);
                self.pair("verify_transactions", "true");
            }
            _ => {}
        }
    }
}

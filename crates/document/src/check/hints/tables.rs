//! Shows a whole line for a table that is missing, incomplete or of another type.

use format::base::Defect;

/// The keys that lead to a table or a list of tables, and a value that works there.
const EXAMPLES: [(&[&str], &str); 23] = [
    (&["lock"], r#"{ kind = "etcd", ttl = "10s" }"#),
    (&["lock", "checkpoint"], r#"{ every = "5m" }"#),
    (&["network"], r#"{ delay = "1ms" }"#),
    (&["network", "link"], r#"[{ from = "workers", to = "lock", delay = "50ms" }]"#),
    (&["host"], r#"[{ name = "A", wall_offset = "3s" }]"#),
    (&["store"], r#"[{ name = "db", kind = "unfenced" }]"#),
    (&["store", "idempotency"], r#"{ retention = "24h" }"#),
    (&["store", "effect"], r#"{ noun = "emails", verb = "sent" }"#),
    (
        &["worker"],
        r#"[{ name = "A", program = [{ acquire = "job" }, { work = "2s" }, { release = "job" }] }]"#,
    ),
    (&["worker", "program"], r#"[{ acquire = "job" }, { work = "2s" }, { release = "job" }]"#),
    (&["worker", "shutdown"], r#"[{ release = "job" }]"#),
    (&["worker", "restart"], r#"{ delay = "5s" }"#),
    (&["worker", "renew", "backoff"], r#"{ initial = "100ms", percent = 200, max = "20s" }"#),
    (&["sweeper"], r#"[{ name = "sweeper", store = "db", every = "10s" }]"#),
    (&["sweeper", "heartbeat"], r#"{ every = "1s", dead_after = "5s" }"#),
    (&["fault"], r#"[{ id = "gc", kind = "pause", on = "A", at = "1s", for = "15s" }]"#),
    (&["focus"], r#"{ from = "0s", to = "10s" }"#),
    (&["expect"], r#"[{ assessment = { data = "intact" } }]"#),
    (&["expect", "grant"], r#"{ worker = "A" }"#),
    (&["expect", "write"], r#"{ worker = "A", accepted = true }"#),
    (&["expect", "event"], r#"{ process = "A", kind = "acquired" }"#),
    (&["expect", "tolerances"], r#"{ pause = "5s" }"#),
    (&["variant"], r#"{ longer = { set = { "lock.ttl" = "30s" } } }"#),
];

/// Returns the hint for a defect of the value at `keys`.
pub(super) fn example(keys: &[&str], defect: Defect) -> Option<String> {
    match defect {
        Defect::WrongType => line(keys),
        Defect::MissingKey(key) => line(&[keys, &[key]].concat()).or_else(|| line(keys)),
        Defect::UnknownKey | Defect::UnknownStep | Defect::Other => None,
    }
}

fn line(keys: &[&str]) -> Option<String> {
    let (_, value) = EXAMPLES.iter().find(|(path, _)| *path == keys)?;
    Some(format!("write a line such as `{} = {value}`", keys.last()?))
}

//! Shows the line to write for the forms that people guess in their first scenario.

use super::settings::Place;
use crate::model::Scenario;
use format::base::{Defect, Location};
use format::read::completions;
use format::syntax::value::{Table, Value};
use format::values::duration::Dur;

const REPLICA: &str =
    r#"for a primary with a replica, write `kind = "redis-replicated"` and leave this key out"#;
const NODES: &str = r#"name all servers, as in `nodes = ["n1", "n2", "n3"]`"#;
const ENDS: &str = r#"name both ends, as in `from = "A", to = "lock"`"#;
const INTACT: &str = r#"to expect no damage, write `assessment = { data = "intact" }`"#;

/// Returns the hint for `value`, which is at `keys` and has this defect. `KEY` and `VALUE` in the texts below stand
/// for those of the document.
pub(super) fn line_to_write(
    place: &Place<'_>,
    keys: &[&str],
    value: &Value,
    defect: Defect,
) -> Option<String> {
    let hint = match defect {
        Defect::UnknownKey => unknown_key(place, keys, value),
        Defect::WrongType => wrong_type(place, keys, value),
        Defect::UnknownStep => unknown_step(keys.last()?),
        Defect::MissingKey(key) => missing_key(keys, key),
        Defect::Other => bare_duration(keys, value),
    }?;
    Some(hint.replace("KEY", keys.last()?).replace("VALUE", &value.to_string()))
}

fn unknown_key(place: &Place<'_>, keys: &[&str], value: &Value) -> Option<&'static str> {
    let table = Location(place.location.0.split_last()?.1.to_vec());
    let known = completions::<Scenario>(place.root, table).keys;
    Some(match keys {
        ["lock", "replicas" | "replica" | "failover" | "sentinel"] if place.lock_kind() == "redis" => REPLICA,
        ["lock", "replicas" | "servers" | "members"]
            if matches!(value, Value::Integer(_)) && known.contains(&"nodes") =>
        {
            NODES
        }
        ["worker", "repeat" | "loop"] => {
            "a loop is a step of the program: write `{ repeat = 3, steps = [...] }`"
        }
        ["store", key] if key.starts_with("idempoten") => r#"write `idempotency = { retention = "24h" }`"#,
        ["fault", "duration" | "length" | "restart" | "restart_after"] if known.contains(&"for") => {
            "write `for = VALUE`"
        }
        ["fault", "start" | "time" | "when"] => "write `at = VALUE`",
        ["fault", "on" | "between" | "target"] if known.contains(&"extra") => {
            r#"name both ends and the delay, as in `from = "A", to = "lock", extra = "5s"`"#
        }
        ["fault", "on" | "between" | "target"] if known.contains(&"from") => ENDS,
        ["fault", "target" | "worker" | "node"] if known.contains(&"on") => "write `on = VALUE`",
        ["fault", "on"] => "a failover always hits the leader, so leave this key out",
        ["expect", key] if is_of_verdict(key) => "write `verdict = { KEY = VALUE }`",
        ["expect", "safe" | "data"] | ["expect", "verdict", "safe"] => INTACT,
        _ => return None,
    })
}

fn is_of_verdict(key: &str) -> bool {
    let root = Value::Table("expect = [{ verdict = {} }]".parse::<Table>().unwrap_or_default());
    let verdict = Location::root().key("expect").item(0, None).key("verdict");
    completions::<Scenario>(&root, verdict).keys.contains(&key)
}

fn wrong_type(place: &Place<'_>, keys: &[&str], value: &Value) -> Option<&'static str> {
    Some(match (keys, value) {
        (["lock", "nodes"], Value::Integer(2..)) if place.lock_kind() == "redis" => REPLICA,
        (["lock" | "store", "nodes"], Value::Integer(_)) => NODES,
        (["worker", "renew"], _) => {
            r#"write an interval, as in `renew = "3s"`; to turn renewal off, write `{ automatic = false }`"#
        }
        (["expect", "verdict" | "assessment"], _) => INTACT,
        _ => return None,
    })
}

/// Returns the hint for a duration in the place of a word or a table.
fn bare_duration(keys: &[&str], value: &Value) -> Option<&'static str> {
    value.as_str()?.parse::<Dur>().ok()?;
    Some(match keys {
        ["worker", "wait"] => "write `wait = { poll = VALUE }`",
        ["worker", "renew", "give_up"] => "write `give_up = { after = VALUE }`",
        _ => return None,
    })
}

fn unknown_step(action: &str) -> Option<&'static str> {
    Some(match action {
        "sleep" | "wait" | "delay" | "compute" => "write `{ work = VALUE }`",
        "lock" => "write `{ acquire = VALUE }`",
        "unlock" => "write `{ release = VALUE }`",
        "fence" => "write `{ claim = VALUE }`",
        "renew" | "extend" | "keepalive" => r#"renewals are not steps: give the worker `renew = "3s"`"#,
        _ => return None,
    })
}

fn missing_key(table: &[&str], key: &str) -> Option<&'static str> {
    Some(match (table, key) {
        (["store"], "kind") => {
            r#"write `kind = "unfenced"`, or `kind = "fenced-row"` for a store that checks tokens"#
        }
        (["worker", ..], "every") => r#"write a step such as `{ take = "db", every = "1s" }`"#,
        (["worker", ..], "steps") => r#"write a step such as `{ repeat = 3, steps = [{ work = "1s" }] }`"#,
        (["fault"], "at") => r#"write the start, as in `at = "1s"`"#,
        (["fault", "at"], "after") => r#"write a line such as `at = { after = "A acquires", plus = "1s" }`"#,
        (["fault"], "id") => r#"give the fault any name, as in `id = "first"`"#,
        (["fault"], "from" | "to") => ENDS,
        (["fault"], "extra") => r#"write the delay, as in `extra = "5s"`"#,
        (["fault"], "by") => r#"write the size of the jump, as in `by = "5s"`"#,
        (["fault"], "ppm") => "for a clock that is 10% fast, write `ppm = 100000`",
        _ => return None,
    })
}

//! The running servers that the arguments name.

use anyhow::{Context as _, Result, bail, ensure};
use document::model::Scenario;
use document::{Document, FaultKey, Path, Value};

use super::args::Args;
use super::check::faults_of_servers;
use crate::backend;
use crate::connection::{Endpoint, Files, Protocol};
use crate::machine::secrets::tell;
use crate::run::Setup;

/// Adds the running servers to a setup, and disables the faults that would disturb them.
pub(super) fn add(
    args: &Args,
    scenario: &Scenario,
    setup: &mut Setup,
    document: &mut Document,
) -> Result<()> {
    let files = Files { cacert: args.cacert.clone(), cert: args.cert.clone(), key: args.key.clone() };
    let environment = |name: &str| std::env::var(name).ok().filter(|value| !value.is_empty());
    let of_lock = backend::of(&scenario.lock).ok().map(|backend| backend.protocol());
    for (index, url) in args.endpoint.iter().enumerate() {
        let option = if args.endpoint.len() > 1 {
            format!("--endpoint number {}", index + 1)
        } else {
            "--endpoint".into()
        };
        let mut endpoint = Endpoint::parse(url, &files, &environment).context(option.clone())?;
        if !args.share_cert {
            endpoint.keep_certificate_private().context(option.clone())?;
        }
        let name = endpoint.protocol().name();
        let place = match endpoint.protocol() {
            Protocol::Postgres => &mut setup.database,
            protocol if Some(protocol) == of_lock => &mut setup.lock_service,
            _ => bail!(
                "{option}: the scenario uses {}; add --on {}",
                scenario.lock.kind().name,
                name.to_lowercase()
            ),
        };
        ensure!(place.replace(endpoint).is_none(), "{option}: {name} has a URL already");
    }
    let has_tls = |endpoint: &Option<Endpoint>| endpoint.as_ref().is_some_and(Endpoint::has_tls);
    ensure!(
        files.cert.is_none() || has_tls(&setup.lock_service),
        "--cert needs an --endpoint with https:// or rediss://; for PostgreSQL, add `sslcert` and `sslkey` to the URL"
    );
    ensure!(
        files.cacert.is_none() || has_tls(&setup.lock_service) || has_tls(&setup.database),
        "--cacert needs an --endpoint with TLS, such as https:// or rediss://"
    );
    let has_locks = if of_lock == Some(Protocol::Postgres) { &setup.database } else { &setup.lock_service };
    for fault in faults_of_servers(scenario) {
        // A failover has no `on`.
        let on = document.get(&Path::fault(fault, FaultKey::ON)).unwrap_or_else(|| "leader".to_owned());
        let is_node = scenario.lock.nodes().contains(&on) || on == "leader" || on == "follower";
        if if is_node { has_locks } else { &setup.database }.is_some() {
            tell(format!("Fault {fault} is skipped: it affects a server that --endpoint names"));
            let path = Path::fault(fault, FaultKey::ENABLED);
            document.set_value(&path, Value::Boolean(false))?;
        }
    }
    Ok(())
}

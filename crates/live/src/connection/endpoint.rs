//! A running server that `--endpoint` names. No error repeats the URL, because it can contain a password.

use std::net::IpAddr;
use std::path::PathBuf;

use anyhow::{Context as _, Error, Result, anyhow, bail, ensure};
use url::Url;

use super::address::{Address, Protocol};
use super::port::Users;
use super::tls::{Check, Files, Plain, Tls};
use super::tunnel::{self, Failure};
use crate::machine::secrets::{self, decoded};

const ENCODE: &str = "write special characters of a password as in a URL, such as %2F for /";
/// File in the home folder with the certificates that libpq trusts by default.
const ROOT_CERTIFICATE: &str = ".postgresql/root.crt";

/// Returns the value of an environment variable.
type Environment<'a> = &'a dyn Fn(&str) -> Option<String>;

/// A running server.
pub(crate) struct Endpoint {
    address: Address,
    tls: Option<Tls>,
    failure: Failure,
}

impl Endpoint {
    /// Reads a URL. What it and `files` lack comes from the variables that the product's own client reads.
    pub(crate) fn parse(text: &str, files: &Files, environment: Environment<'_>) -> Result<Self> {
        let (scheme, rest) =
            text.trim().split_once("://").context("expected a URL such as http://HOST:2379")?;
        let (protocol, has_tls) = match scheme {
            "http" | "https" => (Protocol::Etcd, scheme == "https"),
            "redis" | "rediss" => (Protocol::Redis, scheme == "rediss"),
            "postgres" | "postgresql" => (Protocol::Postgres, false),
            "zookeeper" => {
                return Ok(Self { address: zookeeper(rest)?, tls: None, failure: Failure::default() });
            }
            _ => bail!("expected http, https, redis, rediss, zookeeper or postgres before `://`"),
        };
        let url = Url::parse(text).map_err(|why| anyhow!("{why}; {ENCODE}"))?;
        let mut address = address(protocol, &url)?;
        credentials(&mut address, environment);
        address.password.as_deref().into_iter().for_each(secrets::add);
        let host = url.host_str().unwrap_or_default().trim_matches(['[', ']']);
        let tls = match protocol {
            Protocol::Postgres => postgres_tls(host, &mut address, files, environment)?,
            _ if has_tls => {
                let of_etcd =
                    |name| environment(name).filter(|_| protocol == Protocol::Etcd).map(PathBuf::from);
                let files = Files {
                    cacert: files.cacert.clone().or_else(|| of_etcd("ETCDCTL_CACERT")),
                    cert: files.cert.clone().or_else(|| of_etcd("ETCDCTL_CERT")),
                    key: files.key.clone().or_else(|| of_etcd("ETCDCTL_KEY")),
                };
                Some(Tls::new(host, Check::IssuerAndName, &files)?)
            }
            _ => None,
        };
        Ok(Self { address, tls, failure: Failure::default() })
    }

    pub(crate) fn protocol(&self) -> Protocol {
        self.address.protocol
    }

    pub(crate) fn has_tls(&self) -> bool {
        self.tls.is_some()
    }

    /// Keeps other users of this machine from the client certificate, if there is one.
    pub(crate) fn keep_certificate_private(&mut self) -> Result<()> {
        if self.tls.as_ref().is_some_and(Tls::has_client_certificate) {
            self.address.users = Users::own()?;
        }
        Ok(())
    }

    /// Returns an address at which the server answers without TLS.
    pub(crate) async fn open(&self) -> Result<Address> {
        match &self.tls {
            Some(tls) => tunnel::open(&self.address, tls.clone(), self.failure.clone()).await,
            None => Ok(self.address.clone()),
        }
    }

    /// Adds the server to a client's error. If TLS has failed, the client has seen only a closed connection.
    pub(crate) fn explain(&self, error: Error) -> Error {
        let Address { protocol, server, .. } = &self.address;
        self.failure.take().unwrap_or(error).context(format!("cannot use {} at {server}", protocol.name()))
    }
}

fn zookeeper(servers: &str) -> Result<Address> {
    let servers = servers.trim_end_matches('/');
    ensure!(!servers.contains('@'), "ZooKeeper's authentication is not supported");
    ensure!(!servers.is_empty() && !servers.contains(['/', '?']), "expected zookeeper://HOST:PORT");
    let with_port = |server: &str| format!("{server}{}", if server.contains(':') { "" } else { ":2181" });
    Ok(Address::new(Protocol::ZooKeeper, servers.split(',').map(with_port).collect::<Vec<_>>().join(",")))
}

fn address(protocol: Protocol, url: &Url) -> Result<Address> {
    let (path, query) = (url.path().trim_end_matches('/'), url.query().unwrap_or_default());
    // Such a character has ended the password early, and a part of it would be taken for the host.
    let is_cut = path.contains('@') || url.fragment().is_some() || (path.is_empty() && query.contains('@'));
    ensure!(!is_cut, "the URL has a `#`, or an `@` after its host; {ENCODE}");
    let host = url.host_str().filter(|host| !host.is_empty()).context("the URL has no host")?;
    let port = url.port_or_known_default().unwrap_or(if protocol == Protocol::Redis { 6379 } else { 5432 });
    let mut address = Address::new(protocol, format!("{host}:{port}"));
    address.path = path.to_owned();
    let pairs = query.split('&').filter_map(|pair| pair.split_once('='));
    address.parameters = pairs.map(|(name, value)| (name.to_owned(), decoded(value))).collect();
    let user = Some(url.username()).filter(|user| !user.is_empty());
    address.user = take(&mut address, "user").or(user.map(decoded));
    address.password = take(&mut address, "password").or(url.password().map(decoded));
    // Workers would connect past the proxies, where no fault reaches them.
    for name in ["host", "hostaddr", "port"] {
        ensure!(
            take(&mut address, name).is_none(),
            "write HOST:PORT after `://` instead of the parameter `{name}`"
        );
    }
    Ok(address)
}

/// Removes a parameter, and returns its value.
fn take(address: &mut Address, name: &str) -> Option<String> {
    address.parameters.extract_if(.., |(other, _)| other == name).last().map(|(_, value)| value)
}

fn credentials(address: &mut Address, environment: Environment<'_>) {
    let (user, password) = match address.protocol {
        Protocol::Etcd => {
            let user = environment("ETCDCTL_USER");
            match (environment("ETCDCTL_PASSWORD"), user.as_deref().and_then(|user| user.split_once(':'))) {
                (None, Some((user, password))) => (Some(user.to_owned()), Some(password.to_owned())),
                (password, _) => (user, password),
            }
        }
        Protocol::Redis => (None, environment("REDISCLI_AUTH")),
        Protocol::Postgres => (environment("PGUSER"), environment("PGPASSWORD")),
        Protocol::ZooKeeper => (None, None),
    };
    address.user = address.user.take().or(user);
    if address.password.is_none() {
        (address.password, address.is_from_environment) = (password, true);
    }
}

fn is_this_machine(host: &str) -> bool {
    host.eq_ignore_ascii_case("localhost")
        || host.parse::<IpAddr>().is_ok_and(|ip| ip.to_canonical().is_loopback())
}

/// Reads the settings for TLS as libpq does, and replaces them with those for the way to the tunnel. Only the default
/// of `sslmode` differs: that of libpq lets anyone on the way to the server read the connection.
fn postgres_tls(
    host: &str,
    address: &mut Address,
    files: &Files,
    environment: Environment<'_>,
) -> Result<Option<Tls>> {
    let mut setting = |name: &str| {
        take(address, name).or_else(|| environment(&format!("PG{}", name.replace('_', "").to_uppercase())))
    };
    ensure!(
        setting("channel_binding").as_deref() != Some("require"),
        "channel_binding=require is not supported; use sslmode=verify-full instead"
    );
    let (mode, root) = (setting("sslmode"), setting("sslrootcert").filter(|root| !root.is_empty()));
    let is_system = root.as_deref() == Some("system");
    let is_trusted = is_this_machine(host) && root.is_none() && files.cacert.is_none();
    let usual =
        || Some(PathBuf::from(environment("HOME")?).join(ROOT_CERTIFICATE)).filter(|file| file.exists());
    let cacert =
        root.map(PathBuf::from).or_else(|| files.cacert.clone()).or_else(usual).filter(|_| !is_system);
    let files =
        Files { cacert, cert: setting("sslcert").map(Into::into), key: setting("sslkey").map(Into::into) };
    address.parameters.push(("sslmode".to_owned(), "disable".to_owned()));
    let mode = mode.as_deref().unwrap_or(if is_trusted { "prefer" } else { "verify-full" });
    let check = match mode {
        "disable" => return Ok(None),
        "allow" | "prefer" | "require" if files.cacert.is_none() && !is_system => Check::Nothing,
        // With the issuers of the system and no check of the name, any public certificate would pass.
        "verify-ca" if files.cacert.is_none() && !is_system => bail!(
            "sslmode=verify-ca needs a root certificate, and ~/{ROOT_CERTIFICATE} does not exist; name one with \
             sslrootcert or --cacert, or use sslmode=verify-full for the issuers of the system"
        ),
        "allow" | "prefer" if is_system => bail!("sslrootcert=system needs sslmode=verify-full"),
        "allow" | "prefer" | "require" | "verify-ca" if !is_system => Check::Issuer,
        "require" | "verify-ca" | "verify-full" => Check::IssuerAndName,
        _ => bail!("sslmode: expected disable, allow, prefer, require, verify-ca or verify-full"),
    };
    let plain = match mode {
        "allow" => Plain::First,
        "prefer" => Plain::Second,
        _ => Plain::Never,
    };
    Ok(Some(Tls::new(host, check, &files)?.or_plain(plain)))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn parse(url: &str, variables: &[(&str, &str)]) -> Result<Endpoint> {
        let variable =
            |name: &str| variables.iter().find(|pair| pair.0 == name).map(|pair| pair.1.to_owned());
        Endpoint::parse(url, &Files::default(), &variable)
    }

    #[test]
    fn a_command_gets_a_password_only_where_the_url_had_it() {
        let given = |url, variables| parse(url, variables).unwrap().address.for_command();
        assert_eq!(given("redis://:p%2Fw@cache/2", &[]), ":p%2Fw@cache:6379/2");
        assert_eq!(given("redis://cache", &[("REDISCLI_AUTH", "hunter22")]), "cache:6379");
        assert_eq!(given("http://me:hunter22@etcd:2379/", &[]), "etcd:2379");
        assert_eq!(given("zookeeper://a,b:2182", &[]), "a:2181,b:2182");
        let variables = [("PGUSER", "me"), ("PGPASSWORD", "hunter22")];
        assert_eq!(
            given("postgresql://db/test?sslmode=require", &variables),
            "postgres://me@db:5432/test?sslmode=disable"
        );
    }

    #[test]
    fn the_url_comes_before_the_environment() {
        let login = |url, variables| {
            let address = parse(url, variables).unwrap().address;
            format!("{} {}", address.user.unwrap(), address.password.unwrap())
        };
        assert_eq!(login("http://etcd", &[("ETCDCTL_USER", "me:one:two")]), "me one:two");
        assert_eq!(login("http://etcd", &[("ETCDCTL_USER", "me"), ("ETCDCTL_PASSWORD", "one")]), "me one");
        assert_eq!(login("http://you:t%40o@etcd", &[("ETCDCTL_USER", "me:one")]), "you t@o");
        assert_eq!(login("postgres://db/x?user=you&password=two", &[("PGPASSWORD", "one")]), "you two");
    }

    #[test]
    fn only_this_machine_or_sslmode_allows_plain_text() {
        let plain = |url: &str, variables| parse(url, variables).unwrap().tls.unwrap().plain;
        for host in ["db", "192.0.2.1", "[2001:db8::1]", "localhost.example.org", "127.0.0.1.example.org"] {
            assert_eq!(plain(&format!("postgres://{host}/x"), &[]), Plain::Never, "{host}");
        }
        for host in ["localhost", "127.0.0.1", "127.0.1.1", "[::1]"] {
            assert_eq!(plain(&format!("postgres://{host}/x"), &[]), Plain::Second, "{host}");
            assert_eq!(
                plain(&format!("postgres://{host}/x?sslrootcert=system"), &[]),
                Plain::Never,
                "{host}"
            );
        }
        assert_eq!(plain("postgres://db/x", &[("PGSSLMODE", "prefer")]), Plain::Second);
        assert_eq!(plain("postgres://db/x?sslmode=allow", &[]), Plain::First);
    }

    #[test]
    fn verify_ca_needs_a_root_certificate() {
        let home = tempfile::tempdir().unwrap();
        let error = |settings: &str| {
            let parsed =
                parse(&format!("postgres://db/x?{settings}"), &[("HOME", home.path().to_str().unwrap())]);
            parsed.err().map(|error| error.to_string())
        };
        assert!(error("sslmode=verify-ca").unwrap().contains("needs a root certificate"));
        assert!(error("sslmode=verify-ca&sslrootcert=").unwrap().contains("needs a root certificate"));
        assert_eq!((error("sslmode=require"), error("sslmode=verify-full")), (None, None));
        std::fs::create_dir(home.path().join(".postgresql")).unwrap();
        std::fs::write(home.path().join(ROOT_CERTIFICATE), "").unwrap();
        for settings in ["sslmode=require", "sslmode=verify-ca", "sslmode=verify-full"] {
            assert!(error(settings).unwrap().contains("root.crt has no certificate"), "{settings}");
        }
    }

    #[test]
    fn no_part_of_a_password_is_taken_for_the_host() {
        for url in [
            "redis://me:12/34@cache",
            "redis://me:12#34@cache",
            "redis://me:12?34@cache",
            "redis://:1/x@cache",
        ] {
            let error = format!("{:#}", parse(url, &[]).err().unwrap());
            assert!(error.contains("%2F") && !error.contains("12"), "{url}: {error}");
        }
    }
}

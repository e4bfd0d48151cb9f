//! The address of a server, with the credentials for it.

use std::net::SocketAddr;

use serde::{Deserialize, Serialize};

use super::port::Users;
use crate::machine::secrets::encoded;

/// Protocol of a server.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) enum Protocol {
    Etcd,
    Redis,
    ZooKeeper,
    Postgres,
}

impl Protocol {
    pub(crate) fn name(self) -> &'static str {
        match self {
            Self::Etcd => "etcd",
            Self::Redis => "Redis",
            Self::ZooKeeper => "ZooKeeper",
            Self::Postgres => "PostgreSQL",
        }
    }
}

/// A server that is reached without TLS. The type has no `Debug`, so that no message can show the password.
#[derive(Clone, Serialize, Deserialize)]
pub(crate) struct Address {
    pub(crate) protocol: Protocol,
    /// `HOST:PORT`. ZooKeeper can have several, separated by commas.
    pub(crate) server: String,
    pub(crate) user: Option<String>,
    pub(crate) password: Option<String>,
    /// True if the password comes from the environment. It then stays out of the URLs of commands.
    pub(crate) is_from_environment: bool,
    /// Path of the URL with its first `/`, such as the name of a database; can be empty.
    pub(crate) path: String,
    pub(crate) parameters: Vec<(String, String)>,
    /// Users who may connect to the ports of this program that lead to the server.
    pub(crate) users: Users,
}

impl Address {
    pub(crate) fn new(protocol: Protocol, server: String) -> Self {
        let (user, password, path, parameters) = (None, None, String::new(), Vec::new());
        Self {
            protocol,
            server,
            user,
            password,
            is_from_environment: false,
            path,
            parameters,
            users: Users::All,
        }
    }

    /// Returns the same address by way of a proxy.
    pub(crate) fn at(&self, proxy: SocketAddr) -> Self {
        Self { server: proxy.to_string(), ..self.clone() }
    }

    pub(crate) fn with_parameter(mut self, name: &str, value: &str) -> Self {
        self.parameters.push((name.to_owned(), value.to_owned()));
        self
    }

    /// Returns the URL for the client library of Redis or PostgreSQL, without its scheme.
    pub(crate) fn after_scheme(&self) -> String {
        self.with_password(self.password.as_deref())
    }

    /// Returns the address as the user's commands get it.
    pub(crate) fn for_command(&self) -> String {
        let password = self.password.as_deref().filter(|_| !self.is_from_environment);
        match self.protocol {
            Protocol::Etcd | Protocol::ZooKeeper => format!("{}{}", self.server, self.path),
            Protocol::Redis => self.with_password(password),
            Protocol::Postgres => format!("postgres://{}", self.with_password(password)),
        }
    }

    fn with_password(&self, password: Option<&str>) -> String {
        let mut url = self.user.as_deref().map_or_else(String::new, encoded);
        url.extend(password.map(|password| format!(":{}", encoded(password))));
        if !url.is_empty() {
            url.push('@');
        }
        url.extend([self.server.as_str(), &self.path]);
        for (index, (name, value)) in self.parameters.iter().enumerate() {
            url.push_str(&format!("{}{name}={}", if index == 0 { '?' } else { '&' }, encoded(value)));
        }
        url
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_address_of_a_proxy_keeps_everything_but_the_server() {
        let mut address = Address::new(Protocol::Postgres, "staging:6000".into())
            .with_parameter("options", "-csearch_path=x");
        (address.user, address.password, address.path) =
            (Some("me".into()), Some("s@cret".into()), "/db".into());
        let url = address.at(([127, 0, 0, 1], 7).into()).for_command();
        assert_eq!(url, "postgres://me:s%40cret@127.0.0.1:7/db?options=-csearch_path%3Dx");
    }
}

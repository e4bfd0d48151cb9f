//! A port on the loopback interface. If it leads to a connection with a client certificate, other users of the
//! machine must not use it.

use std::io;
use std::net::SocketAddr;

use anyhow::{Context as _, Result};
use nix::unistd::geteuid;
use tokio::net::{TcpListener, TcpStream};
use tokio::task::{spawn_blocking, spawn_local};

use crate::machine::secrets::tell;

/// Users who may connect to a port.
#[derive(Clone, Copy, Debug, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
pub(crate) enum Users {
    All,
    /// The user with this ID.
    Only(u32),
}

impl Users {
    /// Returns the user of this program. Fails if the system does not tell who has opened a connection.
    pub(crate) fn own() -> Result<Self> {
        let listener = std::net::TcpListener::bind("127.0.0.1:0")?;
        let port = listener.local_addr()?;
        let client = std::net::TcpStream::connect(port)?;
        let user =
            owner(client.local_addr()?, port).ok().flatten().filter(|user| *user == geteuid().as_raw());
        user.map(Self::Only).context(
            "this system does not tell which user connects to a port, so all its users could use the client \
             certificate during the run; add --share-cert to allow that",
        )
    }

    async fn admit(self, client: SocketAddr, port: SocketAddr) -> bool {
        let Self::Only(user) = self else { return true };
        let Ok(Ok(Some(found))) = spawn_blocking(move || owner(client, port)).await else { return false };
        if found != user {
            tell(format!(
                "Refused a connection of user {found}, who needs --share-cert to use the client certificate"
            ));
        }
        found == user
    }
}

/// Listens on a free port, and returns its address. `serve` gets each connection of these users.
pub(crate) async fn listen(
    users: Users,
    serve: impl AsyncFn(TcpStream) + Clone + 'static,
) -> Result<SocketAddr> {
    let listener = TcpListener::bind("127.0.0.1:0").await?;
    let port = listener.local_addr()?;
    spawn_local(async move {
        while let Ok((client, from)) = listener.accept().await {
            let serve = serve.clone();
            spawn_local(async move {
                if users.admit(from, port).await {
                    serve(client).await;
                }
            });
        }
    });
    Ok(port)
}

/// Returns the user who has opened the client's end of a connection, unless that end is closed.
#[cfg(target_os = "linux")]
fn owner(client: SocketAddr, port: SocketAddr) -> io::Result<Option<u32>> {
    /// The kernel prints its table in parts, and can skip a socket if others close in between.
    const READINGS_MAX: usize = 5;

    let plain = |address: SocketAddr| SocketAddr::new(address.ip().to_canonical(), address.port());
    for _ in 0..READINGS_MAX {
        // Java reaches 127.0.0.1 with a socket for IPv6. A kernel without IPv6 lacks that table.
        let ipv6 = std::iter::once_with(|| procfs::net::tcp6().unwrap_or_default()).flatten();
        let mut sockets = procfs::net::tcp().map_err(io::Error::other)?.into_iter().chain(ipv6);
        let found = sockets
            .find(|socket| (plain(socket.local_address), plain(socket.remote_address)) == (client, port));
        if let Some(socket) = found {
            // A closed socket has no inode, and is listed as that of root.
            return Ok((socket.inode != 0).then_some(socket.uid));
        }
    }
    Ok(None)
}

#[cfg(not(target_os = "linux"))]
fn owner(_client: SocketAddr, _port: SocketAddr) -> io::Result<Option<u32>> {
    Err(io::ErrorKind::Unsupported.into())
}

#[cfg(all(test, target_os = "linux"))]
mod tests {
    use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};
    use tokio::task::LocalSet;

    use super::*;

    #[test]
    fn a_port_serves_only_its_users() {
        let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build().unwrap();
        let other = Users::Only(geteuid().as_raw() + 1);
        LocalSet::new().block_on(&runtime, async {
            for (users, answer) in [(Users::own().unwrap(), Some(7)), (other, None), (Users::All, Some(7))] {
                let port = listen(users, async |mut client| client.write_u8(7).await.unwrap()).await.unwrap();
                let mut client = TcpStream::connect(port).await.unwrap();
                assert_eq!(client.read_u8().await.ok(), answer, "{users:?}");
            }
        });
    }

    #[test]
    fn only_an_open_socket_has_an_owner() {
        let listener = std::net::TcpListener::bind("127.0.0.1:0").unwrap();
        let port = listener.local_addr().unwrap();
        for host in ["127.0.0.1", "::ffff:127.0.0.1"] {
            let Ok(client) = std::net::TcpStream::connect((host, port.port())) else {
                assert_ne!(host, "127.0.0.1", "only IPv6 can be missing");
                continue;
            };
            let (_accepted, from) = listener.accept().unwrap();
            assert_eq!(owner(from, port).unwrap(), Some(geteuid().as_raw()), "{host}");
            drop(client);
            assert_eq!(owner(from, port).unwrap(), None, "{host}");
        }
    }
}

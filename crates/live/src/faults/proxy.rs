//! A proxy on the loopback interface that can delay, hold back and close connections.

use std::net::SocketAddr;
use std::time::Duration;

use anyhow::Result;
use kernel::LinkSpec;
use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};
use tokio::net::TcpStream;
use tokio::net::tcp::{OwnedReadHalf, OwnedWriteHalf};
use tokio::sync::{mpsc, watch};
use tokio::time::{Instant, sleep_until};

use crate::connection::{Users, listen};

/// State of the link from one host to another.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub(crate) struct Link {
    pub(crate) delay: Duration,
    /// Probability that a packet is lost.
    pub(crate) loss: f64,
    /// Holds everything back.
    pub(crate) is_cut: bool,
    /// Refuses connections.
    pub(crate) is_refused: bool,
    /// Number of times that the connections were closed.
    pub(crate) resets: u32,
}

/// Time after which TCP first sends a lost packet again.
const RETRANSMISSION: Duration = Duration::from_millis(200);

impl Link {
    pub(super) fn usual(link: LinkSpec) -> Self {
        let micros = link.delay.as_micros() + link.jitter.as_micros() / 2;
        // The timers of this machine are no more exact than that.
        let delay = Duration::from_micros(if micros < 500 { 0 } else { micros });
        Self { delay, loss: f64::from(link.loss.times) / f64::from(link.loss.of), ..Self::default() }
    }

    /// Returns the delay of the next packet. TCP sends a lost packet again, after twice the time each
    /// time.
    fn next_delay(&self) -> Duration {
        let (mut delay, mut again) = (self.delay, RETRANSMISSION);
        while self.loss > 0.0 && again < Duration::from_secs(60) && random() < self.loss {
            delay += again;
            again *= 2;
        }
        delay
    }
}

/// Returns a random number from 0 to 1.
fn random() -> f64 {
    use std::hash::{BuildHasher as _, RandomState};
    RandomState::new().hash_one(()) as f64 / u64::MAX as f64
}

/// Both directions between a worker and a server.
#[derive(Clone, Debug)]
pub(crate) struct Links {
    pub(crate) there: watch::Receiver<Link>,
    pub(crate) back: watch::Receiver<Link>,
}

/// Opens a proxy, and returns its address. It connects to the first of the `servers` that listens; commas
/// separate them.
pub(super) async fn open(servers: &str, users: Users, links: Links) -> Result<SocketAddr> {
    let servers = servers.to_owned();
    listen(users, async move |client| connect(client, servers.clone(), links.clone()).await).await
}

async fn connect_to_any(servers: &str) -> Option<TcpStream> {
    for server in servers.split(',') {
        if let Ok(stream) = TcpStream::connect(server).await {
            return Some(stream);
        }
    }
    None
}

async fn connect(client: TcpStream, servers: String, mut links: Links) {
    let is_refused = |links: &Links| links.there.borrow().is_refused || links.back.borrow().is_refused;
    let resets = (links.there.borrow().resets, links.back.borrow().resets);
    if is_refused(&links) {
        return reset(&client);
    }
    let Some(server) = connect_to_any(&servers).await else { return reset(&client) };
    let _ = (client.set_nodelay(true), server.set_nodelay(true));
    let Links { there, back } = links.clone();
    let (from_client, to_client) = client.into_split();
    let (from_server, to_server) = server.into_split();
    let closed = async {
        loop {
            tokio::select! {
                changed = links.there.changed() => if changed.is_err() { return },
                changed = links.back.changed() => if changed.is_err() { return },
            }
            let now = (links.there.borrow().resets, links.back.borrow().resets);
            if now != resets || is_refused(&links) {
                return;
            }
        }
    };
    tokio::select! {
        // The end of one direction is passed on; the other continues.
        _ = async { tokio::join!(pump(from_client, to_server, there), pump(from_server, to_client, back)) } => {}
        () = closed => {}
    }
}

/// Closes a connection as a server does that does not listen.
fn reset(client: &TcpStream) {
    let _ = client.set_zero_linger();
}

/// Passes data on after the link's delay, and while the link is not cut.
async fn pump(mut from: OwnedReadHalf, mut to: OwnedWriteHalf, link: watch::Receiver<Link>) {
    let (packets, mut arriving) = mpsc::unbounded_channel::<(Instant, Vec<u8>)>();
    let mut state = link.clone();
    let read = async move {
        let mut bytes = vec![0; 64 * 1024];
        loop {
            let count = from.read(&mut bytes).await.unwrap_or(0);
            let due = Instant::now() + link.borrow().next_delay();
            if packets.send((due, bytes[..count].to_vec())).is_err() || count == 0 {
                return;
            }
        }
    };
    let write = async move {
        while let Some((due, bytes)) = arriving.recv().await {
            sleep_until(due).await;
            if state.wait_for(|link| !link.is_cut).await.is_err() {
                return;
            }
            if bytes.is_empty() || to.write_all(&bytes).await.is_err() {
                let _ = to.shutdown().await;
                return;
            }
        }
    };
    tokio::join!(read, write);
}

#[cfg(test)]
#[allow(clippy::disallowed_methods, reason = "real connections need real time")]
mod tests {
    use tokio::net::TcpListener;
    use tokio::task::LocalSet;
    use tokio::time::timeout;

    use super::*;

    /// A server that answers each byte with the same byte.
    async fn echo() -> String {
        let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let address = listener.local_addr().unwrap().to_string();
        tokio::task::spawn_local(async move {
            while let Ok((mut stream, _)) = listener.accept().await {
                tokio::task::spawn_local(async move {
                    let mut byte = [0];
                    while stream.read_exact(&mut byte).await.is_ok() && stream.write_all(&byte).await.is_ok()
                    {
                    }
                });
            }
        });
        address
    }

    async fn asks(stream: &mut TcpStream, byte: u8) -> std::io::Result<u8> {
        stream.write_all(&[byte]).await?;
        let mut answer = [0];
        stream.read_exact(&mut answer).await?;
        Ok(answer[0])
    }

    #[test]
    fn a_link_delays_holds_back_and_closes() {
        let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build().unwrap();
        LocalSet::new().block_on(&runtime, async {
            let (there, back) = (watch::Sender::new(Link::default()), watch::Sender::new(Link::default()));
            let links = Links { there: there.subscribe(), back: back.subscribe() };
            let address = open(&echo().await, Users::All, links).await.unwrap();
            let mut stream = TcpStream::connect(&address).await.unwrap();
            assert_eq!(asks(&mut stream, 1).await.unwrap(), 1);

            back.send_modify(|link| link.delay = Duration::from_millis(50));
            let start = Instant::now();
            assert_eq!(asks(&mut stream, 2).await.unwrap(), 2);
            assert!(start.elapsed() >= Duration::from_millis(50));

            // A cut link delivers what it has held back.
            there.send_modify(|link| link.is_cut = true);
            assert!(timeout(Duration::from_millis(200), asks(&mut stream, 3)).await.is_err());
            there.send_modify(|link| link.is_cut = false);
            let mut answer = [0];
            stream.read_exact(&mut answer).await.unwrap();
            assert_eq!(answer, [3]);

            there.send_modify(|link| link.is_refused = true);
            assert!(asks(&mut stream, 4).await.is_err());
            let mut refused = TcpStream::connect(&address).await.unwrap();
            assert!(asks(&mut refused, 5).await.is_err());
        });
    }
}

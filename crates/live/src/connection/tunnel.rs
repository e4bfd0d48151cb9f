//! A port on the loopback interface that leads to a server with TLS.
//!
//! Workers connect to proxies on 127.0.0.1, for which the server's certificate is not valid. So they connect
//! without TLS, whatever their library, and the tunnel checks the certificate.

use std::cell::Cell;
use std::rc::Rc;

use anyhow::{Context as _, Error, Result, ensure};
use tokio::io::{AsyncRead, AsyncWrite, copy_bidirectional};
use tokio::net::TcpStream;

use super::address::{Address, Protocol};
use super::port::listen;
use super::postgres_start;
use super::tls::{Plain, Tls};

/// Reason for which the last connection to the server failed.
pub(super) type Failure = Rc<Cell<Option<Error>>>;

/// A connection with or without TLS.
trait Stream: AsyncRead + AsyncWrite + Unpin {}
impl<T: AsyncRead + AsyncWrite + Unpin> Stream for T {}

/// Opens a tunnel, and returns the server's address by way of it.
pub(super) async fn open(address: &Address, tls: Tls, failure: Failure) -> Result<Address> {
    let to = Rc::new((address.clone(), tls, failure));
    let serve = async move |mut client: TcpStream| {
        let (address, tls, failure) = &*to;
        failure.set(connect(&mut client, address, tls).await.err());
    };
    Ok(address.at(listen(address.users, serve).await?))
}

async fn connect(client: &mut TcpStream, address: &Address, tls: &Tls) -> Result<()> {
    let _ = client.set_nodelay(true);
    if address.protocol == Protocol::Postgres {
        return connect_to_postgres(client, address, tls).await;
    }
    let server = dial(address).await?;
    let version: Option<&[u8]> = if address.protocol == Protocol::Etcd {
        // gRPC starts with the preface of HTTP/2, "PRI".
        let mut first = [0; 2];
        client.peek(&mut first).await?;
        Some(if first == *b"PR" { b"h2" } else { b"http/1.1" })
    } else {
        None
    };
    copy(client, tls.connect(server, version).await?).await
}

async fn dial(address: &Address) -> Result<TcpStream> {
    let server = TcpStream::connect(&address.server).await.context("cannot connect")?;
    let _ = server.set_nodelay(true);
    Ok(server)
}

/// Tries TLS and plain text in the order of `sslmode`, until the server does not refuse the connection.
async fn connect_to_postgres(client: &mut TcpStream, address: &Address, tls: &Tls) -> Result<()> {
    let Ok(first) = postgres_start::first_message(client).await else { return Ok(()) };
    let attempt = async |with_tls: bool| -> Result<_> {
        let mut server = dial(address).await?;
        let mut server: Box<dyn Stream> = if with_tls {
            ensure!(
                postgres_start::offers_tls(&mut server).await?,
                "the server offers no TLS; to connect without it, add sslmode=disable to the URL"
            );
            Box::new(tls.connect(server, None).await?)
        } else {
            Box::new(server)
        };
        match postgres_start::answer_to(&first, &mut server).await {
            Ok(answer) => Ok((server, answer)),
            Err(error) => of_tls(error).and(Err(Error::msg("the connection has ended before the login"))),
        }
    };
    let mut result = attempt(tls.plain != Plain::First).await;
    if tls.plain != Plain::Never && !result.as_ref().is_ok_and(|(_, answer)| !answer.is_error) {
        // If both fail, an answer of the server says more than a missing one.
        result = match (result, attempt(tls.plain == Plain::First).await) {
            (earlier, Ok(later)) if earlier.is_err() || !later.1.is_error => Ok(later),
            (earlier, _) => earlier,
        };
    }
    let (server, answer) = result?;
    if answer.pass_on(client).await.is_err() {
        return Ok(());
    }
    copy(client, server).await
}

async fn copy(client: &mut TcpStream, mut server: impl AsyncRead + AsyncWrite + Unpin) -> Result<()> {
    copy_bidirectional(client, &mut server).await.map_or_else(of_tls, |_| Ok(()))
}

/// Ignores every error but those of TLS. In TLS 1.3, a server refuses a client only after the handshake.
fn of_tls(error: std::io::Error) -> Result<()> {
    if error.get_ref().is_some_and(|inner| inner.is::<rustls::Error>()) {
        return Err(Error::new(error)
            .context("the server ended the TLS session; it may need another client certificate"));
    }
    Ok(())
}

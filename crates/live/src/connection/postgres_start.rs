//! The first messages of a connection to PostgreSQL, between a client without TLS and a server with it.

use std::io::{Error, ErrorKind, Result};

use tokio::io::{AsyncRead, AsyncReadExt as _, AsyncWrite, AsyncWriteExt as _};
use tokio::net::TcpStream;

const CANCEL_REQUEST: [u8; 4] = 80_877_102_u32.to_be_bytes();
const SSL_REQUEST: [u8; 4] = 80_877_103_u32.to_be_bytes();
const GSS_REQUEST: [u8; 4] = 80_877_104_u32.to_be_bytes();
/// Start of the message in which the server lists its mechanisms for a password.
const SASL: [u8; 4] = 10_u32.to_be_bytes();
const MESSAGE_BYTES_MAX: usize = 100_000;

/// Asks a server for TLS. If it agrees, the handshake follows.
pub(super) async fn offers_tls(server: &mut TcpStream) -> Result<bool> {
    write(server, &[], &SSL_REQUEST).await?;
    Ok(server.read_u8().await? == b'S')
}

/// Returns the client's first message after its requests for encryption, which are declined.
pub(super) async fn first_message(client: &mut TcpStream) -> Result<Vec<u8>> {
    let mut first = read(client).await?;
    while first == SSL_REQUEST || first == GSS_REQUEST {
        client.write_all(b"N").await?;
        first = read(client).await?;
    }
    Ok(first)
}

/// The server's messages up to its request for a password, or its error.
pub(super) struct Answer {
    messages: Vec<(u8, Vec<u8>)>,
    pub(super) is_error: bool,
}

impl Answer {
    pub(super) async fn pass_on(&self, client: &mut TcpStream) -> Result<()> {
        for (kind, body) in &self.messages {
            write(client, &[*kind], body).await?;
        }
        Ok(())
    }
}

/// Sends a client's first message, and returns the answer. A server closes the connection of a request to cancel a
/// query without one.
pub(super) async fn answer_to(
    first: &[u8],
    server: &mut (impl AsyncRead + AsyncWrite + Unpin),
) -> Result<Answer> {
    write(server, &[], first).await?;
    let mut messages = Vec::new();
    if first.starts_with(&CANCEL_REQUEST) {
        return Ok(Answer { messages, is_error: false });
    }
    loop {
        let (kind, mut body) = (server.read_u8().await?, read(server).await?);
        if kind == b'R' && body.starts_with(&SASL) {
            // libpq ends a connection without TLS on which the server offers channel binding.
            let offered = body.split_off(SASL.len());
            let mechanisms = offered.split_inclusive(|byte| *byte == 0);
            body.extend(mechanisms.filter(|name| !name.ends_with(b"-PLUS\0")).flatten());
        }
        messages.push((kind, body));
        // Only the choice of a protocol version comes before the authentication.
        if kind != b'v' {
            return Ok(Answer { messages, is_error: kind == b'E' });
        }
    }
}

/// Reads a length, which counts itself, and returns the bytes after it.
async fn read(from: &mut (impl AsyncRead + Unpin)) -> Result<Vec<u8>> {
    let length =
        (from.read_u32().await? as usize).checked_sub(4).filter(|length| *length <= MESSAGE_BYTES_MAX);
    let mut body = vec![0; length.ok_or(Error::from(ErrorKind::InvalidData))?];
    from.read_exact(&mut body).await?;
    Ok(body)
}

async fn write(to: &mut (impl AsyncWrite + Unpin), kind: &[u8], body: &[u8]) -> Result<()> {
    to.write_all(&[kind, &(body.len() as u32 + 4).to_be_bytes(), body].concat()).await?;
    to.flush().await
}

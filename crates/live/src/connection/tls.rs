//! Settings for TLS, and the check of a server's certificate.

use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::Duration;

use anyhow::{Context as _, Result, bail, ensure};
use rustls::client::danger::{HandshakeSignatureValid, ServerCertVerified, ServerCertVerifier};
use rustls::client::{verify_server_cert_signed_by_trust_anchor, verify_server_name};
use rustls::crypto::{WebPkiSupportedAlgorithms, aws_lc_rs, verify_tls12_signature, verify_tls13_signature};
use rustls::pki_types::pem::PemObject as _;
use rustls::pki_types::{CertificateDer, PrivateKeyDer, ServerName, UnixTime};
use rustls::server::ParsedCertificate;
use rustls::{CertificateError, ClientConfig, DigitallySignedStruct, Error, RootCertStore, SignatureScheme};
use tokio::net::TcpStream;
use tokio::time::timeout;
use tokio_rustls::TlsConnector;
use tokio_rustls::client::TlsStream;

/// Redis without TLS does not answer a handshake at all.
const HANDSHAKE_MAX: Duration = Duration::from_secs(8);

/// Files in the format PEM.
#[derive(Clone, Debug, Default)]
pub(crate) struct Files {
    /// Trusted certificates; those of the system by default.
    pub(crate) cacert: Option<PathBuf>,
    /// Certificate of the client.
    pub(crate) cert: Option<PathBuf>,
    pub(crate) key: Option<PathBuf>,
}

/// Checks of a server's certificate. Only PostgreSQL's `sslmode` can ask for less than everything.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Check {
    Nothing,
    Issuer,
    IssuerAndName,
}

/// When to connect without TLS. Only PostgreSQL's `sslmode` can allow that.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Plain {
    Never,
    /// If TLS fails.
    Second,
    First,
}

/// TLS for one server.
#[derive(Clone)]
pub(super) struct Tls {
    config: ClientConfig,
    name: ServerName<'static>,
    pub(super) plain: Plain,
}

impl Tls {
    pub(super) fn new(host: &str, check: Check, files: &Files) -> Result<Self> {
        let trusted = match &files.cacert {
            _ if check == Check::Nothing => Vec::new(),
            Some(file) => certificates(file)?,
            None => rustls_native_certs::load_native_certs().certs,
        };
        let mut roots = RootCertStore::empty();
        roots.add_parsable_certificates(trusted.iter().cloned());
        let provider = aws_lc_rs::default_provider();
        let verifier =
            Verifier { check, roots, trusted, algorithms: provider.signature_verification_algorithms };
        let builder =
            ClientConfig::builder_with_provider(provider.into()).with_safe_default_protocol_versions()?;
        let builder = builder.dangerous().with_custom_certificate_verifier(Arc::new(verifier));
        let config = match (&files.cert, &files.key) {
            (None, None) => builder.with_no_client_auth(),
            (None, Some(_)) => bail!("the key of a client needs its certificate"),
            (Some(cert), key) => {
                let file = key.as_ref().unwrap_or(cert);
                // The parser's error can quote the file.
                let key = PrivateKeyDer::from_pem_slice(&read(file)?).ok();
                let key =
                    key.with_context(|| format!("{} has no unencrypted private key in PEM", file.display()))?;
                let config = builder.with_client_auth_cert(certificates(cert)?, key);
                config.with_context(|| format!("cannot use the certificate {}", cert.display()))?
            }
        };
        let name = ServerName::try_from(host.to_owned()).context("the name of the host is invalid")?;
        Ok(Self { config, name, plain: Plain::Never })
    }

    pub(super) fn or_plain(self, plain: Plain) -> Self {
        Self { plain, ..self }
    }

    pub(super) fn has_client_certificate(&self) -> bool {
        self.config.client_auth_cert_resolver.has_certs()
    }

    /// Makes the handshake. `protocol` is the name for ALPN.
    pub(super) async fn connect(
        &self,
        server: TcpStream,
        protocol: Option<&[u8]>,
    ) -> Result<TlsStream<TcpStream>> {
        let mut config = self.config.clone();
        config.alpn_protocols.extend(protocol.map(<[u8]>::to_vec));
        let stream = TlsConnector::from(Arc::new(config)).connect(self.name.clone(), server);
        let stream = timeout(HANDSHAKE_MAX, stream).await.unwrap_or_else(|elapsed| Err(elapsed.into()));
        stream.map_err(|error| {
            let advice = match error.get_ref().and_then(|inner| inner.downcast_ref()) {
                Some(Error::InvalidCertificate(CertificateError::UnknownIssuer | CertificateError::Other(_))) => {
                    "the server's certificate is not trusted; name the certificate of its issuer with --cacert"
                }
                Some(Error::InvalidCertificate(_)) => "the server's certificate is not valid",
                _ => "the TLS handshake failed; check that this port uses TLS",
            };
            anyhow::Error::new(error).context(advice)
        })
    }
}

fn read(file: &Path) -> Result<Vec<u8>> {
    std::fs::read(file).with_context(|| format!("cannot read {}", file.display()))
}

fn certificates(file: &Path) -> Result<Vec<CertificateDer<'static>>> {
    let found: Vec<_> = CertificateDer::pem_slice_iter(&read(file)?).flatten().collect();
    ensure!(!found.is_empty(), "{} has no certificate in PEM", file.display());
    Ok(found)
}

#[derive(Debug)]
struct Verifier {
    check: Check,
    roots: RootCertStore,
    trusted: Vec<CertificateDer<'static>>,
    algorithms: WebPkiSupportedAlgorithms,
}

impl ServerCertVerifier for Verifier {
    fn verify_server_cert(
        &self,
        end_entity: &CertificateDer<'_>,
        intermediates: &[CertificateDer<'_>],
        name: &ServerName<'_>,
        _ocsp: &[u8],
        now: UnixTime,
    ) -> Result<ServerCertVerified, Error> {
        if self.check == Check::Nothing {
            return Ok(ServerCertVerified::assertion());
        }
        let (parsed, algorithms) = (ParsedCertificate::try_from(end_entity)?, self.algorithms.all);
        match verify_server_cert_signed_by_trust_anchor(&parsed, &self.roots, intermediates, now, algorithms)
        {
            // `openssl req -x509` marks a self-signed certificate as that of an issuer.
            Err(Error::InvalidCertificate(CertificateError::Other(_)))
                if self.trusted.contains(end_entity) => {}
            result => result?,
        }
        if self.check == Check::IssuerAndName {
            verify_server_name(&parsed, name)?;
        }
        Ok(ServerCertVerified::assertion())
    }

    fn verify_tls12_signature(
        &self,
        message: &[u8],
        certificate: &CertificateDer<'_>,
        signed: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, Error> {
        match self.check {
            // The signature of an unknown certificate proves nothing, and old formats cannot be read.
            Check::Nothing => Ok(HandshakeSignatureValid::assertion()),
            _ => verify_tls12_signature(message, certificate, signed, &self.algorithms),
        }
    }

    fn verify_tls13_signature(
        &self,
        message: &[u8],
        certificate: &CertificateDer<'_>,
        signed: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, Error> {
        match self.check {
            Check::Nothing => Ok(HandshakeSignatureValid::assertion()),
            _ => verify_tls13_signature(message, certificate, signed, &self.algorithms),
        }
    }

    fn supported_verify_schemes(&self) -> Vec<SignatureScheme> {
        self.algorithms.supported_schemes()
    }
}

//! Lets nodes serve their console, and requests its pages over TLS as a browser would, each on a new connection.

use std::io::Write as _;
use std::path::Path;
use std::sync::Arc;

use comity_demo::federation::Host;
use comity_identity::Authority;
use comity_identity::pki::days;
use comity_identity::tls::crypto_provider;
use comity_node::config::Config;
use comity_testkit::PATIENCE;
use rustls::sign::{CertifiedKey, SingleCertAndKey};
use rustls_pki_types::pem::PemObject as _;
use rustls_pki_types::{CertificateDer, PrivateKeyDer};
use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};
use tokio::net::TcpStream;
use tokio_rustls::TlsConnector;
use tokio_rustls::client::TlsStream;

use crate::Problem;
use crate::federation::free_ports;

const HOST: &str = "localhost";

/// Adds `[console]` with these further settings to a node that has not started.
///
/// # Errors
/// A file cannot be written, or there is no free port.
pub fn enable(host: &Host, settings: &str) -> Result<(), Problem> {
    renew_certificate(host, 7)?;
    let port = free_ports(1)?.pop().ok_or("no port")?;
    let mut config = std::fs::OpenOptions::new().append(true).open(host.config())?;
    let files = "certificate = 'server-console.pem'\nkey = 'server-console.key'";
    Ok(write!(config, "\n[console]\nlisten = '127.0.0.1:{port}'\nhosts = ['{HOST}']\n{files}\n{settings}\n")?)
}

/// Writes a new certificate for the port, and returns it in DER.
///
/// # Errors
/// A file cannot be read or written.
pub fn renew_certificate(host: &Host, valid_days: u32) -> Result<Vec<u8>, Problem> {
    let (names, now) = ([HOST.parse()?], comity_system::now());
    let issued = Authority::load(&host.folder)?.issue_with_dns_names("console", &names, now, days(valid_days))?;
    issued.save(&host.folder, true)?;
    Ok(issued.leaf_der().ok_or("no certificate")?)
}

/// A browser with one certificate, or none.
#[derive(Clone)]
pub struct ConsoleClient {
    listen: String,
    /// `localhost:PORT`.
    pub host: String,
    tls: TlsConnector,
}

impl ConsoleClient {
    /// `certificate` is the path of a `.pem` and a `.key`, without the extension.
    ///
    /// # Errors
    /// The node has no console, or a file cannot be read.
    pub fn new(host: &Host, certificate: Option<&Path>) -> Result<Self, Problem> {
        let listen = Config::load(&host.config(), std::iter::empty())?.console.ok_or("no [console]")?.listen;
        let mut roots = rustls::RootCertStore::empty();
        roots.add(CertificateDer::from_pem_file(host.folder.join("ca.pem"))?)?;
        let tls = rustls::ClientConfig::builder_with_provider(crypto_provider());
        let tls = tls.with_safe_default_protocol_versions()?.with_root_certificates(roots);
        let tls = match certificate {
            Some(path) => {
                let chain = CertificateDer::pem_file_iter(path.with_extension("pem"))?.collect::<Result<_, _>>()?;
                let key = PrivateKeyDer::from_pem_file(path.with_extension("key"))?;
                // Unlike a browser, `with_client_auth_cert` refuses a certificate with critical policies.
                let shown = CertifiedKey::new(chain, crypto_provider().key_provider.load_private_key(key)?);
                tls.with_client_cert_resolver(Arc::new(SingleCertAndKey::from(shown)))
            }
            None => tls.with_no_client_auth(),
        };
        Ok(Self { host: listen.replace("127.0.0.1", HOST), listen, tls: TlsConnector::from(Arc::new(tls)) })
    }

    /// # Errors
    /// The handshake fails.
    pub async fn connect(&self) -> Result<TlsStream<TcpStream>, Problem> {
        let socket = TcpStream::connect(&self.listen).await?;
        socket.set_nodelay(true)?;
        Ok(Box::pin(self.tls.connect(HOST.try_into()?, socket)).await?)
    }

    /// Sends a request with `Connection: close`, and returns the whole answer.
    ///
    /// # Errors
    /// There is no answer.
    pub async fn exchange(&self, request: &[u8]) -> Result<Vec<u8>, Problem> {
        let (mut stream, mut answer) = (self.connect().await?, Vec::new());
        stream.write_all(request).await?;
        stream.flush().await?;
        match tokio::time::timeout(PATIENCE, stream.read_to_end(&mut answer)).await? {
            Err(error) if answer.is_empty() => Err(error.into()),
            // A server that has not read the whole request resets the connection after its answer.
            Ok(_) | Err(_) => Ok(answer),
        }
    }

    /// The status and the text of a page.
    ///
    /// # Errors
    /// There is no answer.
    pub async fn get(&self, path: &str) -> Result<(u16, String), Problem> {
        let request = format!("GET {path} HTTP/1.1\r\nHost: {}\r\nConnection: close\r\n\r\n", self.host);
        let answer = String::from_utf8(self.exchange(request.as_bytes()).await?)?;
        let (headers, text) = answer.split_once("\r\n\r\n").ok_or("an answer without a page")?;
        Ok((headers.split(' ').nth(1).ok_or("an answer without a status")?.parse()?, text.to_owned()))
    }
}

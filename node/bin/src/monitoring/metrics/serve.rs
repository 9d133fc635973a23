//! The HTTP server of the metrics port: one request on each connection.

use std::collections::VecDeque;
use std::sync::Arc;
use std::time::Duration;

use axum::Router;
use axum::http::header::CONTENT_TYPE;
use axum::routing::get;
use hyper_util::rt::{TokioExecutor, TokioIo};
use hyper_util::server::conn::auto::Builder;
use hyper_util::service::TowerToHyperService;
use rustls::ServerConfig;
use tokio::io::{AsyncRead, AsyncWrite};
use tokio::net::{TcpListener, TcpStream};
use tokio::sync::watch;
use tokio_rustls::TlsAcceptor;
use tokio_util::task::AbortOnDropHandle;

/// A further connection ends the oldest, so that silent sockets cannot keep Prometheus out.
const CONNECTIONS_MAX: usize = 64;
/// For handshake, request and answer together.
const CONNECTION_TIMEOUT: Duration = Duration::from_secs(10);
const REQUEST_MAX_BYTES: usize = 16 * 1024;
/// The pause after a failure, for example when no more files can be opened.
const AGAIN_AFTER: Duration = Duration::from_millis(100);
const OPEN_METRICS: &str = "application/openmetrics-text; version=1.0.0; charset=utf-8";

/// Answers `GET /metrics` with the text of `scrape` until it is dropped.
pub(super) async fn serve(
    listener: TcpListener,
    tls: watch::Receiver<Option<Arc<ServerConfig>>>,
    scrape: impl Fn() -> String + Clone + Send + Sync + 'static,
) {
    let router =
        Router::new().route("/metrics", get(move || std::future::ready(([(CONTENT_TYPE, OPEN_METRICS)], scrape()))));
    let mut open: VecDeque<AbortOnDropHandle<_>> = VecDeque::new();
    loop {
        let Ok((socket, _)) = listener.accept().await else {
            tokio::time::sleep(AGAIN_AFTER).await;
            continue;
        };
        open.retain(|connection| !connection.is_finished());
        if open.len() >= CONNECTIONS_MAX {
            open.pop_front();
        }
        let connection = Box::pin(secure(socket, tls.borrow().clone(), router.clone()));
        open.push_back(AbortOnDropHandle::new(tokio::spawn(tokio::time::timeout(CONNECTION_TIMEOUT, connection))));
    }
}

async fn secure(socket: TcpStream, tls: Option<Arc<ServerConfig>>, router: Router) {
    let Some(tls) = tls else { return answer(socket, router).await };
    match TlsAcceptor::from(tls).accept(socket).await {
        Ok(stream) => answer(stream, router).await,
        Err(error) => tracing::debug!(%error, "a handshake on the metrics port failed"),
    }
}

async fn answer(stream: impl AsyncRead + AsyncWrite + Unpin + Send + 'static, router: Router) {
    let mut server = Builder::new(TokioExecutor::new()).http1_only();
    server.http1().keep_alive(false).max_buf_size(REQUEST_MAX_BYTES);
    // The caller sees its own errors.
    let _ = server.serve_connection(TokioIo::new(stream), TowerToHyperService::new(router)).await;
}

#[cfg(test)]
mod tests {
    use std::net::SocketAddr;
    use std::path::Path;

    use comity_identity::key_file::write_private;
    use comity_identity::tls::crypto_provider;
    use rcgen::{BasicConstraints, CertificateParams, CertifiedIssuer, IsCa, KeyPair};
    use rustls_pki_types::PrivateKeyDer;
    use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};

    use super::*;
    use crate::config::MetricsTls;

    type Authority = CertifiedIssuer<'static, KeyPair>;

    async fn started(tls: Option<Arc<ServerConfig>>) -> SocketAddr {
        let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let address = listener.local_addr().unwrap();
        tokio::spawn(serve(listener, watch::channel(tls).1, || "comity_test 1\n".to_owned()));
        address
    }

    /// Empty if the connection fails.
    async fn request(mut stream: impl AsyncRead + AsyncWrite + Unpin, path: &str) -> String {
        let mut answer = Vec::new();
        let _ = stream.write_all(format!("GET {path} HTTP/1.1\r\nHost: node\r\n\r\n").as_bytes()).await;
        let _ = stream.read_to_end(&mut answer).await;
        String::from_utf8_lossy(&answer).into_owned()
    }

    fn authority() -> Authority {
        let mut params = CertificateParams::default();
        params.is_ca = IsCa::Ca(BasicConstraints::Unconstrained);
        CertifiedIssuer::self_signed(params, KeyPair::generate().unwrap()).unwrap()
    }

    fn issue(authority: &Authority) -> (rcgen::Certificate, KeyPair) {
        let (key, params) =
            (KeyPair::generate().unwrap(), CertificateParams::new(["node.example".to_owned()]).unwrap());
        (params.signed_by(&key, authority).unwrap(), key)
    }

    fn files_of(authority: &Authority, folder: &Path) -> MetricsTls {
        let (certificate, key) = issue(authority);
        let file = |name: &str, pem: String| {
            write_private(&folder.join(name), pem.as_bytes(), false).unwrap();
            folder.join(name)
        };
        MetricsTls {
            certificate: file("port.pem", certificate.pem()),
            key: file("port.key", key.serialize_pem()),
            client_ca: file("ca.pem", authority.pem()),
        }
    }

    #[tokio::test]
    async fn silent_sockets_do_not_keep_a_scrape_out() {
        let (address, mut silent) = (started(None).await, Vec::new());
        for _ in 0..CONNECTIONS_MAX + 8 {
            silent.push(TcpStream::connect(address).await.unwrap());
        }
        let answer = request(TcpStream::connect(address).await.unwrap(), "/metrics").await;
        assert!(answer.contains(OPEN_METRICS) && answer.ends_with("comity_test 1\n"), "{answer}");
        assert!(request(TcpStream::connect(address).await.unwrap(), "/").await.starts_with("HTTP/1.1 404"));
    }

    #[tokio::test]
    async fn with_tls_only_a_client_certificate_of_the_authority_scrapes() {
        let (folder, own, other) = (tempfile::tempdir().unwrap(), authority(), authority());
        let files = files_of(&own, folder.path());
        let swapped = MetricsTls { client_ca: files.key.clone(), ..files.clone() };
        assert!(
            crate::monitoring::metrics::tls::load(&swapped)
                .unwrap_err()
                .to_string()
                .contains("port.key: expected a PEM file")
        );
        let address = started(Some(crate::monitoring::metrics::tls::load(&files).unwrap())).await;
        for (issuer, is_answered) in [(Some(&own), true), (Some(&other), false), (None, false)] {
            let mut roots = rustls::RootCertStore::empty();
            roots.add(own.der().clone()).unwrap();
            let client = rustls::ClientConfig::builder_with_provider(crypto_provider());
            let client = client.with_safe_default_protocol_versions().unwrap().with_root_certificates(roots);
            let client = match issuer.map(issue) {
                Some((certificate, key)) => {
                    let key = PrivateKeyDer::Pkcs8(key.serialize_der().into());
                    client.with_client_auth_cert(vec![certificate.der().clone()], key).unwrap()
                }
                None => client.with_no_client_auth(),
            };
            let (connector, socket) =
                (tokio_rustls::TlsConnector::from(Arc::new(client)), TcpStream::connect(address).await.unwrap());
            let stream = connector.connect("node.example".try_into().unwrap(), socket).await.unwrap();
            assert_eq!(request(stream, "/metrics").await.contains("comity_test"), is_answered);
        }
        assert!(!request(TcpStream::connect(address).await.unwrap(), "/metrics").await.contains("comity_test"));
    }
}

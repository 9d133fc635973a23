//! A proxy answers at the address of a member's node. The other nodes report that, accept nothing from it, and keep
//! working.

use std::sync::Arc;
use std::time::Duration;

use comity_core::Role;
use comity_testkit::wait_until;
use rustls::ServerConfig;
use rustls_pki_types::PrivatePkcs8KeyDer;
use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};
use tokio::net::{TcpListener, TcpStream};
use tokio::task::JoinHandle;
use tokio_rustls::TlsAcceptor;

use crate::support::Setup;

const BAD_GATEWAY: &[u8] = b"HTTP/1.1 502 Bad Gateway\r\ncontent-length: 0\r\n\r\n";

/// A proxy that answers every call itself. If it terminates TLS, it uses its own certificate.
fn answer_at(listener: Arc<TcpListener>, tls: Option<TlsAcceptor>) -> JoinHandle<()> {
    tokio::spawn(async move {
        loop {
            let (mut socket, _) = listener.accept().await.unwrap();
            let tls = tls.clone();
            tokio::spawn(async move {
                // Callers end the connection once they have seen enough.
                match tls {
                    Some(tls) => drop(tls.accept(socket).await),
                    None => {
                        let mut asked = [0; 1024];
                        let _ = socket.read(&mut asked).await;
                        let _ = socket.write_all(BAD_GATEWAY).await;
                    }
                }
            });
        }
    })
}

/// A certificate like those of proxies that inspect TLS traffic.
fn own_certificate() -> TlsAcceptor {
    let made = rcgen::generate_simple_self_signed(["proxy.example".to_owned()]).unwrap();
    let key = PrivatePkcs8KeyDer::from(made.signing_key.serialize_der());
    let provider = Arc::new(rustls::crypto::aws_lc_rs::default_provider());
    let mut config = ServerConfig::builder_with_provider(provider)
        .with_safe_default_protocol_versions()
        .unwrap()
        .with_no_client_auth()
        .with_single_cert(vec![made.cert.der().clone()], key.into())
        .unwrap();
    config.alpn_protocols = vec![b"h2".to_vec()];
    TlsAcceptor::from(Arc::new(config))
}

#[tokio::test(flavor = "multi_thread")]
async fn a_proxy_in_the_place_of_a_node_is_reported() {
    let mut setup = Setup::start(&["FR", "DE", "CA"], "quorum(2/3)").await;
    let host = setup.host_of("DE");
    let address = setup.federation.hosts[host].peer.clone();
    setup.federation.stop(host, Duration::from_secs(20)).await;
    let admin = setup.context("FR", Role::Admin);
    // Both proxies use one socket. A closed one stays open for a moment in a process that another test is starting.
    let listener = Arc::new(TcpListener::bind(&address).await.unwrap());
    for (tls, words) in [(None, "does not speak TLS"), (Some(own_certificate()), "certificate")] {
        let proxy = answer_at(Arc::clone(&listener), tls);
        let named = |status: &serde_json::Value| {
            let peers = status["peers"].as_array().into_iter().flatten();
            peers.filter(|peer| peer["member"] == "DE").any(|peer| peer["problem"].to_string().contains(words))
        };
        let status = setup.runner.until("a word on the proxy", &admin, &["node", "status"], named).await;
        println!("{}", status["peers"]);
        setup.listed("FR", &["FR", "CA"], &format!("DOE, {}", words.len())).await;
        proxy.abort();
        proxy.await.unwrap_err();
    }
    drop(listener);
    wait_until("the proxy's port is closed", async || TcpStream::connect(&address).await.err().ok_or("open")).await;
    // When the real node is back, it is accepted again.
    setup.federation.start(Duration::from_secs(60)).await.unwrap();
    setup.listed("DE", &["DE", "CA"], "ROE, Rita").await;
}

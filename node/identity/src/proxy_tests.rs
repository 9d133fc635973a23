use comity_core::Role;
use tokio::net::TcpListener;
use tokio::task::JoinHandle;
use tokio_rustls::TlsAcceptor;

use super::*;
use crate::anchors::{SharedTrust, TrustStore};
use crate::causes::root_cause;
use crate::connector::{ConnectError, ConnectorLimits, MemberConnector};
use crate::credentials::Credentials;
use crate::pki::{Authority, days};
use crate::tls::server_config;
use crate::verifier::Expectation;

/// Only the proxies of these tests see this address, and they connect to nothing.
const NODE: &str = "node.fr.example:7443";
const OK: &str = "HTTP/1.1 200 Connection established\r\nVia: test\r\n\r\n";

/// Both sides of a connection to a node.
fn sides(connect_timeout_ms: u64) -> (MemberConnector, TlsAcceptor) {
    let now = comity_system::now();
    let fr = Authority::create("FR".parse().unwrap(), &"fr.comity.example".parse().unwrap(), now, 9).unwrap();
    let trust = SharedTrust::new(TrustStore::new(&[fr.anchors()]).unwrap());
    let issued = fr.issue(Role::Node, "node-1", now, days(1)).unwrap();
    let own = Credentials::from_pem(issued.chain_pem.as_bytes(), issued.key_pem.as_bytes()).unwrap();
    let limits = ConnectorLimits { connect_timeout_ms, handshake_timeout_ms: 60_000 };
    let connector = MemberConnector::new(&own, trust.clone(), Expectation::node_of(fr.member()), limits).unwrap();
    (connector, server_config(&own, trust, Expectation::peers()).unwrap().into())
}

/// A proxy that answers one request. Returns its address, then the request and the connection.
async fn answering(answer: String) -> (String, JoinHandle<(String, TcpStream)>) {
    let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let address = listener.local_addr().unwrap().to_string();
    let served = tokio::spawn(async move {
        let (mut socket, mut request) = (listener.accept().await.unwrap().0, String::new());
        while !request.ends_with("\r\n\r\n") {
            request.push(socket.read_u8().await.unwrap().into());
        }
        // The caller may stop reading.
        let _ = socket.write_all(answer.as_bytes()).await;
        (request, socket)
    });
    (address, served)
}

#[tokio::test]
async fn tls_runs_from_end_to_end_through_a_proxy() {
    let ((connector, acceptor), (address, served)) =
        (sides(60_000), answering(format!("HTTP/1.1 100 Continue\r\n\r\n{OK}")).await);
    let proxy = Proxy::parse(&format!("http://comity@{address}/"), &[]).unwrap().with_password("secret");
    assert!(!format!("{proxy:?}").contains("secret"));
    let connector = connector.through(Some(proxy));
    let node = async {
        let (request, socket) = served.await.unwrap();
        (request, acceptor.accept(socket).await.unwrap())
    };
    let (connected, (request, _accepted)) = tokio::join!(connector.connect(NODE), node);
    connected.unwrap();
    let expected =
        format!("CONNECT {NODE} HTTP/1.1\r\nHost: {NODE}\r\nProxy-Authorization: Basic Y29taXR5OnNlY3JldA==\r\n\r\n");
    assert_eq!(request, expected);
}

#[tokio::test]
async fn each_failure_names_the_proxy_and_does_not_say_that_the_node_has_stopped() {
    for (answer, timeout_ms, words) in [
        ("HTTP/1.1 407 Proxy Authentication Required\r\n\r\n".to_owned(), 60_000, "user and password"),
        ("HTTP/1.0 401 Unauthorized\r\n\r\n".to_owned(), 60_000, "user and password"),
        ("HTTP/1.0 403 Forbidden\n\n".to_owned(), 60_000, "allow CONNECT"),
        ("HTTP/1.1 503 Service Unavailable\r\n\r\n".to_owned(), 60_000, "could not connect (status 503)"),
        ("SSH-2.0\r\n\r\n".to_owned(), 60_000, "did not answer CONNECT with HTTP"),
        ("a".repeat(ANSWER_MAX_BYTES + 1), 60_000, "did not answer CONNECT with HTTP"),
        (format!("{OK}<html>This site is blocked</html>"), 60_000, "inspects TLS"),
        (String::new(), 1_000, "within 1000 ms"),
    ] {
        let (address, _served) = answering(answer).await;
        let connector = sides(timeout_ms).0.through(Some(Proxy::parse(&format!("http://{address}"), &[]).unwrap()));
        let error = connector.connect(NODE).await.unwrap_err();
        let text = root_cause(&error);
        assert!(text.starts_with(&format!("{NODE}: the proxy {address} ")) && text.contains(words), "{text}");
        assert!(ConnectError::is_unreached(&error) && !ConnectError::is_turned_away(&error), "{text}");
    }
}

#[tokio::test]
async fn an_address_cannot_add_to_the_request() {
    let (address, _served) = answering(OK.to_owned()).await;
    let connector = sides(60_000).0.through(Some(Proxy::parse(&format!("http://{address}"), &[]).unwrap()));
    let error = connector.connect("node.fr.example:1 HTTP/1.1\r\nHeader:7443").await.unwrap_err();
    assert_eq!(error.kind(), io::ErrorKind::InvalidInput);
}

#[test]
fn exceptions_are_hosts_and_domains() {
    let exceptions = ["Node.de.example", ".eu.example", "[2001:db8::1]"].map(str::to_owned);
    let proxy = Proxy::parse("http://proxy.example:3128", &exceptions).unwrap();
    for direct in ["node.DE.example:7443", "a.b.eu.example:1", "[2001:db8::1]:7443"] {
        assert!(!proxy.is_used_for(direct), "{direct}");
    }
    for through in ["other-node.de.example:7443", "noeu.example:7443", NODE] {
        assert!(proxy.is_used_for(through), "{through}");
    }
}

#[test]
fn other_forms_are_refused() {
    for url in
        ["proxy.example:3128", "https://proxy.example:3128", "http://proxy.example", "http://@a:1", "http://a:1/b"]
    {
        assert_eq!(Proxy::parse(url, &[]).unwrap_err(), InvalidProxy::Url, "{url}");
    }
    assert_eq!(Proxy::parse("http://comity:secret@a:1", &[]).unwrap_err(), InvalidProxy::Password);
    for exception in ["", "node.de.example:7443", "*.example", "192.0.2.0/24"] {
        assert!(matches!(Proxy::parse("http://a:1", &[exception.to_owned()]), Err(InvalidProxy::Exception(_))));
    }
}

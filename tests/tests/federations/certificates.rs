//! The certificate with DNS names is renewed while the node runs, and people are warned before their own certificates
//! end. Also tests which local users the node answers without a certificate.

use std::fs::{self, Permissions};
use std::os::unix::fs::PermissionsExt as _;
use std::os::unix::process::CommandExt as _;
use std::path::Path;
use std::process::Command;
use std::sync::Arc;
use std::time::Duration;

use crate::support::{PATIENCE, Setup, program};
use comity_cli::{Exit, NODE_PROCESS};
use comity_core::Role::{self, Admin};
use comity_core::{Timestamp, sha256};
use comity_identity::Authority;
use comity_testkit::{Need, need, wait_until};
use rustls::pki_types::pem::PemObject as _;
use rustls::pki_types::{CertificateDer, PrivateKeyDer, ServerName};
use rustls::{ClientConfig, RootCertStore};
use tokio::net::TcpStream;
use tokio_rustls::TlsConnector;

const NAME: &str = "node.fr.example";
const DAY: Duration = Duration::from_secs(86_400);
/// The user `nobody`, who owns no files.
const NOBODY: u32 = 65_534;

fn leaf_of(path: &Path) -> [u8; 32] {
    sha256(&CertificateDer::from_pem_file(path).unwrap())
}

/// The certificate that the operator port shows to a standard client, which asks for a DNS name and trusts the
/// authority.
async fn shown_to_a_standard_client(folder: &Path, address: &str) -> [u8; 32] {
    let mut roots = RootCertStore::empty();
    roots.add(CertificateDer::from_pem_file(folder.join("ca.pem")).unwrap()).unwrap();
    let chain = vec![CertificateDer::from_pem_file(folder.join("operator-desk-1.pem")).unwrap()];
    let key = PrivateKeyDer::from_pem_file(folder.join("operator-desk-1.key")).unwrap();
    let provider = Arc::new(rustls::crypto::aws_lc_rs::default_provider());
    let config = ClientConfig::builder_with_provider(provider).with_safe_default_protocol_versions().unwrap();
    let mut config = config.with_root_certificates(roots).with_client_auth_cert(chain, key).unwrap();
    config.alpn_protocols = vec![b"h2".to_vec()];
    let stream = TcpStream::connect(address).await.unwrap();
    let stream =
        TlsConnector::from(Arc::new(config)).connect(ServerName::try_from(NAME).unwrap(), stream).await.unwrap();
    sha256(&stream.get_ref().1.peer_certificates().unwrap()[0])
}

#[tokio::test(flavor = "multi_thread")]
async fn a_renewed_certificate_with_dns_names_is_loaded_while_the_node_runs() {
    let mut setup = Setup::laid_out(&["FR", "DE"], "quorum(1/2)");
    let dir = setup.federation.folder.display().to_string();
    let issue = ["pki", "issue", "--member", "FR", "--role", "node", "--name", "node-1", "--dir", &dir, "--dns", NAME];
    setup.ok("FR", Admin, &issue).await;
    let host = setup.federation.host("FR").unwrap().clone();
    let config = fs::read_to_string(host.config()).unwrap();
    let with_names = "\n[operator.dns]\ncertificate = \"server-node-1.pem\"\nkey = \"server-node-1.key\"\n";
    fs::write(host.config(), config + with_names).unwrap();
    setup.federation.start(PATIENCE).await.unwrap();
    let process = setup.federation.process_id(0);
    let certificate = host.folder.join("server-node-1.pem");
    let first = leaf_of(&certificate);
    assert_eq!(shown_to_a_standard_client(&host.folder, &host.operator).await, first);

    setup.ok("FR", Admin, &[&issue[..], &["--force", "--yes"]].concat()).await;
    let second = leaf_of(&certificate);
    assert_ne!(first, second);
    wait_until("the second certificate", async || {
        let shown = shown_to_a_standard_client(&host.folder, &host.operator).await;
        if shown == second { Ok(()) } else { Err(fs::read_to_string(host.log()).unwrap()) }
    })
    .await;
    assert_eq!(setup.federation.process_id(0), process);
}

#[tokio::test(flavor = "multi_thread")]
async fn people_are_told_how_to_renew_their_certificate_before_it_ends() {
    let setup = Setup::start(&["FR", "DE"], "quorum(1/2)").await;
    let folder = setup.federation.host("FR").unwrap().folder.clone();
    let told = setup.run("FR", Admin, &["node", "status"]).await;
    assert!(told.exit == Exit::Ok && !told.err.contains("your certificate"), "{}", told.err);
    // The certificate is valid for a week, of which a little more than a day is left.
    let begins = Timestamp::from_jiff(jiff::Timestamp::now() - jiff::SignedDuration::from_hours(6 * 24 - 2));
    let ending = Authority::load(&folder).unwrap().issue(Role::Admin, "ops-1", begins, 7 * DAY).unwrap();
    ending.save(&folder, true).unwrap();
    let told = setup.run("FR", Admin, &["node", "status"]).await;
    assert_eq!(told.exit, Exit::Ok, "{}", told.err);
    let next = "comity pki issue --member FR --role admin --name ops-1 --force";
    assert!(told.err.contains("your certificate expires in 1 d") && told.err.contains(next), "{}", told.err);
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs root"]
async fn a_node_answers_no_other_user_of_its_machine() {
    need(Need::Root);
    let setup = Setup::start(&["FR", "DE"], "quorum(1/2)").await;
    let host = setup.federation.host("FR").unwrap().clone();
    // The other user may run the program and read the configuration.
    let own = setup.file_at("comity-under-test");
    fs::copy(program(), &own).unwrap();
    for folder in [&setup.federation.folder, &host.folder] {
        fs::set_permissions(folder, Permissions::from_mode(0o755)).unwrap();
    }
    let ask = |user: u32| {
        let mut command = Command::new(&own);
        command.args([NODE_PROCESS, "status", "--config"]).arg(host.config()).uid(user).gid(user).current_dir("/");
        command.output().unwrap()
    };
    let (root, other) = (ask(0), ask(NOBODY));
    assert!(root.status.success(), "{}", String::from_utf8_lossy(&root.stderr));
    let said = String::from_utf8_lossy(&other.stderr);
    assert!(!other.status.success() && said.contains("answers only its own user and root"), "{said}");
    assert!(other.stdout.is_empty());
}

//! A node in a ministry's network: certificates of an intermediate, a renewal command, a proxy, and new signing keys, all without a restart.

use std::fs;
use std::path::Path;
use std::process::Command;
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::time::{Duration, SystemTime};

use comity_cli::NODE_PROCESS;
use comity_core::Role::{self, Admin, Operator};
use comity_core::Timestamp;
use comity_identity::pki::{ReceivedRequest, days};
use comity_identity::{Authority, key_file};
use comity_testkit::wait_until;
use rcgen::ExtendedKeyUsagePurpose::{ClientAuth, ServerAuth};
use rcgen::{BasicConstraints, CertificateParams, DnType, IsCa, Issuer, KeyPair, SanType};
use serde_json::Value;
use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};
use tokio::net::{TcpListener, TcpStream};

use crate::running::{folder, hash_of, until_logged, until_shown, warned};
use crate::support::{PATIENCE, Setup, program};

const NODE: &str = "spiffe://fr.comity.example/node/node-1";

/// A certificate that is valid from an hour ago.
fn valid_for(name: &str, valid: Duration) -> CertificateParams {
    let now = rcgen::date_time_ymd(1970, 1, 1) + SystemTime::UNIX_EPOCH.elapsed().unwrap();
    let mut params = CertificateParams::default();
    params.distinguished_name.push(DnType::CommonName, name);
    (params.not_before, params.not_after) = (now - Duration::from_secs(3_600), now + valid);
    params.use_authority_key_identifier_extension = true;
    params
}

/// An intermediate under the authority in a folder, and its certificate.
fn intermediate(folder: &Path, valid: Duration) -> (Issuer<'static, KeyPair>, String) {
    let root = Authority::load(folder).unwrap();
    let root = Issuer::from_ca_cert_pem(root.certificate_pem(), KeyPair::from_pem(&root.key_pem()).unwrap()).unwrap();
    let (mut params, key) = (valid_for("Issuing 1", valid), KeyPair::generate().unwrap());
    params.is_ca = IsCa::Ca(BasicConstraints::Constrained(0));
    let pem = params.signed_by(&key, &root).unwrap().pem();
    (Issuer::new(params, key), pem)
}

fn refused_by_config_check(setup: &Setup, words: &str) {
    let config = setup.federation.host("FR").unwrap().config();
    let output =
        Command::new(program()).args([NODE_PROCESS, "config", "check", "--config"]).arg(config).output().unwrap();
    let error = String::from_utf8_lossy(&output.stderr);
    assert!(!output.status.success() && error.contains(words), "{error}");
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "slow"]
async fn a_chain_is_loaded_only_while_partners_would_accept_it() {
    let setup = Setup::start(&["FR", "DE"], "quorum(1/2)").await;
    let fr = folder(&setup, "FR");
    let ((issuer, intermediate), key) = (intermediate(&fr, days(5)), KeyPair::generate().unwrap());
    let leaf = |change: &dyn Fn(&mut CertificateParams)| {
        let mut params = valid_for("node", days(30));
        params.subject_alt_names = vec![SanType::URI(NODE.try_into().unwrap())];
        params.extended_key_usages = vec![ServerAuth, ClientAuth];
        change(&mut params);
        params.signed_by(&key, &issuer).unwrap().pem()
    };
    let install = |leaf: &str, intermediate: &str| {
        key_file::write_public(&fr.join("node-node-1.pem"), [leaf, intermediate].concat().as_bytes(), true).unwrap();
    };
    key_file::write_private(&fr.join("node-node-1.key"), key.serialize_pem().as_bytes(), true).unwrap();

    install(&leaf(&|params| params.extended_key_usages = vec![ServerAuth]), &intermediate);
    refused_by_config_check(&setup, "lacks clientAuth");

    // It is refused at first, and loaded when it begins. The intermediate expires before it.
    install(&leaf(&|params| params.not_before += Duration::from_secs(3_608)), &intermediate);
    until_shown(&setup, "FR", hash_of(&fr)).await;
    warned(&setup, "FR", "CERTIFICATE_ENDS", &["expires in 4 days"]).await;

    let renewed = leaf(&|_| {});
    install(&renewed, "");
    warned(&setup, "FR", "FILE_REFUSED", &["CN=Issuing 1", "append its certificate"]).await;
    install(&renewed, &intermediate);
    until_shown(&setup, "FR", hash_of(&fr)).await;
}

/// A proxy that connects only to `allowed`, for the user `fr` with the password `secret`.
async fn proxy(listener: TcpListener, allowed: String, connections: Arc<AtomicUsize>) {
    while let Ok((mut near, _)) = listener.accept().await {
        let (allowed, connections) = (allowed.clone(), Arc::clone(&connections));
        tokio::spawn(async move {
            let mut request = String::new();
            while !request.ends_with("\r\n\r\n") {
                request.push(near.read_u8().await?.into());
            }
            if request.starts_with(&format!("CONNECT {allowed} ")) && request.contains("Basic ZnI6c2VjcmV0\r\n") {
                let mut far = TcpStream::connect(&allowed).await?;
                near.set_nodelay(true).and(far.set_nodelay(true))?;
                near.write_all(b"HTTP/1.1 200 OK\r\n\r\n").await?;
                connections.fetch_add(1, Ordering::Relaxed);
                tokio::io::copy_bidirectional(&mut near, &mut far).await?;
            }
            std::io::Result::Ok(())
        });
    }
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "slow"]
async fn a_node_behind_a_proxy_renews_its_expired_certificate_and_switches_its_signing_keys() {
    let mut setup = Setup::laid_out(&["FR", "DE"], "quorum(2/3)");
    let (fr, config) = (folder(&setup, "FR"), setup.federation.host("FR").unwrap().config());
    let (listener, connections) = (TcpListener::bind("127.0.0.1:0").await.unwrap(), Arc::new(AtomicUsize::new(0)));
    let settings = format!(
        "[peer]\nproxy = \"http://fr@{}\"\nproxy_password_file = \"password\"\n",
        listener.local_addr().unwrap()
    );
    let de = setup.federation.genesis.member("DE".parse().unwrap()).unwrap().endpoint.clone();
    tokio::spawn(proxy(listener, de, Arc::clone(&connections)));
    key_file::write_private(&fr.join("password"), b"secret\n", false).unwrap();
    // The command also ends when the test's folder is deleted.
    let script = format!(
        "cd '{}' && cat > part && mv part request; while test -f request && ! test -f answer; do sleep 0.1; done; cat answer",
        fr.display()
    );
    let renewal = format!("\n[renewal]\ncommand = [\"/bin/sh\", \"-c\", \"{script}\"]\ntime_limit_s = 600\n");
    fs::write(&config, fs::read_to_string(&config).unwrap().replace("[peer]\n", &settings) + &renewal).unwrap();
    let (authority, now) = (Authority::load(&fr).unwrap(), jiff::Timestamp::now());
    let yesterday = Timestamp::from_jiff(now - jiff::SignedDuration::from_hours(25));
    authority.issue(Role::Node, "node-1", yesterday, days(1)).unwrap().save(&fr, true).unwrap();

    let pki = async {
        wait_until("a certificate request", async || fr.join("request").exists()).await;
        let key = ReceivedRequest::from_pem(&fs::read(fr.join("request")).unwrap()).unwrap().public_key;
        let chain = authority.certify(&NODE.parse().unwrap(), &[], &key, Timestamp::from_jiff(now), days(30)).unwrap();
        key_file::write_public(&fr.join("answer"), chain.as_bytes(), true).unwrap();
    };
    tokio::join!(setup.federation.start(PATIENCE), pki).0.unwrap();
    let process = setup.federation.process_id(0);
    until_shown(&setup, "FR", hash_of(&fr)).await;
    assert!(connections.load(Ordering::Relaxed) > 0);

    setup
        .approved("FR", Admin, &["member", "rotate-keys", "--decision", "--node", "--dir", fr.to_str().unwrap()])
        .await;
    until_logged(&setup, "FR", "reloaded: the signing keys").await;
    // Both nodes must vote and cosign, so this needs both new keys.
    setup.listed("FR", &["FR", "DE"], "DOE, Ada").await;
    let is_agreed = |status: &Value| status["agreed_commands"] == status["commands"];
    setup.runner.until("the list to be agreed", &setup.context("FR", Operator), &["list", "status"], is_agreed).await;
    assert_eq!(setup.federation.process_id(0), process);
}

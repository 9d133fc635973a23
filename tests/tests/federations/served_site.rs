//! The public site is kept up to date while it is served.

use std::fs::{self, File};
use std::io::{BufRead as _, BufReader, Read as _, Write as _};
use std::net::TcpStream;
use std::process::{Child, Command, Stdio};
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::time::Duration;

use crate::support::{Setup, program};
use comity_core::Role::Operator;
use comity_testkit::wait_until;

const VOTERS: [&str; 2] = ["FR", "DE"];

/// A command that runs until it is stopped.
pub struct Running(pub Child);

impl Drop for Running {
    fn drop(&mut self) {
        let _ = self.0.kill();
        let _ = self.0.wait();
    }
}

/// Runs `comity list serve` until the test ends, and returns the address at which it serves the folder.
pub fn serve(mut comity: Command, folder: &str) -> (Running, String) {
    comity.args(["list", "serve", folder, "--listen", "127.0.0.1:0"]).stdout(Stdio::piped()).stderr(Stdio::null());
    let mut serving = Running(comity.spawn().unwrap());
    let mut said = String::new();
    BufReader::new(serving.0.stdout.take().unwrap()).read_line(&mut said).unwrap();
    let address = said.split("http://").nth(1).unwrap().split('/').next().unwrap().to_owned();
    (serving, address)
}

/// The answer of a server to a request for a path, with its headers in lower case.
fn get(address: &str, path: &str) -> String {
    let mut stream = TcpStream::connect(address).unwrap();
    write!(stream, "GET {path} HTTP/1.1\r\nHost: {address}\r\nConnection: close\r\n\r\n").unwrap();
    let mut answer = Vec::new();
    stream.read_to_end(&mut answer).unwrap();
    let answer = String::from_utf8(answer).unwrap();
    let (headers, body) = answer.split_once("\r\n\r\n").unwrap();
    format!("{}\r\n\r\n{body}", headers.to_lowercase())
}

#[tokio::test(flavor = "multi_thread")]
async fn a_site_is_kept_up_to_date_while_it_is_served() {
    let setup = Setup::start(&["FR", "DE", "CA"], "quorum(2/3)").await;
    let ada = setup.listed("FR", &VOTERS, "DOE, Ada").await;
    setup.agreed("CA").await;
    let dir = setup.file_at("public");
    let shown = dir.display().to_string();
    // Both commands begin inside the folder, which each publication replaces.
    fs::create_dir(&dir).unwrap();
    let inside = |arguments: &[&str]| {
        let mut command = setup.process("CA", Operator, arguments);
        command.current_dir(&dir);
        command
    };
    let publishing = inside(&["list", "publish", ".", "--watch"]).stdout(Stdio::null()).stderr(Stdio::null()).spawn();
    let _publishing = Running(publishing.unwrap());
    let page = |id: &str| format!("/en/entry/{id}.html");
    wait_until("the first publication", async || dir.join("index.json").exists()).await;

    let (_serving, address) = serve(inside(&[]), ".");

    let answer = get(&address, &page(&ada));
    assert!(answer.starts_with("http/1.1 200") && answer.contains("DOE, Ada"), "{answer}");
    for header in
        ["content-security-policy: default-src 'none'", "x-content-type-options: nosniff", "content-type: text/html"]
    {
        assert!(answer.contains(header), "{header}: {answer}");
    }
    for path in ["/../genesis.json", "/%2e%2e/genesis.json", "/en/nothing.html"] {
        assert!(get(&address, path).starts_with("http/1.1 404"), "{path}");
    }

    let rita = setup.listed("DE", &VOTERS, "ROE, Rita").await;
    wait_until("the next entry on the site", async || get(&address, &page(&rita)).contains("ROE, Rita")).await;
    let genesis = setup.file_at("genesis.json").display().to_string();
    let proved = setup.ok("DE", Operator, &["list", "verify", &shown, "--genesis", &genesis]).await;
    assert!(proved["pages"].as_u64().unwrap() > 40, "{proved}");

    // A symbolic link in the folder could point anywhere, so it is not followed.
    std::os::unix::fs::symlink(setup.file_at("genesis.json"), dir.join("en/genesis.json")).unwrap();
    assert!(get(&address, "/en/genesis.json").starts_with("http/1.1 404"));
}

/// A proxy in front of a node, whose connections can stop forwarding without being closed.
struct StallingProxy {
    address: String,
    lines: Arc<AtomicUsize>,
    /// This many of the oldest connections forward nothing any more.
    dead: Arc<AtomicUsize>,
}

impl StallingProxy {
    async fn to(node: String) -> Self {
        let listener = tokio::net::TcpListener::bind("127.0.0.1:0").await.unwrap();
        let address = listener.local_addr().unwrap().to_string();
        let way = Self { address, lines: Arc::default(), dead: Arc::default() };
        let (lines, dead) = (Arc::clone(&way.lines), Arc::clone(&way.dead));
        tokio::spawn(async move {
            while let Ok((mut caller, _)) = listener.accept().await {
                let (number, dead, node) = (lines.fetch_add(1, Ordering::SeqCst), Arc::clone(&dead), node.clone());
                tokio::spawn(async move {
                    let mut called = tokio::net::TcpStream::connect(&node).await.unwrap();
                    let died = async {
                        while dead.load(Ordering::SeqCst) <= number {
                            tokio::time::sleep(Duration::from_millis(20)).await;
                        }
                    };
                    tokio::select! {
                        _ = tokio::io::copy_bidirectional(&mut caller, &mut called) => {}
                        // Both ends stay open, and neither receives anything.
                        () = died => std::future::pending().await,
                    }
                });
            }
        });
        way
    }

    fn stall(&self) {
        self.dead.store(self.lines.load(Ordering::SeqCst), Ordering::SeqCst);
    }
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "slow"]
async fn updates_continue_despite_a_stalled_connection_or_a_node_that_is_behind() {
    let setup = Setup::start(&["FR", "DE", "CA"], "quorum(2/3)").await;
    setup.listed("FR", &VOTERS, "DOE, Ada").await;
    setup.agreed("CA").await;
    let dir = setup.file_at("public");
    let shown = dir.display().to_string();
    setup.ok("CA", Operator, &["list", "publish", &shown]).await;

    // The folder is ahead of the node, as after a restored backup.
    let index = fs::read_to_string(dir.join("index.json")).unwrap();
    fs::write(dir.join("index.json"), index.replacen("\"size\": 1,", "\"size\": 999,", 1)).unwrap();
    let node = setup.federation.host("CA").unwrap().operator.clone();
    let way = StallingProxy::to(node.clone()).await;
    let contexts = fs::read_to_string(setup.federation.contexts()).unwrap().replace(&node, &way.address);
    let contexts = setup.file("contexts-of-another-way.toml", &contexts);
    let said = setup.file_at("said");
    let publishing = Command::new(program())
        .args(["--config", &contexts, "--context", &setup.context("CA", Operator), "--state"])
        .arg(setup.file_at("state"))
        .args(["list", "publish", &shown, "--watch"])
        .stdout(Stdio::null())
        .stderr(File::create(&said).unwrap())
        .spawn();
    let _publishing = Running(publishing.unwrap());
    wait_until("the message that the node is behind", async || {
        fs::read_to_string(&said).unwrap().contains("the folder is at version 999 already")
    })
    .await;
    fs::write(dir.join("index.json"), index).unwrap();
    let rita = setup.listed("DE", &VOTERS, "ROE, Rita").await;
    let page = |id: &str| dir.join(format!("en/entry/{id}.html"));
    wait_until("a publication after the node caught up", async || page(&rita).exists()).await;

    tokio::time::sleep(Duration::from_secs(2)).await;
    way.stall();
    let paul = setup.listed("FR", &VOTERS, "POE, Paul").await;
    wait_until("a publication after the connection stalled", async || page(&paul).exists()).await;
}

//! A standard gRPC client can call a node. The tests run the examples of `docs/how-to/write-client.md` unchanged.

use std::ffi::OsString;
use std::fs;
use std::path::{Path, PathBuf};
use std::process::{Command, Output};

use crate::support::{PATIENCE, Setup};
use comity_cli::Exit;
use comity_core::Role::{Admin, Operator, Policy};
use comity_demo::federation::Host;
use comity_testkit::{Need, need, wait_until};

fn page() -> String {
    fs::read_to_string(concat!(env!("CARGO_MANIFEST_DIR"), "/../docs/how-to/write-client.md")).unwrap()
}

/// The page's first code block in this language.
fn block(language: &str) -> String {
    let page = page();
    let (_, rest) = page.split_once(&format!("\n```{language}\n")).unwrap();
    rest.split_once("\n```\n").unwrap().0.to_owned() + "\n"
}

/// A folder with the page's generated code and its example.
struct Client {
    folder: PathBuf,
    path: OsString,
}

impl Client {
    fn new(python: &Path, folder: PathBuf) -> Self {
        fs::create_dir(&folder).unwrap();
        std::os::unix::fs::symlink(concat!(env!("CARGO_MANIFEST_DIR"), "/../proto"), folder.join("proto")).unwrap();
        fs::write(folder.join("client.py"), include_str!("../../../docs/examples/client.py")).unwrap();
        // As in an active virtual environment.
        let found = std::env::var_os("PATH").unwrap_or_default();
        let folders = python.parent().map(Path::to_owned).into_iter().chain(std::env::split_paths(&found));
        let client = Self { folder, path: std::env::join_paths(folders).unwrap() };
        let generated = client.shell(&block("shell"));
        assert!(generated.status.success(), "{}", String::from_utf8_lossy(&generated.stderr));
        client
    }

    fn shell(&self, command: &str) -> Output {
        Command::new("sh").args(["-c", command]).current_dir(&self.folder).env("PATH", &self.path).output().unwrap()
    }

    /// Runs the example, and returns its output and its errors.
    fn run(&self, address: &str, people: &Path) -> (String, String) {
        let output = self.shell(&format!("python3 client.py {address} '{}'", people.display()));
        (String::from_utf8_lossy(&output.stdout).into_owned(), String::from_utf8_lossy(&output.stderr).into_owned())
    }
}

/// Starts the nodes, FR's with the page's setting for standard clients.
async fn start_with_dns_names(setup: &mut Setup) -> Host {
    let host = setup.federation.host("FR").unwrap().clone();
    let config = fs::read_to_string(host.config()).unwrap();
    fs::write(host.config(), format!("{config}\n{}", block("toml"))).unwrap();
    setup.federation.start(PATIENCE).await.unwrap();
    host
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs grpcurl"]
async fn the_documented_call_with_grpcurl_lists_the_entries() {
    need(Need::Program("grpcurl"));
    let mut setup = Setup::laid_out(&["FR", "DE"], "quorum(1/2)");
    let dir = setup.federation.folder.display().to_string();
    let issue =
        ["pki", "issue", "--member", "FR", "--role", "node", "--name", "node-1", "--dir", &dir, "--dns", "localhost"];
    setup.ok("FR", Admin, &issue).await;
    let host = start_with_dns_names(&mut setup).await;
    let ada = setup.listed("FR", &["FR"], "DOE, Ada").await;

    let page = page();
    let (_, section) = page.split_once("## With grpcurl").unwrap();
    let typed = section.split("```").nth(1).unwrap().strip_prefix("text").unwrap().replace("\n$ ", "\n");
    let (_, port) = host.operator.rsplit_once(':').unwrap();
    let typed = typed.replace(":7444", &format!(":{port}")).replace("/tmp/comity/fr", host.folder.to_str().unwrap());
    let output = Command::new("sh").args(["-c", &typed]).output().unwrap();
    assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
    let answer: serde_json::Value = serde_json::from_slice(&output.stdout).unwrap();
    assert_eq!(answer["entries"][0]["id"], ada, "{answer}");

    let (credentials, _) = typed.split_once("-H ").unwrap();
    for (call, expected) in [
        ("list", "comity.v1.RecordService"),
        ("grpc.health.v1.Health/Check", "SERVING"),
        ("comity.v1.RecordService/GetRecord", r#""reason": "FIELD_INVALID""#),
    ] {
        let output = Command::new("sh").args(["-c", &format!("{credentials} localhost:{port} {call} 2>&1")]).output();
        let printed = String::from_utf8(output.unwrap().stdout).unwrap();
        assert!(printed.contains(expected), "{printed}");
        assert!(!printed.contains("PeerService"), "{printed}");
    }
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "slow; needs Python"]
async fn the_documented_example_runs_unchanged() {
    let python = need(Need::Python);
    let mut setup = Setup::laid_out(&["FR", "DE"], "quorum(1/2)");
    let dir = setup.federation.folder.display().to_string();
    let issue = ["pki", "issue", "--member", "FR", "--name", "node-1", "--dir", &dir, "--dns", "localhost"];
    let for_a_person = [issue.as_slice(), &["--role", "operator"]].concat();
    setup.refused(Exit::Usage, "FR", Admin, &for_a_person, &["--dns", "operator", "only by the SPIFFE id"]).await;
    let for_a_node = [issue.as_slice(), &["--role", "node", "--dns", "node.fr.example"]].concat();
    let issued = setup.ok("FR", Admin, &for_a_node).await;
    let certificate = issued["certificate"].as_str().unwrap();
    assert!(certificate.ends_with("fr/server-node-1.pem"), "{issued}");
    let shown = setup.read("FR", Admin, &["pki", "show", certificate]).await;
    assert!(shown.contains("DNS names") && shown.contains("node.fr.example"), "{shown}");

    let host = start_with_dns_names(&mut setup).await;
    let ada = setup.listed("FR", &["FR"], "DOE, Ada").await;

    let client = Client::new(Path::new(&python), setup.file_at("client"));
    let (_, port) = host.operator.rsplit_once(':').unwrap();
    let (said, failed) = client.run(&format!("localhost:{port}"), &host.folder);
    let lines: Vec<&str> = said.lines().collect();
    for (line, begins) in [
        format!("{ada}: DOE, Ada, as of "),
        "refused: FIELD_INVALID ['document.title: is empty']".to_owned(),
        "drafted: FR-P-".to_owned(),
        "waits for a second person: ".to_owned(),
        "the second person sees: ".to_owned(),
        "APPROVAL_STATE_DONE".to_owned(),
        "published: listed".to_owned(),
    ]
    .iter()
    .enumerate()
    {
        assert!(lines.get(line).is_some_and(|said| said.starts_with(begins.as_str())), "{begins}\n{said}{failed}");
    }

    // comity's own client still works. A standard client does not accept a node without DNS names.
    setup.ok("FR", Operator, &["list", "status"]).await;
    let other = setup.federation.host("DE").unwrap().clone();
    let (_, port) = other.operator.rsplit_once(':').unwrap();
    let (said, failed) = client.run(&format!("localhost:{port}"), &other.folder);
    assert!(said.is_empty() && failed.contains("UNAVAILABLE"), "{said}{failed}");
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "slow; needs Python"]
async fn the_documented_mirror_follows_an_edit_a_restart_and_a_recall() {
    let python = need(Need::Python);
    let mut setup = Setup::laid_out(&["FR", "DE"], "quorum(1/2)");
    let dir = setup.federation.folder.display().to_string();
    let issue =
        ["pki", "issue", "--member", "FR", "--role", "node", "--name", "node-1", "--dir", &dir, "--dns", "localhost"];
    setup.ok("FR", Admin, &issue).await;
    let host = start_with_dns_names(&mut setup).await;
    let client = Client::new(Path::new(&python), setup.file_at("client"));
    fs::write(client.folder.join("mirror.py"), include_str!("../../../docs/examples/mirror.py")).unwrap();
    let printed = setup.file_at("printed");
    let mut mirror = tokio::process::Command::new(python);
    mirror.args(["mirror.py", &format!("localhost:{}", host.operator.rsplit_once(':').unwrap().1)]);
    mirror.args(["ca.pem", "operator-desk-1.pem", "operator-desk-1.key"].map(|file| host.folder.join(file)));
    mirror.arg("records").current_dir(&client.folder).stdout(fs::File::create(&printed).unwrap());
    let _mirror = mirror.kill_on_drop(true).spawn().unwrap();
    let file_of = |id: &str| client.folder.join(format!("records/record-{id}.json"));
    let until = async |file: &Path, text: &str| {
        wait_until(text, async || fs::read_to_string(file).is_ok_and(|it| it.contains(text))).await;
    };

    let own = setup.draft("FR", &[]).await;
    until(&file_of(&own), "The quiet title").await;
    let edited = setup.file("edited.json", &fs::read_to_string(file_of(&own)).unwrap().replace("quiet", "second"));
    setup.ok("FR", Operator, &["proposal", "edit", &own, "-f", &edited]).await;
    until(&file_of(&own), "The second title").await;

    let policy = setup.file("fr.cedar", crate::onward::READS);
    setup.approved("DE", Policy, &["policy", "apply", "--party", "FR", &policy]).await;
    let theirs = setup.draft("DE", &["FR"]).await;
    setup.approved("DE", Operator, &["proposal", "share", &theirs, "--with", "FR"]).await;
    until(&file_of(&theirs), "The quiet title").await;

    let france = setup.host_of("FR");
    setup.federation.stop(france, PATIENCE).await;
    setup.federation.spawn(france).unwrap();
    setup.federation.wait_serving(france, PATIENCE).await.unwrap();
    setup.approved("DE", Operator, &["recall", "start", &theirs, "--reason", "a source is at risk", "--yes"]).await;
    until(&printed, &format!("gone {theirs}")).await;
    assert!(!file_of(&theirs).exists());
    assert_eq!(fs::read_to_string(&printed).unwrap().matches(&own).count(), 2, "nothing comes again after a restart");

    let people = setup.file("people.yaml", "default: {tier: restricted}");
    setup.approved("FR", Policy, &["policy", "people", "--apply", &people]).await;
    wait_until("the mirror to start again", async || !file_of(&own).exists()).await;
}

//! What systemd learns from the command of the unit.

use std::fs;
use std::net::TcpListener;
use std::process::{Command, Stdio};

use comity_cli::NODE_PROCESS;
use tokio::net::UnixDatagram;

use super::edit_config;
use crate::support::{PATIENCE, Setup, program};

fn setting(name: &str) -> String {
    let unit = fs::read_to_string(concat!(env!("CARGO_MANIFEST_DIR"), "/../deploy/comity-node.service")).unwrap();
    unit.lines().find_map(|line| line.strip_prefix(name)?.strip_prefix('=')).unwrap().to_owned()
}

/// `ExecStart`, with this build and France's configuration.
fn exec_start(setup: &Setup) -> Command {
    let config = setup.federation.host("FR").unwrap().config();
    let line = setting("ExecStart").replace("/etc/comity/node.toml", config.to_str().unwrap());
    let mut command = Command::new(program());
    command.arg(NODE_PROCESS).args(line.split(' ').skip(1)).stdout(Stdio::null());
    command
}

#[tokio::test(flavor = "multi_thread")]
async fn the_start_is_reported_without_any_partner_or_address() {
    let setup = Setup::laid_out(&["FR", "DE", "CA"], "quorum(2/3)");
    // An address for documentation, which no machine has. It is only bound.
    edit_config(&setup, "FR", |it| it.replace("[operator]\nlisten = \"127.0.0.1", "[operator]\nlisten = \"192.0.2.33"));
    let path = setup.file_at("notify");
    let systemd = UnixDatagram::bind(&path).unwrap();
    let mut command = exec_start(&setup);
    command.arg("--until-stdin-closes").stdin(Stdio::piped()).stderr(Stdio::null()).env("NOTIFY_SOCKET", &path);
    let mut node = command.spawn().unwrap();

    let mut message = [0; 64];
    let length = tokio::time::timeout(PATIENCE, systemd.recv(&mut message)).await.unwrap().unwrap();

    assert_eq!((setting("Type").as_str(), &message[..length]), ("notify", &b"READY=1"[..]));
    assert!(!setup.local_status("FR").contains("starting"));
    setup.until_local_status("FR", "operator.listen 192.0.2.33").await;
    drop(node.stdin.take());
    assert!(node.wait().unwrap().success());
}

#[test]
fn only_an_error_that_needs_a_person_prevents_the_restart() {
    let setup = Setup::laid_out(&["FR", "DE"], "unanimity");
    let host = setup.federation.host("FR").unwrap();
    let exit_code = |mut command: Command| command.output().unwrap().status.code().unwrap().to_string();
    let used_port = TcpListener::bind(&host.peer).unwrap();
    assert_eq!(exit_code(exec_start(&setup)), "1");
    drop(used_port);

    edit_config(&setup, "FR", |config| format!("unknown_setting = 1\n{config}"));
    assert_eq!(exit_code(exec_start(&setup)), setting("RestartPreventExitStatus"));
    let mut check = Command::new(program());
    check.args([NODE_PROCESS, "config", "check", "--config"]).arg(host.config());
    assert_eq!(exit_code(check), "1");
}

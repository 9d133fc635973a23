//! A real Prometheus scrapes a node, and its alert rules fit the node's metrics.

use std::collections::BTreeSet;
use std::fs;
use std::io::{Read as _, Write as _};
use std::net::TcpStream;
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Stdio};

use comity_core::Role::Auditor;
use comity_testkit::{Need, need, wait_until};
use comity_tests::federation::free_ports;
use serde_json::Value;

use crate::support::{PATIENCE, Setup};

struct Prometheus(Child);

impl Drop for Prometheus {
    fn drop(&mut self) {
        let _ = self.0.kill();
        let _ = self.0.wait();
    }
}

fn in_checkout(path: &str) -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).parent().unwrap().join(path)
}

/// The body of the answer.
pub(crate) fn get(port: u16, path: &str) -> Result<String, String> {
    let mut answer = String::new();
    let mut socket = TcpStream::connect(("127.0.0.1", port)).map_err(|error| error.to_string())?;
    socket.write_all(format!("GET {path} HTTP/1.0\r\n\r\n").as_bytes()).map_err(|error| error.to_string())?;
    socket.read_to_string(&mut answer).map_err(|error| error.to_string())?;
    answer.split_once("\r\n\r\n").map(|(_, body)| body.to_owned()).ok_or_else(|| answer.clone())
}

fn metric_names(text: &str) -> BTreeSet<&str> {
    text.split(|c: char| !c.is_ascii_alphanumeric() && c != '_')
        .filter(|word| word.starts_with("comity_") && *word != "comity_")
        .collect()
}

/// The manual's table: each metric of a scrape with its help text.
fn table_of_metrics(scraped: &str) -> String {
    let described = scraped.lines().filter_map(|line| line.strip_prefix("# HELP ")?.split_once(' '));
    let rows: String = described.map(|(name, help)| format!("| `{name}` | {help} |\n")).collect();
    format!("\n| metric | value |\n|---|---|\n{rows}")
}

#[test]
#[ignore = "needs promtool"]
fn promtool_accepts_the_alert_rules_and_their_tests() {
    let promtool = need(Need::Program("promtool"));
    for arguments in [["check", "rules", "alerts.yml"], ["test", "rules", "alerts_test.yml"]] {
        let output = Command::new(&promtool).args(arguments).current_dir(in_checkout("deploy")).output().unwrap();
        assert!(
            output.status.success(),
            "{}{}",
            String::from_utf8_lossy(&output.stdout),
            String::from_utf8_lossy(&output.stderr)
        );
    }
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs prometheus"]
async fn prometheus_scrapes_a_node_and_learns_only_what_the_manual_lists() {
    let mut setup = Setup::laid_out(&["FR", "DE"], "unanimity");
    let (ports, host) = (free_ports(2).unwrap(), setup.federation.host("FR").unwrap().clone());
    let (port, web) = (ports[0], ports[1]);
    let key = comity_tests::backups::public_key();
    let more = format!(
        "[metrics]\nlisten = '127.0.0.1:{port}'\n[log]\nformat = 'json'\n[backup]\ndir = 'backups'\npublic_keys = ['{key}']\n"
    );
    fs::write(host.config(), format!("{}\n{more}", fs::read_to_string(host.config()).unwrap())).unwrap();
    setup.federation.start(PATIENCE).await.unwrap();
    let scraped = wait_until("the partner in the metrics", async || {
        let text = get(port, "/metrics")?;
        let wanted = [
            "comity_partner_reachable{partner=\"DE\"} 1",
            "comity_serving 1",
            "comity_disk_free_bytes{",
            "comity_partner_round_trip_seconds{",
        ];
        if wanted.iter().all(|line| text.contains(line)) { Ok(text) } else { Err(text) }
    })
    .await;

    // INVARIANT: a new metric must get into the manual, which says what a scrape must not show.
    comity_testkit::assert_generated("reference/metrics.md", &table_of_metrics(&scraped));
    let rules = fs::read_to_string(in_checkout("deploy/alerts.yml")).unwrap();
    assert!(metric_names(&rules).is_subset(&metric_names(&scraped)));
    assert!(scraped.lines().all(|line| line.starts_with('#') || line.starts_with("comity_")), "{scraped}");
    let accesses = setup.ok("FR", Auditor, &["audit", "log"]).await.to_string();
    assert!(!accesses.contains("metrics"), "{accesses}");
    let log = fs::read_to_string(host.log()).unwrap();
    let lines: Vec<Value> =
        log.rsplit_once('\n').unwrap().0.lines().map(|line| serde_json::from_str(line).unwrap()).collect();
    assert!(lines.iter().any(|line| line["message"] == "serving" && line["member"] == "FR"), "{log}");

    let prometheus = need(Need::Program("prometheus"));
    let settings = format!(
        "global: {{scrape_interval: 500ms, evaluation_interval: 500ms}}\nrule_files: ['{}']\n\
         scrape_configs: [{{job_name: comity, static_configs: [{{targets: ['127.0.0.1:{port}']}}]}}]\n",
        in_checkout("deploy/alerts.yml").display()
    );
    fs::write(host.folder.join("prometheus.yml"), settings).unwrap();
    let mut command = Command::new(prometheus);
    command.args([
        "--config.file=prometheus.yml",
        "--storage.tsdb.path=tsdb",
        &format!("--web.listen-address=127.0.0.1:{web}"),
    ]);
    let _prometheus = Prometheus(command.current_dir(&host.folder).stderr(Stdio::null()).spawn().unwrap());
    wait_until("the alert of the missing backup", async || {
        let alerts = get(web, "/api/v1/alerts")?;
        if alerts.contains("ComityBackupOld") { Ok(()) } else { Err(alerts) }
    })
    .await;
}

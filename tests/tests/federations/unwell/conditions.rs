//! Status, doctor and metrics all show each condition, and are clean again once its cause is gone.

use std::process::Command;

use comity_cli::NODE_PROCESS;
use comity_core::Role::{Admin, Operator};
use comity_core::Tier;
use comity_demo::net::Net;
use comity_testkit::wait_until;
use comity_tests::federation::free_ports;
use sqlx::Connection as _;
use sqlx::sqlite::SqliteConnection;

use super::{
    WORDING, allow, database, edit_config, lock_log, net_of, rate_wording, shared_with_france, table_many, until,
};
use crate::metrics::get;
use crate::support::{PATIENCE, Setup, program};

/// An address for documentation, which no machine has. It is only bound.
const MISSING_ADDRESS: &str = "192.0.2.33";
const MEMBERS: [&str; 3] = ["FR", "DE", "CA"];
const FR: usize = 0;

/// What is wrong with France's node.
#[derive(Debug, Clone, Copy)]
enum Condition {
    LogLocked,
    LineTooSlow,
    CutOff,
    RecordRefused,
    RecordDamaged,
    AddressMissing,
}

/// Each condition, with the nodes that warn of it and their codes.
const TABLE: [(Condition, &[(&str, &str)]); 6] = [
    (Condition::LogLocked, &[("FR", "LIST_STOPPED"), ("CA", "PARTNER_BEHIND")]),
    (Condition::LineTooSlow, &[("FR", "LIST_BEHIND"), ("CA", "PARTNER_BEHIND")]),
    (Condition::CutOff, &[("FR", "ROSTER_UNCONFIRMED")]),
    (Condition::RecordRefused, &[("FR", "RECORDS_REFUSED")]),
    (Condition::RecordDamaged, &[("FR", "STORE_DAMAGED")]),
    (Condition::AddressMissing, &[("FR", "ADDRESS_MISSING")]),
];

/// What has to be undone.
enum Cause {
    Lock(SqliteConnection),
    Line,
    Share(String),
    ChangedBit(Vec<u8>),
    Setting,
}

struct Watched {
    setup: Setup,
    net: Net,
    metrics_ports: Vec<u16>,
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "slow"]
async fn status_doctor_and_metrics_show_each_condition_until_its_cause_is_gone() {
    // At the same time, because each one mostly waits.
    futures::future::join_all(TABLE.map(|(condition, warnings)| async move {
        let mut watched = Watched::start().await;
        for (member, code) in warnings {
            watched.until_shown(member, code, false).await;
        }
        let cause = Box::pin(watched.cause(condition)).await;
        for (member, code) in warnings {
            watched.until_shown(member, code, true).await;
        }
        Box::pin(watched.remove(cause)).await;
        for (member, code) in warnings {
            watched.until_shown(member, code, false).await;
        }
    }))
    .await;
}

impl Watched {
    async fn start() -> Self {
        let mut setup = Setup::laid_out(&MEMBERS, "quorum(2/3)");
        let metrics_ports = free_ports(MEMBERS.len()).unwrap();
        for (member, port) in MEMBERS.iter().zip(&metrics_ports) {
            edit_config(&setup, member, |config| format!("{config}\n[metrics]\nlisten = '127.0.0.1:{port}'\n"));
        }
        rate_wording(&setup, Tier::TopSecret);
        let net = net_of(&setup).await;
        setup.federation.start(PATIENCE).await.unwrap();
        Self { setup, net, metrics_ports }
    }

    async fn cause(&mut self, condition: Condition) -> Cause {
        let setup = &self.setup;
        match condition {
            Condition::LogLocked => {
                let lock = lock_log(setup, "FR").await;
                table_many(setup, 1, 100).await;
                Cause::Lock(lock)
            }
            Condition::LineTooSlow => {
                self.make_france_a_follower().await;
                self.net.limit_bandwidth_to(FR, Some(8_000));
                table_many(&self.setup, 150, 6_000).await;
                Cause::Line
            }
            Condition::CutOff => {
                self.net.isolate(&[FR]);
                Cause::Line
            }
            Condition::RecordRefused => {
                allow(setup, "DE", "FR").await;
                Cause::Share(shared_with_france(setup, Some(WORDING)).await)
            }
            Condition::RecordDamaged => Cause::ChangedBit(self.damage_a_draft().await),
            Condition::AddressMissing => {
                self.move_operator_port("127.0.0.1", MISSING_ADDRESS).await;
                Cause::Setting
            }
        }
    }

    async fn remove(&mut self, cause: Cause) {
        match cause {
            Cause::Lock(lock) => lock.close().await.unwrap(),
            Cause::Line => {
                self.net.limit_bandwidth_to(FR, None);
                self.net.mend();
            }
            Cause::Share(id) => drop(self.setup.ok("DE", Operator, &["proposal", "withdraw", &id, "--yes"]).await),
            Cause::ChangedBit(whole) => self.store_document(&whole).await,
            Cause::Setting => self.move_operator_port(MISSING_ADDRESS, "127.0.0.1").await,
        }
    }

    /// A leader behind such a line is sent every command, and then is not reached at all. That is another condition.
    async fn make_france_a_follower(&mut self) {
        self.setup.federation.stop(FR, PATIENCE).await;
        table_many(&self.setup, 1, 100).await;
        self.setup.federation.spawn(FR).unwrap();
        until(&self.setup, "FR", &["ballot", "list", "--open"], |answer| answer["ballots"][0].is_object()).await;
    }

    /// Changes one bit of a draft, and checks that each answer without it says so. Returns what was stored before.
    async fn damage_a_draft(&self) -> Vec<u8> {
        let setup = &self.setup;
        setup.draft("FR", &[]).await;
        let mut store = database(setup, "FR", "national.db").await;
        let select = sqlx::query_scalar("SELECT document FROM record_version");
        let whole: Vec<u8> = select.fetch_one(&mut store).await.unwrap();
        let mut damaged = whole.clone();
        damaged[50] ^= 1;
        self.store_document(&damaged).await;

        for arguments in [&["personal-data", "search", "Ada Doe"][..], &["tasks"], &["proposal", "list"]] {
            let answer = setup.run("FR", Operator, &[arguments, &["-o", "json"]].concat()).await;
            assert!(answer.err.contains("damaged"), "{arguments:?}: {}", answer.err);
            assert!(answer.out.to_lowercase().contains("\"damaged\""), "{arguments:?}: {}", answer.out);
        }
        let uncleared = setup.run("FR", Admin, &["tasks"]).await;
        assert!(!format!("{}{}", uncleared.out, uncleared.err).contains("damaged"), "{}", uncleared.out);
        whole
    }

    async fn store_document(&self, sealed: &[u8]) {
        let mut store = database(&self.setup, "FR", "national.db").await;
        sqlx::query("UPDATE record_version SET document = $1").bind(sealed).execute(&mut store).await.unwrap();
    }

    /// Restarts France's node with its operator port at another address.
    async fn move_operator_port(&mut self, from: &str, to: &str) {
        self.setup.federation.stop(FR, PATIENCE).await;
        let listen = |address: &str| format!("[operator]\nlisten = \"{address}");
        edit_config(&self.setup, "FR", |config| config.replace(&listen(from), &listen(to)));
        self.setup.federation.spawn(FR).unwrap();
    }

    /// Waits until all three show a warning, or none of them does.
    async fn until_shown(&self, member: &str, code: &str, is_wanted: bool) {
        let host = self.setup.host_of(member);
        let quoted = format!("\"{code}\"");
        wait_until(&format!("{code} at {member} to be {is_wanted}"), async || {
            let metrics = get(self.metrics_ports[host], "/metrics")?;
            let gauge = format!("comity_warning{{code={quoted}}} {}", u8::from(is_wanted));
            if !metrics.contains(&gauge) {
                return Err(metrics);
            }
            for command in ["status", "doctor"] {
                let said = self.on_machine(host, command).await;
                if said.contains(&quoted) != is_wanted || !said.contains("serving") {
                    return Err(said);
                }
            }
            Ok(())
        })
        .await;
    }

    async fn on_machine(&self, host: usize, command: &str) -> String {
        let mut process = Command::new(program());
        process.args([NODE_PROCESS, command, "--json", "--config"]).arg(self.setup.federation.hosts[host].config());
        let output = tokio::task::spawn_blocking(move || process.output()).await.unwrap().unwrap();
        String::from_utf8(output.stdout).unwrap()
    }
}

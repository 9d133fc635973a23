//! People who ask a node's own console for a page without a pause, each with their own certificate and each time on a new connection.

use std::time::{Duration, Instant};

use comity_bench::measure::{Measurement, Window};
use comity_bench::process::WatchedProcess;
use comity_bench::report::Row;
use comity_core::Role;
use comity_demo::federation::{Federation, Host};
use comity_identity::Authority;
use comity_identity::pki::days;
use comity_tests::Problem;
use comity_tests::node_console::ConsoleClient;
use tokio::task::JoinSet;

use crate::list_commit::WARM_UP;

/// Issues a certificate to each of so many operators.
pub(super) fn people(host: &Host, count: u16) -> Result<Vec<ConsoleClient>, Problem> {
    let (authority, now) = (Authority::load(&host.folder)?, comity_system::now());
    let person = |number| -> Result<ConsoleClient, Problem> {
        let files =
            authority.issue(Role::Operator, &format!("person-{number}"), now, days(7))?.save(&host.folder, false)?;
        ConsoleClient::new(host, Some(&files.chain))
    };
    (0..count).map(person).collect()
}

pub(super) async fn measure(
    federation: &Federation,
    people: &[ConsoleClient],
    name: &str,
    path: &str,
    length: Duration,
) -> Result<Row, Problem> {
    let (window, mut clients) = (Window::after(WARM_UP, length), JoinSet::new());
    for person in people {
        let (person, path) = (person.clone(), path.to_owned());
        clients.spawn(async move {
            let mut latencies = Vec::new();
            while window.is_open() {
                let begin = Instant::now();
                match person.get(&path).await?.0 {
                    200 => latencies.extend(window.latency_us(begin)),
                    status => return Err(Problem::from(format!("{path}: status {status}"))),
                }
            }
            Ok(latencies)
        });
    }
    let mut node = WatchedProcess::nodes(federation);
    node.truncate(1);
    Ok(Measurement::from(clients, window, &node).await?.row("node", format!("{name}, {} at once", people.len()), &node))
}

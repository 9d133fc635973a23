//! How long each command and page took, and how many calls it made.

use std::time::{Duration, Instant};

use comity_bench::report::note;
use comity_bench::verbs::OWN;
use comity_client::accesses::{Access, AccessFilter, each};
use comity_client::{CallSettings, ContextsFile, Freshness, Node};
use comity_core::Role;
use comity_demo::federation::Federation;
use comity_testkit::PATIENCE;
use comity_tests::Problem;
use jiff::Timestamp;

#[derive(Debug, Default)]
pub(super) struct Timings {
    pub(super) measured: Vec<Timed>,
    /// What could not be timed, and why.
    pub(super) failed: Vec<String>,
}

/// The median turn of one command or page.
#[derive(Debug)]
pub(super) struct Timed {
    pub(super) role: Role,
    pub(super) interface: String,
    pub(super) time: Duration,
    pub(super) calls: usize,
    /// When that turn began and ended.
    period: [Timestamp; 2],
}

/// The person who has this role in every ministry.
pub(super) const fn person(role: Role) -> &'static str {
    match role {
        Role::Operator | Role::Node => "desk-1",
        Role::Approver => "desk-2",
        Role::Policy => "legal-1",
        Role::Auditor => "audit-1",
        Role::Admin => "ops-1",
    }
}

impl Timings {
    /// Times so many turns, and returns the output of the last. `None` if one fails, which is noted.
    pub(super) async fn time<T>(
        &mut self,
        role: Role,
        interface: &str,
        turns: usize,
        work: impl AsyncFn() -> Result<T, Problem>,
    ) -> Option<T> {
        let mut output = None;
        let mut times = Vec::new();
        for _ in 0..turns {
            let begun = Timestamp::now();
            let begin = Instant::now();
            let done = work().await;
            times.push((begin.elapsed(), [begun, Timestamp::now()]));
            output = Some(done.map_err(|why| self.failed.push(format!("{interface}: {why}"))).ok()?);
        }
        times.sort_unstable();
        let (time, period) = *times.get(turns / 2)?;
        note(&format!("{:>6} ms  {role}: {interface}", time.as_millis()));
        self.measured.push(Timed { role, interface: interface.to_owned(), time, calls: 0, period });
        output
    }

    /// Nothing ran at the same time as a turn, so all calls of people in its period are its own.
    pub(super) async fn count_calls(&mut self, federation: &Federation) -> Result<(), Problem> {
        let auditor = federation.host(OWN).ok_or("no host")?.context(Role::Auditor, person(Role::Auditor));
        let (_, context) = ContextsFile::read(&federation.contexts())?.choose(Some(&auditor))?;
        let calling = CallSettings { timeout: PATIENCE, stale_ok: false, long_calls_ok: true };
        let node = Box::pin(Node::connect(&context, calling, Freshness::default())).await?;
        let since = self.measured.first().map(|timed| timed.period[0]);
        let mut calls = Vec::new();
        let take = |access: &Access| {
            let is_of_person = access.record.who.as_ref().is_some_and(|who| who.role() != Role::Node);
            calls.extend(is_of_person.then(|| access.record.at.to_jiff()));
        };
        each(&node, &AccessFilter { since, ..AccessFilter::default() }, take).await?;
        for timed in &mut self.measured {
            let [begun, ended] = timed.period;
            timed.calls = calls.iter().filter(|at| (begun..=ended).contains(at)).count();
        }
        Ok(())
    }
}

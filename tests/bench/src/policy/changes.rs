//! Changes in a full store: a new policy, and one edited record. The partner is in this process, so that neither its connection nor its
//! disk is measured.

use std::sync::Arc;
use std::time::{Duration, Instant};

use comity_app::{ApproverDecision, Node};
use comity_bench::measure::micros;
use comity_bench::report::{Row, note, percentile};
use comity_core::{MemberId, RecordId, SpiffeId, Tier};
use comity_node::config::Config;
use comity_node::{OpenedNode, open};
use comity_tests::Problem;
use comity_tests::federation::{lay_out, plan};
use comity_tests::initial_data::InitialData;
use comity_tests::memory::peak_rss_mib;

/// How many bytes of JSON each record has.
const RECORD_BYTES: usize = 1_024;
/// How many records are edited, one after the other.
const EDITS: usize = 50;
const READS: &str = r#"@id("reads") permit (principal, action in [Action::"discover", Action::"read"], resource)
    when { resource.tier <= 4 };"#;
/// Policies for the partner, applied one after the other, and their effect on `restricted` records.
const APPLIED: [(&str, &str); 3] = [
    (
        "same",
        r#"@id("reads-again") permit (principal, action in [Action::"discover", Action::"read"], resource)
    when { resource.tier <= 3 };"#,
    ),
    ("narrow", r#"@id("public") permit (principal, action, resource) when { resource.tier == 0 };"#),
    ("widen", READS),
];

/// A node with records that its partner has already. It serves nobody.
struct StockedNode {
    node: Arc<Node>,
    opened: OpenedNode,
    partner: MemberId,
    ids: Vec<RecordId>,
    /// The last number that the partner has received.
    sent: u64,
    _folder: tempfile::TempDir,
}

/// What the partner received.
#[derive(Debug, Default)]
struct Pulled {
    pages: usize,
    items: usize,
    first: Option<Duration>,
}

/// Rows for each policy: until the outbox is rebuilt, the first page is made, and everything is decided.
pub(super) async fn apply(records: usize) -> Result<Vec<Row>, Problem> {
    let mut field = Box::pin(StockedNode::stocked(records)).await?;
    let (officer, approver) = (field.person("policy", "legal-1")?, field.person("approver", "desk-2")?);
    let mut rows = Vec::new();
    for (name, text) in APPLIED {
        let asked = field.node.policies.request_policy(&officer, field.partner, text.to_owned(), None).await?;
        let asked = field.node.approvals.request_by(&asked.author.clone().into(), asked).await?;
        let begin = Instant::now();
        let caller = (&approver, comity_core::values::canonical::Hex32([0; 32]));
        field.node.approvals.decide_as_seen(caller, &asked.approval.id, ApproverDecision::Yes(None), None).await?;
        let rebuilt = begin.elapsed();
        let queued = field.node.exchange.outbox_lag(field.partner, &Default::default()).await?.queued;
        if queued != records as u64 {
            return Err(format!("{queued} of {records} records wait for a decision").into());
        }
        let pulled = field.pull(begin).await?;
        let all = begin.elapsed();
        let told = if name == "same" { 0 } else { records };
        if pulled.items != told {
            return Err(format!("{name}: the partner was told of {} records, expected {told}", pulled.items).into());
        }
        note(&format!("apply {name}: {} pages, {} items", pulled.pages, pulled.items));
        for (what, took) in [("rebuilt", Some(rebuilt)), ("first page", pulled.first), ("all decided", Some(all))] {
            rows.extend(took.map(|took| row(format!("apply {records} {name}: {what}"), records, &[took], took)));
        }
    }
    field.close().await;
    Ok(rows)
}

/// A row for editing one of many records again and again, with what one edit reads and writes.
pub(super) async fn one(records: usize) -> Result<(Row, String), Problem> {
    let mut field = Box::pin(StockedNode::stocked(records)).await?;
    let author = field.person("operator", "desk-1")?;
    let document = serde_json::json!({
        "title": "An incident that was edited",
        "marking": { "tier": "restricted", "releasable_to": [field.partner.as_str()] },
        "date": "2017-04-04",
        "place": "Somewhere else",
    });
    let document = document.to_string().into_bytes();
    let mut took = Vec::with_capacity(EDITS);
    let (mut queued, mut pages, mut items) = (0, 0, 0);
    let before = Io::now();
    let step = (field.ids.len() / EDITS).max(1);
    let edited: Vec<RecordId> = field.ids.iter().step_by(step).take(EDITS).copied().collect();
    for id in edited {
        let version = field.node.records.reader.record(&author, id).await?.version;
        let begin = Instant::now();
        field
            .node
            .records
            .editor
            .update_record(&author, id, version, &document, comity_app::IfShared::EndShares)
            .await?;
        queued += field.node.exchange.outbox_lag(field.partner, &Default::default()).await?.queued;
        let pulled = field.pull(begin).await?;
        took.push(begin.elapsed());
        pages += pulled.pages;
        items += pulled.items;
    }
    let used = Io::now().since(&before);
    let edits = took.len() as f64;
    let line = format!(
        "one among {records}: an edit queues {:.2} records and makes {:.2} pages of {:.2} items; {:.0} KiB read, {:.0} KiB written",
        queued as f64 / edits,
        pages as f64 / edits,
        items as f64 / edits,
        used.read as f64 / 1024.0 / edits,
        used.written as f64 / 1024.0 / edits,
    );
    let all = took.iter().sum();
    let row = row(format!("one among {records}"), took.len(), &took, all);
    field.close().await;
    Ok((row, line))
}

fn row(case: String, operations: usize, took: &[Duration], all: Duration) -> Row {
    let mut sorted: Vec<u64> = took.iter().copied().map(micros).collect();
    sorted.sort_unstable();
    Row {
        bench: "policy",
        case,
        per_s: operations as f64 / all.as_secs_f64(),
        p50_us: percentile(&sorted, 0.5),
        p99_us: percentile(&sorted, 0.99),
        cpu_us_op: 0.0,
        rss_mb: peak_rss_mib(std::process::id()),
        disk_mb: 0.0,
        operations: operations as u64,
        seconds: all.as_secs_f64(),
    }
}

impl StockedNode {
    /// A store with this many records that the partner has received.
    async fn stocked(records: usize) -> Result<Self, Problem> {
        let folder = tempfile::tempdir()?;
        let federation = lay_out(folder.path(), &plan(&["FR", "DE", "CA"], "quorum(2/3)")?, std::env::current_exe()?)?;
        let partner: MemberId = "DE".parse()?;
        let initial_data = InitialData {
            member: "FR".parse()?,
            records,
            bytes: RECORD_BYTES,
            tier: Tier::Restricted,
            parties: vec![partner],
            policy: READS,
        };
        let begin = Instant::now();
        let ids = initial_data.put(&federation).await?;
        let host = federation.host("FR").ok_or("no host")?;
        let opened = open(&Config::load(&host.config(), std::iter::empty())?).await?;
        // It runs without the other nodes.
        opened.consensus.note_start_checked();
        let mut field = Self { node: Arc::clone(&opened.node), opened, partner, ids, sent: 0, _folder: folder };
        let pulled = field.pull(begin).await?;
        if pulled.items != records {
            return Err(format!("the partner has {} of {records} records", pulled.items).into());
        }
        note(&format!("{records} records stored and released once after {:.0} s", begin.elapsed().as_secs_f64()));
        Ok(field)
    }

    fn person(&self, role: &str, name: &str) -> Result<SpiffeId, Problem> {
        Ok(format!("spiffe://{}/{role}/{name}", self.opened.materials.own.trust_domain).parse()?)
    }

    /// Gets pages until there is nothing more, as the partner does.
    async fn pull(&mut self, begin: Instant) -> Result<Pulled, Problem> {
        let mut pulled = Pulled::default();
        while let Some(page) = self.node.exchange.next_page(self.partner, self.sent).await? {
            pulled.first.get_or_insert_with(|| begin.elapsed());
            pulled.pages += 1;
            pulled.items += page.items.len();
            self.sent = page.sent.last_number;
        }
        self.node.exchange.record_refusals(self.partner).await?;
        Ok(pulled)
    }

    async fn close(self) {
        self.opened.consensus.shutdown().await;
        self.opened.store.close().await;
    }
}

/// What this process has read and written in all files, in bytes. See proc(5).
struct Io {
    read: u64,
    written: u64,
}

impl Io {
    fn now() -> Self {
        let text = std::fs::read_to_string("/proc/self/io").unwrap_or_default();
        let figure = |name: &str| {
            let line = text.lines().find_map(|line| line.strip_prefix(name)).unwrap_or_default();
            line.trim().parse().unwrap_or(0)
        };
        Self { read: figure("rchar:"), written: figure("wchar:") }
    }

    fn since(&self, before: &Self) -> Self {
        Self { read: self.read - before.read, written: self.written - before.written }
    }
}

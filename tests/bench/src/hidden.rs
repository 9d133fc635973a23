//! `hidden`: measures whether a partner could tell from the time of an answer that hidden records have changed.

use std::time::{Duration, Instant};

use comity_app::Node;
use comity_bench::command_line::HiddenOptions;
use comity_bench::measure::{Measurement, micros};
use comity_bench::ranks;
use comity_bench::report::{Row, note, percentile};
use comity_core::audit::access::{self, AccessRecord};
use comity_core::{MemberId, RecordId, Tier};
use comity_demo::federation::Federation;
use comity_node::config::Config;
use comity_node::{OpenedNode, open};
use comity_tests::Problem;
use comity_tests::federation::{lay_out, plan};
use comity_tests::initial_data::InitialData;
use comity_tests::seed::SeededRandom;

const READS: &str = r#"@id("reads") permit (principal, action, resource) when { resource.tier <= 4 };
    @id("hides") forbid (principal, action, resource) when { resource.tier == 2 };"#;
/// Exchanges of each kind before the measurement.
const WARM_UP: usize = 20;

pub(super) async fn run(options: &HiddenOptions) -> Result<(Vec<Row>, Vec<String>), Problem> {
    let cases: Vec<usize> = match options.options.case.as_deref() {
        Some(case) => vec![case.parse()?],
        None => vec![1, 10, 100],
    };
    let (mut rows, mut lines) = (Vec::new(), Vec::new());
    let mut bare = Side::build(0, options.tick_ms).await?;
    for hidden in cases {
        note(&format!("hidden: {hidden} hidden changes, {} s", options.options.seconds));
        let mut laden = Side::build(hidden, options.tick_ms).await?;
        for (sort, visible) in [("idle", false), ("page", true)] {
            let length = Duration::from_secs(options.options.seconds) / 2;
            let (of_bare, of_laden) = measure(&mut bare, &mut laden, visible, length).await?;
            let difference = ranks::compare(&of_bare, &of_laden);
            lines.push(format!(
                "{sort}, {hidden} hidden changes: {} us against {} us at the median; told apart {:.3}, p = {:.2e}",
                percentile(&sorted(&of_laden), 0.5),
                percentile(&sorted(&of_bare), 0.5),
                difference.above,
                difference.p_value,
            ));
            rows.push(Measurement::one_by_one(of_bare).row("hidden", format!("{sort}, none of {hidden}"), &[]));
            rows.push(Measurement::one_by_one(of_laden).row("hidden", format!("{sort}, {hidden}"), &[]));
        }
        laden.close().await;
    }
    bare.close().await;
    Ok((rows, lines))
}

fn sorted(values: &[u64]) -> Vec<u64> {
    let mut values = values.to_vec();
    values.sort_unstable();
    values
}

/// Measures exchanges at both nodes in random order until the time is over. Returns the times in microseconds.
async fn measure(
    bare: &mut Side,
    laden: &mut Side,
    visible: bool,
    length: Duration,
) -> Result<(Vec<u64>, Vec<u64>), Problem> {
    let (mut of_bare, mut of_laden, mut random) = (Vec::new(), Vec::new(), SeededRandom::fresh()?);
    for _ in 0..WARM_UP {
        bare.pull(visible, &mut random).await?;
        laden.pull(visible, &mut random).await?;
    }
    let until = Instant::now() + length;
    while Instant::now() < until {
        // The order is random, so that neither node always comes after the other.
        if random.once_in(2) {
            of_bare.push(bare.pull(visible, &mut random).await?);
            of_laden.push(laden.pull(visible, &mut random).await?);
        } else {
            of_laden.push(laden.pull(visible, &mut random).await?);
            of_bare.push(bare.pull(visible, &mut random).await?);
        }
    }
    Ok((of_bare, of_laden))
}

/// A node whose partner has received everything that it may have.
struct Side {
    opened: OpenedNode,
    partner: MemberId,
    tick_ms: u64,
    /// The last number that the partner has received.
    sent: u64,
    hidden: Vec<RecordId>,
    _federation: Federation,
    _folder: tempfile::TempDir,
}

impl Side {
    async fn build(hidden: usize, tick_ms: u64) -> Result<Self, Problem> {
        let folder = tempfile::tempdir()?;
        let federation = lay_out(folder.path(), &plan(&["FR", "DE", "CA"], "quorum(2/3)")?, std::env::current_exe()?)?;
        let partner: MemberId = "DE".parse()?;
        let initial_data = InitialData {
            member: "FR".parse()?,
            records: hidden,
            bytes: 1024,
            tier: Tier::Restricted,
            parties: vec![partner],
            policy: READS,
        };
        let hidden = initial_data.put(&federation).await?;
        // A record that the policy allows.
        InitialData { records: 1, tier: Tier::Secret, ..initial_data }.put(&federation).await?;
        let host = federation.host("FR").ok_or("no host")?;
        let mut config = Config::load(&host.config(), std::iter::empty())?;
        config.exchange.answer_tick_ms = tick_ms;
        let opened = open(&config).await?;
        // It runs without the other nodes.
        opened.consensus.note_start_checked();
        let mut side = Self { opened, partner, tick_ms, sent: 0, hidden, _federation: federation, _folder: folder };
        side.answer().await?;
        Ok(side)
    }

    fn node(&self) -> &Node {
        &self.opened.node
    }

    /// Makes the changes, then measures one exchange.
    async fn pull(&mut self, visible: bool, random: &mut SeededRandom) -> Result<u64, Problem> {
        // A partner can ask at any moment between two ticks.
        let tick = Duration::from_millis(self.tick_ms);
        tokio::time::sleep(tick.mul_f64(random.below(1_000) as f64 / 1_000.0)).await;
        let outbox = self.opened.store.outbox();
        outbox.requeue_party(self.partner, self.hidden.clone()).await?;
        if visible {
            // As after a broken connection: the partner is sent this again.
            outbox.rewrite_as_retraction(self.partner, self.sent).await?;
        }
        let begin = Instant::now();
        self.answer().await?;
        let took = micros(begin.elapsed());
        // As when pages have been sent.
        self.node().exchange.record_refusals(self.partner).await?;
        Ok(took)
    }

    /// Makes and records pages until there is nothing more, as the node does before it sends them.
    async fn answer(&mut self) -> Result<(), Problem> {
        while let Some(page) = self.node().exchange.next_page(self.partner, self.sent).await? {
            let record = AccessRecord {
                member: Some(self.partner),
                touched: page.touched,
                page: Some(page.sent.exchanged()),
                ..AccessRecord::new(comity_system::now(), "the benchmark", access::PAGE_SENT)
            };
            self.node().access_log.record_access(record).await?;
            self.sent = page.sent.last_number;
        }
        Ok(())
    }

    async fn close(self) {
        self.opened.consensus.shutdown().await;
        self.opened.store.close().await;
    }
}

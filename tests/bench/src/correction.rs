//! `correction`: one correction of a record that 39 partners hold, beside that of a record that one holds.

use std::time::{Duration, Instant};

use comity_bench::measure::{Measurement, micros};
use comity_bench::process::WatchedProcess;
use comity_bench::report::{Row, note};
use comity_core::{MemberId, RecordId, Tier};
use comity_demo::federation::{Federation, Plan};
use comity_proto::v1;
use comity_proto::v1::correct_record_response::Result as Corrected;
use comity_testkit::PATIENCE;
use comity_tests::Problem;
use comity_tests::federation::{FORTY, lay_out, plan};
use comity_tests::initial_data::{InitialData, incident};
use comity_tests::staff::Staff;

const TURNS: usize = 7;
const TIER: Tier = Tier::Restricted;
const READS: &str = r#"@id("reads") permit (principal, action, resource) when { resource.tier <= 4 };"#;
const ASK_EVERY: Duration = Duration::from_millis(10);

/// A record, and the partners that it is shared with.
struct Shared {
    id: RecordId,
    partners: Vec<MemberId>,
}

pub(super) async fn run() -> Result<Vec<Row>, Problem> {
    let folder = tempfile::tempdir()?;
    let plan = Plan { settings: String::new(), ..plan(&FORTY, "quorum(2/3)")? };
    let mut federation = lay_out(folder.path(), &plan, std::env::current_exe()?)?;
    let members: Vec<MemberId> = federation.hosts.iter().map(|host| host.member).collect();
    let (&member, others) = members.split_first().ok_or("no hosts")?;
    let mut records = Vec::new();
    for count in [1, others.len()] {
        let partners: Vec<MemberId> = others.iter().take(count).copied().collect();
        let data =
            InitialData { member, records: 1, bytes: 1024, tier: TIER, parties: partners.clone(), policy: READS };
        let id = data.put(&federation).await?.pop().ok_or("no record")?;
        records.push(Shared { id, partners });
    }
    federation.start(PATIENCE).await?;
    let rows = measure(&federation, member, &records).await;
    federation.shut_down(PATIENCE).await;
    rows
}

async fn measure(federation: &Federation, member: MemberId, records: &[Shared]) -> Result<Vec<Row>, Problem> {
    let staff = Staff::of(federation, member)?;
    let nodes = WatchedProcess::nodes(federation);
    let mut rows = Vec::new();
    for record in records {
        let partners = record.partners.iter().map(|partner| Staff::of(federation, *partner));
        let partners: Vec<Staff> = partners.collect::<Result<_, _>>()?;
        note(&format!("correction: {} partners", partners.len()));
        wait_for_text(&partners, record.id, "An invented incident").await?;
        let mut until_approved = Vec::new();
        let mut until_arrived = Vec::new();
        for turn in 0..TURNS {
            let text = format!("The text of correction {turn}.");
            let begin = Instant::now();
            correct(&staff, record, &text).await?;
            until_approved.push(micros(begin.elapsed()));
            wait_for_text(&partners, record.id, &text).await?;
            until_arrived.push(micros(begin.elapsed()));
        }
        for (step, latencies) in [("requested and approved", until_approved), ("at all of them", until_arrived)] {
            let case = format!("{} partners: {step}", partners.len());
            rows.push(Measurement::one_by_one(latencies).row("correction", case, &nodes));
        }
    }
    Ok(rows)
}

async fn correct(staff: &Staff, record: &Shared, text: &str) -> Result<(), Problem> {
    let request = v1::CorrectRecordRequest {
        id: record.id.to_string(),
        etag: staff.get(record.id).await?.etag,
        document: incident(TIER, &record.partners, text).into_bytes(),
        ..Default::default()
    };
    match staff.records().correct_record(request).await?.into_inner().result {
        Some(Corrected::Approval(approval)) => Ok(staff.approve(approval).await?),
        _ => Err("the correction needed no approval".into()),
    }
}

/// Waits until each partner's copy of the record has this text.
async fn wait_for_text(partners: &[Staff], id: RecordId, text: &str) -> Result<(), Problem> {
    let begin = Instant::now();
    for partner in partners {
        while !partner.get(id).await.is_ok_and(|copy| has_text(&copy, text)) {
            if begin.elapsed() > PATIENCE {
                return Err(format!("a partner has not got \"{text}\"").into());
            }
            tokio::time::sleep(ASK_EVERY).await;
        }
    }
    Ok(())
}

fn has_text(copy: &v1::Record, text: &str) -> bool {
    copy.views.iter().any(|view| String::from_utf8_lossy(&view.document).contains(text))
}

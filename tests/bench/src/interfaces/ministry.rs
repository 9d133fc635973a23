//! A ministry after some years of work. All that it has is in proportion to its records, except its 39 partners.

use std::collections::BTreeMap;
use std::path::Path;
use std::time::Duration;

use comity_bench::report::note;
use comity_bench::verbs::OWN;
use comity_core::Role;
use comity_demo::federation::{Federation, Plan};
use comity_proto::v1::{self, RecordKind};
use comity_testkit::wait_up_to;
use comity_tests::commands::{Authors, commit};
use comity_tests::drafts::{self, draft_each};
use comity_tests::federation::{FORTY, plan};
use comity_tests::seed::SeededRandom;
use comity_tests::staff::Staff;
use comity_tests::{Problem, node_console};
use serde_json::{Value, json};

use super::desk::{self, run, text_at};
use crate::audit::sample::append_leaves;
use crate::list_grow::fixture;

const PATIENCE: Duration = Duration::from_secs(1_800);
/// 200,000 leaves for 4,000 records: a year with 800 accesses on each working day.
const LEAVES_PER_RECORD: u64 = 50;
const YEAR: Duration = Duration::from_hours(365 * 24);
const OPEN_BALLOTS: usize = 20;
/// Pending shares of 1,000 records each, which must not slow the work on others.
const LARGE_SHARES: usize = 9;
/// One person can have 1,000 requests waiting, and the commands make more.
const PENDING_MAX: usize = 950;
const SHARE_MAX: usize = 1_000;
/// A recipient to which no marking releases anything, so that partners can ask for that.
const OUTSIDER: &str = "OPCW";
const READS: &str = r#"@id("reads") permit (principal, action, resource) when { resource.tier <= 4 };"#;
const NARROW: &str = r#"@id("exists") permit (principal, action == Action::"discover", resource);"#;
const MATERIAL: &str = "The material.";
const OFFICIAL_LIST: &str = r#"<CONSOLIDATED_LIST dateGenerated="2026-01-01T00:00:00Z"><INDIVIDUALS>
    <INDIVIDUAL><FIRST_NAME>ADA DOE</FIRST_NAME><REFERENCE_NUMBER>QDi.900</REFERENCE_NUMBER></INDIVIDUAL>
    <INDIVIDUAL><FIRST_NAME>RITA ROE</FIRST_NAME><REFERENCE_NUMBER>QDi.901</REFERENCE_NUMBER></INDIVIDUAL>
    </INDIVIDUALS></CONSOLIDATED_LIST>"#;

/// The values of the placeholders in `verbs.txt`.
#[derive(Debug, Default)]
pub(super) struct Ministry {
    values: BTreeMap<&'static str, Vec<String>>,
}

/// So many members, and recipients for the rest of forty. Only the members' nodes run.
pub(super) fn lay_out(folder: &Path, members: u8) -> Result<Federation, Problem> {
    let members = Vec::from_iter(FORTY.into_iter().take(members.into()));
    let recipients = FORTY.into_iter().skip(members.len()).chain([OUTSIDER]).map(str::parse);
    let recipients = recipients.collect::<Result<_, _>>()?;
    let plan = Plan { settings: String::new(), recipients, ..plan(&members, &format!("quorum(2/{})", members.len()))? };
    Ok(comity_tests::federation::lay_out(folder, &plan, std::env::current_exe()?)?)
}

impl Ministry {
    pub(super) async fn build(federation: &mut Federation, records: usize) -> Result<Self, Problem> {
        write_files(federation)?;
        node_console::enable(federation.host(OWN).ok_or("no host")?, "")?;
        fixture::write(federation, records as u64 / 10).await?;
        // The node makes its own files first. It would take a filled store without them for a restored one.
        start_members(federation).await?;
        federation.stop(0, PATIENCE).await;
        append_leaves(federation, records as u64 * LEAVES_PER_RECORD, YEAR).await?;
        start_members(federation).await?;
        let parties = format!("{},{OUTSIDER}", partners());
        approved(federation, OWN, Role::Policy, &["policy", "apply", "--party", &parties, "reads.cedar"]).await?;
        approved(federation, "DE", Role::Policy, &["policy", "apply", "--party", OWN, "reads.cedar"]).await?;

        let mut ministry = Self::default();
        ministry.remember("today", vec![today()]);
        ministry.add_records(federation, records).await?;
        ministry.add_cases(federation).await?;
        ministry.add_pending_approvals(federation, PENDING_MAX.min(records / 40)).await?;
        Ok(ministry)
    }

    pub(super) fn remember(&mut self, name: &'static str, values: Vec<String>) {
        self.values.insert(name, values);
    }

    /// One record, ballot, entry or approval of each sort.
    pub(super) fn one_of_each(&self) -> impl Iterator<Item = &String> {
        self.values.values().filter_map(|values| values.first())
    }

    /// The words of a command, with values in place of its placeholders.
    pub(super) fn fill_in(&mut self, command: &str) -> Result<Vec<String>, Problem> {
        let mut words = Vec::new();
        for word in command.split(' ') {
            match word.strip_suffix('}').and_then(|word| word.split_once('{')) {
                Some((before, name)) => words.extend(self.take(name)?.iter().map(|value| format!("{before}{value}"))),
                None => words.push(word.to_owned()),
            }
        }
        Ok(words)
    }

    /// The first value of `name`, or for `name*100` the last 100, which are then used up.
    fn take(&mut self, placeholder: &str) -> Result<Vec<String>, Problem> {
        let (name, count) = placeholder.split_once('*').unwrap_or((placeholder, "0"));
        let values = self.values.get_mut(name).ok_or(format!("there is no {name}"))?;
        match count.parse::<usize>()? {
            0 => Ok(values.iter().take(1).cloned().collect()),
            count if count < values.len() => Ok(values.split_off(values.len() - count)),
            _ => Err(format!("there are too few for {placeholder}").into()),
        }
    }

    async fn add_records(&mut self, federation: &Federation, records: usize) -> Result<(), Problem> {
        note("interfaces: writing records");
        let staff = Staff::of(federation, OWN.parse()?)?;
        let proposals = draft_each(&staff, RecordKind::Proposal, (0..records / 5).map(|n| proposal(OWN, n))).await?;
        let incidents = draft_each(&staff, RecordKind::Incident, (0..records / 20).map(incident)).await?;
        // The commands use up drafts from the end, so no evidence is on those.
        let cases = proposals.iter().take(proposals.len() / 2).cycle();
        let documents = (0..records * 3 / 4).zip(cases).map(|(n, case)| evidence(n, &[case]));
        let mut references = draft_each(&staff, RecordKind::Evidence, documents).await?;
        let shared = references.split_off(references.len() - records / 10);
        let partners = partners();
        for ids in shared.chunks(SHARE_MAX) {
            staff.approve(request_share(&staff, ids, &partners).await?).await?;
        }

        let german = Staff::of(federation, "DE".parse()?)?;
        let documents = (records..records + records / 10).map(|n| proposal("DE", n));
        let received = draft_each(&german, RecordKind::Proposal, documents).await?;
        for ids in received.chunks(SHARE_MAX) {
            german.approve(request_share(&german, ids, OWN).await?).await?;
        }
        for (at, id) in [(&staff, received.last()), (&german, shared.last())] {
            let id = id.ok_or("no records")?.parse()?;
            wait_up_to(PATIENCE, "the copies", async || at.get(id).await.is_ok()).await;
        }
        let all = [("draft", proposals), ("incident", incidents), ("evidence", references), ("shared", shared)];
        self.values.extend(all.into_iter().chain([("received", received)]));
        Ok(())
    }

    /// Open ballots, and an entry and a ballot that rest on own proposals.
    async fn add_cases(&mut self, federation: &Federation) -> Result<(), Problem> {
        let authors = Authors::of(federation)?;
        let mut random = SeededRandom::fresh()?;
        let mut ballots = Vec::new();
        for turn in 0..OPEN_BALLOTS {
            let tabling = authors.table_another_subject(turn, &mut random).ok_or("no members")?;
            commit(federation, &tabling).await?;
            ballots.push(tabling.ballot.to_string());
        }
        self.remember("ballot", ballots);
        let listed = run(federation, OWN, Role::Operator, &["list", "list", "-o", "json"]).await?;
        let entries = (0..OPEN_BALLOTS).map(|n| text_at(&listed, &format!("/entries/{n}/id")));
        self.remember("entry", entries.collect::<Result<_, _>>()?);

        let open = self.table_a_draft(federation).await?;
        self.remember("own_ballot", vec![open]);
        let adopted = self.table_a_draft(federation).await?;
        for voter in [OWN, "DE"] {
            approved(federation, voter, Role::Operator, &["ballot", "vote", &adopted, "yes", "--yes"]).await?;
        }
        let shown = run(federation, OWN, Role::Operator, &["ballot", "show", &adopted, "-o", "json"]).await?;
        self.remember("own_entry", vec![text_at(&shown, "/entry")?]);
        Ok(())
    }

    /// Returns the ballot.
    async fn table_a_draft(&mut self, federation: &Federation) -> Result<String, Problem> {
        let draft = self.take("draft*1")?.concat();
        approved(federation, OWN, Role::Operator, &["proposal", "table", &draft]).await?;
        text_at(&run(federation, OWN, Role::Operator, &["proposal", "show", &draft, "-o", "json"]).await?, "/ballot")
    }

    /// They are about the first evidence references, which no command uses up.
    async fn add_pending_approvals(&mut self, federation: &Federation, count: usize) -> Result<(), Problem> {
        let staff = Staff::of(federation, OWN.parse()?)?;
        let references = self.values.get("evidence").ok_or("no evidence")?;
        let first = Vec::from_iter(references.iter().take(SHARE_MAX).cloned());
        for party in FORTY.into_iter().rev().take(LARGE_SHARES) {
            request_share(&staff, &first, party).await?;
        }
        let mut pending = Vec::new();
        for id in references.chunks(1).take(count) {
            pending.push(request_share(&staff, id, "CA").await?.id);
        }
        self.remember("pending", pending);
        Ok(())
    }
}

async fn start_members(federation: &mut Federation) -> Result<(), Problem> {
    let members = federation.voters().count();
    (0..members).try_for_each(|host| federation.spawn(host))?;
    for host in 0..members {
        federation.wait_serving(host, PATIENCE).await?;
    }
    Ok(())
}

async fn approved(federation: &Federation, member: &str, role: Role, words: &[&str]) -> Result<(), Problem> {
    let asked = run(federation, member, role, &[words, &["-o", "json"]].concat()).await?;
    run(federation, member, Role::Approver, &["approve", "yes", &text_at(&asked, "/id")?, "--yes"]).await.map(drop)
}

/// `parties` are separated by commas.
async fn request_share(staff: &Staff, ids: &[String], parties: &str) -> Result<v1::Approval, Problem> {
    let records = ids.iter().map(|id| v1::RecordVersion { id: id.clone(), etag: String::new() }).collect();
    let parties = parties.split(',').map(str::to_owned).collect();
    let request = v1::ShareRecordsRequest { records, parties, ..Default::default() };
    Ok(staff.records().share_records(request).await?.into_inner())
}

fn others(member: &str) -> Vec<&'static str> {
    FORTY.into_iter().filter(|other| *other != member).collect()
}

fn partners() -> String {
    others(OWN).join(",")
}

fn today() -> String {
    jiff::tz::TimeZone::UTC.to_datetime(jiff::Timestamp::now()).date().to_string()
}

fn marking(member: &str) -> Value {
    json!({ "tier": "restricted", "releasable_to": others(member) })
}

fn proposal(member: &str, number: usize) -> String {
    drafts::proposal(number, &marking(member))
}

fn incident(number: usize) -> String {
    json!({ "title": format!("Attack {number}"), "marking": marking(OWN), "date": "2017-04-04", "place": "Tellban" })
        .to_string()
}

fn evidence(number: usize, links: &[&String]) -> String {
    let document = json!({
        "title": format!("Intercepted call {number}"),
        "marking": marking(OWN),
        "material": "audio",
        "description": "Two officers speak of the delivery, and of those who have ordered it. ".repeat(8).trim_end(),
        "reliability": "B",
        "credibility": 2,
        "links": links,
        "holder": "Service",
        "sha256": comity_core::values::canonical::Hex32(comity_core::sha256(MATERIAL.as_bytes())),
    });
    document.to_string()
}

fn inquiry(member: &str) -> String {
    let document = json!({
        "case": "1/26",
        "marking": marking(member),
        "subjects": ["The commander"],
        "wanted": "The orders.",
        "use": "lead",
        "due": "2099-01-01",
    });
    document.to_string()
}

/// The files that `verbs.txt` names.
fn write_files(federation: &Federation) -> Result<(), Problem> {
    let desk = desk::folder(federation);
    std::fs::create_dir(&desk)?;
    std::fs::copy(federation.folder.join("genesis.json"), desk.join("genesis.json"))?;
    let files = [
        ("proposal.json", proposal(OWN, usize::MAX / 4)),
        ("other-proposal.json", proposal(OWN, usize::MAX / 8)),
        ("incident.json", incident(usize::MAX)),
        ("evidence.json", evidence(usize::MAX, &[])),
        ("inquiry.json", inquiry(OWN)),
        ("german-inquiry.json", inquiry("DE")),
        ("material.txt", MATERIAL.to_owned()),
        ("official.xml", OFFICIAL_LIST.to_owned()),
        ("reads.cedar", READS.to_owned()),
        ("narrow.cedar", NARROW.to_owned()),
    ];
    Ok(files.into_iter().try_for_each(|(name, text)| std::fs::write(desk.join(name), text))?)
}

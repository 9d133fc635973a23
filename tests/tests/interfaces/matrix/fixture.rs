//! What the calls are about: a French record that some parties hold and others must not learn of, and related data.

use comity_core::Role::{Operator, Policy};
use comity_core::list::export::ListExport;
use comity_core::members::rule::{BallotKind, Rules};
use comity_demo::federation::Plan;
use comity_tests::federation::plan_by;
use serde_json::Value;

use crate::support::Setup;

pub const OWN: &str = "FR";
pub const GRANTED: [&str; 3] = ["DE", "AU", "OPCW"];
pub const NOT_GRANTED: [&str; 2] = ["CA", "IIIM"];
pub const SUSPENDED: &str = "AU";

const READS: &str = r#"@id("reads") permit (principal, action in [Action::"discover", Action::"read"], resource)
    when { resource.tier <= 4 };"#;

/// A list of two invented people, in the UN's format.
const LIST: &str = r#"<CONSOLIDATED_LIST dateGenerated="2026-01-01T00:00:00Z"><INDIVIDUALS>
    <INDIVIDUAL><FIRST_NAME>ADA</FIRST_NAME><SECOND_NAME>DOE</SECOND_NAME><REFERENCE_NUMBER>QDi.900</REFERENCE_NUMBER></INDIVIDUAL>
    <INDIVIDUAL><FIRST_NAME>RITA</FIRST_NAME><SECOND_NAME>ROE</SECOND_NAME><REFERENCE_NUMBER>QDi.901</REFERENCE_NUMBER></INDIVIDUAL>
    </INDIVIDUALS></CONSOLIDATED_LIST>"#;

/// A federation that has everything that a call can be about.
pub struct Fixture {
    pub setup: Setup,
    pub subject: Subject,
    /// An entry of the list, with a measure of France's.
    pub entry: String,
    /// An entry without an open ballot.
    pub other_entry: String,
    /// A ballot on a proposal, decided by votes.
    pub voted: String,
    /// A ballot on another text for the entry, decided by silence. Germany has placed a hold on it.
    pub silent: String,
    /// An agreed position, as the members cosigned it.
    pub agreed: AgreedPosition,
    /// The gap that says that Canada has contributed nothing to the list.
    pub gap: String,
}

/// The ids that parties without access must not learn.
#[derive(Debug, Clone)]
pub struct Subject {
    /// Shared with those in [`GRANTED`].
    pub record: String,
    /// Its version.
    pub etag: String,
    /// Another record, which was shared with them and then recalled.
    pub recalled: String,
    /// The recall of that one.
    pub recall: String,
    /// A French approval that waits for a second person, to share the record more widely.
    pub approval: String,
    /// Another one, to table the record in a set.
    pub set: String,
}

impl Subject {
    pub fn ids(&self) -> [&str; 5] {
        [&self.record, &self.recalled, &self.recall, &self.approval, &self.set]
    }

    /// The same, with ids of the same form that do not exist.
    pub fn absent(&self) -> Self {
        let absent = |id: &str| {
            let (begin, _) = id.rsplit_once('-').unwrap();
            format!("{begin}-{}", "0".repeat(id.len() - begin.len() - 1))
        };
        Self {
            record: absent(&self.record),
            etag: self.etag.clone(),
            recalled: absent(&self.recalled),
            recall: absent(&self.recall),
            approval: absent(&self.approval),
            set: absent(&self.set),
        }
    }
}

/// A size of the command log and the notes about it.
pub struct AgreedPosition {
    pub commands: u64,
    pub command_note: Vec<u8>,
    pub public_note: Vec<u8>,
}

impl Fixture {
    pub async fn build() -> Self {
        let mut rules = Rules::uniform("quorum(1/2)".parse().unwrap());
        rules.set(BallotKind::Amend, "no_objection(period=10,notice=5,presence=2/3)".parse().unwrap());
        let plan = plan_by(&["FR", "DE", "CA", "AU"], rules).unwrap();
        let recipients = ["OPCW", "IIIM"].map(|party| party.parse().unwrap()).to_vec();
        let setup = Setup::start_plan(&Plan { recipients, ..plan }).await;
        for other in GRANTED.iter().chain(&NOT_GRANTED) {
            policy(&setup, OWN, other).await;
            policy(&setup, other, OWN).await;
        }
        let people = setup.file("people.yaml", "default: {tier: secret}\n");
        for party in GRANTED.iter().chain(&NOT_GRANTED).chain(&[OWN]) {
            setup.approved(party, Policy, &["policy", "people", "--apply", &people]).await;
        }

        let list = setup.file("list.xml", LIST);
        for party in GRANTED.iter().chain(&NOT_GRANTED).chain(&[OWN]) {
            setup.ok(party, Operator, &["import", "un-xml", &list]).await;
        }

        let record = shared(&setup, &GRANTED).await;
        let recalled = shared(&setup, &GRANTED).await;
        // The other parties also get a French record, so that their streams are not empty.
        shared(&setup, &NOT_GRANTED).await;
        let start = ["recall", "start", &recalled, "--reason", "A source is at risk.", "--yes"];
        setup.approved(OWN, Operator, &start).await;
        let answered = |status: &Value| {
            let parties = status["parties"].as_array().unwrap();
            parties.len() == GRANTED.len() && parties.iter().all(|party| party["standing"] == "destroyed")
        };
        let fr = setup.context(OWN, Operator);
        let status = setup.runner.until("the answers", &fr, &["recall", "status", &recalled], answered).await;
        let recall = text(&status, "id");

        let entry = setup.listed(OWN, &["FR", "DE"], "DOE, Ada").await;
        let measure = ["measure", "attach", &entry, "--id", "m1", "--programme", "CW", "--from", "2026-01-01"];
        let measure = [&measure[..], &["--legal-act", "Act 1", "--imposes", "asset_freeze"]].concat();
        setup.approved(OWN, Operator, &measure).await;
        let other_entry = setup.listed(OWN, &["FR", "DE"], "VERIK, Tolan").await;
        let tabled = setup.draft_of(OWN, "ROE, Rita", "The case for publication.").await;
        let voted = setup.table(OWN, &tabled).await;
        let text_of = setup.draft_of(OWN, "DOE, Ada Maria", "Another case for publication.").await;
        setup.approved(OWN, Operator, &["proposal", "table", &text_of, "--amends", &entry]).await;
        let shown = setup.ok(OWN, Operator, &["proposal", "show", &text_of]).await;
        let silent = text(&shown, "ballot");
        setup.ballot("DE", &silent, |_| true).await;
        setup.approved("DE", Operator, &["ballot", "hold", &silent, "--reason", "We look into it."]).await;
        let suspend = setup.moved(OWN, &["member", "suspend", SUSPENDED, "--statement", "A breach."]).await;
        for voter in ["FR", "DE"] {
            setup.vote(voter, &suspend).await;
        }
        setup.ballot(OWN, &suspend, |ballot| ballot["state"] == "adopted").await;
        setup.ballot("CA", &suspend, |ballot| ballot["state"] == "adopted").await;

        let waits = setup.ok(OWN, Operator, &["proposal", "share", &record, "--with", "CA"]).await;
        let shown = setup.ok(OWN, Operator, &["proposal", "show", &record]).await;
        let other = setup.draft_of(OWN, "POE, Pia", "The case for publication.").await;
        let set = text(&setup.ok(OWN, Operator, &["proposal", "table", &record, &other]).await, "id");
        let subject =
            Subject { etag: text(&shown, "etag"), record, recalled, recall, approval: text(&waits, "id"), set };
        let agreed = agreed(&setup).await;
        let gaps = setup.ok(OWN, Operator, &["gaps", "--kind", "no_contribution", "--member", "CA"]).await;
        let gap = text(&gaps["gaps"][0], "id");
        Self { setup, subject, entry, other_entry, voted, silent, agreed, gap }
    }
}

fn text(value: &Value, key: &str) -> String {
    value[key].as_str().unwrap_or_else(|| panic!("no {key} in {value}")).to_owned()
}

async fn policy(setup: &Setup, of: &str, party: &str) {
    let file = setup.file(&format!("{of}-{party}.cedar"), READS);
    setup.approved(of, Policy, &["policy", "apply", "--party", party, &file]).await;
}

/// Makes a French proposal that is releasable to all, shares it with these parties, and waits until they have it.
async fn shared(setup: &Setup, with: &[&str]) -> String {
    let proposal = setup.draft(OWN, &[&GRANTED[..], &NOT_GRANTED].concat()).await;
    setup.approved(OWN, Operator, &["proposal", "share", &proposal, "--with", &with.join(",")]).await;
    for party in with {
        let operator = setup.context(party, Operator);
        setup.runner.until("the record", &operator, &["proposal", "show", &proposal], |_| true).await;
    }
    proposal
}

async fn agreed(setup: &Setup) -> AgreedPosition {
    let file = setup.export(OWN, "agreed.json", &["--commands"]).await;
    let export: ListExport = serde_json::from_slice(&std::fs::read(file).unwrap()).unwrap();
    let commands = export.commands.unwrap();
    AgreedPosition {
        commands: u64::try_from(commands.envelopes.len()).unwrap(),
        command_note: commands.checkpoint.into_bytes(),
        public_note: export.checkpoint.into_bytes(),
    }
}

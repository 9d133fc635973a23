//! One week of a sanctions unit on four nodes: one attack, six linked subjects, two partners consulted, the adoption,
//! the vote on the links, the measures and the publication. After each step the table is compared with a tally.

use std::collections::BTreeMap;
use std::fs;

use comity_core::Role::{Admin, Operator, Policy};
use serde_json::{Value, json};

use crate::corrections::words;
use crate::set_filters::texts;
use crate::support::Setup;

const STATES: [&str; 4] = ["FR", "DE", "CA", "AU"];
const ALL: &str = r#"@id("all") permit (principal, action, resource);"#;
/// It lets the covering notes through, and none of their proposals.
const ONLY_OPINIONS: &str =
    r#"@id("opinions") permit (principal, action, resource) when { resource.kind == "opinion" };"#;
/// Each is commanded by the one before. The last proposal is too secret for the junior.
const SUBJECTS: [&str; 6] = ["ARVEN, Tal", "BOSK, Ilya", "CORVIN, Nur", "DREMEL, Oda", "ESKAR, Pim", "FOLANT, Rui"];
const JUNIOR: &str = "fr-operator-junior";

struct Week {
    setup: Setup,
    incident: String,
    proposals: Vec<String>,
    /// The step of each state, which is the same for all six subjects.
    tally: BTreeMap<&'static str, &'static str>,
}

impl Week {
    async fn begin() -> Self {
        let setup = Setup::start(&STATES, "unanimity").await;
        add_junior(&setup).await;
        for (of, party, text) in
            [("FR", "DE", ALL), ("FR", "CA", ALL), ("FR", "AU", ONLY_OPINIONS), ("DE", "FR", ALL), ("CA", "FR", ALL)]
        {
            let file = setup.file("policy.cedar", text);
            setup.approved(of, Policy, &["policy", "apply", "--party", party, &file]).await;
        }
        let attack =
            json!({"title": "Tellban", "marking": marking("official"), "date": "2017-04-04", "place": "Tellban"});
        let incident = create(&setup, "incident add", &attack).await;
        let mut proposals = Vec::<String>::new();
        for name in SUBJECTS {
            let links = Vec::from_iter(proposals.last().map(|id| json!({"relation": "commanded_by", "name": id})));
            let draft = json!({
                "title": name,
                "marking": marking(if name == SUBJECTS[5] { "confidential" } else { "official" }),
                "subject": {"kind": "person", "names": [{"full": name, "kind": "primary"}], "links": links},
                "statement_of_case": "The subject took part in the attack.",
                "incidents": [{"date": "2017-04-04", "place": "Tellban"}],
            });
            proposals.push(create(&setup, "proposal draft", &draft).await);
        }
        let tally = [("FR", "proposer"), ("DE", "not_asked"), ("CA", "not_asked"), ("AU", "not_asked")].into();
        Self { setup, incident, proposals, tally }
    }

    async fn approved(&self, state: &str, line: &str) -> Value {
        self.setup.approved(state, Operator, &words(line)).await
    }

    /// Waits until a person's table has one row for each of the first subjects, with these steps.
    async fn table_of(&self, context: &str, rows: usize, steps: impl Fn(usize) -> Value) -> Value {
        let expected: Vec<Value> = (0..rows).map(|row| json!([SUBJECTS[row], steps(row)])).collect();
        let fits = |table: &Value| {
            let found = table["rows"].as_array().unwrap().iter().map(|row| json!([row["subject"], row["steps"]]));
            found.collect::<Vec<_>>() == expected
        };
        let command = ["standing", "--incident", &self.incident];
        self.setup.runner.until("the table", context, &command, fits).await
    }

    async fn expect(&mut self, changes: &[(&'static str, &'static str)]) -> Value {
        self.tally.extend(changes.iter().copied());
        self.table_of(&self.setup.context("FR", Operator), SUBJECTS.len(), |_| json!(self.tally)).await
    }

    /// Waits until a state has one task of a kind, for this number of items.
    async fn task(&self, state: &str, kind: &str, count: usize) -> Value {
        let of_kind = |found: &Value| {
            Vec::from_iter(found["tasks"].as_array().unwrap().iter().filter(|task| task["kind"] == kind).cloned())
        };
        let fits =
            |found: &Value| of_kind(found).iter().map(|task| &task["count"]).eq((count > 0).then_some(&json!(count)));
        let found = self.setup.runner.until("the task", &self.setup.context(state, Operator), &["tasks"], fits).await;
        of_kind(&found).pop().unwrap_or_default()
    }

    async fn vote(&self, states: &[&str], ballots: usize) {
        for state in states {
            self.task(state, "vote", ballots).await;
            self.approved(state, "ballot vote --all-open yes").await;
        }
    }
}

fn marking(tier: &str) -> Value {
    json!({"tier": tier, "releasable_to": ["DE", "CA", "AU"]})
}

async fn create(setup: &Setup, command: &str, document: &Value) -> String {
    let file = setup.file("document.json", &document.to_string());
    setup.ok("FR", Operator, &words(&format!("{command} -f {file}"))).await["id"].as_str().unwrap().to_owned()
}

async fn add_junior(setup: &Setup) {
    let folder = setup.federation.folder.display();
    setup.ok("FR", Admin, &words(&format!("pki issue --member FR --role operator --name junior --dir {folder}"))).await;
    let contexts = setup.federation.contexts();
    let context = format!(
        "\n[context.{JUNIOR}]\nendpoint = \"{}\"\ncertificate = \"fr/operator-junior.pem\"\n\
         key = \"fr/operator-junior.key\"\ngenesis = \"genesis.json\"\n",
        setup.federation.host("FR").unwrap().operator
    );
    fs::write(&contexts, fs::read_to_string(&contexts).unwrap() + &context).unwrap();
    let people = json!({"default": {"tier": "secret"}, "people": {"junior": {"tier": "restricted"}}});
    let people = setup.file("people.json", &people.to_string());
    setup.approved("FR", Policy, &["policy", "people", "--apply", &people]).await;
}

async fn consult(week: &mut Week) {
    let proposals = week.proposals.join(" ");
    let mut evidence = Vec::new();
    for (title, digit) in [("A sample", "a"), ("A recording", "b")] {
        let links = [&week.incident, &week.proposals[0]];
        let reference = json!({"title": title, "marking": marking("official"), "material": "document", "links": links});
        evidence.push(create(&week.setup, &format!("evidence add --sha256 {}", digit.repeat(64)), &reference).await);
    }
    let records = format!("{proposals} {} {}", week.incident, evidence.join(" "));
    week.approved("FR", &format!("proposal share {records} --with DE,CA,AU --note Urgent. --reply-by 2099-01-20"))
        .await;
    let table = week.expect(&[("DE", "asked"), ("CA", "asked")]).await;
    assert_eq!(
        (&table["rows"][0]["due_day"], &table["rows"][0]["awaited"]),
        (&json!("2099-01-20"), &json!(["CA", "DE"]))
    );
    // The notes have the marking of the most secret proposal.
    let of_junior = week.table_of(JUNIOR, 5, |_| json!(week.tally)).await;
    assert_eq!(
        (&of_junior["rows"][0]["due_day"], of_junior["banner"].as_str().map(|it| &it[..8])),
        (&Value::Null, Some("OFFICIAL"))
    );

    for (state, opinion) in [("DE", "--stance support"), ("CA", "--stance concern -m Doubts.")] {
        assert_eq!(week.task(state, "give_opinion", 6).await["due_day"], "2099-01-20");
        week.approved(state, &format!("opinion give {proposals} {opinion}")).await;
        week.task(state, "give_opinion", 0).await;
    }
    let before = week.tally.clone();
    week.expect(&[("DE", "support"), ("CA", "concern")]).await;
    week.task("FR", "consider_concern", 6).await;
    // Canada's common text has that marking, too, and Germany's bare opinions have not.
    week.table_of(JUNIOR, 5, |_| json!({"FR": "proposer", "DE": "support", "CA": before["CA"], "AU": "not_asked"}))
        .await;
    let at_partner = json!({"FR": "proposer", "DE": "support", "CA": "not_known", "AU": "not_known"});
    week.table_of(&week.setup.context("DE", Operator), 6, |_| at_partner.clone()).await;
    assert_eq!(week.setup.ok("AU", Operator, &["opinion", "list"]).await["records"], json!([]));
}

async fn adopt(week: &mut Week) {
    let tabling = week.setup.ok("FR", Operator, &words(&format!("proposal table {}", week.proposals.join(" ")))).await;
    let approval = tabling["id"].as_str().or(tabling["approval"]["id"].as_str()).unwrap();
    let shown = week.setup.read("FR", comity_core::Role::Approver, &["approve", "show", approval]).await;
    assert!(crate::support::flat(&shown).contains("the concerns of Canada"), "{shown}");
    week.setup.approve("FR", approval).await;
    week.vote(&["FR", "DE"], 6).await;
    week.expect(&[("FR", "yes"), ("DE", "yes")]).await;
    let of_junior = |row| {
        let [canada, australia] = if row == 5 { ["not_known"; 2] } else { ["asked", "not_asked"] };
        json!({"FR": "yes", "DE": "yes", "CA": canada, "AU": australia})
    };
    week.table_of(JUNIOR, 6, of_junior).await;
    week.vote(&["CA", "AU"], 6).await;
    week.expect(&[("CA", "yes"), ("AU", "yes")]).await;
}

/// The public page of the attack. No page of the site has the id of a proposal.
async fn page_of_attack(week: &Week, name: &str) -> String {
    week.setup.agreed("FR").await;
    let site = week.setup.file_at(name);
    week.setup.ok("FR", Operator, &["list", "publish", site.to_str().unwrap()]).await;
    let mut folders = vec![site];
    let mut attack = None;
    while let Some(folder) = folders.pop() {
        for path in fs::read_dir(folder).unwrap().map(|entry| entry.unwrap().path()) {
            if path.is_dir() {
                folders.push(path);
            } else if path.extension().is_some_and(|extension| extension == "html") {
                let page = fs::read_to_string(&path).unwrap();
                assert!(!page.contains("FR-P-"), "{}", path.display());
                if path.ends_with("en/incident/2017-04-04-tellban/index.html") {
                    attack = Some(page);
                }
            }
        }
    }
    attack.unwrap()
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "slow"]
async fn a_round_leads_from_the_question_to_the_measures_and_the_published_chain_of_command() {
    let mut week = Week::begin().await;
    week.expect(&[]).await;
    consult(&mut week).await;
    adopt(&mut week).await;
    assert!(!page_of_attack(&week, "before").await.contains("Not named here"));

    week.task("FR", "number_links", 5).await;
    let drafts = week.setup.ok("FR", Operator, &words("proposal complete --number-links")).await;
    week.approved("FR", &format!("proposal table {}", texts(&drafts["rows"], "id").join(" "))).await;
    week.vote(&STATES, 5).await;
    let table = week.expect(&[]).await;
    week.task("FR", "number_links", 0).await;

    let entries = texts(&table["rows"], "entry").join(" ");
    for state in ["FR", "DE", "CA"] {
        week.task(state, "attach_measure", 6).await;
        let measure = "--id M --programme P --legal-act Act-1 --imposes asset_freeze --from 2020";
        week.approved(state, &format!("measure attach {entries} {measure}")).await;
        week.expect(&[(state, "measure")]).await;
        week.task(state, "attach_measure", 0).await;
    }
    week.table_of(JUNIOR, 6, |_| json!(week.tally)).await;
    week.setup.ok("AU", Operator, &words("tasks tick no_measure --all")).await;
    week.task("AU", "attach_measure", 0).await;

    let page = page_of_attack(&week, "after").await;
    let (_, chain) = page.split_once(r#"<ul class="chain">"#).unwrap();
    assert!(SUBJECTS.iter().all(|name| chain.contains(name)) && !chain.contains("named here"), "{chain}");
}

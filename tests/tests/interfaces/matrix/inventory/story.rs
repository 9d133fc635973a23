//! One case from its draft to its erasure, with a canary word (`~`) in every free text.

use comity_core::Role::Operator;
use comity_core::records::document::known_fields::{PUBLIC_FIELDS, RECORD_FIELDS};
use serde_json::{Value, json};

use super::typist::{Typist, text_at};
use crate::matrix::fixture::Fixture;

const POLICY: &str = r#"text: '@id("all") permit (principal, action, resource); // ~'"#;
const MEASURE: &str =
    "measure { id: '~' programme: '~' legal_act: '~' reference: '~' imposes: 'asset_freeze' from: '2026' }";

pub struct Case {
    entry: String,
    proposal: String,
    evidence: String,
    incident: String,
}

fn marking() -> Value {
    json!({ "tier": "restricted", "releasable_to": ["DE"], "handling": "with_consent" })
}

fn source() -> Value {
    json!({ "description": "~", "reliability": "A", "credibility": 1, "locator": "~" })
}

fn attack() -> Value {
    json!({ "date": "2017", "place": "~", "country": "SY", "agent": "~", "finding": "~" })
}

fn proposal() -> Value {
    let record = json!({ "list": "~", "id": "~" });
    let subject = json!({
        "kind": "vessel",
        "names": [{ "full": "~", "kind": "primary", "quality": "strong", "script": "Latn", "language": "en" }],
        "birth_dates": ["1970"], "birth_places": ["~"], "nationalities": ["SY"], "gender": "~", "positions": ["~"],
        "identifiers": [{ "kind": "~", "value": "~", "country": "SY", "scheme": "~" }],
        "addresses": [
            { "street": "~", "city": "~", "region": "~", "postal_code": "~", "country": "SY", "remark": "~" },
        ],
        "contacts": [{ "kind": "~", "value": "~" }],
        "programmes": [{ "authority": "~", "code": "~" }],
        "links": [{ "relation": "~", "name": "~", "record": record, "from": "2001", "until": "2002" }],
        "craft": {
            "call_sign": "~", "craft_type": "~", "tonnage": "~", "gross_tonnage": "~", "flag": "~", "owner": "~",
        },
        "source_records": [record, { "list": "own", "id": "1" }], "notes": ["~"],
    });
    let mut attack = attack();
    attack["roles"] = json!(["~"]);
    attack["attributed_by"] = json!("~");
    json!({
        "title": "~", "marking": marking(), "subject": subject, "statement_of_case": "~", "involvement": ["uses"],
        "measures": [{ "kind": "asset_freeze", "note": "~" }], "incidents": [attack],
        "events": [{ "kind": "~", "date": "2023", "authority": "~", "reference": "~" }],
        "language": "en", "translations": [{ "language": "fr", "statement_of_case": "~" }],
        "assessment": "~", "sources": [source()],
    })
}

fn incident() -> Value {
    json!({
        "title": "~", "marking": marking(), "date": "2017", "place": "~", "country": "SY", "agent": "~",
        "description": "~", "attributions": [{ "by": "~", "to": "~", "finding": "~", "date": "2018" }],
        "sources": [source()],
    })
}

fn handover(year: u32) -> Value {
    let at = format!("{year}-01-01T00:00:00Z");
    json!({ "from": "~", "to": "~", "at": at, "seal": "~", "hash_checked": true, "note": "~" })
}

fn evidence(entry: &str) -> Value {
    json!({
        "title": "~", "marking": marking(), "material": "~", "description": "~", "holder": "~", "locator": "~",
        "sha256": "ab".repeat(32), "bytes": 1, "collected": { "date": "2017", "by": "~", "place": "~" },
        "reliability": "A", "credibility": 1, "custody": [handover(2018)], "links": [entry],
    })
}

fn inquiry(entry: &str) -> Value {
    let marking = json!({
        "tier": "restricted", "caveats": [], "releasable_to": ["DE"], "compartments": [], "handling": "free",
        "national": null,
    });
    json!({
        "marking": marking, "case": "~", "entries": [entry], "subjects": ["~"], "incidents": [attack()],
        "wanted": "~", "use": "lead", "due": "2099-01-01",
    })
}

#[test]
fn the_documents_of_the_story_have_every_field() {
    /// The node makes these from the fields of a call.
    const MADE: [&str; 7] =
        ["Opinion", "Request", "Grant", "Recall", "DelistingRequest", "DelistingRefusal", "InquiryReply"];
    fn has(value: &Value, fields: &[&str]) -> bool {
        let members = value.as_object().into_iter().flat_map(|it| it.values());
        let mut inner = members.chain(value.as_array().into_iter().flatten());
        fields.iter().all(|field| value.get(field.replace("intended_use", "use")).is_some())
            || inner.any(|value| has(value, fields))
    }
    let all = json!([proposal(), incident(), evidence(""), inquiry("")]);
    for (name, fields) in PUBLIC_FIELDS.iter().chain(RECORD_FIELDS).filter(|(name, _)| !MADE.contains(name)) {
        assert!(has(&all, fields), "set every field of {name}");
    }
}

async fn create(typist: &mut Typist<'_>, kind: &str, document: Value) -> String {
    let request = format!("kind: RECORD_KIND_{kind} document: '{document}'");
    text_at(&typist.call("FR", "CreateRecord", &request).await, "id")
}

async fn until(typist: &Typist<'_>, member: &str, line: &str, wanted: impl Fn(&Value) -> bool) -> Value {
    let setup = &typist.fixture.setup;
    setup.runner.until(line, &setup.context(member, Operator), &Vec::from_iter(line.split(' ')), wanted).await
}

/// Returns the entry.
async fn adopt(typist: &mut Typist<'_>, ballot: &str) -> String {
    let setup = &typist.fixture.setup;
    for member in ["FR", "DE"] {
        setup.ballot(member, ballot, |_| true).await;
        typist.approved(member, "CastVote", &format!("ballot: '{ballot}' choice: CHOICE_YES reason: '~'")).await;
    }
    setup.ballot("FR", ballot, |it| it["state"] == "adopted").await["entry"].as_str().unwrap_or_default().to_owned()
}

pub async fn write_every_text(typist: &mut Typist<'_>) -> Case {
    administer(typist).await;
    let proposal = create(typist, "PROPOSAL", proposal()).await;
    let ballot = typist.fixture.setup.table("FR", &proposal).await;
    let entry = adopt(typist, &ballot).await;
    let evidence = create(typist, "EVIDENCE", evidence(&entry)).await;
    let incident = create(typist, "INCIDENT", incident()).await;
    create(typist, "INQUIRY", inquiry(&entry)).await;
    let case = Case { entry, proposal, evidence, incident };
    edit_and_share(typist, &case).await;
    follow_official_lists(typist).await;
    work_on_the_list(typist, &case).await;
    case
}

async fn administer(typist: &mut Typist<'_>) {
    typist.approved("FR", "ApplyPolicy", &format!("party: 'DE' {POLICY}")).await;
    typist.approved("FR", "ApplyPolicies", &format!("parties: ['CA', 'IIIM'] {POLICY}")).await;
    typist.call("FR", "SetPartyGroup", "name: '~' members: 'DE'").await;
    let person = json!({ "tier": "secret", "compartments": ["^"], "display_name": "~" });
    let people = json!({ "default": { "tier": "secret" }, "people": { "~": person } });
    typist.approved("FR", "ApplyPeople", &format!("document: '{people}'")).await;
    typist.approved("FR", "ApplyPins", r#"document: '{"enforced":false,"imports_only":["~"]}'"#).await;
}

async fn edit_and_share(typist: &mut Typist<'_>, Case { proposal, evidence, incident: attack, .. }: &Case) {
    let subject = json!({ "kind": "person", "names": [{ "full": "~", "kind": "primary" }] });
    let draft = json!({ "title": "~", "marking": marking(), "subject": subject, "statement_of_case": "~" });
    typist.call("FR", "SaveDrafts", &format!("drafts {{ key: 'row-1' document: '{draft}' }}")).await;
    let etag = text_at(&typist.call("FR", "GetRecord", &format!("id: '{attack}'")).await, "etag");
    typist.call("FR", "UpdateRecord", &format!("id: '{attack}' etag: '{etag}' document: '{}'", incident())).await;
    typist.call("FR", "AddCustodyEvent", &format!("id: '{evidence}' event: '{}'", handover(2019))).await;
    typist.call("FR", "ChangeConditions", &format!("id: '{evidence}' add: '~'")).await;
    typist.call("FR", "ChangeConditions", &format!("id: '{evidence}' remove: 1 reason: '~'")).await;
    for (noun, id) in [("proposal", proposal), ("evidence", evidence), ("incident", attack)] {
        let note = if id == proposal { "note: '~'" } else { "" };
        typist.approved("FR", "ShareRecords", &format!("records {{ id: '{id}' }} parties: 'DE' {note}")).await;
        until(typist, "DE", &format!("{noun} show {id}"), |_| true).await;
    }
    // This text goes on waiting, so only its approval has it.
    let etag = text_at(&typist.call("FR", "GetRecord", &format!("id: '{attack}'")).await, "etag");
    typist.call("FR", "CorrectRecord", &format!("id: '{attack}' etag: '{etag}' document: '{}'", incident())).await;
    typist.approved("DE", "GiveOpinion", &format!("about: '{proposal}' stance: 'support' text: '~'")).await;
    typist.approved("DE", "RequestRelease", &format!("record: '{evidence}' to: 'CA' purpose: '~'")).await;
    let consent = format!("about: '{evidence}' grant: true to: 'DE' purpose: '~' intended_use: 'proceedings'");
    typist.approved("FR", "AnswerRelease", &consent).await;
    for id in [proposal, attack] {
        typist.approved("DE", "HoldCopy", &format!("record: '{id}' because: '~'")).await;
    }
    typist.call("FR", "WithdrawRecord", &format!("id: '{attack}'")).await;
}

async fn work_on_the_list(typist: &mut Typist<'_>, Case { entry, evidence, .. }: &Case) {
    let Fixture { other_entry, voted, silent, setup, .. } = typist.fixture;
    typist.approved("FR", "AttachMeasure", &format!("entry: '{entry}' {MEASURE}")).await;
    typist.approved("FR", "AttachMeasures", &format!("measures {{ entry: '{entry}' {MEASURE} }}")).await;
    let reasons = "reasons { text: '~' tier: 'secret' }";
    typist.approved("FR", "ReviewEntries", &format!("entries: '{entry}' {reasons}")).await;
    let review = text_at(&typist.call("FR", "ReviewEntry", &format!("entry: '{entry}' {reasons}")).await, "id");
    typist.call("FR", "EraseReviewReasons", &format!("approval: '{review}' reason: '~'")).await;
    typist.call("FR", "DecideApproval", &format!("id: '{review}' reason: '~'")).await;
    typist.approved("FR", "CastVotes", &format!("ballots: '{voted}' choice: CHOICE_NO reason: '~'")).await;
    typist.approved("CA", "PlaceHold", &format!("ballot: '{silent}' reason: '~'")).await;
    typist.approved("DE", "Object", &format!("ballot: '{silent}' reason: '~'")).await;
    typist.approved("FR", "TableDelistings", &format!("entries: '{other_entry}' ground: 'other' statement: '~'")).await;

    let dossier = format!(
        "entry: '{entry}' authority: '~' case: '~' intended_use: 'lead' \
         leave_out {{ record: '{evidence}' reason: '~' }}"
    );
    typist.approved("FR", "RequestDossier", &dossier).await;
    let refused = text_at(&typist.call("FR", "RequestDossier", &dossier).await, "id");
    typist.call("FR", "DecideApproval", &format!("id: '{refused}' reason: '~'")).await;

    let request = format!("entry: '{entry}' received: '2026-01-02' due: '2099-01-02' from: '~' note: '~'");
    let request = text_at(&typist.approved("DE", "RegisterDelistingRequest", &request).await, "id");
    until(typist, "FR", "delisting list", |all| all.to_string().contains(&request)).await;
    typist.approved("FR", "RefuseDelistingRequest", &format!("id: '{request}' because: '~'")).await;
    setup.agreed("DE").await;
}

async fn follow_official_lists(typist: &mut Typist<'_>) {
    let record = json!({ "list": "own", "id": "1" });
    let names = json!([{ "full": "~", "kind": "primary" }]);
    let subject = json!({ "kind": "person", "names": names, "source_records": [record] });
    let designation = json!({ "record": record, "subject": subject, "reasons": ["~"] });
    let import = format!("list: 'own' member: 'FR' designations: '{designation}' sent: 1 sources {{ name: '~' }}");
    typist.call("FR", "ImportList", &import).await;
    typist.call("FR", "DecideMatch", "a: 'own:1' b: 'un-sc:QDi.900' because: '~'").await;
    typist.call("FR", "DecideMatches", "pairs { a: 'un-sc:QDi.900' b: 'un-sc:QDi.901' } because: '~'").await;
    for how in ["together", "replace"] {
        let parts = "legal_act: '~' from: '2020' imposes: 'asset_freeze' overwrite: true";
        typist.approved("FR", "DraftGaps", &format!("{how} {{ {parts} }}")).await;
    }
    typist.call("FR", "DismissGap", &format!("id: '{}' because: '~'", typist.fixture.gap)).await;
    typist.call("FR", "ApplyScope", r#"document: '{"include":[{"legal_basis":"~","because":"~"}]}'"#).await;
}

pub async fn annul_and_erase(typist: &mut Typist<'_>, Case { entry, proposal, evidence, .. }: Case) {
    let motion = json!({ "delist": { "entry": entry, "ground": "mistaken_identity" } });
    typist.approved("FR", "TableMotion", &format!("motion_json: '{motion}' statement: '~'")).await;
    let newest = text_at(&typist.call("FR", "ListBallots", "").await, "ballots.id");
    adopt(typist, &newest).await;
    until(typist, "FR", "tasks", |tasks| tasks.to_string().contains(&entry)).await;
    let is_answered = |answer: &'static str| move |status: &Value| status["parties"][0]["standing"] == answer;

    typist.approved("FR", "StartRecall", &format!("record: '{evidence}' reason: '~'")).await;
    let recall = until(typist, "FR", &format!("recall status {evidence}"), is_answered("destroyed")).await;
    typist.approved("DE", "AnswerCannotComply", &format!("recall: {} because: '~'", recall["id"])).await;
    until(typist, "FR", &format!("recall status {evidence}"), is_answered("cannot_comply")).await;

    typist.approved("FR", "StartRecall", &format!("record: '{proposal}' reason: '~'")).await;
    until(typist, "FR", &format!("recall status {proposal}"), is_answered("retained")).await;
    typist.approved("FR", "EraseRecord", &format!("record: '{proposal}' reason: '~'")).await;
    typist.approved("FR", "EraseRecords", &format!("records: '{evidence}' reason: '~'")).await;
}

//! What must hold after each step. People make all reading calls, and their answers are held against the model.

use std::collections::{BTreeSet, HashMap, HashSet};

use comity_client::accesses::Part;
use comity_core::Role;
use comity_core::messages::rpc::Rpc;
use comity_core::sharing::dossier::AUTHORITY_PREFIX;
use comity_proto::v1;
use comity_testkit::wait_until;
use futures::future::join_all;
use prost::Message as _;
use tonic::{Code, Response};

use crate::record_model::answer::Answer;
use crate::record_model::calls::{About, READS};
use crate::record_model::documents::{absent_record, canaries_in};
use crate::record_model::follower::{Follower, WATCH_RECORDS};
use crate::record_model::ministries::{Ministries, head};
use crate::record_model::model::{Canary, Model};
use crate::record_model::plan::{ACTIONS, Kind, MEMBERS, Person, STAFF, SUSPENDED, View};
use crate::record_model::rules::Knowledge;

/// What a node did wrong.
pub type Fault = String;

const ABSENT_APPROVAL: &str = "A-ABSENT00";
/// The views that say that somebody got more of a record than its title and the name of its subject.
const TEXT_VIEWS: [&str; 2] = ["read", "read_sources"];

/// One of `READS`, and the record or approval that it is made for.
type Question = (usize, Option<usize>);

#[derive(Default)]
pub struct Checks {
    /// What each reader could know at their last reading, and their answers.
    last: HashMap<Person, (Knowledge, HashMap<Question, Answer>)>,
    /// The answers for ids that nothing has, with and without a suspension.
    for_absent: HashMap<(Person, usize, String, bool), Answer>,
    /// Who has got which canary from which call, since the access logs were last read.
    got: BTreeSet<(usize, String, &'static str, usize)>,
    /// The versions that the access logs have as sent.
    sent: HashSet<(String, String)>,
    followers: HashMap<Person, Follower>,
    /// The calls that have succeeded.
    pub answered: BTreeSet<&'static str>,
}

fn readers() -> Vec<Person> {
    let at = |member| {
        let staff = [(STAFF[0], Role::Operator), (STAFF[1], Role::Approver)];
        let heads = [Role::Approver, Role::Policy, Role::Auditor, Role::Admin].map(|role| head(member, role));
        staff.map(|(name, role)| Person { member, name, role }).into_iter().chain(heads)
    };
    (0..MEMBERS.len()).flat_map(at).collect()
}

/// The questions that a person asks now, each with its ids.
fn questions(model: &Model, entry: &str, person: Person) -> Vec<(Question, Vec<String>)> {
    let records = || model.records.iter().enumerate().filter(|(_, it)| it.kind != Kind::Reply);
    let mut questions = Vec::new();
    for (n, read) in READS.iter().enumerate().filter(|(_, it)| Rpc::named(it.rpc).roles.contains(&person.role)) {
        let each = |subject: usize, id: &String| ((n, Some(subject)), vec![id.clone()]);
        match read.about {
            About::Nothing => questions.push(((n, None), Vec::new())),
            About::Entry => questions.push(((n, None), vec![entry.to_owned()])),
            About::Partner => questions.push(((n, None), vec![MEMBERS[1 - person.member].to_owned()])),
            About::AllRecords => questions.push(((n, None), records().map(|(_, it)| it.id.clone()).collect())),
            About::Record(fits) => questions.extend(records().filter(|it| fits(it.1)).map(|(n, it)| each(n, &it.id))),
            About::Recall => {
                questions.extend(records().filter_map(|(n, it)| Some(each(n, &it.recall.as_ref()?.id))));
            }
            About::Approval(fits) => {
                let own =
                    model.approvals.iter().enumerate().filter(|(_, it)| it.author.member == person.member && fits(it));
                // The other roles see few approvals, and only try the newest.
                let count = if person.reads_records() { usize::MAX } else { 1 };
                questions.extend(own.rev().take(count).map(|(n, it)| each(n, &it.id)));
            }
        }
    }
    questions
}

async fn ask(ministries: &Ministries, person: Person, read: usize, ids: &[String]) -> Answer {
    wait_until(READS[read].rpc, async || {
        let answer = (READS[read].call)(ministries.node(person), ids.to_vec()).await;
        if answer.is_provisional() { Err(answer.readable()) } else { Ok(answer) }
    })
    .await
}

impl Checks {
    pub async fn after_step(&mut self, model: &Model, ministries: &mut Ministries) -> Result<(), Fault> {
        let nodes = &*ministries;
        let read = async |person| {
            let mut answers = Vec::new();
            for (question, ids) in questions(model, &nodes.entry, person) {
                answers.push((question, ask(nodes, person, question.0, &ids).await, ids));
            }
            (person, answers)
        };
        for (person, answers) in join_all(readers().into_iter().map(read)).await {
            let knowledge = model.knowledge(person);
            // A suspended node begins to warn of its roster after some seconds, whatever the step was.
            let is_steady = !model.is_suspended || person.member != SUSPENDED;
            let before = self.last.remove(&person).filter(|it| is_steady && it.0 == knowledge);
            if person.reads_records() {
                let followed = self.follow(model, nodes, person, before.is_some()).await;
                followed.map_err(|what| format!("{person:?}, {WATCH_RECORDS}: {what}"))?;
            }
            let before = before.map(|it| it.1).unwrap_or_default();
            for (question, answer, ids) in &answers {
                let rpc = READS[question.0].rpc;
                let fault = |what: String| format!("{person:?}, {rpc} {ids:?}: {what}\nanswer: {}", answer.readable());
                self.search(model, person, rpc, answer).map_err(fault)?;
                has_what_is_due(model, person, *question, answer).map_err(fault)?;
                self.compare_with_absent(model, nodes, person, *question, answer).await.map_err(fault)?;
                if let Some(before) = before.get(question).filter(|before| !before.is_like(answer)) {
                    return Err(fault(format!("a hidden step changed the answer\nbefore: {}", before.readable())));
                }
            }
            self.last.insert(person, (knowledge, answers.into_iter().map(|(it, answer, _)| (it, answer)).collect()));
        }
        self.compare_with_logs(model, ministries).await
    }

    async fn follow(
        &mut self,
        model: &Model,
        nodes: &Ministries,
        person: Person,
        is_hidden: bool,
    ) -> Result<(), Fault> {
        let follower = self.followers.entry(person).or_default();
        let came = follower.follow(nodes.node(person), is_hidden).await?;
        follower.compare_with_list(nodes.node(person)).await?;
        came.into_iter()
            .try_for_each(|it| self.search(model, person, WATCH_RECORDS, &Answer::of(Ok(Response::new(it)))))
    }

    /// Fails if an answer has a text or an id that the person may not get.
    pub fn search(&mut self, model: &Model, person: Person, rpc: &'static str, answer: &Answer) -> Result<(), Fault> {
        let text = answer.text();
        let mut found = self.note(person, rpc, answer)?;
        for shown in answer.approvals() {
            // The others were made before the first step.
            let Some(approval) = model.approvals.iter().find(|it| it.id == shown.id) else { continue };
            for canary in canaries_in(&String::from_utf8_lossy(&shown.encode_to_vec())) {
                if !model.may_show(person, approval, model.canaries[canary]) {
                    return Err(format!("{} shows canary {canary}, {:?}", approval.id, model.canaries[canary]));
                }
                found.remove(&canary);
            }
        }
        if let Some(canary) = found.into_iter().find(|it| !model.may_read(person, model.canaries[*it])) {
            return Err(format!("has canary {canary}, {:?}", model.canaries[canary]));
        }
        // The answer to a draft repeats the links that its author has just written.
        if rpc == "RecordService/CreateRecord" {
            return Ok(());
        }
        let may_name = |n| model.may_name(person, n) || (rpc == "CaseService/GetNews" && model.may_miss(person, n));
        let records = (0..model.records.len()).filter(|n| !may_name(*n)).map(|n| &model.records[n].id);
        let recalled = model.records.iter().filter(|it| !model.may_see_recall(person, it));
        let records = records.chain(recalled.flat_map(|it| &it.recall).map(|recall| &recall.id));
        let approvals = model.approvals.iter().filter(|it| !model.may_see_approval(person, it)).map(|it| &it.id);
        let absent = absent_record(person.member, Kind::Proposal);
        match records.chain(approvals).chain([&absent]).find(|id| !id.is_empty() && text.contains(*id)) {
            Some(id) => Err(format!("names {id}")),
            None => Ok(()),
        }
    }

    /// Notes an answer for the comparison with the access log, and returns its canaries.
    pub fn note(&mut self, person: Person, rpc: &'static str, answer: &Answer) -> Result<BTreeSet<usize>, Fault> {
        if matches!(answer.code, Code::Internal | Code::Unknown | Code::DataLoss | Code::Unavailable) {
            return Err("the call failed".to_owned());
        }
        self.answered.extend((answer.code == Code::Ok).then_some(rpc));
        let (found, who) = (canaries_in(&answer.text()), format!("{}/{}", person.role, person.name));
        self.got.extend(found.iter().map(|canary| (person.member, who.clone(), rpc, *canary)));
        Ok(found)
    }

    /// The answer about something that is hidden from a person must be that about an id that nothing has.
    async fn compare_with_absent(
        &mut self,
        model: &Model,
        ministries: &Ministries,
        person: Person,
        (read, subject): Question,
        answer: &Answer,
    ) -> Result<(), Fault> {
        let absent = match (&READS[read].about, subject) {
            (About::Record(_), Some(n)) if !model.may_name(person, n) => {
                absent_record(model.records[n].owner, model.records[n].kind)
            }
            (About::Approval(_), Some(n)) if !model.may_see_approval(person, &model.approvals[n]) => {
                ABSENT_APPROVAL.to_owned()
            }
            _ => return Ok(()),
        };
        let key = (person, read, absent.clone(), model.is_suspended);
        if !self.for_absent.contains_key(&key) {
            self.for_absent.insert(key.clone(), ask(ministries, person, read, &[absent]).await);
        }
        match &self.for_absent[&key] {
            expected if expected.is_like(answer) => Ok(()),
            expected => Err(format!("tells hidden from absent\nabsent: {}", expected.readable())),
        }
    }

    /// Whoever has got a canary, and each partner that has got a version, must be in `who-saw`, with a view
    /// that says neither less nor more.
    async fn compare_with_logs(&mut self, model: &Model, ministries: &mut Ministries) -> Result<(), Fault> {
        let mut seen = HashSet::new();
        for member in 0..MEMBERS.len() {
            for touch in ministries.new_touches(member).await {
                let names_authority = touch.policies.iter().any(|it| it.starts_with(AUTHORITY_PREFIX));
                if touch.part == Part::Sent {
                    self.sent.insert((touch.resource, touch.version));
                } else if touch.part == Part::Person && names_authority == touch.action.ends_with("/ExportDossier") {
                    let who = touch.who.splitn(4, '/').last().unwrap().to_owned();
                    // The id of a dossier's task begins with that of its approval.
                    let resource = touch.resource.split('/').next().unwrap().to_owned();
                    seen.insert((member, who, touch.action, resource, touch.version, touch.view));
                }
            }
        }
        let got = std::mem::take(&mut self.got);
        for (member, who, rpc, id, _, view) in seen.iter().filter(|it| TEXT_VIEWS.contains(&it.5.as_str())) {
            let Some(record) = model.records.iter().position(|it| it.id == *id) else { continue };
            let of_call = got.iter().filter(|it| (it.0, &it.1, it.2) == (*member, who, rpc.as_str()));
            let views: Vec<_> = of_call.filter_map(|it| least_view(model, it.3).filter(|it| it.0 == record)).collect();
            if !views.is_empty() && views.iter().all(|(_, least)| *least == "title") {
                return Err(format!(
                    "{} {who} got only the title of {id} from {rpc}, logged as {view}",
                    MEMBERS[*member]
                ));
            }
        }
        for (member, who, rpc, canary) in got {
            let is_logged = match model.canaries[canary] {
                Canary::Field { record, version, .. } => {
                    let record = &model.records[record];
                    let of_call =
                        seen.iter().filter(|it| (it.0, &it.1, &*it.2, &it.3) == (member, &who, rpc, &record.id));
                    let views: Vec<_> = of_call.map(|it| (it.4.as_str(), it.5.as_str())).collect();
                    let has = |view| views.contains(&(record.versions[version].etag.as_str(), view));
                    match least_view(model, canary).unwrap().1 {
                        "title" => {
                            views.contains(&("", "title")) || ["title", "read", "read_sources"].into_iter().any(has)
                        }
                        "read" => TEXT_VIEWS.into_iter().any(has),
                        _ => has("read_sources"),
                    }
                }
                Canary::Condition { record, .. } => {
                    seen.iter().any(|it| (it.0, &it.1, &*it.2, &it.3) == (member, &who, rpc, &model.records[record].id))
                }
                Canary::Refused => false,
                // The text of a dossier without exhibits is on no record.
                Canary::Statement { .. } if rpc.ends_with("/ExportDossier") => true,
                Canary::Reason { approval } | Canary::Statement { approval } => {
                    let approval = &model.approvals[approval];
                    let records = approval.action.records().into_iter().map(|it| &model.records[it]);
                    let ids = records.flat_map(|it| it.recall.iter().map(|recall| &recall.id).chain([&it.id]));
                    let ids = Vec::from_iter(ids.chain([&approval.id]));
                    seen.iter().any(|it| (it.0, &it.1, &*it.2) == (member, &who, rpc) && ids.contains(&&it.3))
                }
            };
            if !is_logged {
                let canary = model.canaries[canary];
                return Err(format!("{} {who} got {canary:?} from {rpc}, and is not in who-saw", MEMBERS[member]));
            }
        }
        for record in model.records.iter().filter(|it| it.kind != Kind::Reply) {
            let is_logged = |it: &usize| self.sent.contains(&(record.id.clone(), record.versions[*it].etag.clone()));
            if !record.received.iter().all(is_logged) {
                return Err(format!("the partner got a version of {}, and is not in who-saw", record.id));
            }
        }
        Ok(())
    }
}

/// The record of a canary in a field, and the least view in the access log that covers it.
fn least_view(model: &Model, canary: usize) -> Option<(usize, &'static str)> {
    let Canary::Field { record, version, view } = model.canaries[canary] else { return None };
    let is_of_version =
        |it: &&Canary| matches!(it, Canary::Field { record: r, version: v, .. } if (*r, *v) == (record, version));
    // A document begins with its title, and a proposal goes on with the name that summaries have.
    let titles = if model.records[record].kind == Kind::Proposal { 2 } else { 1 };
    let is_title = model.canaries[..canary].iter().filter(is_of_version).count() < titles;
    Some((
        record,
        if is_title {
            "title"
        } else if view == View::Read {
            "read"
        } else {
            "read_sources"
        },
    ))
}

/// Whether "who has it" is the copy that the partner can read. A copy that remains after a recall is closed.
fn names_holder<'a>(model: &Model, person: Person, n: usize, shown: impl Iterator<Item = &'a v1::Holder>) -> bool {
    let record = &model.records[n];
    let due = model.held_by_partner(person, record);
    let due = due.map(|(version, view)| (&*record.versions[version].etag, ACTIONS[view as usize], true));
    // Nobody fetches the retractions of a suspended member.
    let is_settled = |state| state == "acknowledged" || (model.is_suspended && record.owner == SUSPENDED);
    shown.filter(|it| it.state != "retained").map(|it| (&*it.version, &*it.view, is_settled(&*it.state))).eq(due)
}

/// A node that shows nothing would pass all other checks.
fn has_what_is_due(model: &Model, person: Person, (read, subject): Question, answer: &Answer) -> Result<(), Fault> {
    let is_answered = answer.code == Code::Ok;
    let is_right = match (READS[read].rpc, subject) {
        ("RecordService/GetRecord", Some(n)) if !matches!(READS[read].about, About::Recall) => {
            let is_due = |canary: &usize| {
                let canary = model.canaries[*canary];
                matches!(canary, Canary::Field { record, .. } | Canary::Condition { record, .. } if record == n)
                    && model.may_read(person, canary)
            };
            is_answered == model.view_of(person, &model.records[n]).is_some()
                && canaries_in(&answer.text()) == (0..model.canaries.len()).filter(is_due).collect()
                && answer.get::<v1::Record>().is_none_or(|it| names_holder(model, person, n, it.holders.iter()))
        }
        ("RecallService/ListHeldRecords", _) => {
            let listed = answer.get::<v1::ListHeldRecordsResponse>().map(|it| &it.records[..]).unwrap_or_default();
            (0..model.records.len()).filter(|n| model.records[*n].kind != Kind::Reply).all(|n| {
                let rows = listed.iter().filter(|it| it.record == model.records[n].id);
                names_holder(model, person, n, rows.flat_map(|it| &it.holder))
            })
        }
        ("ApprovalService/GetApproval", Some(n)) => is_answered == model.may_see_approval(person, &model.approvals[n]),
        ("RecallService/ListRecalls", _) => {
            let mut recalled = model.records.iter().filter(|it| it.recall.is_some());
            recalled.all(|it| answer.text().contains(&it.id) == model.may_see_recall(person, it))
        }
        _ => true,
    };
    if is_right { Ok(()) } else { Err("shows more or less than the model".to_owned()) }
}

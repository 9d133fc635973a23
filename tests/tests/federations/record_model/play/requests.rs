//! The steps that ask for an approval.

use comity_core::Role;
use comity_proto::v1;
use tonic::{Response, Status};

use crate::record_model::answer::Answer;
use crate::record_model::checks::Fault;
use crate::record_model::documents::people;
use crate::record_model::ministries::head;
use crate::record_model::model::{Action, Approval, Canary, Link, Record, Versions};
use crate::record_model::plan::{Actor, Kind, MEMBERS, Member, Person, Pick, Request, SUSPENDED, View};
use crate::record_model::play::{Play, Verdict};

impl Play {
    /// Asks for an approval, and returns it if something fits and the node accepts the request.
    pub(super) async fn request(&mut self, request: &Request, actor: Actor) -> Result<Option<usize>, Fault> {
        let Some((author, verdict, action)) = self.resolve(request, actor) else { return Ok(None) };
        let (n, planted) = (self.model.approvals.len(), self.model.canaries.len());
        let (rpc, answer) = self.send(author, &action, request).await;
        let answer = Answer::of(answer);
        let id = answer.get::<v1::Approval>().map(|it| it.id.clone()).unwrap_or_default();
        let is_accepted = self.outcome(author, &format!("request {n}, {id}, {action:?}"), verdict, &answer)?;
        if is_accepted {
            let mut requested = self.model.newest_at(author.member, action.records());
            if let Action::CannotComply(n) = action {
                let record = &self.model.records[n];
                let known = record.received.iter().rfind(|version| self.model.is_cleared(author, record, **version));
                requested.insert(n, *known.unwrap());
            }
            let approval = Approval { id, author, action, requested, decided: None, is_done: false, times_written: 0 };
            self.model.approvals.push(approval);
        } else {
            self.forget_canaries(planted);
        }
        self.search(author, rpc, &answer).map(|()| is_accepted.then_some(n))
    }

    /// Who asks, what the model says of it, and for what.
    fn resolve(&self, request: &Request, actor: Actor) -> Option<(Person, Verdict, Action)> {
        let model = &self.model;
        let by_operator = |member, action: Action| {
            let may_know = |person, n: usize| match action {
                Action::CannotComply(_) => model.may_see_recall(person, &model.records[n]),
                _ => model.may_know(person, &model.records[n]),
            };
            let may = |person| action.records().into_iter().all(|n| may_know(person, n));
            let (author, is_allowed) = self.person(member, Role::Operator, actor, may);
            // The node checks the partner of a share before it looks for any record.
            if matches!(action, Action::Share(_)) && model.is_suspended && member != SUSPENDED {
                return Some((author, Verdict::Refused, action));
            }
            // If they know one of several records, the node may find fault with that one first.
            let knows_any = action.records().into_iter().any(|n| may_know(author, n));
            Some((author, Verdict::of(knows_any, is_allowed && model.may_leave(&action.released())), action))
        };
        let partner_of = |n: usize| 1 - model.records[n].owner;
        match *request {
            Request::Share(ref picks) => {
                let first = self.record(picks[0], |it| actor.picks(it))?;
                let owner = model.records[first].owner;
                let mut records = self.own_records(owner, &picks[1..], actor);
                records.extend(model.newest_at(owner, [first]));
                by_operator(owner, Action::Share(records))
            }
            Request::Recall(pick) => {
                let n = super::picked(
                    (0..model.records.len())
                        .filter(|n| model.records[*n].kind != Kind::Reply && model.needs_recall(*n)),
                    pick,
                )?;
                by_operator(model.records[n].owner, Action::Recall(n))
            }
            Request::TakeBack { ref records, is_all } => {
                let first = self.record(records[0], |it| actor.picks(it) && (it.is_shared || it.copy.is_some()))?;
                let owner = model.records[first].owner;
                if is_all {
                    let (author, _) = self.person(owner, Role::Operator, actor, |_| true);
                    let records = model.with_partner(author);
                    return Some((
                        author,
                        Verdict::of(true, !records.is_empty()),
                        Action::TakeBack { records, is_all },
                    ));
                }
                let records = self.own_records(owner, &records[1..], actor).into_keys().chain([first]).collect();
                by_operator(owner, Action::TakeBack { records, is_all })
            }
            Request::Erase(pick) => {
                let may_fit = |it: &Record| !it.is_erased && (it.received.is_empty() || it.recall.is_some());
                let n = self.record(pick, |it| matches!(actor, Actor::Regardless(_)) || may_fit(it))?;
                by_operator(model.records[n].owner, Action::Erase(n))
            }
            Request::Retain(pick) => {
                let record = self.record(pick, |it| it.copy.is_some() || it.is_retained)?;
                let is_retained = !model.records[record].is_retained;
                by_operator(partner_of(record), Action::Retain { record, is_retained })
            }
            Request::CannotComply(pick) => {
                let n = self.record(pick, Record::is_recalled_from_partner)?;
                by_operator(partner_of(n), Action::CannotComply(n))
            }
            Request::Answer { inquiry, ref records } => {
                let inquiry = self.record(inquiry, |it| it.kind == Kind::Inquiry && it.copy >= Some(View::Read))?;
                let records = self.own_records(partner_of(inquiry), records, actor);
                by_operator(partner_of(inquiry), Action::Answer { inquiry, records })
            }
            Request::Dossier { member, with_sources, add, leave_out } => {
                let (author, _) = self.person(member, Role::Operator, actor, |_| true);
                let (exhibits, left_out) = model.selection(author, self.choices(author, add, leave_out));
                let with_sources = with_sources.and_then(|pick| super::picked(exhibits.keys().copied(), pick));
                Some((author, Verdict::Allowed, Action::Dossier { exhibits, with_sources, left_out }))
            }
            Request::Policy(member, policy) => {
                Some((head(member, Role::Policy), Verdict::Allowed, Action::Policy(policy)))
            }
            Request::Clearance { member, staff, level } => {
                let mut levels = model.clearances[member];
                levels[staff] = level;
                Some((head(member, Role::Policy), Verdict::Allowed, Action::Clearances(levels)))
            }
        }
    }

    fn own_records(&self, owner: Member, picks: &[Pick], actor: Actor) -> Versions {
        let fits = |it: &Record| it.owner == owner && it.kind != Kind::Inquiry && actor.picks(it);
        self.model.newest_at(owner, picks.iter().filter_map(|pick| self.record(*pick, fits)))
    }

    /// The evidence that the author of a dossier adds, and that which they leave out.
    fn choices(&self, author: Person, add: Option<Pick>, leave_out: Option<Pick>) -> [Option<usize>; 2] {
        let is_own = |it: &Record| it.kind == Kind::Evidence && self.model.view_of(author, it) == Some(View::Whole);
        let is_on_entry = |it: &Record| is_own(it) && it.newest().links.contains(&Link::Entry) && !it.is_taken_back();
        [add.and_then(|pick| self.record(pick, is_own)), leave_out.and_then(|pick| self.record(pick, is_on_entry))]
    }

    async fn send(
        &mut self,
        author: Person,
        action: &Action,
        request: &Request,
    ) -> (&'static str, Result<Response<v1::Approval>, Status>) {
        let approval = self.model.approvals.len();
        let text = self.model.plant(Canary::Statement { approval });
        let reason = self.model.plant(Canary::Reason { approval });
        let (node, partner) = (self.ministries.node(author), MEMBERS[1 - author.member].to_owned());
        let id = |n: &usize| self.model.records[*n].id.clone();
        let records = action.released().into_keys().map(|n| v1::RecordVersion { id: id(&n), etag: String::new() });
        let records = records.collect();
        match action {
            Action::Share(_) => {
                let request = v1::ShareRecordsRequest { records, parties: vec![partner], ..Default::default() };
                ("RecordService/ShareRecords", node.records().share_records(request).await)
            }
            Action::Answer { inquiry, records: named } => {
                let (id, decline) = (id(inquiry), named.is_empty());
                let request = v1::ReplyToInquiryRequest { id, records, decline, ..Default::default() };
                ("InquiryService/ReplyToInquiry", node.inquiries().reply_to_inquiry(request).await)
            }
            Action::Recall(n) => {
                let request = v1::StartRecallRequest { record: id(n), reason: text, ..Default::default() };
                ("RecallService/StartRecall", node.recalls().start_recall(request).await)
            }
            Action::TakeBack { records, is_all } => {
                let records = records.iter().filter(|_| !is_all).map(id).collect();
                let request =
                    v1::TakeBackRecordsRequest { party: partner, records, all: *is_all, ..Default::default() };
                ("RecallService/TakeBackRecords", node.recalls().take_back_records(request).await)
            }
            Action::Erase(n) => {
                let request = v1::EraseRecordRequest { record: id(n), reason, ..Default::default() };
                ("PersonalDataService/EraseRecord", node.personal_data().erase_record(request).await)
            }
            Action::Retain { record, is_retained } => {
                let because = if *is_retained { text } else { String::new() };
                let request = v1::HoldCopyRequest { record: id(record), because, ..Default::default() };
                ("RecallService/HoldCopy", node.recalls().hold_copy(request).await)
            }
            Action::CannotComply(n) => {
                let recall = self.model.records[*n].recall.as_ref().unwrap().id.clone();
                let request = v1::AnswerCannotComplyRequest { recall, because: text, ..Default::default() };
                ("RecallService/AnswerCannotComply", node.recalls().answer_cannot_comply(request).await)
            }
            Action::Dossier { exhibits, with_sources, .. } => {
                let Request::Dossier { add, leave_out, .. } = *request else { panic!("{request:?} is no dossier") };
                let [add, left_out] = self.choices(author, add, leave_out);
                // Evidence whose condition is in force goes in only by its name.
                let has_condition = |n: &&usize| self.model.records[**n].kind == Kind::Evidence && !n.is_multiple_of(2);
                let request = v1::RequestDossierRequest {
                    entry: self.ministries.entry.clone(),
                    authority: text,
                    case: "17/26".to_owned(),
                    intended_use: "lead".to_owned(),
                    with_sources: with_sources.iter().map(id).collect(),
                    add: add.iter().chain(exhibits.keys().filter(has_condition)).map(id).collect(),
                    leave_out: Vec::from_iter(left_out.map(|n| v1::DossierOmission { record: id(&n), reason })),
                    ..Default::default()
                };
                ("DossierService/RequestDossier", node.dossiers().request_dossier(request).await)
            }
            Action::Policy(policy) => {
                let request = v1::ApplyPolicyRequest { party: partner, text: policy.cedar(), ..Default::default() };
                ("PolicyService/ApplyPolicy", node.policies().apply_policy(request).await)
            }
            Action::Clearances(levels) => {
                let request = v1::ApplyPeopleRequest { document: people(*levels), ..Default::default() };
                ("PolicyService/ApplyPeople", node.policies().apply_people(request).await)
            }
        }
    }
}

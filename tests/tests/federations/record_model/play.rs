//! Takes the steps of a sequence on the nodes and in the model.
//!
//! The model says what must be refused. A node may refuse more, and the step then has no effect.

use std::collections::BTreeSet;

use comity_core::Role;
use comity_proto::v1;
use tonic::Code;

use crate::record_model::answer::Answer;
use crate::record_model::checks::{Checks, Fault};
use crate::record_model::ministries::{Ministries, head};
use crate::record_model::model::{Action, Canary, Link, Model, Record, Version};
use crate::record_model::plan::{Actor, Decision, Edit, Kind, Member, Person, Pick, STAFF, Sequence, Step, Target};

mod requests;

pub struct Play {
    model: Model,
    ministries: Ministries,
    checks: Checks,
    /// The calls of the steps so far, for the report of a fault.
    story: Vec<String>,
}

/// Plays a sequence on new nodes, and returns the calls that have succeeded.
pub async fn play(sequence: &Sequence) -> Result<BTreeSet<&'static str>, Fault> {
    let model = Model::new(sequence.clearances, sequence.policies);
    let ministries = Ministries::start(&model).await;
    let mut play = Play { model, ministries, checks: Checks::default(), story: Vec::new() };
    match play.all(&sequence.steps).await {
        Ok(()) => Ok(play.checks.answered),
        Err(fault) => Err(format!("{fault}\nafter:\n  {}", play.story.join("\n  "))),
    }
}

fn picked<T: Copy>(oldest_first: impl Iterator<Item = T>, pick: Pick) -> Option<T> {
    let all = Vec::from_iter(oldest_first);
    all.iter().rev().cycle().nth(pick).copied()
}

/// What the model says of a step.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Verdict {
    Allowed,
    Refused,
    /// It must be refused as if there were no such thing.
    Hidden,
}

impl Verdict {
    fn of(is_visible: bool, is_allowed: bool) -> Self {
        match (is_visible, is_allowed) {
            (false, _) => Self::Hidden,
            (true, false) => Self::Refused,
            (true, true) => Self::Allowed,
        }
    }
}

impl Actor {
    fn picks(self, record: &Record) -> bool {
        matches!(self, Self::Regardless(_)) || !record.is_taken_back()
    }

    /// Who takes a step that only this author may take.
    fn or_author(self, author: Person) -> Person {
        if let Self::Regardless(n) = self { Person { name: STAFF[n], ..author } } else { author }
    }
}

impl Play {
    async fn all(&mut self, steps: &[Step]) -> Result<(), Fault> {
        self.checks.after_step(&self.model, &mut self.ministries).await?;
        for step in steps {
            let calls_before = self.story.len();
            self.take(step).await?;
            // A step for which nothing fits is left out.
            if self.story.len() > calls_before {
                self.model.exchange();
                self.ministries.settle(&mut self.model).await;
                self.checks.after_step(&self.model, &mut self.ministries).await?;
            }
        }
        Ok(())
    }

    async fn take(&mut self, step: &Step) -> Result<(), Fault> {
        match *step {
            Step::Draft(member, kind, marking, ref links, actor) => {
                let links = links.iter().filter(|_| kind == Kind::Evidence).filter_map(|it| self.link(*it)).collect();
                self.draft(member, kind, Version { etag: String::new(), marking, links }, actor).await
            }
            Step::Edit(pick, edit, actor) => self.edit(pick, edit, actor).await,
            Step::Withdraw(pick, actor) => self.withdraw(pick, actor).await,
            Step::Request(ref request, actor, then) => match (self.request(request, actor).await?, then) {
                (Some(approval), Some((decision, actor))) => self.decide(approval, decision, actor).await,
                _ => Ok(()),
            },
            Step::Decide(pick, decision, actor) => {
                let waiting = (0..self.model.approvals.len()).filter(|n| self.model.approvals[*n].decided.is_none());
                let Some(approval) = picked(waiting, pick) else { return Ok(()) };
                self.decide(approval, decision, actor).await
            }
            Step::WriteDossier(pick, actor) => self.write_dossier(pick, actor).await,
            Step::Restart { member, is_killed } => {
                self.story.push(format!("{step:?}"));
                self.ministries.restart(member, is_killed).await;
                Ok(())
            }
            Step::SuspendOrReadmit => {
                self.model.suspend_or_readmit();
                self.story.push(format!("suspended: {}", self.model.is_suspended));
                self.ministries.decide_status(self.model.is_suspended).await;
                Ok(())
            }
        }
    }

    fn record(&self, pick: Pick, fits: impl Fn(&Record) -> bool) -> Option<usize> {
        let records = self.model.records.iter().enumerate();
        picked(records.filter(|(_, it)| it.kind != Kind::Reply && fits(it)).map(|(n, _)| n), pick)
    }

    /// Who takes a step, and whether the model lets them.
    fn person(&self, member: Member, role: Role, actor: Actor, may: impl Fn(Person) -> bool) -> (Person, bool) {
        let staff = |n: usize| Person { member, name: STAFF[n], role };
        let person = match actor {
            Actor::Staff(n) if may(staff(n)) => staff(n),
            Actor::Head | Actor::Staff(_) => head(member, role),
            Actor::Regardless(n) => staff(n),
        };
        (person, may(person))
    }

    /// Notes the call of a step, and returns whether it has succeeded.
    fn outcome(&mut self, person: Person, what: &str, verdict: Verdict, answer: &Answer) -> Result<bool, Fault> {
        let Person { member, name, .. } = person;
        let result = if answer.code == Code::Ok { "ok".to_owned() } else { answer.readable() };
        self.story.push(format!("{name} at {member}: {what}: {result}"));
        match (verdict, answer.code) {
            (Verdict::Refused, Code::Ok) => Err("the last step had to be refused".to_owned()),
            (Verdict::Hidden, code) if code != Code::NotFound => Err("the last step had to find nothing".to_owned()),
            (_, code) => Ok(code == Code::Ok),
        }
    }

    /// Searches the answer to a step. The model must have taken the step.
    fn search(&mut self, person: Person, rpc: &'static str, answer: &Answer) -> Result<(), Fault> {
        let found = self.checks.search(&self.model, person, rpc, answer);
        found.map_err(|what| format!("the last step: {what}\nanswer: {}", answer.readable()))
    }

    /// The texts of a step that was refused belong to nothing, and no node may have them.
    fn forget_canaries(&mut self, from: usize) {
        self.model.canaries[from..].fill(Canary::Refused);
    }

    fn link(&self, target: Target) -> Option<Link> {
        match target {
            Target::Entry => Some(Link::Entry),
            Target::Absent => Some(Link::Absent),
            Target::Record(pick) => {
                self.record(pick, |it| matches!(it.kind, Kind::Proposal | Kind::Incident)).map(Link::Record)
            }
        }
    }

    async fn draft(&mut self, owner: Member, kind: Kind, version: Version, actor: Actor) -> Result<(), Fault> {
        let may = |person| self.model.clearance(person).covers(version.marking.level);
        let (author, is_allowed) = self.person(owner, Role::Operator, actor, may);
        let (n, planted) = (self.model.records.len(), self.model.canaries.len());
        let document = self.model.document(n, (owner, kind), &version, &self.ministries.entry);
        let wire_kind = v1::RecordKind::from_str_name(&format!("RECORD_KIND_{kind:?}").to_uppercase()).unwrap();
        let request = v1::CreateRecordRequest { document, kind: wire_kind.into(), ..Default::default() };
        let answer = Answer::of(self.ministries.node(author).records().create_record(request).await);
        let v1::Record { id, etag, .. } = answer.get().cloned().unwrap_or_default();
        if self.outcome(author, &format!("draft {n}, {id}, {version}"), Verdict::of(true, is_allowed), &answer)? {
            self.model.records.push(Record::new(id, owner, kind, Version { etag, ..version }));
        } else {
            self.forget_canaries(planted);
        }
        self.search(author, "RecordService/CreateRecord", &answer)?;
        if kind == Kind::Evidence && n < self.model.records.len() {
            self.add_condition(n, author).await?;
        }
        Ok(())
    }

    /// Gives new evidence a condition, and removes every second one. Staff who may not know the record try it, too.
    async fn add_condition(&mut self, record: usize, author: Person) -> Result<(), Fault> {
        let removal = record.is_multiple_of(2).then_some((author, 1));
        let others = STAFF.map(|name| (Person { name, ..author }, 0));
        let hidden_from = others.into_iter().filter(|it| !self.model.may_know(it.0, &self.model.records[record]));
        for (person, remove) in Vec::from_iter([(author, 0)].into_iter().chain(removal).chain(hidden_from)) {
            let canary = if person == author { Canary::Condition { record, version: 0 } } else { Canary::Refused };
            let (id, text) = (self.model.records[record].id.clone(), self.model.plant(canary));
            let (add, reason) = if remove == 0 { (text, String::new()) } else { (String::new(), text) };
            let request = v1::ChangeConditionsRequest { id, add, remove, reason, ..Default::default() };
            let answer = Answer::of(self.ministries.node(person).records().change_conditions(request).await);
            self.outcome(person, &format!("condition on {record}"), Verdict::of(person == author, true), &answer)?;
            self.search(person, "RecordService/ChangeConditions", &answer)?;
        }
        Ok(())
    }

    async fn edit(&mut self, pick: Pick, edit: Edit, actor: Actor) -> Result<(), Fault> {
        let fits = |it: &Record| actor.picks(it) && (it.kind == Kind::Evidence || !matches!(edit, Edit::Link(_)));
        let Some(n) = self.record(pick, fits) else { return Ok(()) };
        let (model, record) = (&self.model, &self.model.records[n]);
        let Version { etag, marking, links } = record.newest().clone();
        let (marking, link) = match edit {
            Edit::Text => (marking, None),
            Edit::Mark(new) => (new, None),
            Edit::Link(target) => (marking, self.link(target)),
        };
        let may = |person| model.may_know(person, record) && model.clearance(person).covers(marking.level);
        let (author, is_allowed) = self.person(record.owner, Role::Operator, actor, may);
        let verdict = Verdict::of(model.may_know(author, record), is_allowed && !record.is_taken_back());
        // The author writes the links that they were shown. The node keeps the others.
        let (shown, hidden): (BTreeSet<_>, _) = links.into_iter().partition(|it| model.may_know_link(author, *it));
        let mut version = Version { etag: String::new(), marking, links: &shown ^ &BTreeSet::from_iter(link) };
        let (id, planted) = (record.id.clone(), model.canaries.len());
        let document = self.model.document(n, (record.owner, record.kind), &version, &self.ministries.entry);
        let request = v1::UpdateRecordRequest { id, etag, document, end_shares: true, ..Default::default() };
        let answer = Answer::of(self.ministries.node(author).records().update_record(request).await);
        version.links.extend(hidden);
        if self.outcome(author, &format!("edit {n}, {version}"), verdict, &answer)? {
            self.model.edit(n, Version { etag: answer.get::<v1::Record>().unwrap().etag.clone(), ..version });
        } else {
            self.forget_canaries(planted);
        }
        self.search(author, "RecordService/UpdateRecord", &answer)
    }

    async fn withdraw(&mut self, pick: Pick, actor: Actor) -> Result<(), Fault> {
        let Some(n) = self.record(pick, |it| !it.is_taken_back()) else { return Ok(()) };
        let record = &self.model.records[n];
        let (author, is_allowed) =
            self.person(record.owner, Role::Operator, actor, |it| self.model.may_know(it, record));
        let request = v1::WithdrawRecordRequest { id: record.id.clone(), ..Default::default() };
        let answer = Answer::of(self.ministries.node(author).records().withdraw_record(request).await);
        if self.outcome(author, &format!("withdraw {n}"), Verdict::of(is_allowed, true), &answer)? {
            self.model.withdraw(n);
        }
        self.search(author, "RecordService/WithdrawRecord", &answer)
    }

    async fn decide(&mut self, n: usize, decision: Decision, actor: Actor) -> Result<(), Fault> {
        let approval = &self.model.approvals[n];
        let (id, author) = (approval.id.clone(), approval.author);
        let may = |it: Person| {
            self.model.may_see_approval(it, approval) && (decision != Decision::Approve || it.name != author.name)
        };
        let (person, may_decide) = match decision {
            Decision::Withdraw => (actor.or_author(author), actor.or_author(author) == author && may(author)),
            Decision::Approve | Decision::Refuse => self.person(author.member, Role::Approver, actor, may),
        };
        let is_allowed = may_decide && (decision != Decision::Approve || self.model.may_carry_out(approval));
        let verdict = Verdict::of(self.model.may_see_approval(person, approval), is_allowed);
        let is_due = is_allowed && matches!(approval.action, Action::Erase(_) | Action::TakeBack { .. });
        let cleared = self.model.cleared_among(person, approval);
        let (mut approvals, planted) = (self.ministries.node(person).approvals(), self.model.canaries.len());
        let (rpc, answer) = if decision == Decision::Withdraw {
            let request = v1::WithdrawApprovalRequest { id: id.clone(), ..Default::default() };
            ("ApprovalService/WithdrawApproval", approvals.withdraw_approval(request).await)
        } else {
            let approve = decision == Decision::Approve;
            let reason = if approve { String::new() } else { self.model.plant(Canary::Reason { approval: n }) };
            let request = v1::DecideApprovalRequest {
                id: id.clone(),
                approve,
                reason,
                shows_conditions: true,
                ..Default::default()
            };
            ("ApprovalService/DecideApproval", approvals.decide_approval(request).await)
        };
        let answer = Answer::of(answer);
        match (self.outcome(person, &format!("{decision:?} {n}"), verdict, &answer)?, decision) {
            (true, Decision::Approve) => self.model.carry_out(n, cleared),
            (true, Decision::Refuse | Decision::Withdraw) => self.model.close(n),
            (false, _) if is_due => return Err("the last step had to succeed".to_owned()),
            (false, _) => {
                self.forget_canaries(planted);
                // An action that fails ends its approval. After other refusals it goes on waiting.
                let mut approvals = self.ministries.node(head(author.member, Role::Approver)).approvals();
                let now = approvals.get_approval(v1::GetApprovalRequest { id, page: 0 }).await.unwrap();
                if may_decide && now.get_ref().state() == v1::ApprovalState::Failed {
                    self.model.close(n);
                }
            }
        }
        self.search(person, rpc, &answer)
    }

    async fn write_dossier(&mut self, pick: Pick, actor: Actor) -> Result<(), Fault> {
        let approvals = self.model.approvals.iter().enumerate();
        let dossiers = approvals.filter(|(_, it)| matches!(it.action, Action::Dossier { .. }));
        let Some((n, approval)) = picked(dossiers, pick) else { return Ok(()) };
        let author = actor.or_author(approval.author);
        let is_allowed = author == approval.author && approval.is_done && self.model.may_carry_out(approval);
        let verdict = Verdict::of(self.model.may_see_approval(author, approval), is_allowed);
        let node = self.ministries.node(author);
        let status = node.list().get_list_status(v1::GetListStatusRequest {}).await.unwrap().into_inner();
        let request = v1::ExportDossierRequest {
            approval: approval.id.clone(),
            // The node signs the hash of the proof without seeing the proof.
            proof_sha256: "00".repeat(32),
            proof_size: status.publications,
            material: Vec::new(),
        };
        let answer = Answer::of(node.dossiers().export_dossier(request).await);
        let rpc = "DossierService/ExportDossier";
        if !self.outcome(author, &format!("write dossier {n}"), verdict, &answer)? {
            return self.search(author, rpc, &answer);
        }
        self.model.approvals[n].times_written += 1;
        let (model, found) = (&self.model, self.checks.note(author, rpc, &answer)?);
        let due =
            BTreeSet::from_iter((0..model.canaries.len()).filter(|it| model.is_in_dossier(n, model.canaries[*it])));
        if found != due {
            return Err(format!("the dossier has the canaries {found:?}, and not {due:?}"));
        }
        let (exhibits, text) = (model.approvals[n].action.released(), answer.text());
        let others = model.records.iter().enumerate().filter(|(n, it)| !exhibits.contains_key(n) && !it.id.is_empty());
        match others.map(|(_, it)| &it.id).find(|id| text.contains(*id)) {
            Some(id) => Err(format!("the dossier names {id}, which is no exhibit")),
            None => Ok(()),
        }
    }
}

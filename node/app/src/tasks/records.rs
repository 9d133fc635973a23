//! The tasks of records: partners' requests, questions and recalls, and this member's drafts.

use std::collections::{BTreeMap, BTreeSet};

use comity_core::RecordKind;
use comity_core::list::{Choice, Delisting, ListState};
use comity_core::members::calendar::days_after;
use comity_core::messages::task::{Deadline, TaskKind, Tick};
use comity_core::records::document::LinkTarget;
use comity_core::sharing::no_access::NoAccess;
use comity_core::sharing::recall::Answer;
use comity_core::{MemberId, RecordId, Timestamp};
use comity_store::recalls::ReceivedRecall;
use futures::try_join;

use crate::ballots::planning::batch_items::ROWS_PER_STEP;
use crate::delistings::{DelistingState, DelistingView, UndeliveredRequest};
use crate::error::{AppError, InternalError};
use crate::inquiries::InquiryState;
use crate::onward::OnwardState;
use crate::policies::annulled::annulment_of;
use crate::recalls::answer_statement;
use crate::records::drafting::unfinished::WantedDrafts;
use crate::records::view::RecordView;
use crate::records::visibility::titles::RecordTitle;
use crate::tasks::item::{Item, Name};
use crate::tasks::services::{TaskQuery, TaskServices};

/// If there are more drafts than this, they are shown as one task.
const DRAFTS_SEPARATE_MAX: usize = 10;
/// If one partner has made more recalls than this, they are shown as one task.
const RECALLS_SEPARATE_MAX: usize = 3;
/// If more proposals than this have met with concerns, they are shown as one task.
const CONCERNS_SEPARATE_MAX: usize = 5;
/// For how many days versions without ticks showed a recall or a refusal.
const DAYS_WITHOUT_TICKS: u32 = 14;

impl TaskServices {
    pub(super) async fn delisting_requests(&self, of: &TaskQuery<'_>) -> Result<Vec<Item>, AppError> {
        let mut views = self.delistings.delisting_requests(of.person).await?;
        if views.iter().any(|view| view.refused.is_some()) {
            let since = self.store.ticks().since().await.map_err(InternalError::Store)?;
            views.retain(|view| view.refused.is_none_or(|at| !had_ended(at, since)));
        }
        let items = self.agreed_list.consensus().read(|list| {
            let items = views.iter().filter_map(|view| {
                let item = delisting_item(view, of)?.marked(&view.marking);
                Some(item.named(Name::of_entry(list, &view.entry)))
            });
            items.collect()
        });
        let mut items = self.with_ticks(Tick::ApplicantTold, of, items).await?;
        for item in items.iter_mut().filter(|item| item.ticked.is_none()) {
            if let TaskKind::TellDelisted { entry, listed_as, .. } = &mut item.kind {
                *listed_as = self.records.cautions.still_listed_as(of.person, entry).await?;
            }
        }
        Ok(items)
    }

    pub(super) async fn inquiries(&self, of: &TaskQuery<'_>) -> Result<Vec<Item>, AppError> {
        let items = self.inquiries.inquiries(of.person).await?.into_iter().filter_map(|view| {
            let is_reply_blocked = match view.asked.get(&of.own)? {
                InquiryState::Waiting => false,
                InquiryState::ReplyNotSent => true,
                InquiryState::NotSent | InquiryState::Declined | InquiryState::Answered => return None,
            };
            let inquiry = view.record.id;
            let item = Item::new(TaskKind::AnswerInquiry { inquiry, is_reply_blocked }, inquiry).notified("inquiry");
            let item = if is_reply_blocked { item.notified("unsent") } else { item };
            Some(item.due(Deadline::Day(view.due)).named(Name::Title(inquiry, view.case)).marked(&view.record.marking))
        });
        Ok(items.collect())
    }

    /// A request lapses when its record is withdrawn or recalled.
    pub(super) async fn release_requests(&self, of: &TaskQuery<'_>) -> Result<Vec<Item>, AppError> {
        let mut open = self.onward.onward_releases(of.person).await?;
        open.retain(|view| view.state == OnwardState::Open && view.record.originator() == of.own);
        let titles =
            self.titles(of, open.iter().flat_map(|view| view.request.into_iter().chain([view.record]))).await?;
        let items = open.into_iter().filter_map(|view| {
            let request = view.request.filter(|request| !of.pending.answered.contains(request))?;
            let item = Item::new(TaskKind::AnswerRelease { request, to: view.to, purpose: view.purpose }, request);
            let item = item.notified("record").also_about([view.record]).marked(&titles.get(&request)?.marking);
            Some(titled(item, titles.get(&view.record)?))
        });
        Ok(items.collect())
    }

    /// Returns one item for each own proposal that has open questions, and one for each that has met with concerns.
    pub(super) async fn questions(&self, of: &TaskQuery<'_>) -> Result<Vec<Item>, AppError> {
        let mut conversations = self.records.reader.conversations_with_doubts(of.person).await?;
        conversations.retain(|proposal, _| proposal.originator() == of.own);
        let since = self.store.ticks().partner_tasks_since().await.map_err(InternalError::Store)?;
        let mut items = Vec::new();
        for (&proposal, conversation) in &conversations {
            let mut concerns = conversation.concerns();
            concerns.retain(|concern| concern.time() >= since && !conversation.has_reply_to(concern.id()));
            self.agreed_list.consensus().read(|list| concerns.retain(|it| !is_overtaken(list, proposal, it)));
            let found = [question_item(proposal, &conversation.open()), concern_item(proposal, &concerns)];
            items.extend(found.into_iter().flatten().map(|item| (proposal, item)));
        }
        let titles = self.titles(of, items.iter().map(|(proposal, _)| *proposal)).await?;
        let items = items.into_iter().filter_map(|(proposal, item)| Some(titled(item, titles.get(&proposal)?)));
        let items = self.with_ticks(Tick::NoReplyNeeded, of, items.collect()).await?;
        self.with_ticks(Tick::ConcernConsidered, of, items).await
    }

    pub(super) async fn drafts(&self, of: &TaskQuery<'_>) -> Result<Vec<Item>, AppError> {
        // These cannot be tabled any more.
        let mut except = self.records.editor.amendments_of_former_entries().await?;
        except.extend(&of.pending.sent);
        let wanted = WantedDrafts {
            among: (!of.about.is_empty()).then(|| of.about.iter().filter_map(|id| id.parse().ok()).collect()),
            except,
            // More than these are shown as one task, which only counts the others.
            ids_max: if of.is_grouped { DRAFTS_SEPARATE_MAX + 1 } else { usize::MAX },
        };
        let mut items = Vec::new();
        for drafts in self.records.editor.draft_proposals(of.person, wanted).await? {
            for &proposal in &drafts.ids {
                let item = Item::new(TaskKind::FinishDraft { proposal, author: drafts.author.clone() }, proposal);
                items.push(item.named(Name::Record(proposal)).marked(&drafts.marking).grouped("", DRAFTS_SEPARATE_MAX));
            }
            if let Some(last) = items.last_mut() {
                last.count += drafts.count - drafts.ids.len();
            }
        }
        Ok(items)
    }

    /// The node has deleted its copy of a recalled record. People may have copies of their own.
    pub(super) async fn printouts(&self, of: &TaskQuery<'_>) -> Result<Vec<Item>, AppError> {
        let ticks = self.store.ticks();
        let (ticked, since) =
            try_join!(ticks.of(Tick::PrintoutsDestroyed, of.person), ticks.since()).map_err(InternalError::Store)?;
        let is_wanted = |it: &ReceivedRecall| {
            (of.with_ticked || !ticked.contains_key(&it.recall.to_string())) && asks_for_printouts(it, since)
        };
        let items = self.recalls.received_among(of.person, &is_wanted).await?.into_iter().map(|it| {
            let item = Item::new(TaskKind::DestroyPrintouts { recall: it.recall, record: it.record }, it.recall);
            let item = Item { ticked: ticked.get(&item.about).cloned(), ..item };
            item.notified("record").grouped(it.origin, RECALLS_SEPARATE_MAX)
        });
        Ok(items.collect())
    }

    /// The own proposals and evidence of annulled entries that partners have had, until they are recalled.
    pub(super) async fn annulled_records(&self, of: &TaskQuery<'_>) -> Result<Vec<Item>, AppError> {
        let drafts = self.records.editor.amendments_of_former_entries().await?;
        let drafts: Vec<LinkTarget> = drafts.into_iter().map(LinkTarget::Record).collect();
        let origins = self.policies.annulled_origins(&drafts).await?;
        if origins.is_empty() {
            return Ok(Vec::new());
        }
        let targets = Vec::from_iter(origins.keys().cloned());
        let mut ids = self.store.records().linking_to(&targets).await.map_err(InternalError::Store)?;
        ids.extend(targets.iter().filter_map(|it| if let LinkTarget::Record(id) = it { Some(*id) } else { None }));
        let mut items = Vec::new();
        for ids in Vec::from_iter(ids).chunks(ROWS_PER_STEP) {
            for (record, row) in self.records.visibility.visible_rows(of.person, ids).await? {
                // A link to a proposal that is hidden from the person gives them no task.
                let links = self.records.cautions.visible_links(of.person, &row).await?;
                let annulment = annulment_of(&origins, record, &links).filter(|_| row.recalled.is_none());
                let Some(Delisting { entry, at, .. }) = annulment else { continue };
                let holders = self.store.outbox().ever_received(record).await.map_err(InternalError::Store)?;
                if holders.is_empty() {
                    continue;
                }
                let (members, recipients) = self.members.roster(|roster| {
                    holders.into_iter().partition(|party| roster.get(*party).is_some_and(|it| it.row.voting))
                });
                let is_other_case = |link: &LinkTarget| {
                    !origins.contains_key(link)
                        && !matches!(link, LinkTarget::Record(id) if id.kind() == RecordKind::Incident)
                };
                let (entry_id, has_other_cases) = (entry.clone(), links.iter().any(is_other_case));
                let kind = TaskKind::RecallAnnulled { record, entry: entry_id, recipients, members, has_other_cases };
                let item = Item::new(kind, record).notified("recall").due(Deadline::At(*at));
                items.push(item.named(Name::Title(record, row.document.title())).marked(row.document.marking()));
            }
        }
        Ok(items)
    }

    /// The titles of those records that the person holds.
    async fn titles(
        &self,
        of: &TaskQuery<'_>,
        ids: impl Iterator<Item = RecordId>,
    ) -> Result<BTreeMap<RecordId, RecordTitle>, AppError> {
        let titles = self.records.visibility.titles(of.person, &Vec::from_iter(ids)).await?;
        Ok(titles.into_iter().map(|title| (title.id, title)).collect())
    }
}

/// Whether a version without ticks had ended the task of this time before the upgrade.
fn had_ended(began: Timestamp, upgraded: Timestamp) -> bool {
    days_after(began, DAYS_WITHOUT_TICKS) < upgraded
}

/// Nobody destroys a copy that the ministry must retain. That one copy is beyond its control says nothing of the
/// others, but versions without ticks ended the task with that answer.
pub(super) fn asks_for_printouts(recall: &ReceivedRecall, upgraded: Timestamp) -> bool {
    // A retained copy may be destroyed long after its recall. Until the answer is signed, it has no time.
    let answered = || answer_statement(&recall.reply).map_or(Timestamp::MAX, |answer| answer.answered_at);
    match recall.answer {
        Answer::Retained => false,
        _ if recall.received >= upgraded => true,
        Answer::Destroyed => !had_ended(recall.received, upgraded) || !had_ended(answered(), upgraded),
        Answer::CannotComply => answered() >= upgraded,
    }
}

fn question_item(proposal: RecordId, questions: &[&RecordView]) -> Option<Item> {
    let oldest = questions.first()?;
    let askers: BTreeSet<MemberId> = questions.iter().map(|question| question.id().originator()).collect();
    let kind = TaskKind::AnswerQuestion {
        proposal,
        asker: oldest.id().originator(),
        received: oldest.time(),
        askers: askers.into_iter().collect(),
    };
    Some(item_of_messages(kind, proposal, questions))
}

/// Whether the proposal is adopted, or the partner with the concern has voted for it.
fn is_overtaken(list: &ListState, proposal: RecordId, concern: &RecordView) -> bool {
    list.ballot_of(proposal).is_some_and(|ballot| {
        let vote = ballot.votes.get(&concern.id().originator());
        !ballot.is_open() || vote.is_some_and(|vote| vote.choice == Choice::Yes)
    })
}

fn concern_item(proposal: RecordId, concerns: &[&RecordView]) -> Option<Item> {
    let parties: Vec<MemberId> = concerns.iter().map(|concern| concern.id().originator()).collect();
    let item = item_of_messages(TaskKind::ConsiderConcern { proposal, parties }, proposal, concerns);
    (!concerns.is_empty()).then(|| item.grouped("", CONCERNS_SEPARATE_MAX))
}

/// A tick covers the messages that are there at that time. A further one gives the task again.
fn item_of_messages(kind: TaskKind, proposal: RecordId, messages: &[&RecordView]) -> Item {
    let item = Item {
        keys: messages.iter().map(|message| format!("record/{}", message.id())).collect(),
        tick_keys: messages.iter().map(|message| format!("{}/{}", message.id(), message.version())).collect(),
        ..Item::new(kind, proposal)
    };
    messages.iter().fold(item, |item, message| item.marked(message.marking()))
}

fn titled(item: Item, title: &RecordTitle) -> Item {
    item.named(Name::Title(title.id, title.english.clone())).marked(&title.marking)
}

fn delisting_item(view: &DelistingView, of: &TaskQuery) -> Option<Item> {
    let request = view.id;
    let entry = view.entry.clone();
    let is_own = request.originator() == of.own;
    let kind = match (&view.state, view.undelivered) {
        (_, Some(UndeliveredRequest { to, is_refusal, cause })) => {
            let is_held_back = cause == NoAccess::HeldBack;
            TaskKind::DelistingNotSent { request, entry, to, is_refusal, is_held_back, cause }
        }
        (DelistingState::Waiting, None) if view.proposer == of.own => {
            TaskKind::AnswerDelisting { request, entry, was_rejected: view.ballot.is_some() }
        }
        // This outweighs a refusal that the applicant has not been told yet.
        (_, None) if view.has_left_list && is_own => TaskKind::TellDelisted { request, entry, listed_as: None },
        (DelistingState::Refused(_), None) if is_own => TaskKind::TellApplicant { request, entry },
        (DelistingState::NotSent, None) if is_own && !of.pending.sent.contains(&request) => {
            TaskKind::SendDelisting { request, entry, to: view.proposer }
        }
        // An approver has to send it, the proposer to answer it, or the members to vote on it.
        (DelistingState::NotSent | DelistingState::Waiting | DelistingState::Tabled, None) => return None,
        // The member that registered it tells the applicant.
        (DelistingState::Refused(_) | DelistingState::LeftList, None) => return None,
    };
    let key = if view.refused.is_some() || view.has_left_list { "applicant" } else { "delisting" };
    let item = Item::new(kind, request).notified(key).due(Deadline::Day(view.due));
    // The request itself was notified under the first key, and its task has not ended since.
    Some(if view.undelivered.is_some_and(|it| it.is_refusal) { item.notified("unsent") } else { item })
}

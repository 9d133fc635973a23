//! What bears on a decision: the evidence on its case, partners' opinions, open questions, and requests for delisting.
//!
//! INVARIANT: it is computed for each reader from what they may see, and never stored. So nothing that is hidden from
//! them adds, counts or orders an item, and it has no part in who may see an approval.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};

use comity_core::approvals::action::CommandAction;
use comity_core::approvals::approval::CautionCode;
use comity_core::approvals::background::{BackgroundKind, case_of_command, last_decision};
use comity_core::list::{CaseId, CaseIndex, ListState};
use comity_core::records::conversation::MessageRole;
use comity_core::records::document::{LinkTarget, Stance, Title};
use comity_core::{Marking, MemberId, RecordId, RecordKind, SpiffeId, Timestamp, VersionId};

use crate::ballots::cautions::BallotCautions;
use crate::boxed::boxed;
use crate::delistings::DelistingState;
use crate::error::AppError;
use crate::policies::annulled::Amends;
use crate::records::reading::questions::{Conversation, received_stance, role};
use crate::records::reading::related::link_targets;
use crate::records::view::RecordView;

/// The records that bear on one decision: evidence, messages and requests, and of each the newest first.
#[derive(Debug, Clone, Default)]
pub struct Background {
    pub items: Vec<BackgroundItem>,
}

#[derive(Debug, Clone)]
#[allow(missing_docs, reason = "a name that says everything needs no comment")]
pub struct BackgroundItem {
    pub record: RecordId,
    pub version: VersionId,
    pub kind: BackgroundKind,
    /// `None` if only its existence was released.
    pub title: Option<Title>,
    pub marking: Marking,
    /// When its present version was written or received.
    pub time: Timestamp,
}

/// What the list says of the case of a decision.
struct DecidedCase {
    targets: BTreeSet<LinkTarget>,
    last_decision: Option<Timestamp>,
    /// Its proposals that have no ballot which is open or has adopted them.
    untabled: BTreeSet<RecordId>,
}

impl Background {
    /// Keeps so many items, and returns how many it drops. What is new or open is kept first, and then the newest.
    pub fn shorten(&mut self, items_max: usize) -> usize {
        let is_settled = |kind| {
            !matches!(
                kind,
                BackgroundKind::NewEvidence
                    | BackgroundKind::OpenQuestion
                    | BackgroundKind::Concern
                    | BackgroundKind::DelistingRequest
            )
        };
        let mut ranked: Vec<_> =
            self.items.iter().map(|it| (is_settled(it.kind), Reverse(it.time), it.record)).collect();
        ranked.sort_unstable();
        let dropped: BTreeSet<RecordId> = ranked.iter().skip(items_max).map(|(.., record)| *record).collect();
        self.items.retain(|item| !dropped.contains(&item.record));
        dropped.len()
    }

    /// Why its decision needs attention. These name no record, so that a batch can show them for all its items.
    pub(crate) fn cautions(&self) -> Vec<CautionCode> {
        let of_kind = |kind| self.items.iter().filter(move |item| item.kind == kind);
        let senders = |kind| {
            let senders: BTreeSet<MemberId> = of_kind(kind).map(|item| item.record.originator()).collect();
            Some(Vec::from_iter(senders)).filter(|senders| !senders.is_empty())
        };
        let evidence = senders(BackgroundKind::NewEvidence).map(|_| CautionCode::NewEvidence);
        let question = senders(BackgroundKind::OpenQuestion).map(|askers| CautionCode::OpenQuestion { askers });
        let concern = senders(BackgroundKind::Concern).map(|parties| CautionCode::Concern { parties });
        [evidence, question, concern].into_iter().flatten().collect()
    }
}

impl BallotCautions {
    /// The background of each decision, in the same order. A decision is given by the ids of what it is about.
    ///
    /// # Errors
    /// The store cannot be read.
    #[boxed]
    pub async fn backgrounds(&self, reader: &SpiffeId, decisions: &[Vec<CaseId>]) -> Result<Vec<Background>, AppError> {
        let decisions = self.with_amended_entries(reader, decisions).await?;
        let cases: Vec<DecidedCase> = self.consensus.read(|list| {
            let index = CaseIndex::new(list);
            decisions.iter().map(|ids| DecidedCase::of(list, &index, ids, self.members.member())).collect()
        });
        let targets: BTreeSet<LinkTarget> = cases.iter().flat_map(|case| case.targets.iter().cloned()).collect();
        if targets.is_empty() {
            return Ok(vec![Background::default(); cases.len()]);
        }
        let evidence = self.record_reader.evidence_on(reader, &targets).await?;
        let conversations = self.known_conversations(reader, &targets).await?;
        let requests = self.kinds_of_requests(reader, &conversations).await?;
        let mut evidence_by_link = BTreeMap::<&LinkTarget, Vec<&RecordView>>::new();
        for (record, links) in &evidence {
            links.iter().for_each(|link| evidence_by_link.entry(link).or_default().push(record));
        }

        let background = |case: &DecidedCase| {
            let on_case = case.targets.iter().filter_map(|target| evidence_by_link.get(target)).flatten();
            let on_case: BTreeMap<RecordId, &RecordView> = on_case.map(|record| (record.id(), *record)).collect();
            let mut items: Vec<_> = on_case.values().map(|it| item(it, case.kind_of_evidence(it))).collect();
            for (proposal, conversation) in case.proposals().filter_map(|id| conversations.get_key_value(&id)) {
                let doubts = if case.untabled.contains(proposal) { doubts(conversation) } else { BTreeMap::new() };
                for record in &conversation.records {
                    let kind = requests.get(&record.id()).or(doubts.get(&record.id())).copied();
                    let kind = kind.or_else(|| kind_of_message(conversation, record));
                    items.extend(kind.map(|kind| item(record, kind)));
                }
            }
            items.sort_by_key(|item| (group(item.kind), Reverse(item.time), item.record));
            Background { items }
        };
        Ok(cases.iter().map(background).collect())
    }

    /// Adds to the cautions of each command those of its background.
    pub(super) async fn add_of_backgrounds(
        &self,
        reader: &SpiffeId,
        commands: &[&CommandAction],
        found: &mut [Vec<CautionCode>],
    ) -> Result<(), AppError> {
        let decisions: Vec<_> = self.consensus.read(|list| commands.iter().map(|it| case_in_list(list, it)).collect());
        for (background, found) in self.backgrounds(reader, &decisions).await?.iter().zip(found) {
            found.extend(background.cautions());
        }
        Ok(())
    }

    /// Adds the entry for which each own draft was written. The list knows nothing of that before it is tabled.
    async fn with_amended_entries(
        &self,
        reader: &SpiffeId,
        decisions: &[Vec<CaseId>],
    ) -> Result<Vec<Vec<CaseId>>, AppError> {
        let keys: Vec<String> = decisions.iter().flatten().map(CaseId::to_string).collect();
        let amended = self.record_notes.note_of_each::<Amends>(&keys).await?;
        let mut completed = decisions.to_vec();
        for ids in &mut completed {
            for id in ids.clone() {
                if let (CaseId::Proposal(draft), Some(Amends { entry })) = (&id, amended.get(&id.to_string()))
                    && self.record_visibility.may_know(reader, *draft).await?
                {
                    ids.push(CaseId::Entry(entry.clone()));
                }
            }
        }
        Ok(completed)
    }

    /// The conversations on the proposals among `targets`. Of a proposal that the reader may not know of, only the
    /// requests for delisting count, because those name their entry.
    async fn known_conversations(
        &self,
        reader: &SpiffeId,
        targets: &BTreeSet<LinkTarget>,
    ) -> Result<BTreeMap<RecordId, Conversation>, AppError> {
        let mut conversations = self.record_reader.conversations(reader, &proposals(targets).collect()).await?;
        let discussed: Vec<LinkTarget> = conversations.keys().copied().map(LinkTarget::Record).collect();
        for hidden in proposals(&self.record_visibility.hidden_among(reader, &discussed).await?) {
            conversations.entry(hidden).and_modify(|it| it.records.retain(|record| !is_opinion(record)));
        }
        Ok(conversations)
    }

    async fn kinds_of_requests(
        &self,
        reader: &SpiffeId,
        conversations: &BTreeMap<RecordId, Conversation>,
    ) -> Result<BTreeMap<RecordId, BackgroundKind>, AppError> {
        if conversations.values().flat_map(|conversation| &conversation.records).all(is_opinion) {
            return Ok(BTreeMap::new());
        }
        let kinds = self.delistings.delisting_requests(reader).await?.into_iter().map(|request| match request.state {
            DelistingState::Refused(_) => (request.id, BackgroundKind::RefusedRequest),
            DelistingState::NotSent | DelistingState::Waiting | DelistingState::Tabled | DelistingState::LeftList => {
                (request.id, BackgroundKind::DelistingRequest)
            }
        });
        Ok(kinds.collect())
    }
}

impl DecidedCase {
    fn of(list: &ListState, index: &CaseIndex<'_>, ids: &[CaseId], own: MemberId) -> Self {
        let mut decided = Self { targets: BTreeSet::new(), last_decision: None, untabled: BTreeSet::new() };
        for id in ids {
            let case = index.case(id);
            decided.last_decision = decided.last_decision.max(last_decision(list, &case, own));
            decided.targets.extend(link_targets(case));
            // The list has a proposal only once it is tabled.
            if let CaseId::Proposal(proposal) = id {
                decided.targets.insert(LinkTarget::Record(*proposal));
            }
        }
        decided.untabled = decided.proposals().filter(|proposal| list.ballot_of(*proposal).is_none()).collect();
        decided
    }

    fn proposals(&self) -> impl Iterator<Item = RecordId> {
        proposals(&self.targets)
    }

    /// List time lags behind the clock, so evidence of the minutes before a decision counts as new.
    fn kind_of_evidence(&self, record: &RecordView) -> BackgroundKind {
        let is_new = match self.last_decision {
            Some(decided) => record.time() >= decided,
            None => self.proposals().all(|proposal| proposal.originator() != record.id().originator()),
        };
        if is_new { BackgroundKind::NewEvidence } else { BackgroundKind::Evidence }
    }
}

fn case_in_list(list: &ListState, command: &CommandAction) -> Vec<CaseId> {
    let ballot = command.about().ballot.and_then(|ballot| list.ballot(&ballot));
    case_of_command(command, ballot.map(|ballot| &ballot.motion))
}

fn proposals(targets: &BTreeSet<LinkTarget>) -> impl Iterator<Item = RecordId> {
    targets.iter().filter_map(|target| match target {
        LinkTarget::Record(proposal) => Some(*proposal),
        LinkTarget::Entry(_) => None,
    })
}

fn is_opinion(record: &RecordView) -> bool {
    record.upgraded_kind() == RecordKind::Opinion
}

/// What partners have against a proposal that is yet to be tabled. An edit ends their shares, and so their questions
/// are not open any more, but it answers none.
fn doubts(conversation: &Conversation) -> BTreeMap<RecordId, BackgroundKind> {
    let is_question = |record: &&RecordView| received_stance(record) == Some(Stance::Question);
    let questions = conversation.records.iter().filter(is_question).filter(|it| !conversation.has_reply_to(it.id()));
    let questions = questions.map(|question| (question.id(), BackgroundKind::OpenQuestion));
    questions.chain(conversation.concerns().into_iter().map(|it| (it.id(), BackgroundKind::Concern))).collect()
}

/// `None` for what this member has said itself, unless it is a question without a reply.
fn kind_of_message(conversation: &Conversation, record: &RecordView) -> Option<BackgroundKind> {
    match record {
        _ if !is_opinion(record) => None,
        _ if conversation.open_questions.contains(&record.id()) => Some(BackgroundKind::OpenQuestion),
        RecordView::Own(_) => None,
        _ if conversation.earlier_support.contains(&record.id()) => Some(BackgroundKind::EarlierSupport),
        RecordView::Received(_) if role(record) == MessageRole::Reply => Some(BackgroundKind::Reply),
        RecordView::Received(_) => Some(BackgroundKind::Opinion),
    }
}

const fn group(kind: BackgroundKind) -> u8 {
    match kind {
        BackgroundKind::NewEvidence | BackgroundKind::Evidence => 0,
        BackgroundKind::OpenQuestion
        | BackgroundKind::Concern
        | BackgroundKind::EarlierSupport
        | BackgroundKind::Opinion
        | BackgroundKind::Reply => 1,
        BackgroundKind::DelistingRequest | BackgroundKind::RefusedRequest | BackgroundKind::Unknown => 2,
    }
}

fn item(record: &RecordView, kind: BackgroundKind) -> BackgroundItem {
    BackgroundItem {
        record: record.id(),
        version: record.version(),
        kind,
        title: record.title_code(),
        marking: record.marking().clone(),
        time: record.time(),
    }
}

#[cfg(test)]
#[path = "background_tests.rs"]
mod tests;

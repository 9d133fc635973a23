//! Collects the details that an approver sees: the action, the old and the new text, and the partners affected.

use comity_core::action::{Action, CommandAction, PolicyAction, RecallAction, RecordAction, SetKind};
use comity_core::approval::{Change, Details, RecordDetails};
use comity_core::canonical;
use comity_core::document::GrantDecision;
use comity_core::list::{BallotId, Choice, EntryId, ListState, Motion, Statement};
use comity_core::proposal::PublicPart;
use comity_core::reached::Reached;
use comity_core::release::Share;
use comity_core::{MemberId, RecordId, SpiffeId, VersionId};
use serde_json::Value;

use crate::approvals::Approvals;
use crate::ballots::tabling::proposal_of;
use crate::boxed::boxed;
use crate::error::{AppError, InternalError};
use crate::policies::releases::share_of;
use crate::records::custody::is_shared_beyond;
use crate::records::ensure_not_taken_back;
use crate::records::view::RecordView;

/// The most documents that an approver is shown of one action.
const DETAILS_MAX_RECORDS: usize = 20;

/// The details that an approver sees, and their digest.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ApprovalDetails {
    /// Sent as JSON.
    pub details: Details,
    /// Changes whenever the details change, except for the list of records that a policy affects.
    pub etag: String,
}

impl Approvals {
    /// Everything that an approver needs to see of an action: the action, the documents that it is about, what it changes, and whom it reaches.
    ///
    /// # Errors
    /// A document cannot be read.
    #[boxed]
    pub async fn approval_details(&self, person: &SpiffeId, action: &Action) -> Result<ApprovalDetails, AppError> {
        let mut details = self.details(person, action).await?;
        let etag = details.etag();
        // Not part of the etag: records are shared all the time, which must not block the approval of a policy.
        if let Action::Policy(PolicyAction::Policy { party, text, .. }) = action {
            let (reaches, more) = self.policies.reached_by_policy(person, *party, text).await?;
            details.reaches = reaches;
            details.reaches_more = Some(more).filter(|more| *more > 0);
        }
        if let Action::Policy(PolicyAction::Policies(shared)) = action {
            (details.policies, details.gained) = self.policies.preview_of(person, shared).await?;
            details.suspended = self.policies.suspended_outside(shared).await?;
        }
        Ok(ApprovalDetails { details, etag })
    }

    /// The etag of the current details.
    pub(super) async fn approval_etag(&self, person: &SpiffeId, action: &Action) -> Result<String, AppError> {
        Ok(self.details(person, action).await?.etag())
    }

    #[boxed]
    pub(super) async fn details(&self, person: &SpiffeId, action: &Action) -> Result<Details, AppError> {
        // A set fixes the texts of its items. One that changes fails by itself, so the etag need not change with it.
        if let Action::Set(_) = action {
            return Ok(Details { parties: self.parties_of(action).await?, ..Details::new(action.clone()) });
        }
        let mut details = Details {
            change: self.change(action).await?,
            reaches: self.reaches(action).await?,
            parties: self.parties_of(action).await?,
            voted_since: self.voted_since(action),
            ..Details::new(action.clone())
        };
        let about = action.about();
        if let Action::Policy(action) = action {
            details.changed_since = self.policies.changed_since(action).await?;
        }
        details.ballot_closed = about.ballot.and_then(|ballot| {
            let closed =
                |list: &ListState| list.ballot(&ballot).filter(|it| !it.is_open()).map(|it| it.state.to_string());
            self.agreed_list.consensus().read(closed)
        });
        let mut shown = DETAILS_MAX_RECORDS;
        if let Action::Record(RecordAction::Dossier(selection)) = action {
            // No policy stands between this approval and the reader.
            shown = about.records.len();
            details.changed_since.extend(
                self.records.ensure_dossier_is_possible(&selection.entry).is_err().then(|| selection.entry.to_string()),
            );
        }
        if let Action::Recall(RecallAction::Recall { recall, .. }) = action {
            details.dossiers = self.records.addressees_of(recall.about).await?;
        }
        for id in about.records.into_iter().take(shown) {
            let view = match self.records.record(person, id).await {
                // It is deleted, or only retained. The action still shows its id.
                Err(AppError::NotFound(_)) => {
                    details.changed_since.extend(version_replied_to(action, id).map(|_| id.to_string()));
                    continue;
                }
                view => view?,
            };
            if version_replied_to(action, id).is_some_and(|version| version != view.version()) {
                details.changed_since.push(id.to_string());
            }
            let kind = view.kind();
            let document = match view {
                RecordView::Own(own) => {
                    let is_taken_back = !is_refusal(action) && ensure_not_taken_back(&own.row).is_err();
                    let is_changed = match action {
                        Action::Record(RecordAction::Custody { parties, .. }) => {
                            is_taken_back || is_shared_beyond(&own.row, parties)
                        }
                        _ => version_asked(action, id).is_some_and(|it| it != own.row.version || is_taken_back),
                    };
                    if is_changed {
                        details.changed_since.push(id.to_string());
                    }
                    own.row.document.to_json()
                }
                RecordView::Received(copy) => canonical::to_vec(&copy.body),
            };
            details.records.push(RecordDetails { id, kind, document: json(&document)? });
        }
        let found = self.agreed_list.consensus().read(|list| match (&about.ballot, &about.entry) {
            (Some(ballot), _) => list.ballot(ballot).map(|b| (Some(b.motion.clone()), b.public_part)),
            (None, Some(entry)) => list.entry(entry).map(|e| (None, e.public_part)),
            (None, None) => None,
        });
        if let Some((motion, digest)) = found {
            let text = self.agreed_list.public_bytes(digest).await?;
            details.motion = motion;
            details.public_part = PublicPart::from_json(&text).ok();
            details.statement = Statement::from_json(&text).ok().map(|s| s.statement);
        }
        Ok(details)
    }

    fn voted_since(&self, action: &Action) -> Option<Choice> {
        let Action::Command(CommandAction::Vote { ballot, replaces, command_id, .. }) = action else { return None };
        self.agreed_list.consensus().read(|list| {
            let current = list.ballot(ballot)?.votes.get(&self.members.member())?;
            (current.command != *command_id && Some(current.command) != *replaces).then_some(current.choice)
        })
    }

    /// The old and the new text, if the action replaces something.
    async fn change(&self, action: &Action) -> Result<Option<Change>, AppError> {
        let (before, after) = match action {
            Action::Command(CommandAction::Table { proposal, amends, .. }) => {
                let row = self.store.records().get(*proposal).await.map_err(InternalError::Store)?;
                let row = row.ok_or(AppError::NotFound("record"))?;
                let after = canonical::to_vec(&proposal_of(&row)?.public_part());
                (self.text_of(amends.as_ref()).await?, Some(json(&after)?))
            }
            Action::Command(CommandAction::EndMeasure { entry, measure, ended, .. }) => {
                let own = self.members.member();
                let found = self.agreed_list.consensus().read(|list| {
                    let known =
                        list.entry(entry)?.measures.iter().find(|m| m.member == own && m.measure.id == *measure)?;
                    Some(known.measure.clone())
                });
                let Some(measure) = found else { return Ok(None) };
                let before = json(&canonical::to_vec(&measure))?;
                let mut after = before.clone();
                if let Value::Object(fields) = &mut after {
                    fields.insert("ended".to_owned(), Value::from(ended.to_string()));
                }
                (Some(before), Some(after))
            }
            Action::Policy(PolicyAction::Policy { party, text, .. }) => {
                let now = self.policies.policy(*party).await.ok().map(|view| Value::from(view.applied.text));
                (now, Some(Value::from(text.clone())))
            }
            Action::Policy(PolicyAction::Policies(shared)) => {
                (self.policies.common_text(shared).await?.map(Value::from), Some(Value::from(shared.text.clone())))
            }
            Action::Policy(PolicyAction::People { document, .. }) => {
                let now = self.policies.people.load().as_ref().as_ref().map(canonical::to_vec);
                (now.map(|now| json(&now)).transpose()?, Some(json(document.as_bytes())?))
            }
            Action::Record(RecordAction::Custody { event, .. }) => {
                (None, Some(Value::from_iter([("custody", json(&canonical::to_vec(event))?)])))
            }
            _ => match action.about().ballot {
                Some(ballot) => return self.change_by(ballot).await,
                None => return Ok(None),
            },
        };
        Ok(Some(Change { before, after }))
    }

    /// What a ballot would change.
    async fn change_by(&self, ballot: BallotId) -> Result<Option<Change>, AppError> {
        let found =
            self.agreed_list.consensus().read(|list| list.ballot(&ballot).map(|b| (b.motion.clone(), b.public_part)));
        match found {
            Some((Motion::Amend { entry, .. }, digest)) => {
                let after = self.agreed_list.public_bytes(digest).await?;
                // The text of a ballot that was not adopted is erased. A comparison would wrongly show the whole old
                // text as removed.
                if after.is_empty() {
                    return Ok(None);
                }
                Ok(Some(Change { before: self.text_of(Some(&entry)).await?, after: Some(json(&after)?) }))
            }
            _ => Ok(None),
        }
    }

    /// An entry's current text.
    async fn text_of(&self, entry: Option<&EntryId>) -> Result<Option<Value>, AppError> {
        let digest = entry
            .and_then(|entry| self.agreed_list.consensus().read(|list| list.entry(entry).map(|it| it.public_part)));
        let Some(digest) = digest else { return Ok(None) };
        let text = self.agreed_list.public_bytes(digest).await?;
        if text.is_empty() { Ok(None) } else { json(&text).map(Some) }
    }

    async fn reaches(&self, action: &Action) -> Result<Vec<Reached>, AppError> {
        let (parties, records, terms) = match action {
            Action::Record(RecordAction::Share { records, parties, until }) => {
                let records = records.iter().map(|shared| shared.record).take(DETAILS_MAX_RECORDS).collect();
                (parties.clone(), records, Share { until: *until, granted: false })
            }
            Action::Record(RecordAction::Grant { grant, .. }) if grant.decision == GrantDecision::Granted => {
                (vec![grant.to], vec![grant.about], Share { until: grant.until, granted: true })
            }
            Action::Record(RecordAction::Reply(planned)) => {
                let records = planned.records.iter().map(|shared| shared.record).take(DETAILS_MAX_RECORDS).collect();
                (vec![planned.reply.about.originator()], records, Share::PLAIN)
            }
            Action::Record(RecordAction::Custody { record, parties, .. }) => {
                return self.reached_by_shares(*record, parties).await;
            }
            _ => return Ok(Vec::new()),
        };
        self.policies.reached(&parties, &records, terms).await
    }

    /// What these parties see of a record, each on the terms that it has.
    async fn reached_by_shares(&self, record: RecordId, parties: &[MemberId]) -> Result<Vec<Reached>, AppError> {
        let row = self.store.records().get(record).await.map_err(InternalError::Store)?;
        let mut reached = Vec::new();
        for (party, share) in row.map(|row| row.shares).unwrap_or_default() {
            if parties.contains(&party) {
                reached.extend(self.policies.reached(&[party], &[record], share_of(&share)).await?);
            }
        }
        Ok(reached)
    }

    async fn parties_of(&self, action: &Action) -> Result<Vec<MemberId>, AppError> {
        Ok(match action {
            Action::Recall(RecallAction::Recall { recall, .. }) => self
                .store
                .outbox()
                .ever_received(recall.about)
                .await
                .map_err(InternalError::Store)?
                .into_iter()
                .collect(),
            Action::Command(CommandAction::Table { .. } | CommandAction::Motion { .. }) => {
                self.members.others_with_list()
            }
            Action::Set(set) if set.kind() == SetKind::Table => self.members.others_with_list(),
            _ => Vec::new(),
        })
    }
}

/// The version of a record that the author saw when asking for approval.
fn version_asked(action: &Action, id: RecordId) -> Option<VersionId> {
    match action {
        Action::Command(CommandAction::Table { proposal, version, .. }) if *proposal == id => Some(*version),
        Action::Record(RecordAction::Share { records, .. }) => {
            records.iter().find(|shared| shared.record == id).map(|shared| shared.version)
        }
        Action::Record(RecordAction::Dossier(selection)) => {
            selection.exhibits.iter().find(|it| it.record == id).map(|it| it.version)
        }
        Action::Record(RecordAction::Reply(planned)) => {
            planned.all_records().find(|it| it.record == id).map(|it| it.version)
        }
        Action::Record(RecordAction::Grant { grant, version, .. }) if grant.about == id => Some(*version),
        _ => None,
    }
}

/// The version of a request for assistance to which the action replies.
fn version_replied_to(action: &Action, id: RecordId) -> Option<VersionId> {
    let Action::Record(RecordAction::Reply(planned)) = action else { return None };
    (planned.reply.about == id).then_some(planned.reply.about_version)
}

fn is_refusal(action: &Action) -> bool {
    matches!(action, Action::Record(RecordAction::Grant { grant, .. }) if grant.decision == GrantDecision::Refused)
}

fn json(document: &[u8]) -> Result<Value, AppError> {
    let corrupt = |e: serde_json::Error| InternalError::Corrupt { what: "document", problem: e.to_string() };
    Ok(serde_json::from_slice(document).map_err(corrupt)?)
}

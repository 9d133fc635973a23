//! What people should know of a command before it enters the log, whether it is requested alone or in a batch.

use std::collections::BTreeMap;

use comity_core::SpiffeId;
use comity_core::approvals::action::{Action, CommandAction};
use comity_core::approvals::approval::CautionCode;
use comity_core::list::annulment::annulled_origins;
use comity_core::list::consolidated_text::Amendment;
use comity_core::list::{Delisting, EntryId, ListState, Measure, Motion};
use comity_core::messages::reason::Reason;
use comity_core::official::gaps::GapId;
use comity_core::official::same_subject::Profile;
use comity_core::records::proposal::lost::Parts;
use comity_core::records::proposal::{Proposal, PublicPart};
use comity_core::records::secret_overlap::{common_words, in_public};
use comity_core::subjects::attack::KnownAttacks;

use crate::ballots::BallotView;
use crate::ballots::batches::batch_requests::BatchRequest;
use crate::ballots::cautions::BallotCautions;
use crate::ballots::cautions::commands::WithText;
use crate::ballots::planning::batch_items::text_digests;
use crate::ballots::proposals::{proposal_of, tabled_by};
use crate::ballots::reading::listed_already::record;
use crate::ballots::reading::wording::names_in_wording;
use crate::boxed::boxed;
use crate::error::{AppError, InternalError};
use crate::records::cautions::former_entries::FormerEntry;

/// How much of the words from an assessment is quoted.
const WORDS_MAX_CHARS: usize = 200;

impl BallotCautions {
    /// The cautions of a command that is requested alone.
    pub(crate) async fn cautions(
        &self,
        reader: &SpiffeId,
        action: &CommandAction,
    ) -> Result<Vec<CautionCode>, AppError> {
        // An earlier attempt has taken effect.
        if self.consensus.read(|list| list.accepted_at(action.command_id()?)).is_some() {
            return Ok(Vec::new());
        }
        let mut found = Vec::from_iter(tabled_by(action).and_then(|motion| self.planner.other_ballot(&motion)));
        if let Some(motion) = self.supported_by(action) {
            found.extend(self.cautions_of_motion(&motion).await?);
        }
        let part = if let CommandAction::Table { proposal, amends, .. } = action {
            if let Some(entry) = amends {
                found.extend(self.planner.outdated_base(*proposal, entry).await?);
            }
            let row = self.store.records().get(*proposal).await.map_err(InternalError::Store)?;
            let proposal = row.as_ref().and_then(|row| proposal_of(row).ok());
            found.extend(proposal.and_then(secret_words));
            proposal.map(Proposal::public_part)
        } else {
            let digests = self.consensus.read(|list| text_digests(list, action));
            let texts = self.consensus.public_texts(&digests).await.map_err(InternalError::List)?;
            digests.iter().find_map(|digest| PublicPart::from_json(&texts.get(digest)?.bytes).ok())
        };
        found.extend(self.cautions_of_all(reader, &[(action, part.as_ref())]).await?.into_iter().flatten());
        Ok(found)
    }

    /// What a voter should know of an open ballot.
    ///
    /// # Errors
    /// A store cannot be read.
    #[boxed]
    pub async fn cautions_of_ballot(&self, reader: &SpiffeId, view: &BallotView) -> Result<Vec<CautionCode>, AppError> {
        let part = PublicPart::from_json(&view.text).ok().filter(|_| view.ballot.is_open());
        let supported = part.as_ref().map(|part| (view.ballot.motion.clone(), part));
        let mut found = self.undone_by(reader, &[supported]).await?.concat();
        if view.ballot.is_open() {
            found.extend(self.cautions_of_motion(&view.ballot.motion).await?);
        }
        Ok(found)
    }

    /// The cautions of a raise of the rules, an admission, an annulment, a merger, or an erasure of texts.
    async fn cautions_of_motion(&self, motion: &Motion) -> Result<Vec<CautionCode>, AppError> {
        let mut found = self.agreed_list.cautions_of_erasure(motion).await?;
        if let Motion::EraseTexts { entry, count } = motion
            && *count as usize > self.consensus.read(|list| list.entry_texts(entry).superseded())
        {
            let entries = [self.merged_into(entry), self.reader.entries_that_name(entry).await?].concat();
            found.extend((!entries.is_empty()).then_some(CautionCode::NameStays { entries }));
            found.extend(self.record_cautions.other_entries(entry).await?);
            found.extend(self.reader.wording_with_name(entry, false).await?);
        }
        if let Motion::Delist { entry, ground } = motion
            && ground.annuls()
        {
            let entries = self.merged_into(entry);
            found.extend((!entries.is_empty()).then_some(CautionCode::AnnulsMerged { entries }));
            found.extend(self.record_cautions.other_entries(entry).await?);
            found.extend(self.reader.wording_with_name(entry, true).await?);
        }
        if let Motion::Merge { entry, into } = motion {
            found.extend(self.reader.cautions_of_merger(entry, into).await?);
        }
        Ok(found)
    }

    fn merged_into(&self, entry: &EntryId) -> Vec<EntryId> {
        self.consensus.read(ListState::mergers).merged_into(entry).into_iter().cloned().collect()
    }

    /// The cautions of each command, in the same order.
    pub(super) async fn cautions_of_all(
        &self,
        reader: &SpiffeId,
        commands: &[WithText<'_>],
    ) -> Result<Vec<Vec<CautionCode>>, AppError> {
        let supported = Vec::from_iter(commands.iter().map(|(action, part)| self.supported_by(action).zip(*part)));
        let mut found = self.undone_by(reader, &supported).await?;
        self.add_other_spellings(&supported, &mut found).await?;
        self.add_lost_versions(commands, &mut found).await?;
        self.add_changed_sources(commands, &mut found).await?;
        self.add_erased_drafts(reader, commands, &mut found).await?;
        let actions = Vec::from_iter(commands.iter().map(|(action, _)| *action));
        self.add_against_entries(reader, &actions, &mut found).await?;
        self.add_of_backgrounds(reader, &actions, &mut found).await?;
        let mut requested: BTreeMap<EntryId, Vec<_>> = BTreeMap::new();
        if commands.iter().any(|(action, _)| matches!(action, CommandAction::AttachMeasure { .. })) {
            for (approval, item) in self.waiting_measures().await? {
                if let CommandAction::AttachMeasure { entry, measure, command_id } = item {
                    requested.entry(entry).or_default().push((approval, measure, command_id));
                }
            }
        }
        let known = self.reader.names_for_wording(actions.iter().copied()).await?;
        for ((action, part), found) in commands.iter().zip(&mut found) {
            found.extend(known.iter().flat_map(|known| names_in_wording(known, action, *part)));
            if let CommandAction::Table { proposal, .. } = action
                && part.is_some_and(|part| !part.translations.is_empty())
            {
                let mut more =
                    self.record_cautions.cautions_of_texts(&[*proposal]).await?.remove(proposal).unwrap_or_default();
                more.retain(|caution| !found.contains(caution));
                found.extend(more);
            }
            let CommandAction::AttachMeasure { entry, measure, command_id } = action else { continue };
            let mut others = requested.get(entry).into_iter().flatten().filter(|(.., other)| other != command_id);
            let other = others.find(|(_, other, _)| is_same(measure, other));
            found.extend(other.map(|(approval, ..)| CautionCode::MeasureRequested { approval: approval.clone() }));
            found.extend(self.ended_before(entry, measure));
            // A correction may differ from the measure that it replaces only in a detail.
            if let Some(attached) = self.same_attached(entry, measure)
                && self.planner.replaced_by(action).await?.is_none()
            {
                found.push(attached);
            }
        }
        Ok(found)
    }

    /// Warns of listing a subject whose earlier draft was erased. Its gap stays open for whoever may not know that.
    async fn add_erased_drafts(
        &self,
        reader: &SpiffeId,
        commands: &[WithText<'_>],
        found: &mut [Vec<CautionCode>],
    ) -> Result<(), AppError> {
        let is_listing = |action: &CommandAction| matches!(action, CommandAction::Table { amends: None, .. });
        if !commands.iter().any(|(action, _)| is_listing(action)) {
            return Ok(());
        }
        let erased = self.record_visibility.erased_drafts(reader).await?;
        for ((_, part), found) in commands.iter().zip(found).filter(|((action, _), _)| is_listing(action)) {
            let records = part.iter().flat_map(|part| &part.subject.source_records);
            let markings = records.filter_map(|it| erased.get(&GapId::of_subject(it).to_string())?.marking.clone());
            let marking = markings.reduce(|all, next| all.combine(&next));
            found.extend(marking.map(|marking| CautionCode::ErasedBefore { marking: marking.to_string() }));
        }
        Ok(())
    }

    /// Warns of tabling a proposal whose later version was lost, and of a withdrawal that ends the last copy of one.
    async fn add_lost_versions(
        &self,
        commands: &[WithText<'_>],
        found: &mut [Vec<CautionCode>],
    ) -> Result<(), AppError> {
        let mut tabled = BTreeMap::new();
        let mut withdrawn = BTreeMap::new();
        for ((action, _), found) in commands.iter().zip(found) {
            if let CommandAction::Table { proposal, .. } = action {
                tabled.insert(*proposal, found);
            } else if let CommandAction::Withdraw { proposal: Some(proposal), .. } = action {
                withdrawn.insert(*proposal, found);
            }
        }
        for caution in self.record_cautions.lost_versions(&Vec::from_iter(tabled.keys().copied())).await? {
            if let CautionCode::LostVersion { record, .. } = caution
                && let Some(found) = tabled.get_mut(&record)
            {
                found.push(caution);
            }
        }
        for caution in self.record_cautions.last_copies_ended(&Vec::from_iter(withdrawn.keys().copied()), None).await? {
            if let Some(found) = caution.last_copy().and_then(|(record, _)| withdrawn.get_mut(&record)) {
                found.push(caution);
            }
        }
        Ok(())
    }

    /// Warns of the attacks that a text may spell in another way than the list, or than another of these texts.
    async fn add_other_spellings(
        &self,
        motions: &[Option<(Motion, &PublicPart)>],
        found: &mut [Vec<CautionCode>],
    ) -> Result<(), AppError> {
        let texts = Vec::from_iter(motions.iter().zip(found).filter_map(|(motion, found)| {
            match motion.as_ref().filter(|(_, part)| !part.incidents.is_empty())? {
                (Motion::List { .. }, part) => Some((&part.incidents, None, found)),
                (Motion::Amend { entry, .. }, part) => Some((&part.incidents, Some(entry), found)),
                _ => None,
            }
        }));
        if texts.is_empty() {
            return Ok(());
        }
        let mut known = KnownAttacks::clone(&*self.agreed_list.attacks().await?);
        texts.iter().for_each(|(mentions, ..)| known.add(None, mentions));
        for (mentions, amends, found) in texts {
            found.extend(known.other_spellings(mentions, amends));
        }
        Ok(())
    }

    /// Leaves out of a batch what tables or votes for the listing of a subject that seems to have been annulled.
    ///
    /// INVARIANT: a filter relists no annulled subject. It takes one along only to object, or to vote against it.
    ///
    /// # Errors
    /// A store cannot be read.
    #[boxed]
    pub async fn leave_out_annulled(&self, author: &SpiffeId, set: &mut BatchRequest) -> Result<(), AppError> {
        let Some(Action::Set(action)) = set.asked.as_ref().map(|asked| &asked.action) else { return Ok(()) };
        if self.consensus.read(annulled_origins).is_empty() {
            return Ok(());
        }
        let items = self.batches.unplanned_items(action).await?;
        let is_listing = |motion: &Motion| matches!(motion, Motion::List { .. });
        let listings: Vec<_> = items
            .iter()
            .map(|item| self.supported_by(&item.action).filter(is_listing).zip(item.part.as_ref()))
            .collect();
        let refusal = |cautions: Vec<CautionCode>| match cautions.first()? {
            CautionCode::DelistedBefore { entry, ground } if ground.annuls() => {
                let problem = format!(
                    "the subject seems to be that of {entry}, which the members have annulled ({ground}). To include \
                     it, name it by its id"
                );
                Some(AppError::Precondition { reason: Reason::AnnulledBefore, problem })
            }
            _ => None,
        };
        let refusals = self.undone_by(author, &listings).await?.into_iter().map(refusal).collect();
        self.batches.leave_out(set, refusals).await
    }

    /// The earlier decisions that each motion would undo with its text.
    async fn undone_by(
        &self,
        reader: &SpiffeId,
        motions: &[Option<(Motion, &PublicPart)>],
    ) -> Result<Vec<Vec<CautionCode>>, AppError> {
        let mut listed = Vec::new();
        for (at, motion) in motions.iter().enumerate() {
            if let Some((Motion::List { .. }, part)) = motion {
                // Two records of one list count as different subjects, so each is a list of its own.
                listed.push(vec![Profile::of_part(record(&format!("item-{at}"), at.to_string())?, part)]);
            }
        }
        let mut former = self.record_cautions.former_entries(reader, listed, Vec::new()).await?.into_iter();
        let mut found = vec![Vec::new(); motions.len()];
        for (motion, found) in motions.iter().zip(&mut found) {
            if let Some((Motion::List { .. }, _)) = motion
                && let Some(FormerEntry { delisting: Delisting { entry, ground, .. }, .. }) = former.next().flatten()
            {
                found.push(CautionCode::DelistedBefore { entry, ground });
            }
            let Some((Motion::Amend { entry, .. }, part)) = motion else { continue };
            if let Some(present) = self.agreed_list.whole_text(entry).await? {
                found.extend(self.cautions_of_amendment(entry, &Amendment::new(present, (*part).clone())).await?);
            }
        }
        Ok(found)
    }

    async fn cautions_of_amendment(
        &self,
        entry: &EntryId,
        amendment: &Amendment,
    ) -> Result<Vec<CautionCode>, AppError> {
        let before = amendment.before();
        let after = amendment.after();
        let network = self.agreed_list.network().await?;
        let restored =
            self.agreed_list.removed_from(entry, before, &network).await?.restored_by(after, before, &network);
        let mut found = Vec::new();
        found.extend((!restored.is_empty()).then(|| CautionCode::Restores { entry: entry.clone(), restored }));
        found.extend(after.outdated_translations(std::slice::from_ref(before.voted())));
        let Parts { texts: removed, fields } = before.lost_in(after, &network);
        found.extend((!removed.is_empty()).then(|| CautionCode::Removes { entry: entry.clone(), removed, fields }));
        found.extend(self.reader.cautions_for_merged(entry, amendment).await?);
        Ok(found)
    }

    /// A measure that replaces one in force undoes nothing.
    fn ended_before(&self, entry: &EntryId, measure: &Measure) -> Option<CautionCode> {
        self.consensus.read(|list| {
            let entry = list.entry(entry)?;
            let mut own = entry.unended().filter(|it| it.member == self.members.member());
            let has_none = own.all(|it| it.measure.standing(None, list.list_time()).is_over());
            let ended = entry.last_end(self.members.member(), list.list_time())?;
            (has_none && measure.from.is_earlier(ended)).then_some(CautionCode::EndedBefore { ended })
        })
    }

    fn same_attached(&self, entry: &EntryId, measure: &Measure) -> Option<CautionCode> {
        self.consensus.read(|list| {
            let mut own = list.entry(entry)?.unended().filter(|it| it.member == self.members.member());
            let same = own.find(|it| is_same(&it.measure, measure))?;
            Some(CautionCode::MeasureAttached { measure: same.measure.id.to_string() })
        })
    }
}

/// One act can list a subject under two references, and a renewal has another last day.
fn is_same(a: &Measure, b: &Measure) -> bool {
    let act = |measure: &Measure| measure.legal_act.to_lowercase().replace(|c: char| !c.is_alphanumeric(), "");
    let covers = |a: &Measure, b: &Measure| b.imposes.iter().all(|kind| a.imposes.contains(kind));
    let references_agree = a.reference.as_ref().zip(b.reference.as_ref()).is_none_or(|(a, b)| a == b);
    act(a) == act(b) && a.until == b.until && covers(a, b) && covers(b, a) && references_agree
}

/// Warns of words that the public part has in common with the assessment or the sources.
pub(super) fn secret_words(proposal: &Proposal) -> Option<CautionCode> {
    if proposal.assessment.is_none() && proposal.sources.is_empty() {
        return None;
    }
    let words = in_public(proposal, &common_words(proposal)).into_iter().next()?;
    Some(CautionCode::SecretWords { words: words.chars().take(WORDS_MAX_CHARS).collect() })
}

//! One search for a name in everything that this member holds.

pub(crate) mod reading;
mod work;

use std::collections::BTreeMap;

use comity_core::SpiffeId;
use comity_core::list::{BallotState, CaseId, EntryId, EntryStatus};
use comity_core::official::gaps::GapId;
use comity_core::personal_data::holdings::{Ended, Place, Searched, inventory};
use comity_core::records::document::LinkTarget;
use comity_core::records::mentioned_ids::mentioned_ids;
use comity_core::values::canonical;
use comity_names::{Fit, NameSearch};

use self::reading::{AT_ONCE, Candidate, Candidates, ComparedCandidate, EARLIER_VERSION, PersonalDataHit};
use crate::ballots::BallotView;
use crate::ballots::reading::wording::reasons;
use crate::boxed::boxed;
use crate::error::AppError;
use crate::node::Node;

/// The result of a search.
#[derive(Debug, Clone)]
pub struct PersonalDataHits {
    /// In the order of [`PersonalDataHit::key`].
    pub found: Vec<PersonalDataHit>,
    /// What was read.
    pub searched: Vec<Searched>,
}

impl Node {
    /// Everything with a name that a person is cleared for. An entry's number stands for its whole case.
    ///
    /// # Errors
    /// A store cannot be read.
    #[boxed]
    pub async fn holdings(&self, person: &SpiffeId, name: NameSearch) -> Result<PersonalDataHits, AppError> {
        let number =
            mentioned_ids(name.lower_case()).pop_first().filter(|id| id.len() == name.lower_case().chars().count());
        let number = number.and_then(|id| id.parse::<EntryId>().ok());
        let entry = number.filter(|number| self.agreed_list.consensus().read(|list| list.entry(number).is_some()));
        // As a name, a number would be similar to all other numbers of its year.
        let candidates = Candidates::new(entry.is_none().then(|| name.clone()));
        let mut searched = Vec::new();
        let mut found = Vec::new();
        for place in inventory::searched_places() {
            match place {
                Place::OwnRecord => {
                    let petitioners = self.delistings.petitioners().await?;
                    searched.push(self.recalls.send_own_records(person, petitioners, &candidates).await?);
                }
                Place::PartnerCopy => searched.push(self.recalls.send_copies(person, &candidates).await?),
                Place::Entry if self.agreed_list.ensure_holds_list().is_ok() => {
                    searched.extend(self.send_texts_of_list(&name, &candidates).await?);
                }
                // Ballots are read with the entries, and a recipient has neither.
                Place::Entry | Place::Ballot | Place::Unknown => {}
                Place::OfficialList => {
                    let (mut holdings, official) = self.official_lists.holdings(name.clone()).await?;
                    self.add_erased_drafts(person, &mut holdings).await?;
                    found.extend(holdings);
                    searched.push(official);
                }
                Place::Approval => searched.push(self.approvals.send_texts(person, &|_, _| true, &candidates).await?),
            }
        }
        found.extend(match entry.map(CaseId::Entry) {
            Some(case) => {
                candidates.mentioning(&self.records.reader.known_ids_of_cases(person, &[case]).await?).await?
            }
            None => self.with_references(person, candidates.finish().await?).await?,
        });
        found.sort_by_cached_key(PersonalDataHit::key);
        Ok(PersonalDataHits { found, searched })
    }

    /// Says of each official record whether the erasure of a draft has dismissed its gap.
    async fn add_erased_drafts(&self, person: &SpiffeId, records: &mut [PersonalDataHit]) -> Result<(), AppError> {
        let erased = self.records.visibility.erased_drafts(person).await?;
        for holding in records {
            let gap = holding.id.parse().ok().map(|record| GapId::of_subject(&record).to_string());
            if let Some(draft) = gap.and_then(|gap| erased.get(&gap)) {
                holding.fields.insert("erased_draft".to_owned());
                holding.marking.clone_from(&draft.marking);
            }
        }
        Ok(())
    }

    /// What has the name, and what mentions an id of the case of a subject with that name.
    async fn with_references(
        &self,
        person: &SpiffeId,
        all: Vec<ComparedCandidate>,
    ) -> Result<Vec<PersonalDataHit>, AppError> {
        let mut subjects = BTreeMap::<Fit, Vec<CaseId>>::new();
        for (subject, fit) in all.iter().filter_map(|it| it.subject.as_ref()) {
            let subject = match subject {
                LinkTarget::Entry(entry) => CaseId::Entry(entry.clone()),
                LinkTarget::Record(proposal) => CaseId::Proposal(*proposal),
            };
            subjects.entry(*fit).or_default().push(subject);
        }
        // The best fit comes last, and stays.
        let mut fits = BTreeMap::<String, Fit>::new();
        for (fit, cases) in subjects {
            fits.extend(self.records.reader.known_ids_of_cases(person, &cases).await?.into_iter().map(|id| (id, fit)));
        }
        Ok(all.into_iter().filter_map(|it| it.into_holding(|id| fits.get(id).copied())).collect())
    }

    async fn send_texts_of_list(
        &self,
        searched: &NameSearch,
        candidates: &Candidates,
    ) -> Result<[Searched; 2], AppError> {
        let suppressed = self.agreed_list.suppression_list().await?.entries_of_typed(searched.lower_case());
        let mut entries = BTreeMap::new();
        for view in self.agreed_list.entries(None, true, usize::MAX).await? {
            // An annulled entry has only its measures left.
            let is_annulled = self.agreed_list.consensus().read(|list| list.is_annulled(&view.entry.id));
            let name = view.whole_text.as_ref().filter(|_| !is_annulled).map_or("", |it| it.subject.primary_name());
            let ended = match view.entry.status {
                EntryStatus::Listed => None,
                EntryStatus::Delisted { .. } => Some(Ended::Delisted),
                EntryStatus::Merged { .. } => Some(Ended::Merged),
            };
            let holding = PersonalDataHit::new(Place::Entry, view.entry.id.to_string(), name);
            let mut entry = Candidate::new(PersonalDataHit { ended, ..holding });
            entry.target = Some(LinkTarget::Entry(view.entry.id.clone()));
            if !is_annulled {
                entry.add_json(&view.text, None, None);
            }
            if suppressed.contains(&view.entry.id) {
                entry.add_name_of_subject("annulment_digests", searched.lower_case().to_owned());
            }
            entry.add_json(&canonical::to_vec(&view.entry.measures), Some("measures"), None);
            entries.insert(view.entry.id, entry);
        }
        let (mut count, mut below) = (0, None);
        loop {
            let ballots = self.ballots.reader.ballots(false, below, AT_ONCE).await?;
            let Some(last) = ballots.last() else { break };
            below = Some(last.ballot.leaf);
            for view in &ballots {
                let entry = match &view.ballot.state {
                    BallotState::Adopted(new) => new.as_ref().or(view.ballot.motion.entry()),
                    BallotState::Open | BallotState::Rejected(_) | BallotState::Withdrawn => None,
                };
                match entry.and_then(|id| entries.get_mut(id)) {
                    Some(entry) => add_texts(entry, view, Some(EARLIER_VERSION)),
                    None => candidates.send(ballot_alone(view)).await?,
                }
                count += 1;
            }
        }
        let searched = [Searched::Entries { count: entries.len() as u64 }, Searched::Ballots { count }];
        for entry in entries.into_values() {
            candidates.send(entry).await?;
        }
        Ok(searched)
    }
}

/// A ballot that is in no entry's history.
fn ballot_alone(view: &BallotView) -> Candidate {
    let motion = &view.ballot.motion;
    let mut candidate = Candidate::new(PersonalDataHit::new(Place::Ballot, view.ballot.id.to_string(), &view.subject));
    candidate.target = motion.proposal().map(LinkTarget::Record);
    for entry in motion.entries() {
        candidate.add("statement", entry.to_string(), None);
    }
    add_texts(&mut candidate, view, None);
    candidate
}

/// Adds a ballot's text and the reasons of its votes. A subject's text goes under `field`, or else under its own fields.
fn add_texts(candidate: &mut Candidate, view: &BallotView, field: Option<&str>) {
    if !view.ballot.motion.has_subject() {
        candidate.add_json(&view.text, Some("statement"), None);
    } else if !view.is_annulled {
        candidate.add_json(&view.text, field, None);
    }
    for reason in reasons(&view.ballot) {
        candidate.add("votes", reason, None);
    }
}

#[cfg(test)]
mod tests;

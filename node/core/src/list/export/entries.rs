//! The entries of the list, computed only from the public log, at any position.

use std::collections::{BTreeMap, BTreeSet};

use crate::list::consolidated_text::{ConsolidatedText, FollowedText};
use crate::list::export::format::ExportedText;
use crate::list::export::unproven::UnprovenExport;
use crate::list::{
    BallotId, DecidedBy, EntryId, EntryTexts, Ground, ListState, Measure, Mergers, Publication, PublishedEvent,
    Refusal, Statement,
};
use crate::members::genesis::Genesis;
use crate::members::member::MemberId;
use crate::records::proposal::PublicPart;
use crate::values::edtf::PartialDate;
use crate::values::timestamp::Timestamp;

/// The status of an entry according to the public log.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum PublishedStatus {
    Listed,
    Delisted(Ground),
    Merged(EntryId),
    /// It is listed or delisted at the agreed position, and was annulled since. Too few nodes have cosigned that.
    Withheld,
}

impl PublishedStatus {
    /// Whether it was delisted, and not annulled.
    fn is_only_delisted(&self) -> bool {
        matches!(self, Self::Delisted(ground) if !ground.annuls())
    }
}

/// An entry according to the public log.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct PublicEntry {
    pub id: EntryId,
    pub status: PublishedStatus,
    /// The member that proposed it.
    pub proposer: MemberId,
    /// The members that consented to the listing by a vote.
    pub consents: Vec<MemberId>,
    /// If it was listed by silence: the members that were present and did not object, whether they voted or not.
    pub silent: Vec<MemberId>,
    /// In list time.
    pub list_time: Timestamp,
    text: FollowedText,
    /// The statement of its last delisting or annulment.
    statement: Option<String>,
    /// Members' measures, each with its end if it has ended.
    pub measures: Vec<(MemberId, Measure, Option<PartialDate>)>,
    /// The publications about it, each with its leaf.
    pub history: Vec<(u64, Publication)>,
}

impl PublicEntry {
    /// The present text. `None` if an annulment or a motion has erased it.
    pub const fn whole_text(&self) -> Option<&ConsolidatedText> {
        self.text.whole()
    }

    /// The texts that it has had.
    pub fn texts(&self) -> EntryTexts {
        EntryTexts::of(self.history.iter().map(|(_, publication)| publication))
    }

    /// The leaves whose texts a motion has erased.
    pub fn erased_leaves(&self) -> impl Iterator<Item = u64> {
        let sets_text = |event: &_| matches!(event, PublishedEvent::Listed { .. } | PublishedEvent::Amended { .. });
        self.history.iter().filter(move |(_, it)| sets_text(&it.event)).map(|(leaf, _)| *leaf).take(self.texts().erased)
    }

    /// As [`crate::list::Entry::all_measures_ended`].
    pub fn all_measures_ended(&self, except: MemberId) -> bool {
        let of_others = self.measures.iter().any(|(whose, _, _)| *whose != except);
        of_others && self.measures.iter().all(|(_, _, ended)| ended.is_some())
    }
}

/// The list at one position of the public log.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct PublicList {
    entry_prefix: String,
    list_time: Timestamp,
    first_rules_version: u32,
    rules_version: u32,
    numbers: BTreeMap<i16, u32>,
    ballots: BTreeSet<BallotId>,
    entries: BTreeMap<EntryId, PublicEntry>,
    mergers: Mergers,
    /// The leaves whose texts are missing, in order.
    erased: Vec<(u64, EntryId)>,
}

impl PublicList {
    /// The list before the first publication.
    pub fn new(genesis: &Genesis) -> Self {
        Self {
            entry_prefix: genesis.document().entry_prefix.clone(),
            list_time: genesis.document().created,
            first_rules_version: genesis.document().rules_version,
            rules_version: genesis.document().rules_version,
            numbers: BTreeMap::new(),
            ballots: BTreeSet::new(),
            entries: BTreeMap::new(),
            mergers: Mergers::default(),
            erased: Vec::new(),
        }
    }

    /// The time of the last change, or of the genesis if there was none.
    pub fn list_time(&self) -> Timestamp {
        self.list_time
    }

    /// The version of the rules that is in force.
    pub fn rules_version(&self) -> u32 {
        self.rules_version
    }

    /// Whether a version of the rules was ever in force. A ballot is decided by the version at its tabling.
    pub(super) fn had_rules_version(&self, version: u32) -> bool {
        (self.first_rules_version..=self.rules_version).contains(&version)
    }

    pub fn get(&self, id: &EntryId) -> Option<&PublicEntry> {
        self.entries.get(id)
    }

    /// Every entry that ever was on the list, by number.
    pub fn entries(&self) -> impl ExactSizeIterator<Item = &PublicEntry> {
        self.entries.values()
    }

    pub const fn mergers(&self) -> &Mergers {
        &self.mergers
    }

    /// Applies the next publication. Time must not go back, the numbers of a year must have no gaps, a ballot is published only once, and
    /// entries that are off the list do not change, except by an annulment.
    ///
    /// # Errors
    /// Why the publication does not follow from the earlier ones.
    pub fn follow(&mut self, leaf: u64, publication: &Publication, text: Option<&ExportedText>) -> Result<(), String> {
        if self.rules_version > ListState::SUPPORTED_RULES {
            let (found, known) = (self.rules_version, ListState::SUPPORTED_RULES);
            return Err(Refusal::RulesTooNew { found, known }.to_string());
        }
        if publication.list_time < self.list_time {
            return Err(format!("it is dated {}, before {}", publication.list_time, self.list_time));
        }
        if let DecidedBy::Ballot(decided) = &publication.by
            && !self.ballots.insert(decided.ballot)
        {
            return Err(format!("ballot {} was published before", decided.ballot));
        }
        self.list_time = publication.list_time;
        let part = text.and_then(|text| PublicPart::from_json(text.text.as_bytes()).ok());
        match &publication.event {
            PublishedEvent::Listed { entry } => self.listed(entry, publication, part)?,
            PublishedEvent::Amended { entry } => self.on_the_list(entry)?.text.replace(part),
            PublishedEvent::Delisted { entry, ground } => {
                let may_follow = matches!(&publication.by, DecidedBy::Ballot(it) if it.rules_version >= 4);
                let status = PublishedStatus::Delisted(*ground);
                match self.entries.get_mut(entry).filter(|it| it.status.is_only_delisted()) {
                    Some(former) if may_follow && ground.annuls() => former.status = status,
                    _ => self.on_the_list(entry)?.status = status,
                }
                if ground.annuls() {
                    self.forget(entry);
                }
                if let Some(former) = self.entries.get_mut(entry) {
                    let statement = text.and_then(|text| Statement::from_json(text.text.as_bytes()).ok());
                    former.statement = statement.map(|it| it.statement);
                }
            }
            PublishedEvent::Merged { entry, into } => {
                self.on_the_list(into)?;
                let gone = self.on_the_list(entry)?;
                gone.status = PublishedStatus::Merged(into.clone());
                let measures = std::mem::take(&mut gone.measures);
                let text = gone.whole_text().cloned();
                let stays = self.on_the_list(into)?;
                if let Some(text) = text {
                    stays.text.merge(entry, &text);
                }
                stays.measures.extend(measures);
                stays.history.push((leaf, publication.clone()));
                self.mergers.add(entry.clone(), into.clone());
            }
            PublishedEvent::MeasureAttached { entry, measure } => {
                let member = member_of(publication)?;
                let entry = self.on_the_list(entry)?;
                entry.measures.push((member, measure.clone(), None));
            }
            PublishedEvent::MeasureEnded { entry, measure, ended } => {
                let member = member_of(publication)?;
                let entry = self.entries.get_mut(entry).ok_or_else(|| format!("there is no entry {entry}"))?;
                let attached = entry
                    .measures
                    .iter_mut()
                    .find(|(whose, attached, ended)| *whose == member && attached.id == *measure && ended.is_none());
                attached.ok_or_else(|| format!("no measure {measure} of {member} is in force"))?.2 = Some(*ended);
            }
            PublishedEvent::TextsErased { entry, count } => {
                let found = self.entries.get(entry).filter(|_| !self.is_annulled(entry));
                let entry = found.ok_or_else(|| format!("there is no entry {entry} with texts"))?;
                let ends = entry.measures.iter().map(|(.., ended)| *ended);
                entry.texts().check_erasure(*count, ends, publication.list_time).map_err(|e| e.to_string())?;
            }
            PublishedEvent::VersionRaised { version } => self.rules_version = *version,
            PublishedEvent::Reviewed { entry } => self.on_the_list(entry).map(drop)?,
            _ => {}
        }
        if let Some(id) = publication.event.entry() {
            if let Some(entry) = self.entries.get_mut(id) {
                entry.history.push((leaf, publication.clone()));
            }
            if publication.event.has_text_of_subject() && text.is_none() {
                self.erased.push((leaf, id.clone()));
            }
        }
        Ok(())
    }

    /// Lets an entry be the next one although the entries before it are not known.
    pub(super) fn skip_numbers_before(&mut self, id: &EntryId) {
        let last = self.numbers.entry(id.year()).or_default();
        *last = id.number().saturating_sub(1).max(*last);
    }

    /// Marks the entries that were annulled after this position.
    pub(super) fn withhold(&mut self, is_annulled: impl Fn(&EntryId) -> bool) {
        for entry in self.entries.values_mut() {
            if (entry.status == PublishedStatus::Listed || entry.status.is_only_delisted()) && is_annulled(&entry.id) {
                entry.status = PublishedStatus::Withheld;
            }
        }
    }

    /// The entries that were annulled after this position, by number.
    pub fn withheld(&self) -> impl Iterator<Item = &EntryId> {
        self.entries.values().filter(|entry| entry.status == PublishedStatus::Withheld).map(|entry| &entry.id)
    }

    /// Deletes all texts about an annulled subject, including those of entries that were merged into it.
    fn forget(&mut self, annulled: &EntryId) {
        let ids: Vec<EntryId> = self.entries.keys().filter(|id| self.is_annulled(id)).cloned().collect();
        for id in ids.iter().chain([annulled]) {
            if let Some(entry) = self.entries.get_mut(id) {
                entry.text = FollowedText::default();
            }
        }
    }

    fn on_the_list(&mut self, id: &EntryId) -> Result<&mut PublicEntry, String> {
        let entry = self.entries.get_mut(id).ok_or_else(|| format!("there is no entry {id}"))?;
        if entry.status == PublishedStatus::Listed { Ok(entry) } else { Err(format!("{id} is no longer listed")) }
    }

    fn listed(&mut self, id: &EntryId, publication: &Publication, part: Option<PublicPart>) -> Result<(), String> {
        let DecidedBy::Ballot(decided) = &publication.by else { return Err("no ballot listed it".into()) };
        let year = publication.list_time.year();
        let number = self.numbers.entry(year).or_default();
        *number = number.saturating_add(1);
        let expected = EntryId::new(&self.entry_prefix, year, *number);
        if *id != expected {
            return Err(format!("the next number is {expected}"));
        }
        let mut text = FollowedText::default();
        text.replace(part);
        let entry = PublicEntry {
            id: id.clone(),
            status: PublishedStatus::Listed,
            proposer: decided.proposer,
            consents: decided.consents.iter().map(|consent| consent.member).collect(),
            silent: decided.silent.iter().map(|consent| consent.member).collect(),
            list_time: publication.list_time,
            text,
            statement: None,
            measures: Vec::new(),
            history: Vec::new(),
        };
        self.entries.insert(id.clone(), entry);
        Ok(())
    }

    /// Whether an entry, or one that it was merged into, was annulled or is withheld. Then none of its texts is shown.
    pub fn is_annulled(&self, id: &EntryId) -> bool {
        match self.status_after_merges(id) {
            Some(PublishedStatus::Delisted(ground)) => ground.annuls(),
            status => status == Some(&PublishedStatus::Withheld),
        }
    }

    /// Whether an entry, or one that it was merged into, is withheld.
    pub fn is_withheld(&self, id: &EntryId) -> bool {
        self.status_after_merges(id) == Some(&PublishedStatus::Withheld)
    }

    /// Whether the last text of an entry, or of the one that it was merged into, is erased. The rules keep the texts of
    /// merged entries and the statement of the delisting even then.
    pub fn is_wholly_erased(&self, id: &EntryId) -> bool {
        self.after_merges(id).is_some_and(|entry| entry.whole_text().is_none())
    }

    /// The members' reasons for annulling or delisting an entry, or the one that it was merged into. Those of a
    /// delisting are not shown once the entry's texts are erased.
    pub fn delisting_statement(&self, id: &EntryId) -> Option<&str> {
        let entry = self.after_merges(id)?;
        let is_shown = match entry.status {
            PublishedStatus::Delisted(ground) => ground.annuls() || entry.whole_text().is_some(),
            _ => false,
        };
        entry.statement.as_deref().filter(|_| is_shown)
    }

    /// Like [`Self::delisting_statement`], whether or not the texts are erased. It is for a reader who still has the
    /// accusation.
    pub fn delisting_statement_also_if_erased(&self, id: &EntryId) -> Option<&str> {
        let entry = self.after_merges(id).filter(|entry| matches!(entry.status, PublishedStatus::Delisted(_)))?;
        entry.statement.as_deref()
    }

    fn status_after_merges(&self, id: &EntryId) -> Option<&PublishedStatus> {
        self.after_merges(id).map(|entry| &entry.status)
    }

    /// An entry, or the one that it was merged into.
    pub fn after_merges(&self, id: &EntryId) -> Option<&PublicEntry> {
        self.entries.get(self.mergers.survivor(id))
    }

    /// Whether a member proposed an entry and all entries that were merged into it.
    pub(super) fn has_proposed_all_of(&self, id: &EntryId, member: MemberId) -> bool {
        let all = self.mergers.merged_into(id).into_iter().chain([id]);
        all.filter_map(|id| self.entries.get(id)).all(|entry| entry.proposer == member)
    }

    /// Checks that texts are missing only if they were erased, and that none is there that is withheld or that a
    /// motion has erased.
    pub(super) fn check_erased(&self) -> Result<(), UnprovenExport> {
        let fail = |leaf: u64, id: &EntryId, problem: &str| {
            Err(UnprovenExport::Publication { leaf, entry: Some(id.clone()), problem: problem.into() })
        };
        let by_motion = self.entries.values().flat_map(|entry| entry.erased_leaves().map(|leaf| (leaf, &entry.id)));
        let by_motion = BTreeMap::from_iter(by_motion);
        if let Some((leaf, id)) = by_motion.iter().find(|(leaf, _)| !self.lacks_text(**leaf)) {
            return fail(*leaf, id, "its text is there, and the members have erased it");
        }
        let mut missing = self.erased.iter().filter(|(leaf, _)| !by_motion.contains_key(leaf));
        if let Some((leaf, id)) = missing.find(|(_, id)| !self.is_annulled(id)) {
            return fail(*leaf, id, "its text is missing, and the entry was not annulled");
        }
        match self.annulled_texts().into_iter().find(|(_, id)| self.is_withheld(id)) {
            Some((leaf, id)) => fail(leaf, id, "its text is there, and the entry was annulled since"),
            None => Ok(()),
        }
    }

    /// The leaves whose texts are there although an annulment has erased them, each with its entry. No cosignature
    /// covers that a text is missing, so whoever passes a file on can put one back.
    pub fn annulled_texts(&self) -> BTreeMap<u64, &EntryId> {
        let annulled = self.entries.values().filter(|entry| self.is_annulled(&entry.id));
        let publications = annulled.flat_map(|entry| &entry.history);
        publications
            .filter(|(leaf, publication)| publication.event.has_text_of_subject() && !self.lacks_text(*leaf))
            .filter_map(|(leaf, publication)| Some((*leaf, publication.event.entry()?)))
            .collect()
    }

    fn lacks_text(&self, leaf: u64) -> bool {
        self.erased.binary_search_by_key(&leaf, |(erased, _)| *erased).is_ok()
    }
}

fn member_of(publication: &Publication) -> Result<MemberId, String> {
    match &publication.by {
        DecidedBy::Member(consent) => Ok(consent.member),
        DecidedBy::Ballot(_) => Err("a measure is a member's own".into()),
    }
}

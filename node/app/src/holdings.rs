//! One search for a name in everything that this member holds.

mod filed;
mod records;
mod work;

use std::collections::{BTreeMap, BTreeSet};

use comity_core::document::{LinkTarget, Title};
use comity_core::holdings::{Ended, Place, Searched, inventory};
use comity_core::list::{BallotState, EntryStatus};
use comity_core::subject::{NameKind, SubjectKind};
use comity_core::{Marking, RecordId, RecordKind, SpiffeId, canonical};
use comity_names::{Fit, NameSearch, ProseSearch};
use serde::Deserialize as _;
use serde_json::Value;
use tokio::sync::mpsc;

use crate::ballots::wording::reasons;
use crate::boxed::boxed;
use crate::error::{AppError, InternalError};
use crate::node::Node;

/// So many are read at a time, and wait for the comparison.
const AT_ONCE: usize = 200;
/// Fields whose values are fixed words or random ids.
const CODES: [&str; 8] = ["quality", "script", "language", "tier", "version", "salt", "salts", "seed"];
/// The fields of a subject that say who it is.
const OF_SUBJECT: [&str; 2] = ["names", "identifiers"];
pub(crate) const EARLIER_VERSION: &str = "earlier_version";

/// Something that has the name.
#[derive(Debug, Clone)]
pub struct Holding {
    /// What it is.
    pub place: Place,
    /// Its id in that place.
    pub id: String,
    /// A record's title, or else the subject's name.
    pub title: Title,
    /// For a record.
    pub kind: Option<RecordKind>,
    /// For a record or an approval. It also covers the texts with the name.
    pub marking: Option<Marking>,
    /// `None` while it is in use.
    pub ended: Option<Ended>,
    /// The fields that have the name.
    pub fields: BTreeSet<String>,
    /// The best of those fields.
    pub fit: Fit,
}

/// The result of a search.
#[derive(Debug, Clone)]
pub struct Holdings {
    /// In the order of [`Holding::key`].
    pub found: Vec<Holding>,
    /// What was read.
    pub searched: Vec<Searched>,
}

/// Something with the texts of it that the reader may read.
pub(crate) struct Candidate {
    holding: Holding,
    texts: Vec<Text>,
    /// What other records link to, if it has a subject.
    pub(crate) target: Option<LinkTarget>,
    /// What it links to, or answers.
    pub(crate) filed_under: Vec<LinkTarget>,
}

struct Text {
    field: String,
    text: String,
    /// If it is not the record's.
    marking: Option<Marking>,
    /// Whether it is a name or a number of the subject.
    is_of_subject: bool,
}

/// A candidate after the comparison. Its holding has no field if it lacks the name.
struct Compared {
    holding: Holding,
    /// If the name is that of its subject.
    subject: Option<(LinkTarget, Fit)>,
    filed_under: Vec<LinkTarget>,
}

/// Takes candidates to the thread that compares them.
pub(crate) struct Candidates(mpsc::Sender<Candidate>);

impl Holding {
    pub(crate) fn new(place: Place, id: String, name: &str) -> Self {
        let title = Title::Text { text: name.to_owned() };
        Self { place, id, title, kind: None, marking: None, ended: None, fields: BTreeSet::new(), fit: Fit::Partial }
    }

    /// A unique key that sorts whole names first, and then by place.
    pub fn key(&self) -> (bool, u8, String) {
        (self.fit == Fit::Partial, self.place as u8, self.id.clone())
    }
}

impl Candidate {
    pub(crate) fn new(holding: Holding) -> Self {
        Self { holding, texts: Vec::new(), target: None, filed_under: Vec::new() }
    }

    pub(crate) fn add(&mut self, field: &str, text: String, marking: Option<&Marking>) {
        // INVARIANT: an id is not searched, because it may be that of a record which is hidden from the reader.
        if text.parse::<RecordId>().is_err() {
            self.texts.push(Text { field: field.to_owned(), text, marking: marking.cloned(), is_of_subject: false });
        }
    }

    /// Adds every text of a JSON document under `field`, or else under its own field.
    pub(crate) fn add_json(&mut self, json: &[u8], field: Option<&str>, marking: Option<&Marking>) {
        let value = serde_json::from_slice(json).unwrap_or_else(|_| String::from_utf8_lossy(json).into());
        self.add_value(value, field, marking);
    }

    fn add_value(&mut self, value: Value, field: Option<&str>, marking: Option<&Marking>) {
        match value {
            Value::String(text) => self.add(field.unwrap_or("text"), text, marking),
            Value::Array(items) => items.into_iter().for_each(|item| self.add_value(item, field, marking)),
            Value::Object(members) => {
                for (name, value) in members.into_iter().filter(|(name, value)| !is_code(name, value)) {
                    let field = field.or((!value.is_object()).then_some(&name));
                    let before = self.texts.len();
                    self.add_value(value, field, marking);
                    if OF_SUBJECT.contains(&name.as_str()) {
                        self.texts.iter_mut().skip(before).for_each(|text| text.is_of_subject = true);
                    }
                }
            }
            _ => {}
        }
    }

    /// Adds the texts of another candidate for the same record.
    pub(crate) fn absorb(&mut self, other: Self) {
        self.texts.extend(other.texts);
        self.filed_under.extend(other.filed_under);
    }

    /// `None` if it neither has the name nor links to anything.
    fn compare(self, search: &mut ProseSearch) -> Option<Compared> {
        let mut holding = self.holding;
        let mut seen = BTreeSet::new();
        let mut fit_of_subject = None;
        for Text { field, text, marking, is_of_subject } in &self.texts {
            let is_unchanged = !seen.insert((text, is_of_subject)) && field == EARLIER_VERSION;
            if !is_unchanged && let Some(fit) = search.fit(text) {
                holding.fit = holding.fit.max(fit);
                holding.fields.insert(field.clone());
                fit_of_subject = fit_of_subject.max(is_of_subject.then_some(fit));
                if let (Some(all), Some(marking)) = (&mut holding.marking, marking) {
                    *all = all.combine(marking);
                }
            }
        }
        let is_wanted = !holding.fields.is_empty() || !self.filed_under.is_empty();
        is_wanted.then(|| Compared { holding, subject: self.target.zip(fit_of_subject), filed_under: self.filed_under })
    }
}

/// Subjects and names have fixed kinds. The kind of anything else can be a word of one's own.
fn is_code(field: &str, value: &Value) -> bool {
    let is_fixed = || SubjectKind::deserialize(value).is_ok() || NameKind::deserialize(value).is_ok();
    CODES.contains(&field) || (field == "kind" && is_fixed())
}

impl Candidates {
    pub(crate) async fn send(&self, candidate: Candidate) -> Result<(), InternalError> {
        self.0.send(candidate).await.map_err(|error| InternalError::Stopped(error.to_string()))
    }
}

impl Node {
    /// Everything with a name that a person is cleared for.
    ///
    /// # Errors
    /// A store cannot be read.
    #[boxed]
    pub async fn holdings(&self, person: &SpiffeId, name: NameSearch) -> Result<Holdings, AppError> {
        let ((sender, mut receiver), mut search) = (mpsc::channel(AT_ONCE), ProseSearch::new(name.clone()));
        let candidates = Candidates(sender);
        let compared = tokio::task::spawn_blocking(move || {
            Vec::from_iter(std::iter::from_fn(|| receiver.blocking_recv()).filter_map(|it| it.compare(&mut search)))
        });
        let mut searched = Vec::new();
        let mut found = Vec::new();
        for place in inventory::searched() {
            match place {
                Place::OwnRecord => searched.push(self.send_own_records(person, &candidates).await?),
                Place::PartnerCopy => searched.push(self.send_copies(person, &candidates).await?),
                Place::Entry if self.agreed_list.ensure_holds_list().is_ok() => {
                    searched.extend(self.send_texts_of_list(&candidates).await?);
                }
                // Ballots are read with the entries, and a recipient has neither.
                Place::Entry | Place::Ballot | Place::Unknown => {}
                Place::OfficialList => {
                    let (holdings, official) = self.official_lists.holdings(name.clone()).await?;
                    found.extend(holdings);
                    searched.push(official);
                }
                Place::Approval => searched.push(self.approvals.send_texts(person, &candidates).await?),
            }
        }
        drop(candidates);
        let compared = compared.await.map_err(|error| InternalError::Stopped(error.to_string()))?;
        found.extend(self.with_filed_records(person, compared).await?);
        found.sort_by_cached_key(Holding::key);
        Ok(Holdings { found, searched })
    }

    async fn send_texts_of_list(&self, candidates: &Candidates) -> Result<[Searched; 2], AppError> {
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
            let holding = Holding::new(Place::Entry, view.entry.id.to_string(), name);
            let mut entry = Candidate::new(Holding { ended, ..holding });
            entry.target = Some(LinkTarget::Entry(view.entry.id.clone()));
            if !is_annulled {
                entry.add_json(&view.text, None, None);
            }
            entry.add_json(&canonical::to_vec(&view.entry.measures), Some("measures"), None);
            entries.insert(view.entry.id, entry);
        }
        let (mut count, mut below) = (0, None);
        loop {
            let ballots = self.ballots.ballots(false, below, AT_ONCE).await?;
            let Some(last) = ballots.last() else { break };
            below = Some(last.ballot.leaf);
            for view in &ballots {
                let (ballot, motion) = (&view.ballot, &view.ballot.motion);
                let entry = match &ballot.state {
                    BallotState::Adopted(new) => new.as_ref().or(motion.entry()).and_then(|id| entries.get_mut(id)),
                    _ => None,
                };
                let field =
                    if motion.has_subject() { entry.is_some().then_some(EARLIER_VERSION) } else { Some("statement") };
                let mut alone = Candidate::new(Holding::new(Place::Ballot, ballot.id.to_string(), &view.subject));
                alone.target = ballot.proposal().map(LinkTarget::Record);
                let candidate = entry.unwrap_or(&mut alone);
                if !(view.is_annulled && motion.has_subject()) {
                    candidate.add_json(&view.text, field, None);
                }
                for reason in reasons(ballot) {
                    candidate.add("votes", reason, None);
                }
                candidates.send(alone).await?;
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

#[cfg(test)]
mod tests;

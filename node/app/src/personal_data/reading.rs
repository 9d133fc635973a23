//! Reads stored texts for a name, and for the ids that they mention.

use std::collections::BTreeSet;

use comity_core::personal_data::holdings::{Ended, Place};
use comity_core::records::document::{LinkTarget, Title};
use comity_core::records::mentioned_ids::mentioned_ids;
use comity_core::subjects::subject::{NameKind, SubjectKind};
use comity_core::{Marking, RecordId, RecordKind};
use comity_names::{Fit, NameSearch, ProseSearch};
use serde::Deserialize as _;
use serde_json::Value;
use tokio::sync::mpsc;
use tokio::task::JoinHandle;

use crate::error::InternalError;

/// So many are read at a time, and wait for the comparison.
pub(crate) const AT_ONCE: usize = 200;
/// Fields whose values are fixed words or random ids.
const CODES: [&str; 8] = ["quality", "script", "language", "tier", "version", "salt", "salts", "seed"];
/// The fields of a subject that say who it is.
const OF_SUBJECT: [&str; 2] = ["names", "identifiers"];
pub(crate) const EARLIER_VERSION: &str = "earlier_version";
/// The field of a holding that mentions an id of the case.
const FILED_UNDER: &str = "filed_under";

/// Something that has the name.
#[derive(Debug, Clone)]
pub struct PersonalDataHit {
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

/// Something with the texts of it that the reader may read.
pub(crate) struct Candidate {
    holding: PersonalDataHit,
    texts: Vec<Text>,
    /// What other records link to, if it has a subject.
    pub(crate) target: Option<LinkTarget>,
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
pub(crate) struct ComparedCandidate {
    holding: PersonalDataHit,
    /// If the name is that of its subject.
    pub(super) subject: Option<(LinkTarget, Fit)>,
    /// Each id with the marking of a text that has it, unless that is the record's.
    mentions: Vec<(String, Option<Marking>)>,
}

/// Takes candidates to the thread that compares them.
pub(crate) struct Candidates {
    sender: mpsc::Sender<Candidate>,
    compared: JoinHandle<Vec<ComparedCandidate>>,
}

impl PersonalDataHit {
    pub(crate) fn new(place: Place, id: String, name: &str) -> Self {
        let title = Title::Text { text: name.to_owned() };
        Self { place, id, title, kind: None, marking: None, ended: None, fields: BTreeSet::new(), fit: Fit::Partial }
    }

    fn add(&mut self, field: &str, fit: Fit, marking: Option<&Marking>) {
        self.fit = self.fit.max(fit);
        self.fields.insert(field.to_owned());
        if let (Some(all), Some(marking)) = (&mut self.marking, marking) {
            *all = all.combine(marking);
        }
    }

    /// A unique key that sorts whole names first, and then by place.
    pub fn key(&self) -> (bool, u8, String) {
        (self.fit == Fit::Partial, self.place as u8, self.id.clone())
    }
}

impl Candidate {
    pub(crate) fn new(holding: PersonalDataHit) -> Self {
        Self { holding, texts: Vec::new(), target: None }
    }

    pub(crate) fn add(&mut self, field: &str, text: String, marking: Option<&Marking>) {
        self.texts.push(Text { field: field.to_owned(), text, marking: marking.cloned(), is_of_subject: false });
    }

    pub(crate) fn add_name_of_subject(&mut self, field: &str, text: String) {
        self.texts.push(Text { field: field.to_owned(), text, marking: None, is_of_subject: true });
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
    }

    /// The ids in all its texts.
    pub(crate) fn mentioned_ids(&self) -> BTreeSet<String> {
        self.texts.iter().flat_map(|it| mentioned_ids(&it.text)).collect()
    }

    /// `None` if it neither has the name nor mentions an id.
    fn compare(self, mut search: Option<&mut ProseSearch>) -> Option<ComparedCandidate> {
        let mut holding = self.holding;
        let mut seen = BTreeSet::new();
        let mut fit_of_subject = None;
        let mut mentions = Vec::new();
        // What belongs to a case can have another name than the one that leads to the case.
        if self.target.is_some() {
            mentions.push((holding.id.clone(), None));
        }
        for Text { field, text, marking, is_of_subject } in &self.texts {
            if !seen.insert((text, is_of_subject)) && field == EARLIER_VERSION {
                continue;
            }
            mentions.extend(mentioned_ids(text).into_iter().map(|id| (id, marking.clone())));
            // INVARIANT: an id is not compared with the name, because it may be that of a hidden record.
            let search = search.as_deref_mut().filter(|_| text.parse::<RecordId>().is_err());
            if let Some(fit) = search.and_then(|search| search.fit(text)) {
                holding.add(field, fit, marking.as_ref());
                fit_of_subject = fit_of_subject.max(is_of_subject.then_some(fit));
            }
        }
        // Its own id says nothing new of one that has the name.
        mentions.retain(|(id, _)| *id != holding.id || holding.fields.is_empty());
        let is_wanted = !holding.fields.is_empty() || !mentions.is_empty();
        is_wanted.then(|| ComparedCandidate { holding, subject: self.target.zip(fit_of_subject), mentions })
    }
}

impl ComparedCandidate {
    /// Its holding, if it has the name or mentions an id that has a fit.
    pub(crate) fn into_holding(self, fit_of: impl Fn(&str) -> Option<Fit>) -> Option<PersonalDataHit> {
        let mut holding = self.holding;
        for (id, marking) in self.mentions {
            if let Some(fit) = fit_of(&id) {
                holding.add(FILED_UNDER, fit, marking.as_ref());
            }
        }
        (!holding.fields.is_empty()).then_some(holding)
    }
}

/// Subjects and names have fixed kinds. The kind of anything else can be a word of one's own.
fn is_code(field: &str, value: &Value) -> bool {
    let is_fixed = || SubjectKind::deserialize(value).is_ok() || NameKind::deserialize(value).is_ok();
    CODES.contains(&field) || (field == "kind" && is_fixed())
}

impl Candidates {
    /// Without a name, only ids are looked for.
    pub(crate) fn new(name: Option<NameSearch>) -> Self {
        let (sender, mut receiver) = mpsc::channel::<Candidate>(AT_ONCE);
        let mut search = name.map(ProseSearch::new);
        let compared = tokio::task::spawn_blocking(move || {
            std::iter::from_fn(|| receiver.blocking_recv()).filter_map(|it| it.compare(search.as_mut())).collect()
        });
        Self { sender, compared }
    }

    pub(crate) async fn send(&self, candidate: Candidate) -> Result<(), InternalError> {
        self.sender.send(candidate).await.map_err(|error| InternalError::Stopped(error.to_string()))
    }

    pub(crate) async fn finish(self) -> Result<Vec<ComparedCandidate>, InternalError> {
        drop(self.sender);
        self.compared.await.map_err(|error| InternalError::Stopped(error.to_string()))
    }

    /// Those that mention one of these ids.
    pub(crate) async fn mentioning(self, ids: &BTreeSet<String>) -> Result<Vec<PersonalDataHit>, InternalError> {
        let fit_of = |id: &str| ids.contains(id).then_some(Fit::Whole);
        Ok(self.finish().await?.into_iter().filter_map(|it| it.into_holding(fit_of)).collect())
    }
}

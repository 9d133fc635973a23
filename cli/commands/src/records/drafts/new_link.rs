//! A link that `comity proposal complete` adds to many texts.

use std::collections::BTreeSet;

use comity_client::Node;
use comity_client::answer::{Draft, Entry, ImportedRecord};
use comity_core::list::entry_graph::{Relation, VOCABULARY};
use comity_core::subjects::subject::{Link, Slug, SourceRecord, Subject};
use comity_core::{RecordId, RecordKind};
use comity_names::without_accents;
use comity_offline::exit::Exit;
use comity_offline::failure::Failure;

use super::selection::drafts_failure;
use crate::connection::refusal::CallContext;
use crate::input::typed;

/// A relation and its other end, as they are typed.
#[derive(Debug, Clone)]
pub(super) struct TypedLink(Slug, Target);

#[derive(Debug, Clone)]
enum Target {
    /// An entry is a record of the agreed list.
    Record(SourceRecord),
    Proposal(RecordId),
}

impl TypedLink {
    pub(super) fn parse(text: &str) -> Result<Self, String> {
        let (word, target) = text.split_once('=').ok_or("expected a link such as employed_by=CW-2026-0001")?;
        let relation = relation(word)?;
        if let Some(id) = typed::word::<RecordId>(target).ok().filter(|id| id.kind() == RecordKind::Proposal) {
            return Ok(Self(relation, Target::Proposal(id)));
        }
        let record = typed::entry(target).map(|entry| SourceRecord::of_entry(&entry)).or(typed::source_record(target));
        let expected = "expected an entry, the whole id of a proposal, or an official record such as \
                        us-ofac-sdn:9352, after `=`";
        Ok(Self(relation, Target::Record(record.map_err(|_| expected)?)))
    }
}

/// A relation of the vocabulary. No other is taken, because a typing error would be published.
pub(super) fn relation(typed: &str) -> Result<Slug, String> {
    let word = typed.trim().to_lowercase().replace([' ', '-'], "_");
    let mut codes = Vec::from_iter(VOCABULARY.iter().flatten().map(|(code, _)| *code));
    codes.dedup();
    let relation = word.parse().ok().filter(|_| codes.contains(&word.as_str()));
    relation.ok_or_else(|| format!("`{}`: expected one of these relations: {}", typed.trim(), codes.join(", ")))
}

#[derive(Debug, Clone)]
pub(super) struct NewLink {
    link: Link,
    /// The records of the other end.
    records: Vec<SourceRecord>,
    /// The words of each of its names.
    names: Vec<BTreeSet<String>>,
}

impl NewLink {
    /// Looks up the other end.
    pub(super) async fn find(node: &Node, TypedLink(relation, target): TypedLink) -> Result<Self, Failure> {
        let record = match target {
            Target::Record(record) => record,
            Target::Proposal(id) => {
                let drafts = Draft::list(node, &[id]).await.map_err(drafts_failure)?;
                let missing = || Failure::new(Exit::NotFound, format!("--link: {id} is no proposal of this member"));
                let draft = drafts.first().ok_or_else(|| missing().next("comity proposal list"))?;
                return Ok(Self::to(Link::new(relation, id.to_string(), None), Some(&draft.proposal.subject)));
            }
        };
        if let Some(id) = record.entry() {
            let asked = CallContext::about(format!("entry {id}"), "comity list list");
            let entry = Entry::get(node, &id).await.map_err(|error| asked.refused(error))?;
            if !entry.is_listed() {
                let failure = Failure::new(Exit::Conflict, format!("--link: {id} is not on the list any more"));
                return Err(failure.next(format!("comity list show {id}")));
            }
            let subject = entry.unchecked_text().into_iter().next().map(|text| text.into_part().subject);
            return Ok(Self::to(Link::new(relation, id.to_string(), Some(record)), subject.as_ref()));
        }
        let asked = CallContext::about(format!("record {record}"), "comity import lists");
        let found = ImportedRecord::get(node, &record).await.map_err(|error| asked.refused(error))?;
        let found = found.unchecked().map_err(|error| Failure::error(format!("record {record}: {error}")))?;
        let link = Link::new(relation, found.subject.primary_name().to_owned(), Some(record));
        Ok(Self::to(link, Some(&found.subject)))
    }

    fn to(link: Link, other: Option<&Subject>) -> Self {
        let records = link.record.iter().chain(other.iter().flat_map(|it| &it.source_records)).cloned().collect();
        let names = other.iter().flat_map(|it| &it.names).map(|name| words(&name.full)).collect();
        Self { link, records, names }
    }

    /// Adds it, unless the subject has it or is its other end. It takes the place of a link of the same relation that
    /// has only a name of that end, and keeps that one's dates. `own` is the subject's entry or proposal.
    pub(super) fn add_to(&self, subject: &mut Subject, own: &str) {
        if self.link.name == own || subject.source_records.iter().any(|record| self.records.contains(record)) {
            return;
        }
        let relation = Relation::of(self.link.relation.as_str());
        let mut is_there = false;
        for link in subject.links.iter_mut().filter(|link| Relation::of(link.relation.as_str()) == relation) {
            match link.number().map(|entry| SourceRecord::of_entry(&entry)).or_else(|| link.record.clone()) {
                Some(end) => is_there |= self.records.contains(&end),
                None if link.name == self.link.name || self.names.contains(&words(&link.name)) => {
                    *link = Link { from: link.from, until: link.until, ..self.link.clone() };
                    is_there = true;
                }
                None => {}
            }
        }
        subject.links.extend((!is_there).then(|| self.link.clone()));
        let mut kept = Vec::new();
        for link in subject.links.drain(..) {
            kept.extend(Some(link).filter(|link| !kept.contains(link)));
        }
        subject.links = kept;
    }
}

/// A name in any order of its words, and without regard to accents and letter case.
fn words(name: &str) -> BTreeSet<String> {
    let plain = without_accents(name);
    plain.split(|c: char| !c.is_alphanumeric()).filter(|word| !word.is_empty()).map(str::to_owned).collect()
}

#[cfg(test)]
mod tests {
    use serde_json::{Value, json};

    use super::*;

    fn subject(id: &str, links: &Value) -> Subject {
        let names = json!([{"full": "VÉK, Milo", "kind": "primary"}]);
        let records = json!([{"list": "us", "id": id}]);
        serde_json::from_value(json!({"kind": "person", "names": names, "links": links, "source_records": records}))
            .unwrap()
    }

    fn with_link(id: &str, links: &Value) -> Vec<Link> {
        let TypedLink(relation, Target::Record(record)) = TypedLink::parse("Employed by=cw-2026-0001").unwrap() else {
            panic!("an entry is no proposal")
        };
        let other = subject("9", &json!([]));
        let new = NewLink::to(Link::new(relation, "CW-2026-0001".into(), Some(record)), Some(&other));
        let mut subject = subject(id, links);
        (0..2).for_each(|_| new.add_to(&mut subject, "CW-2026-0002"));
        subject.links
    }

    #[test]
    fn a_link_is_added_once_and_never_to_its_own_end() {
        assert_eq!(["1", "9"].map(|id| with_link(id, &json!([])).len()), [1, 0]);
        let by_record =
            |relation| json!([{"relation": relation, "name": "Centre", "record": {"list": "us", "id": "9"}}]);
        assert_eq!(["employed_by", "owns"].map(|relation| with_link("1", &by_record(relation)).len()), [1, 2]);
        for wrong in ["emploied_by=CW-2026-0001", "employed_by", "employed_by=the centre"] {
            assert!(TypedLink::parse(wrong).is_err(), "{wrong}");
        }
    }

    #[test]
    fn a_link_by_name_is_replaced_and_keeps_its_dates() {
        let by_name = |name| json!([{"relation": "employed_by", "name": name, "from": "2013"}]);
        let [replaced] = <[Link; 1]>::try_from(with_link("1", &by_name("Milo Vek"))).unwrap();
        assert_eq!((replaced.name.as_str(), replaced.from), ("CW-2026-0001", "2013".parse().ok()));
        assert_eq!(with_link("1", &by_name("Anna Vek")).len(), 2);
    }
}

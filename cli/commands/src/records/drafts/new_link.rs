//! A link that `comity proposal complete` adds to many texts.

use comity_client::Node;
use comity_client::answer::{Entry, ImportedRecord};
use comity_core::list::EntryId;
use comity_core::list::entry_graph::{Relation, VOCABULARY};
use comity_core::subjects::subject::{Link, Slug, SourceRecord, Subject};
use comity_offline::exit::Exit;
use comity_offline::failure::Failure;

use crate::connection::refusal::CallContext;
use crate::input::typed;

/// A relation, and the record at its other end, as they are typed. An entry is a record of the agreed list.
#[derive(Debug, Clone)]
pub(super) struct TypedLink(Slug, SourceRecord);

impl TypedLink {
    pub(super) fn parse(text: &str) -> Result<Self, String> {
        let (word, target) = text.split_once('=').ok_or("expected a link such as employed_by=CW-2026-0001")?;
        let relation = relation(word)?;
        let record = typed::entry(target).map(|entry| SourceRecord::of_entry(&entry)).or(typed::source_record(target));
        let expected = "expected an entry, or an official record such as us-ofac-sdn:9352, after `=`";
        Ok(Self(relation, record.map_err(|_| expected)?))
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
}

impl NewLink {
    /// Looks up the other end.
    pub(super) async fn find(node: &Node, TypedLink(relation, record): TypedLink) -> Result<Self, Failure> {
        let mut records = vec![record.clone()];
        let name = if let Some(id) = record.entry() {
            let asked = CallContext::about(format!("entry {id}"), "comity list list");
            let entry = Entry::get(node, &id).await.map_err(|error| asked.refused(error))?;
            if !entry.is_listed() {
                let failure = Failure::new(Exit::Conflict, format!("--link: {id} is not on the list any more"));
                return Err(failure.next(format!("comity list show {id}")));
            }
            records.extend(entry.unchecked_text().into_iter().flat_map(|text| text.into_part().subject.source_records));
            id.to_string()
        } else {
            let asked = CallContext::about(format!("record {record}"), "comity import lists");
            let found = ImportedRecord::get(node, &record).await.map_err(|error| asked.refused(error))?;
            let found = found.unchecked().map_err(|error| Failure::error(format!("record {record}: {error}")))?;
            found.subject.primary_name().to_owned()
        };
        Ok(Self { link: Link::new(relation, name, Some(record)), records })
    }

    /// Adds it, unless the subject has it or is its other end. `entry` is the subject's own, if it has one.
    pub(super) fn add_to(&self, subject: &mut Subject, entry: Option<&EntryId>) {
        let mut own = subject.source_records.iter().cloned().chain(entry.map(SourceRecord::of_entry));
        let is_same = |link: &Link| {
            let end = link.number().map(|entry| SourceRecord::of_entry(&entry)).or_else(|| link.record.clone());
            Relation::of(link.relation.as_str()) == Relation::of(self.link.relation.as_str())
                && end.is_some_and(|end| self.records.contains(&end))
        };
        if !own.any(|record| self.records.contains(&record)) && !subject.links.iter().any(is_same) {
            subject.links.push(self.link.clone());
        }
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn a_link_is_added_once_and_never_to_its_own_end() {
        let TypedLink(relation, record) = TypedLink::parse("Employed by=cw-2026-0001").unwrap();
        let records = vec![record.clone(), "us:9".parse().unwrap()];
        let new = NewLink { link: Link::new(relation, "CW-2026-0001".into(), Some(record)), records };
        let links = |id: &str, links| {
            let subject =
                json!({"kind": "person", "names": [], "links": links, "source_records": [{"list": "us", "id": id}]});
            let mut subject: Subject = serde_json::from_value(subject).unwrap();
            (0..2).for_each(|_| new.add_to(&mut subject, None));
            subject.links.len()
        };
        let by_record =
            |relation| json!([{"relation": relation, "name": "Centre", "record": {"list": "us", "id": "9"}}]);
        assert_eq!([links("1", json!([])), links("9", json!([]))], [1, 0]);
        assert_eq!([links("1", by_record("employed_by")), links("1", by_record("owns"))], [1, 2]);
        for wrong in ["emploied_by=CW-2026-0001", "employed_by", "employed_by=the centre"] {
            assert!(TypedLink::parse(wrong).is_err(), "{wrong}");
        }
    }
}

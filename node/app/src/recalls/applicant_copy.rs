//! All that is kept of an own record, for the copy that a person may ask for.

use comity_core::records::document::ReadBody;
use comity_core::sharing::dossier::Addressee;
use comity_core::{Marking, RecordId, RecordKind, SpiffeId, Timestamp, VersionId};
use comity_store::notes::NoteKind;
use comity_store::sharing::outbox::Release;
use serde_json::{Map, Value, json};

use crate::boxed::boxed;
use crate::error::{AppError, InternalError};
use crate::recalls::Recalls;

/// A page ends with the first version that brings it beyond this size.
const PAGE_BYTES: usize = 1_000_000;

/// Some versions of a record.
#[derive(Debug, Clone)]
pub struct ExportedRecord {
    /// The kind of the record's document.
    pub kind: RecordKind,
    /// The versions that the reader is cleared for, the earliest first.
    pub versions: Vec<ExportedVersion>,
    /// The number of the version with which the next page begins.
    pub next: Option<u64>,
    /// Whether the public part of a version was put before all members.
    pub is_tabled: bool,
    /// Whether a loss of this node's store may hide what was sent.
    pub may_have_more_receivers: bool,
    /// The authorities whose dossiers have the record, if they were asked for.
    pub authorities: Vec<Addressee>,
    /// A marking that covers the record, the exported versions and the named dossiers.
    pub marking: Marking,
}

/// One version, with those who were sent it.
#[derive(Debug, Clone)]
#[allow(missing_docs, reason = "a name that says everything needs no comment")]
pub struct ExportedVersion {
    pub version: VersionId,
    pub written: Timestamp,
    pub marking: Marking,
    /// The JSON of its fields.
    pub document: Vec<u8>,
    pub releases: Vec<Release>,
}

impl Recalls {
    /// The versions of an own record from the one with the number `first` on, and who was sent each. Sources and the
    /// authorities with a dossier are there only `with_sources`.
    ///
    /// # Errors
    /// There is none, or this person may not see it.
    #[boxed]
    pub async fn export_record(
        &self,
        person: &SpiffeId,
        id: RecordId,
        first: u64,
        with_sources: bool,
    ) -> Result<ExportedRecord, AppError> {
        let row = self.record_visibility.own_row(person, id).await?;
        let releases = self.store.outbox().releases_of(id).await.map_err(InternalError::Store)?;
        let mut exported = ExportedRecord {
            kind: row.document.kind(),
            versions: Vec::new(),
            next: None,
            is_tabled: !self.with_ballots(id).ballots.is_empty(),
            may_have_more_receivers: self.record_reader.may_have_more_holders(row.created).await?,
            authorities: Vec::new(),
            marking: row.document.marking().clone(),
        };
        let petitioner = self.petitioner_of(id).await?;
        // Versions are numbered among those that the person may see, so that no number tells of a hidden one.
        let mut number = 0;
        let mut bytes = 0;
        let versions = match row.ordinal {
            1 => vec![(row.version, row.written)],
            _ => {
                let all = self.store.records().versions(id).await.map_err(InternalError::Store)?;
                all.into_iter().map(|info| (info.version, info.at)).collect()
            }
        };
        for (version, written) in versions {
            let shown = match version == row.version {
                true => Some(self.record_reader.show_document(person, row.clone()).await?),
                false => self.record_reader.show_version(person, id, version).await?,
            };
            let Some(shown) = shown else { continue };
            number += 1;
            if number < first {
                continue;
            }
            if bytes > PAGE_BYTES {
                exported.next = Some(number);
                break;
            }
            let body = shown.read_body();
            let mut fields = if with_sources { fields_in(&shown.to_json()) } else { fields_of(&json!(body)) };
            // A reply or a covering note is stored as support of the own proposal, which nobody has chosen.
            if matches!(body.upgraded(), ReadBody::Opinion(opinion) if opinion.about.originator() == id.originator()) {
                fields.remove("stance");
            }
            fields.extend(petitioner.iter().map(|name| ("petitioner".to_owned(), json!(name))));
            let document = Value::Object(fields).to_string().into_bytes();
            bytes += document.len();
            exported.marking = exported.marking.combine(shown.marking());
            exported.versions.push(ExportedVersion {
                version,
                written,
                marking: shown.marking().clone(),
                document,
                releases: releases.iter().filter(|release| release.version == version).copied().collect(),
            });
        }
        if with_sources {
            let dossiers = self.dossiers.addressees_of(Some(person), id).await?;
            exported.marking = dossiers.markings.iter().fold(exported.marking, |all, next| all.combine(next));
            exported.authorities = dossiers.into_named();
        }
        Ok(exported)
    }

    /// Who wrote a request for delisting. That is kept beside the record, so that it is never shared.
    async fn petitioner_of(&self, id: RecordId) -> Result<Option<String>, AppError> {
        if id.kind() != RecordKind::Opinion {
            return Ok(None);
        }
        let notes = self.store.notes().last_of(NoteKind::Petitioner, &[id.to_string()]).await;
        Ok(notes.map_err(InternalError::Store)?.pop().map(|note| String::from_utf8_lossy(&note.document).into_owned()))
    }
}

fn fields_in(document: &[u8]) -> Map<String, Value> {
    serde_json::from_slice(document).unwrap_or_default()
}

/// A body is an object with one field, which is named after its kind.
fn fields_of(body: &Value) -> Map<String, Value> {
    body.as_object().and_then(|kinds| kinds.values().next()?.as_object().cloned()).unwrap_or_default()
}

#[cfg(test)]
mod tests {
    use comity_core::RecordKind;
    use comity_core::testing::member;
    use serde_json::json;

    use crate::recalls::take_back_tests::{Partner, node, shared};
    use crate::test_node::{operator, person, proposal};
    use crate::{DelistingOutcome, NewDelistingRequest};

    #[tokio::test]
    async fn each_version_comes_with_its_receivers_within_the_clearance_and_sources_only_if_asked_for() {
        let node = node().await;
        let record = shared(&node, "secret").await;
        Partner::of(&node, "DE").fetch().await;
        let mut later: serde_json::Value = proposal("Second").replace("confidential", "restricted").parse().unwrap();
        later["sources"] = json!([{"description": "An informer"}]);
        node.edit(record, &later.to_string()).await;
        let has_source = |document: &[u8]| String::from_utf8_lossy(document).contains("An informer");

        let all = node.recalls.export_record(&operator(), record, 0, false).await.unwrap();
        let receivers = all.versions.iter().map(|it| Vec::from_iter(it.releases.iter().map(|sent| sent.party)));
        assert_eq!(Vec::from_iter(receivers), [vec![member("DE")], vec![]]);
        assert_eq!(all.marking.tier, comity_core::Tier::Secret);
        assert!(!has_source(&all.versions[1].document));

        let low = node.recalls.export_record(&person("operator", "low"), record, 0, true).await.unwrap();
        assert_eq!(low.marking.tier, comity_core::Tier::Restricted);
        assert!(matches!(&low.versions[..], [only] if has_source(&only.document) && only.releases.is_empty()));
    }

    #[tokio::test]
    async fn a_request_for_delisting_has_its_petitioner_and_a_reply_has_no_stance() {
        let node = node().await;
        let text_of = async |id| {
            let mut exported = node.recalls.export_record(&operator(), id, 0, false).await.unwrap();
            String::from_utf8(exported.versions.remove(0).document).unwrap()
        };
        let about = node.draft().await.id;
        let entry = crate::approvals::link_tests::table(&node, about, None).await;
        let day = comity_system::now().to_jiff().to_zoned_datetime(jiff::tz::TimeZone::UTC).date();
        let new = NewDelistingRequest { entry, received: day, due: day, note: String::new(), from: "Ilka Tern".into() };
        let DelistingOutcome::Done(request) = node.delistings.register_delisting(&operator(), new).await.unwrap()
        else {
            panic!("a request on an own entry needs no approval")
        };
        assert!(text_of(request).await.contains(r#""petitioner":"Ilka Tern""#));

        let reply = json!({"marking": {"tier": "restricted"}, "about": about, "stance": "support", "text": "Doubts."});
        let reply = reply.to_string();
        let stored = node.records.editor.create_record(&operator(), RecordKind::Opinion, reply.as_bytes(), None).await;
        let text = text_of(stored.unwrap().id).await;
        assert!(text.contains("Doubts."), "{text}");
        assert!(!text.contains("stance"), "{text}");
    }

    #[tokio::test]
    async fn a_proposal_stays_tabled_when_its_ballot_has_closed() {
        let node = node().await;
        let record = node.draft().await.id;
        node.approve(node.ballots.requests.request_tabling(&operator(), record, None, None).await.unwrap()).await;
        let ballot = node.records.reader.ballot_of(record).unwrap().to_string();
        let vote =
            node.ballots.requests.request_vote(&operator(), &ballot, comity_core::list::Choice::No, None, false).await;
        node.approve(vote.unwrap()).await;
        assert!(node.recalls.export_record(&operator(), record, 0, false).await.unwrap().is_tabled);
    }
}

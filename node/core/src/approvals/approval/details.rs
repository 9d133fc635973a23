//! The details that an approver sees: the action, the old and the new text, and the partners affected.

use serde::{Deserialize, Serialize};
use serde_json::Value;

use crate::approvals::action::Action;
use crate::list::consolidated_text::{Amendment, ConsolidatedText, MergerInputs};
use crate::list::{Choice, Measure, Motion};
use crate::members::member::MemberId;
use crate::personal_data::erasure::{ErasureResidue, PlannedErasure};
use crate::records::document::{CoveringNote, Document, Stance};
use crate::records::proposal::PublicPart;
use crate::records::record::{RecordId, RecordKind};
use crate::sharing::dossier::Addressee;
use crate::sharing::policy_preview::{GainedRecords, PolicyPreview};
use crate::sharing::release_preview::ReleasePreview;
use crate::sharing::view::ViewName;
use crate::values::canonical::{self, Hex32};
use crate::values::digest::sha256;

/// INVARIANT: unknown fields are refused at every level, so that a client that reads these fields has seen everything.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Details {
    pub action: Action,
    /// What it is about, in the version that is decided on: one record, or one page of many.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub records: Vec<RecordDetails>,
    /// What the ballot that it acts on decides.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub motion: Option<Motion>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub public_part: Option<PublicPart>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub statement: Option<String>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub change: Option<Change>,
    /// What each affected partner sees under the policies in force.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub reaches: Vec<ReleasePreview>,
    /// How many more records a policy affects than are listed.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub reaches_more: Option<u64>,
    /// The parties that get the tabled text or the recall, regardless of policies.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub parties: Vec<MemberId>,
    /// Records and policies that changed after the request. While the action waits, their newer version is shown, and
    /// it can no longer be approved.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub changed_since: Vec<String>,
    /// How its ballot ended, in English, if that has closed. The action can then no longer be approved.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub ballot_closed: Option<String>,
    /// The choice of another vote of this member that came first. This vote would then not count.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub voted_since: Option<Choice>,
    /// For a policy for several partners: what it replaces and changes for each.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub policies: Vec<PolicyPreview>,
    /// For a policy for several partners: the records of which partners would see more.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub gained: Option<GainedRecords>,
    /// For a recall: those for whom the record was approved in a dossier.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub dossiers: Vec<Addressee>,
    /// For an erasure that waits: what it will not remove.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub remains: Vec<ErasureResidue>,
    /// For an erasure of several records that waits.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub erasures: Vec<PlannedErasure>,
    /// What mergers have brought to the entry that it is about, while it waits. It travels beside the JSON, which
    /// released readers must still understand.
    #[serde(skip)]
    pub supplies: MergerInputs,
}

impl Details {
    pub fn new(action: Action) -> Self {
        Self {
            action,
            records: Vec::new(),
            motion: None,
            public_part: None,
            statement: None,
            change: None,
            reaches: Vec::new(),
            reaches_more: None,
            parties: Vec::new(),
            changed_since: Vec::new(),
            ballot_closed: None,
            voted_since: None,
            policies: Vec::new(),
            gained: None,
            dossiers: Vec::new(),
            remains: Vec::new(),
            erasures: Vec::new(),
            supplies: MergerInputs::default(),
        }
    }

    /// `None` if they have anything that this version does not know. The answer to a request or a decision has only
    /// the action.
    pub fn from_json(json: &[u8]) -> Option<Self> {
        serde_json::from_slice(json).ok().or_else(|| canonical::from_slice(json).ok().map(Self::new))
    }

    /// Changes whenever the JSON does.
    pub fn etag(&self) -> String {
        Hex32(sha256(&canonical::to_vec(self))).to_string()
    }

    /// How many records are shown and how many are approved, if not all are shown.
    pub fn partly_shown(&self) -> Option<(usize, usize)> {
        let (shown, all) = (self.records.len(), self.action.records_with_documents().len());
        (1..all).contains(&shown).then_some((shown, all))
    }

    /// Whether the text of its ballot or entry is missing. A text is erased if it was not adopted, or was annulled.
    pub fn lacks_text(&self) -> bool {
        let about = self.action.about();
        (about.ballot.is_some() || about.entry.is_some()) && self.public_part.is_none() && self.statement.is_none()
    }

    /// What it changes in an entry, if it tables an amendment or answers one.
    pub fn amendment(&self) -> Option<Amendment> {
        let (before, tabled) = self.change.as_ref()?.public_parts();
        Some(Amendment::new(ConsolidatedText::new(before?, self.supplies.clone()), tabled?))
    }

    /// The text of the entry that it acts on without a ballot, as a measure or a review does.
    pub fn entry_text(&self) -> Option<ConsolidatedText> {
        let about = self.action.about();
        let voted = self.public_part.clone().filter(|_| about.ballot.is_none() && about.records.is_empty())?;
        Some(ConsolidatedText::new(voted, self.supplies.clone()))
    }

    /// The text that is tabled, or that of the ballot or entry that is acted on.
    pub fn new_text(&self) -> Option<PublicPart> {
        match self.change.as_ref().filter(|change| change.after.is_some()) {
            Some(change) => change.public_parts().1,
            None => self.public_part.clone(),
        }
    }
}

/// A record as an approver is shown it.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct RecordDetails {
    pub id: RecordId,
    pub kind: RecordKind,
    /// The whole document of an own record, or as much of a partner's as was received.
    pub document: Value,
}

impl RecordDetails {
    /// How much of the record it has at this member's node, in the words of the access log. Of a partner's record an
    /// approval never has the sources.
    pub fn view_at(&self, member: MemberId) -> ViewName {
        match &self.document {
            _ if self.id.originator() == member => ViewName::ReadSources,
            Value::Null => ViewName::Discover,
            _ => ViewName::Read,
        }
    }

    /// `None` for a partner's record, and for a document that this version cannot read.
    pub fn own_document(&self) -> Option<Document> {
        Document::from_json(self.kind, &canonical::to_vec(&self.document)).ok().map(Document::upgraded)
    }

    /// Whether it is a member's answer to partners about its own proposal. That is stored as an opinion with the stance `support`.
    pub fn is_answer(&self) -> bool {
        matches!(self.own_document(), Some(Document::Opinion(opinion))
            if opinion.stance == Stance::Support
                && opinion.about.originator() == self.id.originator()
                && opinion.covering_note().is_none())
    }

    /// The covering note that it is, if it is one.
    pub fn covering_note(&self) -> Option<CoveringNote> {
        let Some(Document::Opinion(opinion)) = self.own_document() else { return None };
        opinion.covering_note().filter(|_| opinion.about.originator() == self.id.originator())
    }
}

/// The current text and the one that would replace it: public parts, measures, policies or clearances.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Change {
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub before: Option<Value>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub after: Option<Value>,
}

impl Change {
    /// In `after` of a declared loss: the number of own records within the reader's clearance, if they get counts.
    pub const RECORDS: &str = "records";
    /// In `after` of a declared loss: the time of the last leaf of the access log that the restored store has.
    pub const NEWEST_LEAF: &str = "newest_leaf";

    /// Takes these two out of a declared loss, and leaves its clearances and policies.
    pub fn take_store_figures(&mut self) -> (Option<u64>, Option<crate::Timestamp>) {
        let mut take = |name: &str| self.after.as_mut()?.as_object_mut()?.remove(name);
        let records = take(Self::RECORDS).and_then(|count| count.as_u64());
        (records, take(Self::NEWEST_LEAF).and_then(|at| serde_json::from_value(at).ok()))
    }

    /// The old and the new text, where they are public parts.
    pub fn public_parts(&self) -> (Option<PublicPart>, Option<PublicPart>) {
        let read = |text: &Option<Value>| serde_json::from_value(text.clone()?).ok();
        (read(&self.before), read(&self.after))
    }

    /// The measure that is ended.
    pub fn measure_before(&self) -> Option<Measure> {
        serde_json::from_value(self.before.clone()?).ok()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const ACTION: &str = r#"{"hold_copy":{"record":"FR-P-0000000000000000"}}"#;

    fn released() -> String {
        let record = r#"{"id":"FR-P-0000000000000000","kind":"proposal","document":{"a":1}}"#;
        let reach =
            |sees: &str| format!(r#"{{"party":"DE","record":"FR-P-0000000000000000","sees":{sees},"missing":[]}}"#);
        format!(
            r#"{{"action":{ACTION},"records":[{record}],"statement":"s","change":{{"after":"t"}},"reaches":[{},{}],"reaches_more":2,"parties":["CA"],"changed_since":["policy/DE"],"ballot_closed":"adopted","voted_since":"no"}}"#,
            reach("null"),
            reach(r#""read_sources""#)
        )
    }

    #[test]
    fn the_details_of_released_nodes_keep_their_bytes() {
        let details = Details::from_json(released().as_bytes()).unwrap();
        assert_eq!(String::from_utf8(canonical::to_vec(&details)).unwrap(), released());
        assert_eq!(Details::from_json(ACTION.as_bytes()), Some(Details::new(details.action)));
    }

    #[test]
    fn details_with_anything_unknown_are_not_read() {
        for (known, newer) in [
            (r#""statement""#, r#""also":1,"statement""#),
            (r#""hold_copy":{"#, r#""hold_copy":{"also":1,"#),
            ("hold_copy", "sell_copy"),
            (r#""kind""#, r#""also":1,"kind""#),
            (r#""after""#, r#""also":1,"after""#),
            (r#""sees":null"#, r#""sees":null,"also":1"#),
            ("read_sources", "write"),
        ] {
            assert_eq!(Details::from_json(released().replace(known, newer).as_bytes()), None, "{newer}");
        }
    }
}

//! Which accesses a search finds, on a node and in a file.

use comity_core::audit::access::{AccessRecord, Outcome};
use comity_core::{MemberId, Role, SpiffeId};
use comity_proto::v1;
use jiff::Timestamp;

use crate::wire::{text_or_empty, to_wire};

/// An access must match every field that is set.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct AccessFilter {
    pub who: Option<SpiffeId>,
    pub role: Option<Role>,
    pub member: Option<MemberId>,
    /// A whole name such as `RecordService/GetRecord`, or its beginning and `*`.
    pub action: Option<String>,
    pub outcome: Option<Outcome>,
    /// An id or a name, exactly as the log has it.
    pub resource: Option<String>,
    /// The period includes both of its ends.
    pub since: Option<Timestamp>,
    pub until: Option<Timestamp>,
}

impl AccessFilter {
    pub(super) fn to_proto(&self) -> v1::AccessRecordFilter {
        v1::AccessRecordFilter {
            who: text_or_empty(self.who.as_ref()),
            role: text_or_empty(self.role),
            member: text_or_empty(self.member),
            action: text_or_empty(self.action.as_ref()),
            outcome: text_or_empty(self.outcome.map(Outcome::as_str)),
            resource: text_or_empty(self.resource.as_ref()),
            since: self.since.map(to_wire),
            until: self.until.map(to_wire),
        }
    }

    /// By the same rules as on a node, which ignores an empty text.
    pub(super) fn matches(&self, record: &AccessRecord) -> bool {
        let is_action = |action: &str| match action.strip_suffix('*') {
            Some(beginning) => record.action.starts_with(beginning),
            None => action.is_empty() || record.action == action,
        };
        let is_touched = |id: &str| id.is_empty() || record.touched.iter().any(|touched| touched.resource == id);
        let at = comity_core::Timestamp::from_jiff;
        self.action.as_deref().is_none_or(is_action)
            && self.who.as_ref().is_none_or(|who| record.who.as_ref() == Some(who))
            && self.role.is_none_or(|role| record.who.as_ref().map(SpiffeId::role) == Some(role))
            && self.member.is_none_or(|member| record.member == Some(member))
            && self.outcome.is_none_or(|outcome| record.outcome == outcome)
            && self.resource.as_deref().is_none_or(is_touched)
            && self.since.is_none_or(|since| record.at >= at(since))
            && self.until.is_none_or(|until| record.at <= at(until))
    }
}

#[cfg(test)]
mod tests {
    use comity_core::audit::access::AccessedResource;

    use super::*;

    fn access(second: i64, who: &str, action: &str, touched: Vec<AccessedResource>) -> AccessRecord {
        let at = comity_core::Timestamp::from_micros(1_800_000_000_000_000 + second * 1_000_000).unwrap();
        let who = (!who.is_empty()).then(|| format!("spiffe://fr.comity.example/{who}").parse().unwrap());
        AccessRecord { who, member: "FR".parse().ok(), touched, ..AccessRecord::new(at, "10.0.0.1:5", action) }
    }

    #[test]
    fn an_access_must_match_every_field_of_the_filter() {
        let found = access(5, "operator/desk-1", "RecordService/GetRecord", vec![AccessedResource::resource("R-1")]);
        let at = |record: &AccessRecord| Some(record.at.to_jiff());
        let wanted = AccessFilter {
            who: Some("spiffe://fr.comity.example/operator/desk-1".parse().unwrap()),
            role: Some("operator".parse().unwrap()),
            member: Some("FR".parse().unwrap()),
            action: Some("RecordService/*".into()),
            outcome: Some(Outcome::Allowed),
            resource: Some("R-1".into()),
            since: at(&found),
            until: at(&found),
        };
        assert!(wanted.matches(&found) && AccessFilter::default().matches(&found));
        let (earlier, later) = (access(4, "", "x", vec![]), access(6, "", "x", vec![]));
        for other in [
            AccessFilter { who: Some("spiffe://fr.comity.example/operator/desk-2".parse().unwrap()), ..wanted.clone() },
            AccessFilter { role: Some("approver".parse().unwrap()), ..wanted.clone() },
            AccessFilter { member: Some("DE".parse().unwrap()), ..wanted.clone() },
            AccessFilter { action: Some("RecordService".into()), ..wanted.clone() },
            AccessFilter { outcome: Some(Outcome::Denied), ..wanted.clone() },
            AccessFilter { resource: Some("R-2".into()), ..wanted.clone() },
            AccessFilter { since: at(&later), ..wanted.clone() },
            AccessFilter { until: at(&earlier), ..wanted.clone() },
        ] {
            assert!(!other.matches(&found), "{other:?}");
        }
    }
}

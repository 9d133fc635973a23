//! The terms on which a party is given a record, and what is kept of them when its share ends.
//!
//! INVARIANT: no party gets looser terms than its last copy had, unless both people were shown that.

use serde::{Deserialize, Serialize};

use crate::records::document::{IntendedUse, Purpose};
use crate::values::canonical::Hex32;
use crate::{RecordId, Timestamp, VersionId};

/// The terms of a share, a grant or a copy. The default has no purpose and no end.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct ShareTerms {
    /// The purpose, which only a grant has.
    pub purpose: Option<Purpose>,
    pub until: Option<Timestamp>,
}

/// The terms on which a party last had a record, apart from any share in force.
///
/// INVARIANT: they lack the text of the purpose, which must go when its grant is erased.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct EndedTerms {
    /// The version that was shared. The terms keep its marking.
    pub version: VersionId,
    pub intended_use: Option<IntendedUse>,
    pub until: Option<Timestamp>,
    /// Whether the terms had a purpose. `None` if they were kept by 0.7.0, which did not note that.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub has_purpose: Option<bool>,
    /// The grant that has the text of the purpose, if that is known.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub grant: Option<RecordId>,
    /// When the party reported them after a restore. They are then newer than a share beside them.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub reported: Option<Timestamp>,
    /// The digest of the purpose and the end of a grant that is erased. It recognises the copy that a party may still
    /// have by that grant.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub erased_grant: Option<Hex32>,
}

/// All that a store knows of the terms of one party for one record. A new share replaces both.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct KnownTerms {
    /// The terms of the party's share, which may have expired.
    pub share: Option<ShareTerms>,
    pub kept: Option<EndedTerms>,
}

impl ShareTerms {
    /// Creates terms from the text of a purpose as it passes between nodes, which begins with the use.
    pub fn new(purpose: Option<&str>, until: Option<Timestamp>) -> Self {
        Self { purpose: purpose.map(Purpose::from_text), until }
    }

    pub fn intended_use(&self) -> Option<IntendedUse> {
        self.purpose.as_ref()?.intended_use
    }

    /// Whether these end later than the earlier ones, or lack their purpose or use.
    pub fn loosens(&self, earlier: &Self) -> bool {
        let ends_later = earlier.until.is_some_and(|end| self.until.is_none_or(|until| until > end));
        ends_later || (earlier.purpose.is_some() && self.purpose != earlier.purpose)
    }

    /// What is kept of them once the share of this version ends. `None` if they have no purpose and no end.
    pub fn ended(&self, version: VersionId) -> Option<EndedTerms> {
        (*self != Self::default()).then(|| EndedTerms {
            version,
            intended_use: self.intended_use(),
            until: self.until,
            has_purpose: Some(self.purpose.is_some()),
            grant: None,
            reported: None,
            erased_grant: None,
        })
    }
}

impl EndedTerms {
    /// Whether these terms differ from the new ones, or are not known to be the same. `purpose` is that of their grant,
    /// while the grant is stored.
    fn differ_from(&self, new: &ShareTerms, purpose: Option<&Purpose>) -> bool {
        let is_same_purpose = match &new.purpose {
            None => self.has_purpose == Some(false),
            Some(new) => purpose == Some(new),
        };
        !is_same_purpose || self.until != new.until
    }
}

impl KnownTerms {
    /// What is kept when the share of this version ends. What the party has reported counts more than a restored share.
    pub fn kept_at_end(&self, version: VersionId) -> Option<EndedTerms> {
        match &self.share {
            Some(share) if self.kept.is_none_or(|kept| kept.reported.is_none()) => share.ended(version),
            Some(_) | None => self.kept,
        }
    }

    /// What is kept when the party proves that it has a copy on these terms.
    pub fn kept_at_report(&self, copy: &ShareTerms, version: VersionId, at: Timestamp) -> Option<EndedTerms> {
        if self.share.is_some() && !self.would_loosen(copy) {
            return None;
        }
        copy.ended(version).map(|terms| EndedTerms { reported: Some(at), ..terms }).or(self.kept)
    }

    /// Whether the share would give looser terms than a reported copy has. It must then be paused, even if it was
    /// approved after the restore: nobody could be shown the terms of the copy then.
    pub fn would_loosen(&self, copy: &ShareTerms) -> bool {
        self.share.as_ref().is_some_and(|share| share.loosens(copy))
    }

    /// The terms that people must be shown before they give the record on new ones. `is_paused` says that a restore has
    /// paused the share: beside such a share, 0.7.0 kept reported terms without marking them. `kept_purpose` is that of
    /// [`EndedTerms::grant`].
    #[must_use]
    pub fn replaced_by(self, new: &ShareTerms, is_paused: bool, kept_purpose: Option<&Purpose>) -> Self {
        let is_newest = |kept: &EndedTerms| self.share.is_none() || kept.reported.is_some() || is_paused;
        let kept = self.kept.filter(|kept| is_newest(kept) && kept.differ_from(new, kept_purpose));
        let share = self.share.filter(|share| share != new && *share != ShareTerms::default());
        Self { share, kept }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const VERSION: VersionId = VersionId::new([1; 16]);
    const LEAD: &str = "[Use: as a lead only, not in proceedings] an inquiry";

    /// Every use, with and without an end.
    fn all_terms() -> Vec<ShareTerms> {
        let purposes =
            [None, Some("an inquiry"), Some("a trial"), Some(LEAD), Some("[Use: in proceedings] an inquiry")];
        let ends = [None, Timestamp::from_micros(1), Timestamp::from_micros(2)];
        purposes.into_iter().flat_map(|purpose| ends.map(|until| ShareTerms::new(purpose, until))).collect()
    }

    #[test]
    fn terms_are_shown_exactly_if_they_differ_whether_or_not_their_share_has_ended() {
        for earlier in all_terms() {
            let in_force = KnownTerms { share: Some(earlier.clone()), kept: None };
            let ended = KnownTerms { share: None, kept: in_force.kept_at_end(VERSION) };
            for new in all_terms() {
                let must_be_shown = earlier != new && earlier != ShareTerms::default();
                for known in [in_force.clone(), ended.clone()] {
                    let is_shown = known.replaced_by(&new, false, earlier.purpose.as_ref()) != KnownTerms::default();
                    assert_eq!(is_shown, must_be_shown, "{earlier:?} replaced by {new:?}");
                }
            }
        }
    }

    #[test]
    fn a_purpose_whose_text_is_erased_is_never_taken_for_the_same() {
        let terms = ShareTerms::new(Some("an inquiry"), None);
        let known = KnownTerms { share: None, kept: terms.ended(VERSION) };
        assert_eq!(known.clone().replaced_by(&terms, false, None), known);
    }

    #[test]
    fn terms_that_an_older_version_kept_are_shown_unless_they_are_known_to_be_the_same() {
        let until = Timestamp::from_micros(1);
        let new = ShareTerms::new(None, until);
        let kept = new.ended(VERSION).map(|terms| EndedTerms { has_purpose: None, ..terms });
        assert_eq!(KnownTerms { share: None, kept }.replaced_by(&new, false, None).kept, kept);
        let beside_a_share = KnownTerms { share: Some(ShareTerms::default()), kept };
        assert_eq!(beside_a_share.clone().replaced_by(&new, false, None).kept, None);
        assert_eq!(beside_a_share.replaced_by(&new, true, None).kept, kept);
    }
}

//! What a clerk must know of a dossier whose signature holds, as one heading.

use comity_core::Timestamp;
use comity_core::export::PublishedStatus;
use comity_core::list::Ground;

use crate::remark::TimeFormat;

/// The verdicts on a proven dossier. Of several that apply, the first counts.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Standing {
    /// The entry was delisted or annulled.
    OffTheList,
    /// A thief of the key could have signed it.
    Unconfirmed,
    Changed,
    Unchanged,
}

/// Why a list does not confirm the signer.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Doubt {
    NoList,
    /// The list has the bytes of the dossier's own proof.
    OwnProof,
    OldList,
    /// The list was cosigned later than it is now, by the reader's clock.
    FutureList,
    ReplacedKey,
}

/// What the list has changed. Of several, the last counts.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Changed {
    Sender,
    Network,
    Entry,
}

#[derive(Debug, Clone)]
pub(crate) struct Findings {
    /// Until when the list that confirms the signer was current.
    pub(crate) confirmed: Result<Timestamp, Doubt>,
    /// The status of the entry, or of the one into which it was merged.
    pub(crate) status: PublishedStatus,
    pub(crate) changed: Option<Changed>,
}

impl Findings {
    pub(crate) fn standing(&self) -> Standing {
        if self.status != PublishedStatus::Listed {
            Standing::OffTheList
        } else if self.confirmed.is_err() {
            Standing::Unconfirmed
        } else if self.changed.is_some() {
            Standing::Changed
        } else {
            Standing::Unchanged
        }
    }

    /// Scripts look for its first word.
    pub(crate) fn heading(&self, time: TimeFormat) -> String {
        match (self.confirmed, self.news()) {
            (Ok(as_of), None) => format!("PROVEN: genuine, and unchanged as of {}", time(as_of)),
            (Ok(_), Some(news)) => format!("PROVEN: genuine, but {news}"),
            (Err(doubt), None) => format!("PROVEN: signed, but NOT CONFIRMED: {}", doubt.in_words()),
            (Err(doubt), Some(news)) => format!("PROVEN: signed, and {news}. NOT CONFIRMED: {}", doubt.in_words()),
        }
    }

    fn news(&self) -> Option<String> {
        if self.status != PublishedStatus::Listed {
            return Some(format!("the entry was {}", status_in_words(&self.status)));
        }
        let what = match self.changed? {
            Changed::Sender => "the sender's address",
            Changed::Network => "the entry's network",
            Changed::Entry => "the entry",
        };
        Some(format!("{what} has CHANGED since"))
    }
}

impl Doubt {
    const fn in_words(self) -> &'static str {
        match self {
            Self::NoList => "today's list is missing",
            Self::OwnProof => "the list is the same as the dossier's own proof",
            Self::OldList => "the list is over a week old",
            Self::FutureList => "the list is dated in this computer's future, so check its clock",
            Self::ReplacedKey => "the key that signed it was replaced",
        }
    }
}

/// An entry's status in words, with the ground of a delisting if the proof has it.
pub(crate) fn status_in_words(status: &PublishedStatus) -> String {
    match status {
        PublishedStatus::Listed => "listed",
        PublishedStatus::Merged(into) => return format!("merged into {into}"),
        PublishedStatus::Withheld => "ANNULLED, on a ground that this list does not have yet",
        PublishedStatus::Delisted(Ground::CourtAnnulment) => "ANNULLED by a court",
        PublishedStatus::Delisted(Ground::MistakenIdentity) => "ANNULLED: the wrong person or organisation was listed",
        PublishedStatus::Delisted(Ground::Death) => "DELISTED: its subject has died, or was dissolved",
        PublishedStatus::Delisted(Ground::CriteriaNoLongerMet) => "DELISTED: its subject no longer meets the criteria",
        PublishedStatus::Delisted(Ground::Other) => "DELISTED, for a reason that the published list gives",
    }
    .to_owned()
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use super::*;

    #[test]
    fn no_finding_hides_another_and_only_a_confirmed_dossier_is_called_genuine() {
        let doubts = [Doubt::NoList, Doubt::OwnProof, Doubt::OldList, Doubt::FutureList, Doubt::ReplacedKey];
        let statuses = Ground::ALL.map(PublishedStatus::Delisted).into_iter();
        let statuses = statuses.chain([PublishedStatus::Listed, PublishedStatus::Withheld]);
        let mut headings = BTreeSet::new();
        for status in statuses {
            for confirmed in doubts.map(Err).into_iter().chain([Ok(Timestamp::MAX)]) {
                for changed in [None, Some(Changed::Sender), Some(Changed::Network), Some(Changed::Entry)] {
                    let findings = Findings { confirmed, status: status.clone(), changed };
                    let heading = findings.heading(|_| "today".to_owned());
                    let is_listed = status == PublishedStatus::Listed;
                    assert!(heading.starts_with("PROVEN: "), "{heading}");
                    assert_eq!(heading.contains("genuine"), confirmed.is_ok(), "{heading}");
                    assert_eq!(heading.contains("NOT CONFIRMED"), confirmed.is_err(), "{heading}");
                    assert_eq!(heading.contains("CHANGED"), is_listed && changed.is_some(), "{heading}");
                    assert_eq!(heading.contains("unchanged"), findings.standing() == Standing::Unchanged, "{heading}");
                    assert_eq!(findings.standing() == Standing::OffTheList, !is_listed);
                    headings.insert(heading);
                }
            }
        }
        // Each ground has its own words.
        assert_eq!(headings.len(), (6 + 4) * 6);
    }
}

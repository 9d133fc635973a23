//! What a clerk must know of a dossier whose signature holds, as one heading.

use std::fmt;

use comity_core::Timestamp;
use comity_core::list::Ground;
use comity_core::list::export::PublishedStatus;

use crate::list_standing::ListDoubt;
use crate::remark::{Advice, TimeFormat};
use crate::tone::Tone;

/// Why a list does not confirm the signer.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Doubt {
    NoList,
    /// The list has nothing that the dossier's own proof lacks.
    NoLaterList,
    List(ListDoubt),
    ReplacedKey,
}

/// What the list has changed. Of several, the last counts.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum EntryChangeKind {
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
    pub(crate) changed: Option<EntryChangeKind>,
}

impl Findings {
    /// Of several findings, the first of these counts.
    pub(crate) fn tone(&self) -> Tone {
        if self.status != PublishedStatus::Listed {
            Tone::OffTheList
        } else if self.confirmed.is_err() {
            Tone::Caution
        } else if self.changed.is_some() {
            Tone::Changed
        } else {
            Tone::Good
        }
    }

    /// INVARIANT: only a dossier that can be relied on is called PROVEN, because scripts look for that word.
    pub(crate) fn heading(&self, time: TimeFormat) -> String {
        match (self.confirmed, self.changed) {
            _ if self.tone() == Tone::OffTheList => {
                format!("OFF THE LIST: the entry was {}", status_in_words(&self.status))
            }
            (Err(doubt), _) => format!("NOT CONFIRMED: the dossier is signed, but {doubt}"),
            (Ok(_), Some(changed)) => format!("CHANGED: {changed} has changed since this genuine dossier"),
            (Ok(as_of), None) => format!("PROVEN: genuine, and unchanged as of {}", time(as_of)),
        }
    }

    /// A second finding, which the heading leaves out.
    pub(crate) fn beside_heading(&self) -> Option<String> {
        let doubt = self.confirmed.err()?;
        match self.tone() {
            Tone::OffTheList => Some(format!("the dossier is NOT CONFIRMED: {doubt}")),
            _ => self.changed.map(|changed| format!("{changed} has CHANGED since")),
        }
    }

    /// What to do unless the dossier can be relied on.
    pub(crate) fn advice(&self) -> Option<Advice> {
        match (self.tone(), self.confirmed) {
            (Tone::Good, _) => None,
            (Tone::Caution, Err(doubt)) => Some(doubt.advice()),
            _ => Some(Advice::Plain("read what has changed, and ask the ministry before you use the dossier")),
        }
    }
}

impl Doubt {
    pub(crate) const fn advice(self) -> Advice {
        match self {
            Self::NoList => Advice::AddTodaysList,
            Self::NoLaterList => Advice::Plain(
                "fetch the list from a member, and never take it from the dossier. The members countersign it \
                 about once an hour, so a new dossier is confirmed only after that",
            ),
            Self::List(doubt) => doubt.advice(),
            Self::ReplacedKey => Advice::Plain("ask the ministry that sent it to confirm its sha256"),
        }
    }
}

impl fmt::Display for Doubt {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::NoList => f.write_str("today's list is missing"),
            Self::NoLaterList => f.write_str("no later list has been countersigned yet, or you gave an earlier one"),
            Self::List(doubt) => doubt.fmt(f),
            Self::ReplacedKey => f.write_str("the key that signed it was replaced"),
        }
    }
}

impl fmt::Display for EntryChangeKind {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Self::Sender => "the sender's address",
            Self::Network => "the entry's network",
            Self::Entry => "the entry",
        })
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

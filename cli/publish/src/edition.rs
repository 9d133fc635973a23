//! The editions of a published folder, and how their data files differ.

use std::borrow::Cow;

use comity_core::list::consolidated_text::ConsolidatedText;
use comity_core::list::export::PublicList;
use comity_core::list::{EntryId, Measure, MeasureStanding};
use comity_core::records::proposal::PublicPart;
use comity_core::subjects::subject::Identifier;
use comity_core::values::edtf::PartialDate;
use comity_core::{MemberId, Timestamp};

/// A member, its measure, and the date on which the member ended it.
pub(crate) type MemberMeasure<'a> = (MemberId, &'a Measure, Option<PartialDate>);

/// The version of the data files. The index names it.
///
/// INVARIANT: the data files of a released edition keep their bytes for ever, and all are released. A change to a data
/// file needs a new one, and is written like `if edition >= Edition::Tenth`. The site has its own version.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Edition {
    /// Every measure that was not ended is in force. There is no site.
    First = 1,
    /// A measure is not in force if it begins later, has passed its last day, or imposes nothing. `targets.simple.csv`
    /// has a column for programmes. The feed names former entries.
    Fifth = 5,
    /// Only members that voted yes are named as agreeing. Forged documents are called so. A text never splits a line.
    Sixth = 6,
    /// The site has the design of the console. Links are typed edges that end at entries, and are in `links.csv`.
    Seventh = 7,
    /// The events of one attack have a common key, and a successor is a `Succession`. Files have the fields of
    /// document version 4.
    Eighth = 8,
    /// Nothing but the proof has the texts of an entry that was merged into a wholly erased one. The ids of all
    /// measures are valid in FollowTheMoney. An entry has the names and numbers of those that were merged into it.
    Ninth = 9,
    /// An amendment also makes the merged copy of a name weak, or that of a number forged, and the site has the whole
    /// text, too. The feed calls an ended measure replaced if another one of its member is in force, which is a guess.
    Tenth = 10,
    /// The feed and the site say only that a measure has ended.
    Eleventh = 11,
}

impl Edition {
    /// The edition in which every folder is published. The others are only proven.
    pub const NEWEST: Self = Self::Eleventh;

    /// What the index says if the folder has the data files of edition 11, and a site that names its own version.
    /// Version 0.8.0 would stop at an edition 11 whose pages are not its own.
    pub const WITH_SITE: u32 = 12;

    /// Whether it can say all that a list under this version of the rules can.
    pub(crate) fn fits_rules(self, version: u32) -> bool {
        self >= Self::Eighth || version < 4
    }

    /// Its number in `index.json`.
    pub const fn number(self) -> u32 {
        self as u32
    }

    /// `None` for an edition that this version does not know.
    pub fn of(number: u32) -> Option<Self> {
        let all = [
            Self::First,
            Self::Fifth,
            Self::Sixth,
            Self::Seventh,
            Self::Eighth,
            Self::Ninth,
            Self::Tenth,
            Self::Eleventh,
        ];
        let number = if number == Self::WITH_SITE { Self::Eleventh.number() } else { number };
        all.into_iter().find(|edition| edition.number() == number)
    }

    /// Whether no text of an entry is shown, whatever the proof has.
    pub(crate) fn hides_texts(self, list: &PublicList, id: &EntryId) -> bool {
        list.is_annulled(id) || (self >= Self::Ninth && list.is_wholly_erased(id))
    }

    /// What the files have of an entry's text.
    pub(crate) fn part_of(self, text: &ConsolidatedText) -> Cow<'_, PublicPart> {
        if self >= Self::Tenth {
            Cow::Borrowed(text)
        } else if self == Self::Ninth && !text.supplies().is_empty() {
            Cow::Owned(text.in_ninth_edition())
        } else {
            Cow::Borrowed(text.voted())
        }
    }

    /// Whether a document is published as forged.
    pub(crate) fn marks_as_forged(self, identifier: &Identifier) -> bool {
        self >= Self::Sixth && identifier.is_forged()
    }

    /// Whether a measure counts as in force at an instant.
    pub(crate) fn is_in_force(self, (_, measure, ended): &MemberMeasure<'_>, at: Timestamp) -> bool {
        if self == Self::First { ended.is_none() } else { measure.standing(*ended, at).is_in_force() }
    }

    /// The status of a measure. A future change is given with its date, because the file may be read much later.
    pub(crate) fn status(self, (_, measure, ended): &MemberMeasure<'_>, at: Timestamp) -> String {
        let until = ended.or(measure.until).map(|day| format!(" until {day}")).unwrap_or_default();
        if self == Self::First {
            return if ended.is_some() { "ended".to_owned() } else { format!("in force{until}") };
        }
        if measure.until.is_some_and(|day| day.is_before(at)) || ended.is_some_and(|day| !day.is_after(at)) {
            return "ended".to_owned();
        }
        if !measure.imposes.iter().any(Measure::is_kind) {
            return MeasureStanding::ImposesNothing.to_string();
        }
        if measure.from.is_after(at) {
            return format!("in force from {}{until}", measure.from);
        }
        format!("in force{until}")
    }

    /// The end of the sentence about a new measure. Empty if the measure is in force.
    pub(crate) fn unless_in_force(self, measure: &Measure, at: Timestamp) -> String {
        match measure.standing(None, at) {
            _ if self == Self::First => String::new(),
            MeasureStanding::Over(day) => format!(", which ended {day}"),
            MeasureStanding::ImposesNothing => format!(", which {}", MeasureStanding::ImposesNothing),
            _ => self.announced("in force from", measure.from, at),
        }
    }

    /// The words and date for an event in the future, to continue a sentence. Empty if it has happened.
    pub(crate) fn announced(self, word: &str, day: PartialDate, at: Timestamp) -> String {
        if self >= Self::Fifth && day.is_after(at) { format!(", {word} {day}") } else { String::new() }
    }
}

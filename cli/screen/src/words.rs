//! The results in English.

use std::collections::BTreeMap;

use comity_core::list::export::KnownAs;
use comity_core::official::citation::{citation, list_name, official_number};
use comity_core::subjects::subject::{CountryCode, Name, Slug, SourceRecord, state_name};
use comity_core::{MemberId, counted};
use comity_import::UnreadCause;
use comity_names::list_age::FRESH_DAYS;
use comity_names::{NotChecked, Reason, TEXT_MAX_CHARS, Verdict};

use crate::answer::{AlertStatus, Answer, ListHit, ListNamesake, PartyName, UncheckedReason};
use crate::decision::Decision;
use crate::list_version::ListContent;
use crate::lists::{Entry, ListInfo};

impl ListInfo {
    /// Its name in a sentence.
    pub(crate) fn title(&self) -> String {
        list_title(&self.list)
    }

    /// Its name and date.
    pub fn in_words(&self) -> String {
        match self.fresh_on() {
            Some(day) if self.file_time.is_some() => format!("{} in a file of {day}", self.title()),
            Some(day) => format!("{} of {day}", self.title()),
            None if self.list == Self::OWN => self.title(),
            None => format!("{} without a date", self.title()),
        }
    }

    /// How many names it has, counted as on the public site.
    pub(crate) fn size_in_words(&self) -> String {
        let names = counted(self.entries - self.former_entries, "name");
        match self.former_entries {
            0 => names,
            former => format!("{names}, and {}", former_entries(former as u64)),
        }
    }

    /// Which agreed list it is, and what weakens its proof, for a report that is filed.
    pub fn provenance(&self) -> Vec<String> {
        let (Some(proof), ListContent::Agreed { size, root, .. }) = (&self.proof, &self.content) else {
            return Vec::new();
        };
        let time = proof.cosigned.to_jiff().strftime("%F at %R UTC");
        let coalition = &proof.coalition;
        let proven = format!(
            "It is verified as the list of “{coalition}” at version {size}, signed on {time}, with the fingerprint \
             {size}:{root}"
        );
        let older = proof.older.as_ref().map(|older| format!("It is older, and was taken with --allow-older: {older}"));
        let founders =
            "Its proof rests on the founders alone, without a trusted checkpoint or an earlier verified list";
        let founders = (proof.known_as == KnownAs::Founders).then(|| founders.to_owned());
        [proven].into_iter().chain(older).chain(founders).collect()
    }

    /// Why somebody who is listed today may be missing from it.
    pub fn warnings(&self) -> impl Iterator<Item = String> {
        let title = self.title();
        let is_official = self.list != ListInfo::OWN;
        let other_kinds: Vec<String> = self.other_kinds.iter().map(|(kind, count)| format!("{count} {kind}")).collect();
        let warnings = [
            self.is_old.then(|| match self.fresh_on() {
                Some(_) => format!("{} is more than {FRESH_DAYS} days old: fetch it again", self.in_words()),
                None => {
                    format!(
                        "{title} was countersigned in the future, so its age is unknown: check this machine's clock"
                    )
                }
            }),
            self.file_time.map(|_| {
                format!("{title} has no date. Its age is that of its file, which copying renews: fetch it every day")
            }),
            self.ended.map(|ended| format!("{title}: {ended}")),
            (is_official && self.left_out > 0).then(|| {
                let records = counted(self.left_out, "record");
                format!("{title}: {records} could not be read, and nobody was compared with these: download it again")
            }),
            (!other_kinds.is_empty())
                .then(|| format!("{title} has kinds of things that are not screened: {}", other_kinds.join(", "))),
        ];
        let notes = self.taken_out.notes("read, too", "read, too").into_iter().chain(self.notes.clone());
        warnings.into_iter().flatten().chain(notes.map(move |note| format!("{title}: {note}")))
    }
}

/// The name of a list in a sentence.
pub(crate) fn list_title(list: &str) -> String {
    match list {
        SourceRecord::AGREED => "the agreed list".to_owned(),
        ListInfo::OWN => "your own list".to_owned(),
        official => format!("the list “{}”", list_name(official)),
    }
}

pub(crate) fn member_name(state: MemberId) -> String {
    state_name(state.as_str()).unwrap_or(state.as_str()).to_owned()
}

pub(crate) fn former_entries(count: u64) -> String {
    format!("{count} former {}", if count == 1 { "entry" } else { "entries" })
}

/// A record as the public site cites it. One that has no official number is given with its id in the file.
pub(crate) fn record_in_words(list: &Slug, id: &str) -> String {
    let record = SourceRecord { list: list.clone(), id: id.to_owned() };
    match list.as_str() {
        SourceRecord::AGREED => format!("{id} of the agreed list"),
        ListInfo::OWN => format!("{id} of your own list"),
        _ if official_number(&record).is_some() => citation(&record),
        official => format!("{}, record {id}", list_name(official)),
    }
}

pub(crate) fn country_name(code: &CountryCode) -> String {
    state_name(code.as_str()).unwrap_or(code.as_str()).to_owned()
}

fn earlier_decision(decision: &Decision) -> String {
    let state = if decision.confirmed.is_some() { "confirmed" } else { "dismissed" };
    format!("{state} earlier, which no longer counts: {}", decision.in_words())
}

impl UncheckedReason {
    /// The cause, and what to do.
    pub fn in_words(self) -> String {
        let text = match self {
            Self::BrokenRow => "the row's cells do not fit the columns: check its quotes",
            Self::DoubtfulRow => "the cells may be in other columns: check the row's length, ditto marks and header",
            Self::FormulaNotCalculated => return format!("a cell {}", UnreadCause::NotCalculated),
            Self::UnreadCell => return format!("a cell {}", UnreadCause::UnknownContent),
            Self::Name(NotChecked::NoName) => "no name, or only initials or numbers: give the whole name",
            Self::Name(NotChecked::TooLong) => {
                return format!(
                    "too many words, or more than {} characters ({TEXT_MAX_CHARS} for a text): give only the name",
                    Name::MAX_CHARS
                );
            }
            Self::Name(NotChecked::UnknownLetters) => {
                "letters that are garbled, masked or cannot be compared: give the whole name in Latin letters"
            }
            Self::Name(NotChecked::OnlyCommonWords) => "only words that many companies have: give the whole name",
            Self::Name(NotChecked::OneWord) => "one word is too little for a person: give the whole name, or the kind",
        };
        text.to_owned()
    }
}

impl AlertStatus {
    /// `new` or `still open`.
    pub const fn in_words(self) -> &'static str {
        match self {
            Self::New => "new",
            Self::StillOpen => "still open",
        }
    }
}

impl ListHit<'_> {
    /// `certain`, `possible`, `former entry` or `dismissed`.
    pub fn verdict_in_words(&self) -> &'static str {
        match self.verdict {
            _ if self.dismissal.is_some() => "dismissed",
            _ if self.entry.former => "former entry",
            Verdict::Certain => "certain",
            Verdict::Possible | Verdict::None => "possible",
        }
    }

    /// Its status, whether it is confirmed, and its verdict.
    pub fn standing_in_words(&self) -> String {
        let (status, confirmed) =
            (self.status.map(AlertStatus::in_words), self.confirmation.as_ref().map(|_| "confirmed"));
        Vec::from_iter(status.into_iter().chain(confirmed).chain([self.verdict_in_words()])).join(", ")
    }

    /// Which party it is about, what speaks for and against it, and what was decided earlier.
    pub fn reasons_in_words(&self) -> String {
        let party = self.party.is_further().then(|| self.party.in_words());
        let is_said = |reason: &&Reason| party.is_some() && matches!(reason, Reason::PartOfName { .. });
        party
            .iter()
            .cloned()
            .chain(self.reasons.iter().filter(|it| !is_said(it)).map(reason))
            .chain(self.earlier_decision.as_ref().map(earlier_decision))
            .collect::<Vec<_>>()
            .join("; ")
    }
}

impl Answer<'_> {
    /// Why it was not checked, and what to do.
    pub fn not_checked_in_words(&self) -> Option<String> {
        let party = self.not_checked_party.as_ref().map(|party| party.in_words() + ": ").unwrap_or_default();
        let others = self.also_not_checked.iter().map(|party| format!("; not checked either: {}", party.in_words()));
        let earlier = self.not_checked_earlier_decision.iter().map(|it| format!("; {}", earlier_decision(it)));
        self.not_checked.map(|cause| party + &cause.in_words() + &String::from_iter(others.chain(earlier)))
    }

    /// The listed people whom its date of birth has excluded.
    pub fn namesakes_in_words(&self) -> Option<String> {
        let namesakes = self.namesakes.iter().map(|ListNamesake { list, record, primary_name, born }| {
            format!("{primary_name}, born {} ({})", born.in_words(), record_in_words(list, record))
        });
        let namesakes: Vec<String> = namesakes.collect();
        (!namesakes.is_empty()).then(|| format!("only the date of birth excludes {}", namesakes.join("; ")))
    }

    /// Where a reader finds it in the file.
    pub(crate) fn place_in_words(&self) -> Option<String> {
        let sheet = self.sheet.as_ref().map(|sheet| format!(" of sheet {sheet}")).unwrap_or_default();
        self.row.map(|row| format!("row {row}{sheet}"))
    }
}

impl PartyName {
    /// Whether it is another than the one that gives the row its name.
    pub(crate) fn is_further(&self) -> bool {
        self.position > 0 || self.column.is_some()
    }

    pub(crate) fn in_words(&self) -> String {
        let place = self.column.as_ref().map_or_else(|| self.role.as_str().replace('_', " "), ToString::to_string);
        format!("{place} “{}”", self.name)
    }
}

impl Entry {
    /// Each state's measures, under its code. States with the same are named together.
    pub fn measures_in_words(&self) -> String {
        self.measures_under(|state| state.to_string())
    }

    /// The same under the names of the states.
    pub(crate) fn measures_with_names(&self) -> String {
        self.measures_under(member_name)
    }

    fn measures_under(&self, state_in_words: fn(MemberId) -> String) -> String {
        let mut states = BTreeMap::<String, Vec<String>>::new();
        for measure in &self.measures {
            let imposes = measure.imposes.iter().map(spaced).collect::<Vec<_>>().join(", ");
            let imposes = if imposes.is_empty() { "see the list itself" } else { &imposes };
            let begins = measure.begins.map(|day| format!(", not in force before {day}")).unwrap_or_default();
            let state = measure.state.map_or_else(|| list_title(self.list.as_str()), state_in_words);
            let same = states.entry(format!("{imposes}{begins}")).or_default();
            same.extend((!same.contains(&state)).then_some(state));
        }
        let all: Vec<String> = states.iter().map(|(what, states)| format!("{}: {what}", states.join(", "))).collect();
        if all.is_empty() { "none in force".to_owned() } else { all.join("; ") }
    }

    /// A sentence for each kind of its measures: who must do what.
    pub fn duties(&self) -> impl Iterator<Item = String> {
        let kinds = self.measures.iter().flat_map(|measure| &measure.imposes);
        kinds.map(|kind| format!("{}. {}", spaced(kind), comity_publish::duty(kind.as_str())))
    }
}

pub(crate) fn spaced(code: &Slug) -> String {
    code.as_str().replace('_', " ")
}

fn reason(reason: &Reason) -> String {
    match reason {
        Reason::PartOfName { customer } => format!("the part “{customer}”"),
        Reason::SameName => "same name".to_owned(),
        Reason::OtherSpelling { customer, listed } => format!("“{customer}” is a spelling of “{listed}”"),
        Reason::SimilarWord { customer, listed } => format!("“{customer}” is similar to “{listed}”"),
        Reason::ShortenedWord { customer, listed } => format!("“{customer}” may stand for “{listed}”"),
        Reason::OtherOrder => "words in another order".to_owned(),
        Reason::MissingWords { listed } => format!("only the list has “{listed}”"),
        Reason::ExtraWords { customer } => format!("only the customer has “{customer}”"),
        Reason::OtherName => "another name".to_owned(),
        Reason::WeakAlias => "the list calls this alias weak".to_owned(),
        Reason::OtherKind { listed } => format!("listed as another kind: {}", listed.as_str().replace('_', " ")),
        Reason::SameBirthDay => "same day of birth".to_owned(),
        Reason::BirthDateFits { listed } => format!("date of birth fits {}", listed.in_words()),
        Reason::NearBirthDate { listed } => format!("date of birth is close to {}", listed.in_words()),
        Reason::OtherBirthDate { listed } => format!("listed with another date of birth: {}", listed.in_words()),
        Reason::SharedBirthDate { listed } => {
            format!("listed as born {}, but the dates leave room for doubt", listed.in_words())
        }
        Reason::SameCountry { country } => format!("same country: {}", country_name(country)),
        Reason::OtherCountry { listed } => {
            format!("listed with another country: {}", Vec::from_iter(listed.iter().map(country_name)).join(", "))
        }
        Reason::SameIdentifier { kind, listed } => format!("same number as {} {listed}", spaced(kind)),
        Reason::ForgedIdentifier { kind, listed } => {
            format!("same number as the forged {} {listed}, whose true holder is somebody else", spaced(kind))
        }
    }
}

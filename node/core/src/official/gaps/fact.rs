//! Takes a record or an entry apart into single facts, so that nothing is left out when two are compared.
//!
//! INVARIANT: every field is named here, so a new one does not compile until it gives facts or is exempt.

use crate::list::entry_graph::EntryGraph;
use crate::official::designation::Designation;
use crate::official::gaps::detail_comparison::Compared;
use crate::official::gaps::normalise::{letters, sentences, words};
use crate::records::proposal::PublicPart;
use crate::subjects::subject::{
    Address, Contact, CountryCode, Craft, Identifier, Link, Name, NameKind, NameQuality, Programme, Subject,
};
use crate::values::edtf::DateRange;

/// A shorter sentence is part of many others by chance.
const SENTENCE_MIN_LETTERS: usize = 12;

/// What a fact is about.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Field {
    Kind,
    Name,
    BirthDate,
    BirthPlace,
    Nationality,
    Gender,
    Identifier,
    Address,
    Contact,
    Craft,
    Link,
    Programme,
    Reference,
    Position,
    Remark,
    Reasons,
    Sanction,
    LegalBasis,
    ListedOn,
    DelistedOn,
}

impl Field {
    /// For people. It is part of stored digests, so it never changes.
    pub(super) const fn as_str(self) -> &'static str {
        match self {
            Self::Kind => "kind",
            Self::Name => "name",
            Self::BirthDate => "birth date",
            Self::BirthPlace => "birth place",
            Self::Nationality => "nationality",
            Self::Gender => "gender",
            Self::Identifier => "identifier",
            Self::Address => "address",
            Self::Contact => "contact",
            Self::Craft => "ship or aircraft",
            Self::Link => "link",
            Self::Programme => "programme",
            Self::Reference => "record in another list",
            Self::Position => "position",
            Self::Remark => "remark",
            Self::Reasons => "reasons",
            Self::Sanction => "sanctions",
            Self::LegalBasis => "legal basis",
            Self::ListedOn => "listed on",
            Self::DelistedOn => "delisted on",
        }
    }

    /// Whether it describes the authority's measure, and not the subject.
    pub(super) const fn is_of_measure(self) -> bool {
        matches!(self, Self::Programme | Self::Sanction | Self::LegalBasis | Self::ListedOn | Self::DelistedOn)
    }

    /// Whether its facts are sentences. Lists and their readers move those from one such field to another.
    pub(super) const fn is_prose(self) -> bool {
        matches!(self, Self::Position | Self::Remark | Self::Reasons)
    }
}

/// One name, number, link or sentence.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct Fact {
    pub(super) field: Field,
    /// For people.
    pub(super) text: String,
    /// A key that is the same in any layout of the list.
    key: String,
    /// A link is also known by the record at its other end.
    other_key: Option<String>,
    /// What can change while it stays the same fact, such as the quality of a name.
    pub(super) aspects: Vec<String>,
}

impl Fact {
    fn new(field: Field, text: String, key: String) -> Self {
        Self { field, text, key, other_key: None, aspects: Vec::new() }
    }

    pub(super) fn of_text(field: Field, text: &str) -> Self {
        Self::new(field, text.to_owned(), words(text).join(" "))
    }

    fn of_detail(field: Field, detail: &impl Compared) -> Self {
        let (described, key) = detail.missing_detail();
        Self::new(field, described.parts().1.to_owned(), key)
    }

    pub(super) fn of_contact(Contact { kind, value }: &Contact) -> Self {
        Self::new(Field::Contact, format!("{kind} {value}"), letters(value))
    }

    /// The fact includes the authority, because several authorities have a programme `SYRIA`.
    pub(super) fn of_programme(Programme { authority, code }: &Programme) -> Self {
        Self::new(Field::Programme, code.clone(), format!("{code}\n{authority}").to_lowercase())
    }

    /// The fact that a name is a strong one.
    pub(super) fn of_strength(name: &Name) -> Self {
        Self::new(Field::Name, name.full.clone(), format!("{}\nstrong", name.key().join(" ")))
    }

    pub(super) fn of_link(Link { relation, name, record, from, until }: &Link) -> Self {
        let days = [("from", from), ("until", until)].map(|(word, day)| day.map(|day| format!(" {word} {day}")));
        let [from, until] = days.map(Option::unwrap_or_default);
        let words = words(name).join(" ");
        Self {
            field: Field::Link,
            text: format!("{} {name}{from}{until}", relation.as_str().replace('_', " ")),
            key: format!("{relation} {words}"),
            other_key: record.as_ref().map(|record| format!("{relation} {record}")),
            aspects: vec![words, from, until],
        }
    }

    /// Lists write `Male`, `M` or `Masculin`.
    pub(super) fn of_gender(gender: &str) -> Self {
        Self::new(Field::Gender, gender.to_owned(), letters(gender).chars().take(1).collect())
    }

    pub(super) fn of_craft(label: &str, value: &str) -> Self {
        Self::of_text(Field::Craft, &format!("{label} {value}"))
    }

    pub(super) fn of_prose(field: Field, text: &str) -> impl Iterator<Item = Self> {
        let facts = sentences(text).map(move |it| Self::new(field, it.to_owned(), letters(it)));
        facts.filter(|fact| !fact.key.is_empty())
    }

    /// Whether both are the same fact, whatever their aspects.
    pub(super) fn is(&self, other: &Self) -> bool {
        let is_same_field = self.field == other.field || (self.field.is_prose() && other.field.is_prose());
        is_same_field && (self.key == other.key || (self.other_key.is_some() && self.other_key == other.other_key))
    }

    /// Whether this is the other position with more words, which may be `Former` or `(until 2019)`.
    fn qualifies(&self, other: &Self) -> bool {
        [self.field, other.field] == [Field::Position; 2] && self.key.contains(&other.key)
    }

    /// The text of which a digest is kept.
    pub(super) fn identity(&self) -> String {
        let field = if self.field.is_prose() { Field::Remark } else { self.field };
        format!("{}\n{}", field.as_str(), self.key)
    }

    /// The fact's identity as it is in the digests that 0.7.0 and earlier versions have stored, where that differs.
    pub(super) fn former_identity(&self) -> Option<String> {
        (self.field == Field::Programme).then(|| format!("{}\n{}", self.field.as_str(), self.text.to_lowercase()))
    }
}

/// A detail that is one fact.
pub(super) trait Stated {
    fn fact(&self) -> Fact;
}

/// Its script and its language only say how it is written.
impl Stated for Name {
    fn fact(&self) -> Fact {
        let Self { full, kind, quality, script: _, language: _ } = self;
        let kind = match kind {
            NameKind::Primary => "primary",
            NameKind::Alias => "alias",
            NameKind::Former => "former",
            NameKind::Current => "current",
        };
        let quality = if *quality == NameQuality::Weak { "weak" } else { "strong" };
        let aspects = vec![kind.to_owned(), quality.to_owned()];
        Fact { text: format!("{full} ({quality}, {kind})"), aspects, ..Fact::of_detail(Field::Name, self) }
    }
}

/// `About 1961` and `1961` span the same days.
impl Stated for DateRange {
    fn fact(&self) -> Fact {
        let (first, last) = self.span();
        let key = [first, last].map(|(year, month, day)| format!("{year}-{month}-{day}")).join("/");
        Fact { key, aspects: vec![self.to_string()], ..Fact::of_detail(Field::BirthDate, self) }
    }
}

impl Stated for CountryCode {
    fn fact(&self) -> Fact {
        Fact::of_detail(Field::Nationality, self)
    }
}

/// Lists give the same number different kinds.
impl Stated for Identifier {
    fn fact(&self) -> Fact {
        let Self { kind: _, value: _, country, scheme } = self;
        let mut fact = Fact { key: self.normal_form(), ..Fact::of_detail(Field::Identifier, self) };
        fact.text.extend(scheme.iter().map(|scheme| format!(", {scheme}")));
        let country = country.map_or("", CountryCode::as_str).to_owned();
        Fact { aspects: vec![country, letters(scheme.as_deref().unwrap_or_default())], ..fact }
    }
}

impl Stated for Address {
    fn fact(&self) -> Fact {
        let mut fact = Fact::of_detail(Field::Address, self);
        fact.text.extend(self.remark.iter().map(|remark| format!(" ({remark})")));
        Fact { aspects: vec![letters(self.remark.as_deref().unwrap_or_default())], ..fact }
    }
}

/// All facts of one text.
#[derive(Debug, Clone, Default)]
pub(super) struct Facts {
    pub(super) all: Vec<Fact>,
    /// The letters of all its sentences.
    prose: String,
}

impl Facts {
    /// `amended_on` says only that something else has changed.
    pub(super) fn of_record(designation: &Designation) -> Self {
        let Designation { record, subject, listed_on, amended_on: _, delisted_on, legal_basis, reasons, imposes } =
            designation;
        let mut all = of_subject(subject);
        all.retain(|fact| fact.field != Field::Reference || fact.text != record.to_string());
        all.extend(reasons.iter().flat_map(|text| Fact::of_prose(Field::Reasons, text)));
        all.extend(imposes.iter().map(|it| Fact::of_text(Field::Sanction, &it.as_str().replace('_', " "))));
        all.extend(legal_basis.iter().map(|text| Fact::of_text(Field::LegalBasis, text)));
        for (field, day) in [(Field::ListedOn, listed_on), (Field::DelistedOn, delisted_on)] {
            all.extend(day.map(|day| Fact::new(field, day.to_string(), day.to_string())));
        }
        Self::new(all)
    }

    /// Links are compared by the entries that they lead to.
    pub(super) fn of_entry(part: &PublicPart, network: &EntryGraph) -> Self {
        let mut all = Self::of_entrys_subject(part, network).all;
        for paragraph in part.statements().flat_map(|text| text.split("\n\n")) {
            all.extend(Fact::of_prose(Field::Reasons, without_citation(paragraph)));
        }
        Self::new(all)
    }

    /// The facts of an entry without its statement, which may quote a post or a remark that the subject no longer has.
    pub(super) fn of_entrys_subject(part: &PublicPart, network: &EntryGraph) -> Self {
        let mut subject = part.subject.clone();
        network.number(&mut subject.links);
        subject.notes.iter_mut().for_each(|note| *note = without_citation(note).to_owned());
        Self::new(of_subject(&subject))
    }

    fn new(all: Vec<Fact>) -> Self {
        let prose = all.iter().filter(|fact| fact.field.is_prose()).map(|fact| fact.key.as_str()).collect();
        Self { all, prose }
    }

    /// The facts that are this one, with their own aspects.
    pub(super) fn like<'a>(&'a self, fact: &'a Fact) -> impl Iterator<Item = &'a Fact> {
        self.all.iter().filter(|own| own.is(fact))
    }

    /// A sentence may also be joined with another one, or be split.
    pub(super) fn has(&self, fact: &Fact) -> bool {
        let is_long_sentence = fact.field.is_prose() && fact.key.chars().count() >= SENTENCE_MIN_LETTERS;
        let is_qualified = || self.all.iter().any(|own| own.qualifies(fact));
        self.like(fact).next().is_some() || (is_long_sentence && self.prose.contains(&fact.key) && !is_qualified())
    }

    /// Whether it says the same as a fact of another text. A post in a longer sentence may be a former one.
    pub(super) fn backs(&self, fact: &Fact) -> bool {
        if fact.field == Field::Position { self.like(fact).next().is_some() } else { self.has(fact) }
    }
}

/// The paragraph without the words that introduce a quotation, which only say who is quoted.
fn without_citation(paragraph: &str) -> &str {
    let Some((before, quoted)) = paragraph.split_once(": “") else { return paragraph };
    if [")", ", remark", ", position"].iter().any(|end| before.ends_with(end)) { quoted } else { paragraph }
}

fn of_subject(subject: &Subject) -> Vec<Fact> {
    let Subject {
        kind,
        names,
        birth_dates,
        birth_places,
        nationalities,
        gender,
        positions,
        identifiers,
        addresses,
        contacts,
        programmes,
        links,
        craft,
        source_records,
        notes,
    } = subject;
    let mut all = vec![Fact::of_text(Field::Kind, kind.as_str())];
    all.extend(names.iter().map(Stated::fact));
    all.extend(birth_dates.iter().map(Stated::fact));
    all.extend(birth_places.iter().map(|place| Fact::of_text(Field::BirthPlace, place)));
    all.extend(nationalities.iter().map(Stated::fact));
    all.extend(gender.as_deref().map(Fact::of_gender));
    all.extend(identifiers.iter().map(Stated::fact));
    all.extend(addresses.iter().map(Stated::fact));
    all.extend(contacts.iter().map(Fact::of_contact));
    all.extend(programmes.iter().map(Fact::of_programme));
    all.extend(links.iter().map(Fact::of_link));
    for (label, value) in craft.clone().iter_mut().flat_map(parts_of_craft) {
        all.extend(value.as_deref().map(|value| Fact::of_craft(label, value)));
    }
    all.extend(source_records.iter().map(|record| Fact::of_text(Field::Reference, &record.to_string())));
    all.extend(positions.iter().flat_map(|text| Fact::of_prose(Field::Position, text)));
    all.extend(notes.iter().flat_map(|text| Fact::of_prose(Field::Remark, text)));
    all
}

/// The fields of a ship or aircraft, each with the label that people see.
pub(super) fn parts_of_craft(craft: &mut Craft) -> [(&'static str, &mut Option<String>); 6] {
    let Craft { call_sign, craft_type, tonnage, gross_tonnage, flag, owner } = craft;
    [
        ("call sign", call_sign),
        ("type", craft_type),
        ("tonnage", tonnage),
        ("gross tonnage", gross_tonnage),
        ("flag", flag),
        ("owner", owner),
    ]
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_position_that_has_ended_is_another_fact_but_one_that_is_split_is_not() {
        let facts = |text| Facts::new(Fact::of_prose(Field::Position, text).collect());
        let old = facts("Director of the Academy").all.remove(0);
        assert!(!facts("Former Director of the Academy").has(&old));
        assert!(!facts("Director of the Academy (no longer in office)").has(&old));
        assert!(facts("Director. Of the Academy").has(&old));
    }
}

//! The page of a listed entry: its status, the reasons, who it is, the measures, who decided, and where to write.

use askama::Template;
use comity_core::list::consolidated_text::{Detail, MergedDetail};
use comity_core::list::export::PublicEntry;
use comity_core::subjects::subject::{Name, NameKind, NameQuality, Subject, SubjectKind};
use comity_core::values::edtf::DateRange;
use unicode_script::{Script, UnicodeScript as _};

use super::contact::{Addressee, addressees};
use super::facts::{Fact, Facts, Value};
use super::frame::Frame;
use super::history::{Event, events};
use super::measures::{Overall, StateMeasures, by_state, last_change_day};
use super::other_lists;
use super::paths::country_path;
use super::reasons::Reasons;
use super::sorted::Site;
use super::ties::Ties;
use super::words::Language;
use crate::agreement::{Others, not_objecting};
use crate::proven::ListedEntryState;

#[derive(Template)]
#[template(path = "entry.html")]
pub(crate) struct EntryPage<'a> {
    frame: Frame<'a>,
    id: String,
    name: NameRow<'a>,
    /// The primary name, if it is not the heading.
    primary: Option<&'a str>,
    in_short: Vec<Value<'a>>,
    on_list: String,
    listed: String,
    since: String,
    states: Vec<StateMeasures<'a>>,
    overall: Overall,
    names: Vec<NameRow<'a>>,
    who: Vec<Fact<'a>>,
    other_lists: Vec<Fact<'a>>,
    ties: Option<Ties<'a>>,
    reasons: Reasons<'a>,
    decided: Vec<Fact<'a>>,
    events: Vec<Event>,
    can_be_compared: bool,
    addressees: Vec<Addressee>,
}

/// A name with its remarks.
pub(crate) struct NameRow<'a> {
    pub(crate) full: &'a str,
    /// BCP 47; empty if it is unknown.
    language: &'a str,
    pub(crate) which: String,
    pub(crate) written_in: String,
    pub(crate) quality: String,
    /// Whether a page says that it is weak. It does not say what is usual.
    is_weak: bool,
}

impl<'a> NameRow<'a> {
    pub(crate) fn new(name: &'a Name, language: Language) -> Self {
        let spoken = name.language.as_ref().map(|spoken| spoken.as_str());
        let spoken_name = spoken.and_then(|code| language.named("language", code));
        let script = name.script.as_ref().map(ToString::to_string).or_else(|| script_of(&name.full).map(str::to_owned));
        let script = script.map(|code| language.named("script", &code).map_or(code, str::to_owned));
        let spoken = spoken.filter(|_| spoken_name.is_some()).unwrap_or_default();
        let mut written_in: Vec<String> = script.into_iter().chain(spoken_name.map(str::to_owned)).collect();
        // Arabic is the name of both a script and a language.
        written_in.dedup();
        Self {
            full: &name.full,
            language: spoken,
            which: language.term("name", &term(name.kind)).into_owned(),
            written_in: language.listed(&written_in),
            quality: language.term("quality", &term(name.quality)).into_owned(),
            is_weak: name.quality == NameQuality::Weak,
        }
    }
}

/// The script of most letters of a name (ISO 15924). `None` if it has no letters.
fn script_of(name: &str) -> Option<&'static str> {
    let mut counts: Vec<(Script, usize)> = Vec::new();
    let scripts = name.chars().filter(|c| c.is_alphabetic()).map(|letter| letter.script());
    for script in scripts.filter(|script| !matches!(script, Script::Common | Script::Inherited | Script::Unknown)) {
        match counts.iter_mut().find(|(known, _)| *known == script) {
            Some((_, count)) => *count += 1,
            None => counts.push((script, 1)),
        }
    }
    // If two scripts have equally many letters, take the first.
    counts.iter().rev().max_by_key(|(_, count)| *count).map(|(script, _)| script.short_name())
}

/// An enum's value as documents write it.
fn term(value: impl serde::Serialize) -> String {
    serde_json::to_value(value).ok().and_then(|value| value.as_str().map(str::to_owned)).unwrap_or_default()
}

impl<'a> EntryPage<'a> {
    pub(crate) fn new(
        site: &'a Site<'a>,
        frame: Frame<'a>,
        entry: &'a PublicEntry,
        standing: &ListedEntryState<'a>,
    ) -> Option<Self> {
        let (language, words) = (frame.language, frame.words);
        let part = entry.whole_text()?;
        let subject = &part.subject;
        let primary = subject.names.iter().find(|name| name.full == subject.primary_name())?;
        let heading = name_in(subject, language).unwrap_or(primary);
        let members = |members: &[comity_core::MemberId]| -> Vec<Value<'a>> {
            members.iter().map(|member| Value::own(language.member(*member))).collect()
        };

        let states = by_state(entry, site.now, language);
        let mut decided = Facts::default();
        decided.add(words.proposed_by, [Value::own(language.member(entry.proposer))]);
        decided.add(words.consented, members(&entry.consents));
        decided.add(words.no_objection, members(&not_objecting(standing)));
        let others = Others::of(entry);
        let mut not_consenting = members(&others.not_consenting);
        let last = not_consenting.pop().map(|last| last.noted(words.not_consented_note));
        decided.add(words.not_consented, not_consenting.into_iter().chain(last));
        decided.add(words.absent, members(&others.absent));
        decided.add(
            words.asked_of_members,
            part.measures.iter().map(|sought| match &sought.note {
                Some(note) => Value::own(language.term("imposes", sought.kind.as_str())).noted(note.as_str()),
                None => Value::own(language.term("imposes", sought.kind.as_str())),
            }),
        );
        decided.add(words.from_merged, part.merged_details().iter().map(|merged| merged_detail(merged, language)));

        Some(Self {
            id: entry.id.to_string(),
            name: NameRow::new(heading, language),
            primary: (heading.full != primary.full).then_some(&primary.full),
            in_short: in_short(subject, language),
            on_list: language.term("on_list", subject.kind.as_str()).into_owned(),
            listed: language.day(entry.list_time),
            since: last_change_day(standing, site.now).map(|day| language.date(day)).unwrap_or_default(),
            overall: Overall::of(entry, site.now, language),
            states,
            names: subject.names.iter().map(|name| NameRow::new(name, language)).collect(),
            who: who(subject, language),
            other_lists: other_lists::lines(site.proven, entry, language),
            ties: Ties::new(&frame, &entry.id, &heading.full, site.network.ties(&entry.id)),
            reasons: Reasons::new(part, language),
            decided: decided.0,
            events: events(site, entry.history.iter(), language, Some(&entry.id)),
            can_be_compared: can_be_compared(subject),
            addressees: addressees(entry, site.proven, language),
            frame: Frame { title: format!("{} – {}", heading.full, entry.id), ..frame },
        })
    }
}

/// A name, date or number, with the entry whose ballot decided on it.
fn merged_detail(merged: &MergedDetail, language: Language) -> Value<'_> {
    let value = match &merged.detail {
        Detail::BirthDate(date) => Value::own(language.range(date)),
        Detail::Name(_) | Detail::Identifier(_) => Value::record(merged.detail.spelling()),
    };
    value.noted(merged.entry.to_string())
}

/// Whether anything distinguishes the subject from others with the same name. The number of a forged document does not.
fn can_be_compared(subject: &Subject) -> bool {
    subject.birth_dates.len() + subject.birth_places.len() + subject.nationalities.len() + subject.addresses.len() > 0
        || subject.identifiers.iter().any(|one| !one.is_forged())
}

/// The name that heads a page: one in its language, or else one in its script that is the primary name or of no
/// stated language. A weak or a former one never does.
fn name_in(subject: &Subject, language: Language) -> Option<&Name> {
    let (script, codes): (&str, &[&str]) = match language {
        Language::English => ("Latn", &["en", "eng"]),
        Language::French => ("Latn", &["fr", "fra", "fre"]),
        Language::Arabic => ("Arab", &["ar", "ara"]),
    };
    let is_in_language = |name: &Name| {
        name.language.as_ref().and_then(|tag| tag.as_str().split('-').next()).is_some_and(|code| codes.contains(&code))
    };
    let names = subject.names.iter().filter(|name| name.quality != NameQuality::Weak && name.kind != NameKind::Former);
    names
        .filter(|name| script_of(&name.full) == Some(script))
        .filter(|name| is_in_language(name) || name.kind == NameKind::Primary || name.language.is_none())
        .min_by_key(|name| {
            // A person's alias in another language can be a nickname, and not a translation.
            let is_persons_own = subject.kind == SubjectKind::Person && name.kind == NameKind::Primary;
            (!is_persons_own, !is_in_language(name), name.kind != NameKind::Primary)
        })
}

/// Who it is, in one line.
fn in_short(subject: &Subject, language: Language) -> Vec<Value<'_>> {
    let dates = language.listed(&Vec::from_iter(subject.birth_dates.iter().take(3).map(|date| language.range(date))));
    let born =
        (!dates.is_empty()).then(|| Value::own([born(subject, language), language.words().colon, &dates].concat()));
    let countries = subject.nationalities.iter().take(3).map(|country| Value::own(language.country(*country)));
    let position = subject.positions.first().map(|position| Value::record(position.as_str()));
    [Value::own(language.term("kind", subject.kind.as_str()))]
        .into_iter()
        .chain(position)
        .chain(born)
        .chain(countries)
        .collect()
}

fn born(subject: &Subject, language: Language) -> &'static str {
    if subject.kind == SubjectKind::Person { language.words().born } else { language.words().founded }
}

fn dates(dates: &[DateRange], language: Language) -> impl Iterator<Item = Value<'_>> {
    dates.iter().map(move |date| Value::own(language.range(date)))
}

/// Its number, with its kind, its country, and its scheme or that it is forged.
pub(crate) fn identifier(identifier: &comity_core::subjects::subject::Identifier, language: Language) -> Value<'_> {
    let kind = language.term("identifier", identifier.kind.as_str()).into_owned();
    let country = identifier.country.map(|country| language.country(country).to_owned());
    let more = if identifier.is_forged() { Some(language.words().forged) } else { identifier.scheme.as_deref() };
    let parts: Vec<String> = std::iter::once(kind).chain(country).chain(more.map(str::to_owned)).collect();
    Value::record(identifier.value.as_str()).noted(language.listed(&parts)).copied()
}

/// Translates the gender if it is a word that official lists use.
fn gender(written: &str, language: Language) -> Value<'_> {
    let Some(code) = comity_core::subjects::subject::gender_code(written) else { return Value::record(written) };
    Value::own(language.term("gender", code))
}

/// All facts about the subject except its names, its links and other lists.
fn who(subject: &Subject, language: Language) -> Vec<Fact<'_>> {
    let words = language.words();
    let mut facts = Facts::default();
    facts.add(words.kind, [Value::own(language.term("kind", subject.kind.as_str()))]);
    facts.add(born(subject, language), dates(&subject.birth_dates, language));
    facts.add(words.birth_place, subject.birth_places.iter().map(|place| Value::record(place.as_str())));
    facts.add(
        words.nationality,
        subject
            .nationalities
            .iter()
            .map(|country| Value::own(language.country(*country)).leading_to(country_path(*country))),
    );
    facts.add(words.gender, subject.gender.iter().map(|written| gender(written, language)));
    facts.add(words.function, subject.positions.iter().map(|position| Value::record(position.as_str())));
    for (label, are_forged) in [(words.identifiers, false), (words.forged_documents, true)] {
        let documents = subject.identifiers.iter().filter(|one| one.is_forged() == are_forged);
        facts.add(label, documents.map(|one| identifier(one, language)));
    }
    facts.add(words.address, subject.addresses.iter().map(|one| address(one, language)));
    for contact in &subject.contacts {
        facts.add(language.term("contact", contact.kind.as_str()), [Value::record(contact.value.as_str())]);
    }
    if let Some(craft) = &subject.craft {
        let parts = [
            ("call_sign", &craft.call_sign),
            ("type", &craft.craft_type),
            ("tonnage", &craft.tonnage),
            ("gross_tonnage", &craft.gross_tonnage),
            ("flag", &craft.flag),
            ("owner", &craft.owner),
        ];
        for (part, text) in parts {
            facts.add(language.term("craft", part), text.iter().map(|text| Value::record(text.as_str())));
        }
    }
    facts.add(words.remarks, subject.notes.iter().map(|note| Value::record(note.as_str())));
    facts.0
}

/// On one line, with its country and the remark on it.
pub(crate) fn address(address: &comity_core::subjects::subject::Address, language: Language) -> Value<'_> {
    let parts = [&address.street, &address.city, &address.region, &address.postal_code];
    let line = parts.into_iter().flatten().map(String::as_str).collect::<Vec<_>>().join(", ");
    let country = address.country.map(|country| language.country(country));
    let value = match (line.is_empty(), country) {
        (true, Some(country)) => Value::own(country),
        (true, None) => Value::record(address.remark.as_deref().unwrap_or_default()),
        (false, country) => Value::record(line).noted(country.unwrap_or_default()),
    };
    match &address.remark {
        Some(remark) if value.text != *remark => {
            let notes: Vec<&str> = [value.note.as_str(), remark].into_iter().filter(|note| !note.is_empty()).collect();
            let notes = language.listed(&notes);
            value.noted(notes)
        }
        _ => value,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_script_is_detected_from_the_letters() {
        for (name, script) in
            [("AL-HASSAN, Bassam", "Latn"), ("بسام الحسن", "Arab"), ("Башар (B) Асад", "Cyrl"), ("김정은", "Hang")]
        {
            assert_eq!(script_of(name), Some(script), "{name}");
        }
        assert_eq!(script_of("12-3"), None);
    }

    #[test]
    fn a_page_is_headed_by_a_name_in_its_language_or_else_in_its_script() {
        let names = serde_json::json!([
            { "full": "Центр", "kind": "primary" },
            { "full": "Zentrum", "kind": "alias", "language": "de" },
            { "full": "Old Centre", "kind": "former", "language": "en" },
            { "full": "Tsentr", "kind": "alias" },
            { "full": "Centre d’études", "kind": "alias", "language": "fra" },
            { "full": "مرکز", "kind": "alias", "language": "fa" },
        ]);
        let subject = serde_json::from_value(serde_json::json!({ "kind": "organization", "names": names })).unwrap();
        let headings = Language::ALL.map(|language| name_in(&subject, language).map(|name| name.full.as_str()));
        assert_eq!(headings, [Some("Tsentr"), Some("Centre d’études"), None]);

        let names = serde_json::json!([
            { "full": "DORVAK, Emil", "kind": "primary" },
            { "full": "Le Boucher", "kind": "alias", "language": "fr" },
        ]);
        let person = serde_json::from_value(serde_json::json!({ "kind": "person", "names": names })).unwrap();
        assert_eq!(name_in(&person, Language::French).unwrap().full, "DORVAK, Emil");
    }

    #[test]
    fn known_genders_are_translated() {
        let said = |written| Language::ALL.map(|language| gender(written, language).text.into_owned());
        assert_eq!(said("Male"), ["Male", "Masculin", "ذكر"]);
        assert_eq!(said("f"), ["Female", "Féminin", "أنثى"]);
        assert!(!gender("non-binaire", Language::French).is_own);
    }
}

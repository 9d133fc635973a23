//! Makes the draft for one row.

use std::collections::BTreeSet;

use comity_core::records::marking::Marking;
use comity_core::records::proposal::{Proposal, PublicPart, Source};
use comity_core::sha256;
use comity_core::subjects::subject::{Address, Name, NameKind, NameQuality, Subject, SubjectKind};
use comity_core::values::canonical;

use super::cells::Cells;
use super::field::Field;
use crate::script;

pub(super) const IDENTIFIERS: [(Field, &str); 4] = [
    (Field::Passports, "passport"),
    (Field::NationalIds, "national_id"),
    (Field::RegistrationNumbers, "registration_number"),
    (Field::ImoNumber, "imo_number"),
];

/// The draft of a row. It is valid only if no problem was reported to `cells`. `None` if the row has no name or no kind.
pub(super) fn proposal(cells: &mut Cells<'_>, kind: Option<SubjectKind>, marking: &Marking) -> Option<Proposal> {
    let (kind, names) = (self::kind(cells, kind), names(cells));
    // The other cells are checked in any case, so that one run shows all problems.
    let subject = subject(cells, kind.unwrap_or(SubjectKind::Person), &names);
    let prose = |field| Some(cells.prose(field).join("\n\n")).filter(|text| !text.is_empty());
    let to_complete = || {
        format!("{} what the subject has to do with chemical weapons, and what shows it.", Proposal::TO_BE_COMPLETED)
    };
    let source = |description| Source { description, reliability: None, credibility: None, locator: None };
    let part = PublicPart::new(subject, prose(Field::StatementOfCase).unwrap_or_else(to_complete));
    let proposal = Proposal {
        assessment: prose(Field::Assessment),
        sources: cells.prose(Field::Sources).into_iter().map(source).collect(),
        measures: cells.measures(),
        involvement: cells.involvement().into_iter().collect(),
        ..Proposal::of_text(part, marking.clone())
    };
    names.first().and(kind)?;
    let checked = Proposal::from_json(&canonical::to_vec(&proposal))
        .and_then(|_| PublicPart::from_json(&canonical::to_vec(&proposal.public_part())));
    for violation in checked.err().iter().flat_map(|violations| violations.as_slice()) {
        cells.report(field_at(&violation.field, &proposal.subject), violation.description.clone());
    }
    Some(proposal)
}

fn kind(cells: &mut Cells<'_>, default: Option<SubjectKind>) -> Option<SubjectKind> {
    if cells.joined(Field::Kind, " ").is_none() {
        if default.is_none() {
            cells.report(Field::Kind, "is empty: expected a kind such as person or organization".to_owned());
        }
        return default;
    }
    let kinds = cells.kinds();
    if kinds.len() > 1 {
        cells.report(Field::Kind, "has several kinds: expected one".to_owned());
    }
    kinds.first().copied()
}

/// The name in each language of the columns. One that only repeats words of another is left out.
fn names(cells: &mut Cells<'_>) -> Vec<String> {
    let parts = [Field::Name, Field::GivenNames, Field::FamilyName].map(|field| cells.versions(field, " "));
    let mut names: Vec<String> = Vec::new();
    for at in 0..parts.iter().map(Vec::len).max().unwrap_or_default() {
        let [whole, given, family] = parts.each_ref().map(|versions| versions.get(at).or(versions.first()).cloned());
        if let Some(name) =
            whole_name(whole, given, family).filter(|it| !names.iter().any(|known| has_words(known, it)))
        {
            names.retain(|known| !has_words(&name, known));
            names.push(name);
        }
    }
    if names.is_empty() {
        cells.report(Field::Name, "is empty: expected a name".to_owned());
    }
    names
}

fn has_words(whole: &str, part: &str) -> bool {
    let whole = BTreeSet::from_iter(words(whole));
    words(part).iter().all(|word| whole.contains(word))
}

/// The name in the columns for the whole name, the given names and the family name.
pub fn whole_name(whole: Option<String>, given: Option<String>, family: Option<String>) -> Option<String> {
    // Beside a column with one part of the name, a column `Name` may have the other.
    match (given, whole, family) {
        (Some(given), Some(whole), None) if !has_words(&whole, &given) => Some(format!("{given} {whole}")),
        (None, Some(whole), Some(family)) if !has_words(&whole, &family) => Some(format!("{whole} {family}")),
        (_, Some(whole), _) => Some(whole),
        (Some(given), None, Some(family)) => Some(format!("{given} {family}")),
        (given, None, family) => given.or(family),
    }
}

fn subject(cells: &mut Cells<'_>, kind: SubjectKind, names: &[String]) -> Subject {
    let name = names.first().map_or("", String::as_str);
    let named = |full: &str, kind| Name {
        full: full.to_owned(),
        kind,
        quality: NameQuality::Strong,
        script: script::of(full),
        language: None,
    };
    let aliases = cells.texts(Field::Aliases);
    let aliases = names.iter().skip(1).chain(aliases.iter().filter(|alias| !names.contains(alias)));
    let aliases = aliases.map(|alias| named(alias, NameKind::Alias));
    Subject {
        names: [named(name, NameKind::Primary)].into_iter().chain(aliases).collect(),
        birth_dates: cells.dates(),
        birth_places: cells.texts(Field::BirthPlaces),
        nationalities: cells.countries(Field::Nationalities),
        gender: cells.versions(Field::Gender, " ").into_iter().next(),
        positions: cells.texts(Field::Positions),
        identifiers: IDENTIFIERS.into_iter().flat_map(|(field, kind)| cells.identifiers(field, kind)).collect(),
        addresses: addresses(cells),
        ..Subject::new(kind)
    }
}

/// One address of all its columns. Of several countries, each is an address, because it is unknown which one has the street.
fn addresses(cells: &mut Cells<'_>) -> Vec<Address> {
    let lines = cells.prose(Field::Address).join("\n");
    let street = lines.lines().map(|line| line.trim_end_matches(',')).filter(|line| !line.is_empty());
    let street = Some(street.collect::<Vec<_>>().join(", ")).filter(|street| !street.is_empty());
    let mut countries = cells.countries(Field::Country);
    let country = if countries.len() == 1 { countries.pop() } else { None };
    let first = Address {
        street,
        city: Some(cells.prose(Field::City).join(", ").replace('\n', " ")).filter(|city| !city.is_empty()),
        country,
        ..Address::default()
    };
    let others = countries.into_iter().map(|country| Address { country: Some(country), ..Address::default() });
    [first].into_iter().filter(|first| *first != Address::default()).chain(others).collect()
}

/// The field for a path in a draft. [`Field::Ignore`], which has no column, for the whole draft.
fn field_at(path: &str, subject: &Subject) -> Field {
    let path = path.trim_start_matches("subject.");
    let (list, rest) = path.split_once('[').unwrap_or((path, ""));
    let at = rest.split(']').next().and_then(|at| at.parse::<usize>().ok());
    match list {
        "title" => Field::Name,
        "names" if at == Some(0) => Field::Name,
        "names" => Field::Aliases,
        "addresses" if path.ends_with("city") => Field::City,
        "addresses" => Field::Address,
        "identifiers" => {
            let kind = subject.identifiers.get(at.unwrap_or(0)).map(|identifier| identifier.kind.as_str());
            IDENTIFIERS.into_iter().find(|(_, known)| Some(*known) == kind).map_or(Field::Ignore, |(field, _)| field)
        }
        _ => Field::ALL.into_iter().find(|field| field.as_str() == list).unwrap_or(Field::Ignore),
    }
}

/// See [`NewDraft::key`](super::NewDraft::key). Nodes keep these keys, so they must be the same in every version.
pub(super) fn key(subject: &Subject, reference: Option<&str>) -> String {
    let mut births: Vec<String> = subject.birth_dates.iter().map(ToString::to_string).collect();
    births.sort_unstable();
    let rest = match reference {
        Some(reference) => format!("reference {reference}"),
        None => format!("{} {}", subject.kind.as_str(), births.join(" ")),
    };
    let digest = sha256(format!("{}\n{rest}", words(subject.primary_name()).join(" ")).as_bytes());
    digest
        .iter()
        .take(16)
        .flat_map(|byte| [byte >> 4, byte & 15])
        .filter_map(|digit| char::from_digit(digit.into(), 16))
        .collect()
}

/// The words of a name in lower case, in their order: Hassan Ali and Ali Hassan are two people.
fn words(name: &str) -> Vec<String> {
    name.split(|c: char| !c.is_alphanumeric()).filter(|word| !word.is_empty()).map(str::to_lowercase).collect()
}

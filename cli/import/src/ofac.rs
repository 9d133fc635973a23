//! Code shared by OFAC's formats: numbers, programmes, types, countries, and the description of a subject.

mod document;
mod features;
mod identifiers;
mod listed;
mod names;
mod statements;
#[cfg(test)]
pub(crate) mod testing;

use std::ffi::{OsStr, OsString};
use std::path::Path;

use comity_core::subjects::subject::{Address, Programme, Slug, Subject, SubjectKind};

pub(crate) use self::document::Document;
pub(crate) use self::features::period;
pub(crate) use self::listed::SubjectsByName;
pub(crate) use self::names::{full_name, name, name_kind};
pub(crate) use self::statements::{Profile, is_label, split};
use crate::countries;
use crate::text::word;

/// The list of specially designated nationals, as source records name it.
pub(crate) const SDN: &str = "us-ofac-sdn";
/// OFAC's other lists, published in one file: sectoral sanctions, foreign financial institutions, …
pub(crate) const CONSOLIDATED: &str = "us-ofac-consolidated";
/// The authority, as [`Programme`]s name it.
pub(crate) const AUTHORITY: &str = "US-OFAC";
/// The member whose measures the lists contain.
pub(crate) const MEMBER: Option<&str> = Some("US");

/// Which of the two lists a record is from, if its programmes show it. OFAC publishes both lists in the same formats.
pub(crate) fn list_of(subject: &Subject) -> Option<&'static str> {
    /// How the codes of the programmes begin that freeze nothing.
    const NON_SDN: [&str; 8] = ["NS-", "CMIC", "CCMC", "FSE-", "561", "CAPTA", "SSI", "13599"];
    /// Both lists use these. In the non-SDN list, a directive says what is forbidden.
    const OF_BOTH: [&str; 4] = ["UKRAINE-EO13662", "RUSSIA-EO14024", "VENEZUELA-EO13850", "BURMA-EO14014"];
    let is_among = |known: &[&str], it: &Programme| known.iter().any(|start| it.code.starts_with(start));
    let count = |known: &[&str]| subject.programmes.iter().filter(|it| is_among(known, it)).count();
    let has_directive = || subject.notes.iter().any(|note| note.contains("Directive"));
    match (count(&NON_SDN), count(&OF_BOTH), subject.programmes.len()) {
        (0, 0, 1..) => Some(SDN),
        (non_sdn, of_both, all) if non_sdn + of_both == all && (non_sdn > 0 || has_directive()) => Some(CONSOLIDATED),
        _ => None,
    }
}

/// Which of the two lists a file or folder is named for: `cons_prim.csv`, `CONSOLIDATED.XML`, `CONS_ADVANCED.ZIP`.
pub(crate) fn list_named(file: &Path) -> &'static str {
    let is_of_rest = |name: &OsStr| name.to_string_lossy().to_ascii_lowercase().starts_with("cons");
    let holds_rest = match comity_system::fs::read_dir(file) {
        Ok(items) => {
            let names: Vec<OsString> = items.flatten().map(|item| item.file_name()).collect();
            names.iter().any(|name| is_of_rest(name)) && !names.iter().any(|name| name.eq_ignore_ascii_case("sdn.csv"))
        }
        Err(_) => file.file_name().is_some_and(is_of_rest),
    };
    if holds_rest { CONSOLIDATED } else { SDN }
}

/// The kind of subject for OFAC's name of a type.
pub(crate) fn kind(stated: &str) -> Option<SubjectKind> {
    let stated = word(stated);
    let kinds = [
        ("individual", SubjectKind::Person),
        ("entity", SubjectKind::Organization),
        ("vessel", SubjectKind::Vessel),
        ("aircraft", SubjectKind::Aircraft),
    ];
    kinds.into_iter().find(|(known, _)| *known == stated).map(|(_, kind)| kind)
}

pub(crate) fn programme(code: &str) -> Programme {
    Programme { authority: AUTHORITY.to_owned(), code: code.to_owned() }
}

/// `Acting for or on behalf of` becomes `acting_for_or_on_behalf_of`. `None` if the text does not begin with a letter.
pub(crate) fn slug(words: &str) -> Option<Slug> {
    let words: Vec<String> = words
        .split(|c: char| !c.is_ascii_alphanumeric())
        .filter(|w| !w.is_empty())
        .map(str::to_ascii_lowercase)
        .collect();
    words.join("_").parse().ok()
}

/// The measure for OFAC's name of a type of sanctions.
pub(crate) fn measure(kind: &str) -> Option<Slug> {
    if kind == "Block" { "asset_freeze".parse().ok() } else { slug(kind) }
}

/// Makes an address from parts with their types, as OFAC's newer formats name them. `None` without parts and country.
pub(crate) fn address<'a>(parts: impl Iterator<Item = (&'a str, &'a str)>, country: Option<&str>) -> Option<Address> {
    let mut address = Address::default();
    let (mut street, mut remarks) = (Vec::new(), Vec::new());
    for (kind, text) in parts {
        let place = match kind {
            "ADDRESS1" | "ADDRESS2" | "ADDRESS3" => {
                street.push(text);
                continue;
            }
            "CITY" => &mut address.city,
            "STATE/PROVINCE" | "REGION" => &mut address.region,
            "POSTAL CODE" => &mut address.postal_code,
            other => {
                remarks.push(format!("{other}: {text}"));
                continue;
            }
        };
        match place {
            None => *place = Some(text.to_owned()),
            Some(_) => remarks.push(format!("{kind}: {text}")),
        }
    }
    address.street = (!street.is_empty()).then(|| street.join(", "));
    address.remark = (!remarks.is_empty()).then(|| remarks.join("; "));
    if let Some(country) = country {
        locate(&mut address, country);
    }
    (address != Address::default()).then_some(address)
}

/// Sets the country of an address. A region that is not a country, such as `Region: Crimea`, is kept as a region.
pub(crate) fn locate(address: &mut Address, country: &str) {
    match (countries::code(country), country.strip_prefix("Region: ")) {
        (Some(code), _) => address.country = Some(code),
        (None, Some(region)) if address.region.is_none() => address.region = Some(region.trim().to_owned()),
        (None, None) if country == "West Bank" && address.region.is_none() => address.region = Some(country.to_owned()),
        _ => {
            let said = format!("country: {country}");
            address.remark = Some(address.remark.take().map_or(said.clone(), |remark| format!("{said}; {remark}")));
        }
    }
}

//! How the public is told of an official record: by its authority, and by a number only if that authority gave it.

use crate::subjects::subject::SourceRecord;

/// The longest id of an unknown list that is taken for a number.
const NUMBER_MAX_BYTES: usize = 20;

/// An official list that comity imports.
///
/// INVARIANT: the public site follows from these, so a change needs a new edition.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct KnownList {
    id: &'static str,
    /// The code of its state, or `EU` or `UN`.
    pub authority: &'static str,
    /// The authority's name in English.
    name: &'static str,
    /// What tells it from the authority's other lists, in any language. Empty if nothing is needed.
    pub abbreviation: &'static str,
}

const LISTS: [KnownList; 11] = [
    list("au-dfat", "AU", "Australia", ""),
    list("ca-sema", "CA", "Canada", ""),
    list("ch-seco", "CH", "Switzerland", ""),
    list("eu-fsf", "EU", "European Union", ""),
    list("fr-tresor", "FR", "France", ""),
    list("uk-ofsi-conlist", "GB", "United Kingdom", "OFSI"),
    list("uk-sanctions-list", "GB", "United Kingdom", ""),
    list("un-sc", "UN", "UN Security Council", ""),
    list("us-csl", "US", "United States", "Consolidated Screening List"),
    list("us-ofac-consolidated", "US", "United States", "OFAC non-SDN"),
    list("us-ofac-sdn", "US", "United States", "OFAC SDN"),
];

const fn list(id: &'static str, authority: &'static str, name: &'static str, abbreviation: &'static str) -> KnownList {
    KnownList { id, authority, name, abbreviation }
}

impl KnownList {
    /// The list with this id in source records.
    pub fn of(id: &str) -> Option<Self> {
        LISTS.into_iter().find(|list| list.id == id)
    }
}

/// The number by which a reader finds a record in its list. `None` if its id was made by comity or a data provider.
pub fn official_number(record: &SourceRecord) -> Option<&str> {
    let id = record.id.as_str();
    match record.list.as_str() {
        "ca-sema" | "us-csl" | "ftm" => None,
        // comity adds `-2` if two subjects have one number.
        "au-dfat" => id.split('-').next(),
        list if KnownList::of(list).is_some() => Some(id),
        // It can be one of the formats above under another name. Their made ids are long, or have a hyphen.
        _ => Some(id).filter(|id| id.len() <= NUMBER_MAX_BYTES && !id.contains('-')),
    }
}

/// A record in English words: `United States (OFAC SDN, no. 15488)`.
pub fn citation(record: &SourceRecord) -> String {
    name_with_number(record.list.as_str(), official_number(record))
}

/// A list in English words: `United States (OFAC SDN)`.
pub fn list_name(id: &str) -> String {
    name_with_number(id, None)
}

fn name_with_number(id: &str, number: Option<&str>) -> String {
    let known = KnownList::of(id);
    let name = match (known, id) {
        (Some(list), _) => list.name.to_owned(),
        (None, "ftm") => "FollowTheMoney data".to_owned(),
        (None, id) => format!("List {id}"),
    };
    let abbreviation = known.map(|list| list.abbreviation.to_owned()).filter(|it| !it.is_empty());
    let details = Vec::from_iter(abbreviation.into_iter().chain(number.map(|it| format!("no. {it}"))));
    if details.is_empty() { name } else { format!("{name} ({})", details.join(", ")) }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_citation_has_only_the_authoritys_own_number() {
        for (record, expected) in [
            ("us-ofac-sdn:15488", "United States (OFAC SDN, no. 15488)"),
            ("ca-sema:syria-2-190-9590", "Canada"),
            ("au-dfat:2361-2", "Australia (no. 2361)"),
            ("us-csl:0a1b2c", "United States (Consolidated Screening List)"),
            ("ftm:Q42", "FollowTheMoney data"),
            ("japan:12", "List japan (no. 12)"),
            ("canada:syria-2-190-9590", "List canada"),
        ] {
            assert_eq!(citation(&record.parse().unwrap()), expected);
        }
    }
}

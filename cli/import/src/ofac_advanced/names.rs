//! Names. A number gives the type of each part.

use comity_core::subjects::subject::{Name, NameKind, NameQuality};

use super::words::{Words, number};
use crate::element::{Element, non_blank};
use crate::ofac;

/// The names of an identity, each in every script that the list has it in.
pub(super) fn names(identity: &Element, words: &Words) -> Vec<Name> {
    let groups = identity.children("NamePartGroups").flat_map(|groups| groups.children("MasterNamePartGroup"));
    let groups: Vec<(u64, u64)> = groups
        .flat_map(|group| group.children("NamePartGroup"))
        .filter_map(|group| number(group, "ID").zip(number(group, "NamePartTypeID")))
        .collect();
    let mut names = Vec::new();
    for alias in identity.children("Alias") {
        let is_primary = alias.attribute("Primary") == Some("true") && identity.attribute("Primary") != Some("false");
        let is_weak = alias.attribute("LowQuality") == Some("true");
        let quality = if is_weak { NameQuality::Weak } else { NameQuality::Strong };
        let mut kind = if is_primary { NameKind::Primary } else { alias_kind(alias, words) };
        for documented in alias.children("DocumentedName") {
            if let Some(full) = full_name(documented, &groups) {
                names.push(ofac::name(full, kind, quality));
                // The same name in another script is not the primary name.
                kind = if is_primary { NameKind::Alias } else { kind };
            }
        }
    }
    names
}

/// `SURNAME, Given Names`. The group of each part gives its type.
fn full_name(documented: &Element, groups: &[(u64, u64)]) -> Option<String> {
    const SURNAME: u64 = 1520;
    let (mut surname, mut rest) = (Vec::new(), Vec::new());
    for value in documented.children("DocumentedNamePart").flat_map(|part| part.children("NamePartValue")) {
        let group = number(value, "NamePartGroupID");
        let is_surname = groups.iter().any(|(id, kind)| Some(*id) == group && *kind == SURNAME);
        if is_surname { &mut surname } else { &mut rest }.extend(value.text());
    }
    let (surname, rest) = (surname.join(" "), rest.join(" "));
    ofac::full_name(non_blank(&surname), non_blank(&rest))
}

fn alias_kind(alias: &Element, words: &Words) -> NameKind {
    let word = words.text("AliasType", number(alias, "AliasTypeID"));
    word.and_then(ofac::name_kind).unwrap_or(NameKind::Alias)
}

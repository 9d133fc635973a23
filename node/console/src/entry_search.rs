//! Finds entries of the agreed list by a name or a number that a person typed.

use std::collections::BTreeSet;

use comity_client::answer::{Entry, EntryFilter};
use comity_core::list::EntryId;
use comity_core::network::{End, EndStatus};
use comity_core::reason::Reason;

use crate::problem::Problem;
use crate::visit::Visit;

/// How many results of a search a form offers.
pub(crate) const CHOICES_MAX: usize = 20;

/// The entries with a name, or the entry with a number.
pub(crate) async fn page(
    visit: &Visit,
    name: &str,
    all: bool,
    size: usize,
    token: &str,
) -> Result<(Vec<Entry>, String), Problem> {
    if let Some(id) = entry_number(name) {
        match Entry::get(visit.node(), &id).await {
            Ok(entry) => return Ok((vec![entry], String::new())),
            // The number of a document can have the same form.
            Err(error) if error.reason() == Some(Reason::NotFound) => {}
            Err(error) => return Err(error.into()),
        }
    }
    let filter = EntryFilter { all, name: name.to_owned(), status: None };
    Ok(Entry::page(visit.node(), &filter, size, token).await?)
}

/// The first entries that a link to this name or number may mean. A merged entry stands for its survivor, and an
/// annulled one is left out. A recipient's node has no list, and finds none.
pub(crate) async fn ends(visit: &Visit, name: &str) -> Result<Vec<End>, Problem> {
    if name.is_empty() || !visit.node().row().voting {
        return Ok(Vec::new());
    }
    let (found, _) = page(visit, name, true, CHOICES_MAX, "").await?;
    let ends = Entry::ends(visit.node(), found.into_iter().map(|entry| entry.id).collect()).await?;
    let ends = BTreeSet::from_iter(ends.into_values().filter(|end| end.status != EndStatus::Annulled));
    Ok(Vec::from_iter(ends))
}

/// The number of an entry, with any punctuation, and with or without its leading zeros.
pub(crate) fn entry_number(text: &str) -> Option<EntryId> {
    let parts: Vec<&str> = text.split(|c: char| !c.is_alphanumeric()).filter(|part| !part.is_empty()).collect();
    let [list, year, number] = parts.as_slice() else { return None };
    format!("{}-{year}-{number:0>4}", list.to_ascii_uppercase()).parse().ok()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_number_of_an_entry_is_read_as_people_type_it() {
        for typed in ["CW-2026-0002", "cw 2026 2", "CW\u{2013}2026\u{2013}0002"] {
            assert_eq!(entry_number(typed).unwrap().to_string(), "CW-2026-0002", "{typed}");
        }
        assert_eq!(["CW 2026 2 1", "CW 2026", "Abu Ali Hassan"].map(entry_number), [None, None, None]);
    }
}

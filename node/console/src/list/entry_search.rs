//! Finds entries of the agreed list by a name or a number that a person typed.

use std::collections::BTreeSet;

use comity_client::answer::{Entry, EntryFilter};
use comity_core::list::EntryId;
use comity_core::list::entry_graph::{End, EndStatus};
use comity_core::messages::reason::Reason;
use comity_core::subjects::subject::Subject;
use futures::future::try_join_all;

use crate::messages::problem::Problem;
use crate::server::request_context::RequestContext;

/// How many results of a search a form offers.
pub(crate) const CHOICES_MAX: usize = 20;
/// How many entries are offered as being like a subject.
const LIKE_MAX: usize = 10;
/// How many of its names are used for finding them, and how many of its numbers.
const NAMES_MAX: usize = 5;

/// The entries with a name, or the entry with a number.
pub(crate) async fn page(
    context: &RequestContext,
    name: &str,
    all: bool,
    size: usize,
    token: &str,
) -> Result<(Vec<Entry>, String), Problem> {
    if let Some(id) = entry_number(name) {
        match Entry::get(context.node(), &id).await {
            Ok(entry) => return Ok((vec![entry], String::new())),
            // The number of a document can have the same form.
            Err(error) if error.reason() == Some(Reason::NotFound) => {}
            Err(error) => return Err(error.into()),
        }
    }
    let filter = EntryFilter { all, name: name.to_owned(), status: None };
    Ok(Entry::page(context.node(), &filter, size, token).await?)
}

/// Entries that may be about a subject, with their texts: `first`, those that have the name that was `typed`, and
/// those with the subject's numbers or names.
pub(crate) async fn like(
    context: &RequestContext,
    subject: &Subject,
    typed: &str,
    first: Option<&EntryId>,
) -> Result<Vec<Entry>, Problem> {
    let names = subject.names.iter().map(|name| name.full.as_str()).take(NAMES_MAX);
    // The list finds entries by the numbers of documents, too.
    let numbers = subject.identifiers.iter().map(|number| number.value.as_str()).take(NAMES_MAX);
    let names = Some(typed).filter(|name| !name.is_empty()).into_iter().chain(numbers).chain(names);
    let find = |name: &str| {
        let filter = EntryFilter { name: name.to_owned(), ..EntryFilter::default() };
        async move { Entry::list(context.node(), &filter, LIKE_MAX).await }
    };
    let mut found: Vec<EntryId> = first.into_iter().cloned().collect();
    for (entries, _) in try_join_all(names.map(find)).await? {
        for entry in entries {
            if !found.contains(&entry.id) && found.len() < LIKE_MAX {
                found.push(entry.id);
            }
        }
    }
    Ok(try_join_all(found.iter().map(|id| Entry::get(context.node(), id))).await?)
}

/// The first entries that a link to this name or number may mean. A merged entry stands for its survivor, and an
/// annulled one is left out. A recipient's node has no list, and finds none.
pub(crate) async fn ends(context: &RequestContext, name: &str) -> Result<Vec<End>, Problem> {
    if name.is_empty() || !context.node().row().voting {
        return Ok(Vec::new());
    }
    let (found, _) = page(context, name, true, CHOICES_MAX, "").await?;
    let ends = Entry::ends(context.node(), found.into_iter().map(|entry| entry.id).collect()).await?;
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

//! Recognises the quotations that comity has written into an entry. What a person has changed or added is not among them.

use std::cmp::Reverse;

use crate::official::citation::citation;
use crate::official::designation::Designation;
use crate::official::gaps::entry_sources::EntrySources;
use crate::official::gaps::fact::Field;
use crate::official::gaps::history::History;
use crate::official::gaps::passage::{SHORTENED, label};
use crate::official::gaps::revision::Edit;

/// A quotation of a record in an entry's statement of case or notes.
#[derive(Debug)]
pub(super) struct GeneratedQuotation<'a> {
    paragraph: &'a str,
    pub(super) field: Field,
    /// The record's words, without the mark of a shortened text.
    pub(super) text: &'a str,
    pub(super) is_note: bool,
    /// Whether it names other records, too.
    pub(super) is_shared: bool,
}

impl GeneratedQuotation<'_> {
    /// The edit that removes it.
    pub(super) fn removal(&self) -> Edit {
        let paragraph = self.paragraph.to_owned();
        if self.is_note { Edit::DropNote(paragraph) } else { Edit::DropQuotation(paragraph) }
    }
}

/// The quotations of any text of a record that this node has seen.
pub(super) fn quotations_of<'a>(sources: &EntrySources<'a>, history: &History) -> Vec<GeneratedQuotation<'a>> {
    let statement = sources.part.statement_of_case.as_str();
    let starts = statement.match_indices("\n\n").map(|(at, separator)| at + separator.len());
    let of_statement = std::iter::once(0).chain(starts).filter_map(|at| statement.get(at..));
    let of_statement = of_statement.filter_map(|rest| quotation_at(rest, false, sources, history));
    let of_notes =
        sources.part.subject.notes.iter().filter_map(|note| {
            quotation_at(note, true, sources, history).filter(|quotation| quotation.paragraph == note)
        });
    of_statement.chain(of_notes).collect()
}

/// The quotation with which a text begins, if that fills its paragraph.
fn quotation_at<'a>(
    rest: &'a str,
    is_note: bool,
    sources: &EntrySources<'_>,
    history: &History,
) -> Option<GeneratedQuotation<'a>> {
    let end = rest.find("”\n\n").map_or(rest.len(), |at| at + "”".len());
    let paragraph = rest.get(..end)?;
    let (header, quoted) = paragraph.strip_suffix('”')?.split_once(": “")?;
    let fields = [Field::Remark, Field::Position, Field::Reasons];
    let (field, cited) = fields.into_iter().find_map(|field| Some((field, header.strip_suffix(label(field))?)))?;
    let own: Vec<String> = history.texts().map(|text| citation(&text.designation.record)).collect();
    if !own.iter().any(|citation| cited.contains(citation)) || !has_only_citations(cited, sources) {
        return None;
    }
    let beginning = quoted.strip_suffix(SHORTENED);
    let is_source = |text: &str| match beginning {
        Some(beginning) => text.starts_with(beginning),
        None => text == quoted,
    };
    if !history.texts().flat_map(|text| texts_in(&text.designation, field)).any(is_source) {
        return None;
    }
    let is_shared = own.iter().all(|citation| citation != cited);
    Some(GeneratedQuotation { paragraph, field, text: beginning.unwrap_or(quoted), is_note, is_shared })
}

/// Whether a text names records of the entry, and says nothing else.
fn has_only_citations(text: &str, sources: &EntrySources<'_>) -> bool {
    let seen = sources.histories.iter().flat_map(History::texts).map(|text| &text.designation.record);
    let mut citations: Vec<String> = seen.chain(sources.cited).map(citation).collect();
    citations.sort_by_key(|citation| Reverse(citation.len()));
    let rest = citations.iter().fold(text.to_owned(), |rest, citation| rest.replace(citation, ""));
    rest.split(", ").all(str::is_empty)
}

/// The posts, remarks or reasons of a record.
pub(super) fn texts_in(record: &Designation, field: Field) -> impl Iterator<Item = &str> {
    let texts = match field {
        Field::Position => &record.subject.positions,
        Field::Remark => &record.subject.notes,
        _ => &record.reasons,
    };
    texts.iter().map(|text| text.trim())
}

//! The authorities' statements of reasons that an entry should quote, and whether it does.

use crate::official::designation::Designation;
use crate::official::gaps::fact::{Fact, Field};
use crate::official::gaps::missing_detail::MissingDetail;
use crate::official::gaps::normalise::letters;
use crate::official::gaps::passage::{MATCH_PREFIX_LETTERS, QUOTE_MAX_CHARS, SHORTENED, quotation_of};
use crate::official::gaps::revision::Quotation;
use crate::official::gaps::union::SourcedMissingDetail;
use crate::records::proposal::Proposal;
use crate::subjects::subject::SourceRecord;

/// The greatest length of all quotations together. The case itself needs room, too.
pub(super) const QUOTES_MAX_CHARS: usize = 10_000;

/// A quoted reason.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct Quote {
    record: SourceRecord,
    text: String,
    beginning: String,
}

/// The reasons to quote, without repetitions.
pub(super) fn quotes(designations: &[Designation]) -> Vec<Quote> {
    let mut all: Vec<(&SourceRecord, &str)> = Vec::new();
    for designation in designations {
        all.extend(designation.reasons.iter().map(|text| (&designation.record, text.trim())));
    }
    all.sort_unstable();
    let (mut quotes, mut chars): (Vec<Quote>, usize) = (Vec::new(), 0);
    for (record, whole) in all {
        let mut text: String = whole.chars().take(QUOTE_MAX_CHARS).collect();
        if text.len() < whole.len() {
            text.push_str(SHORTENED);
        }
        let quote = Quote { record: record.clone(), beginning: beginning(&text), text };
        let length = quote.to_text().chars().count();
        if chars + length <= QUOTES_MAX_CHARS && !quotes.iter().any(|other| quote.is_quoted_in(&other.text)) {
            chars += length;
            quotes.push(quote);
        }
    }
    quotes
}

fn beginning(text: &str) -> String {
    letters(text).chars().take(MATCH_PREFIX_LETTERS).collect()
}

impl Quote {
    fn to_text(&self) -> String {
        format!("\n\n{}", self.quotation().paragraph)
    }

    /// Whether a text lacks the quotation and has room for it.
    pub(super) fn is_missing_in(&self, text: &str) -> bool {
        let has_room = || text.chars().count() + self.to_text().chars().count() <= Proposal::PROSE_MAX_CHARS;
        !self.is_quoted_in(text) && has_room()
    }

    fn is_quoted_in(&self, text: &str) -> bool {
        letters(text).contains(&self.beginning)
    }

    pub(super) fn quotation(&self) -> Quotation {
        quotation_of(&self.record, Field::Reasons, &self.text)
    }

    pub(super) fn into_missing_detail(self) -> SourcedMissingDetail {
        let text = format!(
            "{}{}",
            self.text.chars().take(80).collect::<String>(),
            if self.text.chars().count() > 80 { " …" } else { "" }
        );
        let facts = Fact::of_prose(Field::Reasons, &self.text).collect();
        SourcedMissingDetail {
            detail: MissingDetail::Reasons { text },
            key: self.beginning,
            facts,
            records: vec![self.record],
        }
    }
}

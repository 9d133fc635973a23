//! Screens customers against all lists at once.

use std::convert::Infallible;

use comity_core::Timestamp;
use comity_core::edtf::DateRange;
use comity_import::{ImportError, StreamedRow};
use comity_names::Screener;
use comity_system::parallel::map_in_parallel;

use crate::answer::{Answer, ListHit, Unchecked};
use crate::customer_field::CustomerField;
use crate::customers::{CustomerFile, CustomerRow};
use crate::lists::{Entry, List, ListFile, ListInfo};

/// Lists that are ready for screening.
pub struct Screening {
    lists: Vec<ListInfo>,
    entries: Vec<Entry>,
    screener: Screener,
    min_score: u8,
    now: Timestamp,
}

impl Screening {
    /// Reads the official lists, and indexes them with the agreed one. `min_score` is the lowest score of a hit, up to 100.
    ///
    /// # Errors
    /// A list cannot be read.
    pub fn new(
        agreed: Option<List>,
        official: &[ListFile],
        min_score: u8,
        now: Timestamp,
    ) -> Result<Self, ImportError> {
        let official = map_in_parallel(official, |file| List::official(file, now))?;
        let (mut lists, mut entries, mut subjects) = (Vec::new(), Vec::new(), Vec::new());
        for list in agreed.into_iter().chain(official) {
            lists.push(list.info);
            for (entry, subject) in list.entries {
                subjects.push((subject, entry.former));
                entries.push(entry);
            }
        }
        Ok(Self { lists, entries, screener: Screener::new(subjects), min_score, now })
    }

    /// The agreed list is the first.
    pub fn lists(&self) -> &[ListInfo] {
        &self.lists
    }

    /// Screens one customer.
    pub fn answer(&self, CustomerRow { id, row, mut customer, mut unread, is_broken }: CustomerRow) -> Answer<'_> {
        let is_left_out =
            customer.birth_dates.extract_if(.., |date| is_placeholder(date) || date.from.is_after(self.now)).count()
                > 0;
        if is_left_out && !unread.contains(&CustomerField::BirthDate) {
            unread.push(CustomerField::BirthDate);
        }
        let finding = self.screener.screen(&customer, self.min_score);
        let verdict = finding.verdict();
        let not_checked = if is_broken { Some(Unchecked::BrokenRow) } else { finding.not_checked.map(Unchecked::Name) };
        let hits = finding.hits.into_iter().filter_map(|hit| {
            let (entry, score) = (self.entries.get(hit.subject)?, f64::from(hit.score) / 100.0);
            Some(ListHit { entry, matched_name: hit.name, verdict: hit.verdict, score, reasons: hit.reasons })
        });
        Answer { id, row, name: customer.name, verdict, not_checked, unread, hits: hits.collect() }
    }

    /// Screens rows of a file on all processors, and keeps their order.
    pub fn answers(&self, file: &CustomerFile, rows: &[StreamedRow]) -> Vec<Answer<'_>> {
        let Ok(answers) = map_in_parallel(rows, |row| Ok::<_, Infallible>(self.answer(file.customer(row))));
        answers
    }
}

/// What databases and spreadsheets have in place of an unknown date. It would exclude the right person.
fn is_placeholder(date: &DateRange) -> bool {
    let (first, last) = date.span();
    first.0 < 1905 || (first == last && matches!(first, (1970, 1, 1) | (1969, 12, 31)))
}

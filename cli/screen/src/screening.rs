//! Screens customers against all lists at once.

use std::convert::Infallible;

use comity_core::Timestamp;
use comity_core::subject::Subject;
use comity_import::StreamedRow;
use comity_names::{Hit, Screener};
use comity_system::parallel::map_in_parallel;

use crate::answer::{Answer, ListHit, Unchecked};
use crate::customer_field::CustomerField;
use crate::customers::{CustomerFile, CustomerRow};
use crate::lists::{Entry, List, ListInfo};

/// Below this score, names have too little in common to be found by the index.
pub const LOWEST_MIN_SCORE: u8 = 50;

/// Lists that are ready for screening.
pub struct Screening {
    lists: Vec<ListInfo>,
    pub(crate) entries: Vec<Entry>,
    screener: Screener,
    pub(crate) min_score: u8,
    pub(crate) now: Timestamp,
}

impl Screening {
    /// Indexes the lists. `min_score` is the lowest score of a hit, up to 100.
    pub fn new(read: Vec<List>, min_score: u8, now: Timestamp) -> Self {
        let (mut lists, mut entries, mut subjects) = (Vec::new(), Vec::new(), Vec::new());
        for list in read {
            lists.push(list.info);
            for (entry, subject) in list.entries {
                subjects.push((subject, entry.former));
                entries.push(entry);
            }
        }
        Self { lists, entries, screener: Screener::new(subjects), min_score, now }
    }

    /// In the order in which they were given.
    pub fn lists(&self) -> &[ListInfo] {
        &self.lists
    }

    pub(crate) fn entry(&self, position: usize) -> Option<(&Entry, &Subject)> {
        self.entries.get(position).zip(self.screener.subject(position))
    }

    /// Screens one customer.
    pub fn answer(&self, row: CustomerRow) -> Answer<'_> {
        self.answer_down_to(row, self.min_score)
    }

    pub(crate) fn answer_down_to(&self, row: CustomerRow, min_score: u8) -> Answer<'_> {
        let CustomerRow { id, row, mut customer, mut unread, is_broken } = row;
        if customer.remove_false_dates(self.now) && !unread.contains(&CustomerField::BirthDate) {
            unread.push(CustomerField::BirthDate);
        }
        let finding = self.screener.screen(&customer, min_score);
        let verdict = finding.verdict();
        let not_checked = if is_broken { Some(Unchecked::BrokenRow) } else { finding.not_checked.map(Unchecked::Name) };
        let hits = finding.hits.into_iter().filter_map(|hit| {
            let ((entry, subject), score) = (self.entry(hit.subject)?, f64::from(hit.score) / 100.0);
            let Hit { name: matched_name, verdict, reasons, .. } = hit;
            Some(ListHit { entry, matched_name, verdict, score, reasons, alert: None, dismissal: None, subject })
        });
        let (has_id, name, hits) = (id.is_some(), customer.name.clone(), hits.collect());
        let id = id.unwrap_or_else(|| row.unwrap_or(1).to_string());
        Answer { id, row, name, verdict, not_checked, unread, hits, dismissed: Vec::new(), has_id, customer }
    }

    /// Screens rows of a file on all processors, and keeps their order.
    pub fn answers(&self, file: &CustomerFile, rows: &[StreamedRow]) -> Vec<Answer<'_>> {
        let Ok(answers) = map_in_parallel(rows, |row| Ok::<_, Infallible>(self.answer(file.customer(row))));
        answers
    }
}

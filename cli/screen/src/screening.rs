//! Screens customers against all lists at once.

use std::collections::BTreeSet;
use std::convert::Infallible;
use std::sync::Arc;

use comity_core::Timestamp;
use comity_core::subjects::subject::Subject;
use comity_import::ImportError;
use comity_names::{Customer, Hit, ListedSubject, Namesake, NotChecked, Screener, Verdict};
use comity_system::parallel::map_in_parallel;

use crate::answer::{Answer, ListHit, ListNamesake, PartyName, UncheckedReason};
use crate::cell::{CellTextStatus, FurtherCell, RowKind};
use crate::cell_search::{self, CellSearch, PartyFindings};
use crate::customer_field::CustomerField;
use crate::customers::{CustomerFile, CustomerRow, CustomersError, FileRow, FileSummary};
use crate::lists::{Entry, List, ListInfo};
use crate::party::{Role, ScreenedParty};

/// Below this score, names have too little in common to be found by the index.
pub const LOWEST_MIN_SCORE: u8 = 50;

/// How many customers are in memory at once.
const BATCH_ROWS: usize = 2_000;

/// Why the screening of a file clears nobody, or not everybody.
#[derive(Debug, thiserror::Error)]
pub enum IncompleteReason<E> {
    /// The answers could not be passed on.
    #[error("{0}")]
    Stopped(E),
    /// The file is damaged.
    #[error("{0}. The customers that are not counted were NOT screened: screen the whole file again")]
    Read(ImportError),
    /// The file is not known to have names, and no hit was found in its cells.
    #[error("{0}")]
    NoNames(CustomersError),
}

/// Lists that are ready for screening.
pub struct Screening {
    lists: Vec<ListInfo>,
    pub(crate) entries: Vec<Entry>,
    screener: Screener,
    cells: CellSearch,
    pub(crate) min_score: u8,
    pub(crate) now: Timestamp,
}

impl Screening {
    /// Indexes the lists. `min_score` is the lowest score of a hit, up to 100.
    pub fn new(read: Vec<List>, min_score: u8, now: Timestamp) -> Self {
        let mut lists = Vec::new();
        let mut entries = Vec::new();
        let mut subjects = Vec::new();
        for list in read {
            lists.push(list.info);
            for (entry, subject) in list.entries {
                subjects.push(ListedSubject {
                    subject,
                    is_former: entry.former,
                    other_births: entry.other_births.clone(),
                });
                entries.push(entry);
            }
        }
        Self { lists, entries, screener: Screener::new(subjects), cells: CellSearch::default(), min_score, now }
    }

    /// In the order in which they were given.
    pub fn lists(&self) -> &[ListInfo] {
        &self.lists
    }

    /// Their names and dates.
    pub fn lists_in_words(&self) -> String {
        Vec::from_iter(self.lists.iter().map(ListInfo::in_words)).join(", ")
    }

    /// The lowest score of a hit.
    pub fn min_score(&self) -> u8 {
        self.min_score
    }

    pub(crate) fn entry(&self, position: usize) -> Option<(&Entry, &Subject)> {
        self.entries.get(position).zip(self.screener.subject(position))
    }

    /// Screens one customer.
    pub fn answer(&self, row: CustomerRow) -> Answer<'_> {
        self.answer_down_to(row, self.min_score)
    }

    pub(crate) fn answer_down_to(&self, row: CustomerRow, min_score: u8) -> Answer<'_> {
        let CustomerRow {
            id: own_id,
            reference,
            sheet,
            row,
            mut parties,
            cells,
            rest,
            kind,
            mut unread,
            first_unread,
            doubt,
        } = row;
        let mut map_may_spare_hits = false;
        let mut hits = Vec::new();
        let mut unchecked = Vec::new();
        let mut namesakes = Vec::new();
        let mut findings = PartyFindings::default();
        for (position, ScreenedParty { role, customer, guessed_kind, .. }) in parties.iter_mut().enumerate() {
            if customer.remove_false_dates(self.now) && !unread.contains(&CustomerField::BirthDate) {
                unread.push(CustomerField::BirthDate);
            }
            let finding = cell_search::screen(&self.screener, customer, min_score);
            findings.add(position, customer, &finding);
            if !finding.hits.is_empty() && (customer.shares_dates || guessed_kind.is_some()) {
                let declared =
                    Customer { shares_dates: false, kind: customer.kind.or(*guessed_kind), ..customer.clone() };
                map_may_spare_hits |= self.screener.screen(&declared, min_score).hits.len() < finding.hits.len();
            }
            let party = |name: Option<&str>| PartyName {
                role: *role,
                name: name.unwrap_or(&customer.name).into(),
                column: None,
                position,
            };
            unchecked.extend(finding.not_checked.map(|cause| (UncheckedReason::Name(cause), party(None))));
            namesakes.extend(finding.namesakes.into_iter().filter_map(|Namesake { subject, born }| {
                let Entry { list, record, primary_name, .. } = self.entries.get(subject)?;
                Some(ListNamesake { list, record, primary_name, born })
            }));
            hits.extend(finding.hits.into_iter().map(|hit| (party(hit.holder()), hit)));
        }
        drop_repeated_glued(&mut hits, &parties);
        let in_cells = self.cells.hits(&self.screener, (&parties, &cells), findings, min_score);
        let in_cell = |at: usize, cell: &FurtherCell, name: Option<&str>| PartyName {
            role: Role::Text,
            name: name.unwrap_or(&cell.text).to_owned(),
            column: Some(Arc::clone(&cell.column)),
            position: parties.len() + at,
        };
        for (at, hit) in in_cells {
            let Some(cell) = cells.get(at) else { continue };
            // A declared given name is no longer searched alone, as a text.
            map_may_spare_hits |= cell.reading == CellTextStatus::OfParty;
            hits.push((in_cell(at, cell, hit.holder()), hit));
        }
        let mut hits = Vec::from_iter(hits.into_iter().filter_map(|(party, hit)| self.list_hit(party, hit)));
        for (at, cell) in cells.iter().enumerate().filter(|(_, cell)| cell.reading == CellTextStatus::UnreadableName) {
            unchecked.push((UncheckedReason::Name(NotChecked::UnknownLetters), in_cell(at, cell, None)));
        }
        // An unread cell comes first, because it can be the cause of all else.
        let unread_cells = cells.iter().enumerate().filter_map(|(at, cell)| Some((at, cell, cell.unread()?)));
        let unread_cells: Vec<_> = unread_cells.map(|(at, cell, why)| (why.into(), in_cell(at, cell, None))).collect();
        let doubt = doubt.filter(|_| unread_cells.is_empty());
        unchecked.splice(..0, unread_cells);
        // In a doubtful row, nobody knows which cell is whose name.
        let mut unchecked = unchecked.into_iter().filter(|_| doubt.is_none());
        let (cause, first_party) = unchecked.next().unzip();
        let not_checked = doubt.or(cause);
        let not_checked_party = first_party.filter(|party| party.position > 0 || party.column.is_some());
        let also_not_checked = unchecked.map(|(_, party)| party).collect();
        hits.sort_by(|a, b| b.verdict.cmp(&a.verdict).then(b.score.total_cmp(&a.score)));
        let verdict = hits.first().map_or(Verdict::None, |hit| hit.verdict);
        let has_reference = reference.is_some();
        let number = row.unwrap_or(1);
        let id = reference.or_else(|| own_id.clone()).unwrap_or_else(|| match &sheet {
            Some((sheet, true)) => format!("{sheet}!{number}"),
            _ => number.to_string(),
        });
        let sheet = sheet.map(|(sheet, _)| sheet.to_string());
        let (name, dismissed) = (parties.first().map(|it| it.customer.name.clone()).unwrap_or_default(), Vec::new());
        Answer {
            id,
            sheet,
            row,
            name,
            verdict,
            not_checked,
            not_checked_party,
            also_not_checked,
            not_checked_alert: None,
            not_checked_dismissal: None,
            not_checked_earlier_decision: None,
            unread,
            hits,
            dismissed,
            namesakes,
            own_id,
            has_reference,
            first_unread,
            map_may_spare_hits,
            rest,
            parties,
            cells,
            kind,
        }
    }

    fn list_hit(&self, party: PartyName, hit: Hit) -> Option<ListHit<'_>> {
        let ((entry, subject), score) = (self.entry(hit.subject)?, f64::from(hit.score) / 100.0);
        let Hit { name: matched_name, verdict, reasons, .. } = hit;
        Some(ListHit {
            entry,
            party,
            matched_name,
            verdict,
            score,
            reasons,
            alert: None,
            dismissal: None,
            confirmation: None,
            earlier_decision: None,
            status: None,
            open_since: None,
            subject,
        })
    }

    /// Gives the answers for a file to `take`, some at a time and in their order.
    pub fn of_file<E>(
        &self,
        mut file: CustomerFile,
        mut take: impl FnMut(&mut [Answer<'_>]) -> Result<(), E>,
    ) -> Result<FileSummary, IncompleteReason<E>> {
        let mut has_hits = false;
        loop {
            let mut batch = Vec::new();
            let read = file.by_ref().take(BATCH_ROWS).try_for_each(|row| row.map(|row| batch.push(row)));
            let mut answers = self.answers(&batch);
            take(&mut answers).map_err(IncompleteReason::Stopped)?;
            read.map_err(IncompleteReason::Read)?;
            has_hits |= answers.iter().any(|answer| !answer.hits.is_empty());
            if batch.len() < BATCH_ROWS {
                break;
            }
        }
        let mut summary = file.finish();
        // A file without a column of names can have hits, but it clears nobody.
        if let Some(error) = summary.no_names.take_if(|_| !has_hits) {
            return Err(IncompleteReason::NoNames(error));
        }
        if let Some(error) = &summary.no_names {
            summary.notes.push(format!("warning: {error}, so all cells were searched only as texts"));
        }
        Ok(summary)
    }

    /// Screens rows of a file on all processors, and keeps their order. A row that is no customer needs a hit, or an
    /// unread cell.
    pub fn answers(&self, rows: &[FileRow]) -> Vec<Answer<'_>> {
        let Ok(mut answers) = map_in_parallel(rows, |row| Ok::<_, Infallible>(self.answer(row.customer())));
        answers.retain(|answer| {
            let has_unread_cell = || answer.cells.iter().any(|cell| cell.unread().is_some());
            answer.kind == RowKind::Customer || !answer.hits.is_empty() || has_unread_cell()
        });
        answers
    }
}

/// A party's glued name is a hit only if no party has another on its entry, whose dismissal covers the whole row. That
/// of a party with an account covers nothing else.
fn drop_repeated_glued(hits: &mut Vec<(PartyName, Hit)>, parties: &[ScreenedParty]) {
    let covers_row = |party: &PartyName| parties.get(party.position).is_some_and(|party| party.accounts.is_empty());
    let whole = hits.iter().filter(|(party, hit)| !hit.is_glued && covers_row(party));
    let mut known: BTreeSet<usize> = whole.map(|(_, hit)| hit.subject).collect();
    hits.retain(|(party, hit)| match (hit.is_glued, covers_row(party)) {
        (false, _) => true,
        (true, true) => known.insert(hit.subject),
        (true, false) => !known.contains(&hit.subject),
    });
}

//! The bank's secret key. Without it, nobody can try out which names a receipt is about.

use std::str::FromStr;

use comity_core::subjects::subject::{NOTED_SCHEME, SourceRecord};
use comity_core::values::canonical::{self, Hex32};
use comity_names::Customer;
use hmac::{Hmac, KeyInit as _, Mac as _};
use serde::Serialize;
use sha2::Sha256;

use crate::alert::Alert;
use crate::answer::{Answer, UncheckedReason};
use crate::cell::{CellTextStatus, FurtherCell, RowKind};
use crate::party::{Role, ScreenedParty};

const PREFIX: &str = "comity-screening-key-";

/// A key for HMAC-SHA-256.
#[derive(Clone)]
pub struct ReceiptKey(Hmac<Sha256>);

/// A text is not that of a key file.
#[derive(Debug, thiserror::Error)]
#[error("not a key for receipts: expected one line that begins with {PREFIX}")]
pub struct InvalidKey;

impl FromStr for ReceiptKey {
    type Err = InvalidKey;

    fn from_str(text: &str) -> Result<Self, Self::Err> {
        let bytes: Hex32 = text.trim().strip_prefix(PREFIX).and_then(|it| it.parse().ok()).ok_or(InvalidKey)?;
        Hmac::new_from_slice(&bytes.0).map(Self).map_err(|_| InvalidKey)
    }
}

impl ReceiptKey {
    /// The text of a new key file.
    pub fn file_text(random: [u8; 32]) -> String {
        format!("{PREFIX}{}\n", Hex32(random))
    }

    /// Tells keys apart.
    pub(crate) fn id(&self) -> Hex32 {
        self.hash("key", &())
    }

    /// All that a row says, except for the cells that a map lets vary. Columns may be moved, and rows sorted.
    ///
    /// INVARIANT: a row that has nothing beside its id and its parties has the hash of those.
    pub(crate) fn row(&self, answer: &Answer<'_>) -> Hex32 {
        let customer = self.customer(answer.own_id.as_deref(), answer);
        let mut rest: Vec<(&str, &str)> = answer.rest.iter().map(|it| (it.column.title(), it.text.as_str())).collect();
        rest.sort_unstable();
        if rest.is_empty() { customer } else { self.hash("whole row", &(customer, rest)) }
    }

    /// The id and the parties, without their further names. Up to matcher 5, the codes of a row rested on this alone.
    pub(crate) fn customer(&self, id: Option<&str>, answer: &Answer<'_>) -> Hex32 {
        if answer.kind != RowKind::Customer {
            // Without an id, only all its cells tell a row from another one with the same name.
            let cells = cells(answer).filter(|_| id.is_none()).map(|cell| &cell.text);
            return self.hash("row", &(&answer.sheet, id, Vec::from_iter(cells)));
        }
        let mut parties = answer.parties.iter().map(|ScreenedParty { role, customer, .. }| {
            let Customer { name, aliases, kind, birth_dates, countries, identifiers, .. } = customer;
            (role, name, aliases, kind, birth_dates, countries, identifiers)
        });
        let first = parties.next().map(|(_, name, aliases, kind, birth_dates, countries, identifiers)| {
            (id, name, aliases, kind, birth_dates, countries, identifiers, &answer.unread)
        });
        // INVARIANT: the hash of a row with one party never changes, because its dismissals depend on it.
        match parties.collect::<Vec<_>>() {
            others if others.is_empty() => self.hash("customer", &first),
            others => self.hash("parties", &(first, others)),
        }
    }

    /// The code of each hit.
    ///
    /// INVARIANT: it changes with the row, the party, the entry's text and the verdict, so a dismissal covers only
    /// what a person has seen. Measures are left out: they do not say who the subject is. A cell that varies changes
    /// the codes of its own hits, and no others. A party with an account is the same in every row, so its hits rest on
    /// nothing else of the row.
    pub(crate) fn alerts<'a>(&'a self, customer: Hex32, answer: &'a Answer<'_>) -> impl Iterator<Item = Alert> {
        answer.hits.iter().map(move |hit| {
            let (entry, party) = (hit.entry, &hit.party);
            // The notes of an official record are in `other_text`, with the numbers that earlier versions left there.
            let mut subject = hit.subject.clone();
            if entry.list.as_str() != SourceRecord::AGREED {
                subject.notes.clear();
                subject.identifiers.retain(|it| it.scheme.as_deref() != Some(NOTED_SCHEME));
            }
            let listed = (&entry.list, &entry.record, entry.former, entry.other_text, subject);
            if let Some(ScreenedParty { customer, accounts, .. }) = answer.party_with_account(hit) {
                let Customer { name, aliases, kind, birth_dates, countries, identifiers, .. } = customer;
                let whole_party = (name, aliases, kind, birth_dates, countries, identifiers);
                return Alert::of(
                    self.hash("account alert", &(accounts, whole_party, &party.name, listed, hit.verdict)),
                );
            }
            // Earlier versions had no hits in further cells, and none by a number in a text.
            let of_parties = answer.hits.iter().filter(|other| {
                other.party.column.is_none() && (other.party.role != Role::Text || other.matched_name.is_some())
            });
            let is_only = of_parties.filter(|other| std::ptr::eq(other.entry, entry)).count() == 1;
            Alert::of(match answer.cell_of(hit) {
                Some(cell) => self.hash("cell alert", &(customer, listed, &cell.text, &party.name)),
                None if party.position == 0 && is_only && (party.role != Role::Text || hit.matched_name.is_some()) => {
                    self.hash("alert", &(customer, listed, hit.verdict))
                }
                None => self.hash("party alert", &(customer, listed, hit.verdict, party.position, &party.name)),
            })
        })
    }

    /// The code of a customer that was not checked. If its cells may be in other columns, any may have the name. A row
    /// with an unread cell has none, because nothing would show that the cell has changed since a dismissal.
    pub(crate) fn not_checked_alert(&self, customer: Hex32, answer: &Answer<'_>) -> Option<Alert> {
        let cause = answer.not_checked.filter(|_| answer.cells.iter().all(|cell| cell.unread().is_none()))?;
        let is_doubtful = !matches!(cause, UncheckedReason::Name(_));
        let cells = cells(answer).filter(|cell| is_doubtful || cell.reading == CellTextStatus::UnreadableName);
        Some(Alert::of(self.hash("not checked", &(customer, cause, Vec::from_iter(cells.map(|cell| &cell.text))))))
    }

    pub(crate) fn hash(&self, purpose: &str, data: &impl Serialize) -> Hex32 {
        Hex32(self.0.clone().chain_update(canonical::to_vec(&(purpose, data))).finalize().into_bytes().into())
    }
}

/// The cells on which codes rest. The readings that only repeat a cell are left out, because released versions lack
/// them.
fn cells<'a>(answer: &'a Answer<'_>) -> impl Iterator<Item = &'a FurtherCell> {
    answer.cells.iter().filter(|cell| !matches!(cell.reading, CellTextStatus::Ship | CellTextStatus::OfParty))
}

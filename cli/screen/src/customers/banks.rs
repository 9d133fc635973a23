//! Finds what a row says of the bank at which an account is, because two banks can give out the same number.

use comity_import::GridRow;
use comity_import::spreadsheet::{Column, header_key, known};

use super::ids::{AMOUNTS, DATES};
use super::looks::is_in;
use super::parties::ReadColumn;
use crate::customer_field::{CustomerField as Field, header_words};
use crate::party::{PartyField, is_word_of_payments};

const BANK_WORDS: &str = "sort routing aba rtn blz bsb ifsc ncc transit clearing agent agt institution branch";
/// These mean a bank also within a word.
const BANK_STEMS: &str = "bank bic swift sortcode banque banco банк";
/// What a header can have beside a word for a bank without saying whose bank it is.
const NEUTRAL_WORDS: &str = "code name no nr number id";
/// The words of headers whose cells differ from one payment to the next.
const OF_ONE_PAYMENT: &str = "ref reference uetr txn transaction time message text charges fee";

/// The columns that can say at which bank an account is.
#[derive(Debug, Default)]
pub(super) struct BankColumns {
    /// Those whose header names a bank, each with the words of its header.
    named: Vec<(usize, Vec<String>)>,
    /// Those whose header is not known.
    unknown: Vec<usize>,
}

impl BankColumns {
    pub(super) fn new(columns: &[Column<PartyField>]) -> Self {
        let mut found = Self::default();
        for column in columns.iter().filter(|column| column.field.is_none_or(|it| it.field != Field::Account)) {
            let words = header_words(&column.header);
            if words.iter().any(|word| [OF_ONE_PAYMENT, AMOUNTS, DATES].iter().any(|list| is_in(list, word))) {
                continue;
            }
            if words.iter().any(|word| is_word_for_bank(word)) {
                found.named.push((column.at, words));
            } else if column.field.is_none() {
                found.unknown.push(column.at);
            }
        }
        found
    }

    /// A number from the column `account`, with all that the row says of banks.
    ///
    /// INVARIANT: unless the row names that account's own bank, any column with an unknown header may do so.
    pub(super) fn qualify(&self, number: String, account: &ReadColumn, row: &GridRow) -> String {
        let cell = |at: usize| row.cells.get(at).and_then(|cell| known(cell));
        let has_own_bank = self.named.iter().any(|(at, words)| cell(*at).is_some() && is_bank_of(account, *at, words));
        let unknown = self.unknown.iter().copied().filter(|_| !has_own_bank);
        let cells = self.named.iter().map(|(at, _)| *at).chain(unknown).filter_map(cell);
        cells.fold(number, |all, cell| format!("{all}@{}", header_key(cell)))
    }
}

/// Whether a bank's header names the party of the account, or names nobody and stands next to the account.
fn is_bank_of(account: &ReadColumn, at: usize, words: &[String]) -> bool {
    let party = account.of.word;
    let is_neutral =
        |word: &String| is_in(NEUTRAL_WORDS, word) || (is_word_for_bank(word) && !is_word_of_payments(word));
    let names_party = !party.is_empty() && words.iter().any(|word| word.starts_with(party));
    names_party || (at.abs_diff(account.at) == 1 && words.iter().all(is_neutral))
}

fn is_word_for_bank(word: &str) -> bool {
    is_in(BANK_WORDS, word) || BANK_STEMS.split(' ').any(|stem| word.contains(stem))
}

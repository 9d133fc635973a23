//! Finds what a row says of the bank at which an account is, because two banks can give out the same number.

use comity_import::GridRow;
use comity_import::spreadsheet::{Column, header_key, known};

use super::looks::is_in;
use super::parties::ReadColumn;
use crate::customer_field::{CustomerField as Field, header_words};
use crate::party::{PartyField, is_word_of_payments};

const BANK_WORDS: &str = "sort routing aba rtn blz bsb ifsc ncc transit clearing agent agt institution branch";
/// These mean a bank also within a word.
const BANK_STEMS: &str = "bank bic swift sortcode banque banco банк";
/// What a header can have beside a word for a bank without saying whose bank it is.
const NEUTRAL_WORDS: &str = "code name no nr number id";
/// The words of headers whose cells differ from one payment to the next, also beside a word for a bank.
const OF_ONE_PAYMENT: &str =
    "ref reference uetr date datum time message text amount amt betrag charges fee balance saldo";
/// A header that has only these words has no bank. `Credit Bank` and `Credit To` may have one.
const WITHOUT_BANK: &str = "credit debit txn transaction payment invoice id no number type status description details \
    purpose memo currency ccy sum total value";

/// The columns that can say at which bank an account is.
#[derive(Debug, Default)]
pub(super) struct BankColumns {
    /// Those whose header names a bank, each with the words of its header.
    named: Vec<(usize, Vec<String>)>,
    /// Those whose header is not known.
    unknown: Vec<usize>,
    /// Whether a bank without a party in its header may be that of the customer's own account.
    has_unknown_customer: bool,
    /// The columns of which a map says that they identify an account.
    pub(super) mapped_accounts: Vec<usize>,
}

impl BankColumns {
    pub(super) fn new(columns: &[Column<PartyField>], has_unknown_customer: bool) -> Self {
        let mut found = Self { has_unknown_customer, ..Self::default() };
        for column in columns.iter().filter(|column| column.field.is_none_or(|it| it.field != Field::Account)) {
            let words = header_words(&column.header);
            let has_no_bank = !words.is_empty() && words.iter().all(|word| is_in(WITHOUT_BANK, word));
            if has_no_bank || words.iter().any(|word| is_in(OF_ONE_PAYMENT, word)) {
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

    /// Whether a row names the bank of an account, under a header that has the account's party or no party.
    fn has_bank_of(&self, account: &ReadColumn, row: &GridRow) -> bool {
        let party = account.of.word;
        let is_neutral =
            |word: &String| is_in(NEUTRAL_WORDS, word) || (is_word_for_bank(word) && !is_word_of_payments(word));
        let is_its_bank = |words: &[String]| {
            let has_party = !party.is_empty() && words.iter().any(|word| word.starts_with(party));
            has_party || (!self.has_unknown_customer && words.iter().all(is_neutral))
        };
        self.named.iter().any(|(at, words)| cell(row, *at).is_some() && is_its_bank(words))
    }

    /// A number from the column `account`, with all that the row says of banks.
    ///
    /// INVARIANT: without its own bank, a number is an account only with the `id` of its holder, or because a map says
    /// so. In the latter case, any column with an unknown header may have the bank.
    pub(super) fn qualify(
        &self,
        number: String,
        account: &ReadColumn,
        row: &GridRow,
        id: Option<&str>,
    ) -> Option<String> {
        let mut cells = Vec::from_iter(self.named.iter().filter_map(|(at, _)| cell(row, *at)));
        if !self.has_bank_of(account, row) {
            match self.mapped_accounts.contains(&account.at) {
                true => cells.extend(self.unknown.iter().filter_map(|at| cell(row, *at))),
                false => cells.push(id?),
            }
        }
        Some(cells.into_iter().fold(number, |all, cell| format!("{all}@{}", header_key(cell))))
    }
}

fn cell(row: &GridRow, at: usize) -> Option<&str> {
    known(row.cells.get(at)?)
}

fn is_word_for_bank(word: &str) -> bool {
    is_in(BANK_WORDS, word) || BANK_STEMS.split(' ').any(|stem| word.contains(stem))
}

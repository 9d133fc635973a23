//! Screens customers against the agreed list and official lists.
//!
//! Reads the lists and the customers, and puts what `comity-names` decides into words, receipts and answers to yente's clients. May use
//! files and threads, but no node, no network and no clock.

mod alert;
mod answer;
mod cell;
mod cell_search;
mod customer_field;
mod customers;
mod decisions;
pub mod html;
mod key;
mod left_out;
mod list_version;
mod lists;
mod max_age;
mod own_list;
mod party;
mod receipt;
pub mod rows;
mod screening;
mod tally;
mod typed;
mod typed_customer;
#[cfg(test)]
mod whole_text_tests;
mod words;
pub mod yente;

pub use self::alert::{Alert, InvalidAlert};
pub use self::answer::{AlertStatus, Answer, ListHit, ListNamesake, PartyName, Unchecked};
pub use self::cell::{ColumnName, FurtherCell, RowKind};
pub use self::customer_field::CustomerField;
pub use self::customers::{CustomerFile, CustomerRow, CustomersError, FileRow, FileSummary, SPREADSHEET_ADVICE};
pub use self::decisions::{Decision, DecisionKind, Decisions, DecisionsError};
pub use self::key::{InvalidKey, ReceiptKey};
pub use self::left_out::{FilePart, LeftOut};
pub use self::list_version::{Content, FileTimes, ListVersion};
pub use self::lists::{Entry, InvalidListFile, List, ListFile, ListFormat, ListInfo, Proof, StateMeasure};
pub use self::max_age::{InvalidMaxAge, MaxAge};
pub use self::party::{InvalidField, Party, PartyField, Role};
pub use self::receipt::{
    Baseline, Changes, Difference, FileSettings, InvalidReceipt, Receipt, ReceiptWriter, Run, WrittenReceipt,
    has_dwindled, has_receipts, unknown_alerts,
};
pub use self::screening::{LOWEST_MIN_SCORE, Screening, Unfinished};
pub use self::tally::{Counts, Heading, Outcome, OutcomeKind, Tally};
pub use self::typed_customer::{TypedCustomer, file_in_words};

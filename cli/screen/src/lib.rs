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
mod decision;
mod decisions;
mod documents;
pub mod html;
mod key;
mod left_out;
mod list_faults;
mod list_version;
mod lists;
mod outcome;
mod own_list;
mod party;
mod receipt;
pub mod rows;
mod screening;
mod tally;
mod typed_customer;
mod value_parsing;
#[cfg(test)]
mod whole_text_tests;
mod words;
pub mod yente;

pub use self::alert::{Alert, InvalidAlert};
pub use self::answer::{AlertStatus, Answer, ListHit, ListNamesake, PartyName, UncheckedReason};
pub use self::cell::{ColumnName, FurtherCell, RowCell, RowKind};
pub use self::customer_field::CustomerField;
pub use self::customers::{CustomerFile, CustomerRow, CustomersError, FileRow, FileSummary, SPREADSHEET_ADVICE};
pub use self::decision::{Decision, DecisionKind, DecisionRenewal, NOT_CHECKED_DISMISSAL_DAYS};
pub use self::decisions::{Decisions, DecisionsError};
pub use self::documents::{Documents, FinishedDocuments};
pub use self::key::{InvalidKey, ReceiptKey};
pub use self::left_out::{FilePart, LeftOut};
pub use self::list_faults::{InvalidMaxAge, ListFault, ListFaultCause, MaxAge};
pub use self::list_version::{FileTimes, ListContent, ListVersion};
pub use self::lists::{Entry, InvalidListFile, List, ListFile, ListFormat, ListInfo, Proof, StateMeasure};
pub use self::outcome::{Interface, NotClearedReason, Outcome, OutcomeKind, ScreeningContext};
pub use self::party::{InvalidField, PartyField, Role, ScreenedParty};
pub use self::receipt::{
    AlertKind, Baseline, Changes, Difference, EarlierDecisions, EarlierResult, FileSettings, InvalidReceipt,
    NotRenewed, Receipt, ReceiptFolder, ReceiptWriter, Renewable, Renewal, Renewals, Run, WrittenReceipt, has_dwindled,
};
pub use self::screening::{IncompleteReason, LOWEST_MIN_SCORE, Screening};
pub use self::tally::{Counts, Tally};
pub use self::typed_customer::{TypedCustomer, file_in_words, file_sha256};

//! Screens customers against the agreed list and official lists.
//!
//! Reads the lists and the customers, and puts what `comity-names` decides into words. May use files and threads, but no node, no network
//! and no clock.

mod answer;
mod customer_field;
mod customers;
mod lists;
mod screening;
mod words;

pub use self::answer::{Answer, ListHit, Unchecked};
pub use self::customer_field::CustomerField;
pub use self::customers::{CustomerFile, CustomerRow, CustomersError};
pub use self::lists::{Entry, InvalidListFile, List, ListFile, ListInfo, StateMeasure};
pub use self::screening::Screening;

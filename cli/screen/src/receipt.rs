//! The receipt of a screening: lines of JSON. The first has the run, the next ones a customer each, then
//! comes what was left out or lost, and the last has a keyed hash of all.
//!
//! INVARIANT: a receipt names neither a customer nor an entry. The entry of a hit would tell the customer's name.

mod baseline;
mod folder;
mod lines;
mod losses;
mod reader;
mod renewal;
mod writer;

pub use self::baseline::{Baseline, Changes};
pub use self::folder::{AlertKind, ReceiptFolder};
pub use self::lines::{FileSettings, Run};
pub use self::losses::has_dwindled;
pub use self::reader::{Difference, InvalidReceipt, Receipt};
pub use self::renewal::{EarlierResult, NotRenewed, Renewable, Renewal, Renewals};
pub use self::writer::{EarlierDecisions, ReceiptWriter, WrittenReceipt};

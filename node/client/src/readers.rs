//! The report of readers: who at a partner has read one record, for the auditor of its originator.

mod file;
mod making;
mod report;
mod verifying;

pub use self::file::REPORT_MAX_BYTES;
pub use self::making::{NoReport, OwnReaders};
pub use self::report::{Extent, Reader, ReadersReport, ReportedCheckpoint};
pub use self::verifying::{Receivers, UnprovenReport};

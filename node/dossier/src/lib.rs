//! The files of a dossier, and their check. `docs/spec/formats.md` has the format.
//!
//! The node makes the files and signs their hashes. So a verifier compares hashes only, and later versions may change the index.
//! May use `comity-core`, but no files, clock or network.
#![allow(missing_docs, reason = "a name that says everything needs no comment")]

mod changes;
mod compare;
mod contents;
mod decisions;
mod dossier;
mod exhibit;
mod facts;
mod files;
mod history;
mod index;
mod list_report;
mod replay;
mod report;
#[cfg(test)]
mod report_tests;
mod side;
#[cfg(test)]
mod tests;
mod verify;
mod zip_layout;
mod zipped;

pub use self::changes::{Change, IssuedDossier};
pub use self::contents::{CONTENTS, Contents, Cover, EntryFacts, PROOF, STATEMENT, Statement};
pub use self::dossier::Dossier;
pub use self::exhibit::{Exhibit, is_ending, material_path};
pub use self::files::named_entries;
pub use self::history::ListHistory;
pub use self::list_report::ListReport;
pub use self::report::{ChangeRow, Report, Verdict};
pub use self::verify::{DossierFault, SignedDossier};
pub use self::zip_layout::Ambiguity;
pub use self::zipped::{DESKTOP_FILES, UnreadableZip, UnzippedBag, ZIP_MAX_BYTES, is_zipped_dossier, zipped};

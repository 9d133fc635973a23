//! `comity-node restore`: puts the store of a backup on an empty machine, as a new node, or into the node that has lost
//! its own.
//! It mainly uses `backup`, `config`, `lifecycle` and `setup`.
//!
//! INVARIANT: nothing is written before the whole backup is verified. A restored store serves nothing until two people have declared the
//! loss, and gets no `consensus.db` but a new node's or the one that is there.

mod args;
mod backup_file;
mod cards;
mod database;
mod error;
mod invitation;
mod late_erasures;
mod lost_key;
mod new_machine;
mod newer_files;
mod report;
mod store_only;
#[cfg(test)]
mod tests;
mod unpacked;

pub(crate) use self::args::Args;
use self::backup_file::BackupFile;
use self::error::RestoreError;

pub(crate) fn run(args: Args) -> Result<(), RestoreError> {
    let newer = newer_files::NewerFiles::read(&args)?;
    let backup = BackupFile::verify(&args.backup, args.setup.keys.as_deref().ok_or(RestoreError::NoKeys)?)?;
    if !backup.manifest.damage.is_empty() && !args.damaged_ok {
        return Err(RestoreError::Damaged { path: args.backup });
    }
    match args.invitation.clone() {
        Some(invitation) => new_machine::restore(args, &invitation, &backup, newer),
        None => store_only::restore(&args, &backup, newer),
    }
}

//! Tells the administrator what was restored, and what comes next.

use std::io::Write as _;
use std::path::Path;

use comity_core::counted;
use comity_store::{Contents, LateErasures};

use super::newer_files::NewerFiles;
use super::unpacked::KeptFiles;
use crate::backup::dump::LOAD_OPTIONS;
use crate::backup::manifest::Manifest;
use crate::config::Config;

pub(super) fn print_verified(manifest: &Manifest) {
    say(&format!("the backup of {} from {} is verified", manifest.member, manifest.created_at));
    if manifest.has_dump {
        say("It has a dump of PostgreSQL");
    } else if !manifest.has_database {
        say("It has no database: restore PostgreSQL with the server's own tools, and then add --database-restored");
    }
}

pub(super) fn dump_written(path: &Path) {
    say(&format!("wrote {}, and restored nothing yet", path.display()));
    say("next:  load it into an empty database, as the user in store.url:");
    say(&format!("         pg_restore {} --dbname URL {}", LOAD_OPTIONS.join(" "), path.display()));
    say("       delete the file, and repeat this command with --database-restored instead of --dump-to");
}

pub(super) fn print_restored(manifest: &Manifest, found: Option<&Contents>, kept: KeptFiles) {
    say(&format!("restored the backup of {} from {}", manifest.member, manifest.created_at));
    match found {
        Some(found) => say(&format!("Check this before you declare the loss: {found}")),
        None => say("Its records cannot be counted: `comity-node doctor` says what is corrupt"),
    }
    say("Partners' records stay hidden until their nodes have confirmed them");
    match kept.pins_of {
        Some(at) => say(&format!("The pinned keys are those of {at}. If they were changed since, change them again")),
        None => say("No pinned keys are known. If you had pinned any, pin them again"),
    }
    if !kept.has_newer_erasures {
        say("No erasures are known from after the backup. If you withdrew, recalled or erased a record since, do \
             that again. If you find the file later, stop the node and repeat this command with --erasures FILE");
    }
}

pub(super) fn key_put_back(config: &Config) {
    say(&format!("put back {}, which opens the database", config.store.key_file.display()));
    say("Nothing else was changed, and there is no loss to declare");
    if config.sealed.names().is_empty() {
        say("next:  systemctl start comity-node");
    } else {
        say("next:  systemd starts no node whose sealed keys it cannot open: `comity-node doctor` says how to go on");
    }
}

pub(super) fn console_files() {
    say("No backup has the certificate that [console] names: install one with a new key, and any emblem");
}

pub(super) fn card_file(old: &Path, new: &Path) {
    say(&format!("smart cards: {} is restored as {}", old.display(), new.display()));
}

pub(super) fn card_file_missing(old: &Path, new: &Path) {
    say(&format!(
        "The backup lacks {}. No smart card signs in until you install it as {}",
        old.display(),
        new.display()
    ));
}

pub(super) fn card_lists() {
    say("The cards' revocation lists are as old as the backup: replace them, and set up the job that fetches them");
}

/// `merged` is what became of newer `erasures`, if any were given.
pub(super) fn restored_already(newer: &NewerFiles, merged: Option<LateErasures>) {
    match merged {
        None => say("this backup is restored here already, and nothing was changed"),
        Some(LateErasures { merged, skipped, shares_to_decide }) => {
            say(&format!(
                "this backup is restored here already: merged {} into its erasures",
                counted(merged, "new line")
            ));
            if skipped > 0 {
                let changes = counted(skipped, "change");
                say(&format!("Skipped {changes} of shares on which your people have decided since the restore"));
            }
            if shares_to_decide > 0 {
                let shares = counted(shares_to_decide, "new share");
                say(&format!("The file had taken back the record of {shares}: the desk officers get a task to decide"));
            }
        }
    }
    if !newer.pins.is_empty() {
        say("To use newer pinned keys now, copy the file over `pins` in the node's data folder");
    }
}

pub(super) fn start_again() {
    say("next:  systemctl start comity-node");
}

pub(super) fn settings_do_not_work(path: &Path) {
    say(&format!(
        "The lost node's settings are in {}. If the error is about one of them, supply the file that it names or edit it there. Then repeat \
         this command",
        path.display()
    ));
}

pub(super) fn after_store_only(has_list: bool) {
    if has_list {
        say("next:  systemctl start comity-node");
    } else {
        say("next:  consensus.db is missing, so replace the node (a recipient only starts it):");
        say("         comity-node setup --replace invite.json --same-machine --keys DIR");
    }
    say("       then two people declare the loss:");
    say("         comity node restore --declare-loss --reason TEXT");
    say("         comity approve show APPROVAL");
    say("         comity approve yes APPROVAL");
}

fn say(text: &str) {
    // A closed output is not an error.
    let _ = writeln!(std::io::stdout(), "{text}");
}

//! What a released version wrote for people without a node: a dossier, a delivery, an access bundle, a published
//! folder, and a screening's receipt and decisions. Today's program accepts them on their own day and ten years later.

use std::process::Command;

use comity_publish::Edition;
use jiff::SignedDuration;
use serde_json::Value;

use crate::released::answers::{differences, questions};
use crate::released::kept::{last_change, unpack};
use crate::released::{WITHOUT_HANDED_OUT, releases};
use crate::support::clock::Clock;
use crate::support::program;

const TEN_YEARS: SignedDuration = SignedDuration::from_hours(10 * 365 * 24);

#[test]
#[ignore = "needs faketime, zstd"]
fn what_was_handed_out_stays_valid() {
    for release in releases().into_iter().filter(|release| !WITHOUT_HANDED_OUT.contains(&release.name.as_str())) {
        for age in [SignedDuration::ZERO, TEN_YEARS] {
            let (_folder, root) = unpack(&release);
            let clock = Clock::at(last_change(&root) + age);
            for [name, code, arguments] in questions(&release.read("handed-out/questions.tsv")) {
                let mut command = Command::new(program());
                command.args(["--state", "state", "-o", "json"]).args(arguments.split(' '));
                let output = command.envs(clock.variables()).current_dir(&root).output().unwrap();
                let case = format!("the {name} of {} after {age:#}", release.name);
                let message = String::from_utf8_lossy(&output.stderr);
                assert_eq!(output.status.code(), Some(code.parse().unwrap()), "{case}: {message}");
                let mut then: Value = serde_json::from_str(&release.read(&format!("handed-out/{name}.json"))).unwrap();
                // Only the pages of the newest edition can be made again, and the answer must say so.
                if then["folder"]["edition"] != Edition::NEWEST.number()
                    && let Some(pages_proven) = then.get_mut("pages_proven")
                {
                    *pages_proven = false.into();
                }
                // A list's age is that of the day on which it is verified.
                if age == TEN_YEARS
                    && let Some(is_old) = then.pointer_mut("/screening/lists/0/is_old")
                {
                    *is_old = true.into();
                }
                let different = differences(&then, &serde_json::from_slice(&output.stdout).unwrap(), name);
                assert!(different.is_empty(), "{case}: {different:?}");
            }
        }
    }
}

//! What a released version wrote for people without a node: a dossier, a delivery, an access bundle, and a
//! screening's receipt and dismissal. Today's program accepts them on their own day and ten years later.

use std::fs;
use std::process::Command;

use jiff::SignedDuration;
use serde_json::Value;

use crate::released::answers::differences;
use crate::released::kept::{last_change, unpack};
use crate::released::releases;
use crate::support::clock::Clock;
use crate::support::program;

const SCREENING: &str = "--key screening.key --customers customers.csv --folder public --genesis genesis.json";
const TEN_YEARS: SignedDuration = SignedDuration::from_hours(10 * 365 * 24);

#[test]
#[ignore = "needs faketime, zstd"]
fn released_dossiers_deliveries_bundles_receipts_and_dismissals_stay_valid() {
    for release in releases().into_iter().filter(|release| !release.is_before_fourth()) {
        for age in [SignedDuration::ZERO, TEN_YEARS] {
            let (_folder, root) = unpack(&release);
            let clock = Clock::at(last_change(&root) + age);
            let names = fs::read_dir(root.join("receipts")).unwrap().map(|file| file.unwrap().file_name());
            let receipt = names.map(|name| name.into_string().unwrap()).find(|name| name.starts_with("receipt-"));
            for (name, code, arguments) in [
                ("dossier", 0, "dossier verify dossier --genesis genesis.json".to_owned()),
                ("delivery", 0, "intake check delivery".to_owned()),
                ("bundle", 0, "audit verify fr.bundle --genesis genesis.json".to_owned()),
                ("receipt", 0, format!("screen verify receipts/{} {SCREENING}", receipt.unwrap())),
                ("dismissal", 10, format!("screen --receipts receipts {SCREENING}")),
            ] {
                let mut command = Command::new(program());
                command.args(["--state", "state", "-o", "json"]).args(arguments.split(' '));
                let output = command.envs(clock.variables()).current_dir(&root).output().unwrap();
                let case = format!("the {name} of {} after {age:#}", release.name);
                assert_eq!(output.status.code(), Some(code), "{case}: {}", String::from_utf8_lossy(&output.stderr));
                let then: Value = serde_json::from_str(&release.read(&format!("handed-out/{name}.json"))).unwrap();
                let different = differences(&then, &serde_json::from_slice(&output.stdout).unwrap(), name);
                assert!(different.is_empty(), "{case}: {different:?}");
            }
        }
    }
}

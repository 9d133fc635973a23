//! What a released version wrote for people without a node: a dossier, a delivery, an access bundle, a published
//! folder, and a screening's receipt and decisions. Today's program accepts them on their own day and ten years later.

use std::process::Command;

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
                if arguments.starts_with("list verify") {
                    command.args(["--files-only", "--allow-older", "--max-age", "60000"]);
                }
                let output = command.envs(clock.variables()).current_dir(&root).output().unwrap();
                let case = format!("the {name} of {} after {age:#}", release.name);
                let message = String::from_utf8_lossy(&output.stderr);
                let mut then: Value = serde_json::from_str(&release.read(&format!("handed-out/{name}.json"))).unwrap();
                let code = if unseal_decisions(&mut then) { "10" } else { code };
                // Without today's list, a dossier is not confirmed.
                let code = if arguments.starts_with("dossier verify") { "11" } else { code };
                assert_eq!(output.status.code(), Some(code.parse().unwrap()), "{case}: {message}");
                // Only the pages of this version can be made again, and the answer must say so.
                if let Some(pages_proven) = then.get_mut("pages_proven") {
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

/// Turns the results of a screening into those that are due today, when a decision without a seal stands beside its hit
/// and clears nobody. Returns whether they have such a decision.
fn unseal_decisions(results: &mut Value) -> bool {
    let Some(customers) = results.get_mut("customers").and_then(Value::as_array_mut) else { return false };
    let mut has_decisions = false;
    for customer in customers {
        let customer = customer.as_object_mut().unwrap();
        let lists = ["hits", "dismissed"].map(|list| customer.remove(list));
        let mut hits = Vec::from_iter(lists.into_iter().flatten().flat_map(|it| it.as_array().unwrap().clone()));
        hits.sort_by(|a, b| b["score"].as_f64().partial_cmp(&a["score"].as_f64()).unwrap());
        for hit in hits.iter_mut().map(|hit| hit.as_object_mut().unwrap()) {
            if let Some(decision) = hit.remove("dismissal").or_else(|| hit.remove("confirmation")) {
                // The code covers the whole row now, so only the decision still has the earlier one.
                hit.remove("alert");
                hit.insert("earlier_decision".to_owned(), decision);
                customer.remove("verdict");
                has_decisions = true;
            }
        }
        customer.insert("hits".to_owned(), hits.into());
    }
    if let Some(screening) = results.get_mut("screening") {
        screening.as_object_mut().unwrap().remove("matcher");
    }
    if has_decisions {
        results.as_object_mut().unwrap().remove("counts");
    }
    has_decisions
}

#[test]
#[ignore = "needs zstd"]
fn a_banks_decisions_of_the_last_version_without_seals_count_again_once_they_are_renewed() {
    let release = releases().into_iter().find(|release| release.name == "154fb063").unwrap();
    let (_folder, root) = unpack(&release);
    let screen = |arguments: &str| {
        let inputs = "--key screening.key --customers sixth.csv --folder eleventh --genesis genesis.json -o json";
        let mut command = Command::new(program());
        command.args(["--state", "state", "screen"]).args(arguments.split(' ')).args(inputs.split(' '));
        let output = command.current_dir(&root).output().unwrap();
        serde_json::from_slice::<Value>(&output.stdout).unwrap_or_else(|_| panic!("{output:?}"))
    };
    screen("renew sixth/receipt-20270105T205546Z-c07d2c274294.jsonl --results sixth-results.csv --by Lind --yes");
    let customers = &screen("--receipts sixth")["customers"];
    assert_eq!(customers[0]["dismissed"][0]["dismissal"]["reason"], "Passport seen, case 117");
    assert_eq!(customers[1]["hits"][0]["confirmation"]["reason"], "Reported, case 118");
}

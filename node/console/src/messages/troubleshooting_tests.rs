//! `docs/reference/troubleshooting.md` is made of what the console and the commands say of each refusal and warning.

use std::collections::{BTreeMap, BTreeSet};

use comity_client::advice::next_step;
use comity_core::messages::reason::Reason;
use comity_core::messages::warning::Warning;
use comity_core::testing::warnings;
use comity_core::values::code::Code as _;

use crate::language::Language;

const REASONS: &str = include_str!("../../../core/src/messages/reason.rs");

fn meaning(reason: Reason) -> String {
    let before = REASONS.lines().take_while(|line| !line.contains(&format!("\"{reason}\""))).last().unwrap();
    let comment = before.trim().strip_prefix("///").unwrap_or_default();
    format!("{}{comment}", Language::English.reason(reason))
}

/// The codes that the manual's table of refusals explains. Codes with the same meaning share a row.
fn refusals() -> BTreeSet<String> {
    let mut codes = BTreeMap::<String, BTreeSet<String>>::new();
    for reason in Reason::ALL.iter().copied() {
        codes.entry(meaning(reason)).or_default().insert(format!("`{reason}`"));
    }
    codes
        .into_iter()
        .map(|(meaning, codes)| format!("| {} | {meaning} |\n", Vec::from_iter(codes).join(", ")))
        .collect()
}

fn warning(warning: &Warning) -> String {
    let next = next_step(warning).map(|step| format!(". **Next:** {}", step.replace("  ", " "))).unwrap_or_default();
    format!("| `{}` | {warning}{next} |\n", warning.code())
}

#[test]
fn the_page_of_troubles_has_every_refusal_and_warning() {
    let warnings = BTreeSet::from_iter(warnings("…").iter().map(warning));
    let tables = [("Refusals", refusals()), ("Warnings", warnings)].map(|(title, rows)| {
        format!("\n## {title}\n\n| code | what it means, and what to do |\n|---|---|\n{}", String::from_iter(rows))
    });
    comity_testkit::assert_generated("reference/troubleshooting.md", &tables.concat());
}

use std::collections::BTreeSet;

use super::*;
use crate::testing::warnings;
use crate::values::code::Code;

#[test]
fn every_warning_is_read_as_it_was_sent_and_names_no_command() {
    let codes: BTreeSet<&str> = warnings("12").iter().map(Warning::code).collect();
    assert_eq!(codes, Warning::CODES.iter().copied().collect());
    for warning in warnings("12") {
        assert_eq!(Warning::from_raw(&warning.to_raw()).as_ref(), Some(&warning));
        let text = warning.to_string();
        assert!(!text.contains("comity") && !text.contains("--"), "{text}");
    }
}

#[test]
fn newer_evidence_makes_the_code_unknown() {
    let raw = crate::values::code::RawCode::new("CLOCK_WRONG").with("evidence", &"newer");
    assert_eq!(Warning::from_raw(&raw), None);
}

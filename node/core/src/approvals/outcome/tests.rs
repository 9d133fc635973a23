use super::*;
use crate::values::code::{Code, RawCode};

fn english(code: &str) -> String {
    Outcome::examples().into_iter().find(|outcome| outcome.code() == code).unwrap().to_string()
}

#[test]
fn every_outcome_is_read_as_it_was_written_and_names_no_command() {
    let examples = Outcome::examples();
    assert_eq!(examples.iter().map(Code::code).collect::<Vec<_>>(), Outcome::CODES);
    for outcome in examples {
        assert!(!outcome.to_string().contains("comity ") && !outcome.to_string().contains(" --"), "{outcome}");
        assert_eq!(Outcome::from_raw(&outcome.to_raw()), Some(outcome));
    }
}

#[test]
fn an_outcome_with_an_unknown_code_in_an_argument_is_unknown() {
    let ballot = serde_json::json!({ "id": "ab".repeat(32), "outcome": { "code": "NEWER" } });
    assert_eq!(Outcome::from_raw(&RawCode::new("OBJECTED").with("ballot", &ballot)), None);
    assert_eq!(Outcome::from_raw(&RawCode::new("FAILED").with("reason", &"NEWER").with("message", &"m")), None);
}

#[test]
fn a_share_names_those_who_do_not_see_everything() {
    let hidden = ["FR-P-0000000000000000"; 5].join(", ");
    assert_eq!(
        english("SHARED"),
        format!(
            "8 records are shared with DE, as far as the policy for each allows; DE sees nothing of {hidden} and 2 \
             more: no policy for it allows that; CA sees nothing: no policy for it allows that; GB gets it once its \
             node is upgraded"
        )
    );
    assert_eq!(PartlyHidden::by_cause("DE".parse().unwrap(), &BTreeMap::new()), []);
}

#[test]
fn a_command_on_a_ballot_says_the_status_of_the_ballot() {
    assert_eq!(english("VOTED"), "voted yes on ballot ababababab, which is now open");
    assert_eq!(english("OBJECTED"), "objected to ballot ababababab, which is now withdrawn");
}

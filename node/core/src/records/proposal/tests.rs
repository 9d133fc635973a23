use super::*;

fn part(more: &str) -> PublicPart {
    let text = format!(
        r#"{{"subject":{{"kind":"person","names":[{{"full":"DOE, Ada","kind":"primary"}}]}},"statement_of_case":"A case."{more}}}"#
    );
    PublicPart::from_json(text.as_bytes()).unwrap()
}

fn missing(part: &PublicPart) -> Vec<String> {
    let violations = part.check_case().err().unwrap_or_default();
    violations.as_slice().iter().map(|violation| violation.field.clone()).collect()
}

#[test]
fn a_case_names_an_incident_or_an_involvement() {
    assert_eq!(missing(&part("")), ["involvement"]);
    assert!(missing(&part(r#","involvement":["produces"]"#)).is_empty());
    assert!(missing(&part(r#","incidents":[{"date":"2013-08-21","place":"Ghouta"}]"#)).is_empty());
}

#[test]
fn an_incomplete_draft_cannot_be_tabled() {
    let mut part = part(r#","involvement":["uses"]"#);
    part.statement_of_case = format!("Listed by AU.\n\n{} what it did.", Proposal::TO_BE_COMPLETED);
    assert_eq!(missing(&part), ["statement_of_case"]);
}

#[test]
fn measures_that_nobody_can_impose_are_not_tabled() {
    let part = part(r#","involvement":["uses"],"measures":[{"kind":"asset_freeze"},{"kind":"travelban"}]"#);
    assert_eq!(missing(&part), ["measures[1].kind"]);
}

#[test]
fn documents_without_an_involvement_keep_their_bytes() {
    let bytes = crate::values::canonical::to_vec(&part(""));
    assert!(!String::from_utf8(bytes).unwrap().contains("involvement"));
    let bytes = crate::values::canonical::to_vec(&part(r#","involvement":["uses","develops"]"#));
    assert!(String::from_utf8(bytes).unwrap().ends_with(r#""involvement":["develops","uses"]}"#));
}

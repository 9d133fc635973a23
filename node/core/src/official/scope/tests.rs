use proptest::prelude::*;

use super::*;
use crate::official::designation::Designation;
use crate::official::same_subject::{Decision, Group, Profile};

const SCOPE: &str = r#"{
    "include": [
        {"programme": {"authority": "EU", "code": "CHEM"}, "because": "the EU's chemical-weapons regime"},
        {"legal_basis": "2018/1542", "because": "its regulation"},
        {"linked_to": "us:9352", "because": "whoever works for the SSRC"},
        {"record": "us:16235", "because": "he coordinates them, as the inquiry of 2021 found"}
    ],
    "exclude": [{"record": "us:21905", "because": "he left it in 2005"}]
}"#;

fn scope() -> Scope {
    Scope::from_json(SCOPE.as_bytes()).unwrap()
}

fn listed(id: &str, more: &str, legal_basis: &str) -> Profile {
    let (list, id) = id.split_once(':').unwrap();
    let own = format!(r#"{{"list":"{list}","id":"{id}"}}"#);
    let text = format!(
        r#"{{"record":{own},"legal_basis":[{legal_basis}],
            "subject":{{"kind":"person","names":[{{"full":"{id}","kind":"primary"}}],"source_records":[{own}]{more}}}}}"#
    );
    Profile::of(&Designation::from_json(text.as_bytes()).unwrap())
}

fn link(to: &str) -> String {
    let (list, id) = to.split_once(':').unwrap();
    format!(r#","links":[{{"relation":"linked_to","name":"X","record":{{"list":"{list}","id":"{id}"}}}}]"#)
}

fn standings(profiles: Vec<Profile>, same: &[(&str, &str)]) -> Vec<String> {
    let decision = |(a, b): &(&str, &str)| Decision {
        a: a.parse().unwrap(),
        b: b.parse().unwrap(),
        is_same: true,
        because: "looked".to_owned(),
    };
    let groups = Groups::new(profiles, &same.iter().map(decision).collect::<Vec<_>>());
    let scope = scope();
    let shown = |(group, standing): (&Group, ScopeVerdict<'_>)| {
        let because = match standing {
            ScopeVerdict::Outside => "outside",
            ScopeVerdict::Included(rule) => &rule.because,
            ScopeVerdict::Excluded(rule) => &rule.because,
        };
        format!("{}: {because}", group.name())
    };
    groups.all().iter().zip(scope.apply(&groups)).map(shown).collect()
}

#[test]
fn each_rule_includes_the_subjects_that_it_names() {
    let programme = r#","programmes":[{"authority":"eu","code":"Chem"}]"#;
    let profiles = vec![
        listed("eu:1", programme, ""),
        listed("eu:2", "", r#""Council Regulation (EU) 2018/1542""#),
        listed("eu:3", r#","programmes":[{"authority":"EU","code":"SYR"}]"#, r#""Regulation 36/2012""#),
        listed("us:16235", "", ""),
        listed("us:21623", &link("us:9352"), ""),
        listed("us:21905", &link("us:9352"), ""),
        // The subject itself. Its own record has a link to another subject.
        listed("us:9352", &link("uk:5"), ""),
        listed("uk:5", "", ""),
    ];
    assert_eq!(
        standings(profiles, &[]),
        [
            "1: the EU's chemical-weapons regime",
            "2: its regulation",
            "3: outside",
            "5: whoever works for the SSRC",
            "16235: he coordinates them, as the inquiry of 2021 found",
            "21623: whoever works for the SSRC",
            "21905: he left it in 2005",
            "9352: outside",
        ]
    );
}

#[test]
fn a_rule_for_one_record_applies_to_its_subject() {
    let profiles = || vec![listed("au:1", "", ""), listed("us:16235", "", ""), listed("us:21905", "", "")];
    assert_eq!(
        standings(profiles(), &[("au:1", "us:16235")]),
        ["1: he coordinates them, as the inquiry of 2021 found", "21905: he left it in 2005"]
    );
    // A subject is excluded if any of its records is.
    assert_eq!(standings(profiles(), &[("au:1", "us:16235"), ("au:1", "us:21905")]), ["1: he left it in 2005"]);
    // A link to any record of a subject is a link to the subject, even if that list was not imported.
    let tied = vec![listed("au:1", "", ""), listed("us:9352", "", ""), listed("uk:2", &link("au:1"), "")];
    assert_eq!(standings(tied, &[("au:1", "us:9352")]), ["1: outside", "2: whoever works for the SSRC"]);
    assert_eq!(standings(vec![listed("uk:2", &link("us:9352"), "")], &[]), ["2: whoever works for the SSRC"]);
}

#[test]
fn a_rule_has_one_criterion_and_a_reason() {
    let problem = |text: &str| Scope::from_json(text.as_bytes()).unwrap_err().to_string();
    for (text, expected) in [
        (
            r#"{"include":[{"because":"x"}]}"#,
            "0 of programme, legal_basis, text, linked_to and record: expected exactly one",
        ),
        (r#"{"include":[{"record":"us:1","legal_basis":"x","because":"x"}]}"#, "2 of programme"),
        (r#"{"include":[{"record":"us:1"}]}"#, "include[0].because: is empty"),
        (r#"{"include":[{"record":"1","because":"x"}]}"#, "such as us-ofac-sdn:9352"),
        (r#"{"include":[{"recrod":"us:1","because":"x"}]}"#, "unknown field `recrod`"),
        (r#"{"exclude":[{"record":"us:1","because":" "}]}"#, "exclude[0].because: is empty"),
        (r#"{"include":[{"listed":"2017","because":"x"}]}"#, "`listed` needs `programme`"),
        (r#"{"include":[{"text":"a","steps":2,"because":"x"}]}"#, "`steps` needs `linked_to`"),
        (r#"{"include":[{"linked_to":"us:1","steps":0,"because":"x"}]}"#, "include[0].steps: 0: expected 1 to 10"),
        (r#"{"include":[{"linked_to":"us:1","steps":11,"because":"x"}]}"#, "include[0].steps: 11: expected 1 to 10"),
        (r#"{"include":[{"text":[],"because":"x"}]}"#, "include[0].text: expected at least one spelling"),
        (r#"{"include":[{"text":["a","*"],"because":"x"}]}"#, "include[0].text[1]: expected at least one word"),
        (r#"{"exclude":[{"record":"us:1"}]}"#, "missing field `because`"),
    ] {
        assert!(problem(text).contains(expected), "{}", problem(text));
    }
}

#[test]
fn a_scope_that_is_written_and_read_is_the_same() {
    let bytes = canonical::to_vec(&scope());
    assert_eq!(Scope::from_json(&bytes).unwrap(), scope());
    assert_eq!(canonical::to_vec(&Scope::default()), b"{}");
}

proptest! {
    #[test]
    fn no_text_causes_a_panic(text in "\\PC{0,80}") {
        let _ = Scope::from_json(text.as_bytes());
    }
}

#[test]
fn rules_that_include_nobody_are_named() {
    let programme = r#","programmes":[{"authority":"eu","code":"Chem"}]"#;
    let idle = |profiles: Vec<Profile>| {
        let (scope, groups) = (scope(), Groups::new(profiles, &[]));
        scope.unused_rules(&groups).iter().map(|rule| rule.concern.to_string()).collect::<Vec<_>>()
    };
    let all = ["programme EU CHEM", "legal_basis 2018/1542", "linked_to us:9352", "record us:16235"];
    assert_eq!(idle(vec![]), all);
    assert_eq!(idle(vec![listed("eu:1", programme, ""), listed("us:16235", "", "")]), all[1..3]);
    // A rule for linked subjects does not include the subject itself.
    assert_eq!(idle(vec![listed("us:9352", "", r#""Regulation 2018/1542""#)]), [all[0], all[2], all[3]]);
    assert_eq!(idle(vec![listed("us:1", &link("us:9352"), "")]), [all[0], all[1], all[3]]);
}

/// A scope with these rules. It must be the same after it was written and read.
fn scope_of(rules: &[&str], excluded: &[&str]) -> Scope {
    let include: Vec<String> = rules.iter().map(|rule| format!(r#"{{{rule},"because":"x"}}"#)).collect();
    let exclude: Vec<String> = excluded.iter().map(|id| format!(r#"{{"record":"{id}","because":"x"}}"#)).collect();
    let text = format!(r#"{{"include":[{}],"exclude":[{}]}}"#, include.join(","), exclude.join(","));
    let scope = Scope::from_json(text.as_bytes()).unwrap();
    assert_eq!(Scope::from_json(&canonical::to_vec(&scope)).unwrap(), scope);
    scope
}

fn found(scope: &Scope, profiles: &[Profile]) -> Vec<String> {
    let groups = Groups::new(profiles.to_vec(), &[]);
    let found = groups.all().iter().zip(scope.apply(&groups)).filter(|(_, standing)| standing.is_in_scope());
    found.map(|(group, _)| group.name().to_owned()).collect()
}

/// A person of the programme Syria, with more fields of the designation.
fn designated(id: &str, more: &str) -> Profile {
    let own = format!(r#"{{"list":"au","id":"{id}"}}"#);
    let text = format!(
        r#"{{"record":{own}{more},"subject":{{"kind":"person","names":[{{"full":"{id}","kind":"primary"}}],
            "source_records":[{own}],"programmes":[{{"authority":"AU","code":"Syria"}}]}}}}"#
    );
    Profile::of(&Designation::from_json(text.as_bytes()).unwrap())
}

#[test]
fn a_text_is_found_in_names_positions_notes_and_reasons() {
    let profiles = [
        designated("1", r#","reasons":["Works at the research centre."]"#),
        listed("us:2", r#","positions":["RESEARCH CENTER Employee"]"#, ""),
        listed("us:3", r#","notes":["a front for the ssrc"]"#, ""),
        listed("us:4", r#","notes":["research centres"]"#, r#""SSRC Act""#),
        listed("us:SSRC", "", ""),
    ];
    let several = scope_of(&[r#""text":["Research Centre","Research Center","SSRC"]"#], &[]);
    assert_eq!(found(&several, &profiles), ["1", "2", "3", "SSRC"]);
    assert_eq!(found(&scope_of(&[r#""text":"research center""#], &[]), &profiles), ["2"]);
}

#[test]
fn a_date_of_listing_must_be_in_the_period_and_under_the_programme() {
    let on = |id, date| designated(id, &format!(r#","listed_on":"{date}""#));
    let profiles =
        [on("1", "2017-08-01"), on("2", "2017-08-31"), on("3", "2017-09-01"), on("4", "2017"), designated("5", "")];
    let of = |authority: &str, period: &str| {
        let rule = format!(r#""programme":{{"authority":"{authority}","code":"syria"}},"listed":"{period}""#);
        found(&scope_of(&[&rule], &[]), &profiles)
    };
    assert_eq!(of("au", "2017-08"), ["1", "2"]);
    assert_eq!(of("*", "2017-08-02/2017-09"), ["2", "3"]);
    assert_eq!(of("AU", "2017"), ["1", "2", "3", "4"]);
    assert!(of("CA", "2017").is_empty());
}

#[test]
fn links_are_followed_for_some_steps_but_not_through_an_excluded_subject() {
    // A chain from 1 to 5, whose links point either way.
    let chain = [("us:1", "us:2"), ("us:2", "us:1"), ("us:3", "us:2"), ("us:4", "us:3"), ("us:5", "us:4")];
    let profiles = chain.map(|(id, to)| listed(id, &link(to), ""));
    let within = |steps: u8, excluded: &[&str]| {
        found(&scope_of(&[&format!(r#""linked_to":"us:1","steps":{steps}"#)], excluded), &profiles)
    };
    assert_eq!(within(1, &[]), ["2"]);
    assert_eq!(within(3, &[]), ["2", "3", "4"]);
    assert_eq!(within(10, &["us:1"]), ["2", "3", "4", "5"]);
    assert_eq!(within(10, &["us:3"]), ["2"]);
}

#[test]
fn a_preview_counts_subjects_and_marks_a_broad_text() {
    let groups =
        Groups::new((0..1_002).map(|id| listed(&format!("us:{id}"), r#","notes":["Syria"]"#, "")).collect(), &[]);
    let scope = scope_of(&[r#""text":"syria""#, r#""text":["7","8"]"#, r#""record":"uk:1""#], &["us:8"]);
    let preview = scope.preview(&groups, &scope_of(&[r#""text":["8","9"]"#], &[]));
    let rules = preview.rules.iter().map(|rule| (rule.subjects, rule.only_by_this_rule, rule.is_too_broad));
    assert_eq!(rules.collect::<Vec<_>>(), [(1_001, 1_000, true), (1, 0, false), (0, 0, false)]);
    assert_eq!(preview.rules[1].examples, ["7"]);
    assert_eq!((preview.in_scope, preview.excluded, preview.added, preview.removed), (1_001, 1, 1_000, 1));
}

fn programme(authority: &str, code: &str) -> Programme {
    Programme { authority: authority.to_owned(), code: code.to_owned() }
}

#[test]
fn programmes_are_counted_without_excluded_subjects_and_include_those_of_idle_rules() {
    let under = |id, code| listed(id, &format!(r#","programmes":[{{"authority":"US","code":"{code}"}}]"#), "");
    let groups = Groups::new(vec![under("us:1", "Syria"), under("us:3", "SYRIA"), under("us:21905", "SYRIA")], &[]);
    assert_eq!(scope().programmes(&groups), [(programme("EU", "CHEM"), 0), (programme("US", "SYRIA"), 2)]);
}

#[test]
fn selecting_programmes_keeps_all_other_rules_and_the_reasons_of_those_that_stay() {
    let (mut changed, syria) = (scope(), programme("US", "SYRIA"));
    changed.select_programmes(&[&programme("eu", "Chem"), &syria], "new");
    let added = Include { concern: Concern::Programme(syria), because: "new".to_owned() };
    assert_eq!(changed.include, [scope().include, vec![added]].concat());
    changed.select_programmes(&[], "");
    assert_eq!(changed, Scope { include: scope().include[1..].to_vec(), ..scope() });
}

use comity_core::official::designation::Designation;
use comity_core::official::same_subject::{Decision, Support};
use comity_core::subjects::subject::SourceRecord;

use super::*;

const PASSPORT: &str = r#","identifiers":[{"kind":"passport","value":"N 002345-A","country":"SY"}]"#;

fn record(text: &str) -> SourceRecord {
    text.parse().unwrap()
}

/// `more` has further fields of the subject.
fn listed(id: &str, name: &str, more: &str) -> Profile {
    let SourceRecord { list, id } = record(id);
    let own = format!(r#"{{"list":"{list}","id":"{id}"}}"#);
    let text = format!(
        r#"{{"record":{own},"subject":{{"kind":"person","names":[{{"full":"{name}","kind":"primary"}}],"source_records":[{own}]{more}}}}}"#
    );
    Profile::of(&Designation::from_json(text.as_bytes()).unwrap())
}

fn decision(a: &str, b: &str, is_same: bool) -> Decision {
    Decision { a: record(a), b: record(b), is_same, because: "a person looked".to_owned() }
}

fn born_on(date: &str) -> String {
    format!(r#","birth_dates":["{date}"]"#)
}

#[test]
fn namesakes_on_one_list_are_candidates_if_born_on_the_same_day() {
    for (date, found) in [("1962-01-14", 1), ("1962", 0)] {
        let groups = Groups::new(
            vec![listed("us:7", "Mira Orlante", &born_on(date)), listed("us:8", "ORLANTE, Mira", &born_on(date))],
            &[],
        );
        assert_eq!(candidates(&groups, |_| true, 10).len(), found, "{date}");
    }
}

#[test]
fn equal_names_give_candidates_with_reasons_and_never_join() {
    let profiles = vec![
        listed("us:15488", "ARMANAZI, Amr", r#","birth_dates":["1944-02-07"]"#),
        listed("au:3311", "Amr ARMANZI", r#","birth_dates":["1944-02-07"],"nationalities":["SY"]"#),
        listed("ca:190", "Armanazi Amr", ""),
        listed("us:1", "AL-HASSAN, Bassam", r#","birth_dates":["1961"]"#),
        listed("uk:2", "AL HASSAN, Bassam", r#","birth_dates":["1975"]"#),
    ];
    let groups = Groups::new(profiles.clone(), &[]);
    assert_eq!(groups.all().len(), 5);
    let found = candidates(&groups, |group| group.name().contains("ARMAN"), 10);
    let pairs: Vec<String> = found.iter().map(|c| format!("{} {}", c.a, c.b)).collect();
    assert_eq!(pairs, ["au:3311 us:15488", "ca:190 us:15488", "au:3311 ca:190"]);
    assert_eq!(
        found[0].because,
        ["`Amr ARMANZI` and `ARMANAZI, Amr` are alike", "both have the date of birth or foundation 1944-02-07"]
    );
    assert_eq!(
        found[1].because,
        ["`Armanazi Amr` and `ARMANAZI, Amr` are one name", "nothing but the name is known to agree"]
    );
    // Different dates of birth are evidence against it, but a person's decision counts.
    assert!(candidates(&groups, |group| group.name().contains("HASSAN"), 10).is_empty());
    let groups = Groups::new(profiles, &[decision("au:3311", "us:15488", false)]);
    assert!(
        !candidates(&groups, |_| true, 10).iter().any(|c| (&c.a, &c.b) == (&record("au:3311"), &record("us:15488")))
    );
    assert_eq!(candidates(&groups, |_| true, 1).len(), 1);
}

fn supports(profiles: Vec<Profile>) -> Vec<Support> {
    candidates(&Groups::new(profiles, &[]), |_| true, 10).iter().map(|candidate| candidate.support).collect()
}

#[test]
fn two_people_need_a_date_or_a_number_and_nothing_against_them() {
    let two = |a: &str, b: &str| supports(vec![listed("uk:1", "Mira ORLANTE", a), listed("us:7", "ORLANTE, Mira", b)]);
    let syrian = r#","nationalities":["SY"],"programmes":[{"authority":"X","code":"SYRIA"}]"#;
    assert_eq!(two("", ""), [Support::NameOnly]);
    assert_eq!(two(syrian, &(born_on("1965") + syrian)), [Support::NameOnly]);
    assert_eq!(two(&born_on("1965"), &born_on("1965-03-15")), [Support::Supported]);
    assert_eq!(
        two(&(born_on("1965") + r#","nationalities":["YE"]"#), &(born_on("1965-03-15") + syrian)),
        [Support::Against]
    );
}

#[test]
fn a_date_of_a_third_record_counts_against_a_pair() {
    let mira = |id: &str, date: &str| listed(id, "Mira ORLANTE", &born_on(date));
    let by_year = vec![mira("au:1", "1965-03-15"), mira("uk:1", "1965"), mira("us:7", "1965-08-02")];
    assert_eq!(supports(by_year), [Support::Against; 2]);
    let elder = listed("au:1", "Mira ORLANTE", &(born_on("1947") + PASSPORT));
    assert_eq!(
        supports(vec![elder, listed("uk:1", "Mira ORLANTE", PASSPORT), mira("us:7", "1971")]),
        [Support::Against]
    );
}

#[test]
fn a_pair_is_proposed_across_scripts_whichever_of_the_two_matters() {
    for (a, b) in [("Iouri Chevtchenko", "Шевченко Юрий Иванович"), ("Pak Chol Su", "박철수")] {
        let groups = Groups::new(vec![listed("eu:1", a, &born_on("1965")), listed("us:7", b, &born_on("1965"))], &[]);
        let [there, back] = [a, b].map(|name| candidates(&groups, |group| group.name() == name, 10));
        assert_eq!((there.len(), &there), (1, &back), "{a}");
    }
}

#[test]
fn one_rare_name_scores_70_and_with_the_day_of_birth_95() {
    for (more, score) in [("", 70), (&born_on("1965-03-15"), 95)] {
        let groups =
            Groups::new(vec![listed("uk:1", "Orlante Mira", more), listed("us:7", "ORLANTE, Mira", more)], &[]);
        assert_eq!(candidates(&groups, |_| true, 10)[0].score, score);
    }
}

#[test]
fn twins_with_similar_names_are_not_accepted_in_a_set() {
    let twin = |id, name| listed(id, &format!("{name} Mustafa ORLANTE"), &born_on("1955-05-04"));
    assert_eq!(supports(vec![twin("uk:1", "Jamal"), twin("us:7", "Kamal")]), [Support::Against]);
    assert_eq!(supports(vec![twin("uk:1", "Jamal Jr"), twin("us:7", "Jamal")]), [Support::Against]);
    assert_eq!(supports(vec![twin("uk:1", "Jamal"), twin("us:7", "Djamel")]), [Support::Supported]);
}

#[test]
fn an_abbreviation_in_brackets_is_a_name_and_a_place_is_not() {
    let others = |name| {
        forms(name, Class::Organization, &mut ReadWords::default())
            .iter()
            .skip(1)
            .map(|form| form.0)
            .collect::<Vec<_>>()
    };
    assert_eq!(others("Meridan Research Center (MRC)"), ["MRC"]);
    assert!(others("MERIDAN RESEARCH INSTITUTE (SYRIA)").is_empty());
}

#[test]
fn different_dates_of_birth_leave_a_pair_only_of_one_rare_name_with_something_in_common() {
    let syrian = r#","nationalities":["SY"]"#;
    let programme = r#","programmes":[{"authority":"A","code":"Syria"}]"#;
    for (names, common, is_pair) in [
        (["VELMAR, Orhan", "Orhan Velmar"], syrian, true),
        (["VELMAR, Orhan", "Orhan Velmar"], programme, true),
        (["VELMAR, Orhan", "Orhan Velmar"], "", false),
        (["VELMAR, Orhan", "Kasimir Velmar"], syrian, false),
        (["IBRAHIM, Muhammad", "Muhammad Ibrahim"], syrian, false),
    ] {
        let one = listed("us:1", names[0], &(born_on("1947") + common));
        let other = listed("uk:2", names[1], &(born_on("1946-02-19") + common));
        let found = candidates(&Groups::new(vec![one, other], &[]), |_| true, 10);
        assert_eq!(found.len(), usize::from(is_pair), "{names:?} {common}");
        for pair in found {
            assert_eq!(pair.support, Support::Against);
            assert!(pair.because.iter().any(|reason| reason.contains("differ, 1946-02-19 and 1947")), "{pair:?}");
        }
    }
}

#[test]
fn no_batch_joins_two_people_by_a_number_if_their_names_do_not_agree() {
    let holder = |id, name| listed(id, name, &(born_on("1951") + &PASSPORT.replace(r#","country":"SY""#, "")));
    for (name, support) in [("Orhan Velmar", Support::Supported), ("Pavo Quibell", Support::Against)] {
        let groups = Groups::new(vec![holder("au:1", "VELMAR, Orhan"), holder("uk:2", name)], &[]);
        assert_eq!(candidates(&groups, |_| true, 10)[0].support, support, "{name}");
    }
}

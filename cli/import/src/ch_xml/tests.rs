use comity_core::subjects::subject::SubjectKind;

use crate::testing::{identifiers, import, import_one, names, records, refuses_what_is_no_xml_list, shown};

const FORMAT: &str = "ch-xml";

fn list(targets: &str) -> String {
    format!(
        "<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n<swiss-sanctions-list list-type=\"whole-list\" date=\"2026-08-27\">
<sanctions-program ssid=\"20\"><program-key lang=\"ger\">Ruritanien</program-key><program-key lang=\"eng\">Ruritania</program-key>\
<program-name lang=\"eng\">Ordinance on Ruritania</program-name><sanctions-set ssid=\"21\" lang=\"fre\">annexe 2</sanctions-set>\
<sanctions-set ssid=\"21\" lang=\"eng\">annex 2</sanctions-set></sanctions-program>
{targets}
<place ssid=\"30\"><location>Homs</location><country iso-code=\"SY\">Syrian Arab Republic</country></place>
</swiss-sanctions-list>\n"
    )
}

fn target(body: &str, changes: &str) -> String {
    format!("<target ssid=\"40\"><sanctions-set-id>21</sanctions-set-id>{body}{changes}</target>")
}

fn whole_name(name: &str) -> String {
    format!(
        "<name name-type=\"primary-name\" quality=\"good\"><name-part order=\"1\" name-part-type=\"whole-name\"><value>{name}</value></name-part></name>"
    )
}

const LISTED: &str = "<modification modification-type=\"listed\" effective-date=\"2015-01-02\"/>";

#[test]
fn name_parts_are_joined_in_each_script() {
    let body = "<individual sex=\"female\"><identity ssid=\"41\" main=\"false\"><name name-type=\"primary-name\" quality=\"low\">\
        <name-part order=\"1\"><value>Annie</value></name-part></name></identity><identity ssid=\"42\" main=\"true\">\
        <name ssid=\"43\" name-type=\"primary-name\" quality=\"good\" lang=\"eng\">\
        <name-part order=\"2\" name-part-type=\"given-name\"><value>Anna</value><spelling-variant lang=\"RUS\" script=\"CYRL\">Анна</spelling-variant></name-part>\
        <name-part order=\"1\" name-part-type=\"family-name\"><value>Orlo</value><spelling-variant lang=\"RUS\" script=\"CYRL\">Орло</spelling-variant>\
        <spelling-variant lang=\"RUS\" script=\"CYRL\">Орлов</spelling-variant></name-part>\
        <name-part order=\"3\" name-part-type=\"title\"><value>Dr</value></name-part></name>\
        <name name-type=\"formerly-known-as\" quality=\"good\"><name-part order=\"1\"><value>Anna Vek</value></name-part></name></identity></individual>";
    let designation = import_one(FORMAT, list(&target(body, LISTED)));
    let expected = [
        "Alias Weak Latn Annie",
        "Primary Latn Orlo Anna",
        "Alias Strong Cyrl Орло Анна",
        "Alias Strong Cyrl Орлов Анна",
        "Former Strong Latn Anna Vek",
    ];
    assert_eq!(names(&designation), expected);
    assert_eq!(designation.subject.positions, ["Dr"]);
    assert_eq!(designation.subject.gender.as_deref(), Some("female"));
    assert_eq!(designation.subject.notes, [""; 0]);
}

#[test]
fn references_to_programmes_places_and_subjects_are_resolved() {
    let body = format!(
        "<foreign-identifier>TAi.902</foreign-identifier><foreign-identifier>140</foreign-identifier><individual><identity main=\"true\">{}
         <nationality><country iso-code=\"SY\">Syria</country></nationality><day-month-year month=\"10\" year=\"1964\" calendar=\"Gregorian\" quality=\"good\"/>
         <day-month-year day=\"3\" month=\"10\"/><place-of-birth place-id=\"30\"/><address place-id=\"30\"><c-o>Reed Club</c-o><address-details>Mill 3</address-details><zip-code>12</zip-code></address>
         <identification-document document-type=\"id-card\"><number>77</number><issuer code=\"SY\">Syria</issuer></identification-document></identity>
         <justification ssid=\"9\">Made valves.</justification><other-information>Likes rivers.</other-information><other-information>E-mail: a@example.org</other-information>
         <relation target-id=\"50\" relation-type=\"related-to\"/></individual>",
        whole_name("Orlo Anna")
    );
    let other = "<target ssid=\"50\"><entity><identity>".to_owned()
        + &whole_name("Reed Works")
        + "</identity></entity></target>";
    let (all, tally) = import(FORMAT, list(&(target(&body, LISTED) + &other))).unwrap();
    let designation = &all[0];
    assert_eq!(tally.published.unwrap().to_string(), "2026-08-27");
    assert_eq!(records(designation), ["ch-seco:40", "un-sc:TAi.902"]);
    assert_eq!(designation.subject.programmes[0].code, "Ruritania");
    assert_eq!(designation.legal_basis, ["Ordinance on Ruritania: annex 2"]);
    assert_eq!(shown(&designation.subject.birth_dates), ["1964-10"]);
    assert_eq!(designation.subject.birth_places, ["Homs, Syrian Arab Republic"]);
    let address = &designation.subject.addresses[0];
    assert_eq!((address.street.as_deref(), address.city.as_deref()), (Some("c/o Reed Club, Mill 3"), Some("Homs")));
    assert_eq!((address.postal_code.as_deref(), address.country), (Some("12"), "SY".parse().ok()));
    assert_eq!(identifiers(designation), ["national_id 77 SY"]);
    assert_eq!(designation.subject.contacts[0].value, "a@example.org");
    assert_eq!(designation.reasons, ["Made valves."]);
    let link = &designation.subject.links[0];
    assert_eq!((link.name.as_str(), link.record.as_ref()), ("Reed Works", Some(&all[1].record)));
    let expected = ["Likes rivers.", "foreign-identifier: 140", "day-month-year: month 10, day 3"];
    assert_eq!(designation.subject.notes, expected);
}

#[test]
fn the_last_change_decides_whether_a_subject_is_delisted() {
    let change = |kind: &str, day: &str| {
        let history = "<added><identity main=\"true\"><name><name-part><value>Former Name</value></name-part></name></identity></added>";
        format!(
            "<modification modification-type=\"{kind}\" publication-date=\"2000-01-01\" effective-date=\"{day}\">{history}</modification>"
        )
    };
    let body = format!("<entity><identity main=\"true\">{}</identity></entity>", whole_name("Reed Works"));
    let days = |changes: &[String]| {
        let designation = import_one(FORMAT, list(&target(&body, &changes.concat())));
        assert_eq!(names(&designation), ["Primary Latn Reed Works"]);
        assert_eq!(designation.subject.notes, [""; 0]);
        [designation.listed_on, designation.amended_on, designation.delisted_on]
            .map(|day| day.map_or("-".to_owned(), |day| day.to_string()))
    };
    let listed = change("listed", "2015-01-02");
    let off = change("de-listed", "2018-03-04");
    assert_eq!(days(std::slice::from_ref(&listed)), ["2015-01-02", "-", "-"]);
    assert_eq!(
        days(&[off.clone(), change("amended", "2016-01-01"), listed.clone()]),
        ["2015-01-02", "2018-03-04", "2018-03-04"]
    );
    assert_eq!(days(&[change("listed", "2020-01-01"), off, listed]), ["2020-01-01", "2018-03-04", "-"]);
    assert_eq!(days(&["<modification modification-type=\"de-listed\"/>".to_owned()]), ["-", "-", "2026-08-27"]);
}

#[test]
fn the_imo_number_of_a_ship_is_read() {
    let body = format!(
        "<object object-type=\"vessel\"><identity main=\"true\">{}</identity><other-information>IMO Number: 8405270</other-information></object>",
        whole_name("REED STAR")
    );
    let designation = import_one(FORMAT, list(&target(&body, LISTED)));
    assert_eq!(designation.subject.kind, SubjectKind::Vessel);
    assert_eq!(identifiers(&designation), ["imo_number 8405270 -"]);
}

#[test]
fn invalid_lists_are_refused_with_the_line() {
    let body = format!("<entity><identity main=\"true\">{}</identity></entity>", whole_name("Reed Works"));
    let target = target(&body, LISTED);
    refuses_what_is_no_xml_list(FORMAT, &list(&target), &target);
    for (content, expected) in [
        (list(&target).replace("whole-list", "amendment"), "line 2: the file holds amendments alone"),
        (list(&target).replace("date=\"2026-08-27\"", ""), "line 2: no date"),
        (list("<target/>"), "line 4: no ssid"),
        (list("<person/>"), "line 4: `person`: expected a sanctions-program, a target or a place"),
        (list("<target ssid=\"7\"/>"), "line 4, record 7: cannot be imported: subject.names"),
    ] {
        let error = import(FORMAT, content).unwrap_err();
        assert!(error.contains(expected), "{expected}: {error}");
    }
}

#[test]
fn a_change_counts_from_its_day_of_effect() {
    let body = format!("<entity><identity main=\"true\">{}</identity></entity>", whole_name("Reed Works"));
    let read = |changes: &[(&str, &str)]| {
        let change = |(kind, day): &(&str, &str)| {
            format!(
                r#"<modification modification-type="{kind}" publication-date="2020-01-01" effective-date="{day}"/>"#
            )
        };
        import_one(FORMAT, list(&target(&body, &(changes.iter().map(change).collect::<String>() + LISTED))))
    };
    let still = read(&[("de-listed", "2099-01-15")]);
    assert_eq!((still.amended_on, still.delisted_on), (None, None));
    assert_eq!(still.subject.notes, ["modification: de-listed with effect from 2099-01-15"]);
    let again = read(&[("listed", "2099-01-15"), ("de-listed", "2020-03-04")]);
    assert_eq!((again.listed_on, again.delisted_on), ("2099-01-15".parse().ok(), None));
    assert_eq!(read(&[("amended", "2099-01-15"), ("de-listed", "2020-03-04")]).delisted_on, "2020-03-04".parse().ok());
}

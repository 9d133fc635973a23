use comity_core::subjects::subject::SubjectKind;

use crate::testing::{identifiers, import, import_one, names, refuses_what_is_no_xml_list, shown};

const FORMAT: &str = "ca-xml";

fn list(records: &str) -> String {
    format!("<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n<data-set>\n{records}\n</data-set>\n")
}

const PERSON: &str = "<record><Country>Syria / Syrie</Country><TitleOrShip>Colonel</TitleOrShip><LastName>Orlo\u{A0}</LastName>
<GivenName>Anna </GivenName><Aliases>Annie, Arabic: آنا أورلو</Aliases><DateOfBirthOrShipBuildDate>1965-07-15 OR 1969</DateOfBirthOrShipBuildDate>
<Schedule>Part 2</Schedule><Item>74</Item><DateOfListing>2011-12-23</DateOfListing></record>";

#[test]
fn the_layout_of_2025_is_read() {
    let (all, tally) = import(FORMAT, list(PERSON)).unwrap();
    let designation = &all[0];
    assert!(designation.record.id.starts_with("syria-2-74-"));
    assert_eq!(names(designation), ["Primary Latn Anna Orlo", "Alias Weak Latn Annie", "Alias Strong Arab آنا أورلو"]);
    assert_eq!(shown(&designation.subject.birth_dates), ["1965-07-15", "1969"]);
    assert_eq!(designation.subject.positions, ["Colonel"]);
    assert_eq!(designation.legal_basis, ["Syria / Syrie: Schedule Part 2, item 74"]);
    assert_eq!(designation.listed_on.unwrap().to_string(), "2011-12-23");
    assert_eq!(designation.subject.notes, ["Aliases: Annie, Arabic: آنا أورلو"]);
    assert_eq!(tally.noted, [("Aliases".to_owned(), 1)].into());
}

#[test]
fn a_subject_has_the_same_id_in_every_layout() {
    let layouts = [
        PERSON.to_owned(),
        "<record><Country>Syria / Syrie</Country><Title>Colonel</Title><LastName>Orlo</LastName><GivenName>Anna</GivenName>
         <DateOfBirth>1965-07-15</DateOfBirth><Schedule>2</Schedule><Item>74</Item></record>"
            .to_owned(),
        "<record><Country-Pays>Syria / Syrie</Country-Pays><TitleOrShipType-TitreOuTypeDeNavire>Colonel</TitleOrShipType-TitreOuTypeDeNavire>
         <LastName-NomDeFamille>ORLO</LastName-NomDeFamille><GivenName-Prenom>Anna</GivenName-Prenom>
         <Schedule-Annexe>1, Part 2</Schedule-Annexe><Item-NumeroDarticle>74</Item-NumeroDarticle></record>"
            .to_owned(),
    ];
    let read: Vec<_> = layouts.iter().map(|layout| import_one(FORMAT, list(layout))).collect();
    assert!(read.iter().all(|designation| designation.record == read[0].record));
    assert!(read.iter().all(|designation| designation.subject.positions == ["Colonel"]));
}

#[test]
fn organisations_and_ships_have_their_own_columns() {
    let old =
        "<record><Country>Iran</Country><Entity>Reed\nWorks</Entity><Schedule>1</Schedule><Item>1</Item></record>";
    let designation = import_one(FORMAT, list(old));
    assert_eq!(
        (designation.subject.kind, names(&designation)),
        (SubjectKind::Organization, vec!["Primary Latn Reed Works".to_owned()])
    );
    let ship = "<record><Country>Russia / Russie</Country><EntityOrShip>REED STAR</EntityOrShip><TitleOrShip>Oil Tanker</TitleOrShip>
        <ShipIMONumber>9074729</ShipIMONumber><DateOfBirthOrShipBuildDate>2005</DateOfBirthOrShipBuildDate><Schedule>1.1</Schedule><Item>7</Item></record>";
    let designation = import_one(FORMAT, list(ship));
    assert_eq!(designation.subject.kind, SubjectKind::Vessel);
    assert_eq!(identifiers(&designation), ["imo_number 9074729 -"]);
    assert_eq!(designation.subject.craft.as_ref().unwrap().craft_type.as_deref(), Some("Oil Tanker"));
    assert_eq!(designation.subject.notes, ["DateOfBirthOrShipBuildDate: 2005"]);
    assert!(designation.subject.birth_dates.is_empty());
}

#[test]
fn an_unreadable_date_becomes_a_note() {
    for (text, expected) in [
        (" 1953-10-27 ", "1953-10-27"),
        ("1963-1964", "1963/1964"),
        ("Sep-99", "1999-09"),
        ("04/03/1961", ""),
        ("born in the early 1970s", ""),
    ] {
        let record = PERSON.replace("1965-07-15 OR 1969", text);
        let designation = import_one(FORMAT, list(&record));
        assert_eq!(shown(&designation.subject.birth_dates).join(" "), expected, "{text}");
        let is_noted = designation.subject.notes.contains(&format!("DateOfBirthOrShipBuildDate: {text}"));
        assert_eq!(is_noted, expected.is_empty(), "{text}");
    }
}

#[test]
fn invalid_lists_are_refused_with_the_line() {
    refuses_what_is_no_xml_list(FORMAT, &list(PERSON), PERSON);
    for (record, expected) in [
        ("<record><Country>Iran</Country></record>", "line 3: `record` without Country or Item"),
        (
            "<record><Country>Iran</Country><Item>1</Item></record>",
            "line 3, record iran-1-1-0000: cannot be imported: subject.names",
        ),
    ] {
        let error = import(FORMAT, list(record)).unwrap_err();
        assert!(error.contains(expected), "{expected}: {error}");
    }
}

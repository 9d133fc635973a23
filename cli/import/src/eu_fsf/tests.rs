use crate::testing::{identifiers, import, import_one, names, records, refuses_what_is_no_xml_list, shown};

const FORMAT: &str = "eu-fsf";

fn list(records: &str) -> String {
    format!(
        "<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n<export xmlns=\"http://eu.europa.ec/fpi/fsd/export\" \
         generationDate=\"2026-08-05T16:47:04.449+02:00\" globalFileId=\"1\">\n{records}\n</export>\n"
    )
}

const ACT: &str = "<regulationSummary regulationType=\"amendment\" publicationDate=\"2023-02-13\" numberTitle=\"2023/329 (OJ L43I)\" \
                   publicationUrl=\"http://example.org/\"/>";

fn person(parts: &str) -> String {
    format!(
        "<sanctionEntity designationDate=\"\" designationDetails=\"\" unitedNationId=\"QDi.901\" euReferenceNumber=\"EU.901.2\" logicalId=\"9\">
           <remark>Sister of a minister</remark>
           <regulation regulationType=\"regulation\" organisationType=\"council\" publicationDate=\"2018-10-16\" entryIntoForceDate=\"2018-10-17\"
               numberTitle=\"2018/1542 (OJ L259)\" programme=\"CHEM\" logicalId=\"5\"><publicationUrl>http://example.org/</publicationUrl></regulation>
           <subjectType code=\"person\" classificationCode=\"P\"/>{parts}
         </sanctionEntity>"
    )
}

fn alias(name: &str, language: &str, remark: &str) -> String {
    format!(
        "<nameAlias firstName=\"\" middleName=\"\" lastName=\"\" wholeName=\"{name}\" function=\"\" title=\"\" nameLanguage=\"{language}\" \
         strong=\"true\" regulationLanguage=\"en\" logicalId=\"7\"><remark>{remark}</remark>{ACT}</nameAlias>"
    )
}

#[test]
fn the_english_name_is_primary_in_any_position() {
    let names_of = |aliases: &[String]| names(&import_one(FORMAT, list(&person(&aliases.concat()))));
    let aliases = [
        alias("Анна Орло", "RU", ""),
        alias("Anne Orlo", "FR", ""),
        alias("Anna Orlo", "EN", ""),
        alias("Ann", "", ""),
    ];
    let expected = [
        "Alias Strong Cyrl Анна Орло",
        "Alias Strong Latn Anne Orlo",
        "Primary Latn Anna Orlo",
        "Alias Strong Latn Ann",
    ];
    assert_eq!(names_of(&aliases), expected);
    assert_eq!(names_of(&aliases[..2]), ["Alias Strong Cyrl Анна Орло", "Primary Latn Anne Orlo"]);
    assert_eq!(names_of(&aliases[..1]), ["Primary Cyrl Анна Орло"]);
}

#[test]
fn the_quality_of_an_alias_is_read_from_its_remark() {
    let aliases = [
        alias("Anna Orlo", "", "good quality alias"),
        alias("Annie", "", "Low quality aliias"),
        alias("Nan", "", "lo quality alias; formerly listed as such"),
    ];
    let designation = import_one(FORMAT, list(&person(&aliases.concat())));
    assert_eq!(names(&designation), ["Primary Latn Anna Orlo", "Alias Weak Latn Annie", "Alias Weak Latn Nan"]);
    let expected = ["Nan: lo quality alias; formerly listed as such", "Sister of a minister"];
    assert_eq!(designation.subject.notes, expected);
}

#[test]
fn acts_programmes_and_references_are_read() {
    let (all, tally) = import(FORMAT, list(&person(&alias("Anna Orlo", "", "")))).unwrap();
    let designation = &all[0];
    assert_eq!(tally.published.unwrap().to_string(), "2026-08-05");
    assert_eq!(tally.noted, [].into());
    assert_eq!(records(designation), ["eu-fsf:EU.901.2", "un-sc:QDi.901"]);
    assert_eq!(designation.legal_basis, ["2018/1542 (OJ L259)", "2023/329 (OJ L43I)"]);
    assert_eq!(designation.subject.programmes[0].code, "CHEM");
    assert_eq!(designation.listed_on.unwrap().to_string(), "2018-10-16");
    assert_eq!(designation.amended_on.unwrap().to_string(), "2023-02-13");
}

#[test]
fn dates_of_birth_may_be_years_ranges_and_of_other_calendars() {
    for (attributes, expected) in [
        ("birthdate=\"1937-04-28\" dayOfMonth=\"28\" monthOfYear=\"4\" year=\"1937\" circa=\"false\"", "1937-04-28"),
        ("year=\"1966\" circa=\"false\"", "1966"),
        ("year=\"1966\" monthOfYear=\"3\" circa=\"true\"", "1966-03~"),
        ("yearRangeFrom=\"1953\" yearRangeTo=\"1958\" circa=\"true\"", "1953~/1958~"),
        ("yearRangeTo=\"1980\"", "note: birthdate: yearRangeTo 1980"),
        ("year=\"1343\" calendarType=\"ISLAMIC\"", "note: birthdate: calendarType ISLAMIC, year 1343"),
        ("year=\"1966\" dayOfMonth=\"3\"", "note: birthdate: year 1966, dayOfMonth 3"),
    ] {
        let birth = format!(
            "{}<birthdate {attributes} city=\"Homs\" countryIso2Code=\"00\" countryDescription=\"UNKNOWN\"/>",
            alias("A", "", "")
        );
        let subject = import_one(FORMAT, list(&person(&birth))).subject;
        let notes = subject.notes.iter().skip(1).map(|note| format!("note: {note}"));
        let found: Vec<String> = shown(&subject.birth_dates).into_iter().chain(notes).collect();
        assert_eq!(found, [expected], "{attributes}");
        assert_eq!(subject.birth_places, ["Homs"]);
    }
}

#[test]
fn unknown_countries_are_left_out() {
    let parts = format!(
        "{}<citizenship region=\"\" countryIso2Code=\"00\" countryDescription=\"UNKNOWN\"/><citizenship countryIso2Code=\"SY\" countryDescription=\"SYRIA\"/>
         <citizenship countryIso2Code=\"CS\" countryDescription=\"CZECHOSLOVAKIA\"/>
         <address city=\"Homs\" street=\"Mill 3\" poBox=\"12\" zipCode=\"\" region=\"\" place=\"\" asAtListingTime=\"true\" countryIso2Code=\"00\" countryDescription=\"UNKNOWN\">
         <contactInfo key=\"PHONE\" value=\"+1 22; +1 33\"/>{ACT}</address><address countryIso2Code=\"00\" countryDescription=\"UNKNOWN\"/>",
        alias("A", "", "")
    );
    let subject = import_one(FORMAT, list(&person(&parts))).subject;
    assert_eq!(subject.nationalities, ["SY".parse().unwrap()]);
    assert_eq!(subject.notes, ["Sister of a minister", "citizenship: CZECHOSLOVAKIA"]);
    let [address] = subject.addresses.as_slice() else { panic!("{:?}", subject.addresses) };
    assert_eq!((address.street.as_deref(), address.country), (Some("Mill 3, PO Box 12"), None));
    assert_eq!(address.remark.as_deref(), Some("at the time of listing"));
    assert_eq!(subject.contacts.iter().map(|contact| contact.value.as_str()).collect::<Vec<_>>(), ["+1 22", "+1 33"]);
}

#[test]
fn remarks_on_documents_become_notes() {
    let parts = format!(
        "{}<identification diplomatic=\"false\" knownExpired=\"false\" knownFalse=\"true\" issuedBy=\"\" latinNumber=\"\" number=\"P 901\"
           countryIso2Code=\"SY\" countryDescription=\"SYRIA\" identificationTypeCode=\"passport\" identificationTypeDescription=\"National passport\"
           issueDate=\"2000-07-17\" logicalId=\"3\"><remark>stolen</remark></identification>
         <identification number=\"77\" identificationTypeCode=\"nationcert\" identificationTypeDescription=\"Certificate\"/>",
        alias("A", "", "")
    );
    let designation = import_one(FORMAT, list(&person(&parts)));
    assert_eq!(identifiers(&designation), ["passport P 901 SY", "other_id 77 -"]);
    assert_eq!(designation.subject.identifiers[1].scheme.as_deref(), Some("Certificate"));
    assert_eq!(designation.subject.notes[0], "passport P 901: knownFalse; issueDate 2000-07-17; stolen");
}

#[test]
fn invalid_lists_are_refused_with_the_line() {
    let person = person(&alias("Anna Orlo", "", ""));
    refuses_what_is_no_xml_list(FORMAT, &list(&person), &person);
    for (record, expected) in [
        ("<sanctionEntity/>", "line 3: `sanctionEntity` without euReferenceNumber"),
        ("<sanctionEntity euReferenceNumber=\"EU.9.1\"/>", "line 3, record EU.9.1: cannot be imported: subject.names"),
    ] {
        let error = import(FORMAT, list(record)).unwrap_err();
        assert!(error.contains(expected), "{expected}: {error}");
    }
}

#[test]
fn one_and_zero_are_booleans() {
    for (yes, no) in [("true", "false"), ("1", "0")] {
        let parts = format!(
            "{}<nameAlias wholeName=\"Annie\" strong=\"{no}\"/><birthdate circa=\"{yes}\" year=\"1961\"/>
             <identification knownFalse=\"{yes}\" number=\"N7104455\" identificationTypeCode=\"passport\"/>",
            alias("Anna Orlo", "", "")
        );
        let designation = import_one(FORMAT, list(&person(&parts)));
        assert_eq!(names(&designation), ["Primary Latn Anna Orlo", "Alias Weak Latn Annie"]);
        assert_eq!(shown(&designation.subject.birth_dates), ["1961~"]);
        assert!(designation.subject.identifiers[0].is_forged());
    }
}

#[test]
fn a_sanction_and_a_citizenship_end_on_their_days() {
    let citizenship = |code, end| format!("<citizenship countryIso2Code=\"{code}\" disenfranchisementDate=\"{end}\"/>");
    let parts = [alias("Anna Orlo", "", ""), citizenship("SY", "2019-03-04"), citizenship("LB", "2999-01-01")];
    let record = person(&parts.concat()).replace("designationDate=\"\"", "delistingDate=\"2025-05-28+02:00\"");
    let designation = import_one(FORMAT, list(&record));
    assert_eq!(designation.delisted_on, "2025-05-28".parse().ok());
    assert_eq!(shown(&designation.subject.nationalities), ["LB"]);
    assert_eq!(designation.subject.notes[0], "citizenship: SY until 2019-03-04");
}

#[test]
fn a_range_stays_beside_a_year() {
    let birth = "<birthdate year=\"1961\" yearRangeFrom=\"1958\" yearRangeTo=\"1963\"/>";
    let designation = import_one(FORMAT, list(&person(&(alias("Anna Orlo", "", "") + birth))));
    assert_eq!(shown(&designation.subject.birth_dates), ["1961", "1958/1963"]);
}

#[test]
fn the_classification_decides_where_the_code_is_unknown() {
    for (class, kind) in [("P", "person"), ("E", "organization")] {
        let stated = format!("code=\"other\" classificationCode=\"{class}\"");
        let record = person(&alias("Anna Orlo", "", "")).replace("code=\"person\" classificationCode=\"P\"", &stated);
        assert_eq!(import_one(FORMAT, list(&record)).subject.kind.as_str(), kind);
    }
}

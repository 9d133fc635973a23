//! Each format has its own way to write the same thing. These tests change one value in the sample of a format.

use comity_core::subjects::subject::Subject;

use crate::testing::{identifiers, import, import_one, shown};

/// The first subject of a sample in which one text is replaced.
fn changed(sample: &str, old: &str, new: &str) -> Subject {
    let text = std::fs::read_to_string(format!("{}/samples/{sample}", env!("CARGO_MANIFEST_DIR"))).unwrap();
    assert!(text.contains(old), "{sample} lacks {old}");
    let format = sample.split('/').next().unwrap();
    import(format, text.replacen(old, new, 1)).unwrap().0.remove(0).subject
}

const ADVANCED: &str = "ofac-advanced/sdn_advanced.xml";
const CANADA: &str = "ca-xml/sema-lmes.xml";
const ENHANCED: &str = "ofac-enhanced/sdn_enhanced.xml";
const EU: &str = "eu-fsf/fsf.xml";
const FRANCE: &str = "fr-json/registre.json";
const OFSI: &str = "uk-ofsi-csv/conlist.csv";
const UN: &str = "un-xml/consolidated.xml";

/// The end of the EU's record, before which details are added.
const EU_END: &str = "</sanctionEntity>";

#[test]
fn a_false_document_is_marked_and_no_other() {
    let eu = r#"<identification identificationTypeCode="passport" number="Н001" latinNumber="N001"><remark>forged</remark></identification>"#;
    for (sample, old, new, expected) in [
        (ADVANCED, r#"<IDRegDocument ID="1""#, r#"<IDRegDocument ValidityID="2" ID="1""#, "000478882"),
        (ADVANCED, r#"<IDRegDocument ID="1""#, r#"<IDRegDocument ValidityID="1" ID="1""#, ""),
        (ADVANCED, "<IDRegistrationNo>000000001", "<Comment>Forged</Comment><IDRegistrationNo>000000001", "000000001"),
        (ENHANCED, "<isValid>true", "<isValid>false", "000478882"),
        (EU, EU_END, &format!("{eu}{EU_END}"), "Н001 N001"),
        (UN, "<NUMBER>", "<TYPE_OF_DOCUMENT2>False passport</TYPE_OF_DOCUMENT2><NUMBER>", "N001"),
        (OFSI, "(1) (Syrian) Issued in Homs (2) Expired", "(1) - (2) Forged", "Q002"),
    ] {
        let papers = changed(sample, old, new).identifiers;
        let marked = papers.iter().filter(|paper| paper.scheme.as_deref() == Some("false"));
        assert_eq!(marked.map(|paper| paper.value.as_str()).collect::<Vec<_>>().join(" "), expected, "{new}");
    }
}

#[test]
fn a_remark_that_repeats_a_passport_leaves_no_unmarked_copy() {
    let list = "<sdnList><publshInformation><Publish_Date>03/28/2026</Publish_Date><Record_Count>1</Record_Count></publshInformation>
        <sdnEntry><uid>1</uid><lastName>ORLO</lastName><sdnType>Individual</sdnType>
        <remarks>Passport N0499215 (Syria) is fraudulent.</remarks>
        <idList><id><uid>2</uid><idType>Passport</idType><idNumber>N0499215</idNumber><idCountry>Syria</idCountry></id></idList>
        </sdnEntry></sdnList>";
    let designation = import_one("ofac-xml", list);
    assert_eq!(identifiers(&designation), ["passport N0499215 SY"]);
    assert_eq!(designation.subject.identifiers[0].scheme.as_deref(), Some("false"));
}

#[test]
fn a_shared_code_is_no_tax_or_registration_number() {
    let eu = r#"<identification identificationTypeCode="regnumber" number="45399000"><remark>OKTMO</remark></identification>"#;
    for (sample, old, new) in [
        (EU, EU_END, format!("{eu}{EU_END}").as_str()),
        (OFSI, "Ruritania TIN: 5504", "INN: 9799028663OKTMO: 45399000"),
    ] {
        let code = changed(sample, old, new).identifiers.into_iter().find(|it| it.value == "45399000").unwrap();
        assert_eq!(code.kind.as_str(), "classification_code", "{sample}");
    }
}

#[test]
fn the_semicolon_of_an_entity_splits_no_name() {
    for (sample, old, new) in [
        (UN, "Abu Test", "Jos&amp;eacute; O&amp;#39;Hara"),
        (CANADA, "Annie", "Jos&amp;eacute; O&amp;#39;Hara"),
        (EU, "Anna Orlo", "Jos&amp;eacute; O&amp;#39;Hara"),
        (FRANCE, "Abou Exemple", "Jos&eacute; O&#39;Hara"),
        (OFSI, "ANNIE", "Jos&eacute; O&#39;Hara"),
    ] {
        let names = changed(sample, old, new).names;
        assert!(names.iter().any(|name| name.full == "José O'Hara"), "{sample}: {names:?}");
    }
}

#[test]
fn a_dash_is_no_part_of_a_name_or_a_place() {
    for (sample, old, new, expected) in [
        (UN, "<THIRD_NAME/>", "<THIRD_NAME>-</THIRD_NAME><FOURTH_NAME>na</FOURTH_NAME>", "ALI SAMPLE"),
        (EU, "<nameAlias ", r#"<nameAlias wholeName="-"/><nameAlias "#, "Anna Orlo"),
        (EU, "<nameAlias ", r#"<nameAlias firstName="-" lastName="Vale" wholeName="- Vale"/><nameAlias "#, "Vale"),
        (
            EU,
            "<nameAlias ",
            r#"<nameAlias firstName="Ivo" middleName="-" lastName="Vale" wholeName="Ivo - Vale"/><nameAlias "#,
            "Ivo Vale",
        ),
        (FRANCE, r#""Prenom": "Ali""#, r#""Prenom": "/""#, "EXEMPLE"),
        (OFSI, r#""Anna","""#, r#""Anna","–""#, "Anna ORLO"),
    ] {
        assert_eq!(changed(sample, old, new).primary_name(), expected, "{sample}");
    }
    assert_eq!(changed(CANADA, "<Item>", "<ShipIMONumber>-</ShipIMONumber><Item>").kind.as_str(), "person");
    let places =
        changed(OFSI, r#""Russian","","","""#, r#""Russian","","(1) - (2) Aden","(1) Oman (2) Yemen""#).birth_places;
    assert_eq!(places, ["Oman", "Aden, Yemen"]);
}

#[test]
fn a_word_beside_dates_makes_them_approximate() {
    let eu = r#"<birthdate year="1961" circa="false"><remark>approximately</remark></birthdate>"#;
    for (sample, old, new, expected) in [
        (UN, "</TO_YEAR>", "</TO_YEAR><NOTE>Approximately</NOTE>", "1960~/1962~"),
        (EU, EU_END, &format!("{eu}{EU_END}"), "1961~"),
        (CANADA, "born in the early 1970s", "Circa 1970 or 1971", "1970~ 1971~"),
        (ENHANCED, "<isApproximate>false", "<isApproximate>true", "1961~"),
    ] {
        let dates = shown(&changed(sample, old, new).birth_dates).join(" ");
        assert!(dates.starts_with(expected), "{sample}: {dates}");
    }
}

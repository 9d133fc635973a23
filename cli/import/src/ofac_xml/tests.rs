use comity_core::subjects::subject::{NameKind, NameQuality, Subject};

use super::*;
use crate::ofac::testing::{comparable_parts, csv_subject, read_bytes, refusal};

const NAMESPACES: [&str; 2] = [
    "http://tempuri.org/sdnList.xsd",
    "https://sanctionslistservice.ofac.treas.gov/api/PublicationPreview/exports/XML",
];

fn list(namespace: &str, count: usize, entries: &str) -> Vec<u8> {
    format!(
        r#"<?xml version="1.0" standalone="yes"?>
<sdnList xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xmlns="{namespace}">
  <publshInformation><Publish_Date>03/28/2025</Publish_Date><Record_Count>{count}</Record_Count></publshInformation>
{entries}</sdnList>"#
    )
    .into_bytes()
}

const GENERAL: &str = r#"<sdnEntry>
  <uid>900002</uid><firstName>Bahur Imdad</firstName><lastName>QASRELI</lastName>
  <title>Brigadier General; Meridan Center Production Director</title><sdnType>Individual</sdnType>
  <remarks>(Linked To: MERIDAN CENTER FOR MATERIALS RESEARCH)</remarks>
  <programList><program>SYRIA</program><program>NPWMD</program></programList>
  <idList>
    <id><uid>1</uid><idType>Passport</idType><idNumber>000478882</idNumber><idCountry>Syria</idCountry>
      <expirationDate>12 May 2019</expirationDate></id>
    <id><uid>2</uid><idType>National ID No.</idType><idNumber>000000001</idNumber><idCountry>Syria</idCountry></id>
    <id><uid>3</uid><idType>Gender</idType><idNumber>Male</idNumber></id>
    <id><uid>4</uid><idType>Secondary sanctions risk:</idType><idNumber>section 1(b) of an order of 2001</idNumber></id>
    <id><uid>5</uid><idType>Website</idType><idNumber>www.qasreli.example</idNumber></id>
  </idList>
  <akaList>
    <aka><uid>910003</uid><type>a.k.a.</type><category>strong</category><lastName>QASRALI</lastName><firstName>Bahur</firstName></aka>
    <aka><uid>910004</uid><type>a.k.a.</type><category>strong</category><lastName>AL-QASRELI</lastName><firstName>Bahour</firstName></aka>
    <aka><uid>910005</uid><type>a.k.a.</type><category>strong</category><lastName>KASRELI</lastName><firstName>Bahur I.</firstName></aka>
    <aka><uid>910008</uid><type>a.k.a.</type><category>weak</category><lastName>ABU SAHN</lastName></aka>
  </akaList>
  <addressList><address><uid>6</uid><address1>Meridan Road</address1><address2>Gate 4</address2><city>Tellban</city>
    <postalCode>12</postalCode><country>Region: Northern Uplands</country></address></addressList>
  <nationalityList><nationality><uid>7</uid><country>Syria</country><mainEntry>true</mainEntry></nationality></nationalityList>
  <dateOfBirthList>
    <dateOfBirthItem><uid>8</uid><dateOfBirth>1961</dateOfBirth><mainEntry>true</mainEntry></dateOfBirthItem>
    <dateOfBirthItem><uid>9</uid><dateOfBirth>1960</dateOfBirth><mainEntry>false</mainEntry></dateOfBirthItem>
    <dateOfBirthItem><uid>10</uid><dateOfBirth>1962</dateOfBirth><mainEntry>false</mainEntry></dateOfBirthItem>
  </dateOfBirthList>
  <placeOfBirthList><placeOfBirthItem><uid>11</uid><placeOfBirth>Homs, Syria</placeOfBirth><mainEntry>true</mainEntry></placeOfBirthItem></placeOfBirthList>
  <newList><item>said of nobody before</item></newList>
</sdnEntry>
"#;

const CENTRE: &str = r"<sdnEntry><uid>900001</uid><lastName>MERIDAN CENTER FOR MATERIALS RESEARCH</lastName><sdnType>Entity</sdnType>
  <idList><id><uid>1</uid><idType>Target Type</idType><idNumber>Government Entity</idNumber></id></idList></sdnEntry>
";

fn general() -> Subject {
    let (mut all, tally) = read_bytes("ofac-xml", &list(NAMESPACES[1], 2, &format!("{GENERAL}{CENTRE}"))).unwrap();
    assert_eq!(tally.published.map(|day| day.to_string()).as_deref(), Some("2025-03-28"));
    assert_eq!(all[1].subject.kind, SubjectKind::PublicBody);
    all.remove(0).subject
}

#[test]
fn both_namespaces_are_read_alike() {
    let read = |namespace| read_bytes("ofac-xml", &list(namespace, 1, GENERAL)).unwrap().0;
    assert_eq!(read(NAMESPACES[0]), read(NAMESPACES[1]));
}

#[test]
fn other_items_among_identifiers_go_into_their_fields_or_notes() {
    let subject = general();
    let kinds: Vec<&str> = subject.identifiers.iter().map(|i| i.kind.as_str()).collect();
    assert_eq!(kinds, ["passport", "national_id"]);
    assert_eq!(subject.gender.as_deref(), Some("Male"));
    assert_eq!(subject.contacts[0].value, "www.qasreli.example");
    assert_eq!(
        subject.notes,
        [
            "Passport 000478882 (Syria) expires 12 May 2019",
            "Secondary sanctions risk: section 1(b) of an order of 2001",
            "newList/item: said of nobody before",
        ]
    );
}

#[test]
fn a_subject_is_read_whole() {
    let subject = general();
    assert_eq!(subject.names[0].full, "QASRELI, Bahur Imdad");
    let weak = subject.names.iter().find(|name| name.quality == NameQuality::Weak).unwrap();
    assert_eq!((weak.full.as_str(), weak.kind), ("ABU SAHN", NameKind::Alias));
    assert_eq!(subject.positions, ["Brigadier General", "Meridan Center Production Director"]);
    let address = &subject.addresses[0];
    assert_eq!(address.street.as_deref(), Some("Meridan Road, Gate 4"));
    assert_eq!(address.region.as_deref(), Some("Northern Uplands"));
    assert_eq!(subject.links[0].record.as_ref().unwrap().to_owned().id, "900001", "a link leads to a later record too");
}

#[test]
fn a_subject_is_the_same_as_in_the_csv() {
    let dir = tempfile::tempdir().unwrap();
    crate::ofac_csv::sample::write(dir.path()).unwrap();
    let csv = csv_subject(dir.path(), crate::ofac_csv::sample::GENERAL);
    assert_eq!(comparable_parts(&general()), comparable_parts(&csv));
}

#[test]
fn bad_files_are_refused_with_line_and_record() {
    let one = |entry: &str| list(NAMESPACES[1], 1, entry);
    let cut = one(GENERAL);
    let bomb = format!(
        r#"<!DOCTYPE sdnList [<!ENTITY a "ha"><!ENTITY b "&a;&a;&a;&a;">]>{}"#,
        String::from_utf8(one(&CENTRE.replace("MERIDAN", "&b;"))).unwrap().split_once("?>").unwrap().1
    );
    for (bytes, expected) in [
        (
            cut.split(|b| *b == b'\n').take(10).collect::<Vec<_>>().join(&b'\n'),
            "FILE: line 10: the file ends in the middle of a record",
        ),
        (list(NAMESPACES[1], 2, GENERAL), "FILE: line 2: the file says that it holds 2 records, and holds 1"),
        (list(NAMESPACES[1], 2, &CENTRE.repeat(2)), "FILE: line 6, record 900001: duplicate id, first used at line 4"),
        (one(&CENTRE.replace("<uid>900001</uid>", "")), "FILE: line 4: `sdnEntry`: expected an sdnEntry with a uid"),
        (
            one("<sdnEntry><uid>7</uid><sdnType>Entity</sdnType></sdnEntry>"),
            "FILE: line 4, record 7: cannot be imported: subject.names",
        ),
        (bomb.into_bytes(), "FILE: line 4: entity `&b;`"),
        (b"<html><body/></html>".to_vec(), "FILE: not OFAC's list in the standard XML"),
        (
            b"<sanctionsData/>".to_vec(),
            "FILE: not OFAC's list in the standard XML: this looks like OFAC's list in the enhanced",
        ),
        (
            b"1,\"X\",-0- ,\"CUBA\"\n".to_vec(),
            "FILE: not OFAC's list in the standard XML: this looks like OFAC's list as a set",
        ),
    ] {
        let error = refusal("ofac-xml", &bytes);
        assert!(error.starts_with(expected), "expected {expected}\n   found {error}");
    }
}

#[test]
fn the_declared_encoding_is_used() {
    let text = String::from_utf8(list(NAMESPACES[0], 1, &CENTRE.replace("MERIDAN", "JOS\u{c9}"))).unwrap();
    let text = text.replace("version=\"1.0\"", "version=\"1.0\" encoding=\"windows-1252\"");
    let bytes: Vec<u8> = text.chars().map(|c| u8::try_from(u32::from(c)).unwrap()).collect();
    let (all, _) = read_bytes("ofac-xml", &bytes).unwrap();
    assert!(all[0].subject.names[0].full.starts_with("JOSÉ CENTER"));
}

#[test]
fn the_records_say_which_list_a_file_is_and_else_its_name() {
    let (folder, format) = (tempfile::tempdir().unwrap(), crate::Format(&super::SPEC));
    for (name, programme, remarks, list) in [
        ("sdn.xml", "CMIC-EO13959", "", "us-ofac-consolidated"),
        ("download.xml", "UKRAINE-EO13662", "Subject to Directive 1", "us-ofac-consolidated"),
        ("consolidated.xml", "NPWMD", "", "us-ofac-sdn"),
        ("sdn.xml", "RUSSIA-EO14024", "", "us-ofac-sdn"),
    ] {
        let files = [folder.path().join(name)];
        let entry = format!(
            "<lastName>LANHE</lastName><sdnType>Entity</sdnType><remarks>{remarks}</remarks>\
            <programList><program>{programme}</program></programList>"
        );
        let entries: String = (1..=200).map(|id| format!("<sdnEntry><uid>{id}</uid>{entry}</sdnEntry>")).collect();
        std::fs::write(&files[0], format!("<sdnList>{entries}</sdnList>")).unwrap();
        assert_eq!(format.list_in(&files, None), list, "{programme}");
        assert_eq!(format.check_list(&"us-ofac-sdn".parse().unwrap(), &files, None).is_ok(), list == "us-ofac-sdn");
    }
}

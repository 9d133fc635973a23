use comity_core::subjects::subject::{Script, Subject};

use super::*;
use crate::ofac::testing::{comparable_parts, csv_subject, read_bytes, refusal};

fn list(of: &str, entities: &str) -> Vec<u8> {
    format!(
        r#"<?xml version="1.0" encoding="utf-8"?>
<sanctionsData xmlns="https://sanctionslistservice.ofac.treas.gov/api/PublicationPreview/exports/ENHANCED_XML">
  <publicationInfo><dataAsOf>2025-01-10T00:00:00</dataAsOf><filters><sanctionsLists>
    <sanctionsList refId="1">{of}</sanctionsList></sanctionsLists></filters></publicationInfo>
  <referenceValues><referenceValue refId="1400"><type>ALIAS TYPE</type><value>A.K.A.</value></referenceValue></referenceValues>
  <entities>
{entities}  </entities>
</sanctionsData>"#
    )
    .into_bytes()
}

fn name(marks: &str, last: &str, first: &str, more: &str) -> String {
    format!(
        r#"<name id="1">{marks}<translations><translation id="2"><isPrimary>true</isPrimary><script refId="3">Latin</script>
        <formattedFirstName>{first}</formattedFirstName><formattedLastName>{last}</formattedLastName>
        <formattedFullName>{last}, {first}</formattedFullName>
        <nameParts><namePart id="4"><type refId="1520">Last Name</type><value>{last}</value></namePart></nameParts>
        </translation>{more}</translations></name>"#
    )
}

const PRIMARY: &str = "<isPrimary>true</isPrimary><isLowQuality>false</isLowQuality>";
const ALIAS: &str =
    r#"<isPrimary>false</isPrimary><aliasType refId="1400">A.K.A.</aliasType><isLowQuality>false</isLowQuality>"#;

fn date(from: &str, to: &str) -> String {
    format!(
        "<valueDate id=\"5\"><fromDateBegin>{from}</fromDateBegin><fromDateEnd>{from}</fromDateEnd><toDateBegin>{to}</toDateBegin>\
         <toDateEnd>{to}</toDateEnd><isApproximate>false</isApproximate><isDateRange>false</isDateRange></valueDate>"
    )
}

fn general() -> String {
    let original = r#"<translation id="9"><isPrimary>false</isPrimary><script refId="4">Arabic</script>
        <formattedLastName>قصرلي</formattedLastName><formattedFullName>قصرلي</formattedFullName></translation>"#;
    let names = [
        name(PRIMARY, "QASRELI", "Bahur Imdad", original),
        name(ALIAS, "QASRALI", "Bahur", ""),
        name(ALIAS, "AL-QASRELI", "Bahour", ""),
        name(ALIAS, "KASRELI", "Bahur I.", ""),
        name(&ALIAS.replace("<isLowQuality>false", "<isLowQuality>true"), "ABU SAHN", "", "")
            .replace("ABU SAHN, ", "ABU SAHN"),
    ];
    let feature = |kind: &str, value: &str| {
        format!(
            r#"<feature id="6"><type featureTypeId="8">{kind}</type><versionId>7</versionId>{value}
            <isPrimary>true</isPrimary><reliability refId="1560">Confirmed</reliability></feature>"#
        )
    };
    let features = [
        feature("Birthdate", &format!("<value>1961</value>{}", date("1961-01-01", "1961-12-31"))),
        feature("Birthdate", &date("1960-01-01", "1960-12-31")),
        feature("Birthdate", &format!("<value>1962</value>{}", date("1962-01-01", "1962-12-31"))),
        feature("Place of Birth", "<value>Homs, Syria</value>"),
        feature("Nationality Country", "<value>Syria</value><valueRefId>1</valueRefId>"),
        feature("Gender", "<value>Male</value><valueRefId>1</valueRefId>"),
    ];
    let document = |kind: &str, number: &str| {
        format!(
            r#"<identityDocument id="8"><type refId="1">{kind}</type><name nameId="1" nameTranslationId="2">QASRELI</name>
            <documentNumber>{number}</documentNumber><isValid>true</isValid><issuingCountry refId="1">Syria</issuingCountry>
            </identityDocument>"#
        )
    };
    format!(
        r#"<entity id="900002"><generalInfo><identityId>1</identityId><entityType refId="600">Individual</entityType></generalInfo>
  <sanctionsLists><sanctionsList refId="1" id="2" datePublished="2014-10-10">Consolidated List</sanctionsList>
    <sanctionsList refId="2" id="3" datePublished="2014-07-29">Sectoral List</sanctionsList></sanctionsLists>
  <sanctionsPrograms><sanctionsProgram refId="1" id="1">SYRIA</sanctionsProgram></sanctionsPrograms>
  <sanctionsTypes><sanctionsType refId="1" id="1">Block</sanctionsType><sanctionsType refId="1" id="1">561 Restrictions</sanctionsType></sanctionsTypes>
  <legalAuthorities><legalAuthority refId="1" id="1">An order of 2005</legalAuthority></legalAuthorities>
  <names>{}</names>
  <addresses><address id="1"><country refId="1">Syria</country><translations><translation id="1"><isPrimary>true</isPrimary>
    <script refId="1">Latin</script><addressParts>
      <addressPart id="1"><type refId="1451">ADDRESS1</type><value>Gate 4</value></addressPart>
      <addressPart id="2"><type refId="1454">CITY</type><value>Tellban</value></addressPart></addressParts></translation></translations></address></addresses>
  <features>{}</features><identityDocuments>{}{}</identityDocuments>
  <relationships><relationship id="1"><type refId="1">Owned or Controlled By</type><relatedEntity entityId="900001">CENTER</relatedEntity></relationship>
    <relationship id="2"><type refId="1">Acting for or on behalf of</type><relatedEntity entityId="5">SOMEBODY</relatedEntity></relationship></relationships>
</entity>
"#,
        names.concat(),
        features.concat(),
        document("Passport", "000478882"),
        document("National ID No.", "000000001"),
    )
}

const CENTRE: &str = r#"<entity id="900001"><generalInfo><entityType refId="601">Entity</entityType></generalInfo><names><name id="1">
  <isPrimary>true</isPrimary><translations><translation id="1"><isPrimary>true</isPrimary><formattedFullName>CENTER</formattedFullName>
  </translation></translations></name></names></entity>
"#;

#[test]
fn a_subject_is_read_whole() {
    let (all, tally) = read_bytes("ofac-enhanced", &list("SDN List", &format!("{}{CENTRE}", general()))).unwrap();
    assert_eq!(tally.published.map(|day| day.to_string()).as_deref(), Some("2025-01-10"));
    let designation = &all[0];
    let subject = &designation.subject;
    let arabic = subject.names.iter().find(|name| name.full == "قصرلي").unwrap();
    assert_eq!((arabic.kind, &arabic.script), (NameKind::Alias, &"Arab".parse::<Script>().ok()));
    assert_eq!(
        designation.listed_on.map(|day| day.to_string()).as_deref(),
        Some("2014-07-29"),
        "the first list counts"
    );
    assert_eq!(designation.legal_basis, ["An order of 2005"]);
    assert_eq!(designation.imposes.iter().map(|slug| slug.as_str()).collect::<Vec<_>>(), ["asset_freeze"]);
    assert_eq!(subject.addresses[0].city.as_deref(), Some("Tellban"));
    let links: Vec<String> = subject
        .links
        .iter()
        .map(|link| {
            format!("{} {}:{}", link.relation, link.record.as_ref().unwrap().list, link.record.as_ref().unwrap().id)
        })
        .collect();
    assert_eq!(
        links,
        ["owned_or_controlled_by us-ofac-sdn:900001", "acting_for_or_on_behalf_of us-ofac-consolidated:5"],
        "who is not in the file is on OFAC's other list"
    );
    let notes =
        ["sanctions type: 561 Restrictions", "Consolidated List: since 2014-10-10", "Sectoral List: since 2014-07-29"];
    assert_eq!(subject.notes, notes);
}

#[test]
fn a_subject_is_the_same_as_in_the_csv() {
    let dir = tempfile::tempdir().unwrap();
    crate::ofac_csv::sample::write(dir.path()).unwrap();
    let csv = csv_subject(dir.path(), crate::ofac_csv::sample::GENERAL);
    let (mut all, _) = read_bytes("ofac-enhanced", &list("SDN List", &general())).unwrap();
    let mut enhanced: Subject = all.remove(0).subject;
    enhanced.names.retain(|name| name.script != "Arab".parse().ok());
    assert_eq!(comparable_parts(&enhanced), comparable_parts(&csv));
}

#[test]
fn bad_files_are_refused_with_line_and_record() {
    let whole = list("SDN List", &general());
    for (bytes, expected) in [
        (whole[..whole.len() - 300].to_vec(), "FILE: line "),
        (list("SDN List", &CENTRE.repeat(2)), "FILE: line 10, record 900001: duplicate id, first used at line 7"),
        (list("SDN List", &CENTRE.replace("id=\"900001\"", "")), "FILE: line 7: no id"),
        (
            list("SDN List", &CENTRE.replace("CENTER", "")),
            "FILE: line 7, record 900001: cannot be imported: subject.names",
        ),
        (
            list("Consolidated List", CENTRE),
            "FILE: line 3: the file holds the list `us-ofac-consolidated`, not `us-ofac-sdn`",
        ),
        (
            b"<sdnList/>".to_vec(),
            "FILE: not OFAC's list in the enhanced XML: this looks like OFAC's list in the standard",
        ),
    ] {
        let error = refusal("ofac-enhanced", &bytes);
        assert!(error.starts_with(expected), "expected {expected}\n   found {error}");
    }
}

use crate::ofac::testing::{comparable_parts, csv_subject, read_bytes, refusal};

use super::*;

fn point(name: &str, date: &str) -> String {
    let parts: Vec<&str> = date.split('-').collect();
    format!("<{name}><Year>{}</Year><Month>{}</Month><Day>{}</Day></{name}>", parts[0], parts[1], parts[2])
}

fn period(from: &str, to: &str) -> String {
    format!(
        r#"<DatePeriod CalendarTypeID="1" YearFixed="false" MonthFixed="false" DayFixed="false">
        <Start Approximate="false" YearFixed="false" MonthFixed="false" DayFixed="false">{}{}</Start>
        <End Approximate="false" YearFixed="false" MonthFixed="false" DayFixed="false">{}{}</End></DatePeriod>"#,
        point("From", from),
        point("To", from),
        point("From", to),
        point("To", to)
    )
}

fn alias(marks: &str, last: &str, first: &str) -> String {
    let part = |group: u8, text: &str| {
        format!(
            r#"<DocumentedNamePart><NamePartValue NamePartGroupID="{group}" ScriptID="215">{text}</NamePartValue></DocumentedNamePart>"#
        )
    };
    // The given name may come first: only the groups give the types of the parts.
    let first = if first.is_empty() { String::new() } else { part(2, first) };
    format!(
        r#"<Alias FixedRef="900002" {marks}><DocumentedName ID="1">{first}{}</DocumentedName></Alias>"#,
        part(1, last)
    )
}

fn feature(kind: u8, version: &str) -> String {
    format!(
        r#"<Feature ID="1" FeatureTypeID="{kind}"><FeatureVersion ID="1" ReliabilityID="1560"><Comment />{version}</FeatureVersion>
        <IdentityReference IdentityID="77" IdentityFeatureLinkTypeID="1" /></Feature>"#
    )
}

fn list() -> String {
    let names = [
        alias(r#"AliasTypeID="1403" Primary="true" LowQuality="false""#, "QASRELI", "Bahur Imdad"),
        alias(r#"AliasTypeID="1400" Primary="false" LowQuality="false""#, "QASRALI", "Bahur"),
        alias(r#"AliasTypeID="1400" Primary="false" LowQuality="false""#, "AL-QASRELI", "Bahour"),
        alias(r#"AliasTypeID="1400" Primary="false" LowQuality="false""#, "KASRELI", "Bahur I."),
        alias(r#"AliasTypeID="1400" Primary="false" LowQuality="true""#, "ABU SAHN", ""),
    ];
    let features = [
        feature(8, &format!(r#"{}<VersionDetail DetailTypeID="1430" />"#, period("1961-1-1", "1961-12-31"))),
        feature(8, &period("1960-1-1", "1960-12-31")),
        feature(8, &period("1962-1-1", "1962-12-31")),
        feature(9, r#"<VersionDetail DetailTypeID="1432">Homs, Syria</VersionDetail>"#),
        feature(10, r#"<VersionLocation LocationID="5" />"#),
        feature(25, r#"<VersionLocation LocationID="6" />"#),
        feature(224, r#"<VersionDetail DetailTypeID="1431" DetailReferenceID="91526" />"#),
    ];
    format!(
        r#"<?xml version="1.0" encoding="utf-8" standalone="yes"?>
<Sanctions xmlns="http://www.un.org/sanctions/1.0" Version="3">
  <DateOfIssue CalendarTypeID="1"><Year>2026</Year><Month>9</Month><Day>9</Day></DateOfIssue>
  <ReferenceValueSets>
    <AliasTypeValues><AliasType ID="1400">A.K.A.</AliasType><AliasType ID="1403">Name</AliasType></AliasTypeValues>
    <AreaCodeValues><AreaCode ID="11197" CountryID="11197" Description="Syria" AreaCodeTypeID="1">SY</AreaCode></AreaCodeValues>
    <DetailReferenceValues><DetailReference ID="91526">Male</DetailReference></DetailReferenceValues>
    <FeatureTypeValues><FeatureType ID="9">Place of Birth</FeatureType><FeatureType ID="10">Nationality Country</FeatureType>
      <FeatureType ID="25">Location</FeatureType><FeatureType ID="224">Gender</FeatureType></FeatureTypeValues>
    <IDRegDocTypeValues><IDRegDocType ID="1571">Passport</IDRegDocType><IDRegDocType ID="1584">National ID No.</IDRegDocType></IDRegDocTypeValues>
    <LegalBasisValues><LegalBasis ID="9">An order of 2005</LegalBasis></LegalBasisValues>
    <LocPartTypeValues><LocPartType ID="1454">CITY</LocPartType></LocPartTypeValues>
    <RelationTypeValues><RelationType ID="15003">Owned or Controlled By</RelationType></RelationTypeValues>
    <SanctionsTypeValues><SanctionsType ID="1">Program</SanctionsType><SanctionsType ID="1705">Block</SanctionsType></SanctionsTypeValues>
  </ReferenceValueSets>
  <Locations>
    <Location ID="5"><LocationAreaCode AreaCodeID="11197" /></Location>
    <Location ID="6"><LocationCountry CountryID="11197" /><LocationPart LocPartTypeID="1454"><LocationPartValue Primary="true">
      <Value>Tellban</Value></LocationPartValue></LocationPart></Location>
  </Locations>
  <IDRegDocuments>
    <IDRegDocument ID="1" IDRegDocTypeID="1571" IdentityID="77" IssuedBy-CountryID="11197"><IDRegistrationNo>000478882</IDRegistrationNo></IDRegDocument>
    <IDRegDocument ID="2" IDRegDocTypeID="1584" IdentityID="77" IssuedBy-CountryID="11197"><IDRegistrationNo>000000001</IDRegistrationNo></IDRegDocument>
  </IDRegDocuments>
  <DistinctParties>
    <DistinctParty FixedRef="900002"><Comment /><Profile ID="900002" PartySubTypeID="4"><Identity ID="77" FixedRef="900002" Primary="true" False="false">
      {}<NamePartGroups><MasterNamePartGroup><NamePartGroup ID="1" NamePartTypeID="1520" /></MasterNamePartGroup>
      <MasterNamePartGroup><NamePartGroup ID="2" NamePartTypeID="1521" /></MasterNamePartGroup></NamePartGroups></Identity>{}</Profile></DistinctParty>
    <DistinctParty FixedRef="900001"><Profile ID="900001" PartySubTypeID="3"><Identity ID="78" Primary="true">{}</Identity></Profile></DistinctParty>
  </DistinctParties>
  <ProfileRelationships><ProfileRelationship ID="1" From-ProfileID="900002" To-ProfileID="900001" RelationTypeID="15003" /></ProfileRelationships>
  <SanctionsEntries><SanctionsEntry ID="1" ProfileID="900002" ListID="1550">
    <EntryEvent ID="1" EntryEventTypeID="1" LegalBasisID="9"><Date CalendarTypeID="1"><Year>2012</Year><Month>9</Month><Day>19</Day></Date></EntryEvent>
    <SanctionsMeasure ID="1" SanctionsTypeID="1705" /><SanctionsMeasure ID="2" SanctionsTypeID="1"><Comment>SYRIA</Comment></SanctionsMeasure>
  </SanctionsEntry></SanctionsEntries>
</Sanctions>"#,
        names.concat(),
        features.concat(),
        alias(r#"AliasTypeID="1403" Primary="true" LowQuality="false""#, "CENTER", ""),
    )
}

#[test]
fn the_references_of_a_party_are_resolved() {
    let (all, tally) = read_bytes("ofac-advanced", list().as_bytes()).unwrap();
    assert_eq!(tally.published.map(|day| day.to_string()).as_deref(), Some("2026-09-09"));
    let designation = &all[0];
    assert_eq!(designation.subject.programmes, [ofac::programme("SYRIA")], "the programme stands after all parties");
    assert_eq!(designation.imposes.iter().map(|slug| slug.as_str()).collect::<Vec<_>>(), ["asset_freeze"]);
    assert_eq!(designation.listed_on.map(|day| day.to_string()).as_deref(), Some("2012-09-19"));
    assert_eq!(designation.legal_basis, ["An order of 2005"]);
    assert_eq!(designation.subject.addresses[0].city.as_deref(), Some("Tellban"));
    let link = &designation.subject.links[0];
    assert_eq!((link.name.as_str(), link.record.as_ref().unwrap().id.as_str()), ("CENTER", "900001"));
    assert_eq!(designation.subject.notes, [] as [&str; 0]);
}

#[test]
fn a_party_is_the_same_as_in_the_csv() {
    let dir = tempfile::tempdir().unwrap();
    crate::ofac_csv::sample::write(dir.path()).unwrap();
    let csv = csv_subject(dir.path(), crate::ofac_csv::sample::GENERAL);
    let (all, _) = read_bytes("ofac-advanced", list().as_bytes()).unwrap();
    assert_eq!(comparable_parts(&all[0].subject), comparable_parts(&csv));
}

#[test]
fn bad_files_are_refused_with_line_and_record() {
    let whole = list();
    for (bytes, expected) in [
        (whole.split_once("<SanctionsEntries>").unwrap().0.to_owned(), "FILE: line "),
        (whole.replace("<DistinctParty FixedRef=\"900001\">", "<DistinctParty>"), "FILE: line "),
        (whole.replace("CENTER", ""), "FILE: line 42, record 900001: cannot be imported: subject.names"),
        (
            whole.replace("FixedRef=\"900001\"", "FixedRef=\"900002\""),
            "FILE: line 42, record 900002: duplicate id, first used at line ",
        ),
        (
            "<sdnList/>".to_owned(),
            "FILE: not OFAC's list in the advanced XML: this looks like OFAC's list in the standard",
        ),
    ] {
        let error = refusal("ofac-advanced", bytes.as_bytes());
        assert!(error.starts_with(expected), "expected {expected}\n   found {error}");
    }
}

use comity_core::subjects::subject::SubjectKind;

use crate::testing::{identifiers, import, import_one, names, records, refuses_what_is_no_xml_list, shown};

const FORMAT: &str = "uk-xml";

fn list(records: &str) -> String {
    format!(
        "<?xml version=\"1.0\"?>\n<Designations>\n<DateGenerated>07/09/2026</DateGenerated>\n{records}\n</Designations>\n"
    )
}

const PERSON: &str = "<Designation>
  <LastUpdated>14/04/2026</LastUpdated><DateDesignated>25/01/2001</DateDesignated>
  <UniqueID>SYR0901</UniqueID><OFSIGroupID>7172</OFSIGroupID><UNReferenceNumber>TAi.902</UNReferenceNumber>
  <Names>
    <Name><Name1>ANNA</Name1><Name2>MARIA</Name2><Name6>ORLO</Name6><NameType>Primary Name</NameType></Name>
    <Name><Name6>ORLOVA</Name6><NameType>Primary Name Variation</NameType></Name>
    <Name><Name6>Annie</Name6><NameType>ALias</NameType><AliasStrength>Low quality a.k.a</AliasStrength></Name>
    <Name><Name6>Anna O.</Name6><NameType>Alias</NameType><AliasStrength>Good quality a.k.a</AliasStrength></Name>
  </Names>
  <NonLatinNames><NonLatinName><NameNonLatinScript>Анна Орло </NameNonLatinScript><NonLatinScriptType>Cyrillic</NonLatinScriptType></NonLatinName></NonLatinNames>
  <Titles><Title>Doctor</Title></Titles>
  <RegimeName>The Ruritania (Sanctions) Regulations 2020</RegimeName>
  <IndividualEntityShip>Individual</IndividualEntityShip>
  <DesignationSource>UN</DesignationSource>
  <SanctionsImposed>Asset freeze|Travel Ban</SanctionsImposed>
  <SanctionsImposedIndicators><AssetFreeze>true</AssetFreeze><ArmsEmbargo>false</ArmsEmbargo><PreventionOfCharteringOfShips>true</PreventionOfCharteringOfShips></SanctionsImposedIndicators>
  <OtherInformation>Works with TAi.163.</OtherInformation>
  <UKStatementofReasons>Made valves.</UKStatementofReasons>
  <Addresses><Address><AddressLine1>Mill 3</AddressLine1><AddressLine6>Homs</AddressLine6><AddressCountry>Syria</AddressCountry></Address></Addresses>
  <PhoneNumbers><PhoneNumber>+1 22</PhoneNumber></PhoneNumbers>
  <IndividualDetails><Individual>
    <DOBs><DOB>dd/mm/1945</DOB><DOB>dd/09/1946</DOB><DOB>31/02/1947</DOB><DOB>dd/mm/1945</DOB></DOBs>
    <PassportDetails>
      <Passport><PassportNumber>P901</PassportNumber><PassportAdditionalInformation>Syrian passport number P901, issued in Homs</PassportAdditionalInformation></Passport>
      <Passport><PassportNumber>P901</PassportNumber><PassportAdditionalInformation>Syrian passport number P901, issued in Homs</PassportAdditionalInformation></Passport>
    </PassportDetails>
    <Nationalities><Nationality>Syria</Nationality></Nationalities>
    <Positions><Position>Director</Position></Positions>
    <BirthDetails><Location><TownOfBirth>Homs</TownOfBirth><CountryOfBirth>Syria</CountryOfBirth></Location></BirthDetails>
  </Individual></IndividualDetails>
</Designation>";

#[test]
fn a_person_is_read_with_every_detail() {
    let (all, tally) = import(FORMAT, list(PERSON)).unwrap();
    let [designation] = all.as_slice() else { panic!("{all:?}") };
    assert_eq!(tally.published.unwrap().to_string(), "2026-09-07");
    let expected = [
        "Primary Latn ANNA MARIA ORLO",
        "Alias Strong Latn ORLOVA",
        "Alias Weak Latn Annie",
        "Alias Strong Latn Anna O.",
        "Alias Strong Cyrl Анна Орло",
    ];
    assert_eq!(names(designation), expected);
    assert_eq!(records(designation), ["uk-sanctions-list:SYR0901", "uk-ofsi-conlist:7172", "un-sc:TAi.902"]);
    assert_eq!(shown(&designation.subject.birth_dates), ["1945", "1946-09"]);
    assert_eq!(identifiers(designation), ["passport P901 SY"]);
    assert_eq!(designation.subject.birth_places, ["Homs, Syria"]);
    assert_eq!(designation.subject.positions, ["Doctor", "Director"]);
    assert_eq!(designation.legal_basis, ["The Ruritania (Sanctions) Regulations 2020"]);
    assert_eq!(shown(&designation.imposes), ["asset_freeze", "travel_ban", "prevention_of_chartering_of_ships"]);
    assert_eq!(designation.reasons, ["Made valves."]);
    assert_eq!((designation.listed_on, designation.amended_on), ("2001-01-25".parse().ok(), "2026-04-14".parse().ok()));
    let expected = [
        "passport P901: Syrian passport number P901, issued in Homs",
        "Works with TAi.163.",
        "designated by: UN",
        "DOB: 31/02/1947",
    ];
    assert_eq!(designation.subject.notes, expected);
}

#[test]
fn a_label_in_a_field_says_what_follows_it() {
    for between in ["", " "] {
        let numbers = format!(">Passport: 712399678{between}National ID: 4599123456<");
        let person = PERSON.replace(">P901<", &numbers).replace("+1 22", "+7 495 199 4567Fax: +7 495 199 4568");
        let designation = import_one(FORMAT, list(&person));
        assert_eq!(identifiers(&designation), ["passport 712399678 -", "national_id 4599123456 -"]);
        let contacts = designation.subject.contacts.iter().map(|it| format!("{} {}", it.kind, it.value));
        assert_eq!(contacts.collect::<Vec<_>>(), ["phone +7 495 199 4567", "fax +7 495 199 4568"]);
    }
}

#[test]
fn measures_are_read_with_any_separator() {
    for saved in ["Asset freeze, Travel Ban", "Asset freeze; Travel Ban", "Asset freeze |Travel Ban|"] {
        let designation = import_one(FORMAT, list(&PERSON.replace("Asset freeze|Travel Ban", saved)));
        assert_eq!(shown(&designation.imposes)[..2], ["asset_freeze", "travel_ban"], "{saved}");
    }
}

#[test]
fn an_organisation_may_have_its_name_in_parts() {
    let record = "<Designation><UniqueID>CHW0901</UniqueID><IndividualEntityShip>Entity</IndividualEntityShip>
        <Names><Name><Name1>Reed</Name1><Name6>WORKS</Name6><NameType>Primary Name</NameType></Name></Names>
        <EntityDetails><Entity><TypeOfEntities><TypeOfEntity>Company</TypeOfEntity></TypeOfEntities>
        <BusinessRegistrationNumbers><BusinessRegistrationNumber>BR-9</BusinessRegistrationNumber></BusinessRegistrationNumbers>
        <ParentCompanies><ParentCompany>Reed Holding</ParentCompany></ParentCompanies></Entity></EntityDetails></Designation>";
    let designation = import_one(FORMAT, list(record));
    assert_eq!(names(&designation), ["Primary Latn Reed WORKS"]);
    assert_eq!(identifiers(&designation), ["registration_number BR-9 -"]);
    assert_eq!(designation.subject.links[0].name, "Reed Holding");
    assert_eq!(designation.subject.notes, ["type of entity: Company"]);
}

#[test]
fn the_imo_number_of_a_ship_is_read() {
    let record = "<Designation><UniqueID>DPR0901</UniqueID><IndividualEntityShip>Ship</IndividualEntityShip>
        <Names><Name><Name6>REED STAR</Name6><NameType>Primary Name</NameType></Name></Names>
        <ShipDetails><Ship><IMONumbers><IMONumber>IMO9074729</IMONumber></IMONumbers><PreviousFlags><PreviousFlag>Togo</PreviousFlag></PreviousFlags>
        <CurrentBelievedFlagOfShips><CurrentBelievedFlagOfShip>Comoros</CurrentBelievedFlagOfShip></CurrentBelievedFlagOfShips></Ship></ShipDetails></Designation>";
    let designation = import_one(FORMAT, list(record));
    assert_eq!(designation.subject.kind, SubjectKind::Vessel);
    assert_eq!(identifiers(&designation), ["imo_number 9074729 -"]);
    assert_eq!(designation.subject.craft.unwrap().flag.as_deref(), Some("Comoros"));
    assert_eq!(designation.subject.notes, ["ShipDetails/Ship/PreviousFlags/PreviousFlag: Togo"]);
}

#[test]
#[ignore = "slow"]
fn invalid_lists_are_refused_with_the_line() {
    refuses_what_is_no_xml_list(FORMAT, &list(PERSON), PERSON);
    for (record, expected) in [
        ("<Designation><Names/></Designation>", "line 4: no UniqueID"),
        (
            "<Designation><UniqueID>SYR0901</UniqueID></Designation>",
            "line 4, record SYR0901: cannot be imported: subject.names",
        ),
        ("<Entity/>", "line 4: `Entity`: expected a Designation"),
    ] {
        let error = import(FORMAT, list(record)).unwrap_err();
        assert!(error.contains(expected), "{expected}: {error}");
    }
}

#[test]
fn every_imo_number_in_the_rows_of_a_ship_is_kept() {
    let table = "Unique ID,Name 6,Name type,Regime Name,Designation Type,IMO number\n\
        DPR0901,REED STAR,Primary Name,DPRK,Ship,IMO9074729\nDPR0901,REED STAR,Primary Name,DPRK,Ship,IMO9176187\n\
        DPR0901,REED MOON,Alias,DPRK,Ship,IMO9074729\n";
    assert_eq!(identifiers(&import_one(FORMAT, table)), ["imo_number 9074729 -", "imo_number 9176187 -"]);
}

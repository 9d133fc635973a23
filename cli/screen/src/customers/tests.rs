mod declared;
mod every_cell;
mod more_is_never_less;
mod proposed_maps;
mod unread_cells;

use std::collections::BTreeMap;

use comity_core::subjects::subject::SubjectKind;
use comity_names::Customer;

use super::*;
use crate::party::{Role, ScreenedParty};

type Read = Result<(Vec<CustomerRow>, Vec<String>), CustomersError>;

fn open(bytes: &[u8], sheets: &[&str], map: &[(&str, &str)]) -> Result<(Vec<FileRow>, FileSummary), CustomersError> {
    let saved = tempfile::NamedTempFile::new().unwrap();
    std::fs::write(&saved, bytes).unwrap();
    let map: BTreeMap<String, PartyField> = map.iter().map(|it| (it.0.to_owned(), it.1.parse().unwrap())).collect();
    let map = if map.is_empty() { ColumnMap::default() } else { map.into() };
    let sheets = Vec::from_iter(sheets.iter().map(ToString::to_string));
    let mut file = CustomerFile::open(saved.path(), &sheets, &map, &Hints::default(), &Progress::default())?;
    Ok((file.by_ref().collect::<Result<_, _>>()?, file.finish()))
}

/// The customers, and what was left out.
fn read_with(bytes: &[u8], sheets: &[&str], map: &[(&str, &str)]) -> Read {
    let (rows, summary) = open(bytes, sheets, map)?;
    summary.no_names.map_or(Ok(()), Err)?;
    let rows = rows.iter().map(FileRow::customer).filter(|row| row.kind == RowKind::Customer).collect();
    let place =
        |it: &LeftOut| format!("{}{}", it.to_string().split(',').next().unwrap(), if it.chosen { "!" } else { "" });
    Ok((rows, summary.left_out.iter().map(place).collect()))
}

fn read(text: &str) -> Vec<CustomerRow> {
    read_with(text.as_bytes(), &[], &[]).unwrap().0
}

fn first(row: &CustomerRow) -> &Customer {
    &row.parties[0].customer
}

/// The name of each row, with `?` if its shape is in doubt.
fn names(rows: &[CustomerRow]) -> Vec<String> {
    rows.iter().map(|row| format!("{}{}", first(row).name, if row.doubt.is_some() { "?" } else { "" })).collect()
}

/// Each party with what is known of it. A date that it shares has a `?`.
fn parties(row: &CustomerRow) -> String {
    let party = |ScreenedParty { role, customer, .. }: &ScreenedParty| {
        let dates =
            customer.birth_dates.iter().map(|it| format!("{it}{}", if customer.shares_dates { "?" } else { "" }));
        let kind = customer.kind.filter(|_| *role != Role::Company).map(|kind| kind.as_str().to_owned());
        let data = dates.chain(kind).chain(customer.countries.iter().map(ToString::to_string));
        [role.as_str().to_owned(), customer.name.clone()].into_iter().chain(data).collect::<Vec<_>>().join(" ")
    };
    row.parties.iter().map(party).collect::<Vec<_>>().join(", ")
}

/// Each sheet is given as CSV without quotes.
fn workbook(sheets: &[(&'static str, &str)]) -> Vec<u8> {
    let cells = |line: &str| line.split(',').map(str::to_owned).collect();
    let rows = Vec::from_iter(sheets.iter().map(|(_, text)| Vec::from_iter(text.lines().skip(1).map(cells))));
    let sheets = sheets.iter().zip(&rows).map(|((name, text), rows)| {
        (*name, text.lines().next().unwrap().split(',').map(|it| (it, 20)).collect(), rows.as_slice())
    });
    comity_publish::text_workbook(sheets.collect()).unwrap()
}

#[test]
fn a_customer_is_the_same_however_the_bank_saves_it() {
    let expected = Customer {
        name: "Zoé Müller".into(),
        kind: Some(SubjectKind::Person),
        birth_dates: vec!["1961-03-25".parse().unwrap()],
        countries: vec!["DE".parse().unwrap()],
        identifiers: vec!["482177".into()],
        ..Customer::default()
    };
    let plain = "id,name,kind,birth_date,country,identifier\n7,Zoé Müller,person,1961-03-25,DE,482177";
    let usual = [
        ("Customer No.", "id"),
        ("Surname", "family_name"),
        ("First name", "given_names"),
        ("Type", "kind"),
        ("DOB", "birth_date"),
    ];
    for bytes in [
        plain.as_bytes().to_vec(),
        format!("\u{feff}{plain}").replace(',', "\t").encode_utf16().flat_map(u16::to_le_bytes).collect(),
        b"Customers\r\n\r\nCustomer No.;Surname;First name;Type;DOB;Nationality;Passport\r\n\
            7;M\xc3\xbcller;Zo\xc3\xa9;Individual;25.03.1961;German;482177.0;\r\n"
            .to_vec(),
        workbook(&[("Customers", &plain.replace("1961-03-25", "22365"))]),
    ] {
        let map = if bytes.starts_with(b"Customers") { usual.as_slice() } else { &[] };
        let (rows, left_out) = read_with(&bytes, &[], map).unwrap();
        assert_eq!((rows.len(), left_out.len(), rows[0].id.as_deref(), rows[0].doubt), (1, 0, Some("7"), None));
        assert_eq!(Customer { parts: Vec::new(), ..first(&rows[0]).clone() }, expected);
    }
}

#[test]
fn a_doubtful_value_cannot_exclude_anybody() {
    let rows = read("name,kind,birth_date,identifier\nAl Nour,trust,soon,2.87E+11\nAl Nour,,04/03/1961,n/a\n");
    assert_eq!(*first(&rows[0]), Customer { name: "Al Nour".into(), ..Customer::default() });
    assert_eq!(rows[0].unread, [Field::Kind, Field::BirthDate, Field::Identifier]);
    assert_eq!(parties(&rows[1]), "holder Al Nour 1961-03-04 1961-04-03");
    assert_eq!((rows[1].id.as_deref(), rows[1].unread.len()), (None, 0));
}

#[test]
fn a_guessed_date_supports_the_parties_that_may_have_it_and_a_guessed_kind_is_none() {
    for (header, row, expected) in [
        ("Account Holder 1,Account Holder 2,DOB", "A B,C D,1964", "holder A B 1964?, holder C D 1964?"),
        ("Account Holder 1,Account Holder 2,DOB", "A B,,1964", "holder A B 1964?"),
        ("Name 1,Name 2,DOB", "A,B,1964", "holder A B 1964?"),
        ("First Name 1,Last Name 1,First Name 2,Last Name 2", "A,B,C,D", "holder A B, holder C D"),
        ("Nom,Prénom,Nom.1,Prénom.1", "B,A,D,C", "holder A B, holder C D"),
        ("Name,First name,Surname,First name,Surname", "A B,C,D,E,F", "holder A B, holder E F"),
        ("Surname,First name,Middle name,Surname,First name", "C,A,B,E,D", "holder A B C, holder D E"),
        ("First Name,Last Name,Company Name,Country", ",,C D,SY", "company C D SY"),
        ("Name,Type,Country,Director", "A B,company,DE,C D", "holder A B DE, director C D"),
        ("Name,Beneficial Owner,Beneficial Owner DOB,DOB", "A B,C D,1964,1971", "holder A B 1971?, owner C D 1964?"),
        ("Name,Customer,Owner,Ship-to", "A B,C-ABC1,jsmith,Same", "holder A B"),
        ("Name,Owner DOB", "A B,1964", "holder A B"),
        ("Ship-to Name,Ship-to Country,End User,Customer", "A B,SY,C D,4711", "consignee A B SY, end_user C D"),
    ] {
        assert_eq!(parties(&read(&format!("{header}\n{row}"))[0]), expected, "{header}");
    }
    let map = [("a", "name"), ("b", "owner2"), ("c", "owner2.birth_date"), ("d", "owner"), ("e", "holder.country")];
    let (rows, _) = read_with(b"a,b,c,d,e\nA B,C D,1964,E F,SY", &[], &map).unwrap();
    assert_eq!(parties(&rows[0]), "holder A B SY, owner C D 1964, owner E F");
}

#[test]
fn cells_that_may_be_one_name_or_several_are_screened_in_both_ways() {
    assert_eq!(first(&read("name\n\"Ivo Halden\n4 Quay Street\"\n")[0]).parts, ["Ivo Halden", "4 Quay Street"]);
    let rows = read("customer name,legal name,first name,last name\nTern Air,Tern Ltd,Ivo,Halden\n");
    assert_eq!(first(&rows[0]).aliases, ["Ivo Halden", "Tern Air", "Tern Ltd"]);
    assert_eq!(first(&rows[0]).parts, ["Tern Air", "Tern Ltd", "Ivo Halden"]);
    let rows = read("First name 1,First name 2,Last name 1,Last name 2\nAda,Ivo,Tern,Halden");
    assert_eq!(first(&rows[0]).parts, ["Ada Ivo Tern Halden", "Ada Tern", "Ivo Halden"]);
}

#[test]
fn a_row_whose_shape_is_in_doubt_is_marked_and_none_is_lost() {
    let cases: [(&str, &[&str]); 11] = [
        (
            "a,Ali Nour,,\nb,Halden, Ivo,,\nc,\"Mira Orlante,,SY\nd,Ada Tern,,SY",
            &["Ali Nour", "Halden?", "?", "Ada Tern"],
        ),
        ("a,Ali Nour,Homs,SY\nIvo Halden,New York,US\nc,Ada Te", &["Ali Nour", "New York?", "Ada Te?"]),
        ("a,Ali Nour\nb,Ivo Halden,Homs\nc,Ada Tern\nd,Homs,SY", &["Ali Nour", "Ivo Halden", "Ada Tern", "Homs?"]),
        ("Ali Nour,Homs,,SY\nb,SY,Ivo Halden,\nc,ada@example.org,,", &["Homs?", "SY?", "ada@example.org?"]),
        ("a,Ali Nour,,SY\nb,ditto,,SY\nc,-\"-,,SY", &["Ali Nour", "Ali Nour?", "Ali Nour?"]),
        ("a,Ali Nour,\",SY\nb,Ivo Halden,\",SY\nc,Ada Tern,,SY", &["?", "Ali Nour?", "Ada Tern"]),
        ("a,Ali Nour,,SY\nid,name,city,country\nb,Ivo Halden,,", &["Ali Nour", "Ivo Halden"]),
        ("a,Ali Nour,,SY\nid,city,Kunde,country\nb,Homs,Ivo Halden,SY", &["Ali Nour", "Homs?"]),
        ("1,Ali Nour,,\nNr,Wohnort,Kunde,Land\n2,Bad Homburg,Ivo Halden,", &["Ali Nour", "Bad Homburg?"]),
        (
            "1001,GE,,US\n1002,Siemens,Co-Owner,Federal Republic of Germany\nc,Ada Tern,Co-CEO,Risk",
            &["GE", "Siemens", "Ada Tern"],
        ),
        ("a,Target,Company,US\nb,Ivo Halden,Director,ID\nc,Tern,Legal name,", &["Target", "Ivo Halden", "Tern"]),
    ];
    for (rows, expected) in cases {
        assert_eq!(names(&read(&format!("id,name,city,country\n{rows}"))), expected, "{rows}");
    }
    let roles = read("First Name,Last Name,Role,DOB\nAda,Tern,Joint Holder,\nIvo,Halden,Holder 2,Not Provided");
    assert_eq!(names(&roles), ["Ada Tern", "Ivo Halden"]);
    assert_eq!(
        names(&read("name,address\nAda Tern,12 High Street\nIvo Halden,Church Street")),
        ["Ada Tern", "Ivo Halden"]
    );
    assert_eq!(names(&read("name\nHalden, Ivo\n")), ["Halden, Ivo"]);
    let joined = read_with(b"id,name,country\na,\"Ali Nour,SY\nb,Ivo Halden\n", &[], &[]).unwrap_err().to_string();
    assert!(joined.contains("line 2: a quote is not closed"), "{joined}");
}

#[test]
fn every_table_is_read_by_its_own_header() {
    let text = "Customer\nid,name\n1,Ivo Halden\nCompanies\nid,city,country,Company Name\n2,Homs,SY,Tern Ltd\n\
        \u{feff}Surname,Balance,First name\nNour,12,Ali\n";
    for bytes in [text.as_bytes().to_vec(), workbook(&[("All", text)])] {
        let (rows, left_out) = read_with(&bytes, &[], &[]).unwrap();
        assert_eq!((names(&rows).join(", "), left_out.len()), ("Ivo Halden, Tern Ltd, Ali Nour".to_owned(), 0));
        assert_eq!(Vec::from_iter(rows.iter().map(|row| row.row.unwrap())), [3, 6, 8]);
    }
    let rows = read(&format!("name,city\n{}city,name\nHoms,Ada Tern", "Ivo Halden,Homs\n".repeat(10_500)));
    assert_eq!((rows.len(), rows[10_500].row, &*first(&rows[10_500]).name), (10_501, Some(10_503), "Ada Tern"));
}

#[test]
fn every_sheet_is_read_or_said_to_be_left_out() {
    let sheets = [("Notes", "Wer\nAli Nour"), ("Persons", "name\nIvo Halden"), ("Firms", "Firma,Kunde\nTern Ltd,")];
    let found = |chosen: &[&str], map: &[(&str, &str)]| {
        let (rows, left_out) = read_with(&workbook(&sheets), chosen, map).unwrap();
        [names(&rows), left_out].concat().join(", ")
    };
    assert_eq!(found(&[], &[]), "Ivo Halden, Tern Ltd");
    assert_eq!(found(&["firms"], &[]), "Tern Ltd, sheet Notes!, sheet Persons!");
    assert_eq!(found(&["Notes", "Firms"], &[]), "Tern Ltd, sheet Persons!");
    assert_eq!(found(&[], &[("Wer", "name"), ("Firma", "company")]), "Ali Nour, Ivo Halden, Tern Ltd");
    let missing = read_with(&workbook(&sheets), &[], &[("Wer", "name"), ("Wo", "country")]).unwrap_err();
    assert_eq!(missing.to_string(), "the map has columns that the file lacks: Wo");
    assert!(read_with(&workbook(&sheets), &["Ships"], &[]).unwrap_err().to_string().contains("Notes, Persons, Firms"));
}

#[test]
fn only_a_column_that_a_map_ignores_is_left_out() {
    let file = b"Our Customers\nname,City,Agent\nIvo Halden,New York,Ada Tern";
    let left_out = |map: &[(&str, &str)]| read_with(file, &[], map).unwrap().1;
    assert_eq!([left_out(&[]), left_out(&[("name", "name")])], [[""; 0]; 2]);
    assert_eq!(left_out(&[("name", "name"), ("agent", "ignore")]), ["column C (Agent)!"]);
}

#[test]
fn a_wide_file_is_read_and_a_wider_one_is_refused_for_its_width() {
    let file = |columns: usize| format!("name{}\nIvo Halden{}", ",x".repeat(columns - 1), ",1".repeat(columns - 1));
    assert_eq!(names(&read(&file(1_000))), ["Ivo Halden"]);
    for bytes in [file(1_001).into_bytes(), workbook(&[("All", &file(1_001))])] {
        let refused = read_with(&bytes, &[], &[]).unwrap_err().to_string();
        assert!(refused.contains("more than 1000 columns"), "{refused}");
    }
}

#[test]
fn a_column_without_names_is_refused_and_a_map_chooses_another() {
    for cell in ["C-100234", "1961-03-04", "ivo@example.org", "person", "DE"] {
        let file = format!("name,Kunde\n{}", format!("{cell},Ivo Halden\n").repeat(3));
        assert_eq!(read_with(file.as_bytes(), &[], &[]).unwrap_err().to_string(), "column A (name) holds no names");
        assert_eq!(names(&read_with(file.as_bytes(), &[], &[("kunde", "name")]).unwrap().0)[2], "Ivo Halden");
    }
    let empty = read_with(b"name,Ort\n,Bonn\n,Graz\n,Linz\n", &[], &[]);
    assert_eq!(empty.unwrap_err().to_string(), "column A (name) is empty");
    let unknown = read_with(b"id,Kunde\n1,Ivo Halden\n", &[], &[]);
    assert!(matches!(unknown, Err(CustomersError::Table(SpreadsheetError::NoNames))));
}

#[test]
fn hidden_and_struck_customers_are_read() {
    let (rows, _) = read_with(include_bytes!("../../../import/src/spreadsheet/shown/list.ods"), &[], &[]).unwrap();
    let names = names(&rows).join(", ");
    assert!(names.contains("Rim Sarvo, Hidden Row, Anna Orlo, Struck Row, Milo Vek"), "{names}");
    assert!(rows[0].sheet.as_ref().is_some_and(|(sheet, _)| &**sheet == "Old"), "{rows:?}");
}

#[test]
fn any_number_is_repeated_and_only_a_declared_one_identifies_a_customer() {
    let ids = |text: &str, map| {
        let row = read_with(text.as_bytes(), &[], map).unwrap().0.remove(0);
        [row.reference, row.id].map(Option::unwrap_or_default)
    };
    for header in ["Reference", "Ref", "Ref no", "Reference number", "Our reference", "Référence", "Payee ref"] {
        assert_eq!(ids(&format!("{header},Payee\nRENT,Helga Brandt"), &[]), ["RENT", ""], "{header}");
    }
    assert_eq!(ids("Ref,Customer No,Name\nRENT,7,Helga Brandt", &[]), ["RENT", ""]);
    assert_eq!(ids("Ref,ID,Name\nRENT,7,Helga Brandt", &[]), ["RENT", "7"]);
    assert_eq!(ids("Customer No,ID,Name\nK1,7,Helga Brandt", &[]), ["", "7"]);
    assert_eq!(ids("ID,Txn,Name\nK1,7,Helga Brandt", &[("Txn", "id")]), ["", "7"]);
    assert_eq!(ids("Unique ID,Ref,Name\n7,RENT,Helga Brandt", &[]), ["7", ""]);
    assert_eq!(ids("Ref,Name\nK1,Helga Brandt", &[("Ref", "id"), ("Name", "name")]), ["", "K1"]);
}

#[test]
fn the_names_of_ships_are_those_of_a_table_that_has_no_others() {
    assert_eq!(
        names(&read("orderID,shipName,shipCity\n1,Tern Air,Lyon\n2,Halden Optics,Bonn")),
        ["Tern Air", "Halden Optics"]
    );
    assert_eq!(parties(&read("Ship Name,Consignee\nSilver Tern,Halden Optics")[0]), "consignee Halden Optics");
}

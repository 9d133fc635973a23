use std::collections::BTreeMap;

use comity_core::subject::SubjectKind;

use super::*;

fn read_with(bytes: &[u8], map: &ColumnMap<Field>) -> Result<Vec<CustomerRow>, CustomersError> {
    let saved = tempfile::NamedTempFile::new().unwrap();
    std::fs::write(&saved, bytes).unwrap();
    let (file, rows) = CustomerFile::open(saved.path(), None, map, &Hints::default(), &Progress::default())?;
    rows.map(|row| Ok(file.customer(&row?))).collect()
}

fn read(text: &str) -> Result<Vec<CustomerRow>, CustomersError> {
    read_with(text.as_bytes(), &ColumnMap::default())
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
    let (header, row) = ("id,name,kind,birth_date,country,identifier", "7,Zoé Müller,person,1961-03-25,DE,482177");
    let plain = format!("{header}\n{row}");
    let cells = [row.replace("1961-03-25", "22365").split(',').map(str::to_owned).collect()];
    for bytes in [
        plain.clone().into_bytes(),
        format!("\u{feff}{plain}").replace(',', "\t").encode_utf16().flat_map(u16::to_le_bytes).collect(),
        b"Customers\r\n\r\nCustomer No.;Surname;First name;Type;DOB;Nationality;Passport\r\n7;M\xfcller;Zo\xe9;Individual;25.03.1961;German;482177.0;\r\n".to_vec(),
        comity_publish::text_workbook("Customers", header.split(',').map(|it| (it, 20)).collect(), &cells).unwrap(),
    ] {
        let rows = read_with(&bytes, &ColumnMap::default()).unwrap();
        assert_eq!(rows, [CustomerRow { id: Some("7".into()), row: rows[0].row, customer: expected.clone(), ..CustomerRow::default() }]);
    }
}

#[test]
fn a_doubtful_value_cannot_exclude_anybody() {
    let rows = read("name,kind,birth_date,identifier\nAl Nour,trust,soon,2.87E+11\nAl Nour,,04/03/1961,n/a\n").unwrap();
    assert_eq!(rows[0].customer, Customer { name: "Al Nour".into(), ..Customer::default() });
    assert_eq!(rows[0].unread, [Field::Kind, Field::BirthDate, Field::Identifier]);
    assert_eq!(rows[1].customer.birth_dates, ["1961-03-04", "1961-04-03"].map(|day| day.parse().unwrap()));
    assert_eq!((rows[1].id.as_deref(), rows[1].unread.len()), (None, 0));
}

#[test]
fn no_row_is_lost_to_a_wrong_quote_or_separator() {
    let rows =
        read("id,name,country\na,Ali Nour,\nb,Halden, Ivo,\nc,\"Mira Orlante,SY\nd,Oskar\0 Dravenne,SY\n").unwrap();
    let found: Vec<_> = rows.iter().map(|row| (row.row.unwrap(), row.is_broken)).collect();
    assert_eq!(found, [(2, false), (3, true), (4, true), (5, false)]);
    assert_eq!(read("name\nHalden, Ivo\n").unwrap()[0].customer.name, "Halden, Ivo");
    assert_eq!(
        read("name\n\"Ivo Halden\n4 Quay Street\"\n").unwrap()[0].customer.aliases,
        ["Ivo Halden", "4 Quay Street"]
    );
    let names = read("customer name,legal name,first name,last name\nTern Air,Tern Ltd,Ivo,Halden\n").unwrap();
    assert_eq!(names[0].customer.aliases, ["Ivo Halden", "Tern Air", "Tern Ltd"]);
    assert!(matches!(read("id,name\n1,Ivo Halden\nid,name,country\n2,Ali Nour,DE\n"), Err(CustomersError::TwoHeaders)));
    let joined = read("id,name,country\na,\"Ali Nour,SY\nb,Ivo Halden\n").unwrap_err().to_string();
    assert!(joined.contains("line 2: a quote is not closed"), "{joined}");
}

#[test]
fn csv_can_be_longer_than_a_workbook() {
    let rows = read(&format!("name\n{}", "Ivo Halden\n".repeat(10_500))).unwrap();
    assert_eq!((rows.len(), rows[10_499].row), (10_500, Some(10_501)));
}

#[test]
fn a_column_without_names_is_refused_and_a_map_chooses_another() {
    for cell in ["C-100234", "1961-03-04", "ivo@example.org", "person", "DE", ""] {
        let file = format!("name,Kunde\n{}", format!("{cell},Ivo Halden\n").repeat(3));
        assert_eq!(read(&file).unwrap_err().to_string(), "column A (name) holds no names");
        let map = BTreeMap::from([("kunde".to_owned(), Field::Name)]).into();
        assert_eq!(read_with(file.as_bytes(), &map).unwrap()[2].customer.name, "Ivo Halden");
    }
    assert!(matches!(read("id,Kunde\n1,Ivo Halden\n"), Err(CustomersError::Table(SpreadsheetError::NoNames))));
}

#[test]
fn hidden_and_struck_customers_are_read() {
    let rows =
        read_with(include_bytes!("../../../import/src/spreadsheet/shown/list.ods"), &ColumnMap::default()).unwrap();
    let names = Vec::from_iter(rows.iter().map(|row| row.customer.name.as_str()));
    assert_eq!(names, ["Rim Sarvo", "Hidden Row", "Anna Orlo", "Struck Row", "Milo Vek"]);
}

//! The map that is proposed for a file.

use comity_import::spreadsheet::parse_map;

use super::more_is_never_less::SCREENING;
use super::*;

fn proposed(file: &str) -> String {
    open(file.as_bytes(), &[], &[]).unwrap().1.proposed_map
}

/// The lines that count.
fn lines(map: &str) -> Vec<String> {
    let map: BTreeMap<String, PartyField> = parse_map(map.as_bytes()).unwrap();
    map.iter().map(|(header, field)| format!("{header}={field}")).collect()
}

#[test]
fn what_could_clear_somebody_is_commented_out_and_amounts_and_dates_vary() {
    let map = proposed(
        "Customer No,Name,DOB,Type,Consignee,Company,IBAN,Amount (EUR),Value date,Date of incorporation,\"To\"\"wn\"\n\
         K1,Ada Tern,1970,person,Ivo Halden,Tern Air,DE89370400440532013000,5,2027-01-04,1999,Bonn",
    );
    assert_eq!(lines(&map), ["Amount (EUR)=varies", "Consignee=consignee.name", "Name=name", "Value date=varies"]);
    let all = lines(&map.replace("\n# \"", "\n\""));
    for line in ["Customer No=id", "DOB=birth_date", "Type=kind", "IBAN=account", "Company=company.name", "To\"wn=text"]
    {
        assert!(all.contains(&line.to_owned()), "{line}: {map}");
    }
    assert!(map.contains("\"consignee.birth_date\" is for the party in column E (Consignee)"), "{map}");
}

#[test]
fn a_proposed_map_that_nobody_has_completed_clears_nobody() {
    for header in ["Amount,name,birth_date", "Director,name,birth_date", "Customer No,Consignee,DOB", "id,Name,DOB"] {
        let file = format!("{header}\nHelga Brandt,Oskar Dravenne,1994");
        let map: BTreeMap<String, String> = parse_map(proposed(&file).as_bytes()).unwrap();
        let map = Vec::from_iter(map.iter().map(|(header, field)| (header.as_str(), field.as_str())));
        let answers = SCREENING.answers(&open(file.as_bytes(), &[], &map).unwrap().0);
        assert_eq!(answers[0].hits.len(), 1, "{header}");
    }
}

#[test]
fn a_file_without_a_known_header_gets_a_line_for_each_column_and_none_of_its_data() {
    assert!(proposed("Export\nKunde;Ort\nAda Tern;Bonn").ends_with("# \"Kunde\" = \"text\"\n# \"Ort\" = \"text\"\n"));
    assert!(proposed("K1;Ada Tern\nK2;Ivo Halden").ends_with("# \"column A\" = \"text\"\n# \"column B\" = \"text\"\n"));
}

#[test]
fn a_date_that_could_be_one_of_birth_varies_only_if_a_person_says_so() {
    let map = proposed("Name,Datum narození,B Date,Booking date\nAda Tern,02.02.1990,1990-02-02,2027-01-04");
    assert_eq!(lines(&map), ["Booking date=varies", "Name=name"]);
    assert!(map.contains("# \"B Date\" = \"varies\""), "{map}");
}

#[test]
fn a_question_names_every_other_table_for_which_its_answer_counts() {
    let sheets = [("Customers", "Name,DOB\nAda Tern,1990"), ("Payments", "DOB,Name,Amount\n1990,Ivo Halden,5")];
    let map = open(&workbook(&sheets), &[], &[]).unwrap().1.proposed_map;
    assert!(map.contains("true of the table with: DOB, Name, Amount\n# \"DOB\" = \"birth_date\""), "{map}");
}

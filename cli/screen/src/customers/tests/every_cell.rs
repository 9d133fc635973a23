//! Whatever is found in a text is found in any cell, and a further cell says nothing twice.

use proptest::prelude::*;
use proptest::sample::{Index, select};

use super::more_is_never_less::SCREENING;
use super::*;
use crate::{Answer, ReceiptKey};

const HEADERS: [&str; 24] = [
    "id",
    "Name",
    "Name 2",
    "Company",
    "Owner",
    "Alias",
    "Former Name",
    "Type",
    "DOB",
    "Country",
    "Passport",
    "Owner DOB",
    "Payment Details 1",
    "Reference",
    "Account Title",
    "Delivery Address Name",
    "Notify Address",
    "Beneficiary BIC",
    "City",
    "Amount",
    "Vessel",
    "E-mail",
    "Kunde",
    "",
];
const UNDECLARED: [&str; 20] = [
    "Customer No",
    "Customer Name",
    "First Name",
    "Surname",
    "Consignee",
    "Consignee DOB",
    "Company Name",
    "Owner",
    "Owner DOB",
    "Alias",
    "Maiden Name",
    "Type",
    "DOB",
    "Nationality",
    "Passport",
    "Beneficiary IBAN",
    "Narrative",
    "Vessel",
    "Amount",
    "Kunde",
];
const OTHER_CELLS: [&str; 8] =
    ["Helga Brandt", "Oskar Dravenne", "Brandt", "1994-07-02", "person", "company", "DE", ""];
const LISTED: [&str; 7] =
    ["Oskar Dravenne", "DRAVENE, Oscar", "Zarvand Solvents", "QORVEX", "MV Silver Tern", "KLMRSYDA", "9074729"];
const TEXTS: [&str; 5] = ["{}", "DONATION FOR {}", "{} Trust", "Invoice 4471 on behalf of {} for May", "/ACC/{}/12"];

fn answers(bytes: &[u8], map: &[(&str, &str)]) -> Vec<Answer<'static>> {
    SCREENING.answers(&open(bytes, &[], map).unwrap().0)
}

/// The entry and the column of each hit.
fn hits(text: &str) -> Vec<String> {
    let hits = answers(text.as_bytes(), &[]).into_iter().flat_map(|answer| answer.hits);
    hits.map(|hit| format!("{} {}", hit.entry.record, hit.party.column.as_ref().map_or("-", |it| &it.column))).collect()
}

fn records(answers: Vec<Answer<'_>>) -> BTreeSet<String> {
    answers.into_iter().flat_map(|answer| answer.hits).map(|hit| hit.entry.record.clone()).collect()
}

proptest! {
    #![proptest_config(ProptestConfig { cases: 600, ..ProptestConfig::default() })]

    #[test]
    fn whatever_is_found_in_a_text_is_found_in_any_cell_under_any_header(
        headers in prop::sample::subsequence(HEADERS.to_vec(), 2..8).prop_shuffle(),
        (listed, text) in (select(&LISTED[..]), select(&TEXTS[..])),
        (row, column) in (0..5usize, any::<Index>()),
        is_workbook in any::<bool>(),
    ) {
        let text = text.replace("{}", listed);
        let alone = CustomerRow { parties: vec![ScreenedParty::text(text.clone())], ..Default::default() };
        let due = records(vec![SCREENING.answer(alone)]);
        let has_names = |header: &str| ["Name", "Company", "Owner", "Kunde"].contains(&header);
        let usual = |header: &&str| if has_names(header) { "Helga Brandt" } else { "12" };
        let mut rows = vec![Vec::from_iter(headers.iter().map(usual)); 5];
        // The first row is a title.
        rows[0].fill("");
        let column = column.index(headers.len() + 1);
        rows[row].resize(headers.len().max(column + 1), "");
        rows[row][column] = &text;
        rows.insert(1, headers.clone());
        let bytes = if is_workbook {
            let rows = Vec::from_iter(rows.iter().map(|row| Vec::from_iter(row.iter().map(ToString::to_string))));
            comity_publish::text_workbook(vec![("All", vec![("Export", 20); headers.len() + 1], &rows)]).unwrap()
        } else {
            let lines = rows.iter().map(|row| comity_core::text::csv::row(row.iter().copied(), ',') + "\n");
            String::from_iter(lines).into_bytes()
        };
        prop_assert!(due.is_subset(&records(answers(&bytes, &[]))), "{rows:?}");
    }

    /// The declared party is the listed man's namesake, whom its date of birth and its kind exclude.
    #[test]
    fn no_renaming_reordering_or_adding_of_undeclared_columns_removes_a_hit_of_a_text(
        (listed, text) in (select(&LISTED[..]), select(&TEXTS[..])),
        headers in prop::sample::subsequence(UNDECLARED.to_vec(), 1..7).prop_shuffle(),
        others in prop::collection::vec(select(&OTHER_CELLS[..]), 6),
        order in Just(Vec::from_iter(0..9usize)).prop_shuffle(),
        has_declared_party in any::<bool>(),
    ) {
        let text = text.replace("{}", listed);
        let alone = CustomerRow { parties: vec![ScreenedParty::text(text.clone())], ..Default::default() };
        let due = records(vec![SCREENING.answer(alone)]);
        let mut columns = Vec::from_iter(headers.into_iter().zip([text.as_str()].into_iter().chain(others)));
        let mut map = Vec::new();
        if has_declared_party {
            columns.extend([("Wer", "Oskar Dravenne"), ("Wann", "1994-07-02"), ("Was", "person")]);
            map.extend([("Wer", "name"), ("Wann", "birth_date"), ("Was", "kind")]);
        }
        let (header, row): (Vec<&str>, Vec<&str>) = order.iter().filter_map(|at| columns.get(*at).copied()).unzip();
        let file = [header, row].map(|line| comity_core::text::csv::row(line, ',') + "\n").concat();
        prop_assert!(due.is_subset(&records(answers(file.as_bytes(), &map))), "{file}");
    }
}

#[test]
fn a_hit_names_its_column_and_a_repeated_name_or_number_adds_none() {
    for (file, expected) in [
        ("id,name,Reference\n1,Helga Brandt,Oskar Dravenne", &["p C"][..]),
        ("Type,Company\ncompany,M/V Silver Tern", &["v -"]),
        ("Company,Type\nDONATION FOR QORVEX,12", &["o -"]),
        ("Company,Type\nFREIGHT FOR CARGO SUCCESS,12", &["s -"]),
        ("company.name,Type\nFREIGHT FOR CARGO SUCCESS,12", &["s A"]),
        ("Name,Type,Company\nHelga Brandt,person,FREIGHT FOR CARGO SUCCESS", &["s -"]),
        ("Type,Account Holder 2,Type,Company Name\ncompany,Zarvand Solvent,person,Tern Air", &["c -"]),
        ("id,name\n9074729,Helga Brandt", &["v A"]),
        ("name,Billing,Delivery\nHelga Brandt,Oskar Dravenne,Oskar Dravenne", &["p B"]),
        ("name,Account Title,Mail\nOskar Dravenne,\"DRAVENNE, Mr Oskar savings\",oskar.dravenne@example.org", &["p -"]),
        ("name,Account Name,Short Name\nOskar Dravenne,MR O DRAVENNE,DRAVENNE O", &["p -"]),
        ("name,identifier\nTern Ltd,KLMRSYDA001", &["b -"]),
        ("name,holder.birth_date,Account Name\nOskar Dravenne,1994,Oskar Dravenne", &["p C"]),
        ("name,birth_date,aliases\nOskar Dravenne,1994,Oskar Dravenne", &[]),
        ("name,holder.birth_date,Account Name\nIvo Oskar Dravenne,1994,Oskar Dravenne", &["p C", "p -"]),
        ("name,IMO,Remark\nTern,9074729,IMO 9074729", &["v -"]),
        ("name,Details 2,Details 1\nHelga Brandt,SOLVENTS FZE 12,PAID FOR ZARVAND", &["c C+B"]),
        ("Payment Details 1,Payment Details 2\nPAY THRU KLMR,SYDA", &["b A+B"]),
        ("name,Line 1,Line 2\nHelga Brandt,Oskar Dravenne,Homs", &["p B"]),
        ("name,Nombre,Apellido\nTern Ltd,Oskar,Dravenne", &["p B+C"]),
        ("First Name,Last Name,Maiden Name,DOB\nOskar,Brandt,Dravenne,1955", &["p -"]),
        ("given_names,family_name,aliases,birth_date\nOskar,Brandt,Dravenne,1994", &[]),
        ("name,Voornaam,Born on,Achternaam\nTern Ltd,Oskar,1955,Dravenne", &["p B+D"]),
        ("K3,Oskar,Dravenne\nid,name\n1,Helga Brandt", &["p B+C"]),
        ("K3,for Zarvand,Solvents 12\nid,name\n1,Helga Brandt", &["c A+B+C"]),
        ("id,name,Reference 1,Reference 2\n1,Helga Brandt,goods of Zarvand,Solvents 12", &["c C+D"]),
        ("name,Info 1,Info 2,Agent\nAda Tern,pay 1 Oskar,Dravenne 2,Oscar Dravene", &["p D", "p B+C"]),
        ("name,holder.birth_date,Guarantor,Guarantor born\nOskar Dravenne,1994,Oskar Dravenne,3.4.1955", &["p C"]),
        ("First Name,Last Name,Surname at Birth\nOskar,Brandt,Meier; née Dravenne", &["p -"]),
        ("Consignee,Vessel,Status\nTern Ltd,Success,Success", &["s B"]),
        ("Consignee,Carrier Name,Result\nTern Ltd,Success,Success", &["s B"]),
        ("name,Memo,Purpose\nTern Ltd,PP*OSKARDRAVENNEXX,fuer Oskar DravenneABWA+", &["p B", "p C"]),
        ("name,Memo,Purpose\nTern Ltd,PP*XXOSKARDRAVENNEXX,rent for Oscar Dravene", &["p B", "p C"]),
        ("name,Memo\nOscar Dravene,PP*XXOSKARDRAVENNEXX", &["p -", "p B"]),
        ("name,text\nOskar Dravenne,PP*XXOSKARDRAVENNEXX", &["p -"]),
        ("name,Memo\nKar Ven,PP*XXOSKARDRAVENNEXX", &["p B"]),
        ("orderID,shipName,shipCity\n1,Zarvand Solvent,Lyon", &["c -"]),
        ("Customer Oskar Dravenne\nid,name\n1,Helga Brandt", &["p A"]),
        ("id,name,Oskar Dravenne\n1,Helga Brandt,", &["p C"]),
    ] {
        assert_eq!(hits(file), expected, "{file}");
    }
    let long = format!("name,Remark\nHelga Brandt,{0}Oskar Dravenne {0}", "rent ".repeat(1_500));
    assert_eq!(hits(&long), ["p B"]);
    let ignored = answers(b"name,Agent\nHelga Brandt,Oskar Dravenne", &[("name", "name"), ("agent", "ignore")]);
    assert_eq!(records(ignored), [].into());
}

#[test]
fn the_name_of_a_sheet_is_searched() {
    let file = workbook(&[("Customers", "name\nHelga Brandt"), ("Oskar Dravenne", "Month,Amount\nMay,12")]);
    let hits = answers(&file, &[]).into_iter().flat_map(|answer| answer.hits);
    let found = Vec::from_iter(hits.map(|hit| (hit.party.name, hit.party.column.unwrap().to_string())));
    assert_eq!(found, [("Oskar Dravenne".to_owned(), "the name of the sheet".to_owned())]);
}

#[test]
fn two_stray_quotes_swallow_nobody() {
    let file = "id,name,remark\n1,Mira Orlante,\"5 inch\n2,Oskar Dravenne,\n3,Helga Brandt,pipe 12\"\n4,Ada Tern,";
    let found = answers(file.as_bytes(), &[]).into_iter().map(|it| (it.id, it.not_checked.is_some(), it.hits.len()));
    let expected = [("2", true, 1), ("2", false, 1), ("3", false, 0), ("4", false, 0)];
    assert_eq!(Vec::from_iter(found), expected.map(|(id, is_unchecked, hits)| (id.to_owned(), is_unchecked, hits)));
    let address = "id,name,address\n1,Ada Tern,\"12 High Street\nLondon, Greater London, UK\"\n2,Ivo Halden,";
    assert_eq!(names(&read(address)), ["Ada Tern", "Ivo Halden"]);
}

#[test]
fn a_code_covers_every_cell_but_those_that_vary() {
    let key: ReceiptKey = ReceiptKey::file_text([7; 32]).parse().unwrap();
    let codes = |header: &str, cells: &str| {
        let map = [("Remark", "varies"), ("Clerk", "ignore")];
        let answer = answers(format!("id,name,{header}\n1,Oskar Dravenne,{cells}").as_bytes(), &map).remove(0);
        (key.row(&answer) == key.customer(Some("1"), &answer), Vec::from_iter(key.alerts(key.row(&answer), &answer)))
    };
    const HEADER: &str = "Town,country,Clerk,Remark";
    assert!(codes(HEADER, ",DE,,Rent").0, "a row without further cells keeps the code of earlier versions");
    let seen = codes(HEADER, "Bonn,Atlantis,Ada,Rent").1;
    assert_eq!(codes("Remark,Clerk,country,Town,Empty", "Fees,Ada,Atlantis,Bonn,").1, seen);
    for other in ["Homs,Atlantis,Ada,Rent", ",Atlantis,Ada,Rent", "Bonn,Lemuria,Ada,Rent", "Bonn,Atlantis,Ivo,Rent"] {
        assert_ne!(codes(HEADER, other).1, seen, "{other}");
    }
    let with_hit = codes(HEADER, "Bonn,Atlantis,Ada,Rent for Oskar Dravenne").1;
    assert_eq!((with_hit.len(), with_hit[0]), (2, seen[0]));
    assert_ne!(codes(HEADER, "Bonn,Atlantis,Ada,Fees for Oskar Dravenne").1[1], with_hit[1]);
}

#[test]
fn a_row_that_is_no_customer_keeps_its_code_while_all_its_cells_stay() {
    let key: ReceiptKey = ReceiptKey::file_text([7; 32]).parse().unwrap();
    let code = |rows: &str| {
        let answer = answers(format!("{rows}\nid,name\n1,Helga Brandt").as_bytes(), &[]).remove(0);
        assert!(answer.identifies(&answer.hits[0]));
        key.alerts(key.row(&answer), &answer).next().unwrap()
    };
    assert_eq!(code("B1,Homs\nB2,Oskar Dravenne"), code("B2,Oskar Dravenne"));
    assert_ne!(code("B3,Oskar Dravenne"), code("B2,Oskar Dravenne"));
}

#[test]
fn every_party_that_is_not_checked_is_named() {
    let answer = answers(b"id,name,kind,Owner,Director\n1,Tolan,person,J#rgen Halden,Mira Orl#nte", &[]).remove(0);
    let words = answer.not_checked_in_words().unwrap();
    assert!(words.contains("J#rgen Halden") && words.contains("Mira Orl#nte"), "{words}");
}

#[test]
fn a_number_in_a_text_leaves_the_holder_the_code_that_it_had_without_that_hit() {
    let key: ReceiptKey = ReceiptKey::file_text([7; 32]).parse().unwrap();
    let mut answer = answers(b"id,name,text\n1,Kalmar Bank,BIC KLMRSYDA", &[]).remove(0);
    let customer = key.customer(answer.own_id.as_deref(), &answer);
    let both = Vec::from_iter(key.alerts(customer, &answer));
    answer.hits.truncate(1);
    assert_eq!((both.len(), both[0]), (2, key.alerts(customer, &answer).next().unwrap()));
    assert_ne!(both[0], both[1]);
}

#[test]
fn the_parts_of_a_further_name_are_joined_at_any_distance() {
    for (given, family) in [
        ("Guarantor First Name", "Guarantor Last Name"),
        ("spouse_firstname_2", "spouse_surname_2"),
        ("First Name (Spouse)", "Last Name (Spouse)"),
        ("BENE_FNAME", "BENE_LAST_NM"),
        ("Prénom du conjoint", "Nom du conjoint"),
    ] {
        let file = format!("name,{given},Sex,No,Title,{family}\nHelga Brandt,Oskar,male,4411,Dr,Dravenne\n");
        assert_eq!(hits(&file).len(), 1, "{given}");
    }
}

#[test]
fn a_further_name_that_cannot_be_read_clears_nobody() {
    let is_unchecked = |header: &str, cell: &str| {
        answers(format!("name,{header}\nHelga Brandt,{cell}\n").as_bytes(), &[])[0].is_unchecked()
    };
    for header in ["Beneficial Owner", "Guarantor Name", "Nom du conjoint", "Vessel", "Payment Details"] {
        for cell in ["????? ?????????", "สมชาย ใจดี", "Èâàí Èâàíîâ"] {
            assert!(is_unchecked(header, cell), "{header}: {cell}");
        }
        assert!(!is_unchecked(header, "?"), "{header}");
    }
    assert!(is_unchecked("Beneficial Owner", "#REF!"));
    assert!(is_unchecked("Spouse First,Spouse Last", "Otto,#N/A"));
    for header in ["Last Login", "Product Family", "Consent Given"] {
        assert!(!is_unchecked(header, "#N/A"), "{header}");
    }
    assert!(!is_unchecked("Street Name", "????? 12"));
}

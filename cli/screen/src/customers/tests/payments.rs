//! Accounts, the numbers that identify a row, columns of ships, and maps that say little.

use super::more_is_never_less::SCREENING;
use super::*;

/// The accounts of each party of the only row.
fn accounts(file: &str, map: &[(&str, &str)]) -> Vec<String> {
    let rows = read_with(file.as_bytes(), &[], map).unwrap().0;
    rows[0].parties.iter().map(|party| party.accounts.join(" ")).collect()
}

#[test]
fn an_account_is_a_partys_only_if_a_header_or_a_map_says_so() {
    const IBAN: &str = "DE89370400440532013000";
    for (header, expected) in [
        ("Payer,Beneficiary,Beneficiary IBAN", ["", IBAN]),
        ("Debtor,Creditor Name,Debtor Account", [IBAN, ""]),
        ("Zahler,Begünstigter,IBAN Begünstigter", ["", IBAN]),
        ("Payer,Beneficiary,IBAN", ["", ""]),
        ("Buyer,Beneficiary,Payer IBAN", ["", ""]),
        ("Name,Beneficiary,Customer IBAN", ["", ""]),
    ] {
        let file = format!("{header}\nAda Tern,Ivo Halden,de89 3704 0044 0532 0130 00");
        assert_eq!(accounts(&file, &[]), expected, "{header}");
    }
    assert_eq!(accounts(&format!("Payee,Konto\nAda Tern,{IBAN}"), &[("Konto", "account")]), [IBAN]);
    let two = format!("Payer,Payee,Konto\nAda Tern,Ivo Halden,{IBAN}");
    assert_eq!(accounts(&two, &[("Konto", "account")]), ["", ""]);
    assert_eq!(accounts(&two, &[("Konto", "payee.account")]), ["", IBAN]);
}

#[test]
fn a_number_that_is_no_iban_is_an_account_only_at_its_bank() {
    let account = |header: &str, number: &str, bank: &str| {
        let file = format!("Beneficiary Name,Beneficiary Account,{header}\nAda Tern,{number},{bank}");
        accounts(&file, &[("Beneficiary Account", "account")])
    };
    for header in [
        "Beneficiary BIC",
        "BIC",
        "Sort Code",
        "Beneficiary Bank",
        "Bank Name",
        "Receiver BIC",
        "RTN",
        "Empfängerbank",
        "Account With Institution",
        "CdtrAgt",
        "Kod banku",
        "Credit Bank",
        "Credit Union",
        "Transaction Bank",
        "Payable At",
        "Code",
    ] {
        assert_ne!(account(header, "55779911", "COBADEFF"), account(header, "55779911", "CMSYSYDA"), "{header}");
    }
    for header in ["Bank Reference", "Swift UETR", "Clearing Date", "Payment ID", "Description", "Balance"] {
        assert_eq!(account(header, "55779911", "COBADEFF"), ["55779911"], "{header}");
    }
    assert_eq!(account("BIC", "DE89370400440532013000", "COBADEFF"), ["DE89370400440532013000"]);
}

#[test]
fn without_a_map_a_number_is_no_account_unless_the_row_names_its_bank() {
    for (header, bank, is_account) in [
        ("Beneficiary Bank", "COBADEFF", true),
        ("Sort Code", "20-00-00", true),
        ("Beneficiary Bank", "", false),
        ("Payer Bank", "COBADEFF", false),
        ("Via", "COBADEFF", false),
        ("Amount", "5", false),
    ] {
        let file = format!("Beneficiary,Beneficiary Account,{header}\nAda Tern,55779911,{bank}");
        assert_eq!(accounts(&file, &[]) != [""], is_account, "{header}: {bank}");
    }
}

#[test]
fn an_unknown_column_may_be_the_bank_unless_the_row_names_that_of_the_account() {
    for (header, bank, may_be_bank) in [
        ("Beneficiary Bank", "COBADEFF", false),
        ("Sort Code", "20-00-00", false),
        ("Beneficiary Bank", "", true),
        ("Beneficiary Bank", "n/a", true),
        ("Payer Bank", "COBADEFF", true),
        ("Intermediary BIC", "COBADEFF", true),
    ] {
        let start = format!("Beneficiary,Beneficiary Account,{header},Via\nAda Tern,55779911,{bank}");
        let [one, other] = ["Bonn", "Homs"]
            .map(|via| accounts(&format!("{start},{via}"), &[("Beneficiary Account", "beneficiary.account")]));
        assert_eq!(one != other, may_be_bank, "{header}: {bank}");
    }
    let beside_own = "Sort Code,Account Number,Payee,Payee Account,Via\n20-00-00,7,Ada Tern,55779911";
    assert_eq!(accounts(&format!("{beside_own},Bonn"), &[]), [""]);
}

#[test]
fn a_vendors_id_stands_for_the_bank_of_its_account() {
    let vendor =
        |header: &str, cells: &str| accounts(&format!("Vendor,Vendor Account,ID,{header}\nAda Tern,{cells}"), &[]);
    assert_eq!(vendor("Rating", "55779911,V1,A"), vendor("Rating", "55779911,V1,B"));
    assert_ne!(vendor("Rating", "55779911,V1,A"), vendor("Rating", "99887716,V1,A"));
    assert_ne!(vendor("Via", "55779911,T1,Bonn"), vendor("Via", "55779911,T2,Homs"));
    assert_eq!(vendor("BIC", "55779911,T1,COBADEFF"), vendor("BIC", "55779911,T2,COBADEFF"));
}

#[test]
fn a_date_of_birth_that_may_be_the_payers_supports_a_hit_on_the_payee_and_excludes_none() {
    for (header, excludes) in [
        ("Txn,Debtor DOB,Creditor Name", false),
        ("Txn,Payer DOB,Name", false),
        ("Txn,Customer Date of Birth,Payee", false),
        ("Customer IBAN,DOB,Beneficiary Name", false),
        ("Customer No,Customer DOB,Vendor Name", false),
        ("Customer No,Creditor DOB,Creditor Name", true),
        ("Creditor ID,DOB,Name", true),
        ("Customer No,Customer DOB,Name", true),
    ] {
        let row = read(&format!("{header}\nK1,1990-01-05,Ada Tern")).remove(0);
        assert_eq!(first(&row).birth_dates.len(), 1, "{header}");
        assert_eq!(!first(&row).shares_dates, excludes, "{header}");
    }
    for (header, excludes) in
        [("Customer No", false), ("Cust No", false), ("CIF", false), ("A/C No", false), ("Txn", true)]
    {
        let row = read(&format!("{header},Creditor Name,DOB\nK1,Ada Tern,1990-01-05")).remove(0);
        assert_eq!(!first(&row).shares_dates, excludes, "{header}");
    }
    assert!(!first(&read("Payee,DOB\nAda Tern,1990-01-05")[0]).shares_dates);
    let map = [("Wer", "payee"), ("Geboren", "payer.birth_date")];
    assert!(first(&read_with(b"Wer,Geboren\nAda Tern,1990-01-05", &[], &map).unwrap().0[0]).shares_dates);
}

#[test]
fn a_kind_that_may_be_the_payers_is_not_the_payees() {
    for (header, is_payees) in [
        ("Creditor Name,Customer Type", false),
        ("Creditor Name,Debtor Type", false),
        ("Creditor Name,Creditor Type", true),
        ("Name,Customer Type", true),
    ] {
        let row = read(&format!("{header}\nAda Tern,Individual")).remove(0);
        assert_eq!(first(&row).kind.is_some(), is_payees, "{header}");
    }
}

#[test]
fn a_masked_number_or_a_filler_is_no_account() {
    for number in [
        "NOTPROVIDED",
        "DE89 **** **** 3000",
        "DE89XXXXXXXX013000",
        "4111 11•• •••• 1111",
        "DE89...013000",
        "ending in 71005",
        "x710055",
        "40817ХХХХХХХХХХХ1234",
        "DE99999999999999999999",
        "0000000000",
        "DE36000000000000000000",
        "123456789",
        "5.32013E+17",
    ] {
        assert_eq!(accounts(&format!("Payee,Payee Account,BIC\nAda Tern,{number},COBADEFF"), &[]), [""], "{number}");
    }
}

#[test]
fn a_number_is_an_id_only_if_it_identifies_the_row() {
    for (header, is_id) in [
        ("Customer No,Name,Agent", true),
        ("Customer No,Beneficiary,Agent", false),
        ("Kundennummer,Name,Empfänger", false),
        ("Client ID,Creditor,Agent", false),
        ("Customer No,Name,Beguenstigter/Zahlungspflichtiger", false),
        ("Kundennummer,Name,Name des Empfängers", false),
        ("Customer No,Name,Наименование получателя", false),
        ("Customer No,Name,Counterparty Type", true),
        ("Payer ID,Payer,Payee", false),
        ("Debtor ID,Debtor,Ultimate Creditor", false),
        ("Vendor No,Vendor Name,Remit To", false),
        ("Shipper ID,Shipper,Consignee", false),
        ("Consignee ID,Shipper,Consignee", true),
        ("Payee ID,Payee,Agent", true),
        ("ID,Payer,Payee", true),
        ("Vendor No,Vendor Name,Agent", true),
        ("Supplier No.,Name,Agent", true),
        ("Vendor No,Vendor Name,Director", false),
        ("Vendor No,Customer Name,Agent", false),
        ("Supplier No,Payee,Agent", false),
        ("Customer No,Customer Name,Receiver Name", false),
        ("Customer No,Name,Paid To,Date,Amount (EUR)", false),
        ("Vendor No,Vendor Name,Pay To,Value Date,Amount", false),
        ("Customer No,Name,Agent,Date opened,Loan Amount", true),
        ("Vendor No,Vendor Name,Pay To,Invoice Date,Amount Paid", false),
        ("Customer No,Name,Agent,Txn Date,Amount EUR", false),
        ("ID,Name,Agent,Date,Amount", true),
    ] {
        let row = read(&format!("{header}\nK17,Ada Tern,Ivo Halden")).remove(0);
        assert_eq!(row.id.as_deref(), is_id.then_some("K17"), "{header}");
    }
    assert_eq!(read("Vendor No,ID,Vendor\nV1,K17,Ada Tern")[0].id.as_deref(), Some("K17"));
    assert_eq!(read("Customer No,Name,Debtor\nK17,Ada Tern,yes")[0].id.as_deref(), Some("K17"));
}

#[test]
fn a_ship_is_found_under_a_header_for_ships_also_with_its_voyage() {
    let mut ship = comity_core::subject::Subject::new(SubjectKind::Vessel);
    let names = ["Meridian", "Argo I"].map(|name| serde_json::json!({ "full": name, "kind": "alias" }));
    ship.names = names.map(|name| serde_json::from_value(name).unwrap()).into();
    let screener = comity_names::Screener::new(vec![(ship, false)]);
    for (header, cell, expected) in [
        ("Ocean Vessel", "MERIDIAN", 1),
        ("Vessel / Voyage", "MERIDIAN / 012W", 1),
        ("oceanVessel", "ARGO I V.012W", 1),
        ("Ship", "MERIDIAN V.12", 1),
        ("Name of the ship", "MERIDIAN", 1),
        ("Vessel", "MERIDIAN", 1),
        ("Vessel", "NORDLICHT STAR / MERIDIAN", 1),
        ("Vessel", "NORDLICHT STAR OR MERIDIAN", 1),
        ("M/V", "MERIDIAN", 1),
        ("Vsl", "MERIDIAN", 1),
        ("Ship/Voyage", "MERIDIAN", 1),
        ("Carrying Ship", "MERIDIAN", 1),
        ("Ship City", "MERIDIAN", 0),
        ("Ownership", "MERIDIAN", 0),
    ] {
        let row = read(&format!("Consignee,{header}\nNordlicht GmbH,{cell}")).remove(0);
        let search = crate::cell_search::CellSearch::default();
        let hits = search.hits(&screener, (&row.parties, &row.cells), Default::default(), 80).found;
        assert_eq!(hits.len(), expected, "{header}: {cell}");
    }
}

#[test]
fn a_map_of_places_needs_no_header() {
    let map = [("column A", "id"), ("column B", "name")];
    let rows = "K1;Ada Tern;12\nK2;Ivo Halden;7";
    let saved = workbook(&[("One", &rows.replace(';', ","))]);
    for file in [rows.as_bytes(), &saved] {
        let rows = read_with(file, &[], &map).unwrap().0;
        assert_eq!(names(&rows), ["Ada Tern", "Ivo Halden"]);
        assert_eq!(rows[0].id.as_deref(), Some("K1"));
    }
    let with_header = read_with(b"Nr,Name\nK1,Ada Tern", &[], &map).unwrap().0;
    assert_eq!(names(&with_header).last().unwrap(), "Ada Tern");
    let partly = read_with(b"Nr,\nK1,Ada Tern", &[], &[("Nr", "id"), ("column B", "name")]).unwrap().0;
    assert_eq!(names(&partly), ["Ada Tern"]);
    let error = read_with(rows.as_bytes(), &[], &[("column F", "name")]).unwrap_err();
    assert!(error.to_string().contains("column F"), "{error}");
}

#[test]
fn a_file_without_a_header_clears_nobody_if_it_could_be_an_error_message() {
    let may_be_message = |file: &str, column: &str, field: &str| {
        open(file.as_bytes(), &[], &[(column, field)]).unwrap().1.may_be_message
    };
    for (file, expected) in [
        ("502,Bad Gateway", true),
        ("id,name\n502,Bad Gateway", true),
        ("503,Service Unavailable\n503,Service Unavailable", true),
        ("ERROR,connection failed\nDETAIL,timeout error", true),
        ("Error 502,Bad Gateway\nError 503,Service Unavailable", true),
        ("2027-01-05 06:00:01,123 ERROR export failed\n2027-01-05 06:00:02,456 INFO giving up", true),
        ("2027-01-05 06:00:01,ERROR,Connection refused\n2027-01-05 06:00:31,INFO,Export aborted", true),
        ("K1,Ada Tern\nK2,Ivo Halden", false),
        ("id,name\nCUST-1,Ada Tern\nCUST-2,3M Company\nCUST-3,Ivo Halden\nCUST-4,Nordlicht", false),
        ("5 Jan 2027,Ada Tern\n5 Jan 2027,Ivo Halden", false),
    ] {
        assert_eq!(may_be_message(file, "column B", "name"), expected, "{file}");
    }
    assert!(!may_be_message("T1,Rent: May\nT2,Invoice: 7", "column B", "text"));

    let lines = |line: fn(char) -> String| Vec::from_iter(('a'..='z').map(line)).join("\n");
    assert!(may_be_message("Internal Server Error\nPlease try again later", "column A", "name"));
    assert!(may_be_message(&lines(|it| format!("at org.export.Job.{it}(Job.java:12)")), "column A", "name"));
    assert!(!may_be_message(&lines(|it| format!("Ada Tern{it}")), "column A", "name"));
}

#[test]
fn a_map_without_names_leaves_the_usual_headers_as_they_are() {
    let map = [("Txn", "id")];
    let row = read_with(b"Customer No,Txn,Name\nK1,T7,Ada Tern", &[], &map).unwrap().0.remove(0);
    assert_eq!((row.id.as_deref(), first(&row).name.as_str()), (Some("T7"), "Ada Tern"));

    let (rows, summary) = open(b"Txn,Wer\nT7,Oskar Dravenne", &[], &map).unwrap();
    assert!(matches!(summary.no_names, Some(CustomersError::Table(SpreadsheetError::NoNames))));
    assert_eq!(SCREENING.answers(&rows)[0].id, "T7");
}

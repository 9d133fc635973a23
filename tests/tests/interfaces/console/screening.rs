//! A ministry screens names while the lists change.

use comity_core::Role::{Auditor, Operator};
use comity_screen::yente::Service;
use comity_screen::{List, Screening};
use comity_tests::browser::Browser;
use serde_json::json;

use crate::console::browser::{act_as, assert_accessible, axe, look, text};
use crate::console::visitor::Visitor;
use crate::support::Setup;

/// Imports a list of one person, and returns its file.
async fn import(setup: &Setup, number: u8, name: &str) -> String {
    let list = format!(
        "<CONSOLIDATED_LIST dateGenerated=\"2026-01-0{number}T00:00:00Z\"><INDIVIDUALS><INDIVIDUAL><FIRST_NAME>{name}</FIRST_NAME>\
         <UN_LIST_TYPE>CHEM</UN_LIST_TYPE><REFERENCE_NUMBER>QDi.90{number}</REFERENCE_NUMBER><INDIVIDUAL_DATE_OF_BIRTH>\
         <TYPE_OF_DATE>EXACT</TYPE_OF_DATE><DATE>1961-03-04</DATE></INDIVIDUAL_DATE_OF_BIRTH></INDIVIDUAL></INDIVIDUALS>\
         <ENTITIES/></CONSOLIDATED_LIST>"
    );
    let file = setup.file("un.xml", &list);
    setup.ok("FR", Operator, &["import", "un-xml", &file]).await;
    file
}

#[track_caller]
fn assert_screened(visitor: &Visitor, form: &str, expected: &[&str]) {
    let page = visitor.send("/screening", form).text;
    assert!(expected.iter().all(|words| page.contains(words)), "{form} lacks one of {expected:?}: {page}");
}

async fn found(setup: &Setup, name: &str) -> usize {
    setup.ok("FR", Operator, &["match", "find", name]).await["subjects"].as_array().unwrap().len()
}

async fn adopt(setup: &Setup, motion: &[&str], voters: &[&str]) {
    let ballot = setup.moved("FR", motion).await;
    for member in voters {
        setup.vote(member, &ballot).await;
    }
    setup.ballot("FR", &ballot, |ballot| ballot["state"] == "adopted").await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_customer_is_read_in_one_way_by_file_option_service_and_console() {
    let setup = &Setup::start(&["FR"], "unanimity").await;
    let visitor = &Visitor::at(setup).await;
    visitor.act_as(&setup.context("FR", Operator));
    let properties = json!({"name": ["Oskar Dravenne"], "topics": ["sanction"], "birthDate": ["1961-03-04"],
        "nationality": ["sy", "mm"], "passportNumber": ["478882"], "idNumber": ["CMSYSYDA"]});
    let file = setup.file("list.json", &json!({"id": "s", "schema": "Person", "properties": properties}).to_string());
    setup.ok("FR", Operator, &["import", "ftm", &file]).await;
    let list = format!("ftm:{file}");
    let read = List::read(&list.parse().unwrap(), comity_system::now()).unwrap();
    let service = Service::new(Screening::new(vec![read], 80, comity_system::now()));

    let fields = [
        (["identifier", "--identifier", "idNumber", "identifiers"], "same_identifier", "Same number"),
        (["country", "--country", "country", "countries"], "same_country", "Same country"),
        (["birth_date", "--birth-date", "birthDate", "birth_date"], "same_birth_day", "Same date of birth"),
    ];
    let values = [
        "478882|478882.0|478882.00|478,882.00|4.78882E+05|٤٧٨٨٨٢|000478882|AB1; 478882|CMSYSYDAXXX|cmsy sy da xxx",
        "SY|sy|SYR|Syria|Syrie|Syrian|Burma|Birmanie|سوريا",
        "1961-03-04|4 March 1961|4 mars 1961|١٩٦١-٠٣-٠٤|1961/03/04",
    ];
    for (([column, option, property, field], code, words), values) in fields.into_iter().zip(values) {
        for value in values.split('|') {
            let name = "Oskar Dravenne";
            let customers = setup.file("customers.csv", &format!("name,{column}\n{name},\"{value}\"\n"));
            let mut answers = Vec::new();
            for whom in [&["--customers", &customers][..], &["--name", name, option, value]] {
                answers.push(
                    setup.run("FR", Operator, &[&["screen", "--list", &list, "-o", "jsonl"], whom].concat()).await.out,
                );
            }
            let query = json!({"queries": {"q": {"schema": "Person", "properties": {"name": name, property: value}}}});
            answers.push(service.matches("default", "", query.to_string().as_bytes(), &[]).unwrap().to_string());
            assert!(answers.iter().all(|answer| answer.contains(code)), "{value}: {answers:?}");
            let encoded: String = value.bytes().map(|byte| format!("%{byte:02X}")).collect();
            assert_screened(visitor, &format!("name=Oskar+Dravenne&{field}={encoded}"), &[words]);
        }
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_name_is_not_checked_while_the_last_import_has_left_records_out() {
    let setup = &Setup::start(&["FR"], "unanimity").await;
    let visitor = &Visitor::at(setup).await;
    visitor.act_as(&setup.context("FR", Operator));
    let person = |id: &str, names: &[&str]| {
        json!({"id": id, "schema": "Person", "target": true, "properties": {"name": names}}).to_string()
    };
    let listed = person("a", &["Oskar Dravenne"]);
    for (lines, expected) in [
        (format!("{listed}\n{}", person("b", &[])), [">Not checked<", "left out parts of these lists"]),
        (listed, [">No match<", "FollowTheMoney data"]),
    ] {
        setup.run("FR", Operator, &["import", "ftm", &setup.file("list.json", &lines)]).await;
        assert_screened(visitor, "name=Helga+Brandt", &expected);
    }
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "slow; needs chromium, axe-core"]
async fn the_verdicts_are_those_of_the_command_and_follow_imports_merges_and_annulments() {
    let setup = &Setup::start(&["FR", "DE", "CA"], "quorum(2/3)").await;
    let visitor = &Visitor::at(setup).await;
    visitor.act_as(&setup.context("FR", Operator));
    assert_screened(visitor, "name=Oskar+Dravenne", &[">No match<", "no official list"]);

    let list = format!("un-xml:{}", import(setup, 1, "OSKAR DRAVENNE").await);
    for (born, verdict, tag) in [
        ("1961-03-04", "certain", ">Certain match<"),
        ("1961", "possible", ">Possible match<"),
        ("1970-01-01", "possible", ">Possible match<"),
        ("1994-03-04", "possible", ">Possible match<"),
        ("1990", "none", ">No match<"),
        ("1990", "none", "another date of birth: 1"),
    ] {
        let command = ["screen", "--name", "Oscar Dravenne", "--birth-date", born, "--list", &list, "-o", "jsonl"];
        let printed = setup.run("FR", Operator, &command).await.out;
        assert!(printed.contains(&format!("\"verdict\":\"{verdict}\"")), "{born}: {printed}");
        assert_screened(
            visitor,
            &format!("name=Oscar+Dravenne&birth_date={born}"),
            &[tag, "1 January 2026", "more than 7 days old"],
        );
    }
    assert_screened(visitor, "name=Dravenne", &[">Not checked<", "Enter the full name"]);
    for wrong in ["name=", "name=A&birth_date=soon", "name=A&countries=Atlantis"] {
        assert_eq!(visitor.send("/screening", wrong).status, 422, "{wrong}");
    }
    assert!(!visitor.send("/screening", "name=%3Cblink%3E").text.contains("<blink>"));
    assert_eq!([found(setup, "Дравенн").await, found(setup, "Kasreli").await], [1, 0]);

    import(setup, 2, "BAHOUR QASRELI").await;
    assert_screened(visitor, "name=Oskar+Dravenne", &[">No match<"]);
    let entry = &setup.listed("FR", &["FR", "DE"], "QASRELI, Bahur").await;
    let link = &format!("/list/{entry}");
    assert_screened(visitor, "name=Bahur+Kasreli", &[link, "QDi.902", "is a spelling of"]);
    assert_eq!(found(setup, "Kasreli").await, 2);
    {
        let axe = axe();
        let (mut browser, second) = (Browser::start().unwrap(), Visitor::at(setup).await);
        browser.open(&second.link).unwrap();
        browser.arrive_at("/people").unwrap();
        act_as(&mut browser, &second, &setup.context("FR", Operator));
        look(&mut browser, &axe, &second.address, "/screening", "screening");
        browser.fill("[name=name]", "Bahur Kasreli").unwrap();
        browser.fill("[name=birth_date]", "4 March 1961").unwrap();
        browser.click("main form button").unwrap();
        assert!(text(&mut browser).contains("Certain match"));
        assert_accessible(&mut browser, &axe, "screening-result");
    }

    let other = &setup.listed("FR", &["FR", "DE"], "ORLANTE, Mirko").await;
    adopt(setup, &["list", "merge", other, "--into", entry, "--statement", "They are one person."], &["FR", "DE"])
        .await;
    assert_screened(visitor, "name=Mirko+Orlante", &[link, "Also known as ORLANTE, Mirko"]);
    adopt(
        setup,
        &["list", "delist", entry, "--ground", "mistaken_identity", "--statement", "Somebody else was meant."],
        &["DE"],
    )
    .await;
    assert_screened(visitor, "name=Mirko+Orlante", &[">No match<"]);
    assert_eq!([found(setup, "Orlante").await, found(setup, "Kasreli").await], [0, 1]);

    let log = setup.ok("FR", Auditor, &["audit", "log", "--limit", "1000"]).await.to_string();
    assert!(log.contains("ScreenName") && !log.contains("Dravenne"), "{log}");
}

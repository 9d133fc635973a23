use comity_core::subjects::subject::{FALSE_SCHEME, Identifier, NameKind, NameQuality, SubjectKind};
use proptest::prelude::*;

use super::*;
use crate::verdict::Verdict;

/// A name after `~` is weak.
fn listed(kind: SubjectKind, names: &[&str]) -> Subject {
    let name = |full: &&str| {
        let quality = if full.starts_with('~') { NameQuality::Weak } else { NameQuality::Strong };
        subject::Name { full: (*full).to_owned(), kind: NameKind::Alias, quality, script: None, language: None }
    };
    Subject { names: names.iter().map(name).collect(), ..Subject::new(kind) }
}

fn oskar(born: &str) -> Subject {
    let number = |kind: &str, value: &str, scheme: Option<&str>| Identifier {
        kind: kind.parse().unwrap(),
        value: value.to_owned(),
        country: None,
        scheme: scheme.map(str::to_owned),
    };
    Subject {
        birth_dates: vec![born.parse().unwrap()],
        nationalities: vec!["SY".parse().unwrap()],
        identifiers: vec![
            number("passport", "N 48-21/77", None),
            number("national_id", "00731905", None),
            number("passport", "F550913", Some(FALSE_SCHEME)),
            number("classification_code", "770401001", None),
            number("tax_id", "99999999", None),
        ],
        ..listed(SubjectKind::Person, &["DRAVENNE, Oskar", "~Ivo Halden"])
    }
}

fn customer(name: &str, born: &str, identifier: &str) -> Customer {
    Customer {
        name: name.to_owned(),
        birth_dates: born.split_whitespace().map(|date| date.parse().unwrap()).collect(),
        countries: vec!["MT".parse().unwrap()],
        identifiers: vec![identifier.to_owned()],
        ..Customer::default()
    }
}

/// Each subject comes with whether it is a former entry.
fn screener_of(subjects: Vec<(Subject, bool)>) -> Screener {
    Screener::new(subjects.into_iter().map(|(subject, is_former)| ListedSubject::new(subject, is_former)).collect())
}

fn screen(subject: Subject, customer: &Customer) -> Finding {
    screener_of(vec![(subject, false)]).screen(customer, DEFAULT_MIN_SCORE)
}

#[test]
fn only_the_same_day_of_birth_makes_a_name_certain() {
    for (listed, born, verdict) in [
        ("1961-03-04", "", Verdict::Possible),
        ("1961-03-04", "1961-03-04", Verdict::Certain),
        ("1961-03-04", "1961", Verdict::Possible),
        ("1961-03-04", "1962-03-04", Verdict::Possible),
        ("1961-03-04", "1961-04-03", Verdict::Possible),
        ("1961-03-04", "1961-04-03 1961-03-04", Verdict::Possible),
        ("1961-03-04", "1962-11-30", Verdict::Possible),
        ("1944-03-04", "1994-03-04", Verdict::Possible),
        ("1961-03-04", "1971-03-05", Verdict::None),
        ("1961-01-01", "1971-01-01", Verdict::None),
        ("1961-03-04", "1911-11-11", Verdict::Possible),
        ("1971-03-04", "1960-01-01", Verdict::Possible),
        ("1900-01-01", "1971-03-04", Verdict::Possible),
        ("1961-01-01", "1961-01-01", Verdict::Possible),
        ("1961", "1961-06-17", Verdict::Possible),
        ("1961", "1965", Verdict::None),
        ("1961~", "1965", Verdict::Possible),
        ("1961~", "1971", Verdict::None),
        ("1955/1965", "1966-02-01", Verdict::Possible),
    ] {
        assert_eq!(screen(oskar(listed), &customer("Oskar Dravenne", born, "")).verdict(), verdict, "{listed} {born}");
    }
}

#[test]
fn an_identifier_is_a_hit_under_any_name_and_a_weak_alias_alone_is_none() {
    for (name, born, identifier, verdict) in [
        ("Oskar Dravenne", "", "n482177", Verdict::Certain),
        ("Oskar Dravenne", "", "731905", Verdict::Certain),
        ("Oskar Dravenne", "1991", "N482177", Verdict::Possible),
        ("Oskar Dravenne", "1961-03-04", "F550913", Verdict::Possible),
        ("Mira Orlante", "1991", "N482177", Verdict::Possible),
        ("Mira Orlante", "", "Passport N482177, X1234987", Verdict::Possible),
        ("O. Dravenne", "1961-03-04", "", Verdict::Possible),
        ("Oskara Dravenne", "1961-03-04", "", Verdict::Possible),
        ("Mira Orlante and Oskar Dravenne", "", "", Verdict::Possible),
        ("Mira Orlante / Osk?r Dravenne", "", "", Verdict::Possible),
        ("", "", "N482177", Verdict::Possible),
        ("Mira Orlante", "1961-03-04", "", Verdict::None),
        ("Mira Orlante", "", "770401001", Verdict::None),
        ("Mira Orlante", "", "99999999", Verdict::None),
        ("Ivo Halden", "1961", "", Verdict::None),
        ("Ivo Halden", "1961-03-04", "", Verdict::Possible),
    ] {
        let found = screen(oskar("1961-03-04"), &customer(name, born, identifier));
        assert_eq!(found.verdict(), verdict, "{name} {born} {identifier}");
    }
}

#[test]
fn a_date_or_kind_excludes_only_its_own_party() {
    let holders = |customer: &Customer| {
        Vec::from_iter(screen(oskar("1961-03-04"), customer).hits.iter().map(|hit| hit.holder().map(str::to_owned)))
    };
    let born_later = |name: &str| Customer { kind: Some(SubjectKind::Organization), ..customer(name, "1994", "") };
    for (name, expected) in [
        ("Helga Brandt & Oskar Dravenne", &["Oskar Dravenne"][..]),
        ("Oskar Dravenne / Helga Brandt", &["Oskar Dravenne"]),
        ("Helga Brandt\nOscar Dravene", &["Oscar Dravene"]),
        ("Oskar und Helga Dravenne", &["Oskar Dravenne"]),
        ("Dravenne, Helga & Oskar", &["Dravenne, Oskar"]),
        ("Ada Tern; Helga Brandt and Oskar Dravenne", &["Oskar Dravenne"]),
        ("Oskar Dravenne & Oscar Dravenne", &["Oskar Dravenne", "Oscar Dravenne"]),
        (&format!("{}Oskar Dravenne", "Ada Tern & ".repeat(12)), &["Oskar Dravenne"]),
        ("Oskar Dravenne", &[]),
        ("M/S Oskar Dravenne", &[]),
    ] {
        assert_eq!(Vec::from_iter(holders(&born_later(name)).iter().flatten()), expected, "{name}");
    }
    let beside = |parts: [&str; 2]| Customer { parts: parts.map(str::to_owned).into(), ..born_later(parts[0]) };
    assert_eq!(holders(&beside(["Tern Air Ltd", "Oscar Dravene"])), [Some("Oscar Dravene".to_owned())]);
    assert_eq!(holders(&Customer { kind: None, ..beside(["Dravenne, Oskar", "Oskar Dravenne"]) }), []);
    assert_eq!(holders(&born_later("Oskar Dravenne")), [None], "a sole trader's date can be that of the firm");
    for name in [
        "M. ou Mme Oskar Dravenne",
        "Oskar Dravenne e/o H. Brandt",
        "Eheleute Oskar Dravenne",
        "Sr. y Sra. Oskar Dravenne",
        "Oskar Dravenne Trust",
        "Oskar Dravenne Ltd",
        "OOO Oskar Dravenne",
        "Oskar Dravenne Trading",
        "Helga&Oskar Dravenne",
        "M. Mme Oskar Dravenne",
    ] {
        assert_ne!(holders(&customer(name, "1994", "")), [], "{name}");
    }
    assert_eq!(holders(&Customer { shares_dates: true, ..customer("Oskar Dravenne", "1994", "") }), [None]);
    let confirmed = screen(oskar("1961-03-04"), &customer("Helga Brandt & Oskar Dravenne", "1961-03-04", ""));
    assert_eq!(confirmed.verdict(), Verdict::Certain);
}

#[test]
fn a_whole_listed_name_is_found_inside_a_longer_text() {
    let screener = screener_of(vec![
        (oskar("1961-03-04"), false),
        (
            listed(
                SubjectKind::Organization,
                &["Zarvand Solvents FZE", "General Trading Company", "Khimvolna", "Qorvex"],
            ),
            false,
        ),
        (listed(SubjectKind::Vessel, &["Horizon", "Alvenna", "Success", "S-Petrel", "Yuz", "Bicentenario V"]), false),
        (listed(SubjectKind::Person, &["ABBAS, Yusuf", "VERIKADZE, Tolan Emirovich"]), false),
        (listed(SubjectKind::Person, &["GUSEV, Denis Vladimirovich", "KANG, Hong-Mun"]), false),
    ]);
    let long = format!("{}Oskar Dravenne{}", "of rent ".repeat(31), " in May".repeat(40));
    for (text, expected) in [
        ("Nordlicht GmbH trading as Zarvand Solvents FZE", "Zarvand Solvents FZE"),
        ("Suedwind AG (formerly Zarvand Solvnets)", "Zarvand Solvnets"),
        ("Estate of DRAVENNE, Oscar, 4 Quay Street", "DRAVENNE Oscar"),
        ("Helga Brandt oder Оскар Дравенне", "Оскар Дравенне"),
        ("Helga Brandt, Oskar Dravenne", "Oskar Dravenne"),
        ("Invoice 4711 of Khimvolna for May", "Khimvolna"),
        ("Silver Tern (ex Horizon)", "Horizon"),
        ("Freight for M/V Horizon in May", "Horizon"),
        ("Rent for Yusuf Abbas in May", "Yusuf Abbas"),
        ("Rent from Maria Garcia, Yusuf Abbas, in May", "Yusuf Abbas"),
        ("Estate of Tolan Verikadze", "Tolan Verikadze"),
        ("for Tolan Verikadze", "Tolan Verikadze"),
        ("pour Tolan Verikadze", "Tolan Verikadze"),
        ("Salary Tolan Verikadze", "Tolan Verikadze"),
        ("PAID BY ORDER OF DENIS GUSEV REF 5429", "DENIS GUSEV"),
        ("Facture 2816 pour Yusuf Abbas merci", "Yusuf Abbas"),
        ("Sea freight for Alvenna in May", "Alvenna"),
        ("Tea shipped via Hong Kong in May", ""),
        ("SILVER TERN EX HORIZON", "HORIZON"),
        ("SVWZ+RE4471OSKAR DRAVENNE", "OSKAR DRAVENNE"),
        (&long, "Oskar Dravenne"),
        ("DONATION FOR QORVEX", "QORVEX"),
        ("qorvex dues 2026", "qorvex"),
        ("SEA FREIGHT FOR ALVENNA IN MAY", "ALVENNA"),
        ("ON BEHALF OF ALVENNA CONTRACT 12", "ALVENNA"),
        ("RENT FOR HORIZON HOUSE", ""),
        ("INV 4471 ALVENNA SPARE PARTS", "ALVENNA"),
        ("alvenna hafengeld mai 2026", "alvenna"),
        ("PAYMENT ALVENNA", "ALVENNA"),
        ("DEMURRAGE M.T. S-PETREL", "S PETREL"),
        ("DEMURRAGE MV YUZ", "YUZ"),
        ("CREW WAGES HORIZON MARCH", "HORIZON"),
        ("PAYMENT FOR BICENTENARIO V INV 4", "BICENTENARIO V"),
        ("CARGO HORIZON VOYAGE 12", "HORIZON"),
        ("INV 4471 HORIZON SPARE PARTS", ""),
        ("Alvenna Vollmerding", ""),
        ("RENT MAY 2026 ALVENNA HUSSEIN", ""),
        ("Erbengemeinschaft Yusuf Abbas", "Erbengemeinschaft Yusuf Abbas"),
        ("Miete Yusuf Abbas", "Miete Yusuf Abbas"),
        ("Tolan Verikadze Trust", "Tolan Verikadze"),
        ("Write to oskar.dravenne@example.org today", "oskar dravenne"),
        ("Invoice 4711 steel pipes for HORIZON", ""),
        ("Horizon project of a general trading firm", ""),
        ("Miete Mai Ibrahim Yusuf Abbas Wohnung", ""),
        ("Rent from Oskar Brandt to Helga Dravenne", ""),
        ("Rent for Ivo Halden in May", ""),
    ] {
        for is_text in [false, true] {
            let hits = screener.screen(&Customer { is_text, ..customer(text, "1994", "") }, DEFAULT_MIN_SCORE).hits;
            assert_eq!(hits.iter().map(|hit| hit.holder().unwrap_or(text)).collect::<String>(), expected, "{text}");
        }
    }
    let born_then = screener.screen(&customer("Estate of the late Oskar Dravenne of Homs", "1961-03-04", ""), 90);
    assert_eq!(born_then.verdict(), Verdict::Possible);
}

#[test]
fn a_number_in_a_text_is_a_possible_hit_and_a_status_is_no_ship() {
    let text = |text: &str| Customer { name: text.to_owned(), is_text: true, ..Customer::default() };
    for (written, verdict) in [
        ("Oskar Dravenne, passport N 48-21/77", Verdict::Possible),
        ("ID 00731905", Verdict::Possible),
        ("customer 0000731905", Verdict::None),
        ("731905", Verdict::None),
        ("code 770401001", Verdict::None),
    ] {
        assert_eq!(screen(oskar("1961"), &text(written)).verdict(), verdict, "{written}");
    }
    let hits = |kind, written| screen(listed(kind, &["Success"]), &text(written)).hits.len();
    assert_eq!([hits(SubjectKind::Vessel, "SUCCESS"), hits(SubjectKind::Vessel, "MV SUCCESS")], [0, 1]);
    assert_eq!(hits(SubjectKind::Organization, "SUCCESS"), 1);
}

#[test]
fn one_or_two_common_words_are_a_hit_unless_they_may_be_there_by_chance() {
    use SubjectKind::{Organization, Vessel};
    let mut wrong = Vec::new();
    // Whether it is found as a name, as all of a text, and within a text.
    for (kind, name, written, expected) in [
        (Organization, "Qorvex", "QORVEX", "name text within"),
        (Organization, "Qorvex S.A.", "Qorvex", "name text within"),
        (Organization, "Qorvex S.A.", "Qorvex Wartung", ""),
        (Organization, "Zostec", "Зостех", "name text within"),
        (Organization, "Zostec", "ГК Зостех", "name text within"),
        (Organization, "Oplot", "Оплата", ""),
        (Organization, "القاعدة", "года", "name"),
        (Organization, "Khimvolna S.A.", "Khimvolna", "name text within"),
        (Organization, "Qorvex", "Qorvix", "name"),
        (Organization, "Qorvex", "Korvix", "name"),
        (Organization, "Zavex", "Zavix", "name"),
        (Organization, "Sytrol", "Sytuol", "name"),
        (Organization, "CPMIEC", "Crmiec", "name"),
        (Organization, "481150", "481157", ""),
        (Organization, "Qorvex Ltd", "QORVIX LTD", "name text within"),
        (Organization, "Khimvolnazavod", "Payment Khimvolnaoavod", "name text within"),
        (Organization, "Khimvolnaneftegaz", "Khimvolnaneftega", "name text within"),
        (Organization, "Tifon", "Thephone", "name"),
        (Organization, "Tizballah", "Tisbollah", "name text within"),
        (Organization, "Tizballah", "Tezbolah", "name text within"),
        (Organization, "Tizballah", "Tizbalah", "name text within"),
        (Organization, "Tizballah", "Tizbulla", "name text within"),
        (Organization, "Khimvolna", "Khimvlna", "name text within"),
        (Organization, "Khimvolna", "Khimovlna", "name text within"),
        (Organization, "Dravenko", "Dravnko", "name text within"),
        (SubjectKind::Person, "Mohammad", "Mohamed", "name"),
        (Organization, "Handasieh", "Candace", "name"),
        (Organization, "Hizballah", "حزب الله", "name text within"),
        (Organization, "Capital S.A.L.", "Capital", "name"),
        (Organization, "Capital S.A.L.", "Capital SAL", "name text within"),
        (Organization, "Capital S.A.L.", "Capital Ltd", "name text"),
        (Organization, "Gorge Limited", "Gorge Ltd", "name text within"),
        (Organization, "Sham Co.", "Sham Company", "name text within"),
        (Organization, "Solid, OOO", "Solid LLC", "name text within"),
        (SubjectKind::Person, "EBRAMANI, Ayatollah", "xxAyatollahEbramanixx", "name text within"),
        (Organization, "Vanguard", "Vanguard", "name text"),
        (Organization, "Taliban", "Taliban", "name text within"),
        (Organization, "Arizona S.A.", "Arizona", "name"),
        (Organization, "Buenos Aires Servicios S.A.", "Buenos Aires", "name"),
        (Organization, "Saving Bank", "Savings Bank", "name"),
        (Organization, "Shining Path", "Shining Path", "name text within"),
        (Organization, "CK International Ltd", "CK Intl Ltd", "name text within"),
        (Organization, "MB Bank", "MB Bk", "name"),
        (Organization, "Is Bank, AO", "Is Bk, AO", "name text"),
        (Organization, "Hasm Movement", "حركة حسم", "name text within"),
        (Organization, "Cham Co", "Организация Cham", "name text within"),
        (Organization, "Al-Shahid Corporation", "منظمة الشهيد", "name text within"),
        (Organization, "SC", "SC", "name"),
        (Organization, "QVX", "QVX", "name text"),
        (Organization, "Matsa Company", "Mace Ltd", ""),
        (Organization, "Jaraco S.A.", "Arco Ltd", ""),
        (Organization, "Al Qarida", "Al Kareda", "name"),
        (Vessel, "Phoenix", "Phoenix", "name"),
        (Vessel, "Phoenix", "M/V Phoenix", "name text within"),
        (Vessel, "Alvenna", "Alvenna", "name text within"),
        (Vessel, "Lantana", "Santa Ana", ""),
    ] {
        let within = format!("Invoice 4711 of May: {written}, second instalment");
        let settings = [("name", written, false), ("text", written, true), ("within", &within, true)];
        let found = settings.into_iter().filter(|(_, text, is_text)| {
            let customer = Customer { name: (*text).to_owned(), is_text: *is_text, ..Customer::default() };
            !screen(listed(kind, &[name]), &customer).hits.is_empty()
        });
        let found = Vec::from_iter(found.map(|(setting, ..)| setting)).join(" ");
        wrong.extend((found != expected).then(|| format!("{written} for {name}: {found}")));
    }
    assert!(wrong.is_empty(), "{wrong:#?}");
}

#[test]
fn a_name_is_found_in_a_text_with_a_case_ending_or_an_attached_preposition() {
    let screener = screener_of(vec![
        (listed(SubjectKind::Person, &["DRAVENOV, Tolan"]), false),
        (listed(SubjectKind::Person, &["AL-QASRELI, Bahur"]), false),
        (listed(SubjectKind::Person, &["AL-ASAD, Bashar"]), false),
        (listed(SubjectKind::Organization, &["القصريلية للكيماويات"]), false),
        (listed(SubjectKind::Organization, &["Zamas", "Tizballah", "Let", "Concern Dravenkov", "AB Rossiya"]), false),
    ]);
    for (text, expected) in [
        ("оплата Толану Дравенову за аренду", Some(0)),
        ("ДЛЯ ТОЛАНА ДРАВЕНОВА", Some(0)),
        ("Толаном Дравеновым", Some(0)),
        ("دفعة لبهور القصريلي عن الإيجار", Some(1)),
        ("دفعة إلى بشار الأسد عن الإيجار", Some(2)),
        ("دفعة للقصريلية للكيماويات عن الإيجار", Some(3)),
        ("دفعة لبشار الأسد", Some(2)),
        ("حوالة من سمير وبشار الأسد", Some(2)),
        ("تبرع لزماس", Some(4)),
        ("تبرع لتزب الله عن رمضان", Some(4)),
        ("تزبالله", Some(4)),
        ("Перевод Замасу", Some(4)),
        ("Оплата Концерну Дравенков", Some(4)),
        ("оплата летом", None),
        ("Услуги АО Почта России", None),
        ("оплата за аренду квартиры по договору", None),
        ("دفعة للشركة عن الإيجار", None),
    ] {
        let customer = Customer { name: text.to_owned(), is_text: true, ..Customer::default() };
        let hits = screener.screen(&customer, DEFAULT_MIN_SCORE).hits;
        assert_eq!(Vec::from_iter(hits.iter().map(|hit| hit.subject)), Vec::from_iter(expected), "{text}");
    }
}

#[test]
fn each_declension_is_found_in_each_case() {
    // The genitive, dative, accusative, instrumental and prepositional.
    for (name, cases) in [
        ("DRAVENOV, Igor", "Игоря Дравенова|Игорю Дравенову|Игоря Дравенова|Игорем Дравеновым|Игоре Дравенове"),
        ("TERNASKA, Oleg", "Олега Тернаски|Олегу Тернаске|Олега Тернаску|Олегом Тернаской|Олеге Тернаске"),
        ("TERNASKA, Oleg", "Олега Тернаски|Олегові Тернасці|Олега Тернаску|Олегом Тернаскою|Олегові Тернасці"),
        ("VERITSKY, Yury", "Юрия Верицкого|Юрию Верицкому|Юрия Верицкого|Юрием Верицким|Юрии Верицком"),
        ("DRAVENOVA, Anna", "Анны Дравеновой|Анне Дравеновой|Анну Дравенову|Анной Дравеновой|Анне Дравеновой"),
        ("VERITSKAYA, Maria", "Марии Верицкой|Марии Верицкой|Марию Верицкую|Марией Верицкой|Марии Верицкой"),
        ("TERNENKO, Petro", "Петра Терненка|Петрові Терненку|Петра Терненка|Петром Терненком|Петрові Терненкові"),
    ] {
        let screener = screener_of(vec![(listed(SubjectKind::Person, &[name]), false)]);
        for (inflected, form) in
            cases.split('|').flat_map(|it| ["{}", "Аванс {}", "ЗАЕМ {} БЕЗ НДС"].map(|form| (it, form)))
        {
            let text = Customer { name: form.replace("{}", inflected), is_text: true, ..Customer::default() };
            assert_eq!(screener.screen(&text, DEFAULT_MIN_SCORE).verdict(), Verdict::Possible, "{}", text.name);
        }
    }
}

#[test]
fn a_phrase_between_ordinary_words_finds_whom_a_name_finds() {
    use SubjectKind::{Organization, Person};
    let mut wrong = Vec::new();
    for (kind, name, written, is_hit) in [
        (Person, "JOVA MILANO, Elias Jose", "Elias Jova", true),
        (Person, "DRAVENNE, Oleg Vladimirovich", "Oleg Dravnne", true),
        (Person, "DRAVENNE, Oskar", "O. Dravenne", true),
        (Person, "DRAVENNE, Oskar", "Oskar Daniel Dravenne", true),
        (Person, "DRAVENNE, Oskar", "Dravnne, Oskar", true),
        (Person, "MAMLUK, Ali", "Ali Mmluk", true),
        (Person, "Zulvarnaen", "Zulvarnaen", true),
        (Person, "ДРАВЕНОВ Толан Эмирович", "Дравенов Т.Э.", true),
        (Person, "ABBAS, Yusuf", "Ibrahim Yusuf Abbas", true),
        (Person, "DRAVENOV, Yury Yakovlevich", "Дравенов Ю.Я.", true),
        (Person, "DRAVENNE, Oskar", "Mr Oskar Dravnne", true),
        (Organization, "Republic of Zarvand Shipping Lines", "Rep of Zarvand Shipping Lines", true),
        (Organization, "Monsoon Shipping Ltd", "Monsoon Shpg Ltd", true),
        (Person, "DRAVENOV, Yury Yakovlevich", "Yu. Dravenov", true),
        (Person, "DRAVENOV, Khalid Zhanovich", "Dravenov Kh.Zh.", true),
        (Person, "DRAVENOV, Gleb Nikolayevich", "DRAVENOV GN", true),
        (Person, "DRAVENOV, Gleb Nikolayevich", "Dravenov g.n.", true),
        (Person, "DRAVENNE MOROS, Nicolas", "N. Dravenne", true),
        (Organization, "Central Bank of Zarvand", "Central Bk of Zarvand", true),
        (Organization, "Zarvand", "حركة زروند", true),
        (Organization, "Zarvand", "Движение ЗАРВАНД", true),
        (Organization, "Al-Shabab", "Движение Аш-Шабаб", true),
        (Organization, "Al-Shabab", "Ash-Shabab", true),
        (Organization, "Jabhat al-Nuvra", "Джабхат ан-Нувра", true),
        (Organization, "Hizb ut-Tavrir", "Hizb al-Tavrir", true),
        (Organization, "Es-Shahid", "ES-SHAHID", true),
        (Organization, "Ar Rahmah Foundation", "Ar-Rahmah", true),
        (Organization, "Ansar al-Din", "Ansar ad-Din", true),
        (Organization, "Ansar al-Din", "Ансар ад-Дин", true),
        (Organization, "Ajnehat ash-Sham", "Ajnehat al-Sham", true),
        (Organization, "Mega Group S.R.L.", "Организация мега распродажи", false),
        (Organization, "Abu Zarvand Organization", "منظمة أبو زروند", true),
        (Organization, "Zarvand Movement", "Движение Зарванд", true),
        (Organization, "Zarvand Group", "جماعة زروند", true),
        (Person, "CABELLO RONDON, Jose David", "J. Cabello", true),
        (Person, "LADINO AVILA, Jaime Arturo", "Ladino J.", true),
        (
            Organization,
            "Joint Stock Company Zarvand Sea Bank of Development and Reconstruction",
            "Joint Stock Company Zarvand Sea Bk Of Development And Reconstruction",
            true,
        ),
        (Person, "CURE SABAGH, Diana Maria", "Diana Guerra", false),
        (Person, "GARCIA RONDON, Jose David", "J. Garcia", false),
        (Person, "DRAVENOV, Gleb Nikolayevich", "DRAVENOV GM", false),
        (Person, "DRAVENOV, Yakov", "Yu. Dravenov", false),
        (Person, "DRAVENOV, Anton Lvovich", "Al Dravenov", false),
        (Person, "GARCIA MOROS, Nicolas", "N. Garcia", false),
        (Person, "DRAVENNE, Oskar", "Helga Dravenne", false),
        (Person, "LYUBIMOVA, Olga Borisovna", "Olga Borisovna KORMUKHINA", false),
        (Organization, "Zarvand Industrial Group", "Zarvand Industrial Grp", true),
        (Organization, "Zarvand Industrial Group", "Nordlicht Industrial Grp", false),
    ] {
        for form in
            ["{}", "for {}", "consulting {} fee", "Invoice 4711 by order of {} ref 2026/114", "Rent, {}, in May"]
        {
            let asked = Customer { name: form.replace("{}", written), is_text: form != "{}", ..Customer::default() };
            if screen(listed(kind, &[name]), &asked).hits.is_empty() == is_hit {
                wrong.push(asked.name);
            }
        }
    }
    assert!(wrong.is_empty(), "{wrong:#?}");
}

#[test]
fn unknown_words_hide_no_name_and_a_place_is_nobody() {
    for (name, text, is_hit) in [
        ("DRAVENNE, Oleg Vladimirovich", "Oleg Dravenne Darlehen", true),
        ("DRAVENNE, Oskar", "Darlehen Oskar Dravnne", true),
        ("DRAVENOVICH Roman Arkadyevich", "Darlehen Dravenovich Roman Wohnung", true),
        ("DRAVENOV, Igor Ivanovich", "Оплата услуг Дравенова И.И. В т.ч. НДС", true),
        ("DRAVENNE, Oskar", "Honorar O. Dravenne Vielen Dank", true),
        ("DRAVENNE, Oskar", "PAYMENT TO O. DRAVENNE ON ACCOUNT", true),
        ("Zulvarnaen", "Honorar, Zulvarnaen, Jakarta", true),
        ("Zulvarnaen", "Zweck: Zulvarnaen. Vielen Dank", true),
        ("Zulvarnaen", "/BNF/ZULVARNAEN USD 400", true),
        ("ALI, Muhammad", "Payment to M. Ali for rent", false),
        ("DRAVENNE, Tolan", "Paid to Tolan D Baker today", false),
        ("DRAVENNE, Sergio David", "Fattura 12 Dravenne s.r.l.", false),
        ("AYUPOV, Rinat", "Rent A. Danilov", false),
        ("CHEN, Mei Hsiang", "Rechnung vom 3. Mai Chen Fan Ersatzteile", false),
        ("DRAVENNE, Oskar", "Sent from Dravenne", false),
        ("KANG, Hong-Mun", "Sent from Hong Kong", false),
        ("ASHRAF, Haji M.", "fee for M.A. course", false),
        ("Mohammad", "gift for Mohammad", false),
        ("DARWISH, Sajee", "ON BEHALF OF مريم زياد درويش, SEA FREIGHT", false),
    ] {
        let asked = Customer { name: text.to_owned(), is_text: true, ..Customer::default() };
        assert_eq!(!screen(listed(SubjectKind::Person, &[name]), &asked).hits.is_empty(), is_hit, "{text}");
    }
}

#[test]
fn a_surname_with_initials_is_found_beside_any_words() {
    let before = [
        "",
        "Payment to",
        "Salary March",
        "Salaire mars",
        "Rent Jan",
        "Virement à M.",
        "Smith J.",
        "London",
        "Zahlung von",
    ];
    let after = ["", "October instalment", "Anna Weber", "A CONTO"];
    for (name, spellings) in [
        ("DRAVENNE, Oskar Nikolaus", "O. Dravenne|O.N. Dravenne|Dravenne O.|Dravenne, O.|Dravenne, O.N."),
        ("HARRIS, Osric", "O. Harris|Harris O.|Harris, O."),
        ("AL-VERIKADZE, Tolan", "T. Al-Verikadze|Al-Verikadze T.|Al-Verikadze, T."),
        ("QUILLON ARIAS, Dora Ines", "D. Quillon Arias|Quillon Arias D.|Quillon Arias, D.I."),
        ("IVANOV, Sergei Borisovich", "Sergei B. Ivanov|Sergei B Ivanov"),
        ("TABRANE, Abdul Salam Mahdi", "A.S.M. Tabrane|Tabrane A.S.M."),
        ("DRAVENOV, Yury", "Ю. Дравенов|С Ю. ДРАВЕНОВЫМ|Дравенов, Ю."),
    ] {
        let screener = screener_of(vec![(listed(SubjectKind::Person, &[name]), false)]);
        let beside = Vec::from_iter(before.iter().flat_map(|before| after.map(|after| (before, after))));
        for (written, (before, after)) in spellings.split('|').flat_map(|it| beside.iter().map(move |by| (it, by))) {
            let text = Customer { name: format!("{before} {written} {after}"), is_text: true, ..Customer::default() };
            assert_eq!(screener.screen(&text, DEFAULT_MIN_SCORE).verdict(), Verdict::Possible, "{}", text.name);
        }
    }
}

#[test]
fn a_group_is_found_after_the_word_for_a_movement() {
    for name in ["Zarvand", "Harakat Zarvand"] {
        for text in ["حركة زروند", "تبرع حركة زروند شهر رمضان", "دعم لحركة زروند بغداد"]
        {
            let asked = Customer { name: text.to_owned(), is_text: true, ..Customer::default() };
            assert_eq!(screen(listed(SubjectKind::Organization, &[name]), &asked).hits.len(), 1, "{name}: {text}");
        }
    }
}

#[test]
fn signs_that_fill_a_text_hide_no_name() {
    let signs = "-".repeat(TEXT_MAX_CHARS - 20);
    for (text, is_hit) in [(format!("{signs} Ada Tern"), true), ("a".repeat(TEXT_MAX_CHARS), false)] {
        let asked = Customer { name: text, is_text: true, ..Customer::default() };
        assert_eq!(!screen(listed(SubjectKind::Person, &["TERN, Ada"]), &asked).hits.is_empty(), is_hit);
    }
}

fn is_hit(subject: Subject, written: &str, is_text: bool) -> bool {
    !screen(subject, &Customer { name: written.to_owned(), is_text, ..Customer::default() }).hits.is_empty()
}

#[test]
fn a_fragment_of_a_customers_name_is_no_hit() {
    use SubjectKind::{Person, Vessel};
    for (kind, name, customer, expected) in [
        (Person, "HARIS, Muhammad", "Andrew M Harris", false),
        (Person, "DAVID, Andoson", "ORMSKEL DAVID A", false),
        (Person, "TAK TOLEDO, Jonathan Paul", "ORMSKEL JONATHAN PAUL", false),
        (Person, "Neil Christopher Dravenne", "ORMSKEL NEIL CHRISTOPHER", false),
        (Vessel, "Theodoros", "ORMSKEL THEODOURUS G M", false),
        (Person, "DRAVENNE, Oskar", "Dravenne O.", true),
        (Person, "Zulvarnaen", "Zulvarnaen, Jakarta", true),
        (Person, "ZAKIR, Qari", "QARI ZAKIR, Main Road 12, Peshawar", true),
        (Person, "DRAVENNE, Oskar", "Ormskel GmbH Oskar Dravenne", true),
    ] {
        assert_eq!(is_hit(listed(kind, &[name]), customer, false), expected, "{customer}");
    }
}

#[test]
fn a_legal_form_is_no_initials_and_a_remark_is_no_part_of_a_name() {
    for (name, written, expected) in [
        ("Saiyid Abd al-Man (formerly listed as)", "NORTE S.A. (FORMERLY NORTE LTDA)", false),
        ("Saiyid Abd al-Man (formerly listed as)", "Sayyid Abd al-Man", true),
        ("DRAVENNE, Sergio Alberto", "DRAVENNE S.A.", false),
        ("DRAVENNE, Sergio Alberto", "DRAVENNE SA", false),
        ("DRAVENNE, Sergio Alberto", "S.A. Dravenne", true),
        ("DRAVENNE, Sergio Alberto", "Sergio Dravenne S.A.", true),
        ("DRAVENOV, Sergei Antonovich", "DRAVENOV S.A.", true),
        ("DRAVENOV, Sergei Anton", "Дравенов С.А.", true),
    ] {
        let person = || listed(SubjectKind::Person, &[name]);
        assert_eq!(is_hit(person(), written, false), expected, "{written}");
        assert_eq!(is_hit(person(), &format!("Invoice 4711 for {written} ref 12"), true), expected, "{written}");
    }
    let said_to_be_person = Customer { kind: Some(SubjectKind::Person), ..customer("DRAVENNE S.A.", "", "") };
    assert_eq!(screen(listed(SubjectKind::Person, &["DRAVENNE, Sergio Alberto"]), &said_to_be_person).hits.len(), 1);
}

#[test]
fn three_letters_are_a_name_if_they_are_the_primary_one_and_no_english_word() {
    for (name, kind, written, expected) in [
        ("QVB", NameKind::Primary, "QVB Bank", true),
        ("QVB", NameKind::Primary, "Invoice 4711 of QVB for May", true),
        ("QVB", NameKind::Primary, "QVD Bank", false),
        ("QVB", NameKind::Alias, "QVB Bank", false),
        ("ARK", NameKind::Primary, "Ark Bank", false),
    ] {
        let mut firm = listed(SubjectKind::Organization, &[name]);
        firm.names[0].kind = kind;
        for is_text in [false, true] {
            assert_eq!(is_hit(firm.clone(), written, is_text), expected, "{written}");
        }
    }
}

#[test]
fn digits_beside_a_short_name_do_not_hide_it() {
    for text in ["171?20SVWZ+Miete?32IVO HALDEK?34992", "?32IVO HALDEK", "?32IVO?33HALDEK", "7HALDEK IVO1 ref 12"] {
        assert!(is_hit(listed(SubjectKind::Person, &["HALDEK, Ivo"]), text, true), "{text}");
    }
}

#[test]
fn a_firm_of_ordinary_words_is_found_by_its_legal_form() {
    for (text, is_hit) in [
        ("Zahlung an B-Finance Ltd Rechnung 7", true),
        ("Pago B-Finance Limited Factura", true),
        ("Zahlung an B-Finance Rechnung 7", false),
        ("Zahlung an B-Finance GmbH Rechnung 7", false),
    ] {
        let asked = Customer { name: text.to_owned(), is_text: true, ..Customer::default() };
        let hits = screen(listed(SubjectKind::Organization, &["B-Finance Ltd"]), &asked).hits;
        assert_eq!(!hits.is_empty(), is_hit, "{text}");
    }
}

#[test]
fn a_whole_name_is_found_whatever_is_glued_to_it() {
    let screener = screener_of(vec![
        (oskar("1961-03-04"), false),
        (listed(SubjectKind::Person, &["Tolan Emir al-Verikadze", "IVANOV, Nikolay", "TERN, Ada"]), false),
        (listed(SubjectKind::Person, &["بهور أحمد القصريلي", "~Bram Quillon Orlante"]), false),
        (listed(SubjectKind::Organization, &["Zarvand Solvents FZE", "Global Energy Ltd"]), false),
    ]);
    for (text, expected) in [
        ("SVWZ+Miete fuer Oskar DravenneABWA+Helga Brandt", "Oskar DravenneABWA"),
        ("/NAME/xxDRAVENNEOSKARyy/REMI/", "xxDRAVENNEOSKARyy"),
        ("PAYPAL *TOLANALVERIKADZE", "TOLANALVERIKADZE"),
        ("1/OSKAR DRAV\n1/ENNE\n2/HIGH STREET 4", "OSKAR DRAV 1 ENNE"),
        ("GOODS OFZARVAND SOLVENTSINV 12", "OFZARVAND SOLVENTSINV"),
        ("SVWZ+وبهور القصريليABWA", "وبهور القصريلي"),
        ("PAYPAL *NIKOLAYIVANOVX", "NIKOLAYIVANOVX"),
        ("Rent of Nikolay Ivanovich Brandt", ""),
        ("PAYPAL *XXADATERNXX", ""),
        ("PAYPAL *XXBRAMQUILLONORLANTEXX", ""),
        ("PAYPAL *XXGLOBALENERGYXX", ""),
    ] {
        for is_text in [false, true] {
            let hits = screener.screen(&Customer { is_text, ..customer(text, "", "") }, DEFAULT_MIN_SCORE).hits;
            assert_eq!(hits.iter().map(|hit| hit.holder().unwrap_or(text)).collect::<String>(), expected, "{text}");
        }
    }
    let born = |day| screener.screen(&customer("PAYPAL *XXOSKARDRAVENNEXX", day, ""), DEFAULT_MIN_SCORE);
    assert_eq!(born("1961-03-04").verdict(), Verdict::Possible);
    assert_eq!(born("1994").verdict(), Verdict::Possible, "a date beside a longer text may be anybody's");
}

#[test]
fn another_country_orders_hits_and_lowers_no_score() {
    let local = Subject { nationalities: vec!["MT".parse().unwrap()], ..oskar("1961") };
    let screener = screener_of(vec![(oskar("1961"), false), (local, false)]);
    let hits = screener.screen(&customer("O. Dravene", "", ""), DEFAULT_MIN_SCORE).hits;
    assert_eq!(Vec::from_iter(hits.iter().map(|hit| hit.subject)), [1, 0]);
    assert_eq!(hits[0].score, hits[1].score);
    assert!(matches!(hits[1].reasons.last(), Some(Reason::OtherCountry { .. })));
}

#[test]
fn one_english_word_is_checked_unless_a_listed_person_has_it() {
    let people = listed(SubjectKind::Person, &["WAGEZ, Oskar", "BAKER, Ivo"]);
    for (name, kind, not_checked) in [
        ("Wages", None, None),
        ("Wages", Some(SubjectKind::Person), Some(NotChecked::OneWord)),
        ("Wagez", None, Some(NotChecked::OneWord)),
        ("Waggez", None, Some(NotChecked::OneWord)),
        ("Wagex", None, Some(NotChecked::OneWord)),
        ("Mr Wagez", None, Some(NotChecked::OneWord)),
        ("Vugoz", None, None),
        ("Baker", None, Some(NotChecked::OneWord)),
    ] {
        let found = screen(people.clone(), &Customer { kind, ..customer(name, "", "") });
        assert_eq!(found.not_checked, not_checked, "{name}");
    }
}

#[test]
fn a_former_surname_is_tried_with_the_given_names() {
    for (name, alias, hits) in [
        ("Oskar Brandt", "Dravenne", 1),
        ("BRANDT Oskar", "Dravenne", 1),
        ("Brandt, Oskar", "von Dravenne", 1),
        ("Oskar Brandt Halden", "Dravenne", 1),
        ("Helga Brandt", "Dravenne", 0),
        ("Oskar Brandt", "Helga Dravenne", 0),
    ] {
        let customer = Customer { aliases: vec![alias.to_owned()], ..customer(name, "1961", "") };
        assert_eq!(screen(oskar("1961"), &customer).hits.len(), hits, "{name}, {alias}");
    }
}

#[test]
fn a_record_without_a_kind_is_a_person_too_and_a_remark_hides_no_name() {
    let asked = |name, kind| Customer { kind: Some(kind), countries: Vec::new(), ..customer(name, "", "") };
    let mut subject = listed(SubjectKind::Organization, &["Tolan Emir Verikadze"]);
    assert_eq!(screen(subject.clone(), &asked("Verikadze, Tolan", SubjectKind::Person)).hits, []);
    subject.notes.push(comity_core::official::designation::Designation::KIND_NOT_SAID.to_owned());
    assert!(screen(subject, &asked("Verikadze, Tolan", SubjectKind::Person)).hits[0].score > 90);
    let remarked = listed(SubjectKind::Organization, &["Tern Aviation Group.  Affiliated Entity: Halden Optics Ltd"]);
    assert_eq!(screen(remarked, &asked("Halden Optics", SubjectKind::Organization)).verdict(), Verdict::Possible);
}

#[test]
fn an_equal_name_is_not_dropped_unseen_and_a_short_one_needs_its_letters() {
    let mut body = listed(SubjectKind::Organization, &["DOV", "~SSRC"]);
    body.nationalities.push("SY".parse().unwrap());
    for (name, country, hits) in
        [("SSRC", "SY", 1), ("SSRC", "DE", 0), ("SSRK", "SY", 0), ("Dow Inc.", "SY", 0), ("Dov Inc.", "SY", 1)]
    {
        let customer = Customer { countries: vec![country.parse().unwrap()], ..customer(name, "", "") };
        assert_eq!(screen(body.clone(), &customer).hits.len(), hits, "{name} {country}");
    }
    let namesakes = |name| screen(oskar("1961"), &customer(name, "1994", "")).namesakes.len();
    assert_eq!(["Oskar Dravenne", "Mr Oscar Dravene", "Ivo Halden", "Ada Dravenne"].map(namesakes), [1, 1, 0, 0]);
}

#[test]
fn another_romanisation_is_found_and_an_unlike_word_or_syllable_is_never_certain() {
    for (full, name, born, verdict) in [
        ("XIE, Zhiqiang", "Hsieh Chih-chiang", "", Verdict::Possible),
        ("PANG, Kyong Chun", "Bang Gyeongjun", "", Verdict::Possible),
        ("PANG, Kyong Chun", "Invoice 4711 for Bang Gyeong Jun in May", "", Verdict::Possible),
        ("XIE, Zhiqiang", "Rent for Hsieh Chih-chiang in May", "", Verdict::Possible),
        ("ZHOU, Jinghai", "Zhou Jinhai", "", Verdict::Possible),
        ("ZHOU, Jinghai", "Zhou Jianhai", "", Verdict::None),
        ("ZHOU, Jinghai", "Zhou Jianhai", "1961-03-04", Verdict::Possible),
        ("ZHOU, Jinghai", "Zhou Jianhai", "1961", Verdict::Possible),
        ("PANG, Kyong Chol", "Bang Gyeong Chul", "", Verdict::Possible),
        ("PAEK, Song Chol", "Back Sung Cheol", "", Verdict::Possible),
        ("LIU, Mingguo", "Лиу Минго", "", Verdict::Possible),
        ("LUO, Shangfu", "Luo Changfou", "", Verdict::Possible),
        ("Oskar Tolan Ivo Halden Dravenne", "Oskar Tolan Bram Halden Dravenne", "1961-03-04", Verdict::Possible),
    ] {
        let subject =
            Subject { birth_dates: vec!["1961-03-04".parse().unwrap()], ..listed(SubjectKind::Person, &[full]) };
        assert_eq!(screen(subject, &customer(name, born, "")).verdict(), verdict, "{name} {born}");
    }
}

#[test]
fn half_of_a_name_is_not_certain_on_its_day_of_birth() {
    let birth_dates = vec!["1961-03-04".parse().unwrap()];
    let subject = Subject { birth_dates, ..listed(SubjectKind::Person, &["ZAMBRANO CERON, Maria Concepcion"]) };
    for name in ["Maria Zambrano", "M. Zambrano"] {
        assert_eq!(screen(subject.clone(), &customer(name, "1961-03-04", "")).verdict(), Verdict::Possible, "{name}");
    }
}

#[test]
fn a_former_entry_is_never_certain() {
    let screener = screener_of(vec![(oskar("1961-03-04"), true), (oskar("1961-03-04"), false)]);
    let hits = screener.screen(&customer("Oskar Dravenne", "1961-03-04", "N482177"), DEFAULT_MIN_SCORE).hits;
    let verdicts: Vec<_> = hits.iter().map(|hit| (hit.subject, hit.verdict)).collect();
    assert_eq!(verdicts, [(1, Verdict::Certain), (0, Verdict::Possible)]);
}

#[test]
fn a_sole_trader_is_found_and_under_any_kind_an_equal_name() {
    let firm =
        |name| Customer { kind: Some(SubjectKind::Organization), countries: Vec::new(), ..customer(name, "", "") };
    let hits = screen(oskar("1961"), &firm("OSKAR DRAVENNE")).hits;
    assert!(hits[0].reasons.contains(&Reason::OtherKind { listed: SubjectKind::Person }));
    assert_eq!(screen(oskar("1961"), &firm("ИП Дравенне Оскар")).verdict(), Verdict::Possible);
    let ship = |name| screen(listed(SubjectKind::Vessel, &["Silver Tern"]), &firm(name)).verdict();
    assert_eq!(["Silver Tern", "Silver Tern Ltd"].map(ship), [Verdict::Possible, Verdict::None]);
}

#[test]
fn a_name_that_cannot_be_compared_is_not_cleared() {
    let firm = listed(SubjectKind::Organization, &["Halden Trading Company", "M Trading Co"]);
    let screener = screener_of(vec![(oskar("1961"), false), (firm, false)]);
    for (name, not_checked) in [
        ("", Some(NotChecked::NoName)),
        ("X", Some(NotChecked::NoName)),
        ("\u{1}\u{1b} -", Some(NotChecked::NoName)),
        ("1961-03-04", Some(NotChecked::NoName)),
        (&"a".repeat(1024), Some(NotChecked::TooLong)),
        (&"ab ".repeat(100), Some(NotChecked::TooLong)),
        ("Trading Company", Some(NotChecked::OnlyCommonWords)),
        ("Dravenne", Some(NotChecked::OneWord)),
        ("Mr Dravenne", Some(NotChecked::OneWord)),
        ("สมชาย ใจดี", Some(NotChecked::UnknownLetters)),
        ("Ivan ??????", Some(NotChecked::UnknownLetters)),
        ("Mira Orl#nte", Some(NotChecked::UnknownLetters)),
        ("Mira Orl*****", Some(NotChecked::UnknownLetters)),
        ("XXXXX XXXXX", Some(NotChecked::UnknownLetters)),
        ("Mira NULL", Some(NotChecked::UnknownLetters)),
        ("Mira Orl•••", Some(NotChecked::UnknownLetters)),
        ("nan nan", Some(NotChecked::UnknownLetters)),
        ("Mira Null", None),
        ("[redacted]", Some(NotChecked::UnknownLetters)),
        ("Mira Orlante", None),
        ("Khimvolna", None),
    ] {
        let found = screener.screen(&customer(name, "", ""), DEFAULT_MIN_SCORE);
        assert_eq!(found, Finding { hits: Vec::new(), namesakes: Vec::new(), not_checked }, "{name}");
    }
}

fn kinds() -> impl Strategy<Value = SubjectKind> {
    prop::sample::select(vec![SubjectKind::Person, SubjectKind::Organization, SubjectKind::Vessel])
}

proptest! {
    #![proptest_config(ProptestConfig { cases: 1_000, ..ProptestConfig::default() })]

    #[test]
    fn case_accents_and_spacing_change_nothing(
        name in "[a-z]{2,9}( [a-z]{1,9}){1,3}|[а-я]{4,9}( [а-я]{4,9}){1,2}",
        more in "[a-z]?( [a-z]{4})?",
        kind in kinds(),
        ways in prop::collection::vec(0..6usize, 50),
    ) {
        use unicode_normalization::UnicodeNormalization as _;
        let written = |(c, way): (char, usize)| match (c, way) {
            (' ', _) => [" ", "  ", "\t", "\u{a0}", " \n", "\u{2009}"][way].to_owned(),
            (_, 0 | 1) => c.to_uppercase().collect(),
            (_, 2) => [c, '\u{301}'].into_iter().nfc().collect(),
            (_, 3) => format!("{c}\u{308}"),
            _ => c.to_string(),
        };
        let changed: String = format!(" {name} ").chars().zip(ways).map(written).collect();
        let result = |asked: &str, full: &str| {
            let found = screen(listed(kind, &[full]), &customer(asked, "", ""));
            (found.hits.first().map(|hit| hit.score), found.not_checked)
        };
        let other = format!("{name}{more}");
        prop_assert_eq!(result(&changed, &name).0, Some(100));
        prop_assert_eq!(result(&changed, &other), result(&name, &other));
        prop_assert_eq!(result(&other, &changed), result(&other, &name));
    }

    #[test]
    fn a_long_name_is_found_between_any_letters_and_with_any_gaps(
        (given, surname) in ("[a-z]{5,9}", "[a-z]{7,12}"),
        (before, after) in ("[A-Z]{0,6}q", "q[A-Z]{0,6}"),
        gap in "[ 1/+*\n]{0,3}",
        at in 0..12usize,
    ) {
        let mut letters = format!("{given}{surname}");
        letters.insert_str(at, &gap);
        let text = Customer { name: format!("zzq{before}{letters}{after}qzz"), is_text: true, ..Customer::default() };
        let subject = listed(SubjectKind::Person, &[&format!("{surname}, {given}")]);
        prop_assert_eq!(screen(subject, &text).verdict(), Verdict::Possible);
    }

    #[test]
    fn any_text_finds_itself_or_is_not_checked_and_is_never_certain(
        name in ".{0,80}|[a-e1 ,(ء-ي김]{0,200}|([ab] ){60,70}",
        kind in kinds(),
    ) {
        let found = screen(listed(kind, &[&format!(" {name}")]), &customer(&name, "", ""));
        prop_assert!(found.verdict() == Verdict::Possible || (found.hits.is_empty() && found.not_checked.is_some()));
    }
}

#[test]
fn the_day_of_birth_with_most_of_a_name_is_a_possible_hit() {
    for (full, name, born, verdict) in [
        ("KIM, Yong Su", "Kim Yong Sx", "1961-03-04", Verdict::Possible),
        ("XU, Bin", "David Bin Xu", "1961-03-04", Verdict::Possible),
        ("Agus Suharwanto", "Suharwanto", "1961-03-04", Verdict::Possible),
        ("XU, Bin", "David Bin Xu", "1961-03-05", Verdict::None),
        ("KIM, Yong Su", "Kim Tae Hwan", "1961-03-04", Verdict::None),
        ("AL-QASRAWI, Muhammad Samir", "Mohd Samir Al-Qasrawi", "", Verdict::Possible),
    ] {
        let subject =
            Subject { birth_dates: vec!["1961-03-04".parse().unwrap()], ..listed(SubjectKind::Person, &[full]) };
        assert_eq!(screen(subject, &customer(name, born, "")).verdict(), verdict, "{name} {born}");
    }
}

#[test]
fn a_date_that_the_record_allows_for_excludes_nobody_and_confirms_nothing() {
    let verdict = |other_births, born| {
        let listed = ListedSubject { other_births, ..ListedSubject::new(oskar("1955-03-04"), false) };
        Screener::new(vec![listed]).screen(&customer("Oscar Dravene", born, ""), DEFAULT_MIN_SCORE).verdict()
    };
    let span = || crate::OtherBirths::Within(Vec::from([1955..=1965, 1930..=1930]));
    assert_eq!(verdict(span(), "1960-05-06"), Verdict::Possible);
    assert_eq!(verdict(span(), "1990-05-06"), Verdict::None);
    assert_eq!(verdict(crate::OtherBirths::Unknown, "1990-05-06"), Verdict::Possible);
}

#[test]
fn each_of_two_names_in_a_field_is_found() {
    let body = listed(SubjectKind::Organization, &["Velsk Institute of Solvents (VISOL)/Institut Velsk des solvants"]);
    for name in ["Velsk Institute of Solvents", "Institut Velsk des solvants", "VISOL"] {
        assert_eq!(screen(body.clone(), &customer(name, "", "")).verdict(), Verdict::Possible, "{name}");
    }
}

#[test]
fn a_registration_or_call_sign_needs_no_digit_if_it_is_that_of_a_craft() {
    let with_call_sign = |kind, name| Subject {
        craft: Some(subject::Craft { call_sign: Some("HMZF".to_owned()), ..subject::Craft::default() }),
        ..listed(kind, &[name])
    };
    let aircraft = with_call_sign(SubjectKind::Aircraft, "EP-ZQH");
    let is_hit =
        |subject: &Subject, number| !screen(subject.clone(), &customer("Tern Air", "", number)).hits.is_empty();
    for number in ["EP-ZQH", "ep-zqh", "EPZQH", "EP ZQH", "HMZF"] {
        assert!(is_hit(&aircraft, number), "{number}");
    }
    assert!(!is_hit(&aircraft, "EP-ZQJ"));
    assert!(!is_hit(&with_call_sign(SubjectKind::Organization, "EP-ZQH"), "HMZF"));
}

#[test]
fn the_day_of_an_export_is_no_date_of_birth() {
    let mut born = customer("Oskar Dravenne", "2027-01-10 2027-01-08 2026-12-24", "");
    assert!(born.remove_false_dates("2027-01-10T06:00:00Z".parse().unwrap()));
    assert_eq!(born.birth_dates, ["2026-12-24".parse().unwrap()]);
}

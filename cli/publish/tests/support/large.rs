//! Lists of many invented entries in four scripts.

use comity_core::list::Ground;
use comity_core::testing::{Federation, History};
use serde_json::{Value, json};

use super::Coalition;

const ENTRIES: usize = 2_000;

/// Given names and family names, by script: Latin, Arabic, Cyrillic, Hangul.
const NAMES: [(&str, [&str; 6], [&str; 6]); 4] = [
    (
        "Latn",
        ["Ada", "Élodie", "Jürgen", "Ines", "Omar", "Þóra"],
        ["Bakri", "Müller", "O’Neill", "García", "Zein", "Łuczak"],
    ),
    ("Arab", ["أمجد", "سلمى", "يوسف", "ليلى", "عمر", "هناء"], ["العباس", "الحلبي", "حداد", "قاسم", "جمال", "الشيخ"]),
    (
        "Cyrl",
        ["Анна", "Борис", "Юрий", "Ольга", "Щукарь", "Игорь"],
        ["Иванова", "Шевченко", "Цой", "Жуков", "Хомутов", "Яшин"],
    ),
    ("Kore", ["민준", "서연", "지훈", "하은", "도윤", "수아"], ["김", "이", "박", "최", "정", "강"]),
];

/// A list of `ENTRIES` entries, some of them delisted. Three states have measures on every third.
pub fn large_list() -> Coalition {
    let mut coalition = Coalition::new();
    let mut entries = Vec::new();
    for n in 0..ENTRIES {
        let entry = coalition.list(&numbered(n));
        if n % 3 == 0 {
            let member = ["FR", "DE", "CA"][n / 3 % 3];
            coalition.attach(member, &entry, &format!("{member}/{n}"));
        }
        entries.push(entry);
    }
    coalition.delist(&entries[3], Ground::Death);
    coalition.delist(&entries[4], Ground::MistakenIdentity);
    coalition.merge(&entries[5], &entries[6]);
    coalition
}

/// A list of 40 states. The first entry is a hub with 271 ties if there are enough entries, and the second has two.
pub fn of_forty_states(entries: usize) -> Coalition {
    let mut coalition = Coalition { history: History::new(Federation::ruled(40, "quorum(1/2)")) };
    let states = coalition.history.federation.voters();
    for n in 0..entries {
        let mut part = if n == 1 { everything("ABBAS, Amjad") } else { numbered(n) };
        let relation =
            ["front_for", "director_of", "front_for", "procures_for", "part_of"].get(n).unwrap_or(&"employed_by");
        let link = json!({ "relation": relation, "name": "CW-2026-0001" });
        match n {
            0 => {
                part["subject"] = json!({"kind": "public_body", "names": [{"full": "SYRIAN CENTER FOR MATERIALS RESEARCH AND DEVELOPMENT", "kind": "primary"}]})
            }
            1 => part["subject"]["links"].as_array_mut().unwrap().push(link),
            2..=271 => part["subject"]["links"] = json!([link]),
            _ => {}
        }
        if n % 3 == 0 {
            part["incidents"][0]["agent"] = "chlorine".into();
        }
        let entry = coalition.list(&part);
        for (_, state) in states.iter().enumerate().filter(|(at, _)| n % (1 + at * 7 % 23) == 0) {
            coalition.attach(state.as_str(), &entry, &format!("{state}/{n}"));
        }
    }
    coalition
}

fn numbered(n: usize) -> Value {
    let (script, given, family) = &NAMES[n % 4];
    let name = format!("{} {} {n}", family[n / 4 % 6], given[n / 24 % 6]);
    let name = if n == 7 { name.repeat(40).chars().take(500).collect() } else { name };
    // Long names with a common prefix, more than fit on a page.
    let name = if n >= 1_600 && n % 4 == 2 {
        format!("{}{name}", "Акционерное общество ".repeat(22))
    } else {
        name
    };
    json!({
        "subject": {
            "kind": (["person", "person", "person", "organization", "vessel"][n % 5]),
            "names": [{"full": name, "kind": "primary", "script": script}, {"full": format!("Alias {n}")}],
            "nationalities": [(["SY", "RU", "KP", "FR"][n % 4])],
            "identifiers": [{"kind": "passport", "value": format!("N{n:07}"), "country": "SY"}],
            "birth_dates": [format!("{}-0{}-1{}", 1950 + n % 50, 1 + n % 9, n % 9)],
        },
        "statement_of_case": format!("What number {n} did."),
        "incidents": [{"date": format!("201{}-04-0{}", n % 9, 1 + n % 7), "place": (["Khan Shaykhun", "Douma", "Saraqib"][n % 3]), "country": "SY", "agent": "sarin"}],
    })
}

/// A person with all fields filled.
pub fn everything(name: &str) -> Value {
    json!({
        "subject": {
            "kind": "person",
            "names": [
                {"full": name, "kind": "primary", "script": "Latn"}, {"full": "أمجد العباس", "script": "Arab", "language": "ar"},
                {"full": "Амджад", "script": "Cyrl", "language": "ru"}, {"full": "The Engineer", "quality": "weak"}, {"full": "Earlier", "kind": "former"},
            ],
            "birth_dates": ["1961~", "1960-02/1962"], "birth_places": ["Homs"], "nationalities": ["SY", "LB"], "gender": "Female",
            "positions": ["Director of Branch 450"],
            "identifiers": [{"kind": "passport", "value": "N 002/345-a", "country": "SY"}, {"kind": "digital_currency_address", "value": "bc1qxy2kgdygjrsqtzq2n0yrf2493p83kkfjhx0wlh", "scheme": "XBT"}],
            "addresses": [{"street": "1 Street of the Sea", "city": "Latakia", "country": "SY", "remark": "until 2019"}, {"country": "LB"}],
            "contacts": [{"kind": "phone", "value": "+963 11 222 0000"}],
            "links": [{"relation": "acts_for", "name": "The Institute"}],
            "programmes": [{"authority": "US-OFAC", "code": "NPWMD"}],
            "source_records": [{"list": "us-ofac-sdn", "id": "9352"}],
            "notes": ["One line\nand another"],
        },
        "statement_of_case": "She directed the unit that prepared the munitions used at Khan Shaykhun.\n\nThe Joint Investigative Mechanism found that sarin was released there on 4 April 2017.",
        "measures": [{"kind": "asset_freeze"}, {"kind": "travel_ban", "note": "Transit too"}],
        "incidents": [{"date": "2017-04-04", "place": "Khan Shaykhun", "country": "SY", "agent": "sarin", "finding": "OPCW-UN JIM, S/2017/904, annex II"}],
        "involvement": ["develops", "uses"],
    })
}

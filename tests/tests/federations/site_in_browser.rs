//! Chromium opens the pages of the public site, from a disk and from a server, with scripts and without. axe-core finds no accessibility violation on them, and
//! the search finds names in any script.

use std::fs;
use std::process::Command;

use comity_core::list::Ground;
use comity_testkit::{Need, need};
use comity_tests::browser::Browser;
use serde_json::{Value, json};

use crate::published_lists::large::{everything, large_list, of_forty_states};
use crate::published_lists::person;
use crate::served_site::serve;
use crate::support::program;

const PHONE: u32 = 320;
const DESK: u32 = 1200;

/// Every sort of page.
const PAGES: [&str; 15] = [
    "index.html",
    "names/index.html",
    "names/begins-a.html",
    "countries.html",
    "country/sy/index.html",
    "states.html",
    "state/de/index.html",
    "incidents.html",
    "incident/2017-04-04-sy-khan-shaykhun/index.html",
    "changes/index.html",
    "changes/1.html",
    "position.html",
    "data.html",
    "check.html",
    // The name has 500 characters.
    "entry/CW-2026-0008.html",
];

/// Types `TEXT` into the search, and waits until it shows what it found.
const SEARCH: &str = r#"(async () => {
  const errors = [];
  window.addEventListener("error", (event) => errors.push(event.message));
  const input = document.querySelector("input");
  input.value = TEXT;
  input.dispatchEvent(new Event("input"));
  const isShown = (name) => !document.querySelector(`[data-${name}]`).hidden;
  for (let tries = 0; tries < 500 && !isShown("found") && !isShown("nothing"); tries++) {
    await new Promise((next) => setTimeout(next, 20));
  }
  return { errors, first: document.querySelector("[data-results] li")?.textContent ?? "", pages: [...document.querySelectorAll("[data-results] a")].map((link) => link.getAttribute("href")) };
})()"#;

/// Whether the last character of the statement of case is to the left of the first one of its paragraph.
const ENDS_ON_THE_LEFT: &str = r#"(() => {
  const text = document.querySelector(".statement").firstChild;
  const left = (at) => {
    const range = new Range();
    range.setStart(text, at);
    range.setEnd(text, at + 1);
    return range.getBoundingClientRect().left;
  };
  return left(text.length - 1) < left(text.data.lastIndexOf("\n") + 1);
})()"#;

#[test]
#[ignore = "slow; needs chromium, axe-core"]
fn pages_are_accessible_and_the_search_finds_names_in_any_script() {
    let axe = need(Need::Axe);
    let axe = fs::read_to_string(axe).unwrap();
    let folder = tempfile::tempdir().unwrap();
    let mut coalition = large_list();
    let ada = coalition.list(&everything("Abbas, Amjad"));
    coalition.attach("DE", &ada, "DE-1");
    coalition.attach_so("FR", &ada, "FR-1", |measure| measure.from = "2099-01-01".parse().unwrap());
    let (wrong, double) = (coalition.list(&person("Wrong")), coalition.list(&person("Double")));
    coalition.delist(&wrong, Ground::MistakenIdentity);
    coalition.merge(&double, &ada);
    let mut ship = person("Sea Star");
    ship["subject"]["identifiers"][0] = json!({"kind": "imo_number", "value": "9074729"});
    ship["statement_of_case"] = "It carried barrel bombs for Amjad Abbas.\nبالعربية عن SSRC منذ 2013.".into();
    let ship = coalition.list(&ship);
    coalition.attach_so("DE", &ship, "DE-2", |measure| measure.until = "2098".parse().ok());
    coalition.publish_site(folder.path());

    // CW-2026-0004 of the large list was delisted on another ground.
    let entries = [ada.to_string(), wrong.to_string(), double.to_string(), "CW-2026-0004".to_owned()];
    let entries = entries.map(|id| format!("entry/{id}.html"));
    let pages = || PAGES.into_iter().chain(entries.iter().map(String::as_str));
    let from_disk = format!("file://{}", folder.path().display());
    let (_serving, address) = serve(Command::new(program()), &folder.path().display().to_string());
    let from_server = format!("http://{address}");

    let mut browser = Browser::start().unwrap();
    let browser = &mut browser;
    browser.look_like(PHONE, 900, false).unwrap();
    assert_accessible(browser, &axe, &format!("{from_disk}/index.html"));
    let languages = ["en", "fr", "ar"];
    for (number, page) in pages().enumerate() {
        let count = if comity_core::testing::is_thorough() { languages.len() } else { 1 };
        for language in languages.iter().cycle().skip(number).take(count) {
            assert_accessible(browser, &axe, &format!("{from_disk}/{language}/{page}"));
        }
    }
    browser.look_like(DESK, 900, false).unwrap();
    for has_scripts in [true, false] {
        browser.set_scripts(has_scripts).unwrap();
        let with_scripts = pages().filter(|page| *page == "index.html" || page.starts_with("entry/"));
        for (page, language) in with_scripts.zip(["en", "fr", "ar"].into_iter().cycle()) {
            assert_accessible(browser, &axe, &format!("{from_server}/{language}/{page}"));
        }
    }
    browser.set_scripts(true).unwrap();
    for base in [&from_disk, &from_server] {
        assert_search_finds(browser, base, &format!("entry/{ada}.html"));
    }

    assert_spellings_and_births_are_found(browser);
    let by_button = SEARCH.replace("input.dispatchEvent(new Event(\"input\"))", "input.nextElementSibling.click()");
    for (text, entry, wanted) in [
        ("Barrel bomb", &ship, "In the reasons: It carried barrel bombs"),
        ("bombs carried", &ship, "In the reasons"),
        ("منذ 2013", &ship, "In the reasons"),
        (&wrong.to_string(), &wrong, "Annulled: do not rely"),
    ] {
        browser.open(&format!("{from_server}/en/index.html")).unwrap();
        let found = browser.find(&by_button.replace("TEXT", &json!(text).to_string())).unwrap();
        assert_eq!(found["pages"][0], format!("entry/{entry}.html"), "{text}: {found}");
        assert!(found["first"].to_string().contains(wanted) && found["errors"] == json!([]), "{text}: {found}");
        let says_no_name = browser.find("!document.querySelector('[data-only-reasons]').hidden").unwrap();
        assert_eq!(says_no_name, *entry == ship, "{text}");
    }

    // An Arabic paragraph after an English one ends on the left.
    browser.open(&format!("{from_disk}/en/entry/{ship}.html")).unwrap();
    assert_eq!(browser.find(ENDS_ON_THE_LEFT).unwrap(), json!(true));

    // The French measure begins in 2099. Only a script can show a reader in that year that it is in force.
    let clock = json!({"source": "Date.now = () => Date.parse('2099-01-02')"});
    browser.call("Page.addScriptToEvaluateOnNewDocument", clock).unwrap();
    for (has_scripts, states) in [(false, json!(["DE"])), (true, json!(["DE", "FR"]))] {
        browser.set_scripts(has_scripts).unwrap();
        browser.open(&format!("{from_disk}/ar/entry/{ada}.html")).unwrap();
        let shown = "[...document.querySelectorAll('[data-state]:not([hidden])')].map((state) => state.dataset.state)";
        assert_eq!(browser.find(shown).unwrap(), states);
        browser.open(&format!("{from_disk}/ar/entry/{ship}.html")).unwrap();
        assert_eq!(browser.find("!document.querySelector('[data-all-ended]').hidden").unwrap(), has_scripts);
    }

    // The check finds a violation that is added on purpose.
    let page = folder.path().join("en/check.html");
    fs::write(&page, fs::read_to_string(&page).unwrap().replace("<h1>", "<img src=\"x\"><h1>")).unwrap();
    browser.open(&format!("{from_disk}/en/check.html")).unwrap();
    let violations = browser.accessibility_violations(&axe).unwrap();
    assert!(violations.iter().any(|violation| violation.starts_with("image-alt")), "{violations:?}");
}

#[test]
#[ignore = "slow; needs chromium, axe-core"]
fn forty_states_and_a_hub_are_accessible_and_a_search_can_be_filed() {
    let axe = need(Need::Axe);
    let (axe, folder) = (fs::read_to_string(axe).unwrap(), tempfile::tempdir().unwrap());
    // Whoever wants to look at the sites names a folder that stays.
    let folder = std::env::var_os("COMITY_TEST_PICTURES").map_or_else(|| folder.path().to_owned(), Into::into);
    let [empty, full] = [0, if comity_core::testing::is_thorough() { 400 } else { 30 }].map(|entries| {
        let dir = folder.join(format!("site-{entries}"));
        (format!("file://{}", dir.display()), of_forty_states(entries).publish_site(&dir).index)
    });
    let ((base, index), browser) = (&full, &mut Browser::start().unwrap());
    let pages = ["index", "states", "entry/CW-2026-0001", "entry/CW-2026-0002", "links/CW-2026-0001-1"];
    let pages = pages[..2].iter().map(|page| (&empty.0, page)).chain(pages.iter().map(|page| (base, page)));
    for (base, page) in pages {
        for (language, width, is_dark) in [("en", DESK, false), ("ar", PHONE, true)] {
            browser.look_like(width, 900, is_dark).unwrap();
            assert_accessible(browser, &axe, &format!("{base}/{language}/{page}.html"));
        }
    }

    let front = format!("{base}/en/index.html");
    let search = |browser: &mut Browser, text: &str| {
        browser.find(&SEARCH.replace("TEXT", &json!(text).to_string())).unwrap()["first"].to_string()
    };
    browser.open(&front).unwrap();
    for (text, wanted) in [
        ("sarin", "Matches: sarin"),
        ("amjad sarin", "Incident: Khan Shaykhun, 4 April 2017, sarin"),
        ("director branch", "Function: Director of Branch 450"),
        ("n002345a", "Matches: N 002/345-a"),
        ("Amjad Abbas", "Matches: ABBAS, Amjad"),
        ("Enginere", "Matches only approximately: The Engineer"),
    ] {
        let first = search(browser, text);
        assert!(first.contains(wanted), "{text} finds {first}");
    }
    assert_eq!(browser.accessibility_violations(&axe).unwrap(), Vec::<String>::new());
    browser.click("[data-results] a").unwrap();
    // The page can be gone before the script has answered. The next line shows that it ran.
    browser.find("history.back()").ok();
    browser.arrive_at(front.trim_start_matches("file://")).unwrap();
    let kept = SEARCH.replace("input.value = TEXT;", "").replace("input.dispatchEvent(new Event(\"input\"));", "");
    assert!(browser.find(&kept).unwrap()["first"].to_string().contains("The Engineer"));
    assert_eq!(browser.find("location.href").unwrap(), json!(front));

    browser.call("Emulation.setEmulatedMedia", json!({ "media": "print" })).unwrap();
    for (text, result) in [("Amjad Abbas", "CW-2026-0002"), ("Xaver Quux", "Nothing on this list matches")] {
        search(browser, text);
        let printed = browser.find("document.body.innerText").unwrap().to_string();
        for wanted in [
            &format!("Searched for: {text}"),
            result,
            &index.size.to_string(),
            &index.root.to_string(),
            "23 November 2026",
        ] {
            assert!(printed.contains(wanted) && !printed.contains("Latest changes"), "{wanted} in {printed}");
        }
    }
}

fn assert_accessible(browser: &mut Browser, axe: &str, address: &str) {
    browser.open(address).unwrap();
    assert_eq!(browser.accessibility_violations(axe).unwrap(), Vec::<String>::new(), "{address}");
}

/// Looks for an entry by names and numbers in several spellings.
fn assert_search_finds(browser: &mut Browser, base: &str, ada: &str) {
    browser.open(&format!("{base}/fr/index.html")).unwrap();
    for (text, wanted) in [
        ("Amjad Abbas", ada),
        ("Amgad el-Abas", ada),
        ("امجد عباس", ada),
        ("Амджад", ada),
        ("N002345A", ada),
        ("n 002/345-A", ada),
        ("2345-a", ada),
        ("Passeport N0000012", "entry/CW-2026-0013.html"),
        (" cw-2026-0008 ", "entry/CW-2026-0008.html"),
        ("CW-2026-8", "entry/CW-2026-0008.html"),
        ("2026-0013", "entry/CW-2026-0013.html"),
        ("Colonel Pickwick", ""),
        ("no such name", ""),
        ("Barr Carr", ""),
    ] {
        let found = browser.find(&SEARCH.replace("TEXT", &json!(text).to_string())).unwrap();
        assert_eq!(found["errors"], json!([]), "{base}: {text}");
        let pages: Vec<&str> = found["pages"].as_array().unwrap().iter().filter_map(Value::as_str).collect();
        // Others on the list have the same name in Arabic, which these spellings fit as well.
        let is_found = match text {
            "Amgad el-Abas" | "امجد عباس" => pages.contains(&wanted),
            _ => pages.first().copied().unwrap_or_default() == wanted,
        };
        assert!(is_found, "{base}: {text} finds {pages:?}, and not {wanted}");
    }
}

/// What the first result says, on the French search page.
fn assert_spellings_and_births_are_found(browser: &mut Browser) {
    for (texts, wanted) in [
        ("Chevtchenko, Schewtschenko, Shevchenko, Szewczenko, Ševčenko", "Шевченко"),
        ("Iouri Joukov, Juri Schukow, Yury Zhukov, Jurij Żukow", "Жуков Юрий"),
        ("Igor Khomoutov, Igor Chomutow, Ihor Khomutov", "Хомутов Игорь"),
        ("Olga Tsoï, Olga Zoi, Olga Coj", "Цой Ольга"),
        ("Youssef Cheikh, Jussuf al-Scheich, Yusuf Sheikh, Jusuf Szajch", "الشيخ يوسف"),
        ("Omar Djamel, Umar Dschamal, Omar Gamal, Umar Dżamal", "جمال عمر"),
        ("Hanāʾ al-Ḥalabī, Χανά Χαλαμπί", "الحلبي هناء"),
        ("Kim Min-jun, Minjun Kim, Gim Minjun, 김민준", "김 민준"),
        ("Park Ji-hoon, Pak Ji Hun", "박 지훈"),
        ("Lee Ji-hoon, Ri Ji Hun", "이 지훈"),
        ("Choi Ha-eun, Choe Ha Un", "최 하은"),
        ("IMO9074729", "Sea Star"),
        // Additional words that the list does not have do not prevent a match.
        ("General Amjad Abbas, Amjad Mustafa Abbas, M/V Sea Star", "correspondance partielle"),
        ("Colonel Chevtchenko, Anwar Shevchenko, Shevchenko Trading Ltd, Dr Shevhcenko, Shevchento", "Шевченко"),
        ("العقيد عمر جمال, العقيد جمال", "جمال عمر"),
        ("Anwar Shevchenko, Shevchento", "correspondance partielle"),
        ("Chevtchenko 1980, Chevtchenko 13.04.1980, Chevtchenko 13 avril 1980", "CW-2026-0031 · 13 avril 1980"),
        // Another year of birth does not prevent a match.
        ("Amjad Abbas 1962, Amjad Abbas 1930", "vers 1961"),
    ] {
        for text in texts.split(", ") {
            let found = browser.find(&SEARCH.replace("TEXT", &json!(text).to_string())).unwrap();
            assert!(found["first"].as_str().unwrap().contains(wanted), "{text} finds {}", found["first"]);
            assert_eq!(found["errors"], json!([]), "{text}");
        }
    }
}

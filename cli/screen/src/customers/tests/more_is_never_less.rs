//! Adding a party, a column or a sheet never removes a hit.

use std::sync::LazyLock;

use comity_core::Timestamp;
use proptest::prelude::*;
use proptest::sample::{Index, select};

use super::*;
use crate::{List, Screening};

const LISTED: &str = r#"
{"id":"p","schema":"Person","properties":{"name":["Oskar Dravenne"],"topics":["sanction"],"birthDate":["1955"]}}
{"id":"q","schema":"Person","properties":{"name":["Mira Orlante"],"topics":["sanction"],"nationality":["sy"]}}
{"id":"c","schema":"Company","properties":{"name":["Zarvand Solvents FZE"],"topics":["sanction"]}}
{"id":"o","schema":"Organization","properties":{"name":["Qorvex"],"topics":["sanction"]}}
{"id":"b","schema":"Company","properties":{"name":["Kalmar Bank"],"topics":["sanction"],"swiftBic":["KLMRSYDA"]}}
{"id":"v","schema":"Vessel","properties":{"name":["Silver Tern"],"topics":["sanction"],"imoNumber":["9074729"]}}
{"id":"s","schema":"Vessel","properties":{"name":["Success"],"topics":["sanction"]}}"#;
const NAMES: [&str; 7] =
    ["Oskar Dravenne", "Oscar Dravene", "Myra Orlanti", "Zarvand Solvent", "Helga Brandt", "Tern Air", "J#rgen Lind"];
/// The headers of each party: its name in one or two columns, then its date of birth.
const PARTIES: [&str; 11] = [
    "Name|Customer DOB",
    "First Name,Last Name|Customer DOB",
    "Account Holder 2|Holder 2 DOB",
    "Name 3|DOB 3",
    "First Name 4,Last Name 4|DOB 4",
    "Company Name|",
    "Beneficial Owner|Owner DOB",
    "Director First Name,Director Last Name|Director DOB",
    "Ship-to Name|",
    "End User|",
    "Agent|",
];

pub(super) static SCREENING: LazyLock<Screening> = LazyLock::new(|| {
    let file = tempfile::NamedTempFile::new().unwrap();
    std::fs::write(&file, LISTED.trim()).unwrap();
    let list = List::read(&format!("ftm:{}", file.path().display()).parse().unwrap(), Timestamp::MAX).unwrap();
    Screening::new(vec![list], comity_names::DEFAULT_MIN_SCORE, Timestamp::MAX)
});

/// Headers and cells that stay together.
type Columns = (String, String);

fn party(headers: &str, name: &str) -> Columns {
    let names = headers.split('|').next().unwrap();
    (names.to_owned(), if names.contains(',') { name.replace(' ', ",") } else { name.to_owned() })
}

fn table(columns: &[Columns]) -> String {
    let (header, row): (Vec<_>, Vec<_>) = columns.iter().cloned().unzip();
    format!("{}\n{}\n", header.join(","), row.join(","))
}

fn hits(bytes: &[u8]) -> BTreeSet<String> {
    let rows = read_with(bytes, &[], &[]).map(|(rows, _)| rows).unwrap_or_default();
    rows.into_iter().flat_map(|row| SCREENING.answer(row).hits).map(|hit| hit.entry.record.clone()).collect()
}

fn data() -> impl Strategy<Value = Vec<Columns>> {
    let all = [("DOB", "1955"), ("DOB", "1994"), ("Type", "person"), ("Type", "company"), ("Country", "DE")];
    let all = Vec::from(all.map(|(header, cell)| (header.to_owned(), cell.to_owned())));
    prop::sample::subsequence(all, 0..=3)
}

proptest! {
    #![proptest_config(ProptestConfig { cases: 400, ..ProptestConfig::default() })]

    #[test]
    fn adding_a_party_a_column_or_a_sheet_never_removes_a_hit(
        headers in Just(PARTIES.to_vec()).prop_shuffle(),
        names in prop::collection::vec(select(&NAMES[..]), 2..=4),
        data in data(),
        places in any::<[Index; 4]>(),
        joint in select(&[" & ", " / ", " and "][..]),
    ) {
        let mut columns = Vec::from_iter(headers.iter().zip(&names).skip(1).map(|(it, name)| party(it, name)));
        for (column, place) in data.into_iter().zip(&places) {
            columns.insert(place.index(columns.len() + 1), column);
        }
        let (before, added) = (table(&columns), party(headers[0], names[0]));
        let found = hits(before.as_bytes());

        let mut wider = columns.clone();
        wider.insert(places[3].index(columns.len() + 1), added.clone());
        let mut more = vec![table(&wider).into_bytes()];
        let born = headers[0].split('|').nth(1).filter(|it| !it.is_empty());
        wider.extend(born.map(|header| (header.to_owned(), "1994".to_owned())));
        more.push(table(&wider).into_bytes());
        if let Some((_, cell)) = columns.iter_mut().find(|(_, cell)| NAMES[..3].contains(&cell.as_str())) {
            *cell = format!("{}{joint}{cell}", names[0]);
            more.push(table(&columns).into_bytes());
        }
        let other = table(&[("id".to_owned(), "7".to_owned()), added]);
        more.push(workbook(&[("Other", &other), ("Same", &before)]));
        more.push(workbook(&[("Same", &before), ("Other", &other)]));
        more.push(format!("{before}{other}").into_bytes());
        for file in more {
            prop_assert!(found.is_subset(&hits(&file)), "{before}\n{}", String::from_utf8_lossy(&file));
        }
    }
}

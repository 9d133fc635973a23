//! The list as a workbook in one language. The first sheet says what it is and how old. Sheets have fixed headers, filters and real dates.

use comity_core::MemberId;
use comity_core::list::Measure;
use comity_core::list::export::{PublicEntry, PublishedStatus};
use comity_core::values::edtf::PartialDate;
use comity_design::StateTable;

use super::entry::{NameRow, address, identifier};
use super::facts::Value;
use super::measures::{stands, states_in_force};
use super::sorted::Site;
use super::words::Language;
use super::{by_state, dates};
use crate::pieces::Out;
use crate::workbook::{self, Cell, Formatting, Headings, Rows, Sheet};

/// A date cell if spreadsheets can represent the date, otherwise a text.
fn day(date: PartialDate, language: Language) -> Cell<'static> {
    let whole = date.month().zip(date.day()).filter(|_| !date.is_approximate() && date.year() > 1900);
    whole.map_or_else(|| Cell::own(language.date(date)), |(month, day)| Cell::Day(serial(date.year(), month, day)))
}

/// The days from 30 December 1899 to a later one. The year is taken to begin in March, so that the leap day is its last.
fn serial(year: i16, month: i8, day: i8) -> i64 {
    let (year, month, day) = (i64::from(year), i64::from(month), i64::from(day));
    let (year, month) = if month > 2 { (year, month - 3) } else { (year - 1, month + 9) };
    365 * year + year / 4 - year / 100 + year / 400 + (153 * month + 2) / 5 + day - 693_900
}

pub(crate) fn write(site: &Site<'_>, language: Language, out: &mut Out<'_>) -> std::io::Result<()> {
    let words = language.words();
    let is_right_to_left = language.direction() == "rtl";
    let formatting = Formatting {
        // Names of all scripts are aligned on the same side. The first letter of each decides its direction.
        styles: STYLES
            .replace("{start}", if is_right_to_left { "right" } else { "left" })
            .replace("{own}", if is_right_to_left { "2" } else { "1" }),
        is_right_to_left,
        is_fitted: true,
        is_compressed: true,
        too_long: words.cell_is_cut,
        too_many: words.sheet_is_full,
    };
    let states = by_state::states(site, language);
    let mut sheets = sheets(site, language);
    sheets.push(entries_by_states(site, language, &states));
    workbook::write(out, &formatting, &site.entries, sheets)
}

/// Style 0 is plain, 1 bold, 2 a day as the reader's country writes it, 3 plain and read in the language's own direction; all begin at the top,
/// and long texts are wrapped. 4 is a count, 5 a turned heading.
const STYLES: &str = "<fonts count=\"2\"><font><sz val=\"11\"/><name val=\"Calibri\"/></font><font><b/><sz val=\"11\"/><name val=\"Calibri\"/></font></fonts>\
    <fills count=\"2\"><fill><patternFill patternType=\"none\"/></fill><fill><patternFill patternType=\"gray125\"/></fill></fills>\
    <borders count=\"1\"><border><left/><right/><top/><bottom/><diagonal/></border></borders>\
    <cellStyleXfs count=\"1\"><xf numFmtId=\"0\" fontId=\"0\" fillId=\"0\" borderId=\"0\"/></cellStyleXfs>\
    <cellXfs count=\"6\"><xf numFmtId=\"49\" fontId=\"0\" fillId=\"0\" borderId=\"0\" xfId=\"0\" applyNumberFormat=\"1\" applyAlignment=\"1\"><alignment horizontal=\"{start}\" vertical=\"top\" wrapText=\"1\"/></xf>\
    <xf numFmtId=\"0\" fontId=\"1\" fillId=\"0\" borderId=\"0\" xfId=\"0\" applyFont=\"1\" applyAlignment=\"1\"><alignment horizontal=\"{start}\" vertical=\"top\" wrapText=\"1\" readingOrder=\"{own}\"/></xf>\
    <xf numFmtId=\"14\" fontId=\"0\" fillId=\"0\" borderId=\"0\" xfId=\"0\" applyNumberFormat=\"1\" applyAlignment=\"1\"><alignment horizontal=\"{start}\" vertical=\"top\"/></xf>\
    <xf numFmtId=\"49\" fontId=\"0\" fillId=\"0\" borderId=\"0\" xfId=\"0\" applyNumberFormat=\"1\" applyAlignment=\"1\"><alignment horizontal=\"{start}\" vertical=\"top\" wrapText=\"1\" readingOrder=\"{own}\"/></xf>\
    <xf numFmtId=\"0\" fontId=\"1\" fillId=\"0\" borderId=\"0\" xfId=\"0\" applyFont=\"1\" applyAlignment=\"1\"><alignment horizontal=\"center\" vertical=\"top\"/></xf>\
    <xf numFmtId=\"0\" fontId=\"1\" fillId=\"0\" borderId=\"0\" xfId=\"0\" applyFont=\"1\" applyAlignment=\"1\"><alignment horizontal=\"{start}\" vertical=\"top\" textRotation=\"90\"/></xf></cellXfs>\
    <cellStyles count=\"1\"><cellStyle name=\"Normal\" xfId=\"0\" builtinId=\"0\"/></cellStyles>";

/// The rows of an entry in a sheet, without its number and name.
type RowsOf = for<'e> fn(&Site<'_>, &'e PublicEntry, Language) -> Vec<Vec<Cell<'e>>>;

fn sheets<'a>(site: &'a Site<'a>, language: Language) -> Vec<Sheet<'a>> {
    let words = language.words();
    let about = [
        (words.about_list, site.proven.name().to_owned()),
        (words.list_time, language.instant(site.now)),
        (words.entries_listed, language.number(site.counts.entries)),
        (words.root, site.proven.list().root.to_string()),
        (words.in_force_of, words.none_known_note.to_owned()),
        (words.all_names, words.as_decided.to_owned()),
        (words.check, words.check_note.to_owned()),
    ];
    let about = about.map(|(what, text)| vec![Cell::own(what), Cell::own(text)]);
    let sheet = |name, columns: &[(&'static str, u8)], rows: RowsOf| {
        let rows_of = move |entry: &'a PublicEntry| -> Vec<Vec<Cell<'a>>> {
            let name = entry.whole_text().map_or("", |part| part.subject.primary_name());
            let first = || [Cell::text(entry.id.to_string()), Cell::text(name)];
            let rows = if entry.status == PublishedStatus::Listed { rows(site, entry, language) } else { Vec::new() };
            rows.into_iter().map(|cells| first().into_iter().chain(cells).collect()).collect()
        };
        Sheet {
            name,
            columns: [&[(words.entry, 14), (words.name, 36)], columns].concat(),
            headings: Headings::Filter,
            rows: Rows::OfEntries(Box::new(rows_of)),
        }
    };
    let entries = [
        (words.kind, 14),
        (words.born, 20),
        (words.nationality, 20),
        (words.listed_since, 14),
        (words.proposed_by, 18),
        (words.in_force_of, 30),
        (words.why, 100),
    ];
    let names = [(words.all_names, 50), (words.which_name, 18), (words.script, 22), (words.quality, 22)];
    let identifiers = [(words.kind, 44), (words.number, 40)];
    let measures = [
        (words.state, 20),
        (words.stands, 22),
        (words.imposes, 36),
        (words.legal_act, 50),
        (words.programme, 30),
        (words.reference, 20),
        (words.from, 14),
        (words.until, 14),
        (words.ended, 14),
    ];
    vec![
        Sheet {
            name: words.about_list,
            columns: vec![("", 30), ("", 90)],
            headings: Headings::None,
            rows: Rows::These(about.into()),
        },
        sheet(words.entries, &entries, entry),
        sheet(words.all_names, &names, self::names),
        sheet(words.identifiers, &identifiers, self::identifiers),
        sheet(words.address, &[(words.address, 60), (words.country, 40)], addresses),
        sheet(words.measures, &measures, self::measures),
    ]
}

fn entries_by_states<'a>(site: &'a Site<'a>, language: Language, states: &'a [(MemberId, String)]) -> Sheet<'a> {
    let words = language.words();
    let row = move |entry: &'a PublicEntry| {
        let name = site.name_of(&entry.id).filter(|_| entry.status == PublishedStatus::Listed)?;
        let marks = by_state::marks(site, entry, states);
        let first =
            [Cell::text(entry.id.to_string()), Cell::text(name), Cell::Count(marks.iter().filter(|it| **it).count())];
        Some(
            first
                .into_iter()
                .chain(marks.into_iter().map(|has| Cell::text(if has { StateTable::MARK } else { "" })))
                .collect(),
        )
    };
    let first = [(words.entry, 14), (words.name, 36), (words.state_count, 5)];
    Sheet {
        name: words.states,
        columns: first.into_iter().chain(states.iter().map(|(_, name)| (name.as_str(), 3))).collect(),
        headings: Headings::Turned,
        rows: Rows::OfEntries(Box::new(move |entry| row(entry).into_iter().collect())),
    }
}

fn entry<'e>(site: &Site<'_>, entry: &'e PublicEntry, language: Language) -> Vec<Vec<Cell<'e>>> {
    let Some(part) = entry.whole_text() else { return Vec::new() };
    let subject = &part.subject;
    let born = match subject.birth_dates.as_slice() {
        [date] if date.to.is_none() => day(date.from, language),
        dates => Cell::own(language.listed(&dates.iter().map(|date| language.range(date)).collect::<Vec<_>>())),
    };
    let nationalities: Vec<&str> = subject.nationalities.iter().map(|country| language.country(*country)).collect();
    let mut states: Vec<_> = states_in_force(entry, site.now).collect();
    states.sort();
    states.dedup();
    let states: Vec<String> = states.into_iter().map(|member| language.member(member)).collect();
    let listed = dates::day_of(entry.list_time).map_or_else(|| Cell::text(""), |date| day(date, language));
    vec![vec![
        Cell::own(language.term("kind", subject.kind.as_str())),
        born,
        Cell::own(language.listed(&nationalities)),
        listed,
        Cell::own(language.member(entry.proposer)),
        Cell::own(if states.is_empty() { language.words().none_known.to_owned() } else { language.listed(&states) }),
        Cell::text(part.statement_of_case.as_str()),
    ]]
}

fn names<'e>(_: &Site<'_>, entry: &'e PublicEntry, language: Language) -> Vec<Vec<Cell<'e>>> {
    let names = entry.whole_text().into_iter().flat_map(|part| &part.subject.names);
    let row = |name| {
        let NameRow { full, which, written_in, quality, .. } = NameRow::new(name, language);
        vec![Cell::text(full), Cell::own(which), Cell::own(written_in), Cell::own(quality)]
    };
    names.map(row).collect()
}

fn noted(value: Value<'_>) -> [Cell<'_>; 2] {
    [Cell::own(value.note), if value.is_own { Cell::own(value.text) } else { Cell::text(value.text) }]
}

fn identifiers<'e>(_: &Site<'_>, entry: &'e PublicEntry, language: Language) -> Vec<Vec<Cell<'e>>> {
    let identifiers = entry.whole_text().into_iter().flat_map(|part| &part.subject.identifiers);
    identifiers.map(|one| noted(identifier(one, language)).into()).collect()
}

fn addresses<'e>(_: &Site<'_>, entry: &'e PublicEntry, language: Language) -> Vec<Vec<Cell<'e>>> {
    let addresses = entry.whole_text().into_iter().flat_map(|part| &part.subject.addresses);
    addresses.map(|one| noted(address(one, language)).into_iter().rev().collect()).collect()
}

fn measures<'e>(site: &Site<'_>, entry: &'e PublicEntry, language: Language) -> Vec<Vec<Cell<'e>>> {
    let words = language.words();
    let row = |(member, measure, ended): &'e (MemberId, Measure, Option<PartialDate>)| {
        let date = |date: Option<PartialDate>| date.map_or_else(|| Cell::text(""), |date| day(date, language));
        let stands = match stands(measure, *ended, site.now) {
            "now" => words.state_now,
            "later" => words.state_later,
            "over" => words.state_over,
            _ => words.state_nothing,
        };
        let imposes: Vec<_> = measure.imposes.iter().map(|kind| language.term("imposes", kind.as_str())).collect();
        vec![
            Cell::own(language.member(*member)),
            Cell::own(stands),
            Cell::own(language.listed(&imposes)),
            Cell::text(measure.legal_act.as_str()),
            Cell::text(measure.programme.as_str()),
            Cell::text(measure.reference.as_deref().unwrap_or_default()),
            date(Some(measure.from)),
            date(measure.until),
            date(*ended),
        ]
    };
    entry.measures.iter().map(row).collect()
}

#[cfg(test)]
mod tests {
    use super::serial;

    #[test]
    fn days_are_counted_as_spreadsheets_do() {
        assert_eq!(
            [serial(1900, 3, 1), serial(1970, 1, 1), serial(2000, 2, 29), serial(2026, 12, 22)],
            [61, 25_569, 36_585, 46_378]
        );
    }
}

//! Reads a subject from its rows.

use comity_core::official::designation::Designation;
use comity_core::subjects::subject::{Address, Craft, NameKind, NameQuality, Programme, SourceRecord, SubjectKind};
use comity_core::values::edtf::{DateRange, PartialDate};
use jiff::civil::Date;

use crate::element::Element;
use crate::ofac::{self, Document, Profile};
use crate::text::{hyphened, record_number};
use crate::tidy::push_once;
use crate::{countries, dates};

/// A subject, as far as its rows were read.
pub(super) struct Entry {
    pub(super) id: String,
    /// Where its first row begins.
    pub(super) line: u64,
    pub(super) profile: Profile,
    pub(super) listed_on: Option<PartialDate>,
    /// The last day on which any of its rows was in force. `None` if one is still in force.
    pub(super) delisted_on: Option<PartialDate>,
    pub(super) legal_basis: Vec<String>,
    /// How much memory its rows take.
    pub(super) held_bytes: usize,
}

impl Entry {
    /// `today` decides whether an end date has passed.
    pub(super) fn new(id: &str, row: &Element, today: Date) -> Self {
        let stated = row.child_text("type");
        let kind = stated.and_then(ofac::kind);
        let mut profile = Profile::new(kind.unwrap_or(SubjectKind::Organization));
        if kind.is_none() {
            profile.note("type", stated.map_or(Designation::KIND_NOT_SAID.to_owned(), |it| format!("type: {it}")));
        }
        let name = row.child_text("name").map(str::to_owned);
        profile.subject.names.extend(name.map(|name| ofac::name(name, NameKind::Primary, NameQuality::Strong)));
        let mut entry = Self {
            id: id.to_owned(),
            line: row.line,
            profile,
            listed_on: None,
            delisted_on: None,
            legal_basis: Vec::new(),
            held_bytes: 0,
        };
        entry.add(row, today);
        entry.delisted_on = end_date(row, today);
        entry
    }

    /// Adds a row. Repeated values are kept once.
    pub(super) fn add(&mut self, row: &Element, today: Date) {
        // The subject is listed as long as one row is in force.
        self.delisted_on = self.delisted_on.zip(end_date(row, today)).map(|(one, other)| one.max(other));
        let owned = |name: &str| row.child_text(name).map(str::to_owned);
        self.published(row);
        let date = row.child_text("start_date").and_then(|date| date.parse().ok());
        self.listed_on = [self.listed_on, date].into_iter().flatten().min();
        push_new(&mut self.legal_basis, owned("federal_register_notice"));

        // The type was read from the first row.
        row.children("type").for_each(Element::skip);
        let subject = &mut self.profile.subject;
        let names = row.child_text("name").into_iter().chain(values(row, "alt_names"));
        let aliases = names.map(|alias| ofac::name(alias.to_owned(), NameKind::Alias, NameQuality::Strong));
        push_new(&mut subject.names, aliases);
        push_new(&mut subject.positions, values(row, "title").map(str::to_owned));
        push_new(&mut subject.birth_places, values(row, "places_of_birth").map(str::to_owned));
        push_new(&mut subject.addresses, values(row, "addresses").map(address));
        let craft = Craft {
            call_sign: owned("call_sign"),
            craft_type: owned("vessel_type"),
            tonnage: owned("gross_tonnage"),
            gross_tonnage: owned("gross_registered_tonnage"),
            flag: owned("vessel_flag"),
            owner: owned("vessel_owner"),
        };
        if craft != Craft::default() {
            subject.craft = Some(craft);
        }
        for date in values(row, "dates_of_birth") {
            let known = without_invented_day(date);
            if known.len() < date.len() {
                self.profile.note("dates_of_birth", format!("DOB {date}"));
            }
            match dates::parse(known) {
                Some(date) => push_new(&mut self.profile.subject.birth_dates, [date]),
                None => self.profile.note("dates_of_birth", format!("DOB {date}")),
            }
        }
        for country in values(row, "nationalities").chain(values(row, "citizenships")) {
            match countries::by_code(country) {
                Some(code) => push_new(&mut self.profile.subject.nationalities, [code]),
                None => self.profile.note("nationalities", format!("nationality {country}")),
            }
        }
        for said in values(row, "ids") {
            match identifier(said) {
                Some((statement, is_whole)) => {
                    self.profile.statement(&statement);
                    if !is_whole {
                        self.profile.note("dates of identifiers", said.to_owned());
                    }
                }
                None => self.profile.note("ids", said.to_owned()),
            }
        }
        if let Some(remarks) = row.child_text("remarks") {
            self.profile.remarks(remarks);
        }
        // Skip the URLs of the lists: they are the same for all subjects.
        row.children("source_list_url").chain(row.children("source_information_url")).for_each(Element::skip);
        for (column, text) in row.unread() {
            self.profile.note("other columns", format!("{column}: {text}"));
        }
    }

    /// Reads which list a row is from: `Entity List (EL) - Bureau of Industry and Security`. OFAC's rows have their own numbers and
    /// programmes. For the others, the list is the programme.
    fn published(&mut self, row: &Element) {
        let source = hyphened(row.child_text("source").unwrap_or_default());
        let number = row.child_text("entity_number").map(record_number);
        let (list, office) = source.rsplit_once(" - ").unwrap_or((&source, ""));
        let authority = match office {
            "Treasury Department" => ofac::AUTHORITY,
            "Bureau of Industry and Security" => "US-BIS",
            "State Department" => "US-STATE",
            _ => "US",
        };
        let is_ofac = authority == ofac::AUTHORITY;
        let codes = values(row, "programs").chain((!is_ofac && !list.is_empty()).then_some(list));
        let codes = codes.map(|code| Programme { authority: authority.to_owned(), code: code.to_owned() });
        push_new(&mut self.profile.subject.programmes, codes);
        if is_ofac {
            let is_sdn = list.ends_with("(SDN)");
            let list_of_record = if is_sdn { ofac::SDN } else { ofac::CONSOLIDATED };
            let record =
                number.zip(list_of_record.parse().ok()).map(|(id, list)| SourceRecord { list, id: id.into_owned() });
            push_new(&mut self.profile.subject.source_records, record);
            if !is_sdn {
                self.profile.note("source", format!("list: {list}"));
            }
        }
    }
}

/// The day on which a row ended, if it has passed. A future end stays in the notes.
fn end_date(row: &Element, today: Date) -> Option<PartialDate> {
    let stated = row.child("end_date")?;
    let end: PartialDate = stated.peek()?.parse().ok()?;
    if DateRange::single(end).span().1 >= (today.year(), today.month(), today.day()) {
        return None;
    }
    stated.skip();
    Some(end)
}

/// The source writes `Mar 1945` as 1945-03-01, and a year as its first day. So the first of a month is read as the month, and 1 January as
/// the year.
fn without_invented_day(date: &str) -> &str {
    let is_day = date.len() == 10 && date.parse::<PartialDate>().is_ok();
    let ends = ["-01-01", "-01"].into_iter().filter(|_| is_day);
    ends.filter_map(|end| date.strip_suffix(end)).next().unwrap_or(date)
}

/// The values of a column that may have several. Names have commas.
fn values<'a>(row: &'a Element, column: &'a str) -> impl Iterator<Item = &'a str> {
    row.child_text(column)
        .into_iter()
        .flat_map(|text| text.split("; "))
        .map(str::trim)
        .filter(|value| !value.is_empty())
}

fn push_new<T: PartialEq>(list: &mut Vec<T>, items: impl IntoIterator<Item = T>) {
    items.into_iter().for_each(|item| push_once(list, item));
}

/// `28 Timiryazev Street, Almaty, 050040, KZ`: only the country is split off.
fn address(text: &str) -> Address {
    let (rest, country) = match text.rsplit_once(", ") {
        Some((rest, code)) => (rest, countries::by_code(code)),
        None => ("", countries::by_code(text)),
    };
    let rest = if country.is_some() { rest } else { text };
    let rest = (!rest.is_empty()).then(|| rest.to_owned());
    let is_city = rest.as_ref().is_some_and(|rest| !rest.contains(", "));
    let (street, city) = if is_city { (None, rest) } else { (rest, None) };
    Address { street, city, country, ..Address::default() }
}

/// Reads `JO, 2014-08-30, 2009-08-31, K475336, Passport`: country, days of expiry and issue, number and type. Since 2025 the form is
/// `Passport, K475336, JO`. Returns it as a statement of OFAC's remarks, and whether that has everything: a single date may be either of
/// the two.
fn identifier(text: &str) -> Option<(String, bool)> {
    let parts: Vec<&str> = text.split(", ").map(str::trim).collect();
    let (first, last) = (*parts.first()?, *parts.last()?);
    let is_country = |part: &str| countries::by_code(part).is_some();
    let is_type_first = ofac::is_label(first) && !ofac::is_label(last);
    let (kind, country, rest) = match (is_type_first || (is_country(last) && !is_country(first)), parts.as_slice()) {
        (true, [kind, rest @ .., country]) if !rest.is_empty() && is_country(country) => (*kind, Some(*country), rest),
        (true, [kind, rest @ ..]) => (*kind, None, rest),
        (false, [country, rest @ .., kind]) if !rest.is_empty() && is_country(country) => (*kind, Some(*country), rest),
        (false, [rest @ .., kind]) => (*kind, None, rest),
        (_, []) => return None,
    };
    let is_day = |part: &&str| part.len() == 10 && part.parse::<PartialDate>().is_ok();
    let (mut days, number): (Vec<&str>, Vec<&str>) = rest.iter().copied().partition(is_day);
    if number.is_empty() {
        return None;
    }
    // The earlier day is the day of issue, in either order.
    days.sort_unstable();
    let (issued, expires) = match days.as_slice() {
        [issued, expires] => (Some(*issued), Some(*expires)),
        _ => (None, None),
    };
    let country = country.and_then(countries::by_code).and_then(countries::name);
    let number = number.join(", ");
    let document = Document { kind: Some(kind), number: Some(&number), country, issued, expires };
    Some((document.statement()?, matches!(days.len(), 0 | 2)))
}

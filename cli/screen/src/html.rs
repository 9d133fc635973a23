//! The report of a screening as one page, and the form that asks for one. Neither loads or runs anything.

#![allow(missing_docs, reason = "a name that says everything needs no comment")]

use std::collections::{BTreeMap, BTreeSet};

use askama::Template;
use comity_core::official::designation::Designation;
use comity_core::subjects::subject::{Identifier, Programme, SubjectKind};
use comity_core::values::edtf::DateRange;
use comity_names::ANY_KIND;

use crate::answer::{AlertStatus, Answer, ListHit};
use crate::customers::FileSummary;
use crate::lists::{Entry, ListInfo};
use crate::outcome::{Outcome, OutcomeKind, ScreeningContext};
use crate::party::ScreenedParty;
use crate::receipt::WrittenReceipt;
use crate::screening::Screening;
use crate::tally::Tally;
use crate::words::{country_name, member_name, record_in_words, spaced};

/// The most values of one field that are shown.
const VALUES_MAX: usize = 12;

/// The parts of a report that are about single customers.
#[derive(Default)]
pub struct Findings {
    /// The hits to review, as HTML.
    new: String,
    still_open: String,
    /// The customer, and what is said of it.
    not_checked: Vec<(String, String)>,
    dismissed: Vec<(String, String)>,
    namesakes: Vec<(String, String)>,
    duties: BTreeSet<String>,
}

#[derive(Template)]
#[template(path = "report.html")]
pub struct ReportPage<'a> {
    pub heading: &'a ScreeningContext,
    pub screening: &'a Screening,
    pub outcome: &'a Outcome,
    pub tally: &'a Tally,
    pub file: &'a FileSummary,
    pub receipt: Option<&'a WrittenReceipt>,
    pub findings: &'a Findings,
    /// Only for the page that a service shows. A saved report has no links.
    pub links: Option<&'a ReportLinks>,
}

/// The addresses from which a shown report can be saved.
pub struct ReportLinks {
    pub html: String,
    /// `None` unless the end of the file was reached.
    pub csv: Option<String>,
}

#[derive(Template)]
#[template(path = "form.html")]
pub struct FormPage<'a> {
    /// Why the last form was refused, and what it had.
    pub problem: Option<&'a str>,
    pub typed: &'a BTreeMap<String, String>,
    /// A map that is proposed for the refused file.
    pub map: Option<&'a str>,
    pub warnings: &'a [String],
    pub lists: &'a [ListInfo],
    pub file_max_mb: usize,
    pub has_receipts: bool,
}

/// What a service shows in place of a report that it no longer has.
#[derive(Template)]
#[template(path = "forgotten.html")]
pub struct ForgottenPage;

#[derive(Template)]
#[template(path = "hit.html")]
struct HitSection<'a> {
    answer: &'a Answer<'a>,
    hit: &'a ListHit<'a>,
}

/// A field with the values of the customer and of the entry.
type Comparison = (&'static str, [Vec<String>; 2]);

impl Findings {
    pub fn add(&mut self, answer: &Answer<'_>) -> askama::Result<()> {
        for hit in &answer.hits {
            let part = if hit.status == Some(AlertStatus::StillOpen) { &mut self.still_open } else { &mut self.new };
            HitSection { answer, hit }.render_into(part)?;
            self.duties.extend(hit.entry.duties());
        }
        let customer = || format!("{}: {}", answer.id, answer.name);
        if let Some(cause) = answer.not_checked_in_words() {
            let alert = answer.not_checked_alert.map(|alert| format!(". Alert {alert}")).unwrap_or_default();
            match &answer.not_checked_dismissal {
                None => self.not_checked.push((customer(), format!("{cause}{alert}"))),
                Some(why) => self.dismissed.push((customer(), format!("Not checked{alert}: {}", why.in_words()))),
            }
        }
        self.namesakes.extend(answer.namesakes_in_words().map(|words| (customer(), words)));
        for (hit, why) in answer.dismissed.iter().filter_map(|hit| Some((hit, hit.dismissal.as_ref()?))) {
            let Entry { list, record, primary_name, .. } = hit.entry;
            let listed = hit.matched_name.as_ref().unwrap_or(primary_name);
            let party = hit.party.in_words();
            let entry = record_in_words(list, record);
            let said = format!("Alert {}, {party} and “{listed}” ({entry}): {}", why.alert, why.in_words());
            self.dismissed.push((customer(), said));
        }
        Ok(())
    }
}

impl ReportPage<'_> {
    fn summary(&self) -> Vec<String> {
        [self.tally.summary(self.heading, self.file, self.receipt), self.file.notes.clone()].concat()
    }

    fn warnings(&self) -> Vec<String> {
        [self.heading.warnings.clone(), self.tally.warnings(self.heading, self.file, self.receipt)].concat()
    }

    /// The class that gives the outcome its colour.
    fn tone(&self) -> &'static str {
        match self.outcome.kind {
            OutcomeKind::Clear => "clear",
            OutcomeKind::Hit => "hit",
            OutcomeKind::Incomplete(_) | OutcomeKind::Failed => "incomplete",
        }
    }
}

impl FormPage<'_> {
    fn value(&self, field: &str) -> &str {
        self.typed.get(field).map_or("", String::as_str)
    }
}

/// An address that has the text of a map in itself, so that nothing must be kept for saving it.
fn map_address(map: &str) -> String {
    let encoded: String = form_urlencoded::byte_serialize(map.as_bytes()).collect();
    format!("data:text/plain;charset=utf-8,{}", encoded.replace('+', "%20"))
}

impl HitSection<'_> {
    fn entry(&self) -> String {
        record_in_words(&self.hit.entry.list, &self.hit.entry.record)
    }

    fn comparisons(&self) -> Vec<Comparison> {
        let cell = self.answer.cell_of(self.hit).map(|cell| ScreenedParty::text(cell.text.clone()));
        let Some(party) = self.answer.parties.get(self.hit.party.position).or(cell.as_ref()) else { return Vec::new() };
        let (customer, listed, primary) = (&party.customer, self.hit.subject, &self.hit.entry.primary_name);
        let matched = self.hit.matched_name.as_ref().unwrap_or(primary);
        let other_names = listed.names.iter().map(|it| it.full.clone()).filter(|it| it != matched).collect();
        let kind = |kind: Option<SubjectKind>| Vec::from_iter(kind.map(|it| it.as_str().replace('_', " ")));
        let is_kind_said = !listed.notes.iter().any(|it| it == Designation::KIND_NOT_SAID || it == ANY_KIND);
        let dates = |dates: &[DateRange]| dates.iter().map(DateRange::in_words).collect();
        let countries = listed.nationalities.iter().chain(listed.addresses.iter().flat_map(|it| &it.country));
        let countries = BTreeSet::from_iter(countries.map(country_name)).into_iter().collect();
        let number = |it: &Identifier| format!("{} {}", spaced(&it.kind), it.value);
        let programme = |it: &Programme| format!("{} {}", it.authority, it.code);
        let mut all = vec![
            ("Name", [vec![customer.name.clone()], vec![matched.clone()]]),
            ("Other names", [customer.aliases.clone(), other_names]),
            ("Kind", [kind(customer.kind), kind(is_kind_said.then_some(listed.kind))]),
            ("Date of birth", [dates(&customer.birth_dates), dates(&listed.birth_dates)]),
            ("Place of birth", [Vec::new(), listed.birth_places.clone()]),
            ("Country", [customer.countries.iter().map(country_name).collect(), countries]),
            ("Numbers", [customer.identifiers.clone(), listed.identifiers.iter().map(number).collect()]),
            ("Programme", [Vec::new(), listed.programmes.iter().map(programme).collect()]),
            ("Position", [Vec::new(), listed.positions.clone()]),
        ];
        all.retain(|(_, sides)| sides.iter().any(|values| !values.is_empty()));
        for values in all.iter_mut().flat_map(|(_, sides)| sides).filter(|values| values.len() > VALUES_MAX) {
            let more = values.drain(VALUES_MAX..).count();
            values.push(format!("and {more} more"));
        }
        all
    }

    fn legal_acts(&self) -> BTreeSet<String> {
        let acts = self.hit.entry.measures.iter().filter_map(|it| Some((it.state, it.legal_act.as_ref()?)));
        acts.map(|(state, act)| state.map_or_else(|| act.clone(), |state| format!("{}: {act}", member_name(state))))
            .collect()
    }
}

/// A page in ASCII, because Windows PowerShell recodes what is redirected into a file.
pub fn render(page: &impl Template) -> askama::Result<String> {
    let mut ascii = String::new();
    for character in page.render()?.chars() {
        match character {
            ' '..='~' | '\n' => ascii.push(character),
            // These would reverse the text that follows a name.
            '\u{202a}'..='\u{202e}' | '\u{2066}'..='\u{2069}' => {}
            _ if character.is_control() => ascii.push(' '),
            _ => ascii.push_str(&format!("&#{};", u32::from(character))),
        }
    }
    Ok(ascii)
}

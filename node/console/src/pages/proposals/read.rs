//! Reads a proposal from its form. Data that the form does not show stays unchanged.

use std::collections::BTreeSet;

use comity_core::marking::{Caveat, Marking, Tier};
use comity_core::proposal::{IncidentMention, MeasureSought, Proposal, Reliability, Source};
use comity_core::subject::{NameKind, SubjectKind};

use super::lines::{self, Line};
use super::{form, further};
use crate::marking::HighestMarking;
use crate::problem::{FormError, Problem, invalid_field};
use crate::texts::texts;
use crate::visit::Visit;

texts! { struct Words {
    name: "Write the name under which it would be designated.", "Écrivez le nom sous lequel la désignation serait faite.";
    place: "Say where it happened.", "Dites où cela s’est passé.";
    description: "Say what the source is.", "Dites ce qu’est la source.";
    choose: "Choose one of these.", "Choisissez l’une de ces réponses.";
    to_write: "the statement of case.", "l’exposé des motifs.";
} }

/// Reads fields one after another, and collects the errors.
struct Reader<'a> {
    visit: &'a Visit,
    wrong: Vec<FormError>,
}

pub(super) fn read(visit: &Visit, mut proposal: Proposal) -> Result<Proposal, Problem> {
    let words = Words::of(visit.language);
    let mut reader = Reader { visit, wrong: Vec::new() };
    reader.subject(&mut proposal);
    proposal.involvement = visit.typed.all("involvement").filter_map(|code| code.parse().ok()).collect();
    proposal.statement_of_case = match visit.typed("statement_of_case") {
        "" => format!("{} {}", Proposal::TO_BE_COMPLETED, words.to_write),
        // An unchanged, incomplete text stays marked as incomplete.
        text if text == form::written(&proposal.statement_of_case) => proposal.statement_of_case,
        text => text.to_owned(),
    };
    let measures = visit.typed.all("measures").filter_map(|code| {
        let before = proposal.measures.iter().find(|measure| measure.kind.as_str() == code);
        before.cloned().or_else(|| Some(MeasureSought { kind: code.parse().ok()?, note: None }))
    });
    proposal.measures = measures.collect();
    proposal.incidents = (0..=proposal.incidents.len()).filter_map(|at| reader.incident(at)).collect();
    proposal.assessment = optional(visit.typed("assessment"));
    proposal.sources = (0..=proposal.sources.len()).filter_map(|at| reader.source(at)).collect();
    reader.marking(&mut proposal.marking);
    // The title is the name of the subject.
    proposal.title = proposal.subject.primary_name().chars().take(Proposal::TITLE_MAX_CHARS).collect();
    if reader.wrong.is_empty() { Ok(proposal) } else { Err(Problem::Fields(reader.wrong)) }
}

/// Reads only a marking, for the forms of other records.
pub(super) fn marking(visit: &Visit, mut marking: Marking) -> Result<Marking, Problem> {
    let mut reader = Reader { visit, wrong: Vec::new() };
    reader.marking(&mut marking);
    if reader.wrong.is_empty() { Ok(marking) } else { Err(Problem::Fields(reader.wrong)) }
}

/// The marking that was chosen in a form that is shown again. It covers what was typed.
pub(super) fn chosen_marking(visit: &Visit) -> HighestMarking {
    let chosen = marking(visit, Marking::originator_only(Tier::Restricted)).ok().map(|marking| marking.to_string());
    HighestMarking::of(chosen.as_deref())
}

fn optional(text: &str) -> Option<String> {
    (!text.is_empty()).then(|| text.to_owned())
}

impl Reader<'_> {
    fn wrong(&mut self, field: impl Into<String>, description: impl Into<String>) {
        self.wrong.push(invalid_field(field, description));
    }

    /// Reads one item on each line. After an error the old items stay, and nothing is stored.
    fn lines<T: Line>(&mut self, field: &str, items: &mut Vec<T>) {
        match lines::read(self.visit.language, self.visit.typed(field), items) {
            Ok(read) => *items = read,
            Err(why) => self.wrong(field, why),
        }
    }

    fn subject(&mut self, proposal: &mut Proposal) {
        let (visit, subject) = (self.visit, &mut proposal.subject);
        let kinds = [
            SubjectKind::Person,
            SubjectKind::Organization,
            SubjectKind::Vessel,
            SubjectKind::Aircraft,
            SubjectKind::PublicBody,
        ];
        match kinds.into_iter().find(|kind| kind.as_str() == visit.typed("subject.kind")) {
            Some(kind) => subject.kind = kind,
            None => self.wrong("subject.kind", Words::of(visit.language).choose),
        }
        let (mut primary, mut names): (Vec<_>, Vec<_>) =
            subject.names.drain(..).partition(|name| name.kind == NameKind::Primary);
        let full = visit.typed("primary_name");
        if full.is_empty() {
            self.wrong("primary_name", Words::of(visit.language).name);
        }
        if primary.first().is_none_or(|name| name.full != full) {
            primary = vec![lines::name(full, NameKind::Primary)];
        }
        self.lines("subject.names", &mut names);
        subject.names = primary.into_iter().chain(names).collect();
        self.lines("subject.birth_dates", &mut subject.birth_dates);
        self.lines("subject.birth_places", &mut subject.birth_places);
        self.lines("subject.nationalities", &mut subject.nationalities);
        self.lines("subject.positions", &mut subject.positions);
        self.lines("subject.identifiers", &mut subject.identifiers);
        self.lines("subject.addresses", &mut subject.addresses);
        self.lines("subject.contacts", &mut subject.contacts);
        self.lines("subject.links", &mut subject.links);
        further::read(visit, subject);
    }

    /// `None` if all its fields are empty.
    fn incident(&mut self, at: usize) -> Option<IncidentMention> {
        let (visit, words) = (self.visit, Words::of(self.visit.language));
        let name = |field: &str| format!("incidents[{at}].{field}");
        let typed = |field: &str| visit.typed(&name(field));
        if ["date", "place", "country", "agent", "finding"].into_iter().all(|field| typed(field).is_empty()) {
            return None;
        }
        if typed("place").is_empty() {
            self.wrong(name("place"), words.place);
        }
        let country = match typed("country") {
            "" => None,
            text => Line::read(visit.language, text).map_err(|why| self.wrong(name("country"), why)).ok(),
        };
        match visit.language.read_dates(typed("date")) {
            Ok(date) => Some(IncidentMention {
                date,
                place: typed("place").to_owned(),
                country,
                agent: optional(typed("agent")),
                finding: optional(typed("finding")),
            }),
            Err(why) => {
                self.wrong(name("date"), why);
                None
            }
        }
    }

    /// `None` if all its fields are empty.
    fn source(&mut self, at: usize) -> Option<Source> {
        let visit = self.visit;
        let name = |field: &str| format!("sources[{at}].{field}");
        let typed = |field: &str| visit.typed(&name(field));
        if ["description", "reliability", "credibility", "locator"].into_iter().all(|field| typed(field).is_empty()) {
            return None;
        }
        if typed("description").is_empty() {
            self.wrong(name("description"), Words::of(visit.language).description);
        }
        let reliability = match typed("reliability") {
            "A" => Some(Reliability::A),
            "B" => Some(Reliability::B),
            "C" => Some(Reliability::C),
            "D" => Some(Reliability::D),
            "E" => Some(Reliability::E),
            "F" => Some(Reliability::F),
            _ => None,
        };
        let credibility = typed("credibility").parse().ok();
        let (description, locator) = (typed("description").to_owned(), optional(typed("locator")));
        Some(Source { description, reliability, credibility, locator })
    }

    fn marking(&mut self, marking: &mut Marking) {
        let visit = self.visit;
        match visit.typed("marking.tier").parse() {
            Ok(tier) => marking.tier = tier,
            Err(_) => self.wrong("marking.tier", Words::of(visit.language).choose),
        }
        let handling = serde_json::Value::from(visit.typed("marking.handling"));
        match serde_json::from_value(handling) {
            Ok(handling) => marking.handling = handling,
            Err(_) => self.wrong("marking.handling", Words::of(visit.language).choose),
        }
        marking.releasable_to = visit.typed.all("marking.releasable_to").filter_map(|code| code.parse().ok()).collect();
        let is_orcon = visit.typed.all("marking.caveats").any(|caveat| caveat == Caveat::Orcon.as_str());
        marking.caveats = if is_orcon { BTreeSet::from([Caveat::Orcon]) } else { BTreeSet::new() };
    }
}

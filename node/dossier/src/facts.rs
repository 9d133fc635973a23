//! The labelled values of a subject and of an exhibit, in English.

use comity_core::list::Measure;
use comity_core::list::consolidated_text::{Detail, MergedDetail};
use comity_core::list::entry_graph::Tie;
use comity_core::members::contact::Contact;
use comity_core::official::citation::{citation, official_number};
use comity_core::records::document::{CustodyEvent, ReadBody, SourcesBody};
use comity_core::records::marking::Handling;
use comity_core::records::proposal::{Involvement, PublicPart, Reliability, SubjectEvent};
use comity_core::subjects::subject::{Identifier, Name, NameKind, NameQuality, SourceRecord, Subject, state_name};
use comity_core::values::code::ToArgument;
use comity_core::values::edtf::PartialDate;
use comity_core::{MemberId, Timestamp};
use serde_json::{Value, json};

use crate::exhibit::Exhibit;

/// Each line has parts, so that a text from the right to the left does not move its neighbours.
#[derive(Default)]
pub(crate) struct Facts(pub(crate) Vec<(&'static str, Vec<Vec<String>>)>);

impl Facts {
    pub(crate) fn add(&mut self, label: &'static str, values: impl IntoIterator<Item = impl ToString>) {
        self.lines(label, values.into_iter().map(|value| [Some(value.to_string())]));
    }

    pub(crate) fn lines<const N: usize>(
        &mut self,
        label: &'static str,
        lines: impl IntoIterator<Item = [Option<String>; N]>,
    ) {
        let lines: Vec<Vec<String>> = lines.into_iter().map(|parts| parts.into_iter().flatten().collect()).collect();
        self.0.extend((!lines.is_empty()).then_some((label, lines)));
    }

    pub(crate) fn of_entry(text: &PublicPart) -> Self {
        let (mut facts, subject) = (Self::default(), &text.subject);
        facts.add("Kind", [words(&subject.kind)]);
        let names = subject.names.iter().filter(|name| name.kind != NameKind::Primary);
        facts.lines("Other names", names.map(name_parts));
        facts.add("Born or founded", subject.birth_dates.iter().map(|date| date.in_words()));
        facts.add("Place of birth", &subject.birth_places);
        facts.add("Nationality", subject.nationalities.iter().map(state));
        facts.add("Position", &subject.positions);
        facts.lines("Identifiers", subject.identifiers.iter().map(identifier_parts));
        facts.add("Addresses", subject.addresses.iter().map(|address| address.one_line()));
        facts.add("On official lists", subject.source_records.iter().map(record_in_words));
        facts.add("Involvement", text.involvement.iter().map(|involvement| involvement_in_words(*involvement)));
        facts.add("Statement of case", [&text.statement_of_case]);
        facts.add("Its language", &text.language);
        for it in &text.translations {
            facts.add("Translation", [&format!("Into {}, not authentic:", it.language), &it.statement_of_case]);
        }
        facts.lines(
            "Attacks",
            text.incidents.iter().map(|it| {
                let roles = Vec::from_iter(it.roles.iter().map(|role| words(role))).join(", ");
                [
                    Some(it.date.in_words()),
                    Some(it.place.clone()),
                    it.country.as_ref().map(state),
                    it.agent.clone(),
                    (!roles.is_empty()).then(|| format!("role: {roles}")),
                    it.attributed_by.as_ref().map(|body| format!("attributed by {body}")),
                    it.finding.clone(),
                ]
            }),
        );
        let event = |it: &SubjectEvent| {
            [Some(it.date.in_words()), Some(words(&it.kind)), it.authority.clone(), it.reference.clone()]
        };
        facts.lines("Proceedings and other events", SubjectEvent::in_order(&text.events).into_iter().map(event));
        facts.add("Notes", &subject.notes);
        facts
    }

    /// The facts of a text, with the name in the index's heading, and with what only `dossier.json` has.
    pub(crate) fn of_whole_entry(text: &PublicPart) -> Self {
        let mut facts = Self::default();
        let Subject { names, gender, contacts, programmes, craft, .. } = &text.subject;
        facts.add("Name", names.iter().filter(|name| name.kind == NameKind::Primary).map(|name| &name.full));
        facts.0.extend(Self::of_entry(text).0);
        facts.add("Gender", gender);
        facts.add("Contact details", contacts.iter().map(|it| format!("{}: {}", words(&it.kind), it.value)));
        facts.add("Programmes", programmes.iter().map(|it| format!("{}, a programme of {}", it.code, it.authority)));
        facts.add("Ship or aircraft", craft.iter().map(|it| plainly(&json!(it))));
        facts.add("Measures sought", text.measures.iter().map(|it| plainly(&json!(it)).replace('_', " ")));
        facts
    }

    /// Adds what an entry has only from those that were merged into it.
    #[must_use]
    pub(crate) fn with_merged(mut self, details: &[MergedDetail]) -> Self {
        let line = |MergedDetail { entry, detail }: &MergedDetail| {
            let parts = match detail {
                Detail::Name(name) => name_parts(name).to_vec(),
                Detail::BirthDate(date) => vec![Some(format!("born or founded {}", date.in_words()))],
                Detail::Identifier(number) => identifier_parts(number).to_vec(),
            };
            parts.into_iter().flatten().chain([format!("from {entry}")]).collect()
        };
        self.0.extend((!details.is_empty()).then(|| ("From a merged entry", details.iter().map(line).collect())));
        self
    }

    pub(crate) fn of_fields(fields: &[(&'static str, Vec<String>)]) -> Self {
        let mut facts = Self::default();
        for (label, lines) in fields {
            facts.add(if *label == "sha256" { "SHA-256" } else { label }, lines);
        }
        facts
    }

    pub(crate) fn of_exhibit(exhibit: &Exhibit) -> Self {
        let mut facts = Self::default();
        facts.lines("Marking", [[Some(exhibit.marking.to_string()), exhibit.marking.national.clone()]]);
        facts.add("In proceedings", (exhibit.marking.handling == Handling::Never).then_some("NEVER to be used"));
        facts.add("Record", [exhibit.record]);
        if let ReadBody::Evidence(evidence) = &exhibit.text {
            facts.add("Kind of material", [words(&evidence.material)]);
            facts.add("Description", &evidence.description);
            facts.add("Assessment", grades(evidence.reliability, evidence.credibility));
            facts.add("Concerns", exhibit.concerns.iter().map(|number| format!("Exhibit {number}")));
            facts.add("Material", [exhibit.material.as_deref().unwrap_or("Not enclosed")]);
        }
        if let ReadBody::Incident(incident) = &exhibit.text {
            facts.add("Date", [incident.date.in_words()]);
            facts.lines("Place", [[Some(incident.place.clone()), incident.country.as_ref().map(state)]]);
            facts.add("Agent", &incident.agent);
            facts.add("Description", &incident.description);
            facts.lines(
                "Attributed",
                incident.attributions.iter().map(|it| {
                    [
                        Some(format!("to {}", it.to)),
                        Some(format!("by {}", it.by)),
                        it.finding.clone(),
                        it.date.map(|date| date.in_words()),
                    ]
                }),
            );
        }
        match &exhibit.sources {
            None => facts.add("Sources", ["Not part of this dossier"]),
            Some(SourcesBody::Sources(sources)) => {
                facts.lines(
                    "Sources",
                    sources.iter().map(|it| [Some(it.description.clone()), grades(it.reliability, it.credibility)]),
                );
            }
            Some(SourcesBody::Evidence(sources)) => {
                facts.add("Held by", &sources.holder);
                facts.add("SHA-256", sources.sha256);
                facts.add("Size in bytes", sources.bytes.map(|bytes| bytes.get()));
                facts.lines(
                    "Collected",
                    sources.collected.iter().map(|it| [Some(it.date.in_words()), it.by.clone(), it.place.clone()]),
                );
                facts.lines("Chain of custody", sources.custody.iter().map(handover));
            }
        }
        facts
    }
}

/// It keeps an id that is not the authority's own number, because changes are found by comparing these words.
fn record_in_words(record: &SourceRecord) -> String {
    match official_number(record) {
        Some(number) if number == record.id => citation(record),
        _ => format!("{}, recorded as {}", citation(record), record.id),
    }
}

const fn involvement_in_words(involvement: Involvement) -> &'static str {
    match involvement {
        Involvement::Develops => "Development of chemical weapons",
        Involvement::Produces => "Production of chemical weapons",
        Involvement::Acquires => "Acquisition of chemical weapons, or of the means to produce them",
        Involvement::Stockpiles => "Stockpiling of chemical weapons",
        Involvement::Transfers => "Transfer of chemical weapons",
        Involvement::Uses => "Use of chemical weapons, or preparations for it",
        Involvement::Assists => "Assisting or encouraging activities with chemical weapons",
        Involvement::Associated => "Association with those involved in chemical weapons",
    }
}

fn name_parts(name: &Name) -> [Option<String>; 3] {
    [Some(name.full.clone()), Some(words(&name.kind)), (name.quality == NameQuality::Weak).then(|| "weak".into())]
}

fn identifier_parts(number: &Identifier) -> [Option<String>; 4] {
    let forged = number.is_forged().then(|| "FORGED".into());
    [Some(words(&number.kind)), Some(number.value.clone()), number.country.as_ref().map(state), forged]
}

pub(crate) fn measure_row(
    member: MemberId,
    measure: &Measure,
    ended: Option<PartialDate>,
    at: Timestamp,
) -> [String; 5] {
    let imposes: Vec<String> = measure.imposes.iter().map(|kind| words(kind)).collect();
    let status = measure.standing(ended, at).to_string();
    [state(member), imposes.join(", "), measure.legal_act.clone(), measure.from.to_string(), status]
}

pub(crate) fn tie_row(Tie { relation, end, period }: &Tie) -> [String; 3] {
    let [english, ..] = relation.words();
    let entry = end.entry.as_ref().map(|entry| format!("{entry}, {}", end.status.as_str()));
    [english + &period.suffix(), end.name.clone(), entry.unwrap_or_else(|| "Named only".to_owned())]
}

pub(crate) fn addresses(contact: Option<&Contact>) -> Vec<&String> {
    contact.into_iter().flat_map(|it| [&it.post, &it.email, &it.web]).flatten().collect()
}

/// A JSON value without its quotes and brackets.
fn plainly(value: &Value) -> String {
    match value {
        Value::String(text) => text.clone(),
        Value::Array(items) => Vec::from_iter(items.iter().map(plainly)).join(", "),
        Value::Object(fields) => {
            Vec::from_iter(fields.iter().map(|(name, value)| format!("{}: {}", words(name), plainly(value)))).join("; ")
        }
        other => other.to_string(),
    }
}

fn handover(event: &CustodyEvent) -> [Option<String>; 6] {
    let (seal, checked) =
        (event.seal.as_ref().map(|seal| format!("seal {seal}")), event.hash_checked.then(|| "hash checked".into()));
    [
        Some(time(&event.at)),
        Some(format!("from {}", event.from)),
        Some(format!("to {}", event.to)),
        seal,
        checked,
        event.note.clone(),
    ]
}

fn grades(reliability: Option<Reliability>, credibility: Option<u8>) -> Option<String> {
    let grades = [
        reliability.map(|it| format!("reliability {}", words(&it))),
        credibility.map(|it| format!("credibility {it}")),
    ];
    grades.into_iter().flatten().reduce(|first, second| format!("{first}, {second}"))
}

/// A code such as `asset_freeze`, with spaces.
pub(crate) fn words(code: &dyn ToArgument) -> String {
    code.to_argument().unwrap_or_default().replace('_', " ")
}

/// The name of a state, or its code if the name is not known.
pub(crate) fn state(code: impl std::fmt::Display) -> String {
    let code = code.to_string();
    state_name(&code).map_or(code, str::to_owned)
}

pub(crate) fn time(at: &Timestamp) -> String {
    at.to_jiff().strftime("%F %R UTC").to_string()
}

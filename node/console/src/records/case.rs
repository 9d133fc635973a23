//! Shows a proposal in words: the subject and the case against it. `parts/case.html`.

use comity_core::list::consolidated_text::{ConsolidatedText, Detail, MergedDetail};
use comity_core::list::entry_graph::{Period, Relation};
use comity_core::records::proposal::{
    IncidentMention, MeasureSought, Proposal, ProposalRead, PublicPart, Source, SubjectEvent, Translation,
};
use comity_core::subjects::subject::{
    Identifier, Link, Name, NameKind, NameQuality, SourceRecord, Subject, SubjectKind, gender_code,
};
use comity_core::text::word_runs::WordRuns;

use crate::language::texts::{fill, texts};
use crate::language::{Language, plain};
use crate::layout::parts::{Cell, Fact, Run};
use crate::records::summary;

texts! { pub(crate) struct Words {
    who: "Subject", "Personne ou entité visée";
    why: "Statement of case", "Exposé des motifs";
    to_be_completed: "To be completed before tabling:", "À compléter avant le dépôt :";
    kind: "Type", "Catégorie";
    names: "Names", "Noms";
    born: "Date of birth", "Date de naissance";
    founded: "Date founded or built", "Date de création ou de construction";
    birth_place: "Place of birth", "Lieu de naissance";
    nationality: "Nationality", "Nationalité";
    gender: "Gender", "Sexe";
    position: "Position or rank", "Fonction ou grade";
    identifiers: "Identity documents and numbers", "Documents et numéros d’identification";
    address: "Address", "Adresse";
    contact: "Contact details", "Coordonnées";
    programme: "Existing sanctions", "Sanctions existantes";
    link: "Associations", "Liens";
    other_lists: "Other listings", "Inscriptions sur d’autres listes";
    notes: "Remarks", "Remarques";
    involvement: "Involvement with chemical weapons", "Implication en matière d’armes chimiques";
    measures: "Measures sought", "Mesures demandées";
    assessment: "Assessment, never published", "Évaluation, jamais publiée";
    sources: "Sources, never published", "Sources, jamais publiées";
    reliability: "reliability {}", "fiabilité {}";
    credibility: "credibility {}", "crédibilité {}";
    kept: "held at: {}", "lieu de conservation : {}";
    incidents: "Incidents", "Incidents";
    subject_of: "the subject of proposal {}", "la personne ou l’entité visée par la proposition {}";
    labelled: "{}: {}", "{} : {}";
    record: "{}, no. {}", "{}, nº {}";
    language: "Language of the statement", "Langue de l’exposé des motifs";
    translation: "Translation ({}), not authentic", "Traduction ({}), ne faisant pas foi";
    outdated_translation: "Translation ({}) of an earlier statement, out of date",
        "Traduction ({}) d’un exposé antérieur, périmée";
    events: "Proceedings and other events", "Procédures et autres événements";
    from_merged: "From a merged entry", "Repris d’une inscription fusionnée";
    role: "Role: {}", "Rôle : {}";
    attributed: "Attributed by: {}", "Attribution : {}";
} }

/// The public part and, if the reader may see them, the other parts.
#[derive(Debug)]
pub(crate) struct Case {
    pub(crate) words: &'static Words,
    /// The level of its headings.
    pub(crate) level: u8,
    /// Whether it is the text of a case page, whose contents link to its sections.
    pub(crate) has_anchors: bool,
    /// The subject in one line.
    pub(crate) who: String,
    /// What it is accused of, in one line. May be empty.
    pub(crate) involvement: String,
    pub(crate) subject: Vec<Fact>,
    /// The links that are shown in `subject`, which `name_links` needs.
    pub(crate) links: Vec<Link>,
    /// The text, if it has translations, for `mark_outdated`.
    pub(crate) translated: Option<Box<PublicPart>>,
    pub(crate) statement: Vec<Run>,
    pub(crate) reasons: Vec<Fact>,
    /// The assessment, which is not published. Empty if the reader only has the public part.
    pub(crate) assessment: Vec<Run>,
    pub(crate) sources: Vec<Cell>,
    /// For the approver of a share: who does not get the sources. May be empty.
    pub(crate) sources_withheld: String,
}

impl Case {
    pub(crate) fn new(language: Language, part: &PublicPart) -> Self {
        let words = Words::of(language);
        let measure = |measure: &MeasureSought| {
            Cell::from(language.term("imposes", measure.kind.as_str())).note(measure.note.clone().unwrap_or_default())
        };
        let involvement =
            Vec::from_iter(part.involvement.iter().map(|kind| language.term("involvement", kind.as_str())));
        let translations =
            part.translations.iter().map(|it| Fact::new(translation_label(language, it, false), &it.statement_of_case));
        let original = part.language.iter().map(|it| Fact::new(words.language, language.term("language", it.as_str())));
        let reasons = [
            Fact::several(words.involvement, &involvement),
            Fact::several(words.incidents, part.incidents.iter().map(|incident| incident_cell(language, incident))),
            Fact::several(
                words.events,
                SubjectEvent::in_order(&part.events).into_iter().map(|it| event_cell(language, it)),
            ),
            Fact::several(words.measures, part.measures.iter().map(measure)),
        ];
        Self {
            words,
            level: 2,
            has_anchors: false,
            who: summary::who(language, &part.subject),
            involvement: involvement.join(", "),
            subject: subject_facts(language, &part.subject),
            links: part.subject.links.clone(),
            translated: (!part.translations.is_empty()).then(|| Box::new(part.clone())),
            statement: Run::of(&part.statement_of_case.replace(Proposal::TO_BE_COMPLETED, words.to_be_completed), &[]),
            reasons: original.chain(translations).chain(reasons.into_iter().flatten()).collect(),
            assessment: Vec::new(),
            sources: Vec::new(),
            sources_withheld: String::new(),
        }
    }

    /// The whole text of an entry, with what comes from a merger.
    pub(crate) fn of_entry(language: Language, text: &ConsolidatedText) -> Self {
        let mut case = Self::new(language, text);
        let cell = |merged: &MergedDetail| {
            let spelling = match &merged.detail {
                Detail::BirthDate(date) => language.dates(*date),
                Detail::Name(_) | Detail::Identifier(_) => merged.detail.spelling(),
            };
            Cell::from(spelling).note(merged.entry.to_string())
        };
        case.subject.extend(Fact::several(case.words.from_merged, text.merged_details().iter().map(cell)));
        case
    }

    /// A whole proposal, including the parts that are never published.
    pub(crate) fn whole(language: Language, proposal: &Proposal) -> Self {
        Self::released(language, proposal.read_body()).with_sources(language, &proposal.sources)
    }

    /// The parts that a partner receives that may read a proposal.
    pub(crate) fn released(language: Language, body: ProposalRead) -> Self {
        let assessment = body.assessment.as_ref().map(|text| Run::of(text, &[])).unwrap_or_default();
        Self { assessment, ..Self::new(language, &body.into_public_part()) }
    }

    #[must_use]
    pub(crate) fn with_sources(self, language: Language, sources: &[Source]) -> Self {
        Self { sources: sources.iter().map(|source| source_cell(language, source)).collect(), ..self }
    }

    /// Makes it the text of a case page.
    #[must_use]
    pub(crate) fn anchored(self) -> Self {
        Self { has_anchors: true, ..self }
    }

    /// Marks the words that another text has too.
    #[must_use]
    pub(crate) fn mark(mut self, common: &WordRuns) -> Self {
        let cells = self.subject.iter_mut().chain(&mut self.reasons).flat_map(|fact| &mut fact.values);
        for cell in cells.chain(&mut self.sources) {
            *cell = std::mem::take(cell).mark(common);
        }
        for text in [&mut self.statement, &mut self.assessment] {
            let whole: String = text.iter().map(|run| run.text.as_str()).collect();
            *text = Run::of(&whole, &common.places_in(&whole));
        }
        self
    }

    /// Each fact, with its values as lines.
    pub(crate) fn lines(self) -> Vec<(String, Vec<String>)> {
        let line = |cell: &Cell| match cell.note.as_str() {
            "" if !cell.saved.is_empty() => cell.saved.clone(),
            "" => cell.text.clone(),
            note => format!("{} ({note})", cell.text),
        };
        let fact = |fact: &Fact| (fact.label.clone(), fact.values.iter().map(line).collect());
        let statement: String = self.statement.into_iter().map(|run| run.text).collect();
        let why = (self.words.why.to_owned(), vec![statement]);
        self.subject.iter().map(fact).chain([why]).chain(self.reasons.iter().map(fact)).collect()
    }
}

pub(crate) fn source_cell(language: Language, source: &Source) -> Cell {
    let words = Words::of(language);
    let graded = |group: &str, grade: String| format!("{grade} ({})", language.term(group, &grade));
    let details = [
        source.reliability.map(|grade| fill(words.reliability, &[&graded("reliability", format!("{grade:?}"))])),
        source.credibility.map(|grade| fill(words.credibility, &[&graded("credibility", grade.to_string())])),
        source.locator.as_ref().map(|place| fill(words.kept, &[place])),
    ];
    Cell::from(&source.description).note(details.into_iter().flatten().collect::<Vec<_>>().join(", "))
}

pub(crate) fn incident_cell(language: Language, incident: &IncidentMention) -> Cell {
    let country = incident.country.map(|country| language.member(country.as_str()).to_owned());
    let parts = [Some(language.dates(incident.date)), Some(incident.place.clone()), country, incident.agent.clone()];
    let line = parts.into_iter().flatten().collect::<Vec<_>>().join(", ");
    let words = Words::of(language);
    let roles = Vec::from_iter(incident.roles.iter().map(|role| language.term("attack_role", role.as_str())));
    let notes = [
        (!roles.is_empty()).then(|| fill(words.role, &[&roles.join(", ")])),
        incident.attributed_by.as_ref().map(|body| fill(words.attributed, &[body])),
        incident.finding.clone(),
    ];
    Cell::from(line).note(Vec::from_iter(notes.into_iter().flatten()).join(". "))
}

/// A relation with its dates: `Commands (2013 – June 2015)`.
pub(crate) fn dated(language: Language, relation: &Relation, period: Period) -> String {
    let dates = period.words(|date| language.date(date)).into_iter().nth(language as usize);
    language.relation(relation) + &dates.filter(|it| !it.is_empty()).map(|it| format!(" ({it})")).unwrap_or_default()
}

pub(crate) fn event_cell(language: Language, event: &SubjectEvent) -> Cell {
    let (date, kind) = (language.date(event.date), language.term("subject_event", event.kind.as_str()));
    Cell::from(fill(Words::of(language).labelled, &[&date, &kind])).note(event.source().join(", "))
}

/// The fields of a subject that have a value.
pub(crate) fn subject_facts(language: Language, subject: &Subject) -> Vec<Fact> {
    let words = Words::of(language);
    let born = if subject.kind == SubjectKind::Person { words.born } else { words.founded };
    let craft = subject.craft.iter().flat_map(|craft| {
        [
            ("call_sign", &craft.call_sign),
            ("type", &craft.craft_type),
            ("tonnage", &craft.tonnage),
            ("gross_tonnage", &craft.gross_tonnage),
            ("flag", &craft.flag),
            ("owner", &craft.owner),
        ]
    });
    let craft = craft.filter_map(|(code, value)| Some(Fact::new(language.term("craft", code), value.as_ref()?)));
    let link = |link: &Link| {
        let relation = dated(language, &Relation::of(link.relation.as_str()), link.period());
        if let Some(proposal) = link.proposal() {
            let other = fill(words.subject_of, &[&proposal.to_string()]);
            return Cell::from(fill(words.labelled, &[&relation, &other]));
        }
        let record = link
            .record
            .as_ref()
            .filter(|_| link.has_name())
            .map(|record| source_record(language, record))
            .unwrap_or_default();
        Cell::from(fill(words.labelled, &[&relation, &link.name])).note(record)
    };
    let address = |address: &comity_core::subjects::subject::Address| {
        Cell::from(language.address(address)).note(address.remark.clone().unwrap_or_default())
    };
    let facts = [
        Fact::several(words.kind, [language.term("kind", subject.kind.as_str())]),
        Fact::several(words.names, subject.names.iter().map(|name| name_cell(language, name))),
        Fact::several(born, subject.birth_dates.iter().map(|date| language.dates(*date))),
        Fact::several(words.birth_place, &subject.birth_places),
        Fact::several(words.nationality, subject.nationalities.iter().map(|code| language.member(code.as_str()))),
        Fact::several(words.gender, subject.gender.iter().map(|written| gender(language, written))),
        Fact::several(words.position, &subject.positions),
        Fact::several(words.identifiers, subject.identifiers.iter().map(|number| identifier(language, number))),
        Fact::several(words.address, subject.addresses.iter().map(address)),
        Fact::several(
            words.contact,
            subject
                .contacts
                .iter()
                .map(|it| fill(words.labelled, &[&language.term("contact", it.kind.as_str()), &it.value])),
        ),
        Fact::several(words.programme, subject.programmes.iter().map(|it| format!("{} {}", it.authority, it.code))),
        Fact::several(words.link, subject.links.iter().map(link)),
        Fact::several(words.other_lists, subject.source_records.iter().map(|record| source_record(language, record))),
        Fact::several(words.notes, &subject.notes),
    ];
    facts.into_iter().flatten().chain(craft).collect()
}

/// `United States (OFAC SDN), no. 9352`
pub(crate) fn source_record(language: Language, record: &SourceRecord) -> String {
    match (record.entry(), language.known_term("official_list", record.list.as_str())) {
        (Some(entry), _) => entry.to_string(),
        (None, Some(list)) => fill(Words::of(language).record, &[list, &record.id]),
        (None, None) => fill(Words::of(language).record, &[record.list.as_str(), &record.id]),
    }
}

/// A French word is translated too. It is published as it was written, so a comparison shows it that way.
fn gender(language: Language, written: &str) -> Cell {
    let translated = |code| Cell::from(language.term("gender", code));
    match (gender_code(written), plain(written).as_str()) {
        (Some(code), _) => translated(code),
        (None, "homme" | "masculin") => translated("male").saved(written),
        (None, "femme" | "feminin") => translated("female").saved(written),
        (None, _) => Cell::from(written),
    }
}

fn name_cell(language: Language, name: &Name) -> Cell {
    let kind = match name.kind {
        NameKind::Primary => "primary",
        NameKind::Alias => "alias",
        NameKind::Former => "former",
        NameKind::Current => "current",
    };
    let mut details = vec![language.term("name", kind)];
    if name.quality == NameQuality::Weak {
        details.push(language.term("quality", "weak"));
    }
    Cell::from(&name.full).note(details.join(", "))
}

fn identifier(language: Language, number: &Identifier) -> Cell {
    let kind = language.term("identifier", number.kind.as_str());
    let scheme = number.scheme.as_ref().map(|scheme| format!(" ({scheme})")).unwrap_or_default();
    let country = number.country.map(|country| language.member(country.as_str()).to_owned());
    let label = format!("{kind}{scheme}");
    Cell::from(fill(Words::of(language).labelled, &[&label, &number.value])).note(country.unwrap_or_default())
}

pub(crate) fn translation_label(language: Language, translation: &Translation, is_outdated: bool) -> String {
    let words = Words::of(language);
    let text = if is_outdated { words.outdated_translation } else { words.translation };
    fill(text, &[&language.term("language", translation.language.as_str())])
}

#[cfg(test)]
mod tests {
    use comity_core::subjects::subject::NameKind;
    use comity_core::values::edtf::DateRange;

    use super::*;

    fn part(names: &[&str], statement: &str) -> PublicPart {
        let mut subject = Subject::new(SubjectKind::Person);
        let name = |full: &&str| Name {
            full: (*full).to_owned(),
            kind: NameKind::Alias,
            quality: NameQuality::Strong,
            script: None,
            language: None,
        };
        subject.names = names.iter().map(name).collect();
        subject.birth_dates = vec!["1961".parse::<DateRange>().unwrap()];
        let statement_of_case = statement.to_owned();
        PublicPart::new(subject, statement_of_case)
    }

    #[test]
    fn a_french_gender_is_translated_and_its_correction_is_a_change() {
        let [old, new] = ["Homme", "male"].map(|written| {
            assert_eq!(gender(Language::English, written).text, "Male");
            let mut part = part(&["A"], "He signed.");
            part.subject.gender = Some(written.to_owned());
            part
        });
        assert_ne!(Case::new(Language::English, &old).lines(), Case::new(Language::English, &new).lines());
    }

    #[test]
    fn the_note_on_an_unfinished_text_is_translated() {
        let unfinished = part(&["A"], &format!("{} les motifs.", Proposal::TO_BE_COMPLETED));
        let shown = &Case::new(Language::French, &unfinished).statement[0].text;
        assert!(shown.starts_with("À compléter") && shown.ends_with(": les motifs."), "{shown}");
    }
}

//! The form of a proposal. `read.rs` reads it.

use comity_core::marking::{Caveat, Handling, Marking, Tier};
use comity_core::proposal::{IncidentMention, Involvement, Proposal, Source};
use comity_core::subject::{Name, NameKind, SubjectKind};

use super::further;
use super::lines::write;
use crate::parts::{Choice, Field, Item, Section};
use crate::problem::Problem;
use crate::roster;
use crate::texts::{fill, texts};
use crate::visit::Visit;

texts! { struct Words {
    who: "Who it is about", "De qui il s’agit";
    who_hint: "All of this is published once the states have adopted it.", "Tout ceci est publié une fois que les États l’ont adopté.";
    kind: "What is it?", "De quoi s’agit-il ?";
    name: "Name under which it would be designated", "Nom sous lequel la désignation serait faite";
    names: "Other names", "Autres noms";
    names_hint: "One a line, in any script.", "Un par ligne, dans n’importe quelle écriture.";
    born: "Born, founded or built", "Naissance, création ou construction";
    born_hint: "One a line, as precise as you know: 7 February 1961, February 1961, about 1961, between 1960 and 1962.", "Une par ligne, aussi précise que possible : 7 février 1961, février 1961, vers 1961, entre 1960 et 1962.";
    birth_places: "Place of birth", "Lieu de naissance";
    nationalities: "Nationality", "Nationalité";
    nationalities_hint: "One country a line, such as Syria.", "Un pays par ligne, par exemple Syrie.";
    positions: "Functions and ranks", "Fonctions et grades";
    one_a_line: "One a line.", "Un par ligne.";
    identifiers: "Numbers and documents", "Numéros et documents";
    identifiers_hint: "One a line: what it is, the number, and who issued it, such as Passport: 000478882, Syria.", "Un par ligne : ce que c’est, le numéro et qui l’a délivré, par exemple Passeport : 000478882, Syrie.";
    addresses: "Addresses", "Adresses";
    addresses_hint: "One a line: street, city, country.", "Une par ligne : rue, ville, pays.";
    why: "Why", "Pourquoi";
    involvement: "What is its involvement with chemical weapons?", "Quelle est son implication en matière d’armes chimiques ?";
    statement: "Statement of case, written for publication", "Exposé des motifs, rédigé pour publication";
    statement_hint: "You can leave this empty and finish it later. The states cannot decide before it is written.", "Vous pouvez laisser ceci vide et le terminer plus tard. Les États ne peuvent pas décider avant que ce soit rédigé.";
    measures: "What do you ask the states to impose?", "Que demandez-vous aux États d’imposer ?";
    incident: "Incident {}", "Incident {}";
    incident_hint: "Leave this empty if there is none. After saving there is room for one more.", "Laissez vide s’il n’y en a pas. Après l’enregistrement, il y a de la place pour un autre.";
    when: "When", "Date";
    place: "Where", "Lieu";
    country: "Country", "Pays";
    agent: "What was used, such as sarin", "Ce qui a été employé, par exemple le sarin";
    finding: "Who found what: a report and its paragraph", "Qui a constaté quoi : un rapport et son paragraphe";
    secret: "What is never published", "Ce qui n’est jamais publié";
    assessment: "Your assessment", "Votre évaluation";
    assessment_hint: "For partners whom your policies let read it.", "Pour les partenaires autorisés par vos politiques de partage.";
    source: "Source {}", "Source {}";
    source_hint: "Only for those whom you let see sources.", "Seulement pour ceux que vous autorisez à voir les sources.";
    description: "What it is", "Ce que c’est";
    reliability: "How reliable is the source?", "Quelle est la fiabilité de la source ?";
    credibility: "How credible is what it says?", "Quelle est la crédibilité de ce qu’elle dit ?";
    not_specified: "not specified", "non précisé";
    locator: "Where you keep it", "Où vous la conservez";
    marking: "Who may have this proposal at all", "Qui peut avoir cette proposition";
    marking_hint: "This covers everything on this page until it is published.", "Cela couvre tout ce qui figure sur cette page jusqu’à sa publication.";
    tier: "How much harm would it do in the wrong hands?", "Quel tort causerait-elle en de mauvaises mains ?";
    releasable: "To whom may it go?", "À qui peut-elle aller ?";
    releasable_hint: "Choose nobody to keep it in your own ministry. Nothing is sent by choosing: you share it with partners later.", "Ne choisissez personne pour la garder dans votre ministère. Rien n’est envoyé par ce choix : vous la partagez avec des partenaires plus tard.";
    caveats: "Onward release", "Transmission à un tiers";
    orcon: "No onward release without our consent", "Aucune transmission à un tiers sans notre accord";
    handling: "May it be used in court?", "Peut-elle être utilisée en justice ?";
    free: "Yes", "Oui";
    with_consent: "Only with our consent", "Seulement avec notre accord";
    never: "Never", "Jamais";
} }

/// The most frequent measures.
const USUAL: [&str; 4] = ["asset_freeze", "travel_ban", "funds_ban", "arms_embargo"];

/// The whole form, with the values of a proposal.
pub(super) async fn sections(visit: &Visit, proposal: &Proposal) -> Result<Vec<Section>, Problem> {
    let words = Words::of(visit.language);
    let mut sections = vec![Section::new(words.who, words.who_hint, who(visit, proposal))];
    sections.push(further::section(visit, &proposal.subject));
    sections.push(Section::new(words.why, "", why(visit, proposal)));
    for at in 0..=proposal.incidents.len() {
        let title = fill(words.incident, &[&(at + 1).to_string()]);
        sections.push(Section::new(title, words.incident_hint, incident(visit, at, proposal.incidents.get(at))));
    }
    let assessment = text(visit, "assessment", words.assessment, proposal.assessment.clone().unwrap_or_default());
    let assessment = vec![Item::Field(assessment.hint(words.assessment_hint).rows(6))];
    sections.push(Section::new(words.secret, "", assessment));
    for at in 0..=proposal.sources.len() {
        let title = fill(words.source, &[&(at + 1).to_string()]);
        sections.push(Section::new(title, words.source_hint, source(visit, at, proposal.sources.get(at))));
    }
    sections.push(Section::new(words.marking, words.marking_hint, marking(visit, &proposal.marking).await?));
    Ok(sections)
}

fn text(visit: &Visit, name: &str, label: &str, value: impl Into<String>) -> Field {
    visit.field(name, label).value(value)
}

/// A choice, selected if the proposal has it.
fn choice(value: &str, label: impl Into<String>, is_chosen: bool) -> Choice {
    let choice = Choice::new(value, label);
    if is_chosen { choice.chosen() } else { choice }
}

fn who(visit: &Visit, proposal: &Proposal) -> Vec<Item> {
    let (language, words, subject) = (visit.language, Words::of(visit.language), &proposal.subject);
    let kinds = [
        SubjectKind::Person,
        SubjectKind::Organization,
        SubjectKind::Vessel,
        SubjectKind::Aircraft,
        SubjectKind::PublicBody,
    ];
    let kinds = kinds.map(|kind| choice(kind.as_str(), language.term("kind", kind.as_str()), kind == subject.kind));
    let others: Vec<Name> = subject.names.iter().filter(|name| name.kind != NameKind::Primary).cloned().collect();
    let lines = |name: &str, label: &str, hint: &str, value: String| {
        Item::Field(text(visit, name, label, value).hint(hint).rows(3))
    };
    vec![
        Item::Choices(visit.choices("subject.kind", words.kind, kinds.into())),
        Item::Field(text(visit, "primary_name", words.name, subject.primary_name())),
        lines("subject.names", words.names, words.names_hint, write(language, &others)),
        lines("subject.birth_dates", words.born, words.born_hint, write(language, &subject.birth_dates)),
        lines("subject.birth_places", words.birth_places, words.one_a_line, write(language, &subject.birth_places)),
        lines(
            "subject.nationalities",
            words.nationalities,
            words.nationalities_hint,
            write(language, &subject.nationalities),
        ),
        lines("subject.positions", words.positions, words.one_a_line, write(language, &subject.positions)),
        lines("subject.identifiers", words.identifiers, words.identifiers_hint, write(language, &subject.identifiers)),
        lines("subject.addresses", words.addresses, words.addresses_hint, write(language, &subject.addresses)),
    ]
}

/// The written part of a statement. A draft may end with a sentence which says that the text is incomplete.
pub(super) fn written(statement: &str) -> &str {
    statement.split(Proposal::TO_BE_COMPLETED).next().unwrap_or_default().trim()
}

fn why(visit: &Visit, proposal: &Proposal) -> Vec<Item> {
    let (language, words) = (visit.language, Words::of(visit.language));
    let involvement = Involvement::ALL
        .map(|it| choice(it.as_str(), language.term("involvement", it.as_str()), proposal.involvement.contains(&it)));
    let asked = proposal.measures.iter().map(|measure| measure.kind.as_str());
    let mut kinds: Vec<&str> = USUAL.to_vec();
    kinds.extend(asked.clone().filter(|kind| !USUAL.contains(kind)));
    let measures = kinds
        .into_iter()
        .map(|kind| choice(kind, language.term("imposes", kind), asked.clone().any(|asked| asked == kind)));
    let statement = text(visit, "statement_of_case", words.statement, written(&proposal.statement_of_case));
    vec![
        Item::Choices(visit.choices("involvement", words.involvement, involvement.into()).many()),
        Item::Field(statement.hint(words.statement_hint).rows(10)),
        Item::Choices(visit.choices("measures", words.measures, measures.collect()).many()),
    ]
}

fn incident(visit: &Visit, at: usize, incident: Option<&IncidentMention>) -> Vec<Item> {
    let (language, words) = (visit.language, Words::of(visit.language));
    let country = incident.and_then(|it| it.country).map(|country| language.member(country.as_str()).to_owned());
    let fields = [
        ("date", words.when, incident.map(|it| language.dates(it.date))),
        ("place", words.place, incident.map(|it| it.place.clone())),
        ("country", words.country, country),
        ("agent", words.agent, incident.and_then(|it| it.agent.clone())),
        ("finding", words.finding, incident.and_then(|it| it.finding.clone())),
    ];
    let field = |(name, label, value): (&str, &str, Option<String>)| {
        Item::Field(text(visit, &format!("incidents[{at}].{name}"), label, value.unwrap_or_default()))
    };
    fields.into_iter().map(field).collect()
}

fn source(visit: &Visit, at: usize, source: Option<&Source>) -> Vec<Item> {
    let words = Words::of(visit.language);
    let name = |field: &str| format!("sources[{at}].{field}");
    let value = |value: Option<&String>| value.cloned().unwrap_or_default();
    let graded = |field: &str, label: &str, grades: &[&str], chosen: String| {
        let grades =
            std::iter::once(choice("", words.not_specified, chosen.is_empty())).chain(grades.iter().map(|grade| {
                let label = format!("{grade} – {}", visit.language.term(field, grade));
                choice(grade, label, *grade == chosen)
            }));
        Item::Select(visit.choices(&name(field), label, grades.collect()))
    };
    let reliability = source.and_then(|source| source.reliability).map(|grade| format!("{grade:?}"));
    let credibility = source.and_then(|source| source.credibility).map(|grade| grade.to_string());
    let description = value(source.map(|source| &source.description));
    let locator = value(source.and_then(|source| source.locator.as_ref()));
    vec![
        Item::Field(text(visit, &name("description"), words.description, description).rows(2)),
        graded("reliability", words.reliability, &["A", "B", "C", "D", "E", "F"], reliability.unwrap_or_default()),
        graded("credibility", words.credibility, &["1", "2", "3", "4", "5", "6"], credibility.unwrap_or_default()),
        Item::Field(text(visit, &name("locator"), words.locator, locator)),
    ]
}

/// The fields of a marking.
pub(super) async fn marking(visit: &Visit, marking: &Marking) -> Result<Vec<Item>, Problem> {
    let (language, words) = (visit.language, Words::of(visit.language));
    let tiers = Tier::ALL.map(|tier| {
        let it = choice(tier.as_str(), language.term("tier", tier.as_str()), tier == marking.tier);
        it.note(language.term("harm", tier.as_str()))
    });
    let mut parties = roster::others(visit).await?;
    // States that left the coalition stay in the marking until a person removes them.
    let former: Vec<_> = marking.releasable_to.iter().copied().filter(|party| !parties.contains(party)).collect();
    parties.extend(former);
    let parties = parties
        .iter()
        .map(|party| choice(party.as_str(), language.member(party.as_str()), marking.releasable_to.contains(party)));
    let orcon = vec![choice("orcon", words.orcon, marking.caveats.contains(&Caveat::Orcon))];
    let handling =
        [(Handling::Free, words.free), (Handling::WithConsent, words.with_consent), (Handling::Never, words.never)];
    let handling = handling.map(|(handling, label)| choice(handling.as_str(), label, handling == marking.handling));
    Ok(vec![
        Item::Choices(visit.choices("marking.tier", words.tier, tiers.into())),
        Item::Choices(
            visit
                .choices("marking.releasable_to", words.releasable, parties.collect())
                .hint(words.releasable_hint)
                .many(),
        ),
        Item::Choices(visit.choices("marking.caveats", words.caveats, orcon).many()),
        Item::Choices(visit.choices("marking.handling", words.handling, handling.into())),
    ])
}

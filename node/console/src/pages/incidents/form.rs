//! The pages of an incident's task list.

use comity_core::records::document::{Attribution, Document, Incident};
use comity_core::records::proposal::IncidentMention;

use crate::language::Language;
use crate::language::texts::texts;
use crate::pages::editor::input::{Group, Input};
use crate::pages::editor::reader::FormReader;
use crate::pages::editor::step::{Draft, EditorContext, State, Step};
use crate::pages::editor::{marking, occurrence, sources};

texts! { pub(super) struct Words {
    list: "Incidents", "Incidents";
    readers: "Not published. Partners read it only if you share the incident with them.", "Contenu non publié. Les partenaires n’y ont accès que si vous partagez l’incident avec eux.";
    facts: "What happened", "Les faits";
    title: "Title", "Titre";
    title_hint: "For example, Attack on Tellban, 4 April 2017.", "Par exemple : Attaque de Tellban du 4 avril 2017.";
    no_title: "Enter a title for the incident.", "Saisissez le titre de l’incident.";
    description: "Description", "Description";
    attributions: "Attribution of responsibility", "Attribution de la responsabilité";
    numbered: "Attribution {}", "Attribution {}";
    new: "Add an attribution", "Ajouter une attribution";
    to: "Party held responsible", "Responsable désigné";
    by: "Attributed by", "Auteur de l’attribution";
    by_hint: "For example, the OPCW Investigation and Identification Team.", "Par exemple : l’Équipe d’enquête et d’identification de l’OIAC.";
    date: "Date of the attribution", "Date de l’attribution";
    no_to: "Enter who is held responsible.", "Indiquez qui est tenu pour responsable.";
    no_by: "Enter who made the attribution.", "Indiquez l’auteur de l’attribution.";
} }

impl Draft for Incident {
    const PATH: &'static str = "/incidents";
    const STEPS: &'static [Step<Self>] = &[
        Step {
            name: "facts",
            title: |language| Words::of(language).facts,
            readers: |language| Words::of(language).readers,
            state: |_| State::Completed,
            groups: |editor, incident| vec![Group::plain(facts(editor.context.language, Some(incident)))],
            read: |reader, incident| {
                if let Some(read) = read_facts(reader, incident.marking.clone()) {
                    *incident = Incident {
                        attributions: incident.attributions.clone(),
                        sources: incident.sources.clone(),
                        ..read
                    };
                }
            },
        },
        Step {
            name: "attributions",
            title: |language| Words::of(language).attributions,
            readers: |language| Words::of(language).readers,
            state: |incident| State::optional(incident.attributions.is_empty()),
            groups: attributions,
            read: |reader, incident| {
                incident.attributions = reader.items("attributions", |reader, at| Some(attribution(reader, at)))
            },
        },
        Step {
            name: "sources",
            title: |language| sources::Words::of(language).title,
            readers: |language| sources::Words::of(language).readers,
            state: |incident| State::optional(incident.sources.is_empty()),
            groups: |editor, incident| sources::groups(editor, &incident.sources),
            read: |reader, incident| incident.sources = sources::read(reader),
        },
        Step {
            name: marking::PAGE,
            title: |language| marking::Words::of(language).title,
            readers: |language| marking::Words::of(language).readers,
            state: |_| State::Completed,
            groups: |editor, incident| marking::groups(editor.context.language, &editor.parties, &incident.marking),
            read: |reader, incident| marking::read_into(reader, &mut incident.marking),
        },
    ];

    fn name(&self) -> &str {
        &self.title
    }

    fn list_title(language: Language) -> &'static str {
        Words::of(language).list
    }

    fn into_document(self) -> Document {
        Document::Incident(self)
    }
}

pub(super) fn facts(language: Language, incident: Option<&Incident>) -> Vec<Input> {
    let words = Words::of(language);
    let mut inputs =
        vec![Input::line("title", words.title, incident.map_or("", |it| it.title.as_str())).hint(words.title_hint)];
    inputs.extend(occurrence::inputs(language, "", incident.map(occurrence::of).as_ref()));
    let description = incident.and_then(|it| it.description.as_deref()).unwrap_or_default();
    inputs.push(Input::text("description", words.description, 6, description));
    inputs
}

/// An incident without attributions and sources. `None` after an error in the date.
pub(super) fn read_facts(reader: &mut FormReader, marking: comity_core::Marking) -> Option<Incident> {
    let title = reader.required("title", Words::of(reader.language).no_title);
    let IncidentMention { date, place, country, agent, .. } = occurrence::read(reader, "")?;
    let description = reader.optional("description");
    Some(Incident {
        title,
        marking,
        date,
        place,
        country,
        agent,
        description,
        attributions: Vec::new(),
        sources: Vec::new(),
    })
}

fn attributions(editor: &EditorContext<'_>, incident: &Incident) -> Vec<Group> {
    let language = editor.context.language;
    let (words, labels) = (Words::of(language), occurrence::Words::of(language));
    editor.items("attributions", [words.numbered, words.new], &incident.attributions, |at, it| {
        let date = it.and_then(|it| it.date).map(|date| language.dates(date));
        let finding = it.and_then(|it| it.finding.as_deref());
        vec![
            Input::line(&format!("{at}.to"), words.to, it.map_or("", |it| it.to.as_str())),
            Input::line(&format!("{at}.by"), words.by, it.map_or("", |it| it.by.as_str())).hint(words.by_hint),
            Input::line(&format!("{at}.date"), words.date, date.unwrap_or_default()),
            Input::text(&format!("{at}.finding"), labels.finding, 2, finding.unwrap_or_default())
                .hint(labels.finding_hint),
        ]
    })
}

fn attribution(reader: &mut FormReader, at: &str) -> Attribution {
    let words = Words::of(reader.language);
    Attribution {
        to: reader.required(&format!("{at}.to"), words.no_to),
        by: reader.required(&format!("{at}.by"), words.no_by),
        date: reader.value(&format!("{at}.date")),
        finding: reader.optional(&format!("{at}.finding")),
    }
}

//! The fields of the sources of a proposal or an incident.

use comity_core::proposal::Source;

use super::input::{Group, Input};
use super::reader::Reader;
use super::step::Context;
use crate::parts::Choice;
use crate::texts::texts;

texts! { pub(crate) struct Words {
    title: "Sources", "Sources";
    readers: "Never published. Shared only with partners whom your sharing policy allows to see sources.", "Jamais publiées. Communiquées aux seuls partenaires que votre politique de partage autorise à consulter les sources.";
    numbered: "Source {}", "Source {}";
    new: "Add a source", "Ajouter une source";
    description: "Description", "Description";
    reliability: "Reliability of the source", "Fiabilité de la source";
    credibility: "Credibility of the information", "Crédibilité de l’information";
    not_graded: "Not graded", "Non cotée";
    locator: "File reference or location", "Cote ou lieu de conservation";
    missing: "Enter a description of the source.", "Saisissez une description de la source.";
} }

pub(crate) fn groups(context: &Context<'_>, sources: &[Source]) -> Vec<Group> {
    let (language, words) = (context.visit.language, Words::of(context.visit.language));
    context.items("sources", [words.numbered, words.new], sources, |at, source| {
        let graded = |field: &str, label: &str, grades: [&str; 6], chosen: Option<String>| {
            let grades = grades.map(|grade| Choice::new(grade, format!("{grade} – {}", language.term(field, grade))));
            let choices = [Choice::new("", words.not_graded)].into_iter().chain(grades).collect();
            Input::select(&format!("{at}.{field}"), label, choices, &chosen.unwrap_or_default())
        };
        let reliability = source.and_then(|source| source.reliability).map(|grade| format!("{grade:?}"));
        let credibility = source.and_then(|source| source.credibility).map(|grade| grade.to_string());
        vec![
            Input::text(
                &format!("{at}.description"),
                words.description,
                3,
                source.map_or("", |it| it.description.as_str()),
            ),
            graded("reliability", words.reliability, ["A", "B", "C", "D", "E", "F"], reliability),
            graded("credibility", words.credibility, ["1", "2", "3", "4", "5", "6"], credibility),
            Input::line(
                &format!("{at}.locator"),
                words.locator,
                source.and_then(|it| it.locator.as_deref()).unwrap_or_default(),
            ),
        ]
    })
}

pub(crate) fn read(reader: &mut Reader) -> Vec<Source> {
    reader.items("sources", |reader, at| {
        Some(Source {
            description: reader.required(&format!("{at}.description"), Words::of(reader.language).missing),
            reliability: serde_json::from_value(reader.typed.get(&format!("{at}.reliability")).into()).ok(),
            credibility: reader.typed.get(&format!("{at}.credibility")).parse().ok(),
            locator: reader.optional(&format!("{at}.locator")),
        })
    })
}

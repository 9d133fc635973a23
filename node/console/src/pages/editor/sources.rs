//! The fields of the sources of a proposal or an incident.

use comity_core::records::proposal::{Reliability, Source};

use super::input::{Group, Input};
use super::reader::FormReader;
use super::step::EditorContext;
use crate::language::Language;
use crate::language::texts::texts;
use crate::layout::parts::Choice;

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

pub(crate) fn groups(editor: &EditorContext<'_>, sources: &[Source]) -> Vec<Group> {
    let (language, words) = (editor.context.language, Words::of(editor.context.language));
    editor.items("sources", [words.numbered, words.new], sources, |at, source| {
        let [reliability, credibility] = grade_inputs(
            language,
            &format!("{at}."),
            source.map_or((None, None), |it| (it.reliability, it.credibility)),
        );
        vec![
            Input::text(
                &format!("{at}.description"),
                words.description,
                3,
                source.map_or("", |it| it.description.as_str()),
            ),
            reliability,
            credibility,
            Input::line(
                &format!("{at}.locator"),
                words.locator,
                source.and_then(|it| it.locator.as_deref()).unwrap_or_default(),
            ),
        ]
    })
}

pub(crate) fn read(reader: &mut FormReader) -> Vec<Source> {
    reader.items("sources", |reader, at| {
        let (reliability, credibility) = read_grades(reader, &format!("{at}."));
        Some(Source {
            description: reader.required(&format!("{at}.description"), Words::of(reader.language).missing),
            reliability,
            credibility,
            locator: reader.optional(&format!("{at}.locator")),
        })
    })
}

/// The reliability of a source, and the credibility of its information.
type Grades = (Option<Reliability>, Option<u8>);

/// The names of the fields begin with `prefix`.
pub(crate) fn grade_inputs(language: Language, prefix: &str, (reliability, credibility): Grades) -> [Input; 2] {
    let words = Words::of(language);
    let graded = |field: &str, label: &str, grades: [&str; 6], chosen: Option<String>| {
        let grades = grades.map(|grade| Choice::new(grade, format!("{grade} – {}", language.term(field, grade))));
        let choices = [Choice::new("", words.not_graded)].into_iter().chain(grades).collect();
        Input::select(&format!("{prefix}{field}"), label, choices, &chosen.unwrap_or_default())
    };
    let (reliability, credibility) = (reliability.map(|it| format!("{it:?}")), credibility.map(|it| it.to_string()));
    [
        graded("reliability", words.reliability, ["A", "B", "C", "D", "E", "F"], reliability),
        graded("credibility", words.credibility, ["1", "2", "3", "4", "5", "6"], credibility),
    ]
}

pub(crate) fn read_grades(reader: &FormReader, prefix: &str) -> Grades {
    let typed = |field: &str| reader.typed.get(&format!("{prefix}{field}"));
    (serde_json::from_value(typed("reliability").into()).ok(), typed("credibility").parse().ok())
}

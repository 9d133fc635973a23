//! The fields for the language of a statement of case, and for its translations.

use comity_core::records::proposal::{Proposal, Translation};
use comity_core::subjects::subject::Slug;

use crate::language::Language;
use crate::language::texts::texts;
use crate::pages::editor::input::{Group, Input};
use crate::pages::editor::reader::FormReader;
use crate::pages::editor::step::EditorContext;

texts! { struct Words {
    original: "Language of the statement (optional)", "Langue de l’exposé des motifs (facultatif)";
    numbered: "Translation {}", "Traduction {}";
    new: "Add a translation of the statement", "Ajouter une traduction de l’exposé des motifs";
    language: "Language of the translation", "Langue de la traduction";
    hint: "A name such as French or Arabic, or a code such as ka.",
        "Un nom tel qu’anglais ou arabe, ou un code tel que ka.";
    unknown: "Enter the language’s code of two letters, such as fr.",
        "Saisissez le code à deux lettres de la langue, par exemple en.";
    text: "Translation", "Traduction";
    text_hint: "It is published with the statement. Revise it whenever you change the statement.",
        "Elle est publiée avec l’exposé des motifs. Révisez-la à chaque modification de celui-ci.";
    no_text: "Enter the translation.", "Saisissez la traduction.";
} }

pub(super) fn groups(editor: &EditorContext<'_>, proposal: &Proposal) -> Vec<Group> {
    let (language, words) = (editor.context.language, Words::of(editor.context.language));
    let input = |field: &str, label, code: Option<&Slug>| {
        let code = code.map_or("", Slug::as_str);
        Input::line(field, label, language.known_term("language", code).unwrap_or(code)).hint(words.hint)
    };
    let mut groups = editor.items("translations", [words.numbered, words.new], &proposal.translations, |at, it| {
        let text = it.map_or("", |it| it.statement_of_case.as_str());
        vec![
            input(&format!("{at}.language"), words.language, it.map(|it| &it.language)),
            Input::text(&format!("{at}.statement_of_case"), words.text, 6, text).hint(words.text_hint),
        ]
    });
    groups.insert(0, Group::plain(vec![input("language", words.original, proposal.language.as_ref())]));
    groups
}

pub(super) fn read(reader: &mut FormReader, proposal: &mut Proposal) {
    proposal.language = reader.optional("language").and_then(|_| language(reader, "language"));
    proposal.translations = reader.items("translations", |reader, at| {
        let language = language(reader, &format!("{at}.language"));
        let statement_of_case = reader.required(&format!("{at}.statement_of_case"), Words::of(reader.language).no_text);
        Some(Translation { language: language?, statement_of_case })
    });
}

/// Reads a language by its name or its code. `None` after an error.
fn language(reader: &mut FormReader, field: &str) -> Option<Slug> {
    let typed = reader.typed.get(field).to_lowercase();
    let code = Language::term_code("language", &typed).unwrap_or(&typed).parse().ok().filter(Translation::is_language);
    if code.is_none() {
        reader.wrong(field, Words::of(reader.language).unknown);
    }
    code
}

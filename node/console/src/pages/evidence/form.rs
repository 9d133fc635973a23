//! The pages of an evidence reference's task list. Its fingerprint and its handovers never change.

use comity_core::records::document::{Document, Evidence};

use crate::language::Language;
use crate::language::texts::texts;
use crate::pages::editor::input::{Group, Input};
use crate::pages::editor::reader::FormReader;
use crate::pages::editor::step::{Draft, EditorContext, State, Step};
use crate::pages::editor::{marking, sources};
use crate::pages::related;

texts! { pub(super) struct Words {
    about: "Description", "Description";
    readers: "Never published. Partners read it only if you share the reference with them. The fingerprint cannot be \
        changed: register another file as a new reference.",
        "Jamais publiée. Les partenaires n’y ont accès que si vous partagez la référence avec eux. L’empreinte n’est \
        pas modifiable : un autre fichier fait l’objet d’une nouvelle référence.";
    name: "Title", "Intitulé";
    no_name: "Enter a title.", "Saisissez un intitulé.";
    material: "What type of material is it?", "De quel type de pièce s’agit-il ?";
    description: "What does it show?", "Que montre-t-elle ?";
    holder: "Who holds it?", "Qui la détient ?";
    holder_hint: "Only partners who may see your sources can read this.",
        "Seuls les partenaires autorisés à voir vos sources peuvent lire cette mention.";
    locator: "Where is it kept?", "Où est-elle conservée ?";
    locator_hint: "This never leaves your ministry.", "Cette mention ne quitte jamais votre ministère.";
} }

impl Draft for Evidence {
    const PATH: &'static str = "/evidence";
    const STEPS: &'static [Step<Self>] = &[
        Step {
            name: "description",
            title: |language| Words::of(language).about,
            readers: |language| Words::of(language).readers,
            state: |_| State::Completed,
            groups: description,
            read: read_description,
        },
        Step {
            name: marking::PAGE,
            title: |language| marking::Words::of(language).title,
            readers: |language| marking::Words::of(language).readers,
            state: |_| State::Completed,
            groups: |editor, evidence| marking::groups(editor.context.language, &editor.parties, &evidence.marking),
            read: |reader, evidence| marking::read_into(reader, &mut evidence.marking),
        },
    ];

    fn name(&self) -> &str {
        &self.title
    }

    fn list_title(language: Language) -> &'static str {
        related::Words::of(language).evidence
    }

    fn into_document(self) -> Document {
        Document::Evidence(Box::new(self))
    }
}

fn description(editor: &EditorContext<'_>, it: &Evidence) -> Vec<Group> {
    let (language, words) = (editor.context.language, Words::of(editor.context.language));
    let mut inputs = vec![
        Input::line("title", words.name, &it.title),
        Input::term(language, "material", words.material, "material", it.material.as_str()),
        Input::text("description", words.description, 4, it.description.as_deref().unwrap_or_default()),
        Input::line("holder", words.holder, it.holder.as_deref().unwrap_or_default()).hint(words.holder_hint),
        Input::line("locator", words.locator, it.locator.as_deref().unwrap_or_default()).hint(words.locator_hint),
    ];
    inputs.extend(sources::grade_inputs(language, "", (it.reliability, it.credibility)));
    vec![Group::plain(inputs)]
}

fn read_description(reader: &mut FormReader, it: &mut Evidence) {
    it.title = reader.required("title", Words::of(reader.language).no_name);
    if let Some(material) = reader.code("material") {
        it.material = material;
    }
    [it.description, it.holder, it.locator] = ["description", "holder", "locator"].map(|name| reader.optional(name));
    (it.reliability, it.credibility) = sources::read_grades(reader, "");
}

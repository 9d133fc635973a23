//! The page with the kind of subject and its names. Each sort of name has a field of its own.

use comity_core::records::proposal::Proposal;
use comity_core::subjects::subject::{Name, NameKind, NameQuality, Subject, SubjectKind};

use crate::language::Language;
use crate::language::texts::texts;
use crate::layout::parts::Choice;
use crate::pages::editor::input::{Group, Input};
use crate::pages::editor::lines;
use crate::pages::editor::reader::FormReader;
use crate::pages::editor::step::EditorContext;

texts! { struct Words {
    kind: "Type of subject", "Catégorie";
    name: "Primary name", "Nom principal";
    name_hint: "The name under which the subject would be designated.", "Le nom sous lequel la désignation serait prononcée.";
    no_name: "Enter the primary name.", "Saisissez le nom principal.";
    others: "Other names", "Autres noms";
    others_hint: "Enter one name per line.", "Saisissez un nom par ligne.";
    original: "Name in original script", "Nom en graphie d’origine";
    original_hint: "For example, in Arabic, Cyrillic or Korean script.", "Par exemple en caractères arabes, cyrilliques ou coréens.";
    strong: "Strong aliases", "Alias fiables";
    strong_hint: "Distinctive enough to identify the subject. Banks screen against these.", "Suffisamment distinctifs pour permettre l’identification. Les banques les utilisent pour le filtrage.";
    weak: "Weak aliases", "Alias peu fiables";
    weak_hint: "Nicknames and common names that would cause false matches. They are published as weak.", "Surnoms et noms courants qui produiraient de fausses correspondances. Ils sont publiés comme peu fiables.";
    former: "Former names", "Anciens noms";
    current: "Now known as", "Nom actuel, s’il a changé";
    record: "Title of the record", "Titre du document";
    record_hint: "Never published. It appears in lists, and to partners who may read the proposal.", "Jamais publié. Il apparaît dans les listes et chez les partenaires autorisés à lire la proposition.";
    title: "Working title", "Titre de travail";
    title_hint: "Leave blank to use the primary name.", "Laissez ce champ vide pour reprendre le nom principal.";
} }

const KINDS: [SubjectKind; 5] = [
    SubjectKind::Person,
    SubjectKind::Organization,
    SubjectKind::Vessel,
    SubjectKind::Aircraft,
    SubjectKind::PublicBody,
];

/// The fields for names besides the primary one.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Sort {
    Original,
    Strong,
    Weak,
    Former,
    Current,
}

impl Sort {
    const ALL: [Self; 5] = [Self::Original, Self::Strong, Self::Weak, Self::Former, Self::Current];

    fn of(name: &Name) -> Option<Self> {
        Some(match name.kind {
            NameKind::Primary => return None,
            _ if name.quality == NameQuality::Weak => Self::Weak,
            NameKind::Former => Self::Former,
            NameKind::Current => Self::Current,
            NameKind::Alias if lines::other_script(&name.full).is_some() => Self::Original,
            NameKind::Alias => Self::Strong,
        })
    }

    /// Its field's name, label and hint.
    const fn field(self, language: Language) -> [&'static str; 3] {
        let words = Words::of(language);
        match self {
            Self::Original => ["original_names", words.original, words.original_hint],
            Self::Strong => ["subject.names", words.strong, words.strong_hint],
            Self::Weak => ["weak_names", words.weak, words.weak_hint],
            Self::Former => ["former_names", words.former, ""],
            Self::Current => ["current_names", words.current, ""],
        }
    }

    fn among(self, names: &[Name]) -> Vec<Name> {
        names.iter().filter(|name| Self::of(name) == Some(self)).cloned().collect()
    }

    /// A name that was typed or moved into this field. It keeps its script and language.
    fn applied_to(self, name: Name) -> Name {
        let quality = NameQuality::Strong;
        match self {
            Self::Original | Self::Strong => Name { kind: NameKind::Alias, quality, ..name },
            Self::Weak => Name { quality: NameQuality::Weak, ..name },
            Self::Former => Name { kind: NameKind::Former, quality, ..name },
            Self::Current => Name { kind: NameKind::Current, quality, ..name },
        }
    }
}

/// The kind and the primary name, which are all that a draft needs.
pub(crate) fn primary_inputs(language: Language, subject: &Subject) -> Vec<Input> {
    let words = Words::of(language);
    let kinds = KINDS.map(|kind| Choice::new(kind.as_str(), language.term("kind", kind.as_str())));
    vec![
        Input::one("subject.kind", words.kind, kinds.into(), subject.kind.as_str()),
        Input::line("primary_name", words.name, subject.primary_name()).hint(words.name_hint),
    ]
}

/// The title of a proposal that has none of its own.
pub(crate) fn default_title(subject: &Subject) -> String {
    subject.primary_name().chars().take(Proposal::TITLE_MAX_CHARS).collect()
}

pub(super) fn groups(editor: &EditorContext<'_>, proposal: &Proposal) -> Vec<Group> {
    let (language, words, subject) = (editor.context.language, Words::of(editor.context.language), &proposal.subject);
    let others = Sort::ALL.map(|sort| {
        let [name, label, hint] = sort.field(language);
        Input::text(name, label, 2, lines::write(language, &sort.among(&subject.names))).hint(hint)
    });
    let title = if proposal.title == default_title(subject) { "" } else { &proposal.title };
    vec![
        Group::plain(primary_inputs(language, subject)),
        Group::titled(words.others, words.others_hint, others.into()),
        Group::titled(
            words.record,
            words.record_hint,
            vec![Input::line("title", words.title, title).hint(words.title_hint)],
        ),
    ]
}

pub(crate) fn read_primary(reader: &mut FormReader, subject: &mut Subject) {
    reader.choice("subject.kind", &KINDS, SubjectKind::as_str, &mut subject.kind);
    let full = reader.required("primary_name", Words::of(reader.language).no_name);
    let same = subject.names.iter().find(|name| name.kind == NameKind::Primary && name.full == full).cloned();
    subject.names.retain(|name| name.kind != NameKind::Primary);
    subject.names.insert(0, same.unwrap_or_else(|| lines::name(&full, NameKind::Primary)));
}

pub(super) fn read(reader: &mut FormReader, proposal: &mut Proposal) {
    read_primary(reader, &mut proposal.subject);
    proposal.title = reader.optional("title").unwrap_or_else(|| default_title(&proposal.subject));
    read_others(reader, &mut proposal.subject.names);
}

/// `names` begin with the primary one.
fn read_others(reader: &mut FormReader, names: &mut Vec<Name>) {
    let before = names.split_off(names.len().min(1));
    let mut others: Vec<(Name, &str)> = Vec::new();
    for sort in Sort::ALL {
        let ([field, ..], kept) = (sort.field(reader.language), sort.among(&before));
        let mut typed = kept.clone();
        reader.lines(field, &mut typed);
        for name in typed {
            let known = before.iter().find(|known| known.full == name.full).cloned();
            let name = if kept.contains(&name) { name } else { sort.applied_to(known.unwrap_or(name)) };
            if others.iter().all(|(other, _)| *other != name) {
                others.push((name, field));
            }
        }
    }
    // Names keep their order, so that an amendment shows only what has changed.
    others
        .sort_by_cached_key(|(name, _)| before.iter().position(|known| known.full == name.full).unwrap_or(usize::MAX));
    for (name, field) in others {
        reader.rename(format!("subject.names[{}]", names.len()), field.to_owned());
        names.push(name);
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::server::fields::Fields;

    #[test]
    fn each_field_gives_its_sort_of_name_and_a_moved_name_keeps_its_place_and_language() {
        let known = Name { language: "ar".parse().ok(), ..lines::name("Abu Sahn", NameKind::Alias) };
        let weak_former = Name { quality: NameQuality::Weak, ..lines::name("Doc", NameKind::Former) };
        let mut names = vec![lines::name("DOE", NameKind::Primary), known.clone(), weak_former.clone()];
        let typed = Fields::read("weak_names=Doc%0AAbu+Sahn&former_names=ROE&original_names=김정은".as_bytes());
        read_others(&mut FormReader::new(Language::English, typed), &mut names);
        assert_eq!(names[1..3], [Name { quality: NameQuality::Weak, ..known }, weak_former]);
        assert_eq!(names[3].script.as_ref().unwrap().to_string(), "Hang");
        assert_eq!((names[4].kind, names[4].quality, names.len()), (NameKind::Former, NameQuality::Strong, 5));
    }
}

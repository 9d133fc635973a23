//! The pages of a proposal's task list.

mod addresses;
mod details;
mod documents;
mod events;
pub(super) mod incidents;
pub(super) mod links;
pub(super) mod names;
pub(super) mod statement;
mod translations;

use comity_core::records::document::Document;
use comity_core::records::proposal::Proposal;

use crate::language::Language;
use crate::language::texts::texts;
use crate::pages::editor::input::{Group, Input};
use crate::pages::editor::step::{Draft, State, Step};
use crate::pages::editor::{marking, sources};

texts! { struct Words {
    list: "Proposals", "Propositions";
    public: "Sent to all states when the proposal is tabled, and published if it is adopted.", "Contenu transmis à tous les États lors du dépôt, puis publié en cas d’adoption.";
    names: "Names", "Noms";
    identifiers: "Identifying information", "Éléments d’identification";
    details: "Further details", "Informations complémentaires";
    case: "Statement of case and measures", "Exposé des motifs et mesures";
    incidents: "Incidents and proceedings", "Incidents et procédures";
    assessment: "Assessment", "Évaluation";
    assessment_label: "Your ministry’s assessment", "Évaluation de votre ministère";
    assessment_readers: "Never published. Partners read it only if you share the proposal with them.", "Jamais publiée. Les partenaires n’y ont accès que si vous partagez la proposition avec eux.";
} }

const fn public(language: Language) -> &'static str {
    Words::of(language).public
}

impl Draft for Proposal {
    const PATH: &'static str = "/proposals";
    const STEPS: &'static [Step<Self>] = &[
        Step {
            name: "names",
            title: |language| Words::of(language).names,
            readers: public,
            state: |_| State::Completed,
            groups: names::groups,
            read: names::read,
        },
        Step {
            name: "identifiers",
            title: |language| Words::of(language).identifiers,
            readers: public,
            state: details::identifiers_state,
            groups: details::identifiers,
            read: details::read_identifiers,
        },
        Step {
            name: links::PAGE,
            title: |language| Words::of(language).details,
            readers: public,
            state: details::further_state,
            groups: details::further,
            read: details::read_further,
        },
        Step {
            name: "case",
            title: |language| Words::of(language).case,
            readers: public,
            state: statement::state,
            groups: statement::groups,
            read: statement::read,
        },
        Step {
            name: incidents::PAGE,
            title: |language| Words::of(language).incidents,
            readers: public,
            state: |proposal| State::optional(proposal.incidents.is_empty() && proposal.events.is_empty()),
            groups: incidents::groups,
            read: incidents::read,
        },
        Step {
            name: "assessment",
            title: |language| Words::of(language).assessment,
            readers: |language| Words::of(language).assessment_readers,
            state: |proposal| State::optional(proposal.assessment.is_none()),
            groups: |editor, proposal| {
                let (label, text) =
                    (Words::of(editor.context.language).assessment_label, proposal.assessment.as_deref());
                vec![Group::plain(vec![Input::text("assessment", label, 14, text.unwrap_or_default())])]
            },
            read: |reader, proposal| proposal.assessment = reader.optional("assessment"),
        },
        Step {
            name: "sources",
            title: |language| sources::Words::of(language).title,
            readers: |language| sources::Words::of(language).readers,
            state: |proposal| State::optional(proposal.sources.is_empty()),
            groups: |editor, proposal| sources::groups(editor, &proposal.sources),
            read: |reader, proposal| proposal.sources = sources::read(reader),
        },
        Step {
            name: marking::PAGE,
            title: |language| marking::Words::of(language).title,
            readers: |language| marking::Words::of(language).readers,
            state: |_| State::Completed,
            groups: |editor, proposal| marking::groups(editor.context.language, &editor.parties, &proposal.marking),
            read: |reader, proposal| marking::read_into(reader, &mut proposal.marking),
        },
    ];

    fn name(&self) -> &str {
        self.subject.primary_name()
    }

    fn list_title(language: Language) -> &'static str {
        Words::of(language).list
    }

    fn into_document(self) -> Document {
        Document::Proposal(Box::new(self))
    }
}

//! The ways to close many gaps at once.

use comity_client::GapStep;
use comity_client::answer::{Gap, GapFilter};

use super::found;
use crate::language::Language;
use crate::language::texts::texts;
use crate::messages::problem::Problem;
use crate::server::request_context::RequestContext;

texts! { pub(super) struct Words {
    draft: "Draft proposals", "Rédiger des propositions";
    draft_intro: "Each subject gets a draft with the information on the official lists.",
        "Chaque personne ou entité fait l’objet d’un projet reprenant les informations des listes officielles.";
    amend: "Draft amendments", "Préparer des modifications";
    amend_intro: "Each entry gets one draft, which adds what is missing and removes what was withdrawn. Read each \
        remark or reason before you tick it: it can end the grounds of a listing.",
        "Chaque inscription fait l’objet d’un seul projet, qui ajoute les éléments manquants et supprime ceux qui \
        ont été retirés. Lisez chaque remarque ou motif avant de le cocher : il peut priver une inscription de son \
        fondement.";
    draft_sentence: "the drafts are created in your ministry. No other state can see them until you share or table \
        them.",
        "les projets sont créés dans votre ministère. Aucun autre État n’y a accès avant leur partage ou leur dépôt.";
    attach: "Add measures from your list", "Ajouter les mesures de votre liste";
    attach_intro: "Your state’s official list has these subjects, but their entries show no measure of your state.",
        "Ces personnes ou entités figurent sur la liste officielle de votre État, mais leurs inscriptions ne \
        mentionnent aucune mesure de celui-ci.";
    attach_sentence: "once a colleague has approved them, the measures are published and stay in each entry’s \
        history.",
        "dès leur approbation par un collègue, les mesures sont publiées et demeurent dans l’historique de chaque \
        inscription.";
    replace: "Replace measures", "Remplacer des mesures";
    replace_intro: "Your state’s official list gives another programme, legal act, date or sanction for these subjects.",
        "La liste officielle de votre État indique un autre régime, acte, date ou type de sanction pour ces personnes \
        ou entités.";
    replace_sentence: "a colleague receives two requests. The first adds the new measures, and the second then ends \
        the old ones. Both are published.",
        "un collègue reçoit deux demandes. La première ajoute les nouvelles mesures, puis la seconde lève les \
        anciennes. Toutes deux sont publiées.";
    end: "End measures", "Lever des mesures";
    end_intro: "Your state’s official list no longer sanctions these subjects so, but their entries still show its measures.",
        "Ces personnes ou entités ne sont plus ainsi sanctionnées selon la liste officielle de votre État, mais leurs inscriptions \
        mentionnent encore ses mesures.";
    ended: "Date on which they ended (optional)", "Date de leur levée (facultatif)";
    ended_hint: "For example, 3 February 2026. Without it, each ends on the date in its row: that of the list, or \
        else of its import.",
        "Par exemple 3 février 2026. À défaut, chacune prend fin à la date de sa ligne : celle de la liste, sinon \
        celle de son importation.";
    end_sentence: "once a colleague has approved them, the end dates are published and cannot be changed. The \
        entries stay on the agreed list.",
        "dès leur approbation par un collègue, les dates de fin sont publiées et ne peuvent plus être modifiées. Les \
        inscriptions restent sur la liste commune.";
    dismiss: "Dismiss gaps", "Classer des lacunes sans suite";
    dismiss_intro: "Dismiss the gaps that are false, or that need no action.",
        "Classez les lacunes qui sont erronées ou n’appellent aucune suite.";
    reason: "Reason", "Motif";
    dismiss_sentence: "the gaps leave your ministry’s tasks. Your name and your reason are recorded, and you can \
        reopen each gap.",
        "les lacunes disparaissent des tâches de votre ministère. Votre nom et votre motif sont consignés, et vous \
        pourrez rouvrir chacune.";
    dismissed: "Gaps dismissed: {} of {}.", "Lacunes classées sans suite : {} sur {}.";
    request: "Request approval", "Demander l’approbation";
    none_left: "These gaps have changed or have been dealt with already. Nothing more was done.",
        "Ces lacunes ont changé ou ont déjà été traitées. Rien de plus n’a été fait.";
    amend_sentence: "the drafts are created in your ministry, and no other state can see them. A corrected detail \
        replaces the old one, even if you have ticked only one of the two.",
        "les projets sont créés dans votre ministère, et aucun autre État n’y a accès. Un élément corrigé remplace \
        l’ancien, même si vous n’avez coché que l’un des deux.";
    some_left: "Some gaps have changed meanwhile. Check the remaining ones, and confirm again.",
        "Certaines lacunes ont changé entre-temps. Vérifiez celles qui restent, puis confirmez de nouveau.";
} }

/// What is done with the chosen gaps.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Batch {
    Draft,
    Amend,
    Attach,
    Replace,
    End,
    Dismiss,
}

impl Batch {
    const ALL: [Self; 6] = [Self::Draft, Self::Amend, Self::Attach, Self::Replace, Self::End, Self::Dismiss];

    /// The batch that takes this step, unless each gap needs a form of its own.
    pub(super) fn of(step: GapStep) -> Option<Self> {
        match step {
            GapStep::Draft => Some(Self::Draft),
            GapStep::Amend | GapStep::ReadAndAmend => Some(Self::Amend),
            GapStep::Attach => Some(Self::Attach),
            GapStep::Replace => Some(Self::Replace),
            GapStep::End => Some(Self::End),
            _ => None,
        }
    }

    pub(super) const fn path(self) -> &'static str {
        match self {
            Self::Draft => "/gaps/draft",
            Self::Amend => "/gaps/amend",
            Self::Attach => "/gaps/attach",
            Self::Replace => "/gaps/replace",
            Self::End => "/gaps/end",
            Self::Dismiss => "/gaps/dismiss",
        }
    }

    pub(super) fn title(self, language: Language) -> &'static str {
        self.texts(language)[0]
    }

    /// The title, the introduction, the sentence above the button, and the button.
    pub(super) fn texts(self, language: Language) -> [&'static str; 4] {
        let words = Words::of(language);
        match self {
            Self::Draft => [words.draft, words.draft_intro, words.draft_sentence, words.draft],
            Self::Amend => [words.amend, words.amend_intro, words.amend_sentence, words.amend],
            Self::Attach => [words.attach, words.attach_intro, words.attach_sentence, words.request],
            Self::Replace => [words.replace, words.replace_intro, words.replace_sentence, words.request],
            Self::End => [words.end, words.end_intro, words.end_sentence, words.request],
            Self::Dismiss => [words.dismiss, words.dismiss_intro, words.dismiss_sentence, words.dismiss],
        }
    }

    pub(super) fn at(context: &RequestContext) -> Result<Self, Problem> {
        Self::ALL.into_iter().find(|batch| batch.path() == context.path).ok_or(Problem::Missing)
    }

    /// The gaps that match, and that this batch can close now.
    pub(super) async fn gaps(
        self,
        context: &RequestContext,
        filter: &GapFilter,
    ) -> Result<Vec<(Gap, GapStep)>, Problem> {
        let (mut gaps, _) = found::read(context, filter).await?;
        gaps.retain(|(_, step)| self == Self::Dismiss || Self::of(*step) == Some(self));
        Ok(gaps)
    }
}

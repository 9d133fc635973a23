//! Closes up to 1,000 gaps in the same way, in two steps at one address: choose, then check and confirm.

use std::collections::BTreeMap;

use comity_client::GapStep;
use comity_client::answer::{Entry, Gap, GapFilter, GapJudgement, Measure};
use comity_client::signing::ToSign;
use comity_core::list::Command;
use comity_core::rpc::Rpc;

use super::{GAP, PATH, describe, drafts};
use crate::language::Language;
use crate::marking::HighestMarking;
use crate::page::{Done, Page, PageContent};
use crate::pages::sets::report;
use crate::pages::sets::selection::{Check, Choose, IDS, Selection};
use crate::parts::Confirm;
use crate::problem::Problem;
use crate::texts::{fill, texts};
use crate::visit::Visit;

texts! { struct Words {
    draft: "Draft proposals", "Rédiger des propositions";
    draft_intro: "Each subject gets a draft with the information on the official lists.",
        "Chaque personne ou entité fait l’objet d’un projet reprenant les informations des listes officielles.";
    amend: "Draft amendments", "Préparer des modifications";
    amend_intro: "Each entry gets one draft, which adds the missing details and removes the withdrawn ones.",
        "Chaque inscription fait l’objet d’un seul projet, qui ajoute les éléments manquants et supprime ceux qui \
        ont été retirés.";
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
    replace_intro: "Your state’s official list now has these subjects under another programme.",
        "Ces personnes ou entités relèvent désormais d’un autre régime sur la liste officielle de votre État.";
    replace_sentence: "a colleague receives two requests. The first adds the new measures, and the second then ends \
        the old ones. Both are published.",
        "un collègue reçoit deux demandes. La première ajoute les nouvelles mesures, puis la seconde lève les \
        anciennes. Toutes deux sont publiées.";
    end: "End measures", "Lever des mesures";
    end_intro: "Your state’s official list no longer has these subjects, but their entries still show its measures.",
        "Ces personnes ou entités ne figurent plus sur la liste officielle de votre État, mais leurs inscriptions \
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
            GapStep::Amend => Some(Self::Amend),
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

    pub(super) const fn page(self, call: &'static Rpc) -> Page {
        Page {
            path: self.path(),
            call,
            in_navigation: None,
            show: |visit| Box::pin(show(visit)),
            send: Some(|visit| Box::pin(send(visit))),
        }
    }

    pub(super) fn title(self, language: Language) -> &'static str {
        self.texts(language)[0]
    }

    /// The title, the introduction, the sentence above the button, and the button.
    fn texts(self, language: Language) -> [&'static str; 4] {
        let words = Words::of(language);
        match self {
            Self::Draft => [words.draft, words.draft_intro, words.draft_sentence, words.draft],
            Self::Amend => [words.amend, words.amend_intro, words.draft_sentence, words.amend],
            Self::Attach => [words.attach, words.attach_intro, words.attach_sentence, words.request],
            Self::Replace => [words.replace, words.replace_intro, words.replace_sentence, words.request],
            Self::End => [words.end, words.end_intro, words.end_sentence, words.request],
            Self::Dismiss => [words.dismiss, words.dismiss_intro, words.dismiss_sentence, words.dismiss],
        }
    }

    fn at(visit: &Visit) -> Result<Self, Problem> {
        Self::ALL.into_iter().find(|batch| batch.path() == visit.path).ok_or(Problem::Missing)
    }

    /// INVARIANT: each step reads the gaps again, so one that an import or a colleague has changed is left out.
    async fn gaps(self, visit: &Visit, filter: &GapFilter) -> Result<Vec<(Gap, GapStep)>, Problem> {
        let (mut gaps, _) = super::read(visit, filter).await?;
        gaps.retain(|(_, step)| self == Self::Dismiss || Self::of(*step) == Some(self));
        Ok(gaps)
    }
}

async fn show(visit: &Visit) -> Result<PageContent, Problem> {
    let (batch, selection) = (Batch::at(visit)?, Selection::of(visit));
    if selection.is_confirmed {
        return check(visit, batch, &selection).await;
    }
    if !visit.asked(GAP).is_empty() {
        return check(visit, batch, &Selection::only(visit.asked(GAP))).await;
    }
    let ([title, intro, ..], gaps) = (batch.texts(visit.language), batch.gaps(visit, &super::asked(visit)?).await?);
    let page = Choose::new(visit, intro, describe::table(visit, &gaps, |name, id| name.tick(IDS, id, false)), false);
    Ok(PageContent::new(title, HighestMarking::default(), &page)?.breadcrumbs(vec![super::link(visit.language)]))
}

async fn check(visit: &Visit, batch: Batch, selection: &Selection<'_>) -> Result<PageContent, Problem> {
    let (language, words) = (visit.language, Words::of(visit.language));
    let mut gaps = batch.gaps(visit, &GapFilter::default()).await?;
    gaps.retain(|(gap, _)| selection.offered.contains(gap.id.to_string().as_str()));
    let items = match batch {
        Batch::Draft | Batch::Amend => vec![drafts::tier_field(visit)],
        Batch::Attach | Batch::Replace => drafts::measure_fields(visit),
        Batch::End => vec![visit.field("ended", words.ended).hint(words.ended_hint).into()],
        Batch::Dismiss => vec![visit.field("because", words.reason).rows(3).into()],
    };
    let [title, _, sentence, button] = batch.texts(language);
    let table = describe::table(visit, &gaps, |name, id| selection.tick(name, id));
    let page = Check::new(visit, selection, table, items, Confirm::new(language, sentence, button));
    Ok(PageContent::new(title, HighestMarking::default(), &page)?.breadcrumbs(vec![super::link(language)]))
}

async fn send(visit: &Visit) -> Result<Done, Problem> {
    let (words, batch, selection) = (Words::of(visit.language), Batch::at(visit)?, Selection::of(visit));
    selection.ensure_fits(visit.language)?;
    if !selection.is_confirmed {
        return check(visit, batch, &selection).await.map(Done::show);
    }
    let gaps = batch.gaps(visit, &GapFilter { ids: selection.ids()?, ..GapFilter::default() }).await?;
    let gaps = Vec::from_iter(gaps.into_iter().map(|(gap, _)| gap));
    match batch {
        // INVARIANT: no call is made without a gap, because an empty filter selects all of them.
        _ if gaps.is_empty() => Ok(Done::new(PATH, words.none_left)),
        Batch::Draft | Batch::Amend | Batch::Attach | Batch::Replace => {
            Box::pin(drafts::create(visit, batch, &gaps)).await
        }
        Batch::End => Box::pin(end_measures(visit, &gaps)).await,
        Batch::Dismiss => {
            let ids = Vec::from_iter(gaps.iter().map(|gap| gap.id));
            let count = GapJudgement::dismiss_all(visit.node(), &ids, visit.typed("because")).await?;
            Ok(Done::new(PATH, fill(words.dismissed, &[&count.to_string(), &selection.ticked.len().to_string()])))
        }
    }
}

async fn end_measures(visit: &Visit, gaps: &[Gap]) -> Result<Done, Problem> {
    let typed = drafts::typed_date(visit, "ended")?;
    let days = BTreeMap::from_iter(gaps.iter().filter_map(|gap| gap.entry.clone().zip(typed.or(gap.since))));
    let mut ends = Vec::new();
    for entry in Entry::several(visit.node(), &Vec::from_iter(days.keys().cloned())).await? {
        let Some(day) = days.get(&entry.id) else { continue };
        ends.extend(entry.measures_of(visit.person.member).map(|it| (entry.id.clone(), it.id.clone(), *day)));
    }
    let requested = Measure::end_all(visit.node(), &ends).await?;
    let is_asked = |it: &ToSign| {
        let Command::EndMeasure(end) = &it.command else { return false };
        ends.contains(&(end.entry.clone(), end.measure.clone(), end.ended))
    };
    report::requested(visit, requested, is_asked).await
}

//! A record that a partner recalled. The node has deleted its copy, and people must destroy others, such as printed ones.

use comity_client::answer::{Approval, ApprovalFilter, ApprovalState, RecallAnswer, ReceivedRecall};
use comity_core::approvals::action::{ActKind, Action, RecallAction};
use comity_core::messages::task::Tick;
use comity_core::{RecordId, Role};

use crate::approvals::signatures;
use crate::language::Language;
use crate::language::texts::{fill, texts};
use crate::layout::marking::HighestMarking;
use crate::layout::page::{Done, PageContent};
use crate::layout::parts::{Cell, CompleteForm, Confirm, Fact, Tone};
use crate::messages::problem::Problem;
use crate::pages::record_page::{self, RecordPage};
use crate::pages::tasks::tick;
use crate::server::request_context::RequestContext;

texts! { struct Words {
    title: "Record recalled by {}", "Document rappelé par {}";
    deleted_lead: "Your ministry’s node has deleted its copy. Destroy any printouts, saved files or notes that you have made of it.", "Le nœud de votre ministère a supprimé sa copie. Détruisez les impressions, fichiers et notes que vous en auriez tirés.";
    retained_lead: "Your ministry had decided to retain its copy, and has replied to that effect. The copy stays on the node, but nobody can open it. Stop retaining it as soon as you are free to do so.", "Votre ministère avait décidé de conserver sa copie et a répondu en ce sens. La copie demeure sur le nœud, mais personne ne peut l’ouvrir. Mettez fin à sa conservation dès que possible.";
    cannot_comply_lead: "Your ministry has replied that it cannot fully comply. Destroy any printouts, saved files or notes that are still under your control.", "Votre ministère a répondu qu’il ne peut pas exécuter entièrement ce rappel. Détruisez les impressions, fichiers et notes qui restent sous votre contrôle.";
    since: "Recall received", "Rappel reçu le";
    answer: "Your ministry’s reply", "Réponse de votre ministère";
    delivered: "Reply delivered", "Réponse remise le";
    undelivered: "Not yet", "Pas encore remise";
    deleted: "No reply yet", "Pas encore de réponse";
    deleted_note: "The node replies once the deleted copy has been erased from its files.", "Le nœud répondra une fois la copie supprimée effacée de ses fichiers.";
    destroyed: "Copy destroyed", "Copie détruite";
    retained: "Copy retained", "Copie conservée";
    cannot_comply: "Cannot comply", "Exécution impossible";
    stop: "Stop retaining the copy", "Cesser de conserver la copie";
    only_if: "You need not reply. Use this form only if a copy is beyond your control, for example because it has been filed with a court.", "Vous n’avez pas à répondre. N’utilisez ce formulaire que si une copie échappe à votre contrôle, par exemple parce qu’elle a été versée à une procédure.";
    why: "What is beyond your control, and why?", "Qu’est-ce qui échappe à votre contrôle, et pourquoi ?";
    write: "Enter what is beyond your control, and why.", "Indiquez ce qui échappe à votre contrôle, et pourquoi.";
    sentence: "once a second person in your ministry has approved it, this is sent {} as your reply.", "après l’approbation d’une seconde personne de votre ministère, cette réponse est transmise {}.";
    why_hint: "The originator’s node keeps this reason only until it erases the record. Tell the originator directly \
        what it must know for longer.",
        "Le nœud de l’émetteur ne conserve ce motif que jusqu’à l’effacement du document. Communiquez-lui directement \
        ce qu’il doit savoir au-delà.";
    once_destroyed: "Use this form once every copy that was beyond your control has been destroyed.",
        "Utilisez ce formulaire une fois détruites toutes les copies qui échappaient à votre contrôle.";
    destroyed_sentence: "once a second person in your ministry has approved it, the reply “Copy destroyed” is sent {}.",
        "après l’approbation d’une seconde personne de votre ministère, la réponse « Copie détruite » est transmise {}.";
} }

/// The hidden field of the form that replaces "cannot comply" by "destroyed".
const DESTROYED: &str = "destroyed";
/// How many approvals about one recall are searched for its reason.
const APPROVALS_MAX: usize = 100;

/// By its own id, or by that of the record.
pub(in crate::pages) async fn find(context: &RequestContext, id: RecordId) -> Result<Option<ReceivedRecall>, Problem> {
    let recalls = ReceivedRecall::list(context.node(), usize::MAX).await?;
    Ok(recalls.into_iter().find(|recall| recall.id == id || recall.record == id))
}

pub(super) async fn show(context: &RequestContext, id: RecordId) -> Result<PageContent, Problem> {
    let (language, words, common) =
        (context.language, Words::of(context.language), record_page::Words::of(context.language));
    let recall = find(context, id).await?.ok_or(Problem::Missing)?;
    let (originator, is_operator) = (recall.originator.as_str(), context.person.role == Role::Operator);
    let delivered = recall.deliver_time.map_or_else(|| words.undelivered.to_owned(), |at| language.time(Some(at)));
    let mut page = RecordPage {
        lead: match recall.answer {
            RecallAnswer::Deleted | RecallAnswer::Destroyed => words.deleted_lead.to_owned(),
            RecallAnswer::Retained => words.retained_lead.to_owned(),
            RecallAnswer::CannotComply => words.cannot_comply_lead.to_owned(),
            RecallAnswer::Unknown => String::new(),
        },
        about: vec![
            Fact::new(common.record, recall.record.to_string()),
            Fact::new(words.since, language.time(recall.receive_time)),
            Fact::new(words.answer, status(language, recall.answer)),
            Fact::new(words.delivered, delivered),
        ],
        ..RecordPage::default()
    };
    if is_operator && recall.answer == RecallAnswer::Retained {
        page.links.push(Cell::link(words.stop, format!("/records/{}/retain", recall.record)));
    }
    page.links.extend(tick::offer(context, Tick::PrintoutsDestroyed, recall.id.to_string()).await?);
    page.links.extend(tick::offer(context, Tick::CourtTold, recall.record.to_string()).await?);
    if is_operator && is_automatic(recall.answer) {
        let reason = context.field("because", words.why).hint(words.why_hint).rows(4).into();
        let sentence = fill(words.sentence, &[&language.to_state(originator)]);
        let confirm = Confirm::new(language, sentence, common.request_approval);
        page.note = words.only_if.into();
        page.form = Some(CompleteForm::new(context.form(), vec![reason], confirm));
    }
    let mut marking = HighestMarking::default();
    if recall.answer == RecallAnswer::CannotComply {
        if let Some((reason, banner)) = Box::pin(given_reason(context, recall.id)).await? {
            page.about.push(Fact::new(common.reason, reason));
            marking = HighestMarking::of([banner.as_str()]);
        }
        if is_operator {
            let sentence = fill(words.destroyed_sentence, &[&language.to_state(originator)]);
            let confirm = Confirm::new(language, sentence, common.request_approval);
            page.note = words.once_destroyed.into();
            page.form = Some(CompleteForm::new(context.form(), Vec::new(), confirm).hidden(DESTROYED, "yes"));
        }
    }
    let content = PageContent::new(fill(words.title, &[&language.the(originator)]), marking, &page)?;
    let about = if recall.answer == RecallAnswer::Retained { recall.record } else { recall.id };
    Box::pin(content.with_undecided(context, about)).await
}

/// The reason of the last answer "cannot comply", and its marking. It comes from the approval of that answer, which
/// decides who may read it.
async fn given_reason(context: &RequestContext, recall: RecordId) -> Result<Option<(String, String)>, Problem> {
    if !matches!(context.person.role, Role::Operator | Role::Approver) {
        return Ok(None);
    }
    let filter = ApprovalFilter { decided: true, about: Some(recall.to_string()) };
    let (mut approvals, _) = Approval::list_without_names(context.node(), &filter, APPROVALS_MAX).await?;
    approvals.retain(|approval| approval.state == ApprovalState::Done);
    approvals.retain(|approval| approval.act.as_ref().is_some_and(|act| act.kind == ActKind::CannotComply));
    let Some(last) = approvals.iter().max_by_key(|approval| approval.decide_time) else { return Ok(None) };
    let Approval { details, banner, .. } = Approval::get(context.node(), &last.id).await?;
    Ok(match details.map(|details| details.action) {
        Some(Action::Recall(RecallAction::CannotComply { because: Some(reason), .. })) => Some((reason, banner)),
        _ => None,
    })
}

/// Whether people have given no answer of their own.
fn is_automatic(answer: RecallAnswer) -> bool {
    match answer {
        RecallAnswer::Deleted | RecallAnswer::Destroyed => true,
        RecallAnswer::Retained | RecallAnswer::CannotComply | RecallAnswer::Unknown => false,
    }
}

pub(super) fn status(language: Language, answer: RecallAnswer) -> Cell {
    let words = Words::of(language);
    match answer {
        RecallAnswer::Deleted => Cell::tag(words.deleted, Tone::Active).note(words.deleted_note),
        RecallAnswer::Destroyed => Cell::tag(words.destroyed, Tone::Calm),
        RecallAnswer::Retained => Cell::tag(words.retained, Tone::Alarm),
        RecallAnswer::CannotComply => Cell::tag(words.cannot_comply, Tone::Alarm),
        RecallAnswer::Unknown => Cell::tag(record_page::Words::of(language).unknown, Tone::Neutral),
    }
}

pub(super) async fn send(context: &RequestContext) -> Result<Done, Problem> {
    let reason = context.typed("because").to_owned();
    let is_destroyed = context.typed(DESTROYED) == "yes";
    if reason.is_empty() && !is_destroyed {
        return Err(Problem::field("because", Words::of(context.language).write));
    }
    let recall = find(context, context.parsed_id("id")?).await?.ok_or(Problem::Missing)?.id;
    let approval = match is_destroyed {
        true => ReceivedRecall::destroyed(context.node(), recall).await?,
        false => ReceivedRecall::cannot_comply(context.node(), recall, reason).await?,
    };
    // There is no signed command for this.
    Box::pin(signatures::pending_result(context, format!("/recalls/{recall}"), approval, |_| false)).await
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_recall_without_an_answer_says_so_and_people_can_answer_it() {
        let answer = RecallAnswer::from_word("deleted");
        assert_eq!(status(Language::English, answer).text, "No reply yet");
        assert!(is_automatic(answer));
    }

    #[test]
    fn an_answer_of_a_newer_node_is_not_shown_as_a_known_one() {
        let answer = RecallAnswer::from_word("archived");
        assert!(status(Language::French, answer).text.starts_with("Inconnu"));
        assert!(!is_automatic(answer));
    }
}

//! The answers of this ministry to a ballot: vote, acknowledge, hold, object, withdraw. Only an acknowledgement does not need a second person.

use comity_client::BallotAction;
use comity_client::answer::{Ballot, Consequences, Hold};
use comity_core::list::{self, BallotAnswer, BallotId};
use comity_core::{MemberId, Role};

use super::acknowledge::acknowledge;
use super::position::choice_name;
use super::question::Question;
use crate::approvals::signatures;
use crate::language::Language;
use crate::language::texts::{fill, texts};
use crate::layout::page::Done;
use crate::layout::parts::{Choice, CompleteForm, Confirm};
use crate::list::consequences;
use crate::messages::problem::Problem;
use crate::server::request_context::RequestContext;

texts! { struct Words {
    title: "Answer on behalf {}", "Répondre au nom {}";
    current_vote: "Your state’s current vote: {}. A new vote replaces it.", "Vote actuel de votre État : {}. Un nouveau vote le remplace.";
    choice: "Your ministry’s answer", "La réponse de votre ministère";
    notice: "Acknowledge", "Accuser réception";
    notice_note: "Your state’s silence then counts as consent, unless it places a hold or objects. No approval is \
        needed.",
        "Le silence de votre État vaut ensuite accord, sauf mise en attente ou objection de sa part. Aucune \
        approbation n’est requise.";
    hold: "Place a hold", "Mettre en attente";
    hold_note: "The silence period stops while your state examines the motion. It may place only one hold, and lift \
        it at any time.",
        "Le délai est suspendu pendant que votre État examine la proposition. Il ne dispose que d’une mise en \
        attente, et peut la lever à tout moment.";
    lift: "Lift our hold", "Lever notre mise en attente";
    lift_note: "Your state’s hold ends, and it cannot place another.",
        "La mise en attente de votre État prend fin, et il ne pourra pas en demander d’autre.";
    object_note: "Your state blocks the motion.", "Votre État bloque la proposition.";
    withdraw_note: "Your state takes its motion back.", "Votre État renonce à sa proposition.";
    withdrawal: "once a colleague has approved it, the ballot ends for all states. They are given no reason.",
        "après l’approbation d’un collègue, le scrutin prend fin pour tous les États. Aucun motif ne leur est donné.";
    for_good: "The proposal is withdrawn for good: it can no longer be edited, shared or tabled.",
        "La proposition est définitivement retirée : elle ne pourra plus être modifiée, partagée ni déposée.";
    no_reason: "This answer is sent without a reason. Delete the text, or choose another answer.",
        "Cette réponse est transmise sans motif. Effacez le texte, ou choisissez une autre réponse.";
    extend: "Agree to extend the hold {}", "Accepter de prolonger la mise en attente {}";
    extend_note: "A hold can be extended once, if more than half of the other states agree.", "Une mise en attente peut être prolongée une fois, avec l’accord de plus de la moitié des autres États.";
    object: "Object", "Faire objection";
    withdraw: "Withdraw our proposal", "Retirer notre proposition";
    reason: "Reason", "Motif";
    vote_reason_hint: "Optional. All states can read it, and it may be published.", "Facultatif. Tous les États peuvent le lire, et il peut être publié.";
    silence_reason_hint: "Required for a hold or an objection. All states can read it, and it may be published.", "Obligatoire pour une mise en attente ou une objection. Tous les États peuvent le lire, et il peut être publié.";
    second: "your answer is not sent to other states until a colleague has approved it.", "votre réponse n’est transmise aux autres États qu’après l’approbation d’un collègue.";
    second_or_notice: "an acknowledgement is sent to all states immediately. Any other answer is sent only once a colleague has approved it.", "l’accusé de réception est transmis immédiatement à tous les États. Toute autre réponse ne l’est qu’après l’approbation d’un collègue.";
    send: "Submit answer", "Soumettre la réponse";
    choose: "Choose an answer.", "Choisissez une réponse.";
    why: "Give a reason. The other states will read it.", "Indiquez le motif. Les autres États en prendront connaissance.";
    as_of_now: "Under each answer is what the rules would do with it now. This can change as other states answer, so your approver will see it again, up to date.", "Sous chaque réponse figure l’effet que les règles lui donneraient à cet instant. Il peut évoluer avec les réponses des autres États : il sera recalculé pour l’approbateur.";
} }

const WITHDRAW: &str = "withdraw";

/// The forms with the answers. At least one is there.
pub(super) struct AnswerForm {
    pub(super) title: String,
    /// The current vote. Empty if there is none.
    pub(super) current_vote: String,
    pub(super) ask: Option<CompleteForm>,
    /// For the proposer. It is a form of its own, because a withdrawal has no reason.
    pub(super) withdrawal: Option<CompleteForm>,
}

/// The forms with the answers that are possible for this person. The node decides whether an answer is accepted.
pub(super) fn offer(context: &RequestContext, ballot: &Ballot) -> Option<AnswerForm> {
    let (language, words, own) = (context.language, Words::of(context.language), context.person.member);
    if !ballot.is_open() || context.person.role != Role::Operator {
        return None;
    }
    let mut choices = choices(language, ballot, own, |found| found.beside(&ballot.if_unanswered));
    let can_withdraw = choices.pop_if(|last| last.value == WITHDRAW).is_some();
    let vote = ballot.vote_of(own);
    let (sentence, reason_hint) = if ballot.silence.is_some() {
        (words.second_or_notice, words.silence_reason_hint)
    } else {
        (words.second, words.vote_reason_hint)
    };
    let form = || context.form_to(&format!("/ballots/{}", ballot.id));
    let ask = (!choices.is_empty()).then(|| {
        let items = vec![
            context.choices("choice", words.choice, choices).hint(words.as_of_now).into(),
            context.field("reason", words.reason).hint(reason_hint).rows(3).into(),
        ];
        let ask = CompleteForm::new(form(), items, Confirm::new(language, sentence, words.send));
        if vote.is_some() { ask.hidden("correct", "yes") } else { ask }
    });
    let withdrawal = can_withdraw.then(|| {
        let for_good = if ballot.proposal.is_some() { words.for_good } else { "" };
        let sentence = format!("{} {for_good}", words.withdrawal);
        let confirm = Confirm::new(language, sentence.trim_end(), words.withdraw).warning();
        CompleteForm::new(form(), Vec::new(), confirm).hidden("choice", WITHDRAW)
    });
    (ask.is_some() || withdrawal.is_some()).then(|| AnswerForm {
        title: fill(words.title, &[&language.of_state(own.as_str())]),
        current_vote: vote.map(|it| fill(words.current_vote, &[choice_name(language, it.choice)])).unwrap_or_default(),
        ask,
        withdrawal,
    })
}

/// The answers that are open to a member. Each note says what sets the answer apart, and then the part of what the rules
/// would do that is `to_tell`.
pub(super) fn choices(
    language: Language,
    ballot: &Ballot,
    own: MemberId,
    to_tell: impl Fn(&Consequences) -> Consequences,
) -> Vec<Choice> {
    let choices = answers(language, ballot, own).into_iter().filter_map(|(answer, value, label, meaning)| {
        let computed = match ballot.consequences_of(answer) {
            Some(found) => consequences::in_words(language, &to_tell(found)),
            // The rules would refuse it.
            None if !ballot.if_unanswered.is_empty() => return None,
            None => String::new(),
        };
        Some(Choice::new(value, label).note(format!("{meaning} {computed}").trim()))
    });
    choices.collect()
}

/// The answers that the ballot's procedure has: each with its value in the form, its label, and what sets it apart.
fn answers(language: Language, ballot: &Ballot, own: MemberId) -> Vec<(BallotAnswer, String, String, &'static str)> {
    let words = Words::of(language);
    let mut answers = Vec::new();
    let mut add = |answer, value: &str, label: &str, advice: &'static str| {
        answers.push((answer, value.to_owned(), label.to_owned(), advice));
    };
    let question = Question::of(ballot);
    let vote = |choice| BallotAnswer::Vote { choice };
    if ballot.electorate.contains(&own) {
        if let Some(silence) = &ballot.silence {
            if !silence.notice_over && silence.acknowledgement_of(own).is_none() {
                add(BallotAnswer::Acknowledge, "notice", words.notice, words.notice_note);
            }
            let yes = list::Choice::Yes;
            add(vote(yes), "yes", question.label(language, yes), question.meaning(language, yes));
            match silence.holds.iter().find(|hold| hold.member == own) {
                None => add(BallotAnswer::Hold, "hold", words.hold, words.hold_note),
                Some(hold) if hold.ended.is_none() => add(BallotAnswer::LiftHold, "lift", words.lift, words.lift_note),
                Some(_) => {}
            }
            let can_extend = |hold: &&Hold| hold.member != own && !hold.extended && !hold.extension_by.contains(&own);
            for holder in silence.active_holds().filter(can_extend).map(|hold| hold.member) {
                let label = fill(words.extend, &[&language.of_state(holder.as_str())]);
                add(BallotAnswer::ExtendHold { holder }, &format!("extend-{holder}"), &label, words.extend_note);
            }
            add(BallotAnswer::Object, "object", words.object, words.object_note);
        } else {
            for (choice, value) in
                [(list::Choice::Yes, "yes"), (list::Choice::No, "no"), (list::Choice::Abstain, "abstain")]
            {
                add(vote(choice), value, question.label(language, choice), question.meaning(language, choice));
            }
        }
    }
    if ballot.proposer == own {
        add(BallotAnswer::Withdraw, WITHDRAW, words.withdraw, words.withdraw_note);
    }
    answers
}

pub(super) async fn send(context: &RequestContext) -> Result<Done, Problem> {
    let words = Words::of(context.language);
    let ballot: BallotId = context.parsed_id("id")?;
    let (chosen, reason) = (context.typed("choice"), context.typed("reason").to_owned());
    if matches!(chosen, "hold" | "object") && reason.is_empty() {
        return Err(Problem::field("reason", words.why));
    }
    if !reason.is_empty() && (matches!(chosen, "notice" | "lift" | WITHDRAW) || chosen.starts_with("extend-")) {
        return Err(Problem::field("reason", words.no_reason));
    }
    let correct = context.typed("correct") == "yes";
    let action = match chosen {
        "notice" => return acknowledge(context, ballot).await,
        "yes" => BallotAction::Vote { choice: list::Choice::Yes, reason, correct },
        "no" => BallotAction::Vote { choice: list::Choice::No, reason, correct },
        "abstain" => BallotAction::Vote { choice: list::Choice::Abstain, reason, correct },
        "hold" => BallotAction::Hold { reason },
        "lift" => BallotAction::LiftHold,
        "object" => BallotAction::Object { reason },
        WITHDRAW => BallotAction::Withdraw,
        _ => match chosen.strip_prefix("extend-").and_then(|holder| holder.parse().ok()) {
            Some(holder) => BallotAction::ExtendHold { holder },
            None => return Err(Problem::field("choice", words.choose)),
        },
    };
    let approval = action.ask(context.node(), ballot).await?;
    signatures::pending_result(context, format!("/ballots/{ballot}"), approval, |command| {
        action.matches(command, ballot)
    })
    .await
}

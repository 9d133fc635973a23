//! The answers of this ministry to a ballot: vote, acknowledge, hold, object, withdraw. Only an acknowledgement does not need a second person.

use comity_client::BallotAction;
use comity_client::answer::{Ballot, Hold};
use comity_core::Role;
use comity_core::list::{self, BallotId};

use super::acknowledge::acknowledge;
use super::position::choice_name;
use crate::page::Done;
use crate::parts::{Choice, CompleteForm, Confirm};
use crate::problem::Problem;
use crate::signatures;
use crate::texts::{fill, texts};
use crate::visit::Visit;

texts! { struct Words {
    title: "Answer for {}", "Réponse de votre État : {}";
    current_vote: "It has voted: {}. What you choose here replaces that vote.", "Vote actuel : {}. Votre choix ici remplacera ce vote.";
    choice: "Your ministry’s answer", "La réponse de votre ministère";
    yes: "Yes", "Oui";
    yes_note: "Your state consents, and is named for it.", "Votre État consent, et il est nommé.";
    no: "No", "Non";
    no_note: "Your state does not consent.", "Votre État ne consent pas.";
    keep: "No, keep the entry", "Non, maintenir l’inscription";
    keep_note: "The entry stays only if all other states vote no too.", "L’inscription n’est maintenue que si tous les autres États votent aussi non.";
    abstain: "Abstain", "S’abstenir";
    abstain_note: "Your state votes neither yes nor no.", "Votre État ne vote ni pour ni contre.";
    notice: "Acknowledge", "Accuser réception";
    notice_note: "This happens immediately, without a second person. Your silence counts as consent from then on, until you place a hold or object.", "Cela se fait immédiatement, sans seconde personne. Votre silence vaut ensuite consentement, jusqu’à une mise en attente ou une opposition.";
    hold: "Place a hold", "Mettre en attente";
    hold_note: "The silence period pauses until you lift the hold or it expires. Your state can do this once.", "Le délai d’opposition s’interrompt jusqu’à la levée ou l’expiration de la mise en attente. Votre État ne peut le faire qu’une fois.";
    lift: "Lift our hold", "Lever notre mise en attente";
    lift_note: "The silence period continues from where it paused.", "Le délai d’opposition reprend là où il s’était interrompu.";
    extend: "Agree to extend the hold of {}", "Accepter de prolonger la mise en attente ({})";
    extend_note: "It takes more than half of the other states, and can be done once.", "Il faut plus de la moitié des autres États, et cela n’est possible qu’une fois.";
    object: "Object", "S’opposer";
    object_note: "This ends the ballot for all states. It cannot be undone.", "Cela met fin au scrutin pour tous les États. C’est irrévocable.";
    withdraw: "Withdraw our proposal", "Retirer notre proposition";
    withdraw_note: "This ends the ballot for all states. It cannot be undone.", "Cela met fin au scrutin pour tous les États. C’est irrévocable.";
    reason: "Why?", "Pourquoi ?";
    vote_reason_hint: "All states read it, and it may be published.", "Tous les États le lisent, et cela peut être publié.";
    silence_reason_hint: "All states read it, and with a vote it may be published. Needed to place a hold or to object.", "Tous les États le lisent et, avec un vote, cela peut être publié. Nécessaire pour mettre en attente ou s’opposer.";
    second: "no other state learns of your answer until a second person of your ministry has approved it.", "aucun autre État n’apprend votre réponse avant qu’une seconde personne de votre ministère l’ait approuvée.";
    second_or_notice: "all states see an acknowledgement immediately. They see no other answer until a second person of your ministry has approved it.", "un accusé de réception est communiqué immédiatement à tous les États. Toute autre réponse ne l’est qu’après l’accord d’une seconde personne de votre ministère.";
    send: "Send", "Envoyer";
    choose: "Choose an answer.", "Choisissez une réponse.";
    why: "Give a reason: the other states read it.", "Indiquez le motif : les autres États le lisent.";
} }

/// The form with the answers.
pub(super) struct AnswerForm {
    pub(super) title: String,
    /// The current vote. Empty if there is none.
    pub(super) current_vote: String,
    pub(super) ask: CompleteForm,
}

/// The form with the answers that are possible for this person. The node decides whether an answer is accepted.
pub(super) fn offer(visit: &Visit, ballot: &Ballot) -> Option<AnswerForm> {
    let (language, words, own) = (visit.language, Words::of(visit.language), visit.person.member);
    if !ballot.is_open() || visit.person.role != Role::Operator {
        return None;
    }
    let mut choices = Vec::new();
    let mut add = |value: &str, label: &str, note: &str| choices.push(Choice::new(value, label).note(note));
    if ballot.electorate.contains(&own) {
        if let Some(silence) = &ballot.silence {
            if !silence.notice_over && silence.acknowledgement_of(own).is_none() {
                add("notice", words.notice, words.notice_note);
            }
            add("yes", words.yes, words.yes_note);
            match silence.holds.iter().find(|hold| hold.member == own) {
                None => add("hold", words.hold, words.hold_note),
                Some(hold) if hold.ended.is_none() => add("lift", words.lift, words.lift_note),
                Some(_) => {}
            }
            let can_extend = |hold: &&Hold| hold.member != own && !hold.extended && !hold.extension_by.contains(&own);
            for hold in silence.active_holds().filter(can_extend) {
                let label = fill(words.extend, &[language.member(hold.member.as_str())]);
                add(&format!("extend-{}", hold.member), &label, words.extend_note);
            }
            add("object", words.object, words.object_note);
        } else {
            add("yes", words.yes, words.yes_note);
            match ballot.reverse_silence_until {
                Some(_) => add("no", words.keep, words.keep_note),
                None => add("no", words.no, words.no_note),
            }
            add("abstain", words.abstain, words.abstain_note);
        }
    }
    if ballot.proposer == own {
        add("withdraw", words.withdraw, words.withdraw_note);
    }
    let vote = ballot.vote_of(own);
    let (sentence, reason_hint) = if ballot.silence.is_some() {
        (words.second_or_notice, words.silence_reason_hint)
    } else {
        (words.second, words.vote_reason_hint)
    };
    if choices.is_empty() {
        return None;
    }
    let items = vec![
        visit.choices("choice", words.choice, choices).into(),
        visit.field("reason", words.reason).hint(reason_hint).rows(3).into(),
    ];
    let form = visit.form_to(&format!("/ballots/{}", ballot.id));
    let ask = CompleteForm::new(form, items, Confirm::new(language, sentence, words.send));
    Some(AnswerForm {
        title: fill(words.title, &[language.member(own.as_str())]),
        current_vote: vote.map(|it| fill(words.current_vote, &[choice_name(language, it.choice)])).unwrap_or_default(),
        ask: if vote.is_some() { ask.hidden("correct", "yes") } else { ask },
    })
}

pub(super) async fn send(visit: &Visit) -> Result<Done, Problem> {
    let words = Words::of(visit.language);
    let ballot: BallotId = visit.parsed_id("id")?;
    let (chosen, reason) = (visit.typed("choice"), visit.typed("reason").to_owned());
    if matches!(chosen, "hold" | "object") && reason.is_empty() {
        return Err(Problem::field("reason", words.why));
    }
    let correct = visit.typed("correct") == "yes";
    let action = match chosen {
        "notice" => return acknowledge(visit, ballot).await,
        "yes" => BallotAction::Vote { choice: list::Choice::Yes, reason, correct },
        "no" => BallotAction::Vote { choice: list::Choice::No, reason, correct },
        "abstain" => BallotAction::Vote { choice: list::Choice::Abstain, reason, correct },
        "hold" => BallotAction::Hold { reason },
        "lift" => BallotAction::LiftHold,
        "object" => BallotAction::Object { reason },
        "withdraw" => BallotAction::Withdraw,
        _ => match chosen.strip_prefix("extend-").and_then(|holder| holder.parse().ok()) {
            Some(holder) => BallotAction::ExtendHold { holder },
            None => return Err(Problem::field("choice", words.choose)),
        },
    };
    let approval = action.ask(visit.node(), ballot).await?;
    signatures::deferred(visit, format!("/ballots/{ballot}"), approval, |command| action.matches(command, ballot)).await
}

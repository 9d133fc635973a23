//! The answers of this ministry to a ballot: vote, take notice, hold, object, take back. Only taking notice does not need a second person.

use comity_client::BallotAction;
use comity_client::answer::Ballot;
use comity_core::Role;
use comity_core::list;

use super::take_notice::take_notice;
use crate::page::Done;
use crate::parts::{Choice, CompleteForm, Confirm};
use crate::problem::Problem;
use crate::signatures;
use crate::texts::{fill, texts};
use crate::visit::Visit;

texts! { struct Words {
    title: "Answer for {}", "Réponse de votre État : {}";
    standing: "It has voted: {}. What you choose here takes the place of that vote.", "Vote actuel : {}. Votre choix ici remplacera ce vote.";
    choice: "Your ministry’s answer", "La réponse de votre ministère";
    yes: "Yes", "Oui";
    yes_note: "Your state consents, and is named for it.", "Votre État consent, et il est nommé.";
    no: "No", "Non";
    no_note: "Your state does not consent.", "Votre État ne consent pas.";
    keep: "No, keep the entry", "Non, maintenir l’inscription";
    keep_note: "The entry stays only if all other states say so too.", "L’inscription n’est maintenue que si tous les autres États le disent aussi.";
    abstain: "Abstain", "S’abstenir";
    abstain_note: "Your state says neither.", "Votre État ne dit ni l’un ni l’autre.";
    notice: "Take notice", "Prendre acte";
    notice_note: "This happens at once, without a second person. Your silence counts as consent from then on, until you hold or object.", "Cela se fait immédiatement, sans seconde personne. Votre silence vaut ensuite consentement, jusqu’à une suspension ou une opposition.";
    hold: "Hold it for a time", "La suspendre pour un temps";
    hold_note: "Silence stops until you lift the hold or its time is over. Your state can do this once.", "Le délai de silence s’arrête jusqu’à la levée ou la fin de la suspension. Votre État ne peut le faire qu’une fois.";
    lift: "Lift our hold", "Lever notre suspension";
    lift_note: "Silence goes on from where it stopped.", "Le délai de silence reprend là où il s’était arrêté.";
    extend: "Agree that {} holds it longer", "Accepter que {} la suspende plus longtemps";
    extend_note: "It takes more than half of the other states, and can be done once.", "Il faut plus de la moitié des autres États, et cela n’est possible qu’une fois.";
    object: "Object", "S’opposer";
    object_note: "This ends the ballot for all states. It cannot be undone.", "Cela met fin au scrutin pour tous les États. C’est irrévocable.";
    withdraw: "Take our proposal back", "Retirer notre proposition";
    withdraw_note: "This ends the ballot for all states. It cannot be undone.", "Cela met fin au scrutin pour tous les États. C’est irrévocable.";
    reason: "Why?", "Pourquoi ?";
    vote_reason_hint: "All states read it, and it may be published.", "Tous les États le lisent, et cela peut être publié.";
    silence_reason_hint: "All states read it, and with a vote it may be published. Needed to hold or to object.", "Tous les États le lisent et, avec un vote, cela peut être publié. Nécessaire pour suspendre ou s’opposer.";
    second: "no other state learns of your answer until a second person of your ministry has approved it.", "aucun autre État n’apprend votre réponse avant qu’une seconde personne de votre ministère l’ait approuvée.";
    second_or_notice: "taking notice is told to all states at once. No other answer is, until a second person of your ministry has approved it.", "prendre acte est communiqué immédiatement à tous les États. Toute autre réponse ne l’est qu’après l’accord d’une seconde personne de votre ministère.";
    send: "Send", "Envoyer";
    choose: "Choose an answer.", "Choisissez une réponse.";
    why: "Say why: the other states read it.", "Dites pourquoi : les autres États le lisent.";
} }

/// The form with the answers.
pub(super) struct AnswerForm {
    pub(super) title: String,
    /// The current vote. Empty if there is none.
    pub(super) standing: String,
    pub(super) ask: CompleteForm,
}

/// The form with the answers that are possible for this person. The node decides whether an answer is accepted.
pub(super) fn offer(visit: &Visit, ballot: &Ballot) -> Option<AnswerForm> {
    let (language, words, own) = (visit.language, Words::of(visit.language), visit.person.member.as_str());
    if ballot.state != "open" || visit.person.role != Role::Operator {
        return None;
    }
    let mut choices = Vec::new();
    let mut add = |value: &str, label: &str, note: &str| choices.push(Choice::new(value, label).note(note));
    if ballot.electorate.iter().any(|member| member == own) {
        if let Some(silence) = &ballot.silence {
            if !silence.notice_over && !silence.acknowledged.iter().any(|notice| notice.member == own) {
                add("notice", words.notice, words.notice_note);
            }
            add("yes", words.yes, words.yes_note);
            match silence.holds.iter().find(|hold| hold.member == own) {
                None => add("hold", words.hold, words.hold_note),
                Some(hold) if hold.ended.is_empty() => add("lift", words.lift, words.lift_note),
                Some(_) => {}
            }
            let longer = |hold: &&comity_client::answer::Hold| {
                hold.member != own
                    && hold.ended.is_empty()
                    && !hold.extended
                    && !hold.extension_by.iter().any(|by| by == own)
            };
            for hold in silence.holds.iter().filter(longer) {
                let label = fill(words.extend, &[language.member(&hold.member)]);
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
    let vote = ballot.votes.iter().find(|vote| vote.member == own);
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
        title: fill(words.title, &[language.member(own)]),
        standing: vote.map(|it| fill(words.standing, &[&language.term("choice", &it.choice)])).unwrap_or_default(),
        ask: if vote.is_some() { ask.hidden("correct", "yes") } else { ask },
    })
}

pub(super) async fn send(visit: &Visit) -> Result<Done, Problem> {
    let words = Words::of(visit.language);
    let (ballot, said, reason) = (visit.id("id"), visit.typed("choice"), visit.typed("reason").to_owned());
    if matches!(said, "hold" | "object") && reason.is_empty() {
        return Err(Problem::field("reason", words.why));
    }
    let correct = visit.typed("correct") == "yes";
    let action = match said {
        "notice" => return take_notice(visit).await,
        "yes" => BallotAction::Vote { choice: list::Choice::Yes, reason, correct },
        "no" => BallotAction::Vote { choice: list::Choice::No, reason, correct },
        "abstain" => BallotAction::Vote { choice: list::Choice::Abstain, reason, correct },
        "hold" => BallotAction::Hold { reason },
        "lift" => BallotAction::LiftHold,
        "object" => BallotAction::Object { reason },
        "withdraw" => BallotAction::Withdraw,
        _ => match said.strip_prefix("extend-") {
            Some(holder) => BallotAction::ExtendHold { holder: holder.to_owned() },
            None => return Err(Problem::field("choice", words.choose)),
        },
    };
    let approval = action.ask(visit.node(), ballot, visit.request_id()).await?;
    signatures::deferred(visit, format!("/ballots/{ballot}"), approval, |command| action.matches(command, ballot)).await
}

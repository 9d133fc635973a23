//! What the rules would do with an answer or a motion, in words. The node computes it.

use comity_client::Coded;
use comity_client::answer::{Ballot, Consequences};
use comity_core::counted;
use comity_core::list::{BallotAnswer, BallotOutcome, Consequence};
use comity_offline::page::Page;

use crate::input::time_argument::local_core;

/// Adds what happens without an answer, and with each answer that this member can give.
pub(crate) fn show(page: &mut Page, ballot: &Ballot) {
    if ballot.if_unanswered.is_empty() {
        return;
    }
    page.heading("What each answer of this member would do now");
    page.field("no answer", in_words(&ballot.if_unanswered));
    for (answer, consequences) in &ballot.answers {
        let label = match answer {
            BallotAnswer::Acknowledge => "acknowledge".to_owned(),
            BallotAnswer::Vote { choice } => format!("vote {choice}"),
            BallotAnswer::Hold => "hold".to_owned(),
            BallotAnswer::LiftHold => "lift".to_owned(),
            BallotAnswer::ExtendHold { holder } => format!("extend-hold {holder}"),
            BallotAnswer::Object => "object".to_owned(),
            BallotAnswer::Withdraw => "withdraw".to_owned(),
        };
        page.field(&label, in_words(&consequences.beside(&Consequences::default())));
    }
}

/// Empty if the node has computed none.
pub(crate) fn in_words(consequences: &Consequences) -> String {
    let steps = consequences.steps().map(|(step, effects)| {
        let effects = effects.iter().map(of_one).collect::<Vec<_>>().join(", ");
        match step.code {
            _ if effects.is_empty() => of_one(step),
            Some(Consequence::IfAdopted) => format!("{}, {effects}", of_one(step)),
            _ => format!("{}; then {effects}", of_one(step)),
        }
    });
    steps.collect::<Vec<_>>().join("; ")
}

fn of_one(consequence: &Coded<Consequence>) -> String {
    let Some(code) = &consequence.code else { return consequence.english.clone() };
    match code {
        Consequence::EndsNow { outcome } => format!("the ballot ends immediately, {}", result(outcome)),
        Consequence::Open { yes_missing: Some(missing) } => {
            format!("open: {} would adopt it", counted(*missing, "more yes vote"))
        }
        Consequence::Open { yes_missing: None } => "open".to_owned(),
        Consequence::Held { holder, until } => {
            format!("on hold by {holder} until {} at the latest", local_core(*until))
        }
        Consequence::EndsLater { outcome, at } => {
            format!("if no member acts, it ends on {}, {}", local_core(*at), result(outcome))
        }
        Consequence::Refused { .. }
        | Consequence::Veto
        | Consequence::NoDeadline
        | Consequence::IfAdopted
        | Consequence::Delisted { .. }
        | Consequence::EntryErased { .. }
        | Consequence::MeasuresRemain { .. }
        | Consequence::TextPublished
        | Consequence::StatementPublished
        | Consequence::ConsentPublished
        | Consequence::SilencePublished
        | Consequence::AbsencePublished
        | Consequence::TextErased
        | Consequence::EarlierTextsErased { .. }
        | Consequence::TextsKept { .. }
        | Consequence::StaysOffList { .. }
        | Consequence::Votes { .. }
        | Consequence::Delistings { .. } => code.to_string(),
    }
}

fn result(outcome: &BallotOutcome) -> &'static str {
    match outcome {
        BallotOutcome::Adopted | BallotOutcome::AdoptedAs { .. } => "adopted",
        BallotOutcome::RejectedByVotes | BallotOutcome::Objected { .. } => "rejected",
        BallotOutcome::TooFewPresent => "rejected because too few members are present",
        BallotOutcome::EntryKept => "rejected, and the entry stays as it is",
        BallotOutcome::NobodyAgreed => "rejected because no other member that can be reached agrees",
        BallotOutcome::Moot { .. } => "rejected because it can no longer be carried out",
        BallotOutcome::Withdrawn => "withdrawn",
    }
}

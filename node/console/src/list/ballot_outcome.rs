//! Says how a ballot ended.

use comity_client::Coded;
use comity_client::answer::{Ballot, BallotState};
use comity_core::MemberId;
use comity_core::list::{BallotOutcome, MootReason};

use crate::language::texts::{fill, texts};
use crate::language::{Language, capitalised};

texts! { struct Words {
    adopted: "It was adopted.", "La proposition a été adoptée.";
    adopted_as: "It was adopted as {}.", "La proposition a été adoptée sous le numéro {}.";
    by_votes: "Too few states voted yes.", "Trop peu d’États ont voté pour.";
    objected: "{} objected.", "Objection {}.";
    objected_because: "{} objected: {}", "Objection {} : {}";
    somebody_objected: "A state objected: {}", "Un État a fait objection : {}";
    too_few_present: "Too few states acknowledged it in time.", "Trop peu d’États en ont accusé réception à temps.";
    entry_kept: "All other states voted against the motion.", "Tous les autres États ont voté contre la proposition.";
    nobody_agreed: "None of the other states that could be reached agreed.", "Aucun des autres États joignables n’a donné son accord.";
    withdrawn: "It was withdrawn by the state that tabled it.", "L’État qui avait déposé la proposition l’a retirée.";
    moot: "It could no longer be carried out: {}.", "La proposition ne pouvait plus être exécutée : {}.";
    already_adopted: "the proposal had already been adopted", "la proposition avait déjà été adoptée";
    not_listed: "the entry was no longer listed", "l’inscription ne figurait plus sur la liste";
    measure_in_force: "a state had attached a measure to the entry in the meantime", "un État avait entre-temps ajouté une mesure à l’inscription";
    member_status: "the status of the member had changed", "le statut du membre avait changé";
    in_use: "one of its keys or its trust domain was already in use", "l’une de ses clés ou son domaine de confiance était déjà utilisé";
    node_replaced: "the member’s node had been replaced", "le nœud du membre avait été remplacé";
    annulment_open: "a ballot on the entry’s annulment was open",
        "un scrutin sur l’annulation de l’inscription était en cours";
    rules_version: "the version of the rules did not allow it", "la version des règles ne le permettait pas";
    no_change: "it would have changed nothing", "elle n’aurait rien changé";
    unknown_reason: "the rules no longer allowed it", "les règles ne le permettaient plus";
    limit: "a limit was reached", "une limite était atteinte";
} }

pub(crate) fn sentence(language: Language, outcome: &BallotOutcome) -> String {
    let words = Words::of(language);
    match outcome {
        BallotOutcome::Adopted => words.adopted.to_owned(),
        BallotOutcome::AdoptedAs { entry } => fill(words.adopted_as, &[&entry.to_string()]),
        BallotOutcome::RejectedByVotes => words.by_votes.to_owned(),
        BallotOutcome::Objected { member } => fill(words.objected, &[&objector(language, *member)]),
        BallotOutcome::TooFewPresent => words.too_few_present.to_owned(),
        BallotOutcome::EntryKept => words.entry_kept.to_owned(),
        BallotOutcome::NobodyAgreed => words.nobody_agreed.to_owned(),
        BallotOutcome::Moot { reason } => fill(words.moot, &[why_moot(language, reason)]),
        BallotOutcome::Withdrawn => words.withdrawn.to_owned(),
    }
}

/// Like [`sentence`]. Without a known code, it is the node's English text.
pub(crate) fn of_coded(language: Language, outcome: &Coded<BallotOutcome>) -> String {
    outcome.code.as_ref().map_or_else(|| language.in_english(&outcome.english), |code| sentence(language, code))
}

/// Why a ballot was rejected, with the reason that an objecting state gave. Empty for other ballots.
pub(crate) fn why_rejected(language: Language, ballot: &Ballot) -> Vec<String> {
    let words = Words::of(language);
    let Some(outcome) = ballot.outcome.as_ref().filter(|_| ballot.state == BallotState::Rejected) else {
        return Vec::new();
    };
    let objection = ballot.silence.as_ref().map(|silence| silence.objection.as_str()).filter(|text| !text.is_empty());
    vec![match (objection, &outcome.code) {
        (Some(objection), Some(BallotOutcome::Objected { member })) => {
            fill(words.objected_because, &[&objector(language, *member), objection])
        }
        (Some(objection), _) => fill(words.somebody_objected, &[objection]),
        (None, _) => of_coded(language, outcome),
    }]
}

/// It begins the English sentence, and follows a noun in the French one.
fn objector(language: Language, member: MemberId) -> String {
    match language {
        Language::English => capitalised(&language.the(member.as_str())),
        Language::French => language.of_state(member.as_str()),
    }
}

pub(crate) fn why_moot(language: Language, reason: &MootReason) -> &'static str {
    let words = Words::of(language);
    match reason {
        MootReason::AlreadyAdopted => words.already_adopted,
        MootReason::NotListed => words.not_listed,
        MootReason::MeasureInForce => words.measure_in_force,
        MootReason::MemberStatus => words.member_status,
        MootReason::KeyInUse | MootReason::TrustDomainTaken => words.in_use,
        MootReason::NodeReplaced => words.node_replaced,
        MootReason::RulesVersion | MootReason::RulesTooOld => words.rules_version,
        MootReason::NoChange => words.no_change,
        MootReason::BoundReached | MootReason::EntryNumbersSpent => words.limit,
        MootReason::AnnulmentOpen => words.annulment_open,
        MootReason::Unknown(_) => words.unknown_reason,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn in_french(code: Option<BallotOutcome>) -> String {
        of_coded(Language::French, &Coded { code, english: "rejected: in English".into() })
    }

    #[test]
    fn an_outcome_with_a_code_is_french_on_a_french_page() {
        let member = "DE".parse().unwrap();
        assert_eq!(in_french(Some(BallotOutcome::Objected { member })), "Objection de l’Allemagne.");
        let moot = |reason: &str| in_french(Some(BallotOutcome::Moot { reason: reason.to_owned().into() }));
        assert!(moot("ENTRY_OFF_THE_LIST").ends_with("l’inscription ne figurait plus sur la liste."));
        assert!(moot("NEWER_REASON").ends_with("les règles ne le permettaient plus."));
    }

    #[test]
    fn a_moot_ballot_claims_no_agreement_since_it_can_end_without_a_vote() {
        let said = sentence(Language::English, &BallotOutcome::Moot { reason: MootReason::NotListed });
        assert_eq!(said, "It could no longer be carried out: the entry was no longer listed.");
    }

    #[test]
    fn an_outcome_without_a_known_code_is_the_english_text() {
        assert!(in_french(None).contains("rejected: in English"));
    }
}

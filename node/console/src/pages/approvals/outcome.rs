//! Says what an approved action did, or why nothing was done.

use comity_client::answer::{Approval, ApprovalState};
use comity_core::list::Choice;
use comity_core::outcome::{BallotAfter, NodeAfterLoss, NotInForce, Outcome, PartlyHidden};
use comity_core::{MemberId, RecordId};

use crate::act::party_names;
use crate::ballot_outcome;
use crate::language::Language;
use crate::texts::{fill, texts};

texts! { struct Words {
    withdrawn: "Its author withdrew the request.", "Son auteur a retiré la demande.";
    expired: "Nobody decided before it expired.", "Personne n’a décidé avant son expiration.";
    uncertain: "Somebody approved it, and it is not certain whether it was carried out. Approve it again to make sure; nothing happens twice.", "Quelqu’un l’a approuvé, et il n’est pas certain que cela ait été exécuté. Approuvez-le de nouveau pour en avoir l’assurance ; rien n’est fait deux fois.";
    shared: "Shared with {}, as far as your policies allow.", "Partagé, dans la mesure où vos politiques le permettent, avec : {}.";
    shared_with_nobody: "No partner sees it yet.", "Aucun partenaire ne le voit encore.";
    partly: "{} sees nothing of {}.", "Ce partenaire ({}) ne voit rien de {}.";
    and_more: "{} and {} more", "{} et {} de plus";
    denied: "No policy lets these see it: {}.", "Aucune politique ne permet à ceux-ci de le voir : {}.";
    held_back: "These receive it once their node is upgraded: {}.", "Ceux-ci le recevront après la mise à jour de leur nœud : {}.";
    share_expired: "Nothing was shared: the share expired before it was approved.", "Rien n’a été partagé : le partage a expiré avant son approbation.";
    released: "{} is released to {}.", "{} est communiqué à : {}.";
    release_refused: "{} is not released to {}.", "{} n’est pas communiqué à : {}.";
    answer_unseen: "No policy lets {} see your answer.", "Aucune politique ne permet à ce partenaire de voir votre réponse : {}.";
    handover: "The handover is added. The reference stays shared with {}.", "La remise est ajoutée. La référence reste partagée avec : {}.";
    handover_unshared: "The handover is added. The reference is no longer shared.", "La remise est ajoutée. La référence n’est plus partagée.";
    tabled: "It was tabled for decision by all states.", "Le texte a été déposé pour décision de tous les États.";
    voted_yes: "Your state voted yes.", "Votre État a voté pour.";
    voted_no: "Your state voted no.", "Votre État a voté contre.";
    abstained: "Your state abstained.", "Votre État s’est abstenu.";
    not_counted: "This vote does not count, because another one came first.", "Ce vote ne compte pas, car un autre l’a précédé.";
    still_open: "The ballot stayed open.", "Le scrutin est resté ouvert.";
    ballot_withdrawn: "The ballot was withdrawn.", "Le scrutin a été retiré.";
    hold_placed: "Your state placed a hold.", "Votre État a mis le scrutin en attente.";
    hold_extension: "Your state agreed to extend the hold of {}.", "Votre État a accepté de prolonger la mise en attente par cet État : {}.";
    hold_lifted: "Your state lifted its hold.", "Votre État a levé sa mise en attente.";
    objected: "Your state objected.", "Votre État s’est opposé.";
    measure_attached: "Measure {} was attached to {}.", "La mesure {} a été ajoutée à {}.";
    begins: "It is not in force before {}.", "Elle n’est pas en vigueur avant cette date : {}.";
    over: "It ended on {}.", "Elle a pris fin à cette date : {}.";
    imposes_nothing: "It names nothing that a measure can impose.", "Elle ne nomme rien qu’une mesure puisse imposer.";
    measure_ended: "Measure {} on {} has ended.", "La mesure {} visant {} est levée.";
    measure_ends: "Measure {} on {} ends on {}, and not before.", "La mesure {} visant {} sera levée à cette date, et pas avant : {}.";
    reviewed: "The review of {} was recorded.", "Le réexamen de {} a été consigné.";
    keys_changed: "Your state’s keys or people were changed.", "Les clés ou les signataires de votre État ont été modifiés.";
    recalled: "{} is recalled. Partners that received it: {}.", "{} est rappelé. Partenaires qui l’ont reçu : {}.";
    lost_recalled: "Lost records that are recalled: {}.", "Dossiers perdus qui sont rappelés : {}.";
    more_lost: "There are more: request it again.", "Il y en a d’autres : demandez-le de nouveau.";
    retained: "The copy of {} is retained.", "La copie de {} est conservée.";
    not_retained: "The copy of {} is no longer retained: it is destroyed if it is recalled.", "La copie de {} n’est plus conservée : elle est détruite en cas de rappel.";
    cannot_comply: "{} is notified that its recall of {} cannot be complied with.", "Ce partenaire ({}) est informé que son rappel de {} ne peut pas être exécuté.";
    policy: "Version {} of the policy for {} came into force.", "La version {} de la politique pour ce partenaire est entrée en vigueur : {}.";
    copy_not_written: "Its copy on the node’s disk was not written: tell your administrator.", "Sa copie sur le disque du nœud n’a pas été écrite : prévenez votre administrateur.";
    policies: "The policy came into force for {}.", "La politique est entrée en vigueur pour ces partenaires : {}.";
    copies_not_written: "Not all copies on the node’s disk were written: tell your administrator.", "Les copies sur le disque du nœud n’ont pas toutes été écrites : prévenez votre administrateur.";
    set: "Done: {}. Not done: {}. Struck: {}.", "Exécutés : {}. Non exécutés : {}. Écartés : {}.";
    clearances: "Version {} of the clearances came into force.", "La version {} des habilitations est entrée en vigueur.";
    loss_declared: "The loss is declared. Partners still hold their copies of lost records, and these can be recalled.", "La perte est déclarée. Les partenaires détiennent encore leurs copies des dossiers perdus, qui peuvent être rappelées.";
    serving: "The node was serving again.", "Le nœud a repris son service.";
    waiting: "The node was waiting for more members.", "Le nœud attendait d’autres membres.";
    more_to_declare: "A member had seen more, which must be declared too.", "Un membre en avait vu davantage, ce qui doit aussi être déclaré.";
    rolled_back: "The node was not serving: its copy of the members’ log was rolled back.", "Le nœud n’était pas en service : sa copie du journal des membres est revenue à un état antérieur.";
} }

/// `None` while there is no outcome.
pub(crate) fn of(language: Language, approval: &Approval) -> Option<String> {
    let (words, outcome) = (Words::of(language), approval.outcome.as_ref()?);
    Some(match (&outcome.code, approval.state) {
        (Some(outcome), _) => sentences(language, outcome).join(" "),
        (None, ApprovalState::Pending) => words.uncertain.to_owned(),
        (None, ApprovalState::Refused) if approval.is_withdrawn() => words.withdrawn.to_owned(),
        // The approver wrote it.
        (None, ApprovalState::Refused) => outcome.english.clone(),
        (
            None,
            ApprovalState::Running
            | ApprovalState::Done
            | ApprovalState::Failed
            | ApprovalState::Expired
            | ApprovalState::Unknown,
        ) => language.in_english(&outcome.english),
    })
}

pub(super) fn sentences(language: Language, outcome: &Outcome) -> Vec<String> {
    let words = Words::of(language);
    let one = |text: &str, values: &[&str]| vec![fill(text, values)];
    let name = |party: &MemberId| language.member(party.as_str()).to_owned();
    let of_parties = |text: &str, parties: &[MemberId]| {
        (!parties.is_empty()).then(|| fill(text, &[&party_names(language, parties)]))
    };
    let on_ballot = |first: String, ballot: &BallotAfter| match &ballot.outcome {
        Some(outcome) => vec![first, ballot_outcome::sentence(language, outcome)],
        None => vec![first, words.still_open.to_owned()],
    };
    let answer = |text: &str, record: &RecordId, to: &MemberId, unseen_by: &Option<MemberId>| {
        let unseen = of_parties(words.answer_unseen, unseen_by.as_slice());
        one(text, &[&record.to_string(), &name(to)]).into_iter().chain(unseen).collect()
    };
    match outcome {
        Outcome::Refused { reason } => vec![reason.clone()],
        Outcome::Withdrawn => one(words.withdrawn, &[]),
        Outcome::Expired => one(words.expired, &[]),
        Outcome::Failed { reason: Some(reason), message } => {
            vec![language.with_detail(language.reason(*reason), message)]
        }
        Outcome::Failed { reason: None, message } => vec![language.in_english(message)],
        Outcome::Submitted | Outcome::Interrupted => one(words.uncertain, &[]),
        Outcome::Shared { parties, partly, denied, held_back, .. } => {
            let shared = of_parties(words.shared, parties).unwrap_or_else(|| words.shared_with_nobody.to_owned());
            let partly = partly.iter().map(|hidden| partly_hidden(language, hidden));
            let others = of_parties(words.denied, denied).into_iter().chain(of_parties(words.held_back, held_back));
            [shared].into_iter().chain(partly).chain(others).collect()
        }
        Outcome::ShareExpired { .. } => one(words.share_expired, &[]),
        Outcome::Released { record, to, unseen_by, .. } => answer(words.released, record, to, unseen_by),
        Outcome::ReleaseRefused { record, to, unseen_by, .. } => answer(words.release_refused, record, to, unseen_by),
        Outcome::HandoverAdded { parties, .. } => {
            vec![of_parties(words.handover, parties).unwrap_or_else(|| words.handover_unshared.to_owned())]
        }
        Outcome::Tabled { .. } => one(words.tabled, &[]),
        Outcome::Voted { choice, ballot } => on_ballot(voted(words, *choice).to_owned(), ballot),
        Outcome::VoteNotCounted { counted, ballot, .. } => {
            on_ballot(format!("{} {}", words.not_counted, voted(words, *counted)), ballot)
        }
        Outcome::BallotWithdrawn { .. } => one(words.ballot_withdrawn, &[]),
        Outcome::HoldPlaced { ballot } => on_ballot(words.hold_placed.to_owned(), ballot),
        Outcome::HoldExtensionAgreed { holder, ballot } => {
            on_ballot(fill(words.hold_extension, &[&name(holder)]), ballot)
        }
        Outcome::HoldLifted { ballot } => on_ballot(words.hold_lifted.to_owned(), ballot),
        Outcome::Objected { ballot } => on_ballot(words.objected.to_owned(), ballot),
        Outcome::MeasureAttached { measure, entry, not_in_force } => {
            let but = not_in_force.map(|why| match why {
                NotInForce::Begins(day) => fill(words.begins, &[&language.date(day)]),
                NotInForce::Ended(day) => fill(words.over, &[&language.date(day)]),
                NotInForce::ImposesNothing => words.imposes_nothing.to_owned(),
            });
            one(words.measure_attached, &[measure.as_str(), &entry.to_string()]).into_iter().chain(but).collect()
        }
        Outcome::MeasureEnded { measure, entry } => one(words.measure_ended, &[measure.as_str(), &entry.to_string()]),
        Outcome::MeasureEndsLater { measure, entry, ends } => {
            one(words.measure_ends, &[measure.as_str(), &entry.to_string(), &language.date(*ends)])
        }
        Outcome::Reviewed { entry } => one(words.reviewed, &[&entry.to_string()]),
        Outcome::KeysChanged { .. } => one(words.keys_changed, &[]),
        Outcome::Recalled { record, parties, .. } => one(words.recalled, &[&record.to_string(), &parties.to_string()]),
        Outcome::LostRecordsRecalled { count, has_more } => {
            let more = has_more.then(|| words.more_lost.to_owned());
            one(words.lost_recalled, &[&count.to_string()]).into_iter().chain(more).collect()
        }
        Outcome::CopyRetained { record } => one(words.retained, &[&record.to_string()]),
        Outcome::CopyNoLongerRetained { record } => one(words.not_retained, &[&record.to_string()]),
        Outcome::CannotComply { originator, record } => {
            one(words.cannot_comply, &[&name(originator), &record.to_string()])
        }
        Outcome::PolicyApplied { party, version, is_copy_written } => {
            let but = (!is_copy_written).then(|| words.copy_not_written.to_owned());
            one(words.policy, &[&version.to_string(), &name(party)]).into_iter().chain(but).collect()
        }
        Outcome::PoliciesApplied { parties, are_copies_written } => {
            let but = (!are_copies_written).then(|| words.copies_not_written.to_owned());
            one(words.policies, &[&party_names(language, parties)]).into_iter().chain(but).collect()
        }
        Outcome::SetCarriedOut { done, not_done, struck } => {
            one(words.set, &[&done.to_string(), &not_done.to_string(), &struck.to_string()])
        }
        Outcome::ClearancesApplied { version } => one(words.clearances, &[&version.to_string()]),
        Outcome::LossDeclared { node, .. } => {
            let node = match node {
                NodeAfterLoss::Serving => words.serving,
                NodeAfterLoss::WaitingForMembers => words.waiting,
                NodeAfterLoss::MoreLost => words.more_to_declare,
                NodeAfterLoss::ConsensusRolledBack => words.rolled_back,
            };
            vec![words.loss_declared.to_owned(), node.to_owned()]
        }
    }
}

const fn voted(words: &Words, choice: Choice) -> &'static str {
    match choice {
        Choice::Yes => words.voted_yes,
        Choice::No => words.voted_no,
        Choice::Abstain => words.abstained,
    }
}

fn partly_hidden(language: Language, PartlyHidden { party, records, more }: &PartlyHidden) -> String {
    let words = Words::of(language);
    let records = records.iter().map(ToString::to_string).collect::<Vec<_>>().join(", ");
    let records = if *more == 0 { records } else { fill(words.and_more, &[&records, &more.to_string()]) };
    fill(words.partly, &[language.member(party.as_str()), &records])
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_outcome_is_worded_in_french_but_what_an_approver_wrote() {
        for outcome in Outcome::examples() {
            let [english, french] = Language::ALL.map(|language| sentences(language, &outcome));
            let is_written = matches!(outcome, Outcome::Refused { .. });
            assert!(!french.is_empty() && french.iter().all(|it| english.contains(it) == is_written), "{french:?}");
            assert!(!french.concat().contains("it has changed") && !french.concat().contains(" ."), "{french:?}");
        }
    }
}

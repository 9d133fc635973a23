//! Says what an approved action did, or why nothing was done.

use comity_client::answer::{Approval, ApprovalState};
use comity_core::approvals::approval::LateEffect;
use comity_core::approvals::outcome::{BallotAfter, NodeAfterLoss, NotInForce, Outcome, PartlyHidden};
use comity_core::list::Choice;
use comity_core::sharing::no_access::NoAccess;
use comity_core::{MemberId, RecordId};

use crate::language::Language;
use crate::language::texts::{fill, texts};
use crate::list::ballot_outcome;

texts! { struct Words {
    dossier: "The requester can download it within 14 days, under More, Dossiers for prosecutors.",
        "L’auteur de la demande peut le télécharger dans les 14 jours, sous Plus, Dossiers pour les autorités de \
        poursuite.";
    withdrawn: "The request was withdrawn by its author.", "La demande a été retirée par son auteur.";
    expired: "The request expired before a decision was taken.", "La demande a expiré avant qu’une décision soit prise.";
    uncertain: "It was approved and then interrupted, so it may have taken effect. Approving it again carries out \
        what is left: nothing is done twice.",
        "La demande a été approuvée puis interrompue : elle a pu prendre effet. Une nouvelle approbation exécute ce \
        qui reste, sans rien faire deux fois.";
    submitted: "It was approved and sent to the other states, and may still take effect. Approving it again sends it \
        again. Refusing or withdrawing it stops your node from sending it.",
        "La demande a été approuvée et envoyée aux autres États : elle peut encore prendre effet. Une nouvelle \
        approbation la renvoie. Un refus ou un retrait met fin à son envoi par votre nœud.";
    may_commit: "It had been sent to the other states. Their nodes may still hold it, so it may still take effect. \
        Your ministry then gets a task to undo it.",
        "La demande avait été envoyée aux autres États. Leurs nœuds peuvent encore la détenir : elle peut donc \
        prendre effet. Votre ministère recevra alors une tâche pour y remédier.";
    committed: "It had been sent to the other states, and has taken effect all the same.",
        "La demande avait été envoyée aux autres États, et a pris effet malgré tout.";
    earlier_attempt: "An earlier attempt was interrupted, and may have taken effect.",
        "Une tentative antérieure a été interrompue, et a pu prendre effet.";
    ballot_may_open: "Request {} is tabling it, so its ballot may open: have that refused, or withdraw the ballot.",
        "La demande {} le dépose : son scrutin peut s’ouvrir. Faites-la refuser, ou retirez le scrutin.";
    shared: "Shared with {}, as far as your policies allow.", "Partagé avec {}, dans la mesure où vos politiques le permettent.";
    shared_with_nobody: "No partner has received it yet.", "Aucun partenaire ne l’a encore reçu.";
    withheld_because: "{} Reason: {}.", "{} Motif : {}.";
    partly: "Withheld from {}: {}.", "Documents non communiqués pour {} : {}.";
    and_more: "{} and {} more", "{} et {} de plus";
    denied: "Your sharing policy blocks it for {}. Ask your policy officer to review the policy.", "Votre politique de partage en bloque la communication pour {}. Demandez à votre responsable des politiques de la réexaminer.";
    held_back: "It is held back for {} until their node is upgraded.", "La transmission est différée pour {} jusqu’à la mise à jour de leur nœud.";
    share_expired: "Nothing was shared: the share expired before it was approved.", "Rien n’a été partagé : le partage a expiré avant son approbation.";
    released: "{} is released {}.", "{} est communiqué {}.";
    release_stopped: "The grant is recorded, but {} has not been sent {}.",
        "L’autorisation est consignée, mais {} n’a pas été transmis {}.";
    because: "Reason: {}.", "Motif : {}.";
    release_refused: "{} is not released {}.", "{} n’est pas communiqué {}.";
    answer_unseen: "Your sharing policy for {} blocks your reply. Ask your policy officer to review it.", "Votre politique de partage pour {} bloque votre réponse. Demandez à votre responsable des politiques de la réexaminer.";
    of_reply: "Your reply is held up.", "Votre message de réponse est bloqué.";
    taken_back: "The records have been taken back {}.", "Les documents ont été repris {}.";
    taken_back_all: "All records that both people are cleared for have been taken back {}.",
        "Tous les documents pour lesquels les deux personnes sont habilitées ont été repris {}.";
    until_acknowledged: "That partner holds each of them until its node has acknowledged the retraction.",
        "Ce partenaire détient chacun d’eux tant que son nœud n’a pas confirmé le retrait.";
    corrected: "The record has been corrected.", "Le document a été corrigé.";
    stays_shared: "It remains shared with {} on the same terms, as far as your policies allow.",
        "Il reste partagé avec {} aux mêmes conditions, dans la mesure où vos politiques le permettent.";
    handover: "The handover has been recorded. The reference remains shared with {}.", "La remise a été consignée. La référence reste partagée avec {}.";
    handover_unshared: "The handover has been recorded. The reference is no longer shared.", "La remise a été consignée. La référence n’est plus partagée.";
    tabled: "It was tabled for decision by all states.", "Le texte a été déposé pour décision de tous les États.";
    voted_yes: "Your state voted yes.", "Votre État a voté pour.";
    voted_no: "Your state voted no.", "Votre État a voté contre.";
    abstained: "Your state abstained.", "Votre État s’est abstenu.";
    not_counted: "This vote does not count, because another one came first.", "Ce vote ne compte pas, car un autre l’a précédé.";
    still_open: "The ballot remained open.", "Le scrutin est resté ouvert.";
    ballot_withdrawn: "The ballot was withdrawn.", "Le scrutin a été retiré.";
    hold_placed: "Your state placed a hold.", "Votre État a mis le scrutin en attente.";
    hold_extension: "Your state agreed to extend the hold {}.", "Votre État a accepté de prolonger la mise en attente {}.";
    hold_lifted: "Your state lifted its hold.", "Votre État a levé sa mise en attente.";
    objected: "Your state objected.", "Votre État a fait objection.";
    measure_attached: "The measure was added to {}.", "La mesure a été ajoutée à {}.";
    begins: "It comes into force on {}.", "Son entrée en vigueur est différée (date : {}).";
    over: "It ended on {}.", "Elle a pris fin à cette date : {}.";
    imposes_nothing: "It does not specify any restriction.", "Elle ne précise aucune restriction.";
    measure_ended: "Measure {} on {} has ended.", "La mesure {} visant {} est levée.";
    measure_ends: "Measure {} on {} ends on {}, and not before.", "La mesure {} visant {} sera levée à cette date, et pas avant : {}.";
    reviewed: "The review of {} was recorded.", "Le réexamen de {} a été consigné.";
    keys_changed: "Your state’s keys or signatories were changed.", "Les clés ou les signataires de votre État ont été modifiés.";
    recalled: "{} is recalled. Partners that received it: {}.", "{} est rappelé. Partenaires qui l’ont reçu : {}.";
    lost_recalled: "Lost records recalled: {}.", "Documents perdus rappelés : {}.";
    more_lost: "More remain: make the request again.", "Il en reste d’autres : renouvelez la demande.";
    retained: "The copy of {} is retained.", "La copie de {} est conservée.";
    not_retained: "The copy of {} is no longer retained: it is destroyed if it is recalled.", "La copie de {} n’est plus conservée : elle est détruite en cas de rappel.";
    cannot_comply: "Notice has been given {} that its recall of {} cannot be complied with.", "Il a été notifié {} que le rappel de {} ne peut pas être exécuté.";
    answered_destroyed: "Notice has been given {} that the remaining copies of {} are destroyed.",
        "Il a été notifié {} que les copies restantes de {} sont détruites.";
    policy: "Version {} of the policy for {} came into force.", "La version {} de la politique pour {} est entrée en vigueur.";
    copy_not_written: "Its copy on the node’s disk was not written: tell your administrator.", "Sa copie sur le disque du nœud n’a pas été écrite : prévenez votre administrateur.";
    policies: "The policy came into force for {}.", "La politique est entrée en vigueur pour {}.";
    copies_not_written: "Not all copies on the node’s disk were written: tell your administrator.", "Les copies sur le disque du nœud n’ont pas toutes été écrites : prévenez votre administrateur.";
    set: "Done: {}. Not done: {}. Excluded: {}.", "Exécutés : {}. Non exécutés : {}. Écartés : {}.";
    pins_on: "Version {} of the pinned keys came into force. Only those keys are admitted.",
        "La version {} des clés épinglées est entrée en vigueur. Seules ces clés sont admises.";
    pins_off: "Version {} of the pinned keys came into force. Pinning is off.",
        "La version {} des clés épinglées est entrée en vigueur. L’épinglage est désactivé.";
    clearances: "Version {} of the staff table came into force.", "La version {} du tableau du personnel est entrée en vigueur.";
    loss_declared: "The loss is declared. Partners still hold their copies of lost records, and these can be recalled.", "La perte est déclarée. Les partenaires détiennent encore leurs copies des documents perdus, qui peuvent être rappelées.";
    dossiers_ended: "Approved dossiers have ended. Those written after the backup have lost their addressees.",
        "Les dossiers approuvés ont pris fin. Ceux établis après la sauvegarde ont perdu leurs destinataires.";
    ended_by_loss: "The request ended when a loss of data was declared. It may have been approved or refused after the backup: check that before you request it again.", "La demande a pris fin à la déclaration d’une perte de données. Elle a pu être approuvée ou refusée après la sauvegarde. Vérifiez-le avant de la présenter de nouveau.";
    approvals_ended: "The requests that were waiting for approval have ended ({}).", "Les demandes en attente d’approbation ont pris fin ({}).";
    serving: "The node was back in service.", "Le nœud a repris son service.";
    waiting: "The node was waiting for more members.", "Le nœud attendait d’autres membres.";
    more_to_declare: "A member had seen further entries of the log, whose loss must also be declared.", "Un membre avait vu d’autres entrées du journal, dont la perte doit aussi être déclarée.";
    rolled_back: "The node was out of service: its copy of the members’ log was rolled back.", "Le nœud n’était pas en service : sa copie du journal des membres est revenue à un état antérieur.";
    erased_reasons: "The reasons of the review {} have been erased.", "Les motifs du réexamen {} ont été effacés.";
    erased_many: "Erased: {}.", "Effacement effectué : {}.";
    erased_later: "To be erased once partners have destroyed them and authorities have been told: {}.",
        "Effacement dès que les partenaires les auront détruits et que les autorités auront été informées : {}.";
    not_erased: "Not erased, and now a task: {}.", "Effacement non effectué, qui fait l’objet d’une tâche : {}.";
    erased: "{} has been erased.", "{} a été effacé.";
} }

/// What an earlier attempt has done or may do, if the approval has ended without an effect of its own.
pub(super) fn late_effect(language: Language, approval: &Approval) -> Option<&'static str> {
    let words = Words::of(language);
    Some(match approval.late_effect? {
        LateEffect::Happened => words.committed,
        LateEffect::Possible if approval.goes_to_log() => words.may_commit,
        LateEffect::Possible => words.earlier_attempt,
    })
}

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
    let names = |parties: &[MemberId]| language.the_states(parties.iter().map(MemberId::as_str));
    let of_parties = |text: &str, parties: &[MemberId]| (!parties.is_empty()).then(|| fill(text, &[&names(parties)]));
    let on_ballot = |first: String, ballot: &BallotAfter| match &ballot.outcome {
        Some(outcome) => vec![first, ballot_outcome::sentence(language, outcome)],
        None => vec![first, words.still_open.to_owned()],
    };
    let answer =
        |text: &str, record: &RecordId, to: &MemberId, unseen_by: &Option<MemberId>, cause: &Option<NoAccess>| {
            let unseen = match unseen_by.zip(cause.filter(|cause| *cause != NoAccess::Policy)) {
                Some((party, cause)) => Some(format!("{} {}", words.of_reply, language.not_sent_to(party, cause))),
                None => of_parties(words.answer_unseen, unseen_by.as_slice()),
            };
            one(text, &[&record.to_string(), &language.to_state(to.as_str())]).into_iter().chain(unseen).collect()
        };
    match outcome {
        Outcome::Refused { reason } => vec![reason.clone()],
        Outcome::Withdrawn => one(words.withdrawn, &[]),
        Outcome::EndedByLoss => one(words.ended_by_loss, &[]),
        Outcome::Expired => one(words.expired, &[]),
        Outcome::Failed { reason: Some(reason), message } => {
            vec![language.with_detail(language.reason(*reason), message)]
        }
        Outcome::Failed { reason: None, message } => vec![language.in_english(message)],
        Outcome::Submitted => one(words.submitted, &[]),
        Outcome::Interrupted => one(words.uncertain, &[]),
        Outcome::Shared { parties, partly, denied, causes, held_back, .. } => {
            let shared = of_parties(words.shared, parties).unwrap_or_else(|| words.shared_with_nobody.to_owned());
            let partly = partly.iter().map(|hidden| partly_hidden(language, hidden));
            let causes = causes.clone().unwrap_or_default();
            let by_policy = Vec::from_iter(denied.iter().copied().filter(|party| !causes.contains_key(party)));
            let others = causes.iter().map(|(party, cause)| language.not_sent_to(*party, *cause));
            let others =
                others.chain(of_parties(words.denied, &by_policy)).chain(of_parties(words.held_back, held_back));
            [shared].into_iter().chain(partly).chain(others).collect()
        }
        Outcome::ShareExpired { .. } => one(words.share_expired, &[]),
        Outcome::Released { record, to, unseen_by, cause, .. } => answer(words.released, record, to, unseen_by, cause),
        Outcome::ReleaseStopped { record, to, stopped_by, unseen_by, cause, .. } => {
            let mut sentences: Vec<String> = answer(words.release_stopped, record, to, unseen_by, cause);
            sentences.insert(1, fill(words.because, &[&language.no_access(*stopped_by)]));
            sentences
        }
        Outcome::ReleaseRefused { record, to, unseen_by, cause, .. } => {
            answer(words.release_refused, record, to, unseen_by, cause)
        }
        Outcome::HandoverAdded { parties, .. } => {
            vec![of_parties(words.handover, parties).unwrap_or_else(|| words.handover_unshared.to_owned())]
        }
        Outcome::Corrected { parties, without, .. } => {
            let without = without.iter().map(|(party, cause)| language.not_sent_to(*party, *cause));
            one(words.corrected, &[])
                .into_iter()
                .chain(of_parties(words.stays_shared, parties))
                .chain(without)
                .collect()
        }
        Outcome::DossierApproved => one(words.dossier, &[]),
        Outcome::Tabled { .. } => one(words.tabled, &[]),
        Outcome::Voted { choice, ballot } => on_ballot(choice_text(words, *choice).to_owned(), ballot),
        Outcome::VoteNotCounted { counted, ballot, .. } => {
            on_ballot(format!("{} {}", words.not_counted, choice_text(words, *counted)), ballot)
        }
        Outcome::BallotWithdrawn { .. } => one(words.ballot_withdrawn, &[]),
        Outcome::HoldPlaced { ballot } => on_ballot(words.hold_placed.to_owned(), ballot),
        Outcome::HoldExtensionAgreed { holder, ballot } => {
            on_ballot(fill(words.hold_extension, &[&language.of_state(holder.as_str())]), ballot)
        }
        Outcome::HoldLifted { ballot } => on_ballot(words.hold_lifted.to_owned(), ballot),
        Outcome::Objected { ballot } => on_ballot(words.objected.to_owned(), ballot),
        Outcome::MeasureAttached { entry, not_in_force, .. } => {
            let but = not_in_force.map(|why| match why {
                NotInForce::Begins(day) => fill(words.begins, &[&language.date(day)]),
                NotInForce::Ended(day) => fill(words.over, &[&language.date(day)]),
                NotInForce::ImposesNothing => words.imposes_nothing.to_owned(),
            });
            one(words.measure_attached, &[&entry.to_string()]).into_iter().chain(but).collect()
        }
        Outcome::MeasureEnded { measure, entry } => one(words.measure_ended, &[measure.as_str(), &entry.to_string()]),
        Outcome::MeasureEndsLater { measure, entry, ends } => {
            one(words.measure_ends, &[measure.as_str(), &entry.to_string(), &language.date(*ends)])
        }
        Outcome::Reviewed { entry } => one(words.reviewed, &[&entry.to_string()]),
        Outcome::KeysChanged { .. } => one(words.keys_changed, &[]),
        Outcome::Recalled { record, parties, tabling, .. } => {
            let mut sentences = one(words.recalled, &[&record.to_string(), &parties.to_string()]);
            sentences.extend(tabling.iter().map(|approval| fill(words.ballot_may_open, &[approval])));
            sentences
        }
        Outcome::LostRecordsRecalled { count, has_more } => {
            let more = has_more.then(|| words.more_lost.to_owned());
            one(words.lost_recalled, &[&count.to_string()]).into_iter().chain(more).collect()
        }
        Outcome::ErasuresBegun { erased, waiting, stopped, remains } => {
            let groups = [(words.erased_many, erased), (words.erased_later, waiting), (words.not_erased, stopped)];
            let groups = groups.into_iter().filter(|(_, records)| !records.is_empty()).map(|(text, records)| {
                fill(text, &[&Vec::from_iter(records.iter().map(ToString::to_string)).join(", ")])
            });
            groups.chain(remains.iter().filter(|it| it.has_own_line()).map(|it| language.remainder(it))).collect()
        }
        Outcome::ReasonsErased { review, remains } => {
            let remains = remains.iter().map(|remainder| language.remainder(remainder));
            one(words.erased_reasons, &[review]).into_iter().chain(remains).collect()
        }
        Outcome::Erased { record, remains } => {
            let remains = remains.iter().filter(|it| it.has_own_line()).map(|it| language.remainder(it));
            one(words.erased, &[&record.to_string()]).into_iter().chain(remains).collect()
        }
        Outcome::TakenBack { party, is_all } => {
            let text = if *is_all { words.taken_back_all } else { words.taken_back };
            vec![fill(text, &[&language.away_from([party.as_str()])]), words.until_acknowledged.to_owned()]
        }
        Outcome::CopyRetained { record } => one(words.retained, &[&record.to_string()]),
        Outcome::CopyNoLongerRetained { record } => one(words.not_retained, &[&record.to_string()]),
        Outcome::AnsweredDestroyed { originator, record } => {
            one(words.answered_destroyed, &[&language.to_state(originator.as_str()), &record.to_string()])
        }
        Outcome::CannotComply { originator, record } => {
            one(words.cannot_comply, &[&language.to_state(originator.as_str()), &record.to_string()])
        }
        Outcome::PolicyApplied { party, version, is_copy_written } => {
            let but = (!is_copy_written).then(|| words.copy_not_written.to_owned());
            one(words.policy, &[&version.to_string(), &language.the(party.as_str())]).into_iter().chain(but).collect()
        }
        Outcome::PoliciesApplied { parties, are_copies_written } => {
            let but = (!are_copies_written).then(|| words.copies_not_written.to_owned());
            one(words.policies, &[&names(parties)]).into_iter().chain(but).collect()
        }
        Outcome::SetCarriedOut { done, not_done, struck } => {
            one(words.set, &[&done.to_string(), &not_done.to_string(), &struck.to_string()])
        }
        Outcome::PinsApplied { version, is_enforced } => {
            one(if *is_enforced { words.pins_on } else { words.pins_off }, &[&version.to_string()])
        }
        Outcome::ClearancesApplied { version } => one(words.clearances, &[&version.to_string()]),
        Outcome::LossDeclared { node, ended, .. } => {
            let node = match node {
                NodeAfterLoss::Serving => words.serving,
                NodeAfterLoss::WaitingForMembers => words.waiting,
                NodeAfterLoss::MoreLost => words.more_to_declare,
                NodeAfterLoss::ConsensusRolledBack => words.rolled_back,
            };
            let ended = ended.iter().flat_map(|count| one(words.approvals_ended, &[&count.to_string()]));
            [words.loss_declared, node, words.dossiers_ended].map(str::to_owned).into_iter().chain(ended).collect()
        }
    }
}

const fn choice_text(words: &Words, choice: Choice) -> &'static str {
    match choice {
        Choice::Yes => words.voted_yes,
        Choice::No => words.voted_no,
        Choice::Abstain => words.abstained,
    }
}

fn partly_hidden(language: Language, PartlyHidden { party, records, more, cause }: &PartlyHidden) -> String {
    let words = Words::of(language);
    let records = records.iter().map(ToString::to_string).collect::<Vec<_>>().join(", ");
    let records = if *more == 0 { records } else { fill(words.and_more, &[&records, &more.to_string()]) };
    let withheld = fill(words.partly, &[&language.the(party.as_str()), &records]);
    cause.map_or(withheld.clone(), |cause| fill(words.withheld_because, &[&withheld, &language.no_access(cause)]))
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

//! The sentences for what an erasure does not remove.

use comity_core::MemberId;
use comity_core::personal_data::erasure::{ErasureResidue, ErasureStop};

use crate::language::Language;
use crate::language::texts::{fill, texts};

texts! { pub(crate) struct Words {
    remains: "What remains", "Ce qui subsiste";
    records: "What becomes of each record", "Sort de chaque document";
    at_once: "It is erased at once.", "Il est effacé immédiatement.";
    after_recall: "It is recalled first.", "Il est d’abord rappelé.";
    after_parties: "It is erased once it has been destroyed by {}.", "Il est effacé une fois détruit par {}.";
    after_authority: "You must first tell {} of the recall.", "Vous devez d’abord informer {} du rappel.";
    stopped: "It is not erased.", "Il n’est pas effacé.";
    changed: "It is not erased, because it has been edited since the request.",
        "Il n’est pas effacé, car il a été modifié depuis la demande.";
    in_use: "It is not erased, because it is still in use.", "Il n’est pas effacé, car il est encore utilisé.";
    kept: "It is not erased, because a partner has replied that a copy remains.",
        "Il n’est pas effacé, car un partenaire a répondu qu’une copie subsiste.";
    in_dossier: "It is not erased, because it is in a dossier that the author of the request is not cleared for.",
        "Il n’est pas effacé, car il figure dans un dossier pour lequel l’auteur de la demande n’est pas habilité.";
    reason: "Reason for the erasure", "Motif de l’effacement";
    overruled: "Do not wait for a reply to the recall from", "Ne pas attendre la réponse au rappel de";
    retained: "A copy is retained by {}.", "Une copie est conservée par {}.";
    cannot_comply: "A copy exists that cannot be destroyed by {}.",
        "Il existe une copie qui ne peut pas être détruite par {}.";
    unanswered: "A copy may still be held by {}: no reply to a recall has been received.",
        "Une copie peut encore être détenue par {} : aucune réponse à un rappel n’a été reçue.";
    partners_backups: "Partners that destroyed it keep backups for up to {} days after their reply.",
        "Les partenaires qui l’ont détruit conservent des sauvegardes jusqu’à {} jours après leur réponse.";
    dossier: "It is in a dossier for {}. Inform that authority yourselves.",
        "Il figure dans un dossier destiné à {}. Informez vous-mêmes cette autorité.";
    entry: "The text of the entry {} stays published.", "Le texte de l’inscription {} reste publié.";
    ballots: "Every state keeps its ballots, with their statements and the reasons for votes.",
        "Chaque État conserve ses scrutins, avec leurs exposés et les motifs des votes.";
    approval: "The approval {}, which refers to it or to its entry, stays.",
        "L’approbation {}, qui renvoie à lui ou à son inscription, subsiste.";
    record: "The record {}, which refers to it or to its entry, stays. A search for the name may no longer find it.",
        "Le document {}, qui renvoie à lui ou à son inscription, subsiste. Une recherche par le nom risque de ne \
        plus le trouver.";
    dismissal: "If it was drafted for a gap or from a spreadsheet, that gap is dismissed and a fingerprint of its row is \
        kept. Colleagues who are cleared for the draft see the name among the dismissed gaps. For the others, the gap \
        stays open.",
        "S’il a été rédigé pour une lacune ou à partir d’un tableur, cette lacune est écartée et une empreinte de sa \
        ligne est conservée. Les collègues habilités pour le projet voient le nom parmi les lacunes écartées. Pour les \
        autres, la lacune reste ouverte.";
    other_sources: "As always, backups, exports, other records with the name, and traces such as its number stay: \
        see “Personal data” in the manual.",
        "Comme toujours, les sauvegardes, les exports, les autres documents portant ce nom et des traces telles que \
        son numéro subsistent : voir « Personal data » dans le manuel.";
    server: "The database server keeps it in encrypted form. Ask your administrator to rotate the database’s key.",
        "Le serveur de base de données le conserve sous forme chiffrée. Demandez à votre administrateur de remplacer \
        la clé du stockage.";
    log: "It stays on the node’s disk while another program reads the database. Tell your administrator.",
        "Il reste sur le disque du nœud tant qu’un autre programme lit la base de données. Prévenez votre \
        administrateur.";
} }

impl Language {
    /// Why one of several records that are erased together is not erased.
    pub(crate) fn erasure_stop(self, stop: Option<ErasureStop>) -> String {
        let words = Words::of(self);
        let sentence = match stop {
            Some(ErasureStop::Changed) => words.changed,
            Some(ErasureStop::InUse) => words.in_use,
            Some(ErasureStop::Kept) => words.kept,
            Some(ErasureStop::InDossier) => words.in_dossier,
            None => words.stopped,
        };
        sentence.to_owned()
    }

    /// When one of several records that are erased together is erased.
    pub(crate) fn erasure_conditions(self, parties: &[MemberId], authorities: &[impl ToString]) -> String {
        let words = Words::of(self);
        let by = self.the_states(parties.iter().map(MemberId::as_str));
        let parties = (!parties.is_empty()).then(|| fill(words.after_parties, &[&by]));
        let authorities = authorities.iter().map(|authority| fill(words.after_authority, &[&authority.to_string()]));
        let conditions = Vec::from_iter(parties.into_iter().chain(authorities));
        match conditions.as_slice() {
            [] => words.at_once.to_owned(),
            _ => format!("{} {}", words.after_recall, conditions.join(" ")),
        }
    }

    pub(crate) fn remainder(self, remainder: &ErasureResidue) -> String {
        let words = Words::of(self);
        match remainder {
            ErasureResidue::Retained { party } => fill(words.retained, &[&self.the(party.as_str())]),
            ErasureResidue::CannotComply { party } => fill(words.cannot_comply, &[&self.the(party.as_str())]),
            ErasureResidue::Unanswered { party } => fill(words.unanswered, &[&self.the(party.as_str())]),
            ErasureResidue::PartnersBackups { days } => fill(words.partners_backups, &[&days.to_string()]),
            ErasureResidue::Dossier { to } => fill(words.dossier, &[&to.to_string()]),
            ErasureResidue::Entry { entry } => fill(words.entry, &[&entry.to_string()]),
            ErasureResidue::Ballots => words.ballots.to_owned(),
            ErasureResidue::Record { record } => fill(words.record, &[&record.to_string()]),
            ErasureResidue::Approval { approval } => fill(words.approval, &[approval]),
            ErasureResidue::Dismissal => words.dismissal.to_owned(),
            ErasureResidue::OtherSources | ErasureResidue::Traces | ErasureResidue::Backups { .. } => {
                words.other_sources.to_owned()
            }
            ErasureResidue::DatabaseServer => words.server.to_owned(),
            ErasureResidue::WriteAheadLog => words.log.to_owned(),
        }
    }
}

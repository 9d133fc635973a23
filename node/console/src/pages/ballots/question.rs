//! What a ballot asks of a state, and what a yes and a no mean for it. `question.md` has every case in both languages.

use comity_client::answer::{Ballot, BallotKind};
use comity_core::list::{Choice, Ground};

use crate::language::Language;
use crate::language::texts::texts;

texts! { struct Words {
    former: "This entry has already left the list, and no answer puts it back.",
        "Cette inscription ne figure déjà plus sur la liste, et aucune réponse ne l’y rétablit.";
    yes: "Yes", "Oui";
    no: "No", "Non";
    keep: "No, keep the entry", "Non, maintenir l’inscription";
    no_annulment: "No, do not annul it", "Non, ne pas l’annuler";
    abstain: "Abstain", "S’abstenir";
    supports: "Your state supports the motion.", "Votre État soutient la proposition.";
    opposes: "Your state opposes the motion.", "Votre État s’oppose à la proposition.";
    no_side: "Your state takes no side, which does not count as support.",
        "Votre État ne prend pas position, ce qui ne vaut pas soutien.";
    no_opposition: "Your state does not oppose the motion, which counts as agreeing when the period ends.",
        "Votre État ne s’oppose pas à la proposition, ce qui vaut accord à l’expiration du délai.";
    list_yes: "Your state supports the designation.", "Votre État soutient la désignation.";
    list_no: "Your state opposes the designation.", "Votre État s’oppose à la désignation.";
    amend_yes: "Your state supports the new text.", "Votre État soutient le nouveau texte.";
    amend_no: "Your state wants the entry to keep its present text.",
        "Votre État souhaite que l’inscription garde son texte actuel.";
    delist_yes: "Your state supports the delisting.", "Votre État soutient la radiation.";
    delist_no: "Your state opposes the delisting.", "Votre État s’oppose à la radiation.";
    annul_yes: "Your state holds that the listing should never have been made, and wants it removed and its text \
        erased.",
        "Votre État estime que l’inscription n’aurait jamais dû avoir lieu, et souhaite sa radiation et \
        l’effacement de son texte.";
    annul_no: "Your state opposes the annulment, and wants the entry to stay on the list.",
        "Votre État s’oppose à l’annulation et souhaite le maintien de l’inscription.";
    annul_former_yes: "Your state holds that the former listing should never have been made, and wants its text \
        erased.",
        "Votre État estime que l’ancienne inscription n’aurait jamais dû avoir lieu, et souhaite l’effacement de \
        son texte.";
    annul_former_no: "Your state wants it to remain on record as a former entry.",
        "Votre État souhaite qu’elle reste consignée comme ancienne inscription.";
    merge_yes: "Your state holds that both entries are about one subject.",
        "Votre État estime que les deux inscriptions visent la même personne ou entité.";
    merge_no: "Your state wants the two entries kept apart.",
        "Votre État souhaite que les deux inscriptions restent distinctes.";
    erase_yes: "Your state wants these texts erased for good.",
        "Votre État souhaite l’effacement définitif de ces textes.";
    erase_no: "Your state wants these texts to stay published.", "Votre État souhaite que ces textes restent publiés.";
} }

#[derive(Debug, Clone, Copy)]
pub(super) struct Question {
    kind: BallotKind,
    annuls: bool,
    /// Whether its entry has left the list already.
    is_former: bool,
    /// Whether it is adopted unless the other states vote against it.
    is_reverse_silence: bool,
}

impl Question {
    pub(super) fn of(ballot: &Ballot) -> Self {
        Self {
            kind: ballot.kind,
            annuls: ballot.ground.is_some_and(Ground::annuls),
            is_former: ballot.former,
            is_reverse_silence: ballot.reverse_silence_until.is_some(),
        }
    }

    /// What a reader must know before anything else.
    pub(super) fn premise(self, language: Language) -> Option<&'static str> {
        self.is_former.then_some(Words::of(language).former)
    }

    pub(super) fn label(self, language: Language, choice: Choice) -> &'static str {
        let words = Words::of(language);
        match choice {
            Choice::Yes => words.yes,
            Choice::No if self.annuls && self.is_former => words.no_annulment,
            Choice::No if self.is_reverse_silence => words.keep,
            Choice::No => words.no,
            Choice::Abstain => words.abstain,
        }
    }

    pub(super) fn meaning(self, language: Language, choice: Choice) -> &'static str {
        let words = Words::of(language);
        let (yes, no) = match self.kind {
            BallotKind::List => (words.list_yes, words.list_no),
            BallotKind::Amend => (words.amend_yes, words.amend_no),
            BallotKind::Delist if self.annuls && self.is_former => (words.annul_former_yes, words.annul_former_no),
            BallotKind::Delist if self.annuls => (words.annul_yes, words.annul_no),
            BallotKind::Delist => (words.delist_yes, words.delist_no),
            BallotKind::Merge => (words.merge_yes, words.merge_no),
            BallotKind::EraseTexts => (words.erase_yes, words.erase_no),
            // Their titles say all.
            BallotKind::Admit
            | BallotKind::Suspend
            | BallotKind::Expel
            | BallotKind::ReplaceKeys
            | BallotKind::ChangeRule
            | BallotKind::RaiseVersion
            | BallotKind::Unknown => (words.supports, words.opposes),
        };
        match choice {
            Choice::Yes => yes,
            Choice::No => no,
            Choice::Abstain if self.is_reverse_silence => words.no_opposition,
            Choice::Abstain => words.no_side,
        }
    }
}

#[cfg(test)]
#[path = "question_tests.rs"]
mod tests;

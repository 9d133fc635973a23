//! The words for what is wrong with a field.

use comity_client::Coded;
use comity_core::{FieldProblem, FieldViolation};

use crate::language::Language;
use crate::texts::{fill, texts};

texts! { struct Words {
    invalid: "This value is invalid.", "Cette valeur n’est pas valide.";
    empty: "Fill this in.", "Remplissez ce champ.";
    not_allowed: "Leave this empty.", "Laissez ce champ vide.";
    long: "This is too long: at most {} characters.", "C’est trop long : {} caractères au plus.";
    large: "This is too large: at most {} bytes.", "C’est trop volumineux : {} octets au plus.";
    too_many: "These are too many: at most {}.", "Il y en a trop : {} au plus.";
    range: "Write a number from {} to {}.", "Indiquez un nombre de {} à {}.";
    duplicate: "This appears twice.", "Ceci figure deux fois.";
    not_found: "Nothing with this name or id exists.", "Rien n’existe sous ce nom ou cet identifiant.";
    ambiguous: "Several match this. Write more of it.", "Plusieurs éléments correspondent. Précisez.";
    invisible: "There is an invisible character in it that changes how the text reads. Type it again instead of pasting it.", "Un caractère invisible y modifie la lecture du texte. Saisissez-le de nouveau au lieu de le coller.";
    page_token: "This link to a page of the list is no longer valid. Open its first page.", "Ce lien vers une page de la liste n’est plus valide. Ouvrez la première page.";
    signature: "The signature is invalid, or its key is not enrolled for you.", "La signature n’est pas valide, ou sa clé n’est pas enregistrée à votre nom.";
    before: "{} is before {}.", "Le {} est avant le {}.";
    after: "{} is after {}.", "Le {} est après le {}.";
    out_of_order: "This is earlier than the event before it.", "Ceci est antérieur à l’événement précédent.";
    future: "This day is in the future. Write the day on which it happened.", "Ce jour est dans le futur. Indiquez le jour où cela a eu lieu.";
    past: "This time is in the past. Write one in the future.", "Ce moment est passé. Indiquez-en un à venir.";
    primary_name: "Exactly one name must be the primary name.", "Un seul nom doit être le nom d’inscription.";
    no_case: "State the subject’s involvement with chemical weapons, or name an incident.", "Indiquez l’implication de la personne ou de l’entité en matière d’armes chimiques, ou désignez un incident.";
    unfinished: "The statement of case is not finished: it still says that something is to be written.", "L’exposé des motifs n’est pas terminé : il dit encore que quelque chose reste à écrire.";
    clearance: "This is more secret than you are cleared for.", "C’est plus secret que ce que permet votre habilitation.";
    accreditation: "Your ministry’s node may not hold anything above this tier: {}.", "Le nœud de votre ministère ne peut rien détenir au-dessus de ce niveau : {}.";
    tier: "This national marking needs a higher tier: {}.", "Ce marquage national exige un niveau supérieur : {}.";
    weak_marking: "The marking must be at least as strict as that of the record that this answers.", "Le marquage doit être au moins aussi strict que celui du document auquel ceci répond.";
    not_releasable: "The record’s marking does not name this partner: {}. Edit the marking first.", "Le marquage du document ne nomme pas ce partenaire : {}. Modifiez d’abord le marquage.";
    no_partner: "This is not a partner in the coalition: {}.", "Ce n’est pas un partenaire de la coalition : {}.";
    own_member: "This is your own state. Choose another.", "C’est votre propre État. Choisissez-en un autre.";
    own_record: "This is a record of your own state. Choose a partner’s.", "C’est un document de votre propre État. Choisissez celui d’un partenaire.";
    not_listed: "Entry {} is not on the list.", "L’inscription {} n’est pas sur la liste.";
} }

impl Language {
    /// The words for a problem that the node or this console has found.
    pub(crate) fn field_problem(self, problem: &Coded<FieldProblem>) -> String {
        match &problem.code {
            Some(code) => self.known_problem(code, &problem.english),
            None => self.in_english(&problem.english),
        }
    }

    pub(crate) fn violation(self, violation: &FieldViolation) -> String {
        self.known_problem(&violation.problem, &violation.description)
    }

    fn known_problem(self, problem: &FieldProblem, english: &str) -> String {
        let words = Words::of(self);
        let dates = |text, first, second| fill(text, &[&self.written_date(first), &self.written_date(second)]);
        let tier = |text, tier: &comity_core::Tier| fill(text, &[&self.term("tier", tier.as_str())]);
        match problem {
            FieldProblem::Invalid => self.with_detail(words.invalid, english),
            FieldProblem::Required | FieldProblem::Empty => words.empty.to_owned(),
            FieldProblem::NotAllowed => words.not_allowed.to_owned(),
            FieldProblem::TooLong { max } => fill(words.long, &[&max.to_string()]),
            FieldProblem::TooLarge { max, .. } => fill(words.large, &[&max.to_string()]),
            FieldProblem::TooMany { max } => fill(words.too_many, &[&max.to_string()]),
            FieldProblem::OutOfRange { min, max } => fill(words.range, &[&min.to_string(), &max.to_string()]),
            FieldProblem::Duplicate => words.duplicate.to_owned(),
            FieldProblem::NotFound => words.not_found.to_owned(),
            FieldProblem::Ambiguous => words.ambiguous.to_owned(),
            FieldProblem::InvisibleCharacter => words.invisible.to_owned(),
            FieldProblem::InvalidPageToken => words.page_token.to_owned(),
            FieldProblem::InvalidSignature => words.signature.to_owned(),
            FieldProblem::DateBefore { date, earliest } => dates(words.before, date, earliest),
            FieldProblem::DateAfter { date, latest } => dates(words.after, date, latest),
            FieldProblem::OutOfOrder => words.out_of_order.to_owned(),
            FieldProblem::InFuture => words.future.to_owned(),
            FieldProblem::InPast => words.past.to_owned(),
            FieldProblem::OnePrimaryName => words.primary_name.to_owned(),
            FieldProblem::NoCase => words.no_case.to_owned(),
            FieldProblem::Unfinished => words.unfinished.to_owned(),
            FieldProblem::AboveClearance => words.clearance.to_owned(),
            FieldProblem::AboveAccreditation { ceiling } => tier(words.accreditation, ceiling),
            FieldProblem::TierTooLow { tier: needed } => tier(words.tier, needed),
            FieldProblem::MarkingTooWeak => words.weak_marking.to_owned(),
            FieldProblem::NotReleasableTo { party } => fill(words.not_releasable, &[self.member(party.as_str())]),
            FieldProblem::NotAPartner { party } => fill(words.no_partner, &[self.member(party.as_str())]),
            FieldProblem::OwnMember { .. } => words.own_member.to_owned(),
            FieldProblem::OwnRecord => words.own_record.to_owned(),
            FieldProblem::NotListed { entry } => fill(words.not_listed, &[entry]),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn words(code: Option<FieldProblem>) -> [String; 2] {
        let problem = Coded { code, english: "is odd".to_owned() };
        Language::ALL.map(|language| language.field_problem(&problem))
    }

    #[test]
    fn the_words_follow_from_the_code_and_its_arguments() {
        assert_eq!(
            words(Some(FieldProblem::date_before("2026-03-03", "2026-05-03"))),
            ["3 March 2026 is before 3 May 2026.", "Le 3 mars 2026 est avant le 3 mai 2026."]
        );
        assert_eq!(
            words(Some(FieldProblem::TooMany { max: 10 })),
            ["These are too many: at most 10.", "Il y en a trop : 10 au plus."]
        );
        assert_eq!(
            words(Some(FieldProblem::Invalid)),
            ["This value is invalid: is odd.", "Cette valeur n’est pas valide."]
        );
    }

    #[test]
    fn an_unknown_code_shows_the_english_text() {
        assert_eq!(words(None), ["is odd", "« is odd » (en anglais)"]);
    }
}

//! Translates what is wrong with a field. The node says it in English, with dates and numbers as programs write them.

use comity_core::edtf::PartialDate;

use crate::language::Language;
use crate::texts::{fill, texts};

texts! { struct Words {
    date: "Write a date such as 3 February 2026.", "Écrivez une date telle que 3 février 2026.";
    empty: "Fill this in.", "Remplissez ce champ.";
    hidden: "There is an invisible character in it that changes how the text reads. Type it again instead of pasting it.", "Un caractère invisible y modifie la lecture du texte. Saisissez-le de nouveau au lieu de le coller.";
    before: "{} is before {}.", "Le {} est avant le {}.";
    long: "This is too long: at most {} characters.", "C’est trop long : {} caractères au plus.";
    about: "Write what it is about.", "Écrivez de quoi il s’agit.";
    no_case: "Say what the subject has to do with chemical weapons, or name an attack.", "Dites quel est le rôle de la personne ou de l’entité en matière d’armes chimiques, ou désignez une attaque.";
    unfinished: "The reasons for publication are not finished: they still say that something is to be written.", "Les motifs destinés à la publication ne sont pas terminés : ils disent encore que quelque chose reste à écrire.";
    clearance: "This is more secret than you are cleared for.", "C’est plus secret que ce que permet votre habilitation.";
    accreditation: "Your ministry’s node may not hold anything so secret.", "Le nœud de votre ministère n’est pas autorisé à détenir quelque chose d’aussi secret.";
    past: "This time is over. Write one that is still to come.", "Ce moment est passé. Indiquez-en un à venir.";
    future: "This day is still to come. Write the day on which it happened.", "Ce jour est encore à venir. Indiquez le jour où cela a eu lieu.";
    no_partner: "One of these takes no part in the coalition any more.", "L’un d’eux ne participe plus à la coalition.";
    too_many: "These are too many: at most {}.", "Il y en a trop : {} au plus.";
    not_listed: "This entry is not on the list any more.", "Cette inscription n’est plus sur la liste.";
    other: "{}", "Votre nœud dit, en anglais : {}";
} }

impl Language {
    /// Translates a message of the node about a field.
    pub(crate) fn wrong_field(self, said: &str) -> String {
        let words = Words::of(self);
        let is_date = |text: &&str| text.parse::<PartialDate>().is_ok();
        let number = said.split(|c: char| !c.is_ascii_digit()).rfind(|digits| !digits.is_empty());
        let dates = said.split_once(" is before ").and_then(|(first, rest)| {
            let second = rest.split([' ', ',']).find(is_date)?;
            Some((first, second)).filter(|_| is_date(&first))
        });
        match (dates, number) {
            (Some((first, second)), _) => fill(words.before, &[&self.written_date(first), &self.written_date(second)]),
            (_, Some(most)) if said.contains(" characters: at most ") || said.starts_with("longer than ") => {
                fill(words.long, &[most])
            }
            (_, Some(most)) if said.contains(" items: at most ") => fill(words.too_many, &[most]),
            _ if said.starts_with("no chemical-weapons case") => words.no_case.to_owned(),
            _ if said.starts_with("still says `") => words.unfinished.to_owned(),
            _ if said.starts_with("is beyond your own clearance") => words.clearance.to_owned(),
            _ if said.contains("is above this node's accreditation") => words.accreditation.to_owned(),
            _ if said.contains(" is yet to come") => words.future.to_owned(),
            _ if said.starts_with("is past: ") => words.past.to_owned(),
            _ if said.ends_with("is not in this federation's roster") => words.no_partner.to_owned(),
            _ if said.ends_with("is not on the agreed list") => words.not_listed.to_owned(),
            _ if said.contains("is not a date") => words.date.to_owned(),
            _ if said == "is empty" => words.empty.to_owned(),
            _ if said.starts_with("holds a ") => words.hidden.to_owned(),
            _ if said.ends_with(" says what it is about") => words.about.to_owned(),
            _ => fill(words.other, &[said]),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn field_errors_of_the_node_are_translated() {
        for (said, english, french) in [
            (
                "`` is not a date: expected 1961, 1961-02",
                "Write a date such as 3 February 2026.",
                "Écrivez une date telle",
            ),
            (
                "2026-03-03 is before the request came, on 2026-05-03",
                "3 March 2026 is before 3 May 2026.",
                "Le 3 mars 2026",
            ),
            ("2025-05-03 is before 2026-05-03, when it begins", "3 May 2025 is before 3 May 2026.", "Le 3 mai 2025"),
            ("longer than 1000 characters", "This is too long: at most 1000 characters.", "C’est trop long : 1000"),
            ("5000 characters: at most 2000", "This is too long: at most 2000 characters.", "C’est trop long : 2000"),
            ("12 items: at most 10", "These are too many: at most 10.", "Il y en a trop : 10 au plus."),
            ("is odd", "is odd", "Votre nœud dit, en anglais : is odd"),
        ] {
            assert_eq!(Language::English.wrong_field(said), english);
            assert!(Language::French.wrong_field(said).starts_with(french), "{}", Language::French.wrong_field(said));
        }
    }
}

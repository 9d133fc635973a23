//! The words for what is wrong with a field.

use comity_client::Coded;
use comity_core::{Cause, FieldProblem, FieldViolation};

use crate::language::Language;
use crate::language::texts::{fill, texts};

texts! { struct Words {
    invalid: "This value is invalid: {}.", "Cette valeur n’est pas valide : {}.";
    email: "Enter one e-mail address, such as sanctions@example.org.", "Saisissez une seule adresse électronique, par exemple sanctions@example.org.";
    web_address: "Enter a web address that begins with https:// and has no spaces.", "Saisissez une adresse web commençant par https://, sans espace.";
    postal_address: "Enter a postal address on one line, without links or markup.", "Saisissez une adresse postale sur une seule ligne, sans lien ni balise.";
    date: "Enter a date that exists, such as 2026-03-27.", "Saisissez une date qui existe, par exemple 2026-03-27.";
    member: "Enter a member’s code, such as FR.", "Saisissez le code d’un membre, par exemple FR.";
    person_name: "Enter the name in the person’s certificate, such as desk-7.", "Saisissez le nom figurant dans le certificat de la personne, par exemple desk-7.";
    choice: "Select one of the choices offered.", "Sélectionnez l’un des choix proposés.";
    measure_kind: "Select a known kind of measure, such as an asset freeze.", "Sélectionnez un type de mesure connu, par exemple un gel des avoirs.";
    record_kind: "This is the number of another kind of record. Check the number.", "Ce numéro désigne un autre type de document. Vérifiez-le.";
    originator: "The record comes from this partner. Select another.", "Le document émane de ce partenaire. Sélectionnez-en un autre.";
    answer_to_others: "A reply can go only to the partner whose record it concerns.", "Une réponse ne peut être adressée qu’au partenaire dont émane le document.";
    empty: "Complete this field.", "Remplissez ce champ.";
    not_allowed: "Leave this field blank.", "Laissez ce champ vide.";
    long: "Enter no more than {} characters.", "Saisissez {} caractères au plus.";
    large: "This exceeds the limit of {} bytes. Shorten it.", "Ce contenu dépasse la limite de {} octets. Raccourcissez-le.";
    too_many: "Enter no more than {} items.", "Saisissez {} éléments au plus.";
    range: "Enter a number between {} and {}.", "Saisissez un nombre compris entre {} et {}.";
    duplicate: "This appears twice. Remove the duplicate.", "Cet élément figure deux fois. Supprimez le doublon.";
    not_found: "Nothing was found under this name or number. Check it and try again.", "Aucun élément ne correspond à ce nom ou à ce numéro. Vérifiez votre saisie.";
    ambiguous: "More than one item matches. Be more specific.", "Plusieurs éléments correspondent. Précisez votre saisie.";
    invisible: "This contains an invisible character that changes how the text reads. Retype it instead of pasting it.", "Ce texte contient un caractère invisible qui en modifie la lecture. Saisissez-le de nouveau au lieu de le coller.";
    page_token: "This link to a page of the list is no longer valid. Open its first page.", "Ce lien vers une page de la liste n’est plus valide. Ouvrez la première page.";
    signature: "The signature is invalid, or its key is not enrolled for you.", "La signature n’est pas valide, ou sa clé n’est pas enregistrée à votre nom.";
    before: "{} is before {}.", "Le {} est avant le {}.";
    after: "{} is after {}.", "Le {} est après le {}.";
    out_of_order: "This is earlier than the previous event. Enter events in order.", "Cette date est antérieure à l’événement précédent. Saisissez les événements dans l’ordre.";
    future: "This date is in the future. Enter the date on which it happened.", "Cette date est dans le futur. Saisissez la date à laquelle l’événement a eu lieu.";
    past: "This date has passed. Enter a date in the future.", "Cette date est passée. Saisissez une date à venir.";
    primary_name: "There must be exactly one primary name.", "Il doit y avoir un nom principal, et un seul.";
    no_case: "State the subject’s involvement with chemical weapons, or cite an incident.", "Indiquez l’implication de la personne ou de l’entité en matière d’armes chimiques, ou citez un incident.";
    unfinished: "The statement of case is not finished. Edit the draft to complete it.", "L’exposé des motifs n’est pas terminé. Modifiez le projet pour le compléter.";
    clearance: "This marking is above your clearance.", "Ce marquage dépasse votre niveau d’habilitation.";
    accreditation: "Your ministry’s node is not accredited above this classification level: {}.", "Le nœud de votre \
        ministère n’est pas homologué au-delà de ce niveau : {}.";
    tier: "A higher classification is required: at least {}.", "Un niveau de classification supérieur est requis : au moins {}.";
    weak_marking: "The marking must be at least as restrictive as that of the record to which you are replying.", "Le marquage doit être au moins aussi restrictif que celui du document auquel vous répondez.";
    no_partner: "This is not a partner in the coalition: {}.", "Ce n’est pas un partenaire de la coalition : {}.";
    own_member: "This is your own state. Select another.", "Il s’agit de votre propre État. Sélectionnez-en un autre.";
    own_record: "This is one of your own state’s records. Select a partner’s record.", "Ce document émane de votre propre État. Sélectionnez celui d’un partenaire.";
    link_to_nothing: "A link names entry {}, which does not exist. Correct the number.", "Un lien désigne l’inscription {}, qui n’existe pas. Corrigez le numéro.";
    link_to_annulled: "A link names entry {}, which was annulled. Remove the link.", "Un lien désigne l’inscription {}, qui a été annulée. Supprimez le lien.";
    link_to_proposal: "A link names {}, which is not a proposal of your ministry, is withdrawn, or is more secret \
        than this one. Remove the link, or raise this marking.",
        "Un lien désigne {}, qui n’est pas une proposition de votre ministère, a été retirée ou est plus protégée que \
        celle-ci. Supprimez le lien, ou relevez ce marquage.";
    link_to_itself: "A link leads to the subject itself. Remove the link.", "Un lien renvoie à la personne ou à l’entité elle-même. Supprimez le lien.";
    has_name: "This has a name, which nobody could erase after an annulment. Write instead: {}",
        "Ce texte contient un nom, que personne ne pourrait effacer après une annulation. Écrivez plutôt : {}";
    name_is_kept: "The reason is kept. Leave the person’s name out of it.",
        "Le motif est conservé. N’y faites pas figurer le nom de la personne.";
    still_retained: "Your node still retains its copy. Stop retaining it first.",
        "Votre nœud conserve encore sa copie. Mettez d’abord fin à sa conservation.";
    nothing_remains: "Your ministry has not replied that it cannot comply, so there is no reply to replace.",
        "Votre ministère n’a pas répondu qu’il ne peut pas exécuter ce rappel : il n’y a pas de réponse à remplacer.";
    not_listed: "Entry {} is not on the list.", "L’inscription {} n’est pas sur la liste.";
    not_releasable: "A chosen record is not marked as releasable to this partner: {}. Change its marking first.",
        "Le marquage d’un document choisi n’autorise pas sa communication à ce partenaire : {}. Modifiez d’abord ce \
        marquage.";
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
            FieldProblem::Invalid { cause: None } => {
                fill(words.invalid, &[&self.in_english(english.trim_end_matches('.'))])
            }
            FieldProblem::Invalid { cause: Some(cause) } => String::from(match cause {
                Cause::Email => words.email,
                Cause::WebAddress => words.web_address,
                Cause::PostalAddress => words.postal_address,
                Cause::Date => words.date,
                Cause::Member => words.member,
                Cause::PersonName => words.person_name,
                Cause::Choice => words.choice,
                Cause::MeasureKind => words.measure_kind,
                Cause::RecordKind => words.record_kind,
                Cause::Originator => words.originator,
                Cause::AnswerToOthers => words.answer_to_others,
            }),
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
            FieldProblem::LinkToNothing { entry } => fill(words.link_to_nothing, &[entry]),
            FieldProblem::LinkToAnnulled { entry } => fill(words.link_to_annulled, &[entry]),
            FieldProblem::HasName { offered } => fill(words.has_name, &[&self.quoted(offered)]),
            FieldProblem::NameIsKept => words.name_is_kept.to_owned(),
            FieldProblem::StillRetained => words.still_retained.to_owned(),
            FieldProblem::NothingRemains => words.nothing_remains.to_owned(),
            FieldProblem::LinkToProposal { proposal } => fill(words.link_to_proposal, &[proposal]),
            FieldProblem::LinkToItself => words.link_to_itself.to_owned(),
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
            ["Enter no more than 10 items.", "Saisissez 10 éléments au plus."]
        );
    }

    #[test]
    fn an_invalid_value_has_its_cause_in_both_languages() {
        use comity_core::values::code::{Code as _, RawCode};
        let sent = |cause: Option<&str>| words(FieldProblem::from_raw(&RawCode::new("INVALID").with("cause", &cause)));
        assert_eq!(sent(Some("member"))[1], "Saisissez le code d’un membre, par exemple FR.");
        assert_eq!(sent(None)[0], "This value is invalid: is odd.");
        for cause in [None, Some("of_a_newer_node")] {
            assert!(sent(cause)[1].contains("is odd") && sent(cause)[1].contains("en anglais"), "{cause:?}");
        }
    }

    #[test]
    fn an_unknown_code_shows_the_english_text() {
        assert_eq!(words(None), ["is odd", "« is odd » (en anglais)"]);
    }
}

//! The texts that several pages about ballots share.

use comity_client::answer::Ballot;

use crate::language::Language;
use crate::motion::kind_name;
use crate::texts::texts;

texts! { pub(super) struct Words {
    title: "Ballots", "Scrutins";
    open: "Open ballots, what is due first at the top", "Scrutins ouverts, les plus urgents en premier";
    all: "All ballots, newest first", "Tous les scrutins, les plus récents en premier";
    show_open: "Show only open ballots", "N’afficher que les scrutins ouverts";
    show_all: "Show decided ballots too", "Afficher aussi les scrutins clos";
    more: "There are more open ballots than are shown here. Search for a name.", "Il y a plus de scrutins ouverts que ceux affichés ici. Cherchez un nom.";
    search: "Find a ballot by the name of its subject", "Trouver un scrutin par le nom de la personne ou de l’entité visée";
    search_hint: "A part of the name is enough.", "Une partie du nom suffit.";
    what: "What is decided", "Objet de la décision";
    next: "What happens next", "Ce qui se passe ensuite";
    result: "Result, or what happens next", "Résultat, ou ce qui se passe ensuite";
    own: "Your ministry", "Votre ministère";
    vote: "Your ministry has not voted yet: {}", "Votre ministère n’a pas encore voté : {}";
    notice: "Your ministry has not acknowledged this yet: {}", "Votre ministère n’en a pas encore accusé réception : {}";
    proposed_by: "proposed by {}", "proposé par {}";
} }

/// A ballot in one line, for lists.
pub(super) fn title(language: Language, ballot: &Ballot) -> String {
    let kind = kind_name(language, ballot.kind);
    match (language, ballot.subject.as_str()) {
        // For ballots that are not about a subject, the node has only an English text. The page of the ballot has a translation.
        (Language::French, "") => kind.to_owned(),
        (Language::English, "") => format!("{kind}: {}", ballot.motion),
        (Language::English, subject) => format!("{kind}: {subject}"),
        (Language::French, subject) => format!("{kind} : {subject}"),
    }
}

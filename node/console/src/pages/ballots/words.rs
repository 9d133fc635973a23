//! The texts that several pages about ballots share.

use comity_client::answer::{Ballot, BallotKind};

use crate::language::Language;
use crate::language::texts::texts;
use crate::list::motion::{erased_title, kind_of};

texts! { pub(super) struct Words {
    title: "Ballots", "Scrutins";
    open: "Open ballots, earliest deadline first", "Scrutins ouverts, par ordre d’échéance";
    all: "All ballots, most recent first", "Tous les scrutins, du plus récent au plus ancien";
    show_open: "Show open ballots only", "N’afficher que les scrutins ouverts";
    show_all: "Include closed ballots", "Afficher aussi les scrutins clos";
    more: "Only the most recent ballots are listed. Search by name to find an older one.", "Seuls les scrutins les plus récents sont affichés. Recherchez un nom pour en retrouver un plus ancien.";
    search: "Search all ballots by name", "Rechercher un nom dans tous les scrutins";
    search_hint: "Part of the name is enough.", "Une partie du nom suffit.";
    what: "Motion", "Objet";
    next: "Progress", "Avancement";
    own: "Your ministry", "Votre ministère";
    proposed_by: "Tabled by {}", "Déposé par {}";
    status: "Status", "Statut";
    tabled: "Tabled on", "Date de dépôt";
    brief: "Brief for the minister", "Note pour le ministre";
    agenda: "Agenda of open ballots", "Ordre du jour des scrutins ouverts";
    answer_many: "Answer several ballots", "Répondre à plusieurs scrutins";
} }

/// A ballot in one line, for lists.
pub(in crate::pages) fn title(language: Language, ballot: &Ballot) -> String {
    let kind = kind_of(language, ballot);
    match (language, ballot.subject.as_str()) {
        (_, "") if let Some(entry) = &ballot.entry => format!("{kind} ({entry})"),
        (_, "") if ballot.proposal.is_some() => erased_title(language).to_owned(),
        // For ballots that are not about a subject, the node has only an English text. The page of the ballot has a translation.
        (Language::French, "") => kind.to_owned(),
        (Language::English, "") if ballot.kind == BallotKind::ChangeRule => kind.to_owned(),
        (Language::English, "") => format!("{kind}: {}", ballot.motion),
        (Language::English, subject) => format!("{kind}: {subject}"),
        (Language::French, subject) => format!("{kind} : {subject}"),
    }
}

//! The texts that several pages about the list share.

use crate::texts::texts;

texts! { pub(super) struct Words {
    title: "The agreed list", "La liste commune";
    search: "Find an entry", "Trouver une inscription";
    search_hint: "A name or a part of it in any script and spelling, the number of a passport or another document, or of an entry, such as CW-2026-0001.", "Un nom ou une partie, dans n’importe quelle écriture et orthographe, le numéro d’un passeport ou d’un autre document, ou celui d’une inscription, tel que CW-2026-0001.";
    listed: "On the list now", "Actuellement sur la liste";
    all: "On the list, or once on it", "Sur la liste, ou qui y ont figuré";
    show_all: "Show delisted and merged entries too", "Afficher aussi les inscriptions radiées ou fusionnées";
    show_listed: "Show only what is on the list now", "N’afficher que la liste actuelle";
    name: "Name", "Nom";
    status: "Status", "Statut";
    measures: "Measures in force in", "Mesures en vigueur dans";
    no_measure: "no state", "aucun État";
    since: "Listed", "Inscription";
} }

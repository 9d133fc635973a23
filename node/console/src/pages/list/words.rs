//! The texts that several pages about the list share.

use crate::language::texts::texts;

texts! { pub(super) struct Words {
    title: "The agreed list", "La liste commune";
    search: "Search the list", "Rechercher dans la liste";
    search_hint: "Enter all or part of a name in any script or spelling, a passport or other document number, or an entry reference such as CW-2026-0001.", "Saisissez tout ou partie d’un nom, quelles qu’en soient l’écriture et l’orthographe, un numéro de passeport ou d’un autre document, ou une référence telle que CW-2026-0001.";
    listed: "Current entries", "Inscriptions en vigueur";
    all: "Current and former entries", "Inscriptions en vigueur et anciennes";
    show_all: "Include delisted and merged entries", "Inclure les inscriptions radiées ou fusionnées";
    show_listed: "Show current entries only", "N’afficher que les inscriptions en vigueur";
    name: "Name", "Nom";
    status: "Status", "Statut";
    measures: "States with measures in force", "États appliquant des mesures";
    no_measure: "None", "Aucun";
    since: "Listed on", "Date d’inscription";
    states: "{} states, not including yours", "{} États, sans le vôtre";
    states_with_own: "{} states, including yours", "{} États, dont le vôtre";
    in_parts: "This list is shown in parts of {} entries, and only this part is counted. Searching, filtering and sorting cover the whole list.", "Cette liste est affichée par tranches de {} inscriptions, et le décompte ne porte que sur cette tranche. La recherche, le filtre et le tri portent sur toute la liste.";
    too_many: "Only the first {} entries have been filtered and sorted. The search covers the whole list.", "Seules les {} premières inscriptions ont été filtrées et triées. La recherche porte sur toute la liste.";
    first_part: "Go to the first part", "Revenir à la première tranche";
    next_part: "Go to the next part", "Passer à la tranche suivante";
    review_several: "Review several entries", "Réexaminer plusieurs inscriptions";
    delist_several: "Delist several entries", "Radier plusieurs inscriptions";
    several: "Add a measure to several entries", "Ajouter une mesure à plusieurs inscriptions";
} }

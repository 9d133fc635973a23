//! Texts that several parts have.

use crate::language::texts::texts;

texts! { pub(crate) struct PartWords {
    error: "Error:", "Erreur :";
    warning: "Before you continue:", "Avant de continuer :";
    nothing: "None.", "Néant.";
    overdue: "overdue", "en retard";
    other_choices: "Other choices", "Autres choix";
    next_page: "Next page", "Page suivante";
    first_page: "Back to the first page", "Retour à la première page";
    search: "Search", "Rechercher";
    more: "{} (details)", "{} (précisions)";
    save: "Download the whole table (CSV)", "Télécharger le tableau complet (CSV)";
    stages: "Stages", "Étapes";
    stage_done: "completed", "étape terminée";
    stage_current: "current stage", "étape en cours";
    stage_ahead: "not reached", "étape non atteinte";
    stage_stopped: "ended here", "fin de la procédure";
    pages: "Pages of this list", "Pages de cette liste";
} }

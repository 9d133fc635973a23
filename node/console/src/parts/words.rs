//! Texts that several parts have.

use crate::texts::texts;

texts! { pub(crate) struct PartWords {
    error: "Error:", "Erreur :";
    warning: "Before you continue:", "Avant de continuer :";
    nothing: "None.", "Néant.";
    next_page: "Next page", "Page suivante";
    first_page: "Back to the first page", "Retour à la première page";
    search: "Search", "Rechercher";
    more: "{}, more", "{}, précisions";
    save: "Save the whole table for a spreadsheet (CSV)", "Enregistrer tout le tableau pour un tableur (CSV)";
    pages: "Pages of this list", "Pages de cette liste";
} }

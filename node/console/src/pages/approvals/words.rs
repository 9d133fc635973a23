//! The texts that several pages about approvals share.

use crate::language::texts::texts;

texts! { pub(super) struct Words {
    title: "Approvals", "Approbations";
    newest: "Your ministry’s most recent requests for approval", "Dernières demandes d’approbation de votre ministère";
    older: "Show older approvals", "Afficher les demandes plus anciennes";
    what: "What is requested", "Ce qui est demandé";
    state: "Status", "Statut";
    asked_by: "Requested by", "Demandé par";
    asked: "Requested on", "Demandé le";
    pending: "pending", "en attente";
    lapsed: "can no longer be approved", "ne peut plus être approuvé";
    changed_since_request: "What it is about has changed since it was requested.",
        "Son objet a changé depuis la demande.";
    running: "being carried out", "en cours d’exécution";
    done: "approved and done", "approuvé et exécuté";
    partly_done: "approved and partly done", "approuvé et exécuté en partie";
    refused: "refused", "refusé";
    withdrawn: "withdrawn", "retiré";
    failed: "approved, but it failed", "approuvé, mais l’exécution a échoué";
    expired: "expired", "expiré";
    unknown: "unknown to this console", "inconnu de cette console";
} }

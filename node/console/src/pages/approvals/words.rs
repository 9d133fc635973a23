//! The texts that several pages about approvals share.

use crate::texts::texts;

texts! { pub(super) struct Words {
    title: "Approvals", "Approbations";
    newest: "What was requested in your ministry, newest first", "Ce qui a été demandé dans votre ministère, les demandes les plus récentes en premier";
    what: "What is requested", "Ce qui est demandé";
    state: "Status", "Statut";
    asked_by: "Requested by", "Demandé par";
    asked: "Requested on", "Demandé le";
    pending: "pending", "en attente";
    running: "is being carried out", "en cours d’exécution";
    done: "approved and done", "approuvé et exécuté";
    partly_done: "approved and partly done", "approuvé et exécuté en partie";
    refused: "refused", "refusé";
    withdrawn: "withdrawn", "retiré";
    failed: "approved, but it failed", "approuvé, mais l’exécution a échoué";
    expired: "expired", "expiré";
    unknown: "unknown to this console", "inconnu de cette console";
} }

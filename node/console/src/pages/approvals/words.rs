//! The texts that several pages about approvals share.

use crate::texts::texts;

texts! { pub(super) struct Words {
    title: "Approvals", "Approbations";
    newest: "What was asked for in your ministry, newest first", "Ce qui a été demandé dans votre ministère, les demandes les plus récentes en premier";
    what: "What is asked for", "Ce qui est demandé";
    state: "State", "État";
    asked_by: "Who asked", "Demandé par";
    asked: "Asked on", "Demandé le";
    pending: "waits", "en attente";
    running: "is being carried out", "en cours d’exécution";
    done: "approved and done", "approuvé et exécuté";
    refused: "refused", "refusé";
    taken_back: "taken back", "retiré";
    failed: "approved, but it failed", "approuvé, mais l’exécution a échoué";
    expired: "nobody decided in time", "personne n’a décidé à temps";
} }

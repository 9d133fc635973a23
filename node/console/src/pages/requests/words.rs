//! The texts that several pages about requests share.

use crate::texts::texts;

texts! { pub(super) struct Words {
    navigation: "Requests", "Demandes";
    title: "Delisting requests", "Demandes de radiation";
    by_due: "Requests, the earliest deadline first", "Demandes, les plus urgentes en premier";
    intro: "Whoever is listed may write to any state. The state that proposed the entry answers. To register a request, open the entry on the agreed list.", "Toute personne inscrite peut écrire à n’importe quel État. L’État qui a proposé l’inscription répond. Pour enregistrer une demande, ouvrez l’inscription sur la liste commune.";
    entry: "Entry", "Inscription";
    status: "Status", "Statut";
    due: "Answer due by the end of", "Réponse attendue avant la fin du";
    answers: "Who answers", "Qui répond";
    registered_by: "registered by {}", "enregistrée par {}";
    task: "Answer the request to delist {}", "Répondre à la demande de radiation de {}";
    not_reached: "The request to delist {} has not reached {}", "La demande de radiation de {} n’est pas parvenue à cet État : {}";
    denied: "Your ministry’s sharing policy does not let that state see your answers and requests. Your policy officer can allow them.", "La politique de partage de votre ministère ne permet pas à cet État de voir vos réponses et vos demandes. Votre responsable des politiques peut les autoriser.";
    held_back: "It reaches that state once its node is upgraded. To send it now, withdraw it and register it again. In a terminal: comity opinion withdraw {}", "Elle parviendra à cet État après la mise à niveau de son nœud. Pour la transmettre dès maintenant, retirez-la et enregistrez-la de nouveau. Dans un terminal : comity opinion withdraw {}";
    not_sent: "not sent yet", "pas encore transmise";
    waiting: "waits for an answer", "attend une réponse";
    tabled: "delisting tabled", "radiation déposée";
    refused: "refused", "refusée";
    left_list: "the entry is no longer listed", "l’inscription ne figure plus sur la liste";
    unknown: "unknown to this version of the console", "inconnu de cette version de la console";
} }

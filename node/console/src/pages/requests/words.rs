//! The texts that several pages about requests share.

use crate::texts::texts;

texts! { pub(super) struct Words {
    navigation: "Requests", "Demandes";
    title: "Requests to leave the list", "Demandes de radiation";
    by_due: "Requests, what is due first at the top", "Demandes, les plus urgentes en premier";
    intro: "Whoever is listed may write to any state. The state that proposed the entry answers. To register a request, open the entry on the agreed list.", "Toute personne inscrite peut écrire à n’importe quel État. L’État qui a proposé l’inscription répond. Pour enregistrer une demande, ouvrez l’inscription sur la liste commune.";
    entry: "Entry", "Inscription";
    stands: "How it stands", "Situation";
    due: "Answer due by the end of", "Réponse attendue avant la fin du";
    answers: "Who answers", "Qui répond";
    registered_by: "registered by {}", "enregistrée par {}";
    task: "Answer the request to take {} off the list", "Répondre à la demande de radiation de {}";
    held_back: "The request to take {} off the list has not reached {}", "La demande de radiation de {} n’est pas parvenue à cet État : {}";
    held_back_note: "Your ministry’s rules do not let that state see your answers and requests. Your policy officer can allow them.", "Les règles de votre ministère ne permettent pas à cet État de voir vos réponses et vos demandes. Votre responsable des règles peut les autoriser.";
    not_sent: "not sent yet", "pas encore transmise";
    waiting: "waits for an answer", "attend une réponse";
    tabled: "before all states", "soumise à tous les États";
    refused: "refused", "refusée";
    left_list: "the entry left the list", "l’inscription a été retirée";
} }

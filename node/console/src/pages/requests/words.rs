//! The texts that several pages about requests share.

use crate::language::texts::texts;

texts! { pub(in crate::pages) struct Words {
    title: "Delisting requests", "Demandes de radiation";
    by_due: "Delisting requests, by deadline", "Demandes, par échéance";
    intro: "A listed person or entity may apply to any state. The state that proposed the entry replies. To register a request, open the entry on the agreed list.", "Toute personne ou entité inscrite peut s’adresser à n’importe quel État. L’État qui a proposé l’inscription répond. Pour enregistrer une demande, ouvrez l’inscription sur la liste commune.";
    entry: "Entry", "Inscription";
    status: "Status", "Statut";
    due: "Reply due by", "Échéance de la réponse";
    answers: "Responsible state", "État responsable";
    registered_by: "registered by {}", "enregistrée par {}";
    denied: "Your ministry’s sharing policy does not allow that state to see your replies and formal messages. Ask your policy officer to allow them.", "La politique de partage de votre ministère ne permet pas à cet État de voir vos réponses et vos demandes. Demandez à votre responsable des politiques de partage de les autoriser.";
    held_back: "It will reach that state once its node is upgraded.", "Elle parviendra à cet État après la mise à niveau de son nœud.";
    refusal_denied: "Your refusal was approved, but your ministry’s sharing policy does not allow the state that registered the request to see it. Ask your policy officer to allow “Replies and formal messages”. You need not reply again.", "Votre refus a été approuvé, mais la politique de partage de votre ministère ne permet pas à l’État qui a enregistré la demande d’en prendre connaissance. Demandez à votre responsable des politiques de partage d’autoriser les « Réponses et messages officiels ». Il est inutile de répondre de nouveau.";
    refusal_held_back: "Your refusal was approved. It will reach the state that registered the request once that state’s node is upgraded.", "Votre refus a été approuvé. Il parviendra à l’État qui a enregistré la demande après la mise à niveau de son nœud.";
    not_sent: "not yet sent", "pas encore transmise";
    waiting: "awaiting reply", "en attente de réponse";
    tabled: "delisting tabled", "radiation déposée";
    refused: "refused", "refusée";
    left_list: "closed", "close";
    unknown: "unknown to this version of the console", "inconnu de cette version de la console";
    no_longer_listed: "the entry is no longer listed", "l’inscription ne figure plus sur la liste";
    after_ballot: "the states rejected the delisting, and the applicant is owed the reasons", "les États ont rejeté la radiation, et les motifs sont dus au demandeur";
} }

//! The texts of each kind of task. One that ends in `_many` is for a task that stands for several items.

use crate::texts::texts;

texts! { pub(super) struct Words {
    open: "Open the task", "Ouvrir la tâche";
    and_others: "{} and others", "{} et d’autres";
    decide: "Review the request", "Examiner la demande";

    end_annulled: "End your state’s measure on the annulled entry {}",
        "Lever la mesure de votre État au titre de l’inscription annulée {}";
    end_delisted: "End your state’s measure on the delisted entry {}",
        "Lever la mesure de votre État au titre de l’inscription radiée {}";
    end_annulled_many: "End your state’s measures on {} annulled entries",
        "Lever les mesures de votre État au titre de {} inscriptions annulées";
    end_delisted_many: "End your state’s measures on {} delisted entries",
        "Lever les mesures de votre État au titre de {} inscriptions radiées";
    annulled_name: "Remove an annulled name from {}", "Retirer un nom annulé de l’inscription {}";
    printouts: "Destroy your printouts and copies of a record recalled by {}",
        "Détruire vos impressions et copies d’un document rappelé par {}";
    printouts_many: "Destroy your printouts and copies of {} records recalled by {}",
        "Détruire vos impressions et copies de {} documents rappelés par {}";

    vote: "Your ministry has not voted yet: {}", "Votre ministère n’a pas encore voté : {}";
    acknowledge: "Your ministry has not acknowledged this yet: {}",
        "Votre ministère n’en a pas encore accusé réception : {}";
    unanswered_many: "Your ministry has not answered {} ballots that were tabled together",
        "Votre ministère n’a pas encore répondu à {} scrutins déposés ensemble";
    tabled_by: "Tabled by {}", "Déposé par {}";
    tabled_by_many: "Tabled by {}: {}", "Déposés par {} : {}";
    respond: "Respond to the ballot", "Répondre au scrutin";

    delisting: "Reply to the request to delist {}", "Répondre à la demande de radiation de {}";
    reply_to_request: "Reply to the request", "Répondre à la demande";
    applicant: "Tell the applicant that the request to delist {} was refused",
        "Informer le demandeur du rejet de la demande de radiation de {}";
    request_not_sent: "The request to delist {} has not reached {}",
        "La demande de radiation de {} n’est pas parvenue {}";
    refusal_not_sent: "Your refusal of the request to delist {} has not reached {}",
        "Votre refus de la demande de radiation de {} n’est pas parvenu {}";
    inquiry: "Reply to the {}", "Répondre à la {}";
    release: "Answer the request {} for the onward release of “{}” {}",
        "Répondre à la demande {} visant à transmettre « {} » {}";
    question: "Answer {} on the proposal “{}”", "Répondre {} au sujet de la proposition « {} »";
    reply: "Read the question and reply", "Lire la question et y répondre";

    missing_entry: "Review gaps in the agreed list: {}", "Examiner les lacunes de la liste commune : {}";
    draft: "Finish this draft, then share or table it: {}", "Terminer ce projet, puis le partager ou le déposer : {}";
    draft_many: "Finish {} drafts, then share or table them", "Terminer {} projets, puis les partager ou les déposer";
    edit: "Continue drafting", "Poursuivre la rédaction";

    blocked: "Review the policy for {}: it is blocking an approved message",
        "Réexaminer la politique de partage pour {} : elle bloque un message approuvé";
    blocked_many: "Review the policy for {}: it is blocking {} approved messages",
        "Réexaminer la politique de partage pour {} : elle bloque {} messages approuvés";
    policy: "Renew the policy for {}: it expires soon",
        "Renouveler la politique de partage pour {}, qui expire bientôt";
    group: "Decide whether to extend the policy of the group {} {}",
        "Décider s’il faut étendre la politique du groupe {} {}";
    certificate: "Renew {}", "Renouveler {}";
} }

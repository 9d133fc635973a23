//! The words of the list of requests for assistance, and of the page of one.

use crate::language::texts::texts;

texts! { pub(in crate::pages) struct Words {
    title: "Requests for assistance", "Demandes d’assistance";
    by_due: "Requests for assistance, by due date", "Demandes reçues et émises, par échéance";
    from: "From {}", "Émise par {}";
    request: "Request for assistance", "Demande d’assistance";
    due: "Reply due by", "Échéance de la réponse";
    draft: "Draft", "Brouillon";
    replied: "Replies: {} of {}", "Réponses : {} sur {}";
    not_sent: "Not sent", "Non transmise";
    not_sent_note: "Your sharing policy does not allow it, the share has ended, or that node needs an upgrade.",
        "Votre politique de partage ne le permet pas, le partage a pris fin ou ce nœud doit être mis à jour.";
    waiting: "Awaiting a reply", "En attente de réponse";
    reply_not_sent: "Reply not delivered", "Réponse non transmise";
    reply_not_sent_note: "Your reply was approved, but the requester cannot see it. Ask your policy officer whether \
        replies are allowed.",
        "Votre réponse a été approuvée, mais le demandeur n’y a pas accès. Demandez à votre responsable des \
        politiques de partage si les réponses sont autorisées.";
    declined: "Declined", "Déclinée";
    answered: "Answered", "Documents communiqués";
    taken_back: "Your ministry has withdrawn this request.", "Votre ministère a retiré cette demande.";
    fitting: "Records that may fit", "Documents susceptibles de correspondre";
    fitting_note: "Nobody outside your ministry learns of this list. It has only records that you are cleared for, \
        found by entry, date and country. Names are not compared.",
        "Nul n’a connaissance de cette liste hors de votre ministère. Elle ne contient que les documents auxquels \
        votre habilitation donne accès, trouvés par inscription, date et pays. Les noms ne sont pas comparés.";
    originator: "Originator", "Émetteur";
    marking: "Marking", "Marquage";
    answer: "Answer with records", "Répondre par des documents";
    decline: "Decline", "Décliner";
    withdraw: "Withdraw the request", "Retirer la demande";
    edit: "Edit the request", "Modifier la demande";
    from_it: "Records from this partner that may fit: {}",
        "Documents de ce partenaire susceptibles de correspondre : {}";
    own_note: "A reply names no records. These were found by entry, date and country, or came from a partner between \
        your request and its answer. You see only those that you are cleared for.",
        "Une réponse ne désigne aucun document. Ceux-ci ont été trouvés par inscription, date et pays, ou ont été \
        reçus d’un partenaire entre votre demande et sa réponse. Vous ne voyez que ceux auxquels votre habilitation \
        donne accès.";
    nobody: "Its marking names no partner. Edit the request to choose who may get it.",
        "Son marquage ne désigne aucun partenaire. Modifiez la demande pour choisir qui peut la recevoir.";
    navigation: "Assistance", "Assistance";
} }

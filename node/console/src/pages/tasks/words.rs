//! The texts of each kind of task. One that ends in `_many` is for a task that stands for several items.

use crate::language::texts::texts;

texts! { pub(super) struct Words {
    open: "Open the task", "Ouvrir la tâche";
    and_others: "{} and others", "{} et d’autres";
    decide: "Review and decide", "Examiner la demande";
    late_ballot: "Withdraw the ballot: {}", "Retirer le scrutin : {}";
    late_vote: "Correct the vote: {}", "Corriger le vote : {}";
    late_other: "Check, and undo if need be: {}", "Vérifier, et annuler s’il y a lieu : {}";
    late_note: "This request was refused or withdrawn after it had been sent, and has taken effect all the same.",
        "Cette demande a été refusée ou retirée après son envoi, et a pris effet malgré tout.";
    interrupted: "Continue the interrupted batch: {}", "Reprendre le lot interrompu : {}";
    interrupted_note: "Some of its items may be done. Approve it again to carry out the others.",
        "Certains de ses éléments peuvent être exécutés. Approuvez-le de nouveau pour exécuter les autres.";
    overtaken: "Your request can no longer be approved: {}", "Votre demande ne peut plus être approuvée : {}";
    overtaken_note: "Its page says why. Withdraw it, and make it again if it is still needed.",
        "Sa page en donne la raison. Retirez-la, et refaites-la si elle est toujours nécessaire.";

    end_annulled: "End your state’s measure on the annulled entry {}",
        "Lever la mesure de votre État au titre de l’inscription annulée {}";
    end_delisted: "End your state’s measure on the delisted entry {}",
        "Lever la mesure de votre État au titre de l’inscription radiée {}";
    end_annulled_many: "End your state’s measures on {} annulled entries",
        "Lever les mesures de votre État au titre de {} inscriptions annulées";
    end_delisted_many: "End your state’s measures on {} delisted entries",
        "Lever les mesures de votre État au titre de {} inscriptions radiées";
    recall_annulled: "Recall “{}”: its entry {} was annulled", "Rappeler « {} » : l’inscription {} a été annulée";
    untold: "Recipients, which have no list and have not been told: {}.",
        "Destinataires, qui n’ont pas la liste et n’en ont pas été informés : {}.";
    other_cases: "It also serves other cases. To keep it for those, remove this link and share it again.",
        "Il sert aussi à d’autres dossiers. Pour l’y conserver, supprimez ce lien et partagez-le de nouveau.";
    also_held: "Members that have had it: {}.", "Membres qui l’ont reçu : {}.";
    erase_texts: "Propose to erase the earlier texts of {}, which name the subject of an annulled entry",
        "Proposer l’effacement des textes antérieurs de {}, qui nomment le sujet d’une inscription annulée";
    annulled_name: "Remove an annulled name from {}", "Retirer un nom annulé de l’inscription {}";
    court_recalled: "Tell the court that an exhibit was recalled by {}",
        "Informer la juridiction du rappel d’une pièce par {}";
    court_retracted: "Tell the court that an exhibit was changed or is no longer released for proceedings by {}",
        "Informer la juridiction qu’une pièce a été modifiée ou n’est plus communiquée pour la procédure par {}";
    court_note: "{} was released for use in proceedings: {}", "{} avait été communiqué pour un usage en justice : {}";
    paused: "Share {} again with {}, or leave the share paused",
        "Partager de nouveau {} avec {}, ou laisser le partage en pause";
    paused_many: "Share {} records again, or leave their shares paused",
        "Partager de nouveau {} documents, ou laisser leurs partages en pause";
    lost_share: "Share {} again with {}, or take it back", "Partager de nouveau {} avec {}, ou le reprendre";
    lost_share_many: "Share {} records again, or take them back", "Partager de nouveau {} documents, ou les reprendre";
    lost_share_note: "The restore has lost the share, or the policy that allowed it.",
        "La restauration a fait perdre le partage, ou la politique qui l’autorisait.";
    take_back_again: "Take {} back again from {}, or keep the share",
        "Reprendre de nouveau {}, partagé avec {}, ou maintenir le partage";
    take_back_again_note: "It had been taken back before the restore, which became known only after the new share.",
        "Il avait été repris avant la restauration, ce qui n’a été connu qu’après le nouveau partage.";
    follow_up_recall: "Decide what follows: your recall cannot be complied with by {}",
        "Décider de la suite : votre rappel ne peut pas être exécuté par {}";
    follow_up_recall_many: "Decide what follows: {} replies say that a partner cannot comply with your recall",
        "Décider de la suite : selon {} réponses, un partenaire ne peut pas exécuter votre rappel";
    finish_erasure: "Decide on the erasure of {}", "Statuer sur l’effacement de {}";
    erasure_stopped: "Its erasure was approved, and not carried out.", "Son effacement a été approuvé, mais pas exécuté.";
    erasure_waits: "A partner has not replied to its recall.", "Un partenaire n’a pas répondu à son rappel.";
    held_records: "Take back the records held by {}, or decide that they may be kept",
        "Reprendre les documents détenus par {}, ou décider de les lui laisser";
    suspended: "This partner is suspended. Records that it can still read: {}",
        "Ce partenaire est suspendu. Documents qu’il peut encore lire : {}";
    expelled: "This partner was expelled. Records that it can still read: {}",
        "Ce partenaire a été exclu. Documents qu’il peut encore lire : {}";
    printouts: "Destroy your printouts and copies of a record recalled by {}",
        "Détruire vos impressions et copies d’un document rappelé par {}";
    printouts_many: "Destroy your printouts and copies of {} records recalled by {}",
        "Détruire vos impressions et copies de {} documents rappelés par {}";

    vote: "Your ministry has not voted yet: {}", "Votre ministère n’a pas encore voté : {}";
    acknowledge: "Your ministry has not acknowledged this yet: {}",
        "Votre ministère n’en a pas encore accusé réception : {}";
    unanswered_many: "Your ministry has not answered {} ballots that were tabled together",
        "Votre ministère n’a pas encore répondu à {} scrutins déposés ensemble";
    silence: "The silence period is running: {}", "Le délai d’opposition court : {}";
    silence_many: "The silence period is running on {} ballots", "Le délai d’opposition court pour {} scrutins";
    silence_note: "Unless your ministry objects or places a hold in time, adoption does not need its vote.",
        "Sans objection ni mise en attente dans le délai, l’adoption ne requiert pas le vote de votre ministère.";
    own_hold: "Decide before your state’s hold ends: {}",
        "Décider avant la fin de la mise en attente par votre État : {}";
    own_hold_many: "Decide before your state’s holds on {} ballots end",
        "Décider avant la fin de la mise en attente de {} scrutins par votre État";
    own_hold_note: "After the hold, the silence period resumes.", "Le délai d’opposition reprendra ensuite.";
    held: "Your state’s motion is on hold: {}", "La proposition de votre État est mise en attente : {}";
    held_many: "{} motions of your state are on hold", "{} propositions de votre État sont mises en attente";
    held_note: "At the request {}. Answer the reasons, or withdraw the motion.",
        "À la demande {}. Répondez aux motifs invoqués, ou retirez la proposition.";
    tabled_by: "Tabled by {}", "Déposé par {}";
    tabled_by_many: "Tabled by {}: {}", "Déposés par {} : {}";
    respond: "Respond to the ballot", "Répondre au scrutin";

    delisting: "Reply to the request to delist {}", "Répondre à la demande de radiation de {}";
    reply_to_request: "Reply to the request", "Répondre à la demande";
    authority: "Tell the authority what has changed since its dossier: {} ({})",
        "Informer l’autorité de ce qui a changé depuis son dossier : {} ({})";
    authority_many: "Changes: {}", "Changements : {}";
    dossier_amended: "Entry {} was amended", "L’inscription {} a été modifiée";
    dossier_delisted: "Entry {} was delisted", "L’inscription {} a été radiée";
    dossier_annulled: "Entry {} was annulled", "L’inscription {} a été annulée";
    dossier_merged: "Entry {} was merged into {}", "L’inscription {} a été fusionnée avec {}";
    dossier_network: "Entry {}, which is in its network, was annulled", "L’inscription liée {} a été annulée";
    dossier_listed: "Entry {} was added to the list", "L’inscription {} a été ajoutée à la liste";
    dossier_neighbour: "{}, which concerns the dossier’s network", "{}, ce qui touche le réseau décrit dans le dossier";
    listed_again: "Its subject seems to be listed again, as {}",
        "La personne ou l’entité semble de nouveau inscrite, sous le numéro {}";
    evidence_recalled: "Evidence {}, of which you told it, has been recalled since",
        "La preuve {}, que vous lui avez signalée, a été rappelée depuis";
    evidence_gone: "Evidence {}, of which you told it, was changed, taken back or recalled by its originator",
        "La preuve {}, que vous lui avez signalée, a été modifiée, reprise ou rappelée par son émetteur";
    dossier_erased: "All texts of entry {} were erased", "Tous les textes de l’inscription {} ont été effacés";
    dossier_contact: "Your state has another contact address", "Votre État a changé d’adresse de contact";
    dossier_differences: "{}. {}", "{}. Le dossier est cité en anglais. {}";
    dossier_measure: "National measure {} has changed", "La mesure nationale {} a changé";
    exhibit_changed: "Exhibit {} was changed", "La pièce {} a été modifiée";
    exhibit_recalled: "Exhibit {} was recalled after its withdrawal", "La pièce {} a été rappelée après son retrait";
    exhibit_withdrawn: "Exhibit {} was withdrawn or recalled", "La pièce {} a été retirée ou rappelée";
    new_evidence: "Evidence outside the dossier is new or has changed: {}",
        "Une pièce hors du dossier est nouvelle ou a changé : {}";
    applicant: "Tell the applicant that the request to delist {} was refused",
        "Informer le demandeur du rejet de la demande de radiation de {}";
    delisted_applicant: "Tell the applicant that {} has left the list", "Informer le demandeur de la radiation de {}";
    may_be_listed_as: "{} may be about the same subject, and is listed: check that first.",
        "L’inscription {}, en vigueur, vise peut-être la même personne ou entité : vérifiez-le d’abord.";
    may_be_listed: "First search the list for the name, in case of another entry.",
        "Cherchez d’abord ce nom dans la liste, au cas où une autre inscription existerait.";
    send_request: "Send the request to delist {} to {}, or withdraw it",
        "Transmettre la demande de radiation de {} {}, ou la retirer";
    request_not_sent: "The request to delist {} has not reached {}",
        "La demande de radiation de {} n’est pas parvenue {}";
    refusal_not_sent: "Your refusal of the request to delist {} has not reached {}",
        "Votre refus de la demande de radiation de {} n’est pas parvenu {}";
    inquiry: "Reply to the {}", "Répondre à la {}";
    release: "Answer the request {} for the onward release of “{}” {}",
        "Répondre à la demande {} visant à transmettre « {} » {}";
    question: "Answer {} on the proposal “{}”", "Répondre {} au sujet de la proposition « {} »";
    concern: "Consider the concerns {} about the proposal “{}”", "Examiner les réserves {} sur la proposition « {} »";
    concern_many: "Consider partners’ concerns about {} proposals",
        "Examiner les réserves de partenaires sur {} propositions";
    opinion: "Give an opinion on “{}”, a proposal {}", "Donner un avis sur « {} », proposition {}";
    comment: "Ask a question or give an opinion", "Poser une question ou donner un avis";
    record_measure: "Record a national measure", "Enregistrer une mesure nationale";
    opinion_many: "Give an opinion on {} proposals {}", "Donner un avis sur {} propositions {}";
    attach: "Record your state’s measure on the new entry {}",
        "Enregistrer la mesure de votre État sur la nouvelle inscription {}";
    attach_many: "Record your state’s measures on {} new entries",
        "Enregistrer les mesures de votre État sur {} nouvelles inscriptions";
    links: "Complete the links of {}, so that the public site shows them",
        "Compléter les liens de {}, pour que le site public les affiche";
    links_many: "Complete the links of {} entries, so that the public site shows them",
        "Compléter les liens de {} inscriptions, pour que le site public les affiche";
    take_back: "Take back a record on the delisted entry {}, or leave it with partners",
        "Reprendre un document sur l’inscription radiée {}, ou le laisser aux partenaires";
    take_back_many: "Take back {} records on delisted entries, or leave them with partners",
        "Reprendre {} documents sur des inscriptions radiées, ou les laisser aux partenaires";
    held_by: "{}, shared with {}", "{}, partagé avec {}";
    change: "Take note of a decision on your state’s entry: {}",
        "Prendre connaissance d’une décision sur une inscription de votre État : {}";
    change_many: "Take note of {} decisions that delist or change your state’s entries",
        "Prendre connaissance de {} décisions qui radient ou modifient des inscriptions de votre État";
    evidence: "Read evidence sent by {} on one of your state’s cases",
        "Lire une preuve transmise par {} sur un dossier de votre État";
    evidence_many: "Read {} items of evidence that partners have sent on your state’s cases",
        "Lire {} preuves transmises par des partenaires sur des dossiers de votre État";
    reply: "Read the question and reply", "Lire la question et y répondre";

    expires: "Your state’s measure on {} expires: record its renewal, if there is one",
        "La mesure de votre État visant {} expire : enregistrez son renouvellement, le cas échéant";
    expires_many: "Your state’s measures on {} entries expire: record their renewal, if there is one",
        "Les mesures de votre État sur {} inscriptions expirent : enregistrez leur renouvellement, le cas échéant";
    review: "Review the entry on {}", "Réexaminer l’inscription de {}";
    review_many: "Review {} entries", "Réexaminer {} inscriptions";
    missing_measure: "Record your state’s measure on {}", "Enregistrer la mesure de votre État visant {}";
    missing_measure_many: "Record your state’s measures on {} entries",
        "Enregistrer les mesures de votre État au titre de {} inscriptions";
    decide_match: "Decide whether a record on your state’s list is the same subject as {}",
        "Décider si une fiche de la liste de votre État correspond à {}";
    decide_match_many: "Decide whether records on your state’s list are the subjects of {} entries",
        "Décider si des fiches de la liste de votre État correspondent à {} inscriptions";
    import_list: "Import the newest file of this official list: {}",
        "Importer le dernier fichier de cette liste officielle : {}";
    last_import: "Last imported: {}. Your administrator can import it, or retire it if it has closed.",
        "Dernière importation : {}. Votre administrateur peut l’importer, ou la retirer si elle est close.";
    missing_detail: "Add a detail from an official list to the entry on {}",
        "Ajouter à l’inscription de {} un élément d’une liste officielle";
    missing_detail_many: "Add {} details from official lists to entries",
        "Ajouter aux inscriptions {} éléments des listes officielles";
    withdrawn: "An official list has withdrawn a detail on {}", "Une liste officielle a retiré un élément sur {}";
    withdrawn_many: "Check {} details that official lists have withdrawn",
        "Vérifier {} éléments retirés des listes officielles";
    new_at_source: "Read what an official list has added on {}", "Lire ce qu’une liste officielle a ajouté sur {}";
    new_at_source_many: "Read {} new remarks and links from official lists",
        "Lire {} remarques et liens ajoutés aux listes officielles";
    moved: "{} has moved to another programme: replace your state’s measure",
        "{} relève désormais d’un autre programme : remplacez la mesure de votre État";
    moved_many: "Replace your state’s measures on {} entries: their programme has changed",
        "Remplacer les mesures de votre État au titre de {} inscriptions : leur programme a changé";
    differing: "Your state’s measure on {} differs from its official list: correct it",
        "La mesure de votre État visant {} diffère de sa liste officielle : corrigez-la";
    differing_many: "Correct your state’s measures that differ from its official list ({})",
        "Corriger les mesures de votre État qui diffèrent de sa liste officielle ({})";
    changed: "An official list has changed what it says about {}: check the entry",
        "Une liste officielle a modifié ses informations sur {} : vérifiez l’inscription";
    changed_many: "Changes on official lists ({}): check the entries",
        "Modifications sur des listes officielles ({}) : vérifiez les inscriptions";
    no_measure: "No measure is left on {}: review the entry, or propose its delisting",
        "Plus aucune mesure ne vise {} : réexaminez l’inscription, ou proposez sa radiation";
    no_measure_many: "Review or delist {} entries that have no measure left",
        "Réexaminer ou radier {} inscriptions qui ne font plus l’objet d’aucune mesure";
    removed: "An official list has removed {}: end your state’s measure, or review the entry",
        "Une liste officielle a retiré {} : levez la mesure de votre État, ou réexaminez l’inscription";
    removed_many: "Removals from official lists ({}): end your state’s measures, or review the entries",
        "Retraits des listes officielles ({}) : levez les mesures de votre État, ou réexaminez les inscriptions";
    mixed: "Amend the entry on {}: it mixes two subjects",
        "Modifier l’inscription de {} : elle confond deux personnes ou entités";
    mixed_many: "Amend {} entries that mix two subjects",
        "Modifier {} inscriptions qui confondent deux personnes ou entités";
    ignored_match: "Check the entry on {}: a match would join it with another entry",
        "Vérifier l’inscription de {} : un rapprochement la réunirait à une autre";
    duplicate: "Check the entry on {}: an earlier entry seems to be about the same subject",
        "Vérifier l’inscription concernant {} : une inscription antérieure semble avoir le même objet";
    duplicate_many: "Check {} entries that seem to repeat earlier ones",
        "Vérifier {} inscriptions qui semblent faire double emploi";
    delisted_before: "Check {}, who was delisted and is on an official list",
        "Vérifier le cas de {}, qui figure sur une liste officielle malgré sa radiation";
    delisted_before_many: "Check {} subjects that were delisted and are on official lists",
        "Vérifier {} personnes ou entités radiées qui figurent sur des listes officielles";
    ignored_match_many: "Check {} matches that would join two entries",
        "Vérifier {} rapprochements qui réuniraient deux inscriptions";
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
    decide_pinning: "Key pinning is off: switch it on again, or have it left off, with “comity policy pins”",
        "L’épinglage des clés est désactivé : le réactiver ou le faire laisser ainsi, avec « comity policy pins »";
    confirm_pins: "Check and confirm a change of the pinned keys that was made on the node’s machine",
        "Vérifier et confirmer une modification des clés épinglées faite sur le serveur du nœud";
    review_quarter: "Review the access log up to the end of Q{} {}, and sign it off",
        "Revoir le journal des accès jusqu’à la fin du T{} {}, et le viser";
    report_key: "Tell an auditor: somebody else may have a certificate in your name",
        "Prévenir un auditeur : quelqu’un d’autre détient peut-être un certificat à votre nom";
    older_key: "An older key of yours was used after a newer one ({}). This is harmless only if both are your own",
        "Une de vos anciennes clés a servi après une plus récente ({}). C’est anodin si les deux sont les vôtres";
    certificate: "Renew {}", "Renouveler {}";
    consent: "Answer the request {} for consent to use “{}” in court",
        "Répondre à la demande {} d’utiliser « {} » en justice";
} }

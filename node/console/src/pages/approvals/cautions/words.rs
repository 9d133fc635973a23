//! The texts of warnings. A heading has no full stop and no argument, and is followed here by its details.

use crate::language::texts::texts;

texts! { pub(super) struct Words {
    duplicate: "The subject may be listed twice", "La même personne ou entité risque d’être inscrite deux fois";
    listed: "{} is on the list already, as {}. If that is the same subject, amend that entry instead.",
        "{} figure déjà sur la liste, sous le numéro {}. S’il s’agit de la même, modifiez plutôt cette inscription.";
    tabled: "A ballot on {} is open. If that is the same subject, only one of the two should be adopted.",
        "Un scrutin concernant {} est en cours. S’il s’agit de la même, un seul des deux devrait être adopté.";
    same: "Compare it with item {} ({}) of this batch, and exclude one if they are the same.",
        "Comparez-la à l’élément {} ({}) de ce lot, et écartez l’un des deux s’il s’agit de la même.";
    secret: "The public text has wording from the assessment or the sources",
        "Le texte public reprend des mots de l’évaluation ou des sources";
    secret_words: "All states would read {}. Check that this reveals no source.",
        "Tous les États liraient {}. Vérifiez que cela ne révèle aucune source.";
    higher: "The draft has a higher marking than most",
        "Le projet porte un marquage plus élevé que la plupart des autres";
    higher_marking: "It is marked {}. Exclude it unless all states may read its public text.",
        "Il est marqué {}. Écartez-le, sauf si tous les États peuvent en lire le texte public.";
    left_out: "An earlier selection left it out for that reason, so check that it was added on purpose.",
        "Une sélection précédente l’a exclu pour ce motif : vérifiez qu’il a été ajouté à dessein.";
    other_author: "The requester did not write this draft", "Le demandeur n’a pas rédigé ce projet";
    ask_author: "Ask its author, {}, whether it is ready to be tabled.",
        "Demandez à son auteur, {}, s’il est prêt à être déposé.";
    struck: "An approver excluded this draft from an earlier batch",
        "Un approbateur a écarté ce projet d’un lot précédent";
    not_edited: "It has not been edited since, so that objection may still hold.",
        "Il n’a pas été modifié depuis : l’objection vaut peut-être encore.";
    by_name: "Two official records were joined by name alone",
        "Deux fiches officielles ont été rapprochées sur le seul nom";
    namesakes: "If {} and {} are namesakes, the entry would mix up two subjects.",
        "Si {} et {} sont des homonymes, l’inscription confondrait deux personnes ou entités.";
    typed_date: "The date of this measure was typed, not taken from your official list",
        "La date de cette mesure a été saisie, et non tirée de votre liste officielle";
    check_date: "It will be published, so compare it with the legal act.",
        "Elle sera publiée : comparez-la à l’acte juridique.";
    date_alone: "The list gives none, so compare {} with the legal act.",
        "La liste n’en donne aucune : comparez la date saisie ({}) à l’acte juridique.";
    date_instead: "Compare {} with the legal act, because the list gives {}.",
        "Comparez la date saisie ({}) à l’acte juridique, car la liste en donne une autre ({}).";
    replaces: "This measure replaces another", "Cette mesure en remplace une autre";
    replaced: "A second batch will end the measure under {} ({}).",
        "Un second lot lèvera la mesure fondée sur {} ({}).";
    delisted: "The states seem to have delisted this subject",
        "Les États semblent avoir déjà radié cette personne ou entité";
    listed_again: "Check that this does not undo their decision on {} ({}).",
        "Vérifiez que ceci ne revient pas sur leur décision concernant {} ({}).";
    removes: "The amendment removes or changes parts of the entry",
        "La modification supprime ou change des éléments de l’inscription";
    removed: "If it is adopted, {} no longer has these as they stand: {}.",
        "Si elle est adoptée, {} ne comportera plus, en l’état : {}.";
    restores: "This brings back what an earlier amendment removed",
        "Ce qu’une modification antérieure a supprimé serait rétabli";
    restored: "{} would have {} again. Check why that was removed.",
        "{} comporterait de nouveau {}. Vérifiez le motif de la suppression.";
    ended_before: "Your state had ended its measure on this entry",
        "Votre État avait levé sa mesure visant cette inscription";
    in_force_again: "This one begins before that end ({}), so banks would read that it never ended.",
        "Celle-ci débute avant la levée ({}) : les banques en concluraient qu’elle n’a jamais pris fin.";
    amended: "The entry was amended after this was drafted",
        "L’inscription a été modifiée depuis la rédaction de ce projet";
    since: "Tabling the draft can undo that, so compare it with {} first. Added since: {}. Removed since: {}.",
        "Le déposer peut annuler cette modification : comparez-le d’abord à {}. Ajouts : {}. Suppressions : {}.";
    other_ballot: "Another ballot on the same matter is open, so this cannot be tabled now",
        "Un autre scrutin est en cours sur le même objet, ce qui empêche le dépôt";
    make_way: "That ballot ({}) was tabled by {}. Answer it so that it is decided soon, or ask for its withdrawal.",
        "Ce scrutin ({}) a été déposé par {}. Répondez-y pour en hâter la clôture, ou demandez-en le retrait.";
    has_name: "The wording has a name that would stay on record even after an annulment",
        "Le libellé contient un nom qui resterait consigné même après une annulation";
    names_subject: "Reword it without the subject’s name.",
        "Reformulez-le sans le nom de la personne ou de l’entité visée.";
    names_others: "It names the subject of {}: write the entry’s number instead.",
        "Il nomme la personne ou l’entité visée par {} : indiquez plutôt le numéro de l’inscription.";
    names_tabled: "It names the subject of an open ballot: reword it.",
        "Il nomme la personne ou l’entité visée par un scrutin ouvert : reformulez-le.";
    name_stays: "This does not remove the name everywhere", "Le nom ne disparaîtra pas partout";
    in_wording: "It stays for ever in statements, reasons or measures on {}.",
        "Il reste pour toujours dans des exposés, des motifs ou des mesures concernant {}.";
    in_entries: "It stays published in {}, and in the banks’ files where a link has it, until those texts are \
        amended or erased.",
        "Il reste publié dans {}, et dans les fichiers des banques lorsqu’un lien le porte, tant que ces textes ne \
        sont pas modifiés ou effacés.";
    still_named: "These entries also name the subject, and the annulment does not change them: {}. The proposers of \
        listed entries will get a task to remove the name.",
        "Ces inscriptions le citent aussi, et l’annulation ne les modifie pas : {}. Pour celles qui sont en vigueur, \
        les États qui les ont proposées seront invités à le retirer.";
    other_entries: "The list seems to have the same subject in another entry",
        "La liste semble viser la même personne ou entité dans une autre inscription";
    not_covered: "This does not cover {}.", "Ceci ne s’étend pas à {}.";
    twice: "The same measure would be published twice", "La même mesure serait publiée deux fois";
    attached: "Your state has it on the entry already, as {}.",
        "Votre État l’a déjà enregistrée pour cette inscription, sous la référence {}.";
    requested: "It is also requested in {}: approve only one of the two.",
        "Elle est aussi demandée dans {} : n’approuvez qu’une des deux demandes.";
    delisting_requested: "A request for its delisting has not been decided", "Une demande de radiation est en instance";
    read_request: "Read that request before you confirm that the entry stays.",
        "Lisez cette demande avant de confirmer le maintien de l’inscription.";
    new_evidence: "There is evidence that no earlier decision has considered",
        "Une preuve n’a été prise en compte par aucune décision antérieure";
    read_evidence: "Read it before you decide.", "Lisez-la avant de vous prononcer.";
    open_question: "A question on the proposal has no reply", "Une question sur la proposition est sans réponse";
    read_question: "Read the question {} before you decide.", "Lisez la question {} avant de vous prononcer.";
    concern: "A partner has concerns about the proposal", "Un partenaire a des réserves sur la proposition";
    read_concern: "Read the concerns {} before you decide.", "Lisez les réserves {} avant de vous prononcer.";
    question_since: "A question has come since this reply was written",
        "Une question est arrivée depuis la rédaction de cette réponse";
    counts_as_answered: "Once the reply is sent, the question {} counts as answered. If it needs an answer of its \
        own, refuse this reply and have a new one written.",
        "Après l’envoi de la réponse, la question {} sera réputée traitée. Si elle appelle sa propre réponse, \
        refusez celle-ci et faites-en rédiger une autre.";
    gaps: "The entry differs from the official lists", "L’inscription diffère des listes officielles";
    open_gaps: "Look at the open gaps of {} before you confirm its text.",
        "Examinez les lacunes de {} avant d’en confirmer le texte.";
    no_measure: "All measures on the entry have ended", "Toutes les mesures visant l’inscription ont pris fin";
    stays_anyway: "A review tells every state that it stays listed nevertheless.",
        "Un réexamen indique à tous les États qu’elle est néanmoins maintenue.";
    names_annulled: "The entry names the subject of an annulment",
        "L’inscription nomme une personne ou entité dont l’inscription a été annulée";
    somebody_else: "A review by its proposer says that the subject of {} is not meant, and ends the task to remove \
        the name.",
        "Un réexamen par l’État qui l’a proposée atteste qu’il ne s’agit pas de celle de {}, et clôt la tâche de \
        retirer le nom.";
    own_measure: "Your state still has a measure, which a delisting does not end",
        "Votre État a encore une mesure, qu’une radiation ne lève pas";
    end_it: "If the entry is delisted, the measure under {} must be ended separately.",
        "En cas de radiation, la mesure fondée sur {} devra être levée séparément.";
    others_measures: "Other states still have measures on the entry",
        "D’autres États ont encore des mesures visant l’inscription";
    not_ended: "A delisting does not end those {}.", "Une radiation ne lève pas celles {}.";
    kept_before: "The states have rejected its delisting before", "Les États ont déjà rejeté sa radiation";
    what_is_new: "Check that something has changed since that ballot.",
        "Vérifiez qu’un élément nouveau est intervenu depuis ce scrutin.";
    erased_before: "Two people have erased an earlier draft on this subject",
        "Deux personnes ont effacé un projet antérieur sur cette personne ou entité";
    erased_marking: "It was marked {}, and the author of this one may not know of it. Check that their reason has ended.",
        "Il était marqué {}, et l’auteur de celui-ci peut en ignorer l’existence. Vérifiez que leur motif a disparu.";
    unknown_entry: "A link has a number that no entry has",
        "Un lien porte un numéro qui n’est celui d’aucune inscription";
    correct_link: "The link to {} counts for nothing, also once somebody gets that number. Correct it.",
        "Le lien vers {} est sans effet, même une fois ce numéro attribué. Corrigez-le.";
    linked_before: "Evidence may be about somebody else", "Une pièce concerne peut-être une autre personne";
    had_number: "{} had the number {} before this entry did, so that link counts for nothing. If this subject is meant, \
        remove the link, save, and add it again.",
        "{} portait le numéro {} avant cette inscription : ce lien est donc sans effet. S’il s’agit bien de cette \
        personne ou entité, supprimez le lien, enregistrez, puis ajoutez-le de nouveau.";
    condition: "The provider of the evidence has set conditions, which your ministry must keep",
        "Le fournisseur de la pièce a posé des conditions, que votre ministère doit respecter";
    condition_text: "Condition {} on {} ({}) says {}.", "La condition {} de {} ({}) prévoit {}.";
    condition_removed: "A condition of the evidence’s provider was removed, so check that the provider agrees",
        "Une condition du fournisseur de la pièce a été supprimée : vérifiez qu’il y consent";
    removed_text: "Condition {} on {} ({}) said {}. It was removed by {}, with the reason {}.",
        "La condition {} de {} ({}) prévoyait {}. Elle a été supprimée par {}, au motif {}.";
    not_cleared: "Your role or clearance does not let you read a condition on {}: ask a colleague who can.",
        "Votre rôle ou votre habilitation ne permet pas de lire une condition de {} : consultez un collègue \
        habilité.";
    replaces_terms: "This replaces earlier terms", "Les conditions de communication antérieures sont remplacées";
    earlier_terms: "{} was given {} on these terms, which would no longer apply: {}.",
        "{} a été communiqué {} à ces conditions, qui ne s’appliqueraient plus : {}.";
    shortened: "The new expiry date would shorten the access {}.",
        "La nouvelle date d’expiration abrégerait l’accès {}.";
    in_court: "A court may have this record, and no node can tell that court",
        "Une juridiction peut détenir ce document, et aucun nœud ne peut l’informer";
    tell_court: "{} was granted {} ({}). Ask that partner to tell the court.",
        "{} a été accordé {} ({}). Demandez à ce partenaire d’informer la juridiction.";
    granted: "This record was released onward", "Ce document a fait l’objet d’une transmission autorisée";
    not_undone: "{} was granted {} ({}). What was done with it is not undone.",
        "{} a été accordé {} ({}). L’usage qui en a été fait subsiste.";
    purpose_of_grant: "only for the purpose for which it was released",
        "uniquement aux fins pour lesquelles il a été communiqué";
    expiry: "until {}", "jusqu’au {}";
    lost_version: "A later text and marking of this record were lost when your node was restored",
        "Une version ultérieure de ce document, texte et marquage, a été perdue à la restauration de votre nœud";
    save_again: "{} cannot be shared, tabled or put into a dossier until somebody has checked both and saved it \
        again.",
        "{} ne peut être partagé, déposé ou versé à un dossier avant que quelqu’un l’ait vérifié et enregistré de \
        nouveau.";
    saved_again: "{} was saved again since. Check that it has those changes.",
        "{} a été enregistré de nouveau depuis. Vérifiez qu’il reprend ces modifications.";
    ask_holders: "{} The later version is held by {}.", "{} La version ultérieure est détenue par {}.";
    last_copy: "A partner has a version that your node has lost, and that may be its last copy",
        "Un partenaire détient une version que votre nœud a perdue, peut-être son dernier exemplaire";
    ends_last_copy: "This deletes the copy of {} held by {}: ask for its text first.",
        "L’exemplaire de {} détenu par {} sera supprimé : demandez-en d’abord le texte.";
    keeps_last_copy: "A new share, a withdrawal, a recall, a taking back, or a stricter marking or policy deletes \
        the copy of {} held by {}.",
        "Un nouveau partage, un retrait, un rappel, une reprise, ou un marquage ou une politique plus stricts \
        suppriment l’exemplaire de {} détenu par {}.";
    other_spelling: "An attack may be spelt in two ways", "Une attaque est peut-être écrite de deux façons";
    spellings: "This text has {}, and others have {}. If it is the same attack, write it alike, or the list will \
        show two.",
        "Ce texte indique {}, et d’autres {}. S’il s’agit de la même attaque, écrivez-la à l’identique, sinon la \
        liste en présentera deux.";
    outdated: "The statement of case has changed, but a translation has not",
        "L’exposé des motifs a changé, mais pas l’une de ses traductions";
    revise: "Revise the translation into {}, or its readers get the old reasons.",
        "Révisez la traduction en {}, sinon ses lecteurs liront les anciens motifs.";
    needs_rules: "This text cannot be tabled yet", "Ce texte ne peut pas encore être déposé";
    raise: "It has dates of links, roles, attributions, events or languages. The states must first adopt version {} \
        of the rules.",
        "Il comporte des dates de liens, des rôles, des attributions, des événements ou des langues. Les États \
        doivent d’abord adopter la version {} des règles.";
    erases: "A published text is erased permanently", "Un texte publié est effacé définitivement";
    erased_text: "With text no. {}, the history of {} loses: {}.", "Avec le texte nº {}, l’historique de {} perd : {}.";
    erased_same: "Text no. {} of {} says nothing that the entry loses.",
        "Le texte nº {} de {} ne contient rien que l’inscription perde.";
    annuls_merged: "The entries that were merged into this one are annulled and erased, too",
        "Les inscriptions fusionnées avec celle-ci sont également annulées et effacées";
    same_ground: "Check that the ground also holds for {}.", "Vérifiez que le motif vaut aussi pour {}.";
    lost_records: "The partner may hold records that your node has lost",
        "Le partenaire peut détenir des documents que votre nœud a perdus";
    recall_them: "They are not taken back {}: recall them.", "Ils ne sont pas repris {} : rappelez-les.";
    ballot_may_open: "It is being tabled, so its ballot may open", "Son dépôt est en cours : son scrutin peut s’ouvrir";
    stop_tabling: "All states would then have its public part. Have the tabling refused, or withdraw the ballot.",
        "Tous les États auraient alors sa partie publique. Faites refuser le dépôt, ou retirez le scrutin.";
    not_fetched: "Your state is suspended, expelled or cut off", "Votre État est suspendu, exclu ou isolé";
    another_way: "While that lasts, no partner’s node learns of this: ask the partners in another way.",
        "Tant que cela dure, aucun nœud partenaire n’en est informé : contactez les partenaires autrement.";
    source_changed: "An official list has changed since this was drafted",
        "Une liste officielle a changé depuis la rédaction du projet";
    compare_source: "It may rest on what {} no longer says: compare them before you approve.",
        "Cela peut reposer sur ce qui ne figure plus dans {} : comparez avant d’approuver.";
    on_own_list: "Your state’s own official list seems to have this subject",
        "La liste officielle de votre État semble comprendre cette personne ou entité";
    own_position: "Your national sanction may still be in force: check that before you approve.",
        "Votre sanction nationale est peut-être encore en vigueur : vérifiez-le avant d’approuver.";
    merger_loses: "The entry that stays lacks parts of the other",
        "L’inscription conservée n’a pas tous les éléments de l’autre";
    amend_first: "Amend {} first if these should stay: {}.", "Modifiez d’abord {} si ceux-ci doivent subsister : {}.";
    screening_goes_on: "Banks go on screening for what only the merged entry has",
        "Les banques continueront de filtrer sur ce qui figure seulement dans l’inscription fusionnée";
    screened_again: "Without these texts, {} gets back a name, date or number that an amendment has removed.",
        "Sans ces textes, {} retrouve un nom, une date ou un numéro qu’une modification avait supprimé.";
    still_hits: "Customers can match {} by {}.", "Des clients pourront correspondre à {} par {}.";
    screening_ends: "An amendment also ends or weakens screening for details of the merged entry",
        "Une modification supprime ou affaiblit aussi le filtrage sur des données de l’inscription fusionnée";
    no_hits: "After the merger, customers may no longer match {} by {}.",
        "Après la fusion, des clients risquent de ne plus correspondre à {} par {}.";
    later: "This does not all take effect at once", "Tout ne prend pas effet immédiatement";
    at_rule_end: "When a rule ends on {}, the access {} {}.", "À l’échéance d’une règle, le {}, l’accès {} {}.";
    on_readmission: "The access {} {} only on readmission. A suspended or expelled partner keeps what it has, unless \
        you take that back.",
        "L’accès {} {} seulement à la réadmission. Un partenaire suspendu ou exclu conserve ce qu’il détient, sauf \
        si vous le reprenez.";
    widens: "widens for {} of your records", "s’élargit pour {} de vos documents";
    narrows: "narrows for {} of your records", "se réduit pour {} de vos documents";
    behind_states: "Your node may lack the states’ newest decisions",
        "Votre nœud n’a peut-être pas les dernières décisions des États";
    unconfirmed: "Nobody has confirmed its list of members since {}, so check that no receiver has been suspended or \
        expelled.",
        "Sa liste des membres n’a pas été confirmée depuis le {} : vérifiez qu’aucun destinataire n’a été suspendu \
        ou exclu.";
    or_earlier: "{} or earlier", "{} ou avant";
    releases_wait: "Until it has them, partners get nothing new, and no narrower view of what they have.",
        "Tant qu’il ne les a pas, les partenaires ne reçoivent rien de nouveau, ni de version plus restreinte de ce \
        qu’ils détiennent.";
    no_reasons: "The text has no reasons other than the common grounds",
        "Le texte n’a d’autres motifs que les motifs communs";
    individual: "A court may annul a listing that does not say what this subject did.",
        "Une juridiction peut annuler une inscription qui ne dit pas ce qui est reproché à la personne ou à \
        l’entité.";
    names_in_links: "Links would publish names without a number", "Des liens publieraient des noms sans numéro";
    link_by_number: "These names ({}) would stay in the proof even after an annulment: {}. The proposer can link to \
        the number of a listed subject instead.",
        "Ces noms ({}) resteraient dans la preuve même après une annulation : {}. L’État proposant peut indiquer \
        plutôt le numéro d’une inscription.";
    changed: "The text has changed since the request", "Le texte a changé depuis la demande";
    submitted: "The earlier version was submitted, and may still take effect.",
        "La version antérieure a été soumise et peut encore prendre effet.";
    superseded: "You see the version that the request was about.",
        "Vous voyez la version sur laquelle portait la demande.";
    gone: "The version that the request was about can no longer be read on this node",
        "La version sur laquelle portait la demande n’est plus consultable sur ce nœud";
    not_shown: "The text of {} is therefore not shown.", "Le texte de {} n’est donc pas affiché.";
    not_done: "This will not be done, even if it is approved", "Ceci ne sera pas exécuté, même en cas d’approbation";
    not_yet: "This will not be done if it is approved now", "Ceci ne sera pas exécuté en cas d’approbation immédiate";
    request_again: "The text has changed since the request, and needs a new one.",
        "Le texte a changé depuis la demande, qui doit être renouvelée.";
    closed: "The ballot has closed. {}", "Le scrutin est clos. {}";
    voted: "Your state has cast another vote since the request. A desk officer can correct that vote.",
        "Votre État a émis un autre vote depuis la demande. Un rédacteur peut le corriger.";
    unknown: "Your node gives a warning that this program does not know",
        "Votre nœud émet un avertissement inconnu de ce programme";
    see: "See {}", "Voir {}";
    see_ballot: "See the ballot", "Voir le scrutin";
} }

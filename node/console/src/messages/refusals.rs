//! The sentence for each reason for which a node refuses a call.

use comity_core::messages::reason::Reason;

use crate::language::Language;

impl Language {
    /// What happened, for the person who made the call.
    pub(crate) fn reason(self, reason: Reason) -> &'static str {
        let [english, french] = sentences(reason);
        match self {
            Self::English => english,
            Self::French => french,
        }
    }
}

#[rustfmt::skip]
const fn sentences(reason: Reason) -> [&'static str; 2] {
    match reason {
        Reason::AlreadyVoted => ["Your state has already voted. Open the ballot again to change its vote.", "Votre État a déjà voté. Rouvrez le scrutin pour modifier son vote."],
        Reason::NothingToReplace => ["The vote that you wanted to change is no longer current. Open the ballot again.", "Le vote que vous vouliez modifier ne compte plus. Rouvrez le scrutin."],
        Reason::AlreadyTabled => ["This has already been tabled.", "Ce texte a déjà été déposé."],
        Reason::AmendedSince => [
            "The entry was amended after this was drafted. Compare the texts, and table it again with a confirmation.",
            "L’inscription a été modifiée depuis ce projet. Comparez les textes, puis confirmez le dépôt.",
        ],
        Reason::DecidedSince => [
            "Since this was requested, colleagues have taken the record back or given it on other terms. Their \
             decision stands. To change it, make a new request.",
            "Depuis cette demande, des collègues ont repris le document ou l’ont transmis à d’autres conditions. Leur \
             décision est maintenue. Pour la modifier, faites une nouvelle demande.",
        ],
        Reason::ShareWithheld => [
            "A share of this record is paused, because your node was restored. First take it back or share it again.",
            "Un partage de ce document est en pause, car votre nœud a été restauré. Reprenez-le d’abord, ou \
             partagez-le de nouveau.",
        ],
        Reason::VersionLost => [
            "This record was changed after your node’s backup, so its text and marking may be out of date. Its page \
             names the partners to ask. Check both, and save it again.",
            "Ce document a été modifié après la sauvegarde de votre nœud : son texte et son marquage sont peut-être \
             périmés. Sa page indique les partenaires à consulter. Vérifiez-le, puis enregistrez-le de nouveau.",
        ],
        Reason::OtherBallotOpen => [
            "Another ballot on the same matter is open. Table this once that one is decided or withdrawn.",
            "Un autre scrutin est en cours sur le même objet. Déposez ce texte après sa clôture ou son retrait.",
        ],
        Reason::TextInUse => [
            "The last text can be erased only after the delisting, once every state has ended its measures.",
            "Le dernier texte ne peut être effacé qu’après la radiation et la levée de toutes les mesures.",
        ],
        Reason::NotErasable => [
            "This record is still in use, and was not erased. Choose “Erase” on its page to see why. If nothing is \
             named there, ask a colleague with a higher clearance.",
            "Ce document est encore utilisé et n’a pas été effacé. Choisissez « Effacer » sur sa page pour en \
             connaître la raison. Si rien n’y figure, adressez-vous à un collègue d’habilitation supérieure.",
        ],
        Reason::TextReused => ["An identical text has already been tabled.", "Un texte identique a déjà été déposé."],
        Reason::TooManyOpenBallots => ["Your state has the maximum number of open ballots. Wait until some are decided, or withdraw one.", "Votre État a atteint le nombre maximal de scrutins ouverts. Attendez la clôture de l’un d’eux, ou retirez-en un."],
        Reason::NoSuchBallot => ["There is no such ballot.", "Ce scrutin n’existe pas."],
        Reason::BallotClosed => ["This ballot is closed.", "Ce scrutin est clos."],
        Reason::NotInElectorate => ["Your state has no vote on this ballot.", "Votre État n’a pas le droit de vote dans ce scrutin."],
        Reason::NotAVoter | Reason::NotAMember => ["Your state has no vote.", "Votre État n’a pas le droit de vote."],
        Reason::NotTheProposer => ["Only the state that tabled this can withdraw it.", "Seul l’État auteur du dépôt peut le retirer."],
        Reason::NotTheOriginator => ["Only the state that wrote this proposal can table it.", "Seul l’État qui a rédigé cette proposition peut la déposer."],
        Reason::MemberSuspended => ["Your state is suspended and cannot take part in decisions until it is readmitted.", "Votre État est suspendu et ne peut prendre part aux décisions avant sa réadmission."],
        Reason::MemberExpelled => ["Your state is no longer a member of the coalition.", "Votre État n’est plus membre de la coalition."],
        Reason::PersonalSignatures => ["Your ministry requires more signatures for this action. Nothing was decided.", "Votre ministère exige davantage de signatures pour cette action. Rien n’a été décidé."],
        Reason::SignatureMissing => ["Your ministry requires your personal signature for this action.", "Votre ministère exige votre signature personnelle pour cette action."],
        Reason::SignatureInvalid => ["The signature does not belong to one of your ministry’s enrolled signatories.", "La signature n’est pas celle d’un signataire enregistré par votre ministère."],
        Reason::NoSuchEntry => ["There is no such entry on the list.", "Cette inscription n’existe pas sur la liste."],
        Reason::EntryOffTheList => ["This entry is no longer listed and cannot be changed.", "Cette inscription ne figure plus sur la liste et ne peut plus être modifiée."],
        Reason::NoSilence => ["This ballot is not under the silence procedure. Cast a vote instead.", "Ce scrutin ne relève pas de la procédure d’approbation tacite. Prenez part au vote."],
        Reason::AlreadyAcknowledged => ["Your state has already acknowledged receipt.", "Votre État en a déjà accusé réception."],
        Reason::NoticeOver => ["The deadline to acknowledge has passed. Your state can still place a hold, object or vote.", "Le délai pour en accuser réception a expiré. Votre État peut encore mettre le scrutin en attente, s’y opposer ou voter."],
        Reason::HoldSpent => ["Your state has already placed a hold on this ballot. It can still object.", "Votre État a déjà mis ce scrutin en attente une fois. Il peut encore s’y opposer."],
        Reason::NoHold => ["That state no longer has a hold on this ballot.", "Cet État ne maintient plus ce scrutin en attente."],
        Reason::Extension => ["This hold cannot be extended, or your state has already agreed to extend it.", "Cette mise en attente ne peut pas être prolongée, ou votre État l’a déjà accepté."],
        Reason::NoMeasure => ["Your state has no such measure in force on this entry.", "Votre État n’a aucune mesure de ce type en vigueur au titre de cette inscription."],
        Reason::MeasureIdUsed => ["Your state has already used this reference for a measure. Open the page again.", "Votre État a déjà utilisé cette référence pour une mesure. Rouvrez la page."],
        Reason::NoChange => ["This would change nothing: it is already the case.", "Cette action serait sans effet : c’est déjà le cas."],
        Reason::RulesTooOld => ["This needs a newer version of the coalition’s rules, which the states adopt by ballot.", "Cette action exige une version plus récente des règles de la coalition, que les États adoptent par scrutin."],
        Reason::RulesTooNew => ["Your ministry’s node does not support the coalition’s new rules. Ask your administrator to upgrade it.", "Le nœud de votre ministère ne prend pas en charge les nouvelles règles de la coalition. Demandez à votre administrateur de le mettre à jour."],
        Reason::KeyRevoked => ["Your ministry’s key has been revoked, so it cannot take part in decisions. Tell your administrator.", "La clé de votre ministère a été révoquée : il ne peut pas prendre part aux décisions. Prévenez votre administrateur."],
        Reason::KeyIsSealed => [
            "The key is sealed. Only root on the node’s machine can replace it.",
            "La clé est scellée. Seul root peut la remplacer, sur le serveur du nœud.",
        ],
        Reason::KeyNotHere => [
            "The node cannot use your ministry’s decision key: its file or its token is missing. A request stays \
             open. Tell your administrator, and try again when the key is back.",
            "Le nœud ne peut pas utiliser la clé de décision de votre ministère, faute de son fichier ou de son \
             jeton. Toute demande reste ouverte. Prévenez votre administrateur et réessayez au retour de la clé.",
        ],
        Reason::VersionChanged => ["Somebody has changed this since you opened it.", "Ce document a été modifié depuis que vous l’avez ouvert."],
        Reason::RecordState => ["This is not possible, because the record has been tabled or withdrawn.", "Cette action est impossible, car le document a été déposé ou retiré."],
        Reason::RecordRecalled => ["This record was recalled. Write a new one.", "Ce document a été rappelé. Rédigez-en un nouveau."],
        Reason::RecordWithdrawn => ["This record was withdrawn. Write a new one.", "Ce document a été retiré. Rédigez-en un nouveau."],
        Reason::NotAppended => ["Earlier entries in the chain of custody cannot be changed.", "Les entrées antérieures de la chaîne de conservation ne peuvent pas être modifiées."],
        Reason::ApprovalChanged => ["The subject of this request has changed since you opened it. Nothing was approved.", "L’objet de cette demande a changé depuis que vous l’avez ouverte. Rien n’a été approuvé."],
        Reason::ApprovalDecided => ["This request has already been decided.", "Il a déjà été statué sur cette demande."],
        Reason::ApprovalExpired => ["This request for approval has expired. It must be submitted again.", "Cette demande d’approbation a expiré. Elle doit être présentée de nouveau."],
        Reason::ApprovalIsASet => ["This request has several parts, which this console cannot show. Ask your administrator to upgrade the console.", "Cette demande comporte plusieurs parties, que cette console ne peut pas afficher. Demandez à votre administrateur de mettre la console à jour."],
        Reason::NotAListing => [
            "This ballot cannot be in this batch. Answer it on its own page.",
            "Ce scrutin ne peut pas faire partie de ce lot. Répondez-y sur sa propre page.",
        ],
        Reason::ApprovalUnderway => ["This request was begun, and may have taken effect.", "L’exécution de cette demande a commencé, et elle a pu prendre effet."],
        Reason::SamePerson => ["You cannot decide your own request. A colleague must do so.", "Vous ne pouvez pas statuer sur votre propre demande. Il revient à un collègue de le faire."],
        Reason::PeopleUnconfirmed => [
            "Your ministry’s node was restored. Nobody reads a record until a policy officer has confirmed the \
            clearances.",
            "Le nœud de votre ministère a été restauré. Personne ne peut lire de document tant qu’un responsable des \
            politiques n’a pas confirmé les habilitations.",
        ],
        Reason::OwnRights => ["This change would extend your own rights, so another approver must approve it.", "Cette modification étendrait vos propres droits : un autre approbateur doit l’approuver."],
        Reason::KeyNotPinned => [
            "Your ministry admits only pinned keys, and yours is not pinned for this name and role.",
            "Votre ministère n’admet que des clés épinglées, et la vôtre ne l’est pas pour ce nom et ce rôle.",
        ],
        Reason::ReadOnly => ["This certificate may only read.", "Ce certificat ne permet que la lecture."],
        Reason::DraftsOnly => [
            "This certificate may only read, and write drafts that are neither shared nor tabled.",
            "Ce certificat ne permet que de lire et de rédiger des projets qui ne sont ni partagés ni déposés.",
        ],
        Reason::StartAgain => ["The feed must be read again from its start.", "Le flux doit être relu depuis le début."],
        Reason::ImportsOnly => [
            "This certificate may only import official lists.",
            "Ce certificat ne permet que d’importer des listes officielles.",
        ],
        Reason::AuthorRevoked => ["This request was made with a certificate or card that is revoked, or may be. Refuse it, and have it made again.", "Cette demande a été faite avec un certificat ou une carte qui sont révoqués, ou peuvent l’être. Refusez-la et faites-la renouveler."],
        Reason::AuthorNotCleared => ["The author of this request is no longer cleared for what it is about. Unless that changes, refuse it, and have a colleague make it.", "L’auteur de cette demande n’est plus habilité pour son objet. Si cela reste le cas, refusez-la et faites-la présenter par un collègue."],
        Reason::RequestWaits => ["Another request on the same matter awaits approval.", "Une autre demande sur le même objet est en attente d’approbation."],
        Reason::AuthorNotPinned => [
            "This request may have been made with a key that is not pinned. Refuse it, and have it made again.",
            "Cette demande a pu être faite avec une clé non épinglée. Refusez-la et faites-la présenter de nouveau.",
        ],
        Reason::KeyTooNew => [
            "Your key was not pinned before this change, so you can confirm it only after 14 days.",
            "Votre clé n’était pas épinglée avant cette modification : vous pourrez la confirmer après 14 jours.",
        ],
        Reason::WouldLockOut => [
            "This change would lock you out, because it does not admit the key that you are using.",
            "Cette modification vous priverait d’accès, car elle n’admet pas la clé que vous utilisez.",
        ],
        Reason::NotTheAuthor => ["Only the person who made the request can do this.", "Seul l’auteur de la demande peut effectuer cette action."],
        Reason::NothingToSign => ["No signature is required.", "Aucune signature n’est requise."],
        Reason::TooManyWaiting => ["Too many of your requests are awaiting approval. Ask an approver to deal with some of them first.", "Trop de vos demandes sont en attente d’approbation. Demandez d’abord à un approbateur d’en traiter quelques-unes."],
        Reason::TooMany => ["The maximum number has been reached. Tell your administrator.", "Le nombre maximal est atteint. Prévenez votre administrateur."],
        Reason::TooManyRequests => ["The maximum number of requests is open. Answer some first.", "Le nombre maximal de demandes ouvertes est atteint. Répondez d’abord à quelques-unes."],
        Reason::NotReplaced => ["The measure that replaces it is not attached. Approve the batch with the new \
            measures first.", "La mesure qui la remplace n’est pas publiée. Approuvez d’abord le lot des \
            nouvelles mesures."],
        Reason::BeingTabled => ["This proposal is being tabled, so it cannot be changed now.", "Cette proposition est en cours de dépôt : elle ne peut pas être modifiée pour le moment."],
        Reason::SharesWouldEnd => ["Partners have this record, and this change would end their access. Request a correction, or choose to end the sharing.", "Des partenaires détiennent ce document, et cette modification mettrait fin à leur accès. Demandez une correction, ou choisissez de mettre fin au partage."],
        Reason::AnnulledBefore => ["The states seem to have annulled an entry on this subject, so no filter takes it. Check it on its own page.", "Les États semblent avoir annulé une inscription de cette personne ou entité : aucun filtre ne la retient. Vérifiez-la sur sa propre page."],
        Reason::CorrectionWaits => ["A correction of this text awaits approval. It must be decided first.", "Une correction de ce texte est en attente d’approbation. Il faut d’abord statuer sur celle-ci."],
        Reason::DelistingTabled => [
            "A delisting of this entry has been tabled, so the request cannot be refused until that is decided.",
            "La radiation de cette inscription a été déposée : la demande ne peut pas être rejetée avant la décision.",
        ],
        Reason::AlreadyAnswered => ["This has already been answered.", "Une réponse a déjà été donnée."],
        Reason::NotListed => ["This entry is no longer listed.", "Cette inscription n’est plus sur la liste."],
        Reason::ProposerLeft => ["The state that proposed this entry is no longer a member. Table the delisting yourself.", "L’État qui a proposé cette inscription n’est plus membre. Déposez vous-même la radiation."],
        Reason::NeverInProceedings => ["This record’s marking prohibits its use in court. It can be released as a lead only.", "Le marquage de ce document interdit son utilisation en justice. Il ne peut être transmis qu’à titre de piste."],
        Reason::NotReleasable => ["The record cannot be released to that partner: its marking or your ministry’s policy for that partner does not allow it.", "Le document ne peut pas être communiqué à ce partenaire : son marquage ou la politique de votre ministère à son égard ne le permet pas."],
        Reason::NothingToRecall => ["No partner has received this record, so there is nothing to recall.", "Aucun partenaire n’a reçu ce document ; il n’y a rien à rappeler."],
        Reason::TextMissing => ["The text of this ballot is not available: it was erased, or has not reached your node yet.", "Le texte de ce scrutin n’est pas disponible : il a été effacé ou n’est pas encore parvenu à votre nœud."],
        Reason::RecipientHoldsNoList => ["Your organisation receives records but has no vote, so it holds no copy of the list.", "Votre organisme reçoit des documents et n’a pas le droit de vote ; il ne détient donc pas de liste."],
        Reason::RequestUnderWay => ["This form is already being processed.", "Ce formulaire est déjà en cours de traitement."],
        Reason::RequestIdReused => ["This form has already been submitted with different content. Open the page again, then submit it.", "Ce formulaire a déjà été envoyé avec un autre texte. Rouvrez la page, puis envoyez-le."],
        Reason::CertificateLapsed => ["Your certificate has expired. Ask your administrator for a new one.", "Votre certificat a expiré. Demandez-en un nouveau à votre administrateur."],
        Reason::ConsensusPutBack => ["Your ministry’s node is out of service because its data was rolled back. Tell your administrator now.", "Le nœud de votre ministère est hors service, car ses données sont revenues à un état antérieur. Prévenez immédiatement votre administrateur."],
        Reason::RoleNotAllowed => ["This page is for other roles only.", "Cette page est réservée à d’autres rôles."],
        Reason::NotFound => ["There is nothing here, or you may not see it.", "Cet élément n’existe pas, ou vous n’êtes pas autorisé à le consulter."],
        Reason::NoQuorum => ["Too few of the member states’ nodes can be reached to give a reliable answer.", "Trop peu de nœuds des États membres sont joignables pour que la réponse soit sûre."],
        Reason::AccessLogUnavailable | Reason::AccessLogUnconfirmed | Reason::AccessLogBehind => ["Your ministry’s access log cannot be written or is not confirmed, so nothing is shown.", "Le journal des accès de votre ministère ne peut pas être écrit ou n’est pas confirmé : rien n’est affiché."],
        Reason::TooBusy | Reason::TooSlow | Reason::NodeNotReady | Reason::TooManyExports | Reason::TooManyStreams | Reason::TooManyWatchers | Reason::ImportUnderWay => ["Your ministry’s node is too busy at the moment.", "Le nœud de votre ministère est trop occupé pour le moment."],
        Reason::FieldInvalid => ["There is a problem with what you entered. Nothing has been submitted.", "Le formulaire comporte des erreurs. Rien n’a été transmis."],
        Reason::AccessLogTampered => ["The access log was changed after it was written. Report this, and have it verified.", "Le journal des accès a été modifié après son écriture. Signalez-le et faites-le vérifier."],
        Reason::NotApproved => ["A second person has not approved this.", "Cette demande n’a pas été approuvée par une seconde personne."],
        Reason::AccessRecordTooLarge => ["This concerns too many records at once. Choose fewer.", "Cette action porte sur trop de documents à la fois. Choisissez-en moins."],
        Reason::LeafArchived | Reason::LeavesArchived => ["This part of the access log is archived. Ask your administrator for the archive.", "Cette partie du journal des accès est archivée. Demandez l’archive à votre administrateur."],
        Reason::NotCleared => ["You do not have the clearance for this.", "Vous ne disposez pas de l’habilitation requise."],
        Reason::SegmentsMissing => ["Your node is still fetching the history of the list. Try again later.", "Votre nœud récupère encore l’historique de la liste. Réessayez plus tard."],
        Reason::NodeKeyNeeded => ["The node’s key cannot be replaced while too few nodes confirm the list, because an annulment could then not be published. Approve this once they do. Your administrator can revoke a stolen key at once.", "La clé du nœud ne peut pas être remplacée tant que trop peu de nœuds confirment la liste, car une annulation ne pourrait alors pas être publiée. Approuvez dès qu’ils le font. Votre administrateur peut révoquer immédiatement une clé volée."],
        Reason::NothingAgreed => [
            "Too few members’ nodes have confirmed the present list. Try again later.",
            "Trop peu de nœuds des membres ont confirmé la liste actuelle. Réessayez plus tard.",
        ],
        Reason::ConditionsUnseen => [
            "The evidence has a condition that you cannot read. A colleague with a higher clearance must decide.",
            "La pièce est assortie d’une condition que vous ne pouvez pas lire. Un collègue habilité doit décider.",
        ],
        Reason::Contradicts => ["This contradicts earlier decisions on which records are the same subject.", "Cette décision contredit des décisions antérieures sur l’identité des personnes ou entités."],
        Reason::HardlyFollows => ["This file is older than the last import, or differs too much from it.", "Ce fichier est plus ancien que la dernière importation, ou en diffère trop."],
        Reason::BoundReached => ["The limit in the coalition’s rules has been reached.", "La limite fixée par les règles de la coalition est atteinte."],
        Reason::MemberStanding => ["That member’s current status does not allow this.", "Le statut actuel de ce membre ne le permet pas."],
        Reason::NoElectorate => ["No voting member is left to decide this.", "Il ne reste aucun membre votant pour en décider."],
        Reason::NoSuchPerson => ["No signatory of your ministry is enrolled with this key.", "Votre ministère n’a enregistré personne avec cette clé."],
        Reason::TooFewPeople => ["Your ministry must keep at least two enrolled signatories.", "Votre ministère doit conserver au moins deux signataires enregistrés."],
        Reason::MethodUnknown | Reason::CommandUnknown => ["Your ministry’s node is too old for this. Ask your administrator to upgrade it.", "Le nœud de votre ministère est trop ancien pour cette action. Demandez à votre administrateur de le mettre à jour."],
        Reason::OtherFederation => ["The node belongs to another coalition. Tell your administrator.", "Le nœud appartient à une autre coalition. Prévenez votre administrateur."],
        Reason::KeyInUse | Reason::TrustDomainTaken | Reason::Incarnation => ["These keys or this identity cannot be used for that member.", "Ces clés ou cette identité ne peuvent pas être utilisées pour ce membre."],
        Reason::RulesVersion => ["The rules cannot be raised to this version.", "Les règles ne peuvent pas être portées à cette version."],
        Reason::NothingLost | Reason::NotWaiting => ["Your ministry’s node is working and does not need recovery.", "Le nœud de votre ministère fonctionne et n’a pas besoin d’être rétabli."],
        Reason::TooFewHeard => ["Too few members have reported what they saw of the access log.", "Trop peu de membres ont indiqué ce qu’ils ont vu du journal des accès."],
        Reason::OldKeysRemain => ["Old encryption keys could not be removed yet. Tell your administrator.", "D’anciennes clés de chiffrement n’ont pas encore pu être supprimées. Prévenez votre administrateur."],
        Reason::EnvelopeInvalid | Reason::PayloadInvalid | Reason::PublicPartInvalid | Reason::CommandIdSpent | Reason::TooSoon => ["The members’ nodes did not accept this decision. Request it again.", "Les nœuds des membres n’ont pas accepté cette décision. Demandez-la de nouveau."],
        Reason::Internal | Reason::IdTaken => ["Your ministry’s node could not complete the request. Your administrator will find the cause in its log.", "Le nœud de votre ministère n’a pas pu traiter la demande. Votre administrateur en trouvera la cause dans son journal."],
    }
}

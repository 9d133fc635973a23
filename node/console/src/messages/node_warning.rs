//! The warnings of the node, for people who are not its administrator.

use comity_client::answer::NodeWarning;
use comity_core::messages::warning::{ClockEvidence, Warning};
use comity_core::{MemberId, Timestamp};

use crate::language::Language;
use crate::language::texts::{fill, texts};

texts! { struct Words {
    certificate: "The certificate of your ministry’s node {}.", "Le certificat du nœud de votre ministère {}.";
    dns_certificate: "The certificate for the host name of your ministry’s node {}.", "Le certificat du nom d’hôte du nœud de votre ministère {}.";
    authority: "Your ministry’s certificate authority {}.", "L’autorité de certification de votre ministère {}.";
    partner_certificate: "{}: the certificate of its node {}.", "{} : le certificat de son nœud {}.";
    partner_authority: "{}: its certificate authority {}.", "{} : son autorité de certification {}.";
    expires: "expires on {}", "expire le {}";
    expired: "expired on {}", "a expiré le {}";
    revoked: "The certificate of your ministry’s node is revoked. Partners refuse the node until it has a new one.", "Le certificat du nœud de votre ministère est révoqué. Les partenaires refusent le nœud tant qu’il n’en a pas un nouveau.";
    file_refused: "A changed file ({}) was refused. Its previous contents stay in force.", "Un fichier modifié ({}) a été refusé. Son contenu précédent reste en vigueur.";
    clock: "The clock of your ministry’s node is wrong.", "L’horloge du nœud de votre ministère n’est pas à l’heure.";
    either_clock: "{}: the clocks of its node and of your ministry’s node differ. One of them is wrong.", "{} : l’horloge de son nœud diffère de celle du nœud de votre ministère. L’une des deux n’est pas à l’heure.";
    partner_clock: "{}: the clock of its node is wrong.", "{} : l’horloge de son nœud n’est pas à l’heure.";
    relayed: "{}: its node is reachable only through another state’s ({}).", "{} : son nœud n’est joignable que par celui d’un autre État ({}).";
    too_far: "{}: its node answers too slowly ({} ms).", "{} : son nœud répond trop lentement ({} ms).";
    timing_differs: "{}: the timeouts of its node are incompatible with those of your ministry’s node.", "{} : les délais de son nœud sont incompatibles avec ceux du nœud de votre ministère.";
    timing_unfit: "The timeouts of your ministry’s node are unsuitable for distant partners.", "Les délais du nœud de votre ministère ne conviennent pas à des partenaires éloignés.";
    not_agreed: "Too few nodes confirm the agreed list: new decisions are not published, except annulments.", "Trop peu de nœuds confirment la liste commune : les nouvelles décisions ne sont pas publiées, sauf les annulations.";
    not_decided: "Too few nodes are reachable ({} of {}): nothing can be decided.", "Trop peu de nœuds sont joignables ({} sur {}) : rien ne peut être décidé.";
    list_time_ahead: "The time that most states’ nodes have confirmed is ahead, so ballots may close too soon.",
        "L’heure confirmée par la majorité des nœuds est en avance : des scrutins peuvent être clos trop tôt.";
    disk_full_soon: "The disk of your ministry’s node is nearly full. Once it is, the node will be out of service.", "Le disque du nœud de votre ministère est presque plein. Une fois qu’il le sera, le nœud sera hors service.";
    backup_old: "Your ministry’s node has no recent backup.", "Le nœud de votre ministère n’a pas de sauvegarde récente.";
    erasures_not_copied: "Your ministry’s node cannot note erasures beside its backups. A restore could undo them.",
        "Le nœud de votre ministère ne peut pas noter les effacements auprès de ses sauvegardes. Une restauration \
        pourrait les annuler.";
    backup_damaged: "The last backup found damage in the data of your ministry’s node. It must be repaired.",
        "La dernière sauvegarde a révélé des données endommagées sur le nœud de votre ministère. Elles doivent être \
        réparées.";
    backups_not_deleted: "Backups of your ministry’s node are kept for longer than partners are told, so it confirms \
        no destruction of a recalled record.",
        "Les sauvegardes du nœud de votre ministère sont conservées plus longtemps que ce qui est indiqué aux \
        partenaires : il ne confirme donc la destruction d’aucun document rappelé.";
    renewal_failed: "Your ministry’s node could not renew its certificate. It will try again.", "Le nœud de votre ministère n’a pas pu renouveler son certificat. Il réessaiera.";
    retention_failed: "Your ministry’s node cannot archive old entries of its access log. Nothing is lost.", "Le nœud de votre ministère ne peut pas archiver les anciennes entrées de son journal des accès. Rien n’est perdu.";
    list_stopped: "Your ministry’s node has stopped following the agreed list. For now your ministry cannot take part in decisions, and nothing new reaches partners.",
        "Le nœud de votre ministère ne suit plus la liste commune. Pour l’instant, votre ministère ne peut prendre part à aucune décision, et rien de nouveau ne parvient aux partenaires.";
    list_behind: "Your ministry’s node has lacked decisions of the states since {}. Nothing new reaches partners until it has them.",
        "Il manque des décisions des États au nœud de votre ministère depuis le {}. Rien de nouveau ne parvient aux partenaires tant qu’il ne les a pas.";
    partner_behind: "{}: its node lacks decisions of the states, and sends nothing new meanwhile.",
        "{} : il manque des décisions des États à son nœud, qui n’envoie rien de nouveau en attendant.";
    roster_unconfirmed: "The list of members has been unconfirmed at least since {}. Your ministry’s node would not \
        know of a suspension or expulsion, so after a day it releases nothing new.",
        "La liste des membres n’est plus confirmée au moins depuis le {}. Le nœud de votre ministère ignorerait une \
        suspension ou une exclusion : au bout d’un jour, il ne transmet donc plus rien de nouveau.";
    records_refused: "Your ministry’s node refuses records of these partners, because their national marking is above its accreditation: {}.",
        "Le nœud de votre ministère refuse des documents de ces partenaires, car leur marquage national dépasse son homologation : {}.";
    address_missing: "A network address of your ministry’s node is missing ({}), so it cannot be reached there.",
        "Une adresse réseau du nœud de votre ministère manque ({}) : il n’y est pas joignable.";
    old_roster: "These partners have not confirmed the access log: {}. Your ministry’s node may know only their old addresses and keys.", "Ces partenaires n’ont pas confirmé le journal des accès : {}. Le nœud de votre ministère ne connaît peut-être que leurs anciennes adresses et clés.";
    keys_replaced: "The states have agreed on different keys for your ministry’s node, and reject its signatures.", "Les États ont convenu d’autres clés pour le nœud de votre ministère, et refusent ce qu’il signe.";
    node_replaced: "Your ministry’s node has been replaced by another. What is shared here reaches nobody.", "Le nœud de votre ministère a été remplacé par un autre. Ce qui est partagé ici ne parvient à personne.";
    not_notified: "Notifications of pending tasks could not be sent.", "Les notifications de tâches en attente n’ont pas pu être envoyées.";
    segments_missing: "The node is fetching old parts of the list’s log from other nodes ({} of {} are missing). Until it has them, older ballots may not open.", "Le nœud récupère d’anciennes parties du journal de la liste auprès d’autres nœuds (il en manque {} sur {}). D’ici là, les scrutins anciens peuvent ne pas s’ouvrir.";
    deleted_data: "Deleted data remains in a file of the node, because another program is reading it. Until that program stops, the node cannot confirm that a recalled record has been destroyed.", "Des données supprimées subsistent dans un fichier du nœud, car un autre programme le lit. Tant que ce programme n’est pas arrêté, le nœud ne peut pas confirmer la destruction d’un document rappelé.";
    not_fetched: "{}: its changes cannot be fetched. What it has withdrawn or recalled meanwhile can still be read here.", "{} : ses modifications ne peuvent pas être récupérées. Ce que ce partenaire a retiré ou rappelé entre-temps reste lisible ici.";
    not_confirmed: "{}: no change has been confirmed since {}. It may still read what was withdrawn from it.", "{} : aucune modification n’a été confirmée depuis le {}. Ce partenaire peut encore lire ce qui lui a été retiré.";
    records_lost: "{}: it holds records that your ministry’s node has lost ({}).", "{} : ce partenaire détient des documents que le nœud de votre ministère a perdus ({}).";
    shares_withheld: "{}: since the node was restored, some shares are paused ({}).",
        "{} : depuis la restauration du nœud, certains partages sont en pause ({}).";
    store_restored: "The database of your ministry’s node was restored from a backup on {}. What was withdrawn after \
        the backup must be withdrawn again.", "Le stockage du nœud de votre ministère a été restauré à partir d’une \
        sauvegarde le {}. Ce qui a été retiré après la sauvegarde doit l’être de nouveau.";
    holdings_unknown: "{}: it has not yet reported which of your ministry’s lost records it holds.", "{} : ce partenaire n’a pas encore indiqué quels documents perdus par votre ministère il détient.";
    position_unknown: "{}: its node does not report what it has received.", "{} : son nœud n’indique pas ce qu’il a reçu.";
    partner_restored: "{}: its node was restored from a backup, or started empty, on {}.", "{} : son nœud a été restauré à partir d’une sauvegarde, ou a redémarré à vide, le {}.";
    copies_unconfirmed: "Your node was restored from a backup. The records of these partners are hidden until their nodes have confirmed them: {}.", "Votre nœud a été restauré à partir d’une sauvegarde. Les documents de ces partenaires sont masqués tant que leurs nœuds ne les ont pas confirmés : {}.";
    partner_lost: "{}: it has lost records of which your ministry still holds a copy ({}).", "{} : ce partenaire a perdu des documents dont votre ministère détient encore une copie ({}).";
    pins_off: "Key pinning was switched off on the node’s machine ({}), without two people. Your administrator can now \
        act in anybody’s name, and smart cards do not work. An auditor must find out why, and confirm it.",
        "L’épinglage des clés a été désactivé sur le serveur du nœud ({}), sans l’accord de deux personnes. Votre \
        administrateur peut désormais agir au nom de quiconque, et les cartes à puce ne fonctionnent plus. \
        Un auditeur doit en établir la raison et le confirmer.";
    pins_replaced: "The pinned keys were restored or replaced on the node’s machine ({}), without two people. An \
        auditor must check them, and confirm it.",
        "Les clés épinglées ont été restaurées ou remplacées sur le serveur du nœud ({}), sans l’accord de deux \
        personnes. Un auditeur doit les vérifier et le confirmer.";
    imports_unconfirmed: "The names that may only import, read or draft were restored or replaced on the node’s \
        machine. A policy officer must check and confirm them.",
        "Les noms limités à l’import, à la lecture ou à la rédaction ont été restaurés ou remplacés sur le \
        serveur du nœud. Le responsable des politiques doit les vérifier et les confirmer.";
    people_unconfirmed: "A restore may have undone changes to clearances or policies. Nobody reads a record until a \
        policy officer has applied them again, or confirmed what is in force.",
        "Une restauration a pu annuler des modifications des habilitations ou des politiques. Personne ne peut lire \
        de document tant qu’un responsable des politiques ne les a pas appliquées de nouveau ou confirmées.";
    policies_unconfirmed: "These partners get nothing new until a policy officer has applied or confirmed their \
        policies, which are from before a restore or an expulsion: {}.",
        "Ces partenaires ne reçoivent rien de nouveau tant qu’un responsable des politiques n’a pas appliqué ou \
        confirmé leur politique, antérieure à une restauration ou à une exclusion : {}.";
    no_table_of_people: "Your ministry’s node has records above “restricted”, which nobody can read until a policy \
        officer has set the clearances of your staff.",
        "Le nœud de votre ministère détient des documents d’un niveau supérieur à « restreint », que personne ne \
        peut lire tant qu’un responsable des politiques n’a pas défini les habilitations du personnel.";
    store_damaged: "Stored data is damaged, so lists may be incomplete. Tell your administrator.",
        "Des données sont endommagées : les listes peuvent être incomplètes. Prévenez votre administrateur.";
    console_certificate: "The certificate of the console {}.",
        "Le certificat de la console {}.";
    console_refused: "Browsers refuse the certificate of the console.",
        "Les navigateurs refusent le certificat de la console.";
    cards_disabled: "Nobody can sign in with a smart card, because a file on the node is missing or wrong.",
        "La connexion par carte à puce est impossible, car un fichier du nœud est absent ou incorrect.";
    card_list_overdue: "A list of revoked smart cards has been overdue since {}, so the cards that it covers do not \
        sign in.",
        "Une liste des cartes à puce révoquées est périmée depuis le {}. Les cartes qu’elle couvre ne permettent donc \
        plus de se connecter.";
    list_overdue: "Your ministry’s list of revoked certificates has been overdue since {}.",
        "La liste des certificats révoqués de votre ministère est périmée depuis le {}.";
    lists_stale: "The import of these official lists is overdue, so removals and corrections may be missed: {}.",
        "L’importation de ces listes officielles est en retard ; des radiations peuvent passer inaperçues : {}.";
    policy_undecided: "The following joined the group {} after its policy was applied. Any earlier policy stays in \
        force until two people decide: {}.",
        "Les partenaires suivants ont rejoint le groupe {} après l’application de sa politique. Toute politique \
        antérieure reste en vigueur tant que deux personnes n’en ont pas décidé autrement : {}.";
    token_unavailable: "The token with your ministry’s decision key does not answer. Until it is back, your \
        ministry can neither vote nor object.",
        "Le jeton qui contient la clé de décision de votre ministère ne répond pas. D’ici à son retour, votre \
        ministère ne peut ni voter ni faire objection.";
} }

pub(crate) fn sentence(language: Language, warning: &NodeWarning) -> String {
    match &warning.message.code {
        Some(known) => in_words(language, known),
        None => language.in_english(&warning.message.english),
    }
}

fn in_words(language: Language, warning: &Warning) -> String {
    let words = Words::of(language);
    let name = |member: &MemberId| language.member(member.as_str()).to_owned();
    let time = |at: &Timestamp| language.time(Some(at.to_jiff()));
    let expiry =
        |at: &Timestamp, left_s: i64| fill(if left_s < 0 { words.expired } else { words.expires }, &[&time(at)]);
    let (text, values) = match warning {
        Warning::CertificateExpires { at, left_s } => (words.certificate, vec![expiry(at, *left_s)]),
        Warning::DnsCertificateExpires { at, left_s } => (words.dns_certificate, vec![expiry(at, *left_s)]),
        Warning::AuthorityExpires { at, left_s } => (words.authority, vec![expiry(at, *left_s)]),
        Warning::PartnerCertificateExpires { partner, at, left_s } => {
            (words.partner_certificate, vec![name(partner), expiry(at, *left_s)])
        }
        Warning::PartnerAuthorityExpires { partner, at, left_s } => {
            (words.partner_authority, vec![name(partner), expiry(at, *left_s)])
        }
        Warning::CertificateRevoked => (words.revoked, vec![]),
        Warning::AddressMissing { address, .. } => (words.address_missing, vec![address.clone()]),
        Warning::FileRefused { setting, .. } => (words.file_refused, vec![setting.clone()]),
        Warning::ClockWrong { evidence: ClockEvidence::OnlyPartner { partner, .. } } => {
            (words.either_clock, vec![name(partner)])
        }
        Warning::ClockWrong { .. } => (words.clock, vec![]),
        Warning::PartnerClockWrong { partner, .. } => (words.partner_clock, vec![name(partner)]),
        Warning::PartnerRelayed { partner, through, .. } => (words.relayed, vec![name(partner), name(through)]),
        Warning::PartnerTooFar { partner, round_trip_ms, .. } => {
            (words.too_far, vec![name(partner), round_trip_ms.to_string()])
        }
        Warning::TimingDiffers { partner, .. } => (words.timing_differs, vec![name(partner)]),
        Warning::TimingUnfit { .. } => (words.timing_unfit, vec![]),
        Warning::NotAgreed { can_decide: true, .. } => (words.not_agreed, vec![]),
        Warning::NotAgreed { reachable, nodes, .. } => {
            (words.not_decided, vec![reachable.to_string(), nodes.to_string()])
        }
        Warning::ListTimeAhead { .. } => (words.list_time_ahead, vec![]),
        Warning::DiskFullSoon { .. } => (words.disk_full_soon, vec![]),
        Warning::NoBackups | Warning::BackupOld { .. } => (words.backup_old, vec![]),
        Warning::ErasuresNotCopied { .. } => (words.erasures_not_copied, vec![]),
        Warning::BackupDamaged { .. } => (words.backup_damaged, vec![]),
        Warning::BackupsNotDeleted { .. } => (words.backups_not_deleted, vec![]),
        Warning::RenewalFailed { .. } => (words.renewal_failed, vec![]),
        Warning::RetentionFailed { .. } => (words.retention_failed, vec![]),
        Warning::ListStopped { .. } => (words.list_stopped, vec![]),
        Warning::ListBehind { since } => (words.list_behind, vec![time(since)]),
        Warning::PartnerBehind { partner } => (words.partner_behind, vec![name(partner)]),
        Warning::RosterUnconfirmed { since, .. } => (words.roster_unconfirmed, vec![time(since)]),
        Warning::RecordsRefused { partners } => {
            (words.records_refused, vec![partners.iter().map(name).collect::<Vec<_>>().join(", ")])
        }
        Warning::RosterOfGenesis { members } | Warning::RosterMayBeOld { members } => {
            (words.old_roster, vec![members.iter().map(name).collect::<Vec<_>>().join(", ")])
        }
        Warning::KeysReplaced { .. } => (words.keys_replaced, vec![]),
        Warning::TokenUnavailable { .. } => (words.token_unavailable, vec![]),
        Warning::NodeReplaced { .. } => (words.node_replaced, vec![]),
        Warning::NotNotified { .. } => (words.not_notified, vec![]),
        Warning::PolicyUndecided { group, parties } => {
            (words.policy_undecided, vec![group.to_string(), parties.iter().map(name).collect::<Vec<_>>().join(", ")])
        }
        Warning::ListsStale { lists } => {
            let lists = Vec::from_iter(lists.iter().map(|list| language.term("official_list", list.as_str())));
            (words.lists_stale, vec![lists.join("; ")])
        }
        Warning::SegmentsMissing { missing, segments } => {
            (words.segments_missing, vec![missing.to_string(), segments.to_string()])
        }
        Warning::PoliciesUnconfirmed { imports: Some(true), .. } => (words.imports_unconfirmed, vec![]),
        Warning::PoliciesUnconfirmed { people: true, .. } => (words.people_unconfirmed, vec![]),
        Warning::PoliciesUnconfirmed { partners, .. } => {
            (words.policies_unconfirmed, vec![partners.iter().map(name).collect::<Vec<_>>().join(", ")])
        }
        Warning::NoTableOfPeople => (words.no_table_of_people, vec![]),
        Warning::PinsUnconfirmed { at, is_off } => {
            (if *is_off { words.pins_off } else { words.pins_replaced }, vec![language.time(Some(at.to_jiff()))])
        }
        Warning::StoreDamaged => (words.store_damaged, vec![]),
        Warning::ConsoleCertificateExpires { at, left_s } => (words.console_certificate, vec![expiry(at, *left_s)]),
        Warning::ConsoleCertificateRefused { .. } => (words.console_refused, vec![]),
        Warning::CardsDisabled { .. } => (words.cards_disabled, vec![]),
        Warning::CardListOverdue { due } => (words.card_list_overdue, vec![time(due)]),
        Warning::RevocationListOverdue { due } => (words.list_overdue, vec![time(due)]),
        Warning::DeletedDataRemains => (words.deleted_data, vec![]),
        Warning::ChangesNotFetched { partner, .. } => (words.not_fetched, vec![name(partner)]),
        Warning::ChangesNotConfirmed { partner, since, .. } => (words.not_confirmed, vec![name(partner), time(since)]),
        Warning::RecordsLost { partner, count } => (words.records_lost, vec![name(partner), count.to_string()]),
        Warning::CopiesUnconfirmed { partners } => {
            (words.copies_unconfirmed, vec![partners.iter().map(name).collect::<Vec<_>>().join(", ")])
        }
        Warning::SharesWithheld { partner, count } => (words.shares_withheld, vec![name(partner), count.to_string()]),
        Warning::StoreRestored { at } => (words.store_restored, vec![time(at)]),
        Warning::HoldingsUnknown { partner, .. } => (words.holdings_unknown, vec![name(partner)]),
        Warning::PartnerPositionUnknown { partner } => (words.position_unknown, vec![name(partner)]),
        Warning::PartnerRestored { partner, at } => (words.partner_restored, vec![name(partner), time(at)]),
        Warning::PartnerLostRecords { partner, count } => (words.partner_lost, vec![name(partner), count.to_string()]),
    };
    fill(text, &values.iter().map(String::as_str).collect::<Vec<_>>())
}

#[cfg(test)]
mod tests {
    use comity_client::Coded;

    use super::*;

    fn in_french(code: Option<Warning>) -> String {
        let message = Coded { code, english: "the node's own text".to_owned() };
        sentence(Language::French, &NodeWarning { reason: String::new(), message })
    }

    #[test]
    fn a_known_warning_is_french_without_its_english_cause() {
        let (partner, through) = ("DE".parse().unwrap(), "CA".parse().unwrap());
        assert_eq!(
            in_french(Some(Warning::PartnerRelayed { partner, through, cause: "connection refused".to_owned() })),
            "Allemagne : son nœud n’est joignable que par celui d’un autre État (Canada)."
        );
    }

    #[test]
    fn an_unknown_warning_is_shown_in_english() {
        assert_eq!(in_french(None), Language::French.in_english("the node's own text"));
    }
}

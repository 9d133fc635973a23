//! The table of RPCs: who may call each, on which listener, within what time, how it is recorded, and its words for auditors. A node
//! refuses a call that has no row before any handler sees it.

mod row;

use std::time::Duration;

pub use self::row::{Admits, Listener, RecordingRule, Rpc};
use crate::Role;

/// Long, because the client parses the list while it sends it.
const IMPORT_DEADLINE_MS: u64 = 600_000;
/// The deadline of calls with up to 1,000 items, which is enough even on a node that is overloaded.
const SET_DEADLINE_MS: u64 = 600_000;
/// The deadline of a call that may have to wait until all names are indexed or compared.
const COMPARISON_DEADLINE_MS: u64 = 600_000;

const READERS: &[Role] = &[Role::Operator, Role::Approver];
const OPERATORS: &[Role] = &[Role::Operator];
const APPROVERS: &[Role] = &[Role::Approver];
const ASKERS: &[Role] = &[Role::Operator, Role::Approver, Role::Policy, Role::Admin];
const SIGNERS: &[Role] = &[Role::Operator, Role::Admin];
const OFFICERS: &[Role] = &[Role::Policy];
const EXPLAINERS: &[Role] = &[Role::Operator, Role::Approver, Role::Policy];
const POLICY_READERS: &[Role] = &[Role::Policy, Role::Approver, Role::Auditor];
const AUDITORS: &[Role] = &[Role::Auditor];
const EVERYBODY: &[Role] = &[Role::Operator, Role::Approver, Role::Policy, Role::Auditor, Role::Admin];
const ADMINS: &[Role] = &[Role::Admin];

/// Every RPC that a node serves.
#[rustfmt::skip]
pub const RPCS: &[Rpc] = &[
    Rpc::for_people("RecordService/CreateRecord", OPERATORS, ["created a draft", "rédaction d’un projet"])
        .repeatable().for_drafters(),
    Rpc::for_people("RecordService/UpdateRecord", OPERATORS, ["saved a new version", "enregistrement d’une nouvelle version"])
        .repeatable().for_drafters(),
    Rpc::for_people("RecordService/CorrectRecord", OPERATORS, ["requested a correction", "demande de correction"]).repeatable(),
    Rpc::for_people("RecordService/AddCustodyEvent", OPERATORS, ["recorded a handover of its material", "consignation d’une remise de sa pièce"]).repeatable(),
    Rpc::for_people("RecordService/ChangeConditions", OPERATORS,
        ["changed its provider’s conditions", "modification des conditions du fournisseur"]).repeatable(),
    Rpc::for_people("RecordService/GetRecord", READERS, ["opened it", "ouverture"]),
    Rpc::for_people("RecordService/ListRecords", READERS, ["saw it in a list", "consultation dans une liste"]),
    Rpc::for_people("RecordService/WatchRecords", READERS,
        ["followed it in the feed of changes", "suivi dans le flux des modifications"])
        .routine().stream().within_ms(COMPARISON_DEADLINE_MS),
    Rpc::for_people("RecordService/ListTitles", READERS, ["read titles only", "lecture des seuls titres"]),
    Rpc::for_people("RecordService/ListDrafts", OPERATORS, ["read it together with other drafts", "lecture avec d’autres projets"]),
    Rpc::for_people("RecordService/ExportDrafts", OPERATORS, ["exported it to a spreadsheet", "exportation vers un tableur"]),
    Rpc::for_people("RecordService/NoteLeftOutDrafts", OPERATORS,
        ["left it out of a selection of drafts", "exclusion d’une sélection de projets"]).repeatable(),
    Rpc::for_people("RecordService/SaveDrafts", OPERATORS, ["checked or saved it together with other drafts", "vérification ou enregistrement avec d’autres projets"])
        .repeatable().within_ms(120_000).for_drafters(),
    Rpc::for_people("RecordService/PreviewShare", OPERATORS, ["previewed who would see it", "aperçu de qui le verrait"]),
    Rpc::for_people("RecordService/ShareRecords", OPERATORS, ["asked to share it with partners", "demande de partage avec des partenaires"]).repeatable(),
    Rpc::for_people("RecordService/GiveOpinion", OPERATORS, ["asked to give an opinion on it", "demande d’avis à son sujet"]).repeatable(),
    Rpc::for_people("RecordService/TableProposal", OPERATORS, ["asked to table it", "demande de dépôt"]).needs_list().repeatable(),
    Rpc::for_people("RecordService/WithdrawRecord", OPERATORS, ["withdrew it", "retrait"]).repeatable(),

    Rpc::for_people("DossierService/RequestDossier", OPERATORS, ["requested a dossier for an authority", "demande de dossier pour une autorité"]).needs_list().repeatable(),
    Rpc::for_people("DossierService/ListDossierOmissions", READERS,
        ["read its title among what a dossier leaves out", "lecture de son titre parmi les pièces écartées"]
    ).needs_list(),
    Rpc::for_people("DossierService/ListDossiers", READERS,
        ["listed the dossiers", "liste des dossiers"]).needs_list().reads_list(),
    Rpc::for_people("DossierService/ExportDossier", OPERATORS, ["exported it in a dossier for an authority", "exportation dans un dossier pour une autorité"])
        .needs_list().reads_list().for_outsiders(),
    Rpc::for_people("ReleaseService/RequestRelease", OPERATORS, ["requested its onward release", "demande de transmission à un tiers"]).repeatable(),
    Rpc::for_people("ReleaseService/AnswerRelease", OPERATORS, ["answered a request for onward release", "réponse à une demande de transmission à un tiers"]).repeatable(),
    Rpc::for_people("ReleaseService/ListReleases", READERS, ["viewed requests for onward release", "consultation des demandes de transmission à un tiers"]),

    Rpc::for_people("RecallService/StartRecall", OPERATORS, ["asked to recall it", "demande de rappel"]).repeatable(),
    Rpc::for_people("RecallService/GetRecall", READERS, ["viewed its recall", "consultation du rappel"]),
    Rpc::for_people("RecallService/ListRecalls", READERS, ["viewed recalls", "consultation des rappels"]),
    Rpc::for_people("RecallService/HoldCopy", OPERATORS, ["asked to retain a copy", "demande de conserver une copie"]).repeatable(),
    Rpc::for_people("RecallService/AnswerCannotComply", OPERATORS, ["asked to answer a recall with “cannot comply”", "demande de refuser un rappel"]).repeatable(),
    Rpc::for_people("RecallService/ListLostRecords", READERS, ["looked for lost records", "recherche de documents perdus"]),
    Rpc::for_people("RecallService/RecallLostRecords", OPERATORS, ["asked to recall lost records", "demande de rappel de documents perdus"]).repeatable(),
    Rpc::for_people("RecallService/ListHeldRecords", EXPLAINERS,
        ["saw that a partner holds it", "consultation des documents détenus par un partenaire"]),
    Rpc::for_people("RecallService/TakeBackRecords", OPERATORS,
        ["asked to take records back from a partner", "demande de reprise de documents à un partenaire"])
        .repeatable().within_ms(SET_DEADLINE_MS),

    Rpc::for_people("PersonalDataService/SearchPerson", READERS,
        ["searched for a person", "recherche d’une personne"]).within_ms(COMPARISON_DEADLINE_MS),
    Rpc::for_people("PersonalDataService/PreviewErasure", READERS,
        ["checked whether it can be erased", "vérification préalable à l’effacement"]),
    Rpc::for_people("PersonalDataService/EraseRecord", OPERATORS,
        ["asked to erase it", "demande d’effacement"]).repeatable(),
    Rpc::for_people("PersonalDataService/EraseRecords", OPERATORS,
        ["asked to erase it with others", "demande d’effacement groupé"]).repeatable(),
    Rpc::for_people("PersonalDataService/EraseReviewReasons", OPERATORS,
        ["asked to erase the reasons of a review", "demande d’effacement des motifs d’un réexamen"]).repeatable(),
    Rpc::for_people("PersonalDataService/ExportRecord", OPERATORS,
        ["exported all its versions for an applicant", "exportation de toutes ses versions pour un demandeur"]),

    Rpc::for_people("ImportService/ImportList", OPERATORS,
        ["imported an official list", "importation d’une liste officielle"])
        .repeatable().within_ms(IMPORT_DEADLINE_MS).for_importers(),
    Rpc::for_people("ImportService/ListSnapshots", READERS,
        ["viewed official lists", "consultation des listes officielles"]).for_importers(),
    Rpc::for_people("ImportService/UpdateList", OPERATORS,
        ["changed the settings of an official list", "modification des réglages d’une liste officielle"]).repeatable(),
    Rpc::for_people("ImportService/GetDesignation", READERS, ["opened it in an official list", "ouverture dans une liste officielle"]),
    Rpc::for_people("ImportService/DiffSnapshots", READERS, ["compared official lists", "comparaison de listes officielles"]).stream(),

    Rpc::for_people("MatchService/ListCandidates", READERS,
        ["viewed possible duplicates", "consultation de possibles doublons"])
        .needs_list().reads_list().within_ms(COMPARISON_DEADLINE_MS),
    Rpc::for_people("MatchService/GetSubject", READERS, ["viewed a subject", "consultation d’un sujet"])
        .needs_list().reads_list().within_ms(COMPARISON_DEADLINE_MS),
    Rpc::for_people("MatchService/ListSubjects", READERS,
        ["viewed the subjects of official lists", "consultation des sujets des listes officielles"])
        .needs_list().reads_list().within_ms(COMPARISON_DEADLINE_MS),
    Rpc::for_people("MatchService/ScreenName", READERS, ["screened a name", "vérification d’un nom"])
        .needs_list().reads_list().within_ms(COMPARISON_DEADLINE_MS),
    Rpc::for_people("MatchService/DecideMatch", OPERATORS,
        ["decided whether two records are one subject", "décision sur un possible doublon"])
        .needs_list().repeatable().within_ms(COMPARISON_DEADLINE_MS),
    Rpc::for_people("MatchService/DecideMatches", OPERATORS,
        ["previewed or decided a batch of possible duplicates", "aperçu ou décision sur un lot de possibles doublons"])
        .needs_list().repeatable().within_ms(COMPARISON_DEADLINE_MS),
    Rpc::for_people("MatchService/ListMixedTexts", READERS,
        ["listed texts that mix two subjects", "recherche de textes confondant deux personnes ou entités"])
        .needs_list().within_ms(COMPARISON_DEADLINE_MS),
    Rpc::for_people("MatchService/ListMatchDecisions", READERS, ["viewed decisions on duplicates", "consultation des décisions sur les doublons"]).needs_list(),

    Rpc::for_people("GapService/ListGaps", READERS,
        ["viewed gaps in the agreed list", "consultation des lacunes de la liste commune"])
        .needs_list().reads_list().stream().within_ms(COMPARISON_DEADLINE_MS),
    Rpc::for_people("GapService/DraftGaps", OPERATORS,
        ["generated drafts for gaps", "rédaction automatique de projets pour les lacunes"])
        .needs_list().reads_list().repeatable().within_ms(COMPARISON_DEADLINE_MS),
    Rpc::for_people("GapService/DismissGap", OPERATORS,
        ["dismissed or reopened a gap", "rejet ou réouverture d’une lacune"])
        .needs_list().reads_list().repeatable().within_ms(COMPARISON_DEADLINE_MS),
    Rpc::for_people("GapService/ListDismissedGaps", READERS, ["viewed dismissed gaps", "consultation des lacunes rejetées"]).needs_list(),
    Rpc::for_people("GapService/CompareMeasures", READERS,
        ["compared measures with the official list", "comparaison des mesures avec la liste officielle"])
        .needs_list().reads_list().within_ms(COMPARISON_DEADLINE_MS),
    Rpc::for_people("GapService/GetScope", READERS, ["viewed the scope", "consultation du périmètre"]).needs_list(),
    Rpc::for_people("GapService/ApplyScope", OPERATORS, ["changed the scope", "modification du périmètre"])
        .needs_list().repeatable().within_ms(COMPARISON_DEADLINE_MS),
    Rpc::for_people("GapService/ListScopeVersions", READERS, ["viewed earlier versions of the scope", "consultation des versions antérieures du périmètre"]).needs_list(),

    Rpc::for_people("ApprovalService/ListApprovals", ASKERS, ["saw it in the list of approvals", "consultation dans la liste des approbations"]).before_serving(),
    Rpc::for_people("ApprovalService/GetApproval", ASKERS, ["opened its approval", "ouverture de l’approbation"])
        .before_serving().within_ms(SET_DEADLINE_MS),
    Rpc::for_people("ApprovalService/DecideApproval", APPROVERS, ["decided on it", "décision"])
        .before_serving().repeatable().within_ms(SET_DEADLINE_MS),
    Rpc::for_people("ApprovalService/SignApproval", SIGNERS, ["signed their own request", "signature de sa propre demande"]).repeatable(),
    Rpc::for_people("ApprovalService/WithdrawApproval", ASKERS, ["withdrew their own request", "retrait de sa propre demande"]).repeatable(),

    Rpc::for_people("SetService/TableProposals", OPERATORS, ["asked to table it in a batch", "demande de dépôt dans un lot"]).needs_list().repeatable().within_ms(SET_DEADLINE_MS),
    Rpc::for_people("SetService/CastVotes", OPERATORS, ["requested a batch of votes", "demande d’un lot de votes"]).needs_list().repeatable().within_ms(SET_DEADLINE_MS),
    Rpc::for_people("SetService/WithdrawBallots", OPERATORS, ["requested a batch of withdrawals", "demande d’un lot de retraits"]).needs_list().repeatable().within_ms(SET_DEADLINE_MS),
    Rpc::for_people("SetService/EndMeasures", OPERATORS, ["requested the end of a batch of measures", "demande de levée d’un lot de mesures"]).needs_list().repeatable().within_ms(SET_DEADLINE_MS),
    Rpc::for_people("SetService/AttachMeasures", OPERATORS, ["requested a batch of measures", "demande d’un lot de mesures"]).needs_list().repeatable().within_ms(SET_DEADLINE_MS),
    Rpc::for_people("SetService/ReviewEntries", OPERATORS,
        ["requested a batch of reviews", "demande d’un lot de réexamens"])
        .needs_list().repeatable().within_ms(SET_DEADLINE_MS),
    Rpc::for_people("SetService/TableDelistings", OPERATORS,
        ["requested a batch of delistings", "demande d’un lot de radiations"])
        .needs_list().repeatable().within_ms(SET_DEADLINE_MS),
    Rpc::for_people("SetService/ObjectToDelistings", OPERATORS,
        ["requested a batch of objections", "demande d’un lot d’objections"])
        .needs_list().repeatable().within_ms(SET_DEADLINE_MS),
    Rpc::for_people("SetService/AcknowledgeBallots", OPERATORS, ["acknowledged a batch of ballots", "accusé de réception d’un lot de scrutins"]).needs_list().repeatable().within_ms(SET_DEADLINE_MS),
    Rpc::for_people("SetService/ListApprovalItems", READERS,
        ["read it in the approval of a batch", "lecture dans l’approbation d’un lot"])
        .needs_list().within_ms(SET_DEADLINE_MS),

    Rpc::for_people("BallotService/ListBallots", READERS, ["saw it in the list of ballots", "consultation dans la liste des scrutins"]).needs_list().reads_list(),
    Rpc::for_people("BallotService/GetBallot", READERS, ["opened the ballot", "ouverture du scrutin"]).needs_list().reads_list(),
    Rpc::for_people("BallotService/CastVote", OPERATORS, ["requested a vote", "demande de vote"]).needs_list().repeatable(),
    Rpc::for_people("BallotService/TableMotion", OPERATORS, ["asked to table a motion", "demande de dépôt d’une motion"]).needs_list().repeatable(),
    Rpc::for_people("BallotService/AcknowledgeBallot", OPERATORS, ["acknowledged the ballot", "accusé de réception du scrutin"]).needs_list().repeatable(),
    Rpc::for_people("BallotService/PlaceHold", OPERATORS, ["asked to place a hold", "demande de mise en attente"]).needs_list().repeatable(),
    Rpc::for_people("BallotService/ExtendHold", OPERATORS, ["asked to extend a hold", "demande de prolongation d’une mise en attente"]).needs_list().repeatable(),
    Rpc::for_people("BallotService/LiftHold", OPERATORS, ["asked to lift a hold", "demande de levée d’une mise en attente"]).needs_list().repeatable(),
    Rpc::for_people("BallotService/Object", OPERATORS, ["requested an objection", "demande d’objection"]).needs_list().repeatable(),
    Rpc::for_people("BallotService/WithdrawBallot", OPERATORS, ["asked to withdraw the ballot", "demande de retrait du scrutin"]).needs_list().repeatable(),

    Rpc::for_people("ListService/GetEntry", EVERYBODY, ["opened the entry", "ouverture de l’inscription"]).needs_list().reads_list(),
    Rpc::for_people("ListService/ListEntries", EVERYBODY, ["viewed the agreed list", "consultation de la liste commune"]).needs_list().reads_list(),
    Rpc::for_people("ListService/GetListStatus", EVERYBODY, ["viewed the status of the agreed list", "consultation du statut de la liste commune"]).routine().needs_list().reads_list(),
    Rpc::for_people("ListService/ExportList", EVERYBODY, ["exported the agreed list", "exportation de la liste commune"]).needs_list().reads_list().stream(),
    Rpc::for_people("ListService/ListPublications", EVERYBODY, ["viewed the history of the agreed list", "consultation de l’historique de la liste commune"]).needs_list().reads_list(),
    Rpc::for_people("ListService/ListAttacks", EVERYBODY,
        ["listed the attacks on the agreed list", "consultation des attaques de la liste commune"]).needs_list(),
    Rpc::for_people("ListService/WatchList", EVERYBODY, ["followed the agreed list", "suivi de la liste commune"]).needs_list().stream(),
    Rpc::for_people("ListService/AttachMeasure", OPERATORS, ["requested a measure", "demande de mesure"]).needs_list().repeatable(),
    Rpc::for_people("ListService/EndMeasure", OPERATORS, ["asked to end a measure", "demande de levée d’une mesure"]).needs_list().repeatable(),
    Rpc::for_people("ListService/ReviewEntry", OPERATORS, ["asked to record a review", "demande de consignation d’un réexamen"]).needs_list().repeatable(),
    Rpc::for_people("ListService/ListReviewReasons", READERS,
        ["read the reasons of a review", "lecture des motifs d’un réexamen"]).needs_list(),

    Rpc::for_people("InquiryService/ListInquiries", READERS, ["viewed requests for assistance", "consultation des demandes d’assistance"]),
    Rpc::for_people("InquiryService/ListFittingRecords", READERS, ["listed records that may fit a request for assistance", "recherche de documents pour une demande d’assistance"]),
    Rpc::for_people("InquiryService/ReplyToInquiry", OPERATORS, ["asked to reply to a request for assistance", "projet de réponse à une demande d’assistance"]).repeatable(),
    Rpc::for_people("DelistingService/RegisterDelistingRequest", OPERATORS, ["registered a delisting request", "enregistrement d’une demande de radiation"]).needs_list().repeatable(),
    Rpc::for_people("DelistingService/RefuseDelistingRequest", OPERATORS, ["refused a delisting request", "refus d’une demande de radiation"]).needs_list().repeatable(),
    Rpc::for_people("DelistingService/ListDelistingRequests", READERS, ["viewed delisting requests", "consultation des demandes de radiation"]).needs_list(),

    Rpc::for_people("CaseService/GetCase", READERS, ["saw it in the outline of a case", "consultation dans le récapitulatif d’un dossier"]).needs_list().reads_list(),
    Rpc::for_people("CaseService/GetBackgrounds", READERS, ["saw its title beside a decision", "lecture du titre, à l’occasion d’une décision"]).needs_list(),
    Rpc::for_people("CaseService/GetStanding", READERS, ["saw it in the table of where things stand", "consultation dans le tableau d’avancement"]).needs_list().reads_list(),
    Rpc::for_people("CaseService/GetNews", READERS, ["saw it in the news", "consultation dans les actualités"]),

    Rpc::for_people("TaskService/ListTasks", EVERYBODY,
        ["saw it among their tasks", "consultation parmi ses tâches"]).before_serving(),
    Rpc::for_people("TaskService/TickTasks", READERS,
        ["ticked off a task, or reopened it", "tâche marquée comme faite, ou rouverte"]).repeatable(),

    Rpc::for_people("MemberService/ListMembers", EVERYBODY, ["viewed the members", "consultation des membres"]).reads_list(),
    Rpc::for_people("MemberService/Invite", ADMINS, ["created an invitation", "création d’une invitation"])
        .needs_list().stream().for_outsiders(),
    Rpc::for_people("MemberService/ChangeKeys", ADMINS, ["requested a change of keys", "demande de changement de clés"]).needs_list().repeatable(),
    Rpc::for_people("MemberService/SubmitSigned", ADMINS, ["submitted a signed command", "soumission d’une commande signée"]).needs_list().repeatable(),

    Rpc::for_people("RevocationService/SubmitRevocationList", EVERYBODY,
        ["submitted a list of revoked certificates", "soumission d’une liste de certificats révoqués"])
        .before_serving().repeatable().for_any_key(),
    Rpc::for_people("RevocationService/GetRevocationList", EVERYBODY,
        ["fetched a list of revoked certificates", "récupération d’une liste de certificats révoqués"])
        .before_serving().for_any_key(),
    Rpc::for_people("RevocationService/GetRevocationStatus", EVERYBODY,
        ["viewed the lists of revoked certificates", "consultation des listes de certificats révoqués"])
        .before_serving().for_any_key(),

    Rpc::for_people("PolicyService/CheckPolicy", OFFICERS, ["checked a policy", "vérification d’une politique de partage"]),
    Rpc::for_people("PolicyService/TestPolicy", OFFICERS, ["tested a policy", "test d’une politique de partage"]),
    Rpc::for_people("PolicyService/ExplainRelease", EXPLAINERS, ["asked why a partner sees it or not", "question sur l’accès d’un partenaire"]),
    Rpc::for_people("PolicyService/SimulatePolicy", OFFICERS, ["simulated a policy", "simulation d’une politique de partage"]),
    Rpc::for_people("PolicyService/ApplyPolicy", OFFICERS, ["requested a change of policy", "demande de modification d’une politique de partage"]).repeatable(),
    Rpc::for_people("PolicyService/PreviewPolicies", OFFICERS, ["simulated a policy for several partners", "simulation d’une politique de partage pour plusieurs partenaires"]),
    Rpc::for_people("PolicyService/ApplyPolicies", OFFICERS, ["requested a policy for several partners", "demande d’une politique de partage pour plusieurs partenaires"]).repeatable(),
    Rpc::for_people("PolicyService/ListPartyGroups", EVERYBODY, ["viewed the groups of partners", "consultation des groupes de partenaires"]),
    Rpc::for_people("PolicyService/SetPartyGroup", OFFICERS, ["set the members of a group of partners", "définition des membres d’un groupe de partenaires"]).repeatable(),
    Rpc::for_people("PolicyService/DeletePartyGroup", OFFICERS, ["deleted a group of partners", "suppression d’un groupe de partenaires"]).repeatable(),
    Rpc::for_people("PolicyService/ExtendGroupPolicy", OFFICERS, ["requested a group’s policy for its new members", "demande d’étendre la politique d’un groupe à ses nouveaux membres"]).repeatable(),
    Rpc::for_people("PolicyService/DeclineGroupPolicy", OFFICERS, ["declined a group’s policy for its new members", "refus d’étendre la politique d’un groupe à ses nouveaux membres"]).repeatable(),
    Rpc::for_people("PolicyService/ConfirmPolicies", OFFICERS,
        ["confirmed it after a restore", "confirmation après une restauration"]).repeatable(),
    Rpc::for_people("PolicyService/GetPolicy", POLICY_READERS, ["viewed the policy", "consultation de la politique de partage"]),
    Rpc::for_people("PolicyService/ListPolicies", POLICY_READERS, ["viewed all policies", "consultation de toutes les politiques de partage"]),
    Rpc::for_people("PolicyService/ListPolicyVersions", POLICY_READERS, ["viewed earlier policies", "consultation des politiques de partage antérieures"]),
    Rpc::for_people("PolicyService/ApplyPeople", OFFICERS, ["requested a change of clearances", "demande de modification des habilitations"]).repeatable(),
    Rpc::for_people("PolicyService/GetDisplayNames", EVERYBODY, ["viewed colleagues’ display names", "consultation des noms d’affichage des collègues"]).routine().before_serving(),
    Rpc::for_people("PolicyService/GetPeople", POLICY_READERS, ["viewed the clearances", "consultation des habilitations"]),
    Rpc::for_people("PolicyService/ApplyPins", OFFICERS,
        ["requested a change of the pinned keys", "demande de modification des clés épinglées"]).repeatable(),
    Rpc::for_people("PolicyService/GetPins", POLICY_READERS,
        ["viewed the pinned keys", "consultation des clés épinglées"]),
    Rpc::for_people("PolicyService/ConfirmPins", AUDITORS,
        ["confirmed a change on the node’s machine", "confirmation d’une modification faite sur le serveur"]
    ).repeatable(),

    Rpc::for_people("AuditService/ListAccessRecords", AUDITORS, ["searched the access log", "recherche dans le journal des accès"]),
    Rpc::for_people("AuditService/WatchAccessRecords", AUDITORS, ["searched the access log", "recherche dans le journal des accès"]).stream(),
    Rpc::for_people("AuditService/ReadAccessLeaves", AUDITORS, ["read the access log", "lecture du journal des accès"]),
    Rpc::for_people("AuditService/GetAccessCheckpoint", AUDITORS, ["viewed the checkpoint of the access log", "consultation du point de contrôle du journal des accès"]),
    Rpc::for_people("AuditService/CheckAccessLog", AUDITORS, ["checked the access log", "vérification du journal des accès"]).stream(),
    Rpc::for_people("AuditService/ListArchivedSegments", AUDITORS, ["viewed archives of the access log", "consultation des archives du journal des accès"]),
    Rpc::for_people("AuditService/ListWitnessConflicts", AUDITORS, ["viewed conflicts in partners’ access logs", "consultation des conflits dans les journaux des partenaires"]),
    Rpc::for_people("AuditService/ListAuditedTitles", AUDITORS, ["read titles only, as an auditor", "lecture des seuls titres, pour le contrôle"]),
    Rpc::for_people("AuditService/SignOffReview", AUDITORS,
        ["asked to sign off a review", "demande de visa d’une revue"]).repeatable(),
    Rpc::for_people("AuditService/LogReadersReport", AUDITORS,
        ["made a report of readers for the originator", "établissement d’un relevé des lecteurs pour l’émetteur"])
        .repeatable(),
    Rpc::for_people("AuditService/GetLastSignOff", AUDITORS,
        ["looked up the last review", "consultation de la dernière revue"]),
    Rpc::for_people("AuditService/GetAuditedBallots", AUDITORS,
        ["looked up the numbers of a proposal’s ballots", "recherche des numéros des scrutins d’une proposition"]),
    Rpc::for_people("AuditService/ExportAccessLog", AUDITORS, ["exported a part of the access log, with its proof", "exportation d’une partie du journal des accès, avec sa preuve"]).stream(),

    Rpc::for_people("NodeService/GetNodeStatus", EVERYBODY,
        ["viewed the status of the node", "consultation du statut du nœud"])
        .routine().before_serving().for_any_key(),
    Rpc::for_people("NodeService/ReportRefusedPage", EVERYBODY, ["had a refused page logged", "consignation d’une page refusée"]).routine(),
    Rpc::for_people("NodeService/DeclareLoss", ADMINS, ["asked to declare a loss", "demande de déclaration d’une perte"]).before_serving().repeatable(),
    Rpc::for_people("NodeService/ArchiveLog", ADMINS, ["archived old entries of the access log", "archivage d’anciennes entrées du journal des accès"]).repeatable(),
    Rpc::for_people("NodeService/StartUnconfirmed", ADMINS, ["started the node without confirmation", "mise en service du nœud sans confirmation"]).before_serving().repeatable(),
    Rpc::for_people("NodeService/RotateStoreKey", ADMINS, ["rotated the key of the database", "remplacement de la clé du stockage"]).repeatable(),

    Rpc::for_nodes("PeerService/Exchange", ["exchanged records", "échange de documents"]).routine().when_suspended(),
    Rpc::for_nodes("PeerService/FetchRecalls", ["fetched recalls", "récupération des rappels"]).routine().when_suspended(),
    Rpc::for_nodes("PeerService/AnswerRecall", ["answered a recall", "réponse à un rappel"]).when_suspended(),

    Rpc::for_nodes("LineService/Greet", ["asked whether our node can be reached", "vérification que notre nœud est joignable"]).counted().before_serving(),
    Rpc::for_nodes("LineService/Relay", ["reached another state through our node", "connexion à un autre État par notre nœud"]).counted().stream(),
    Rpc::for_nodes("LineService/FetchRevocationLists", ["fetched lists of revoked certificates", "récupération de listes de certificats révoqués"]).counted().before_serving(),

    Rpc::for_nodes("CheckpointService/CosignDigest", ["asked us to countersign the state of the agreed list or the member list", "demande de contresignature de l’état de la liste commune ou de la liste des membres"]).counted().needs_list(),
    Rpc::for_nodes("CheckpointService/GetRoster", ["asked for a newer member list", "demande d’une liste des membres plus récente"]).counted().needs_list().stream(),
    Rpc::for_nodes("CheckpointService/Cosign", ["asked us to countersign the agreed list", "demande de contresignature de la liste commune"]).counted().needs_list(),

    Rpc::for_nodes("WitnessService/AddCheckpoint", ["asked us to countersign its access log", "demande de contresignature de son journal des accès"]).counted().needs_list(),
    Rpc::for_nodes("WitnessService/CompareCheckpoint", ["compared checkpoints of a partner’s access log", "comparaison des points de contrôle du journal d’un partenaire"]).counted().needs_list().before_serving(),
    Rpc::for_nodes("WitnessService/GetWitnessed", ["asked how much of its access log we have seen", "question sur ce que nous avons vu de son journal des accès"]).counted().needs_list().when_suspended().before_serving(),

    Rpc::for_nodes("ConsensusService/AppendEntries", ["sent decisions of the states", "envoi de décisions des États"]).counted().needs_list().while_needed().within_ms(30_000),
    Rpc::for_nodes("ConsensusService/Vote", ["participated in electing the leader node", "participation à l’élection du nœud directeur"]).counted().needs_list().while_needed(),
    Rpc::for_nodes("ConsensusService/PreVote", ["participated in electing the leader node", "participation à l’élection du nœud directeur"]).counted().needs_list().while_needed(),
    Rpc::for_nodes("ConsensusService/TransferLeader", ["transferred the leadership to another node", "transmission de la direction à un autre nœud"]).counted().needs_list().while_needed(),
    Rpc::for_nodes("ConsensusService/Submit", ["submitted a decision of its state", "soumission d’une décision de son État"]).counted().needs_list().within_ms(30_000),
    Rpc::for_nodes("ConsensusService/InstallSnapshot", ["sent a snapshot of the agreed list", "envoi d’un instantané de la liste commune"]).counted().needs_list().while_needed().within_ms(60_000),
    Rpc::for_nodes("ConsensusService/ReadCommands", ["fetched decisions of the states", "récupération de décisions des États"]).counted().needs_list().while_needed().stream().within_ms(30_000),
    Rpc::for_nodes("ConsensusService/ReadIndex", ["asked for the current position of the agreed list", "question sur la position actuelle de la liste commune"]).counted().needs_list(),
    Rpc::for_nodes("ConsensusService/Announce", ["announced decisions that are not in the list yet", "annonce de décisions qui ne sont pas encore dans la liste"]).counted().needs_list(),
];

impl Rpc {
    /// The row of `Service/Method`.
    pub const fn find(name: &str) -> Option<&'static Self> {
        let mut rest = RPCS;
        while let [rpc, others @ ..] = rest {
            if is_same(rpc.name.as_bytes(), name.as_bytes()) {
                return Some(rpc);
            }
            rest = others;
        }
        None
    }

    /// The row of `Service/Method`, for constants.
    ///
    /// # Panics
    /// There is no such row. In a constant that is a compile error.
    #[allow(clippy::expect_used, reason = "evaluated by the compiler")]
    pub const fn named(name: &str) -> &'static Self {
        Self::find(name).expect("no RPC has this name")
    }

    /// The longest that a call may take.
    pub fn deadline(&self) -> Duration {
        Duration::from_millis(self.deadline_ms)
    }
}

/// `==` cannot be used in a `const fn`.
const fn is_same(mut one: &[u8], mut other: &[u8]) -> bool {
    while let ([a, rest @ ..], [b, other_rest @ ..]) = (one, other) {
        if *a != *b {
            return false;
        }
        (one, other) = (rest, other_rest);
    }
    one.is_empty() && other.is_empty()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn roles_fit_their_listener_and_auditing_is_a_separate_role() {
        for rpc in RPCS {
            assert!(!rpc.roles.is_empty(), "{}", rpc.name);
            assert_eq!(rpc.listener == Listener::Peer, rpc.roles == [Role::Node], "{}", rpc.name);
            if rpc.name.starts_with("AuditService") {
                assert_eq!(rpc.roles, [Role::Auditor], "{}", rpc.name);
            }
            if rpc.name.starts_with("RecordService") {
                assert!(!rpc.roles.contains(&Role::Auditor) && !rpc.roles.contains(&Role::Admin), "{}", rpc.name);
            }
        }
    }

    #[test]
    fn a_row_is_found_only_by_its_whole_name() {
        for rpc in RPCS {
            assert_eq!(Rpc::named(rpc.name).name, rpc.name);
        }
        for name in ["", "ConsensusService/Vot", "ConsensusService/Votes", "consensusservice/vote"] {
            assert!(Rpc::find(name).is_none(), "{name}");
        }
    }

    #[test]
    fn every_row_has_words_in_both_languages() {
        for rpc in RPCS {
            assert!(!rpc.english.is_empty() && !rpc.french.is_empty() && rpc.english != rpc.french, "{}", rpc.name);
        }
    }
}

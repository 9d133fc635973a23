//! The status of onward releases. The node calls a request open until it is answered, even if it was never sent or cannot be answered.

use std::collections::BTreeMap;

use comity_client::answer::{
    Approval, ApprovalFilter, ApprovalState, OnwardRelease, Record, RecordFilter, ReleaseState, Titles,
};
use comity_core::approvals::action::ActKind;
use comity_core::records::document::IntendedUse;
use comity_core::sharing::no_access::NoAccess;
use comity_core::{MemberId, RecordId, RecordKind};

use crate::language::Language;
use crate::language::texts::texts;
use crate::layout::parts::{Cell, Tone};
use crate::messages::problem::Problem;
use crate::pages::record_page;
use crate::server::request_context::RequestContext;

/// How many pending approvals are searched.
const PENDING_MAX: usize = 1000;

texts! { struct Words {
    awaiting_approval: "Awaiting approval", "En attente d’approbation";
    awaiting_approval_lead: "Nothing is sent until a second person in your ministry has approved it.", "Rien n’est envoyé avant l’approbation d’une seconde personne de votre ministère.";
    not_sent: "Not sent", "Non envoyée";
    not_sent_lead: "This request was not approved within your ministry, so it was not sent. You can make a new one.", "Cette demande n’a pas été approuvée au sein de votre ministère et n’a donc pas été envoyée. Vous pouvez en présenter une nouvelle.";
    blocked: "Blocked", "Bloquée";
    blocked_lead: "This request was approved, but your ministry’s sharing policy does not let the originator see it. It will be sent as soon as your policy officer has changed that policy.", "Cette demande a été approuvée, mais la politique de partage de votre ministère n’en autorise pas la communication à l’émetteur. Elle sera envoyée dès que votre responsable des politiques de partage aura modifié cette politique.";
    held_back: "Held back", "Différée";
    held_back_lead: "This request will be sent once the originator’s node has been upgraded.", "Cette demande sera envoyée après la mise à jour du nœud de l’émetteur.";
    sent: "Awaiting the originator’s decision", "En attente de la décision de l’émetteur";
    sent_lead: "The decision will appear here and in the news on your home page.", "La décision figurera ici et dans les actualités de votre page d’accueil.";
    to_answer: "Awaiting your decision", "En attente de votre décision";
    to_answer_lead: "As the originator, your ministry decides who else receives this record. If you grant the request, your own node sends it.", "En tant qu’émetteur, votre ministère décide des autres destinataires de ce document. Si vous acceptez la demande, c’est votre nœud qui l’envoie.";
    withdrawn: "Withdrawn", "Retirée";
    withdrawn_lead: "Your ministry has withdrawn this request.", "Votre ministère a retiré cette demande.";
    lapsed: "Lapsed", "Sans objet";
    lapsed_lead: "The record is no longer available to you, for example because it has been withdrawn or recalled. No action is needed.", "Vous ne disposez plus de ce document, par exemple parce qu’il a été retiré ou rappelé. Aucune action n’est requise.";
    as_lead: "Granted as a lead only", "Acceptée à titre de piste seulement";
    granted: "Granted", "Acceptée";
    granted_lead: "The recipient gets the record directly from the originator, as far as the originator’s sharing policy allows.", "Le destinataire reçoit le document directement de l’émetteur, dans la mesure où la politique de partage de celui-ci le permet.";
    refused: "Refused", "Refusée";
    refused_lead: "The originator has refused the onward release.", "L’émetteur a refusé la transmission à un tiers.";
    expired: "Ended", "Terminée";
    expired_lead: "It was granted, but the access has ended or later terms have replaced it.",
        "Elle avait été accordée, mais l’accès a pris fin ou de nouvelles conditions l’ont remplacée.";
} }

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Status {
    /// This ministry's request or answer needs a second person.
    AwaitingApproval,
    NotSent,
    /// By the policy.
    Blocked,
    /// It does not go to this partner for another cause.
    Undelivered(MemberId, NoAccess),
    HeldBack,
    Sent,
    ToAnswer,
    Withdrawn,
    /// The reader no longer holds the record.
    Lapsed,
    Granted,
    /// Whoever has asked for a court must not take this for a consent.
    GrantedAsLead,
    Refused,
    Expired,
    Unknown,
}

impl Status {
    /// Its name, its explanation and its colour.
    fn described(self, language: Language) -> (&'static str, &'static str, Tone) {
        let words = Words::of(language);
        match self {
            Self::AwaitingApproval => (words.awaiting_approval, words.awaiting_approval_lead, Tone::Waiting),
            Self::NotSent => (words.not_sent, words.not_sent_lead, Tone::Neutral),
            Self::Blocked => (words.blocked, words.blocked_lead, Tone::Alarm),
            Self::Undelivered(..) => (words.blocked, "", Tone::Alarm),
            Self::HeldBack => (words.held_back, words.held_back_lead, Tone::Waiting),
            Self::Sent => (words.sent, words.sent_lead, Tone::Active),
            Self::ToAnswer => (words.to_answer, words.to_answer_lead, Tone::Waiting),
            Self::Withdrawn => (words.withdrawn, words.withdrawn_lead, Tone::Neutral),
            Self::Lapsed => (words.lapsed, words.lapsed_lead, Tone::Neutral),
            Self::Granted => (words.granted, words.granted_lead, Tone::Calm),
            Self::GrantedAsLead => (words.as_lead, words.granted_lead, Tone::Neutral),
            Self::Refused => (words.refused, words.refused_lead, Tone::Alarm),
            Self::Expired => (words.expired, words.expired_lead, Tone::Neutral),
            Self::Unknown => (record_page::Words::of(language).unknown, "", Tone::Neutral),
        }
    }

    pub(super) fn tag(self, language: Language) -> Cell {
        let (name, _, tone) = self.described(language);
        Cell::tag(name, tone)
    }

    pub(super) fn explanation(self, language: Language) -> String {
        match self {
            Self::Undelivered(party, cause) => language.not_sent_to(party, cause),
            _ => self.described(language).1.to_owned(),
        }
    }
}

/// Some onward releases, with what their status depends on.
pub(super) struct Releases {
    pub(super) all: Vec<OnwardRelease>,
    /// Of their records, requests and answers.
    pub(super) titles: Titles,
    member: MemberId,
    own_requests: BTreeMap<RecordId, Record>,
    pending: Vec<Approval>,
}

impl Releases {
    pub(super) async fn get(
        context: &RequestContext,
        is_wanted: impl Fn(&OnwardRelease) -> bool + Send,
    ) -> Result<Self, Problem> {
        let (node, member) = (context.node(), context.person.member);
        let mut all = OnwardRelease::all(node).await?;
        all.retain(is_wanted);
        let ids: Vec<RecordId> = all.iter().flat_map(|it| [Some(it.record), it.request, it.grant]).flatten().collect();
        let titles = Titles::get(node, ids).await?;
        let (mut own_requests, mut pending) = (BTreeMap::new(), Vec::new());
        if all.iter().any(|release| release.state == ReleaseState::Open) {
            pending = Approval::list_without_names(node, &ApprovalFilter::default(), PENDING_MAX).await?.0;
            pending.retain(|approval| approval.state == ApprovalState::Pending && !approval.has_lapsed());
        }
        if all.iter().any(|release| release.state == ReleaseState::Open && release.requested_by == member) {
            let (requests, _) = Record::list(node, &RecordFilter::of_kind(RecordKind::Request), usize::MAX).await?;
            own_requests.extend(requests.into_iter().filter(|it| it.originator == member).map(|it| (it.id, it)));
        }
        Ok(Self { all, titles, member, own_requests, pending })
    }

    pub(super) fn is_held(&self, record: RecordId) -> bool {
        self.titles.of(record).is_some()
    }

    pub(super) fn status(&self, release: &OnwardRelease) -> Status {
        let own_request = release.request.and_then(|id| self.own_requests.get(&id));
        let is_own_record = release.record.originator() == self.member;
        match (release.state, own_request) {
            // That this ministry has lost its copy says nothing about the recipient's.
            (ReleaseState::Granted | ReleaseState::Ended, _) if is_own_record && !self.is_held(release.record) => {
                Status::Lapsed
            }
            (ReleaseState::Granted, _) if release.intended_use == Some(IntendedUse::Lead) => Status::GrantedAsLead,
            (ReleaseState::Granted, _) => Status::Granted,
            (ReleaseState::Refused, _) => Status::Refused,
            (ReleaseState::Ended, _) => Status::Expired,
            (ReleaseState::Unknown, _) => Status::Unknown,
            (ReleaseState::Open, Some(request)) if request.is_withdrawn_or_recalled() => Status::Withdrawn,
            (ReleaseState::Open, _) if release.has_lapsed(&self.titles) => Status::Lapsed,
            (ReleaseState::Open, Some(request)) => self.of_own_request(request),
            (ReleaseState::Open, None) if !is_own_record => Status::Sent,
            (ReleaseState::Open, None) if self.has_pending_answer(release) => Status::AwaitingApproval,
            (ReleaseState::Open, None) => Status::ToAnswer,
        }
    }

    fn of_own_request(&self, request: &Record) -> Status {
        let id = request.id.to_string();
        match request.all_shares.first() {
            Some(share) if share.is_held_back => Status::HeldBack,
            Some(share) if share.sees_nothing => match share.cause {
                None | Some(NoAccess::Policy) => Status::Blocked,
                Some(cause) => Status::Undelivered(share.party, cause),
            },
            Some(_) => Status::Sent,
            None if self.pending.iter().any(|approval| approval.resource == id) => Status::AwaitingApproval,
            None => Status::NotSent,
        }
    }

    fn has_pending_answer(&self, release: &OnwardRelease) -> bool {
        let record = release.record.to_string();
        let mut acts =
            self.pending.iter().filter(|approval| approval.resource == record).filter_map(|it| it.act.as_ref());
        acts.any(|act| matches!(act.kind, ActKind::Grant(_)) && act.parties.contains(&release.to))
    }
}

//! Tasks: what waits for a person. The node derives them from its state, and its clients choose the words.

mod references;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::LazyLock;

use jiff::civil::Date;

use crate::audit::access::certificate::Port;
use crate::list::{BallotId, EntryId, Measure, Motion};
use crate::members::party_group::GroupName;
use crate::official::gaps::GapKind;
use crate::sharing::dossier::DossierChange;
use crate::sharing::no_access::NoAccess;
use crate::subjects::subject::{Slug, SourceRecord};
use crate::values::code::Code as _;
use crate::values::quarter::Quarter;
use crate::{MemberId, RecordId, SpiffeId, Timestamp};

crate::values::code::codes! {
    /// What is to be done. Of two tasks with the same deadline, the kind that stands first here comes first. If a task
    /// stands for several items, the arguments are those of the first. `docs/reference/tasks.md` is made of each
    /// kind's first paragraph.
    #[derive(thiserror::Error)]
    pub enum TaskKind {
        /// For the person concerned: an older key of theirs was used after a newer one. The task lasts 14 days.
        ///
        /// `who` is the reader in one of their roles. It cannot be ticked off, since the other holder could do that.
        #[error(
            "tell an auditor, unless both keys are your own: as {}, your older key {key:.16} was used on the {port} \
             port after the newer key {newer:.16}",
            who.role()
        )]
        ReportKey = "REPORT_KEY" { who: SpiffeId, port: Port, key: String, newer: String, at: Timestamp },
        /// For auditors: the pinned keys were changed on the node's machine.
        #[error("find out why the pinned keys were changed on the node's machine, and confirm it")]
        ConfirmPins = "CONFIRM_PINS" { at: Timestamp },
        /// For policy officers: key pinning was switched off on the node's machine.
        #[error("switch key pinning on again, or apply the pinned keys unchanged to leave it off")]
        DecidePinning = "DECIDE_PINNING" { at: Timestamp },
        /// For approvers: a batch was interrupted. Approve it again, or refuse it.
        ///
        /// Some of its items may be done. It does not expire.
        #[error("approve an interrupted batch again, so that it continues")]
        ContinueSet = "CONTINUE_SET",
        /// For desk officers: a request took effect although it had been refused or withdrawn.
        ///
        /// The request was submitted, then refused or withdrawn, and has reached the members' log all the same.
        /// `ballot` is set if it concerns exactly one.
        #[error("{}: its request was refused or withdrawn, and has taken effect all the same", remedy.in_words())]
        UndoLateRequest = "UNDO_LATE_REQUEST" { approval: String, remedy: Remedy, ballot: Option<BallotId> },
        /// For approvers: a colleague's request waits for a decision.
        #[error("approve or refuse a request")]
        Approve = "APPROVE",
        /// For whoever made the request: the request can no longer be approved.
        ///
        /// It is the reader's own, and is no approver's task any more.
        #[error("withdraw a request that can no longer be approved, and make it again if it is still needed")]
        WithdrawRequest = "WITHDRAW_REQUEST",
        /// For desk officers: your state has a measure on a former entry. After an annulment, the task cannot be ticked
        /// off.
        ///
        /// This member still has `measures` on an entry that has left the list.
        #[error("end this member's measure on {} entry", if *is_annulled { "an annulled" } else { "a delisted" })]
        EndMeasure = "END_MEASURE" { entry: EntryId, is_annulled: bool, measures: Vec<Measure> },
        /// For desk officers: a partner has had your proposal or evidence on an entry that is now annulled.
        ///
        /// `recipients` have no list, and learn of the annulment only by the recall.
        #[error(
            "recall a record about an annulled entry from {}{}",
            holders(recipients, members),
            if *has_other_cases { "; or, as it serves other cases, remove its link and share it again" } else { "" }
        )]
        RecallAnnulled = "RECALL_ANNULLED" {
            record: RecordId,
            entry: EntryId,
            recipients: Vec<MemberId>,
            members: Vec<MemberId>,
            has_other_cases: bool,
        },
        /// For desk officers: something has changed since you wrote a dossier for a prosecutor.
        ///
        /// `approval` is that of the dossier.
        #[error("tell {authority} ({case}) what has changed since its dossier: {}", change.in_words())]
        TellAuthority = "TELL_AUTHORITY" {
            approval: String,
            authority: String,
            case: String,
            change: Box<DossierChange>,
        },
        /// For desk officers: a partner's record that you were allowed to use in court is gone, has changed or has lost
        /// that consent.
        ///
        /// `purposes` name the courts and cases, as the originator wrote them in its consents.
        #[error(
            "tell the court that {} {} a record that you could use in proceedings ({})",
            record.originator(),
            if *is_recalled { "has recalled" } else { "has changed, or has ended its consent for," },
            purposes.join("; ")
        )]
        TellCourt = "TELL_COURT" { record: RecordId, purposes: Vec<String>, is_recalled: bool },
        /// For desk officers: a suspended or expelled partner holds your records.
        #[error(
            "{party} {}, and holds {} of yours: take back what it holds, or decide that it may keep that",
            if *is_expelled { "was expelled" } else { "is suspended" },
            crate::counted(*records, "record")
        )]
        DecideHeldRecords = "DECIDE_HELD_RECORDS" { party: MemberId, is_expelled: bool, records: usize },
        /// For desk officers: a restore or a provider's condition has paused a share.
        ///
        /// `cause` is a restore or a provider's condition.
        #[error("share a record again, or leave it: {}", cause.in_words())]
        DecidePausedShare = "DECIDE_PAUSED_SHARE" { record: RecordId, parties: Vec<MemberId>, cause: NoAccess },
        /// For desk officers: a restore has lost a share, or the policy that allowed it.
        ///
        /// The parties have reported the record after a restore, and the store has no share or no policy that allows
        /// their copies.
        #[error("share again, or take back, what partners had before the restore")]
        DecideLostShare = "DECIDE_LOST_SHARE" { record: RecordId, parties: Vec<MemberId> },
        /// For desk officers: a record is shared again, although it had been taken back before a restore.
        ///
        /// A file of erasures that was merged after the restore says that the record had been taken back.
        #[error("take a record back again, or keep its share: it had been taken back before the restore")]
        TakeBackAgain = "TAKE_BACK_AGAIN" { record: RecordId, parties: Vec<MemberId> },
        /// For desk officers: an entry that your state proposed names an annulled subject.
        #[error("remove the name of an annulled subject from an entry")]
        RemoveAnnulledName = "REMOVE_ANNULLED_NAME" { entry: EntryId },
        /// For desk officers: earlier texts of your entry name an annulled subject.
        #[error("have the earlier texts of an entry erased, which name an annulled subject")]
        EraseEarlierTexts = "ERASE_EARLIER_TEXTS" { entry: EntryId },
        /// For desk officers: an approved erasure was not carried out, or a partner has not answered its recall.
        ///
        /// The record is one of several whose erasure was approved. Unless `is_stopped` is set, a partner has not
        /// answered.
        #[error(
            "decide on the erasure of a record: {}",
            if *is_stopped { "it was approved, and not carried out" } else { "a partner has not answered its recall" }
        )]
        FinishErasure = "FINISH_ERASURE" { record: RecordId, is_stopped: bool },
        /// For desk officers: a partner has answered that it cannot comply with your recall.
        #[error("decide what follows: {party} cannot comply with a recall")]
        FollowUpRecall = "FOLLOW_UP_RECALL" { record: RecordId, party: MemberId },
        /// For desk officers and approvers: a partner has recalled a record. Each person ticks this task off for
        /// themselves.
        #[error("destroy your printouts and copies of a record that {} has recalled", record.originator())]
        DestroyPrintouts = "DESTROY_PRINTOUTS" { recall: RecordId, record: RecordId },
        /// For desk officers: a ballot waits for your vote.
        #[error("vote on a ballot of {proposer}")]
        Vote = "VOTE" { ballot: BallotId, proposer: MemberId, motion: Box<Motion> },
        /// For desk officers: a ballot under the silence procedure waits for your acknowledgement.
        #[error("acknowledge a ballot of {proposer}")]
        Acknowledge = "ACKNOWLEDGE" { ballot: BallotId, proposer: MemberId, motion: Box<Motion> },
        /// For desk officers: another state's ballot will be adopted unless somebody objects or places a hold.
        #[error("the silence period of a ballot of {proposer} runs: object or place a hold, or it can be adopted")]
        SilenceRuns = "SILENCE_RUNS" { ballot: BallotId, proposer: MemberId, motion: Box<Motion> },
        /// For desk officers: your ministry has placed a hold on a ballot, and the hold will expire.
        #[error("this member's hold on a ballot of {proposer} ends: object, or lift the hold")]
        OwnHoldEnds = "OWN_HOLD_ENDS" { ballot: BallotId, proposer: MemberId, motion: Box<Motion> },
        /// For desk officers: another state has placed a hold on your ballot.
        #[error("this member's ballot is on hold: answer the reasons, or withdraw it")]
        HoldOnProposal = "HOLD_ON_PROPOSAL" { ballot: BallotId, holders: Vec<MemberId>, motion: Box<Motion> },
        /// For desk officers: somebody has asked for the delisting of an entry that your state proposed.
        ///
        /// If it `was_rejected` in a ballot, the applicant is still owed the reasons.
        #[error("answer a delisting request")]
        AnswerDelisting = "ANSWER_DELISTING" { request: RecordId, entry: EntryId, was_rejected: bool },
        /// For desk officers: you registered a delisting request, and its approval was refused or has expired.
        ///
        /// This member registered the request, and no approval that sends it waits or was given.
        #[error("send a delisting request to {to}, or withdraw it")]
        SendDelisting = "SEND_DELISTING" { request: RecordId, entry: EntryId, to: MemberId },
        /// For desk officers: a delisting request that you registered was refused, or its entry has left the list.
        ///
        /// This member registered the request, and so passes the refusal on.
        #[error("tell the applicant that the delisting request was refused")]
        TellApplicant = "TELL_APPLICANT" { request: RecordId, entry: EntryId },
        /// It has the same word. Released clients would call it a refusal if it had the same code.
        /// `listed_as` may be a namesake, and the node finds none once the name is erased.
        #[error(
            "tell the applicant that the entry has left the list, after checking whether {} is about them",
            .listed_as.as_ref().map_or("another".to_owned(), EntryId::to_string)
        )]
        TellDelisted = "TELL_DELISTED" { request: RecordId, entry: EntryId, listed_as: Option<EntryId> },
        /// For desk officers: an approved delisting request or refusal does not reach the other state.
        ///
        /// A request or its refusal was approved, and the other member does not see it.
        #[error(
            "a delisting request{} has not reached {to}: {}",
            if *is_refusal { "'s refusal" } else { "" },
            cause.in_words()
        )]
        DelistingNotSent = "DELISTING_NOT_SENT" {
            request: RecordId,
            entry: EntryId,
            to: MemberId,
            is_refusal: bool,
            is_held_back: bool,
            cause: NoAccess,
        },
        /// For desk officers: a partner has asked for assistance, and cannot see an answer yet.
        #[error(
            "answer a request for assistance from {}{}",
            inquiry.originator(),
            if *is_reply_blocked { ", which does not see the approved reply" } else { "" }
        )]
        AnswerInquiry = "ANSWER_INQUIRY" { inquiry: RecordId, is_reply_blocked: bool },
        /// For desk officers: a partner asks you to release a record to a third party, or for use in court.
        #[error("answer the request of {} for an onward release to {to}", request.originator())]
        AnswerRelease = "ANSWER_RELEASE" { request: RecordId, to: MemberId, purpose: String },
        /// For desk officers: a question on your proposal has no reply.
        ///
        /// `asker` and `received` are those of the oldest question. `askers` are all that have an open one.
        #[error(
            "answer a question of {} on a proposal",
            Vec::from_iter(askers.iter().map(MemberId::as_str)).join(" and of ")
        )]
        AnswerQuestion = "ANSWER_QUESTION" {
            proposal: RecordId,
            asker: MemberId,
            received: Timestamp,
            askers: Vec<MemberId>,
        },
        /// For desk officers: a partner has a concern about your proposal.
        #[error(
            "consider the concern of {} about a proposal",
            Vec::from_iter(parties.iter().map(MemberId::as_str)).join(" and of ")
        )]
        ConsiderConcern = "CONSIDER_CONCERN" { proposal: RecordId, parties: Vec<MemberId> },
        /// For desk officers: a partner has shared a proposal that is not tabled yet. A new version gives the task
        /// again.
        ///
        /// `note` is the newest covering note of the proposal.
        #[error("give {} an opinion on what it proposes", proposal.originator())]
        GiveOpinion = "GIVE_OPINION" { proposal: RecordId, note: Option<RecordId> },
        /// For desk officers: the states have adopted an entry, and your state has recorded no measure on it.
        #[error("record this member's measure on an entry that the states have adopted")]
        AttachMeasure = "ATTACH_MEASURE" { entry: EntryId },
        /// For desk officers: your entry links to a proposal that has become an entry, too.
        ///
        /// `numbers` has the entry that each linked proposal has become.
        #[error("amend an entry, so that its links name entries in place of proposals")]
        NumberLinks = "NUMBER_LINKS" { entry: EntryId, numbers: BTreeMap<RecordId, EntryId> },
        /// For desk officers: a partner holds your proposal or evidence on a delisted entry.
        #[error("take back from partners a record on a delisted entry, or leave it with them")]
        TakeBackDelisted = "TAKE_BACK_DELISTED" { record: RecordId, entry: EntryId, parties: Vec<MemberId> },
        /// For desk officers: another state's motion has delisted, merged or amended your entry.
        ///
        /// `proposer` has tabled the ballot, which was adopted.
        #[error("take note: other states have delisted, merged or amended an entry of this member")]
        NoteChange = "NOTE_CHANGE" { entry: EntryId, ballot: BallotId, proposer: MemberId, motion: Box<Motion> },
        /// For desk officers: a partner's evidence has arrived on a case that has your proposal or measure.
        #[error("read a partner's evidence on a case that has this member's proposal or measure")]
        ReadEvidence = "READ_EVIDENCE" { record: RecordId },
        /// For desk officers: a measure of your state expires within 30 days.
        #[error("renew this member's measure on an entry, or let it expire")]
        MeasureExpires = "MEASURE_EXPIRES" { entry: EntryId, measures: Vec<Measure> },
        /// For desk officers: within 30 days a review is due of your entry, or of that of a suspended or expelled
        /// state.
        #[error("review an entry")]
        ReviewEntry = "REVIEW_ENTRY" { entry: EntryId },
        /// For desk officers: an official list has not been imported for too long.
        #[error("import the newest file of an official list, or retire the list")]
        ImportList = "IMPORT_LIST" { list: Slug, imported: Timestamp },
        /// For desk officers: a record on your state's official list may be about the subject of an entry.
        ///
        /// One of `a` and `b` is a record of the entry's subject, and the other may be on this member's own list.
        #[error("decide whether a record of this member's official list is the subject of an entry")]
        DecideMatch = "DECIDE_MATCH" { entry: EntryId, a: SourceRecord, b: SourceRecord },
        /// `lists` are the official lists that show the gap.
        #[error("{}", what_closes(*kind))]
        CloseGap = "CLOSE_GAP" { kind: GapKind, entry: Option<EntryId>, lists: BTreeSet<Slug> },
        /// For desk officers: a proposal is neither shared nor tabled.
        #[error("finish a draft, then share or table it")]
        FinishDraft = "FINISH_DRAFT" { proposal: RecordId, author: SpiffeId },
        /// For policy officers: a policy blocks an approved message to a partner.
        #[error("review the policy for {party}: it blocks an approved message")]
        UnblockMessages = "UNBLOCK_MESSAGES" { party: MemberId },
        /// For policy officers: a policy expires within 14 days.
        #[error("renew the policy for {party}: it expires")]
        RenewPolicy = "RENEW_POLICY" { party: MemberId },
        /// For policy officers: a state has joined a group of partners that has a policy.
        #[error("decide whether the new members of {group} get its policy")]
        ExtendGroupPolicy = "EXTEND_GROUP_POLICY" { group: GroupName, parties: Vec<MemberId> },
        /// For auditors: a calendar quarter has ended, and is not signed off. The deadline is 30 days later.
        #[error("review the access log up to the end of {quarter}, and sign it off")]
        ReviewQuarter = "REVIEW_QUARTER" { quarter: Quarter },
        /// For administrators: a certificate or the certificate authority expires within 14 days.
        #[error("renew the {certificate} certificate")]
        RenewCertificate = "RENEW_CERTIFICATE" { certificate: OwnCertificate },
    }
}

impl TaskKind {
    /// The word by which people and programs select it: its code in lower case, or the kind of its gap.
    pub fn word(&self) -> String {
        match self {
            Self::CloseGap { kind, .. } => kind.as_str().to_owned(),
            Self::TellDelisted { .. } => Tick::ApplicantTold.task_word().to_owned(),
            other => other.code().to_ascii_lowercase(),
        }
    }

    /// How it is ticked off, if it is done outside comity.
    pub const fn tick(&self) -> Option<Tick> {
        match self {
            Self::UndoLateRequest { .. } => Some(Tick::LateRequestKept),
            Self::DestroyPrintouts { .. } => Some(Tick::PrintoutsDestroyed),
            Self::TellApplicant { .. } | Self::TellDelisted { .. } => Some(Tick::ApplicantTold),
            Self::TellAuthority { .. } => Some(Tick::AuthorityTold),
            Self::TellCourt { .. } => Some(Tick::CourtTold),
            Self::DecideHeldRecords { .. } => Some(Tick::RecordsKept),
            Self::DecidePausedShare { .. } => Some(Tick::LeftPaused),
            Self::TakeBackAgain { .. } => Some(Tick::ShareKept),
            Self::FollowUpRecall { .. } => Some(Tick::RecallFollowedUp),
            Self::AnswerQuestion { .. } => Some(Tick::NoReplyNeeded),
            Self::ConsiderConcern { .. } => Some(Tick::ConcernConsidered),
            Self::GiveOpinion { .. } => Some(Tick::NoOpinion),
            Self::AttachMeasure { .. } => Some(Tick::NoMeasure),
            Self::NumberLinks { .. } => Some(Tick::LinksKept),
            Self::TakeBackDelisted { .. } => Some(Tick::LeftShared),
            Self::NoteChange { .. } => Some(Tick::ChangeNoted),
            Self::ReadEvidence { .. } => Some(Tick::EvidenceRead),
            Self::FinishErasure { is_stopped: true, .. } => Some(Tick::NotErased),
            // A state may keep its measure after a delisting, but not on somebody who should never have been listed.
            Self::EndMeasure { is_annulled: false, .. } => Some(Tick::MeasureKept),
            _ => None,
        }
    }

    /// Every [word](Self::word).
    pub fn words() -> &'static [String] {
        static WORDS: LazyLock<Vec<String>> = LazyLock::new(|| {
            let codes = TaskKind::CODES.iter().filter(|code| !["CLOSE_GAP", "TELL_DELISTED"].contains(code));
            let gaps = GapKind::ALL.iter().filter(|kind| is_task(**kind)).map(ToString::to_string);
            codes.map(|code| code.to_ascii_lowercase()).chain(gaps).collect()
        });
        &WORDS
    }
}

/// Whether gaps of this kind are tasks. A review is one before it is a gap, and has a kind of its own.
pub const fn is_task(kind: GapKind) -> bool {
    !matches!(kind, GapKind::NoContribution | GapKind::ReviewDue)
}

fn holders(recipients: &[MemberId], members: &[MemberId]) -> String {
    let recipients = recipients.iter().map(|it| format!("{it} (which has no list, and has not been told)"));
    Vec::from_iter(recipients.chain(members.iter().map(ToString::to_string))).join(", ")
}

const fn what_closes(kind: GapKind) -> &'static str {
    match kind {
        GapKind::MissingEntry => "propose a subject that is on official lists and not on the agreed list",
        GapKind::MissingMeasure => "attach a measure that this member's official list has",
        GapKind::MissingDetail => "add a detail from an official list to an entry",
        GapKind::DelistedAtSource => "end a measure or review an entry: an official list has removed its subject",
        GapKind::NoContribution => "propose an entry or attach a measure",
        GapKind::ReviewDue => "review an entry",
        GapKind::MixedEntry => "amend an entry that mixes two subjects",
        GapKind::IgnoredMatch => "merge two entries, or correct the match that would join them",
        GapKind::DuplicateEntry => "merge two entries that seem to be about one subject, or dismiss the gap",
        GapKind::DelistedBefore => "check a subject that the members have delisted and official lists still have",
        GapKind::WithdrawnDetail => "amend an entry: an official list has withdrawn one of its details",
        GapKind::NewAtSource => "read what an official list has added about the subject of an entry",
        GapKind::MovedProgramme => "replace a measure: its list has moved the subject to another programme",
        GapKind::NoMeasureLeft => "review or delist an entry that has no measure left",
        GapKind::DifferingMeasure => "correct a measure that differs from this member's official list",
        GapKind::ChangedAtSource => "check an entry: an official list has changed its record, or differs from it",
    }
}

crate::words! {
    /// How a request that has taken effect is undone.
    #[derive(serde::Deserialize)]
    pub enum Remedy {
        /// For a tabling or a motion.
        WithdrawBallot = "withdraw_ballot",
        /// For a vote.
        CorrectVote = "correct_vote",
        /// For anything else, and for a ballot that has closed meanwhile.
        Check = "check",
    }
}

impl Remedy {
    const fn in_words(self) -> &'static str {
        match self {
            Self::WithdrawBallot => "withdraw a ballot",
            Self::CorrectVote => "correct a vote",
            Self::Check => "check a decision, and undo it if need be",
        }
    }
}

crate::words! {
    /// A certificate that this member's administrator renews.
    #[derive(serde::Deserialize)]
    pub enum OwnCertificate {
        /// The one that the node shows to partners.
        Node = "node",
        /// The one with DNS names, for standard clients.
        Dns = "dns",
        /// The one of the console's port.
        Console = "console",
        /// The root of this member's certificate authority.
        Authority = "authority",
    }
}

crate::words! {
    /// What a person says to end a task that is done outside comity.
    pub enum Tick {
        /// They have destroyed their own copies of a recalled record.
        PrintoutsDestroyed = "printouts_destroyed",
        /// The applicant for a delisting was told of the refusal.
        ApplicantTold = "applicant_told",
        /// This member keeps its measure on a delisted entry.
        MeasureKept = "measure_kept",
        /// The authority that has a dossier was told of a change.
        AuthorityTold = "authority_told",
        /// The court for which a partner's record was released was told that it is taken back.
        CourtTold = "court_told",
        /// A suspended or expelled party may keep the records that it holds.
        RecordsKept = "records_kept",
        /// A record's shares are to stay paused.
        LeftPaused = "left_paused",
        /// A share stays, although the record had been taken back before a restore.
        ShareKept = "share_kept",
        /// A record that was not erased with others is to stay.
        NotErased = "not_erased",
        /// What a refused or withdrawn request has done is to stay, or has been dealt with.
        LateRequestKept = "late_request_kept",
        /// The ministry has dealt with a partner's answer that it cannot comply with a recall.
        RecallFollowedUp = "recall_followed_up",
        /// The ministry will not reply to the questions on a proposal that are open now.
        NoReplyNeeded = "no_reply_needed",
        /// The ministry knows what other states have decided on its entry.
        ChangeNoted = "change_noted",
        /// The ministry has read this version of a partner's evidence.
        EvidenceRead = "evidence_read",
        /// The ministry gives no opinion on a partner's proposal.
        NoOpinion = "no_opinion",
        /// The ministry has considered the concerns that partners have about its proposal now.
        ConcernConsidered = "concern_considered",
        /// This member takes no measure on an entry.
        NoMeasure = "no_measure",
        /// An entry's links are to keep the ids of their proposals.
        LinksKept = "links_kept",
        /// Partners may keep a record on a delisted entry.
        LeftShared = "left_shared",
    }
}

impl Tick {
    /// Whether each person ticks for themselves. Otherwise one tick ends the task for the whole ministry.
    pub const fn is_personal(self) -> bool {
        matches!(self, Self::PrintoutsDestroyed)
    }

    /// Whether what its task is about can change or grow. Its id may then say what was shown, after a slash.
    pub const fn covers_what_was_shown(self) -> bool {
        matches!(self, Self::EvidenceRead | Self::NoReplyNeeded | Self::ConcernConsidered | Self::NoOpinion)
    }

    /// Where its tasks come from.
    pub const fn source(self) -> TaskSource {
        match self {
            Self::PrintoutsDestroyed | Self::NotErased => TaskSource::Recalls,
            Self::LateRequestKept => TaskSource::Approvals,
            Self::ApplicantTold => TaskSource::Delistings,
            Self::MeasureKept | Self::ChangeNoted | Self::EvidenceRead => TaskSource::Entries,
            Self::NoOpinion | Self::NoMeasure | Self::LinksKept | Self::LeftShared => TaskSource::Rounds,
            Self::NoReplyNeeded | Self::ConcernConsidered => TaskSource::Questions,
            Self::AuthorityTold => TaskSource::Dossiers,
            Self::CourtTold | Self::RecordsKept | Self::LeftPaused | Self::ShareKept | Self::RecallFollowedUp => {
                TaskSource::Releases
            }
        }
    }

    /// The [word](TaskKind::word) of its tasks.
    pub const fn task_word(self) -> &'static str {
        match self {
            Self::PrintoutsDestroyed => "destroy_printouts",
            Self::ApplicantTold => "tell_applicant",
            Self::MeasureKept => "end_measure",
            Self::AuthorityTold => "tell_authority",
            Self::CourtTold => "tell_court",
            Self::RecordsKept => "decide_held_records",
            Self::LeftPaused => "decide_paused_share",
            Self::ShareKept => "take_back_again",
            Self::NotErased => "finish_erasure",
            Self::RecallFollowedUp => "follow_up_recall",
            Self::NoReplyNeeded => "answer_question",
            Self::ChangeNoted => "note_change",
            Self::EvidenceRead => "read_evidence",
            Self::NoOpinion => "give_opinion",
            Self::ConcernConsidered => "consider_concern",
            Self::NoMeasure => "attach_measure",
            Self::LinksKept => "number_links",
            Self::LeftShared => "take_back_delisted",
            Self::LateRequestKept => "undo_late_request",
        }
    }
}

/// When a task must be done.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Deadline {
    /// Before this instant.
    At(Timestamp),
    /// On this day at the latest, in the reader's time zone.
    Day(Date),
}

impl Deadline {
    /// A day ends in UTC.
    pub fn instant(self) -> Timestamp {
        match self {
            Self::At(instant) => instant,
            Self::Day(day) => Timestamp::end_of_day(day),
        }
    }
}

crate::words! {
    /// A part of the node's state from which tasks are derived. If one cannot be read, the others still are.
    #[derive(serde::Deserialize)]
    #[allow(missing_docs, reason = "a name that says everything needs no comment")]
    pub enum TaskSource {
        Approvals = "approvals",
        Ballots = "ballots",
        Entries = "entries",
        Rounds = "rounds",
        Annulments = "annulments",
        Gaps = "gaps",
        Imports = "imports",
        Delistings = "delistings",
        Dossiers = "dossiers",
        Inquiries = "inquiries",
        Releases = "releases",
        Questions = "questions",
        Drafts = "drafts",
        Recalls = "recalls",
        Messages = "messages",
        Policies = "policies",
        Groups = "groups",
        Certificates = "certificates",
        Reviews = "reviews",
    }
}

crate::values::code::codes! {
    /// Why a list of tasks may lack some.
    #[derive(Copy, thiserror::Error)]
    pub enum Incomplete {
        #[error("the official lists are still being compared with the agreed list")]
        Comparing = "COMPARING",
        #[error("too few nodes answer, so this node may not know the newest ballots and entries")]
        NoQuorum = "NO_QUORUM",
        #[error("the node does not serve, because its access log is not confirmed")]
        NotServing = "NOT_SERVING",
        #[error("the node was restored, and nobody reads a record until a policy officer confirms the table of people")]
        PeopleUnconfirmed = "PEOPLE_UNCONFIRMED",
        #[error("some partners have not confirmed their records since the node was restored")]
        CopiesUnconfirmed = "COPIES_UNCONFIRMED",
        #[error("a record or an approval is damaged on this node, and cannot be read")]
        Damaged = "DAMAGED",
        #[error("some are about records that were recalled or withdrawn, whose case the node no longer knows")]
        CaseUnknown = "CASE_UNKNOWN",
        #[error("the node cannot read its {part}")]
        Failed = "FAILED" { part: TaskSource },
    }
}

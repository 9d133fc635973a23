//! Why a person should look closely at a request, a ballot or an item of a batch.

use crate::list::{BallotId, BallotOutcome, Choice, EntryId, Ground, Motion};
use crate::members::member::MemberId;
use crate::messages::reason::Reason;
use crate::official::gaps::GapKind;
use crate::records::document::IntendedUse;
use crate::records::proposal::IncidentMention;
use crate::records::record::RecordId;
use crate::values::edtf::PartialDate;
use crate::values::timestamp::Timestamp;

crate::values::code::codes! {
    /// `Display` writes the English text that is sent beside the code, for programs. What people read
    /// is in the console, and in `docs/reference/warnings.md`. The arguments `fields` are as in [`crate::records::proposal::lost::Parts`].
    #[derive(thiserror::Error)]
    pub enum CautionCode {
        #[error("the subject seems to be listed already, as {entry} ({name})")]
        ListedAlready = "LISTED_ALREADY" { entry: EntryId, name: String },
        #[error("the subject seems to be tabled already, in ballot {:.10} ({name})", .ballot.to_string())]
        TabledAlready = "TABLED_ALREADY" { ballot: BallotId, name: String },
        /// `item` is the number of another item of the same set.
        #[error("item {item} ({name}) seems to be about the same subject")]
        SameSubject = "SAME_SUBJECT" { item: usize, name: String },
        /// `words` are the first such words, as the public part has them.
        #[error("the public part has words from the assessment or the sources: {words}")]
        SecretWords = "SECRET_WORDS" { words: String },
        /// `marking` is the draft's, in one line.
        #[error("its marking, {marking}, is higher than that of most items")]
        HigherMarking = "HIGHER_MARKING" { marking: String },
        #[error("a filter has left it out before, for its higher marking")]
        LeftOutBefore = "LEFT_OUT_BEFORE",
        /// `author` is a SPIFFE id.
        #[error("it was drafted by {author}, who did not request this batch")]
        OtherAuthor = "OTHER_AUTHOR" { author: String },
        #[error("an approver excluded it from {approval}, and it has not been edited since")]
        StruckBefore = "STRUCK_BEFORE" { approval: String },
        /// Like `StruckBefore`, for a reader who may not see that set.
        #[error("an approver excluded it, and it has not been edited since")]
        Struck = "STRUCK",
        /// `a` and `b` are official records, such as `us-ofac-sdn:9352`.
        #[error("a person joined {a} and {b} by name alone")]
        JoinedByName = "JOINED_BY_NAME" { a: String, b: String },
        /// `listed` is the date that the member's list gives, if any.
        #[error("its date, {from}, was typed: the list gives {}", .listed.map_or("none".to_owned(), |it| it.to_string()))]
        TypedDate = "TYPED_DATE" { from: PartialDate, listed: Option<PartialDate> },
        /// The act and the date are those of the measure that a second set will end.
        #[error("it replaces the measure under {legal_act}, from {from}")]
        Replaces = "REPLACES" { legal_act: String, from: PartialDate },
        #[error("the subject seems to be that of {entry}, which the members have delisted ({ground})")]
        DelistedBefore = "DELISTED_BEFORE" { entry: EntryId, ground: Ground },
        /// `marking` is that of the erased draft, in one line.
        #[error("two people have erased an earlier draft on this subject ({marking})")]
        ErasedBefore = "ERASED_BEFORE" { marking: String },
        /// `removed` are the first parts of the entry's present text that the new one lacks.
        #[error("the amendment removes or changes these parts of {entry}: {}", .removed.join("; "))]
        Removes = "REMOVES" { entry: EntryId, removed: Vec<String>, fields: Vec<String> },
        #[error("it brings back what an earlier amendment removed from {entry}: {}", .restored.join("; "))]
        Restores = "RESTORES" { entry: EntryId, restored: Vec<String> },
        #[error("this member's measure on the entry ended on {ended}, and this one would be in force since before that")]
        EndedBefore = "ENDED_BEFORE" { ended: PartialDate },
        /// The lists say what the entry has gained and lost since the text from which an amendment was drafted.
        #[error(
            "{entry} was amended after this was drafted (added: {}; removed: {})",
            or_none(.added),
            or_none(.removed)
        )]
        AmendedSince = "AMENDED_SINCE" {
            entry: EntryId,
            added: Vec<String>,
            removed: Vec<String>,
            added_fields: Vec<String>,
            removed_fields: Vec<String>,
        },
        #[error(
            "ballot {0:.10} of {proposer} is open on the same matter ({motion}), and only one can be. Table this when \
             that is decided, or when {proposer} has withdrawn it; see comity ballot show {0:.10}",
            .ballot.to_string()
        )]
        OtherBallotOpen = "OTHER_BALLOT_OPEN" { ballot: BallotId, proposer: MemberId, motion: Box<Motion> },
        /// It is about a statement, a reason, or a measure.
        #[error("its wording has the subject's name, which would stay in the members' log even after an annulment")]
        NamesSubject = "NAMES_SUBJECT",
        #[error(
            "its wording names the subject of {}, and would stay in the members' log even after an annulment of that",
            listed(.entries)
        )]
        NamesOthers = "NAMES_OTHERS" { entries: Vec<EntryId> },
        #[error(
            "its wording names the subject of ballot {:.10}, and would stay in the members' log whatever becomes of that",
            .ballot.to_string()
        )]
        NamesTabled = "NAMES_TABLED" { ballot: BallotId },
        #[error(
            "without these texts, banks would screen again for a name, date or number that an amendment has removed \
             from {entry}, and that a merged entry keeps"
        )]
        ErasureRestores = "ERASURE_RESTORES" { entry: EntryId },
        /// For those who annul an entry, or erase its last text.
        #[error("the name stays for ever in statements, reasons or measures on {}", listed(.cases))]
        NameInWording = "NAME_IN_WORDING" { cases: Vec<String> },
        #[error("this member has the same measure on the entry already, as {measure}")]
        MeasureAttached = "MEASURE_ATTACHED" { measure: String },
        #[error("the same measure is also requested in {approval}")]
        MeasureRequested = "MEASURE_REQUESTED" { approval: String },
        #[error("a request for its delisting has not been decided")]
        DelistingRequested = "DELISTING_REQUESTED",
        #[error("there is evidence on its case that no earlier decision has considered")]
        NewEvidence = "NEW_EVIDENCE",
        #[error("a question of {} on its proposal has no reply", listed(.askers))]
        OpenQuestion = "OPEN_QUESTION" { askers: Vec<MemberId> },
        #[error("its proposal has met with the concern of {}", listed(.parties))]
        Concern = "CONCERN" { parties: Vec<MemberId> },
        #[error("{} asked a question after this reply was written, and it would count as answered", listed(.askers))]
        QuestionSince = "QUESTION_SINCE" { askers: Vec<MemberId> },
        #[error("it has open gaps ({}): see comity gaps --entry {entry}", listed(.kinds))]
        OpenGaps = "OPEN_GAPS" { entry: EntryId, kinds: Vec<GapKind> },
        #[error("all measures on it have ended, and a review tells every member that it stays nevertheless")]
        NoMeasureLeft = "NO_MEASURE_LEFT",
        #[error(
            "it names the subject of an annulment ({}). Its proposer's review says that somebody else is meant, and \
             ends the task to amend it",
            listed(.entries)
        )]
        NamesAnnulled = "NAMES_ANNULLED" { entries: Vec<EntryId> },
        #[error("this member still has a measure on it ({legal_act}), which a delisting does not end")]
        OwnMeasure = "OWN_MEASURE" { legal_act: String },
        #[error("other members still have measures on it ({})", listed(.members))]
        MeasuresOfOthers = "MEASURES_OF_OTHERS" { members: Vec<MemberId> },
        #[error("the members have rejected its delisting before, in ballot {:.10}", .ballot.to_string())]
        KeptBefore = "KEPT_BEFORE" { ballot: BallotId },
        #[error("it links to {entry}, and no entry has this number, so the link counts for nothing")]
        UnknownEntry = "UNKNOWN_ENTRY" { entry: EntryId },
        #[error("{record} had the number {entry} before this entry did, so it may be about somebody else")]
        LinkedBeforeListing = "LINKED_BEFORE_LISTING" { record: RecordId, entry: EntryId },
        /// `banner` is the marking of the condition, which can be higher than that of its record is now.
        #[error("condition {number} on {record} ({banner}): {text}")]
        Condition = "CONDITION" { record: RecordId, number: u32, banner: String, text: String },
        #[error("condition {number} on {record} ({banner}), REMOVED by {by} ({reason}): {text}")]
        ConditionRemoved = "CONDITION_REMOVED" {
            record: RecordId,
            number: u32,
            banner: String,
            text: String,
            by: String,
            reason: String,
        },
        #[error("{record} {} a condition that your role or clearance does not let you read", if *is_removed { "had" } else { "has" })]
        ConditionHidden = "CONDITION_HIDDEN" { record: RecordId, is_removed: bool },
        #[error("it replaces the terms on which {party} got {record}: {}", terms(purpose, *has_purpose, *intended_use, *until))]
        ReplacesTerms = "REPLACES_TERMS" {
            record: RecordId,
            party: MemberId,
            purpose: String,
            /// Whether there was a purpose, also if its text was not kept. Terms that 0.7.0 stored do not say.
            has_purpose: Option<bool>,
            intended_use: Option<IntendedUse>,
            until: Option<Timestamp>,
        },
        /// `holders` have such a version.
        #[error(
            "a later text and marking of {record} were lost when this node's database was restored. {}{}",
            if *is_saved_again {
                "It was saved again since: check that it has their changes"
            } else {
                "It goes nowhere until somebody has checked both and saved it again"
            },
            if holders.is_empty() { String::new() } else { format!(". Ask {} for them", listed(holders)) }
        )]
        LostVersion = "LOST_VERSION" { record: RecordId, holders: Vec<MemberId>, is_saved_again: bool },
        /// With `is_ended`, the action in question ends that copy.
        #[error(
            "{party} has a version of {record} that this node's database has lost, and that may be its last copy. {}",
            if *is_ended {
                "This deletes it there"
            } else {
                "A new share, a withdrawal, a recall, a taking back, or a stricter marking or policy deletes it there"
            }
        )]
        LastCopy = "LAST_COPY" { record: RecordId, party: MemberId, is_ended: bool },
        /// A consent or an onward grant, in force or not, for a record that is taken back.
        #[error(
            "{party} was granted {record} for: {}. {}",
            terms(purpose, None, *intended_use, *until),
            if *intended_use == Some(IntendedUse::Proceedings) {
                "A court may have it, and no node can tell that court"
            } else {
                "What was done with it is not undone"
            }
        )]
        Granted = "GRANTED" {
            grant: RecordId,
            record: RecordId,
            party: MemberId,
            purpose: String,
            intended_use: Option<IntendedUse>,
            until: Option<Timestamp>,
        },
        /// `known` are attacks of listed entries, or of other items of the same set.
        #[error(
            "the attack {} may be another spelling of {}. If it is the same, write it alike, or the list will show two",
            attacks(std::slice::from_ref(.written)),
            attacks(.known)
        )]
        OtherSpelling = "OTHER_SPELLING" { written: Box<IncidentMention>, known: Vec<IncidentMention> },
        #[error("the statement of case has changed, but its translation into `{language}` has not: revise that")]
        OutdatedTranslation = "OUTDATED_TRANSLATION" { language: String },
        #[error(
            "it has dates of links, roles, attributions, events or languages, so it cannot be tabled until the members \
             have raised the rules to version {needed}"
        )]
        NeedsRules = "NEEDS_RULES" { needed: u32 },
        /// `lost` are the parts of it that the entry will not have any more.
        #[error(
            "text no. {number} of {entry} is erased for good (ballot {:.10}), with: {}",
            .ballot.to_string(),
            if lost.is_empty() { "nothing that the entry loses".to_owned() } else { lost.join("; ") }
        )]
        ErasesText = "ERASES_TEXT" {
            entry: EntryId,
            number: usize,
            ballot: BallotId,
            lost: Vec<String>,
            fields: Vec<String>,
        },
        /// A link by name and official record becomes a named stub once no entry has that record.
        #[error(
            "the name stays in these entries, and in the banks' files if they link to it by name: {}",
            Vec::from_iter(.entries.iter().map(EntryId::to_string)).join(", ")
        )]
        NameStays = "NAME_STAYS" { entries: Vec<EntryId> },
        #[error(
            "these entries seem to be about the same subject, and this does not cover them: {}",
            listed(.entries)
        )]
        OtherEntries = "OTHER_ENTRIES" { entries: Vec<EntryId> },
        #[error("these entries were merged into it, and are annulled and erased with it: {}", listed(.entries))]
        AnnulsMerged = "ANNULS_MERGED" { entries: Vec<EntryId> },
        #[error("{party} may hold records that this node's database has lost. They are not taken back: recall them")]
        LostRecordsStay = "LOST_RECORDS_STAY" { party: MemberId },
        #[error(
            "approval {approval} is tabling it, so its ballot may open, with the public part: refuse that approval, \
             or withdraw the ballot"
        )]
        BallotMayOpen = "BALLOT_MAY_OPEN" { approval: String },
        #[error(
            "this member is suspended, expelled or cut off. While that lasts, no partner's node learns of this: ask \
             the partners in another way"
        )]
        NotFetched = "NOT_FETCHED",
        #[error("this member's own official list seems to have the subject")]
        OnOwnList = "ON_OWN_LIST",
        #[error("an official list has changed or removed {} since this was drafted", listed(records))]
        SourceChanged = "SOURCE_CHANGED" { records: Vec<String> },
        #[error("{into} keeps its own text. Amend it first with what should stay of: {}", .lost.join("; "))]
        MergerLoses = "MERGER_LOSES" { into: EntryId, lost: Vec<String>, fields: Vec<String> },
        #[error("banks go on screening for these, which {entry} has only from a merger: {}", .details.join("; "))]
        ScreeningGoesOn = "SCREENING_GOES_ON" { entry: EntryId, details: Vec<String> },
        #[error(
            "after the merger, the amendment of {entry} also ends or weakens screening for these spellings of the \
             merged entry: {}",
            .details.join("; ")
        )]
        ScreeningEnds = "SCREENING_ENDS" { entry: EntryId, details: Vec<String> },
        /// `at` is when a rule of a policy ends. Without it, the parties are suspended or expelled.
        #[error("{}", later(parties, *at, *gained, *lost))]
        TakesEffectLater = "TAKES_EFFECT_LATER" {
            parties: Vec<MemberId>,
            at: Option<Timestamp>,
            gained: usize,
            lost: usize,
        },
        /// With `or_earlier`, `since` is the start of the node.
        #[error(
            "nobody has confirmed this node's member list since {since}{}: it would not know if the members \
             had suspended or expelled a receiver",
            if *or_earlier { " or earlier" } else { "" }
        )]
        RosterUnconfirmed = "ROSTER_UNCONFIRMED" { since: Timestamp, or_earlier: bool },
        #[error(
            "this node does not have the members' newest decisions: until it has them, partners get nothing new, and \
             no narrower view of what they have"
        )]
        ReleasesWait = "RELEASES_WAIT",
        #[error("its only reasons are the common grounds")]
        NoOwnReasons = "NO_OWN_REASONS",
        /// The proposal was edited or withdrawn, or the entry has another text. The item cannot be struck any more.
        #[error("it has changed since the request, but it was submitted and may still take effect")]
        ChangedAndSubmitted = "CHANGED_AND_SUBMITTED",
        /// The proposal, or the text of the entry.
        #[error("it has changed since the request, and will not be done")]
        Changed = "CHANGED",
        #[error("the ballot is closed ({outcome}), so this will not count")]
        BallotClosed = "BALLOT_CLOSED" { outcome: BallotOutcome },
        #[error("this member has voted {choice} since the request, so this vote will not count")]
        VotedSince = "VOTED_SINCE" { choice: Choice },
        /// Any other reason, for example a proposal that was withdrawn. `message` is in English.
        #[error("it will not be done{}: {message}", if reason.will_pass() { " if it is approved now" } else { "" })]
        CannotBeDone = "CANNOT_BE_DONE" { reason: Reason, message: String },
    }
}

fn attacks(mentions: &[IncidentMention]) -> String {
    let attack = |it: &IncidentMention| {
        format!("“{}” ({}, {})", it.place, it.date, it.country.map_or("no country", |country| country.as_str()))
    };
    Vec::from_iter(mentions.iter().map(attack)).join(" or ")
}

impl CautionCode {
    /// The evidence that it is about, if it is a provider's condition.
    pub const fn condition_of(&self) -> Option<RecordId> {
        match self {
            Self::Condition { record, .. }
            | Self::ConditionRemoved { record, .. }
            | Self::ConditionHidden { record, .. } => Some(*record),
            _ => None,
        }
    }

    /// The grant whose purpose it shows, if it is about one.
    pub const fn grant(&self) -> Option<RecordId> {
        if let Self::Granted { grant, .. } = self { Some(*grant) } else { None }
    }

    /// The record and the party, if it is about the copy of a version that this node's store has lost.
    pub const fn last_copy(&self) -> Option<(RecordId, MemberId)> {
        if let Self::LastCopy { record, party, .. } = self { Some((*record, *party)) } else { None }
    }

    /// Whether it is about a version that this node's store has lost.
    pub const fn is_of_lost_version(&self) -> bool {
        matches!(self, Self::LostVersion { .. } | Self::LastCopy { .. })
    }

    /// Whether the item fails even if it is approved. It then has no command to sign.
    pub const fn prevents(&self) -> bool {
        matches!(self, Self::Changed | Self::BallotClosed { .. } | Self::VotedSince { .. } | Self::CannotBeDone { .. })
    }

    /// Whether it prevents the item only for now.
    pub const fn will_pass(&self) -> bool {
        matches!(self, Self::CannotBeDone { reason, .. } if reason.will_pass())
    }

    /// Whether it speaks against listing, keeping or delisting a subject, so that the approver must have been shown it.
    pub const fn must_be_shown(&self) -> bool {
        matches!(
            self,
            Self::DelistingRequested
                | Self::NewEvidence
                | Self::OpenQuestion { .. }
                | Self::Concern { .. }
                | Self::QuestionSince { .. }
                | Self::DelistedBefore { .. }
                | Self::ErasedBefore { .. }
                | Self::OpenGaps { .. }
                | Self::NoMeasureLeft
                | Self::NamesAnnulled { .. }
                | Self::OwnMeasure { .. }
                | Self::OnOwnList
                | Self::MeasuresOfOthers { .. }
                | Self::KeptBefore { .. }
        )
    }
}

fn terms(
    purpose: &str,
    has_purpose: Option<bool>,
    intended_use: Option<IntendedUse>,
    until: Option<Timestamp>,
) -> String {
    // Once a share has ended, only its grant has the text of the purpose. That grant may be hidden, erased or lost.
    let had_purpose = has_purpose.unwrap_or(intended_use.is_some() || until.is_none());
    let purpose = match purpose {
        "" => had_purpose.then(|| "only for the purpose for which it was released".to_owned()),
        text => Some(text.to_owned()),
    };
    let parts = [purpose, intended_use.map(|it| it.in_words().to_owned()), until.map(|until| format!("until {until}"))];
    listed(&Vec::from_iter(parts.into_iter().flatten()))
}

fn later(parties: &[MemberId], at: Option<Timestamp>, gained: usize, lost: usize) -> String {
    let parties = listed(parties);
    let gained = (gained > 0).then(|| format!("more of {}", crate::counted(gained, "record")));
    let lost = (lost > 0).then(|| format!("less of {}", crate::counted(lost, "record")));
    let change = Vec::from_iter(gained.into_iter().chain(lost)).join(" and ");
    match at {
        Some(at) => format!("when a rule ends on {at}, {parties} will see {change}"),
        None => format!(
            "{parties} will see {change} only on readmission. A suspended or expelled party keeps what it has, unless \
             that is taken back"
        ),
    }
}

fn or_none(parts: &[String]) -> String {
    if parts.is_empty() { "nothing".to_owned() } else { parts.join(", ") }
}

fn listed(items: &[impl ToString]) -> String {
    Vec::from_iter(items.iter().map(ToString::to_string)).join(", ")
}

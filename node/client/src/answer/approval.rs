//! Actions that need a second person.

mod calls;
mod counts;

use comity_core::approvals::action::{Act, ActKind, Action, RecallAction, TakeBack};
use comity_core::approvals::approval::CautionCode;
use comity_core::approvals::approval::{ApprovalId, ApprovalKind, ApprovalWarning, Details, LateEffect};
use comity_core::approvals::outcome::Outcome;
use comity_core::list::consolidated_text::MergerInputs;
use comity_core::list::entry_graph::are_numbered;
use comity_core::list::{BallotId, Command, EntryId, Motion, PublicText};
use comity_core::records::proposal::PublicPart;
use comity_core::values::canonical::{self, Hex32};
use comity_core::values::code::RawCode;
use comity_core::{RecordId, SpiffeId, sha256};
use comity_proto::v1;
use jiff::Timestamp;
use jiff::civil::Date;
use jiff::tz::TimeZone;
use serde::{Serialize, Serializer};
use serde_json::Value;

pub use self::counts::ApprovalBatch;
use crate::answer::consequences::Consequences;
use crate::answer::omitted_record::OmittedRecord;
use crate::answer::review_reasons::ReviewReasons;
use crate::coded::Coded;
use crate::connection::Node;
use crate::day::end_of;
use crate::refusal::CallError;
use crate::signing::{self, InvalidToSign, ToSign};
use crate::tabled::TabledCommand;
use crate::wire::{document_json, instant, or_empty, parse, parse_all, parse_optional, states};

states! {
    pub enum ApprovalState from v1::ApprovalState {
        Pending = "pending",
        /// It was approved, and is being carried out.
        Running = "running",
        Done = "done",
        /// An approver has refused it, or its author has withdrawn it.
        Refused = "refused",
        /// It was approved, and could not be carried out.
        Failed = "failed",
        Expired = "expired",
    }
}

#[derive(Debug, Clone, Serialize)]
pub struct Approval {
    pub id: ApprovalId,
    /// `None` for a kind that this client does not know.
    #[serde(skip)]
    pub kind: Option<ApprovalKind>,
    /// The kind as the node names it.
    #[serde(rename = "kind")]
    pub kind_name: String,
    pub state: ApprovalState,
    pub author: SpiffeId,
    /// What will happen, in one line of English.
    pub summary: String,
    /// The record, ballot, entry or party that it is about, or a word for several.
    pub resource: String,
    pub create_time: Option<Timestamp>,
    /// Nobody can decide after this time.
    pub expire_time: Option<Timestamp>,
    /// The next deadline of the ballots that it answers.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub ballot_due_time: Option<Timestamp>,
    /// The deadline of a pending approval: the earliest of its ballots' deadlines, its expiry, and the last days of
    /// the requests that it sends or answers.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub due_time: Option<Timestamp>,
    /// The last day, if that deadline is a day.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub due_day: Option<Date>,
    #[serde(serialize_with = "or_empty")]
    pub decided_by: Option<SpiffeId>,
    pub decide_time: Option<Timestamp>,
    #[serde(serialize_with = "english_or_empty")]
    pub outcome: Option<Coded<Outcome>>,
    /// Why it can no longer be approved, although it is pending: a reason such as `VERSION_CHANGED`. Empty if it can.
    #[serde(skip_serializing_if = "String::is_empty")]
    pub lapse_reason: String,
    /// Set if it was refused, was withdrawn or has failed after an attempt that may have taken effect.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub late_effect: Option<LateEffect>,
    /// Everything that an approver needs to see. `None` in lists, and if [`Self::has_unknown_details`].
    #[serde(skip)]
    pub details: Option<Details>,
    /// The details as the node sent them.
    #[serde(rename = "details", skip_serializing_if = "Option::is_none")]
    pub details_json: Option<Value>,
    /// The command that people sign, if there is one. Not in lists.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub command: Option<Value>,
    /// How many different people must sign.
    pub signatures_needed: i32,
    /// The pseudonyms of those who have signed.
    pub signed_by: Vec<String>,
    /// Only for a set. Its texts and commands are those of its items.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub set: Option<ApprovalBatch>,
    /// The content of `summary` in separate fields. `None` if this client cannot read all of them.
    #[serde(skip)]
    pub act: Option<Act>,
    /// The marking of the records that it is about, in one line. Empty if it is about none.
    #[serde(skip_serializing_if = "String::is_empty")]
    pub banner: String,
    /// The version of what an approver sees.
    #[serde(skip)]
    pub etag: String,
    /// Only after [`Self::with_review_reasons`].
    #[serde(skip_serializing_if = "Option::is_none")]
    pub review_reasons: Option<Box<ReviewReasons>>,
    /// Entries and open ballots that seem to be about the same subject.
    #[serde(skip)]
    pub listed_already: Vec<ListedAlready>,
    /// How many pages its records fill. 0 in lists.
    #[serde(skip)]
    pub pages: u32,
    /// What author and approver should know. Not in lists.
    #[serde(skip)]
    pub warnings: Vec<ApprovalWarning>,
    /// What its command would undo, repeat or publish. Not in lists.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub cautions: Vec<Coded<CautionCode>>,
    /// What the rules would do now with its answer or motion. Only while it is pending, and only after [`Self::get`].
    #[serde(skip_serializing_if = "Consequences::is_empty")]
    pub consequences: Consequences,
    /// What its dossier omits. Only after [`Self::with_omissions`].
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub omissions: Vec<OmittedRecord>,
    #[serde(skip)]
    to_sign: Option<v1::SignedCommand>,
    #[serde(skip)]
    tabled: Option<v1::Tabled>,
}

impl Approval {
    /// By when it must be decided, for a reader in this time zone.
    pub fn deadline(&self, zone: &TimeZone) -> Option<Timestamp> {
        let due = end_of(self.due_day, zone).or(self.due_time);
        [due, self.ballot_due_time, self.expire_time].into_iter().flatten().min()
    }

    /// Adds the reasons of its review, as far as the caller may read them.
    pub async fn with_review_reasons(mut self, node: &Node) -> Result<Self, CallError> {
        if self.kind == Some(ApprovalKind::Review) {
            self.review_reasons = ReviewReasons::of_approval(node, &self.id).await?.map(Box::new);
        }
        Ok(self)
    }

    /// Whether it waits, and the node has said that approving it would carry nothing out.
    pub fn is_futile(&self) -> bool {
        let is_overtaken = |details: &Details| {
            !details.changed_since.is_empty() || details.ballot_closed.is_some() || details.voted_since.is_some()
        };
        self.state == ApprovalState::Pending
            && (self.has_lapsed() || self.consequences.is_refused() || self.details.as_ref().is_some_and(is_overtaken))
    }

    /// The motion that it tables or answers, while it waits.
    pub fn pending_motion(&self) -> Option<&Motion> {
        self.act.as_ref().filter(|_| self.state == ApprovalState::Pending)?.motion.as_ref()
    }

    /// What it takes back from one party. `None` for any other action, and without details.
    pub fn take_back(&self) -> Option<&TakeBack> {
        match &self.details.as_ref()?.action {
            Action::Recall(RecallAction::TakeBack(take_back)) => Some(take_back),
            _ => None,
        }
    }

    pub(crate) fn read(response: tonic::Response<v1::Approval>) -> Result<Self, CallError> {
        response.into_inner().try_into()
    }

    /// Whether this person requested it, in any role.
    pub fn is_by(&self, person: &SpiffeId) -> bool {
        self.author.is_same_person(person)
    }

    /// Whether it is pending, and can no longer be approved.
    pub fn has_lapsed(&self) -> bool {
        !self.lapse_reason.is_empty()
    }

    /// Whether it waits again, and other nodes may hold what an earlier attempt has sent to the members' log.
    pub fn may_be_submitted(&self) -> bool {
        self.state == ApprovalState::Pending && self.outcome.is_some() && self.goes_to_log()
    }

    /// See [`ApprovalKind::goes_to_log`].
    pub fn goes_to_log(&self) -> bool {
        self.kind.is_some_and(ApprovalKind::goes_to_log)
    }

    /// Whether the author withdrew the request.
    pub fn is_withdrawn(&self) -> bool {
        self.decided_by.as_ref().is_some_and(|decided_by| self.is_by(decided_by))
    }

    /// The record that it is about, if it is about one.
    pub fn record(&self) -> Option<RecordId> {
        self.resource.parse().ok()
    }

    /// The ballot that it acts on, unless it is about a record too.
    pub fn ballot(&self) -> Option<BallotId> {
        self.resource.parse().ok()
    }

    /// Whether the node sent details that this client cannot read. An approver must then be shown all of `details_json`.
    pub fn has_unknown_details(&self) -> bool {
        self.details.is_none() && self.details_json.is_some()
    }

    pub fn needs_signature(&self) -> bool {
        self.to_sign.is_some() || (self.set.is_some() && self.signatures_needed > 0)
    }

    /// The command that people must sign, after checking it. `None` if no signature is required, and for a set.
    pub fn to_sign(&self, node: &Node) -> Result<Option<ToSign>, InvalidToSign> {
        self.to_sign.as_ref().map(|to_sign| signing::read(node, to_sign, self.tabled.as_ref())).transpose()
    }

    /// SHA-256 of what people must sign. Empty if no signature is required.
    pub fn digest_to_sign(&self) -> String {
        self.to_sign.as_ref().map(|to_sign| Hex32(sha256(&to_sign.payload)).to_string()).unwrap_or_default()
    }

    /// Whether a command tables exactly this motion and this text, with the salt that the node chose for this approval.
    pub fn tables(&self, command: &Command, motion: &Motion, text: &impl Serialize) -> bool {
        let salt = self.tabled.as_ref().and_then(|tabled| tabled.text.as_ref()?.salt.as_slice().try_into().ok());
        let digest = salt.map(|salt| PublicText { salt: Hex32(salt), bytes: canonical::to_vec(text) }.digest());
        matches!(command, Command::Table(table) if table.motion == *motion && Some(table.public_part) == digest)
    }

    /// Like [`Self::tables`], for a proposal as it was before the request, in which its links may have got the numbers of their entries.
    pub fn tables_proposal(&self, command: &Command, motion: &Motion, text: &PublicPart) -> bool {
        let tabled = self.tabled.as_ref().and_then(|tabled| PublicPart::from_json(&tabled.text.as_ref()?.text).ok());
        let mut text = text.clone();
        if let Some(links) = tabled.map(|it| it.subject.links).filter(|links| are_numbered(&text.subject.links, links))
        {
            text.subject.links = links;
        }
        self.tables(command, motion, &text)
    }

    /// Whether a command withdraws the ballot on this proposal. The node chooses the ballot, so its tabling command is checked.
    pub fn withdraws(&self, node: &Node, command: &Command, proposal: RecordId) -> bool {
        let Command::Withdraw(withdraw) = command else { return false };
        TabledCommand::read(node, withdraw.ballot, self.tabled.as_ref()).is_ok_and(|it| it.proposal() == Some(proposal))
    }
}

fn english_or_empty<S: Serializer>(outcome: &Option<Coded<Outcome>>, serializer: S) -> Result<S::Ok, S::Error> {
    serializer.serialize_str(outcome.as_ref().map_or("", |outcome| &outcome.english))
}

/// Which approvals are listed. By default, all that nobody has decided.
#[derive(Debug, Clone, Default)]
pub struct ApprovalFilter {
    /// Whether to include approvals that are already decided.
    pub decided: bool,
    /// Selects the approvals about this [resource](Approval::resource) or record.
    pub about: Option<String>,
}

/// An entry or an open ballot that seems to be about the subject of a proposal. `name` is the subject's name there.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum ListedAlready {
    Entry { id: EntryId, name: String },
    Ballot { id: BallotId, name: String },
}

impl TryFrom<v1::ListedAlready> for ListedAlready {
    type Error = CallError;

    fn try_from(v1::ListedAlready { entry, ballot, name }: v1::ListedAlready) -> Result<Self, CallError> {
        Ok(match parse_optional("listed_already.entry", &entry)? {
            Some(id) => Self::Entry { id, name },
            None => Self::Ballot { id: parse("listed_already.ballot", &ballot)?, name },
        })
    }
}

impl TryFrom<v1::Approval> for Approval {
    type Error = CallError;

    fn try_from(approval: v1::Approval) -> Result<Self, CallError> {
        let has_outcome = approval.outcome_code.is_some() || !approval.outcome.is_empty();
        let state = approval.state().into();
        let mut details = read_details(&approval.details, &approval.supplies, approval.obstacles);
        for (planned, stop) in details.iter_mut().flat_map(|it| &mut it.erasures).zip(&approval.erasure_stops) {
            planned.stop = stop.parse().ok();
        }
        Ok(Self {
            id: parse("id", &approval.id)?,
            kind: approval.kind.parse().ok(),
            state,
            author: parse("author", &approval.author)?,
            create_time: instant(approval.create_time.as_ref()),
            ballot_due_time: instant(approval.ballot_due_time.as_ref()),
            review_reasons: None,
            due_time: instant(approval.due_time.as_ref()),
            due_day: parse_optional("due_day", &approval.due_day)?,
            expire_time: instant(approval.expire_time.as_ref()),
            decided_by: parse_optional("decided_by", &approval.decided_by)?,
            lapse_reason: approval.lapse_reason,
            late_effect: parse_optional("late_effect", &approval.late_effect)?,
            decide_time: instant(approval.decide_time.as_ref()),
            outcome: has_outcome.then(|| Coded::read(approval.outcome_code, approval.outcome)),
            details_json: document_json(&approval.details),
            command: approval.to_sign.as_ref().and_then(|to_sign| document_json(&to_sign.payload)),
            signatures_needed: approval.signatures_needed,
            signed_by: approval.signed_by,
            set: approval.set.map(Into::into),
            banner: approval.act.as_ref().map(|act| act.banner.clone()).unwrap_or_default(),
            act: approval.act.and_then(read_act),
            details,
            etag: approval.etag,
            pages: approval.pages,
            listed_already: approval.listed_already.into_iter().map(TryInto::try_into).collect::<Result<_, _>>()?,
            omissions: Vec::new(),
            cautions: read_cautions(approval.warnings.iter().flat_map(|it| it.cautions.clone())),
            warnings: read_warnings(&approval.warnings.unwrap_or_default())?,
            consequences: Consequences::read(approval.consequences),
            to_sign: approval.to_sign,
            tabled: approval.tabled,
            kind_name: approval.kind,
            summary: approval.summary,
            resource: approval.resource,
        })
    }
}

pub(super) fn read_details(json: &[u8], supplies: &[u8], obstacles: Vec<v1::ApprovalObstacles>) -> Option<Details> {
    let mut details = Details { supplies: MergerInputs::from_bytes(supplies)?, ..Details::from_json(json)? };
    for (reached, obstacles) in details.reaches.iter_mut().zip(obstacles) {
        let raw = |code: v1::Code| RawCode { code: code.code, arguments: code.arguments };
        reached.missing_codes = obstacles.codes.into_iter().map(raw).collect();
        reached.widens = obstacles.widens;
        reached.from = obstacles.from.map(crate::wire::effective_time);
    }
    Some(details)
}

fn read_act(act: v1::ApprovalAct) -> Option<Act> {
    Some(Act {
        kind: ActKind::from_parts(act.kind.parse().ok()?, &act.word)?,
        parties: parse_all("parties", &act.parties).ok()?,
        entry: parse_optional("entry", &act.entry).ok()?,
        motion: (!act.motion.is_empty()).then(|| canonical::from_slice(&act.motion)).transpose().ok()?,
        records: act.records.try_into().ok()?,
        intended_use: parse_optional("intended_use", &act.intended_use).ok()?,
        title: Coded::read(act.title_code, String::new()).code,
        subject: act.subject,
    })
}

pub(super) fn read_cautions(wire: impl IntoIterator<Item = v1::Caution>) -> Vec<Coded<CautionCode>> {
    wire.into_iter().map(|it| Coded::read(it.code, it.message)).collect()
}

fn read_warnings(warnings: &v1::ApprovalWarnings) -> Result<Vec<ApprovalWarning>, CallError> {
    let parties = parse_all("warnings.lose_earlier", &warnings.lose_earlier)?;
    let shortened = (!parties.is_empty()).then_some(ApprovalWarning::ShareShortened(parties));
    let (count, entries) =
        (warnings.names_in_links_count as usize, parse_all("warnings.still_named_in", &warnings.still_named_in)?);
    let gone = parse_all("warnings.gone", &warnings.gone)?;
    let all = [
        warnings.superseded.then_some(ApprovalWarning::Superseded),
        (!gone.is_empty()).then_some(ApprovalWarning::Gone(gone)),
        warnings.typed_date.then_some(ApprovalWarning::TypedDate),
        shortened,
        (count > 0).then(|| ApprovalWarning::NamesInLinks { count, first: warnings.names_in_links.clone() }),
        (!entries.is_empty()).then_some(ApprovalWarning::StillNamed(entries)),
    ];
    Ok(all.into_iter().flatten().collect())
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    fn wire() -> v1::Approval {
        let author = "spiffe://fr.comity.example/operator/desk-1".to_owned();
        v1::Approval { id: "A-7K3M9QXT".into(), kind: "recall".into(), author, ..Default::default() }
    }

    #[test]
    fn an_outcome_without_a_known_code_keeps_its_english() {
        let read = |code: Option<&str>| {
            let outcome_code = code.map(|code| v1::Code { code: code.to_owned(), ..Default::default() });
            Approval::try_from(v1::Approval { outcome: "text".into(), outcome_code, ..wire() }).unwrap()
        };
        assert_eq!(read(Some("WITHDRAWN")).outcome.unwrap().code, Some(Outcome::Withdrawn));
        for approval in [read(None), read(Some("NEWER"))] {
            assert_eq!(json!(approval)["outcome"], "text");
            assert_eq!(approval.outcome.unwrap().code, None);
        }
        let pending = json!(Approval::try_from(wire()).unwrap());
        assert_eq!((&pending["outcome"], &pending["decided_by"]), (&json!(""), &json!("")));
    }

    #[test]
    fn details_that_cannot_be_read_are_kept_whole() {
        let action = json!({ "hold_copy": { "record": "FR-P-0000000000000000" } });
        for (details, is_unknown) in [
            (action.clone(), false),
            (json!({ "action": action }), false),
            (json!({ "action": action, "also": 1 }), true),
        ] {
            let approval = Approval::try_from(v1::Approval { details: details.to_string().into(), ..wire() }).unwrap();
            assert_eq!((approval.has_unknown_details(), &json!(approval)["details"]), (is_unknown, &details));
        }
        assert!(!Approval::try_from(wire()).unwrap().has_unknown_details());
    }

    #[test]
    fn an_act_that_is_known_only_in_part_is_left_out_and_its_marking_kept() {
        let vote = || v1::ApprovalAct {
            kind: "vote".into(),
            word: "no".into(),
            banner: "SECRET".into(),
            ..Default::default()
        };
        let read = |act| Approval::try_from(v1::Approval { act: Some(act), ..wire() }).unwrap();
        assert!(read(vote()).act.is_some());
        for newer in [
            v1::ApprovalAct { word: "veto".into(), ..vote() },
            v1::ApprovalAct { motion: br#"{"dissolve":{}}"#.to_vec(), ..vote() },
            v1::ApprovalAct { intended_use: "sale".into(), ..vote() },
        ] {
            let approval = read(newer);
            assert_eq!((approval.act, approval.banner.as_str()), (None, "SECRET"));
        }
    }

    #[test]
    fn a_subject_without_an_entry_is_in_a_ballot() {
        let read = |entry: &str, ballot: &str| {
            ListedAlready::try_from(v1::ListedAlready {
                entry: entry.into(),
                ballot: ballot.into(),
                name: "DOE".into(),
            })
        };
        assert!(matches!(read("CW-2026-0001", ""), Ok(ListedAlready::Entry { .. })));
        assert!(matches!(read("", &"7f".repeat(32)), Ok(ListedAlready::Ballot { .. })));
        assert_eq!(read("", "7f"), Err(CallError::InvalidAnswer { field: "listed_already.ballot" }));
    }
}

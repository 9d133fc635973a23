//! Finds a ballot, and shows it with its text.

use comity_consensus::MissingSegment;
use comity_core::list::{Ballot, BallotId, Refusal};
use comity_core::messages::reason::Reason;
use comity_core::{Envelope, FieldProblem};

use crate::ballots::reading::BallotReader;
use crate::ballots::{BallotView, TabledBytes, subject_name};
use crate::boxed::boxed;
use crate::error::{AppError, InternalError};
use crate::records::short;

impl BallotReader {
    /// A ballot by its id, or by the first digits of exactly one.
    pub(crate) fn ballot(&self, digits: &str) -> Result<Ballot, AppError> {
        let is_prefix = (4..=64).contains(&digits.len()) && digits.bytes().all(|b| b.is_ascii_hexdigit());
        if !is_prefix {
            let problem = "expected a ballot's id, or at least its first 4 digits";
            return Err(comity_core::Violations::one("ballot", FieldProblem::invalid(problem)).into());
        }
        let found: Vec<Ballot> = self
            .consensus
            .read(|list| list.ballots_with_prefix(&digits.to_ascii_lowercase(), 2).into_iter().cloned().collect());
        match found.as_slice() {
            [] => Err(AppError::NotFound("ballot")),
            [ballot] => Ok(ballot.clone()),
            _ => {
                let problem = format!("several ballots begin with {digits}: give more digits");
                Err(comity_core::Violations::one("ballot", FieldProblem::Ambiguous.explained(problem)).into())
            }
        }
    }

    /// A ballot that can still be decided.
    pub(crate) fn open_ballot(&self, digits: &str) -> Result<Ballot, AppError> {
        let ballot = self.ballot(digits)?;
        if ballot.is_open() {
            return Ok(ballot);
        }
        let (ballot, state) = (ballot.id, ballot.state.to_string());
        Err(Refusal::BallotClosed { ballot, state }.into())
    }

    /// The same, by its whole id.
    pub(crate) fn still_open(&self, id: BallotId) -> Result<Ballot, AppError> {
        self.open_ballot(&id.to_string())
    }

    pub(crate) fn ensure_elector(&self, ballot: &Ballot) -> Result<(), AppError> {
        if ballot.electorate.contains(&self.members.member()) {
            Ok(())
        } else {
            Err(Refusal::NotInElectorate(self.members.member()).into())
        }
    }

    /// A ballot and its text.
    ///
    /// # Errors
    /// There is none.
    #[boxed]
    pub async fn ballot_view(&self, digits: &str) -> Result<BallotView, AppError> {
        let ballot = self.ballot(digits)?;
        let tabled = Some(self.tabled(&ballot).await?);
        Ok(BallotView { tabled, ..self.with_text(ballot).await? })
    }

    /// INVARIANT: nobody consents to or acknowledges a ballot whose text this node cannot show.
    pub(crate) async fn ensure_text(&self, ballot: &Ballot) -> Result<(), AppError> {
        if !self.agreed_list.public_bytes(ballot.public_part).await?.is_empty() {
            return Ok(());
        }
        Err(text_missing())
    }

    /// The bytes from which a ballot's id is computed.
    pub(crate) async fn tabled(&self, ballot: &Ballot) -> Result<TabledBytes, AppError> {
        let missing =
            || InternalError::Corrupt { what: "command log", problem: format!("no log entry {}", ballot.leaf) };
        let envelope = match self.consensus.envelope(ballot.leaf).await {
            Err(error) if MissingSegment::of(&error).is_some() => {
                let problem = "this node is still fetching the command that tabled this ballot: try again later".into();
                return Err(AppError::Precondition { reason: Reason::TextMissing, problem });
            }
            read => read.map_err(InternalError::List)?.ok_or_else(missing)?,
        };
        let envelope = Envelope::from_bytes(&envelope)
            .map_err(|e| InternalError::Corrupt { what: "command log", problem: e.to_string() })?;
        let text = self.consensus.public_text(ballot.public_part).await.map_err(InternalError::List)?;
        Ok(TabledBytes { payload: envelope.payload, text })
    }

    /// Ballots tabled before leaf `below` of the command log, newest first. New ballots do not shift later pages.
    ///
    /// # Errors
    /// The list's storage cannot be read.
    #[boxed]
    pub async fn ballots(
        &self,
        open_only: bool,
        below: Option<u64>,
        limit: usize,
    ) -> Result<Vec<BallotView>, AppError> {
        let ballots: Vec<Ballot> = self.consensus.read(|list| {
            if open_only {
                let is_wanted = |ballot: &&Ballot| below.is_none_or(|below| ballot.leaf < below);
                list.open_ballots().rev().filter(is_wanted).take(limit).cloned().collect()
            } else {
                self.order.below(list, below, limit)
            }
        });
        let mut views = Vec::with_capacity(ballots.len());
        for ballot in ballots {
            views.push(self.with_text(ballot).await?);
        }
        Ok(views)
    }

    pub(crate) async fn with_text(&self, ballot: Ballot) -> Result<BallotView, AppError> {
        let text = self.agreed_list.public_bytes(ballot.public_part).await?;
        let subject = self.subject_of(&ballot, &text).await?;
        let (list_time, unheard) = self.consensus.read(|list| (list.list_time(), list.unheard_on(&ballot)));
        let is_annulled = self.consensus.read(|list| comity_core::list::is_ballot_of_annulled(list, &ballot));
        let is_former = ballot.is_open() && self.consensus.read(|list| list.former_entry(&ballot.motion).is_some());
        Ok(BallotView { ballot, text, tabled: None, subject, list_time, unheard, is_annulled, is_former })
    }

    /// The subject's name from the ballot's text, or else from its entry. The text of a ballot that was not adopted is
    /// erased.
    pub(super) async fn subject_of(&self, ballot: &Ballot, text: &[u8]) -> Result<String, AppError> {
        let is_named = ballot.motion.has_subject() && !text.is_empty();
        let entry = ballot.motion.entry().filter(|_| !is_named);
        let Some(entry) = entry else { return Ok(subject_name(text)) };
        let digest = self.consensus.read(|list| list.entry(entry).map(|entry| entry.public_part));
        match digest {
            Some(digest) => Ok(subject_name(&self.agreed_list.public_bytes(digest).await?)),
            None => Ok(String::new()),
        }
    }

    /// What a ballot is about, in words: `list DOE, Ada (ballot 0123456789)`.
    pub(crate) async fn about(&self, ballot: &Ballot) -> Result<String, AppError> {
        let text = self.agreed_list.public_bytes(ballot.public_part).await?;
        let subject = self.subject_of(ballot, &text).await?;
        let subject = if subject.is_empty() { subject } else { format!(", {subject}") };
        Ok(format!("{}{subject} (ballot {})", ballot.motion, short(&ballot.id.to_string())))
    }
}

pub(crate) fn text_missing() -> AppError {
    let problem = "the text of this ballot has not come yet, so that nobody can read what they would consent to: this node asks \
                   the others for it, try again in a moment";
    AppError::Precondition { reason: Reason::TextMissing, problem: problem.into() }
}

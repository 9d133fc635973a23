//! Tabling motions that have no proposal, and withdrawing ballots.

use comity_core::action::CommandAction;
use comity_core::approval::Attention;
use comity_core::list::{Motion, Refusal, Statement};
use comity_core::reason::Reason;
use comity_core::{FieldProblem, SpiffeId, Violations};

use crate::action::Asked;
use crate::ballots::Ballots;
use crate::boxed::boxed;
use crate::error::AppError;
use crate::fresh;

impl Ballots {
    /// Asks that this member table a motion.
    ///
    /// # Errors
    /// The motion is invalid, needs a proposal, or cannot be carried out in the current state.
    #[boxed]
    pub async fn ask_motion(&self, author: &SpiffeId, motion: &[u8], statement: String) -> Result<Asked, AppError> {
        let motion: Motion = comity_core::canonical::from_slice(motion)
            .map_err(|e| Violations::one(format!("motion_json.{}", e.path), FieldProblem::invalid(e.problem)))?;
        if motion.has_subject() {
            let problem = "a listing or an amendment comes from a proposal: table that";
            return Err(Violations::one("motion_json", FieldProblem::invalid(problem)).into());
        }
        Statement::from_json(&comity_core::canonical::to_vec(&Statement { statement: statement.clone() }))?;
        self.consensus.read(|list| match list.enactable(&motion) {
            Err(Refusal::EntryOffTheList { entry, status }) if motion.annuls() && list.is_only_delisted(&entry) => {
                let status =
                    format!("{status}, and can be annulled once the members have raised the rules to version 4");
                Err(Refusal::EntryOffTheList { entry, status })
            }
            checked => checked,
        })?;
        self.ensure_way_is_free(&motion)?;
        self.ensure_merger_clears_nobody(&motion).await?;
        self.agreed_list.ensure_erasure_brings_nothing_back(&motion).await?;
        if let Motion::Suspend { target } | Motion::Expel { target } = &motion
            && *target == self.members.member()
        {
            return Err(Violations::one(
                "motion_json",
                FieldProblem::OwnMember { party: self.members.member() }
                    .explained("is about this member itself: another member tables it"),
            )
            .into());
        }
        let warning = match &motion {
            Motion::Delist { ground, .. } if ground.annuls() => {
                ". The entry's text is erased, but this statement stays public for ever, so it should not name the subject"
            }
            Motion::EraseTexts { .. } => ". This statement is published, so it should not repeat what is erased",
            _ => "",
        };
        let summary = format!("table a motion: {motion}{warning}");
        let (command_id, salt) = (fresh::command_id()?, fresh::salt()?);
        Ok(Asked::new(author, CommandAction::Motion { motion, statement, command_id, salt }, summary, None))
    }

    /// The open ballot that keeps a motion from being tabled.
    pub(super) fn other_ballot(&self, motion: &Motion) -> Option<Attention> {
        self.consensus.read(|list| {
            let (ballot, proposer, motion) =
                list.ballot_in_the_way(motion).map(|it| (it.id, it.proposer, Box::new(it.motion.clone())))?;
            Some(Attention::OtherBallotOpen { ballot, proposer, motion })
        })
    }

    pub(super) fn ensure_way_is_free(&self, motion: &Motion) -> Result<(), AppError> {
        match self.other_ballot(motion) {
            None => Ok(()),
            Some(Attention::OtherBallotOpen { ballot, motion: other, .. }) if *other == *motion => {
                Err(Refusal::AlreadyTabled(ballot).into())
            }
            Some(other) => Err(AppError::Precondition { reason: Reason::OtherBallotOpen, problem: other.to_string() }),
        }
    }

    /// Asks that this member take back what it tabled.
    ///
    /// # Errors
    /// There is no such ballot, it is decided, or another member tabled it.
    #[boxed]
    pub async fn ask_withdraw(&self, author: &SpiffeId, ballot: &str) -> Result<Asked, AppError> {
        let ballot = self.open_ballot(ballot)?;
        let action = self.check_withdrawal(&ballot)?;
        Ok(Asked::new(author, action, format!("withdraw: {}", self.about(&ballot).await?), None))
    }

    /// The action that withdraws an open ballot, alone or in a set.
    pub(super) fn check_withdrawal(&self, ballot: &comity_core::list::Ballot) -> Result<CommandAction, AppError> {
        if ballot.proposer != self.members.member() {
            return Err(Refusal::NotTheProposer { ballot: ballot.id, proposer: ballot.proposer }.into());
        }
        let (proposal, ballot, command_id) = (ballot.proposal(), ballot.id, fresh::command_id()?);
        Ok(CommandAction::Withdraw { proposal, ballot, command_id })
    }
}

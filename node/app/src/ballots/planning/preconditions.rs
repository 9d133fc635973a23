//! What the members' list must say, for this member to send each kind of command.

use comity_core::approvals::action::CommandAction;
use comity_core::approvals::approval::CautionCode;
use comity_core::list::{
    AttachedMeasure, Ballot, BallotId, CommandId, Entry, EntryId, EntryStatus, Measure, MeasureId, Motion, Refusal,
    SilenceState,
};
use comity_core::messages::reason::Reason;
use comity_core::{MemberId, RecordId};

use crate::ballots::planning::BallotPlanner;
use crate::ballots::proposals::motion_of;
use crate::error::AppError;

impl BallotPlanner {
    /// The part of a command's plan for which only the members' list is read.
    pub(crate) fn check_on_list(&self, action: &CommandAction) -> Result<(), AppError> {
        match action {
            CommandAction::Table { proposal, amends, .. } => self.check_new_ballot(*proposal, amends.as_ref()),
            CommandAction::Motion { motion, .. } => self.check_motion(motion),
            CommandAction::Vote { ballot, replaces, .. } => self.check_vote(*ballot, *replaces),
            CommandAction::Withdraw { ballot, .. } => self.check_withdrawal(*ballot),
            CommandAction::Hold { ballot, .. } => self.check_hold(*ballot),
            CommandAction::ExtendHold { ballot, holder, .. } => self.check_extension(*ballot, *holder),
            CommandAction::LiftHold { ballot, .. } => self.check_lifting(*ballot),
            CommandAction::Object { ballot, .. } => self.silent_ballot(*ballot).map(drop),
            CommandAction::AttachMeasure { entry, measure, .. } => self.check_attachment(entry, &measure.id),
            CommandAction::EndMeasure { entry, measure, .. } => self.measure_to_end(entry, measure).map(drop),
            CommandAction::Review { entry, .. } => self.listed_entry(entry).map(drop),
            CommandAction::Keys { .. } => Ok(()),
        }
    }

    pub(super) fn check_new_ballot(&self, proposal: RecordId, amends: Option<&EntryId>) -> Result<(), AppError> {
        if let Some(ballot) = self.record_reader.ballot_of(proposal) {
            return Err(Refusal::AlreadyTabled(ballot).into());
        }
        self.check_motion(&motion_of(proposal, amends.cloned()))
    }

    fn check_motion(&self, motion: &Motion) -> Result<(), AppError> {
        self.consensus.read(|list| match list.enactable(motion) {
            Err(Refusal::EntryOffTheList { entry, status }) if motion.annuls() && list.is_only_delisted(&entry) => {
                let status =
                    format!("{status}, and can be annulled once the members have raised the rules to version 4");
                Err(Refusal::EntryOffTheList { entry, status })
            }
            checked => checked,
        })?;
        self.ensure_way_is_free(motion)
    }

    /// The open ballot that keeps a motion from being tabled.
    pub(crate) fn other_ballot(&self, motion: &Motion) -> Option<CautionCode> {
        self.consensus.read(|list| {
            let other = list.ballot_in_the_way(motion)?;
            let motion = Box::new(other.motion.clone());
            Some(CautionCode::OtherBallotOpen { ballot: other.id, proposer: other.proposer, motion })
        })
    }

    fn ensure_way_is_free(&self, motion: &Motion) -> Result<(), AppError> {
        match self.other_ballot(motion) {
            None => Ok(()),
            Some(CautionCode::OtherBallotOpen { ballot, motion: other, .. }) if *other == *motion => {
                Err(Refusal::AlreadyTabled(ballot).into())
            }
            Some(other) => Err(AppError::Precondition { reason: Reason::OtherBallotOpen, problem: other.to_string() }),
        }
    }

    fn check_withdrawal(&self, ballot: BallotId) -> Result<(), AppError> {
        let proposer = self.reader.still_open(ballot)?.proposer;
        if proposer != self.members.member() {
            return Err(Refusal::NotTheProposer { ballot, proposer }.into());
        }
        Ok(())
    }

    /// Checks that this member can vote, and that its present vote, if it has one, is the one to be replaced.
    fn check_vote(&self, ballot: BallotId, replaces: Option<CommandId>) -> Result<(), AppError> {
        let ballot = self.reader.still_open(ballot)?;
        self.reader.ensure_elector(&ballot)?;
        let member = self.members.member();
        let Some(vote) = ballot.votes.get(&member).filter(|vote| Some(vote.command) != replaces) else { return Ok(()) };
        Err(Refusal::AlreadyVoted { member, choice: vote.choice.to_string(), command: vote.command }.into())
    }

    /// An open ballot under the silence procedure, with this member in its electorate.
    fn silent_ballot(&self, id: BallotId) -> Result<Ballot, AppError> {
        let ballot = self.reader.still_open(id)?;
        self.reader.ensure_elector(&ballot)?;
        silence(&ballot)?;
        Ok(ballot)
    }

    fn check_hold(&self, ballot: BallotId) -> Result<(), AppError> {
        let member = self.members.member();
        if silence(&self.silent_ballot(ballot)?)?.holds.contains_key(&member) {
            return Err(Refusal::HoldSpent(member).into());
        }
        Ok(())
    }

    fn check_extension(&self, ballot: BallotId, holder: MemberId) -> Result<(), AppError> {
        let ballot = self.silent_ballot(ballot)?;
        let by = self.members.member();
        let hold = silence(&ballot)?.standing_holds().find(|(member, _)| *member == holder).map(|(_, hold)| hold);
        let problem = match hold.ok_or(Refusal::NoHold(holder))? {
            _ if holder == by => "a member's own hold is extended by the others",
            hold if hold.extended => "the hold was already extended: that is possible only once",
            hold if hold.extension_by.contains(&by) => "has consented to the extension already",
            _ => return Ok(()),
        };
        Err(Refusal::Extension { by, problem }.into())
    }

    fn check_lifting(&self, ballot: BallotId) -> Result<(), AppError> {
        let member = self.members.member();
        if silence(&self.silent_ballot(ballot)?)?.standing_holds().any(|(holder, _)| holder == member) {
            return Ok(());
        }
        Err(Refusal::NoHold(member).into())
    }

    pub(crate) fn known_entry(&self, id: &EntryId) -> Result<Entry, AppError> {
        self.consensus.read(|list| list.entry(id).cloned()).ok_or(AppError::NotFound("entry"))
    }

    pub(crate) fn listed_entry(&self, id: &EntryId) -> Result<Entry, AppError> {
        let entry = self.known_entry(id)?;
        let status = match &entry.status {
            EntryStatus::Listed => return Ok(entry),
            EntryStatus::Delisted { ground, .. } => format!("delisted ({ground})"),
            EntryStatus::Merged { into, .. } => format!("merged into {into}"),
        };
        Err(Refusal::EntryOffTheList { entry: id.clone(), status }.into())
    }

    fn check_attachment(&self, entry: &EntryId, id: &MeasureId) -> Result<(), AppError> {
        self.listed_entry(entry)?;
        let member = self.members.member();
        if self.consensus.read(|list| list.is_measure_id_used(member, id)) {
            return Err(Refusal::MeasureIdUsed { member, id: id.clone() }.into());
        }
        Ok(())
    }

    /// This member's measure on an entry, if it can be ended there.
    pub(crate) fn measure_to_end(&self, entry: &EntryId, id: &MeasureId) -> Result<Measure, AppError> {
        let known = self.known_entry(entry)?;
        if let EntryStatus::Merged { into, .. } = &known.status {
            let status = format!("merged into {into}, where its measures stand now");
            return Err(Refusal::EntryOffTheList { entry: entry.clone(), status }.into());
        }
        Ok(own_measure(&known, self.members.member(), id)?.measure.clone())
    }
}

pub(crate) fn silence(ballot: &Ballot) -> Result<&SilenceState, AppError> {
    Ok(ballot.silence().ok_or(Refusal::NoSilence(ballot.id))?)
}

/// Finds a member's measure that has not been ended. The id's letter case is ignored if only one measure matches.
fn own_measure<'a>(entry: &'a Entry, member: MemberId, id: &MeasureId) -> Result<&'a AttachedMeasure, Refusal> {
    let own: Vec<&AttachedMeasure> = entry.unended().filter(|attached| attached.member == member).collect();
    let exact = own.iter().copied().find(|attached| attached.measure.id == *id);
    let mut alike = own.iter().copied().filter(|it| it.measure.id.as_str().eq_ignore_ascii_case(id.as_str()));
    match (exact, alike.next(), alike.next()) {
        (Some(found), ..) | (None, Some(found), None) => Ok(found),
        _ => Err(Refusal::NoMeasure { member, id: id.clone() }),
    }
}

//! One person acknowledges a batch of ballots.

use comity_core::SpiffeId;
use comity_core::approvals::approval::LeftOut;
use comity_core::list::tabled_together::BallotClass;
use comity_core::list::{CommandId, Refusal};
use comity_core::messages::reason::Reason;
use comity_core::signatures::dsse::EnvelopeSignature;

use crate::ballots::left_out::{distinct, ensure_class, left_out};
use crate::ballots::reading::named::NamedBallot;
use crate::ballots::reading::views::text_missing;
use crate::ballots::requests::BallotRequests;
use crate::ballots::submission::commands::UnsignedCommand;
use crate::boxed::boxed;
use crate::error::AppError;

#[derive(Debug, Clone)]
pub struct BallotToAcknowledge {
    /// Its id, or the first digits.
    pub ballot: String,
    pub signed: Option<(CommandId, EnvelopeSignature)>,
}

#[derive(Debug, Clone, Default)]
pub struct Acknowledgements {
    /// The id and the subject's name of each ballot that is acknowledged now, in the order of the request.
    pub acknowledged: Vec<(String, String)>,
    pub left_out: Vec<LeftOut>,
}

impl BallotRequests {
    /// Acknowledges ballots of one class. Doing so twice changes nothing.
    ///
    /// # Errors
    /// They are none or too many, a signature is invalid, or all are missing: then nothing is done. Too few nodes answer: then some may be
    /// acknowledged.
    #[boxed]
    pub async fn acknowledge_ballots(
        &self,
        who: &SpiffeId,
        ballots: Vec<BallotToAcknowledge>,
        class: BallotClass,
    ) -> Result<Acknowledgements, AppError> {
        let ballots = distinct("ballots", ballots, |it| self.reader.full_id(&it.ballot))?;
        self.agreed_list.read_barrier_for_batch().await?;
        let (ids, signatures): (Vec<_>, Vec<_>) = ballots.into_iter().map(|it| (it.ballot, it.signed)).unzip();
        let is_signed = signatures.iter().any(Option::is_some);
        let (mut results, mut commands) = (Vec::new(), Vec::new());
        for (named, signed) in self.reader.named_ballots(&ids).await?.into_iter().zip(signatures) {
            let NamedBallot { id, name, has_text, ballot } = named;
            let mut lacking = ballot.and_then(|ballot| {
                ensure_class(&ballot, class)?;
                match self.lacks_acknowledgement(&ballot)? {
                    true if !has_text => Err(text_missing()),
                    lacks => Ok(lacks.then_some(ballot)),
                }
            });
            if let Ok(Some(ballot)) = &lacking {
                match self.acknowledgement(who, ballot, signed) {
                    Ok((command, people)) => commands.push((results.len(), UnsignedCommand::from(command), people)),
                    // The person signed others, and could not check this one.
                    Err(error) if is_signed && error.reason() == Reason::SignatureMissing => lacking = Err(error),
                    Err(error) => return Err(error),
                }
            }
            results.push((id, name, lacking.err()));
        }
        let unsigned: Vec<_> = commands.iter().map(|(_, prepared, _)| &prepared.command).collect();
        self.submitter.get_ready_for(&unsigned).await?;
        let submitted = self.submitter.submit_all(commands).await;
        if let Some(error) = submitted.stopped {
            return Err(error);
        }
        for (index, result) in submitted.decided {
            if let Some((.., error)) = results.get_mut(index) {
                // If another person was faster, it is acknowledged, too.
                *error = result.err().filter(|error| !matches!(error, AppError::Refused(Refusal::Acknowledged(_))));
            }
        }
        let mut done = Acknowledgements::default();
        for (id, name, error) in results {
            match error {
                None => done.acknowledged.push((id, name)),
                Some(error) => done.left_out.push(left_out(&id, name, error)?),
            }
        }
        Ok(done)
    }
}

//! Whose cosignatures a command asks for in a list or an invitation, and what it says if they are too few.

#![allow(missing_docs, reason = "a name that says everything needs no comment")]

use std::path::Path;

use clap::Args;
use comity_core::list::export::{KnownSigners, KnownVoterRule, ListDigest, VerifiedList};
use comity_core::members::genesis::Genesis;
use comity_publish::INDEX;
use comity_system::known_lists::{VerifiedPositions, read_starting_point, starting_point_file};
use comity_verdict::{ListStanding, MaxAge, list as verdict};

use crate::failure::Failure;
use crate::output::Output;
use crate::session::Session;
use crate::verdicts::{ensure_reliable, note};

#[derive(Debug, Clone, Default, Args)]
pub struct ComparedOption {
    /// A digest, SIZE:ROOT, that a second member gave you through a separate channel. It is needed if too few of the voters that you
    /// know have countersigned; may be repeated
    #[arg(long, value_name = "DIGEST")]
    compared: Vec<ListDigest>,
}

#[derive(Debug, Clone, Copy, Default, Args)]
pub struct OlderOption {
    /// Use the list although this machine knows of a newer list
    #[arg(long)]
    allow_older: bool,
}

#[derive(Debug, Clone, Copy, Default, Args)]
pub struct MaxAgeOption {
    /// Accept a list that was countersigned up to so many days ago [default: 7]
    #[arg(long, value_name = "DAYS")]
    max_age: Option<u32>,
}

impl MaxAgeOption {
    /// The verdict on a list that was verified with `known`.
    pub fn standing(self, list: &VerifiedList, known: &KnownVoterRule) -> ListStanding {
        ListStanding::of(list, known, self.max_age.map(MaxAge).unwrap_or_default(), comity_system::now())
    }
}

impl ComparedOption {
    /// What a reader knows of a file that has its own genesis.
    pub fn with_memory(&self, session: &Session<'_>, genesis: &Genesis) -> KnownVoterRule {
        let memory = session.state_folder().map(|state| VerifiedPositions::of(&state, genesis).read());
        KnownVoterRule { memory: memory.unwrap_or_default(), ..KnownVoterRule::compared(self.compared.iter().copied()) }
    }

    /// What a reader knows of the file or folder `checked`. `genesis_file` may have a starting point beside it.
    pub fn known(
        &self,
        session: &mut Session<'_>,
        (genesis, genesis_file): (&Genesis, &Path),
        checked: &Path,
    ) -> Result<KnownVoterRule, Failure> {
        let mut known = self.with_memory(session, genesis);
        let file = starting_point_file(genesis_file);
        let shown = file.display();
        if is_within(&file, checked) {
            session.output.note(&format!("warning: {shown} is ignored, because it came with the list that is checked"));
            return Ok(known);
        }
        known.starting_point = read_starting_point(&file, genesis).map_err(|invalid| {
            Failure::error(format!("{shown}: {invalid}")).next("get the file again from a member, or remove it")
        })?;
        note(session.output, verdict::contradiction(&file, &known));
        Ok(known)
    }
}

/// Whether a file is in the folder that is checked, or in the published folder whose proof is.
fn is_within(file: &Path, checked: &Path) -> bool {
    let (Ok(file), Ok(checked)) = (file.canonicalize(), checked.canonicalize()) else { return false };
    let published = checked.parent().filter(|dir| checked.ends_with("proof.json") && dir.join(INDEX).exists());
    file.starts_with(published.unwrap_or(&checked))
}

impl OlderOption {
    /// Refuses a list that must not be used as the current one, unless `--allow-older` was given.
    pub fn check(self, dir: &Path, list: &VerifiedList, known: &KnownVoterRule) -> Result<(), Failure> {
        verdict::ensure_reaches_start(dir, list, known)?;
        if self.allow_older { Ok(()) } else { Ok(verdict::ensure_todays(dir, list)?) }
    }
}

/// Says what weakens the proof of a list.
pub fn warn(output: &mut Output, file: &Path, list: &VerifiedList) {
    note(output, verdict::caveats(file, list));
}

/// Fails unless a proven list can be relied on today. `consequence` ends the message.
pub fn ensure_confirmed(
    output: &mut Output,
    file: &Path,
    standing: &ListStanding,
    consequence: &str,
) -> Result<(), Failure> {
    let Some(doubt) = standing.doubts.first() else { return Ok(()) };
    note(output, verdict::further_doubts(standing));
    let message = format!("{}: NOT CONFIRMED: {doubt}{consequence}", file.display());
    ensure_reliable(standing.tone(), message, Some(doubt.advice()))
}

/// The voters of this list are the known ones next time. Without a state folder this only warns, so that such a machine
/// can still verify.
pub fn remember(session: &mut Session<'_>, genesis: &Genesis, list: &VerifiedList) {
    let changed = session.state_folder().and_then(|state| {
        let positions = VerifiedPositions::of(&state, genesis);
        let changed = positions.change(|memory| memory.remember(list));
        changed.map_err(|error| Failure::error(format!("{}: {error}", positions.folder().display())))
    });
    match changed {
        Err(problem) => session.output.note(&format!("warning: the verified list cannot be remembered: {problem}")),
        Ok(true) if !list.overruled.is_empty() => session.output.note("the contradicted list is forgotten"),
        Ok(_) => {}
    }
}

/// Tells a member whose own node made a file that others will refuse it.
pub fn warn_if_too_few(session: &mut Session<'_>, signers: Option<&KnownSigners>) {
    if let Some(signers) = signers.filter(|signers| !signers.are_enough()) {
        session.output.note(&format!(
            "warning: {signers}. Whoever knows only the founding file needs a trusted checkpoint: comity list \
             starting-point"
        ));
    }
}

//! Whose cosignatures a command asks for in a list or an invitation, and what it says if they are too few.

use std::collections::BTreeSet;
use std::path::Path;

use clap::Args;
use comity_client::known_lists::{StartingPoint, VerifiedPositions};
use comity_core::Timestamp;
use comity_core::export::{Known, KnownAs, KnownSigners, ListDigest, UnprovenExport, VerifiedList};
use comity_core::genesis::Genesis;
use comity_names::list_age;
use comity_publish::INDEX;

use crate::exit::Exit;
use crate::failure::Failure;
use crate::output::Output;
use crate::session::Session;

#[derive(Debug, Clone, Default, Args)]
pub(crate) struct ComparedOption {
    /// A digest, SIZE:ROOT, that a second member gave you through a separate channel. It is needed if too few of the voters that you
    /// know have cosigned; may be repeated
    #[arg(long, value_name = "DIGEST")]
    compared: Vec<ListDigest>,
}

#[derive(Debug, Clone, Copy, Default, Args)]
pub(crate) struct OlderOption {
    /// Use the folder although this machine knows of a newer list
    #[arg(long)]
    allow_older: bool,
}

impl ComparedOption {
    /// What a reader knows of a file that has its own genesis.
    pub(crate) fn with_memory(&self, session: &Session<'_>, genesis: &Genesis) -> Known {
        let memory = session.state_folder().map(|state| VerifiedPositions::of(&state, genesis).read());
        Known { memory: memory.unwrap_or_default(), ..Known::compared(self.compared.iter().copied()) }
    }

    /// What a reader knows of the file or folder `checked`. `genesis_file` may have a starting point beside it.
    pub(crate) fn known(
        &self,
        session: &mut Session<'_>,
        (genesis, genesis_file): (&Genesis, &Path),
        checked: &Path,
    ) -> Result<Known, Failure> {
        let (mut known, file) = (self.with_memory(session, genesis), StartingPoint::file(genesis_file));
        let shown = file.display();
        if is_within(&file, checked) {
            session.output.note(&format!("warning: {shown} is ignored, because it came with the list that is checked"));
            return Ok(known);
        }
        known.starting_point = StartingPoint::read(&file, genesis).map_err(|invalid| {
            Failure::error(format!("{shown}: {invalid}")).next("get the file again from a member, or remove it")
        })?;
        if known.starting_point.is_some_and(|start| known.memory.has(start) == Some(false)) {
            session.output.note(&format!(
                "warning: {shown} contradicts the list that this machine has verified. One of the two is forged: ask a \
                 second member for its digest, and give that with --compared"
            ));
        }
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
    /// For whatever acts on a list as today's.
    pub(crate) fn check(self, dir: &Path, list: &VerifiedList) -> Result<(), Failure> {
        let Some(older) = list.older.as_ref().filter(|_| !self.allow_older) else { return Ok(()) };
        Err(Failure::new(Exit::VerificationFailed, format!("{}: NOT TODAY'S LIST: {older}", dir.display())).next(
            "fetch the folder from a member, or add --allow-older to use this one. If a second member says that it is \
             today's, this machine took a forgery:  comity list forget --after DIGEST --genesis GENESIS",
        ))
    }
}

/// Says that a list is older or has annulled texts, and what its proof rests on if that is little.
pub(crate) fn warn(output: &mut Output, file: &Path, list: &VerifiedList) {
    let (file, signers) = (file.display(), &list.known_signers);
    if let Some(ListDigest { size, .. }) = list.overruled.last() {
        output.note(&format!(
            "warning: the compared digest contradicts the list that this machine verified, up to position {size}: \
             check what you did with that list"
        ));
    }
    let annulled = BTreeSet::from_iter(list.list.annulled_texts().into_values().map(ToString::to_string));
    if !annulled.is_empty() {
        output.note(&format!(
            "warning: {file} still has texts of what was annulled: {}. comity neither shows nor publishes them. Delete \
             this copy, tell whoever gave it to you, and fetch the list from a member",
            Vec::from_iter(annulled).join(", ")
        ));
    }
    if let Some(start) = list.unmet_start() {
        output.note(&format!(
            "warning: {file} does not continue your starting point with enough of its voters. It passes only because \
             this machine has verified a longer list, which may be forged. Compare its digest with a second member. If \
             they differ:  comity list forget --after {start}"
        ));
    }
    if let Some(older) = &list.older {
        output.note(&format!("warning: {file} is older: {older}. Its proof rests on {}", signers.share()));
    } else if signers.known_as == KnownAs::Founders {
        output.note(&format!(
            "this rests on the founders alone, of whom {} can forge a list: ask a member for a starting point",
            signers.needed
        ));
    }
}

/// A publisher or a mirror can hold back a newer list.
pub(crate) fn warn_if_old(output: &mut Output, file: &Path, list: &VerifiedList) {
    let now = comity_system::now();
    let day = |time: Timestamp| time.to_jiff().strftime("%F").to_string().parse().ok();
    if let Some(day) = list.fresh_as_of(now).and_then(day).filter(|day| list_age::is_old(*day, now)) {
        let age = format!("{} is of {day}, more than {} days old", file.display(), list_age::FRESH_DAYS);
        output.note(&format!("warning: {age}: fetch it again, from a second member if it stays so"));
    }
}

/// The voters of this list are the known ones next time. Without a state folder this only warns, so that such a machine
/// can still verify.
pub(crate) fn remember(session: &mut Session<'_>, genesis: &Genesis, list: &VerifiedList) {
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

/// For the verdict.
pub(crate) fn in_words(signers: &KnownSigners) -> String {
    let counts = signers.counts().map(|count| format!("{} cosigned ({} are needed)", count.share(), count.needed));
    Vec::from_iter(counts).join("; ")
}

/// Whether a digest from a second member would settle it.
pub(crate) fn needs_comparison(unproven: &UnprovenExport) -> bool {
    matches!(
        unproven,
        UnprovenExport::TooFewKnown(_)
            | UnprovenExport::OtherThanVerified(_)
            | UnprovenExport::OtherThanCompared(_)
            | UnprovenExport::OtherThanStartingPoint(_)
    )
}

/// Tells a member whose own node made a file that others will refuse it.
pub(crate) fn warn_if_too_few(session: &mut Session<'_>, signers: Option<&KnownSigners>) {
    if let Some(signers) = signers.filter(|signers| !signers.are_enough()) {
        session.output.note(&format!(
            "warning: {signers}. Whoever knows only the genesis needs a starting point: comity list starting-point"
        ));
    }
}

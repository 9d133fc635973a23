//! Whose cosignatures a command asks for in a list or an invitation, and what it says if they are too few.

use clap::Args;
use comity_client::known_lists::VerifiedPositions;
use comity_core::export::{Known, KnownSigners, ListDigest, UnprovenExport, VerifiedList};
use comity_core::genesis::Genesis;

use crate::session::Session;

#[derive(Debug, Clone, Default, Args)]
pub(crate) struct ComparedOption {
    /// A digest, SIZE:ROOT, that a second member gave you through a separate channel. It is needed if too few of the voters that you
    /// know have cosigned; may be repeated
    #[arg(long, value_name = "DIGEST")]
    compared: Vec<ListDigest>,
}

impl ComparedOption {
    pub(crate) fn known(&self, session: &Session<'_>, genesis: &Genesis) -> Known {
        if self.compared.is_empty() {
            session.known(genesis)
        } else {
            Known::Compared(self.compared.iter().copied().collect())
        }
    }
}

/// The voters of this list are the known ones next time. Without a state folder this only warns, so that such a machine can still verify.
pub(crate) fn remember(session: &mut Session<'_>, genesis: &Genesis, list: &VerifiedList) {
    let problem = match session.state_folder().map(|state| VerifiedPositions::of(&state, genesis)) {
        // INVARIANT: a list that fewer or older voters have proven never becomes what a newer list must continue.
        Ok(positions) if let Some(newest) = positions.newer_than_unknown(list) => {
            return session.output.note(&format!(
                "warning: this machine has verified a newer list, at position {}, and cannot tell whether this one is a part of it: use the newer one",
                newest.size
            ));
        }
        Ok(positions) => {
            positions.remember(list).err().map(|error| format!("{}: {error}", positions.folder().display()))
        }
        Err(failure) => Some(failure.to_string()),
    };
    if let Some(problem) = problem {
        session.output.note(&format!("warning: the verified list cannot be remembered: {problem}"));
    }
}

/// For the verdict.
pub(crate) fn in_words(signers: &KnownSigners) -> String {
    format!("{} cosigned ({} are needed)", signers.share(), signers.needed)
}

/// Whether a digest from a second member would settle it.
pub(crate) fn needs_comparison(unproven: &UnprovenExport) -> bool {
    matches!(
        unproven,
        UnprovenExport::TooFewKnown(_) | UnprovenExport::OtherThanVerified(_) | UnprovenExport::OtherThanCompared(_)
    )
}

/// Tells a member whose own node made a file that others will refuse it.
pub(crate) fn warn_if_too_few(session: &mut Session<'_>, signers: Option<&KnownSigners>) {
    if let Some(signers) = signers.filter(|signers| !signers.are_enough()) {
        session.output.note(&format!(
            "warning: {signers}. Whoever knows only the genesis needs its digest from a second member, for --compared"
        ));
    }
}

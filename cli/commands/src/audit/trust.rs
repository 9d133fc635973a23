//! The options that say whose signatures count, and the messages for checkpoints and bundles that are not proven.

use std::path::{Path, PathBuf};
use std::sync::Arc;

use clap::Args;
use comity_client::Node;
use comity_client::bundle::{BundleFault, Trust};
use comity_client::continuity::NotContinued;
use comity_client::heads::{UnverifiedHeads, VerifiedHeads, WrongSignatures};
use comity_client::list_export::NoList;
use comity_client::log_proof::Older;
use comity_core::audit::access::{Attested, LogRoster};
use comity_core::list::export::VerifiedList;
use comity_core::members::genesis::Genesis;
use comity_core::signatures::checkpoint::SignedCheckpoint;
use comity_offline::exit::Exit;
use comity_offline::failure::Failure;
use comity_offline::known_voters::{self, ComparedOption};
use comity_system::roster_files::read_genesis;

use super::heads::{fetch, read_note};
use super::remembered_heads::RememberedCheckpoint;
use crate::connection::refusal::CallContext;
use crate::connection::session::Session;
use crate::list::{proven, proven_file};

/// What to do about a bundle that too few cosigned.
pub(crate) const EXPORT_AGAIN: &str =
    "comity audit export again, when its peers have countersigned; or --accept-uncosigned";

/// Whose signatures count.
#[derive(Debug, Clone, Default, Args)]
pub(crate) struct TrustOptions {
    /// The founding file that bundles are verified against [default: that of the context]
    #[arg(long, value_name = "FILE")]
    genesis: Option<PathBuf>,
    /// An exported list, verified first; needed if members joined, left or changed keys since the founding file
    #[arg(long, value_name = "FILE")]
    list: Option<PathBuf>,
    /// Accept a checkpoint that too few other members have countersigned, relying on its own node's signature
    #[arg(long)]
    accept_uncosigned: bool,
}

impl TrustOptions {
    /// Options that require no cosignatures.
    pub(crate) fn without_cosignatures() -> Self {
        Self { accept_uncosigned: true, ..Self::default() }
    }

    /// Refuses `--genesis`, which applies only to a bundle.
    pub(crate) fn expect_no_genesis(&self) -> Result<(), Failure> {
        if self.genesis.is_none() {
            return Ok(());
        }
        Err(Failure::usage("--genesis is for a bundle: a node is verified by the founding file of its context")
            .next("comity audit verify BUNDLE --genesis FILE"))
    }

    pub(crate) fn read(&self, session: &mut Session<'_>) -> Result<Trust, Failure> {
        let path = match &self.genesis {
            Some(path) => path.clone(),
            None => {
                let context = session.context();
                context.map_err(|failure| failure.next("comity audit verify BUNDLE --genesis FILE"))?.1.genesis
            }
        };
        let genesis = Arc::new(read_genesis(&path)?);
        let roster = match &self.list {
            None => LogRoster::of_genesis(&genesis),
            Some(list) => verify_list(session, list, &genesis, &path)?.logs,
        };
        Ok(Trust { federation: genesis.federation(), roster })
    }

    /// Refuses a checkpoint with too few cosignatures, unless `--accept-uncosigned` was given.
    pub(crate) fn expect_witnesses(&self, what: &str, attested: &Attested, next: &str) -> Result<(), Failure> {
        if attested.is_witnessed() || self.accept_uncosigned {
            return Ok(());
        }
        Err(too_few_cosigners(what, attested, next))
    }

    /// Fetches and verifies a node's newest checkpoints. Also returns the older ones that its log must continue: those in `against`, in
    /// that order, and then the remembered one.
    pub(crate) async fn verified_heads(
        &self,
        session: &mut Session<'_>,
        node: &Node,
        against: &[PathBuf],
        remembered: &RememberedCheckpoint,
    ) -> Result<(VerifiedHeads, Vec<Older>), Failure> {
        let named = against.iter().map(|path| read_note(path)).collect::<Result<Vec<_>, Failure>>()?;
        let last_verified = remembered.read()?;
        let heads = fetch(node).await?;
        let given = match &self.list {
            Some(list) => {
                let genesis_file = session.context()?.1.genesis;
                Some(Trust::of_list(
                    verify_list(session, list, &Arc::new(node.genesis().clone()), &genesis_file)?,
                    node,
                ))
            }
            None => None,
        };
        let heads = explain_failure(node, heads.verify(node, given, &named, self.accept_uncosigned).await)?;
        let older = against.iter().zip(named).map(|(path, note)| named_older(path, note, &heads.trust));
        let mut older = older.collect::<Result<Vec<_>, Failure>>()?;
        older.extend(last_verified.map(|note| remembered.older(note)));
        Ok((heads, older))
    }
}

/// Verifies a checkpoint that was read from `path`.
pub(crate) fn named_older(path: &Path, note: SignedCheckpoint, trust: &Trust) -> Result<Older, Failure> {
    Older::named(path.display().to_string(), note, trust).map_err(|problem| {
        let message = format!("{}: not a checkpoint of an access log: {problem}", path.display());
        Failure::new(Exit::VerificationFailed, message).next("comity audit checkpoint -O FILE")
    })
}

/// Turns the error into a failure with a next command.
fn explain_failure(node: &Node, result: Result<VerifiedHeads, UnverifiedHeads>) -> Result<VerifiedHeads, Failure> {
    match result {
        Ok(heads) => Ok(heads),
        Err(UnverifiedHeads::NoList(NoList::Call(error))) => {
            Err(CallContext::about("list", "comity audit verify --list FILE").refused(error))
        }
        Err(UnverifiedHeads::NoList(error)) => Err(Failure::error(error)),
        Err(UnverifiedHeads::List(error)) => proven(Path::new("the node's list"), node.genesis(), Err(error)),
        Err(UnverifiedHeads::Signatures(WrongSignatures::TooFewCosigners(attested))) => {
            let next = "comity audit witnesses, which shows who has not countersigned; or --accept-uncosigned";
            Err(too_few_cosigners("access log", &attested, next))
        }
        Err(error @ UnverifiedHeads::Signatures(_)) => {
            let message = format!("access log: NOT PROVEN: {error}");
            Err(Failure::new(Exit::VerificationFailed, message).next("comity audit witnesses"))
        }
    }
}

fn too_few_cosigners(what: &str, attested: &Attested, next: &str) -> Failure {
    let message = format!(
        "{what}: NOT PROVEN: {} of the {} other members countersigned this checkpoint, {} are needed: its own node \
         could have rewritten the log",
        attested.cosigners.len(),
        attested.others,
        attested.needed
    );
    Failure::new(Exit::VerificationFailed, message).next(next)
}

/// The failure for an invalid bundle.
pub(crate) fn unproven(what: &str, problem: &BundleFault) -> Failure {
    match problem {
        BundleFault::Read { .. } => Failure::error(problem),
        _ => {
            let failure = Failure::new(Exit::VerificationFailed, format!("{what}: NOT PROVEN: {problem}"));
            failure.next("keep the file as it is, and ask for a new export")
        }
    }
}

/// The failure for a valid bundle that is not proven to continue an older checkpoint.
pub(crate) fn not_continued(what: &str, problem: &NotContinued) -> Failure {
    let not_proven = |prefix: &str| Failure::new(Exit::VerificationFailed, format!("{prefix}NOT PROVEN: {problem}"));
    match problem {
        NotContinued::Tampering(_) => {
            not_proven("access log: ").next("keep both files as evidence, and tell the other members")
        }
        NotContinued::OtherLog { .. } => {
            not_proven("").next("comity audit verify BUNDLE --against a checkpoint of that log")
        }
        NotContinued::NotInFile { source_name, .. } => {
            not_proven(&format!("{what}: ")).next(format!("comity audit export --against {source_name} -O FILE"))
        }
        NotContinued::NotCosignedYet { .. } => {
            Failure::error(problem).next("comity audit witnesses, then the same again")
        }
        NotContinued::LeftOut { .. } => not_proven("access log: ").next("comity audit verify"),
    }
}

fn verify_list(
    session: &mut Session<'_>,
    list: &Path,
    genesis: &Arc<Genesis>,
    genesis_file: &Path,
) -> Result<VerifiedList, Failure> {
    let known = ComparedOption::default().known(session, (genesis, genesis_file), list)?;
    proven_file(list, genesis, &known).inspect(|verified| known_voters::warn(session.output, list, verified))
}

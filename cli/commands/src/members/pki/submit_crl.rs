//! `comity pki submit-crl`: puts any member's revocation list in force at a node.

use std::path::{Path, PathBuf};

use clap::Args;
use comity_client::Node;
use comity_client::answer::SubmittedRevocationList;
use comity_core::FieldProblem;
use comity_identity::key_file;
use comity_identity::revocation::{CrlFile, folder};
use comity_offline::exit::Exit;
use comity_offline::failure::Failure;

use super::revocations::{call_context, lists_table};
use crate::connection::session::Session;

#[derive(Debug, Clone, Args)]
pub(crate) struct SubmitCrlOptions {
    /// The list: an X.509 CRL in PEM or DER
    file: PathBuf,
    /// The certificate of an intermediate between the list and the member's root; may be repeated
    #[arg(long, value_name = "FILE")]
    issuer: Vec<PathBuf>,
    /// Accept a list that leaves out certificates that are revoked now, for example because they have expired
    #[arg(long)]
    allow_removals: bool,
}

pub(super) async fn run(session: &mut Session<'_>, options: &SubmitCrlOptions) -> Result<(), Failure> {
    let mut file = read_list(&options.file)?;
    for path in &options.issuer {
        let invalid = |problem: String| Failure::error(format!("{}: {problem}", path.display()));
        let bytes = key_file::read_public(path).map_err(Failure::error)?;
        if file.add_certificates(&bytes).map_err(|error| invalid(error.to_string()))? == 0 {
            return Err(invalid("expected a certificate in PEM or DER".to_owned()));
        }
    }
    let node = Box::pin(session.node()).await?;
    let submitted = submit(&node, file.to_pem().into_bytes(), options.allow_removals).await?;
    session.output.show(&submitted, |style| lists_table(style, &submitted.lists))?;
    session.output.note(match submitted.is_new {
        true => "in force at this node; the others fetch it from here\nnext:  comity pki revocations",
        false => "this node had the list already",
    });
    Ok(())
}

pub(super) async fn submit(
    node: &Node,
    list: Vec<u8>,
    allow_removals: bool,
) -> Result<SubmittedRevocationList, Failure> {
    SubmittedRevocationList::submit(node, list, allow_removals).await.map_err(|error| {
        let Some(invalid) = error.refusal().and_then(|refusal| refusal.fields.first()) else {
            return call_context().refused(error);
        };
        let (exit, next) = match invalid.problem.code {
            Some(FieldProblem::Required) => (
                Exit::Conflict,
                "repeat this with --allow-removals if they have expired. Otherwise repeat  comity pki revoke  without --offline",
            ),
            Some(FieldProblem::OutOfOrder) => (Exit::Conflict, "comity pki revocations"),
            Some(FieldProblem::InvalidSignature) => {
                (Exit::VerificationFailed, "comity pki submit-crl FILE --issuer INTERMEDIATE")
            }
            _ => (Exit::Error, "comity pki submit-crl --help"),
        };
        Failure::new(exit, &invalid.problem.english).next(next)
    })
}

pub(super) fn read_list(path: &Path) -> Result<CrlFile, Failure> {
    let bytes = folder::bytes_of(path)
        .map_err(|error| Failure::error(format!("{}: cannot be read: {error}", path.display())))?;
    CrlFile::parse(&bytes).map_err(|error| Failure::error(format!("{}: {error}", path.display())))
}

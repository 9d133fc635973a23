//! The member's revocation lists as its node has them. The keys folder may be an old copy, and lack some of their entries.

use std::path::PathBuf;

use clap::Args;
use comity_client::Node;
use comity_client::answer::RevocationListInfo;
use comity_identity::revocation::{CrlFile, IssuerId, RevocationList};
use comity_offline::failure::Failure;
use rustls_pki_types::CertificateDer;
use rustls_pki_types::pem::PemObject as _;

use super::certificates::authorities;
use super::folder::FolderOptions;
use super::local_node::LocalNode;
use super::revocations::call_context;
use crate::connection::session::Session;

#[derive(Debug, Clone, Args)]
pub(super) struct NodeOptions {
    /// Call no node, and so neither read its revocation list nor submit one
    #[arg(long)]
    pub(super) offline: bool,
    /// The configuration of the member's node on this machine [default: /etc/comity/node.toml, if it exists]
    #[arg(long, value_name = "FILE")]
    node_config: Option<PathBuf>,
}

pub(super) struct NodeLists {
    pub(super) local: Option<LocalNode>,
    /// The node of the context, if it has answered.
    pub(super) node: Result<Node, Failure>,
    /// The revocation lists of `local` and `node` together. `None` if neither could be read.
    pub(super) lists: Option<Vec<RevocationList>>,
}

impl NodeOptions {
    /// With a `risk`, it warns if the lists cannot be read.
    pub(super) async fn read(
        &self,
        session: &mut Session<'_>,
        folder: &FolderOptions,
        risk: Option<&str>,
    ) -> Result<NodeLists, Failure> {
        let local = LocalNode::find(session, self.node_config.as_deref(), folder.member)?;
        let fetched =
            if self.offline { Err(Failure::error("--offline")) } else { Box::pin(fetch(session, folder)).await };
        let (node, lists) = match (fetched, local.as_ref().map(LocalNode::lists)) {
            (Ok((node, lists)), Some(Ok(on_disk))) => (Ok(node), Some([lists, on_disk].concat())),
            (Ok((node, lists)), _) => (Ok(node), Some(lists)),
            (Err(why), Some(Ok(on_disk))) => (Err(why), Some(on_disk)),
            (Err(why), on_disk) => {
                let cause = on_disk.and_then(Result::err).unwrap_or_else(|| why.clone());
                if let Some(risk) = risk {
                    session.output.note(&format!(
                    "warning: the node's revocation list was not checked ({}). If this folder is an old copy, {risk}",
                    cause.message()
                ));
                }
                (Err(why), None)
            }
        };
        Ok(NodeLists { local, node, lists })
    }
}

async fn fetch(session: &Session<'_>, folder: &FolderOptions) -> Result<(Node, Vec<RevocationList>), Failure> {
    let (node, mut lists) = (session.node().await?, Vec::new());
    for (_, pem) in authorities(&folder.path())? {
        let Ok(root) = CertificateDer::from_pem_slice(pem.as_bytes()) else { continue };
        let Some(issuer) = IssuerId::of_certificate(&root) else { continue };
        let file = RevocationListInfo::file(&node, folder.member, issuer)
            .await
            .map_err(|error| call_context().refused(error))?;
        let verify =
            |pem: String| RevocationList::verify(&CrlFile::parse(pem.as_bytes())?, folder.member, &[root.to_vec()]);
        let list = file.map(verify).transpose();
        lists.extend(list.map_err(|error| Failure::error(format!("the node's copy of the list is invalid: {error}")))?);
    }
    Ok((node, lists))
}

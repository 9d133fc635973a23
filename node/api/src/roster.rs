//! Updates trust and open connections when the roster changes.
//!
//! INVARIANT: as soon as this node applies a suspension or an expulsion, it closes its connections with that member,
//! and sends it only recalls and retractions (`layer.rs` checks each call).
//! If consensus still needs the member's node, Raft's
//! messages are also accepted, on an existing or a new connection, until Raft's membership drops it.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Duration;

use comity_app::Node;
use comity_core::MemberId;
use comity_core::members::genesis::RosterMember;
use comity_identity::{MemberAnchors, SharedTrust, TrustStore};
use rustls_pki_types::CertificateDer;
use rustls_pki_types::pem::PemObject as _;
use tokio_util::sync::CancellationToken;

use crate::connection::LiveConnections;

/// How often open connections are checked for expired certificates.
const EXPIRY_CHECK_INTERVAL: Duration = Duration::from_secs(30);

/// Keeps trust and open connections as the roster has them, until shutdown.
pub async fn follow_roster(node: Arc<Node>, trust: SharedTrust, live: LiveConnections, shutdown: CancellationToken) {
    let mut news = node.agreed_list.consensus().subscribe();
    let mut sweep = tokio::time::interval(EXPIRY_CHECK_INTERVAL);
    let mut seen = None;
    let mut known: Option<BTreeSet<MemberId>> = None;
    loop {
        news.borrow_and_update();
        let version = trust_inputs(&node);
        if seen.replace(version.clone()) != Some(version.clone()) {
            trust_roster(&node, &trust);
            if let Err(error) = node.policies.note_expulsions().await {
                tracing::error!(%error, "the member list was not checked for expulsions: the next release does that");
            }
            let partners: BTreeSet<MemberId> = node.members.partners().into_iter().map(|row| row.member).collect();
            let gone: BTreeSet<MemberId> =
                known.iter().flat_map(|known| known.difference(&partners)).copied().collect();
            let gone = gone.difference(&node.agreed_list.consensus().still_needed()).copied().collect();
            let ended = live.end_of(&gone);
            if ended > 0 {
                tracing::info!(ended, "connections of members that take part no more");
            }
            for newcomer in known.iter().flat_map(|known| partners.difference(known)) {
                if let Err(error) = node.exchange.requeue_for(*newcomer).await {
                    tracing::error!(member = %newcomer, %error, "what it may have is not decided anew");
                }
            }
            known = Some(partners);
        }
        let ended = live.end_lapsed(&trust.load(), comity_system::now());
        if ended > 0 {
            tracing::info!(ended, "connections whose certificate has run out, or is trusted no more");
        }
        // Only a change of the roster, or the sweep, is worth looking at the connections again.
        loop {
            tokio::select! {
                changed = news.changed() => {
                    if changed.is_err() {
                        return;
                    }
                    news.borrow_and_update();
                    if trust_inputs(&node) != version {
                        break;
                    }
                }
                _ = sweep.tick() => break,
                () = shutdown.cancelled() => return,
            }
        }
    }
}

/// Replaces the trust store with that of the current roster.
pub fn trust_roster(node: &Node, trust: &SharedTrust) {
    let store = trust_of(node);
    node.monitor.note_authorities(store.ends());
    trust.replace(store);
}

/// The inputs of trust: the roster's version, and the members that consensus still needs.
fn trust_inputs(node: &Node) -> (u64, BTreeSet<MemberId>) {
    (node.members.roster(|roster| roster.version()), node.agreed_list.consensus().still_needed())
}

/// The trust anchors of everybody in the roster. This member's are always included, so that its people can reach its
/// node. Suspended and expelled members are included so that they can fetch recalls.
fn trust_of(node: &Node) -> TrustStore {
    let mut anchors: Vec<MemberAnchors> = node.members.partners().iter().map(anchors_of).collect();
    let own = node.members.member();
    anchors.extend(node.members.roster(|roster| {
        let left = roster.iter().filter(|standing| {
            standing.row.member != own && standing.status != comity_core::members::roster::MemberStatus::Active
        });
        left.map(|standing| anchors_of(&standing.row)).collect::<Vec<_>>()
    }));
    let mut own = node.members.own_rows().into_iter();
    if let Some(mut row) = own.next() {
        let more = own.filter(|other| other.trust_domain == row.trust_domain).flat_map(|other| other.roots_pem);
        for root in more.collect::<Vec<_>>() {
            if !row.roots_pem.contains(&root) {
                row.roots_pem.push(root);
            }
        }
        anchors.push(anchors_of(&row));
    }
    let (store, left_out) = TrustStore::lenient(&anchors);
    for problem in left_out {
        tracing::error!(%problem, "a row of the member list is not trusted");
    }
    store
}

fn anchors_of(row: &RosterMember) -> MemberAnchors {
    let der = |pem: &String| CertificateDer::from_pem_slice(pem.as_bytes()).map(|der| der.to_vec()).unwrap_or_default();
    MemberAnchors {
        member: row.member,
        trust_domain: row.trust_domain.clone(),
        roots_der: row.roots_pem.iter().map(der).collect(),
    }
}

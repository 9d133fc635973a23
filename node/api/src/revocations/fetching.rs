//! Fetches the revocation lists that a partner has and this node lacks.

use std::collections::BTreeSet;
use std::time::Duration;

use comity_core::MemberId;
use comity_identity::revocation::{ListId, Removals};
use comity_proto::v1;
use comity_proto::v1::line_service_client::LineServiceClient;
use tokio::time::{Instant, timeout};

use super::versions::{OfferedList, VERSIONS_MAX, id_of, list_version};
use super::{Revocations, now};

/// How long a fetch waits for another one. It is short, so that a partner that never answers cannot keep a list from this node.
const TURN_TIMEOUT: Duration = Duration::from_secs(1);
const FETCH_TIMEOUT: Duration = Duration::from_secs(30);
/// The most bytes of lists in one answer. The largest list fits, and so does the answer into a message.
const ANSWER_MAX_BYTES: usize = 3 * 1024 * 1024;

impl Revocations {
    pub(crate) fn greeting(&self) -> v1::GreetRequest {
        v1::GreetRequest {
            federation: self.federation(),
            revocations_digest: self.versions().digest(),
            keeps_partitions: true,
            ..Default::default()
        }
    }

    /// Notes a partner's answer to a greeting, and fetches its newer lists in the background.
    pub(crate) fn note_answer(&self, partner: MemberId, summary: &v1::RevocationSummary) {
        let wanted = self.compare(partner, summary);
        if !wanted.is_empty() && self.partners().begin_fetch(partner, Instant::now()) {
            let revocations = self.clone();
            tokio::spawn(async move { revocations.fetch(partner, wanted).await });
        }
    }

    /// Notes a partner's answer to a greeting, and returns its lists that this node lacks.
    pub(super) fn compare(&self, partner: MemberId, summary: &v1::RevocationSummary) -> Vec<OfferedList> {
        let offered = self.partners().note_answer(partner, summary);
        let wanted = self.lacking(offered);
        if wanted.is_empty() {
            self.partners().note_compared(partner, Instant::now());
        }
        wanted
    }

    /// After a failure, the next greeting names the lists again.
    pub(super) async fn fetch(&self, partner: MemberId, wanted: Vec<OfferedList>) {
        let _turn = timeout(TURN_TIMEOUT, self.0.fetching.lock()).await;
        let wanted = self.lacking(wanted);
        if !wanted.is_empty() {
            let Some(lists) = self.call(partner, &wanted).await else { return };
            let revocations = self.clone();
            let _ = tokio::task::spawn_blocking(move || revocations.add_fetched(partner, lists)).await;
        }
        if self.lacking(wanted).is_empty() {
            self.partners().note_compared(partner, Instant::now());
        }
    }

    async fn call(&self, partner: MemberId, wanted: &[OfferedList]) -> Option<Vec<v1::RevocationListFile>> {
        let mut client = LineServiceClient::new(self.0.node.agreed_list.consensus().channel(partner)?);
        let request = v1::FetchRevocationListsRequest {
            federation: self.federation(),
            lists: wanted.iter().map(|list| list_version(list.id)).collect(),
        };
        let Ok(Ok(answer)) = timeout(FETCH_TIMEOUT, client.fetch_revocation_lists(request)).await else {
            tracing::warn!(%partner, "its newer revocation lists could not be fetched: trying again");
            return None;
        };
        Some(answer.into_inner().lists.into_iter().take(wanted.len()).collect())
    }

    /// The first node that accepted a list has asked whether it may leave out certificates.
    fn add_fetched(&self, partner: MemberId, lists: Vec<v1::RevocationListFile>) {
        let add = |list: &v1::RevocationListFile| {
            self.add(list.pem.as_bytes(), Some(list.member.parse().ok()?), Removals::Allowed).err()
        };
        if let Some(problem) = lists.iter().filter_map(add).reduce(|first, _| first) {
            tracing::warn!(%partner, %problem, "a revocation list that it passed on was refused");
        }
    }

    /// The answer to a partner's fetch.
    pub(crate) fn files(&self, wanted: &[v1::RevocationListVersion]) -> Vec<v1::RevocationListFile> {
        let (mut files, mut bytes) = (Vec::new(), 0);
        let wanted: BTreeSet<ListId> = wanted.iter().take(VERSIONS_MAX).filter_map(id_of).collect();
        for list in self.versions().0 {
            let member = list.member.to_string();
            if bytes + list.pem.len() <= ANSWER_MAX_BYTES && wanted.contains(&list.id()) {
                bytes += list.pem.len();
                files.push(v1::RevocationListFile { member, pem: list.pem.clone() });
            }
        }
        files
    }

    fn lacking(&self, mut offered: Vec<OfferedList>) -> Vec<OfferedList> {
        let now = now();
        offered.retain(|list| self.0.store.lacks(list.id, list.root, &list.number, now));
        offered
    }

    fn federation(&self) -> Vec<u8> {
        self.0.node.members.genesis().federation().0.to_vec()
    }
}

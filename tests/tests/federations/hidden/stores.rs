//! Two stores of France that differ only in what Germany may not learn. Ids, versions and salts come from fixed seeds
//! and the time is fixed, so that their common records have the same bytes.

use std::collections::BTreeSet;

use comity_core::records::document::Document;
use comity_core::values::canonical::Hex32;
use comity_core::{MemberId, RecordId, RecordKind, SpiffeId, Timestamp, VersionId};
use comity_demo::federation::Federation;
use comity_store::records::{NewRecord, NewShare, StoredShare};
use comity_store::sharing::policies::NewPolicy;
use comity_store::{KeyFile, NationalStore, StoreLocation};
use comity_tests::seed::SeededRandom;
use serde_json::{Value, json};

/// More records than fit into two pages.
const VISIBLE: usize = 1_100;
/// One hidden record of each kind is added for this many visible records.
const EVERY: usize = 8;
pub const READS: &str = r#"@id("reads") permit (principal, action, resource) when { resource.tier <= 3 };"#;

/// The records that the test uses later.
pub struct Ids {
    /// To be shared with Germany while its stream is open.
    pub later: RecordId,
    pub last: RecordId,
    /// To be recalled from Germany.
    pub recalled: RecordId,
    /// What Canada has and Germany does not.
    pub recalled_elsewhere: Vec<RecordId>,
    /// An id that no record has.
    pub absent: RecordId,
}

struct Writer {
    store: NationalStore,
    author: SpiffeId,
    at: Timestamp,
}

/// Fills France's store, while its node is down.
pub async fn fill_store(federation: &Federation, with_hidden: bool) -> Ids {
    let host = federation.host("FR").unwrap();
    let data = host.folder.join("data");
    std::fs::create_dir_all(&data).unwrap();
    std::fs::create_dir_all(host.folder.join("policies")).unwrap();
    let store = NationalStore::open(
        &StoreLocation::File(data.join("national.db")),
        KeyFile::at(host.folder.join("store.key")),
        data.join("erasures"),
        host.member,
        federation.genesis.federation(),
    )
    .await
    .unwrap();
    let person = |path: &str| format!("spiffe://fr.comity.example/{path}").parse().unwrap();
    let at = "2026-11-24T09:00:00Z".parse().unwrap();
    let policy = |party: &str, text: &str| NewPolicy {
        party: party.parse().unwrap(),
        text: text.to_owned(),
        author: person("policy/legal-1"),
        approver: person("approver/desk-2"),
        at,
    };
    store.policies().apply(policy("DE", READS)).await.unwrap();
    // A member's own code stands for its table of people.
    store.policies().apply(policy("FR", r#"{"default":{"tier":"secret"}}"#)).await.unwrap();
    if with_hidden {
        let all = "permit (principal, action, resource) when { resource.tier >= 0 };";
        store.policies().apply(policy("CA", all)).await.unwrap();
    }
    let writer = Writer { store, author: person("operator/desk-1"), at };
    let ids = writer.fill(with_hidden).await;
    writer.store.close().await;
    ids
}

fn incident(title: &str, tier: &str, to: &[&str]) -> Value {
    json!({
        "title": title,
        "marking": { "tier": tier, "releasable_to": to },
        "date": "2017-04-04",
        "place": "Somewhere",
    })
}

impl Writer {
    async fn fill(&self, with_hidden: bool) -> Ids {
        let (mut open, mut hidden) = (SeededRandom::new(1), SeededRandom::new(2));
        let mut recalled_elsewhere = Vec::new();
        let mut visible = Vec::new();
        for n in 0..VISIBLE {
            let document = incident(&format!("Visible {n}"), "restricted", &["DE"]);
            let record = self.write(&mut open, RecordKind::Incident, document).await;
            self.share(record, "DE", None).await;
            visible.push(record.0);
            if with_hidden && n % EVERY == 0 {
                let for_canada = self.hide(&mut hidden, n).await;
                recalled_elsewhere.push(for_canada);
                if n < 10 * EVERY {
                    self.point_to(&mut open, visible[n], Some(for_canada), n).await;
                }
            } else if n % EVERY == 0 && n < 10 * EVERY {
                self.point_to(&mut open, visible[n], None, n).await;
            }
        }
        let mut kept_back = Vec::new();
        for title in ["Later", "Last"] {
            let document = incident(title, "restricted", &["DE"]);
            kept_back.push(self.write(&mut open, RecordKind::Incident, document).await.0);
        }
        Ids {
            later: kept_back[0],
            last: kept_back[1],
            recalled: visible[3],
            recalled_elsewhere,
            absent: RecordId::new("FR".parse().unwrap(), RecordKind::Incident, [9; 10]),
        }
    }

    /// Evidence that Germany sees, about a record that it sees and, in one of the stores, one that it does not.
    async fn point_to(&self, random: &mut SeededRandom, seen: RecordId, unseen: Option<RecordId>, n: usize) {
        let links: Vec<RecordId> = std::iter::once(seen).chain(unseen).collect();
        let document = json!({
            "title": format!("Evidence {n}"),
            "marking": { "tier": "restricted", "releasable_to": ["DE"] },
            "material": "audio",
            "links": links,
        });
        let record = self.write(random, RecordKind::Evidence, document).await;
        self.share(record, "DE", None).await;
    }

    /// One record of each kind that Germany must not learn of. Returns one that Canada is shown.
    async fn hide(&self, random: &mut SeededRandom, n: usize) -> RecordId {
        let title = |what: &str| format!("{what} {n}");
        let kind = RecordKind::Incident;
        self.write(random, kind, incident(&title("Nobody's"), "restricted", &[])).await;
        self.write(random, kind, incident(&title("Not shared"), "restricted", &["DE"])).await;
        let not_releasable = self.write(random, kind, incident(&title("Not releasable"), "restricted", &["CA"])).await;
        self.share(not_releasable, "DE", None).await;
        let denied = self.write(random, kind, incident(&title("Denied"), "secret", &["DE"])).await;
        self.share(denied, "DE", None).await;
        let above = self.write(random, kind, incident(&title("Above the ceiling"), "top_secret", &["DE"])).await;
        self.share(above, "DE", None).await;
        let withdrawn = self.write(random, kind, incident(&title("Withdrawn"), "restricted", &["DE"])).await;
        self.share(withdrawn, "DE", None).await;
        self.store.records().withdraw(withdrawn.0, self.at).await.unwrap();
        let ended = self.write(random, kind, incident(&title("Ended"), "restricted", &["DE"])).await;
        self.share(ended, "DE", Some(self.at)).await;
        let opinion = json!({
            "marking": { "tier": "restricted", "releasable_to": ["CA"] },
            "about": RecordId::new("CA".parse().unwrap(), RecordKind::Proposal, random.bytes()),
            "stance": "support",
        });
        let opinion = self.write(random, RecordKind::Opinion, opinion).await;
        self.share(opinion, "DE", None).await;
        // Only its version keeps this from Germany, which names none.
        let unreadable = json!({
            "marking": { "tier": "restricted", "releasable_to": ["DE"] },
            "about": RecordId::new("DE".parse().unwrap(), RecordKind::Proposal, random.bytes()),
            "entry": "CW-2026-0001",
            "received": "2026-01-12",
            "due": "2026-04-12",
        });
        let unreadable = self.write(random, RecordKind::DelistingRequest, unreadable).await;
        self.share(unreadable, "DE", None).await;
        let elsewhere = self.write(random, kind, incident(&title("Canada's"), "restricted", &["CA"])).await;
        self.share(elsewhere, "CA", None).await;
        elsewhere.0
    }

    async fn write(&self, random: &mut SeededRandom, kind: RecordKind, document: Value) -> (RecordId, VersionId) {
        let new = NewRecord {
            id: RecordId::new(self.store.member(), kind, random.bytes()),
            version: VersionId::new(random.bytes()),
            document: Document::from_json(kind, document.to_string().as_bytes()).unwrap(),
            author: self.author.clone(),
            at: self.at,
            salts: [Hex32(random.bytes()), Hex32(random.bytes())],
            request_id: None,
        };
        let row = self.store.records().create(new).await.unwrap();
        (row.id, row.version)
    }

    async fn share(&self, record: (RecordId, VersionId), party: &str, until: Option<Timestamp>) {
        let parties: BTreeSet<MemberId> = [party.parse().unwrap()].into();
        let terms = StoredShare { until, onward: None };
        let share = NewShare { records: vec![record], parties, terms, at: self.at };
        self.store.records().share(share).await.unwrap();
    }
}

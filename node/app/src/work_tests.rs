//! Counts the statements and rows that ordinary work takes, in a small store and in a larger one.

use std::collections::BTreeSet;

use comity_core::list::CaseId;
use comity_core::testing::member;
use comity_core::{RecordId, RecordKind};
use comity_names::NameSearch;
use comity_store::database::sql_counts::SqlCounts;
use serde_json::json;

use crate::recalls::take_back_tests::node;
use crate::records::reading::shown::ShownRecord;
use crate::records::view::{RecordFilter, RecordStanding};
use crate::tasks::TaskFilter;
use crate::test_node::{TestNode, approver, operator};

/// Ids are sent to the database in chunks whose sizes are powers of two, so these two take as many statements.
const SIZES: [usize; 2] = [2, 16];

/// A node with a case, and with evidence on it.
struct Ministry {
    node: TestNode,
    evidence: Vec<RecordId>,
}

impl Ministry {
    /// Each piece of evidence has an earlier version.
    async fn with_evidence(count: usize) -> Self {
        let node = node().await;
        let case = node.draft().await.id;
        let mut evidence = Vec::new();
        for _ in 0..count {
            let first = document("A call", case);
            let created =
                node.records.editor.create_record(&operator(), RecordKind::Evidence, first.as_bytes(), None).await;
            let id = created.unwrap().id;
            node.edit(id, &document("A call of Ada Doe", case)).await;
            evidence.push(id);
        }
        Self { node, evidence }
    }

    async fn request_share(&self) -> String {
        let records = self.evidence.iter().map(|id| (*id, None)).collect();
        let parties = vec![member("DE"), member("CA")];
        let request = self.node.records.sharing.request_share(&operator(), records, parties, None).await;
        self.node.approvals.ask(request.unwrap()).await.unwrap().approval.id
    }

    async fn share(&self) {
        self.node.approve_with(&self.request_share().await, Default::default()).await.unwrap();
    }
}

fn document(title: &str, case: RecordId) -> String {
    let marking = json!({"tier": "confidential", "releasable_to": ["DE", "CA"]});
    let document = json!({
        "title": title, "marking": marking, "material": "audio", "description": "Two officers speak.",
        "reliability": "B", "credibility": 2, "links": [case], "holder": "Service", "sha256": "00".repeat(32),
    });
    document.to_string()
}

/// What `count` returns with little evidence, and with more.
async fn at_both_sizes(count: impl AsyncFn(&Ministry) -> SqlCounts) -> [SqlCounts; 2] {
    let [few, more] = SIZES;
    let of_few = count(&Ministry::with_evidence(few).await).await;
    [of_few, count(&Ministry::with_evidence(more).await).await]
}

#[tokio::test]
async fn a_list_of_shared_evidence_takes_no_statement_for_each_record() {
    let [few, more] = at_both_sizes(async |ministry| {
        ministry.share().await;
        let filter = RecordFilter { kind: Some(RecordKind::Evidence), ..RecordFilter::default() };
        let (page, counts) = SqlCounts::of(ministry.node.records.reader.records(&operator(), &filter, "", 100)).await;
        assert_eq!(page.unwrap().records.len(), ministry.evidence.len());
        counts
    })
    .await;
    assert_eq!(more.statements, few.statements);
}

#[tokio::test]
async fn the_list_of_recalled_records_reads_no_others() {
    let [few, more] = at_both_sizes(async |ministry| {
        let filter = RecordFilter { standing: Some(RecordStanding::Recalled), ..RecordFilter::default() };
        let (page, counts) = SqlCounts::of(ministry.node.records.reader.records(&operator(), &filter, "", 100)).await;
        assert!(page.unwrap().records.is_empty());
        counts
    })
    .await;
    assert_eq!(more, few);
}

#[tokio::test]
async fn a_share_takes_no_statement_for_each_record() {
    let [few, more] = at_both_sizes(async |ministry| SqlCounts::of(ministry.share()).await.1).await;
    assert_eq!(more.statements, few.statements);
}

#[tokio::test]
async fn the_feed_takes_no_statement_for_each_record() {
    let [few, more] = at_both_sizes(async |ministry| {
        ministry.share().await;
        let encode = |record: ShownRecord| format!("{record:?}").into_bytes();
        let feed = async |cursor: &str| ministry.node.record_feed(&operator(), cursor, encode).await?.batch().await;
        let ((first, second), counts) = SqlCounts::of(async {
            let first = feed("").await.unwrap();
            let second = feed(&first.cursor).await.unwrap();
            (first, second)
        })
        .await;
        assert_eq!((first.changes.len(), second.changes.len()), (ministry.evidence.len() + 1, 0));
        counts
    })
    .await;
    assert_eq!(more.statements, few.statements);
}

#[tokio::test]
async fn the_search_for_a_person_takes_no_statement_for_each_record() {
    let [few, more] = at_both_sizes(async |ministry| {
        let name = NameSearch::new("Ada Doe").unwrap();
        let (hits, counts) = SqlCounts::of(ministry.node.holdings(&operator(), name)).await;
        assert_eq!(hits.unwrap().found.len(), ministry.evidence.len() + 1);
        counts
    })
    .await;
    assert_eq!(more.statements, few.statements);
}

#[tokio::test]
async fn a_list_of_approvals_reads_two_short_rows_for_each_record_of_a_share() {
    let [few, more] = at_both_sizes(async |ministry| {
        ministry.request_share().await;
        let (page, counts) = SqlCounts::of(ministry.node.approvals.approvals(&approver(), false, None, "", 10)).await;
        assert_eq!(page.unwrap().0.len(), 1);
        counts
    })
    .await;
    assert_eq!(more.statements, few.statements);
    // They have its marking and its version. The marking of its earlier version comes on top.
    assert_eq!(more.rows - few.rows, 3 * (SIZES[1] - SIZES[0]));
}

#[tokio::test]
async fn the_tasks_of_a_case_read_nothing_of_a_share_on_another_case() {
    let [few, more] = at_both_sizes(async |ministry| {
        ministry.request_share().await;
        let filter =
            TaskFilter { case: Some(CaseId::Proposal(ministry.node.draft().await.id)), ..TaskFilter::default() };
        let (page, counts) = SqlCounts::of(ministry.node.tasks.list(&approver(), &filter, None, 10)).await;
        assert!(page.unwrap().tasks.is_empty());
        counts
    })
    .await;
    assert_eq!(more, few);
}

#[tokio::test]
async fn a_second_look_at_an_erasure_reads_only_the_stamps_of_other_records() {
    let [few, more] = at_both_sizes(async |ministry| {
        let draft = ministry.node.draft().await.id;
        ministry.node.approvals.preview_erasure(&operator(), draft).await.unwrap();
        let (preview, counts) = SqlCounts::of(ministry.node.approvals.preview_erasure(&operator(), draft)).await;
        assert!(preview.unwrap().obstacles.is_empty());
        counts
    })
    .await;
    assert_eq!(more.statements, few.statements);
    assert_eq!(more.rows - few.rows, SIZES[1] - SIZES[0]);
}

#[tokio::test]
async fn an_erasure_of_more_records_reads_the_pending_approvals_no_more_often() {
    let mut rows = Vec::new();
    for (erased, pending) in [(1, 0), (1, 2), (4, 0), (4, 2)] {
        let Ministry { node, evidence } = Ministry::with_evidence(2).await;
        for id in evidence.into_iter().take(pending) {
            let request =
                node.records.sharing.request_share(&operator(), vec![(id, None)], vec![member("DE")], None).await;
            node.approvals.ask(request.unwrap()).await.unwrap();
        }
        let mut drafts = BTreeSet::new();
        for _ in 0..erased {
            drafts.insert(node.draft().await.id);
        }
        let erase = async {
            node.approve(node.recalls.request_erasures(&operator(), &drafts, "A mistake.".into()).await.unwrap()).await;
        };
        rows.push(SqlCounts::of(erase).await.1.rows);
        assert!(node.store.eraser().is_erased(drafts.pop_last().unwrap()).await.unwrap());
    }
    assert_eq!(rows[3] - rows[2], rows[1] - rows[0], "the rows that two pending approvals add");
}

//! Invalid requests of a partner's node to the node that releases records. They get no data and lose none, and a denied
//! record gets the same answer as a missing one.
#![allow(
    clippy::unwrap_used,
    clippy::expect_used,
    clippy::panic,
    clippy::indexing_slicing,
    reason = "a test that cannot go on fails"
)]

use std::collections::{BTreeMap, BTreeSet};

use crate::support::{PATIENCE, Setup};
use comity_core::sharing::recall::{Answer as Answered, AnswerStatement, sign_answer};
use comity_core::sharing::view::{Change, PageItem, PageStatement, RECEIPT_TYPE, ReceiptStatement, sign_receipt};
use comity_core::signatures::dsse::Envelope;
use comity_core::values::canonical::{self, Hex32};
use comity_core::{MemberId, RecordId, RecordKind, Role, Tier};
use comity_demo::federation::Federation;
use comity_identity::SigningKeyFile;
use comity_proto::v1;
use comity_proto::v1::exchange_request::Message as Ask;
use comity_proto::v1::exchange_response::Message as Answer;
use comity_proto::v1::peer_service_client::PeerServiceClient;
use comity_testkit::wait_until;
use comity_tests::federation::{certificate, dial, dial_narrowly};
use comity_tests::initial_data::{InitialData, incident};
use comity_tests::staff::Staff;
use ed25519_dalek::SigningKey;
use tokio::sync::mpsc;
use tokio_stream::wrappers::ReceiverStream;
use tonic::transport::Channel;
use tonic::{Code, Status, Streaming};
use tonic_types::StatusExt as _;

const READS: &str = r#"@id("reads") permit (principal, action in [Action::"discover", Action::"read"], resource)
    when { resource.tier <= 4 };"#;
/// Enough for more pages than may be sent without a receipt.
const RECORDS: usize = 2_200;
const RECORD_BYTES: usize = 2_000;
const MESSAGE_MAX_BYTES: usize = 8 * 1024 * 1024;
/// How many streams one partner may have open at a time.
const STREAMS: usize = 4;
/// How many pages may be sent without a receipt.
const PAGES: usize = 16;

/// Changes an answer before it is signed.
type Forge<'a> = &'a dyn Fn(&mut AnswerStatement);

fn member(code: &str) -> MemberId {
    code.parse().unwrap()
}

/// A fake partner node, which FR's node cannot distinguish from the real one.
pub(crate) struct Partner {
    member: MemberId,
    key: SigningKey,
    federation: Hex32,
    client: PeerServiceClient<Channel>,
}

/// What comes next on a stream.
#[derive(Debug)]
pub(crate) enum Next {
    Page(v1::Page),
    NothingNew,
    End,
}

/// An open stream of the partner.
pub(crate) struct Stream {
    asks: mpsc::Sender<v1::ExchangeRequest>,
    answers: Streaming<v1::ExchangeResponse>,
}

impl Partner {
    pub(crate) async fn of(federation: &Federation, code: &str) -> Self {
        let fr = federation.host("FR").unwrap();
        let path = certificate(federation, code, Role::Node, "node-1");
        Self::over(federation, code, dial(federation, &fr.peer, fr.member, &path).await.unwrap())
    }

    /// A partner that buffers only a little data until it reads.
    async fn narrow(federation: &Federation, code: &str) -> Self {
        let fr = federation.host("FR").unwrap();
        let path = certificate(federation, code, Role::Node, "node-1");
        Self::over(federation, code, dial_narrowly(federation, &fr.peer, fr.member, &path).await.unwrap())
    }

    fn over(federation: &Federation, code: &str, channel: Channel) -> Self {
        let host = federation.host(code).unwrap();
        Self {
            member: member(code),
            key: SigningKeyFile::load(&host.folder.join("signing-node.key")).unwrap().signing_key().clone(),
            federation: federation.genesis.federation(),
            client: PeerServiceClient::new(channel).max_decoding_message_size(MESSAGE_MAX_BYTES),
        }
    }

    fn opening(&self, cursor: &[u8]) -> v1::ExchangeRequest {
        let open = v1::ExchangeOpen {
            federation: self.federation.0.to_vec(),
            cursor: cursor.to_vec(),
            last_number: None,
            document_version: None,
            paced: false,
        };
        v1::ExchangeRequest { message: Some(Ask::Open(open)), ..Default::default() }
    }

    async fn open_with(&self, first: v1::ExchangeRequest) -> Result<Stream, Status> {
        let (asks, outgoing) = mpsc::channel(16);
        asks.send(first).await.unwrap();
        let answers = self.client.clone().exchange(ReceiverStream::new(outgoing)).await?.into_inner();
        Ok(Stream { asks, answers })
    }

    pub(crate) async fn open(&self, cursor: &[u8]) -> Result<Stream, Status> {
        self.open_with(self.opening(cursor)).await
    }

    /// Retries until a stream can be opened, because the node notices abandoned streams a little later.
    async fn open_with_retries(&self, cursor: &[u8]) -> Stream {
        wait_until("an open stream", async || self.open(cursor).await).await
    }

    /// The receipt for a page.
    pub(crate) fn signed(&self, page: &v1::Page) -> Vec<u8> {
        sign_receipt(&self.receipt(page), &self.key).to_bytes()
    }

    /// The statement of the receipt for a page, not signed yet.
    fn receipt(&self, page: &v1::Page) -> ReceiptStatement {
        let page: PageStatement =
            canonical::from_slice(&Envelope::from_bytes(&page.envelope).unwrap().payload).unwrap();
        ReceiptStatement {
            federation: self.federation,
            from: member("FR"),
            to: self.member,
            root: page.root,
            last_number: page.first_number + page.count - 1,
            received_at: comity_system::now(),
        }
    }
}

impl Stream {
    pub(crate) async fn say(&self, message: Ask) {
        self.asks.send(v1::ExchangeRequest { message: Some(message), ..Default::default() }).await.unwrap();
    }

    pub(crate) async fn next(&mut self) -> Result<Next, Status> {
        let next = tokio::time::timeout(PATIENCE, async {
            loop {
                match self.answers.message().await?.map(|answer| answer.message) {
                    Some(Some(Answer::Page(page))) => return Ok(Next::Page(page)),
                    Some(Some(Answer::Notice(notice))) if notice.up_to_date => return Ok(Next::NothingNew),
                    Some(Some(Answer::Notice(notice))) => panic!("{notice:?}"),
                    Some(None) => {}
                    None => return Ok(Next::End),
                }
            }
        });
        next.await.expect("the stream stands still")
    }

    /// The next page.
    async fn page(&mut self) -> v1::Page {
        match self.next().await.unwrap() {
            Next::Page(page) => page,
            other => panic!("{other:?}"),
        }
    }

    /// The next notice. Pages before it are skipped.
    async fn notice(&mut self) -> v1::ExchangeNotice {
        let notice = async {
            loop {
                if let Some(Answer::Notice(notice)) = self.answers.message().await.unwrap().unwrap().message {
                    return notice;
                }
            }
        };
        tokio::time::timeout(PATIENCE, notice).await.expect("nothing is said of a recall")
    }

    /// How the stream ends. Messages before that are skipped.
    async fn end(&mut self) -> Result<(), Status> {
        let end = async {
            while self.answers.message().await?.is_some() {}
            Ok(())
        };
        tokio::time::timeout(PATIENCE, end).await.expect("the stream does not end")
    }
}

pub(crate) fn items(page: &v1::Page) -> Vec<PageItem> {
    page.items.iter().map(|sealed| canonical::from_slice(&sealed.item).unwrap()).collect()
}

/// The parts of a status by which a caller could distinguish two answers.
fn visible_parts(status: &Status) -> (Code, String, Vec<u8>) {
    (status.code(), status.message().to_owned(), status.details().to_vec())
}

fn violated(status: &Status) -> String {
    let bad = status.get_error_details().bad_request().cloned();
    bad.and_then(|bad| bad.field_violations.into_iter().next()).map(|v| v.field).unwrap_or_default()
}

fn reason(status: &Status) -> String {
    status.get_error_details().error_info().map(|info| info.reason.clone()).unwrap_or_default()
}

/// FR shares records with DE and CA. Their nodes are down, and the test acts as them. Other members form the quorum.
async fn start(settings: &str, records: usize) -> (Setup, Vec<RecordId>) {
    let mut setup = Setup::laid_out_with(&["FR", "DE", "CA", "GB", "NL"], "quorum(2/5)", settings);
    let initial_data = InitialData {
        member: member("FR"),
        records,
        bytes: RECORD_BYTES,
        tier: Tier::Restricted,
        parties: vec![member("DE")],
        policy: READS,
    };
    let ids = initial_data.put(&setup.federation).await.unwrap();
    for host in [0, 3, 4] {
        setup.federation.spawn(host).unwrap();
    }
    for host in [0, 3, 4] {
        setup.federation.wait_serving(host, PATIENCE).await.unwrap();
    }
    (setup, ids)
}

#[tokio::test(flavor = "multi_thread")]
async fn version_zero_is_refused_and_an_unknown_version_gets_no_more_than_the_newest() {
    let (setup, ids) = start("", 3).await;
    let de = Partner::of(&setup.federation, "DE").await;
    let staff = Staff::of(&setup.federation, member("FR")).unwrap();
    let denied = incident(Tier::Restricted, &[member("DE")], "Not shared.");
    staff.draft(v1::RecordKind::Incident, &denied).await.unwrap();
    let opening = |version: u32, cursor: &[u8]| {
        let (federation, cursor) = (de.federation.0.to_vec(), cursor.to_vec());
        let open =
            v1::ExchangeOpen { federation, cursor, last_number: None, document_version: Some(version), paced: false };
        v1::ExchangeRequest { message: Some(Ask::Open(open)), ..Default::default() }
    };
    let proposal: RecordId = setup.draft("FR", &["DE"]).await.parse().unwrap();
    let request = serde_json::json!({
        "marking": { "tier": "confidential", "releasable_to": ["DE"] },
        "about": proposal, "entry": "CW-2026-0001", "received": "2026-01-12", "due": "2036-04-12",
    });
    let request = staff.draft(v1::RecordKind::DelistingRequest, &request.to_string()).await.unwrap();
    let request: RecordId = request.id.parse().unwrap();
    staff.share(&[proposal, request], member("DE")).await.unwrap();
    let zero_is_refused_and_leaves = async |version: u32| {
        let refused = de.open_with(opening(0, &[])).await.err().unwrap();
        assert_eq!((refused.code(), violated(&refused).as_str()), (Code::InvalidArgument, "document_version"));
        assert_eq!(staff.partner(member("DE")).await.unwrap().document_version, Some(version));
    };

    let mut stream = de.open_with(opening(u32::MAX, &[])).await.unwrap();
    let page = stream.page().await;
    let sent = items(&page).into_iter().filter(|item| matches!(item.change, Change::Upsert(_)));
    let records: BTreeSet<RecordId> = sent.map(|item| item.record).collect();
    assert_eq!(records, ids.iter().copied().chain([proposal, request]).collect());
    stream.say(Ask::Receipt(de.signed(&page))).await;
    wait_until("the receipt to be accepted", async || staff.partner(member("DE")).await.unwrap().unacknowledged == 0)
        .await;
    drop(stream);
    zero_is_refused_and_leaves(u32::MAX).await;

    // After a downgrade, only the record of version 2 is retracted.
    let page = de.open_with(opening(1, &page.next_cursor)).await.unwrap().page().await;
    let changes: Vec<_> = items(&page).into_iter().map(|item| (item.record, item.change)).collect();
    assert_eq!(changes, [(request, Change::Retract)]);
    zero_is_refused_and_leaves(1).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn invalid_requests_are_refused_and_lose_no_data() {
    let (setup, ids) = start("", 3).await;
    let (de, ca) = (Partner::of(&setup.federation, "DE").await, Partner::of(&setup.federation, "CA").await);
    let staff = Staff::of(&setup.federation, member("FR")).unwrap();

    // The first message must be `Open`, for this federation.
    for first in [Ask::Receipt(b"{}".to_vec()), Ask::Receipt(Vec::new())] {
        let refused =
            de.open_with(v1::ExchangeRequest { message: Some(first), ..Default::default() }).await.err().unwrap();
        assert_eq!((refused.code(), violated(&refused).as_str()), (Code::InvalidArgument, "open"));
    }
    let nothing = de.open_with(v1::ExchangeRequest { message: None, ..Default::default() }).await.err().unwrap();
    assert_eq!((nothing.code(), violated(&nothing).as_str()), (Code::InvalidArgument, "open"));
    for federation in [vec![], vec![9; 32], de.federation.0[..31].to_vec()] {
        let open = v1::ExchangeOpen {
            federation,
            cursor: Vec::new(),
            last_number: None,
            document_version: None,
            paced: false,
        };
        let refused = de
            .open_with(v1::ExchangeRequest { message: Some(Ask::Open(open)), ..Default::default() })
            .await
            .err()
            .unwrap();
        assert_eq!(reason(&refused), "OTHER_FEDERATION");
    }

    // Each partner has its own cursor. Another partner's cursor and a forged one get the same answer.
    staff.apply_policy(member("CA"), READS).await.unwrap();
    let words = incident(Tier::Restricted, &[member("CA")], "For Canada.");
    let for_ca: RecordId = staff.draft(v1::RecordKind::Incident, &words).await.unwrap().id.parse().unwrap();
    staff.share(&[for_ca], member("CA")).await.unwrap();
    let page_of_ca = ca.open(&[]).await.unwrap().page().await;
    assert_eq!(items(&page_of_ca).iter().map(|item| item.record).collect::<Vec<_>>(), [for_ca]);
    let page = de.open(&[]).await.unwrap().page().await;
    let mut records: Vec<RecordId> = items(&page).iter().map(|item| item.record).collect();
    records.sort_unstable();
    let mut expected = ids.clone();
    expected.sort_unstable();
    assert_eq!(records, expected);
    let own = page.next_cursor.clone();
    let mut ahead = own.clone();
    ahead[7] += 1;
    let mut bent = own.clone();
    bent[own.len() - 1] ^= 1;
    let cursors =
        [page_of_ca.next_cursor.clone(), ahead, bent, own[..own.len() - 1].to_vec(), own[..8].to_vec(), vec![0; 24], {
            vec![0xff; 1 << 20]
        }];
    let answers: Vec<_> = {
        let mut answers = Vec::new();
        for cursor in &cursors {
            answers.push(de.open(cursor).await.err().unwrap_or_else(|| panic!("{} bytes open", cursor.len())));
        }
        answers
    };
    for answer in &answers {
        assert_eq!((answer.code(), violated(answer).as_str()), (Code::InvalidArgument, "cursor"), "{answer:?}");
        assert_eq!(visible_parts(answer), visible_parts(&answers[0]));
    }

    // Invalid receipts. Each is refused, ends its stream, and acknowledges nothing.
    let good = de.receipt(&page);
    let forged = |change: &dyn Fn(&mut ReceiptStatement), key: &SigningKey| {
        let mut statement = good.clone();
        change(&mut statement);
        sign_receipt(&statement, key).to_bytes()
    };
    let mut bent = sign_receipt(&good, &de.key);
    bent.signatures[0].sig[3] ^= 1;
    let mut unknown: serde_json::Value = serde_json::to_value(&good).unwrap();
    unknown["stored"] = true.into();
    let unknown = Envelope::sign(RECEIPT_TYPE, unknown.to_string().into_bytes(), &de.key);
    let receipts = [
        ("a number that was not given", forged(&|r| r.last_number += 1_000, &de.key)),
        ("no number", forged(&|r| r.last_number = 0, &de.key)),
        ("another number", forged(&|r| r.last_number -= 1, &de.key)),
        ("another root", forged(&|r| r.root = Hex32([9; 32]), &de.key)),
        ("another federation", forged(&|r| r.federation = Hex32([9; 32]), &de.key)),
        ("another sender", forged(&|r| r.from = member("CA"), &de.key)),
        ("another party", forged(&|r| r.to = member("CA"), &de.key)),
        ("another party's word", forged(&|r| r.to = member("CA"), &ca.key)),
        ("another party's key", forged(&|_| {}, &ca.key)),
        ("a bad signature", bent.to_bytes()),
        ("an unknown field", unknown.to_bytes()),
        ("another type", Envelope::sign("text/plain", canonical::to_vec(&good), &de.key).to_bytes()),
        ("no envelope", b"{}".to_vec()),
        ("nothing", Vec::new()),
    ];
    for (what, receipt) in receipts {
        let mut stream = de.open_with_retries(&[]).await;
        let sent = stream.page().await;
        // Unless the root is what is forged, make the receipt for this stream's page, so that only the forged part
        // causes the refusal.
        let receipt = match Envelope::from_bytes(&receipt) {
            Ok(envelope) if what != "another root" => signed_again(&envelope, &de.receipt(&sent), what, &de, &ca),
            _ => receipt,
        };
        stream.say(Ask::Receipt(receipt)).await;
        let refused = stream.end().await.err().unwrap_or_else(|| panic!("{what} is taken"));
        assert_eq!(
            (refused.code(), violated(&refused).as_str()),
            (Code::InvalidArgument, "receipt"),
            "{what}: {refused:?}"
        );
        assert_eq!(staff.partner(member("DE")).await.unwrap().unacknowledged, 3, "{what}");
    }
    let mut stream = de.open_with_retries(&[]).await;
    stream.page().await;
    stream.asks.send(de.opening(&[])).await.unwrap();
    assert_eq!(violated(&stream.end().await.unwrap_err()), "message", "opened twice");

    // The valid receipt is accepted.
    let mut stream = de.open_with_retries(&[]).await;
    let page = stream.page().await;
    stream.say(Ask::Receipt(sign_receipt(&de.receipt(&page), &de.key).to_bytes())).await;
    wait_until("the receipt to be accepted", async || staff.partner(member("DE")).await.unwrap().unacknowledged == 0)
        .await;
    let numbers: Vec<u64> = items(&page).iter().map(|item| item.number).collect();
    assert_eq!(numbers, [1, 2, 3], "what was asked in vain took numbers");
    // The test acts as two of the four other members, and they cosign nothing.
    setup.ok("FR", Role::Auditor, &["audit", "verify", "--accept-uncosigned"]).await;
}

/// Makes the forged receipt again for the page of its own stream, because salts and roots differ from page to page.
fn signed_again(forged: &Envelope, page: &ReceiptStatement, what: &str, de: &Partner, ca: &Partner) -> Vec<u8> {
    let Ok(mut statement) = serde_json::from_slice::<serde_json::Value>(&forged.payload) else {
        return forged.to_bytes();
    };
    statement["root"] = page.root.to_string().into();
    let key = if what.starts_with("another party's") { &ca.key } else { &de.key };
    let mut envelope = Envelope::sign(&forged.payload_type, statement.to_string().into_bytes(), key);
    if what == "a bad signature" {
        envelope.signatures[0].sig[3] ^= 1;
    }
    envelope.to_bytes()
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "slow"]
async fn a_receiver_that_never_acknowledges_is_disconnected_and_loses_nothing() {
    let (setup, ids) = start("[exchange]\nreceipt_timeout_ms = 2000\n", 2 * RECORDS).await;
    let de = Partner::of(&setup.federation, "DE").await;
    // The partner reads but sends no receipts: it gets a limited number of pages, and then the stream ends.
    let mut stream = de.open(&[]).await.unwrap();
    let (mut taken, mut pages) = (BTreeMap::new(), 0);
    while let Next::Page(page) = stream.next().await.unwrap() {
        pages += 1;
        taken.extend(items(&page).into_iter().map(|item| (item.number, item.record)));
    }
    assert_eq!(pages, PAGES);
    assert!(stream.answers.message().await.unwrap().is_none(), "the stream goes on");

    // The partner does not even read: it can open a limited number of streams, until the node ends them.
    let (silent, mut streams) = (Partner::narrow(&setup.federation, "DE").await, Vec::new());
    for _ in 0..STREAMS {
        streams.push(silent.open(&[]).await.unwrap());
    }
    let refused = de.open(&[]).await.err().unwrap();
    assert_eq!((refused.code(), reason(&refused).as_str()), (Code::ResourceExhausted, "TOO_MANY_STREAMS"));
    // The limit is per partner.
    Partner::of(&setup.federation, "CA").await.open(&[]).await.unwrap();
    drop(de.open_with_retries(&[]).await);
    drop(streams);

    // Pages that it had not acknowledged are sent again with the same numbers. Acknowledged ones are not.
    let (mut given, mut cursor) = (BTreeMap::new(), Vec::new());
    let mut stream = de.open_with_retries(&cursor).await;
    loop {
        match stream.next().await.unwrap() {
            Next::Page(page) => {
                let receipt = sign_receipt(&de.receipt(&page), &de.key).to_bytes();
                // If the machine is so busy that the receipt is too late, the next stream continues from here.
                let receipt = v1::ExchangeRequest { message: Some(Ask::Receipt(receipt)), ..Default::default() };
                let _ = stream.asks.send(receipt).await;
                for item in items(&page) {
                    assert_eq!(given.insert(item.number, item.record), None, "{} came twice", item.number);
                }
                cursor = page.next_cursor;
            }
            Next::NothingNew => break,
            Next::End => stream = de.open_with_retries(&cursor).await,
        }
    }
    assert!(taken.iter().all(|(number, record)| given.get(number) == Some(record)), "a number is another record's now");
    assert_eq!(given.keys().copied().collect::<Vec<_>>(), (1..=2 * RECORDS as u64).collect::<Vec<_>>());
    let records: BTreeSet<RecordId> = given.into_values().collect();
    assert_eq!(records, ids.into_iter().collect());
    drop(stream);
    let after = de.open_with_retries(&cursor).await.next().await.unwrap();
    assert!(matches!(after, Next::NothingNew), "what was acknowledged comes again: {after:?}");
    // The test acts as two of the four other members, and they cosign nothing.
    setup.ok("FR", Role::Auditor, &["audit", "verify", "--accept-uncosigned"]).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn another_partners_recall_is_treated_like_a_missing_one() {
    let (setup, _) = start("", 1).await;
    let (de, ca) = (Partner::of(&setup.federation, "DE").await, Partner::of(&setup.federation, "CA").await);
    let staff = Staff::of(&setup.federation, member("FR")).unwrap();
    staff.apply_policy(member("CA"), READS).await.unwrap();
    let words = incident(Tier::Restricted, &[member("CA")], "For Canada.");
    let for_ca: RecordId = staff.draft(v1::RecordKind::Incident, &words).await.unwrap().id.parse().unwrap();
    staff.share(&[for_ca], member("CA")).await.unwrap();
    let (mut of_ca, mut of_de) = (ca.open(&[]).await.unwrap(), de.open(&[]).await.unwrap());
    of_ca.page().await;
    let id = for_ca.to_string();
    setup.approved("FR", Role::Operator, &["recall", "start", &id, "--reason", "A reason.", "--yes"]).await;
    // The partner that the recall is for is notified at once on its open stream. No other partner is.
    while !matches!(of_ca.notice().await, v1::ExchangeNotice { recalls: true, .. }) {}
    let words = incident(Tier::Restricted, &[member("DE")], "For Germany.");
    let for_de: RecordId = staff.draft(v1::RecordKind::Incident, &words).await.unwrap().id.parse().unwrap();
    staff.share(&[for_de], member("DE")).await.unwrap();
    while !items(&of_de.page().await).iter().any(|item| item.record == for_de) {}
    let fetch = |partner: &Partner, after| {
        let request = v1::FetchRecallsRequest { federation: partner.federation.0.to_vec(), after };
        let mut client = partner.client.clone();
        async move { client.fetch_recalls(request).await.unwrap().into_inner() }
    };
    for after in [0, 1, u64::MAX] {
        assert_eq!(fetch(&de, after).await, v1::FetchRecallsResponse { recalls: vec![], position: after });
    }
    let made = fetch(&ca, 0).await;
    assert_eq!(made.recalls.len(), 1);
    let recalls = setup.ok("FR", Role::Operator, &["recall", "list"]).await;
    let recall: RecordId = recalls["made"][0]["id"].as_str().unwrap().parse().unwrap();

    let absent = RecordId::new(member("FR"), RecordKind::Recall, [1; 10]);
    let answer = |partner: &Partner, key: &SigningKey, recall, change: Forge<'_>| {
        let mut statement = AnswerStatement {
            federation: partner.federation,
            from: member("FR"),
            to: partner.member,
            recall,
            record: for_ca,
            answer: Answered::Destroyed,
            because: None,
            backup_days: 0,
            answered_at: comity_system::now(),
        };
        change(&mut statement);
        let request = v1::AnswerRecallRequest {
            federation: partner.federation.0.to_vec(),
            answer: sign_answer(&statement, key).to_bytes(),
        };
        let mut client = partner.client.clone();
        async move { client.answer_recall(request).await.map(drop) }
    };
    // There is no recall for DE. It gets the same error for CA's recall as for one that does not exist.
    let hidden = answer(&de, &de.key, recall, &|_| {}).await.unwrap_err();
    let missing = answer(&de, &de.key, absent, &|_| {}).await.unwrap_err();
    assert_eq!(hidden.code(), Code::NotFound);
    assert_eq!(visible_parts(&hidden), visible_parts(&missing));
    // Only CA can give its answer, and only about what was recalled from it.
    let long = |a: &mut AnswerStatement| a.because = Some("w".repeat(1_001));
    let cases: [(&str, &Partner, &SigningKey, Forge<'_>); 5] = [
        ("by another", &de, &de.key, &|a| a.to = member("CA")),
        ("with another's key", &ca, &de.key, &|_| {}),
        ("to another", &ca, &ca.key, &|a| a.from = member("GB")),
        ("of another federation", &ca, &ca.key, &|a| a.federation = Hex32([9; 32])),
        ("too long", &ca, &ca.key, &long),
    ];
    for (what, partner, key, change) in cases {
        let refused = answer(partner, key, recall, change).await.unwrap_err();
        assert_eq!((refused.code(), violated(&refused).as_str()), (Code::InvalidArgument, "answer"), "{what}");
    }
    let status = setup.ok("FR", Role::Operator, &["recall", "status", &id]).await;
    assert!(status["parties"][0]["answer"].is_null(), "{status}");
    answer(&ca, &ca.key, recall, &|_| {}).await.unwrap();
    let status = setup.ok("FR", Role::Operator, &["recall", "status", &id]).await;
    assert_eq!(
        (&status["parties"][0]["party"], &status["parties"][0]["standing"]),
        (&"CA".into(), &"destroyed".into())
    );
}

/// Messages as a later version might write them.
mod later {
    /// `Open` with an additional field.
    #[derive(Clone, PartialEq, prost::Message)]
    pub(super) struct Request {
        #[prost(message, optional, tag = "1")]
        pub(super) open: Option<Open>,
        #[prost(bytes = "vec", tag = "15")]
        pub(super) more: Vec<u8>,
    }

    #[derive(Clone, PartialEq, prost::Message)]
    pub(super) struct Open {
        #[prost(bytes = "vec", tag = "1")]
        pub(super) federation: Vec<u8>,
        #[prost(bytes = "vec", tag = "2")]
        pub(super) cursor: Vec<u8>,
        #[prost(string, tag = "99")]
        pub(super) party: String,
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn unknown_fields_in_a_message_give_no_access() {
    let (setup, ids) = start("", 1).await;
    let de = Partner::of(&setup.federation, "DE").await;
    let path = certificate(&setup.federation, "DE", Role::Node, "node-1");
    let fr = setup.federation.host("FR").unwrap();
    let channel = dial(&setup.federation, &fr.peer, fr.member, &path).await.unwrap();
    let say = async |first: later::Request| {
        let mut grpc = tonic::client::Grpc::new(channel.clone());
        grpc.ready().await.unwrap();
        let codec = tonic_prost::ProstCodec::<later::Request, v1::ExchangeResponse>::default();
        let path = "/comity.v1.PeerService/Exchange".parse().unwrap();
        let (asks, outgoing) = mpsc::channel(1);
        asks.send(first).await.unwrap();
        grpc.streaming(tonic::Request::new(ReceiverStream::new(outgoing)), path, codec)
            .await
            .map(|answers| (asks, answers))
    };
    let alone = say(later::Request { open: None, more: b"everything".to_vec() }).await.err().unwrap();
    assert_eq!((alone.code(), violated(&alone).as_str()), (Code::InvalidArgument, "open"));
    // Unknown fields beside known ones have no effect: the certificate says who the caller is.
    let open = later::Open { federation: de.federation.0.to_vec(), cursor: Vec::new(), party: "CA".into() };
    let (_asks, answers) = say(later::Request { open: Some(open), more: b"everything".to_vec() }).await.unwrap();
    let first = answers.into_inner().message().await.unwrap().unwrap();
    let Some(Answer::Page(page)) = first.message else { panic!("{first:?}") };
    let statement: PageStatement =
        canonical::from_slice(&Envelope::from_bytes(&page.envelope).unwrap().payload).unwrap();
    assert_eq!((statement.to, items(&page)[0].record), (member("DE"), ids[0]));
}

//! A fake partner node sends invalid data. The receiver stores none of it, reports what was wrong, and accepts valid
//! data afterwards.

use crate::support::{PATIENCE, Setup};
use comity_cli::Exit;
use comity_core::records::document::Document;
use comity_core::sharing::recall::{RecallStatement, sign_recall};
use comity_core::sharing::release::ReleaseLevel;
use comity_core::sharing::view::{Change, PageItem, PageStatement, SealedItem, Views, sign_page, verify_receipt};
use comity_core::signatures::dsse::Envelope;
use comity_core::signatures::merkle;
use comity_core::values::canonical::Hex32;
use comity_core::{MemberId, RecordId, RecordKind, Role, VersionId};
use comity_demo::federation::Federation;
use comity_identity::SigningKeyFile;
use comity_proto::v1;
use comity_proto::v1::exchange_response::Message as Answer;
use comity_testkit::wait_until;
use comity_tests::liar::{Heard, Liar};
use comity_tests::seed::SeededRandom;
use comity_tests::staff::Staff;
use ed25519_dalek::SigningKey;
use serde_json::{Value, json};

const BRISK: &str = "[exchange]\nbackoff_max_ms = 500\n";

/// The member in whose name invalid data is sent to DE, and its node key.
struct FakeSender {
    key: SigningKey,
    federation: Hex32,
    random: SeededRandom,
}

fn member(code: &str) -> MemberId {
    code.parse().unwrap()
}

fn node_key(federation: &Federation, member: &str) -> SigningKey {
    let path = federation.host(member).unwrap().folder.join("signing-node.key");
    SigningKeyFile::load(&path).unwrap().signing_key().clone()
}

impl FakeSender {
    fn of(federation: &Federation) -> Self {
        let (key, random) = (node_key(federation, "FR"), SeededRandom::fresh().unwrap());
        Self { key, federation: federation.genesis.federation(), random }
    }

    fn id(&mut self, originator: &str) -> RecordId {
        RecordId::new(member(originator), RecordKind::Incident, self.random.bytes())
    }

    /// A valid item for a record that DE may read, as JSON that a test can change.
    fn item(&mut self, number: u64, record: RecordId) -> Value {
        let document = json!({
            "title": "A title of FR", "marking": { "tier": "restricted", "releasable_to": ["DE"] },
            "date": "2017-04-04", "place": "Somewhere",
        });
        let document = Document::from_json(RecordKind::Incident, document.to_string().as_bytes()).unwrap();
        let salts = [Hex32(self.random.bytes()), Hex32(self.random.bytes())];
        let views = Views::of(record, VersionId::new(self.random.bytes()), &document, salts);
        let documents = views.up_to(ReleaseLevel::Read, document.marking(), None, Vec::new());
        serde_json::to_value(PageItem { number, record, change: Change::Upsert(documents) }).unwrap()
    }

    fn sealed(&mut self, items: &[Value]) -> Vec<SealedItem> {
        items
            .iter()
            .map(|i| SealedItem { salt: Hex32(self.random.bytes()), bytes: i.to_string().into_bytes() })
            .collect()
    }

    /// The statement to sign for sealed items that begin at number 1.
    fn statement(&self, items: &[SealedItem]) -> PageStatement {
        PageStatement {
            federation: self.federation,
            from: member("FR"),
            to: member("DE"),
            first_number: 1,
            count: items.len() as u64,
            root: merkle::root_of(items.iter().map(SealedItem::leaf)),
            released_at: comity_system::now(),
        }
    }

    /// A signed page that begins at number 1.
    fn page(&mut self, items: &[Value]) -> v1::ExchangeResponse {
        let sealed = self.sealed(items);
        let statement = self.statement(&sealed);
        page(sign_page(&statement, &self.key).to_bytes(), &sealed)
    }

    /// A page whose statement is changed before it is signed.
    fn altered_page(&mut self, items: &[Value], bend: impl FnOnce(&mut PageStatement)) -> v1::ExchangeResponse {
        let sealed = self.sealed(items);
        let mut statement = self.statement(&sealed);
        bend(&mut statement);
        page(sign_page(&statement, &self.key).to_bytes(), &sealed)
    }
}

fn page(envelope: Vec<u8>, items: &[SealedItem]) -> v1::ExchangeResponse {
    let items = items.iter().map(|i| v1::SealedItem { salt: i.salt.0.to_vec(), item: i.bytes.clone() }).collect();
    let page = v1::Page { envelope, items, next_cursor: b"a cursor".to_vec() };
    v1::ExchangeResponse { message: Some(Answer::Page(page)) }
}

/// Changes one document of an item.
fn with_document(mut item: Value, n: usize, change: impl FnOnce(&mut Value)) -> Value {
    let text = item["change"]["upsert"][n]["text"].as_str().unwrap();
    let mut document: Value = serde_json::from_str(text).unwrap();
    change(&mut document);
    item["change"]["upsert"][n]["text"] = document.to_string().into();
    item
}

fn with(mut item: Value, change: impl FnOnce(&mut Value)) -> Value {
    change(&mut item);
    item
}

/// Each invalid answer, and a word of the error that it must cause.
fn lies(
    fake_sender: &mut FakeSender,
    federation: &Federation,
    own: RecordId,
) -> Vec<(&'static str, v1::ExchangeResponse)> {
    let record = fake_sender.id("FR");
    let good = fake_sender.item(1, record);
    let mut lies = Vec::new();

    // The page as a whole.
    let sealed = fake_sender.sealed(std::slice::from_ref(&good));
    let signed = sign_page(&fake_sender.statement(&sealed), &fake_sender.key);
    let mut bent = sealed.clone();
    bent[0].bytes = with(good.clone(), |i| i["number"] = 2.into()).to_string().into_bytes();
    lies.push(("do not hash to the signed root", page(signed.to_bytes(), &bent)));
    let mut bent = sealed.clone();
    bent[0].salt.0[31] ^= 1;
    lies.push(("do not hash to the signed root", page(signed.to_bytes(), &bent)));
    let mut bent = signed.clone();
    bent.signatures[0].sig[7] ^= 1;
    lies.push(("signature", page(bent.to_bytes(), &sealed)));
    let others = sign_page(&fake_sender.statement(&sealed), &node_key(federation, "CA"));
    lies.push(("signature", page(others.to_bytes(), &sealed)));
    lies.push((
        "payload type",
        page(Envelope::sign("text/plain", b"{}".to_vec(), &fake_sender.key).to_bytes(), &sealed),
    ));
    lies.push(("page: ", page(b"no envelope".to_vec(), &sealed)));
    let one = std::slice::from_ref(&good);
    lies.push(("page to: CA", fake_sender.altered_page(one, |s| s.to = member("CA"))));
    lies.push(("page from: CA", fake_sender.altered_page(one, |s| s.from = member("CA"))));
    lies.push(("page federation", fake_sender.altered_page(one, |s| s.federation = Hex32([9; 32]))));
    lies.push(("page count", fake_sender.altered_page(one, |s| s.count = 2)));
    lies.push(("32 bytes", {
        let mut short = fake_sender.page(one);
        if let Some(Answer::Page(page)) = &mut short.message {
            page.items[0].salt.pop();
        }
        short
    }));
    lies.push(("kind that this node does not know", v1::ExchangeResponse { message: None }));
    lies.push(("page items: 0", fake_sender.page(&[])));

    // Numbers.
    let second = with(good.clone(), |i| i["number"] = 2.into());
    lies.push(("expected 1", fake_sender.altered_page(std::slice::from_ref(&second), |s| s.first_number = 2)));
    lies.push(("page number: 1, expected 2", fake_sender.page(&[good.clone(), good.clone()])));
    lies.push((
        "page number: 3, expected 2",
        fake_sender.page(&[good.clone(), with(good.clone(), |i| i["number"] = 3.into())]),
    ));
    lies.push(("number", fake_sender.page(&[with(good.clone(), |i| i["number"] = (-1).into())])));
    lies.push(("number", fake_sender.page(&[with(good.clone(), |i| i["number"] = 1.5.into())])));

    // Records of other members. The last case puts one after an item of the sender's own.
    for foreign in [own, fake_sender.id("DE"), fake_sender.id("CA")] {
        let item = fake_sender.item(1, foreign);
        lies.push(("is not the sender's", fake_sender.page(&[item])));
        lies.push(("is not the sender's", {
            let retract = json!({ "number": 1, "record": foreign.to_string(), "change": "retract" });
            fake_sender.page(&[retract])
        }));
        let nested = with_document(good.clone(), 0, |d| d["record"] = foreign.to_string().into());
        lies.push(("not this record's discover view", fake_sender.page(&[nested])));
        let nested = with_document(good.clone(), 1, |d| d["record"] = foreign.to_string().into());
        lies.push(("another record or version", fake_sender.page(&[nested])));
    }
    let claimed = with_document(good.clone(), 0, |d| d["originator"] = "DE".into());
    lies.push(("not this record's discover view", fake_sender.page(&[claimed])));
    let kind = with_document(good.clone(), 0, |d| d["kind"] = "proposal".into());
    lies.push(("not this record's discover view", fake_sender.page(&[kind])));

    // Markings.
    let marking = |change: fn(&mut Value)| with_document(good.clone(), 0, |d| change(&mut d["marking"]));
    lies.push(("marking", {
        let none = with_document(good.clone(), 0, |d| drop(d.as_object_mut().unwrap().remove("marking")));
        fake_sender.page(&[none])
    }));
    for (word, change) in [
        ("releasable to JP", (|m| m["releasable_to"] = json!(["DE", "JP"])) as fn(&mut Value)),
        ("not releasable to this member", |m| m["releasable_to"] = json!(["CA"])),
        ("not releasable to this member", |m| m["releasable_to"] = json!([])),
        ("above this node's accreditation", |m| m["tier"] = "top_secret".into()),
        ("cosmic", |m| m["tier"] = "cosmic".into()),
        ("unknown field", |m| m["exempt"] = true.into()),
        ("caveats", |m| m["caveats"] = json!(["noone"])),
    ] {
        let item = marking(change);
        lies.push((word, fake_sender.page(&[item])));
    }

    // Documents.
    let claimed = with_document(good.clone(), 1, |d| d["body"]["incident"]["title"] = "Another title".into());
    lies.push(("does not open its commitment", fake_sender.page(&[claimed])));
    for (word, item) in [
        ("no document", with(good.clone(), |i| i["change"]["upsert"] = json!([]))),
        ("unknown variant", with(good.clone(), |i| i["change"]["upsert"][1]["view"] = "everything".into())),
        ("unknown variant", with(good.clone(), |i| i["change"] = "overwrite".into())),
        ("unknown field", with(good.clone(), |i| i["hurry"] = true.into())),
        ("unknown field", with_document(good.clone(), 0, |d| d["hurry"] = true.into())),
        ("unknown field", with_document(good.clone(), 1, |d| d["body"]["incident"]["hurry"] = true.into())),
        ("two discover views", with(good.clone(), |i| i["change"]["upsert"][1] = i["change"]["upsert"][0].clone())),
    ] {
        lies.push((word, fake_sender.page(&[item])));
    }

    // Limits.
    let large = with_document(good.clone(), 1, |d| d["body"]["incident"]["description"] = "w".repeat(5 << 20).into());
    lies.push(("expected at most", fake_sender.page(&[large])));
    let tiny: Vec<Value> = (1..=20_000)
        .map(|number| json!({ "number": number, "record": record.to_string(), "change": "retract" }))
        .collect();
    lies.push(("page items: 20000", fake_sender.page(&tiny)));
    lies
}

/// DE's and CA's nodes run. A fake node replaces FR's.
async fn start() -> (Setup, Liar) {
    let mut setup = Setup::laid_out_with(&["FR", "DE", "CA"], "quorum(2/3)", BRISK);
    let liar = Liar::in_place_of(&setup.federation, member("FR"), member("DE")).await.unwrap();
    for host in [1, 2] {
        setup.federation.spawn(host).unwrap();
    }
    for host in [1, 2] {
        setup.federation.wait_serving(host, PATIENCE).await.unwrap();
    }
    (setup, liar)
}

/// Waits until the fake node receives the wanted message.
async fn until_received(liar: &mut Liar, what: &str, wanted: impl Fn(&Heard) -> bool) -> Heard {
    let heard = async {
        loop {
            let heard = liar.hear().await.unwrap();
            if wanted(&heard) {
                return heard;
            }
            assert!(!matches!(heard, Heard::Receipt(_)), "{what}: DE signed for it");
        }
    };
    tokio::time::timeout(PATIENCE, heard).await.unwrap_or_else(|_| panic!("DE's node does not come: {what}"))
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "slow"]
async fn nothing_of_an_invalid_page_is_stored() {
    let (setup, mut liar) = start().await;
    let (staff, mut fake_sender) =
        (Staff::of(&setup.federation, member("DE")).unwrap(), FakeSender::of(&setup.federation));
    let words = json!({
        "title": "A title of DE", "marking": { "tier": "restricted", "releasable_to": ["FR"] },
        "date": "2017-04-04", "place": "Somewhere",
    });
    let own = staff.draft(v1::RecordKind::Incident, &words.to_string()).await.unwrap();
    let lies = lies(&mut fake_sender, &setup.federation, own.id.parse().unwrap());
    let count = lies.len();
    for (word, lie) in lies {
        liar.say(lie);
        let opened = until_received(&mut liar, word, |heard| matches!(heard, Heard::Opened(_))).await;
        assert_eq!(opened, Heard::Opened(Vec::new()), "something was kept before `{word}`");
        until_received(&mut liar, word, |heard| *heard == Heard::Left).await;
        // The status shows the problem only until the next stream is opened.
        let status = until_problem(&staff, word).await;
        assert_eq!(status.copies, 0, "{word}: {status:?}");
    }
    assert!(count > 40, "{count}");
    let listed = setup.ok("DE", Role::Operator, &["incident", "list"]).await;
    assert_eq!(listed["records"].as_array().map(Vec::len), Some(1), "{listed}");
    assert_eq!(staff.get(own.id.parse().unwrap()).await.unwrap(), own);
    setup.ok("DE", Role::Auditor, &["audit", "verify", "--accept-uncosigned"]).await;

    // A valid page is stored and gets a receipt. Sending its number again changes nothing.
    let record = fake_sender.id("FR");
    let first = fake_sender.item(1, record);
    let first = fake_sender.page(&[first]);
    liar.say(first.clone());
    let receipt = until_received(&mut liar, "a page that is right", |heard| matches!(heard, Heard::Receipt(_))).await;
    let (Heard::Receipt(receipt), Some(Answer::Page(page))) = (receipt, first.message) else { panic!() };
    let key = setup.federation.genesis.member(member("DE")).unwrap().node_key;
    let receipt = verify_receipt(&Envelope::from_bytes(&receipt).unwrap(), &key.0).unwrap();
    let page: PageStatement =
        comity_core::values::canonical::from_slice(&Envelope::from_bytes(&page.envelope).unwrap().payload).unwrap();
    assert_eq!((receipt.root, receipt.last_number, receipt.to), (page.root, 1, member("DE")));
    let taken = staff.get(record).await.unwrap();
    assert_eq!((taken.title.as_str(), staff.partner(member("FR")).await.unwrap().copies), ("A title of FR", 1));
    let again = with_document(fake_sender.item(1, record), 0, |d| d["marking"]["tier"] = "official".into());
    let again = fake_sender.page(&[again]);
    liar.say(again);
    until_received(&mut liar, "again", |heard| matches!(heard, Heard::Receipt(_))).await;
    assert_eq!(staff.get(record).await.unwrap(), taken);
    // The next stream continues from there.
    liar.say(v1::ExchangeResponse { message: None });
    let opened = until_received(&mut liar, "the next stream", |heard| matches!(heard, Heard::Opened(_))).await;
    assert_eq!(opened, Heard::Opened(b"a cursor".to_vec()));
}

/// Waits until the node's status says that the exchange failed with this word, and returns that status.
async fn until_problem(staff: &Staff, word: &str) -> v1::PeerStatus {
    wait_until(&format!("a problem with `{word}`"), async || {
        let status = staff.partner(member("FR")).await.unwrap();
        if status.problem.contains(word) { Ok(status) } else { Err(status.problem) }
    })
    .await
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "slow"]
async fn only_the_originator_can_recall_a_record() {
    let (setup, mut liar) = start().await;
    let (ca, de) =
        (Staff::of(&setup.federation, member("CA")).unwrap(), Staff::of(&setup.federation, member("DE")).unwrap());
    let policy = r#"@id("reads") permit (principal, action, resource) when { resource.tier <= 4 };"#;
    ca.apply_policy(member("DE"), policy).await.unwrap();
    let words = comity_tests::initial_data::incident(comity_core::Tier::Restricted, &[member("DE")], "Of CA.");
    let record: RecordId = ca.draft(v1::RecordKind::Incident, &words).await.unwrap().id.parse().unwrap();
    ca.share(&[record], member("DE")).await.unwrap();
    let context = setup.context("DE", Role::Operator);
    let id = record.to_string();
    setup.runner.until("the record", &context, &["incident", "show", &id], |_| true).await;

    let (fr, federation) = (node_key(&setup.federation, "FR"), setup.federation.genesis.federation());
    let id_of = |originator: &str| RecordId::new(member(originator), RecordKind::Recall, [7; 10]);
    let statement = RecallStatement {
        federation,
        from: member("FR"),
        to: member("DE"),
        recall: id_of("FR"),
        record,
        recalled_at: comity_system::now(),
    };
    let of_ca = RecallStatement { from: member("CA"), recall: id_of("CA"), ..statement.clone() };
    let own = RecordId::new(member("FR"), RecordKind::Incident, [8; 10]);
    let elsewhere = RecallStatement { record: own, to: member("CA"), ..statement.clone() };
    let stolen = RecallStatement { record: own, recall: id_of("CA"), ..statement.clone() };
    for lie in [&statement, &of_ca, &elsewhere, &stolen] {
        liar.recall(vec![sign_recall(lie, &fr).to_bytes()]);
        liar.forget();
        // When the node asks for the third time, it has received and processed this answer at least once.
        for _ in 0..3 {
            liar.say(recalls());
            until_received(&mut liar, "recalls", |heard| *heard == Heard::AskedForRecalls).await;
        }
        assert!(de.get(record).await.is_ok(), "{lie:?}");
    }
    let received = setup.ok("DE", Role::Operator, &["recall", "list"]).await;
    assert_eq!(received["received"].as_array().map(Vec::len), Some(0), "{received}");

    // The node may ask once more for a notice that came while it was asking. After two requests no notice is left.
    liar.forget();
    for _ in 0..2 {
        until_received(&mut liar, "recalls", |heard| *heard == Heard::AskedForRecalls).await;
    }
    // A recall of the sender's own record is answered, whether or not the node has a copy.
    let right = RecallStatement { record: own, ..statement };
    liar.recall(vec![sign_recall(&right, &fr).to_bytes()]);
    // Without a new notice, the node asks again for recalls that it could not carry out.
    until_received(&mut liar, "an answer", |heard| matches!(heard, Heard::AnsweredRecall(_))).await;
    setup.refused(Exit::NotFound, "DE", Role::Operator, &["incident", "show", &own.to_string()], &[]).await;
    assert!(de.get(record).await.is_ok());
}

fn recalls() -> v1::ExchangeResponse {
    v1::ExchangeResponse { message: Some(Answer::Notice(v1::ExchangeNotice { recalls: true, ..Default::default() })) }
}

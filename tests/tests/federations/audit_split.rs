//! A node shows its witnesses a fork of its access log, or an older head. No witness cosigns that, even after a kill.

use std::sync::Arc;
use std::time::{Duration, Instant};

use crate::support::{PATIENCE, Setup};
use comity_core::Role;
use comity_core::audit::access::log_origin;
use comity_core::members::genesis::Genesis;
use comity_core::signatures::checkpoint::{Checkpoint, SignedCheckpoint};
use comity_core::signatures::merkle::{MerkleLog, leaf_hash};
use comity_core::values::canonical::Hex32;
use comity_identity::SigningKeyFile;
use comity_proto::v1;
use comity_proto::v1::witness_service_client::WitnessServiceClient;
use comity_testkit::wait_until;
use comity_tests::federation::{certificate, dial_lazily};
use ed25519_dalek::SigningKey;
use serde_json::Value;
use tonic::transport::Channel;

const DE: usize = 1;
const CA: usize = 2;
/// How many heads are offered concurrently, and how often the witness is killed meanwhile.
const OFFERS: u64 = 100;
const KILLS: u64 = 8;

/// A fake access log of FR, whose node does not run.
#[derive(Clone)]
struct Log {
    federation: Hex32,
    key: SigningKey,
    leaves: Vec<Hex32>,
    tree: MerkleLog,
}

impl Log {
    fn new(setup: &Setup) -> Self {
        let path = setup.federation.hosts[0].folder.join("signing-node.key");
        let key = SigningKeyFile::load(&path).unwrap().signing_key().clone();
        let (federation, leaves) = (setup.federation.genesis.federation(), Vec::new());
        Self { federation, key, leaves, tree: MerkleLog::default() }.forked(0)
    }

    /// A fork: the same leaves before `at`, and different ones from there on.
    fn forked(&self, at: usize) -> Self {
        let mut leaves: Vec<Hex32> = self.leaves.iter().take(at).copied().collect();
        let last = self.leaves.last().map_or([0; 32], |leaf| leaf.0);
        leaves.extend((at..300).map(|n| leaf_hash(&[&last[..], &n.to_be_bytes()].concat())));
        let mut tree = MerkleLog::default();
        leaves.iter().for_each(|leaf| tree.append(*leaf));
        Self { leaves, tree, ..self.clone() }
    }

    fn offers(&self, size: u64, old_size: u64) -> v1::AddCheckpointRequest {
        let origin = log_origin(&"fr.comity.example".parse().unwrap(), 1);
        let mut note = SignedCheckpoint::unsigned(Checkpoint { origin, size, root: self.tree.root_at(size).unwrap() });
        note.sign(&self.key);
        let consistency = self.tree.prove_consistency(size, old_size).unwrap_or_default();
        v1::AddCheckpointRequest {
            federation: self.federation.0.to_vec(),
            note: note.to_bytes(),
            old_size,
            consistency: consistency.iter().map(|hash| hash.0.to_vec()).collect(),
            openings: Vec::new(),
        }
    }
}

fn channel_to(setup: &Setup, host: usize) -> Channel {
    let federation = &setup.federation;
    let (to, certificate) = (&federation.hosts[host], certificate(federation, "FR", Role::Node, "node-1"));
    dial_lazily(federation, &to.peer, to.member, &certificate).unwrap()
}

async fn witnesses(settings: &str) -> Setup {
    let mut setup = Setup::laid_out_with(&["FR", "DE", "CA"], "quorum(2/3)", settings);
    for host in [DE, CA] {
        setup.federation.spawn(host).unwrap();
    }
    for host in [DE, CA] {
        setup.federation.wait_serving(host, PATIENCE).await.unwrap();
    }
    setup
}

/// Offers a head. Returns the cosignature, or else the size that the witness has already cosigned.
async fn offer(channel: &Channel, request: v1::AddCheckpointRequest) -> Result<(Vec<u8>, Option<u64>), tonic::Status> {
    let answer = WitnessServiceClient::new(channel.clone()).add_checkpoint(request).await?.into_inner();
    let known = SignedCheckpoint::from_bytes(&answer.known).ok().map(|note| note.checkpoint.size);
    Ok((answer.cosigned, known))
}

#[tokio::test(flavor = "multi_thread")]
async fn only_one_of_two_forks_is_cosigned() {
    let setup = witnesses("").await;
    let one = Log::new(&setup);
    let other = one.forked(20);
    let (de, ca) = (channel_to(&setup, DE), channel_to(&setup, CA));
    let cosigned = async |channel: &Channel, request| offer(channel, request).await.unwrap();
    assert!(!cosigned(&de, one.offers(50, 0)).await.0.is_empty());
    // A second witness is offered the fork. It asks the first one before it gives out its cosignature.
    assert_eq!(cosigned(&ca, other.offers(50, 0)).await, (Vec::new(), None));
    // Refused: the fork at the same length, a longer fork, and an older head. The true log is still cosigned, also by
    // the witness that refused the fork.
    assert_eq!(cosigned(&de, other.offers(50, 50)).await, (Vec::new(), Some(50)));
    assert_eq!(cosigned(&de, other.offers(60, 50)).await, (Vec::new(), Some(50)));
    assert_eq!(cosigned(&de, one.offers(40, 40)).await, (Vec::new(), Some(50)));
    for (witness, old_size) in [(&de, 50), (&ca, 0)] {
        assert!(!cosigned(witness, one.offers(60, old_size)).await.0.is_empty());
    }
    // Both are offered at the same time: the witness that asks last learns of the conflict.
    let mut agreed = one.clone();
    for size in 61..80 {
        let forked = agreed.forked(size as usize - 1);
        let offers = [cosigned(&de, agreed.offers(size, size - 1)), cosigned(&ca, forked.offers(size, size - 1))];
        let answers = futures::future::join_all(offers).await;
        let by_both = answers.iter().all(|(cosigned, _)| !cosigned.is_empty());
        assert!(!by_both, "both histories were cosigned at {size}");
        if !answers[1].0.is_empty() {
            agreed = forked;
        }
        // A refused head blocks nothing: both continue with the history that was cosigned, or with either if none was.
        for witness in [&de, &ca] {
            assert!(!cosigned(witness, agreed.offers(size, size - 1)).await.0.is_empty(), "{size}");
        }
    }
    for (member, why, known, offered) in
        [("DE", "other_root", 50, 50), ("CA", "other_root", 50, 50), ("DE", "not_continued", 50, 60)]
    {
        let is_it = |conflict: &&Value| {
            conflict["member"] == "FR"
                && (&conflict["why"], &conflict["known_size"], &conflict["offered_size"])
                    == (&why.into(), &known.into(), &offered.into())
        };
        // A witness that is asked answers first, and stores the conflict afterwards.
        let evidence = wait_until(&format!("{why} at {member}"), async || {
            let found = setup.ok(member, Role::Auditor, &["audit", "conflicts"]).await;
            let evidence = found["conflicts"].as_array().unwrap().iter().find(is_it).cloned();
            evidence.ok_or(found)
        })
        .await;
        // Anybody with FR's public key can check the evidence: FR signed both notes.
        for side in ["known", "offered"] {
            let note = SignedCheckpoint::from_bytes(evidence[side].as_str().unwrap().as_bytes()).unwrap();
            note.verify(&note.checkpoint.origin, &one.key.verifying_key()).unwrap();
        }
    }
    // Refused: a head that FR did not sign, a head of another log, and something that is not a note.
    let mut forged = one.offers(90, 79);
    forged.note = {
        let mut note = SignedCheckpoint::unsigned(SignedCheckpoint::from_bytes(&forged.note).unwrap().checkpoint);
        note.sign(&SigningKey::from_bytes(&[9; 32]));
        note.to_bytes()
    };
    let mut of_another = one.offers(90, 79);
    of_another.note = String::from_utf8(of_another.note).unwrap().replace("fr.comity", "ca.comity").into_bytes();
    let broken = v1::AddCheckpointRequest { note: vec![0xff; 1_000_000], ..one.offers(90, 79) };
    let many = v1::AddCheckpointRequest { consistency: vec![vec![0; 32]; 10_000], ..one.offers(90, 79) };
    for request in [forged, of_another, broken, many] {
        assert_eq!(offer(&de, request).await.unwrap_err().code(), tonic::Code::InvalidArgument);
    }
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "slow"]
async fn forks_of_different_sizes_are_found_by_a_witness_that_was_down() {
    let mut setup = witnesses("[access_log]\ncheckpoint_interval_s = 1\n").await;
    let one = Log::new(&setup);
    let other = one.forked(20);
    setup.federation.kill(CA);
    assert!(!offer(&channel_to(&setup, DE), one.offers(50, 0)).await.unwrap().0.is_empty());
    setup.federation.spawn(CA).unwrap();
    setup.federation.wait_serving(CA, PATIENCE).await.unwrap();
    // DE sends its head when it is the turn of FR's log. Then CA wants a proof that begins there.
    let ca = channel_to(&setup, CA);
    wait_until("CA to ask for a proof", async || {
        let answer = offer(&ca, other.offers(60, 0)).await;
        if matches!(answer, Ok((_, Some(50)))) { Ok(()) } else { Err(format!("{answer:?}")) }
    })
    .await;
    assert_eq!(offer(&ca, other.offers(60, 50)).await.unwrap(), (Vec::new(), None));
    let found = setup.ok("CA", Role::Auditor, &["audit", "conflicts"]).await;
    let conflict = &found["conflicts"][0];
    assert_eq!((&conflict["why"], &conflict["known_size"]), (&"not_continued".into(), &50.into()), "{found}");
}

/// A received cosignature: the size, when the head was offered, when the answer came, and the time in the signature.
struct Cosigned {
    size: u64,
    asked: Instant,
    answered: Instant,
    seconds: u64,
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "slow"]
async fn no_older_head_is_cosigned_after_a_newer_one_despite_kills() {
    let mut setup = witnesses("").await;
    let log = Arc::new(Log::new(&setup));
    let channel = channel_to(&setup, DE);
    let (voter, key) = {
        let row = setup.federation.genesis.member("DE".parse().unwrap()).unwrap();
        (Genesis::cosigner_name(&row.trust_domain), row.node_key)
    };
    let mut offers = tokio::task::JoinSet::new();
    for n in 1..=OFFERS {
        let (log, channel, voter) = (Arc::clone(&log), channel.clone(), voter.clone());
        offers.spawn(async move {
            tokio::time::sleep(Duration::from_millis(n * 30)).await;
            let (size, mut old_size) = (100 + n, 0);
            loop {
                let asked = Instant::now();
                match offer(&channel, log.offers(size, old_size)).await {
                    Ok((cosigned, _)) if !cosigned.is_empty() => {
                        let note = SignedCheckpoint::from_bytes(&cosigned).unwrap();
                        let seconds = note.verify_cosigner(&voter, &key.0).unwrap();
                        return Some(Cosigned { size, asked, answered: Instant::now(), seconds });
                    }
                    // A longer head was cosigned first.
                    Ok((_, Some(known))) if known >= size => return None,
                    Ok((_, known)) => old_size = known.unwrap_or(0),
                    // The witness was killed. It may or may not have signed, so ask again.
                    Err(_) => tokio::time::sleep(Duration::from_millis(50)).await,
                }
            }
        });
    }
    for _ in 0..KILLS {
        tokio::time::sleep(Duration::from_millis(350)).await;
        setup.federation.kill(DE);
        setup.federation.spawn(DE).unwrap();
        setup.federation.wait_serving(DE, PATIENCE).await.unwrap();
    }
    let cosigned: Vec<Cosigned> = offers.join_all().await.into_iter().flatten().collect();
    assert!(cosigned.len() > 1);
    for older in &cosigned {
        for newer in cosigned.iter().filter(|newer| newer.size > older.size) {
            assert!(older.asked < newer.answered, "{} was cosigned after {}", older.size, newer.size);
            assert!(older.seconds <= newer.seconds, "{} is dated after {}", older.size, newer.size);
        }
    }
    // The witness remembers at least the longest head for which it gave out a cosignature.
    let longest = cosigned.iter().map(|cosigned| cosigned.size).max().unwrap();
    let request = v1::GetWitnessedRequest { federation: log.federation.0.to_vec() };
    let told = WitnessServiceClient::new(channel.clone()).get_witnessed(request).await.unwrap().into_inner();
    let known = SignedCheckpoint::from_bytes(&told.notes[0]).unwrap().checkpoint;
    assert!(known.size >= longest, "{} {longest}", known.size);
    assert_eq!(known.root, log.tree.root_at(known.size).unwrap());
    assert_eq!(offer(&channel, log.offers(100, 100)).await.unwrap(), (Vec::new(), Some(known.size)));
}

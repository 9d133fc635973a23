//! `audit-bundle`: `comity audit verify` for a bundle of a million leaves, compared with one SHA-256 of the same file.

use std::fs;
use std::io::{BufWriter, Read as _, Write as _};
use std::path::Path;
use std::time::Instant;

use comity_bench::command_line::BundleOptions;
use comity_bench::report::{Row, note, percentile};
use comity_cli::{Exit, Output};
use comity_core::Timestamp;
use comity_core::audit::access::bundle::{self, Header, Shape};
use comity_core::audit::access::{AccessLeaf, AccessRecord, AccessedResource, log_origin};
use comity_core::members::genesis::Genesis;
use comity_core::signatures::checkpoint::{Checkpoint, SignedCheckpoint};
use comity_core::signatures::merkle::MerkleLog;
use comity_core::values::canonical::Hex32;
use comity_demo::federation::Federation;
use comity_identity::SigningKeyFile;
use comity_tests::Problem;
use comity_tests::federation::{lay_out, plan};
use sha2::{Digest as _, Sha256};

/// How often each is measured, alternating.
const ROUNDS: usize = 7;
/// How much of the file is read at one time, in bytes.
const PIECE_BYTES: usize = 256 * 1024;

pub(super) async fn run(options: &BundleOptions) -> Result<(Vec<Row>, Vec<String>), Problem> {
    let folder = tempfile::tempdir()?;
    let path = folder.path().join("whole.bundle");
    note(&format!("audit-bundle: writing {} leaves", options.leaves));
    // No node runs: the genesis is enough to verify a bundle.
    let federation = lay_out(folder.path(), &plan(&["FR", "DE", "CA"], "quorum(2/3)")?, std::env::current_exe()?)?;
    write(&path, options.leaves, &federation)?;
    let bytes = fs::metadata(&path)?.len();
    let (mut hashed, mut verified) = (Vec::new(), Vec::new());
    for _ in 0..ROUNDS {
        let begin = Instant::now();
        hash(&path)?;
        hashed.push(micros(begin));
        let begin = Instant::now();
        verify(&path, folder.path()).await?;
        verified.push(micros(begin));
    }
    hashed.sort_unstable();
    verified.sort_unstable();
    let ratio = percentile(&verified, 0.5) as f64 / percentile(&hashed, 0.5) as f64;
    let lines = vec![format!(
        "{bytes} bytes, {} a leaf: verified in {:.2} times the time of hashing them once (medians of {ROUNDS})",
        bytes / options.leaves,
        ratio
    )];
    let row = |case: &str, times: &[u64]| {
        let median = percentile(times, 0.5);
        Row {
            bench: "audit-bundle",
            case: format!("{case}, {} leaves", options.leaves),
            per_s: options.leaves as f64 / (median as f64 / 1e6),
            p50_us: median,
            p99_us: percentile(times, 0.99),
            cpu_us_op: 0.0,
            rss_mb: 0.0,
            disk_mb: bytes as f64 / (1024.0 * 1024.0),
            operations: options.leaves,
            seconds: times.iter().sum::<u64>() as f64 / 1e6,
        }
    };
    Ok((vec![row("sha256", &hashed), row("verify", &verified)], lines))
}

fn micros(begin: Instant) -> u64 {
    u64::try_from(begin.elapsed().as_micros()).unwrap_or(u64::MAX)
}

/// One SHA-256 of the whole file.
fn hash(path: &Path) -> Result<[u8; 32], Problem> {
    let (mut file, mut hash, mut piece) = (fs::File::open(path)?, Sha256::new(), vec![0; PIECE_BYTES]);
    loop {
        match file.read(&mut piece)? {
            0 => return Ok(hash.finalize().into()),
            read => hash.update(piece.get(..read).unwrap_or_default()),
        }
    }
}

/// The command as an auditor runs it for the first time.
async fn verify(path: &Path, folder: &Path) -> Result<(), Problem> {
    let (mut output, captured) = Output::captured();
    let (state, genesis) = (tempfile::tempdir()?, folder.join("genesis.json"));
    let words: [&std::ffi::OsStr; 8] = [
        "comity".as_ref(),
        "--state".as_ref(),
        state.path().as_ref(),
        "audit".as_ref(),
        "verify".as_ref(),
        path.as_ref(),
        "--genesis".as_ref(),
        genesis.as_ref(),
    ];
    match comity_cli::run(words, &mut output, comity_demo::demonstrate).await {
        Exit::Ok => Ok(()),
        _ => Err(captured.err().into()),
    }
}

/// Writes a bundle with the whole log of the first member, cosigned by the others.
fn write(path: &Path, leaves: u64, federation: &Federation) -> Result<(), Problem> {
    let mut log = MerkleLog::default();
    (0..leaves).for_each(|n| log.append(leaf(n).hash()));
    let mut signed = None;
    for host in federation.voters() {
        let row = federation.genesis.member(host.member).ok_or("not a member")?;
        let key = SigningKeyFile::load(&host.folder.join("signing-node.key"))?;
        match &mut signed {
            None => {
                let origin = log_origin(&row.trust_domain, 1);
                let own =
                    signed.insert(SignedCheckpoint::unsigned(Checkpoint { origin, size: leaves, root: log.root() }));
                own.sign(key.signing_key());
            }
            Some(note) => {
                let at = comity_system::now();
                note.cosign(&Genesis::cosigner_name(&row.trust_domain), key.signing_key(), at);
            }
        }
    }
    let header = Header {
        federation: federation.genesis.federation(),
        shape: Shape::Range,
        first: 0,
        end: leaves,
        count: leaves,
        with_annex: true,
        asked: (None, None),
        older: Vec::new(),
        note: signed.ok_or("a federation without members")?,
    };
    let (mut file, mut failed) = (BufWriter::new(fs::File::create(path)?), None);
    let written = bundle::write_bundle(&header, &log, 0..leaves, leaf, |piece| {
        failed = failed.take().or(file.write_all(piece).err());
    });
    if let Some(error) = failed {
        return Err(error.into());
    }
    written.ok_or("the log does not hold its leaves")?;
    file.into_inner()?.sync_all()?;
    Ok(())
}

/// The record of a person who reads an entry.
fn leaf(n: u64) -> AccessLeaf {
    let at = i64::try_from(n).ok().and_then(|n| Timestamp::from_micros(1_795_000_000_000_000 + n * 12_345));
    let at = at.unwrap_or_else(|| Timestamp::from_jiff(jiff::Timestamp::UNIX_EPOCH));
    let record = AccessRecord {
        who: format!("spiffe://fr.comity.example/operator/desk-{}", n % 40).parse().ok(),
        member: "FR".parse().ok(),
        touched: vec![
            AccessedResource::resource(format!("CW-2026-{:04}", n % 9_000)).by("read"),
            AccessedResource::resource("access-log"),
        ],
        request_id: Some(format!("0192f3a1-7c4e-7b1a-9d2e-{n:012x}")),
        ..AccessRecord::new(at, format!("10.20.{}.7:50412", n % 250), "ListService/ListPublications")
    };
    let mut salt = [0xA5; 32];
    if let Some(tail) = salt.last_chunk_mut() {
        *tail = n.to_be_bytes();
    }
    AccessLeaf::new(&record, [Hex32(salt), Hex32(salt)])
}

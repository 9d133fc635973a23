//! Writes a backup as a stream. One thread reads and hashes, and another one encrypts and writes.

use std::io::{self, BufReader, BufWriter, Read, Write};
use std::sync::mpsc::{Receiver, SyncSender, sync_channel};

use age::pq::Recipient;
use comity_core::signatures::dsse::Envelope;
use comity_core::values::canonical;
use comity_identity::SigningKeyFile;

use super::manifest::{FORMAT, FORMAT_FILE, HashingReader, MANIFEST, Manifest, PAYLOAD_TYPE, SUMS, Sums};

const CHUNK_BYTES: usize = 256 * 1024;
/// How many chunks wait for the thread that encrypts.
const CHUNKS_MAX: usize = 16;

/// The plain side of a backup that is being written.
pub(super) struct Writer {
    tar: tar::Builder<BufWriter<Chunks>>,
    sums: Sums,
    modified_s: u64,
}

/// Lets `fill` add the files, and signs the manifest after completing it with their number, size and digest.
///
/// The outer error is that of `output`, which also makes `fill` fail. After any error, `output` is no backup.
pub(super) fn write<E>(
    output: impl Write + Send,
    public_keys: &[Recipient],
    manifest: Manifest,
    key: &SigningKeyFile,
    fill: impl FnOnce(&mut Writer) -> Result<(), E>,
) -> io::Result<Result<Manifest, E>> {
    let (sender, chunks) = sync_channel(CHUNKS_MAX);
    std::thread::scope(|scope| {
        let encrypting =
            std::thread::Builder::new().spawn_scoped(scope, move || encrypt(chunks, public_keys, output))?;
        let written = Writer::run(sender, manifest, key, fill);
        encrypting.join().unwrap_or_else(|panic| std::panic::resume_unwind(panic))?;
        written
    })
}

fn encrypt(chunks: Receiver<Vec<u8>>, public_keys: &[Recipient], output: impl Write) -> io::Result<()> {
    let encryptor = age::Encryptor::with_recipients(public_keys.iter().map(|key| key as &dyn age::Recipient));
    let mut stream = encryptor.map_err(|error| io::Error::other(error.to_string()))?.wrap_output(output)?;
    chunks.into_iter().try_for_each(|chunk| stream.write_all(&chunk))?;
    stream.finish()?.flush()
}

impl Writer {
    fn run<E>(
        sender: SyncSender<Vec<u8>>,
        manifest: Manifest,
        key: &SigningKeyFile,
        fill: impl FnOnce(&mut Self) -> Result<(), E>,
    ) -> io::Result<Result<Manifest, E>> {
        let tar = tar::Builder::new(BufWriter::with_capacity(CHUNK_BYTES, Chunks(sender)));
        let modified_s = u64::try_from(manifest.created_at.as_seconds()).unwrap_or_default();
        let mut writer = Self { tar, sums: Sums::default(), modified_s };
        writer.add(FORMAT_FILE, FORMAT.len() as u64, FORMAT.as_bytes())?;
        if let Err(error) = fill(&mut writer) {
            return Ok(Err(error));
        }
        let sums = std::mem::take(&mut writer.sums);
        let manifest = Manifest { files: sums.files, bytes: sums.bytes, sums_sha256: sums.sha256(), ..manifest };
        let envelope = Envelope::sign(PAYLOAD_TYPE, canonical::to_vec(&manifest), key.signing_key()).to_bytes();
        writer.append(SUMS, sums.text.len() as u64, sums.text.as_bytes())?;
        writer.append(MANIFEST, envelope.len() as u64, envelope.as_slice())?;
        writer.tar.into_inner()?.flush()?;
        Ok(Ok(manifest))
    }

    /// Adds the first `bytes` of `content` as a file.
    pub(super) fn add(&mut self, name: &str, bytes: u64, content: impl Read) -> io::Result<()> {
        let mut content = HashingReader::new(BufReader::with_capacity(CHUNK_BYTES, content.take(bytes)));
        self.append(name, bytes, &mut content)?;
        if self.sums.add(name, content) < bytes {
            return Err(io::Error::new(io::ErrorKind::UnexpectedEof, "it became shorter while it was read"));
        }
        Ok(())
    }

    fn append(&mut self, name: &str, bytes: u64, content: impl Read) -> io::Result<()> {
        let mut header = tar::Header::new_ustar();
        header.set_path(name)?;
        header.set_entry_type(tar::EntryType::Regular);
        header.set_size(bytes);
        header.set_mode(0o600);
        header.set_uid(0);
        header.set_gid(0);
        header.set_mtime(self.modified_s);
        header.set_cksum();
        self.tar.append(&header, content)
    }
}

struct Chunks(SyncSender<Vec<u8>>);

impl Write for Chunks {
    fn write(&mut self, chunk: &[u8]) -> io::Result<usize> {
        self.0.send(chunk.to_vec()).map_err(|_| io::ErrorKind::BrokenPipe)?;
        Ok(chunk.len())
    }

    fn flush(&mut self) -> io::Result<()> {
        Ok(())
    }
}

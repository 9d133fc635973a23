//! The file of an archived segment: a bundle, plain or compressed. All functions here block.

use std::fs::{self, File};
use std::io::{self, Read, Write};
use std::os::unix::fs::DirBuilderExt as _;
use std::path::{Path, PathBuf};

use comity_core::audit::access::bundle::{BundleVerifier, Header, LeafBytes};
use comity_core::values::canonical::Hex32;
use comity_store::audit::access_log::StoredLeaf;
use comity_system::file::{self, NewFile};
use flate2::Compression;
use flate2::read::MultiGzDecoder;
use flate2::write::GzEncoder;

/// How much of a file is read back at one time.
const PIECE_BYTES: usize = 256 * 1024;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Encoding {
    Plain,
    Gzip,
}

/// The place of the file whose segment begins with a certain leaf.
#[derive(Debug, Clone)]
pub(super) struct ArchiveFile {
    folder: PathBuf,
    /// The beginning of its name.
    stem: String,
    encoding: Encoding,
}

/// What a file on the disk proves.
#[derive(Debug)]
pub(super) struct ReadBack {
    pub(super) header: Header,
    /// The SHA-256 of the file as it is stored.
    pub(super) digest: Hex32,
}

impl ArchiveFile {
    pub(super) fn new(folder: &Path, incarnation: u64, first: u64, encoding: Encoding) -> Self {
        Self { folder: folder.to_owned(), stem: format!("access-log-{incarnation}-{first:012}"), encoding }
    }

    /// INVARIANT: the name depends on the content, so a file that a leaf names is never overwritten by a different one.
    pub(super) fn name(&self, read: &ReadBack) -> String {
        let ending = match self.encoding {
            Encoding::Plain => "bundle",
            Encoding::Gzip => "bundle.gz",
        };
        let digest = read.digest.to_string();
        format!("{}-{:012}-{}.{ending}", self.stem, read.header.end, digest.get(..8).unwrap_or_default())
    }

    /// Writes a bundle under a temporary name, and verifies the bytes on the disk.
    pub(super) fn write(&self, bundle: &[u8]) -> io::Result<(NewFile, ReadBack)> {
        fs::DirBuilder::new().recursive(true).mode(0o700).create(&self.folder)?;
        let mut file = NewFile::at(self.folder.join(format!("{}.part", self.stem)), file::PRIVATE)?;
        match self.encoding {
            Encoding::Plain => file.write_all(bundle)?,
            Encoding::Gzip => {
                let mut encoder = GzEncoder::new(&mut file, Compression::default());
                encoder.write_all(bundle)?;
                encoder.finish()?;
            }
        }
        file.file().sync_all()?;
        self.read_back(file.path()).map(|read| (file, read))
    }

    /// Gives the written file its name.
    pub(super) fn keep(&self, file: NewFile, name: &str) -> io::Result<()> {
        file.keep(&self.folder.join(name))?;
        self.sync_folder()
    }

    /// The complete files that earlier attempts have kept, before a crash or before the store failed. They are never deleted: after a
    /// restore of the store, one may be the only copy of lost leaves.
    pub(super) fn of_earlier_attempts(&self) -> Vec<ReadBack> {
        let entries = self.sync_folder().and_then(|()| fs::read_dir(&self.folder)).into_iter().flatten().flatten();
        let names = entries.filter_map(|entry| entry.file_name().into_string().ok());
        let read = |name: String| self.read_back(&self.folder.join(&name)).ok().filter(|read| self.name(read) == name);
        names.filter(|name| name.starts_with(&self.stem)).filter_map(read).collect()
    }

    /// The folder itself may be new, too.
    fn sync_folder(&self) -> io::Result<()> {
        File::open(&self.folder)?.sync_all()?;
        // The node may not be allowed to read the folder above, but then it has not made this one.
        File::open(self.folder.join("..")).and_then(|above| above.sync_all()).ok();
        Ok(())
    }

    fn read_back(&self, path: &Path) -> io::Result<ReadBack> {
        Ok(ReadBack { header: verify(File::open(path)?, self.encoding, |_| {})?, digest: digest_of(path)? })
    }
}

/// The leaves of an archive, if its file has the digest that the log names.
pub(super) fn read_leaves(path: &Path, digest: Hex32) -> io::Result<Vec<StoredLeaf>> {
    // The bytes that are read are those that were hashed, whatever happens to the file meanwhile.
    let bytes = fs::read(path)?;
    if Hex32(comity_core::sha256(&bytes)) != digest {
        return Err(io::Error::other("it was changed"));
    }
    let encoding = if path.extension().is_some_and(|it| it == "gz") { Encoding::Gzip } else { Encoding::Plain };
    let mut leaves = Vec::new();
    verify(bytes.as_slice(), encoding, |leaf| leaves.push(StoredLeaf { n: leaf.number, leaf: leaf.to_leaf() }))?;
    Ok(leaves)
}

fn verify(file: impl Read, encoding: Encoding, mut take: impl FnMut(LeafBytes<'_>)) -> io::Result<Header> {
    let mut bundle: Box<dyn Read> = match encoding {
        Encoding::Plain => Box::new(file),
        Encoding::Gzip => Box::new(MultiGzDecoder::new(file)),
    };
    let mut verifier = BundleVerifier::new(Vec::new());
    let mut piece = vec![0; PIECE_BYTES];
    loop {
        match bundle.read(&mut piece)? {
            0 => return Ok(verifier.finish().map_err(io::Error::other)?.header),
            read => verifier.push(piece.get(..read).unwrap_or_default(), &mut take).map_err(io::Error::other)?,
        }
    }
}

pub(super) fn digest_of(path: &Path) -> io::Result<Hex32> {
    comity_core::sha256_of_reader(File::open(path)?).map(Hex32)
}

//! Verifies a published folder, trusting only the genesis.

#![allow(missing_docs, reason = "a name that says everything needs no comment")]

use std::fs::File;
use std::io::{self, BufRead as _, BufReader, BufWriter, Read, Seek as _, Write};
use std::path::Path;
use std::sync::Arc;

use comity_core::list::export::{KnownVoterRule, UnprovenExport};
use comity_core::members::genesis::Genesis;
use comity_core::values::canonical::{self, Hex32, InvalidJson};
use comity_system::parallel::map_in_parallel;
use serde::Deserialize;

use crate::edition::Edition;
use crate::files::{INDEX, PROOF};
use crate::hashing_writer::{HashingWriter, PIECE_BYTES, SizeAndHash, sha256_of};
use crate::index::Index;
use crate::pages::{InvalidPages, PAGES, PAGES_MAX_BYTES, SitePages};
use crate::pieces::Pieces;
use crate::proven::ProvenList;
use crate::reading::{INDEX_MAX_BYTES, first_special_file, read};
use crate::site::Site;

const PROOF_MAX_BYTES: u64 = 1024 * 1024 * 1024;
/// How often a folder is read if each time a new publication replaces it.
const READINGS_MAX: usize = 5;

/// Why a folder fails verification.
#[derive(Debug, thiserror::Error)]
pub enum UnprovenFolder {
    /// Its edition would hide what the members have agreed, such as the end of a link.
    #[error("index.json: edition {0} is never written under version 4 of the rules")]
    EditionTooOld(u32),
    /// A file cannot be read.
    #[error("{file}: {source}")]
    Io {
        /// Its name in the folder.
        file: String,
        source: io::Error,
    },
    /// The list's proof is not valid.
    #[error("{file}: {0}", file = PROOF)]
    Proof(#[from] UnprovenExport),
    /// The index cannot be read.
    #[error("{file}: {0}", file = INDEX)]
    Index(#[from] InvalidJson),
    /// The deltas do not lead from the empty list to this one.
    #[error("{file}: the deltas do not lead to the position that it names", file = INDEX)]
    Deltas,
    /// The folder was written by a later version.
    #[error("{file}: edition {0}, which this version does not know: verify it with a newer comity", file = INDEX)]
    Edition(u32),
    /// The folder names an older edition that no released version wrote.
    #[error("{file}: edition {0}, which no released version of comity wrote: its publisher must publish it again", file = INDEX)]
    UnreleasedEdition(u32),
    /// A page of another version is not the one in the list of pages.
    #[error("{0}: it is missing, or does not have the SHA-256 in {PAGES}")]
    ChangedPage(String),
    /// The list of pages cannot be read.
    #[error("{file}: {0}", file = PAGES)]
    Pages(#[from] InvalidPages),
    /// A page could not be made.
    #[error("a page could not be made: {0}")]
    Page(#[from] askama::Error),
    /// A file differs from the one derived from the proof.
    #[error("{file}, line {line}: not what follows from the proof")]
    Differs {
        /// Its name in the folder.
        file: String,
        /// The first line that differs, counted from 1.
        line: u64,
    },
    /// A file does not have the hash that the index names.
    #[error("{file}: its SHA-256 is {found}, and {INDEX} says {said}")]
    Hash {
        /// Its name in the folder.
        file: String,
        /// The hash of the file.
        found: Hex32,
        /// The hash in the index.
        said: Hex32,
    },
    /// A file that does not belong to a published list.
    #[error("{0}: no file of a published list")]
    Stranger(String),
    /// A symbolic link can lead to other bytes for a web server than for the verifier. Reading a pipe or a device might never end.
    #[error("{0}: a symbolic link or a special file: a published list has only regular files and folders")]
    SpecialFile(String),
}

/// The contents of a verified folder.
#[derive(Debug)]
pub struct VerifiedFolder {
    pub proven: ProvenList,
    pub index: Index,
    /// The number of files in the folder's site.
    pub pages: usize,
    /// Whether it has a site, and that is derived from the proof. The site of another version is only compared with
    /// `pages.sha256`, which nobody signs.
    pub pages_proven: bool,
}

/// Verifies a folder offline: first its export, then that every other file is derived from it, byte for byte. This also proves that the
/// deltas lead from the empty list to the full file, because they are made of the same lines. The pages of another
/// version are not proven: see [`VerifiedFolder::pages_proven`].
///
/// # Errors
/// The first file that differs, with the first line that differs.
pub fn verify(dir: &Path, genesis: &Arc<Genesis>, known: &KnownVoterRule) -> Result<VerifiedFolder, UnprovenFolder> {
    of_one_publication(dir, || verify_files(dir, genesis, known))
}

/// Repeats a reading that has failed while the folder was published anew, since it saw files of two publications.
fn of_one_publication<T>(
    dir: &Path,
    mut reading: impl FnMut() -> Result<T, UnprovenFolder>,
) -> Result<T, UnprovenFolder> {
    // The index has the hashes of the data files, so each publication has another one.
    let index = || read_in(dir, INDEX, INDEX_MAX_BYTES).ok();
    for _ in 1..READINGS_MAX {
        let before = index();
        let result = reading();
        if result.is_ok() || index() == before {
            return result;
        }
    }
    reading()
}

fn verify_files(dir: &Path, genesis: &Arc<Genesis>, known: &KnownVoterRule) -> Result<VerifiedFolder, UnprovenFolder> {
    let proven = verify_proof(dir, genesis, known)?;
    let found = read_in(dir, INDEX, INDEX_MAX_BYTES)?;
    let edition = edition_of(&found)?;
    let index: Index = canonical::from_slice(&found)?;
    if !edition.fits_rules(proven.list().list.rules_version()) {
        return Err(UnprovenFolder::EditionTooOld(edition.number()));
    }
    let proven = proven.with_edition(edition);
    let positions = index.positions().filter(|_| index.size == proven.list().size).ok_or(UnprovenFolder::Deltas)?;

    let expected = Index::make(&proven, &positions, |file| {
        let name = file.name();
        let (tally, written) = compare(dir, &name, |out| file.write(&proven, &Pieces::default(), out))?;
        match index.files.iter().find(|said| said.name == name && said.sha256 != written.sha256) {
            Some(said) => Err(UnprovenFolder::Hash { file: name, found: written.sha256, said: said.sha256 }),
            None => Ok((tally, written)),
        }
    })?;
    let expected = if index.edition == Some(Edition::WITH_SITE) { expected.with_site() } else { expected };
    compare(dir, INDEX, |out| out.write_all(&expected.to_bytes()))?;
    let has_site = edition > Edition::First && dir.join(PAGES).exists();
    let site = has_site.then(|| verify_pages(dir, &proven, expected.edition_number())).transpose()?;
    let pages = site.as_ref().map_or(0, SitePages::len);
    check_no_unknown_file(dir, &expected, pages > 0)?;
    Ok(VerifiedFolder { proven, index: expected, pages, pages_proven: site.is_some_and(|it| it.is_of_this_version()) })
}

/// Verifies only the export in a folder, whatever its edition. That proves the entries, and no other file.
///
/// # Errors
/// It cannot be read, or is not proven.
pub fn verify_proof(dir: &Path, genesis: &Arc<Genesis>, known: &KnownVoterRule) -> Result<ProvenList, UnprovenFolder> {
    let failed = |source| UnprovenFolder::Io { file: dir.display().to_string(), source };
    if let Some(file) = first_special_file(dir).map_err(failed)? {
        return Err(UnprovenFolder::SpecialFile(file.display().to_string()));
    }
    Ok(ProvenList::after(&read_in(dir, PROOF, PROOF_MAX_BYTES)?, genesis, known, None)?)
}

fn read_in(dir: &Path, file: &str, max_bytes: u64) -> Result<Vec<u8>, UnprovenFolder> {
    read(&dir.join(file), max_bytes).map_err(|source| UnprovenFolder::Io { file: file.to_owned(), source })
}

/// The edition that an index names. Its other fields are ignored, because an unknown edition may have others.
fn edition_of(index: &[u8]) -> Result<Edition, UnprovenFolder> {
    #[derive(Deserialize)]
    struct Named {
        edition: Option<u32>,
    }
    let Some(number) = canonical::from_slice::<Named>(index)?.edition else { return Ok(Edition::First) };
    match Edition::of(number) {
        Some(edition) => Ok(edition),
        None if number < Edition::NEWEST.number() => Err(UnprovenFolder::UnreleasedEdition(number)),
        None => Err(UnprovenFolder::Edition(number)),
    }
}

/// Compares the site with the pages made from the proof, or that of another version with its own list of pages.
fn verify_pages(dir: &Path, proven: &ProvenList, edition: u32) -> Result<SitePages, UnprovenFolder> {
    let io = |source| UnprovenFolder::Io { file: PAGES.to_owned(), source };
    let bytes = read(&dir.join(PAGES), PAGES_MAX_BYTES).map_err(io)?;
    let listed = SitePages::from_bytes(&bytes)?;
    listed.check_edition(edition)?;
    let pages = if listed.is_of_this_version() {
        let made = SitePages::make(proven, None, &Pieces::default(), |name, bytes, _| {
            compare(dir, name, |out| out.write_all(bytes.unwrap_or_default())).map(drop)
        })?;
        compare(dir, PAGES, |out| out.write_all(&made.to_bytes()))?;
        made
    } else {
        if bytes != listed.to_bytes() {
            return Err(InvalidPages::Order.into());
        }
        map_in_parallel(&listed.iter().collect::<Vec<_>>(), |(name, said)| check_hash(dir, name, *said))?;
        listed
    };
    match pages.unknown_file(dir).map_err(io)? {
        Some(unknown_file) => Err(UnprovenFolder::Stranger(unknown_file)),
        None => Ok(pages),
    }
}

fn check_hash(dir: &Path, page: &str, said: Hex32) -> Result<(), UnprovenFolder> {
    let path = dir.join(page);
    let failed = |source| UnprovenFolder::Io { file: page.to_owned(), source };
    let is_same = path.is_file() && sha256_of(&path).map_err(failed)? == said;
    if is_same { Ok(()) } else { Err(UnprovenFolder::ChangedPage(page.to_owned())) }
}

fn check_no_unknown_file(dir: &Path, index: &Index, has_pages: bool) -> Result<(), UnprovenFolder> {
    let failed = |source| UnprovenFolder::Io { file: dir.display().to_string(), source };
    for file in std::fs::read_dir(dir).map_err(failed)? {
        let name = file.map_err(failed)?.file_name();
        let is_page = |name: &str| has_pages && (name == PAGES || Site::has_at_top(name));
        if !name.to_str().is_some_and(|name| index.names(name) || is_page(name)) {
            return Err(UnprovenFolder::Stranger(name.display().to_string()));
        }
    }
    Ok(())
}

/// Compares a file with the bytes that are written.
fn compare<T>(
    dir: &Path,
    name: &str,
    write: impl FnOnce(&mut dyn Write) -> io::Result<T>,
) -> Result<(T, SizeAndHash), UnprovenFolder> {
    let failed = |source| UnprovenFolder::Io { file: name.to_owned(), source };
    let file = File::open(dir.join(name)).map_err(failed)?;
    let expected = HashingWriter::new(ComparingWriter { file, read: Vec::new(), same: 0, differs: false });
    let mut out = BufWriter::with_capacity(PIECE_BYTES, expected);
    let result = write(&mut out).and_then(|value| out.flush().map(|()| value));
    // Drop the buffer: its bytes come after the difference.
    let (mut measured, _) = out.into_parts();
    match result {
        Err(source) if !measured.inner.differs => Err(failed(source)),
        Ok(value) if !measured.inner.has_more().map_err(failed)? => Ok((value, measured.finish())),
        _ => Err(UnprovenFolder::Differs { file: name.to_owned(), line: measured.inner.line().map_err(failed)? }),
    }
}

/// A writer that compares its input with a file, and stops at the first difference.
struct ComparingWriter {
    file: File,
    read: Vec<u8>,
    /// How many bytes were as expected.
    same: u64,
    differs: bool,
}

impl ComparingWriter {
    /// The line of the first byte that was not as expected, from 1.
    fn line(&mut self) -> io::Result<u64> {
        self.file.rewind()?;
        // Add a line break, so that an empty last line counts.
        let mut same = BufReader::new((&self.file).take(self.same).chain(b"\n".as_slice()));
        let mut line = 0;
        while same.skip_until(b'\n')? > 0 {
            line += 1;
        }
        Ok(line)
    }

    fn has_more(&mut self) -> io::Result<bool> {
        Ok(self.file.read(&mut [0])? > 0)
    }
}

impl Write for ComparingWriter {
    fn write(&mut self, expected: &[u8]) -> io::Result<usize> {
        self.read.clear();
        (&mut self.file).take(expected.len() as u64).read_to_end(&mut self.read)?;
        if self.read == expected {
            self.same += expected.len() as u64;
            return Ok(expected.len());
        }
        self.same += expected.iter().zip(&self.read).take_while(|(a, b)| a == b).count() as u64;
        self.differs = true;
        Err(io::Error::other("another byte"))
    }

    fn flush(&mut self) -> io::Result<()> {
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::folder::{How, Pages, publish};

    /// An invented list.
    struct Sample {
        genesis: &'static [u8],
        proof: &'static [u8],
    }

    /// A list under the first version of the rules, which can be published in every edition.
    const FIRST_RULES: Sample = Sample {
        genesis: include_bytes!("../tests/editions/genesis.json"),
        proof: include_bytes!("../tests/editions/proof.json"),
    };
    /// It has every field of document version 4, erased texts, and former entries that were annulled.
    const FOURTH_RULES: Sample = Sample {
        genesis: include_bytes!("../tests/editions/fourth-rules/genesis.json"),
        proof: include_bytes!("../tests/editions/fourth-rules/proof.json"),
    };
    /// After a merger, an amendment makes aliases weak, removes one and marks passports as forged. Then a measure is
    /// replaced.
    const MERGER: Sample = Sample {
        genesis: include_bytes!("../tests/editions/merger/genesis.json"),
        proof: include_bytes!("../tests/editions/merger/proof.json"),
    };

    /// Publishes a list in an edition, verifies the folder, and returns the SHA-256 of one of its files.
    fn sha256_in(sample: &Sample, edition: Edition, pages: Pages, file: &str) -> String {
        let home = tempfile::tempdir().unwrap();
        let dir = &home.path().join("list");
        let genesis = Arc::new(Genesis::from_bytes(sample.genesis).unwrap());
        let proven = ProvenList::new(sample.proof, &genesis).unwrap();
        publish(dir, &proven.with_edition(edition), How { pages, ..How::default() }).unwrap();
        let verified = verify(dir, &genesis, &KnownVoterRule::FOUNDERS).unwrap();
        let expected = if pages == Pages::With { (12, true) } else { (edition.number(), false) };
        assert_eq!((verified.index.edition_number(), verified.pages_proven), expected);
        sha256_of(&dir.join(file)).unwrap().to_string()
    }

    /// If this fails, published folders no longer verify. Never change these hashes. The index has those of all data files.
    #[test]
    fn the_data_files_of_released_editions_keep_their_bytes() {
        for (edition, sha256) in [
            (Edition::First, "7f6880b483ab9497b74c85a1873e26cacb9cf1b0d89e8a39fd2119b81fdfe76a"),
            (Edition::Fifth, "0966470440e589fd5a895a24c2850dc7b849d7fd461b07913e3b6ee4dcd2b181"),
            (Edition::Sixth, "68ce198ee7f65dc5da297d35f9cf7111a02c5c1bd705dbeff1d39e7698590767"),
            (Edition::Seventh, "563eeeb52d76cedfd731a31ff950cb1068d9493e3e51a389f9ac28bd9e5c6395"),
            (Edition::Eighth, "487f4ede67a5a05a71b286d6bbedba3a3fb1308fd26b5db706f57b1f13a7d846"),
            (Edition::Ninth, "682e6becb472498601d1c016976a758cc68b7c89c33b5615eb47600c64b4affb"),
            (Edition::Tenth, "eb9b7d356da206caa5da6102bc4c257734683354741e32ac328eb518ebc1771e"),
            (Edition::Eleventh, "7ab96410a802b7500ecbf7848f5e9f9ddd3b24cc99b5bff0e7e5915af84d0243"),
        ] {
            assert_eq!(sha256_in(&FIRST_RULES, edition, Pages::Without, INDEX), sha256, "{edition:?}");
        }
        for (sample, edition, sha256) in [
            (FOURTH_RULES, Edition::Eighth, "539fab6fe2bc0728f7c0d1b649f254c5bc7629f01889d40771360eb571162259"),
            (FOURTH_RULES, Edition::Ninth, "99c32b36e1db6cc4b75407dd82157cb8880d8cba67d2117a09a1f0e6b9f64c8d"),
            (MERGER, Edition::Ninth, "efb8bcaa1dba125b8ef816eb38b98b7f96e01e9423bba1514f40cdf65273efa9"),
            (FOURTH_RULES, Edition::Tenth, "88da27d29a8ce79fefc6e203c2cbddc934416be75969131ade052d45a455633d"),
            (MERGER, Edition::Tenth, "8054421adf6a3cb50b5b86486b44719909b461a2bd6833e8a056a160745d0b0d"),
            (FOURTH_RULES, Edition::Eleventh, "22e508e93ce2629a1dfda0cd5d6811f4e0892e97c32f4944b1d696744212e672"),
            (MERGER, Edition::Eleventh, "ca572da9de600f4157fe332b8489cf226918624d94ee6e9589b00c9def4cd6b0"),
        ] {
            assert_eq!(sha256_in(&sample, edition, Pages::Without, INDEX), sha256, "{edition:?}");
        }
    }

    #[test]
    fn a_site_leaves_the_data_files_as_they_are_and_another_version_of_it_is_not_proven() {
        let home = tempfile::tempdir().unwrap();
        let dir = &home.path().join("list");
        let genesis = Arc::new(Genesis::from_bytes(MERGER.genesis).unwrap());
        let proven = ProvenList::new(MERGER.proof, &genesis).unwrap();
        let published = |pages| publish(dir, &proven, How { pages, ..How::default() }).unwrap().index;
        let without = published(Pages::Without);
        assert_eq!(published(Pages::With), Index { edition: Some(12), ..without.clone() });

        let listed = std::fs::read_to_string(dir.join(PAGES)).unwrap();
        std::fs::write(dir.join(PAGES), listed.replace("edition 12, site 1\n", "edition 12, site 99\n")).unwrap();
        let verified = verify(dir, &genesis, &KnownVoterRule::FOUNDERS).unwrap();
        assert_eq!((verified.pages, verified.pages_proven), (listed.lines().count() - 1, false));
        assert_eq!(published(Pages::Without), without);
    }

    #[test]
    fn only_a_folder_that_was_published_meanwhile_is_read_again() {
        let home = tempfile::tempdir().unwrap();
        // The first readings fail, and during some of those the folder is published.
        let outcome = |failures: usize, publications: usize| {
            let mut readings = 0;
            std::fs::write(home.path().join(INDEX), "0").unwrap();
            let result = of_one_publication(home.path(), || {
                readings += 1;
                if readings <= publications {
                    std::fs::write(home.path().join(INDEX), readings.to_string()).unwrap();
                }
                if readings <= failures { Err(UnprovenFolder::Deltas) } else { Ok(()) }
            });
            (result.is_ok(), readings)
        };
        assert_eq!(outcome(1, 1), (true, 2));
        assert_eq!(outcome(1, 0), (false, 1));
        assert_eq!(outcome(0, 1), (true, 1));
        assert_eq!(outcome(99, 99), (false, READINGS_MAX));
    }

    /// Change these hashes only together with the version of the site, or while that is not released.
    #[test]
    fn the_site_has_the_same_pages_on_every_machine() {
        let pages_of = |sample| sha256_in(&sample, Edition::NEWEST, Pages::With, PAGES);
        let pinned = [
            "014b0fc318df4d7b99c5c2cc98b70f833097ea1363f30f8855b317eccf9b72e7",
            "af79a6cb57ae9efbaa39b2c86ab457520a37bf1258ccd5b1fc4d9055334c7ab6",
            "0db3d3271e219e22dd8d085dc50fa548c968be12abf80536479e9c1d9213e01c",
        ];
        assert_eq!([FIRST_RULES, FOURTH_RULES, MERGER].map(pages_of), pinned);
    }
}

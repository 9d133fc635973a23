//! The files that describe a BagIt bag (RFC 8493), exactly as comity writes them.

#![allow(missing_docs, reason = "a name that says everything needs no comment")]

use std::collections::BTreeSet;

use crate::sha256;
use crate::values::canonical::Hex32;

/// A file that was delivered. Manifests, and a bag's other files outside `data`, only describe these.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub struct PayloadFile {
    /// As its manifest has it, without a bag's `data/`.
    pub name: String,
    pub sha256: Hex32,
    pub bytes: u64,
}

impl PayloadFile {
    pub fn of(name: &str, bytes: &[u8]) -> Self {
        Self { name: name.to_owned(), sha256: Hex32(sha256(bytes)), bytes: bytes.len() as u64 }
    }
}

/// The SHA-256 of the `manifest-sha256.txt` of a new bag with these files.
pub fn payload_sha256(payload: &[PayloadFile]) -> Hex32 {
    Hex32(sha256(manifest("data/", payload).as_bytes()))
}

/// The first file outside the payload that a new bag would not have exactly so.
pub fn tag_unlike_a_new_bags(payload: &[PayloadFile], tags: &[PayloadFile]) -> Option<String> {
    let new = tag_files(payload, Vec::new()).into_iter().map(|(name, text)| PayloadFile::of(name, text.as_bytes()));
    let found = BTreeSet::from_iter(tags.iter().cloned());
    BTreeSet::from_iter(new).symmetric_difference(&found).next().map(|file| file.name.clone())
}

/// The names and texts that make a bag of a payload and other tag files.
///
/// INVARIANT: they never change, because a dossier with other ones is not proven.
pub fn tag_files(payload: &[PayloadFile], mut tags: Vec<PayloadFile>) -> Vec<(&'static str, String)> {
    // Version 1.0 would need `%25`, which neither `sha256sum` nor the Library of Congress's Python library reads.
    let version = if payload.iter().chain(&tags).any(|file| file.name.contains('%')) { "0.97" } else { "1.0" };
    let bytes: u64 = payload.iter().map(|file| file.bytes).sum();
    let mut files = vec![
        ("manifest-sha256.txt", manifest("data/", payload)),
        ("bag-info.txt", format!("Payload-Oxum: {bytes}.{}\n", payload.len())),
        ("bagit.txt", format!("BagIt-Version: {version}\nTag-File-Character-Encoding: UTF-8\n")),
    ];
    tags.extend(files.iter().map(|(name, text)| PayloadFile::of(name, text.as_bytes())));
    files.push(("tagmanifest-sha256.txt", manifest("", &tags)));
    files
}

/// INVARIANT: these bytes never change, because evidence references store their hash.
fn manifest(prefix: &str, files: &[PayloadFile]) -> String {
    let mut files: Vec<&PayloadFile> = files.iter().collect();
    files.sort();
    files.iter().map(|file| format!("{}  {prefix}{}\n", hex::encode(file.sha256.0), in_one_line(&file.name))).collect()
}

pub fn in_one_line(name: &str) -> String {
    name.replace('\r', "%0D").replace('\n', "%0A")
}

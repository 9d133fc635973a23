//! Reads forms with a file. The file is hashed while it arrives and never stored. The form then has its name, size and SHA-256 instead.

use std::time::Duration;

use axum::body::Body;
use axum::http::HeaderMap;
use axum::http::header::CONTENT_TYPE;
use futures::StreamExt as _;
use memchr::memmem::Finder;
use sha2::{Digest as _, Sha256};
use tokio::time::timeout;

use crate::fields::Fields;

/// The largest accepted file. A slow machine needs an hour for it.
const FILE_MAX_BYTES: u64 = 1 << 40;
/// The most bytes of all texts in a form together.
const TEXTS_MAX_BYTES: usize = 4 * 1024 * 1024;
/// The most bytes in the headers of a field.
const HEAD_MAX_BYTES: usize = 16 * 1024;
/// After this time without data the browser is considered gone.
const SILENCE: Duration = Duration::from_secs(60);

/// A file that was hashed.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct HashedFile {
    pub(crate) name: String,
    pub(crate) bytes: u64,
    /// 64 hexadecimal digits.
    pub(crate) sha256: String,
}

/// The last file that was chosen in a field.
pub(crate) fn of(typed: &Fields, field: &str) -> Option<HashedFile> {
    let last = |part: &str| typed.all(&format!("{field}.{part}")).last().map(str::to_owned);
    Some(HashedFile { name: last("name")?, bytes: last("bytes")?.parse().ok()?, sha256: last("sha256")? })
}

/// Why a form with a file cannot be read.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Unread {
    /// It is too large.
    TooLong,
    /// It is incomplete or not valid.
    Broken,
}

/// The text between the fields of a form with files. `None` for another kind of form.
pub(crate) fn boundary(headers: &HeaderMap) -> Option<String> {
    let kind = headers.get(CONTENT_TYPE)?.to_str().ok()?;
    let (kind, rest) = kind.split_once(';')?;
    let boundary = rest.trim().strip_prefix("boundary=")?.trim_matches('"');
    let fits = kind.trim().eq_ignore_ascii_case("multipart/form-data") && (1..=70).contains(&boundary.len());
    fits.then(|| boundary.to_owned())
}

/// Reads a form while it arrives. Files are only hashed if `hashes` is set. INVARIANT: only the last received piece of a file is in memory.
pub(crate) async fn read(body: Body, boundary: &str, hashes: bool) -> Result<Fields, Unread> {
    let mut reader = Reader::new(boundary, hashes);
    let mut chunks = body.into_data_stream();
    while let Some(chunk) = timeout(SILENCE, chunks.next()).await.map_err(|_| Unread::Broken)? {
        reader.take(&chunk.map_err(|_| Unread::Broken)?)?;
    }
    reader.finish()
}

/// A part of the form between two boundaries.
enum Part {
    /// Before the first or after the last boundary.
    Outside,
    Text {
        name: String,
        value: Vec<u8>,
    },
    File {
        name: String,
        file: String,
        bytes: u64,
        sha256: Sha256,
    },
}

struct Reader {
    between: Finder<'static>,
    /// Received data that is not processed yet.
    left: Vec<u8>,
    part: Part,
    is_over: bool,
    hashes: bool,
    texts_bytes: usize,
    fields: Vec<(String, String)>,
}

impl Reader {
    fn new(boundary: &str, hashes: bool) -> Self {
        let between = Finder::new(format!("\r\n--{boundary}").as_bytes()).into_owned();
        // The first boundary has no line end before it, so one is added.
        let left = b"\r\n".to_vec();
        Self { between, left, part: Part::Outside, is_over: false, hashes, texts_bytes: 0, fields: Vec::new() }
    }

    fn take(&mut self, chunk: &[u8]) -> Result<(), Unread> {
        if self.is_over {
            return Ok(());
        }
        let mut left = std::mem::take(&mut self.left);
        left.extend_from_slice(chunk);
        let mut rest = left.as_slice();
        while let Some(at) = self.between.find(rest) {
            let (before, after) = rest.split_at_checked(at).ok_or(Unread::Broken)?;
            let after = after.get(self.between.needle().len()..).unwrap_or_default();
            if after.starts_with(b"--") {
                self.add(before)?;
                self.end_part();
                self.is_over = true;
                return Ok(());
            }
            // The headers of the next field must be complete.
            let Some(end) = memchr::memmem::find(after, b"\r\n\r\n") else {
                if after.len() > HEAD_MAX_BYTES {
                    return Err(Unread::TooLong);
                }
                self.add(before)?;
                self.left = rest.get(at..).unwrap_or_default().to_vec();
                return Ok(());
            };
            self.add(before)?;
            self.end_part();
            self.part = part_of(&String::from_utf8_lossy(after.get(..end).unwrap_or_default()));
            rest = after.get(end + 4..).unwrap_or_default();
        }
        // The last bytes may be the beginning of a boundary.
        let certain = rest.len().saturating_sub(self.between.needle().len());
        let (certain, open) = rest.split_at_checked(certain).unwrap_or_default();
        self.add(certain)?;
        self.left = open.to_vec();
        Ok(())
    }

    /// Adds data to the current field.
    fn add(&mut self, more: &[u8]) -> Result<(), Unread> {
        match &mut self.part {
            Part::Outside => {}
            Part::Text { value, .. } => {
                self.texts_bytes += more.len();
                if self.texts_bytes > TEXTS_MAX_BYTES {
                    return Err(Unread::TooLong);
                }
                value.extend_from_slice(more);
            }
            Part::File { bytes, sha256, .. } => {
                *bytes += more.len() as u64;
                if *bytes > FILE_MAX_BYTES {
                    return Err(Unread::TooLong);
                }
                if self.hashes {
                    sha256.update(more);
                }
            }
        }
        Ok(())
    }

    fn end_part(&mut self) {
        match std::mem::replace(&mut self.part, Part::Outside) {
            Part::Outside => {}
            Part::Text { name, value } => self.fields.push((name, String::from_utf8_lossy(&value).into_owned())),
            // Browsers send an empty file if none was chosen.
            Part::File { file, bytes: 0, .. } if file.is_empty() => {}
            Part::File { .. } if !self.hashes => {}
            Part::File { name, file, bytes, sha256 } => {
                self.fields.push((format!("{name}.name"), file));
                self.fields.push((format!("{name}.bytes"), bytes.to_string()));
                self.fields.push((format!("{name}.sha256"), hex::encode(sha256.finalize())));
            }
        }
    }

    fn finish(self) -> Result<Fields, Unread> {
        if self.is_over { Ok(Fields::of(self.fields)) } else { Err(Unread::Broken) }
    }
}

/// The kind of a field, by its headers: `Content-Disposition: form-data; name="a"; filename="b"`.
fn part_of(head: &str) -> Part {
    let line =
        head.lines().find(|line| line.to_ascii_lowercase().starts_with("content-disposition:")).unwrap_or_default();
    let value = |name: &str| {
        let (_, rest) = line.split_once(&format!("; {name}=\""))?;
        // Browsers write a quotation mark in a name as %22.
        Some(rest.split('"').next()?.replace("%22", "\""))
    };
    match (value("name"), value("filename")) {
        (Some(name), Some(file)) => Part::File { name, file, bytes: 0, sha256: Sha256::new() },
        (Some(name), None) => Part::Text { name, value: Vec::new() },
        (None, _) => Part::Outside,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const FORM: &str = "--xy\r\nContent-Disposition: form-data; name=\"title\"\r\n\r\ntwo\r\nlines\r\n--xy\r\n\
        Content-Disposition: form-data; name=\"f\"; filename=\"a %22b%22.wav\"\r\nContent-Type: audio/wav\r\n\r\n\
        \r\n--x\r\n--xyz is no\r\nend\r\n--xy\r\nContent-Disposition: form-data; name=\"g\"; filename=\"\"\r\n\r\n\r\n--xy--\r\n";

    fn read_by(form: &[u8], step: usize) -> Result<Fields, Unread> {
        let mut reader = Reader::new("xy", true);
        for chunk in form.chunks(step) {
            reader.take(chunk)?;
            assert!(reader.left.len() <= 200, "a file is held");
        }
        reader.finish()
    }

    #[test]
    fn the_hash_of_a_file_does_not_depend_on_the_chunk_size() {
        // This form has another boundary. Bytes that match only its beginning belong to the file.
        let form = FORM.replace("\r\n--xyz is no", "\r\n--xz is no");
        let content = b"\r\n--x\r\n--xz is no\r\nend";
        for step in [1, 2, 3, 7, 50, 10_000] {
            let fields = read_by(form.as_bytes(), step).unwrap();
            let file = of(&fields, "f").unwrap();
            assert_eq!((file.name.as_str(), file.bytes), ("a \"b\".wav", content.len() as u64));
            assert_eq!(file.sha256, hex::encode(comity_core::sha256(content)));
            assert_eq!((fields.get("title"), of(&fields, "g")), ("two\nlines", None));
        }
    }

    #[test]
    fn truncated_or_too_long_forms_are_refused() {
        assert_eq!(read_by(&FORM.as_bytes()[..200], 50).unwrap_err(), Unread::Broken);
        let long =
            format!("--xy\r\nContent-Disposition: form-data; name=\"a\"\r\n\r\n{}", "x".repeat(TEXTS_MAX_BYTES + 100));
        let mut reader = Reader::new("xy", true);
        assert_eq!(reader.take(long.as_bytes()).unwrap_err(), Unread::TooLong);
        let head = format!("--xy\r\n{}", "x".repeat(HEAD_MAX_BYTES + 100));
        assert_eq!(Reader::new("xy", true).take(head.as_bytes()).unwrap_err(), Unread::TooLong);
    }

    #[test]
    fn only_forms_with_files_have_a_boundary() {
        let of = |kind: &str| boundary(&[(CONTENT_TYPE, kind.parse().unwrap())].into_iter().collect());
        assert_eq!(
            of("multipart/form-data; boundary=----WebKitFormBoundaryA1").as_deref(),
            Some("----WebKitFormBoundaryA1")
        );
        assert_eq!(of("application/x-www-form-urlencoded"), None);
    }
}

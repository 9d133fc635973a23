//! Reads the page's form, within limits.

use std::collections::BTreeMap;
use std::time::Duration;

use axum::extract::Request;
use axum::http::{StatusCode, header};
use comity_import::spreadsheet::MAP_MAX_BYTES;
use multer::{Constraints, Multipart, SizeLimit};

pub(super) const FILE_MAX_MB: usize = 10;
const FILE: &str = "customers";
const MAP: &str = "map";
pub(super) const ENCODING: &str = "encoding";
const FIELDS: [&str; 9] = [FILE, MAP, ENCODING, "name", "kind", "birth_date", "country", "identifier", "id"];
const TEXT_MAX_BYTES: u64 = 8 << 10;
/// A file that is too large is read up to this size. A browser may not show an answer that comes before its end.
const READ_MAX_BYTES: u64 = 100 << 20;
const TIMEOUT: Duration = Duration::from_secs(120);

#[derive(Default)]
pub(super) struct Form {
    /// The fields that are filled.
    pub(super) typed: BTreeMap<String, String>,
    /// Its name and contents.
    pub(super) file: Option<(String, Vec<u8>)>,
    /// The name and contents of the map of the file's columns.
    pub(super) map: Option<(String, Vec<u8>)>,
}

#[derive(Debug, thiserror::Error)]
pub(super) enum FormError {
    #[error("The file has more than {FILE_MAX_MB} MB, or a text is too long. Divide it, and screen each part.")]
    TooLarge,
    #[error("The form did not arrive whole. Send it again.")]
    Incomplete,
}

impl FormError {
    pub(super) fn status(&self) -> StatusCode {
        match self {
            Self::TooLarge => StatusCode::PAYLOAD_TOO_LARGE,
            Self::Incomplete => StatusCode::BAD_REQUEST,
        }
    }
}

impl From<multer::Error> for FormError {
    fn from(error: multer::Error) -> Self {
        match error {
            multer::Error::FieldSizeExceeded { .. } | multer::Error::StreamSizeExceeded { .. } => Self::TooLarge,
            _ => Self::Incomplete,
        }
    }
}

impl Form {
    pub(super) async fn read(request: Request) -> Result<Self, FormError> {
        let content_type = request.headers().get(header::CONTENT_TYPE).and_then(|it| it.to_str().ok());
        let boundary = multer::parse_boundary(content_type.unwrap_or_default())?;
        let sizes =
            SizeLimit::new().whole_stream(READ_MAX_BYTES).per_field(TEXT_MAX_BYTES).for_field(FILE, READ_MAX_BYTES);
        let sizes = sizes.for_field(MAP, MAP_MAX_BYTES);
        let limits = Constraints::new().allowed_fields(FIELDS.to_vec()).size_limit(sizes);
        let parts = Multipart::with_constraints(request.into_body().into_data_stream(), boundary, limits);
        tokio::time::timeout(TIMEOUT, Self::of(parts)).await.unwrap_or(Err(FormError::Incomplete))
    }

    async fn of(mut parts: Multipart<'static>) -> Result<Self, FormError> {
        let mut form = Self::default();
        while let Some(mut part) = parts.next_field().await? {
            let field = part.name().unwrap_or_default().to_owned();
            if field == MAP && form.map.is_none() {
                let name = part.file_name().unwrap_or(MAP).to_owned();
                // A browser also sends the field if no file was chosen.
                form.map = Some((name, part.bytes().await?.to_vec())).filter(|(_, bytes)| !bytes.is_empty());
                continue;
            }
            // One of two names or files would go unscreened.
            let has_file = form.file.is_some() && field != ENCODING;
            let has_name = field == FILE && form.typed.keys().any(|typed| typed != ENCODING);
            if has_file || has_name || form.typed.contains_key(&field) {
                return Err(FormError::Incomplete);
            }
            if field == FILE {
                let mut bytes = Some(Vec::new());
                while let Some(chunk) = part.chunk().await? {
                    bytes = bytes.filter(|bytes| bytes.len() + chunk.len() <= FILE_MAX_MB << 20);
                    bytes.iter_mut().for_each(|bytes| bytes.extend_from_slice(&chunk));
                }
                form.file = Some((part.file_name().unwrap_or(FILE).to_owned(), bytes.ok_or(FormError::TooLarge)?));
            } else {
                let text = part.text().await?.trim().to_owned();
                form.typed.extend((!text.is_empty()).then_some((field, text)));
            }
        }
        Ok(form)
    }
}

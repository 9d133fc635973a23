//! An official list as it comes in, message by message.

use comity_app::{ImportOptions, ListImport, Node};
use comity_core::values::canonical::Hex32;
use comity_core::{FieldProblem, SpiffeId, sha256};
use comity_proto::v1;
use comity_store::official::ImportResult;
use tonic::{Status, Streaming};

use crate::convert::{self, parse, parse_optional};
use crate::status;

/// The digest of a whole list, independent of how it is split into messages.
struct ListDigest([u8; 32]);

impl ListDigest {
    fn new(first: &v1::ImportListRequest) -> Self {
        let mut digest = Self([0; 32]);
        digest.add(first.list.as_bytes());
        digest.add(first.member.as_bytes());
        digest.add(&[u8::from(first.anyway)]);
        digest.add(&(first.programmes.len() as u64).to_be_bytes());
        first.programmes.iter().for_each(|programme| digest.add(programme.as_bytes()));
        digest
    }

    fn add(&mut self, part: &[u8]) {
        self.0 = sha256(&[self.0, sha256(part)].concat());
    }

    fn add_message(&mut self, message: &v1::ImportListRequest) {
        message.designations.iter().for_each(|designation| self.add(designation));
    }

    fn end(mut self, last: &v1::ImportListRequest) -> Hex32 {
        self.add(&last.sent.to_be_bytes());
        self.add(last.published.as_bytes());
        Hex32(self.0)
    }
}

/// A list that is completely received but not committed yet.
pub(super) struct WholeList {
    import: ListImport,
    last: v1::ImportListRequest,
    /// The digest of the whole list.
    pub(super) digest: Hex32,
}

impl WholeList {
    /// Receives messages up to the last one, which has the count.
    pub(super) async fn take(
        node: &Node,
        author: &SpiffeId,
        first: v1::ImportListRequest,
        mut rest: Streaming<v1::ImportListRequest>,
    ) -> Result<Self, Status> {
        let what = ImportOptions {
            list: parse("list", &first.list)?,
            member: parse_optional("member", &first.member)?,
            programmes: first.programmes.clone(),
            anyway: first.anyway,
            has_only_official_columns: first.has_only_official_columns,
        };
        let mut import = node.official_lists.begin_import(author, what).await.map_err(status::of)?;
        let mut digest = ListDigest::new(&first);
        let mut message = first;
        loop {
            import.put(&message.designations).await.map_err(status::of)?;
            digest.add_message(&message);
            if message.sent > 0 {
                return Ok(Self { import, digest: digest.end(&message), last: message });
            }
            message = rest.message().await?.ok_or_else(cut_short)?;
        }
    }

    /// Commits the import.
    pub(super) async fn finish(self) -> Result<v1::ImportListResponse, Status> {
        let published = parse_optional("published", &self.last.published)?;
        let unread = parse_optional("unread", &self.last.unread)?;
        let sources = self.last.sources.into_iter().map(|source| (source.name, source.rows)).collect();
        let imported = self.import.finish(self.last.sent, published, sources, unread).await.map_err(status::of)?;
        let (snapshot, unchanged) = match imported {
            ImportResult::New(snapshot) => (snapshot, false),
            ImportResult::Unchanged(snapshot) => (snapshot, true),
        };
        Ok(v1::ImportListResponse { snapshot: Some(convert::snapshot(snapshot)), unchanged })
    }
}

/// Reads a list only to compute its digest, for a repeated request.
pub(super) async fn digest_of(
    first: v1::ImportListRequest,
    mut rest: Streaming<v1::ImportListRequest>,
) -> Result<Hex32, Status> {
    let mut digest = ListDigest::new(&first);
    let mut message = first;
    loop {
        digest.add_message(&message);
        if message.sent > 0 {
            return Ok(digest.end(&message));
        }
        message = rest.message().await?.ok_or_else(cut_short)?;
    }
}

pub(super) fn cut_short() -> Status {
    status::field("sent", FieldProblem::Required.explained("is missing: the list is truncated, and was not imported"))
}

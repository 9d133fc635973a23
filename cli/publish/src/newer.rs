//! Finds the new publications in a newer export of the same list, without parsing the old ones again.

use comity_core::list::export::{ExportedPublication, ListExport};
use comity_core::values::canonical::Hex32;

/// The bytes before the first publication.
const BEGIN: &[u8] = b"\"publications\":[";
/// The bytes after the last publication in an export without commands.
const END: &[u8] = b"]}";
/// The limit for the part before the publications. It contains the checkpoint, with a signature of each member.
const HEAD_MAX_BYTES: usize = 1024 * 1024;

/// An export that begins with the publications of an older one, and its new publications.
pub(crate) struct NewerExport {
    /// The whole export, as [`ListExport::to_bytes`] writes it.
    pub(crate) bytes: Vec<u8>,
    pub(crate) checkpoint: String,
    pub(crate) publications: Vec<ExportedPublication>,
}

impl NewerExport {
    /// `older` must have no annulments. Returns the export as an error if it must be parsed from its beginning: earlier publications differ (after an annulment), it is of
    /// another federation, or it is formatted differently.
    pub(crate) fn than(older: &[u8], federation: Hex32, newer: Vec<u8>) -> Result<Self, Vec<u8>> {
        match added_publications(older, &newer).filter(|export| export.federation == federation) {
            Some(ListExport { checkpoint, publications, .. }) => Ok(Self { bytes: newer, checkpoint, publications }),
            None => Err(newer),
        }
    }
}

/// An export with only the publications that `newer` adds.
fn added_publications(older: &[u8], newer: &[u8]) -> Option<ListExport> {
    let known = older.get(begin(older)?..)?.strip_suffix(END)?;
    let (head, publications) = newer.split_at_checked(begin(newer)?)?;
    let rest = publications.strip_prefix(known)?;
    let rest = match rest.strip_prefix(b",") {
        // INVARIANT: a comma follows a whole publication, and there is one before it.
        Some(rest) if !known.is_empty() && rest != END => rest,
        None if known.is_empty() || rest == END => rest,
        _ => return None,
    };
    let document = [head, rest].concat();
    let export = ListExport::from_bytes(&document).ok()?;
    (export.commands.is_none() && export.annulments.is_none() && export.to_bytes() == document).then_some(export)
}

/// The offset of the first publication. INVARIANT: no earlier text contains these bytes, because quotation marks in texts are escaped.
fn begin(export: &[u8]) -> Option<usize> {
    let head = export.get(..HEAD_MAX_BYTES.min(export.len()))?;
    head.windows(BEGIN.len()).position(|bytes| bytes == BEGIN).map(|at| at + BEGIN.len())
}

#[cfg(test)]
mod tests {
    use comity_core::list::export::{ExportedAnnulments, ExportedText};

    use super::*;

    fn export(checkpoint: &str, publications: &[&str]) -> ListExport {
        let publication = |leaf: &&str| ExportedPublication {
            leaf: (*leaf).to_owned(),
            text: Some(ExportedText { salt: Hex32([7; 32]), text: format!("of {leaf}") }),
            evidence: vec!["signed".to_owned()],
        };
        ListExport {
            format: ListExport::FORMAT.to_owned(),
            federation: Hex32([1; 32]),
            checkpoint: checkpoint.to_owned(),
            publications: publications.iter().map(publication).collect(),
            annulments: None,
            commands: None,
        }
    }

    fn newer(older: &ListExport, newer: &[u8]) -> Result<NewerExport, Vec<u8>> {
        NewerExport::than(&older.to_bytes(), older.federation, newer.to_vec())
    }

    #[test]
    fn only_new_publications_are_parsed() {
        let tricky = "a note with \"publications\":[ in it";
        let (older, longer) = (export(tricky, &["one", "two"]), export("another", &["one", "two", "three", "four"]));
        let found = newer(&older, &longer.to_bytes()).ok().unwrap();
        assert_eq!((found.publications.as_slice(), found.checkpoint.as_str()), (&longer.publications[2..], "another"));
        assert_eq!(found.bytes, longer.to_bytes());
        let same = newer(&older, &export("another", &["one", "two"]).to_bytes()).ok().unwrap();
        assert!(same.publications.is_empty());
        let first = newer(&export("", &[]), &older.to_bytes()).ok().unwrap();
        assert_eq!(first.publications, older.publications);
    }

    #[test]
    fn an_export_with_a_different_beginning_is_returned_for_full_parsing() {
        let older = export("note", &["one", "two"]);
        let mut erased = export("note", &["one", "two", "three"]);
        erased.publications[0].text = None;
        let mut strange = export("note", &["one", "two", "three"]);
        strange.federation = Hex32([2; 32]);
        let spaced = String::from_utf8(export("note", &["one", "two", "three"]).to_bytes()).unwrap();
        let mut withholding = export("note", &[]);
        let publications = older.publications.clone();
        withholding.annulments =
            Some(ExportedAnnulments { checkpoint: "later".into(), leaf_hashes: Vec::new(), publications });
        assert!(newer(&export("note", &[]), &withholding.to_bytes()).is_err());
        let others = [
            erased.to_bytes(),
            strange.to_bytes(),
            export("note", &["one"]).to_bytes(),
            export("note", &["one", "twofold", "three"]).to_bytes(),
            spaced.replace(",\"evidence\":[\"signed\"]}]}", ", \"evidence\":[\"signed\"]}]}").into_bytes(),
            spaced.replace("]}", "],\"more\":1}").into_bytes(),
            spaced.replace(",{\"leaf\":\"three", "{\"leaf\":\"three").into_bytes(),
            [older.to_bytes().strip_suffix(END).unwrap(), b",", END].concat(),
            Vec::new(),
        ];
        for other in others {
            let back = newer(&older, &other).err();
            assert_eq!(back.map(String::from_utf8), Some(String::from_utf8(other)));
        }
    }
}

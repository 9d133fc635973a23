//! Items of pages and their proofs.

use comity_core::FieldProblem;
use comity_core::sharing::view::{PAGE_MAX_ITEMS, ProvenItem, SealedItem};
use comity_core::values::canonical::Hex32;
use comity_proto::v1;
use tonic::Status;

use crate::status;

pub(crate) fn sealed_item(item: v1::SealedItem) -> Result<SealedItem, String> {
    let salt = <[u8; 32]>::try_from(item.salt).map_err(|_| "an item's salt has not 32 bytes".to_owned())?;
    Ok(SealedItem { salt: Hex32(salt), bytes: item.item })
}

pub(crate) fn held_copy(item: ProvenItem) -> v1::HeldCopy {
    v1::HeldCopy {
        page: item.page,
        item: Some(v1::SealedItem { salt: item.sealed.salt.0.to_vec(), item: item.sealed.bytes }),
        leaf_index: item.leaf_index,
        path: item.path.into_iter().map(|hash| hash.0.to_vec()).collect(),
    }
}

/// Reads the copies that a partner claims to hold.
pub(crate) fn proven_items(field: &str, copies: Vec<v1::HeldCopy>) -> Result<Vec<ProvenItem>, Status> {
    if copies.len() > PAGE_MAX_ITEMS {
        return Err(status::field(
            field,
            FieldProblem::TooMany { max: PAGE_MAX_ITEMS }
                .explained(format!("{} copies: at most {PAGE_MAX_ITEMS} at one time", copies.len())),
        ));
    }
    let proven = |copy: v1::HeldCopy| {
        let hash = |hash: Vec<u8>| <[u8; 32]>::try_from(hash).map(Hex32);
        let path = copy.path.into_iter().map(hash).collect::<Result<_, _>>();
        let path = path.map_err(|_| "a hash of a path has not 32 bytes".to_owned())?;
        let sealed = sealed_item(copy.item.ok_or("a copy has no item")?)?;
        Ok(ProvenItem { page: copy.page, sealed, leaf_index: copy.leaf_index, path })
    };
    copies
        .into_iter()
        .map(proven)
        .collect::<Result<_, String>>()
        .map_err(|problem| status::field(field, FieldProblem::invalid(problem)))
}

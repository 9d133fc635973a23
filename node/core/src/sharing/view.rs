//! What partners receive of a record: the documents, the signed pages that carry them, and the proof of a single item.

mod documents;
mod item_proof;
mod page;

pub use documents::{
    DiscoverView, ItemDocument, LinksView, ReadSourcesView, ReadView, Terms, ViewName, Views, commitment,
};
pub use item_proof::ProvenItem;
pub use page::{
    Change, ITEM_MAX_BYTES, PAGE_MAX_ITEMS, PAGE_TYPE, PageItem, PageStatement, RECEIPT_TYPE, ReceiptStatement,
    RefusedPage, SealedItem, VerifiedPage, sign_page, sign_receipt, verify_page, verify_receipt,
};

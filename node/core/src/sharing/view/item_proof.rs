//! Proves who released a single item to whom. The proof needs the item with its salt, its path in the page's tree, and the page's
//! envelope.

use ed25519_dalek::VerifyingKey;

use crate::sharing::view::page::{PAGE_TYPE, PageItem, PageStatement, RefusedPage, SealedItem};
use crate::signatures::dsse::Envelope;
use crate::signatures::merkle;
use crate::values::canonical::{self, Hex32};

/// A stored item with its proof.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ProvenItem {
    /// The DSSE envelope of the page.
    pub page: Vec<u8>,
    /// The item as it was sent.
    pub sealed: SealedItem,
    /// The number of its leaf in the page's tree.
    pub leaf_index: u64,
    /// The inclusion proof of that leaf.
    pub path: Vec<Hex32>,
}

impl ProvenItem {
    /// Returns the page's statement and the item, if one of these keys signed the page.
    ///
    /// # Errors
    /// The first problem.
    pub fn verify(&self, keys: &[VerifyingKey]) -> Result<(PageStatement, PageItem), RefusedPage> {
        let statement = self.verify_page(keys)?;
        let item = self.verify_item(&statement)?;
        Ok((statement, item))
    }

    /// Returns the page's statement, if one of these keys signed it. It is the same for all items of a page.
    ///
    /// # Errors
    /// The first problem.
    pub fn verify_page(&self, keys: &[VerifyingKey]) -> Result<PageStatement, RefusedPage> {
        let envelope = Envelope::from_bytes(&self.page)?;
        if envelope.payload_type != PAGE_TYPE {
            return Err(RefusedPage::PayloadType(envelope.payload_type));
        }
        let none = RefusedPage::Mismatch { field: "key", found: "none".into(), expected: "the sender's".into() };
        let mut verified = Err(none);
        for key in keys {
            verified = envelope.verify(key).map_err(RefusedPage::from);
            if verified.is_ok() {
                break;
            }
        }
        verified?;
        Ok(canonical::from_slice(&envelope.payload)?)
    }

    /// Returns the item, if it belongs to the page with this statement.
    ///
    /// # Errors
    /// The first problem.
    pub fn verify_item(&self, statement: &PageStatement) -> Result<PageItem, RefusedPage> {
        let leaf = self.sealed.leaf();
        if !merkle::check_inclusion(&self.path, statement.count, statement.root, self.leaf_index, leaf) {
            return Err(RefusedPage::Root);
        }
        let item: PageItem = canonical::from_slice(&self.sealed.bytes)?;
        if item.record.originator() != statement.from {
            return Err(RefusedPage::ForeignRecord { number: item.number, record: item.record });
        }
        Ok(item)
    }
}

#[cfg(test)]
mod tests {
    use ed25519_dalek::SigningKey;

    use super::*;
    use crate::records::record::{RecordId, RecordKind};
    use crate::sharing::view::page::{Change, sign_page};

    fn released(by: &SigningKey, of: &str) -> Vec<ProvenItem> {
        let item = |number: u8| {
            let record = RecordId::new(of.parse().unwrap(), RecordKind::Incident, [number; 10]);
            SealedItem::new(&PageItem { number: number.into(), record, change: Change::Retract }, Hex32([number; 32]))
        };
        let items: Vec<SealedItem> = (1..=5).map(item).collect();
        let mut tree = merkle::MerkleLog::default();
        items.iter().for_each(|item| tree.append(item.leaf()));
        let statement = PageStatement {
            federation: Hex32([7; 32]),
            from: "FR".parse().unwrap(),
            to: "DE".parse().unwrap(),
            first_number: 1,
            count: 5,
            root: tree.root(),
            released_at: "2026-01-01T00:00:00Z".parse().unwrap(),
        };
        let page = sign_page(&statement, by).to_bytes();
        let proven = |(sealed, leaf_index): (SealedItem, u64)| {
            let path = tree.prove_inclusion(5, leaf_index).unwrap();
            ProvenItem { page: page.clone(), sealed, leaf_index, path }
        };
        items.into_iter().zip(0..).map(proven).collect()
    }

    #[test]
    fn an_item_verifies_with_any_key_of_its_sender_and_no_other_key() {
        let [former, now, other] = [1, 2, 3].map(|n| SigningKey::from_bytes(&[n; 32]));
        let keys = [now.verifying_key(), former.verifying_key()];
        for (proven, number) in released(&former, "FR").iter().zip(1..) {
            let (statement, item) = proven.verify(&keys).unwrap();
            assert_eq!((statement.to.as_str(), item.number), ("DE", number));
            assert!(proven.verify(&[other.verifying_key()]).is_err());
            assert!(proven.verify(&[]).is_err());
            let elsewhere = ProvenItem { leaf_index: (proven.leaf_index + 1) % 5, ..proven.clone() };
            assert!(elsewhere.verify(&keys).is_err());
            let mut bent = proven.clone();
            bent.sealed.bytes[12] ^= 1;
            assert!(bent.verify(&keys).is_err());
        }
        // A page contains only records of its sender.
        assert!(matches!(released(&now, "CA")[0].verify(&keys), Err(RefusedPage::ForeignRecord { .. })));
    }
}

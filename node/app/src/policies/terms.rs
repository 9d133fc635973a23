//! The terms of a share as its party is told them, and the digest by which the store knows what it was told.

use std::collections::BTreeSet;

use comity_core::records::document::LinkTarget;
use comity_core::sharing::release::Share;
use comity_core::sharing::view::Terms;
use comity_core::values::canonical::{self, Hex32};
use comity_store::records::StoredShare;
use comity_store::sharing::outbox::LastItem;

/// Up to so many links, every choice of them is tried to recognise a digest.
const CHOICE_LINKS_MAX: usize = 8;

/// A share as input for the release decision.
pub(crate) fn share_of(share: &StoredShare) -> Share {
    Share { until: share.until, granted: share.onward.is_some() }
}

/// The terms of a release, as the receiver sees them.
pub(crate) fn terms_of(share: &StoredShare) -> Option<Terms> {
    let purpose = share.onward.as_ref().map(|onward| onward.purpose.clone());
    (share.until.is_some() || purpose.is_some()).then_some(Terms { until: share.until, purpose })
}

/// A digest of terms and links, so that a change of only these is sent, too.
pub(crate) fn terms_digest(terms: Option<&Terms>, links: &[LinkTarget]) -> Option<Hex32> {
    if terms.is_none() && links.is_empty() {
        return None;
    }
    Some(Hex32(comity_core::sha256(&canonical::to_vec(&(terms, links)))))
}

/// Whether a share has the purpose on which an item was sent, and ends no later. `None` if that cannot be told.
pub(super) fn is_within_terms(share: &StoredShare, item: &LastItem, links: &[LinkTarget]) -> Option<bool> {
    let later_end = item.until.filter(|end| share.until.is_some_and(|until| until <= *end));
    let ends = BTreeSet::from([share.until, later_end, None]);
    ends.into_iter().filter_map(|until| is_digest_of(item.shown, &StoredShare { until, ..share.clone() }, links)).max()
}

/// Whether a digest is of these terms. The store does not say which of the record's links were sent with them, so
/// `None` if there are too many to tell.
fn is_digest_of(digest: Option<Hex32>, share: &StoredShare, links: &[LinkTarget]) -> Option<bool> {
    let terms = terms_of(share);
    let fits = |links: &[LinkTarget]| terms_digest(terms.as_ref(), links) == digest;
    if links.len() > CHOICE_LINKS_MAX {
        return (fits(&[]) || fits(links)).then_some(true);
    }
    let is_found = (0..1_usize << links.len()).any(|choice| {
        let chosen = links.iter().enumerate().filter(|(index, _)| choice & (1 << index) != 0);
        fits(&chosen.map(|(_, link)| link.clone()).collect::<Vec<_>>())
    });
    Some(is_found)
}

#[cfg(test)]
mod tests {
    use comity_core::testing::{member, proposal_id};

    use super::*;

    #[test]
    fn terms_are_recognised_whichever_links_were_sent_with_them() {
        let links: Vec<LinkTarget> = (0..9).map(|n| LinkTarget::Record(proposal_id(member("FR"), n))).collect();
        let ending = StoredShare { until: "2099-01-01T00:00:00Z".parse().ok(), onward: None };
        let digest = terms_digest(terms_of(&ending).as_ref(), &links[1..3]);
        assert_eq!(is_digest_of(digest, &ending, &links[..8]), Some(true));
        assert_eq!(is_digest_of(digest, &StoredShare::PLAIN, &links[..8]), Some(false));
        assert_eq!(is_digest_of(digest, &ending, &links), None);
    }
}

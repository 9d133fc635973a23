//! The records of official lists that OpenSanctions names in its ids: `ofac-9352`, `gb-fcdo-syr0027`.

use comity_core::official::ftm::Entity;
use comity_core::subjects::subject::SourceRecord;

use crate::source::record_of;
use crate::{au_reference, ch_xml, eu_fsf, fr_json, ofac, uk_reference, us_csl};

/// The official records of a subject. An entity that was never merged has the id of its only record, and no referents.
pub(super) fn official_records(entity: &Entity) -> Vec<SourceRecord> {
    // OFAC's two lists have the same prefix.
    let is_in = |dataset: &str| entity.datasets.iter().any(|known| known == dataset);
    let ofac_lists: &[&str] = match (is_in("us_ofac_sdn"), is_in("us_ofac_cons")) {
        (true, true) => &[ofac::SDN, ofac::CONSOLIDATED],
        (false, true) => &[ofac::CONSOLIDATED],
        (_, false) => &[ofac::SDN],
    };
    let mut records = Vec::new();
    for id in std::iter::once(&entity.id).chain(&entity.referents) {
        match id.strip_prefix("ofac-").filter(|uid| is_number(uid)) {
            Some(uid) => records.extend(ofac_lists.iter().filter_map(|list| record_of(list, uid))),
            None => records.extend(record(id)),
        }
    }
    records
}

/// The same prefixes begin the ids of subjects that a list only mentions, such as `fr-ga-named-…`. So the form of the rest is checked.
fn record(id: &str) -> Option<SourceRecord> {
    let numbered =
        [("gb-hmt-", uk_reference::OFSI_LIST), ("fr-ga-", fr_json::SPEC.list), ("ch-seco-", ch_xml::SPEC.list)];
    if let Some((list, number)) = numbered.iter().find_map(|(prefix, list)| Some((list, id.strip_prefix(prefix)?))) {
        return record_of(list, number).filter(|_| is_number(number));
    }
    if let Some(id) = id.strip_prefix("gb-fcdo-").map(str::to_ascii_uppercase) {
        return record_of(uk_reference::SANCTIONS_LIST, &id).filter(|_| uk_reference::is_id(&id));
    }
    if let Some(rest) = id.strip_prefix("eu-fsf-eu-") {
        let (first, second) = rest.split_once('-').filter(|(first, second)| is_number(first) && is_number(second))?;
        return record_of(eu_fsf::LIST, &format!("EU.{first}.{second}"));
    }
    if let Some(rest) = id.strip_prefix("au-dfat-") {
        // The name follows the number.
        let number = rest.split('-').next().filter(|number| is_number(number))?;
        return record_of(au_reference::LIST, number);
    }
    let digest = id.strip_prefix("trade-csl-")?;
    record_of(us_csl::SPEC.list, digest).filter(|_| !digest.is_empty() && digest.bytes().all(|b| b.is_ascii_hexdigit()))
}

fn is_number(text: &str) -> bool {
    !text.is_empty() && text.bytes().all(|byte| byte.is_ascii_digit())
}

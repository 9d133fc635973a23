//! Searches a bundle or an archive as a node searches its log.

use std::fs::File;
use std::io::Read as _;
use std::ops::ControlFlow;
use std::path::Path;

use comity_core::Timestamp;
use comity_core::access::AccessRecord;
use comity_core::access::bundle::BundleVerifier;
use comity_proto::v1;

use super::logged::LoggedAccess;
use crate::bundle::{PIECE_BYTES, Unverified};
use crate::wire::instant;

/// Passes the matching accesses to `take`, in order, until it breaks. It checks no signatures, so verify the file first.
///
/// # Errors
/// The file cannot be read, or is not a bundle.
pub fn search<B>(
    path: &Path,
    wanted: &v1::AccessRecordFilter,
    mut take: impl FnMut(LoggedAccess) -> ControlFlow<B>,
) -> Result<ControlFlow<B>, Unverified> {
    let unread = |error| Unverified::Read { path: path.to_owned(), error };
    let mut file = File::open(path).map_err(unread)?;
    let (mut reader, mut piece) = (BundleVerifier::new(Vec::new()), vec![0; PIECE_BYTES]);
    loop {
        let read = file.read(&mut piece).map_err(unread)?;
        if read == 0 {
            return Ok(ControlFlow::Continue(()));
        }
        let mut found = Vec::new();
        reader.push(piece.get(..read).unwrap_or_default(), |leaf| {
            let record = leaf.read().ok().filter(|record| matches(wanted, record));
            found.extend(record.map(|record| LoggedAccess::of(leaf.number, record)));
        })?;
        let flow = found.into_iter().try_for_each(&mut take);
        if flow.is_break() {
            return Ok(flow);
        }
    }
}

/// Whether a record matches, by the same rules as on a node.
fn matches(wanted: &v1::AccessRecordFilter, record: &AccessRecord) -> bool {
    let is = |wanted: &str, found: Option<String>| wanted.is_empty() || found.as_deref() == Some(wanted);
    let is_action = match wanted.action.strip_suffix('*') {
        Some(beginning) => record.action.starts_with(beginning),
        None => is(&wanted.action, Some(record.action.clone())),
    };
    let at = |at: Option<&prost_types::Timestamp>| instant(at).map(Timestamp::from_jiff);
    is_action
        && is(&wanted.who, record.who.as_ref().map(ToString::to_string))
        && is(&wanted.role, record.who.as_ref().map(|who| who.role().to_string()))
        && is(&wanted.member, record.member.map(|member| member.to_string()))
        && is(&wanted.outcome, Some(record.outcome.as_str().to_owned()))
        && (wanted.resource.is_empty() || record.touched.iter().any(|touched| touched.resource == wanted.resource))
        && at(wanted.since.as_ref()).is_none_or(|since| record.at >= since)
        && at(wanted.until.as_ref()).is_none_or(|until| record.at <= until)
}

#[cfg(test)]
mod tests {
    use comity_core::access::Touched;

    use super::*;
    use crate::wire::to_wire;

    fn access(second: i64, who: &str, action: &str, touched: Vec<Touched>) -> AccessRecord {
        let at = Timestamp::from_micros(1_800_000_000_000_000 + second * 1_000_000).unwrap();
        let who = (!who.is_empty()).then(|| format!("spiffe://fr.comity.example/{who}").parse().unwrap());
        AccessRecord { who, member: "FR".parse().ok(), touched, ..AccessRecord::new(at, "10.0.0.1:5", action) }
    }

    #[test]
    fn an_access_must_match_every_field_of_the_filter() {
        let found = access(5, "operator/desk-1", "RecordService/GetRecord", vec![Touched::resource("R-1")]);
        let at = |record: &AccessRecord| LoggedAccess::of(0, record.clone()).time.map(to_wire);
        let wanted = v1::AccessRecordFilter {
            who: "spiffe://fr.comity.example/operator/desk-1".into(),
            role: "operator".into(),
            member: "FR".into(),
            action: "RecordService/*".into(),
            outcome: "allowed".into(),
            resource: "R-1".into(),
            since: at(&found),
            until: at(&found),
        };
        assert!(matches(&wanted, &found) && matches(&v1::AccessRecordFilter::default(), &found));
        let (earlier, later) = (access(4, "", "x", vec![]), access(6, "", "x", vec![]));
        for other in [
            v1::AccessRecordFilter { who: "spiffe://fr.comity.example/operator/desk-2".into(), ..wanted.clone() },
            v1::AccessRecordFilter { role: "approver".into(), ..wanted.clone() },
            v1::AccessRecordFilter { member: "DE".into(), ..wanted.clone() },
            v1::AccessRecordFilter { action: "RecordService".into(), ..wanted.clone() },
            v1::AccessRecordFilter { outcome: "denied".into(), ..wanted.clone() },
            v1::AccessRecordFilter { resource: "R-2".into(), ..wanted.clone() },
            v1::AccessRecordFilter { since: at(&later), ..wanted.clone() },
            v1::AccessRecordFilter { until: at(&earlier), ..wanted.clone() },
        ] {
            assert!(!matches(&other, &found), "{other:?}");
        }
    }
}

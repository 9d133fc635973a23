//! The access records that the benchmark appends.

use comity_core::MemberId;
use comity_core::audit::access::{AccessRecord, AccessedResource};
use comity_tests::Problem;

pub(crate) fn member() -> Result<MemberId, Problem> {
    Ok("FR".parse()?)
}

/// An access record of the usual length: an operator reads a record.
pub(crate) fn record(n: u64) -> Result<AccessRecord, Problem> {
    let touched = AccessedResource {
        because: vec!["own-people".to_owned()],
        view: Some("read".to_owned()),
        ..AccessedResource::resource(format!("FR-P-{:016}", n % 10_000))
    };
    Ok(AccessRecord {
        who: Some(format!("spiffe://fr.comity.example/operator/desk-{}", n % 50).parse()?),
        member: Some(member()?),
        touched: vec![touched],
        request_id: Some(format!("{n:032x}")),
        ..AccessRecord::new(comity_system::now(), "10.20.30.40:50607", "RecordService/GetRecord")
    })
}

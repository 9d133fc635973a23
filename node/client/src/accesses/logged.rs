//! An access record with its texts as they were logged, whether they are valid or not.

use comity_core::audit::access::AccessRecord;
use comity_proto::v1;
use jiff::Timestamp;
use serde::Serialize;

use crate::wire::instant;

#[derive(Debug, Clone, Serialize)]
pub struct LoggedAccess {
    pub leaf: u64,
    pub time: Option<Timestamp>,
    pub who: String,
    pub role: String,
    pub member: String,
    pub from: String,
    pub action: String,
    pub outcome: String,
    pub reason: String,
    pub touched: Vec<LoggedResource>,
    pub request_id: String,
    pub count: u64,
    /// The origin of the log. Only a follower gets it.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub log: Option<String>,
}

#[derive(Debug, Clone, Serialize)]
pub struct LoggedResource {
    pub resource: String,
    pub version: String,
    pub view: String,
    pub because: Vec<String>,
}

impl LoggedAccess {
    /// A leaf from a file, as a node would send it.
    pub(super) fn of(leaf: u64, record: AccessRecord) -> Self {
        let touched = record.touched.into_iter().map(|touched| LoggedResource {
            resource: touched.resource,
            version: touched.version.map(|version| version.to_string()).unwrap_or_default(),
            view: touched.view.unwrap_or_default(),
            because: touched.because,
        });
        Self {
            leaf,
            time: Some(record.at.to_jiff()),
            role: record.who.as_ref().map(|who| who.role().to_string()).unwrap_or_default(),
            who: record.who.map(|who| who.to_string()).unwrap_or_default(),
            member: record.member.map(|member| member.to_string()).unwrap_or_default(),
            from: record.from,
            action: record.action,
            outcome: record.outcome.as_str().to_owned(),
            reason: record.reason.unwrap_or_default(),
            touched: touched.collect(),
            request_id: record.request_id.unwrap_or_default(),
            count: record.count,
            log: None,
        }
    }
}

impl From<v1::AccessRecord> for LoggedAccess {
    fn from(record: v1::AccessRecord) -> Self {
        let touched = record.touched.into_iter().map(|t| LoggedResource {
            resource: t.resource,
            version: t.version,
            view: t.view,
            because: t.because,
        });
        Self {
            time: instant(record.time.as_ref()),
            touched: touched.collect(),
            leaf: record.leaf,
            who: record.who,
            role: record.role,
            member: record.member,
            from: record.from,
            action: record.action,
            outcome: record.outcome,
            reason: record.reason,
            request_id: record.request_id,
            count: record.count,
            log: None,
        }
    }
}

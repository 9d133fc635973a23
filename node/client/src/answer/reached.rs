//! What a partner would see of a record.

use comity_proto::v1;
use serde_json::Value;
use tonic::Status;

use crate::connection::Node;

#[derive(Debug, Clone)]
pub struct Reached {
    pub party: String,
    pub record: String,
    /// `discover`, `read` or `read_sources`. Empty if the partner would see nothing.
    pub sees: String,
    /// The first reason why it would see nothing.
    pub missing: Option<String>,
}

impl Reached {
    /// Asks the node what a share would release. Nothing is shared.
    pub async fn preview(node: &Node, share: v1::ShareRecordsRequest) -> Result<Vec<Self>, Status> {
        let reached = node.records().preview_share(share).await?.into_inner().reached.into_iter();
        let read = |it: v1::Reached| Self {
            party: it.party,
            record: it.record,
            sees: it.sees,
            missing: it.missing.into_iter().next(),
        };
        Ok(reached.map(read).collect())
    }

    /// From the details of an approval. `None` if they do not say whom it reaches.
    pub fn in_details(details: &Value) -> Option<Vec<Self>> {
        let read = |reached: &Value| {
            let text = |name: &str| reached.get(name).and_then(Value::as_str).unwrap_or_default().to_owned();
            let missing = reached.pointer("/missing/0").and_then(Value::as_str).map(str::to_owned);
            Self { party: text("party"), record: text("record"), sees: text("sees"), missing }
        };
        Some(details.get("reaches")?.as_array()?.iter().map(read).collect())
    }
}

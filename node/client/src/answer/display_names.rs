//! The names under which a member's people see each other.

use std::collections::BTreeMap;

use comity_proto::v1;

use crate::connection::Node;
use crate::refusal::CallError;

#[derive(Debug, Clone, Default)]
pub struct DisplayNames(BTreeMap<String, String>);

impl DisplayNames {
    pub async fn get(node: &Node) -> Result<Self, CallError> {
        let names = node.policies().get_display_names(v1::GetDisplayNamesRequest {}).await?.into_inner().names;
        Ok(Self(names.into_iter().map(|row| (row.name, row.display_name)).collect()))
    }

    /// By the name in the certificate.
    pub fn of(&self, name: &str) -> Option<&str> {
        self.0.get(name).map(String::as_str)
    }

    /// Each name with its display name.
    pub fn iter(&self) -> impl Iterator<Item = (&str, &str)> {
        self.0.iter().map(|(name, display_name)| (name.as_str(), display_name.as_str()))
    }
}

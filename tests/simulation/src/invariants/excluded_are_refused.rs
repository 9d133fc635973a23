//! Commands of suspended or expelled members are refused, except that a suspended member can revoke its keys.

use super::invariant::Invariant;
use crate::leaf::Leaf;
use crate::model::Model;

pub(crate) struct ExcludedAreRefused;

impl Invariant for ExcludedAreRefused {
    fn name(&self) -> &'static str {
        "whoever is suspended or expelled is not heard"
    }

    fn leaf(&mut self, leaf: &Leaf, model: &Model) -> Result<(), String> {
        let heard = model.party(leaf.command.member()).map(|party| party.check_status(&leaf.command));
        heard.unwrap_or(Ok(())).map_err(|problem| format!("leaf {}: {problem}", leaf.number))
    }
}

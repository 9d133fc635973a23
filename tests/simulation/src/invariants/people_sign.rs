//! If a member requires personal signatures, two different people signed each of its decisions.

use super::invariant::Invariant;
use crate::leaf::Leaf;
use crate::model::Model;

pub(crate) struct PeopleSign;

impl Invariant for PeopleSign {
    fn name(&self) -> &'static str {
        "people sign where they must"
    }

    fn leaf(&mut self, leaf: &Leaf, model: &Model) -> Result<(), String> {
        let signed =
            model.party(leaf.command.member()).map(|party| party.people_have_signed(&leaf.command, &leaf.signed));
        signed.unwrap_or(Ok(())).map_err(|problem| format!("leaf {}: {problem}", leaf.number))
    }
}

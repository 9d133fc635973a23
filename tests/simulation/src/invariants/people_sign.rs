//! If a member requires personal signatures, two different people signed each of its decisions.

use super::invariant::Invariant;
use crate::judge::Judge;
use crate::leaf::Leaf;

pub(crate) struct PeopleSign;

impl Invariant for PeopleSign {
    fn name(&self) -> &'static str {
        "people sign where they must"
    }

    fn leaf(&mut self, leaf: &Leaf, judge: &Judge) -> Result<(), String> {
        let signed =
            judge.person(leaf.command.member()).map(|person| person.people_have_signed(&leaf.command, &leaf.signed));
        signed.unwrap_or(Ok(())).map_err(|problem| format!("leaf {}: {problem}", leaf.number))
    }
}

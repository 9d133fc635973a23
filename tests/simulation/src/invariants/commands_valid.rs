//! Every command in the log was valid in the state before it: for example, its id was new and its ballot open.

use super::invariant::Invariant;
use crate::leaf::Leaf;
use crate::model::Model;

pub(crate) struct CommandsValid;

impl Invariant for CommandsValid {
    fn name(&self) -> &'static str {
        "commands are taken where they fit"
    }

    fn leaf(&mut self, leaf: &Leaf, model: &Model) -> Result<(), String> {
        model.check_valid(&leaf.command).map_err(|problem| format!("leaf {}: {problem}", leaf.number))
    }
}

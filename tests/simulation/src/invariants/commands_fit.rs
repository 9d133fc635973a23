//! Every command in the log was valid in the state before it: for example, its id was new and its ballot open.

use super::invariant::Invariant;
use crate::judge::Judge;
use crate::leaf::Leaf;

pub(crate) struct CommandsFit;

impl Invariant for CommandsFit {
    fn name(&self) -> &'static str {
        "commands are taken where they fit"
    }

    fn leaf(&mut self, leaf: &Leaf, judge: &Judge) -> Result<(), String> {
        judge.fits(&leaf.command).map_err(|problem| format!("leaf {}: {problem}", leaf.number))
    }
}

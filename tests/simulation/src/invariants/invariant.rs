//! The trait that every invariant implements.

use crate::leaf::Leaf;
use crate::model::Model;
use crate::views::{EndView, NodeView};

/// Something that must hold. The error of each check says what is wrong.
pub(crate) trait Invariant {
    /// What holds, in a few words.
    fn name(&self) -> &'static str;

    /// Checks each leaf of the history once, in order, with the state before that leaf.
    fn leaf(&mut self, _leaf: &Leaf, _model: &Model) -> Result<(), String> {
        Ok(())
    }

    /// Checks each running node, repeatedly.
    fn node(&mut self, _node: &NodeView<'_>) -> Result<(), String> {
        Ok(())
    }

    /// Checks the whole federation, after all faults have ended.
    fn end(&mut self, _end: &EndView<'_>) -> Result<(), String> {
        Ok(())
    }
}

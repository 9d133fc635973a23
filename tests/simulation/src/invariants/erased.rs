//! Texts of failed ballots and annulled entries are on no node's disk. All other texts are on every node's disk.

use std::collections::BTreeSet;

use comity_core::values::canonical::Hex32;
use futures::FutureExt as _;

use super::invariant::Invariant;
use crate::views::EndView;

pub(crate) struct Erased;

impl Invariant for Erased {
    fn name(&self) -> &'static str {
        "failed texts are erased"
    }

    fn end(&mut self, end: &EndView<'_>) -> Result<(), String> {
        for (machine, size) in end.world.machines.iter().zip(end.applied) {
            let Some(node) = &machine.consensus else { continue };
            let applied = end.model.erased.iter().filter(|(_, leaf)| leaf < size);
            let erased: BTreeSet<Hex32> = applied.map(|(text, _)| *text).collect();
            // Only the ballots that this node has seen are checked.
            let tabled = node.read(|list| list.ballots().map(|ballot| ballot.public_part).collect::<Vec<_>>());
            for text in tabled {
                let is_stored = match node.public_text(text).now_or_never() {
                    Some(Ok(found)) => found.is_some(),
                    Some(Err(error)) => return Err(format!("{} cannot tell of text {text}: {error}", machine.member)),
                    None => continue,
                };
                if is_stored && erased.contains(&text) {
                    return Err(format!("{} keeps text {text}, which was to be erased", machine.member));
                }
                if !is_stored && !erased.contains(&text) && end.model.erased.iter().all(|(known, _)| *known != text) {
                    return Err(format!("{} lacks text {text}, which stands", machine.member));
                }
            }
        }
        Ok(())
    }
}

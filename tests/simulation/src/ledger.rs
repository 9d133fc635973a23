//! The commands that members submitted, and the answers. They are kept outside the nodes, so crashes do not affect
//! them.

use std::collections::BTreeMap;

use comity_core::MemberId;
use comity_core::list::Submission;
use comity_core::signatures::merkle;
use comity_core::values::canonical::Hex32;

#[derive(Debug, Clone)]
pub(crate) struct Submitted {
    /// The member at whose node it was first submitted.
    pub(crate) by: MemberId,
    pub(crate) submission: Submission,
    pub(crate) leaf_hash: Hex32,
    /// The leaf that the answer named.
    pub(crate) acknowledged: Option<u64>,
}

/// All submitted commands.
#[derive(Debug, Default)]
pub(crate) struct Ledger {
    commands: Vec<Submitted>,
    by_hash: BTreeMap<Hex32, usize>,
    serial: u64,
}

impl Ledger {
    /// A serial that no other call returned.
    pub(crate) fn serial(&mut self) -> u64 {
        self.serial += 1;
        self.serial
    }

    /// Records a command before it is submitted, and returns its number.
    pub(crate) fn record(&mut self, by: MemberId, submission: &Submission) -> usize {
        let leaf_hash = merkle::leaf_hash(&submission.envelope);
        if let Some(known) = self.by_hash.get(&leaf_hash) {
            return *known;
        }
        let number = self.commands.len();
        self.commands.push(Submitted { by, submission: submission.clone(), leaf_hash, acknowledged: None });
        self.by_hash.insert(leaf_hash, number);
        number
    }

    /// Records the leaf at which a command was acknowledged. Fails with the earlier leaf if that was a different one.
    pub(crate) fn acknowledge(&mut self, number: usize, leaf: u64) -> Result<(), u64> {
        match self.commands.get_mut(number) {
            Some(Submitted { acknowledged: Some(before), .. }) if *before != leaf => Err(*before),
            Some(command) => {
                command.acknowledged = Some(leaf);
                Ok(())
            }
            None => Ok(()),
        }
    }

    pub(crate) fn commands(&self) -> &[Submitted] {
        &self.commands
    }

    /// How many were acknowledged.
    pub(crate) fn acknowledged(&self) -> usize {
        self.commands.iter().filter(|command| command.acknowledged.is_some()).count()
    }
}

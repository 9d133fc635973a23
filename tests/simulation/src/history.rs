//! The command log that all honest nodes must have. It is collected from them leaf by leaf and checked with every
//! invariant.

use std::time::Duration;

use comity_core::Envelope;
use comity_core::list::Command;
use comity_core::signatures::merkle;
use comity_core::values::fault;
use futures::FutureExt as _;

use crate::invariants::{Broken, Invariant, all};
use crate::leaf::Leaf;
use crate::model::Model;
use crate::views::{EndView, NodeView};
use crate::world::{Machine, Shared, World};

/// How many leaves are fetched at a time.
const FETCH: usize = 256;

/// The leaves that were collected, and the invariants that check them.
pub(crate) struct History {
    leaves: Vec<Leaf>,
    model: Model,
    /// How many leaves of each machine's node were checked since it started.
    checked: Vec<u64>,
    /// How many leaves each node had applied shortly before the end.
    applied: Vec<u64>,
    invariants: Vec<Box<dyn Invariant>>,
}

impl History {
    pub(crate) fn new(world: &World) -> Self {
        let model = Model::new(&world.federation.genesis);
        Self {
            leaves: Vec::new(),
            model,
            checked: vec![0; world.machines.len()],
            applied: vec![0; world.machines.len()],
            invariants: all(world),
        }
    }

    pub(crate) fn len(&self) -> u64 {
        self.leaves.len() as u64
    }

    /// After a crash, the machine's node is checked again from the first leaf.
    pub(crate) fn forget(&mut self, machine: usize) {
        self.checked[machine] = 0;
    }

    /// Checks every running node. Deliberate faults are switched off meanwhile, so that they do not affect the checks.
    pub(crate) fn check(&mut self, world: &Shared, now: Duration) -> Result<(), Broken> {
        fault::without(|| {
            let lines = {
                let world = world.borrow();
                let mut lines = Vec::new();
                if let Some(wrong_answer) = &world.wrong_answer {
                    return Err(Broken { invariant: "answers are true", what: wrong_answer.clone() });
                }
                for machine in 0..world.machines.len() {
                    lines.extend(self.check_node(&world, machine, now)?);
                }
                lines
            };
            let mut world = world.borrow_mut();
            lines.iter().for_each(|line| world.line(now, line));
            Ok(())
        })
    }

    fn check_node(&mut self, world: &World, machine: usize, now: Duration) -> Result<Option<String>, Broken> {
        let Some(consensus) = &world.machines[machine].consensus else { return Ok(None) };
        let member = world.machines[machine].member;
        let size = consensus.read(|list| list.commands().size());
        while self.len() < size {
            // A node whose log is being truncated is checked later.
            let Some(Ok(envelopes)) = consensus.envelopes(self.len(), FETCH).now_or_never() else { return Ok(None) };
            if envelopes.is_empty() {
                return Ok(None);
            }
            for envelope in envelopes {
                let broken = |what| Broken { invariant: "leaves are commands", what };
                let (command, signed) = read(&envelope).map_err(broken)?;
                let (number, hash) = (self.len(), merkle::leaf_hash(&envelope));
                let leaf = Leaf { number, hash, envelope, command, signed, shown_by: member };
                for invariant in &mut self.invariants {
                    let held = invariant.leaf(&leaf, &self.model);
                    held.map_err(|what| Broken { invariant: invariant.name(), what })?;
                }
                self.model.apply(&leaf);
                self.leaves.push(leaf);
            }
        }
        let status = consensus.status();
        let from = self.checked[machine];
        let (leaves, model, invariants) = (&self.leaves, &self.model, &mut self.invariants);
        let (size, root) = consensus.read(|list| {
            let view = NodeView { member, list, status: &status, from, leaves, model, world, now };
            for invariant in invariants {
                invariant.node(&view).map_err(|what| Broken { invariant: invariant.name(), what })?;
            }
            Ok((list.commands().size(), list.commands().root()))
        })?;
        self.checked[machine] = size;
        let grown = size > from;
        let leader = status.leader.map_or("nobody".to_owned(), |leader| leader.to_string());
        Ok(grown.then(|| format!("{member} has {size} leaves, root {root}; {leader} leads term {}", status.term)))
    }

    /// Records how many leaves each node has applied. The nodes then get time to write these to disk.
    pub(crate) fn note_applied(&mut self, world: &World) {
        let size = |machine: &Machine| machine.consensus.as_ref().map_or(0, |node| node.read(|l| l.commands().size()));
        self.applied = world.machines.iter().map(size).collect();
    }

    /// The last check, after the federation has healed.
    pub(crate) fn end(&mut self, world: &World) -> Result<(), Broken> {
        let view = EndView { leaves: &self.leaves, model: &self.model, world, applied: &self.applied };
        fault::without(|| {
            for invariant in &mut self.invariants {
                invariant.end(&view).map_err(|what| Broken { invariant: invariant.name(), what })?;
            }
            Ok(())
        })
    }
}

/// Parses an envelope without verifying its signatures.
fn read(bytes: &[u8]) -> Result<(Command, Envelope), String> {
    let envelope = Envelope::from_bytes(bytes).map_err(|e| e.to_string())?;
    let command = Command::from_payload(&envelope.payload_type, &envelope.payload);
    let command = command.ok_or_else(|| format!("payload type {}", envelope.payload_type))?;
    Ok((command.map_err(|e| e.to_string())?, envelope))
}

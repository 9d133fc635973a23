//! One row of the table of RPCs.

use crate::Role;

/// Where an RPC is served.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub enum Listener {
    /// Nodes of other members.
    Peer,
    /// People of this member.
    Operator,
}

impl Listener {
    /// Its name in logs.
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Peer => "peer",
            Self::Operator => "operator",
        }
    }
}

/// How an RPC is recorded in the access log.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub enum RecordingRule {
    /// A leaf for each call, durable before anything is answered.
    EachCall,
    /// Counted, with a leaf at fixed intervals: consensus and cosigning, which carry nothing secret.
    ByConnection,
    /// Counted in the same way if it succeeds and touches nothing. Otherwise it gets a leaf like [`Self::EachCall`].
    Routine,
}

/// Whom an RPC admits besides those with all the rights of their role. See [`crate::members::pins`].
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub enum Admits {
    NobodyElse,
    /// Names that are restricted to imports.
    Importers,
    /// Names that are restricted to reading and drafting.
    Drafters,
    /// Every restricted name, and keys that are not pinned.
    AnyKey,
}

/// One RPC.
#[derive(Debug, Clone, Copy)]
pub struct Rpc {
    /// `Service/Method`, without the package.
    pub name: &'static str,
    /// Where it is served.
    pub listener: Listener,
    /// The roles that may call it.
    pub roles: &'static [Role],
    /// Whether it is exempt from the pinned keys.
    pub admits: Admits,
    /// Whether it neither changes anything nor signs a file for outsiders, so that names which only read may call it.
    pub only_reads: bool,
    /// How it is recorded.
    pub recording: RecordingRule,
    /// Whether it reads the replicated list. It then waits for the read barrier, unless the caller accepts stale data.
    pub reads_list: bool,
    /// Whether it reads or changes the list, so that a recipient's node, which holds none, refuses it.
    pub needs_list: bool,
    /// Whether a suspended or expelled member may call it while consensus still needs its node.
    pub allowed_while_needed: bool,
    /// Whether suspended or expelled members may call it, for example to answer recalls.
    pub allowed_when_suspended: bool,
    /// Whether it is also answered while the node does not serve, because its access log is unconfirmed or behind.
    pub while_held: bool,
    /// Whether its answer is a stream that ends when the access log cannot be written. An exchange records each page by itself.
    pub ends_with_log: bool,
    /// The longest that a call may take until it is answered, or until a stream begins, in milliseconds.
    pub deadline_ms: u64,
    /// Whether its request has a `request_id`. Repeated with the same id, the call is executed once and gets the first answer.
    pub is_repeatable: bool,
    /// What the caller did, for auditors: "opened it".
    pub english: &'static str,
    /// The same in French, as a noun: "ouverture".
    pub french: &'static str,
}

/// The parts of a row.
impl Rpc {
    /// Whether it is part of the work on records, whose answers depend on the caller's clearance.
    pub fn needs_clearance(&self) -> bool {
        let is_for_desks = self.roles.contains(&Role::Operator) && !self.roles.contains(&Role::Admin);
        is_for_desks && self.admits != Admits::Importers && !self.name.starts_with("PolicyService/")
    }

    pub(super) const fn for_people(
        name: &'static str,
        roles: &'static [Role],
        [english, french]: [&'static str; 2],
    ) -> Self {
        Self {
            name,
            listener: Listener::Operator,
            roles,
            admits: Admits::NobodyElse,
            only_reads: true,
            recording: RecordingRule::EachCall,
            reads_list: false,
            needs_list: false,
            allowed_while_needed: false,
            allowed_when_suspended: false,
            while_held: false,
            ends_with_log: false,
            deadline_ms: 30_000,
            is_repeatable: false,
            english,
            french,
        }
    }

    pub(super) const fn for_nodes(name: &'static str, words: [&'static str; 2]) -> Self {
        Self { listener: Listener::Peer, deadline_ms: 10_000, ..Self::for_people(name, &[Role::Node], words) }
    }

    pub(super) const fn repeatable(self) -> Self {
        Self { is_repeatable: true, only_reads: false, ..self }
    }

    pub(super) const fn for_outsiders(self) -> Self {
        Self { only_reads: false, ..self }
    }

    pub(super) const fn for_drafters(self) -> Self {
        Self { admits: Admits::Drafters, ..self }
    }

    pub(super) const fn needs_list(self) -> Self {
        Self { needs_list: true, ..self }
    }

    pub(super) const fn reads_list(self) -> Self {
        Self { reads_list: true, ..self }
    }

    pub(super) const fn counted(self) -> Self {
        Self { recording: RecordingRule::ByConnection, ..self }
    }

    pub(super) const fn routine(self) -> Self {
        Self { recording: RecordingRule::Routine, ..self }
    }

    pub(super) const fn while_needed(self) -> Self {
        Self { allowed_while_needed: true, ..self }
    }

    pub(super) const fn when_suspended(self) -> Self {
        Self { allowed_when_suspended: true, ..self }
    }

    pub(super) const fn before_serving(self) -> Self {
        Self { while_held: true, ..self }
    }

    pub(super) const fn for_importers(self) -> Self {
        Self { admits: Admits::Importers, ..self }
    }

    pub(super) const fn for_any_key(self) -> Self {
        Self { admits: Admits::AnyKey, ..self }
    }

    pub(super) const fn stream(self) -> Self {
        Self { ends_with_log: true, ..self }
    }

    pub(super) const fn within_ms(self, deadline_ms: u64) -> Self {
        Self { deadline_ms, ..self }
    }
}

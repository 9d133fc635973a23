//! Finds people's older keys that are used after newer ones, and lists their new keys.

use std::collections::{BTreeMap, VecDeque};

use serde::Serialize;

use crate::audit::access::AccessRecord;
use crate::audit::access::certificate::{LoggedCertificate, Port};
use crate::audit::access::key_history::{KeyHistory, KeyUse};
use crate::audit::anomaly::finding::{Finding, IDENTITIES_MAX, Identity};
use crate::audit::anomaly::rules::Rule;
use crate::members::spiffe::SpiffeId;
use crate::values::canonical::Hex32;
use crate::values::timestamp::Timestamp;

/// The first use of a person's key in a role and on a port.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
#[allow(missing_docs, reason = "a name that says everything needs no comment")]
pub struct NewKey {
    pub who: SpiffeId,
    pub port: Port,
    pub key: Hex32,
    pub serial: String,
    pub at: Timestamp,
    pub leaf: u64,
    /// Whether the person has used it in this role on another port before.
    #[serde(skip)]
    pub is_known: bool,
}

#[derive(Debug, Default)]
pub(super) struct Keys {
    histories: BTreeMap<(SpiffeId, Port), KeyHistory>,
    /// The last ones, at most [`IDENTITIES_MAX`].
    pub(super) new: VecDeque<NewKey>,
    pub(super) forgotten: u64,
}

impl Keys {
    pub(super) fn take(&mut self, leaf: u64, record: &AccessRecord) -> Option<Finding> {
        // Nodes are not people: a member may run a second one as a standby.
        let (port, certificate) = LoggedCertificate::of_connection(record).filter(|(port, _)| *port != Port::Peer)?;
        let (who, at) = (record.who.clone()?, record.at);
        if self.histories.len() >= IDENTITIES_MAX && !self.histories.contains_key(&(who.clone(), port)) {
            self.histories.pop_first();
            self.forgotten += 1;
        }
        let is_strange = self.is_strange_on_other_port(&who, port, certificate.key);
        let used = self.histories.entry((who.clone(), port)).or_default().take(&certificate);
        let LoggedCertificate { key, serial, .. } = certificate;
        if used == KeyUse::New {
            if self.new.len() >= IDENTITIES_MAX {
                self.new.pop_front();
            }
            let mut on_other_ports = self.histories.iter().filter(|((of, used), _)| *of == who && *used != port);
            let is_known = on_other_ports.any(|(_, history)| history.has(key));
            self.new.push_back(NewKey { who: who.clone(), port, key, serial, at, leaf, is_known });
        }
        let (rule, what) = match used {
            KeyUse::Older { newer } => {
                (Rule::OlderKey, format!("used the key {key} on the {port} port after the newer key {newer}"))
            }
            KeyUse::New if is_strange => {
                (Rule::KeyOnOtherPort, format!("first used the {port} port, with the unknown key {key}"))
            }
            KeyUse::New | KeyUse::Usual => return None,
        };
        Some(Finding {
            rule,
            sentence: format!("{who} {what}: two people may have a certificate in this name"),
            who: Identity::Id(who),
            from: at,
            to: at,
            count: 1,
            texts: None,
            threshold: 0,
            leaves: vec![leaf],
            last_leaf: leaf,
        })
    }

    /// Later keys are compared only on their own port, because a browser's and a desk's are renewed on different days.
    fn is_strange_on_other_port(&self, who: &SpiffeId, port: Port, key: Hex32) -> bool {
        if self.histories.contains_key(&(who.clone(), port)) {
            return false;
        }
        let mut of_name = self.histories.iter().filter(|((other, _), _)| other.name() == who.name());
        of_name.clone().any(|((_, used), _)| *used != port) && !of_name.any(|(_, history)| history.has(key))
    }
}

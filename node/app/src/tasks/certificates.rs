//! The tasks about certificates and keys: an administrator renews the node's, everybody hears of an older key of their
//! own, an auditor confirms a change of the pinned keys, and a policy officer switches pinning on again.

use comity_core::Role;
use comity_core::audit::access::certificate::KEY_PREFIX;
use comity_core::members::calendar::days_after;
use comity_core::members::pins::PINS;
use comity_core::messages::task::{Deadline, TaskKind};
use comity_store::audit::used_keys::OlderKey;

use crate::error::{AppError, InternalError};
use crate::tasks::item::Item;
use crate::tasks::services::{TaskQuery, TaskServices};

/// How many days before it expires a certificate is a task.
const EXPIRY_DAYS: u32 = 14;
/// For how many days the use of an older key is a task.
const OLDER_KEY_DAYS: u32 = 14;

impl TaskServices {
    /// One for each role and port of this person's name.
    pub(super) async fn older_keys(&self, of: &TaskQuery<'_>) -> Result<Vec<Item>, AppError> {
        let all = self.store.used_keys().of(of.person).await.map_err(InternalError::Store)?;
        let items = all.into_iter().filter_map(|(who, port, uses)| {
            let OlderKey { key, newer, at } = uses.older.filter(|it| of.now < days_after(it.at, OLDER_KEY_DAYS))?;
            let kind = TaskKind::ReportKey { who, port, key: key.to_string(), newer: newer.to_string(), at };
            let item = Item::new(kind, format!("{KEY_PREFIX}{key}")).due(Deadline::At(at));
            Some(item.notified(&format!("older/{newer}")))
        });
        Ok(items.collect())
    }

    pub(super) fn unconfirmed_pins(&self, of: &TaskQuery) -> Vec<Item> {
        let Some(in_force) = self.pins.in_force() else { return Vec::new() };
        let found = match of.person.role() {
            Role::Auditor => in_force.unconfirmed.as_ref().map(|it| (TaskKind::ConfirmPins { at: it.at }, it.at)),
            Role::Policy => in_force.switched_off.map(|at| (TaskKind::DecidePinning { at }, at)),
            Role::Operator | Role::Approver | Role::Admin | Role::Node => None,
        };
        let item = |(kind, at)| Item::new(kind, PINS).due(Deadline::At(at)).notified(&format!("{at}"));
        found.map(item).into_iter().collect()
    }

    pub(super) fn expiring_certificates(&self, of: &TaskQuery) -> Vec<Item> {
        if of.person.role() != Role::Admin {
            return Vec::new();
        }
        let ends = self.monitor.own_ends_until(days_after(of.now, EXPIRY_DAYS)).into_iter();
        let items = ends.map(|(certificate, warning, at)| {
            Item::new(TaskKind::RenewCertificate { certificate }, warning).expiring("certificate", Deadline::At(at))
        });
        items.collect()
    }
}

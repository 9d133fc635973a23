//! The pinned keys of this member's people: changed by two people, kept in the store and in a file beside it.
//!
//! The file outlives a restore of the store, and is where root switches pinning off. The store outlives the file.

pub(crate) mod file;

use std::path::PathBuf;
use std::sync::Arc;

use comity_core::approvals::action::{Action, PinsAction};
use comity_core::approvals::outcome::Outcome;
use comity_core::audit::access::AccessRecord;
use comity_core::members::pins::in_force::{PinsInForce, PinsVersion};
use comity_core::members::pins::{NotAdmitted, PINS, PINS_APPLIED, PINS_FROM_FILE, Pins};
use comity_core::messages::reason::Reason;
use comity_core::messages::rpc::Rpc;
use comity_core::messages::warning::Warning;
use comity_core::values::canonical::{self, Hex32};
use comity_core::{KnownSync, SpiffeId, counted};
use comity_store::NationalStore;
use comity_store::approvals::Approval;
use tokio::sync::{Mutex, watch};

use self::file::PinsFile;
use crate::access_log::AccessLog;
use crate::action::ApprovalRequest;
use crate::boxed::boxed;
use crate::error::{AppError, InternalError};
use crate::members::Members;
use crate::monitor::NodeMonitor;
use crate::plan::{ActionObstacle, PlanResult};
use crate::service::app_service;

app_service! {
    /// The keys that may act under each name and role.
    PinnedKeys
}

/// The state that clones of [`PinnedKeys`] share.
pub struct Fields {
    members: Members,
    store: NationalStore,
    monitor: NodeMonitor,
    access_log: AccessLog,
    /// Held while the pins change.
    file: Mutex<PinsFile>,
    in_force: watch::Sender<Option<Arc<PinsInForce>>>,
}

impl PinnedKeys {
    pub(crate) fn new(
        members: Members,
        store: NationalStore,
        monitor: NodeMonitor,
        access_log: AccessLog,
        file: PathBuf,
    ) -> Self {
        let (file, in_force) = (Mutex::new(PinsFile::at(file)), watch::Sender::new(None));
        Self(KnownSync::new(Fields { members, store, monitor, access_log, file, in_force }))
    }

    /// Reads the store and the file. INVARIANT: this comes before the first call is answered.
    ///
    /// # Errors
    /// The store or the access log failed.
    #[boxed]
    pub async fn load(&self) -> Result<(), AppError> {
        if let Some(text) = self.store.metadata().get(PINS).await.map_err(InternalError::Store)? {
            let corrupt = |error: serde_json::Error| InternalError::Corrupt { what: PINS, problem: error.to_string() };
            self.publish(serde_json::from_str(&text).map_err(corrupt)?);
        }
        self.follow_file().await
    }

    /// Puts a newer version in the file into force, and writes the file again if it is older or missing. A file that
    /// cannot be used is a warning.
    ///
    /// # Errors
    /// The store or the access log failed.
    #[boxed]
    pub async fn follow_file(&self) -> Result<(), AppError> {
        let file = self.file.lock().await;
        let last = self.in_force();
        let applied = last.as_ref().map(|last| &last.applied);
        match file.in_background(PinsFile::read).await {
            Ok(Some(found)) if applied.is_none_or(|applied| found.at > applied.at) => {
                let next = PinsInForce::from_file(last.as_deref(), found, comity_system::now());
                self.put_into_force(&file, PINS_FROM_FILE, None, next).await?;
            }
            Ok(found) => match applied.filter(|applied| found.as_ref() != Some(applied)) {
                Some(applied) => self.write(&file, applied.clone()).await,
                None => self.note_file(None),
            },
            Err(error) => self.note_file(Some(&error)),
        }
        Ok(())
    }

    /// `None` before the first version.
    pub fn in_force(&self) -> Option<Arc<PinsInForce>> {
        self.in_force.borrow().clone()
    }

    /// Whether a person may make a call with this key.
    ///
    /// # Errors
    /// Why they may not.
    pub fn admit(&self, who: &SpiffeId, key: Hex32, rpc: &Rpc) -> Result<(), NotAdmitted> {
        self.in_force.borrow().as_ref().map_or(Ok(()), |it| it.applied.pins.admits_call(who, key, rpc))
    }

    /// Whether a caller has all the rights of their certificate.
    pub fn is_admitted(&self, who: &SpiffeId, key: Hex32) -> bool {
        self.in_force.borrow().as_ref().is_none_or(|it| it.applied.pins.admits(who, key).is_ok())
    }

    /// Returns when [`Self::admit`] refuses the call.
    #[boxed]
    pub async fn refused(&self, who: &SpiffeId, key: Hex32, rpc: &Rpc) -> NotAdmitted {
        let mut changes = self.in_force.subscribe();
        loop {
            if let Err(why) = self.admit(who, key, rpc) {
                return why;
            }
            // `self` has the sender, so this cannot fail.
            let _ = changes.changed().await;
        }
    }

    /// Asks that a document be put into force. `key` is the one with which the author calls. If `replaces` names a
    /// version, that must be in force; 0 stands for none.
    ///
    /// # Errors
    /// The document is invalid or would lock its author out, or another version is in force.
    pub fn ask(
        &self,
        author: &SpiffeId,
        key: Hex32,
        document: &[u8],
        replaces: Option<u64>,
    ) -> Result<ApprovalRequest, AppError> {
        let after = Pins::from_json(document).map_err(|violations| AppError::from(violations).within("document"))?;
        ensure_not_locked_out(&after, author, key)?;
        let (version, before) = self.version_and_pins();
        if replaces.is_some_and(|replaces| replaces != version) {
            return Err(outdated());
        }
        let summary = format!(
            "put the list of {} into force, with pinning {}",
            counted(after.pins().count(), "pinned key"),
            if after.enforced { "on" } else { "off" }
        );
        Ok(ApprovalRequest::new(author, PinsAction::Pins { replaces: version, before, after }, summary, None))
    }

    /// INVARIANT: while pinning is on, nobody approves a request that may have come from a key that is not pinned.
    /// Otherwise one person could request in a colleague's name before it is switched on, and approve afterwards.
    pub(crate) fn ensure_author_is_pinned(&self, approval: &Approval) -> Result<(), AppError> {
        if self.in_force().is_none_or(|it| it.vouches_for(&approval.author, approval.created)) {
            return Ok(());
        }
        let problem = "it was requested before pinning was switched on, or before a key of its author was removed: \
            refuse it, and have it requested again";
        Err(AppError::Precondition { reason: Reason::AuthorNotPinned, problem: problem.to_owned() })
    }

    /// An action must not undo a version that its author has not seen. The same document undoes nothing, so an action
    /// can be carried out again after a crash.
    pub(crate) fn plan(&self, action: &PinsAction) -> PlanResult<()> {
        let PinsAction::Pins { replaces, before, after } = action;
        let (version, pins) = self.version_and_pins();
        if (version, &pins) == (*replaces, before) || pins == *after {
            return Ok(());
        }
        Err(ActionObstacle::of_changed(Action::Pins(action.clone()).resource(), outdated()))
    }

    /// Plans an approved action under the lock, and carries it out.
    pub(crate) async fn commit(
        &self,
        action: &PinsAction,
        author: &SpiffeId,
        approver: &SpiffeId,
    ) -> Result<Outcome, AppError> {
        let (file, PinsAction::Pins { after, .. }) = (self.file.lock().await, action);
        self.plan(action)?;
        let (last, now) = (self.in_force(), comity_system::now());
        let by = Some([author.clone(), approver.clone()]);
        let next = PinsVersion::after(last.as_ref().map(|last| &last.applied), after.clone(), by, now);
        let outcome = Outcome::PinsApplied { version: next.version, is_enforced: after.enforced };
        let next = PinsInForce::approved(last.as_deref(), next, now);
        self.put_into_force(&file, PINS_APPLIED, Some(approver), next).await.map(|()| outcome)
    }

    /// Ends the warning of a change that came from the file. `key` is the auditor's, and `seen` the version that they
    /// looked at.
    ///
    /// # Errors
    /// Another version is in force, the key is too new, or the store failed.
    #[boxed]
    pub async fn confirm(&self, key: Hex32, seen: u64) -> Result<(), AppError> {
        let _file = self.file.lock().await;
        let Some(last) = self.in_force().filter(|last| last.unconfirmed.is_some()) else { return Ok(()) };
        if last.applied.version != seen {
            return Err(outdated());
        }
        let from = last.unconfirmed.as_ref().and_then(|change| change.confirmable_from(key));
        if let Some(from) = from.filter(|from| comity_system::now() < *from) {
            let problem = format!(
                "your key was not pinned for an auditor before this change, so you can confirm it only from {from}"
            );
            return Err(AppError::Forbidden { reason: Reason::KeyTooNew, problem });
        }
        let mut next = PinsInForce::clone(&last);
        next.unconfirmed = None;
        self.store(next).await
    }

    /// Ends the warning that a restore may have undone a restriction. Returns whether there was one.
    ///
    /// # Errors
    /// The store failed.
    #[boxed]
    pub async fn confirm_imports(&self) -> Result<bool, AppError> {
        let _file = self.file.lock().await;
        let Some(last) = self.in_force().filter(|last| last.are_imports_unconfirmed) else { return Ok(false) };
        let mut next = PinsInForce::clone(&last);
        next.are_imports_unconfirmed = false;
        self.store(next).await.map(|()| true)
    }

    /// Warns that a restore may have brought back keys that were removed, or undone that pinning was switched on.
    pub(crate) async fn note_restored(&self) -> Result<(), AppError> {
        let _file = self.file.lock().await;
        match self.in_force() {
            Some(last) => self.store(last.restored(comity_system::now())).await,
            None => Ok(()),
        }
    }

    fn version_and_pins(&self) -> (u64, Pins) {
        self.in_force().map(|it| (it.applied.version, it.applied.pins.clone())).unwrap_or_default()
    }

    /// INVARIANT: no version is in force before the access log has what it changes.
    async fn put_into_force(
        &self,
        file: &PinsFile,
        action: &str,
        approver: Option<&SpiffeId>,
        next: PinsInForce,
    ) -> Result<(), AppError> {
        let record = AccessRecord {
            who: approver.cloned(),
            member: Some(self.members.member()),
            touched: next.applied.pins.changes(&self.version_and_pins().1),
            ..AccessRecord::new(comity_system::now(), "this node", action)
        };
        self.access_log.record_access(record).await?;
        let applied = next.applied.clone();
        self.store(next).await?;
        self.write(file, applied).await;
        Ok(())
    }

    async fn store(&self, next: PinsInForce) -> Result<(), AppError> {
        let text = String::from_utf8_lossy(&canonical::to_vec(&next)).into_owned();
        self.store.metadata().set(PINS, text).await.map_err(InternalError::Store)?;
        self.publish(next);
        Ok(())
    }

    fn publish(&self, next: PinsInForce) {
        let warning = next.unconfirmed.as_ref().map(|it| Warning::PinsUnconfirmed { at: it.at, is_off: it.is_off });
        self.monitor.note_setting("unconfirmed pins", warning);
        let warning = Warning::PoliciesUnconfirmed { people: false, partners: Vec::new(), imports: Some(true) };
        self.monitor.note_setting("unconfirmed imports", next.are_imports_unconfirmed.then_some(warning));
        self.in_force.send_replace(Some(Arc::new(next)));
    }

    async fn write(&self, file: &PinsFile, applied: PinsVersion) {
        self.note_file(file.in_background(move |file| file.write(&applied)).await.err().as_ref());
    }

    fn note_file(&self, error: Option<&file::PinsFileError>) {
        let warning = error.map(|error| Warning::FileRefused { setting: PINS.to_owned(), cause: error.to_string() });
        self.monitor.note_setting(PINS, warning);
    }
}

/// Whether an approver who calls with this key may approve the action.
pub(crate) fn ensure_may_approve(action: &PinsAction, approver: &SpiffeId, key: Hex32) -> Result<(), AppError> {
    let PinsAction::Pins { before, after, .. } = action;
    ensure_not_locked_out(after, approver, key)?;
    if after.gives_more_to(approver, key, before) {
        let problem = "it would pin another key or role for you: another approver must approve it".to_owned();
        return Err(AppError::Forbidden { reason: Reason::OwnRights, problem });
    }
    Ok(())
}

/// INVARIANT: the two people who make a change can undo it with the keys that they made it with.
fn ensure_not_locked_out(pins: &Pins, who: &SpiffeId, key: Hex32) -> Result<(), AppError> {
    let (name, role) = (who.name(), who.role());
    let problem = match pins.admits(who, key) {
        Ok(()) => return Ok(()),
        Err(NotAdmitted::NotPinned) => format!("it would lock you out: keys.{name}.{role} lacks your key {key}"),
        Err(NotAdmitted::Restricted(field)) => format!("it would lock you out: {field} has your name {name}"),
    };
    Err(AppError::Precondition { reason: Reason::WouldLockOut, problem })
}

fn outdated() -> AppError {
    let problem = "the pinned keys have changed since you looked at them: look again".to_owned();
    AppError::Conflict { reason: Reason::VersionChanged, problem }
}

#[cfg(test)]
mod tests;

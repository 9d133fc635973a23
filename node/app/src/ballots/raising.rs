//! Whom a raise of the rules leaves behind. Recipients attest nothing, so only their document versions show that.

use comity_core::MemberId;
use comity_core::approval::Attention;
use comity_core::document::DocumentVersion;
use comity_core::list::{Motion, Refusal};
use comity_core::roster::MemberStatus;

use crate::action::Asked;
use crate::ballots::Ballots;
use crate::ballots::proposals::tabled_by;
use crate::error::AppError;

/// A version of the rules, with the document version and the release that came with it.
const FOURTH: (u32, DocumentVersion, &str) = (4, DocumentVersion::FOURTH, "0.5.0");

impl Ballots {
    /// Checks that a requested motion leaves no recipient behind but those that its author has named.
    ///
    /// # Errors
    /// It leaves another one behind.
    pub fn ensure_leaves_only(&self, asked: &Asked, named: &[MemberId]) -> Result<(), AppError> {
        let motion = asked.action.commands().first().and_then(tabled_by);
        let parties = motion.and_then(|motion| self.left_behind(&motion)).unwrap_or_default();
        if parties.iter().all(|party| named.contains(party)) {
            return Ok(());
        }
        let option = Vec::from_iter(parties.iter().map(MemberId::as_str)).join(",");
        let problem =
            format!("{}. Wait for them, or add --leave-behind {option}", Attention::RecipientsBehind { parties });
        Err(Refusal::RulesVersion { version: FOURTH.0, problem }.into())
    }

    /// What those who approve a motion or vote on it should know, if it raises the rules.
    pub(super) fn cautions_of_raise(&self, motion: &Motion) -> Vec<Attention> {
        let Some(parties) = self.left_behind(motion) else { return Vec::new() };
        let behind = (!parties.is_empty()).then_some(Attention::RecipientsBehind { parties });
        behind.into_iter().chain([Attention::ReadersMustUpgrade { program: FOURTH.2.to_owned() }]).collect()
    }

    /// The active recipients that cannot follow a raise, as far as this node knows. `None` for another motion.
    fn left_behind(&self, motion: &Motion) -> Option<Vec<MemberId>> {
        let (version, needed, _) = FOURTH;
        (*motion == Motion::RaiseVersion { version }).then(|| {
            let mut recipients = self.consensus.read(|list| {
                let active = list.roster().iter().filter(|it| !it.row.voting && it.status == MemberStatus::Active);
                Vec::from_iter(active.map(|it| it.row.member))
            });
            recipients.retain(|party| self.members.document_version_of(*party) < Some(needed));
            recipients
        })
    }
}

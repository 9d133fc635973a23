//! The gaps that are this member's tasks. They are asked for at every visit of the start page, so the node keeps them.

use std::collections::BTreeSet;
use std::sync::{Arc, MutexGuard, PoisonError};
use std::time::Duration;

use comity_core::list::{EntryId, ListState};
use comity_core::messages::task::is_task;
use comity_core::official::gaps::{Gap, GapKind, Remedy};
use comity_core::{MemberId, SpiffeId};
use comity_store::approvals::ApprovalState;
use comity_store::notes::NoteKind;

use crate::approvals::view::ApprovalView;
use crate::ballots::cautions::entry_cautions::GapsOfEntries;
use crate::boxed::boxed;
use crate::error::{AppError, InternalError};
use crate::official_lists::gaps::SurveyResult;
use crate::official_lists::status::lists_that;
use crate::official_lists::subjects::Subjects;
use crate::official_lists::{InputVersions, KeptGaps, KnownToPerson, OfficialLists, OwnGaps, OwnTasks};

/// How long every caller waits for a comparison that needs no new index of the official lists.
const SHORT_WAIT: Duration = Duration::from_millis(250);

impl OfficialLists {
    /// The undecided pairs, and the open gaps without a draft that the person may know of. `None` if the comparison
    /// takes longer than `patience`: it goes on, and a later call has the result.
    pub(crate) async fn own_tasks(&self, person: &SpiffeId, patience: Duration) -> Result<Option<OwnTasks>, AppError> {
        let Some(gaps) = self.current_gaps(person, patience).await? else { return Ok(None) };
        let pairs = gaps.tasks.pairs.clone();
        if gaps.tasks.gaps.is_empty() {
            return Ok(Some(OwnTasks { gaps: Vec::new(), pairs }));
        }
        let drafted = self.open_drafts(person).await?;
        let tabled: BTreeSet<EntryId> = self.consensus.read(|list| {
            let delistings = list.open_ballots().filter(|ballot| ballot.motion.ground().is_some());
            delistings.filter_map(|ballot| ballot.motion.entry().cloned()).collect()
        });
        // The vote on a delisting takes the place of the review.
        let is_tabled =
            |gap: &Gap| gap.remedy == Some(Remedy::Review) && gap.entry.as_ref().is_some_and(|it| tabled.contains(it));
        let open = gaps.tasks.gaps.iter().filter(|gap| drafted.of(gap).is_none() && !is_tabled(gap));
        Ok(Some(OwnTasks { gaps: open.cloned().collect(), pairs }))
    }

    /// The gaps that the approver of waiting reviews, delistings, votes for them, or ends is shown. Empty for any other
    /// approval.
    ///
    /// # Errors
    /// The lists cannot be compared.
    #[boxed]
    pub async fn gaps_under_review(&self, person: &SpiffeId, view: &ApprovalView) -> Result<GapsOfEntries, AppError> {
        let commands = view.action.commands();
        let needs_gaps = self.consensus.read(|list| commands.iter().any(|it| GapsOfEntries::may_concern(list, it)));
        if !needs_gaps || view.approval.state != ApprovalState::Pending {
            return Ok(GapsOfEntries::default());
        }
        Ok(self.compare(person).await?.of_entries.clone())
    }

    async fn current_gaps(&self, person: &SpiffeId, patience: Duration) -> Result<Option<Arc<OwnGaps>>, AppError> {
        let versions = self.input_versions().await?;
        let has_bare_entry = |list: &ListState| {
            list.entries_after(None).any(|entry| entry.is_listed() && entry.has_no_measure_left(list.list_time()))
        };
        if versions.snapshots.is_empty() && !self.consensus.read(has_bare_entry) {
            return Ok(Some(Arc::default()));
        }
        let known = self.known_to(person).await?;
        if let Some(gaps) = self.kept_for(&versions, &known) {
            return Ok(Some(gaps));
        }
        let has_failed = matches!(*self.kept_gaps(), KeptGaps::Failed);
        let has_index = self
            .kept
            .try_lock()
            .is_ok_and(|kept| kept.as_ref().is_some_and(|joined| joined.snapshots() == versions.snapshots));
        let (lists, person) = (self.clone(), person.clone());
        let comparison = tokio::spawn(async move { lists.compare(&person).await });
        match tokio::time::timeout(if has_index { patience.max(SHORT_WAIT) } else { patience }, comparison).await {
            Ok(ended) => ended.map_err(|error| InternalError::Stopped(error.to_string()))?.map(Some),
            Err(_) if has_failed => Err(InternalError::Stopped("the last comparison of lists failed".into()).into()),
            Err(_) => Ok(None),
        }
    }

    async fn compare(&self, person: &SpiffeId) -> Result<Arc<OwnGaps>, AppError> {
        let _comparing = self.comparing.lock().await;
        // INVARIANT: the versions are read before the lists, so a change in between is seen by the next call.
        let versions = self.input_versions().await?;
        let known = self.known_to(person).await?;
        if let Some(gaps) = self.kept_for(&versions, &known) {
            return Ok(gaps);
        }
        let found = self.find_own_gaps(person).await.map(Arc::new);
        match (&found, &mut *self.kept_gaps()) {
            (Ok(gaps), KeptGaps::Of(of, kept)) if *of == versions => drop(kept.insert(known, Arc::clone(gaps))),
            (Ok(gaps), kept) => *kept = KeptGaps::Of(versions, [(known, Arc::clone(gaps))].into()),
            (Err(error), kept) => {
                tracing::error!(%error, "cannot compare the official lists with the agreed list");
                *kept = KeptGaps::Failed;
            }
        }
        found
    }

    async fn find_own_gaps(&self, person: &SpiffeId) -> Result<OwnGaps, AppError> {
        let own = self.members.member();
        let members: BTreeSet<_> = self.consensus.read(|list| list.roster().voters().keys().copied().collect());
        let surveyed = self.find_gaps(person).await?;
        let mut gaps = of_member(&surveyed, own, &members);
        let Subjects { whose, retired, .. } = &surveyed.subjects;
        // A body that is a member itself attaches its own measures.
        let implements = self.members.roster(|roster| roster.get(own).map(|it| it.row.implements.clone()));
        let is_own = |body: &MemberId| {
            *body == own || (implements.iter().flatten().any(|it| it == body) && !members.contains(body))
        };
        let lists = whose.iter().filter(|(list, whose)| is_own(whose) && !retired.contains(*list));
        gaps.tasks.pairs = self.pairs_with_entries(lists.map(|(list, _)| list.clone()).collect()).await?;
        // A subject often comes back under a new id, and nobody may have decided on that pair yet.
        gaps.of_entries.on_own_list.extend(gaps.tasks.pairs.keys().cloned());
        Ok(gaps)
    }

    async fn known_to(&self, person: &SpiffeId) -> Result<KnownToPerson, AppError> {
        Ok(KnownToPerson {
            annulled_proposals: self.record_cautions.annulled_proposals(person).await?,
            erased_drafts: self
                .record_visibility
                .erased_drafts(person)
                .await?
                .values()
                .map(|draft| draft.position)
                .collect(),
        })
    }

    fn kept_for(&self, versions: &InputVersions, known: &KnownToPerson) -> Option<Arc<OwnGaps>> {
        let KeptGaps::Of(of, kept) = &*self.kept_gaps() else { return None };
        kept.get(known).filter(|_| of == versions).cloned()
    }

    async fn input_versions(&self) -> Result<InputVersions, AppError> {
        let statuses = self.statuses().await?;
        let snapshots = statuses.iter().map(|status| status.newest.clone()).collect();
        // INVARIANT: notes on records are left out. Whether a comparison runs must not show work on hidden ones.
        let kinds = [NoteKind::Match, NoteKind::Scope, NoteKind::Gap, NoteKind::AnnulledSubject];
        let judged = self.store.notes().last_position(&kinds).await.map_err(InternalError::Store)?;
        let (publications, now) = self.consensus.read(|list| (list.public_log().size(), list.list_time()));
        Ok(InputVersions {
            snapshots,
            retired: lists_that(&statuses, |it| it.is_retired),
            with_foreign_notes: lists_that(&statuses, |it| it.may_have_foreign_notes),
            publications,
            judged,
            day: now.as_seconds() / 86_400,
        })
    }

    fn kept_gaps(&self) -> MutexGuard<'_, KeptGaps> {
        self.own_gaps.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

/// INVARIANT: every gap has an owner, and no node relies on a task at another node, which may not see the gap. Anybody
/// may propose a missing entry. The entry's proposer has the gaps of its text, and those that no member's list shows;
/// everybody has them if it no longer takes part.
fn of_member(surveyed: &SurveyResult, member: MemberId, members: &BTreeSet<MemberId>) -> OwnGaps {
    let is_own = |gap: &&Gap| {
        let Some(entry) = &gap.entry else { return true };
        let proposer = surveyed.entry(entry).map(|it| it.entry.proposer);
        let keeps_entry = proposer.is_some_and(|proposer| proposer == member || !members.contains(&proposer));
        gap.members.contains(&member) || (keeps_entry && (gap.concerns_proposer || gap.members.is_disjoint(members)))
    };
    let open = || surveyed.report.gaps.iter().filter(|gap| is_task(gap.kind));
    let mut of_entries = GapsOfEntries { on_own_list: on_list_of(surveyed, member), ..GapsOfEntries::default() };
    for gap in open() {
        let counts = match gap.kind {
            // The entry itself shows that.
            GapKind::NoMeasureLeft => false,
            // How other members record their measures says nothing about the entry.
            GapKind::MissingMeasure | GapKind::MovedProgramme => is_own(&gap),
            _ => true,
        };
        if let Some(entry) = gap.entry.clone().filter(|_| counts) {
            of_entries.for_reviews.entry(entry).or_default().insert(gap.kind);
        }
    }
    OwnGaps { tasks: OwnTasks { gaps: open().filter(is_own).cloned().collect(), ..OwnTasks::default() }, of_entries }
}

/// The entries on which a member's list backs its measure, or asks for one.
fn on_list_of(surveyed: &SurveyResult, member: MemberId) -> BTreeSet<EntryId> {
    let own = || surveyed.report.gaps.iter().filter(|gap| gap.members.contains(&member));
    let lifted = BTreeSet::from_iter(own().filter(|gap| gap.remedy == Some(Remedy::EndMeasures)).map(|gap| &gap.entry));
    let backed = surveyed.own_measures.iter().filter(|basis| !lifted.contains(&basis.entry));
    backed.chain(own().filter(|gap| gap.kind == GapKind::MissingMeasure)).filter_map(|gap| gap.entry.clone()).collect()
}

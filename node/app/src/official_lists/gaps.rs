//! Finds the gaps.

#![allow(missing_docs, reason = "a name that says everything needs no comment")]

use std::collections::BTreeSet;

use comity_core::list::{Entry, EntryId, Motion};
use comity_core::official::designation::Designation;
use comity_core::official::gaps::{Contributor, Gap, GapId, GapKind, Report, Survey, close_reviewed, duplicate_entry};
use comity_core::official::same_subject::Group;
use comity_core::subjects::subject::{SourceRecord, SubjectKind};
use comity_core::{FieldProblem, MemberId, SpiffeId, Timestamp, Violations};
use comity_names::NameSearch;

use crate::agreed_list::EntryView;
use crate::error::{AppError, InternalError};
use crate::official_lists::OfficialLists;
use crate::official_lists::subjects::Subjects;

/// The kinds that are found together, from the texts of records.
const OF_TEXTS: [GapKind; 6] = [
    GapKind::MissingDetail,
    GapKind::WithdrawnDetail,
    GapKind::NewAtSource,
    GapKind::MovedProgramme,
    GapKind::DifferingMeasure,
    GapKind::ChangedAtSource,
];

/// Which gaps are wanted. All of these must match; empty matches everything.
#[derive(Debug, Clone, Default)]
pub struct GapFilter {
    /// Selects the gaps with these ids.
    pub ids: BTreeSet<GapId>,
    /// Selects the gaps of these kinds.
    pub kinds: BTreeSet<GapKind>,
    /// About one of these members' lists or measures.
    pub members: BTreeSet<MemberId>,
    /// Selects the gaps of these entries.
    pub entries: BTreeSet<EntryId>,
    /// Selects the gaps of subjects under one of these programmes, of any authority.
    pub programmes: BTreeSet<String>,
    /// Selects the gaps of subjects with this name.
    pub name: Option<NameSearch>,
}

impl GapFilter {
    /// Whether gaps of this kind can match. Some kinds take long to find.
    fn wants(&self, kind: GapKind) -> bool {
        self.kinds.is_empty() || self.kinds.contains(&kind)
    }
}

/// The report, and the data that it was computed from.
pub(crate) struct SurveyResult {
    pub(crate) subjects: Subjects,
    /// The delisted entries on which a measure is not over.
    pub(super) former: Vec<EntryView>,
    pub(crate) report: Report,
    pub(crate) dismissed: BTreeSet<GapId>,
    pub(crate) idle_rules: Vec<String>,
    /// The gaps that this member's measures close.
    pub(crate) own_measures: Vec<Gap>,
}

impl OfficialLists {
    pub(crate) async fn find_gaps(&self, person: &SpiffeId) -> Result<SurveyResult, AppError> {
        self.find_gaps_for(person, &GapFilter::default()).await
    }

    /// Kinds that the filter does not want may be left out.
    pub(super) async fn find_gaps_for(&self, person: &SpiffeId, filter: &GapFilter) -> Result<SurveyResult, AppError> {
        let subjects = self.subjects().await?;
        let dismissed = self.times_of_dismissals(person).await?;
        let (members, now) = self.contributors();
        let own = self.members.member();
        let with_duplicates = filter.wants(GapKind::DuplicateEntry);
        let with_texts = OF_TEXTS.into_iter().any(|kind| filter.wants(kind));
        let former = self.former_with_measures(now).await?;
        let survey = move || {
            let with_text = Vec::from_iter(former.iter().filter_map(|it| Some((&it.entry, it.whole_text.as_deref()?))));
            let entries: Vec<&Entry> = subjects.entries.iter().map(|view| &view.entry).collect();
            let (groups, scope) = (&subjects.groups, &subjects.scope);
            let survey = Survey {
                groups,
                scope,
                entries: &entries,
                former: &with_text,
                members: &members,
                whose: &subjects.whose,
                retired: &subjects.retired,
                whole: &subjects.whole,
                now,
            };
            let measured = members.iter().map(|it| it.member).filter(|member| with_texts || *member == own);
            let (mut gaps, measures) = (survey.gaps(), Vec::from_iter(measured.flat_map(|it| survey.measures_of(it))));
            let pairs = if with_duplicates { subjects.names.duplicates() } else { &[] };
            gaps.extend(pairs.iter().filter_map(|[older, newer]| {
                duplicate_entry(&subjects.entry(older)?.entry, &subjects.entry(newer)?.entry, groups)
            }));
            let idle = scope.unused_rules(groups).into_iter().map(|rule| rule.concern.to_string());
            let idle: Vec<String> = idle.chain(subjects.lapsed_rules.iter().cloned()).collect();
            (gaps, measures, idle, subjects, former)
        };
        let surveyed = tokio::task::spawn_blocking(survey).await;
        let (mut gaps, measures, idle_rules, subjects, former) =
            surveyed.map_err(|error| InternalError::Stopped(error.to_string()))?;
        if with_texts {
            gaps.extend(self.gaps_of_texts(&subjects, &former, &measures, now).await?);
        }
        let own_measures = measures.into_iter().filter(|gap| gap.members.contains(&own)).collect();
        if filter.wants(GapKind::MissingEntry) || filter.wants(GapKind::DelistedBefore) {
            self.mark_delisted(person, &subjects, &mut gaps).await?;
        }
        self.date_causes(&subjects, &mut gaps, &dismissed).await?;
        self.consensus.read(|list| close_reviewed(list, &mut gaps));
        let dismissed = self.still_dismissed(&gaps, &dismissed).await?;
        Ok(SurveyResult {
            report: Report::new(gaps, &dismissed),
            subjects,
            former,
            dismissed,
            idle_rules,
            own_measures,
        })
    }

    /// INVARIANT: "no gaps" is never the answer to a typing error, or to the number of a merged entry.
    pub(super) fn check_filter(&self, filter: &GapFilter, surveyed: &SurveyResult) -> Result<(), Violations> {
        let refused = |field, problem: String| Err(Violations::one(field, FieldProblem::NotAllowed.explained(problem)));
        for entry in &filter.entries {
            if self.consensus.read(|list| list.entry(entry).is_none()) {
                return refused("entry", format!("the agreed list has no entry {entry}"));
            }
            let survivor = self.consensus.read(|list| list.mergers().survivor(entry).clone());
            if survivor != *entry {
                return refused("entry", format!("{entry} was merged into {survivor}, which has its gaps"));
            }
        }
        for code in &filter.programmes {
            let mut profiles = surveyed.subjects.groups.all().iter().flat_map(Group::profiles);
            if !profiles.any(|profile| profile.programmes().iter().any(|it| it.code.eq_ignore_ascii_case(code))) {
                return refused("programme", format!("no imported list has a subject under {code}"));
            }
        }
        Ok(())
    }

    /// Turns the missing entries of delisted subjects into gaps of their former entries.
    async fn mark_delisted(&self, person: &SpiffeId, subjects: &Subjects, gaps: &mut [Gap]) -> Result<(), AppError> {
        let profiles_of = |gap: &Gap| {
            gap.records.iter().find_map(|record| subjects.groups.of(record)).map(Group::profiles).unwrap_or_default()
        };
        let missing: Vec<&mut Gap> = gaps.iter_mut().filter(|gap| gap.kind == GapKind::MissingEntry).collect();
        let profiles = missing.iter().map(|gap| profiles_of(gap).to_vec()).collect();
        let former = self.record_cautions.former_entries(person, profiles, subjects.decisions.clone()).await?;
        for (gap, former) in missing.into_iter().zip(former).filter_map(|(gap, former)| Some((gap, former?))) {
            gap.delist(&former.delisting, &former.records, profiles_of(gap));
        }
        Ok(())
    }

    /// The designations of one subject, for a draft. They have nothing that may be from a column which a desk has added.
    pub(crate) async fn sources(
        &self,
        subjects: &Subjects,
        records: &[SourceRecord],
    ) -> Result<Vec<Designation>, AppError> {
        let mut found = Vec::new();
        for record in records {
            let designation = self.store.official_lists().designation(record).await.map_err(InternalError::Store)?;
            let Some(mut designation) = designation.map(|it| subjects.cleaned(it)) else { continue };
            if subjects.with_foreign_notes.contains(&record.list) {
                designation.subject.notes.retain(|note| !may_be_column(note));
            }
            found.push(designation);
        }
        Ok(found)
    }

    /// The voting members with their contributions to the list, and list time.
    fn contributors(&self) -> (Vec<Contributor>, Timestamp) {
        self.consensus.read(|list| {
            let proposals = list.ballots().filter(|b| matches!(b.motion, Motion::List { .. } | Motion::Amend { .. }));
            let proposers: BTreeSet<MemberId> = proposals.map(|ballot| ballot.proposer).collect();
            let members = list.roster().active().filter(|standing| standing.row.voting).map(|standing| Contributor {
                member: standing.row.member,
                implements: standing.row.implements.iter().copied().collect(),
                has_proposed: proposers.contains(&standing.row.member),
            });
            (members.collect(), list.list_time())
        })
    }
}

/// Whether a note can be a cell after the name of its column, as earlier versions stored an unknown one.
fn may_be_column(note: &str) -> bool {
    note.contains(": ")
}

impl SurveyResult {
    pub(crate) fn wanted<'a>(&self, gaps: &'a [Gap], filter: &GapFilter) -> Vec<&'a Gap> {
        gaps.iter().filter(|gap| self.is_wanted(filter, gap)).collect()
    }

    pub(super) fn is_wanted(&self, filter: &GapFilter, gap: &Gap) -> bool {
        fn is_any<T: Ord>(wanted: &BTreeSet<T>, is_so: impl FnMut(&T) -> bool) -> bool {
            wanted.is_empty() || wanted.iter().any(is_so)
        }
        let under = |code: &String| gap.records.iter().any(|record| self.is_under(record, code));
        is_any(&filter.ids, |id| *id == gap.id)
            && is_any(&filter.kinds, |kind| *kind == gap.kind)
            && is_any(&filter.members, |member| gap.members.contains(member))
            && is_any(&filter.entries, |entry| gap.entry.as_ref() == Some(entry))
            && is_any(&filter.programmes, under)
            && filter.name.as_ref().is_none_or(|name| self.is_called(gap, name))
    }

    fn is_called(&self, gap: &Gap, name: &NameSearch) -> bool {
        let group = gap.records.iter().find_map(|record| self.subjects.groups.of(record));
        let mut profiles = group.into_iter().flat_map(|group| group.profiles());
        name.is_in(&gap.subject, SubjectKind::Person)
            || profiles.any(|it| it.names().iter().any(|own| name.is_in(own, it.kind())))
    }

    fn is_under(&self, record: &SourceRecord, code: &str) -> bool {
        let profiles = self.subjects.groups.of(record).map(|group| group.profiles()).unwrap_or_default();
        let profile = profiles.iter().find(|profile| profile.record() == record);
        profile.is_some_and(|profile| profile.programmes().iter().any(|p| p.code.eq_ignore_ascii_case(code)))
    }

    pub(crate) fn entry(&self, id: &EntryId) -> Option<&EntryView> {
        self.subjects.entry(id)
    }
}

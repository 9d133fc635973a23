//! Finds the gaps, and stores people's decisions to dismiss false gaps.

#![allow(missing_docs, reason = "a name that says everything needs no comment")]

use std::collections::{BTreeMap, BTreeSet};

use comity_core::designation::Designation;
use comity_core::gaps::{Contributor, Gap, GapId, GapKind, Report, Survey, close_reviewed, duplicate_entry};
use comity_core::list::{Entry, EntryId, Motion};
use comity_core::same_subject::Group;
use comity_core::subject::{SourceRecord, SubjectKind};
use comity_core::{MemberId, SpiffeId, Timestamp, Violations, canonical};
use comity_names::NameSearch;
use serde::{Deserialize, Serialize};

use crate::agreed_list::EntryView;
use crate::boxed::boxed;
use crate::error::{AppError, InternalError};
use crate::official_lists::OfficialLists;
use crate::official_lists::judgements::{check_because, judgement, parse_judgement};
use crate::official_lists::subjects::Subjects;

pub(super) const KIND: &str = "gap";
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

/// What a person decided on a gap.
#[derive(Debug, Clone)]
pub struct GapJudged {
    /// The gap as it was at the time of the decision.
    pub gap: JudgedGap,
    pub author: SpiffeId,
    pub at: Timestamp,
}

/// A gap as it was when somebody decided on it.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct JudgedGap {
    pub id: String,
    /// The kind of the gap.
    pub kind: String,
    /// The entry that lacked it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub entry: Option<EntryId>,
    /// The subject's name, or the member's code.
    pub subject: String,
    /// What was missing, in words.
    pub what: String,
    /// Why it was dismissed or reopened.
    pub because: String,
    /// `false` if it was reopened.
    pub is_dismissed: bool,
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
    pub(crate) async fn survey(&self, person: &SpiffeId) -> Result<SurveyResult, AppError> {
        self.survey_of(person, &GapFilter::default()).await
    }

    /// Kinds that the filter does not want may be left out.
    pub(super) async fn survey_of(&self, person: &SpiffeId, filter: &GapFilter) -> Result<SurveyResult, AppError> {
        let subjects = self.subjects().await?;
        let judged = self.judged_gaps(person).await?;
        let dismissed = judged.into_iter().filter(|judged| judged.gap.is_dismissed);
        let dismissed: BTreeMap<GapId, Timestamp> =
            dismissed.filter_map(|judged| Some((judged.gap.id.parse().ok()?, judged.at))).collect();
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

    /// Turns the missing entries of delisted subjects into gaps of their former entries.
    async fn mark_delisted(&self, person: &SpiffeId, subjects: &Subjects, gaps: &mut [Gap]) -> Result<(), AppError> {
        let profiles_of = |gap: &Gap| {
            gap.records.iter().find_map(|record| subjects.groups.of(record)).map(Group::profiles).unwrap_or_default()
        };
        let missing: Vec<&mut Gap> = gaps.iter_mut().filter(|gap| gap.kind == GapKind::MissingEntry).collect();
        let profiles = missing.iter().map(|gap| profiles_of(gap).to_vec()).collect();
        let former = self.records.former_entries(person, profiles, subjects.decisions.clone()).await?;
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

    /// Dismisses gaps, or reopens dismissed ones: all of them, or none.
    ///
    /// # Errors
    /// There is no such gap, or the reason is missing.
    #[boxed]
    pub async fn judge_gaps(
        &self,
        author: &SpiffeId,
        ids: &[GapId],
        because: String,
        reopen: bool,
    ) -> Result<Vec<GapJudged>, AppError> {
        let mut violations = Violations::default();
        check_because(&because, &mut violations);
        violations.into_result()?;
        let SurveyResult { report: Report { gaps, dismissed }, dismissed: valid, .. } = self.survey(author).await?;
        let among = if reopen { dismissed } else { gaps };
        let among = BTreeMap::from_iter(among.iter().map(|gap| (gap.id, gap)));
        let (mut judgements, mut all) = (Vec::new(), Vec::new());
        for id in ids {
            let mut gap = Gap::clone(among.get(id).ok_or(AppError::NotFound("gap"))?);
            // INVARIANT: nothing that is stored has a name beside an annulled entry. Its digests only confirm a guess.
            if gap.entry.take_if(|entry| self.consensus.read(|list| list.is_annulled(entry))).is_some() {
                gap.what = "the members have delisted it".to_owned();
            }
            let judged = JudgedGap {
                id: id.to_string(),
                kind: gap.kind.to_string(),
                entry: gap.entry,
                subject: gap.subject,
                what: gap.what,
                because: because.clone(),
                is_dismissed: !reopen,
            };
            // The gap of a subject is dismissed as long as that of any of its records is.
            for other in gap.known_as.intersection(&valid).filter(|other| reopen && *other != id) {
                let reopened = JudgedGap { id: other.to_string(), ..judged.clone() };
                judgements.push(judgement(KIND, other.to_string(), canonical::to_vec(&reopened), author));
            }
            let judgement = judgement(KIND, judged.id.clone(), canonical::to_vec(&judged), author);
            all.push(GapJudged { gap: judged, author: author.clone(), at: judgement.at });
            judgements.push(judgement);
        }
        self.store.judgements().add(judgements, None).await?;
        Ok(all)
    }

    /// The dismissals that have not lapsed, oldest first.
    ///
    /// # Errors
    /// The store cannot be read.
    #[boxed]
    pub async fn dismissed_gaps(&self, person: &SpiffeId) -> Result<Vec<GapJudged>, AppError> {
        let SurveyResult { dismissed: valid, report, .. } = self.survey(person).await?;
        let own: BTreeSet<GapId> = report.dismissed.iter().map(|gap| gap.id).collect();
        let mut judged = self.judged_gaps(person).await?;
        // INVARIANT: that a subject was delisted is shown only to people who recognise it themselves.
        judged.retain(|GapJudged { gap, .. }| {
            let among = if gap.kind == GapKind::DelistedBefore.as_str() { &own } else { &valid };
            gap.id.parse().is_ok_and(|id: GapId| among.contains(&id))
        });
        describe_erased(&mut judged, &report.dismissed);
        Ok(judged)
    }

    /// What people last decided on each gap, as far as a person may know, oldest first.
    async fn judged_gaps(&self, person: &SpiffeId) -> Result<Vec<GapJudged>, AppError> {
        let mut last = BTreeMap::<String, (u64, GapJudged)>::new();
        for note in self.store.judgements().in_force(KIND).await.map_err(InternalError::Store)? {
            let judged = GapJudged { gap: parse_judgement(&note)?, author: note.author, at: note.at };
            last.insert(note.matter, (note.position, judged));
        }
        for (id, erased) in self.records.erased_drafts(person).await? {
            if last.get(&id).is_none_or(|(position, _)| *position < erased.position) {
                // The draft and its author are erased, so neither is named.
                let because = "two people have decided that it is not to be drafted".to_owned();
                let gap = JudgedGap { id: id.clone(), because, is_dismissed: true, ..JudgedGap::default() };
                last.insert(id, (erased.position, GapJudged { gap, author: self.members.node_id()?, at: erased.at }));
            }
        }
        let mut found: Vec<_> = last.into_values().collect();
        found.sort_by_key(|(position, _)| *position);
        Ok(found.into_iter().map(|(_, judged)| judged).collect())
    }
}

/// Whether a note can be a cell after the name of its column, as earlier versions stored an unknown one.
fn may_be_column(note: &str) -> bool {
    note.contains(": ")
}

/// Completes the dismissals by erasures, which store no name, from today's gaps. Those without a gap are removed.
fn describe_erased(judged: &mut Vec<GapJudged>, dismissed: &[Gap]) {
    let ids =
        dismissed.iter().flat_map(|gap| gap.known_as.iter().chain([&gap.id]).map(move |id| (id.to_string(), gap)));
    let (gaps, mut described) = (BTreeMap::from_iter(ids), BTreeSet::new());
    for GapJudged { gap: judged, .. } in judged.iter_mut().filter(|it| it.gap.kind.is_empty()) {
        if let Some(gap) = gaps.get(&judged.id).filter(|gap| described.insert(gap.id)) {
            (judged.kind, judged.entry) = (gap.kind.to_string(), gap.entry.clone());
            (judged.id, judged.subject, judged.what) = (gap.id.to_string(), gap.subject.clone(), gap.what.clone());
        }
    }
    judged.retain(|it| !it.gap.kind.is_empty());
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

//! Gaps and scopes.

use std::collections::BTreeSet;
use std::fmt::Display;
use std::str::FromStr;

use comity_app::{
    ComparedMeasure, DraftedItem, GapDraft, GapDraftOptions, GapDrafts, GapFilter, GapJudged, IncompleteMeasure,
    ScopeVersion,
};
use comity_core::official::gaps::{Gap, GivenParts};
use comity_core::official::scope::{RulePreview, ScopePreview};
use comity_core::records::marking::Marking;
use comity_core::values::canonical;
use comity_core::{FieldProblem, Violations};
use comity_names::NameSearch;
use comity_proto::v1;
use tonic::Status;

use crate::caller::AccessScope;
use crate::convert::codes::code;
use crate::convert::fields::{approval, names, parse, time};
use crate::status;

/// The most values in one field of a filter.
const WORDS_MAX: usize = 1_000;
const INCOMPLETE_NAMED_MAX: usize = 5_000;

fn all<T: FromStr + Ord>(field: &str, texts: &[String]) -> Result<BTreeSet<T>, Status>
where
    T::Err: Display,
{
    if texts.len() > WORDS_MAX {
        return Err(status::field(
            field,
            FieldProblem::TooMany { max: WORDS_MAX }.explained(format!("{} of them: at most {WORDS_MAX}", texts.len())),
        ));
    }
    texts.iter().enumerate().map(|(i, text)| parse(&format!("{field}[{i}]"), text)).collect()
}

pub(crate) fn gap_filter(filter: Option<v1::GapFilter>) -> Result<GapFilter, Status> {
    let filter = filter.unwrap_or_default();
    Ok(GapFilter {
        ids: all("filter.ids", &filter.ids)?,
        kinds: all("filter.kinds", &filter.kinds)?,
        members: all("filter.members", &filter.members)?,
        entries: all("filter.entries", &filter.entries)?,
        programmes: all("filter.programmes", &filter.programmes)?,
        name: NameSearch::new(&filter.name),
    })
}

pub(crate) fn gap((gap, drafted): (Gap, Option<String>)) -> v1::Gap {
    v1::Gap {
        id: gap.id.to_string(),
        kind: gap.kind.to_string(),
        entry: gap.entry.map(|entry| entry.to_string()).unwrap_or_default(),
        subject: gap.subject,
        detail: gap.detail.as_ref().map(code),
        remedy: gap.remedy.map(|remedy| remedy.to_string()).unwrap_or_default(),
        since: gap.since.map(|day| day.to_string()).unwrap_or_default(),
        what: gap.what,
        change: gap.change.unwrap_or_default(),
        records: gap.records.iter().map(ToString::to_string).collect(),
        members: names(gap.members),
        drafted: drafted.unwrap_or_default(),
    }
}

pub(crate) fn compared_measure(compared: ComparedMeasure) -> v1::ComparedMeasure {
    let ComparedMeasure { entry, subject, measure, listed, fits_no_record, gap } = compared;
    v1::ComparedMeasure {
        entry: entry.to_string(),
        subject,
        id: measure.id.to_string(),
        differs: fits_no_record || listed.as_ref().is_some_and(|listed| !listed.differences(&measure).is_empty()),
        published: Some(v1::MeasureParts {
            programme: measure.programme,
            legal_act: measure.legal_act,
            from: measure.from.to_string(),
            imposes: measure.imposes.iter().map(ToString::to_string).collect(),
            freezes_nothing: false,
        }),
        record: listed.as_ref().map(|listed| listed.record.to_string()).unwrap_or_default(),
        listed: listed.map(|listed| v1::MeasureParts {
            programme: listed.programmes.join(", "),
            legal_act: listed.legal_act.unwrap_or_default(),
            from: listed.from.map(|day| day.to_string()).unwrap_or_default(),
            imposes: listed.imposes.iter().map(ToString::to_string).collect(),
            freezes_nothing: listed.freezes_nothing,
        }),
        gap: gap.map(|(id, _)| id.to_string()).unwrap_or_default(),
        is_dismissed: gap.is_some_and(|(_, is_dismissed)| is_dismissed),
    }
}

pub(crate) fn drafting(
    marking: &[u8],
    together: Option<v1::DraftTogether>,
    replace: Option<v1::DraftTogether>,
) -> Result<GapDraftOptions, Status> {
    let replaces = replace.is_some();
    let Some(v1::DraftTogether { marking, legal_act, from, imposes, overwrite }) = replace.or(together) else {
        return Ok(GapDraftOptions::Singly(checked_marking("marking", marking)?));
    };
    let given = GivenParts {
        legal_act: Some(legal_act).filter(|act| !act.is_empty()),
        from: (!from.is_empty()).then(|| parse("together.from", &from)).transpose()?,
        imposes: all("together.imposes", &imposes)?.into_iter().collect(),
        overwrite,
    };
    let marking = (!marking.is_empty()).then(|| checked_marking("together.marking", &marking)).transpose()?;
    Ok(if replaces { GapDraftOptions::Replace(given) } else { GapDraftOptions::Together { marking, given } })
}

fn checked_marking(field: &str, json: &[u8]) -> Result<Marking, Status> {
    let marking: Marking = canonical::from_slice(json)
        .map_err(|e| status::field(&format!("{field}.{}", e.path), FieldProblem::invalid(e.problem)))?;
    let mut violations = Violations::default();
    marking.check(field, &mut violations);
    violations.into_result().map_err(|violations| status::of(violations.into()))?;
    Ok(marking)
}

pub(crate) fn gap_drafts(made: GapDrafts, scope: &AccessScope) -> v1::DraftGapsResponse {
    v1::DraftGapsResponse {
        drafts: made.drafts.into_iter().map(|draft| gap_draft(draft, scope)).collect(),
        left: made.left as u64,
        drafted_before: made.drafted_before as u64,
        more: made.more as u64,
        incomplete_count: made.incomplete.len() as u64,
        incomplete: made.incomplete.into_iter().take(INCOMPLETE_NAMED_MAX).map(incomplete_measure).collect(),
        ending: made.ending.map(|asked| approval(asked, true, scope)),
        ambiguous: made.ambiguous.iter().map(ToString::to_string).collect(),
        approval: made.approval.map(|asked| approval(asked, true, scope)),
    }
}

fn gap_draft(draft: GapDraft, scope: &AccessScope) -> v1::GapDraft {
    let common = v1::GapDraft {
        gaps: draft.gaps.iter().map(ToString::to_string).collect(),
        subject: draft.subject,
        entry: draft.entry.map(|entry| entry.to_string()).unwrap_or_default(),
        ..Default::default()
    };
    match draft.what {
        DraftedItem::Proposal(id) => v1::GapDraft { proposal: id.to_string(), ..common },
        DraftedItem::Measure { measure, is_from_typed, approval: asked } => v1::GapDraft {
            from_is_typed: is_from_typed,
            approval: asked.map(|asked| approval(*asked, true, scope)),
            from: measure.from.to_string(),
            legal_act: measure.legal_act,
            ..common
        },
    }
}

fn incomplete_measure(
    IncompleteMeasure { gap, subject, entry, listed, missing }: IncompleteMeasure,
) -> v1::IncompleteMeasure {
    v1::IncompleteMeasure {
        gap: gap.to_string(),
        subject,
        entry: entry.to_string(),
        record: listed.record.to_string(),
        programmes: listed.programmes,
        lacks_legal_act: missing.legal_act,
        lacks_from: missing.from,
        lacks_imposes: missing.imposes,
    }
}

pub(crate) fn gap_judgement(judged: GapJudged) -> v1::GapJudgement {
    let gap = judged.gap;
    v1::GapJudgement {
        id: gap.id,
        kind: gap.kind,
        entry: gap.entry.map(|entry| entry.to_string()).unwrap_or_default(),
        subject: gap.subject,
        what: gap.what,
        because: gap.because,
        is_dismissed: gap.is_dismissed,
        author: judged.author.to_string(),
        time: time(judged.at),
        more: 0,
    }
}

pub(crate) fn scope_version(version: &ScopeVersion, whole: bool) -> v1::ScopeVersion {
    v1::ScopeVersion {
        version: version.version,
        document: if whole { canonical::to_vec(&version.scope) } else { Vec::new() },
        author: version.author.to_string(),
        time: time(version.at),
        preview: None,
        effective_document: Vec::new(),
        programmes: Vec::new(),
    }
}

pub(crate) fn scope_preview(
    ScopePreview { rules, in_scope, excluded, added, removed }: ScopePreview,
) -> v1::ScopePreview {
    let rule = |RulePreview { rule, subjects, only_by_this_rule, examples, is_too_broad }| v1::ScopeRulePreview {
        rule,
        subjects,
        only_by_this_rule,
        examples,
        is_too_broad,
    };
    v1::ScopePreview { rules: rules.into_iter().map(rule).collect(), in_scope, excluded, added, removed }
}

//! Attaches and ends this member's national sanctions.

use std::collections::BTreeMap;

use comity_core::list::{self, EntryId, MeasureId, ShownMeasure};
use comity_core::values::edtf::PartialDate;
use comity_proto::v1;

use super::approval::Approval;
use super::batch::RequestedBatch;
use crate::connection::Node;
use crate::refusal::CallError;
use crate::wire::{parse, parse_all, parse_optional, text_or_empty};

/// Requests approval for attaching a measure of this member to an entry.
pub async fn attach(node: &Node, entry: &EntryId, measure: &list::Measure) -> Result<Approval, CallError> {
    let measure = Some(to_wire(measure));
    let request = v1::AttachMeasureRequest { entry: entry.to_string(), measure, request_id: node.request_id() };
    Approval::try_from(node.list().attach_measure(request).await?.into_inner())
}

/// Requests one approval for attaching these measures, each to its entry.
pub async fn attach_all(node: &Node, measures: &BTreeMap<EntryId, list::Measure>) -> Result<RequestedBatch, CallError> {
    let item = |(entry, measure): (&EntryId, &list::Measure)| v1::MeasureToAttach {
        entry: entry.to_string(),
        measure: Some(to_wire(measure)),
    };
    let request =
        v1::AttachMeasuresRequest { measures: measures.iter().map(item).collect(), request_id: node.request_id() };
    RequestedBatch::read(node.sets().attach_measures(request).await?.into_inner())
}

/// Requests approval for ending a measure of this member.
pub async fn end(node: &Node, entry: &EntryId, id: &MeasureId, ended: PartialDate) -> Result<Approval, CallError> {
    let request = v1::EndMeasureRequest {
        entry: entry.to_string(),
        measure: id.to_string(),
        ended: ended.to_string(),
        request_id: node.request_id(),
    };
    Approval::try_from(node.list().end_measure(request).await?.into_inner())
}

/// Requests one approval for ending these measures.
pub async fn end_all(node: &Node, measures: &[(EntryId, MeasureId, PartialDate)]) -> Result<RequestedBatch, CallError> {
    let item = |(entry, id, ended): &(EntryId, MeasureId, PartialDate)| v1::MeasureToEnd {
        entry: entry.to_string(),
        measure: id.to_string(),
        ended: ended.to_string(),
    };
    let request = v1::EndMeasuresRequest {
        measures: measures.iter().map(item).collect(),
        ended: crate::wire::text_or_empty(measures.first().map(|(.., ended)| ended)),
        request_id: node.request_id(),
    };
    RequestedBatch::read(node.sets().end_measures(request).await?.into_inner())
}

pub(super) fn read(wire: v1::Measure) -> Result<ShownMeasure, CallError> {
    let measure = list::Measure {
        id: parse("measures.id", &wire.id)?,
        programme: wire.programme,
        legal_act: wire.legal_act,
        reference: Some(wire.reference).filter(|reference| !reference.is_empty()),
        imposes: parse_all("measures.imposes", &wire.imposes)?,
        from: parse("measures.from", &wire.from)?,
        until: parse_optional("measures.until", &wire.until)?,
    };
    let ended = parse_optional("measures.ended", &wire.ended)?;
    Ok(ShownMeasure::of(parse("measures.member", &wire.member)?, &measure, ended, comity_system::now()))
}

fn to_wire(measure: &list::Measure) -> v1::Measure {
    v1::Measure {
        id: measure.id.to_string(),
        programme: measure.programme.clone(),
        legal_act: measure.legal_act.clone(),
        reference: measure.reference.clone().unwrap_or_default(),
        imposes: measure.imposes.iter().map(ToString::to_string).collect(),
        from: measure.from.to_string(),
        until: text_or_empty(measure.until),
        ..Default::default()
    }
}

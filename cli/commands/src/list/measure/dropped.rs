//! The entries whose subjects this member's official list has dropped.

use std::collections::BTreeMap;

use comity_client::answer::{Gap, GapFilter, Gaps};
use comity_client::{GapSteps, Node};
use comity_core::list::EntryId;
use comity_core::official::gaps::{GapKind, Remedy};
use comity_core::values::edtf::PartialDate;
use comity_offline::failure::Failure;

use crate::connection::refusal::CallContext;
use crate::connection::session::Session;

/// Each such entry, among `entries` if any are given, with the day of its removal. Doubtful ones are only named.
pub(super) async fn entries(
    node: &Node,
    entries: Vec<EntryId>,
    session: &mut Session<'_>,
) -> Result<BTreeMap<EntryId, PartialDate>, Failure> {
    let kinds = vec![GapKind::DelistedAtSource, GapKind::DifferingMeasure];
    let members = vec![node.member()];
    let found = Gaps::all(node, &GapFilter { kinds, members, entries, ..GapFilter::default() }).await;
    let refused = |error| CallContext::about("gaps", "comity import lists").refused(error);
    let found = found.map_err(refused)?;
    let found = found.ok_or_else(|| Failure::error("gaps: the connection to the node was lost").next("comity gaps"))?;
    let steps = GapSteps::get(node).await.map_err(refused)?;
    let mut dropped = BTreeMap::new();
    let is_dropped = |gap: &&Gap| match gap.kind {
        Some(GapKind::DifferingMeasure) => gap.remedy == Some(Remedy::EndMeasures),
        _ => gap.remedy != Some(Remedy::Review),
    };
    for gap in found.gaps.iter().filter(is_dropped) {
        let Gap { id, entry: Some(entry), .. } = gap else { continue };
        let other = steps.still_listed_as(gap).next().map(|(_, other)| other);
        let why = match (gap.remedy, gap.since, other) {
            (_, _, Some(other)) => format!("it may still be listed, as {other}:  comity match review"),
            (Some(Remedy::EndMeasures), Some(day), None) => {
                dropped.insert(entry.clone(), day);
                continue;
            }
            (Some(Remedy::ImportWhole), ..) => "it may be in a part of the list that was not imported".to_owned(),
            (_, Some(_), _) => {
                format!("it has several measures, or one from after the removal:  comity gaps --gap {id}")
            }
            (_, None, _) => format!("this node cannot tell which measure ends, or when:  comity gaps --gap {id}"),
        };
        session.output.note(&format!("left out: {entry}: {why}"));
    }
    Ok(dropped)
}

//! This member's measures beside what its official list says.

use comity_core::list::EntryId;
use comity_core::official::gaps::GapId;
use comity_core::subjects::subject::{Slug, SourceRecord};
use comity_core::values::edtf::PartialDate;
use comity_proto::v1;

use crate::connection::Node;
use crate::pages::collect;
use crate::refusal::CallError;
use crate::wire;

/// The most measures that are read.
const MEASURES_MAX: usize = 1_000_000;

/// A measure that is not over.
#[derive(Debug, Clone)]
pub struct ComparedMeasure {
    pub entry: EntryId,
    /// Empty if the entry's text is erased.
    pub subject: String,
    pub published: MeasureParts,
    /// The record that it stands on. `None` if no list of this member has the subject.
    pub record: Option<SourceRecord>,
    pub listed: MeasureParts,
    /// Whether a replacement would change it.
    pub differs: bool,
    pub gap: Option<GapId>,
    pub is_dismissed: bool,
}

/// A part is empty if the list does not say it.
#[derive(Debug, Clone)]
pub struct MeasureParts {
    pub programme: String,
    pub legal_act: String,
    pub from: Option<PartialDate>,
    pub imposes: Vec<Slug>,
    /// Whether it is known that no assets are frozen.
    pub freezes_nothing: bool,
}

impl ComparedMeasure {
    /// In the order of the entries.
    pub async fn all(node: &Node) -> Result<Vec<Self>, CallError> {
        let page = |page_size, page_token| async move {
            let page =
                node.gaps().compare_measures(v1::CompareMeasuresRequest { page_size, page_token }).await?.into_inner();
            Ok((page.measures.into_iter().map(Self::read).collect::<Result<_, _>>()?, page.next_page_token))
        };
        Ok(collect(MEASURES_MAX, page).await?.0)
    }

    fn read(measure: v1::ComparedMeasure) -> Result<Self, CallError> {
        Ok(Self {
            entry: wire::parse("entry", &measure.entry)?,
            subject: measure.subject,
            published: MeasureParts::read(measure.published.unwrap_or_default())?,
            record: wire::parse_optional("record", &measure.record)?,
            listed: MeasureParts::read(measure.listed.unwrap_or_default())?,
            differs: measure.differs,
            gap: wire::parse_optional("gap", &measure.gap)?,
            is_dismissed: measure.is_dismissed,
        })
    }
}

impl MeasureParts {
    fn read(parts: v1::MeasureParts) -> Result<Self, CallError> {
        Ok(Self {
            programme: parts.programme,
            legal_act: parts.legal_act,
            from: wire::parse_optional("from", &parts.from)?,
            imposes: wire::parse_all("imposes", &parts.imposes)?,
            freezes_nothing: parts.freezes_nothing,
        })
    }
}

//! The methods that every kind of document has.

use serde::{Deserialize, Serialize};

use crate::records::document::evidence_sources::EvidenceSources;
use crate::records::document::link_target::LinkTarget;
use crate::records::document::title::Title;
use crate::records::marking::Marking;
use crate::records::proposal::Source;
use crate::records::record::RecordId;
use crate::values::violation::Violations;

/// The title of a document, and what it answers. Also for the part that the `read` view shows.
pub(super) trait Named {
    fn title(&self) -> Title;

    /// The partner's record that it answers. It may only be sent to that record's originator.
    fn about(&self) -> Option<RecordId> {
        None
    }

    fn as_named(&self) -> &dyn Named
    where
        Self: Sized,
    {
        self
    }
}

/// The other methods. Most kinds need only some of them.
pub(super) trait Content: Named {
    fn marking(&self) -> &Marking;

    /// Checks what the types cannot ensure.
    fn check(&self, violations: &mut Violations);

    /// What it points to.
    fn links(&self) -> &[LinkTarget] {
        &[]
    }

    /// What the `read_sources` view adds.
    fn sources_body(&self) -> SourcesBody {
        SourcesBody::Sources(Vec::new())
    }

    fn as_content(&self) -> &dyn Content
    where
        Self: Sized,
    {
        self
    }
}

/// What the `read_sources` view adds, by kind.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum SourcesBody {
    /// For proposals and incidents.
    Sources(Vec<Source>),
    /// For evidence references.
    Evidence(Box<EvidenceSources>),
}

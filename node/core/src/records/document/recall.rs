//! Recalls: the originator wants a record to be deleted by everybody who ever received any version of it.

use serde::{Deserialize, Serialize};

use crate::records::document::content::{Content, Named};
use crate::records::document::title::Title;
use crate::records::marking::Marking;
use crate::records::proposal::Proposal;
use crate::records::record::RecordId;
use crate::subjects::subject::check_prose;
use crate::values::violation::Violations;

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Recall {
    /// The marking of the reason. The reason is for the originator's own people. The receivers learn only the record's id.
    pub marking: Marking,
    pub about: RecordId,
    pub reason: String,
}

impl Recall {
    pub(super) fn read_body(&self) -> Self {
        self.clone()
    }
}

impl Named for Recall {
    fn title(&self) -> Title {
        Title::Recall { record: self.about }
    }
}

impl Content for Recall {
    fn marking(&self) -> &Marking {
        &self.marking
    }

    fn check(&self, violations: &mut Violations) {
        check_prose(violations, "reason", &self.reason, Proposal::PROSE_MAX_CHARS);
    }
}

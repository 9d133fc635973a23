//! Proposals as one kind of record. Their content is in [`crate::records::proposal`].

use crate::records::document::content::{Content, Named, SourcesBody};
use crate::records::document::title::Title;
use crate::records::marking::Marking;
use crate::records::proposal::{Proposal, ProposalRead};
use crate::values::violation::Violations;

impl Named for Proposal {
    fn title(&self) -> Title {
        Title::Text { text: self.title.clone() }
    }
}

impl Content for Proposal {
    fn marking(&self) -> &Marking {
        &self.marking
    }

    fn check(&self, violations: &mut Violations) {
        self.check_into(violations);
    }

    fn sources_body(&self) -> SourcesBody {
        SourcesBody::Sources(self.sources.clone())
    }
}

impl Named for ProposalRead {
    fn title(&self) -> Title {
        Title::Text { text: self.title.clone() }
    }
}

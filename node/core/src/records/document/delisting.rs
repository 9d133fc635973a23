//! Requests for delisting and their refusals as kinds of records. Their content is in [`crate::records::delisting`].

use crate::records::delisting::{DelistingRefusal, DelistingRequest, check_reason, check_request};
use crate::records::document::content::{Content, Named};
use crate::records::document::title::Title;
use crate::records::marking::Marking;
use crate::records::record::{RecordId, RecordKind};
use crate::values::violation::{Cause, Violations};

impl DelistingRequest {
    pub(super) fn read_body(&self) -> Self {
        self.clone()
    }
}

impl Named for DelistingRequest {
    fn title(&self) -> Title {
        Title::DelistingRequest { entry: self.entry.clone() }
    }

    fn about(&self) -> Option<RecordId> {
        Some(self.about)
    }
}

impl Content for DelistingRequest {
    fn marking(&self) -> &Marking {
        &self.marking
    }

    fn check(&self, violations: &mut Violations) {
        check_about(self.about, violations);
        check_request(self.received, self.due, &self.note, violations);
    }
}

impl DelistingRefusal {
    pub(super) fn read_body(&self) -> Self {
        self.clone()
    }
}

impl Named for DelistingRefusal {
    fn title(&self) -> Title {
        Title::DelistingRefusal { request: self.request }
    }

    fn about(&self) -> Option<RecordId> {
        Some(self.about)
    }
}

impl Content for DelistingRefusal {
    fn marking(&self) -> &Marking {
        &self.marking
    }

    fn check(&self, violations: &mut Violations) {
        check_about(self.about, violations);
        if self.request.kind() != RecordKind::DelistingRequest.base() {
            let description = "expected a delisting request, such as DE-O-8K3M9QXT2V4N6R7W";
            violations.push("request", Cause::RecordKind.explained(description));
        }
        check_reason("reason", &self.reason, violations);
    }
}

fn check_about(about: RecordId, violations: &mut Violations) {
    if about.kind() != RecordKind::Proposal {
        violations.push("about", Cause::RecordKind.explained("expected a proposal, such as FR-P-8K3M9QXT2V4N6R7W"));
    }
}

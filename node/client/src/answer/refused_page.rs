//! Has the node log a page that a console refused by itself.

use comity_core::messages::reason::Reason;
use comity_proto::v1;

use crate::connection::Node;
use crate::refusal::CallError;

/// The most ids that the node takes.
const IDS_MAX: usize = 4;

/// Why a page was refused.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum PageRefusal {
    OtherRole,
    NotFound,
    /// The form was made for another page, session or person.
    FormNotOwn,
}

impl PageRefusal {
    /// `page` is the pattern of the address, and `ids` are the values in it.
    pub async fn report(self, node: &Node, page: &str, mut ids: Vec<String>) -> Result<(), CallError> {
        let reason = match self {
            Self::OtherRole => Reason::RoleNotAllowed.as_str(),
            Self::NotFound => Reason::NotFound.as_str(),
            Self::FormNotOwn => "FORM_NOT_OWN",
        };
        ids.truncate(IDS_MAX);
        let request = v1::ReportRefusedPageRequest { page: page.to_owned(), reason: reason.to_owned(), ids };
        node.node().report_refused_page(request).await?;
        Ok(())
    }
}

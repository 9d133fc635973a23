//! The result for one customer, as programs get it.

#![allow(missing_docs, reason = "a name that says everything needs no comment")]

use std::collections::BTreeMap;
use std::sync::Arc;

use comity_core::Timestamp;
use comity_core::subjects::subject::{Slug, Subject};
use comity_core::values::edtf::DateRange;
use comity_import::UnreadCause;
use comity_names::{NotChecked, Reason, Verdict};
use serde::{Serialize, Serializer};

use crate::alert::Alert;
use crate::cell::{ColumnName, FurtherCell, RowCell, RowKind};
use crate::customer_field::CustomerField;
use crate::decision::Decision;
use crate::lists::Entry;
use crate::party::{Role, ScreenedParty};

#[derive(Debug, Serialize)]
pub struct Answer<'a> {
    pub id: String,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub sheet: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub row: Option<u64>,
    pub name: String,
    pub verdict: Verdict,
    /// Why the customer was not checked in full. If this is set, the verdict `none` does not clear the customer.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub not_checked: Option<UncheckedReason>,
    /// The party that could not be checked, if it is not the first.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub not_checked_party: Option<PartyName>,
    /// The other parties that could not be checked. A dismissal covers them, too.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub also_not_checked: Vec<PartyName>,
    /// The code with which that can be dismissed. Only in a screening with a receipt, for a customer with an id.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub not_checked_alert: Option<Alert>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub not_checked_dismissal: Option<Decision>,
    /// A dismissal that has lapsed or is not sealed. It clears nobody.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub not_checked_earlier_decision: Option<Decision>,
    /// The fields with a value that was left out.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub unread: Vec<CustomerField>,
    /// The best first.
    pub hits: Vec<ListHit<'a>>,
    /// False alarms. They do not count for the verdict.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub dismissed: Vec<ListHit<'a>>,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub namesakes: Vec<ListNamesake<'a>>,
    /// The bank's own number, from a declared column. `id` is that, unless it is a reference or the number of the row.
    #[serde(skip)]
    pub own_id: Option<String>,
    /// Whether `id` is from an undeclared column.
    #[serde(skip)]
    pub(crate) has_reference: bool,
    #[serde(skip)]
    pub(crate) first_unread: BTreeMap<CustomerField, String>,
    /// Whether it would have fewer hits if a map declared the name, the date of birth or the kind in its row.
    #[serde(skip)]
    pub(crate) map_may_spare_hits: bool,
    #[serde(skip)]
    pub(crate) rest: Vec<RowCell>,
    #[serde(skip)]
    pub(crate) parties: Vec<ScreenedParty>,
    #[serde(skip)]
    pub(crate) cells: Vec<FurtherCell>,
    #[serde(skip)]
    pub(crate) kind: RowKind,
}

impl Answer<'_> {
    /// Whether it was not checked, and nobody has dismissed that.
    pub fn is_unchecked(&self) -> bool {
        self.not_checked.is_some() && self.not_checked_dismissal.is_none()
    }

    /// Whether a hit can be recognised in a later screening, so that it can be dismissed. For that, the customer's row
    /// needs a declared id, or the party of the hit a declared account.
    pub(crate) fn identifies(&self, hit: &ListHit<'_>) -> bool {
        self.is_identified() || self.party_with_account(hit).is_some()
    }

    /// Whether the row itself can be recognised in a later screening.
    pub(crate) fn is_identified(&self) -> bool {
        self.own_id.is_some() || self.kind != RowKind::Customer
    }

    /// The party of a hit, if it has an account.
    pub(crate) fn party_with_account(&self, hit: &ListHit<'_>) -> Option<&ScreenedParty> {
        self.parties.get(hit.party.position).filter(|party| !party.accounts.is_empty())
    }

    /// The further cell in which a hit was found.
    pub(crate) fn cell_of(&self, hit: &ListHit<'_>) -> Option<&FurtherCell> {
        self.cells.get(hit.party.position.checked_sub(self.parties.len())?)
    }
}

/// A listed person who would be a hit, but for another date of birth.
#[derive(Debug, Serialize)]
pub struct ListNamesake<'a> {
    pub list: &'a Slug,
    pub record: &'a str,
    pub primary_name: &'a str,
    pub born: DateRange,
}

/// Who in a row is meant.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct PartyName {
    pub role: Role,
    pub name: String,
    /// Set for a further cell.
    #[serde(flatten, serialize_with = "shared")]
    pub column: Option<Arc<ColumnName>>,
    /// Among the parties of the row, which its further cells follow.
    #[serde(skip)]
    pub(crate) position: usize,
}

fn shared<S: Serializer>(column: &Option<Arc<ColumnName>>, serializer: S) -> Result<S::Ok, S::Error> {
    column.as_deref().serialize(serializer)
}

#[derive(Debug, Serialize)]
pub struct ListHit<'a> {
    #[serde(flatten)]
    pub entry: &'a Entry,
    pub party: PartyName,
    /// `None` if only an identifier matched.
    pub matched_name: Option<String>,
    pub verdict: Verdict,
    /// From 0 to 1.
    pub score: f64,
    pub reasons: Vec<Reason>,
    /// The code with which the hit is dismissed. It is set only in a screening with a receipt, for a customer with an
    /// id or a party with an account.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub alert: Option<Alert>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub dismissal: Option<Decision>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub confirmation: Option<Decision>,
    /// A decision of an earlier version, or another one without a seal. It clears nobody.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub earlier_decision: Option<Decision>,
    /// Only in a screening that is compared with an earlier one.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub status: Option<AlertStatus>,
    /// The earliest screening that is known to have had an alert that is still open.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub open_since: Option<Timestamp>,
    #[serde(skip)]
    pub(crate) subject: &'a Subject,
}

/// Whether an earlier screening has reported a hit as it is now.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum AlertStatus {
    New,
    StillOpen,
}

/// Why a customer was not checked.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum UncheckedReason {
    BrokenRow,
    /// It is short, has a ditto mark, or has a name where none belongs.
    DoubtfulRow,
    /// A cell of a workbook has a formula without a result.
    FormulaNotCalculated,
    /// A cell of a workbook has content that cannot be read.
    UnreadCell,
    #[serde(untagged)]
    Name(NotChecked),
}

impl From<UnreadCause> for UncheckedReason {
    fn from(why: UnreadCause) -> Self {
        match why {
            UnreadCause::NotCalculated => Self::FormulaNotCalculated,
            UnreadCause::UnknownContent => Self::UnreadCell,
        }
    }
}

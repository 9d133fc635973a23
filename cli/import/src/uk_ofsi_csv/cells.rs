//! Cells with several values.

use crate::element::Element;
use crate::numbered;

/// The values of a cell that numbers them: `(1) Kabul (2) Herat`.
pub(super) fn values<'a>(row: &'a Element, column: &str) -> Vec<&'a str> {
    row.child_text(column).map(numbered::split).unwrap_or_default()
}

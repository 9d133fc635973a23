//! The address of the rows behind a figure of the report.

use comity_client::anomalies::Start;
use comity_client::audit_report::{Figure, Selection};

use crate::server::fields::{Fields, address};

pub(super) const PATH: &str = "/audit/report/rows";

pub(super) fn link(figure: &Figure, Selection { start, until, size }: &Selection) -> String {
    let values = [
        ("section", figure.section.to_string()),
        ("subject", figure.subject.clone()),
        ("object", figure.object.clone()),
        ("kind", figure.kind.clone()),
        ("since", start.since.map(|since| since.to_string()).unwrap_or_default()),
        ("late", start.late_from.map(|leaf| leaf.to_string()).unwrap_or_default()),
        ("until", until.to_string()),
        ("size", size.to_string()),
    ];
    address(PATH, values.iter().filter(|(_, value)| !value.is_empty()).map(|(name, value)| (*name, value.as_str())))
}

/// `None` if the address is not one of [`link`].
pub(super) fn read(fields: &Fields) -> Option<(Figure, Selection)> {
    let [subject, object, kind] = ["subject", "object", "kind"].map(|name| fields.raw(name).unwrap_or_default().into());
    let since = fields.raw("since").map(str::parse).transpose().ok()?;
    let start = Start { since, late_from: fields.raw("late").map(str::parse).transpose().ok()? };
    Some((
        Figure { section: fields.get("section").parse().ok()?, subject, object, kind },
        Selection { start, until: fields.get("until").parse().ok()?, size: fields.get("size").parse().ok()? },
    ))
}

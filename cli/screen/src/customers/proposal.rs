//! Proposes a map for a file. What could clear somebody is commented out, until a person has said whose it is.

use std::collections::BTreeSet;

use comity_core::shown_text::one_line;
use comity_import::{Grid, GridRow, letters};
use serde_json::Value;

use super::guesses::may_vary;
use super::headers::{HeaderColumn, Source};
use super::layout::Layout;
use crate::customer_field::CustomerField as Field;
use crate::party::{PartyField, Role};
use crate::typed;

const INTRODUCTION: &str = "\
# A map of the columns of one export. Read it once, correct it, and give it with each screening of that export.
# A line that begins with # does not count. To use it, remove the #.
";
const NO_NAMES: &str = "No header is known to have the names. Write \"name\" for their column.";
const UNKNOWN: &str = "These are searched as texts. Write \"varies\" if a dismissal is to outlast changes in a column.\n\
    # Write \"aliases\" if it repeats the name, or \"ignore\" if it is not to be searched.";

/// The lines of a map, for all tables that were read so far.
#[derive(Debug, Default)]
pub(super) struct ProposedMap {
    /// The headers in lower case, because a map can have each only once.
    headers: BTreeSet<String>,
    settled: String,
    questions: String,
    unknown: String,
}

impl ProposedMap {
    pub(super) fn add_table(&mut self, sample: &Grid, columns: &[HeaderColumn], layout: &Layout) {
        for column in columns {
            if self.headers.insert(column.header.to_lowercase()) {
                self.add_column(sample, column, layout);
            }
        }
    }

    /// For a file without a known header. The cells are taken for headers unless many of them have digits.
    pub(super) fn add_first_row(&mut self, row: &GridRow) {
        let is_header = row.cells.iter().filter(|cell| cell.contains(char::is_numeric)).count() * 4 < row.cells.len();
        for (at, cell) in row.cells.iter().enumerate() {
            let header = if is_header && !cell.is_empty() { one_line(cell) } else { format!("column {}", letters(at)) };
            if self.headers.insert(header.to_lowercase()) {
                self.unknown += &format!("# {}", line(&header, Field::Text.into()));
            }
        }
    }

    fn add_column(&mut self, sample: &Grid, column: &HeaderColumn, layout: &Layout) {
        let header = column.header.as_str();
        let Some(of) = column.field.or_else(|| has_ibans(sample, column.at).then(|| Field::Account.into())) else {
            match may_vary(header) {
                true => self.settled += &line(header, Field::Varies.into()),
                false => self.unknown += &format!("# {}", line(header, Field::Text.into())),
            }
            return;
        };
        let Some(question) = question(of, layout).filter(|_| column.source != Source::Map) else {
            self.settled += &line(header, of);
            return;
        };
        let proposed = if of.field == Field::Reference { PartyField { field: Field::Id, ..of } } else { of };
        let is_in_force = layout
            .columns
            .get(&column.at)
            .is_some_and(|it| it.content.is_declared() && (of.field == Field::Id || !it.is_owner_unsure));
        self.questions += &match column.source {
            Source::OwnName if is_in_force => {
                format!("\n# {question}\n# This header is comity's own, so it counts as it is.\n# {}", line(header, of))
            }
            // The map could leave no column undeclared, and the header would then count without anybody's answer.
            Source::OwnName => {
                format!("\n# {question}\n# Write that in place of \"text\".\n{}", line(header, Field::Text.into()))
            }
            Source::Map | Source::Guess => format!("\n# {question}\n# {}", line(header, proposed)),
        };
    }

    pub(super) fn finish(self, has_names: bool) -> String {
        let Self { settled, questions, unknown, .. } = self;
        let mut text = format!("{INTRODUCTION}\n{settled}{questions}");
        if !unknown.is_empty() {
            let advice = if has_names { UNKNOWN } else { NO_NAMES };
            text += &format!("\n# {advice}\n{unknown}");
        }
        text
    }
}

/// What a person must answer before a column with this field can clear anybody.
fn question(of: PartyField, layout: &Layout) -> Option<String> {
    let asked = match of.field {
        Field::BirthDate => "Whose date of birth is this? It excludes that party's namesakes.",
        Field::Kind => "Whose kind is this? It excludes listed subjects of other kinds.",
        Field::Account => "Whose account is this? One dismissal covers that party in every row with this account.",
        Field::Id | Field::Reference => {
            return Some("Does each customer or payment have its own number here? A dismissal needs one.".to_owned());
        }
        _ if of.role == Some(Role::Company) && of.field.is_name() => {
            return Some("Has this column only companies? Then it is compared with people less closely.".to_owned());
        }
        _ => return None,
    };
    let mut lines = vec![asked.to_owned()];
    for party in &layout.parties {
        let field = PartyField { field: of.field, ..party.of };
        let columns: Vec<String> = party.names.iter().map(|name| layout.column_name(name.at).to_string()).collect();
        lines.push(one_line(&format!("\"{field}\" is for the party in {}.", columns.join(" and "))));
    }
    lines.push("Leave it out if the row does not name its owner.".to_owned());
    Some(lines.join("\n#   "))
}

fn has_ibans(sample: &Grid, at: usize) -> bool {
    let mut accounts = sample.rows.iter().filter_map(|row| typed::account(row.cells.get(at)?));
    accounts.any(|account| typed::has_form_of_iban(&account))
}

fn line(header: &str, field: PartyField) -> String {
    let field = field.to_string();
    // A string of JSON is one of TOML, too.
    format!("{} = \"{}\"\n", Value::from(header), field.strip_suffix(".name").unwrap_or(&field))
}

//! Proposes a map for a file. What could clear somebody is commented out, until a person has said whose it is.

use std::collections::BTreeMap;

use comity_core::text::shown_text::one_line;
use comity_import::{Grid, GridRow, letters};
use serde_json::Value;

use super::guesses::{ColumnVariation, varying};
use super::headers::{HeaderColumn, Source};
use super::layout::Layout;
use crate::customer_field::CustomerField as Field;
use crate::party::{PartyField, Role};
use crate::value_parsing;

const INTRODUCTION: &str = "\
# A map of the columns of one export. Read it once, correct it, and give it with each screening of that export.
# A line that begins with # does not count. To use it, remove the #.
";
const NO_NAMES: &str = "No header is known to have the names. Write \"name\" for their column.\n\
    # If the first row is no header, name each column by its place, as in \"column B\" = \"name\".";
const UNKNOWN: &str = "These are searched as texts. Write \"varies\" if a dismissal is to outlast changes in a column.\n\
    # Write \"id\" for each row's own number, \"aliases\" if it repeats the name, or \"ignore\" to leave it out.";
const MAY_VARY: &str = "Does this date change from day to day? Then a dismissal outlasts its changes.\n\
    #   Leave it out if it is a date of birth, or says in another way who somebody is.";
/// The most further tables that one question names.
const OTHER_TABLES_MAX: usize = 10;

/// The lines of a map, for all tables that were read so far.
#[derive(Debug, Default)]
pub(super) struct ProposedMap {
    /// The headers in lower case, because a map can have each only once. Each has the position of its question, if any.
    headers: BTreeMap<String, Option<usize>>,
    settled: String,
    questions: Vec<Question>,
    unknown: String,
}

/// What a person must answer about one header.
#[derive(Debug)]
struct Question {
    text: String,
    line: String,
    /// The headers of each table that has this one. The text is about the first, and the line counts for all.
    tables: Vec<String>,
}

/// What is proposed for one column.
enum Proposal {
    Settled(PartyField),
    Asked { text: String, line: String },
    Unknown,
}

impl ProposedMap {
    pub(super) fn add_table(&mut self, sample: &Grid, columns: &[HeaderColumn], layout: &Layout) {
        let headers: Vec<&str> = columns.iter().map(|column| column.header.as_str()).collect();
        let table = one_line(&headers.join(", "));
        for column in columns {
            let key = column.header.to_lowercase();
            if let Some(asked) = self.headers.get(&key) {
                if let Some(Question { tables, .. }) = asked.and_then(|at| self.questions.get_mut(at)) {
                    tables
                        .extend((tables.len() <= OTHER_TABLES_MAX && !tables.contains(&table)).then(|| table.clone()));
                }
                continue;
            }
            let mut asked = None;
            match proposal(sample, column, layout) {
                Proposal::Settled(field) => self.settled += &line(&column.header, field),
                Proposal::Unknown => self.unknown += &commented(&column.header, Field::Text.into()),
                Proposal::Asked { text, line } => {
                    asked = Some(self.questions.len());
                    self.questions.push(Question { text, line, tables: vec![table.clone()] });
                }
            }
            self.headers.insert(key, asked);
        }
    }

    /// For a file without a known header. The cells are taken for headers unless many of them have digits.
    pub(super) fn add_first_row(&mut self, row: &GridRow) {
        let is_header = row.cells.iter().filter(|cell| cell.contains(char::is_numeric)).count() * 4 < row.cells.len();
        for (at, cell) in row.cells.iter().enumerate() {
            let header = if is_header && !cell.is_empty() { one_line(cell) } else { format!("column {}", letters(at)) };
            if self.headers.insert(header.to_lowercase(), None).is_none() {
                self.unknown += &commented(&header, Field::Text.into());
            }
        }
    }

    pub(super) fn finish(self, has_names: bool) -> String {
        let Self { settled, questions, unknown, .. } = self;
        let mut map = format!("{INTRODUCTION}\n{settled}");
        for Question { text, line, tables } in questions {
            map += &format!("\n# {text}\n");
            for table in tables.iter().skip(1) {
                map += &format!("#   Your answer must also be true of the table with: {table}\n");
            }
            map += &line;
        }
        if !unknown.is_empty() {
            let advice = if has_names { UNKNOWN } else { NO_NAMES };
            map += &format!("\n# {advice}\n{unknown}");
        }
        map
    }
}

fn proposal(sample: &Grid, column: &HeaderColumn, layout: &Layout) -> Proposal {
    let header = column.header.as_str();
    let Some(of) = column.field.or_else(|| has_ibans(sample, column.at).then(|| Field::Account.into())) else {
        let varies = Field::Varies.into();
        return match varying(header) {
            Some(ColumnVariation::Surely) => Proposal::Settled(varies),
            Some(ColumnVariation::Perhaps) => {
                Proposal::Asked { text: MAY_VARY.to_owned(), line: commented(header, varies) }
            }
            None => Proposal::Unknown,
        };
    };
    let Some(question) = question(of, layout).filter(|_| column.source != Source::Map) else {
        return Proposal::Settled(of);
    };
    let proposed = if of.field == Field::Reference { PartyField { field: Field::Id, ..of } } else { of };
    let laid_out = layout.columns.get(&column.at);
    let is_in_force =
        laid_out.is_some_and(|it| it.content.is_declared() && (of.field == Field::Id || !it.is_owner_unsure));
    match column.source {
        Source::OwnName if is_in_force => Proposal::Asked {
            text: format!("{question}\n# This header is comity's own, so it counts as it is."),
            line: commented(header, of),
        },
        // The map could leave no column undeclared, and the header would then count without anybody's answer.
        Source::OwnName => Proposal::Asked {
            text: format!("{question}\n# Write that in place of \"text\"."),
            line: line(header, Field::Text.into()),
        },
        Source::Map | Source::Guess => Proposal::Asked { text: question, line: commented(header, proposed) },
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
    let mut accounts = sample.rows.iter().filter_map(|row| value_parsing::account(row.cells.get(at)?));
    accounts.any(|account| value_parsing::has_form_of_iban(&account))
}

fn line(header: &str, field: PartyField) -> String {
    let field = field.to_string();
    // A string of JSON is one of TOML, too.
    format!("{} = \"{}\"\n", Value::from(header), field.strip_suffix(".name").unwrap_or(&field))
}

fn commented(header: &str, field: PartyField) -> String {
    format!("# {}", line(header, field))
}

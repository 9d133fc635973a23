//! Converts between the fields of a proposal and the texts of cells.

use comity_core::records::proposal::Proposal;
use comity_core::subjects::subject::{CountryCode, NameKind, SourceRecord};
use comity_core::values::edtf::DateRange;
use comity_import::spreadsheet::unless_placeholder;
use comity_import::{Unclear, looks_like_date};
use serde::Deserialize as _;
use serde_json::{Map, Value, json};

use super::cell::{self, ReadDate, TOO_LONG};
use super::columns::{Column, Shape};
use crate::input::typed;

/// A proposal as JSON, with the primary name in `name` and the other names in `aliases`.
#[derive(Debug, Clone)]
pub(super) struct Fields {
    json: Value,
    /// The primary name with its script and language, and its place among the names.
    primary: (usize, Value),
}

impl Fields {
    pub(super) fn of(proposal: &Proposal) -> Self {
        let names = &proposal.subject.names;
        let at = names.iter().position(|name| name.kind == NameKind::Primary).unwrap_or_default();
        let mut aliases: Vec<Value> = names.iter().map(|name| serde_json::to_value(name).unwrap_or_default()).collect();
        let primary = if at < aliases.len() { aliases.remove(at) } else { Value::Null };
        for alias in aliases.iter_mut().filter_map(Value::as_object_mut) {
            alias.retain(|part, value| !(part == "kind" && value == "alias" || part == "quality" && value == "strong"));
        }
        let mut json = serde_json::to_value(proposal).unwrap_or_default();
        replace(&mut json, "", "name", Some(proposal.subject.primary_name().into()));
        replace(&mut json, "", "aliases", Some(aliases.into()));
        Self { json, primary: (at, primary) }
    }

    /// The checked proposal.
    pub(super) fn to_proposal(&self) -> Result<Proposal, String> {
        let Self { mut json, primary: (at, mut primary) } = self.clone();
        replace(&mut primary, "", "full", replace(&mut json, "", "name", None));
        let mut names = items(replace(&mut json, "", "aliases", None).as_ref()).to_vec();
        names.insert(at.min(names.len()), primary);
        replace(&mut json, "/subject", "names", Some(names.into()));
        Proposal::from_json(json.to_string().as_bytes()).map_err(|violations| {
            violations.as_slice().iter().map(|it| it.description.as_str()).collect::<Vec<_>>().join("; ")
        })
    }

    /// The whole text of a column.
    pub(super) fn text(&self, column: &Column) -> String {
        let texts = || items(self.get(column)).iter().map(|item| line(item, column.shape)).collect::<Vec<_>>();
        match column.shape {
            Shape::Text | Shape::OptionalText | Shape::Word => {
                self.get(column).and_then(Value::as_str).unwrap_or_default().to_owned()
            }
            Shape::Words | Shape::Countries | Shape::Dates => texts().join("; "),
            Shape::Lines | Shape::Items(_) => texts().join("\n"),
        }
    }

    /// The text of a column as it is exported.
    pub(super) fn cell(&self, column: &Column) -> String {
        Some(self.text(column))
            .filter(|text| cell::fits(&cell::escape_formula(text)))
            .unwrap_or_else(|| TOO_LONG.to_owned())
    }

    /// Whether a cell says what the field does.
    pub(super) fn is_unedited(&self, column: &Column, cell: &str, read_date: ReadDate<'_>) -> bool {
        let exported = self.cell(column);
        cell::is_unedited(&exported, cell)
            || (column.shape == Shape::Dates && cell::is_saved_date(&exported, cell, read_date))
    }

    /// Takes over an edited cell. Lines that were not edited keep their items exactly as they are.
    pub(super) fn edit(&mut self, column: &Column, cell: &str, read_date: ReadDate<'_>) -> Result<(), String> {
        let exported = self.cell(column);
        if column.shape != Shape::Dates && column.name != "incidents" && looks_like_date(cell) {
            return Err(Unclear::Date.to_string());
        }
        if exported == TOO_LONG || cell.contains(TOO_LONG) || !cell::fits(cell) {
            return Err("is too long for a cell, so a part may be missing: use comity proposal edit".to_owned());
        }
        let (text, shape) = (cell::unescape_formula(cell), column.shape);
        let value = if matches!(shape, Shape::Lines | Shape::Items(_)) {
            Some(edited_lines(items(self.get(column)), text, shape)?.into())
        } else {
            cell::check_edit(&exported, cell)?;
            let text = unless_placeholder(text).unwrap_or_default();
            match shape {
                Shape::OptionalText if text.is_empty() => None,
                Shape::Word => Some(word(text).into()),
                Shape::Words => Some(list(&text.replace(',', ";"), &|text| Some(word(text)), "a word")?),
                Shape::Countries => Some(list(text, &country, "a country, such as SY or Syria")?),
                Shape::Dates => Some(list(text, &|text| date(text, &exported, read_date), DATE)?),
                _ => Some(text.into()),
            }
        };
        replace(&mut self.json, column.within, column.name, value);
        self.to_proposal().map(drop)
    }

    fn get(&self, column: &Column) -> Option<&Value> {
        self.json.pointer(column.within)?.get(column.name)
    }
}

const DATE: &str =
    "an unambiguous date, such as 1961-02-07, 1961-02, 1961~ or 1960/1962; --dates says which number is the day";

/// Sets or removes a field, and returns its value before.
fn replace(json: &mut Value, within: &str, name: &str, value: Option<Value>) -> Option<Value> {
    let object = json.pointer_mut(within)?.as_object_mut()?;
    match value {
        Some(value) => object.insert(name.to_owned(), value),
        None => object.remove(name),
    }
}

fn items(list: Option<&Value>) -> &[Value] {
    list.and_then(Value::as_array).map_or(&[], Vec::as_slice)
}

/// An item in one line. A `|` within a part is written `\|`.
fn line(item: &Value, shape: Shape) -> String {
    let Shape::Items(parts) = shape else { return item.as_str().unwrap_or_default().to_owned() };
    let part = |name: &&str| {
        let text = match item.get(name) {
            // A link to an entry has the number as its name, too.
            Some(record) if *name == "record" => {
                SourceRecord::deserialize(record).ok().filter(|it| it.entry().is_none()).map(|it| it.to_string())
            }
            Some(Value::Array(words)) => Some(Vec::from_iter(words.iter().filter_map(Value::as_str)).join("; ")),
            text => text.and_then(Value::as_str).map(str::to_owned),
        };
        text.unwrap_or_default().replace('|', "\\|").replace('\n', " ")
    };
    let mut parts: Vec<String> = parts.iter().map(part).collect();
    while parts.pop_if(|part| part.is_empty()).is_some() {}
    let padded = parts.iter().map(|part| if part.is_empty() { " ".to_owned() } else { format!(" {part} ") });
    padded.collect::<Vec<_>>().join("|").trim().to_owned()
}

fn edited_lines(before: &[Value], cell: &str, shape: Shape) -> Result<Vec<Value>, String> {
    let mut unused: Vec<(String, &Value)> = before.iter().map(|item| (line(item, shape), item)).collect();
    let exported = unused.iter().map(|(line, _)| line.as_str()).collect::<Vec<_>>().join("\n");
    let mut after = Vec::new();
    for text in cell.lines().map(str::trim).filter(|text| !text.is_empty()) {
        let same = unused.iter().position(|(line, _)| line == text);
        match same.or_else(|| unused.iter().position(|(line, _)| cell::is_unedited(line, text))) {
            Some(at) => after.push(unused.remove(at).1.clone()),
            None => {
                cell::check_edit(&exported, text)?;
                let new = unless_placeholder(text).map(|text| item(text, shape)).transpose()?;
                // A link that is edited can keep a relation that came from an official list.
                let relation = new.as_ref().and_then(|it| it.get("relation"));
                let relation = relation.filter(|it| before.iter().all(|old| old.get("relation") != Some(it)));
                relation.and_then(Value::as_str).map(super::new_link::relation).transpose()?;
                after.extend(new);
            }
        }
    }
    Ok(after)
}

fn item(line: &str, shape: Shape) -> Result<Value, String> {
    let Shape::Items(names) = shape else { return Ok(line.into()) };
    let parts: Vec<String> = line.replace("\\|", "\0").split('|').map(|part| part.trim().replace('\0', "|")).collect();
    if parts.len() > names.len() {
        return Err(format!("a line has too many parts: expected {}", names.join(" | ")));
    }
    let field = |(name, text): (&&str, String)| {
        let value = match *name {
            "country" => country(&text).unwrap_or(text).into(),
            "kind" | "quality" | "relation" => word(&text).into(),
            "roles" => list(&text.replace(',', ";"), &|text| Some(word(text)), "a word")?,
            "record" => json!(typed::source_record(&text).map_err(|error| format!("`{text}`: {error}"))?),
            _ => text.into(),
        };
        Ok(((*name).to_owned(), value))
    };
    let fields = names.iter().zip(parts).filter(|(_, text)| unless_placeholder(text).is_some()).map(field);
    fields.collect::<Result<Map<_, _>, String>>().map(Value::from)
}

/// Values that are separated by semicolons or lines, or else by commas.
fn list(text: &str, read: &dyn Fn(&str) -> Option<String>, expected: &str) -> Result<Value, String> {
    let mut values: Vec<String> = Vec::new();
    for text in text.split([';', '\n']).filter_map(unless_placeholder) {
        let several = || text.split(',').map(|text| read(text.trim())).collect();
        let read = read(text).map(|value| vec![value]).or_else(several);
        for value in read.ok_or_else(|| format!("`{text}` is not {expected}"))? {
            if !values.contains(&value) {
                values.push(value);
            }
        }
    }
    Ok(values.into())
}

fn word(text: &str) -> String {
    text.to_lowercase().replace(' ', "_").replace("organisation", "organization")
}

fn country(text: &str) -> Option<String> {
    CountryCode::of_text(text).map(|code| code.as_str().to_owned())
}

fn date(text: &str, exported: &str, read_date: ReadDate<'_>) -> Option<String> {
    if let Ok(date) = text.parse::<DateRange>() {
        return Some(date.to_string());
    }
    let date = read_date(text)?.to_string();
    // A spreadsheet converts a month to its first day.
    Some(if date.strip_suffix("-01") == Some(exported) { exported.to_owned() } else { date })
}

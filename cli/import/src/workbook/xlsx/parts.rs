//! Finds the parts of a workbook: its sheets, its shared texts and its styles.

use std::collections::{HashMap, HashSet};
use std::path::Path;

use crate::error::ImportError;
use crate::input::{Archive, Input};
use crate::workbook::sheet::{SHEETS_MAX, SheetName, TOO_MANY_SHEETS, damaged, malformed};
use crate::xml::Document;

const RELATIONS: &str = "xl/_rels/workbook.xml.rels";

/// What the main part of a workbook says.
pub(super) struct Parts {
    /// Each with the name of its part.
    pub(super) sheets: Vec<(SheetName, String)>,
    pub(super) strings: String,
    pub(super) styles: String,
    pub(super) is_from_1904: bool,
    pub(super) is_calculated_on_loading: bool,
}

impl Parts {
    pub(super) fn read(path: &Path, archive: &Archive, workbook: Input) -> Result<Self, ImportError> {
        let mut parts = Self {
            sheets: Vec::new(),
            strings: "xl/sharedStrings.xml".to_owned(),
            styles: "xl/styles.xml".to_owned(),
            is_from_1904: false,
            // Every spreadsheet says how it has calculated, so a workbook that is silent comes from another program.
            is_calculated_on_loading: true,
        };
        let named = parts.read_workbook(path, Document::open(workbook)?)?;
        let targets = match Input::part(archive, RELATIONS)? {
            Some(relations) => parts.read_relations(Document::open(relations)?, &named)?,
            None => HashMap::new(),
        };
        let mut taken = HashSet::new();
        for (id, sheet) in named {
            let refused = |cause: &str| damaged(path, 1, &format!("the sheet `{}` {cause}", sheet.name));
            let part = targets.get(&id).filter(|part| archive.has(part)).ok_or_else(|| refused("is not in it"))?;
            if !taken.insert(part.to_ascii_lowercase()) {
                return Err(refused("is stored in the place of another"));
            }
            parts.sheets.push((sheet, part.clone()));
        }
        Ok(parts)
    }

    /// Returns the sheets, each with the id of its relation.
    fn read_workbook(&mut self, path: &Path, mut workbook: Document) -> Result<Vec<(String, SheetName)>, ImportError> {
        let mut named = Vec::new();
        while let Some(element) = workbook.next_element(&["sheets"])? {
            match element.name.as_str() {
                "workbookPr" => self.is_from_1904 = element.flag("date1904") == Some(true),
                "calcPr" => {
                    self.is_calculated_on_loading =
                        element.flag("fullCalcOnLoad") == Some(true) || element.flag("calcOnSave") == Some(false);
                }
                "sheet" if named.len() == SHEETS_MAX => return Err(malformed(path, 1, TOO_MANY_SHEETS)),
                "sheet" => {
                    let id = element.attribute("id").unwrap_or_default().to_owned();
                    let name = element.attribute("name").unwrap_or_default().to_owned();
                    let state = element.attribute("state");
                    // Excel names the modules of old macros in this way. They have no cells.
                    if !id.is_empty() || state != Some("veryHidden") {
                        named.push((id, SheetName { name, is_hidden: matches!(state, Some("hidden" | "veryHidden")) }));
                    }
                }
                other if workbook.around("sheets").is_some() || element.is_or_has("sheets") => {
                    return Err(damaged(path, 1, &format!("its list of sheets has the unknown element `{other}`")));
                }
                _ => {}
            }
        }
        Ok(named)
    }

    /// Returns the parts of the sheets, by the ids of their relations.
    fn read_relations(
        &mut self,
        mut relations: Document,
        sheets: &[(String, SheetName)],
    ) -> Result<HashMap<String, String>, ImportError> {
        let mut targets = HashMap::new();
        while let Some(element) = relations.next_element(&[])? {
            let Some((id, target)) = element.attribute("Id").zip(element.attribute("Target")) else { continue };
            match element.attribute("Type").and_then(|kind| kind.rsplit('/').next()) {
                _ if sheets.iter().any(|(named, _)| named == id) => {
                    if targets.insert(id.to_owned(), part_name(target)).is_some_and(|it| it != part_name(target)) {
                        return Err(damaged(relations.file(), 1, "a sheet is stored in two places"));
                    }
                }
                Some("sharedStrings") => self.strings = part_name(target),
                Some("styles") => self.styles = part_name(target),
                _ => {}
            }
        }
        Ok(targets)
    }
}

/// A target is relative to the workbook's own folder, unless it begins with a slash.
fn part_name(target: &str) -> String {
    let mut folders = if target.starts_with(['/', '\\']) { Vec::new() } else { vec!["xl"] };
    for step in target.split(['/', '\\']) {
        match step {
            "" | "." => {}
            ".." => drop(folders.pop()),
            _ => folders.push(step),
        }
    }
    folders.join("/")
}

//! What the sheets of an XLSX or XLS workbook share: styles and texts.

use std::collections::HashMap;

use super::cells::{Cell, RichText};
use super::number_format::NumberFormat;

/// The most items of each kind that are read. This is Excel's limit.
const STYLES_MAX: usize = 65_536;
/// Excel allows about 250.
const FORMATS_MAX: usize = 10_000;

#[derive(Default)]
pub(super) struct Styles {
    /// Whether each font strikes out.
    fonts: Vec<bool>,
    formats: HashMap<u16, NumberFormat>,
    /// The font and the number format of each style of cells.
    cells: Vec<(u16, u16)>,
    /// Whether days are counted from 1904, as old Macintosh versions did.
    pub(super) is_from_1904: bool,
}

impl Styles {
    pub(super) fn push_font(&mut self, is_struck: bool) {
        self.fonts.extend((self.fonts.len() < STYLES_MAX).then_some(is_struck));
    }

    pub(super) fn add_format(&mut self, id: u16, code: &str) {
        self.formats.extend((self.formats.len() < FORMATS_MAX).then(|| (id, NumberFormat::of(code))));
    }

    pub(super) fn push_style(&mut self, font: u16, format: u16) {
        self.formats.entry(format).or_insert_with(|| NumberFormat::built_in(format));
        self.cells.extend((self.cells.len() < STYLES_MAX).then_some((font, format)));
    }

    pub(super) fn strikes(&self, font: u16) -> bool {
        self.fonts.get(usize::from(font)).is_some_and(|is_struck| *is_struck)
    }

    /// A value as a cell of this style shows it. `None` if it is blank.
    pub(super) fn shown(&self, style: u16, value: &RichText) -> Option<Cell> {
        let Some((font, format)) = self.cells.get(usize::from(style)) else { return value.cell(false) };
        Some(self.formats.get(format)?.shown(value.cell(self.strikes(*font))?, self.is_from_1904))
    }
}

/// Texts that cells share, up to a size limit.
#[derive(Default)]
pub(super) struct SharedStrings {
    texts: Vec<RichText>,
    bytes: usize,
}

impl SharedStrings {
    /// The memory limit for a workbook's shared texts. Australia's list has 2 MiB.
    const MAX_BYTES: usize = 64 * 1024 * 1024;

    /// Adds a text, and returns whether there was room.
    #[must_use]
    pub(super) fn push(&mut self, text: RichText) -> bool {
        self.bytes += text.held_bytes();
        let has_room = self.bytes <= Self::MAX_BYTES;
        self.texts.extend(has_room.then_some(text));
        has_room
    }

    pub(super) fn get(&self, at: usize) -> Option<&RichText> {
        self.texts.get(at)
    }
}

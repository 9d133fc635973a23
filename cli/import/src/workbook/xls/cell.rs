//! Reads the records that are cells. Each begins with its row, its column and its style.

use super::record::{CONTINUE, Pieces, Record, Text, u16_at, u32_at};
use crate::workbook::cells::{Cell, RichText, Run, UnreadCause};
use crate::workbook::styles::{SharedStrings, Styles};
use crate::workbook::text_formula::tokens_give_text;

pub(super) const SHARED_TEXT: u16 = 0x00FD;
pub(super) const TEXT: u16 = 0x0204;
pub(super) const FORMATTED_TEXT: u16 = 0x00D6;
pub(super) const NUMBER: u16 = 0x0203;
pub(super) const SHORT_NUMBER: u16 = 0x027E;
pub(super) const SHORT_NUMBERS: u16 = 0x00BD;
pub(super) const FORMULA: u16 = 0x0006;
pub(super) const TEXT_OF_FORMULA: u16 = 0x0207;
pub(super) const TRUTH_VALUE: u16 = 0x0205;
/// The cells of versions before Excel 5, which have no place in a newer workbook.
const OLDER_CELLS: [u16; 7] = [0x0002, 0x0003, 0x0004, 0x0005, 0x0206, 0x0406, 0x007E];
const SHARED_FORMULA: u16 = 0x04BC;
/// A shared formula, an array or a table can stand between a formula and its text.
const BEFORE_TEXT: [u16; 4] = [SHARED_FORMULA, 0x0221, 0x0236, CONTINUE];

/// What the cells of a workbook refer to.
#[derive(Default)]
pub(super) struct Values {
    pub(super) strings: SharedStrings,
    pub(super) styles: Styles,
}

pub(super) fn is_cell(kind: u16) -> bool {
    let known = [SHARED_TEXT, TEXT, FORMATTED_TEXT, NUMBER, SHORT_NUMBER, SHORT_NUMBERS, FORMULA, TRUTH_VALUE];
    known.contains(&kind) || OLDER_CELLS.contains(&kind)
}

/// Whether the result of a formula is what a program writes that calculates nothing: 0, or an empty text.
pub(super) fn has_blank_result(formula: &[u8]) -> bool {
    matches!(formula.get(6..14), Some([0, 0, 0, 0, 0, 0, 0, 0] | [3, _, _, _, _, _, 0xFF, 0xFF]))
}

/// Whether the formula at this offset has the number 0 as its result, although it gives a text.
pub(super) fn has_zero_for_text(stream: &[u8], at: usize) -> bool {
    let Some(formula) = Record::at(stream, at).filter(|formula| formula.data.get(6..14) == Some(&[0; 8])) else {
        return false;
    };
    // The first cell of a shared formula has its tokens in the next record.
    let shared = Record::at(stream, formula.end).filter(|next| next.kind == SHARED_FORMULA);
    let tokens = shared.map_or_else(|| tokens_at(formula.data, 20), |shared| tokens_at(shared.data, 8));
    tokens.is_some_and(tokens_give_text)
}

/// The tokens of a formula, whose length stands at this offset.
fn tokens_at(data: &[u8], at: usize) -> Option<&[u8]> {
    data.get(at + 2..)?.get(..usize::from(u16_at(data, at)?))
}

impl Values {
    /// The cells in the record that begins at this offset, with their columns. `None` if the record is too short, or
    /// names a text that the workbook lacks. Unless the sheet `is_calculated`, a blank result is none.
    pub(super) fn cells(&self, stream: &[u8], at: usize, is_calculated: bool) -> Option<Vec<(usize, Cell)>> {
        let Record { kind, data, .. } = Record::at(stream, at)?;
        let first = usize::from(u16_at(data, 2)?);
        let value = match kind {
            SHARED_TEXT => self.strings.get(usize::try_from(u32_at(data, 6)?).ok()?)?.clone(),
            TEXT | FORMATTED_TEXT => self.text(stream, at, 6)?,
            NUMBER => number(f64_at(data, 6)?),
            SHORT_NUMBER => number(decode_rk(u32_at(data, 6)?)),
            SHORT_NUMBERS => {
                let mut cells = Vec::new();
                for (column, at) in (first..).zip((4..data.len().saturating_sub(2)).step_by(6)) {
                    let value = number(decode_rk(u32_at(data, at + 2)?));
                    cells.extend(self.styles.shown(u16_at(data, at)?, &value).map(|cell| (column, cell)));
                }
                return Some(cells);
            }
            TRUTH_VALUE if *data.get(7)? == 0 => Cell::of_boolean(*data.get(6)? != 0).into(),
            TRUTH_VALUE => Cell::of_error().into(),
            FORMULA if !is_calculated && has_blank_result(data) => Cell::of_formula("").into(),
            FORMULA => match *data.get(6..14)? {
                [0, .., 0xFF, 0xFF] => self.text_of_formula(stream, at).unwrap_or_else(|| Cell::of_formula("").into()),
                [1, _, value, .., 0xFF, 0xFF] => Cell::of_boolean(value != 0).into(),
                [2, .., 0xFF, 0xFF] => Cell::of_error().into(),
                [3, .., 0xFF, 0xFF] => RichText::of(&[]),
                [.., 0xFF, 0xFF] => unknown(),
                _ => number(f64_at(data, 6)?),
            },
            _ => unknown(),
        };
        Some(self.styles.shown(u16_at(data, 4)?, &value).map(|cell| (first, cell)).into_iter().collect())
    }

    /// The text in a record, after so many bytes.
    fn text(&self, stream: &[u8], at: usize, before: usize) -> Option<RichText> {
        let mut pieces = Pieces::of(stream, at);
        pieces.skip(before);
        let mut text = pieces.text()?;
        if let Some(count) = pieces.number().filter(|_| u16_at(stream, at) == Some(FORMATTED_TEXT)) {
            text.fonts = pieces.fonts(count);
        }
        Some(self.rich_text(&text))
    }

    /// It is in a record of its own, after the formula.
    fn text_of_formula(&self, stream: &[u8], formula_at: usize) -> Option<RichText> {
        let mut at = Record::at(stream, formula_at)?.end;
        loop {
            match Record::at(stream, at)? {
                Record { kind: TEXT_OF_FORMULA, .. } => return self.text(stream, at, 0),
                Record { kind, end, .. } if BEFORE_TEXT.contains(&kind) => at = end,
                _ => return None,
            }
        }
    }

    pub(super) fn rich_text(&self, text: &Text) -> RichText {
        let runs = text.runs().map(|(text, own)| (text, own.map(|number| self.styles.strikes(font(number)))));
        RichText::of(&runs.collect::<Vec<Run>>())
    }
}

fn number(value: f64) -> RichText {
    Cell::of_number(&value.to_string()).into()
}

fn unknown() -> RichText {
    Cell::of_unread("", UnreadCause::UnknownContent).into()
}

/// The place of a font among the fonts. No font has the number 4.
pub(super) fn font(number: u16) -> u16 {
    number - u16::from(number > 4)
}

fn f64_at(data: &[u8], at: usize) -> Option<f64> {
    data.get(at..)?.first_chunk().copied().map(f64::from_le_bytes)
}

/// Decodes an RK number: an integer or the upper half of a float, optionally divided by 100.
fn decode_rk(short: u32) -> f64 {
    let value = if short & 2 > 0 { f64::from(short as i32 >> 2) } else { f64::from_bits(u64::from(short & !3) << 32) };
    if short & 1 > 0 { value / 100.0 } else { value }
}

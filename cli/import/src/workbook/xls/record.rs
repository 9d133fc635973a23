//! The records of an old workbook, and the texts in them.

pub(super) const CONTINUE: u16 = 0x003C;

/// A record has up to 8 KiB. No text of a list continues over this many records.
const PIECES_MAX: usize = 16 * 1024;

pub(super) struct Record<'a> {
    pub(super) kind: u16,
    pub(super) data: &'a [u8],
    /// Where the next one begins.
    pub(super) end: usize,
}

impl<'a> Record<'a> {
    pub(super) fn at(stream: &'a [u8], at: usize) -> Option<Self> {
        let (kind, length) = (u16_at(stream, at)?, usize::from(u16_at(stream, at + 2)?));
        let end = at + 4 + length;
        Some(Self { kind, data: stream.get(at + 4..end)?, end })
    }
}

/// The data of a record, which may continue in the next records.
pub(super) struct Pieces<'a> {
    pieces: Vec<&'a [u8]>,
    at: usize,
}

impl<'a> Pieces<'a> {
    pub(super) fn of(stream: &'a [u8], at: usize) -> Self {
        let mut pieces = Vec::new();
        let mut next = Record::at(stream, at);
        while let Some(record) = next.filter(|_| pieces.len() < PIECES_MAX) {
            pieces.push(record.data);
            next = Record::at(stream, record.end).filter(|record| record.kind == CONTINUE);
        }
        Self { pieces, at: 0 }
    }

    /// The unread bytes of the current piece.
    fn rest(&mut self) -> Option<&'a [u8]> {
        while self.pieces.get(self.at)?.is_empty() {
            self.at += 1;
        }
        self.pieces.get(self.at).copied()
    }

    fn take(&mut self, most: usize) -> Option<&'a [u8]> {
        let rest = self.rest()?;
        let (taken, left) = rest.split_at(most.min(rest.len()));
        *self.pieces.get_mut(self.at)? = left;
        Some(taken)
    }

    fn byte(&mut self) -> Option<u8> {
        self.take(1)?.first().copied()
    }

    pub(super) fn number(&mut self) -> Option<u16> {
        Some(u16::from_le_bytes([self.byte()?, self.byte()?]))
    }

    pub(super) fn skip(&mut self, mut bytes: usize) {
        while bytes > 0
            && let Some(taken) = self.take(bytes)
        {
            bytes -= taken.len();
        }
    }

    /// Reads a text with its length before it, and skips its phonetic data.
    pub(super) fn text(&mut self) -> Option<Text> {
        const WIDE: u8 = 0x01;
        const PRONOUNCED: u8 = 0x04;
        const FORMATTED: u8 = 0x08;
        let length = self.number()?;
        let flags = self.byte()?;
        let formats = if flags & FORMATTED > 0 { self.number()? } else { 0 };
        let pronounced = if flags & PRONOUNCED > 0 {
            let (low, high) = (self.number()?, self.number()?);
            usize::from(low) | (usize::from(high) << 16)
        } else {
            0
        };
        let text = Text { units: self.letters(usize::from(length), flags & WIDE > 0)?, fonts: self.fonts(formats) };
        self.skip(pronounced);
        Some(text)
    }

    /// Reads a text whose length is one byte.
    pub(super) fn short_text(&mut self) -> Option<String> {
        let (length, is_wide) = (self.byte()?, self.byte()? & 1 == 1);
        Some(String::from_utf16_lossy(&self.letters(usize::from(length), is_wide)?))
    }

    pub(super) fn fonts(&mut self, count: u16) -> Vec<(u16, u16)> {
        (0..count).map_while(|_| self.number().zip(self.number())).collect()
    }

    /// Reads this many letters of one or two bytes. If they continue in another record, its first byte gives their width.
    fn letters(&mut self, count: usize, mut is_wide: bool) -> Option<Vec<u16>> {
        let mut units: Vec<u16> = Vec::new();
        while units.len() < count {
            if self.pieces.get(self.at)?.is_empty() {
                is_wide = self.byte()? & 1 == 1;
            }
            let size = if is_wide { 2 } else { 1 };
            let taken = self.take((count - units.len()) * size)?;
            units.extend(taken.chunks(size).map(|unit| match unit {
                [low, high] => u16::from_le_bytes([*low, *high]),
                _ => unit.first().copied().map_or(0, u16::from),
            }));
        }
        Some(units)
    }
}

/// A text, and the places in it at which a font begins.
pub(super) struct Text {
    units: Vec<u16>,
    pub(super) fonts: Vec<(u16, u16)>,
}

impl Text {
    pub(super) fn whole(&self) -> String {
        String::from_utf16_lossy(&self.units)
    }

    /// Its parts, each with its font. The first has that of the cell.
    pub(super) fn runs(&self) -> impl Iterator<Item = (String, Option<u16>)> {
        let (mut start, mut font) = (0, None);
        self.fonts.iter().copied().chain([(u16::MAX, 0)]).map(move |(at, next)| {
            let end = usize::from(at).clamp(start, self.units.len());
            let units = self.units.get(std::mem::replace(&mut start, end)..end).unwrap_or_default();
            (String::from_utf16_lossy(units), font.replace(next))
        })
    }
}

pub(super) fn u16_at(bytes: &[u8], at: usize) -> Option<u16> {
    bytes.get(at..)?.first_chunk().copied().map(u16::from_le_bytes)
}

pub(super) fn u32_at(bytes: &[u8], at: usize) -> Option<u32> {
    bytes.get(at..)?.first_chunk().copied().map(u32::from_le_bytes)
}

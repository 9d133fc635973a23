//! The picture beside the coalition's name.

use crate::svg::{self, SvgRefusal};

/// Equal seats at a round table, as an element for a page.
pub const DEFAULT_EMBLEM_ELEMENT: &str = include_str!("../assets/emblem.svg");

const PNG_SIGNATURE: &[u8] = b"\x89PNG\r\n\x1a\n";
/// The length and name of a PNG's first chunk, which begins with the width and the height.
const PNG_HEADER: &[u8] = b"\0\0\0\x0dIHDR";
const PNG_END: &[u8] = b"IEND\xae\x42\x60\x82";
const SVG: &str = "image/svg+xml";

/// A PNG or SVG picture that was checked.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Emblem {
    media_type: &'static str,
    bytes: Vec<u8>,
}

/// Why a file cannot be the emblem.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum EmblemError {
    /// More than [`Emblem::MAX_BYTES`].
    #[error("the emblem is larger than {} KiB: export it at a smaller size", Emblem::MAX_BYTES / 1024)]
    TooLarge,
    /// A side is empty, or longer than [`Emblem::MAX_SIDE_PIXELS`].
    #[error("the emblem has {width} by {height} pixels: export it with 1 to {} on each side", Emblem::MAX_SIDE_PIXELS)]
    Dimensions {
        /// In pixels.
        width: u32,
        /// In pixels.
        height: u32,
    },
    /// Another format, or a file that was cut short.
    #[error("the emblem is not a complete PNG or SVG picture: export it again as one of these")]
    NotAPicture,
    /// The SVG can do more than draw.
    #[error("the emblem contains a script or other active content ({found:?}): export it as plain SVG or as PNG")]
    Active {
        /// The name of the element, attribute or declaration.
        found: String,
    },
    /// The SVG links to something, or needs another file.
    #[error("the emblem refers to something outside its file: embed it, or export the emblem as PNG")]
    External,
}

impl Emblem {
    /// The largest file.
    pub const MAX_BYTES: usize = 512 * 1024;
    /// The longest side of a PNG.
    pub const MAX_SIDE_PIXELS: u32 = 4096;
    /// The `Content-Security-Policy` to serve it with.
    ///
    /// INVARIANT: no script runs, even in a file that passed the check and is opened as a page of its own.
    pub const POLICY: &'static str =
        "default-src 'none'; style-src 'unsafe-inline'; img-src data:; frame-ancestors 'none'; sandbox";

    /// Checks the content of a file.
    ///
    /// # Errors
    /// It is too large, is no PNG or SVG, or is an SVG that does more than draw.
    pub fn read(bytes: Vec<u8>) -> Result<Self, EmblemError> {
        if bytes.len() > Self::MAX_BYTES {
            return Err(EmblemError::TooLarge);
        }
        if let Some(chunks) = bytes.strip_prefix(PNG_SIGNATURE) {
            let [width, height] = png_dimensions(chunks).ok_or(EmblemError::NotAPicture)?;
            if [width, height].iter().any(|side| !(1..=Self::MAX_SIDE_PIXELS).contains(side)) {
                return Err(EmblemError::Dimensions { width, height });
            }
            return Ok(Self { media_type: "image/png", bytes });
        }
        let text = std::str::from_utf8(&bytes).map_err(|_| EmblemError::NotAPicture)?;
        svg::check(text).map_err(|refused| match refused {
            SvgRefusal::Malformed => EmblemError::NotAPicture,
            SvgRefusal::Active(found) => EmblemError::Active { found: found.chars().take(40).collect() },
            SvgRefusal::External => EmblemError::External,
        })?;
        Ok(Self { media_type: SVG, bytes })
    }

    /// Its `Content-Type`.
    pub fn media_type(&self) -> &'static str {
        self.media_type
    }

    /// The file.
    pub fn bytes(&self) -> &[u8] {
        &self.bytes
    }
}

impl Default for Emblem {
    fn default() -> Self {
        let file = DEFAULT_EMBLEM_ELEMENT.replacen("<svg", &format!("<svg xmlns=\"{}\"", svg::NAMESPACE), 1);
        Self { media_type: SVG, bytes: file.into_bytes() }
    }
}

fn png_dimensions(chunks: &[u8]) -> Option<[u32; 2]> {
    let (width, rest) = chunks.strip_suffix(PNG_END)?.strip_prefix(PNG_HEADER)?.split_first_chunk()?;
    Some([u32::from_be_bytes(*width), u32::from_be_bytes(*rest.first_chunk()?)])
}

#[cfg(test)]
mod tests {
    use super::*;

    fn svg(inner: &str) -> Result<Emblem, EmblemError> {
        Emblem::read(format!("<svg xmlns='{}'>{inner}</svg>", svg::NAMESPACE).into_bytes())
    }

    fn png(side: u32) -> Vec<u8> {
        [PNG_SIGNATURE, PNG_HEADER, &side.to_be_bytes(), &side.to_be_bytes(), &[0; 13], PNG_END].concat()
    }

    #[test]
    fn pictures_as_drawing_programs_save_them_are_accepted() {
        assert_eq!(Emblem::read(Emblem::default().bytes), Ok(Emblem::default()));
        assert_eq!(Emblem::read(png(96)).unwrap().media_type(), "image/png");
        let saved = "\u{FEFF}<?xml version=\"1.0\"?>\n<!-- <script> -->\n<!DOCTYPE svg PUBLIC \"-//W3C//DTD SVG 1.1//EN\" \"svg11.dtd\">\n\
                     <svg\n xmlns = \"http://www.w3.org/2000/svg\"><style><![CDATA[ g > a { fill: red } ]]></style>\
                     <use xlink:href=\"#a\" id=\"a > b\" /><image href=\"data:image/png;base64,AA\"/></svg>\n";
        assert_eq!(Emblem::read(saved.into()).unwrap().media_type(), SVG);
    }

    #[test]
    fn an_emblem_with_a_script_is_refused() {
        for inner in [
            "<script>1</script>",
            "<x:SCRIPT/>",
            "<g id='>' onload='1'/>",
            "<foreignObject/>",
            "<set attributeName='href' to='javascript:1'/>",
            "<?xml-stylesheet href='a.xsl'?>",
            "<!DOCTYPE svg [<!ENTITY a 'b'>]>",
        ] {
            assert!(matches!(svg(inner), Err(EmblemError::Active { .. })), "{inner}");
        }
        for inner in ["<a xlink:href='javascript:1'/>", "<image href='other.png'/>"] {
            assert_eq!(svg(inner), Err(EmblemError::External), "{inner}");
        }
    }

    #[test]
    fn a_script_cannot_be_hidden_from_the_check() {
        let root = format!("<svg xmlns='{}'>", svg::NAMESPACE);
        // What looks like the start of a comment is part of a quoted name.
        let quoted = format!("<!DOCTYPE svg SYSTEM '><!--'>{root}<script>1</script><![CDATA[ -->{root}]]></svg>");
        assert_eq!(Emblem::read(quoted.into()), Err(EmblemError::Active { found: "script".to_owned() }));
        let encoded = format!("<?xml version='1.0' encoding='ISO-2022-JP'?>{root}<scr\u{1b}(Bipt/></svg>");
        assert_eq!(Emblem::read(encoded.into()), Err(EmblemError::NotAPicture));
    }

    #[test]
    fn other_files_are_refused() {
        let cut = png(96)[..30].to_vec();
        let unclosed = format!("<svg xmlns='{}'><g>", svg::NAMESPACE).into_bytes();
        for file in [Vec::new(), b"\xff\xd8\xff".to_vec(), b"<html></html>".to_vec(), b"<svg/>".to_vec(), unclosed, cut]
        {
            assert_eq!(Emblem::read(file), Err(EmblemError::NotAPicture));
        }
        assert_eq!(Emblem::read(png(5000)), Err(EmblemError::Dimensions { width: 5000, height: 5000 }));
        assert_eq!(Emblem::read(vec![0; Emblem::MAX_BYTES + 1]), Err(EmblemError::TooLarge));
    }
}

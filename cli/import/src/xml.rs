//! Reads XML record by record, with only one in memory. Limits its size, depth and entities.

use std::borrow::Cow;
use std::io::{self, BufRead};
use std::path::{Path, PathBuf};

use quick_xml::XmlVersion;
use quick_xml::escape::resolve_predefined_entity;
use quick_xml::events::{BytesStart, Event};
use quick_xml::reader::Reader;

use crate::element::Element;
use crate::error::{EncodingProblem, ImportError};
use crate::input::{Input, MeteredReader};
use crate::text::NotText;

/// The largest record: real ones stay below 1 MiB.
const RECORD_MAX_BYTES: u64 = 8 * 1024 * 1024;
/// The memory limit for a record. Small elements need far more memory than their text.
const RECORD_MAX_HELD_BYTES: usize = 64 * 1024 * 1024;
/// The most attributes of an element. Each is compared with all others.
const MAX_ATTRIBUTES: usize = 200;
/// The deepest record.
const MAX_DEPTH: usize = 64;

/// The root element is within this many bytes.
const START_BYTES: usize = 4096;

const CUT_SHORT: &str = "the file ends in the middle of a record: it is cut short; download it again";

/// A document that is read element by element.
pub(crate) struct Document {
    file: PathBuf,
    reader: Reader<MeteredReader<Box<dyn BufRead>>>,
    buffer: Vec<u8>,
    /// The root, without its contents.
    root: Element,
    /// The elements around the next record, without their contents. `None` after the root has ended.
    around: Option<Vec<Element>>,
    /// See [`Self::with_mixed`].
    mixed: &'static [&'static str],
    keeps_lines: bool,
}

impl Document {
    /// Reads up to the root element.
    pub(crate) fn open(input: Input) -> Result<Self, ImportError> {
        let file = input.path().to_owned();
        let mut reader = Reader::from_reader(MeteredReader::new(input.into_reader()));
        reader.config_mut().expand_empty_elements = true;
        let mut document = Self {
            file,
            reader,
            buffer: Vec::new(),
            root: Element::default(),
            around: Some(Vec::new()),
            mixed: &[],
            keeps_lines: false,
        };
        document.root = loop {
            match document.next()? {
                Piece::Start(root) => break root,
                Piece::End | Piece::Eof => return Err(document.malformed("no element in it: expected XML")),
                Piece::Text(text) if text.trim().is_empty() => {}
                Piece::Text(_) => return Err(document.malformed("text before the first element: expected XML")),
            }
        };
        Ok(document)
    }

    /// In these elements, as in `a <span>long</span> word`, each text becomes a child without a name, so that the order stays.
    pub(crate) fn with_mixed(self, mixed: &'static [&'static str]) -> Self {
        Self { mixed, ..self }
    }

    /// A text that is only a line end stays one, and does not become a space.
    pub(crate) fn keeping_lines(self) -> Self {
        Self { keeps_lines: true, ..self }
    }

    /// The innermost element with this name around the last record, without its contents.
    pub(crate) fn around(&self, name: &str) -> Option<&Element> {
        self.around.as_ref()?.iter().rfind(|element| element.name == name)
    }

    /// The root with its attributes, without its contents.
    pub(crate) fn root(&self) -> &Element {
        &self.root
    }

    pub(crate) fn file(&self) -> &Path {
        &self.file
    }

    /// The next whole child of the root, or of an element whose name is in `within`. `None` at the end.
    pub(crate) fn next_element(&mut self, within: &[&str]) -> Result<Option<Element>, ImportError> {
        self.next_part(within, |_, _| true)
    }

    /// Like [`Self::next_element`], but keeps only the children that `wants` accepts, by the names of element and child. This is several
    /// times faster, for a first pass over a file.
    pub(crate) fn next_part(
        &mut self,
        within: &[&str],
        wants: fn(&str, &str) -> bool,
    ) -> Result<Option<Element>, ImportError> {
        while self.around.is_some() {
            match self.next()? {
                Piece::Start(element) if within.contains(&element.name.as_str()) => {
                    self.around.get_or_insert_default().push(element);
                }
                Piece::Start(element) => return self.rest_of(element, wants).map(Some),
                Piece::End => {
                    if self.around.as_mut().is_none_or(|around| around.pop().is_none()) {
                        self.around = None;
                        self.read_to_end()?;
                    }
                }
                Piece::Text(_) => {}
                Piece::Eof => {
                    return Err(
                        self.malformed("the file ends before the list does: it is cut short; download it again")
                    );
                }
            }
        }
        Ok(None)
    }

    /// A packed file has its checksum at its end. And of two joined documents, the second must not be lost.
    fn read_to_end(&mut self) -> Result<(), ImportError> {
        loop {
            match self.next()? {
                Piece::Eof => return Ok(()),
                Piece::Text(_) => {}
                Piece::Start(_) | Piece::End => return Err(self.malformed("a second document follows: expected one")),
            }
        }
    }

    fn rest_of(&mut self, root: Element, wants: fn(&str, &str) -> bool) -> Result<Element, ImportError> {
        let mut open = vec![root];
        let mut held = 0;
        loop {
            if held > RECORD_MAX_HELD_BYTES {
                return Err(self.malformed("more elements in one record than any list has"));
            }
            match self.next_of_record()? {
                Piece::Start(element) if matches!(&*open, [root] if !wants(&root.name, &element.name)) => {
                    self.skip_element()?;
                }
                Piece::Start(element) if open.len() < MAX_DEPTH => {
                    held += element.held_bytes();
                    open.push(element);
                }
                Piece::Start(_) => {
                    return Err(self.malformed(&format!("more than {MAX_DEPTH} elements in one another")));
                }
                Piece::Text(text) => match open.last_mut() {
                    Some(element) if self.mixed.contains(&element.name.as_str()) => {
                        let mut part = Element::new("", element.line);
                        part.push_text(text);
                        held += part.held_bytes();
                        element.push_child(part);
                    }
                    Some(element) => element.push_text(text),
                    None => {}
                },
                Piece::End => match (open.pop().map(Element::ended), open.last_mut()) {
                    (Some(done), Some(parent)) => parent.push_child(done),
                    (Some(done), None) if done.place_bytes() > RECORD_MAX_HELD_BYTES => {
                        return Err(self.malformed("longer names of elements than any list has"));
                    }
                    (Some(done), None) => return Ok(done),
                    (None, _) => return Err(self.malformed("an element ends that did not begin")),
                },
                Piece::Eof => return Err(self.malformed(CUT_SHORT)),
            }
        }
    }

    /// Reads to the end of the element that has just begun, and keeps nothing.
    fn skip_element(&mut self) -> Result<(), ImportError> {
        let mut open = 1;
        while open > 0 {
            self.buffer.clear();
            let line = self.reader.get_mut().line();
            match self.reader.read_event_into(&mut self.buffer) {
                Ok(Event::Start(_)) => open += 1,
                Ok(Event::End(_)) => open -= 1,
                Ok(Event::Eof) => return Err(self.malformed(CUT_SHORT)),
                Ok(_) => {}
                Err(error) => return Err(failure(&self.file, line, &error)),
            }
        }
        Ok(())
    }

    fn next(&mut self) -> Result<Piece, ImportError> {
        self.reader.get_mut().allow(RECORD_MAX_BYTES);
        self.next_of_record()
    }

    fn next_of_record(&mut self) -> Result<Piece, ImportError> {
        loop {
            self.buffer.clear();
            let line = self.reader.get_mut().line();
            let event = match self.reader.read_event_into(&mut self.buffer) {
                Ok(event) => event,
                Err(error) => return Err(failure(&self.file, line, &error)),
            };
            let problem = match event {
                Event::Start(start) => match element(&start, line) {
                    Ok(element) => return Ok(Piece::Start(element)),
                    Err(problem) => problem,
                },
                Event::End(_) => return Ok(Piece::End),
                Event::Eof => return Ok(Piece::Eof),
                // Most texts are white space between elements. Do not allocate a string for them.
                Event::Text(text) if text.bytes().all(|byte| byte.is_ascii_whitespace()) => {
                    let is_line_end = self.keeps_lines && text.contains('\n');
                    return Ok(Piece::Text(Cow::Borrowed(if is_line_end { "\n" } else { " " })));
                }
                Event::Text(text) => return Ok(Piece::Text(text.xml10_content().into_owned().into())),
                Event::CData(text) => return Ok(Piece::Text(text.xml10_content().into_owned().into())),
                Event::GeneralRef(reference) => match reference.resolve_char_ref() {
                    Ok(Some(c)) => return Ok(Piece::Text(c.to_string().into())),
                    Ok(None) => match resolve_predefined_entity(&reference) {
                        Some(text) => return Ok(Piece::Text(text.into())),
                        None => format!("entity `&{};`: no list defines entities of its own", &*reference),
                    },
                    Err(error) => error.to_string(),
                },
                // Ignore the document type, because its entities could expand without limit.
                Event::Decl(_) | Event::DocType(_) | Event::Comment(_) | Event::PI(_) | Event::Empty(_) => continue,
            };
            return Err(ImportError::Malformed { file: self.file.clone(), line, record: None, problem });
        }
    }

    /// An error for an invalid record.
    pub(crate) fn malformed_at(&self, record: &Element, problem: String) -> ImportError {
        ImportError::Malformed { file: self.file.clone(), line: record.line, record: None, problem }
    }

    fn malformed(&mut self, problem: &str) -> ImportError {
        let line = self.reader.get_mut().line();
        ImportError::Malformed { file: self.file.clone(), line, record: None, problem: problem.to_owned() }
    }
}

/// Whether a file with these first bytes has a root element with this local name.
pub(crate) fn has_root(start: &[u8], name: &str) -> bool {
    root(start).is_some_and(|root| root == name)
}

/// The local name of the root element, from the first bytes of a file.
pub(crate) fn root(start: &[u8]) -> Option<String> {
    let start = start.get(..START_BYTES).unwrap_or(start);
    let start = String::from_utf8_lossy(start);
    if !start.trim_start().starts_with('<') {
        return None;
    }
    let tag = start.split('<').skip(1).find(|tag| !tag.starts_with(['?', '!']))?;
    let root = tag.split(|c: char| c.is_whitespace() || c == '>' || c == '/').next()?;
    root.rsplit(':').next().filter(|root| !root.is_empty()).map(str::to_owned)
}

enum Piece {
    Start(Element),
    Text(Cow<'static, str>),
    End,
    Eof,
}

fn element(start: &BytesStart<'_>, line: u64) -> Result<Element, String> {
    let mut element = Element::new(start.local_name().as_ref(), line);
    for (n, attribute) in start.attributes().enumerate() {
        if n == MAX_ATTRIBUTES {
            return Err(format!("more than {MAX_ATTRIBUTES} attributes in one element"));
        }
        let attribute = attribute.map_err(|error| error.to_string())?;
        if attribute.key.as_namespace_binding().is_some() {
            continue;
        }
        let value = attribute.normalized_value(XmlVersion::Explicit1_0).map_err(|error| error.to_string())?;
        element.push_attribute(attribute.key.local_name().as_ref(), &value);
    }
    Ok(element)
}

fn failure(file: &Path, line: u64, error: &quick_xml::Error) -> ImportError {
    let problem = match error {
        quick_xml::Error::Io(source) if let Some(problem) = NotText::of(source) => {
            return ImportError::Encoding { file: file.to_owned(), problem: EncodingProblem::NotText(problem) };
        }
        quick_xml::Error::Io(source) if source.kind() == io::ErrorKind::FileTooLarge => {
            format!("a record of more than {RECORD_MAX_BYTES} bytes: no list has one")
        }
        other => format!("{other}: not well-formed XML, or cut short; download it again"),
    };
    ImportError::Malformed { file: file.to_owned(), line, record: None, problem }
}

#[cfg(test)]
mod tests;

//! A warning in a box: `parts/caution.html`.

use super::table::Cell;

#[derive(Debug)]
pub(crate) struct Caution {
    pub(crate) heading: Cell,
    /// Whole sentences, each with a link to what they are about.
    pub(crate) details: Vec<(String, Option<Cell>)>,
}

impl Caution {
    pub(crate) fn sentences(&self) -> impl Iterator<Item = &str> {
        self.details.iter().map(|(sentence, _)| sentence.as_str())
    }
}

impl<T: Into<Cell>> From<T> for Caution {
    fn from(heading: T) -> Self {
        Self { heading: heading.into(), details: Vec::new() }
    }
}

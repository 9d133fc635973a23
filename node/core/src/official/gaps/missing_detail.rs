//! A detail in which a source and an entry's text differ.

crate::values::code::codes! {
    /// Each `text` is the detail as a person would read it.
    #[derive(PartialOrd, Ord)]
    pub enum MissingDetail {
        Name = "NAME" { text: String },
        BirthDate = "BIRTH_DATE" { text: String },
        Nationality = "NATIONALITY" { text: String },
        Identifier = "IDENTIFIER" { text: String },
        Address = "ADDRESS" { text: String },
        Reasons = "REASONS" { text: String },
        BirthPlace = "BIRTH_PLACE" { text: String },
        Remark = "REMARK" { text: String },
        Link = "LINK" { text: String },
        Position = "POSITION" { text: String },
        /// A name that the entry has only as a weak alias.
        StrongName = "STRONG_NAME" { text: String },
        /// All measures of a member on the entry, beside all its records.
        Measures = "MEASURES" { text: String },
    }
}

impl MissingDetail {
    /// The English name of its kind, and its text. The name is part of the gap's id, so it never changes.
    pub(super) fn parts(&self) -> (&'static str, &str) {
        match self {
            Self::Name { text } => ("name", text),
            Self::BirthDate { text } => ("birth date", text),
            Self::Nationality { text } => ("nationality", text),
            Self::Identifier { text } => ("identifier", text),
            Self::Address { text } => ("address", text),
            Self::Reasons { text } => ("reasons", text),
            Self::BirthPlace { text } => ("birth place", text),
            Self::Remark { text } => ("remark", text),
            Self::Link { text } => ("link", text),
            Self::Position { text } => ("position", text),
            Self::StrongName { text } => ("strong name", text),
            Self::Measures { text } => ("measures", text),
        }
    }
}

impl std::fmt::Display for MissingDetail {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        let (name, text) = self.parts();
        write!(f, "{name}: {text}")
    }
}

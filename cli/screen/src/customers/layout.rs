//! What each column of a table has, as types. Rows are read by this alone, and a header only names a hit's place.
//!
//! INVARIANT: only a [`ColumnMeaning::Declared`] column can exclude a subject or carry a dismissal. Every other column is
//! searched as a text, whatever else is done with it.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use comity_import::DayOrder;

use crate::cell::ColumnName;
use crate::customer_field::CustomerField as Field;
use crate::party::PartyField;

#[derive(Debug, Default)]
pub(super) struct Layout {
    /// By their positions in a row.
    pub(super) columns: BTreeMap<usize, LayoutColumn>,
    /// The first one gives the row its name.
    pub(super) parties: Vec<PartyColumns>,
    /// The columns whose first filled cell the answer repeats as its `id`.
    pub(super) ids: Vec<usize>,
    /// The lines of one text, such as `Details 1` and `Details 2`.
    pub(super) numbered: Vec<(Vec<usize>, Arc<ColumnName>)>,
    /// The parts of a further person's name, such as `Spouse First Name` and `Spouse Last Name`.
    pub(super) name_parts: BTreeSet<Vec<usize>>,
}

#[derive(Debug)]
pub(super) struct LayoutColumn {
    pub(super) name: Arc<ColumnName>,
    pub(super) content: ColumnMeaning,
    /// The positions among the parties of those whose data it may have.
    pub(super) owners: Vec<usize>,
    /// Whether it names no role, so that its values go to the row's first party if no owner is named.
    pub(super) is_bare: bool,
    /// Set for an account that may be somebody else's than its owner's, such as the payer's beside the payee's name.
    pub(super) is_owner_unsure: bool,
    /// The order of day and month in its dates, where that is known.
    pub(super) day_order: Option<DayOrder>,
    pub(super) suggested: SuggestedSearches,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum ColumnMeaning {
    /// A map or comity's own name says what it has, and whose that is.
    Declared(Field),
    Guessed(Field),
    Unknown,
}

/// The further ways in which the cells of a column are searched.
#[derive(Debug, Clone, Copy, Default)]
pub(super) struct SuggestedSearches {
    pub(super) names: bool,
    /// Each cell is the name of a ship or an aircraft.
    pub(super) craft: bool,
    /// A cell may have the name of a ship, perhaps with more.
    pub(super) ships: bool,
    pub(super) former_surnames: bool,
}

/// The columns of one party's name.
#[derive(Debug)]
pub(super) struct PartyColumns {
    /// The field of its first column, which has its role.
    pub(super) of: PartyField,
    /// From left to right.
    pub(super) names: Vec<NameColumn>,
    /// Whether all of them are declared. Otherwise nothing excludes a subject that has this name.
    pub(super) is_declared: bool,
}

#[derive(Debug, Clone, Copy)]
pub(super) struct NameColumn {
    pub(super) at: usize,
    pub(super) field: Field,
    /// The number of `First name 2`, which need not be that of a party.
    pub(super) suffix: Option<u8>,
}

impl ColumnMeaning {
    pub(super) fn field(self) -> Option<Field> {
        match self {
            Self::Declared(field) | Self::Guessed(field) => Some(field),
            Self::Unknown => None,
        }
    }

    pub(super) fn is_declared(self) -> bool {
        matches!(self, Self::Declared(_))
    }

    /// Whether its cells may have anything. A map that says so takes no way of searching them away.
    pub(super) fn is_free_text(self) -> bool {
        matches!(self, Self::Unknown | Self::Declared(Field::Text | Field::Varies))
    }
}

impl Layout {
    /// A cell beyond the last header has unknown content.
    pub(super) fn content(&self, at: usize) -> ColumnMeaning {
        self.columns.get(&at).map_or(ColumnMeaning::Unknown, |column| column.content)
    }

    pub(super) fn column_name(&self, at: usize) -> Arc<ColumnName> {
        let unnamed = || Arc::new(ColumnName { column: comity_import::letters(at), header: String::new() });
        self.columns.get(&at).map_or_else(unnamed, |column| Arc::clone(&column.name))
    }

    /// The positions of all columns of the parties' names.
    pub(super) fn names(&self) -> impl Iterator<Item = usize> {
        self.parties.iter().flat_map(|party| &party.names).map(|name| name.at)
    }

    pub(super) fn with_field(&self, field: Field) -> impl Iterator<Item = (usize, &LayoutColumn)> {
        let columns = self.columns.iter().filter(move |(_, column)| column.content.field() == Some(field));
        columns.map(|(at, column)| (*at, column))
    }
}

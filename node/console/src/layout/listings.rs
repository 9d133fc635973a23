//! Makes the lists of a page from the values after its `?`.

use crate::layout::parts::{Listing, Table};
use crate::server::request_context::RequestContext;

impl RequestContext {
    /// A list that sorts, filters and counts. `table` has all rows.
    pub(crate) fn listing(&self, table: Table) -> Listing {
        self.named_listing("", table)
    }

    /// A further list of the same page, with a filter and an order of its own.
    pub(crate) fn named_listing(&self, key: &'static str, table: Table) -> Listing {
        Listing::new(self.language, key, &self.path, &self.query, &self.query_with_texts, table)
    }

    /// Whether the person has filtered or sorted the list with this key.
    pub(crate) fn is_filtered_or_sorted(&self, key: &str) -> bool {
        Listing::is_filtered_or_sorted(key, &self.query)
    }
}

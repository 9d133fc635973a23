//! The console: pages in which the people of a ministry propose, approve, vote and audit, over their own connection to their node.
//!
//! It is a client like the command line, based on `comity-client` and the types of core. It has no rules and no store: the node
//! decides who may do what. Nothing of a page is kept after it was shown, except which items of a batch a person has
//! opened and excluded (`approvals/reviews.rs`).
//!
//! # How to add a page
//!
//! 1. Open the file of its subject in `src/pages/`. `pages/approvals.rs` has a list, a page and a form to copy. Add a row to `PAGES`: address,
//!    the call that the page always needs (`Rpc::named`), which decides its roles, and its functions. No other file changes.
//! 2. `show` receives a [`RequestContext`](server::request_context::RequestContext). `context.node()` is the connection as this person. Use `?` after each call: errors are shown in
//!    words. Return `PageContent::new(title, marking, &template)`. The template only has the content; `layout/frame.rs` adds the rest.
//! 3. Put texts into `texts!` in the same file, English and French on one line. `{{ }}` escapes everything and makes invisible characters
//!    visible. Use `|safe` only for the markup of `comity_design`. Texts that several pages of a subject share are in its `words.rs`.
//! 4. Use the parts in `layout/parts.rs`, which `node/design/README.md` lists with the classes. A list is `context.listing(table)`:
//!    `{% let listing = &approvals %}{% include "parts/listing.html" %}`.
//! 5. A form begins with `{% include "parts/form.html" %}` and ends with `</form>`. Make its fields with `context.field(…)` and
//!    `context.choices(…)`, and give them the names of the request's fields. Then typed text and errors are shown again without further code.
//! 6. `send` reads `context.typed(…)`, makes its call on `context.node()`, which carries the form's request id, and returns `Done::new(address, sentence)`. It only runs for a
//!    form that was made for this page, session and person. A form that is sent twice is carried out once.
//! 7. For a table that can be saved, `show` first returns `table.saved(context, "name")` if that is something, and shows `table.save(context)`.
//! 8. If the node has a task for it, `pages/tasks/sentence.rs` links to the page.
//!
//! `cargo test --workspace console:: -- --include-ignored` visits every page of the table as every role, and checks it
//! in a browser.

mod approvals;
mod language;
mod layout;
mod list;
mod messages;
mod pages;
mod personal_data;
mod records;
mod server;
mod sharing;
mod tour;

pub use comity_design::Emblem;

pub use crate::language::Language;
pub use crate::layout::emblem_file::read_emblem;
pub use crate::layout::page::Page;
pub use crate::pages::all as pages;
pub use crate::pages::approvals::cautions::Warnings;
pub use crate::personal_data::applicant_copy::applicant_copy;
pub use crate::server::admission::{Admission, NotAdmitted};
pub use crate::server::console::{Console, ConsoleSettings, Links, pages_for_node};
pub use crate::server::guard::chosen_role;
pub use crate::server::link_file::Link;
pub use crate::server::person::{CALLING, Person};
pub use crate::sharing::permission::{Permission, Records};
pub use crate::tour::tour_stops::{Arrival, BankHit, BankResult, Detour, Scene, Tour, TourRequest};

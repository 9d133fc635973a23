//! Parts that several pages use. Each has a template in `templates/parts`, which a page includes: `{% let field = &reason %}{% include
//! "parts/field.html" %}`.

mod actions;
mod caution;
mod change;
mod complete_form;
mod confirm;
mod field;
mod form;
mod listing;
mod next_page;
mod run;
mod search;
mod section;
mod sort_key;
mod stages;
mod table;
mod task_list;
mod timeline;
mod words;

pub(crate) use self::actions::Actions;
pub(crate) use self::caution::Caution;
pub(crate) use self::change::{Change, Row};
pub(crate) use self::complete_form::{CompleteForm, FormPage};
pub(crate) use self::confirm::{AlternativeSubmit, Confirm};
pub(crate) use self::field::{Choice, Choices, Field, field_id};
pub(crate) use self::form::Form;
pub(crate) use self::listing::Listing;
pub(crate) use self::next_page::NextPage;
pub(crate) use self::run::Run;
pub(crate) use self::search::Search;
pub(crate) use self::section::{Item, Section};
pub(crate) use self::stages::{Progress, Stage, Stages};
pub(crate) use self::table::{Cell, Fact, Table, Tone, facts_of};
pub(crate) use self::task_list::TaskRow;
pub(crate) use self::timeline::Event;

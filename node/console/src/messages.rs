//! The sentences for errors, refusals and warnings.
//! It uses `language`.

pub(crate) mod field_problem;
pub(crate) mod node_warning;
pub(crate) mod problem;
pub(crate) mod refusals;
#[cfg(test)]
mod task_page_tests;
#[cfg(test)]
mod troubleshooting_tests;
pub(crate) mod unverified;

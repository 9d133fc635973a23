//! Takes a request from the browser to the function of its page: who asks, their session, and what they may open.
//! It mainly uses `language`, `messages`, `layout` and `tour`.

pub(crate) mod admission;
pub(crate) mod answer;
pub(crate) mod console;
pub(crate) mod cookies;
pub(crate) mod fields;
pub(crate) mod guard;
pub(crate) mod link_file;
pub(crate) mod log_readings;
pub(crate) mod moment;
pub(crate) mod notices;
pub(crate) mod own_user;
pub(crate) mod person;
pub(crate) mod refused_page;
pub(crate) mod request_context;
pub(crate) mod routes;
pub(crate) mod secrets;
pub(crate) mod sign_in;
pub(crate) mod state;

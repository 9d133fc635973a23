//! The beginning of every form.

/// The address, the token and the request id of a form. `parts/form.html` opens the form, `</form>` ends it.
#[derive(Debug)]
pub(crate) struct Form {
    pub(crate) action: String,
    pub(crate) token: String,
    pub(crate) request_id: String,
    /// Whether it is the first form of a page's content. A switch of the language keeps what was typed into that one.
    pub(crate) is_main: bool,
}

impl Form {
    /// How the main form begins. Users' text is escaped, and so never has this.
    pub(crate) const MAIN: &str = r#"<form id="main-form""#;
}

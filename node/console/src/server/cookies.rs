//! Sets the console's cookies.

use axum::http::header::{self, HeaderValue};
use axum::response::Response;

use crate::language::Language;
use crate::server::guard::LANGUAGE;
use crate::server::state::ConsoleState;

/// How long a browser remembers the language, in seconds.
const LANGUAGE_S: u32 = 365 * 86_400;

/// The attributes of every cookie: only for the pages of this console, and not for scripts.
pub(crate) const COOKIE: &str = "Path=/; HttpOnly; SameSite=Strict";

pub(crate) fn with_cookie(mut response: Response, cookie: &str) -> Response {
    if let Ok(cookie) = HeaderValue::from_str(cookie) {
        response.headers_mut().append(header::SET_COOKIE, cookie);
    }
    response
}

/// Lets the browser remember a language.
pub(crate) fn with_language(response: Response, shared: &ConsoleState, language: Language) -> Response {
    let secure = if shared.is_served_by_node() { "; Secure" } else { "" };
    let cookie = format!("{LANGUAGE}={}; Max-Age={LANGUAGE_S}; {COOKIE}{secure}", language.code());
    with_cookie(response, &cookie)
}

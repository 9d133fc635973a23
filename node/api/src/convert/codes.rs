//! Codes with arguments.

use std::fmt::Display;

use comity_core::values::code::{Code, RawCode};
use comity_proto::v1;

pub(crate) fn code(message: &impl Code) -> v1::Code {
    raw_code(message.to_raw())
}

pub(crate) fn raw_code(RawCode { code, arguments }: RawCode) -> v1::Code {
    v1::Code { code, arguments }
}

pub(crate) fn cautions(found: impl IntoIterator<Item = impl Code + Display>) -> Vec<v1::Caution> {
    found.into_iter().map(|it| v1::Caution { code: Some(code(&it)), message: it.to_string() }).collect()
}

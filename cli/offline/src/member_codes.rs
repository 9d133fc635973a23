//! Lists of members in text.

#![allow(missing_docs, reason = "a name that says everything needs no comment")]

use comity_core::MemberId;

/// A cell of a table counts more members than this instead of naming them.
const NAMED_MAX: usize = 5;

/// `FR, DE`
pub fn joined(members: &[MemberId], separator: &str) -> String {
    members.iter().map(MemberId::as_str).collect::<Vec<_>>().join(separator)
}

/// For a cell of a table: `FR,DE`, or `38 states`.
pub fn in_cell(members: &[MemberId]) -> String {
    codes_in_cell(&members.iter().map(MemberId::as_str).collect::<Vec<_>>(), ",")
}

/// [`in_cell`] for codes that are text.
pub fn codes_in_cell(codes: &[&str], separator: &str) -> String {
    match codes.len() {
        0..=NAMED_MAX => codes.join(separator),
        count if codes.iter().all(|code| code.len() == 2) => format!("{count} states"),
        count => format!("{count} parties"),
    }
}

/// A marking for a cell of a table: `SECRET//REL TO 38 states`.
pub fn banner_in_cell(banner: &str) -> String {
    let parts = banner.split("//").map(|part| match part.strip_prefix("REL TO ") {
        Some(codes) => format!("REL TO {}", codes_in_cell(&codes.split(", ").collect::<Vec<_>>(), ", ")),
        None => part.to_owned(),
    });
    parts.collect::<Vec<_>>().join("//")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_cell_names_a_few_members_and_counts_many() {
        let mut members = comity_core::testing::forty();
        assert_eq!(in_cell(&members[..5]), "AL,AR,AT,AU,BE");
        assert_eq!(in_cell(&members[..38]), "38 states");
        let banner = format!("SECRET//ORCON//REL TO {}", joined(&members, ", "));
        assert_eq!(banner_in_cell(&banner), "SECRET//ORCON//REL TO 40 states");
        assert_eq!(banner_in_cell("RESTRICTED//REL TO CA, DE"), "RESTRICTED//REL TO CA, DE");
        members.push("OPCW".parse().unwrap());
        assert_eq!(in_cell(&members), "41 parties");
    }
}

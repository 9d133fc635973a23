//! Recognises formulas that give a text. If one has 0 as its result, it was never calculated: a spreadsheet that saves
//! such a workbook again keeps the 0, and drops the mark that said so.

/// The functions with which names are put together or cleaned, each with its number in MS-XLS (`Ftab`) if it has one.
const TEXT_FUNCTIONS: [(&str, Option<u16>); 15] = [
    ("CLEAN", Some(162)),
    ("CONCAT", None),
    ("CONCATENATE", Some(336)),
    ("HYPERLINK", Some(359)),
    ("LEFT", Some(115)),
    ("LOWER", Some(112)),
    ("MID", Some(31)),
    ("PROPER", Some(114)),
    ("REPLACE", Some(119)),
    ("RIGHT", Some(116)),
    ("SUBSTITUTE", Some(120)),
    ("TEXT", Some(48)),
    ("TEXTJOIN", None),
    ("TRIM", Some(118)),
    ("UPPER", Some(113)),
];

/// For a formula without its `=`, as XLSX and ODS store it.
pub(super) fn gives_text(formula: &str) -> bool {
    let outline = outline(formula);
    // Comparisons are evaluated last, and `&` just before them.
    if outline.contains(['=', '<', '>']) {
        return false;
    }
    if outline.contains('&') || outline == "\"" {
        return true;
    }
    let Some(function) = outline.strip_suffix('(').filter(|name| !name.contains(['(', '+', '-', '*', '/', '^'])) else {
        return false;
    };
    // Newer functions have a prefix, such as `_xlfn.`.
    let name = function.rsplit('.').next().unwrap_or(function);
    TEXT_FUNCTIONS.iter().any(|(known, _)| name.eq_ignore_ascii_case(known))
}

/// For the tokens of a formula in XLS, of which the last is the outermost operation.
pub(super) fn tokens_give_text(tokens: &[u8]) -> bool {
    const CONCATENATION: u8 = 0x08;
    match *tokens {
        // A function with a variable or a fixed number of arguments.
        [.., 0x22 | 0x42 | 0x62, _, low, high] | [.., 0x21 | 0x41 | 0x61, low, high] if high <= 1 => {
            TEXT_FUNCTIONS.iter().any(|(_, number)| *number == Some(u16::from_le_bytes([low, high])))
        }
        [.., last] => last == CONCATENATION,
        [] => false,
    }
}

/// What stands outside of all brackets and quotes, each of which leaves only its opening sign.
fn outline(formula: &str) -> String {
    let mut outline = String::new();
    let mut depth = 0_usize;
    let mut quote = None;
    for sign in formula.chars() {
        if quote.is_some() {
            quote = quote.filter(|open| *open != sign);
            continue;
        }
        if depth == 0 && !sign.is_whitespace() {
            outline.push(sign);
        }
        match sign {
            '"' | '\'' => quote = Some(sign),
            '(' | '[' | '{' => depth += 1,
            ')' | ']' | '}' => depth = depth.saturating_sub(1),
            _ => {}
        }
    }
    outline
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_outermost_operation_decides() {
        for formula in [
            r#"CONCATENATE("Oskar"," Dravenne")"#,
            r#"COM.MICROSOFT.CONCAT([$'A (1)'.A1];" ")"#,
            r#"_xlfn.TEXTJOIN(" ",TRUE,A2:B2)"#,
            r#"A2 & " = " & B2"#,
            "trim(A2)",
            r#""Oskar""#,
        ] {
            assert!(gives_text(formula), "{formula}");
        }
        for formula in [
            "",
            "SUM(A2:B2)",
            "LEN(TRIM(A2))",
            "LEFT(A2,1)*1",
            "0*Data.A1+LEFT(A2,1)",
            r#"IF(A2&B2="",0,1)"#,
            "A2&B2=C2",
            "'R&D'!A1",
            "Staff[R&D]",
        ] {
            assert!(!gives_text(formula), "{formula}");
        }
    }

    #[test]
    fn the_last_token_decides() {
        let reference = [0x44, 1, 0, 0, 0xC0];
        for (last, expected) in [
            (&[0x42, 2, 0x50, 1][..], true),
            (&[0x41, 118, 0], true),
            (&[0x08], true),
            (&[0x42, 2, 4, 0], false),
            (&[0x03], false),
            (&[], false),
        ] {
            assert_eq!(tokens_give_text(&[&reference, last].concat()), expected, "{last:?}");
        }
    }
}

//! The names of calls in the access log, so that a call can be typed in any letter case and without its service.

use comity_core::messages::rpc::RPCS;

/// An action's name as the log writes it. Actions that are not RPCs, such as `handshake`, are in lower case.
pub(super) fn action(typed: &str) -> String {
    let typed = comity_import::text::code(typed);
    let (begun, end) = typed.strip_suffix('*').map_or((typed.as_str(), ""), |begun| (begun, "*"));
    let names = || RPCS.iter().map(|rpc| rpc.name);
    let is = |name: &str| name.eq_ignore_ascii_case(begun);
    let method = |name: &str| name.split_once('/').is_some_and(|(_, method)| is(method));
    let mut found = names().filter(|name| is(name) || method(name));
    if let (Some(name), None) = (found.next(), found.next()) {
        return format!("{name}{end}");
    }
    // `recordservice/` and `recordservice/get*` name several.
    let begins = |name: &&str| name.get(..begun.len()).is_some_and(|start| start.eq_ignore_ascii_case(begun));
    let several = names().find(begins).and_then(|name| name.get(..begun.len()).map(str::to_owned));
    several.filter(|_| !begun.is_empty()).map_or_else(|| typed.clone(), |begun| begun + end)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_call_is_found_as_it_was_typed() {
        for (typed, expected) in [
            (" recordservice/getrecord", "RecordService/GetRecord"),
            ("GetRecord", "RecordService/GetRecord"),
            ("RECORDSERVICE/GET*", "RecordService/Get*"),
            ("recordservice/", "RecordService/"),
            ("handshake", "handshake"),
            ("", ""),
        ] {
            assert_eq!(action(typed), expected, "{typed}");
        }
    }
}

//! The UN's reference numbers, as other lists give them: `QDi.004`, `KPI.067`, `QI.A.271.09`.

use comity_core::subjects::subject::SourceRecord;

use crate::source::record_of;
use crate::un_xml;

/// The UN record that a field refers to. `None` if the text does not begin with a reference number.
pub(crate) fn record(text: &str) -> Option<SourceRecord> {
    let text = text.trim_start();
    record_of(un_xml::LIST, &current(text).or_else(|| former(text))?)
}

/// The records that a remark names after `UN Ref`. Others that it mentions are those of other subjects.
pub(crate) fn records_in(remark: &str) -> Vec<SourceRecord> {
    const LABEL: &str = "un ref";
    let lower = remark.to_ascii_lowercase();
    let after = lower.match_indices(LABEL).filter_map(|(at, _)| remark.get(at + LABEL.len()..));
    let reference = after.map(|rest| {
        let rest = rest.strip_prefix("erence").unwrap_or(rest);
        rest.trim_start_matches(|c: char| !c.is_alphanumeric())
    });
    reference.filter_map(record).collect()
}

/// `QDi.004`: two letters for the regime, `i` or `e` for individual or entity, and a number of at least three digits.
fn current(text: &str) -> Option<String> {
    let regime = text.get(..2).filter(|regime| regime.bytes().all(|b| b.is_ascii_alphabetic()))?.to_ascii_uppercase();
    let kind = text.get(2..3)?.to_ascii_lowercase();
    let number = text.get(3..)?.trim_start_matches(['.', ' ']);
    let number =
        number.get(..number.bytes().take_while(u8::is_ascii_digit).count()).filter(|digits| digits.len() >= 3)?;
    matches!(kind.as_str(), "i" | "e").then(|| format!("{regime}{kind}.{number}"))
}

/// `QI.A.271.09`: until 2014, with the first letter of the name and the year. The number itself stayed.
fn former(text: &str) -> Option<String> {
    let mut parts = text.split('.');
    let list = match parts.next()? {
        "QI" => "QDi",
        "QE" => "QDe",
        "TI" => "TAi",
        "TE" => "TAe",
        _ => return None,
    };
    parts.next().filter(|letter| letter.len() == 1)?;
    let number: u16 = parts.next()?.parse().ok()?;
    Some(format!("{list}.{number:03}"))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn found(remark: &str) -> Vec<String> {
        records_in(remark).into_iter().map(|record| format!("{}:{}", record.list, record.id)).collect()
    }

    #[test]
    fn current_and_former_references_are_read() {
        for (remark, expected) in [
            ("UN Ref QDi.004. Emir for the eastern zone.", "un-sc:QDi.004"),
            ("UN Ref QDi.9001", "un-sc:QDi.9001"),
            ("Annex XIII. UN Listing. UN Ref.KPI. 067", "un-sc:KPi.067"),
            ("UN REF:QE.A.146.14. Also referred to", "un-sc:QDe.146"),
            ("UN Reference TI.H.12.01.Financial advisor", "un-sc:TAi.012"),
            ("(UN Ref):TAi.130. Involved with TAi.144.", "un-sc:TAi.130"),
        ] {
            assert_eq!(found(remark), [expected], "{remark}");
        }
    }

    #[test]
    fn other_numbers_are_not_references() {
        for remark in
            ["", "UN Ref", "Associated with X (TAi.163)", "UN Ref E.29.I.11.", "UN Ref.077", "UN Ref é", "UN refugee"]
        {
            assert_eq!(found(remark), [""; 0], "{remark}");
        }
    }
}

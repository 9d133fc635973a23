//! What a correction changes, in the words in which its record is shown.

use comity_client::changes::{Difference, differences};
use comity_core::records::proposal::Proposal;
use comity_core::{RecordId, RecordKind};
use serde_json::{Value, json};

use crate::language::Language;
use crate::layout::parts::Change;
use crate::list::text_change::TextChange;

/// The public part of a proposal is compared as that of an amendment is. All other fields follow.
pub(super) fn change(
    language: Language,
    title: &str,
    record: RecordId,
    before: Option<&Value>,
    after: Option<&Value>,
) -> Change {
    let public_part = |document: Option<&Value>| {
        let document = document.filter(|_| record.kind() == RecordKind::Proposal)?;
        Some(serde_json::from_value::<Proposal>(document.clone()).ok()?.public_part())
    };
    let mut fields = differences(before, after);
    let mut rows = Vec::new();
    if let Some((before, after)) = public_part(before).zip(public_part(after)) {
        rows = TextChange::between(language, &before, &after).table(title).rows;
        let public = [json!(before), json!(after)];
        let is_public =
            |path: &str| public.iter().any(|part| path.split('.').next().is_some_and(|it| part.get(it).is_some()));
        fields.retain(|field| !is_public(&field.path));
    }
    let fields = fields.into_iter().map(|field| in_words(language, field));
    Change::new(language, title, fields.collect()).after(rows.into_iter())
}

fn in_words(language: Language, Difference { path, before, after }: Difference) -> Difference {
    let group = path.rsplit('.').next().unwrap_or_default();
    let worded = |values: Vec<String>| values.into_iter().map(|it| language.value_in_words(group, it)).collect();
    Difference { before: worded(before), after: worded(after), path }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_corrected_proposal_has_words_for_its_codes_and_keeps_its_private_fields() {
        let proposal = |title: &str, nationalities: &[&str]| {
            json!({
                "title": title, "marking": {"tier": "restricted"}, "statement_of_case": "The case.",
                "subject": {
                    "kind": "person", "names": [{"full": "DOE, Ada", "kind": "primary"}],
                    "nationalities": nationalities,
                },
            })
        };
        let before = proposal("Old title", &[]);
        let after = proposal("New title", &["SY"]);
        let record = "FR-P-0000000000000000".parse().unwrap();
        let rows = format!("{:?}", change(Language::French, "", record, Some(&before), Some(&after)).rows);
        assert!(rows.contains("Syrie"), "{rows}");
        assert!(rows.contains("New"), "{rows}");
        assert!(!rows.contains("SY"), "{rows}");
    }
}

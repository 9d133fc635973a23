//! Finds the translations that were written for an earlier statement of an entry.

use comity_core::approvals::approval::CautionCode;
use comity_core::list::EntryId;
use comity_core::records::proposal::{PublicPart, Translation};

use crate::list::publications::publications;
use crate::messages::problem::Problem;
use crate::records::case::{Case, translation_label};
use crate::server::request_context::RequestContext;

/// The translations of a text that an earlier text of the entry had beside another statement.
pub(crate) async fn outdated_translations<'a>(
    context: &RequestContext,
    part: &'a PublicPart,
    entry: Option<&EntryId>,
) -> Result<Vec<&'a Translation>, Problem> {
    let Some(entry) = entry.filter(|_| !part.translations.is_empty()) else { return Ok(Vec::new()) };
    let history = Box::pin(publications(context, entry)).await?;
    let texts = history.iter().rev().filter(|leaf| leaf.sets_text()).filter_map(|leaf| leaf.public_part());
    let warnings = part.outdated_translations(&Vec::from_iter(texts));
    let is_outdated = |translation: &&Translation| {
        warnings.contains(&CautionCode::OutdatedTranslation { language: translation.language.to_string() })
    };
    Ok(part.translations.iter().filter(is_outdated).collect())
}

/// Marks the outdated translations in their labels. The cases are texts of this entry, or would amend it.
pub(crate) async fn mark_outdated(
    context: &RequestContext,
    cases: Vec<&mut Case>,
    entry: Option<&EntryId>,
) -> Result<(), Problem> {
    for Case { translated, reasons, .. } in cases {
        let Some(part) = translated else { continue };
        for translation in outdated_translations(context, part, entry).await? {
            let usual = translation_label(context.language, translation, false);
            for fact in reasons.iter_mut().filter(|fact| fact.label == usual) {
                fact.label = translation_label(context.language, translation, true);
            }
        }
    }
    Ok(())
}

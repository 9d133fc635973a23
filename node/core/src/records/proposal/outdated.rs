//! The translations that a changed statement of case has left behind.

use crate::approvals::approval::CautionCode;
use crate::records::proposal::{PublicPart, Translation};

impl PublicPart {
    /// A warning for each translation that was written for another statement. `earlier` are the texts before this
    /// one, the newest first.
    pub fn outdated_translations(&self, earlier: &[Self]) -> Vec<CautionCode> {
        let is_same = |a: &str, b: &str| a.split_whitespace().eq(b.split_whitespace());
        let is_outdated = |translation: &&Translation| {
            let has_it = |text: &&Self| {
                text.translations.iter().any(|it| is_same(&it.statement_of_case, &translation.statement_of_case))
            };
            let first = earlier.iter().rfind(has_it);
            first.is_some_and(|first| !is_same(&first.statement_of_case, &self.statement_of_case))
        };
        let outdated = self.translations.iter().filter(is_outdated);
        outdated.map(|it| CautionCode::OutdatedTranslation { language: it.language.to_string() }).collect()
    }
}

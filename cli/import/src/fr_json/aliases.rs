//! The kind and quality of an alias, which only its comment says.

use comity_core::subjects::subject::{NameKind, NameQuality};

use crate::element::non_blank;
use crate::label::Label;

#[rustfmt::skip]
const WEAK: &[&str] = &[
    "faible", "faibles", "peu fiable", "peu fiables", "non fiable", "pas fiable", "peu sûr", "mauvaise qualité", "basse qualité",
    "moindre qualité", "qualité inférieure", "médiocre", "insuffisant", "insuffisante", "incertain", "incertaine", "douteux", "douteuse",
    "non confirmé", "non confirmée", "non vérifié", "non vérifiée", "low quality", "weak",
];
const FORMER: &[&str] = &["anciennement", "précédemment", "ancien nom", "ancienne dénomination"];
/// The other words of a remark that only describes an alias.
const AROUND: &[&str] = &["alias", "pseudonyme", "de", "fiabilité", "a k a", "aka"];

/// The name, its kind and its quality. The comment may also be in brackets after the name: `Mimi (alias faible)`.
pub(super) fn read<'a>(alias: &'a str, comment: &str) -> (&'a str, NameKind, NameQuality) {
    let bracketed = alias.strip_suffix([')', ']']).and_then(|text| text.rsplit_once(['(', '[']));
    // In `Reed (anciennement Vale)`, the word is about another name.
    let own =
        bracketed.and_then(|(name, remark)| Some((non_blank(name)?, Label::new(remark)))).filter(|(_, remark)| {
            (remark.says_any(WEAK) || remark.says_any(FORMER)) && remark.says_only(&[WEAK, FORMER, AROUND].concat())
        });
    let comment = Label::of(alias, comment);
    let says = |terms: &[&str]| comment.says_any(terms) || own.as_ref().is_some_and(|(_, own)| own.says_any(terms));
    let kind = if says(FORMER) { NameKind::Former } else { NameKind::Alias };
    let quality = if says(WEAK) { NameQuality::Weak } else { NameQuality::Strong };
    (own.map_or(alias, |(name, _)| name), kind, quality)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_comment_beside_an_alias_or_within_it_makes_it_weak() {
        for remark in ["alias faible", "qualité insuffisante", "non confirmé", "pseudonyme de fiabilité incertaine"]
        {
            let weak = ("Mimi", NameKind::Alias, NameQuality::Weak);
            assert_eq!(read("Mimi", remark), weak, "{remark}");
            assert_eq!(read(&format!("Mimi ({remark})"), ""), weak, "{remark}");
        }
        for alias in ["Reed (anciennement Vale)", "Reed (DE)", "(faible)"] {
            assert_eq!(read(alias, "confirmé"), (alias, NameKind::Alias, NameQuality::Strong));
        }
    }
}

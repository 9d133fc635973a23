//! The rules for anomalies that a report has applied.

use comity_core::audit::anomaly::{AppliedRule, Rule};

use crate::language::Language;
use crate::language::texts::{fill, texts};
use crate::layout::parts::Table;

texts! { struct Words {
    title: "Rules for anomalies. Nothing else was looked for", "Règles de détection. Rien d’autre n’a été recherché";
    rule: "Rule", "Règle";
    older_key: "An older key is used after a newer one.", "Une ancienne clé est utilisée après une plus récente.";
    other_port: "A person first uses the browser or a workstation, with an unknown key.",
        "Une personne utilise pour la première fois le navigateur ou un poste de travail, avec une clé inconnue.";
    mass_export: "A person reads more than {} records, or a partner is sent more than {}, within {} minutes.",
        "Une personne consulte plus de {} documents, ou un partenaire en reçoit plus de {}, en {} minutes.";
    out_of_hours: "More than {} records are read within {} minutes, at a weekend or outside {} to {} ({}).",
        "Plus de {} documents sont consultés en {} minutes, le week-end ou hors de la plage de {} à {} ({}).";
    after_change: "More than {} new records are read within {} minutes of a change of policy or clearances.",
        "Plus de {} nouveaux documents sont consultés dans les {} minutes suivant une modification de politique ou \
        d’habilitations.";
    denial_run: "Somebody is refused {} times in a row within {} minutes.",
        "Quelqu’un essuie {} refus consécutifs en {} minutes.";
    first_time: "Somebody reads a record for the first time in {} days.",
        "Quelqu’un consulte un document pour la première fois depuis {} jours.";
} }

/// The console applies the default rules, whose working days are Monday to Friday.
pub(super) fn table(language: Language, rules: &[AppliedRule]) -> Table {
    let words = Words::of(language);
    let rows = rules.iter().filter(|rule| rule.enabled).map(|rule| vec![sentence(words, rule).into()]);
    Table::new(language, words.title, &[words.rule], rows.collect())
}

fn sentence(words: &Words, applied: &AppliedRule) -> String {
    let (text, keys): (_, &[&str]) = match applied.rule {
        Rule::OlderKey => (words.older_key, &[]),
        Rule::KeyOnOtherPort => (words.other_port, &[]),
        Rule::MassExport => (words.mass_export, &["records_by_person", "records_to_partner", "window_minutes"]),
        Rule::OutOfHours => (words.out_of_hours, &["reads", "window_minutes", "from", "to", "zone"]),
        Rule::PolicyChangeThenReads => (words.after_change, &["records", "window_minutes"]),
        Rule::DenialRun => (words.denial_run, &["denials", "window_minutes"]),
        Rule::FirstTimeReader => (words.first_time, &["baseline_days"]),
    };
    fill(text, &Vec::from_iter(keys.iter().filter_map(|key| applied.settings.get(key)).map(String::as_str)))
}

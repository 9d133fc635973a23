//! Says in one sentence what a ballot decides.

use comity_core::list::Motion;
use comity_core::rule::Rule;

use crate::language::Language;
use crate::texts::{fill, texts};

texts! { struct Words {
    list: "Put {} on the agreed list", "Inscrire {} sur la liste commune";
    amend: "Change entry {} of the agreed list: {}", "Modifier l’inscription {} de la liste commune : {}";
    delist: "Take {} off the agreed list: {}", "Retirer {} de la liste commune : {}";
    merge: "Make entry {} one with entry {}", "Réunir l’inscription {} à l’inscription {}";
    admit: "Admit {} as a member state, with a vote", "Admettre {} comme État membre, avec droit de vote";
    admit_recipient: "Admit {} as a recipient, without a vote", "Admettre {} comme destinataire, sans droit de vote";
    suspend: "Suspend {} from the coalition", "Suspendre {} de la coalition";
    readmit: "Let {} take part again", "Laisser {} participer de nouveau";
    expel: "Expel {} from the coalition", "Exclure {} de la coalition";
    replace_keys: "Replace the lost keys of {}", "Remplacer les clés perdues de {}";
    change_rule: "Decide ballots of the kind “{}” by another rule: {}", "Décider les scrutins du type « {} » selon une autre règle : {}";
    unanimity: "all states must say yes", "tous les États doivent dire oui";
    quorum: "{} of the states must say yes", "{} des États doivent dire oui";
    silence: "silence for {} working days; {} of the states must take notice within {} working days; days end at {}:00 UTC; a hold lasts {} months and can be extended by {}", "silence de {} jours ouvrables ; {} des États doivent prendre acte sous {} jours ouvrables ; les jours finissent à {} h UTC ; une suspension dure {} mois, prolongeable de {}";
    days_off: "{}; days off: {}", "{} ; jours chômés : {}";
    raise_version: "Raise the version of the rules to {}", "Relever la version des règles à {}";
} }

/// `subject` is the name of the person or body. It may be empty.
pub(crate) fn in_words(language: Language, motion: &Motion, subject: &str) -> String {
    let words = Words::of(language);
    let member = |code: &str| language.member(code).to_owned();
    match motion {
        Motion::List { .. } => fill(words.list, &[subject]),
        Motion::Amend { entry, .. } => fill(words.amend, &[&entry.to_string(), subject]),
        Motion::Delist { entry, ground } => {
            let about = if subject.is_empty() { entry.to_string() } else { format!("{subject} ({entry})") };
            fill(words.delist, &[&about, &language.term("ground", ground.as_str())])
        }
        Motion::Merge { entry, into } => fill(words.merge, &[&entry.to_string(), &into.to_string()]),
        Motion::Admit { member: row } => {
            let text = if row.voting { words.admit } else { words.admit_recipient };
            fill(text, &[&member(row.member.as_str())])
        }
        Motion::Suspend { target } => fill(words.suspend, &[&member(target.as_str())]),
        Motion::Readmit { target } => fill(words.readmit, &[&member(target.as_str())]),
        Motion::Expel { target } => fill(words.expel, &[&member(target.as_str())]),
        Motion::ReplaceKeys { target, .. } => fill(words.replace_keys, &[&member(target.as_str())]),
        Motion::ChangeRule { kind, rule } => {
            fill(words.change_rule, &[&language.term("ballot", kind.as_str()), &rule_in_words(language, rule)])
        }
        Motion::RaiseVersion { version } => fill(words.raise_version, &[&version.to_string()]),
    }
}

fn rule_in_words(language: Language, rule: &Rule) -> String {
    let words = Words::of(language);
    match rule {
        Rule::Unanimity => words.unanimity.to_owned(),
        Rule::Quorum(fraction) => fill(words.quorum, &[&fraction.to_string()]),
        Rule::NoObjection(it) => {
            let numbers = [it.period_days, it.notice_days, it.closing_hour, it.hold_months, it.extension_months];
            let [period, notice, hour, hold, extension] = numbers.map(|number| number.to_string());
            let said = fill(words.silence, &[&period, &it.presence.to_string(), &notice, &hour, &hold, &extension]);
            let off: Vec<String> = it.days_off.iter().map(|day| language.written_date(&day.to_string())).collect();
            if off.is_empty() { said } else { fill(words.days_off, &[&said, &off.join(", ")]) }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_description_of_a_rule_has_all_its_numbers() {
        assert_eq!(
            rule_in_words(Language::English, &"no_objection(off=2027-01-01)".parse().unwrap()),
            "silence for 10 working days; 2/3 of the states must take notice within 5 working days; days end at 17:00 UTC; \
             a hold lasts 6 months and can be extended by 3; days off: 1 January 2027"
        );
    }
}

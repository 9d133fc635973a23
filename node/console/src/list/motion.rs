//! Says in one sentence what a ballot decides.

use comity_client::answer::{Ballot, BallotKind};
use comity_core::list::{Ground, Motion};
use comity_core::members::rule::Rule;

use crate::language::Language;
use crate::language::texts::{fill, texts};

texts! { struct Words {
    list: "Designate {}", "Désigner {}";
    amend: "Amend entry {} of the agreed list: {}", "Modifier l’inscription {} de la liste commune : {}";
    delist: "Delist {}: {}", "Radier {} : {}";
    merge: "Merge entry {} into entry {}", "Fusionner l’inscription {} avec l’inscription {}";
    admit: "Admit {} as a member state, with a vote", "Admettre {} comme État membre, avec droit de vote";
    admit_recipient: "Admit {} as a recipient, without a vote", "Admettre {} comme destinataire, sans droit de vote";
    suspend: "Suspend {} from the coalition", "Suspendre {} de la coalition";
    readmit: "Readmit {}", "Réadmettre {}";
    expel: "Expel {} from the coalition", "Exclure {} de la coalition";
    replace_keys: "Replace the lost keys {}", "Remplacer les clés perdues {}";
    change_rule: "Change the decision rule for “{}” ballots: {}", "Modifier la règle de décision des scrutins « {} » : {}";
    unanimity: "unanimity", "unanimité";
    quorum: "{} of the states must vote in favour", "{} des États doivent voter pour";
    silence: "silence period of {} working days; {} of the states must acknowledge within {} working days; days end at {}:00 UTC; a hold lasts {} months and can be extended by {}", "délai d’opposition de {} jours ouvrables ; {} des États doivent accuser réception sous {} jours ouvrables ; les jours finissent à {} h UTC ; une mise en attente dure {} mois, prolongeable de {}";
    days_off: "{}; days off: {}", "{} ; jours chômés : {}";
    raise_version: "Raise the version of the rules to {}", "Relever la version des règles à {}";
    list_unnamed: "Proposed designation (name not available)", "Proposition de désignation (nom non disponible)";
    amend_unnamed: "Amend entry {} of the agreed list", "Modifier l’inscription {} de la liste commune";
    erase_texts: "Erase the texts of entry {} up to no. {}", "Effacer les textes de l’inscription {} jusqu’au nº {}";
    annul: "Annul the listing of {}: {}", "Annuler l’inscription de {} : {}";
    annul_unnamed: "Annul entry {}: {}", "Annuler l’inscription {} : {}";
} }

texts! { struct Kinds {
    list: "Designate", "Désigner";
    amend: "Amend an entry", "Modifier une inscription";
    delist: "Delist", "Radier";
    merge: "Merge two entries", "Fusionner deux inscriptions";
    admit: "Admit to the coalition", "Admettre dans la coalition";
    suspend: "Suspend from the coalition", "Suspendre de la coalition";
    expel: "Expel from the coalition", "Exclure de la coalition";
    replace_keys: "Replace lost keys", "Remplacer des clés perdues";
    change_rule: "Change a decision rule", "Modifier une règle de décision";
    raise_version: "Raise the version of the rules", "Relever la version des règles";
    erase_texts: "Erase texts", "Effacer des textes";
    unknown: "A kind of ballot that this version does not know", "Type de scrutin inconnu de cette version";
    annul: "Annul a listing", "Annuler une inscription";
} }

pub(crate) fn kind_name(language: Language, kind: BallotKind) -> &'static str {
    let kinds = Kinds::of(language);
    match kind {
        BallotKind::List => kinds.list,
        BallotKind::Amend => kinds.amend,
        BallotKind::Delist => kinds.delist,
        BallotKind::Merge => kinds.merge,
        BallotKind::Admit => kinds.admit,
        BallotKind::Suspend => kinds.suspend,
        BallotKind::Expel => kinds.expel,
        BallotKind::ReplaceKeys => kinds.replace_keys,
        BallotKind::ChangeRule => kinds.change_rule,
        BallotKind::RaiseVersion => kinds.raise_version,
        BallotKind::EraseTexts => kinds.erase_texts,
        BallotKind::Unknown => kinds.unknown,
    }
}

/// Like [`kind_name`], and tells an annulment from a delisting.
pub(crate) fn kind_of(language: Language, ballot: &Ballot) -> &'static str {
    if ballot.ground.is_some_and(Ground::annuls) { Kinds::of(language).annul } else { kind_name(language, ballot.kind) }
}

/// The title of a designation whose text is erased.
pub(crate) fn erased_title(language: Language) -> &'static str {
    Words::of(language).list_unnamed
}

/// `subject` is the name of the person or body. It may be empty.
pub(crate) fn in_words(language: Language, motion: &Motion, subject: &str) -> String {
    let words = Words::of(language);
    let member = |code: &str| language.the(code);
    match motion {
        Motion::List { .. } if subject.is_empty() => erased_title(language).to_owned(),
        Motion::Amend { entry, .. } if subject.is_empty() => fill(words.amend_unnamed, &[&entry.to_string()]),
        Motion::List { .. } => fill(words.list, &[subject]),
        Motion::Amend { entry, .. } => fill(words.amend, &[&entry.to_string(), subject]),
        Motion::Delist { entry, ground } => {
            // An entry can be annulled after it has left the list.
            let text = match (ground.annuls(), subject.is_empty()) {
                (true, true) => words.annul_unnamed,
                (true, false) => words.annul,
                (false, _) => words.delist,
            };
            let about = if subject.is_empty() { entry.to_string() } else { format!("{subject} ({entry})") };
            fill(text, &[&about, &language.term("ground", ground.as_str())])
        }
        Motion::Merge { entry, into } => fill(words.merge, &[&entry.to_string(), &into.to_string()]),
        Motion::EraseTexts { entry, count } => {
            let about = if subject.is_empty() { entry.to_string() } else { format!("{entry} ({subject})") };
            fill(words.erase_texts, &[&about, &count.to_string()])
        }
        Motion::Admit { member: row } => {
            let text = if row.voting { words.admit } else { words.admit_recipient };
            fill(text, &[&member(row.member.as_str())])
        }
        Motion::Suspend { target } => fill(words.suspend, &[&member(target.as_str())]),
        Motion::Readmit { target } => fill(words.readmit, &[&member(target.as_str())]),
        Motion::Expel { target } => fill(words.expel, &[&member(target.as_str())]),
        Motion::ReplaceKeys { target, .. } => fill(words.replace_keys, &[&language.of_state(target.as_str())]),
        Motion::ChangeRule { kind, rule } => fill(
            words.change_rule,
            &[kind_name(language, BallotKind::from_word(kind.as_str())), &rule_in_words(language, rule)],
        ),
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
            let rule = fill(words.silence, &[&period, &it.presence.to_string(), &notice, &hour, &hold, &extension]);
            let off: Vec<String> = it.days_off.iter().map(|day| language.written_date(&day.to_string())).collect();
            if off.is_empty() { rule } else { fill(words.days_off, &[&rule, &off.join(", ")]) }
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
            "silence period of 10 working days; 2/3 of the states must acknowledge within 5 working days; days end at 17:00 UTC; \
             a hold lasts 6 months and can be extended by 3; days off: 1 January 2027"
        );
    }
}

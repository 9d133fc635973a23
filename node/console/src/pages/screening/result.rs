//! The result of a screening in words.

use comity_client::answer::{NotChecked, Screening, ScreeningHit, Snapshot};
use comity_names::{Reason, list_age};

use crate::language::texts::{fill, texts};
use crate::language::{Language, capitalised};
use crate::layout::parts::{Cell, Table, Tone};

texts! { struct Words {
    certain: "Certain match", "Correspondance certaine";
    possible: "Possible match", "Correspondance possible";
    former: "Former entry", "Ancienne inscription";
    none: "No match", "Aucune correspondance";
    not_checked: "Not checked", "Non vérifié";
    hits: "Matches", "Correspondances";
    listed_as: "Listed as", "Inscrit sous le nom";
    alias: "Also known as {}", "Alias : {}";
    list: "List", "Liste";
    verdict: "Result", "Résultat";
    score: "Score: {} of 100", "Score : {} sur 100";
    why: "Reasons", "Motifs";
    lists: "Lists that were searched", "Listes consultées";
    agreed: "The agreed list", "La liste commune";
    current: "Current", "En vigueur";
    dated: "Date of the list", "Date de la liste";
    undated: "Not stated", "Non indiquée";
    imported: "Imported on", "Importée le";
    old: "These lists are undated or more than {} days old, so newer listings are not found: {}. Import them again.", "Ces listes ne sont pas datées ou ont plus de {} jours, et les inscriptions plus récentes ne sont pas détectées : {}. Importez-les de nouveau.";
    no_lists: "Your ministry has imported no official list. Only the agreed list was searched.", "Votre ministère n’a importé aucune liste officielle. Seule la liste commune a été consultée.";
    only: "Only these programmes: {}", "Uniquement ces programmes : {}";
    whole_name: "This is too little to compare, so matches may be missing. Enter the full name, and select the type.", "Ces éléments sont insuffisants et des correspondances peuvent manquer. Saisissez le nom complet et sélectionnez le type.";
    too_long: "This is too long to compare, so matches may be missing. Enter only the name.", "Ce texte est trop long et des correspondances peuvent manquer. Saisissez uniquement le nom.";
    letters: "Some letters cannot be compared, so matches may be missing. Enter the Latin spelling.", "Certains caractères ne peuvent pas être comparés et des correspondances peuvent manquer. Saisissez le nom en caractères latins.";
    date_unread: "The date of birth was left out: it is in the future, or often stands for an unknown date.", "La date de naissance a été ignorée : elle est future ou tient souvent lieu de date inconnue.";
    number_unread: "A number was left out: it is too short, or does not identify anybody.", "Un numéro a été ignoré : il est trop court ou n’identifie personne.";
    left_out: "Entries that were not compared, because your node does not have their text: {}. Tell your administrator.", "Inscriptions non comparées, faute de texte sur votre nœud : {}. Prévenez votre administrateur.";
    incomplete: "The last import left out parts of these lists, so matches may be missing: {}. Import them again.",
        "La dernière importation a omis des parties de ces listes, et des correspondances peuvent manquer : {}. \
        Importez-les de nouveau.";
    namesakes: "Listed people with this name but another date of birth: {}. Remove the date to see them.",
        "Personnes inscrites sous ce nom avec une autre date de naissance : {}. Retirez la date pour les afficher.";
    more: "Weaker matches that are not shown: {}. Add a date of birth or a country.", "Correspondances plus faibles non affichées : {}. Ajoutez une date de naissance ou un pays.";
    part: "only “{}” was compared", "seul « {} » a été comparé";
    same_name: "same name", "même nom";
    spelling: "“{}” is a spelling of “{}”", "« {} » est une graphie de « {} »";
    similar: "“{}” is similar to “{}”", "« {} » ressemble à « {} »";
    shortened: "“{}” may stand for “{}”", "« {} » peut désigner « {} »";
    order: "words in another order", "mots dans un autre ordre";
    missing: "only the list has “{}”", "seule la liste comporte « {} »";
    extra: "the list does not have “{}”", "la liste ne comporte pas « {} »";
    other_name: "another name", "autre nom";
    weak: "the list calls this alias weak", "alias peu fiable selon la liste";
    other_kind: "listed as another type: {}", "inscrit sous un autre type : {}";
    same_day: "same date of birth", "même date de naissance";
    date_fits: "the date of birth fits: {}", "date de naissance compatible : {}";
    date_near: "the date of birth is close: {}", "date de naissance proche : {}";
    other_date: "listed with another date of birth: {}", "inscrit avec une autre date de naissance : {}";
    shared_date: "listed as born {}, but the dates leave room for doubt",
        "inscrit avec la date de naissance {}, mais les dates laissent place au doute";
    same_country: "same country: {}", "même pays : {}";
    other_country: "listed with another country: {}", "inscrit avec un autre pays : {}";
    same_number: "same number: {} {}", "même numéro : {} {}";
    forged: "same number as a forged document, whose true holder is somebody else: {} {}", "même numéro qu’un faux document, dont le véritable titulaire est un tiers : {} {}";
} }

/// INVARIANT: a name that was not fully compared is never shown as clear.
pub(super) fn verdict(language: Language, found: &Screening) -> Cell {
    let words = Words::of(language);
    match found.hits.iter().min_by_key(|hit| hit.is_former) {
        Some(best) if !best.is_former => tag(words, best),
        _ if !found.is_complete() => Cell::tag(words.not_checked, Tone::Alarm),
        Some(former) => tag(words, former),
        None => Cell::tag(words.none, Tone::Calm),
    }
}

fn tag(words: &Words, hit: &ScreeningHit) -> Cell {
    match (hit.is_former, hit.is_certain) {
        (true, _) => Cell::tag(words.former, Tone::Neutral),
        (_, true) => Cell::tag(words.certain, Tone::Alarm),
        _ => Cell::tag(words.possible, Tone::Active),
    }
}

pub(super) fn warnings(language: Language, found: &Screening) -> Vec<String> {
    let words = Words::of(language);
    let not_checked = found.not_checked.map(|why| match why {
        NotChecked::TooLong => words.too_long,
        NotChecked::UnknownLetters => words.letters,
        NotChecked::NoName | NotChecked::OnlyCommonWords | NotChecked::OneWord | NotChecked::Unknown => {
            words.whole_name
        }
    });
    let plain = [
        not_checked,
        found.is_date_unread.then_some(words.date_unread),
        found.is_identifier_unread.then_some(words.number_unread),
    ];
    let counted =
        [(words.left_out, found.entries_left_out), (words.more, found.more_hits), (words.namesakes, found.namesakes)];
    let counted =
        counted.into_iter().filter(|(_, count)| *count > 0).map(|(text, count)| fill(text, &[&count.to_string()]));
    let lists: Vec<String> = found.incomplete_lists.iter().map(|list| language.term("official_list", list)).collect();
    let incomplete = (!lists.is_empty()).then(|| fill(words.incomplete, &[&lists.join("; ")]));
    plain.into_iter().flatten().map(str::to_owned).chain(incomplete).chain(counted).collect()
}

/// Why somebody who is listed today may be missing from the lists.
pub(super) fn list_warning(language: Language, imported: &[Snapshot]) -> Option<String> {
    let (words, now) = (Words::of(language), comity_system::now());
    if imported.is_empty() {
        return Some(words.no_lists.to_owned());
    }
    let old = imported.iter().filter(|list| list.published.is_none_or(|date| list_age::is_old(date, now)));
    let old: Vec<String> = old.map(|list| language.term("official_list", list.list.as_str())).collect();
    (!old.is_empty()).then(|| fill(words.old, &[&list_age::FRESH_DAYS.to_string(), &old.join("; ")]))
}

/// `None` without a hit.
pub(super) fn hits(language: Language, found: &Screening) -> Option<Table> {
    let words = Words::of(language);
    let row = |hit: &ScreeningHit| {
        let (mut name, list) = match hit.record.entry() {
            Some(entry) => (Cell::link(&hit.primary_name, format!("/list/{entry}")), words.agreed.to_owned()),
            None => (Cell::from(&hit.primary_name), language.term("official_list", hit.record.list.as_str())),
        };
        if !hit.matched_name.is_empty() && hit.matched_name != hit.primary_name {
            name = name.note(fill(words.alias, &[&hit.matched_name]));
        }
        let reasons: Vec<String> = hit.reasons.iter().map(|it| capitalised(&reason(language, it)) + ".").collect();
        let verdict = tag(words, hit).note(fill(words.score, &[&hit.score.to_string()]));
        vec![name, Cell::from(list).note(&hit.record.id), verdict, reasons.join(" ").into()]
    };
    let columns = [words.listed_as, words.list, words.verdict, words.why];
    (!found.hits.is_empty()).then(|| Table::new(language, words.hits, &columns, found.hits.iter().map(row).collect()))
}

pub(super) fn lists(language: Language, imported: &[Snapshot]) -> Table {
    let words = Words::of(language);
    let row = |list: &Snapshot| {
        let mut name = Cell::from(language.term("official_list", list.list.as_str()));
        if !list.programmes.is_empty() {
            name = name.note(fill(words.only, &[&list.programmes.join(", ")]));
        }
        let date = list.published.map_or_else(|| words.undated.into(), |day| Cell::from(language.date(day)));
        vec![name, date, language.time(list.time).into()]
    };
    let rows =
        [vec![words.agreed.into(), words.current.into(), Cell::default()]].into_iter().chain(imported.iter().map(row));
    Table::new(language, words.lists, &[words.list, words.dated, words.imported], rows.collect())
}

fn reason(language: Language, reason: &Reason) -> String {
    let words = Words::of(language);
    match reason {
        Reason::PartOfName { customer } => fill(words.part, &[customer]),
        Reason::SameName => words.same_name.to_owned(),
        Reason::OtherSpelling { customer, listed } => fill(words.spelling, &[customer, listed]),
        Reason::SimilarWord { customer, listed } => fill(words.similar, &[customer, listed]),
        Reason::ShortenedWord { customer, listed } => fill(words.shortened, &[customer, listed]),
        Reason::OtherOrder => words.order.to_owned(),
        Reason::MissingWords { listed } => fill(words.missing, &[listed]),
        Reason::ExtraWords { customer } => fill(words.extra, &[customer]),
        Reason::OtherName => words.other_name.to_owned(),
        Reason::WeakAlias => words.weak.to_owned(),
        Reason::OtherKind { listed } => fill(words.other_kind, &[&language.term("kind", listed.as_str())]),
        Reason::SameBirthDay => words.same_day.to_owned(),
        Reason::BirthDateFits { listed } => fill(words.date_fits, &[&language.dates(*listed)]),
        Reason::NearBirthDate { listed } => fill(words.date_near, &[&language.dates(*listed)]),
        Reason::OtherBirthDate { listed } => fill(words.other_date, &[&language.dates(*listed)]),
        Reason::SharedBirthDate { listed } => fill(words.shared_date, &[&language.dates(*listed)]),
        Reason::SameCountry { country } => fill(words.same_country, &[language.member(country.as_str())]),
        Reason::OtherCountry { listed } => {
            let countries: Vec<&str> = listed.iter().map(|country| language.member(country.as_str())).collect();
            fill(words.other_country, &[&countries.join(", ")])
        }
        Reason::SameIdentifier { kind, listed } => {
            fill(words.same_number, &[&language.term("identifier", kind.as_str()), listed])
        }
        Reason::ForgedIdentifier { kind, listed } => {
            fill(words.forged, &[&language.term("identifier", kind.as_str()), listed])
        }
    }
}

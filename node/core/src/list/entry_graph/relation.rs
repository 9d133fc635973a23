//! The vocabulary of relations, each with its inverse.

use serde::Serialize;

/// A code, and its words in English, French and Arabic.
type Term = (&'static str, [&'static str; 3]);

/// Each relation and its inverse. The last two are what OFAC and the United Kingdom say.
///
/// INVARIANT: published edges follow from these pairs and the synonyms, so neither may change. A new pair affects them
/// only through its row in `ftm/edge.rs`, which names the first edition that has it.
#[rustfmt::skip]
pub const VOCABULARY: [[Term; 2]; 14] = [
    [("commands", ["Commands", "Commande", "يقود"]), ("commanded_by", ["Commanded by", "Sous le commandement de", "تحت قيادة"])],
    [("controls", ["Controls", "Contrôle", "يسيطر على"]), ("controlled_by", ["Controlled by", "Sous le contrôle de", "تحت سيطرة"])],
    [("owns", ["Owns", "Possède", "يملك"]), ("owned_by", ["Owned by", "Appartient à", "مملوك لـ"])],
    [("part_of", ["Part of", "Fait partie de", "جزء من"]), ("includes", ["Includes", "Comprend", "يضم"])],
    [("director_of", ["Director of", "Dirige", "يدير"]), ("directed_by", ["Directed by", "Sous la direction de", "تحت إدارة"])],
    [("employed_by", ["Employed by", "Travaille pour", "يعمل لدى"]), ("employs", ["Employs", "Emploie", "يوظف"])],
    [("member_of", ["Member of", "Membre de", "عضو في"]), ("has_member", ["Has as a member", "A pour membre", "من أعضائه"])],
    [("front_for", ["Front for", "Sert d’écran à", "واجهة لـ"]), ("has_front", ["Uses as a front", "Utilise comme écran", "من واجهاته"])],
    [("procures_for", ["Procures for", "Achète pour", "يشتري لحساب"]), ("procures_through", ["Procures through", "Achète par l’entremise de", "يشتري عن طريق"])],
    [("acts_for", ["Acts for", "Agit pour", "يعمل لحساب"]), ("acts_through", ["Acts through", "Agit par l’entremise de", "يعمل عن طريق"])],
    [
        ("successor_of", ["Successor of", "Succède à", "خلف لـ"]),
        ("predecessor_of", ["Succeeded by", "A pour successeur", "سلف لـ"]),
    ],
    [("linked_to", ["Linked to", "Lié à", "مرتبط بـ"]); 2],
    [("owns_or_controls", ["Owns or controls", "Possède ou contrôle", "يملك أو يسيطر على"]), ("owned_or_controlled_by", ["Owned or controlled by", "Détenu ou contrôlé par", "تحت ملكية أو سيطرة"])],
    [("parent_company", ["Subsidiary of", "Filiale de", "شركة تابعة لـ"]), ("subsidiary", ["Parent company of", "Société mère de", "الشركة الأم لـ"])],
];

/// The codes that importers have for relations of the vocabulary.
const SYNONYMS: [(&str, &str); 4] = [
    ("owner_of", "owns"),
    ("employer_of", "employs"),
    ("represented_by", "acts_through"),
    ("acting_for_or_on_behalf_of", "acts_for"),
];

/// How one subject is linked to another.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Serialize)]
pub struct Relation {
    /// A code of the vocabulary, or any other that a text has.
    #[serde(rename = "relation")]
    pub code: String,
    /// Whether the other subject has this relation to the first. Only for a code whose inverse is unknown.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub is_reversed: bool,
}

impl Relation {
    /// The relation of a stored link.
    pub fn of(code: &str) -> Self {
        let code = SYNONYMS.iter().find(|(other, _)| *other == code).map_or(code, |(_, own)| own);
        Self { code: code.to_owned(), is_reversed: false }
    }

    /// As the other end sees it.
    #[must_use]
    pub fn inverse(&self) -> Self {
        let mut pairs = VOCABULARY.iter().flat_map(|[(a, _), (b, _)]| [(a, b), (b, a)]);
        match pairs.find(|(code, _)| **code == self.code) {
            Some((_, inverse)) => Self::of(inverse),
            None => Self { code: self.code.clone(), is_reversed: !self.is_reversed },
        }
    }

    /// In English, French and Arabic. A code outside the vocabulary is not translated.
    pub fn words(&self) -> [String; 3] {
        const REVERSED: [&str; 3] =
            ["Their link to this entry: ", "Leur lien avec cette inscription\u{A0}: ", "صلتهم بهذا القيد: "];
        match VOCABULARY.iter().flatten().find(|(code, _)| *code == self.code) {
            Some((_, words)) => words.map(str::to_owned),
            None => REVERSED
                .map(|start| [if self.is_reversed { start } else { "" }, &self.code.replace(['_', '-'], " ")].concat()),
        }
    }
}

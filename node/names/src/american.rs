//! The American spellings of British words.

use crate::letters::Letters;

/// The beginnings and ends of words that differ by more than one of the usual readings.
const SPELLINGS: [(&str, &str); 52] = [
    ("aeroplane", "airplane"),
    ("ageing", "aging"),
    ("aluminium", "aluminum"),
    ("anaesth", "anesth"),
    ("analogue", "analog"),
    ("archaeo", "archeo"),
    ("armour", "armor"),
    ("behaviour", "behavior"),
    ("calibre", "caliber"),
    ("catalogue", "catalog"),
    ("centre", "center"),
    ("cheque", "check"),
    ("colour", "color"),
    ("counsell", "counsel"),
    ("defence", "defense"),
    ("dialogue", "dialog"),
    ("draught", "draft"),
    ("endeavour", "endeavor"),
    ("favour", "favor"),
    ("fibre", "fiber"),
    ("flavour", "flavor"),
    ("grey", "gray"),
    ("haem", "hem"),
    ("harbour", "harbor"),
    ("honour", "honor"),
    ("isation", "ization"),
    ("isational", "izational"),
    ("isations", "izations"),
    ("ised", "ized"),
    ("iser", "izer"),
    ("isers", "izers"),
    ("ising", "izing"),
    ("jewellery", "jewelry"),
    ("labour", "labor"),
    ("licence", "license"),
    ("litre", "liter"),
    ("manoeuvre", "maneuver"),
    ("metre", "meter"),
    ("mould", "mold"),
    ("neighbour", "neighbor"),
    ("offence", "offense"),
    ("orthopaed", "orthoped"),
    ("paed", "ped"),
    ("plough", "plow"),
    ("programme", "program"),
    ("sabre", "saber"),
    ("saviour", "savior"),
    ("specialit", "specialt"),
    ("sulph", "sulf"),
    ("theatre", "theater"),
    ("tyre", "tire"),
    ("vapour", "vapor"),
];

/// `None` if the word is not known to be spelled in another way.
pub(crate) fn spelling(word: &[u8]) -> Option<Letters> {
    SPELLINGS.iter().find_map(|(british, american)| {
        let parts = match word.strip_prefix(british.as_bytes()) {
            Some(rest) => [american.as_bytes(), rest],
            None => [word.strip_suffix(british.as_bytes())?, american.as_bytes()],
        };
        Some(parts.into_iter().flatten().copied().collect())
    })
}

#[cfg(test)]
mod tests {
    use crate::letters::Script;
    use crate::name::Class;
    use crate::word::Word;

    #[test]
    fn british_and_american_spellings_are_one_word() {
        let pairs = "centre center,centres centers,datacentre datacenter,defence defense,organisation organization,\
            programme program,programmes programs,harbour harbor,aluminium aluminum,specialised specialized,\
            fertilisers fertilizers,sulphur sulfur,jewellery jewelry,tyres tires,armoured armored";
        let word = |text: &str| Word::new(text.as_bytes(), Script::Latin, false, Class::Organization.counts());
        for (british, american) in pairs.split(',').filter_map(|pair| pair.split_once(' ')) {
            assert!(word(british).same_sound(&word(american)).is_some(), "{british}");
            assert!(word(american).same_sound(&word(british)).is_some(), "{american}");
        }
        assert!(word("timbre").same_sound(&word("timber")).is_none());
    }
}

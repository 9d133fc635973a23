//! Countries by their French names.

use comity_core::subjects::subject::CountryCode;

#[rustfmt::skip]
const NAMES: &[(&str, &str)] = &[
    ("Afghanistan", "AF"), ("Afrique du Sud", "ZA"), ("Albanie", "AL"), ("Algérie", "DZ"), ("Allemagne", "DE"),
    ("Andorre", "AD"), ("Angola", "AO"), ("Antigua-et-Barbuda", "AG"), ("Arabie saoudite", "SA"),
    ("Argentine", "AR"), ("Arménie", "AM"), ("Australie", "AU"), ("Autriche", "AT"), ("Azerbaïdjan", "AZ"),
    ("Bahamas", "BS"), ("Bahreïn", "BH"), ("Bangladesh", "BD"), ("Barbade", "BB"), ("Belgique", "BE"),
    ("Belize", "BZ"), ("Bénin", "BJ"), ("Bhoutan", "BT"), ("Biélorussie", "BY"), ("Bélarus", "BY"),
    ("Birmanie", "MM"), ("Birmanie/Myanmar", "MM"), ("Bolivie", "BO"), ("Bosnie-Herzégovine", "BA"),
    ("Botswana", "BW"), ("Brésil", "BR"), ("Brunei", "BN"), ("Bulgarie", "BG"), ("Burkina Faso", "BF"),
    ("Burundi", "BI"), ("Cambodge", "KH"), ("Cameroun", "CM"), ("Canada", "CA"), ("Cap-Vert", "CV"),
    ("Chili", "CL"), ("Chine", "CN"), ("Chypre", "CY"), ("Colombie", "CO"), ("Comores", "KM"), ("République du Congo", "CG"),
    ("Corée du Nord", "KP"), ("Corée du Sud", "KR"), ("Costa Rica", "CR"), ("Côte d'Ivoire", "CI"),
    ("Croatie", "HR"), ("Cuba", "CU"), ("Danemark", "DK"), ("Djibouti", "DJ"), ("Dominique", "DM"),
    ("Égypte", "EG"), ("Émirats arabes unis", "AE"), ("Équateur", "EC"), ("Érythrée", "ER"), ("Espagne", "ES"),
    ("Estonie", "EE"), ("Eswatini", "SZ"), ("États-Unis", "US"), ("États-Unis d'Amérique", "US"),
    ("Éthiopie", "ET"), ("Fédération de Russie", "RU"), ("Fidji", "FJ"), ("Finlande", "FI"), ("France", "FR"),
    ("Gabon", "GA"), ("Gambie", "GM"), ("Géorgie", "GE"), ("Ghana", "GH"), ("Grèce", "GR"), ("Grenade", "GD"),
    ("Guatemala", "GT"), ("Guinée", "GN"), ("Guinée équatoriale", "GQ"), ("Guinée-Bissau", "GW"), ("Guyana", "GY"),
    ("Haïti", "HT"), ("Honduras", "HN"), ("Hong Kong", "HK"), ("Hongrie", "HU"), ("Îles Marshall", "MH"),
    ("Îles Salomon", "SB"), ("Inde", "IN"), ("Indonésie", "ID"), ("Irak", "IQ"), ("Iran", "IR"), ("Irlande", "IE"),
    ("Islande", "IS"), ("Israël", "IL"), ("Italie", "IT"), ("Jamaïque", "JM"), ("Japon", "JP"), ("Jordanie", "JO"),
    ("Kazakhstan", "KZ"), ("Kenya", "KE"), ("Kirghizistan", "KG"), ("Kiribati", "KI"), ("Kosovo", "XK"),
    ("Koweït", "KW"), ("Laos", "LA"), ("Lesotho", "LS"), ("Lettonie", "LV"), ("Liban", "LB"), ("Liberia", "LR"),
    ("Libye", "LY"), ("Liechtenstein", "LI"), ("Lituanie", "LT"), ("Luxembourg", "LU"), ("Macédoine du Nord", "MK"),
    ("Madagascar", "MG"), ("Malaisie", "MY"), ("Malawi", "MW"), ("Maldives", "MV"), ("Mali", "ML"), ("Malte", "MT"),
    ("Maroc", "MA"), ("Maurice", "MU"), ("Mauritanie", "MR"), ("Mexique", "MX"), ("Micronésie", "FM"),
    ("Moldavie", "MD"), ("Monaco", "MC"), ("Mongolie", "MN"), ("Monténégro", "ME"), ("Mozambique", "MZ"),
    ("Myanmar", "MM"), ("Myanmar/Birmanie", "MM"), ("Namibie", "NA"), ("Nauru", "NR"), ("Népal", "NP"),
    ("Nicaragua", "NI"), ("Niger", "NE"), ("Nigeria", "NG"), ("Norvège", "NO"), ("Nouvelle-Zélande", "NZ"),
    ("Oman", "OM"), ("Ouganda", "UG"), ("Ouzbékistan", "UZ"), ("Pakistan", "PK"), ("Palaos", "PW"),
    ("Palestine", "PS"), ("Panama", "PA"), ("Papouasie-Nouvelle-Guinée", "PG"), ("Paraguay", "PY"),
    ("Pays-Bas", "NL"), ("Pérou", "PE"), ("Philippines", "PH"), ("Pologne", "PL"), ("Portugal", "PT"),
    ("Qatar", "QA"), ("République arabe syrienne", "SY"), ("République centrafricaine", "CF"),
    ("République démocratique du Congo", "CD"), ("République dominicaine", "DO"),
    ("République islamique d'Iran", "IR"), ("République populaire démocratique de Corée", "KP"),
    ("République tchèque", "CZ"), ("Roumanie", "RO"), ("Royaume-Uni", "GB"), ("Russie", "RU"), ("Rwanda", "RW"),
    ("Saint-Christophe-et-Niévès", "KN"), ("Sainte-Lucie", "LC"), ("Saint-Marin", "SM"),
    ("Saint-Vincent-et-les-Grenadines", "VC"), ("Salvador", "SV"), ("Samoa", "WS"), ("Sao Tomé-et-Principe", "ST"),
    ("Sénégal", "SN"), ("Serbie", "RS"), ("Seychelles", "SC"), ("Sierra Leone", "SL"), ("Singapour", "SG"),
    ("Slovaquie", "SK"), ("Slovénie", "SI"), ("Somalie", "SO"), ("Soudan", "SD"), ("Soudan du Sud", "SS"),
    ("Sri Lanka", "LK"), ("Suède", "SE"), ("Suisse", "CH"), ("Suriname", "SR"), ("Syrie", "SY"),
    ("Tadjikistan", "TJ"), ("Taïwan", "TW"), ("Tanzanie", "TZ"), ("Tchad", "TD"), ("Tchéquie", "CZ"),
    ("Territoires palestiniens", "PS"), ("Thaïlande", "TH"), ("Timor oriental", "TL"), ("Togo", "TG"),
    ("Tonga", "TO"), ("Trinité-et-Tobago", "TT"), ("Tunisie", "TN"), ("Turkménistan", "TM"), ("Turquie", "TR"),
    ("Tuvalu", "TV"), ("Ukraine", "UA"), ("Uruguay", "UY"), ("Vanuatu", "VU"), ("Vatican", "VA"),
    ("Venezuela", "VE"), ("Viêt Nam", "VN"), ("Vietnam", "VN"), ("Yémen", "YE"), ("Zambie", "ZM"),
    ("Zimbabwe", "ZW"),
];

/// The country of that name, whether it is written with accents and in capitals or not.
pub(super) fn code(name: &str) -> Option<CountryCode> {
    let name = plain(name);
    NAMES.iter().find(|(known, _)| plain(known) == name).and_then(|(_, code)| code.parse().ok())
}

fn plain(name: &str) -> String {
    let name = name.trim().to_lowercase();
    let plain = name.chars().map(|c| match c {
        'à' | 'â' => 'a',
        'ç' => 'c',
        'é' | 'è' | 'ê' | 'ë' => 'e',
        'î' | 'ï' => 'i',
        'ô' => 'o',
        'ù' | 'û' => 'u',
        '’' => '\'',
        '-' => ' ',
        c => c,
    });
    plain.collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_name_has_a_code() {
        for (name, expected) in NAMES {
            assert_eq!(code(name).map(CountryCode::as_str), Some(*expected), "{name}");
        }
    }

    #[test]
    fn accents_and_capitals_do_not_matter() {
        for (text, expected) in [("ALGERIE", "DZ"), (" Côte d’Ivoire", "CI"), ("ETATS UNIS", "US")] {
            assert_eq!(code(text).map(CountryCode::as_str), Some(expected), "{text}");
        }
        assert_eq!(code("KURDISTAN IRAKIEN"), None);
    }
}

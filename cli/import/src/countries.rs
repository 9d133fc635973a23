//! Countries by the names that official lists give them.

use std::borrow::Cow;
use std::collections::HashMap;
use std::sync::LazyLock;

use comity_core::subject::{CountryCode, country_codes, is_country_code};

/// OFAC's names of countries, with their ISO 3166-1 codes. Regions (`Region: Crimea`, `West Bank`) and former states (`Netherlands
/// Antilles`) have no code, because it would say more than the source does.
#[rustfmt::skip]
const NAMES: &[(&str, &str)] = &[
    ("Afghanistan", "AF"), ("Aland Islands", "AX"), ("Albania", "AL"), ("Algeria", "DZ"),
    ("American Samoa", "AS"), ("Andorra", "AD"), ("Angola", "AO"), ("Anguilla", "AI"), ("Antarctica", "AQ"),
    ("Antigua and Barbuda", "AG"), ("Argentina", "AR"), ("Armenia", "AM"), ("Aruba", "AW"),
    ("Australia", "AU"), ("Austria", "AT"), ("Azerbaijan", "AZ"), ("Bahamas", "BS"), ("Bahamas, The", "BS"),
    ("Bahrain", "BH"), ("Bangladesh", "BD"), ("Barbados", "BB"), ("Belarus", "BY"), ("Belgium", "BE"),
    ("Belize", "BZ"), ("Benin", "BJ"), ("Bermuda", "BM"), ("Bhutan", "BT"), ("Bolivia", "BO"),
    ("Bosnia and Herzegovina", "BA"), ("Bosnia-Herzegovina", "BA"), ("Botswana", "BW"), ("Brazil", "BR"),
    ("British Virgin Islands", "VG"), ("Brunei", "BN"), ("Bulgaria", "BG"), ("Burkina Faso", "BF"),
    ("Burma", "MM"), ("Burundi", "BI"), ("Cabo Verde", "CV"), ("Cabo Verde.  Previously Cape Verde.", "CV"),
    ("Cambodia", "KH"), ("Cameroon", "CM"),
    ("Canada", "CA"), ("Cape Verde", "CV"), ("Cayman Islands", "KY"), ("Central African Republic", "CF"),
    ("Chad", "TD"), ("Chile", "CL"), ("China", "CN"), ("Christmas Island", "CX"),
    ("Cocos (Keeling) Islands", "CC"), ("Colombia", "CO"), ("Comoros", "KM"),
    ("Congo, Democratic Republic of the", "CD"), ("Congo, Republic of the", "CG"), ("Cook Islands", "CK"),
    ("Costa Rica", "CR"), ("Cote d Ivoire", "CI"), ("Cote d'Ivoire", "CI"), ("Croatia", "HR"), ("Cuba", "CU"),
    ("Curacao", "CW"), ("Cyprus", "CY"), ("Czech Republic", "CZ"), ("Czechia", "CZ"),
    ("Democratic People's Republic of Korea", "KP"), ("Democratic Republic of the Congo", "CD"),
    ("Denmark", "DK"), ("Djibouti", "DJ"), ("Dominica", "DM"), ("Dominican Republic", "DO"),
    ("East Timor", "TL"), ("Ecuador", "EC"), ("Egypt", "EG"), ("El Salvador", "SV"),
    ("Equatorial Guinea", "GQ"), ("Eritrea", "ER"), ("Estonia", "EE"), ("Eswatini", "SZ"), ("Ethiopia", "ET"),
    ("Falkland Islands", "FK"), ("Faroe Islands", "FO"), ("Fiji", "FJ"), ("Finland", "FI"), ("France", "FR"),
    ("French Guiana", "GF"), ("French Polynesia", "PF"), ("Gabon", "GA"), ("Gambia", "GM"),
    ("Gambia, The", "GM"), ("Georgia", "GE"), ("Germany", "DE"), ("Ghana", "GH"), ("Gibraltar", "GI"),
    ("Greece", "GR"), ("Greenland", "GL"), ("Grenada", "GD"), ("Guadeloupe", "GP"), ("Guam", "GU"),
    ("Guatemala", "GT"), ("Guernsey", "GG"), ("Guinea", "GN"), ("Guinea-Bissau", "GW"), ("Guyana", "GY"),
    ("Haiti", "HT"), ("Holy See", "VA"), ("Honduras", "HN"), ("Hong Kong", "HK"), ("Hungary", "HU"),
    ("Iceland", "IS"), ("India", "IN"), ("Indonesia", "ID"), ("Iran", "IR"), ("Iraq", "IQ"), ("Ireland", "IE"),
    ("Isle of Man", "IM"), ("Israel", "IL"), ("Italy", "IT"), ("Ivory Coast", "CI"), ("Jamaica", "JM"),
    ("Japan", "JP"), ("Jersey", "JE"), ("Jordan", "JO"), ("Kazakhstan", "KZ"), ("Kenya", "KE"),
    ("Kiribati", "KI"), ("Korea, North", "KP"), ("Korea, South", "KR"), ("Kosovo", "XK"), ("Kuwait", "KW"),
    ("Kyrgyzstan", "KG"), ("Laos", "LA"), ("Latvia", "LV"), ("Lebanon", "LB"), ("Lesotho", "LS"),
    ("Liberia", "LR"), ("Libya", "LY"), ("Liechtenstein", "LI"), ("Lithuania", "LT"), ("Luxembourg", "LU"),
    ("Macau", "MO"), ("Macedonia", "MK"), ("Macedonia, The Former Yugoslav Republic of", "MK"),
    ("Madagascar", "MG"), ("Malawi", "MW"), ("Malaysia", "MY"), ("Maldives", "MV"), ("Mali", "ML"),
    ("Malta", "MT"), ("Man, Isle of", "IM"), ("Marshall Islands", "MH"), ("Martinique", "MQ"),
    ("Mauritania", "MR"), ("Mauritius", "MU"), ("Mayotte", "YT"), ("Mexico", "MX"),
    ("Micronesia, Federated States of", "FM"), ("Moldova", "MD"), ("Monaco", "MC"), ("Mongolia", "MN"),
    ("Montenegro", "ME"), ("Montserrat", "MS"), ("Morocco", "MA"), ("Mozambique", "MZ"), ("Myanmar", "MM"),
    ("Namibia", "NA"), ("Nauru", "NR"), ("Nepal", "NP"), ("Netherlands", "NL"), ("New Caledonia", "NC"),
    ("New Zealand", "NZ"), ("Nicaragua", "NI"), ("Niger", "NE"), ("Nigeria", "NG"), ("Niue", "NU"),
    ("Norfolk Island", "NF"), ("North Korea", "KP"), ("North Macedonia", "MK"),
    ("North Macedonia, The Republic of", "MK"), ("Northern Mariana Islands", "MP"), ("Norway", "NO"),
    ("Oman", "OM"), ("Pakistan", "PK"), ("Palau", "PW"), ("Palestinian", "PS"),
    ("Palestinian Authority", "PS"), ("Panama", "PA"), ("Papua New Guinea", "PG"), ("Paraguay", "PY"),
    ("Peru", "PE"), ("Philippines", "PH"), ("Pitcairn Islands", "PN"), ("Poland", "PL"), ("Portugal", "PT"),
    ("Puerto Rico", "PR"), ("Qatar", "QA"), ("Republic of the Congo", "CG"), ("Reunion", "RE"),
    ("Romania", "RO"), ("Russia", "RU"), ("Russian Federation", "RU"), ("Rwanda", "RW"),
    ("Saint Helena", "SH"), ("Saint Kitts and Nevis", "KN"), ("Saint Lucia", "LC"), ("Saint Martin", "MF"),
    ("Saint Pierre and Miquelon", "PM"), ("Saint Vincent and the Grenadines", "VC"), ("Samoa", "WS"),
    ("San Marino", "SM"), ("Sao Tome and Principe", "ST"), ("Saudi Arabia", "SA"), ("Senegal", "SN"),
    ("Serbia", "RS"), ("Seychelles", "SC"), ("Sierra Leone", "SL"), ("Singapore", "SG"),
    ("Sint Maarten", "SX"), ("Slovakia", "SK"), ("Slovenia", "SI"), ("Solomon Islands", "SB"),
    ("Somalia", "SO"), ("South Africa", "ZA"), ("South Korea", "KR"), ("South Sudan", "SS"), ("Spain", "ES"),
    ("Sri Lanka", "LK"), ("Sudan", "SD"), ("Suriname", "SR"), ("Svalbard", "SJ"), ("Swaziland", "SZ"),
    ("Sweden", "SE"), ("Switzerland", "CH"), ("Syria", "SY"), ("Taiwan", "TW"), ("Tajikistan", "TJ"),
    ("Tanzania", "TZ"), ("Thailand", "TH"), ("The Bahamas", "BS"), ("The Gambia", "GM"), ("Timor-Leste", "TL"),
    ("Togo", "TG"), ("Tokelau", "TK"), ("Tonga", "TO"), ("Trinidad and Tobago", "TT"), ("Tunisia", "TN"),
    ("Turkey", "TR"), ("Turkiye", "TR"), ("Turkmenistan", "TM"), ("Turks and Caicos Islands", "TC"),
    ("Tuvalu", "TV"), ("U.K.", "GB"), ("U.S.A.", "US"), ("Uganda", "UG"), ("Ukraine", "UA"),
    ("United Arab Emirates", "AE"), ("United Kingdom", "GB"), ("United States", "US"), ("Uruguay", "UY"),
    ("Uzbekistan", "UZ"), ("Vanuatu", "VU"), ("Vatican City", "VA"), ("Venezuela", "VE"), ("Vietnam", "VN"),
    ("Virgin Islands, British", "VG"), ("Virgin Islands, U.S.", "VI"), ("Wallis and Futuna", "WF"),
    ("Western Sahara", "EH"), ("Yemen", "YE"), ("Zambia", "ZM"), ("Zimbabwe", "ZW"),
];

/// The names that other authorities use. The Soviet Union, Yugoslavia and their parts have no code any more.
#[rustfmt::skip]
const OTHER_NAMES: &[(&str, &str)] = &[
    ("Åland Islands", "AX"), ("Bolivia (Plurinational State of)", "BO"), ("Brunei Darussalam", "BN"),
    ("Congo (Democratic Republic)", "CD"), ("Democratic Republic of Congo", "CD"), ("Congo-Kinshasa", "CD"), ("DR Congo", "CD"),
    ("Congo-Brazzaville", "CG"), ("Republic of Congo", "CG"), ("Côte d'Ivoire", "CI"), ("Curaçao", "CW"), ("DPRK", "KP"), ("DRC", "CD"),
    ("Great Britain", "GB"), ("Iran (Islamic Republic of)", "IR"), ("Iran (Islamic Republic of.)", "IR"),
    ("Islamic Republic of Iran", "IR"), ("Kyrgyz Republic", "KG"), ("Lao People's Democratic Republic", "LA"),
    ("Libyan Arab Jamahiriya", "LY"), ("Macao", "MO"), ("Myanmar (Burma)", "MM"), ("Netherlands, The", "NL"), ("Palestine", "PS"),
    ("Palestinian Territories", "PS"), ("Republic of Korea", "KR"), ("Republic of Moldova", "MD"), ("Réunion", "RE"),
    ("Slovak Republic", "SK"), ("St Kitts and Nevis", "KN"), ("St Lucia", "LC"), ("St Vincent", "VC"), ("State of Palestine", "PS"),
    ("Sultanate of Oman", "OM"), ("Syrian Arab Republic", "SY"), ("São Tomé and Príncipe", "ST"), ("Türkiye", "TR"), ("UAE", "AE"),
    ("UK", "GB"), ("Union of the Comoros", "KM"), ("United Kingdom of Great Britain and Northern Ireland", "GB"),
    ("United Kingdom of Great Britain", "GB"), ("United Republic of Tanzania", "TZ"), ("United States of America", "US"), ("USA", "US"), ("Venezuela (Bolivarian Republic of)", "VE"),
    ("Viet Nam", "VN"),
];

/// Adjectives that lists use for nationalities.
#[rustfmt::skip]
const PEOPLES: &[(&str, &str)] = &[
    ("Afgan", "AF"), ("Afghan", "AF"), ("Afghani", "AF"), ("Albanian", "AL"), ("Algerian", "DZ"), ("American", "US"), ("Armenian", "AM"),
    ("Australian", "AU"), ("Austrian", "AT"), ("Azerbaijani", "AZ"), ("Bahraini", "BH"), ("Bangladeshi", "BD"), ("Belarusian", "BY"),
    ("Belarussian", "BY"),
    ("Belgian", "BE"), ("Bosnian", "BA"), ("Brazilian", "BR"), ("British", "GB"), ("Bulgarian", "BG"), ("Burmese", "MM"),
    ("Burundian", "BI"), ("Canadian", "CA"), ("Central African", "CF"), ("Chadian", "TD"), ("Chinese", "CN"), ("Colombian", "CO"),
    ("Croatian", "HR"), ("Cuban", "CU"), ("Cypriot", "CY"), ("Czech", "CZ"), ("Danish", "DK"), ("Dutch", "NL"), ("Egyptian", "EG"),
    ("Eritrean", "ER"), ("Estonian", "EE"), ("Ethiopian", "ET"), ("Filipino", "PH"), ("Finnish", "FI"), ("French", "FR"),
    ("Georgian", "GE"), ("German", "DE"), ("Greek", "GR"), ("Guatemalan", "GT"), ("Haitian", "HT"), ("Hungarian", "HU"),
    ("Indian", "IN"), ("Indonesian", "ID"), ("Iranian", "IR"), ("Iraqi", "IQ"), ("Irish", "IE"), ("Israeli", "IL"), ("Italian", "IT"),
    ("Japanese", "JP"), ("Jordanian", "JO"), ("Kazakh", "KZ"), ("Kazakhstani", "KZ"), ("Kenyan", "KE"), ("Kuwaiti", "KW"), ("Kyrgyz", "KG"), ("Latvian", "LV"),
    ("Lebanese", "LB"), ("Libyan", "LY"), ("Lithuanian", "LT"), ("Malaysian", "MY"), ("Maldivian", "MV"), ("Malian", "ML"),
    ("Maltese", "MT"), ("Mauritanian", "MR"), ("Mauritian", "MU"), ("Mexican", "MX"), ("Moldovan", "MD"), ("Moroccan", "MA"), ("Nicaraguan", "NI"),
    ("Nigerian", "NG"), ("North Korean", "KP"), ("Norwegian", "NO"), ("Omani", "OM"), ("Pakistani", "PK"), ("Panamanian", "PA"),
    ("Polish", "PL"), ("Portuguese", "PT"), ("Qatari", "QA"), ("Qatarian", "QA"), ("Romanian", "RO"), ("Russian", "RU"), ("Rwandan", "RW"),
    ("Saudi", "SA"), ("Saudi Arabian", "SA"), ("Senegalese", "SN"), ("Serbian", "RS"), ("Singaporean", "SG"), ("Slovak", "SK"),
    ("Slovenian", "SI"), ("Somali", "SO"), ("South African", "ZA"), ("South Korean", "KR"), ("South Sudanese", "SS"), ("Spanish", "ES"),
    ("Sri Lankan", "LK"), ("Sudanese", "SD"), ("Swedish", "SE"), ("Swiss", "CH"), ("Syrian", "SY"), ("Tajik", "TJ"), ("Tanzanian", "TZ"),
    ("Thai", "TH"), ("Tunisian", "TN"), ("Turkish", "TR"), ("Turkmen", "TM"), ("Ugandan", "UG"), ("Ukrainian", "UA"), ("Emirati", "AE"),
    ("Uzbek", "UZ"), ("Uzbekistani", "UZ"), ("Venezuelan", "VE"), ("Vietnamese", "VN"), ("Yemeni", "YE"), ("Zimbabwean", "ZW"),
];

/// The country with this name. `None` for `Congo`, which is the name of two.
pub(crate) fn code(name: &str) -> Option<CountryCode> {
    look_up([NAMES, OTHER_NAMES], name)
}

/// The country of a name in the UN's list, which calls only the Republic of the Congo `Congo`.
pub(crate) fn of_un_name(name: &str) -> Option<CountryCode> {
    code(name).or_else(|| look_up([&[("Congo", "CG")]], name))
}

/// The country of a nationality, `Syria` or `Syrian`. `None` for `Congolese`, which fits two.
pub fn of_people(name: &str) -> Option<CountryCode> {
    let name = name.trim();
    let name = [" citizenship", " nationality", " national"]
        .into_iter()
        .find_map(|end| name.strip_suffix(end))
        .unwrap_or(name);
    look_up([PEOPLES], name).or_else(|| code(name))
}

/// The country of an address, and any other text in that field: `Syria (since 2013)`, `Region of Kandahar`.
pub(crate) fn of_address(text: &str) -> (Option<CountryCode>, Option<String>) {
    if let Some(code) = code(text) {
        return (Some(code), None);
    }
    let bare = text.split_once(" (").and_then(|(name, _)| code(name));
    (bare, Some(format!("country: {}", text.trim())))
}

/// The country that issued a document, from a remark: `(Afghan)`, `Libyan passport number …`, `Jordan 654781`. The remark must name one
/// nationality, or one country in brackets or at its beginning. The place of issue is worded differently.
pub(crate) fn issuer(text: &str) -> Option<CountryCode> {
    let in_brackets = text.split('(').skip(1).filter_map(|part| part.split(')').next());
    let begins = text.split(|c: char| c.is_ascii_digit()).next();
    let mut codes: Vec<CountryCode> = in_brackets.chain(begins).filter_map(of_people).collect();
    let words: Vec<&str> = text.split(|c: char| !c.is_alphabetic()).filter(|word| !word.is_empty()).collect();
    let mut at = 0;
    while let Some(word) = words.get(at) {
        let two = words.get(at + 1).and_then(|next| look_up([PEOPLES], &format!("{word} {next}")));
        at += if two.is_some() { 2 } else { 1 };
        codes.extend(two.or_else(|| look_up([PEOPLES], word)));
    }
    codes.sort_unstable();
    codes.dedup();
    codes.first().copied().filter(|_| codes.len() == 1)
}

/// Looks up a country code. This is faster than parsing, which searches all codes.
pub(crate) fn by_code(code: &str) -> Option<CountryCode> {
    static ALL: LazyLock<HashMap<&str, CountryCode>> =
        LazyLock::new(|| country_codes().filter_map(|code| Some((code, code.parse().ok()?))).collect());
    if is_country_code(code) { ALL.get(code).copied() } else { None }
}

fn look_up<const N: usize>(tables: [&[(&str, &str)]; N], name: &str) -> Option<CountryCode> {
    let name = name.trim();
    let name = if name.contains('’') { Cow::Owned(name.replace('’', "'")) } else { Cow::Borrowed(name) };
    let name = name.strip_prefix("The ").unwrap_or(&name);
    let find = |name: &str| tables.iter().copied().flatten().find(|(known, _)| known.eq_ignore_ascii_case(name));
    let found = find(name).or_else(|| find(name.strip_suffix('.')?));
    found.and_then(|(_, code)| by_code(code))
}

/// The first name of a country in these tables.
pub(crate) fn name(code: CountryCode) -> Option<&'static str> {
    NAMES.iter().find(|(_, known)| *known == code.as_str()).map(|(name, _)| *name)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_name_has_a_code() {
        for (name, expected) in NAMES.iter().chain(OTHER_NAMES) {
            assert_eq!(code(name).map(CountryCode::as_str), Some(*expected), "{name}");
        }
        for (name, expected) in PEOPLES {
            assert_eq!(of_people(name).map(CountryCode::as_str), Some(*expected), "{name}");
        }
    }

    #[test]
    fn regions_have_no_country_code() {
        for text in ["", "Region: Crimea", "West Bank", "undetermined", "Netherlands Antilles", "SY", "Congo"] {
            assert_eq!(code(text), None, "{text}");
        }
        assert_eq!(of_un_name("Congo"), "CG".parse().ok());
        assert_eq!(code(" syria "), "SY".parse().ok());
        assert_eq!(code("The Netherlands"), "NL".parse().ok());
        assert_eq!(code("Democratic People’s Republic of Korea"), "KP".parse().ok());
    }

    #[test]
    fn extra_text_in_a_country_field_becomes_a_remark() {
        let remark = |text: &str| Some(format!("country: {text}"));
        assert_eq!(of_address("Syria"), ("SY".parse().ok(), None));
        assert_eq!(of_address("Syria (since 2013)"), ("SY".parse().ok(), remark("Syria (since 2013)")));
        assert_eq!(of_address("Africa"), (None, remark("Africa")));
    }

    #[test]
    fn uncertain_nationalities_have_no_country() {
        assert_eq!(of_people("Kuwaiti citizenship"), "KW".parse().ok());
        for text in ["Kuwaiti citizenship withdrawn in 2002", "Congolese", "USSR (until 1991)", "Sudanese by birth"] {
            assert_eq!(of_people(text), None, "{text}");
        }
    }

    #[test]
    fn issuers_are_found_among_the_details() {
        for (text, country) in [
            ("D 000763 (Afghan). Issued on 9 Jan 1997", Some("AF")),
            ("Passport No. 563233049 expires 09 May 2018", None),
            ("Libyan passport number 542858", Some("LY")),
            ("Civil ID no 1028745097 (Saudi Arabian)", Some("SA")),
        ] {
            assert_eq!(issuer(text).map(CountryCode::as_str), country, "{text}");
        }
    }
}

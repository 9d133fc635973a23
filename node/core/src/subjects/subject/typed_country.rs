//! Reads a country as people write it, in files, options, forms and requests.

use std::collections::BTreeMap;
use std::sync::LazyLock;

use super::country::{CountryCode, country_codes};
use super::country_names::{NAMES, OTHER_NAMES, PEOPLES};

/// The codes of three letters (ISO 3166-1), in the order of [`country_codes`].
const ALPHA_3: &str = "\
    AND ARE AFG ATG AIA ALB ARM AGO ATA ARG ASM AUT AUS ABW ALA AZE BIH BRB BGD BEL BFA BGR BHR \
    BDI BEN BLM BMU BRN BOL BES BRA BHS BTN BVT BWA BLR BLZ CAN CCK COD CAF COG CHE CIV COK CHL \
    CMR CHN COL CRI CUB CPV CUW CXR CYP CZE DEU DJI DNK DMA DOM DZA ECU EST EGY ESH ERI ESP ETH \
    FIN FJI FLK FSM FRO FRA GAB GBR GRD GEO GUF GGY GHA GIB GRL GMB GIN GLP GNQ GRC SGS GTM GUM \
    GNB GUY HKG HMD HND HRV HTI HUN IDN IRL ISR IMN IND IOT IRQ IRN ISL ITA JEY JAM JOR JPN KEN \
    KGZ KHM KIR COM KNA PRK KOR KWT CYM KAZ LAO LBN LCA LIE LKA LBR LSO LTU LUX LVA LBY MAR MCO \
    MDA MNE MAF MDG MHL MKD MLI MMR MNG MAC MNP MTQ MRT MSR MLT MUS MDV MWI MEX MYS MOZ NAM NCL \
    NER NFK NGA NIC NLD NOR NPL NRU NIU NZL OMN PAN PER PYF PNG PHL PAK POL SPM PCN PRI PSE PRT \
    PLW PRY QAT REU ROU SRB RUS RWA SAU SLB SYC SDN SWE SGP SHN SVN SJM SVK SLE SMR SEN SOM SUR \
    SSD STP SLV SXM SYR SWZ TCA TCD ATF TGO THA TJK TKL TLS TKM TUN TON TUR TTO TUV TWN TZA UKR \
    UGA UMI USA URY UZB VAT VCT VEN VGB VIR VNM VUT WLF WSM XKX YEM MYT ZAF ZMB ZWE";

/// French names in official texts, besides the usual ones.
const FRENCH_NAMES: &[(&str, &str)] = &[
    ("EAU", "AE"),
    ("RDC", "CD"),
    ("Grande-Bretagne", "GB"),
    ("République islamique d’Iran", "IR"),
    ("Iran (République islamique d’)", "IR"),
    ("RPDC", "KP"),
    ("République populaire démocratique de Corée", "KP"),
    ("République de Corée", "KR"),
    ("Birmanie", "MM"),
    ("Fédération de Russie", "RU"),
    ("République arabe syrienne", "SY"),
    ("États-Unis d’Amérique", "US"),
];

static BY_CODE: LazyLock<BTreeMap<&str, CountryCode>> = LazyLock::new(|| {
    let codes = country_codes().zip(ALPHA_3.split(' ')).flat_map(|(two, three)| [(two, two), (three, two)]);
    codes.filter_map(|(text, code)| Some((text, code.parse().ok()?))).collect()
});

static BY_NAME: LazyLock<BTreeMap<String, CountryCode>> =
    LazyLock::new(|| names().filter_map(|(name, code)| Some((folded(name), code.parse().ok()?))).collect());

impl CountryCode {
    /// Reads `sy`, `SYR`, `Syria`, `Syrie`, `سوريا` or `Syrian`. `None` for `Congo`, which is the name of two.
    pub fn of_text(text: &str) -> Option<Self> {
        let text = text.trim();
        let text = [" citizenship", " nationality", " national"]
            .into_iter()
            .find_map(|end| text.strip_suffix(end))
            .unwrap_or(text);
        let capitals = text.to_uppercase();
        // `Sur` is a town.
        let may_be_code = text.len() == 2 || text == capitals || text == text.to_lowercase();
        let by_code = BY_CODE.get(capitals.as_str()).filter(|_| may_be_code);
        by_code.or_else(|| BY_NAME.get(&folded(text))).copied().or_else(|| Self::of_nationality(text))
    }
}

/// The English name of a state or a union, by its code.
pub fn state_name(code: &str) -> Option<&'static str> {
    names().find(|(_, known)| *known == code).map(|(name, _)| name)
}

/// Each name with its code.
fn names() -> impl Iterator<Item = (&'static str, &'static str)> {
    let regions = include_str!("../../../data/names.tsv").lines().filter_map(|line| line.strip_prefix("region\t"));
    let usual = regions.filter_map(|line| line.split_once('\t'));
    let usual = usual.flat_map(|(code, names)| names.split('\t').map(move |name| (name, code)));
    usual.chain([NAMES, OTHER_NAMES, PEOPLES, FRENCH_NAMES].into_iter().flatten().copied())
}

fn folded(name: &str) -> String {
    let name = any_ascii::any_ascii(name).to_lowercase();
    name.strip_prefix("the ").unwrap_or(&name).chars().filter(char::is_ascii_alphanumeric).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn codes_names_and_nationalities_are_read() {
        for (code, texts) in [
            ("SY", "sy|Sy|SYR|syr| Syria |SYRIE|سوريا|Syrian|syrienne|République arabe syrienne"),
            ("MM", "Burma|Birmanie|Myanmar|MMR"),
            ("CI", "Côte d’Ivoire|cote d'ivoire|Ivory Coast|CIV"),
            ("NL", "The Netherlands|Pays-Bas|Dutch citizenship"),
            ("ZW", "ZWE"),
        ] {
            for text in texts.split('|') {
                assert_eq!(CountryCode::of_text(text).map(CountryCode::as_str), Some(code), "{text}");
            }
        }
        for text in ["", "N/A", "Sur", "Congo", "Congolese", "EU", "West Bank"] {
            assert_eq!(CountryCode::of_text(text), None, "{text}");
        }
    }

    #[test]
    fn no_name_or_code_is_that_of_two_countries() {
        assert_eq!(BY_CODE.len(), 2 * country_codes().count());
        for (name, code) in names() {
            assert_eq!(CountryCode::of_text(name), code.parse().ok(), "{name}");
        }
    }
}

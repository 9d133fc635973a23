//! Which property contains which kind of identifier.

use crate::subjects::subject::{Identifier, SubjectKind};

const LEGAL: &[SubjectKind] = &[SubjectKind::Person, SubjectKind::Organization, SubjectKind::PublicBody];
const BODIES: &[SubjectKind] = &[SubjectKind::Organization, SubjectKind::PublicBody];
const CRAFT: &[SubjectKind] = &[SubjectKind::Vessel, SubjectKind::Aircraft];

/// Kind, property, and the subjects whose schema has the property. When a property is read, its first row gives the kind.
const PROPERTIES: &[(&str, &str, &[SubjectKind])] = &[
    ("passport", "passportNumber", &[SubjectKind::Person]),
    ("national_id", "idNumber", LEGAL),
    ("other_id", "idNumber", LEGAL),
    ("social_security_number", "socialSecurityNumber", &[SubjectKind::Person]),
    ("tax_id", "taxNumber", LEGAL),
    ("vat_number", "vatCode", LEGAL),
    ("registration_number", "registrationNumber", LEGAL),
    ("registration_number", "registrationNumber", CRAFT),
    ("tail_number", "registrationNumber", &[SubjectKind::Aircraft]),
    ("duns_number", "dunsCode", LEGAL),
    ("lei", "leiCode", LEGAL),
    ("bank_code", "swiftBic", LEGAL),
    ("ogrn", "ogrnCode", LEGAL),
    ("inn", "innCode", LEGAL),
    ("licence", "licenseNumber", LEGAL),
    ("imo_number", "imoNumber", &[SubjectKind::Vessel]),
    ("imo_company_number", "imoNumber", BODIES),
    ("mmsi", "mmsi", &[SubjectKind::Vessel]),
    ("mode_s_code", "icaoCode", &[SubjectKind::Aircraft]),
    ("construction_number", "serialNumber", &[SubjectKind::Aircraft]),
    ("serial_number", "serialNumber", &[SubjectKind::Aircraft]),
];

/// The other properties of subjects that FtM marks as matchable. They are read, and never written.
const ONLY_READ: &[&str] = &[
    "bikCode",
    "brightQueryId",
    "bvdId",
    "cageCode",
    "callSign",
    "cikCode",
    "crsNumber",
    "giiNumber",
    "irsCode",
    "isinCode",
    "jibCode",
    "mbsCode",
    "npiCode",
    "permId",
    "pfrNumber",
    "ricCode",
    "sayariId",
    "ticker",
    "uniqueEntityId",
    "uscCode",
    "voenCode",
    "wikidataId",
];

/// What the values of a property become.
pub(super) struct PropertyMeaning {
    pub(super) property: &'static str,
    pub(super) kind: &'static str,
    pub(super) scheme: Option<&'static str>,
}

/// FtM's tools check the values of these properties and discard those that fail. So these numbers are only written into separate entities
/// for documents.
const CHECKED: &[&str] = &["leiCode", "swiftBic", "innCode", "ogrnCode", "socialSecurityNumber"];

/// The property for an identifier, if the subject's schema has one that accepts it.
pub(super) fn property_of(identifier: &Identifier, subject: SubjectKind) -> Option<&'static str> {
    let kind = identifier.kind.as_str();
    let (_, property, _) = PROPERTIES.iter().find(|(k, _, of)| *k == kind && of.contains(&subject))?;
    let fits = match *property {
        "imoNumber" => identifier.normal_form().trim_start_matches("IMO").len() == 7,
        property => !CHECKED.contains(&property),
    };
    fits.then_some(property)
}

/// `None` if the property has no identifiers. One that the subject's schema lacks is read all the same.
pub(super) fn reading_of(property: &str, subject: SubjectKind) -> Option<PropertyMeaning> {
    let rows = || PROPERTIES.iter().filter(|(_, known, _)| *known == property);
    if let Some((kind, property, _)) = rows().find(|(.., of)| of.contains(&subject)).or_else(|| rows().next()) {
        return Some(PropertyMeaning { property, kind, scheme: None });
    }
    let property = ONLY_READ.iter().find(|known| **known == property)?;
    Some(PropertyMeaning { property, kind: "other_id", scheme: Some(property) })
}

/// Whether a property contains the number of a passport, a registration or the like.
pub fn is_identifier(property: &str) -> bool {
    reading_of(property, SubjectKind::Person).is_some()
}

//! The names that OpenSanctions gives to the official lists, which yente's clients send.

const LISTS: [(&str, &str); 11] = [
    ("au_dfat_sanctions", "au-dfat"),
    ("ca_dfatd_sema_sanctions", "ca-sema"),
    ("ch_seco_sanctions", "ch-seco"),
    ("eu_fsf", "eu-fsf"),
    ("fr_tresor_gels_avoir", "fr-tresor"),
    ("gb_fcdo_sanctions", "uk-sanctions-list"),
    ("gb_hmt_sanctions", "uk-ofsi-conlist"),
    ("un_sc_sanctions", "un-sc"),
    ("us_ofac_cons", "us-ofac-consolidated"),
    ("us_ofac_sdn", "us-ofac-sdn"),
    ("us_trade_csl", "us-csl"),
];

/// comity's name of a dataset.
pub(super) fn list_of(dataset: &str) -> &str {
    LISTS.iter().find(|(theirs, _)| *theirs == dataset).map_or(dataset, |(_, ours)| ours)
}

//! The short setting for tests that try many cases. The gate uses it.

/// Whether `COMITY_FEW_TRIES` is set.
#[must_use]
pub fn wants_few_tries() -> bool {
    std::env::var_os("COMITY_FEW_TRIES").is_some()
}

/// How many random cases to try: `usual`, or a quarter of it with the short setting.
#[must_use]
pub fn tries(usual: u32) -> u32 {
    if wants_few_tries() { usual.div_ceil(4) } else { usual }
}

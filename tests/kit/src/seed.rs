//! The seed of all random tests.

/// The environment variable with the seed. proptest reads it, too, and `.cargo/config.toml` sets it.
pub const SEED_VARIABLE: &str = "PROPTEST_RNG_SEED";

/// The seed for a random test that does not use proptest. It is 0 if the test was not started by Cargo.
///
/// # Panics
///
/// If the variable is not a number.
pub fn seed() -> u64 {
    let Ok(text) = std::env::var(SEED_VARIABLE) else { return 0 };
    text.parse().unwrap_or_else(|_| panic!("{SEED_VARIABLE}={text}: expected a number from 0 to 2^64 - 1"))
}

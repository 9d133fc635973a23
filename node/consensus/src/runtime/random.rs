//! Random numbers, for waits and elections. In the simulation they follow from a seed.

#[cfg(feature = "simulation")]
mod seed;

#[cfg(feature = "simulation")]
pub(crate) use self::seed::{is_seeded, set_seed};

/// Whether the random numbers of this thread follow from a seed. Then it must not start other threads.
#[cfg(not(feature = "simulation"))]
pub(crate) const fn is_seeded() -> bool {
    false
}

/// A random number.
pub(crate) fn number() -> u64 {
    #[cfg(feature = "simulation")]
    if let Some(number) = seed::next() {
        return number;
    }
    let mut random = [0; 8];
    // Without random bytes all nodes wait equally long. That is slower, but not wrong.
    let _ = getrandom::fill(&mut random);
    u64::from_le_bytes(random)
}

/// Between half of `milliseconds` and all of it, so that nodes do not all try again at the same moment.
pub(crate) fn jitter(milliseconds: u64) -> u64 {
    let half = milliseconds / 2;
    half + number() % (milliseconds - half + 1)
}

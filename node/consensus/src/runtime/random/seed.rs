//! The seed of a thread. The simulation runs a whole federation in one thread.

use std::cell::Cell;

thread_local! {
    static SEED: Cell<Option<u64>> = const { Cell::new(None) };
}

/// Makes all random numbers of this thread follow from a seed; `None` makes them random again.
pub(crate) fn set_seed(seed: Option<u64>) {
    SEED.set(seed);
}

/// Whether the random numbers of this thread follow from a seed. Then it must not start other threads.
pub(crate) fn is_seeded() -> bool {
    SEED.get().is_some()
}

/// The next number after this thread's seed, by SplitMix64. `None` without a seed.
pub(super) fn next() -> Option<u64> {
    let seed = SEED.get()?.wrapping_add(0x9e37_79b9_7f4a_7c15);
    SEED.set(Some(seed));
    let mixed = (seed ^ (seed >> 30)).wrapping_mul(0xbf58_476d_1ce4_e5b9);
    let mixed = (mixed ^ (mixed >> 27)).wrapping_mul(0x94d0_49bb_1331_11eb);
    Some(mixed ^ (mixed >> 31))
}

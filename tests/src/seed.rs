//! Random numbers that can be repeated: one seed decides everything that a test draws.

use std::io::Write as _;

use comity_testkit::SEED_VARIABLE;

/// The seed of one test. It is printed when the test fails.
#[derive(Debug)]
pub struct Seed(u64);

impl Seed {
    /// The seed of this run of the tests.
    pub fn take() -> Self {
        Self(comity_testkit::seed())
    }

    /// The random numbers for one part of a test. The same part always gets the same ones.
    pub fn random(&self, part: &str) -> SeededRandom {
        let digest = comity_core::sha256(format!("{part}/{}", self.0).as_bytes());
        SeededRandom::new(digest.iter().fold(0, |state, byte| (state << 8) | u64::from(*byte)))
    }
}

impl Drop for Seed {
    fn drop(&mut self) {
        if std::thread::panicking() {
            // Not with `eprintln`, because the test harness hides the output of tasks that panic.
            let _ = writeln!(std::io::stderr(), "to draw the same again: {SEED_VARIABLE}={}", self.0);
        }
    }
}

/// SplitMix64: random numbers that are the same on every machine. Not for secrets.
#[derive(Debug, Clone)]
pub struct SeededRandom(u64);

impl SeededRandom {
    /// Starts from a state.
    pub fn new(state: u64) -> Self {
        Self(state)
    }

    /// Random numbers that cannot be repeated, for ids and salts, which must differ from call to call.
    ///
    /// # Errors
    /// The system gave no random bytes.
    pub fn fresh() -> Result<Self, getrandom::Error> {
        let mut bytes = [0; 8];
        getrandom::fill(&mut bytes)?;
        Ok(Self(u64::from_le_bytes(bytes)))
    }

    /// Any number.
    pub fn number(&mut self) -> u64 {
        self.0 = self.0.wrapping_add(0x9e37_79b9_7f4a_7c15);
        let mut mixed = self.0;
        mixed = (mixed ^ (mixed >> 30)).wrapping_mul(0xbf58_476d_1ce4_e5b9);
        mixed = (mixed ^ (mixed >> 27)).wrapping_mul(0x94d0_49bb_1331_11eb);
        mixed ^ (mixed >> 31)
    }

    /// A number below a limit, or 0 if that is 0.
    pub fn below(&mut self, limit: usize) -> usize {
        let limit = limit.max(1) as u64;
        usize::try_from(self.number() % limit).unwrap_or_default()
    }

    /// True once in `times` calls on average.
    pub fn once_in(&mut self, times: usize) -> bool {
        self.below(times) == 0
    }

    pub fn bytes<const N: usize>(&mut self) -> [u8; N] {
        let mut bytes = [0; N];
        for chunk in bytes.chunks_mut(8) {
            chunk.copy_from_slice(self.number().to_le_bytes().get(..chunk.len()).unwrap_or_default());
        }
        bytes
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_same_seed_gives_the_same_numbers() {
        let (mut one, mut other) = (Seed(7).random("kills"), Seed(7).random("kills"));
        let draw =
            |random: &mut SeededRandom| (random.number(), random.below(10), random.bytes::<16>(), random.bytes::<5>());
        assert_eq!(draw(&mut one), draw(&mut other));
        assert_ne!(Seed(7).random("kills").number(), Seed(7).random("load").number());
        assert_ne!(Seed(7).random("kills").number(), Seed(8).random("kills").number());
    }
}

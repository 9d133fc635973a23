//! The part of the members that a rule needs.

use std::fmt;

use serde::{Deserialize, Serialize};

/// A fraction above 0 and up to 1.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Fraction {
    pub numerator: u32,
    pub denominator: u32,
}

impl Fraction {
    /// This fraction of `count`, rounded up.
    pub fn of(self, count: usize) -> usize {
        let count = count as u64;
        let part = (count * u64::from(self.numerator)).div_ceil(u64::from(self.denominator).max(1));
        usize::try_from(part).unwrap_or(usize::MAX)
    }

    pub(super) fn is_valid(self) -> bool {
        self.numerator > 0 && self.numerator <= self.denominator && self.denominator <= 1_000
    }
}

impl fmt::Display for Fraction {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}/{}", self.numerator, self.denominator)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_fraction_is_rounded_up() {
        let two_thirds = Fraction { numerator: 2, denominator: 3 };
        for (count, needed) in [(1, 1), (3, 2), (4, 3), (40, 27)] {
            assert_eq!(two_thirds.of(count), needed);
        }
    }
}

//! Measures two programs in short turns, while both run all the time.
//!
//! If the speed of a machine changes over time, two programs that are measured one after the other cannot be compared.

use std::time::Duration;

use comity_tests::Problem;

use crate::measure::Measurement;

const TURN: Duration = Duration::from_secs(1);
/// Not measured, at the beginning of each turn except a program's first.
const TURN_WARM_UP: Duration = Duration::from_millis(300);

/// Measures each program for `length` in all. A program is called with the time of a turn's warm-up, and the time to measure after it. They
/// begin a round in turn, so that neither gains if the machine becomes faster or slower.
pub async fn in_turns(
    first_warm_up: Duration,
    length: Duration,
    one: impl AsyncFn(Duration, Duration) -> Result<Measurement, Problem>,
    other: impl AsyncFn(Duration, Duration) -> Result<Measurement, Problem>,
) -> Result<(Measurement, Measurement), Problem> {
    let (mut of_one, mut of_other) = (Measurement::default(), Measurement::default());
    let (mut left, mut warm_up, mut one_begins) = (length, first_warm_up, true);
    while !left.is_zero() {
        let turn = left.min(TURN);
        if one_begins {
            of_one.add(one(warm_up, turn).await?);
        }
        of_other.add(other(warm_up, turn).await?);
        if !one_begins {
            of_one.add(one(warm_up, turn).await?);
        }
        left -= turn;
        (warm_up, one_begins) = (TURN_WARM_UP, !one_begins);
    }
    Ok((of_one, of_other))
}

#[cfg(test)]
mod tests {
    use std::cell::RefCell;

    use super::*;

    #[tokio::test]
    async fn both_get_the_same_turns_and_begin_in_turn() {
        let turns = RefCell::new(Vec::new());
        let take = |name: char, warm_up: Duration, turn: Duration| {
            turns.borrow_mut().push((name, warm_up.as_millis(), turn.as_millis()));
            Ok(Measurement::default())
        };
        let (first_warm_up, length) = (Duration::from_secs(2), Duration::from_millis(2_500));
        let one = async |warm_up, turn| take('a', warm_up, turn);
        let other = async |warm_up, turn| take('b', warm_up, turn);
        in_turns(first_warm_up, length, one, other).await.unwrap();
        let rounds = [
            [('a', 2_000, 1_000), ('b', 2_000, 1_000)],
            [('b', 300, 1_000), ('a', 300, 1_000)],
            [('a', 300, 500), ('b', 300, 500)],
        ];
        assert_eq!(*turns.borrow(), rounds.concat());
    }
}

//! Real distances: machines are spread evenly over eight capitals.

/// The round trips in milliseconds between Ottawa, Paris, Nairobi, Tokyo, Canberra, Brasília, Wellington and Berlin, each with those before
/// it. They are those of the demonstration (`cli/demo/src/net/cities.rs`).
const ROUND_TRIPS_MS: [&[u64]; 8] = [
    &[],
    &[90],
    &[245, 185],
    &[160, 235, 400],
    &[235, 235, 400, 180],
    &[140, 230, 365, 320, 345],
    &[210, 280, 400, 255, 30, 340],
    &[95, 20, 185, 230, 290, 220, 290],
];
/// Between machines that are given the same capital.
const NEIGHBOURS_MS: u64 = 20;

pub(crate) fn round_trip_ms(one: usize, other: usize) -> u64 {
    let (one, other) = (one % ROUND_TRIPS_MS.len(), other % ROUND_TRIPS_MS.len());
    ROUND_TRIPS_MS[one.max(other)].get(one.min(other)).copied().unwrap_or(NEIGHBOURS_MS)
}

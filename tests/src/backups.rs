//! Backups of nodes under test.

/// A new key for `backup.public_keys`. Its private half is not kept.
pub fn public_key() -> String {
    age::pq::Identity::generate().to_public().to_string()
}

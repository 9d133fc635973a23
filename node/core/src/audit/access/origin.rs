//! The origin that names an access log in its checkpoints.

use crate::members::spiffe::TrustDomain;

/// The origin in the checkpoints of a member's access log. A restored log has a new incarnation, and so a new origin.
pub fn log_origin(trust_domain: &TrustDomain, incarnation: u64) -> String {
    format!("{trust_domain}/access-log/{incarnation}")
}

/// The trust domain and the incarnation in an origin. `None` if it is not the origin of an access log.
pub fn parse_log_origin(origin: &str) -> Option<(TrustDomain, u64)> {
    let (trust_domain, incarnation) = origin.split_once("/access-log/")?;
    let parsed = (trust_domain.parse().ok()?, incarnation.parse().ok()?);
    // Only one spelling is valid: no sign, and no zeros before the number.
    (parsed.1 > 0 && log_origin(&parsed.0, parsed.1) == origin).then_some(parsed)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_origin_has_one_spelling() {
        let domain: TrustDomain = "fr.comity.example".parse().unwrap();
        assert_eq!(parse_log_origin(&log_origin(&domain, 12)), Some((domain, 12)));
        for other in ["fr.comity.example/access-log/", "fr.comity.example/access-log/01", "x/access-log/+1", "x/public"]
        {
            assert_eq!(parse_log_origin(other), None, "{other}");
        }
    }
}

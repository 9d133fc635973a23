//! How the fields of a ballot that serde does not know are written in a stored state.

/// A shared value, as the value itself.
pub(super) mod shared {
    use std::sync::Arc;

    use serde::{Deserialize, Deserializer, Serialize, Serializer};

    pub(crate) fn serialize<T: Serialize, S: Serializer>(value: &Arc<T>, s: S) -> Result<S::Ok, S::Error> {
        T::serialize(value, s)
    }

    pub(crate) fn deserialize<'de, T: Deserialize<'de>, D: Deserializer<'de>>(d: D) -> Result<Arc<T>, D::Error> {
        T::deserialize(d).map(Arc::new)
    }
}

/// Votes, as an object with a field for each member.
pub(super) mod votes {
    use std::collections::BTreeMap;

    use litemap::LiteMap;
    use serde::{Deserialize, Deserializer, Serialize, Serializer};

    use crate::members::member::MemberId;

    pub(crate) fn serialize<V: Serialize, S: Serializer>(
        votes: &LiteMap<MemberId, V>,
        s: S,
    ) -> Result<S::Ok, S::Error> {
        s.collect_map(votes.iter())
    }

    pub(crate) fn deserialize<'de, V: Deserialize<'de>, D: Deserializer<'de>>(
        d: D,
    ) -> Result<LiteMap<MemberId, V>, D::Error> {
        BTreeMap::<MemberId, V>::deserialize(d).map(|votes| votes.into_iter().collect())
    }
}

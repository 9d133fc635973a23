//! Enums whose variants are stored, sent or typed as fixed words.

/// A text is none of the words of an enum.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
#[error("expected one of {}", .0.join(", "))]
pub struct UnknownWord(pub &'static [&'static str]);

/// Defines an enum with `ALL` and `as_str`, which is displayed, parsed and serialized as its words. The variant after `else` stands for
/// all other words: it is not in `ALL`, and parsing never gives it.
#[macro_export]
macro_rules! words {
    (
        $(#[$attribute:meta])*
        $visibility:vis enum $name:ident { $($(#[$about:meta])* $variant:ident = $word:literal),+ $(,)? }
        $(else $other:ident = $other_word:literal)?
    ) => {
        #[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, serde::Serialize)]
        $(#[$attribute])*
        $visibility enum $name {
            $($(#[$about])* #[serde(rename = $word)] $variant,)+
            $(
                /// None was given, or one that this version does not know.
                #[serde(rename = $other_word)]
                $other,
            )?
        }

        impl $name {
            /// In the order of the definition.
            $visibility const ALL: &[Self] = &[$(Self::$variant),+];

            /// Its word.
            $visibility const fn as_str(self) -> &'static str {
                match self {
                    $(Self::$variant => $word,)+
                    $(Self::$other => $other_word,)?
                }
            }
        }

        impl std::fmt::Display for $name {
            fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
                f.pad(self.as_str())
            }
        }

        impl std::str::FromStr for $name {
            type Err = $crate::values::words::UnknownWord;

            fn from_str(text: &str) -> Result<Self, $crate::values::words::UnknownWord> {
                let found = Self::ALL.iter().copied().find(|known| known.as_str() == text);
                found.ok_or($crate::values::words::UnknownWord(&[$($word),+]))
            }
        }
    };
}

#[cfg(test)]
mod tests {
    words! {
        enum Answer { Yes = "yes", NotYet = "not-yet" } else Unknown = "unspecified"
    }

    #[test]
    fn a_word_is_read_as_it_is_written_and_another_is_refused_with_the_known_ones() {
        assert_eq!(Answer::NotYet.to_string().parse(), Ok(Answer::NotYet));
        assert_eq!(serde_json::to_string(&[Answer::NotYet, Answer::Unknown]).unwrap(), r#"["not-yet","unspecified"]"#);
        assert_eq!("unspecified".parse::<Answer>().unwrap_err().to_string(), "expected one of yes, not-yet");
    }
}

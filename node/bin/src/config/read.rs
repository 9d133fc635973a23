//! Reads a configuration from its file and from environment variables.

use std::path::Path;

use super::Config;
use super::error::ConfigError;

impl Config {
    /// Reads the file, overrides it with `COMITY__SECTION__KEY` variables, and checks the values.
    ///
    /// # Errors
    /// Names the file, the key or the variable.
    pub fn load(path: &Path, variables: impl Iterator<Item = (String, String)>) -> Result<Self, ConfigError> {
        let text = std::fs::read_to_string(path)
            .map_err(|source| ConfigError::Unreadable { path: path.to_owned(), source })?;
        let toml_error =
            |e: toml::de::Error| ConfigError::Toml { path: path.to_owned(), problem: e.to_string().trim().to_owned() };
        let mut table: toml::Table = toml::from_str(&text).map_err(toml_error)?;
        let mut overridden = Vec::new();
        for (variable, value) in variables.filter(|(name, _)| name.starts_with("COMITY__")) {
            apply_override(&mut table, &variable, &value)?;
            overridden.push(variable);
        }
        // Without overrides the text is read again, so that the error can point into the file.
        let config: Self = if overridden.is_empty() {
            toml::from_str(&text).map_err(toml_error)?
        } else {
            table.try_into().map_err(|e: toml::de::Error| ConfigError::Toml {
                path: path.to_owned(),
                problem: format!("with {}: {}", overridden.join(", "), e.to_string().trim()),
            })?
        };
        let config = config.resolve_paths(path.parent().unwrap_or(Path::new(".")));
        match config.check() {
            Ok(()) => Ok(config),
            Err((key, problem)) => Err(ConfigError::Value { path: path.to_owned(), key, problem }),
        }
    }
}

fn apply_override(table: &mut toml::Table, variable: &str, value: &str) -> Result<(), ConfigError> {
    let fail =
        |problem: &str| Err(ConfigError::Override { variable: variable.to_owned(), problem: problem.to_owned() });
    let keys: Vec<String> = variable.split("__").skip(1).map(str::to_ascii_lowercase).collect();
    let Some((last, sections)) = keys.split_last() else { return fail("names no setting") };
    if keys.iter().any(String::is_empty) {
        return fail("names no setting: expected COMITY__KEY or COMITY__SECTION__KEY");
    }
    let mut at = table;
    for section in sections {
        let next = at.entry(section.clone()).or_insert_with(|| toml::Value::Table(toml::Table::new()));
        match next {
            toml::Value::Table(next) => at = next,
            _ => return fail("goes through a key that is not a section"),
        }
    }
    // A number stays a number; everything else is text.
    let value =
        value.parse::<i64>().map(toml::Value::Integer).unwrap_or_else(|_| toml::Value::String(value.to_owned()));
    at.insert(last.clone(), value);
    Ok(())
}

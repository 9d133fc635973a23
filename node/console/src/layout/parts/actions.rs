//! One menu with the actions of a page, which opens without a script. `parts/actions.html`.

use super::table::Cell;
use crate::language::Language;
use crate::language::texts::texts;

texts! { pub(crate) struct Words {
    title: "Other actions", "Autres actions";
    destructive: "Withdraw, end or erase", "Retirer, lever ou effacer";
} }

pub(crate) struct Actions {
    pub(crate) title: &'static str,
    pub(crate) groups: Vec<ActionGroup>,
}

pub(crate) struct ActionGroup {
    /// May be empty.
    pub(crate) heading: &'static str,
    pub(crate) links: Vec<Cell>,
    pub(crate) is_destructive: bool,
}

impl Actions {
    /// Takes links with their headings, and moves the destructive ones into a last group.
    pub(crate) fn new(language: Language, offered: Vec<(&'static str, Vec<Cell>)>) -> Self {
        let words = Words::of(language);
        let mut groups = Vec::new();
        let mut destructive = Vec::new();
        for (heading, mut links) in offered {
            destructive.extend(links.extract_if(.., |link| link.is_destructive));
            groups.push(ActionGroup { heading, links, is_destructive: false });
        }
        groups.push(ActionGroup { heading: words.destructive, links: destructive, is_destructive: true });
        groups.retain(|group| !group.links.is_empty());
        Self { title: words.title, groups }
    }

    pub(crate) fn of(language: Language, links: impl Iterator<Item = Cell>) -> Self {
        Self::new(language, vec![("", links.collect())])
    }
}

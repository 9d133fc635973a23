//! Walks through the console in a browser, with one call for each click.

use comity_testkit::wait_until;
use comity_tests::browser::Browser;

use crate::console::browser::{act_as, assert_accessible, axe, look, text};
use crate::console::visitor::Visitor;
use crate::support::Setup;

/// The button that sends a page's form.
pub const CONFIRM: &str = "main .confirm button";

/// A federation, and a browser without scripts at its console.
pub struct Desk {
    pub setup: Setup,
    pub visitor: Visitor,
    pub browser: Browser,
}

impl Desk {
    pub async fn start(setup: Setup, person: &str) -> Self {
        let (visitor, mut browser) = (Visitor::at(&setup).await, Browser::start().unwrap());
        browser.set_scripts(false).unwrap();
        browser.open(&visitor.link).unwrap();
        browser.arrive_at("/people").unwrap();
        act_as(&mut browser, &visitor, person);
        Self { setup, visitor, browser }
    }

    pub fn open(&mut self, path: &str) -> &mut Self {
        self.browser.open(&format!("http://{}{path}", self.visitor.address)).unwrap();
        self
    }

    #[track_caller]
    pub fn click(&mut self, selector: &str) -> &mut Self {
        assert!(self.browser.click(selector).is_ok(), "{selector} in {}", text(&mut self.browser));
        self
    }

    /// Follows the first link whose address begins like this.
    #[track_caller]
    pub fn follow(&mut self, address: &str) -> &mut Self {
        self.click(&format!("main a[href^='{address}']"))
    }

    #[track_caller]
    pub fn fill(&mut self, selector: &str, typed: &str) -> &mut Self {
        assert!(self.browser.fill(selector, typed).is_ok(), "{selector} in {}", text(&mut self.browser));
        self
    }

    #[track_caller]
    pub fn says(&mut self, words: &str) -> &mut Self {
        let page = text(&mut self.browser);
        assert!(page.contains(words), "{words} in {page}");
        self
    }

    /// Checks the accessibility of the open page in both languages.
    pub fn look(&mut self, name: &str) -> &mut Self {
        let at = self.browser.find("location.pathname + location.search").unwrap();
        look(&mut self.browser, &axe(), &self.visitor.address, at.as_str().unwrap(), name);
        self
    }

    /// Checks the accessibility of the answer to a form.
    pub fn look_at_answer(&mut self, name: &str) -> &mut Self {
        assert_accessible(&mut self.browser, &axe(), name);
        self
    }

    pub fn act_as(&mut self, person: &str) -> &mut Self {
        act_as(&mut self.browser, &self.visitor, person);
        self
    }

    /// Opens a page until it has these words.
    pub async fn until(&mut self, path: &str, words: &str) -> &mut Self {
        wait_until(words, async || {
            let page = text(&mut self.open(path).browser);
            if page.contains(words) { Ok(()) } else { Err(page) }
        })
        .await;
        self
    }
}

//! The rows for a subject's addresses.

use comity_core::subjects::subject::Address;

use crate::language::texts::texts;
use crate::pages::editor::input::{Group, Input};
use crate::pages::editor::lines::Line as _;
use crate::pages::editor::reader::FormReader;
use crate::pages::editor::step::EditorContext;

texts! { struct Words {
    numbered: "Address {}", "Adresse {}";
    new: "Add an address", "Ajouter une adresse";
    street: "Street or post-office box", "Rue ou boîte postale";
    city: "Town or city", "Ville";
    region: "State, province or governorate", "État fédéré, province ou gouvernorat";
    postal_code: "Postal code", "Code postal";
    country: "Country", "Pays";
    remark: "Remark", "Remarque";
} }

const LIST: &str = "subject.addresses";

pub(super) fn groups(editor: &EditorContext<'_>, addresses: &[Address]) -> Vec<Group> {
    let (language, words) = (editor.context.language, Words::of(editor.context.language));
    editor.items(LIST, [words.numbered, words.new], addresses, |at, address| {
        let Address { street, city, region, postal_code, country, remark } = address.cloned().unwrap_or_default();
        let fields = [
            ("street", words.street, street),
            ("city", words.city, city),
            ("region", words.region, region),
            ("postal_code", words.postal_code, postal_code),
            ("country", words.country, country.map(|country| country.write(language))),
            ("remark", words.remark, remark),
        ];
        fields.map(|(name, label, text)| Input::line(&format!("{at}.{name}"), label, text.unwrap_or_default())).into()
    })
}

pub(super) fn read(reader: &mut FormReader) -> Vec<Address> {
    reader.items(LIST, |reader, at| {
        let [street, city, region, postal_code, remark] =
            ["street", "city", "region", "postal_code", "remark"].map(|name| reader.optional(&format!("{at}.{name}")));
        Some(Address { street, city, region, postal_code, country: reader.value(&format!("{at}.country")), remark })
    })
}

use crate::testing::import;

fn list(record: &str) -> String {
    format!("<CONSOLIDATED_LIST>\n<INDIVIDUALS>{record}</INDIVIDUALS></CONSOLIDATED_LIST>")
}

#[test]
fn a_record_with_too_many_elements_is_refused() {
    // Less than 4 MiB of text, but more than 100 MiB of elements.
    let record = format!("<INDIVIDUAL>{}</INDIVIDUAL>", "<a/>".repeat(900_000));
    let told = import("un-xml", list(&record)).unwrap_err();
    assert!(told.contains("line 2: more elements in one record"), "{told}");
}

#[test]
fn an_element_with_too_many_attributes_is_refused() {
    let attributes: Vec<String> = (0..1_000).map(|n| format!("a{n}=\"\"")).collect();
    let told = import("un-xml", list(&format!("<INDIVIDUAL {}/>", attributes.join(" ")))).unwrap_err();
    assert!(told.contains("line 2: more than 200 attributes"), "{told}");
}

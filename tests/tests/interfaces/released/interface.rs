//! Every service, method, message, field and value of `comity.v1` in the last release still exists, with the same number and type.

use std::collections::BTreeSet;
use std::fs;
use std::path::Path;

use prost_types::field_descriptor_proto::{Label, Type};
use prost_types::{DescriptorProto, EnumDescriptorProto, FieldDescriptorProto, ServiceDescriptorProto};

use crate::released::Release;

const PACKAGE: &str = ".comity.v1.";

#[test]
fn released_methods_fields_and_values_still_exist() {
    let now = todays_interface();
    let table = Release::last().read("interface.txt");
    let lost: Vec<String> = table.lines().filter(|line| !now.contains(*line)).map(|line| lost(line, &now)).collect();
    assert!(lost.is_empty(), "what comity.v1 had in the last release and has no more:\n{}", lost.join("\n"));
}

/// What there is instead of a line. The beginning of a line is its name: `message Entry 3` or `rpc ListService.GetEntry`.
fn lost(then: &str, now: &BTreeSet<String>) -> String {
    let name = format!("{}:", then.split(':').next().unwrap_or_default());
    match now.iter().find(|line| line.starts_with(&name)) {
        Some(now) => format!("`{then}` is `{now}` now"),
        None => format!("`{then}` is gone"),
    }
}

pub fn compiled_protos() -> protox::Compiler {
    let protos = Path::new(env!("CARGO_MANIFEST_DIR")).join("../proto");
    let mut compiler = protox::Compiler::new([&protos]).unwrap();
    for entry in fs::read_dir(protos.join("comity/v1")).unwrap() {
        compiler.open_file(entry.unwrap().path()).unwrap();
    }
    compiler
}

/// Today's `comity.v1`, with a line for everything that another program may depend on.
pub fn todays_interface() -> BTreeSet<String> {
    let files = compiled_protos().file_descriptor_set().file;
    let mut lines = BTreeSet::new();
    for file in files.iter().filter(|file| file.package() == "comity.v1") {
        file.service.iter().for_each(|service| methods(service, &mut lines));
        file.message_type.iter().for_each(|message| fields(message, "", &mut lines));
        file.enum_type.iter().for_each(|kind| values(kind, "", &mut lines));
    }
    lines
}

fn methods(service: &ServiceDescriptorProto, lines: &mut BTreeSet<String>) {
    for method in &service.method {
        let stream = |is_stream: bool| if is_stream { "stream " } else { "" };
        lines.insert(format!(
            "rpc {}.{}: {}{} -> {}{}",
            service.name(),
            method.name(),
            stream(method.client_streaming()),
            short(method.input_type()),
            stream(method.server_streaming()),
            short(method.output_type()),
        ));
    }
}

fn fields(message: &DescriptorProto, within: &str, lines: &mut BTreeSet<String>) {
    let name = format!("{within}{}", message.name());
    lines.insert(format!("message {name}"));
    for field in &message.field {
        let one_of = field.oneof_index.filter(|_| !field.proto3_optional());
        let one_of = one_of.map(|n| format!(", one of {}", message.oneof_decl[usize::try_from(n).unwrap()].name()));
        let (number, kind) = (field.number(), kind(field));
        lines.insert(format!("message {name} {number}: {kind} {}{}", field.name(), one_of.unwrap_or_default()));
    }
    let within = format!("{name}.");
    message.nested_type.iter().for_each(|nested| fields(nested, &within, lines));
    message.enum_type.iter().for_each(|nested| values(nested, &within, lines));
}

fn values(kind: &EnumDescriptorProto, within: &str, lines: &mut BTreeSet<String>) {
    for value in &kind.value {
        lines.insert(format!("enum {within}{} {}: {}", kind.name(), value.number(), value.name()));
    }
}

fn kind(field: &FieldDescriptorProto) -> String {
    let label = match field.label() {
        Label::Repeated => "repeated ",
        _ if field.proto3_optional() => "optional ",
        _ => "",
    };
    let kind = match field.r#type() {
        Type::Message | Type::Enum => short(field.type_name()).to_owned(),
        scalar => scalar.as_str_name().trim_start_matches("TYPE_").to_lowercase(),
    };
    format!("{label}{kind}")
}

/// The name of a type without the package.
fn short(name: &str) -> &str {
    name.strip_prefix(PACKAGE).unwrap_or(name)
}

#[test]
fn missing_parts_of_the_interface_are_reported() {
    let now = todays_interface();
    let known = now.iter().find(|line| line.starts_with("rpc ListService.WatchList:")).unwrap();
    assert!(known.contains("-> stream "), "{known}");
    assert_eq!(lost("message Nothing 1: string name", &now), "`message Nothing 1: string name` is gone");
    let then = "rpc ListService.WatchList: Other -> Other";
    assert_eq!(lost(then, &now), format!("`{then}` is `{known}` now"));
}

//! The Rust that is made from protobuf lies in the tree, so that nobody has to build a compiler for it first. Here it is made again, and
//! must be the same.
#![allow(clippy::unwrap_used, clippy::panic, reason = "a test that cannot go on fails")]

use std::fs;
use std::path::{Path, PathBuf};

use prost::Message as _;
use prost_types::FileDescriptorSet;

/// Set to anything, it has the test write the files.
const WRITE: &str = "COMITY_WRITE_GENERATED";

/// The folder of protos, the package in it, whether servers are made of it, and where its Rust lies.
const PACKAGES: [(&str, &str, bool, &str); 2] = [
    ("proto", "comity/v1", true, "proto/src/generated/comity.v1.rs"),
    ("tests/proto", ".", false, "tests/bench/src/generated/etcdserverpb.rs"),
];

#[test]
fn the_generated_code_is_what_the_protos_say() {
    let checkout = Path::new(env!("CARGO_MANIFEST_DIR")).join("..");
    for (folder, package, has_servers, generated) in PACKAGES {
        let mut descriptors = compile(&checkout.join(folder), package);
        let mut made = made_from(descriptors.clone(), has_servers);
        if generated.starts_with("proto/") {
            descriptors.file.iter_mut().for_each(|file| file.source_code_info = None);
            compare(&checkout.join(generated).with_extension("binpb"), &descriptors.encode_to_vec());
            made = with_one_codec_for_unary_calls(&made);
        }
        compare(&checkout.join(generated), made.as_bytes());
    }
}

fn compare(generated: &Path, made: &[u8]) {
    if std::env::var_os(WRITE).is_some() {
        fs::write(generated, made).unwrap();
    }
    assert!(
        fs::read(generated).unwrap() == made,
        "{} is not what the protos say. Write it anew: {WRITE}=1 cargo test --workspace --test generated",
        generated.display()
    );
}

fn compile(folder: &Path, package: &str) -> FileDescriptorSet {
    let mut protos: Vec<PathBuf> =
        fs::read_dir(folder.join(package)).unwrap().map(|entry| entry.unwrap().path()).collect();
    protos.retain(|path| path.extension().is_some_and(|extension| extension == "proto"));
    protos.sort();
    let mut compiler = protox::Compiler::new([folder]).unwrap();
    compiler.include_imports(true).include_source_info(true).open_files(&protos).unwrap();
    compiler.file_descriptor_set()
}

fn made_from(descriptors: FileDescriptorSet, has_servers: bool) -> String {
    let made = tempfile::tempdir().unwrap();
    tonic_prost_build::configure()
        .build_server(has_servers)
        // Sorted, so that the same answer has the same bytes.
        .btree_map(".comity.v1.Code")
        .emit_rerun_if_changed(false)
        .out_dir(made.path())
        .compile_fds(descriptors)
        .unwrap();
    let files: Vec<PathBuf> = fs::read_dir(made.path()).unwrap().map(|entry| entry.unwrap().path()).collect();
    let [file] = &files[..] else { panic!("one package was expected: {files:?}") };
    fs::read_to_string(file).unwrap()
}

/// Has the calls with one request and one answer use `src/unary.rs`, which says why. Streams keep the codec that tonic gave them.
fn with_one_codec_for_unary_calls(code: &str) -> String {
    const CODEC: &str = "let codec = tonic_prost::ProstCodec::default();";
    const CLIENT_AND_SERVER: [(&str, &str); 2] = [
        (
            "self.inner.unary(req, path, codec).await",
            "crate::unary::answer(self.inner.unary(req.map(crate::unary::Outgoing::new), path, codec).await)",
        ),
        ("grpc.unary(method, req).await", "grpc.unary(crate::unary::Method::new(method), req).await"),
    ];
    // Each call makes its codec, and uses it before the next call begins.
    let mut calls = code.split(CODEC);
    let mut changed = calls.next().unwrap().to_owned();
    for call in calls {
        changed += &match CLIENT_AND_SERVER.iter().find(|(of_tonic, _)| call.contains(of_tonic)) {
            Some((of_tonic, ours)) => format!("let codec = crate::unary::Codec;{}", call.replace(of_tonic, ours)),
            None => format!("{CODEC}{call}"),
        };
    }
    assert_eq!(
        changed.matches("crate::unary::Codec").count(),
        code.matches(".unary(").count(),
        "this version of tonic writes a unary call in another way"
    );
    changed
}

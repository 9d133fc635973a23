//! Makes calls from the proto files, and remembers which canary word went into which field.

use std::collections::{BTreeMap, BTreeSet};

use base64::Engine as _;
use base64::prelude::BASE64_STANDARD_NO_PAD;
use comity_api::table::{RPCS, Rpc};
use prost::Message as _;
use protox::prost_reflect::{
    DescriptorPool, DynamicMessage, FieldDescriptor, Kind, MessageDescriptor, MethodDescriptor, Value,
};
use tonic::Code;

use crate::matrix::calls::Caller;
use crate::matrix::fixture::Fixture;
use crate::matrix::wire::{Answer, call, channel_to};
use crate::matrix::{OWN, PEOPLE};
use crate::released::interface::compiled_protos;

const PREFIX: &str = "zqxvk";
const WORD_LETTERS: usize = 18;

pub struct Typist<'a> {
    pub fixture: &'a Fixture,
    protos: DescriptorPool,
    /// By word: `Method.field`, and within a document `/` and its field.
    fields: BTreeMap<String, String>,
    /// The words beside which the number of an entry was written.
    numbered: BTreeSet<String>,
}

/// The canary words in a value, also in capitals and in the base64 of a signed envelope.
pub fn canaries_in(value: &[u8]) -> BTreeSet<String> {
    let text = String::from_utf8_lossy(value).to_ascii_lowercase();
    let words = text.match_indices(PREFIX).filter_map(|(at, _)| text.get(at..at + WORD_LETTERS)).map(str::to_owned);
    let words = words.filter(|word| word.bytes().all(|byte| byte.is_ascii_lowercase()));
    let encoded = value.split(|byte| b"\"=".contains(byte)).filter(|run| run.len() > WORD_LETTERS);
    let decoded = encoded.filter_map(|run| BASE64_STANDARD_NO_PAD.decode(run).ok());
    words.chain(decoded.flat_map(|inner| canaries_in(&inner))).collect()
}

/// A text of an answer, such as `approval.id`. Of a list it takes the first item.
pub fn text_at(message: &DynamicMessage, path: &str) -> String {
    let (name, rest) = path.split_once('.').unwrap_or((path, ""));
    let value = message.get_field_by_name(name).unwrap_or_else(|| panic!("no {name} in {message}"));
    match value.as_list().map_or(&*value, |items| &items[0]) {
        Value::Message(inner) => text_at(inner, rest),
        value => value.as_str().unwrap().to_owned(),
    }
}

impl<'a> Typist<'a> {
    pub fn new(fixture: &'a Fixture) -> Self {
        Self {
            fixture,
            protos: compiled_protos().descriptor_pool(),
            fields: BTreeMap::new(),
            numbered: BTreeSet::new(),
        }
    }

    pub fn field_of(&self, word: &str) -> String {
        self.fields[word].clone()
    }

    pub fn has_number(&self, word: &str) -> bool {
        self.numbered.contains(word)
    }

    pub fn fields(&self) -> BTreeSet<String> {
        self.fields.values().cloned().collect()
    }

    /// `request` is in protobuf's text format. Each `~` in it becomes a new word with the number of an entry, and each
    /// `^` a word in capitals.
    pub async fn call(&mut self, member: &str, method: &str, request: &str) -> DynamicMessage {
        let rpc = RPCS.iter().find(|rpc| rpc.name.ends_with(&format!("/{method}"))).unwrap();
        let mut message = DynamicMessage::parse_text_format(self.method(rpc).input(), request)
            .unwrap_or_else(|error| panic!("{request}: {error}"));
        self.fill_message(&mut message, method);
        let answer = self.send(member, rpc, &message).await;
        assert_eq!((answer.code, &answer.left_out), (Code::Ok, &None), "{method}: {answer:?}");
        DynamicMessage::decode(self.method(rpc).output(), answer.body.as_slice()).unwrap()
    }

    /// The same for a call that needs two people.
    pub async fn approved(&mut self, member: &str, method: &str, request: &str) -> DynamicMessage {
        let answer = self.call(member, method, request).await;
        let id = text_at(&answer, if answer.has_field_by_name("approval") { "approval.id" } else { "id" });
        for verb in ["show", "yes"] {
            self.fixture.setup.ok(member, comity_core::Role::Approver, &["approve", verb, &id]).await;
        }
        answer
    }

    /// Puts a word into each text of a valid request that has had none, one at a time. Returns those fields.
    pub async fn probe_other_fields(&mut self, rpc: &Rpc) -> Vec<String> {
        let method = self.method(rpc);
        let caller = Caller { fixture: self.fixture, member: OWN.parse().unwrap(), role: rpc.roles[0] };
        let valid = caller.request(rpc.name, &self.fixture.subject);
        let mut probed = Vec::new();
        for path in text_fields(&method.input()) {
            let field = format!("{}.{}", method.name(), Vec::from_iter(path.iter().map(|it| it.name())).join("."));
            if self.fields.values().any(|known| known.split('/').next() == Some(&field)) {
                continue;
            }
            let mut message = DynamicMessage::decode(method.input(), valid.as_slice()).unwrap();
            set(&mut message, &path, self.new_word(field.clone()));
            let answer = self.send(OWN, rpc, &message);
            if rpc.name.contains("/Watch") {
                // It is logged at once, and has no answer until something happens.
                tokio::time::timeout(std::time::Duration::from_millis(300), answer).await.ok();
            } else {
                answer.await;
            }
            probed.push(field);
        }
        probed
    }

    fn method(&self, rpc: &Rpc) -> MethodDescriptor {
        let (service, name) = rpc.name.split_once('/').unwrap();
        let service = self.protos.get_service_by_name(&format!("comity.v1.{service}")).unwrap();
        service.methods().find(|method| method.name() == name).unwrap()
    }

    async fn send(&self, member: &str, rpc: &Rpc, message: &DynamicMessage) -> Answer {
        let (role, name) = PEOPLE.iter().find(|(role, _)| rpc.roles.contains(role)).unwrap();
        let channel = channel_to(&self.fixture.setup.federation, member, true, member, *role, name).await.unwrap();
        call(&channel, rpc.name, message.encode_to_vec()).await
    }

    /// No two are so alike that a search for one finds the other.
    fn new_word(&mut self, field: String) -> String {
        let letters = comity_core::sha256(&self.fields.len().to_be_bytes()).map(|byte| char::from(b'a' + byte % 26));
        let word = String::from_iter(PREFIX.chars().chain(letters).take(WORD_LETTERS));
        self.fields.insert(word.clone(), field);
        word
    }

    fn fill_message(&mut self, message: &mut DynamicMessage, path: &str) {
        for (field, value) in message.fields_mut() {
            self.fill_value(value, &format!("{path}.{}", field.name()));
        }
    }

    fn fill_value(&mut self, value: &mut Value, path: &str) {
        match value {
            Value::String(text) => *text = self.filled(text, path),
            Value::Bytes(bytes) => *bytes = self.filled(str::from_utf8(bytes).unwrap(), path).into(),
            Value::Message(inner) => self.fill_message(inner, path),
            Value::List(items) => items.iter_mut().for_each(|item| self.fill_value(item, path)),
            _ => {}
        }
    }

    fn filled(&mut self, text: &str, path: &str) -> String {
        let mut filled = String::new();
        for c in text.chars() {
            if !['~', '^'].contains(&c) {
                filled.push(c);
                continue;
            }
            let key = filled.rsplit_once("\":").and_then(|(before, _)| before.rsplit('"').next());
            let word = self.new_word(key.map_or(path.to_owned(), |key| format!("{path}/{key}")));
            self.numbered.extend((c == '~').then(|| word.clone()));
            let number = self.fixture.entry.to_lowercase();
            filled += &if c == '^' { word.to_uppercase() } else { format!("{word}-{number}") };
        }
        filled
    }
}

/// The way to each string and bytes of a message, at any depth.
fn text_fields(message: &MessageDescriptor) -> Vec<Vec<FieldDescriptor>> {
    let mut paths = Vec::new();
    for field in message.fields() {
        match field.kind() {
            Kind::String | Kind::Bytes => paths.push(vec![field]),
            Kind::Message(inner) => {
                paths.extend(text_fields(&inner).into_iter().map(|rest| [vec![field.clone()], rest].concat()));
            }
            _ => {}
        }
    }
    paths
}

fn set(message: &mut DynamicMessage, path: &[FieldDescriptor], word: String) {
    let value = match message.get_field_mut(&path[0]) {
        Value::List(items) => {
            items.resize(1, Value::default_value(&path[0].kind()));
            &mut items[0]
        }
        value => value,
    };
    match value {
        Value::Message(inner) => set(inner, &path[1..], word),
        Value::Bytes(bytes) => *bytes = word.into(),
        value => *value = Value::String(word),
    }
}

//! Renders text that YAML, templates or shells could misread, in every setting that takes text. Each parser must read that text back, and
//! everything else must stay the same.
//!
//! `hostile/values.yaml` has a token such as `freex01` in each place. The manifests of the tokens, with the tokens replaced, are the
//! expected result.

mod inner_files;
mod positions;
pub(crate) mod readers;
mod texts;

use std::sync::LazyLock;

use proptest::prelude::*;
use proptest::sample::Index;
use rqchart_core::release::Release;
use rqchart_tests::sample::{sample, sample_size};
use rqchart_tests::skip::skip;
use serde_json::Value;

use crate::{release, render};
use readers::{READERS, Read, pyyaml};
use texts::{Kind, random, texts};

static VALUES: LazyLock<Value> =
    LazyLock::new(|| serde_yaml::from_str(include_str!("hostile/values.yaml")).expect("the values are YAML"));
static TOKENS: LazyLock<Vec<String>> = LazyLock::new(|| {
    let text = format!("{} {RELEASE_NAME} {NAMESPACE}", *VALUES);
    let mut tokens: Vec<String> =
        text.split(|c: char| !c.is_alphanumeric()).filter(|word| Kind::of(word).is_some()).map(str::to_owned).collect();
    tokens.sort();
    tokens.dedup();
    tokens
});
const RELEASE_NAME: &str = "servicex90";
const NAMESPACE: &str = "dnsx91";

/// The text for each token.
#[derive(Debug, Clone)]
struct Replacements(Vec<(&'static str, String)>);

impl Replacements {
    /// Chooses a text for each token. It must be valid for the kind of token.
    fn choose(choice: impl Fn(usize, Kind) -> String) -> Self {
        let kind = |token: &str| Kind::of(token).expect("only tokens with a kind are collected");
        Self(TOKENS.iter().enumerate().map(|(i, token)| (token.as_str(), choice(i, kind(token)))).collect())
    }

    /// Replaces the tokens in a text.
    fn text(&self, text: &str) -> String {
        let mut rest = text;
        let mut replaced = String::new();
        while let Some((at, token, by)) = self.first(rest) {
            replaced.extend([&rest[..at], by]);
            rest = &rest[at + token.len()..];
        }
        replaced + rest
    }

    /// Finds the first token in a text. Replaced text is never searched again. Each token ends with `x` and two digits.
    fn first(&self, text: &str) -> Option<(usize, &str, &str)> {
        let mut ends = text.match_indices('x').map(|(at, _)| at + 3);
        ends.find_map(|end| {
            let before = text.get(..end).filter(|text| text.ends_with(|c: char| c.is_ascii_digit()))?;
            let (token, by) = self.0.iter().find(|(token, _)| before.ends_with(token))?;
            Some((end - token.len(), *token, by.as_str()))
        })
    }

    /// Replaces the tokens in all keys and strings of a value.
    fn tree(&self, value: &Value) -> Value {
        match value {
            Value::String(text) => Value::String(self.text(text)),
            Value::Array(list) => list.iter().map(|value| self.tree(value)).collect(),
            Value::Object(map) => map.iter().map(|(key, value)| (self.text(key), self.tree(value))).collect(),
            other => other.clone(),
        }
    }

    fn release(&self) -> Release {
        release(&self.text(RELEASE_NAME), &self.text(NAMESPACE))
    }

    /// Renders values with these texts. Leaves out the pods' scripts, because they contain no values.
    fn documents(&self) -> Vec<String> {
        let rendering = render(&self.tree(&VALUES), &self.release());
        assert!(!rendering.documents.is_empty(), "{:?}", rendering.findings);
        let documents = rendering.documents.into_iter();
        documents.filter(|document| !document.template.contains("scripts")).map(|document| document.text).collect()
    }
}

static TOKEN_DOCUMENTS: LazyLock<Vec<String>> = LazyLock::new(|| Replacements(vec![]).documents());
/// The manifests of the tokens, as each parser reads them.
static TOKENS_READ: LazyLock<Vec<Vec<Value>>> = LazyLock::new(|| {
    READERS.iter().map(|(_, read)| all(*read, &TOKEN_DOCUMENTS).expect("tokens are harmless")).collect()
});
/// Replacements that put each text into each place where it is valid, with their manifests.
static EVERYWHERE: LazyLock<Vec<(Replacements, Vec<String>)>> =
    LazyLock::new(|| sample(every_text_everywhere()).map(|set| (set.clone(), set.documents())).collect());

fn all(read: Read, documents: &[String]) -> Result<Vec<Value>, String> {
    documents.iter().map(|text| read(text)).collect()
}

/// Compares parsed manifests with those of the tokens, after replacing the tokens.
fn difference(reader: &str, read: &[Value], tokens: &[Value], replacements: &Replacements) -> Result<(), String> {
    for (read, token) in read.iter().zip(tokens) {
        let expected = replacements.tree(token);
        if *read != expected {
            return Err(format!("{reader} reads\n{read}\ninstead of\n{expected}"));
        }
    }
    if read.len() == tokens.len() { Ok(()) } else { Err(format!("{reader} reads {} documents", read.len())) }
}

fn check(replacements: &Replacements, documents: &[String]) -> Result<(), String> {
    READERS.iter().zip(&*TOKENS_READ).try_for_each(|((name, reader), tokens)| {
        let read = all(*reader, documents).map_err(|error| format!("{name}: {error}\n{replacements:?}"))?;
        difference(name, &read, tokens, replacements)
    })
}

fn every_text_everywhere() -> Vec<Replacements> {
    let most = Kind::ALL.iter().map(|kind| texts(*kind).len()).max().unwrap_or_default();
    let nth = |round: usize| {
        move |index: usize, kind: Kind| {
            let texts = texts(kind);
            texts[(round + index) % texts.len()].clone()
        }
    };
    (0..most).map(|round| Replacements::choose(nth(round))).collect()
}

#[test]
fn every_token_is_rendered() {
    let rendered = TOKEN_DOCUMENTS.concat();
    let lost: Vec<_> = TOKENS.iter().filter(|token| !rendered.contains(token.as_str())).collect();
    assert_eq!(lost, Vec::<&String>::new());
    assert!(TOKENS.len() > 70, "{}", TOKENS.len());
}

#[test]
fn hostile_text_changes_nothing_else() {
    for (replacements, documents) in &*EVERYWHERE {
        check(replacements, documents).unwrap();
    }
}

#[test]
fn a_parser_for_yaml_1_1_agrees() {
    let hostile = EVERYWHERE.iter().flat_map(|(_, documents)| documents);
    let documents = TOKEN_DOCUMENTS.iter().chain(hostile).collect();
    let Some(read) = pyyaml(&documents) else {
        skip("PyYAML is not installed (pip install pyyaml)");
        return;
    };
    let (tokens, read) = read.split_at(TOKEN_DOCUMENTS.len());
    assert_eq!(read.len(), EVERYWHERE.len() * tokens.len());
    for (read, (replacements, _)) in read.chunks(tokens.len()).zip(&*EVERYWHERE) {
        difference("PyYAML", read, tokens, replacements).unwrap();
    }
}

proptest! {
    #![proptest_config(ProptestConfig { cases: sample_size(64), failure_persistence: None, ..ProptestConfig::default() })]

    #[test]
    fn random_text_changes_nothing_else(free in prop::collection::vec(random(), TOKENS.len()), other: Index) {
        let replacements = Replacements::choose(|i, kind| match kind {
            Kind::Field | Kind::Free => free[i].clone(),
            // A different text for each token, because two containers must not have the same name.
            _ => texts(kind)[(other.index(texts(kind).len()) + i) % texts(kind).len()].clone(),
        });
        prop_assert_eq!(check(&replacements, &replacements.documents()), Ok(()));
    }
}

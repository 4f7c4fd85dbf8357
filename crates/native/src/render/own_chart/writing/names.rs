//! Finds the names that a template reads, and those that it defines.

use std::ops::Range;

use super::operands::{operands, text};
use super::tokens::{Token, TokenKind, tokens};
use crate::render::own_chart::tags::{self, Part, PartKind};

/// A variable and its fields, such as `custom`, `image` and `tag`. `*` is any entry of a list or mapping.
pub(crate) type Path<'c> = Vec<&'c str>;

/// A name that `set`, `for` or a component defines.
pub(crate) struct Binding<'c> {
    pub(crate) name: &'c str,
    /// The path that it stands for, unless its value is computed.
    pub(crate) alias: Option<Path<'c>>,
}

#[derive(Default)]
pub(crate) struct Names<'c> {
    pub(crate) read: Vec<(Part<'c>, Path<'c>)>,
    pub(crate) bindings: Vec<Binding<'c>>,
    /// Whether it extends another template, and so sees the names of that one.
    pub(crate) extends: bool,
}

impl<'c> Names<'c> {
    pub(crate) fn of(name: &'c str, template: &'c str) -> Self {
        let mut names = Self::default();
        for part in tags::parts(name, template).into_iter().filter(|part| part.kind != PartKind::Text) {
            let Some(tokens) = tokens(&part) else { continue };
            match text(&tokens, 0) {
                _ if !part.is_statement() => names.add_code(&part, &tokens),
                "set" | "set_global" | "if" | "elif" | "for" | "filter" | "<" => names.add_code(&part, &tokens),
                "extends" => names.extends = true,
                "component" => {
                    let parameters =
                        tokens.iter().skip_while(|it| it.text != "(").filter(|it| it.kind == TokenKind::Name);
                    names.bindings.extend(parameters.map(|it| Binding { name: it.text, alias: None }));
                }
                _ => {}
            }
        }
        names
    }

    pub(crate) fn binds(&self, name: &str) -> bool {
        self.bindings.iter().any(|binding| binding.name == name)
    }

    fn add_code(&mut self, part: &Part<'c>, tokens: &[Token<'c>]) {
        for operand in operands(tokens) {
            let is_variable = tokens[operand.start].kind == TokenKind::Name && operand.root_end == operand.start + 1;
            if is_variable {
                let (path, end) = path(tokens, operand.start);
                let bytes: Range<_> = tokens[operand.start].bytes.start..tokens[end - 1].bytes.end;
                self.read.push((Part { bytes, ..part.clone() }, path));
            }
        }
        for (at, token) in tokens.iter().enumerate().filter(|(_, token)| token.kind == TokenKind::Binding) {
            self.bindings.push(Binding { name: token.text, alias: alias(tokens, at) });
        }
    }
}

/// Returns the path that begins at a name, and the index of the token after it.
fn path<'c>(tokens: &[Token<'c>], start: usize) -> (Path<'c>, usize) {
    let (mut path, mut end) = (vec![tokens[start].text], start + 1);
    while let Some(field) = tokens.get(end + 1).filter(|it| it.kind == TokenKind::Field) {
        path.push(field.text);
        end += 2;
    }
    (path, end)
}

fn alias<'c>(tokens: &[Token<'c>], binding: usize) -> Option<Path<'c>> {
    tokens.get(binding + 2).filter(|first| first.kind == TokenKind::Name)?;
    let (mut path, end) = path(tokens, binding + 2);
    match text(tokens, binding + 1) {
        "in" => path.push("*"),
        "=" => {}
        _ => return None,
    }
    (end == tokens.len()).then_some(path)
}

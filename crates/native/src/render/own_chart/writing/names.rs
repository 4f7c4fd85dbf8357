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
    /// The bytes of its tag.
    pub(crate) tag: Range<usize>,
    /// The bytes of the template that see it.
    pub(crate) scope: Range<usize>,
    /// Whether it comes from a `set` that ends with an iteration of a loop.
    pub(crate) is_set_in_loop: bool,
    /// Whether the innermost block around it is an `if`.
    pub(crate) is_conditional: bool,
}

/// An `if` or a `for` whose end hasn't been read yet.
enum Block {
    /// Also the `else` of a loop, which runs outside of it.
    Condition,
    /// The indices of the bindings that end with it.
    Loop(Vec<usize>),
}

#[derive(Default)]
pub(crate) struct Names<'c> {
    pub(crate) read: Vec<(Part<'c>, Path<'c>)>,
    pub(crate) bindings: Vec<Binding<'c>>,
    /// Whether it extends another template, and so sees the names of that one.
    pub(crate) extends: bool,
    /// The variables that it passes to the filter `tpl`.
    pub(crate) tpl_arguments: Vec<&'c str>,
    blocks: Vec<Block>,
}

impl<'c> Names<'c> {
    pub(crate) fn of(name: &'c str, template: &'c str) -> Self {
        let mut names = Self::default();
        for part in tags::parts(name, template).into_iter().filter(|part| part.kind != PartKind::Text) {
            let Some(tokens) = tokens(&part) else { continue };
            if part.is_statement() {
                names.follow_blocks(text(&tokens, 0), part.bytes.start);
            }
            match text(&tokens, 0) {
                _ if !part.is_statement() => names.add_code(&part, &tokens),
                "set" | "set_global" | "if" | "elif" | "for" | "filter" | "<" => names.add_code(&part, &tokens),
                "extends" => names.extends = true,
                "component" => {
                    let parameters =
                        tokens.iter().skip_while(|it| it.text != "(").filter(|it| it.kind == TokenKind::Name);
                    parameters.for_each(|it| names.bind(it.text, None, &part, "component"));
                }
                _ => {}
            }
        }
        names
    }

    pub(crate) fn binds(&self, name: &str) -> bool {
        self.bindings.iter().any(|binding| binding.name == name)
    }

    fn follow_blocks(&mut self, keyword: &str, offset: usize) {
        if matches!(keyword, "else" | "endif" | "endfor")
            && let Some(Block::Loop(bindings)) = self.blocks.pop()
        {
            for index in bindings {
                self.bindings[index].scope.end = offset;
            }
        }
        match keyword {
            "if" | "else" => self.blocks.push(Block::Condition),
            "for" => self.blocks.push(Block::Loop(Vec::new())),
            _ => {}
        }
    }

    /// `keyword` is the word that defines the name. It is empty for the variable of a list comprehension.
    fn bind(&mut self, name: &'c str, alias: Option<Path<'c>>, part: &Part<'_>, keyword: &str) {
        let is_conditional = matches!(self.blocks.last(), Some(Block::Condition));
        let mut is_set_in_loop = false;
        if let ("set" | "for", Some(Block::Loop(bindings))) =
            (keyword, self.blocks.iter_mut().rfind(|block| matches!(block, Block::Loop(_))))
        {
            bindings.push(self.bindings.len());
            is_set_in_loop = keyword == "set";
        }
        let scope = if keyword.is_empty() { part.bytes.clone() } else { part.bytes.end..usize::MAX };
        self.bindings.push(Binding { name, alias, tag: part.bytes.clone(), scope, is_set_in_loop, is_conditional });
    }

    fn add_code(&mut self, part: &Part<'c>, tokens: &[Token<'c>]) {
        for operand in operands(tokens) {
            for filter in operand.filters.iter().filter(|filter| tokens[filter.start].text == "tpl") {
                let arguments = filter.clone().filter(|at| text(tokens, at + 1) == "=");
                self.tpl_arguments.extend(arguments.map(|at| tokens[at].text));
            }
            let is_variable = tokens[operand.start].kind == TokenKind::Name && operand.root_end == operand.start + 1;
            if is_variable {
                let (path, end) = path(tokens, operand.start);
                let bytes: Range<_> = tokens[operand.start].bytes.start..tokens[end - 1].bytes.end;
                self.read.push((Part { bytes, ..part.clone() }, path));
            }
        }
        for (at, token) in tokens.iter().enumerate().filter(|(_, token)| token.kind == TokenKind::Binding) {
            let is_of_statement = part.is_statement() && (at == 1 || at == 3 && text(tokens, 2) == ",");
            self.bind(token.text, alias(tokens, at), part, if is_of_statement { tokens[0].text } else { "" });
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

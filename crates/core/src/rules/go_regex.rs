//! Checks the syntax of a regular expression of Go, which rqlited uses. Rust's differs in many details.
//!
//! The names of Unicode classes, and the product of nested counts, aren't checked.

type Result<T> = std::result::Result<T, &'static str>;

const INVALID_ESCAPE: &str = "an invalid escape";

/// Returns the first mistake.
pub(super) fn check(pattern: &str) -> Result<()> {
    let mut rest = Rest(pattern);
    let (mut depth, mut has_operand, mut follows_repetition) = (0_usize, false, false);
    while let Some(c) = rest.take() {
        let is_repetition = matches!(c, '*' | '+' | '?') || c == '{' && rest.counts()?;
        match c {
            _ if is_repetition && follows_repetition => return Err("a repetition of a repetition"),
            _ if is_repetition && !has_operand => return Err("a repetition of nothing"),
            _ if is_repetition => _ = rest.skip("?"),
            '\\' if rest.skip("Q") => {
                let (text, after) = rest.0.split_once("\\E").unwrap_or((rest.0, ""));
                (has_operand, rest) = (has_operand || !text.is_empty(), Rest(after));
            }
            '(' if rest.opens_group()? => (depth, has_operand) = (depth + 1, false),
            '(' => {}
            ')' => (depth, has_operand) = (depth.checked_sub(1).ok_or("a `)` without its `(`")?, true),
            _ => {
                if c == '[' {
                    rest.class()?;
                } else if c == '\\' && !["A", "b", "B", "z"].iter().any(|anchor| rest.skip(anchor)) {
                    rest.escape()?;
                }
                has_operand = c != '|';
            }
        }
        follows_repetition = is_repetition;
    }
    if depth == 0 { Ok(()) } else { Err("a `(` without its `)`") }
}

/// The text that isn't read yet.
struct Rest<'a>(&'a str);

impl<'a> Rest<'a> {
    fn take(&mut self) -> Option<char> {
        let c = self.0.chars().next()?;
        self.0 = &self.0[c.len_utf8()..];
        Some(c)
    }

    fn skip(&mut self, start: &str) -> bool {
        self.0.strip_prefix(start).map(|rest| self.0 = rest).is_some()
    }

    /// Takes at most `max` ASCII characters of a kind.
    fn take_all(&mut self, max: usize, is_part: impl Fn(&u8) -> bool) -> &'a str {
        let (part, rest) = self.0.split_at(self.0.bytes().take(max).take_while(is_part).count());
        self.0 = rest;
        part
    }

    /// Reads what follows a backslash. Returns the code of its character, or `None` for a class such as `\d`.
    fn escape(&mut self) -> Result<Option<u32>> {
        let number = |digits, radix| u32::from_str_radix(digits, radix).ok().filter(|code| *code <= char::MAX.into());
        let octal = self.take_all(3, |byte| (b'0'..=b'7').contains(byte));
        if !octal.is_empty() {
            return if octal.len() > 1 || octal == "0" { Ok(number(octal, 8)) } else { Err("a backreference") };
        }
        let code = match self.take().ok_or(INVALID_ESCAPE)? {
            'd' | 'D' | 's' | 'S' | 'w' | 'W' => return Ok(None),
            'p' | 'P' => {
                let is_name = |byte: &u8| byte.is_ascii_alphabetic() || b"^_- ".contains(byte);
                let is_valid = match self.take() {
                    Some('{') => !self.take_all(64, is_name).is_empty() && self.skip("}"),
                    letter => letter.is_some_and(|letter| "CLMNPSZ".contains(letter.to_ascii_uppercase())),
                };
                return if is_valid { Ok(None) } else { Err("an invalid Unicode class") };
            }
            'x' if self.skip("{") => {
                number(self.take_all(usize::MAX, u8::is_ascii_hexdigit), 16).filter(|_| self.skip("}"))
            }
            'x' => {
                Some(self.take_all(2, u8::is_ascii_hexdigit)).filter(|it| it.len() == 2).and_then(|it| number(it, 16))
            }
            'C' | 'E' => None,
            c if c.is_ascii_alphabetic() => {
                let control = (7..).zip("a_tnvfr".chars()).find(|(_, name)| *name == c);
                Some(control.ok_or("an unknown escape")?.0)
            }
            c => (c.is_ascii() && !c.is_ascii_digit()).then_some(c.into()),
        };
        code.map(Some).ok_or(INVALID_ESCAPE)
    }

    /// Reads a class such as `[^]a-z]`, whose first character may be `]`.
    fn class(&mut self) -> Result<()> {
        const NAMES: &str = "alnum alpha ascii blank cntrl digit graph lower print punct space upper word xdigit";
        let member = |rest: &mut Self| match rest.take().ok_or("a `[` without its `]`")? {
            '\\' => rest.escape().map_err(|_| INVALID_ESCAPE),
            c => Ok(Some(c.into())),
        };
        self.skip("^");
        loop {
            if let Some((name, after)) = self.0.strip_prefix("[:").and_then(|rest| rest.split_once(":]")) {
                NAMES
                    .split(' ')
                    .find(|known| *known == name.strip_prefix('^').unwrap_or(name))
                    .ok_or("an unknown class")?;
                self.0 = after;
            } else if let Some(first) = member(self)?
                && !self.0.starts_with("-]")
                && self.skip("-")
            {
                member(self)?.filter(|last| *last >= first).ok_or("an invalid range")?;
            }
            if self.skip("]") {
                return Ok(());
            }
        }
    }

    /// Reads the counts of `a{2,3}`. Returns false if the brace is an ordinary character.
    fn counts(&mut self) -> Result<bool> {
        let mut rest = Rest(self.0);
        let min = rest.take_all(usize::MAX, u8::is_ascii_digit);
        let max = if rest.skip(",") { rest.take_all(usize::MAX, u8::is_ascii_digit) } else { "" };
        if min.is_empty() || [min, max].iter().any(|it| it.len() > 1 && it.starts_with('0')) || !rest.skip("}") {
            return Ok(false);
        }
        *self = rest;
        let count = |text: &str| {
            text.parse::<u16>().ok().filter(|count| *count <= 1000).ok_or("a repetition of more than 1000")
        };
        if count(min)? > count(if max.is_empty() { min } else { max })? { Err("an invalid range") } else { Ok(true) }
    }

    /// Reads the name or the flags after a `(`. Returns false if it only sets flags, as in `(?i)`.
    fn opens_group(&mut self) -> Result<bool> {
        if self.skip("?P<") || self.skip("?<") {
            let name = self.take_all(usize::MAX, |byte| byte.is_ascii_alphanumeric() || *byte == b'_');
            return if !name.is_empty() && self.skip(">") { Ok(true) } else { Err("an invalid name of a group") };
        }
        if !self.skip("?") {
            return Ok(true);
        }
        let flags = self.take_all(usize::MAX, |byte| b"imsU-".contains(byte));
        match self.take() {
            Some(end @ (':' | ')')) if !flags.ends_with('-') && flags.matches('-').count() < 2 => Ok(end == ':'),
            None | Some(':' | ')') => Err("invalid flags"),
            Some(_) => Err("an unknown flag"),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_same_expressions_are_rejected_as_by_go_1_26() {
        let rejected =
            ["a**", "a*+", "a*??", "a{2}{3}", "a{1001}", "a{5,2000}", r"\u0041", "(?x)a", "(?R)a", "(?=a)", "(?P>a)"];
        let more = r"\C (a)\1 a\E [\b] [[:nope:]] [z-a] a{3,2} (\pL \pL) *a (?i-)a (?<a.b>c) \x4 \8".split(' ');
        for pattern in rejected.into_iter().chain(more) {
            assert!(check(pattern).is_err(), "{pattern}");
        }
        let accepted = [
            "^(orders|invoices)$",
            "a{,3}",
            "[a-z&&b]",
            r"\123",
            "a*?",
            "a{2,}?",
            "(?i)a",
            "(?i:a)*",
            "(?P<n>a)+",
            "(?<n>a)",
            "[*+]*",
            r"[\]*+]",
            "[]*+]",
            "[^]*+]",
            "[[:alpha:]]+",
            r"\Q**\E",
            r"\++",
            "a{x}*",
            "{}*",
            r"\pL+",
            "é+",
        ];
        let more = r"a{ {a} [[] [a[b] [\d-a] [+--] [~~] \40 (?ii)a (?P<1>a)(?P<1>b) a(?i)* \x{41}".split(' ');
        for pattern in accepted.into_iter().chain(more) {
            assert_eq!(check(pattern), Ok(()), "{pattern}");
        }
    }
}

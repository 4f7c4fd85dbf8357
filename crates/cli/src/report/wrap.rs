//! Breaks lines between words, so that they fit a terminal. A command to copy is never broken.

use std::io;
use std::ops::Range;

use textwrap::core::{Word, display_width};
use textwrap::wrap_algorithms::wrap_first_fit;

/// The programs that messages tell people to run.
const PROGRAMS: [&str; 10] =
    ["rqchart", "kubectl", "helm", "kustomize", "argocd", "flux", "git", "curl", "rclone", "openssl"];
/// A clause with one of these words is a command from its first word on.
const OPERATORS: [&str; 4] = ["|", "||", "&&", ">"];
/// Without a flag, more words are a sentence about a program.
const MAX_WORDS_WITHOUT_FLAG: usize = 5;
/// The last column of a table wraps within itself if it has this much room.
const MIN_COLUMN_WIDTH: usize = 20;

/// The number of columns of a terminal. Text for a pipe or a file has no limit.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Width(pub(crate) Option<usize>);

impl Width {
    pub(crate) fn of_stdout() -> Self {
        Self(terminal_size::terminal_size_of(io::stdout()).map(|(width, _)| width.0.into()))
    }

    pub(crate) fn of_stderr() -> Self {
        Self(terminal_size::terminal_size_of(io::stderr()).map(|(width, _)| width.0.into()))
    }

    /// Whether no line is too long.
    pub(crate) fn fits(self, text: &str) -> bool {
        self.0.is_none_or(|width| text.lines().all(|line| display_width(line) <= width))
    }

    /// Breaks the lines that are too long.
    pub(crate) fn wrap(self, text: &str) -> String {
        let wrap = |line: &str| match self.0 {
            Some(width) if !self.fits(line) => wrap_line(line, width),
            _ => line.to_owned(),
        };
        text.split('\n').map(wrap).collect::<Vec<_>>().join("\n")
    }
}

fn wrap_line(line: &str, width: usize) -> String {
    let margin = line.len() - line.trim_start_matches(' ').len();
    let pieces = pieces(&line[margin..]);
    // Two spaces end a cell of a table. Only the last cell is broken.
    let cells = pieces
        .split_last()
        .map_or(0, |(_, others)| others.iter().rposition(|piece| piece.ends_with("  ")).map_or(0, |last| last + 1));
    let head = [&line[..margin], &pieces[..cells].concat()].concat();
    let column = display_width(&head);
    let indent = match cells {
        0 => margin + hanging_indent(&line[margin..], margin),
        _ if column + MIN_COLUMN_WIDTH <= width => column,
        _ => margin + 4,
    };
    let words: Vec<_> = pieces[cells..].iter().map(|piece| Word::from(piece)).collect();
    let room = [column, indent].map(|used| f64::from(u16::try_from(width.saturating_sub(used)).unwrap_or(u16::MAX)));
    let text = |words: &&[Word<'_>]| {
        let text: String = words.iter().flat_map(|word| [word.word, word.whitespace]).collect();
        text.trim_end().to_owned()
    };
    let lines: Vec<_> = wrap_first_fit(&words, &room).iter().map(text).collect();
    head + &lines.join(&format!("\n{:indent$}", ""))
}

/// Returns how far later lines stand to the right of the first: behind a bullet, a step's number or a label such as `hint:`.
fn hanging_indent(text: &str, margin: usize) -> usize {
    let first = text.split(' ').next().unwrap_or_default();
    let is_number = first.strip_suffix('.').is_some_and(|number| number.parse::<u32>().is_ok());
    match display_width(first) {
        length @ ..=8 if is_number || first.ends_with(':') || ["-", "!"].contains(&first) => length + 1,
        _ if first.ends_with(':') => 4,
        _ if margin > 0 => 2,
        _ => 0,
    }
}

/// Splits text at the places where a line may end. Each piece has the spaces that follow it.
fn pieces(text: &str) -> Vec<&str> {
    let words = words(text);
    let mut rest = text;
    let mut pieces = Vec::new();
    for clause in words.split_inclusive(|word| ends_clause(word)) {
        let command = command(clause);
        let mut length = 0;
        for (index, word) in clause.iter().enumerate() {
            length += word.len();
            let next = index + 1;
            let has_value = word.starts_with("--") && !word.ends_with("  ") && next < clause.len();
            let is_joined = has_value || command.contains(&index) && command.contains(&next);
            if !is_joined {
                let piece;
                (piece, rest) = rest.split_at(std::mem::take(&mut length));
                pieces.push(piece);
            }
        }
    }
    pieces
}

/// Splits text after its spaces, except within quotes or backticks.
fn words(text: &str) -> Vec<&str> {
    let (mut words, mut start, mut quote, mut previous) = (Vec::new(), 0, None, ' ');
    for (at, character) in text.char_indices() {
        if quote.is_none() && previous == ' ' && character != ' ' && at > start {
            words.push(&text[start..at]);
            start = at;
        }
        // After a letter it is an apostrophe.
        let opens = matches!(character, '\'' | '"' | '`') && !previous.is_alphanumeric();
        quote = match quote {
            Some(open) if open == character => None,
            None if opens && text[at + 1..].contains(character) => Some(character),
            unchanged => unchanged,
        };
        previous = character;
    }
    words.push(&text[start..]);
    words
}

fn ends_clause(word: &str) -> bool {
    let word = word.trim_end();
    word.len() > 1 && word.ends_with(['.', ',', ':'])
}

/// Returns which words of a clause are a command.
fn command(clause: &[&str]) -> Range<usize> {
    let find = |names: &[&str]| clause.iter().position(|word| names.contains(&word.trim_end().trim_start_matches('(')));
    // A program's name may also be a cell of a table.
    let Some(program) = find(&PROGRAMS).filter(|at| !clause[*at].ends_with("  ")) else { return 0..0 };
    if find(&OPERATORS).is_some_and(|operator| operator < program) {
        return 0..clause.len();
    }
    let has_flag = clause[program..].iter().any(|word| word.starts_with('-'));
    let is_command = has_flag || clause.len() - program <= MAX_WORDS_WITHOUT_FLAG;
    program..if is_command { clause.len() } else { program + 2 }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;
    use proptest::test_runner::RngSeed;

    use super::*;

    #[test]
    fn later_lines_stand_below_the_text_of_the_first() {
        let text = "\
            A paragraph doesn't get an indent, and a pod's name stays.\n\
            warning: later lines stand behind a short label\n\
            \x1b[1;31merror\x1b[0m: colours take no room, so this fits\n\
            values.yaml:1:11: error[a]: a long label gets an indent\n\
            \x20 10. The number of a step stands by itself on the left\n\
            \x20 --allow <ID>  The last column wraps within itself\n\
            first column    second column    a narrow one doesn't";
        insta::assert_snapshot!(Width(Some(41)).wrap(text).replace('\x1b', "^"), @r"
        A paragraph doesn't get an indent, and a
        pod's name stays.
        warning: later lines stand behind a short
                 label
        ^[1;31merror^[0m: colours take no room, so this fits
        values.yaml:1:11: error[a]: a long label
            gets an indent
          10. The number of a step stands by
              itself on the left
          --allow <ID>  The last column wraps
                        within itself
        first column    second column    a narrow
            one doesn't
        ");
        assert_eq!(Width(None).wrap(text), text);
    }

    #[test]
    fn commands_stay_whole_at_any_width() {
        for command in [
            "rqchart apply rqdb -n db --reuse-values --set formation=parallel",
            "kubectl uncordon worker",
            "`use these, words. together`",
            "--allow data-lost",
            "printf '%s' \"$a\" | rqchart users a=all --passwords - -o - | kubectl create -f -",
            "kubectl exec a-0 -- sh -c '. /env.sh; echo \"it is,  gone.\"; exit 1' > file; kubectl apply -k . -n db",
        ] {
            for width in 1..120 {
                let text =
                    Width(Some(width)).wrap(&format!("  next: it doesn't work, so run this: {command}. Or wait"));
                assert!(text.contains(command), "{text}");
            }
        }
    }

    #[test]
    fn a_sentence_about_a_program_is_broken() {
        let text = Width(Some(30)).wrap("rqchart status says what to do when the pod doesn't come back");
        assert_eq!(text, "rqchart status says what to do\nwhen the pod doesn't come back");
    }

    proptest! {
        #![proptest_config(ProptestConfig { rng_seed: RngSeed::Fixed(1), failure_persistence: None, ..ProptestConfig::default() })]

        #[test]
        fn only_white_space_changes(text in "([ a.:'`é\n|-]|kubectl | --|  ){0,60}", width in 1..40_usize) {
            let wrapped = Width(Some(width)).wrap(&text);
            prop_assert!(wrapped.split_whitespace().eq(text.split_whitespace()), "{wrapped:?}");
        }
    }
}

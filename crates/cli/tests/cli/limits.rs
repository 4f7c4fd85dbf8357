//! Input beyond the limits of docs/limits.md is refused before it exhausts memory or the stack.

use crate::sample::sample;
use crate::workdir::Workdir;
use rqchart::internal::objects;

const OBJECT: &str = "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: a}\n";

/// Returns lines that each repeat the line before, where `pattern` has `@`.
fn aliases(first: &str, pattern: &str, lines: usize) -> String {
    let line = |number| format!("a{number}: &a{number} {}\n", pattern.replace('@', &format!("*a{}", number - 1)));
    format!("{OBJECT}a0: &a0 {first}\n{}", (1..lines).map(line).collect::<String>())
}

#[test]
fn too_much_is_refused_with_little_memory() {
    let (nine, entries) = ("[@, @, @, @, @, @, @, @, @]", "1,".repeat(4_000_000));
    let deep = format!("{}@{}", "[".repeat(120), "]".repeat(120));
    let anchors = format!("{OBJECT}a: {}{}{}", "&a [".repeat(120), "1,".repeat(100_000), "]".repeat(120));
    for (case, text, message) in sample([
        ("aliases of a long text", aliases(&"x".repeat(100_000), nine, 6), "aliases repeat more than"),
        ("aliases in many documents", (aliases("x", nine, 6) + "---\n").repeat(200), "aliases repeat more than"),
        ("aliases in deep lists", aliases("x", &deep, 125), "more than 127 levels"),
        ("anchors in anchors", anchors, "aliases repeat more than"),
        ("brackets in values", format!("a:\n- [{entries}]"), "more than 1000000 values"),
        ("brackets in manifests", format!("{OBJECT}a:\n- [{entries}]"), "more than 1000000 values"),
        ("brackets in brackets", format!("a:\n- [{}]", "[[[[{a: 1}]]]],".repeat(900_000)), "more than 1000000 values"),
        ("a quote in a word", format!("a:\n- [a 'b, {entries}]"), "more than 1000000 values"),
        ("JSON", format!("{{\"a\": [{entries}1]}}"), "more than 1000000 values"),
    ]) {
        let flag = if text.starts_with(OBJECT) { "" } else { "-f" };
        let run =
            Workdir::with_values(text).run(&format!("ulimit -d 195000 2>/dev/null; rqchart lint {flag} values.yaml"));
        assert!(run.failure(1).contains(message), "{case}: {run}");
    }
}

#[test]
fn only_a_thousand_findings_are_shown() {
    for (start, line) in sample([("", "k@: 1\n"), ("labels:\n", "  k@: yes\n"), ("extraArgs:\n", "- -k@\n")]) {
        for (count, is_cut) in [(1000, false), (1001, true), (3000, true)] {
            let lines: String = (0..count).map(|number| line.replace('@', &number.to_string())).collect();
            let findings = rqchart::render(&*format!("{start}{lines}"), &rqchart::Target::default()).unwrap_err();
            let says_so = findings.to_string().contains("more than 1000 findings");
            assert_eq!((findings.len(), says_so), (1000 + usize::from(is_cut), is_cut), "{count} times {line}");
        }
    }
}

#[test]
fn findings_about_text_and_about_settings_have_one_limit() {
    let lines = |line: &str| (0..1500).map(|number| line.replace('@', &number.to_string())).collect::<String>();
    let values = format!("{}labels:\n{}", lines("k@: 1\n"), lines("  k@: yes\n"));
    let findings = rqchart::render(&*values, &rqchart::Target::default()).unwrap_err();
    assert_eq!((findings.len(), findings.to_string().matches("more than 1000 findings").count()), (1001, 1));
}

#[test]
fn manifests_have_the_same_limit_of_findings() {
    for text in [
        "---\nkind: a\n".repeat(3000),
        format!("---\n{OBJECT}").repeat(3000),
        format!("kind: List\nitems:\n{}", "- a\n".repeat(3000)),
    ] {
        let findings = objects::parse_text("a.yaml", &text).unwrap_err();
        assert_eq!(findings.len(), 1001);
        assert!(findings[1000].message.contains("more than 1000 findings"));
    }
}

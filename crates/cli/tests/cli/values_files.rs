//! Values files with mistakes in the file, the text or the YAML.

use insta::assert_snapshot;

use crate::workdir::Workdir;

/// Returns the findings about each text. `lint` and `template` must report the same.
fn report_on(texts: &[&[u8]]) -> String {
    let workdir = Workdir::new();
    let mut said = String::new();
    for text in texts {
        workdir.write("v.yaml", text);
        let run = workdir.run("rqchart template rqdb -f v.yaml");
        let findings = run.failure(1);
        assert_eq!(workdir.run("rqchart lint rqdb -f v.yaml").failure(1), findings);
        said += &format!("{:?}\n{findings}\n", String::from_utf8_lossy(text));
    }
    said
}

#[test]
fn all_unreadable_files_are_named() {
    let workdir = Workdir::with_values("replicas: 3\n");
    workdir.run("mkdir folder").success();
    assert_snapshot!(workdir.session(&[
        "rqchart template rqdb -f missing.yaml",
        "rqchart template rqdb -f folder -f values.yaml,missing.yaml --set-file labels.x=gone",
        "rqchart template rqdb -f ''",
        "rqchart template rqdb -f values.yaml/x",
    ]), @"
    $ rqchart template rqdb -f missing.yaml
    ! error: cannot read missing.yaml: No such file or directory
    exit 2
    $ rqchart template rqdb -f folder -f values.yaml,missing.yaml --set-file labels.x=gone
    ! error: cannot read folder: Is a directory
    !        cannot read missing.yaml: No such file or directory
    !        cannot read gone: No such file or directory
    exit 2
    $ rqchart template rqdb -f ''
    ! error: cannot read : No such file or directory
    exit 2
    $ rqchart template rqdb -f values.yaml/x
    ! error: cannot read values.yaml/x: Not a directory
    exit 2
    ");
}

#[test]
fn text_that_is_not_a_mapping_is_refused() {
    assert_snapshot!(report_on(&[b"- replicas\n", b"replicas\n", b"3\n", b"a: 1\n---\n- b\n"]), @r#"
    "- replicas\n"
    v.yaml:1:1: error[not-a-mapping]: the file holds a list, not a mapping
     1 | - replicas
       | ^
      hint: write keys and values, such as `replicas: 3`

    "replicas\n"
    v.yaml:1:1: error[not-a-mapping]: the file holds text, not a mapping
     1 | replicas
       | ^^^^^^^^
      hint: write keys and values, such as `replicas: 3`

    "3\n"
    v.yaml:1:1: error[not-a-mapping]: the file holds a number, not a mapping
     1 | 3
       | ^
      hint: write keys and values, such as `replicas: 3`

    "a: 1\n---\n- b\n"
    v.yaml:3:1: error[not-a-mapping]: the file holds a list, not a mapping
     3 | - b
       | ^
      hint: write keys and values, such as `replicas: 3`
    "#);
}

#[test]
fn yaml_syntax_errors_have_their_position() {
    assert_snapshot!(report_on(&[
        b"replicas: [3\n",
        b"labels:\n  a: b\n  te\xc3\xa4m\nreplicas: 3\n",
        b"replicas: 3\nstor",
        b"replicas: 3\n size: 1\n",
        b"replicas: 3\n}\n",
        b"labels:\n\ta: b\n",
        b"a: 'b\n",
        b"a: *b\n",
        b"a: !!nonsense 1\n",
        b"? [a]\n: 1\n",
        b"1: a\n",
    ]), @r#"
    "replicas: [3\n"
    v.yaml:2:1: error[yaml-syntax]: while parsing a flow sequence, expected ',' or ']'
     2 | 
       | ^
      hint: close the bracket

    "labels:\n  a: b\n  teäm\nreplicas: 3\n"
    v.yaml:3:3: error[yaml-syntax]: this key has no `:`
     3 |   teäm
       |   ^^^^
      hint: write `key: value`

    "replicas: 3\nstor"
    v.yaml:2:1: error[yaml-syntax]: this key has no `:`
     2 | stor
       | ^^^^
      hint: write `key: value`

    "replicas: 3\n size: 1\n"
    v.yaml:2:6: error[yaml-syntax]: mapping values are not allowed in this context
     2 |  size: 1
       |      ^
      hint: put text that contains `: ` in quotes, or indent it as the line above

    "replicas: 3\n}\n"
    v.yaml:2:1: error[yaml-syntax]: misplaced bracket
     2 | }
       | ^

    "labels:\n\ta: b\n"
    v.yaml:2:2: error[yaml-syntax]: tabs disallowed within this context (block indentation)
     2 |  a: b
       |  ^
      hint: indent with spaces

    "a: 'b\n"
    v.yaml:1:4: error[yaml-syntax]: while scanning a quoted scalar, found unexpected end of stream
     1 | a: 'b
       |    ^
      hint: close the quote

    "a: *b\n"
    v.yaml:1:4: error[yaml-syntax]: while parsing node, found unknown anchor
     1 | a: *b
       |    ^
      hint: put text that begins with `*` or `&` in quotes

    "a: !!nonsense 1\n"
    v.yaml:1:4: error[unsupported-yaml]: a: the tag `!!nonsense` is not supported
     1 | a: !!nonsense 1
       |    ^^^^^^^^^^^^
      hint: remove the tag

    "? [a]\n: 1\n"
    v.yaml:1:3: error[unsupported-yaml]: a key must be text, not a list
     1 | ? [a]
       |   ^
      hint: put the key in quotes

    "1: a\n"
    v.yaml:1:1: error[unknown-key]: [1]: there is no setting "1" here
     1 | 1: a
       | ^
      hint: `rqchart show values` lists all settings
    "#);
}

#[test]
fn invalid_utf8_has_its_position() {
    assert_snapshot!(report_on(&[
        b"labels:\n  a: caf\xe9\n",
        b"\xff\xfer\0e\0p\0",
        b"replicas: 3\0\n",
    ]), @r#"
    "labels:\n  a: caf�\n"
    v.yaml:2:9: error[invalid-utf8]: the file is not UTF-8 text
     2 |   a: caf�
       |         ^
      hint: save it as UTF-8

    "��r\0e\0p\0"
    v.yaml:1:1: error[not-a-mapping]: the file holds text, not a mapping
     1 | rep
       | ^^^
      hint: write keys and values, such as `replicas: 3`

    "replicas: 3\0\n"
    v.yaml:1:12: error[yaml-syntax]: YAML cannot contain the control character U+0000
     1 | replicas: 3�
       |            ^
      hint: write \x00 in double quotes
    "#);
}

#[test]
fn duplicate_keys_are_refused() {
    assert_snapshot!(report_on(&[b"replicas: 3\nstorage: {}\nreplicas: 5\n", b"labels: {a: b, 'a': c}\n"]), @r#"
    "replicas: 3\nstorage: {}\nreplicas: 5\n"
    v.yaml:3:1: error[duplicate-key]: replicas: `replicas` is set already in line 1
     3 | replicas: 5
       | ^^^^^^^^
      hint: remove one of them

    "labels: {a: b, 'a': c}\n"
    v.yaml:1:16: error[duplicate-key]: labels.a: `a` is set already in line 1
     1 | labels: {a: b, 'a': c}
       |                ^^^
      hint: remove one of them
    "#);
}

#[test]
fn ambiguous_scalars_are_refused() {
    assert_snapshot!(report_on(&[
        b"labels: {a: yes, b: NO}\n",
        b"image: {tag: 012}\n",
        b"replicas: 1_0\n",
        b"replicas: 1e9\n",
        b"replicas: 0o5\n",
        b"labels: {on: \"x\"}\n",
    ]), @r#"
    "labels: {a: yes, b: NO}\n"
    v.yaml:1:13: error[ambiguous-scalar]: labels.a: `yes` is text in YAML 1.2 and true in YAML 1.1
     1 | labels: {a: yes, b: NO}
       |             ^^^
      hint: write true, or "yes" if it is text
    v.yaml:1:21: error[ambiguous-scalar]: labels.b: `NO` is text in YAML 1.2 and false in YAML 1.1
     1 | labels: {a: yes, b: NO}
       |                     ^^
      hint: write false, or "NO" if it is text

    "image: {tag: 012}\n"
    v.yaml:1:14: error[ambiguous-scalar]: image.tag: `012` is 12 in YAML 1.2 and 10 in YAML 1.1
     1 | image: {tag: 012}
       |              ^^^
      hint: write 10 or 12, or "012" if it is text

    "replicas: 1_0\n"
    v.yaml:1:11: error[ambiguous-scalar]: replicas: `1_0` is text in YAML 1.2 and 10 in YAML 1.1
     1 | replicas: 1_0
       |           ^^^
      hint: write 10, or "1_0" if it is text

    "replicas: 1e9\n"
    v.yaml:1:11: error[ambiguous-scalar]: replicas: `1e9` is 1000000000.0 in YAML 1.2 and text in YAML 1.1
     1 | replicas: 1e9
       |           ^^^
      hint: write 1000000000, or "1e9" if it is text

    "replicas: 0o5\n"
    v.yaml:1:11: error[ambiguous-scalar]: replicas: `0o5` is 5 in YAML 1.2 and text in YAML 1.1
     1 | replicas: 0o5
       |           ^^^
      hint: write 5, or "0o5" if it is text

    "labels: {on: \"x\"}\n"
    v.yaml:1:10: error[ambiguous-scalar]: labels: `on` is text in YAML 1.2 and true in YAML 1.1
     1 | labels: {on: "x"}
       |          ^^
      hint: write true, or "on" if it is text
    "#);
}

#[test]
fn empty_files_several_documents_byte_order_marks_and_crlf_work() {
    let workdir = Workdir::new();
    let rendered = |text: &str| {
        workdir.write("v.yaml", text);
        workdir.run("rqchart template rqdb -f v.yaml").success().to_owned()
    };
    for empty in ["\n", "# nothing\n", "---\n", "{}\n", "null\n", "\u{feff}"] {
        assert!(rendered(empty) == workdir.run("rqchart template rqdb").success(), "{empty:?}");
    }
    let five = workdir.run("rqchart template rqdb --set replicas=5,labels.a=b").success().to_owned();
    for same in [
        "replicas: 5\nlabels:\n  a: b\n",
        "\u{feff}replicas: 5\r\nlabels:\r\n  a: b\r\n",
        "replicas: 3\nlabels: {a: c}\n---\nreplicas: 5\n---\nlabels: {a: b}\n...\n",
        "{\"replicas\": 5, \"labels\": {\"a\": \"b\"}}",
        "global: {common: &x {a: b}}\nreplicas: 5\nlabels: *x\n",
    ] {
        assert!(rendered(same) == five, "{same:?}");
    }
}

#[test]
fn set_file_keeps_a_byte_order_mark() {
    let workdir = Workdir::new();
    workdir.write("note", "\u{feff}x");
    let template = |flag: &str| workdir.run(&format!("rqchart template {flag}")).success().to_owned();
    assert_eq!(template("--set-file podAnnotations.a=note"), template("--set podAnnotations.a=\u{feff}x"));
}

#[test]
fn columns_are_right_after_byte_order_marks_wide_characters_and_crlf() {
    assert_snapshot!(report_on(&[
        "\u{feff}replica: 5\r\nstorage: {größe: '1', size: x}\r\n".as_bytes(),
        "# ünï\nlabels: {\"名前\": \"値\"}\n".as_bytes(),
    ]), @r##"
    "\u{feff}replica: 5\r\nstorage: {größe: '1', size: x}\r\n"
    v.yaml:1:1: error[unknown-key]: replica: there is no setting "replica" here
     1 | replica: 5
       | ^^^^^^^
      hint: did you mean "replicas"?
    v.yaml:2:11: error[unknown-key]: storage.größe: there is no setting "größe" here
     2 | storage: {größe: '1', size: x}
       |           ^^^^^
      hint: the settings here are size, storageClassName, accessModes, retention, ephemeral, labels, annotations, volumeAttributesClassName, selector, dataSourceRef, localVolumes
    v.yaml:2:29: error[invalid-value]: storage.size: "x" is not a quantity
     2 | storage: {größe: '1', size: x}
       |                             ^
      hint: write it like "10Gi"

    "# ünï\nlabels: {\"名前\": \"値\"}\n"
    v.yaml:2:10: error[invalid-name]: labels.名前: "名前" is not a qualified name
     2 | labels: {"名前": "値"}
       |          ^^^^
      hint: write letters, digits, `-`, `_` and `.`, such as "example.com/team"
    "##);
}

/// Returns the start of the findings about a text that is made to exhaust memory, the stack or time.
fn report_in_time(text: &str) -> String {
    let workdir = Workdir::with_values(text);
    let run = workdir.run("ulimit -v 2000000; ulimit -t 15; rqchart lint rqdb -f values.yaml");
    let said = run.failure(1);
    assert!(said.len() < 2000 && said.starts_with("values.yaml:"), "{} bytes of messages: {said:.200}", said.len());
    said.lines().next().unwrap_or_default().chars().take(110).collect()
}

#[test]
fn a_text_of_ten_megabytes_is_refused_in_a_few_lines() {
    let long = "x".repeat(10 << 20);
    let said = [
        report_in_time(&format!("labels: {{a: {long}}}\n")),
        report_in_time(&format!("{long}: 1\n")),
        report_in_time(&format!("labels:\n  a: |\n{}", "    y\n".repeat(1 << 20))),
        report_in_time(&long),
    ];
    assert_snapshot!(said.join("\n"), @r#"
    values.yaml:1:13: error[invalid-value]: labels.a: "xxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxx
    values.yaml:1:1: error[not-a-mapping]: the file holds text, not a mapping
    values.yaml:2:6: error[invalid-value]: labels.a: "y\ny\ny\ny\ny\ny\ny\ny\ny\ny\ny\ny\ny\ny\ny\ny\ny\ny\ny\ny\…
    values.yaml:1:1: error[not-a-mapping]: the file holds text, not a mapping
    "#);
}

#[test]
fn an_alias_bomb_is_refused() {
    let mut bomb = "a0: &a0 [x, x, x, x, x, x, x, x, x]\n".to_owned();
    for n in 1..12 {
        let aliases = vec![format!("*a{}", n - 1); 9].join(", ");
        bomb += &format!("a{n}: &a{n} [{aliases}]\n");
    }
    assert_snapshot!(report_in_time(&bomb), @r"values.yaml:6:5: error[yaml-limit]: a5: the file has more than 1000000 values, including those that its aliase");
}

#[test]
fn twenty_thousand_levels_do_not_exhaust_the_stack() {
    const DEPTH: usize = 20_000;
    let said = [
        report_in_time(&format!("labels: {}{}\n", "[".repeat(DEPTH), "]".repeat(DEPTH))),
        report_in_time(&format!("labels: {}{}\n", "{a: ".repeat(DEPTH), "}".repeat(DEPTH))),
        report_in_time(&(0..1000).map(|depth| format!("{}a:\n", " ".repeat(depth))).collect::<String>()),
        report_in_time(&format!("{}b\n", "- ".repeat(DEPTH))),
        report_in_time(&format!("? {}b\n", "? ".repeat(DEPTH))),
    ];
    assert_snapshot!(said.join("\n"), @"
    values.yaml:1:264: error[yaml-limit]: the file is nested more than 100 levels deep
    values.yaml:1:405: error[yaml-limit]: the file is nested more than 100 levels deep
    values.yaml:101:101: error[yaml-limit]: the file is nested more than 100 levels deep
    values.yaml:1:201: error[yaml-limit]: the file is nested more than 100 levels deep
    values.yaml:1:201: error[yaml-limit]: the file is nested more than 100 levels deep
    ");
}

#[test]
fn endless_and_remote_files_are_refused() {
    let workdir = Workdir::new();
    let run = workdir.run("rqchart lint -f /dev/zero -f https://example.com/values.yaml");
    assert_snapshot!(run.failure(2), @"
    error: /dev/zero is larger than 64 MiB
           rqchart downloads no files: use `curl -fsS https://example.com/values.yaml | rqchart` with - for the file
    ");
}

#[test]
fn templates_in_values_are_no_templates() {
    for values in ["fullnameOverride: {{ .Release.Name }}\n", "fullnameOverride: '{{ .Release.Name }}'\n"] {
        let run = Workdir::with_values(values).run("rqchart lint -f values.yaml");
        assert!(run.failure(1).contains("hint: values are no templates"), "{run}");
    }
}

#[test]
fn many_findings_that_differ_only_in_their_place_are_counted() {
    let list = "  - a\n".repeat(1000);
    let workdir = Workdir::with_values(format!("extraEnv:\n{list}"));
    let run = workdir.run("rqchart lint -f values.yaml");
    assert_eq!(run.failure(1).matches("error[wrong-type]").count(), 5, "{run}");
    assert!(run.failure(1).contains("note: 995 more places have the same"), "{run}");
}

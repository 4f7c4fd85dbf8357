//! Mistakes that people bring from other tools, and the hints that name what to write instead.

use crate::workdir::Workdir;

/// Values, more arguments, and a part of the hint.
const MISTAKES: &[(&str, &str, &str)] = &[
    // YAML takes both for an alias.
    ("backup: { scheduled: { schedule: */5 * * * * } }", "", "put text that begins with `*` or `&` in quotes"),
    ("ingress:\n  hosts:\n  - host: *.example.com", "", "put text that begins with `*` or `&` in quotes"),
    // In a chart that contains this one, its values are below its name.
    ("rqlite:\n  replicas: 3", "", "write \"replicas\" at the top level"),
    ("database:\n  replicas: 3", "", "write its settings at the top level, without \"database\""),
    (
        "image: { registry: 'mirror.example.net:5000/hub' }",
        "",
        "set registry to mirror.example.net:5000 and repository to hub/rqlite/rqlite",
    ),
    (
        "image: { registry: 'https://mirror.example.net', repository: rqlite }",
        "",
        "set registry to mirror.example.net\n",
    ),
    ("image: { repository: docker.io/rqlite/rqlite }", "", "set registry to docker.io and repository to rqlite/rqlite"),
    ("auth: { anonymous: [cdc-hwm-update] }", "", "remove it: only rqchart-member needs it"),
    ("{}", "--set podAnnotations.a=x,b", "write b=VALUE, or `\\,` for a comma in the text before"),
    (
        "{}",
        "--set podAnnotations.example.com/x=y",
        "for the key \"example.com/x\", write it in quotes, and in --set as example\\.com/x",
    ),
];

#[test]
fn hints_name_what_users_probably_meant() {
    for (values, arguments, hint) in MISTAKES {
        let run = Workdir::with_values(values).run(&format!("rqchart lint -f values.yaml {arguments}"));
        assert!(run.failure(1).contains(&format!("hint: {hint}")), "{values}\n{run}");
    }
}

#[test]
fn a_file_without_its_flag_is_recognized() {
    let run = Workdir::with_values("replicas: 3").run("rqchart template values.yaml");
    assert!(run.failure(1).contains("write -f values.yaml"), "{run}");
}

#[test]
fn json_may_have_every_escape() {
    let values = r#"{"podAnnotations": {"example.com/mood": "\ud83d\ude00"}}"#;
    let run = Workdir::with_values(values).run("rqchart template -f values.yaml -s statefulset.yaml");
    assert!(run.success().contains("example.com/mood: \"\u{1f600}\""), "{run}");
}

#[test]
fn a_statement_in_the_braces_of_helm_gets_its_form_for_tera() {
    for (data, hint) in [
        ("{{ if custom.greeting }}a: b{% endif %}", "write {% if custom.greeting %} … {% endif %}"),
        ("{{- if .Values.greeting }}a: b{{ end }}", "write {% if custom.greeting %} … {% endif %}"),
        ("{{ if eq custom.greeting \"a\" }}a: b{{ endif }}", "Helm's eq is an operator"),
        ("{{ range custom.hosts }}a: b{% endfor %}", "write {% for item in custom.hosts %}"),
    ] {
        let run = crate::expressions::with_data(data).run("rqchart template --chart shop");
        assert!(run.failure(2).contains("the syntax of Helm") && run.failure(2).contains(hint), "{run}");
    }
}

#[test]
fn an_object_with_a_name_of_the_database_gets_another_one() {
    let workdir = crate::expressions::with_data("a: b");
    let account = |name: &str| {
        let text = format!(
            "apiVersion: v1\nkind: ServiceAccount\nmetadata:\n  name: {name}\n  namespace: {{{{ namespace }}}}\n"
        );
        workdir.write("shop/templates/account.yaml.tera", text);
        workdir.run("rqchart template rqdb --chart shop")
    };
    let run = account("{{ release }}");
    assert!(
        run.failure(1).contains("In templates/account.yaml, write another, such as `name: {{ names.fullname }}-app`"),
        "{run}"
    );
    account("{{ names.fullname }}-app").success();
}

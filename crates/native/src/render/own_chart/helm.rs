//! Says what to write for the expressions and functions of Helm's templates.

use rqchart_core::internal::manual::MANUAL;

use super::tags::{self, Part, PartKind};

const RANDOM: &str = "can't exist, because the same values must give the same manifests. Create a Secret once, and name it in the values";

const INCLUDE: &str = "for a name or labels, write {{ shared.NAME }}, and set NAME in templates/_shared.tera. For lines of YAML, write \
    {% include \"_NAME.tera\" %}, and put them into templates/_NAME.tera";

/// Functions of Helm that Tera lacks or writes differently, and what follows their name in a hint.
const FUNCTIONS: &[(&str, &str)] = &[
    ("quote squote", r#"isn't needed: text stays text. To make text of a number, write "{{ VALUE }}""#),
    ("toYaml toYamlPretty nindent", "isn't needed: write the value after its key, as in `labels: {{ chart.labels }}`"),
    ("toString", "is the filter str"),
    ("atoi int64", "is the filter int"),
    ("float64", "is the filter float"),
    ("len", "is the filter length"),
    ("trunc", r#"is the filter truncate(length=63, end="")"#),
    ("trimSuffix trimPrefix trimAll", r#"is the filter trim_end, trim_start or trim, with (pat="-")"#),
    ("splitList", r#"is the filter split(pat=",")"#),
    ("sortAlpha", "is the filter sort"),
    ("uniq", "is the filter unique"),
    ("printf print cat", "is text with expressions, as in {{ release }}-web, or the operator ~"),
    (
        "required",
        r#"is {% if not VALUE %}{{ throw(message="…") }}{% endif %}, or both "required" and "minLength": 1 in custom.schema.json"#,
    ),
    ("fail", r#"is {{ throw(message="…") }}"#),
    ("coalesce default", r#"is the operator or, as in (custom.a or "x")"#),
    ("and or", "stands between its operands"),
    (
        "b64enc",
        "takes text. For a number, write VALUE | str | b64enc. For a mapping, write VALUE | yaml(indent=0, lead=false) | b64enc",
    ),
    ("ternary", "is written as A if CONDITION else B"),
    ("eq ne lt le gt ge add sub mul mod", "is an operator, such as ==, < or +"),
    ("div", "is the operator //. A single / gives a fraction, such as 512.0"),
    ("empty", "is the operator not"),
    ("contains has hasKey", "is the operator in"),
    ("hasPrefix hasSuffix", r#"is the test `is starting_with(pat="…")` or ending_with"#),
    ("kindIs typeIs", "is a test, such as `is string`, `is map` or `is array`"),
    ("dict list", r#"is written as {"key": value} or [a, b]"#),
    ("merge mustMerge", "is written as B | merge(with=A), because the mapping after `with` wins"),
    ("mergeOverwrite mustMergeOverwrite", "is written as A | merge(with=B)"),
    ("concat append set", "is written as [...a, ...b] or {...a, \"key\": value}"),
    ("index dig pluck", r#"is written as a["key"], or a?.b for a key that may be missing"#),
    ("until", "is range(end=5)"),
    ("toRawJson toPrettyJson mustToJson", "is the filter toJson"),
    ("sha1sum adler32sum", "doesn't exist: use sha256sum"),
    ("b64dec fromYaml fromJson", "is a filter with the same name"),
    ("fromYamlArray fromJsonArray", "is the filter fromYaml or fromJson"),
    ("urlquery urlQueryEscape", "is the filter urlencode_strict"),
    (
        "regexMatch regexFind regexReplaceAll",
        r#"doesn't exist: use replace(from="a", to="b"), or a pattern in custom.schema.json"#,
    ),
    (
        "tpl",
        "is the filter tpl, which also takes a list or mapping. The value then has {{ release }} for {{ .Release.Name }}",
    ),
    (
        "semverCompare",
        "is a comparison such as kubernetes.minor >= 30. rqchart needs Kubernetes 1.27, so drop the older branches",
    ),
    ("randAlphaNum randAlpha randAscii randNumeric randBytes randInt uuidv4 shuffle htpasswd bcrypt", RANDOM),
    ("genCA genPrivateKey genSelfSignedCert genSignedCert", RANDOM),
    ("now date", "can't exist, because the same values must give the same manifests. Pass the time as a value"),
    (
        "lookup getHostByName",
        "can't exist, because rendering reads no cluster. Refer to the object by its name, or pass a value",
    ),
];

/// The objects and functions that Helm has, and that the Go templates of Prometheus, Alertmanager and Grafana lack.
const OBJECTS_OF_HELM: &str = ".Values .Release .Chart .Capabilities .Files .Template .Subcharts";
const FUNCTIONS_OF_HELM: &str = "include tpl required fail lookup quote squote toYaml fromYaml indent nindent default b64enc b64dec \
    sha256sum trunc trimSuffix trimPrefix hasKey ternary coalesce semverCompare";

/// Whether the code of an expression can't be meant for another program that has Go templates.
pub(super) fn is_only_for_helm(expression: &str) -> bool {
    let is_function = |word: &str| FUNCTIONS_OF_HELM.split(' ').any(|function| function == word);
    let is_object =
        |word: &str| OBJECTS_OF_HELM.split(' ').any(|object| word.trim_start_matches('$').starts_with(object));
    words_outside_quotes(expression).any(|word| is_function(word) || is_object(word) || word.starts_with("custom."))
}

fn words_outside_quotes(expression: &str) -> impl Iterator<Item = &str> {
    expression.split(['"', '\'', '`']).step_by(2).flat_map(|code| code.split([' ', '(', ')', '|', ',']))
}

/// Returns what to write for a function of Helm.
pub(super) fn instead_of_function(name: &str) -> Option<String> {
    let (_, advice) = FUNCTIONS.iter().find(|(names, _)| names.split(' ').any(|it| it == name))?;
    Some(format!("Helm's {name} {advice}"))
}

/// Returns the variable for an object of Helm that has an exact counterpart.
pub(super) fn variable_for(object: &str) -> Option<&'static str> {
    match object.trim_start_matches('$') {
        ".Release.Name" => Some("release"),
        ".Release.Namespace" => Some("namespace"),
        ".Chart.Name" => Some("chart.name"),
        ".Chart.Version" => Some("chart.version"),
        _ => None,
    }
}

/// Returns the expressions of a template that are written for Helm, each with a hint.
pub(super) fn mistakes<'c>(name: &'c str, text: &'c str) -> impl Iterator<Item = (Part<'c>, String)> {
    let expressions = tags::parts(name, text).into_iter().filter(|part| part.kind == PartKind::Expression);
    expressions.filter_map(|part| {
        let hint = instead_of(part.content()).or_else(|| instead_of_dollar(&part));
        hint.or_else(|| instead_of_statement(part.content())).map(|hint| (part, hint))
    })
}

/// Returns what to write for a statement in Helm's braces whose operands are ported already, such as `{{ if custom.debug }}`.
fn instead_of_statement(expression: &str) -> Option<String> {
    if matches!(expression, "endif" | "endfor") {
        return Some(format!("write {{% {expression} %}}"));
    }
    let keywords = ["if ", "with ", "else if ", "range "];
    let (keyword, operand) = keywords.into_iter().find_map(|it| Some((it, expression.strip_prefix(it)?.trim())))?;
    // Those of Prometheus have a variable.
    if operand.contains('$') {
        return None;
    }
    let is_name = |text: &str| text.chars().all(|c| c.is_alphanumeric() || "_.".contains(c));
    let is_ported = is_name(operand.trim_start_matches("not "));
    let condition = if is_ported { operand } else { "CONDITION" };
    let mut hint = match keyword {
        "range " => format!("write {{% for item in {} %}} … {{% endfor %}}", if is_ported { operand } else { "LIST" }),
        "else if " => format!("write {{% elif {condition} %}}"),
        _ => format!("write {{% if {condition} %}} … {{% endif %}}"),
    };
    // Helm's functions come before their operands.
    if !is_ported && let Some(advice) = words_outside_quotes(operand).next().and_then(instead_of_function) {
        hint.extend([". ", &advice]);
    }
    Some(hint)
}

/// Whether an expression is certainly Helm's, so that `raw` would be the wrong advice.
pub(super) fn is_certain(part: &Part<'_>) -> bool {
    is_only_for_helm(part.content()) || instead_of_dollar(part).is_some()
}

/// Returns what to write for a variable such as `$value`. Prometheus has those too, so the template must define the name, or the
/// expression must have something else of Helm.
fn instead_of_dollar(part: &Part<'_>) -> Option<String> {
    let expression = part.content();
    let variable = words_outside_quotes(expression).find_map(|word| word.strip_prefix('$'))?;
    let name = variable.split('.').next().filter(|name| !name.is_empty())?;
    let defines_it = |tag: &str| {
        let mut words = tag.split([' ', ',', '-', '=']).filter(|word| !word.is_empty());
        matches!(words.next(), Some("for" | "set" | "set_global")) && words.take(2).any(|word| word == name)
    };
    if !is_only_for_helm(expression) && !part.template.split("{%").skip(1).any(defines_it) {
        return None;
    }
    let mut hint = match expression.split(' ').next() {
        Some("range") => "write {% for item in LIST %} or {% for key, value in MAPPING %}".to_owned(),
        Some("if" | "with") => "write {% if CONDITION %} … {% endif %}".to_owned(),
        _ if expression.contains(":=") => format!("write {{% set {name} = VALUE %}}"),
        _ => format!("write {{{{ {variable} }}}}"),
    } + ", without the $";
    for advice in words_outside_quotes(expression).filter_map(instead_of_function) {
        hint.extend([". ", &advice]);
    }
    Some(hint)
}

/// Returns what to write for an expression of Helm. `None` if it isn't one.
fn instead_of(expression: &str) -> Option<String> {
    let code: String = expression.split('"').step_by(2).collect::<Vec<_>>().join("\"\"");
    let words: Vec<_> = code.split([' ', '(', ')', '|']).map(|word| word.trim_start_matches('$')).collect();
    // Tera has parentheses after a function, and an operator between two values.
    let is_call = words.get(1).is_some_and(|it| it.starts_with(|c: char| c == '"' || c.is_ascii_digit()))
        && code[words[0].len()..].starts_with(' ');
    let mut functions: Vec<_> = words.iter().filter_map(|word| instead_of_function(word)).collect();
    functions.dedup();
    let hint = instead_of_object(expression, &words)
        .or_else(|| (is_call && !functions.is_empty()).then(|| functions.remove(0)))?;
    functions.retain(|it| !it.contains("isn't needed:"));
    Some([vec![hint], functions].concat().join(". "))
}

fn instead_of_object(expression: &str, words: &[&str]) -> Option<String> {
    let object = words.iter().find(|word| word.strip_prefix('.').is_some_and(|it| it.starts_with(char::is_uppercase)));
    let mut code = expression.split('"').step_by(2).flat_map(|code| code.split([' ', '(']));
    let has_dot = code.any(|word| word.starts_with('.') && !word.starts_with(".."));
    if expression.contains("Template.BasePath") && expression.contains("sha256sum") {
        return Some("write {{ config_checksum() }}".to_owned());
    } else if matches!(expression, "end" | "else") {
        return Some("write {% else %}, {% endif %} or {% endfor %}".to_owned());
    } else if ["include ", "template "].iter().any(|start| expression.starts_with(start)) {
        return Some(INCLUDE.to_owned());
    } else if object.is_none() && has_dot {
        return Some(
            "templates have no dot: name the value of the enclosing with, or the variable of the loop".to_owned(),
        );
    }
    let (variable, note) = match (*object?, variable_for(object?)) {
        (_, Some(variable)) => (variable.to_owned(), ""),
        (".Chart.AppVersion", _) => {
            return Some(
                "appVersion is that of rqlite. Write your image's tag into values.yaml, and don't leave it empty"
                    .to_owned(),
            );
        }
        (".Capabilities.APIVersions.Has", _) => (r#""GROUP/VERSION" in kubernetes.apis"#.to_owned(), ""),
        (other, _) if other.starts_with(".Capabilities.KubeVersion") => {
            ("kubernetes.minor".to_owned(), ", which is a number")
        }
        (".Files.Get", _) => (r#"file(path="NAME")"#.to_owned(), ", and put the file into files/"),
        (".Files.Glob", _) => (r#"files(folder="NAME")"#.to_owned(), ", and put the folder into files/"),
        (other, _) => match other.strip_prefix(".Values.") {
            Some(path) => (
                format!("custom.{}", path.trim_start_matches("custom.")),
                ". The chart's own values are below the key custom, and custom.schema.json describes them",
            ),
            None => return Some(format!("templates have no {other}: see {MANUAL}/charts.md#variables")),
        },
    };
    // A rewritten expression must not lose a part of the old one, such as a comparison or a default.
    let has_only = |known: &str| {
        let is_known =
            |word: &&&str| word.is_empty() || known.split(' ').any(|it| it == **word) || word.parse::<u8>().is_ok();
        words.iter().filter(|word| !is_known(word)).count() == 1
    };
    let condition = match words {
        [.., "not", _] if has_only("else if with not") => format!("not {variable}"),
        _ if has_only("else if with") => variable.clone(),
        _ => "CONDITION".to_owned(),
    };
    let form = match words[0] {
        "if" | "with" => format!("{{% if {condition} %}} … {{% endif %}}"),
        "else" => format!("{{% elif {condition} %}}"),
        "range" if has_only("range") => format!("{{% for item in {variable} %}} … {{% endfor %}}"),
        "range" => "{% for item in LIST %} or {% for key, value in MAPPING %}".to_owned(),
        _ if words.contains(&":=") => "{% set NAME = VALUE %}".to_owned(),
        _ if has_only("") && variable.to_lowercase().contains("storageclass") => {
            format!("{{{{ {variable} or none }}}}")
        }
        _ if has_only("") => format!("{{{{ {variable} }}}}"),
        _ if has_only("quote squote") => format!("\"{{{{ {variable} }}}}\""),
        _ if has_only("nindent indent") => {
            format!("{{{{ {variable} }}}}, indented like the text of its block. After `|-`, add | trim_end")
        }
        _ if has_only(r#"toYaml nindent indent """#) => format!("{{{{ {variable} }}}} after its key"),
        _ => "{{ VALUE }}".to_owned(),
    };
    let rest = if form.contains(&variable) { String::new() } else { format!(", with {variable} for {}", object?) };
    Some(format!("write {form}{rest}{note}"))
}

#[cfg(test)]
mod tests {
    #[test]
    fn a_hint_keeps_the_meaning_of_its_expression() {
        for (expression, parts) in [
            ("if not .Values.a", &["{% if not custom.a %}"][..]),
            ("else if .Values.a", &["{% elif custom.a %}"]),
            (r#"if eq .Values.a "x""#, &["{% if CONDITION %}", "custom.a for .Values.a", "eq is an operator"]),
            ("if and .Values.a (not .Values.b)", &["{% if CONDITION %}", "and stands between"]),
            ("range $key, $value := .Values.a", &["for key, value in"]),
            ("$port := .Values.a", &["{% set NAME"]),
            (r#".Values.a | default "x""#, &["{{ VALUE }}", "default is the operator or"]),
            (".Values.a | toYaml | b64enc | quote", &["{{ VALUE }}", "yaml(indent=0, lead=false) | b64enc"]),
            ("toYaml .Values.a | nindent 4", &["{{ custom.a }} after its key"]),
            ("toYaml . | nindent 4", &["name the value"]),
            (".host | quote", &["name the value"]),
            ("div .Values.a 2", &["the operator //"]),
            (".Values.disk.storageClass", &["{{ custom.disk.storageClass or none }}"]),
            (r#"if .Capabilities.APIVersions.Has "a/v1""#, &["in kubernetes.apis"]),
            ("end", &["{% endif %}"]),
        ] {
            let hint = super::instead_of(expression).unwrap_or_default();
            assert!(parts.iter().all(|part| hint.contains(part)), "{expression}: {hint}");
        }
        for expression in
            [r#"custom.a or "x""#, "{...a, ...b} | yaml", "(a | first).name", "not 1 > a", r#"a | default(value="x")"#]
        {
            assert_eq!(super::instead_of(expression), None, "{expression}");
        }
    }
}

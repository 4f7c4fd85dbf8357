//! The template filter `yaml`, with which the built-in templates write each value.
//!
//! The engine passes every value that went through no such filter to its escape function, which is [`refuse_unfiltered`].
//! So a forgotten `| yaml` fails instead of writing broken YAML. A chart's own templates get another filter when they are parsed.

use std::io;

use rqchart_yaml::writer::{has_children, write_block, write_scalar, write_text};
use tera::{Error, Kwargs, State, Tera, TeraResult, Value};

/// The largest `indent=` that a template can use, in columns.
const MAX_INDENT: u64 = 1000;

/// The error for a forgotten `| yaml`.
const UNFILTERED: &str = "a value is written without the filter `yaml`";

/// Returns an engine that writes values only through the filter `yaml`.
pub(super) fn engine() -> Tera {
    let mut engine = Tera::new();
    engine.autoescape_on([""]); // every template's name ends with ""
    engine.set_escape_fn(refuse_unfiltered);
    engine.register_filter("yaml", yaml);
    engine.register_filter("safe", refuse_safe);
    engine
}

/// The engine's escape function: always fails, because the text did not go through the filter `yaml`.
fn refuse_unfiltered(_: &str, _: &mut dyn io::Write) -> io::Result<()> {
    // Without the text, which may be a password.
    Err(io::Error::other(UNFILTERED))
}

/// Replaces Tera's filter `safe`, which would write text unescaped.
fn refuse_safe(_: &Value, _: Kwargs, _: &State) -> TeraResult<Value> {
    Err(Error::message("`safe` would write the value unescaped: remove this filter"))
}

/// Writes a value as YAML: `{{ scalar | yaml }}` or `key: {{ map_or_list | yaml(indent=4) }}`.
///
/// A map or list starts on a new line. With `lead=false` its first entry stands where the expression is:
/// `{{ list | yaml(indent=8, lead=false) }}`.
#[expect(clippy::needless_pass_by_value, reason = "the engine defines the signature")]
pub(super) fn yaml(value: &Value, kwargs: Kwargs, _: &State) -> TeraResult<Value> {
    let indent = match kwargs.get::<u64>("indent")? {
        Some(indent) if indent > MAX_INDENT => {
            return Err(Error::message(format!("indent must be at most {MAX_INDENT}")));
        }
        indent => indent.map(|indent| usize::try_from(indent).unwrap_or_default()),
    };
    let lead = kwargs.get::<bool>("lead")?.unwrap_or(true);
    if value.is_undefined() {
        return Err(Error::message("undefined value"));
    }
    let value = &serde_json::to_value(value).map_err(Error::message)?;
    let mut out = String::new();
    match indent {
        Some(indent) if has_children(value) => write_block(&mut out, value, indent, lead),
        Some(indent) => write_text(&mut out, value, indent),
        None if has_children(value) => {
            return Err(Error::message(
                "a map or list needs an indentation: remove this filter, or write yaml(indent=…)",
            ));
        }
        None => write_scalar(&mut out, value),
    }
    Ok(Value::safe_string(&out))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn filtered(value: &serde_json::Value, arguments: &str) -> Result<String, tera::Error> {
        let mut engine = engine();
        engine.add_raw_template("t", &format!("{{{{ v {arguments} }}}}"))?;
        let context = tera::Context::from_serialize(&serde_json::json!({ "v": value }))?;
        engine.render("t", &context)
    }

    fn written(value: &serde_json::Value) -> String {
        filtered(value, "| yaml").unwrap()
    }

    #[test]
    fn numbers_keep_their_type_in_yaml_1_1() {
        for (number, text) in
            [("0", "0"), ("-5", "-5"), ("18446744073709551615", "18446744073709551615"), ("1.0", "1.0")]
        {
            assert_eq!(written(&number.parse().unwrap()), text);
        }
        // YAML 1.1 needs the point and the exponent's sign.
        assert_eq!(written(&serde_json::json!(1e300)), "1.0e+300");
        assert_eq!(written(&serde_json::json!(1.5e-9)), "1.5e-9");
        assert_eq!(written(&serde_json::json!(true)) + &written(&serde_json::json!(null)), "truenull");
    }

    #[test]
    fn blocks_are_indented_and_empty_ones_stay_on_the_line() {
        let value = serde_json::json!({ "a": { "b": [1, { "c": "no", "d": [] }, [2]] }, "e": {}, "f": "x\ny\n" });
        let expected =
            "\n  a:\n    b:\n      - 1\n      - c: \"no\"\n        d: []\n      - - 2\n  e: {}\n  f: |\n    x\n    y";
        assert_eq!(filtered(&value, "| yaml(indent=2)").unwrap(), expected);
        let read: serde_json::Value = serde_yaml::from_str(expected).unwrap();
        assert_eq!(read["a"], value["a"]);
        assert_eq!(filtered(&serde_json::json!(["a", "b"]), "| yaml(indent=2, lead=false)").unwrap(), "- a\n  - b");
    }

    #[test]
    fn an_indentation_has_a_limit() {
        for value in [serde_json::json!([1]), serde_json::json!("a\nb\n")] {
            assert!(filtered(&value, "| yaml(indent=1000)").is_ok());
            assert!(filtered(&value, "| yaml(indent=1001)").is_err());
            assert!(filtered(&value, "| yaml(indent=999999999999)").is_err());
        }
    }

    #[test]
    fn a_value_without_the_filter_does_not_render() {
        // A filter after `yaml`, as in `| yaml | upper`, would render. A test of the templates' text forbids that.
        for arguments in ["", "| safe", "| upper"] {
            assert!(filtered(&"x".into(), arguments).is_err(), "{arguments:?}");
        }
        assert!(filtered(&serde_json::json!(["x"]), "").is_err());
    }

    #[test]
    fn undefined_values_and_blocks_without_an_indentation_do_not_render() {
        assert!(filtered(&"x".into(), ".missing | yaml").is_err());
        assert!(filtered(&serde_json::json!({ "a": 1 }), ".b | yaml").is_err());
        assert!(filtered(&serde_json::json!({ "a": 1 }), "| yaml").is_err());
    }
}

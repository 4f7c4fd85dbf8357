//! Writes the table of rclone's stores. It depends on the version of rclone, so `--check` leaves it alone.

use std::collections::BTreeSet;
use std::process::Command;

use serde_json::Value;

const TABLE: &str = "crates/core/src/rclone.txt";

/// rclone calls these options sensitive, but they only name a server, an account or a folder.
const NAMES: &str = "account api_url client_uid compartment domain email host impersonate namenode namespace project_number \
                     public_key resource_key spn team_drive tenant url user user_project";
const NAME_ENDINGS: [&str; 7] = ["_id", "_domain", "_md5", "_name", "_slug", "_uuid", "username"];

pub(crate) fn write(rclone: &str) -> Result<(), String> {
    let run = |arguments: &[&str]| {
        let output = Command::new(rclone).args(arguments).output().map_err(|error| format!("{rclone}: {error}"))?;
        Ok::<_, String>(String::from_utf8_lossy(&output.stdout).into_owned())
    };
    let providers: Vec<Value> = serde_json::from_str(&run(&["config", "providers"])?).map_err(|it| it.to_string())?;
    let version = run(&["version"])?;
    let rows: BTreeSet<_> = providers.iter().map(row).collect();
    let text = format!(
        "# Generated from {} by `cargo xtask codegen rclone PROGRAM`. Names of a store; required options; secret options.\n{}",
        version.lines().next().unwrap_or_default().trim_end_matches("-DEV"),
        rows.into_iter().collect::<String>()
    );
    std::fs::write(crate::root().join(TABLE), text).map_err(|error| format!("{TABLE}: {error}"))
}

fn row(provider: &Value) -> String {
    let text = |value: &Value| value.as_str().unwrap_or_default().to_owned();
    let options = |is_wanted: fn(&Value) -> bool| {
        let all = provider["Options"].as_array().into_iter().flatten();
        all.filter(|option| is_wanted(option)).map(|option| text(&option["Name"])).collect()
    };
    let columns: [BTreeSet<String>; 3] = [
        [text(&provider["Prefix"]), text(&provider["Name"]).replace(' ', "")].into(),
        options(|it| {
            it["Required"] == true && it["DefaultStr"] == "" && it["Provider"].as_str().is_none_or(str::is_empty)
        }),
        options(is_secret),
    ];
    columns.map(|words| Vec::from_iter(words).join(" ")).join(";") + "\n"
}

fn is_secret(option: &Value) -> bool {
    let name = option["Name"].as_str().unwrap_or_default();
    let is_name = NAMES.split(' ').any(|it| it == name) || NAME_ENDINGS.iter().any(|it| name.ends_with(it));
    option["IsPassword"] == true || option["Sensitive"] == true && (!is_name || name == "session_id")
}

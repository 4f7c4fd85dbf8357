//! Runs a plan's script with faults in each of its steps.

use libtest_mimic::Failed;

use crate::release::Release;

/// Stands in for kubectl. In the step `$STEP` it lets `$CALLS` calls through, but loses their answers. It refuses the others.
const KUBECTL: &str = r#"#!/bin/sh
PATH=${PATH#*:}
[ "$(sed -n 's/^Step \([0-9]*\)\. .*/\1/p' log | tail -n 1)" = "$STEP" ] || exec kubectl "$@"
echo >>calls
[ "$(wc -l <calls)" -gt "$CALLS" ] || kubectl "$@" >/dev/null
echo 'error: the connection was lost' >&2
exit 1
"#;

/// Runs `plan.sh`, and returns its exit code and messages. `variables` are assignments for it; `FLAGS` has its arguments.
pub(crate) fn run(release: &Release, variables: &str) -> Result<(i32, String), Failed> {
    let output =
        release.run(&format!(": >calls; export TIMEOUT=150 {variables}; sh plan.sh --yes $FLAGS >log 2>&1"))?;
    Ok((output.status.code().ok_or("the script was killed")?, release.shell("cat log")?))
}

/// Runs `plan.sh`, which must end with this code and have these texts in its messages.
pub(crate) fn expect(release: &Release, variables: &str, code: i32, texts: &[&str]) -> Result<String, Failed> {
    match run(release, variables)? {
        (found, log) if found == code && texts.iter().all(|text| log.contains(text)) => Ok(log),
        (found, log) => {
            Err(format!("expected exit code {code} and {texts:?} with {variables}, but got {found}:\n{log}").into())
        }
    }
}

/// Fails each step twice: before its first call has an effect, and after that. The script must stop there, and the next run must
/// go on.
pub(crate) fn run_with_faults(release: &Release) -> Result<(), Failed> {
    let plan = release.plan()?;
    release.write("plan.sh", &release.plan_as("--from-cluster new.yaml", "script")?)?;
    release.write("kubectl", KUBECTL)?;
    release.shell("mkdir faulty && chmod +x kubectl && mv kubectl faulty")?;
    let mut has_changed = false;
    for (number, step) in (1..).zip(plan["steps"].as_array().ok_or("the plan has no steps")?) {
        if !step["commands"].to_string().contains("kubectl") {
            continue;
        }
        let actions = step["actions"].as_array().into_iter().flatten().filter_map(|action| action["action"].as_str());
        let changes = actions.into_iter().any(|action| !["check", "wait", "back-up"].contains(&action));
        for calls in 0..=u8::from(changes) {
            let variables = format!("PATH=$PWD/faulty:$PATH STEP={number} CALLS={calls}");
            let log = expect(release, &variables, 1, &[&format!("Step {number} failed")])?;
            if log.contains(&format!("Step {}.", number + 1)) {
                return Err(format!("the script went on after step {number}:\n{log}").into());
            }
        }
        has_changed |= changes;
        // Later the pods may be stopped, or the rows may be in the backup. The last check shows that none was lost.
        if !has_changed {
            release.check_rows("old.yaml")?;
        }
    }
    expect(release, "", 0, &["Done."])?;
    release.check("new.yaml", "10s")?;
    release.check_members("new.yaml")?;
    expect(release, "", 0, &[])?;
    release.check_rows("new.yaml")
}

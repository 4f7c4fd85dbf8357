//! What becomes of the commands and flags of Helm 3 and 4 that rqchart doesn't have. A test compares this with the real programs.

use Treatment::{Always, Note, Refuse};

/// What happens with a flag.
#[derive(Clone, Copy)]
pub(super) enum Treatment {
    /// rqchart always does what the flag says, without a value or with one of these. Other values are refused with the sentence.
    Always(&'static [&'static str], &'static str),
    /// It is accepted, with a sentence about its effect.
    Note(&'static str),
    /// It is refused, with a sentence that says what to do.
    Refuse(&'static str),
}

/// The commands that Helm has too, and those to which they lead.
const ALL: &str = "apply install upgrade delete uninstall list history rollback status get version template lint package create test show completion";
const CHANGE: &str = "apply install upgrade rollback";
const RENDER: &str = "apply install upgrade rollback template";
const DELETE: &str = "delete uninstall";
const WAITING: &str = "apply install upgrade rollback delete uninstall";

const NO_REPOSITORY: &str =
    "rqchart reads no chart repository. Leave it out, and name a folder, an archive or an oci:// address";
const NO_SIGNATURES: &str =
    "rqchart checks no signatures. Leave it out, and pin the chart with @sha256:… after its version";
const KUBECONFIG: &str =
    "rqchart takes the server and the user from the kubeconfig. Put it there, and choose it with --context";

/// The flags that Helm also takes before the command. A flag that needs a value ends in `=`.
const GLOBAL: &[(&str, Treatment)] = &[
    ("--namespace= -n= --kube-context= --kubeconfig=", Note("has no effect, because this command asks no cluster")),
    ("--debug", Note("has no effect, because this command sends no requests")),
    ("--kube-apiserver= --kube-as-group= --kube-as-user= --kube-ca-file= --kube-token=", Refuse(KUBECONFIG)),
    ("--kube-insecure-skip-tls-verify --kube-tls-server-name=", Refuse(KUBECONFIG)),
    (
        "--burst-limit= --qps=",
        Refuse("rqchart doesn't limit its requests, and retries those that the server throttles. Leave it out"),
    ),
    ("--color= --colour=", Always(&["auto"], "only terminals get colors. Set NO_COLOR=1 to turn them off")),
    ("--registry-config=", Note("has no effect, because this command pulls no chart")),
    ("--repository-cache= --repository-config=", Refuse(NO_REPOSITORY)),
    ("--content-cache=", Refuse("the variable XDG_CACHE_HOME chooses the cache of rqchart. Leave it out")),
];

/// The commands, the flags and their treatment. The first row that fits counts.
const OF_COMMANDS: &[(&str, &str, Treatment)] = &[
    (
        "template",
        "--atomic --rollback-on-failure --wait --wait-for-jobs --timeout= --create-namespace --dry-run --force --force-replace \
         --force-conflicts --server-side --replace --take-ownership --description= --disable-openapi-validation --hide-notes",
        Note("has no effect, because template only prints manifests"),
    ),
    (
        "template",
        "--include-crds --is-upgrade --skip-tests",
        Always(&[], "the manifests are always the same. Leave it out"),
    ),
    ("template", "--release-name", Refuse("write --output-dir DIR/RELEASE")),
    ("template", "--validate", Refuse("rqchart apply --dry-run lets the cluster check the manifests")),
    (
        DELETE,
        "--wait",
        Always(
            &["watcher", "legacy"],
            "rqchart always waits until the objects are gone. Write --wait, or leave it out",
        ),
    ),
    (
        CHANGE,
        "--cleanup-on-fail",
        Always(&[], "going back after a failure always deletes the new objects. Leave it out"),
    ),
    (
        CHANGE,
        "--force --force-replace",
        Refuse("rqchart replaces objects by itself where a change needs that. Leave it out"),
    ),
    (CHANGE, "--force-conflicts", Always(&[], "rqchart always takes its fields from other managers. Leave it out")),
    ("apply install", "--server-side", Always(&["auto"], "rqchart always uses server-side apply. Leave it out")),
    (CHANGE, "--server-side=", Always(&["auto"], "rqchart always uses server-side apply. Leave it out")),
    (CHANGE, "--history-max=", Always(&["10"], "rqchart always keeps ten revisions. Leave it out")),
    (CHANGE, "--recreate-pods", Refuse("to restart the pods safely, apply a new value of the setting revision")),
    (
        CHANGE,
        "--take-ownership",
        Refuse(
            "rqchart takes over the objects of kubectl by itself. For those of Helm, Argo CD or Flux, write --take-over",
        ),
    ),
    (
        CHANGE,
        "--replace",
        Refuse("a deleted release can always be installed again. Leave it out, or write upgrade --install"),
    ),
    (CHANGE, "--hide-secret", Always(&[], "a plan never shows the content of a Secret. rqchart template prints it")),
    ("rollback", "--hide-notes", Always(&[], "rollback prints no notes. Leave it out")),
    (
        CHANGE,
        "--output= -o=",
        Always(
            &["table"],
            "this command prints only text. Afterwards, run rqchart list -o json or rqchart status -o json",
        ),
    ),
    (CHANGE, "--disable-openapi-validation", Refuse("the API server always checks the manifests. Leave it out")),
    ("apply", "--install -i", Always(&[], "apply always installs a missing release. rqchart upgrade refuses one")),
    (
        WAITING,
        "--description=",
        Refuse("rqchart describes a revision itself. Leave it out, or set annotations in the values"),
    ),
    (RENDER, "--generate-name -g --name-template=", Refuse("write the name of the release as the first argument")),
    (
        RENDER,
        "--labels= -l=",
        Refuse("a release has no labels of its own. To label its objects, write --set labels.KEY=VALUE"),
    ),
    (
        RENDER,
        "--post-renderer= --post-renderer-args=",
        Refuse("change the manifests with the settings patches and extraObjects"),
    ),
    (RENDER, "--enable-dns", Refuse("templates can't look up names. Put the address into the values")),
    (
        RENDER,
        "--skip-crds --render-subchart-notes",
        Always(&[], "the chart has no CRDs and no subcharts. Leave it out"),
    ),
    (ALL, "--dependency-update -u --with-subcharts", Always(&[], "the chart has no dependencies. Leave it out")),
    (
        ALL,
        "--skip-schema-validation",
        Refuse("rqchart always checks the values. For a field without a setting, use patches"),
    ),
    (ALL, "--repo=", Refuse(NO_REPOSITORY)),
    (ALL, "--devel", Refuse("rqchart pulls only the exact version that you name. Leave it out")),
    (ALL, "--verify", Refuse(NO_SIGNATURES)),
    (
        ALL,
        "--username= --password= --pass-credentials",
        Refuse("other users can see the arguments of a process. Leave it out, and run helm registry login first"),
    ),
    (
        ALL,
        "--cert-file= --key-file=",
        Refuse("rqchart shows a registry no client certificate. Name the archive that helm pull downloads"),
    ),
    (
        ALL,
        "--insecure-skip-tls-verify",
        Refuse("rqchart always verifies a registry's certificate. Name its authority with --ca-file"),
    ),
    (
        "package",
        "--sign --key= --keyring= --passphrase-file=",
        Refuse("sign the archive afterwards, such as with cosign sign-blob"),
    ),
    (ALL, "--keyring=", Refuse(NO_SIGNATURES)),
    (
        DELETE,
        "--cascade=",
        Always(
            &["background", "foreground"],
            "rqchart always deletes the pods. To keep them, use kubectl delete --cascade=orphan",
        ),
    ),
    (
        DELETE,
        "--keep-history",
        Refuse("the revisions are always deleted. Save the values first: rqchart get values RELEASE"),
    ),
    ("list", "--all -a", Always(&[], "list always shows all releases. Leave it out")),
    (
        "list",
        "--deployed --failed --pending --superseded --uninstalled --uninstalling --filter= -f= --selector= -l= --date -d --reverse -r \
         --max= -m= --offset= --time-format=",
        Refuse("list shows all releases by name. Filter, sort or format the output of -o json, such as with jq"),
    ),
    (
        "status",
        "--revision= --show-desc",
        Refuse("status shows the present state. rqchart history lists the revisions"),
    ),
    ("status", "--show-resources", Refuse("status shows the pods. rqchart get manifest prints all objects")),
    (
        "get",
        "--all -a",
        Refuse(
            "a revision stores only your values, and those of a chart of your own. rqchart show values prints the defaults",
        ),
    ),
    ("version", "--short", Always(&[], "the version always has one line. Leave it out")),
    ("version", "--template=", Refuse("the version is the second word of the output. Leave it out")),
    ("lint", "--quiet", Always(&[], "lint prints only errors and warnings. Leave it out")),
    (
        "create",
        "--starter= -p=",
        Refuse("create starts from the built-in chart, with or without --extend. Copy the folder of another one"),
    ),
    (
        "test",
        "--filter= --logs --hide-notes",
        Refuse(
            "test runs no test hooks, but all its cases on a throwaway release. To check a running one, use rqchart status",
        ),
    ),
    (
        "logs",
        "--follow -f",
        Refuse(
            "logs prints once, sorted by time. To follow all pods, run kubectl logs -f --prefix --all-containers \
             --max-log-requests 20 -l rqchart/pods-of=RELEASE",
        ),
    ),
    ("show", "--jsonpath=", Refuse("rqchart explain SETTING shows one setting with its default")),
    ("completion", "--no-descriptions", Refuse("the scripts always have descriptions. Leave it out")),
];

/// Commands of Helm and kubectl: the command that they are below, their names, and what to do instead.
const COMMANDS: &[(&str, &str, &str)] = &[
    ("", "registry", "rqchart uses the logins of Helm and Docker. Run helm registry login"),
    (
        "",
        "diff",
        "rqchart has no diff. To see what would change, run rqchart plan --from-cluster -r RELEASE -f values.yaml, or add --dry-run to \
         rqchart apply. To compare two files, run rqchart plan OLD NEW",
    ),
    (
        "",
        "scale",
        "rqchart has no scale. Change replicas in your values file, and run rqchart apply RELEASE -f values.yaml. Without a file, run \
         rqchart apply RELEASE --reuse-values --set replicas=5. Both keep the quorum",
    ),
    (
        "",
        "restart rollout",
        "to restart the pods one at a time, give the setting revision a new text: rqchart apply RELEASE --reuse-values --set \
         revision=restart-1",
    ),
    (
        "get",
        "notes",
        "a revision stores no notes. rqchart status shows the state of a release. rqchart apply RELEASE --reuse-values prints its \
         address and its chart's notes again, and asks before it changes anything",
    ),
    ("get", "all metadata", "run rqchart history, get values, get manifest or get hooks"),
];

/// Returns what to do instead of a command. `parent` is empty at the top level.
pub(super) fn find_command(parent: &str, name: &str) -> Option<&'static str> {
    let mut rows = COMMANDS.iter().filter(|(known, ..)| *known == parent);
    rows.find(|(_, names, _)| names.split(' ').any(|known| known == name)).map(|(.., advice)| *advice)
}

/// Returns whether a flag needs a value, if it is in a list of flags.
fn needs_value(flags: &str, name: &str) -> Option<bool> {
    flags.split_whitespace().find(|flag| flag.trim_end_matches('=') == name).map(|flag| flag.ends_with('='))
}

/// Returns whether a flag that Helm takes before the command needs a value, and its treatment.
pub(super) fn find_global(name: &str) -> Option<(bool, Treatment)> {
    GLOBAL.iter().find_map(|(flags, treatment)| Some((needs_value(flags, name)?, *treatment)))
}

/// Returns whether a flag of a command needs a value, and its treatment.
pub(super) fn find(command: &str, name: &str) -> Option<(bool, Treatment)> {
    let is_in = |commands: &str| commands.split(' ').any(|known| known == command);
    let mut rows = OF_COMMANDS.iter().filter(|(commands, ..)| is_in(commands));
    rows.find_map(|(_, flags, treatment)| Some((needs_value(flags, name)?, *treatment)))
        .or_else(|| find_global(name).filter(|_| is_in(ALL)))
}

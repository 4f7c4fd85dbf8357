//! Commands and GitOps manifests that install the release.

use rqchart::internal::chart::archive;
use rqchart_core::internal::CHART_KEY;
use rqchart_core::internal::plan::quoted;
use schemars::JsonSchema;
use serde::Serialize;

use super::request::Input;

/// The manual shows the same files, and tests deploy them.
const ARGO_CD: &str = include_str!("../../../../examples/argocd.yaml");
const FLUX: &str = include_str!("../../../../examples/flux.yaml");

/// The commands that install a release.
#[derive(Serialize, JsonSchema)]
pub(super) struct Commands {
    /// The command that renders the manifests.
    render: String,
    /// The arguments of that command, as `rqchart plan` writes them into its steps.
    arguments: String,
    /// The command that installs or changes the release in a cluster.
    apply: String,
    /// The command that prints the steps for a change of the running release.
    plan: String,
    /// The folder of a repository that Argo CD or Flux reads.
    folder: String,
    #[expect(clippy::struct_field_names, reason = "the page reads this name")]
    commands: Vec<Command>,
}

/// Text to copy.
#[derive(Serialize, JsonSchema)]
struct Command {
    tool: Tool,
    title: &'static str,
    text: String,
}

#[derive(Serialize, JsonSchema)]
#[serde(rename_all = "lowercase")]
pub(super) enum Tool {
    Rqchart,
    Kubectl,
    Kustomize,
    Argo,
    Flux,
    Helm,
}

pub(super) fn commands(input: &Input) -> Result<Commands, String> {
    // The names of a valid release and of a chart need no quotes in a shell.
    let release = input.release.check()?;
    let names_chart = || super::changes::values(&input.text).is_some_and(|values| values[CHART_KEY].is_string());
    let mut chart = String::new();
    if input.release.chart.is_some() && !names_chart() {
        chart = format!(" --chart {}", archive::file_name(input.release.renderer()?.chart()));
    }
    let (name, namespace) = (release.name.to_string(), release.namespace.to_string());
    let mut arguments = format!("{name} --namespace {namespace}{chart}");
    if input.release.kube_version.is_some() {
        arguments.push_str(&format!(" --kube-version {}", release.kube_version));
    }
    if !input.release.api_versions.is_empty() {
        arguments.push_str(&format!(" --api-versions {}", input.release.api_versions.join(",")));
    }
    arguments.push_str(" --values values.yaml");
    let render = format!("rqchart template {arguments}");
    let commit = format!("mkdir -p {name} && {render} > {name}/manifests.yaml");
    let folder = format!("deploy/{name}");
    let helm = format!(
        "rqchart export helm {arguments} -d {folder} &&\n  helm install {name} {folder} --namespace {namespace}\n"
    );
    let command = |tool, title, text| Command { tool, title, text };
    let commands = vec![
        command(Tool::Rqchart, "Render", format!("{render} > manifests.yaml\n")),
        command(
            Tool::Kubectl,
            "Show the difference, then apply",
            format!("{}{render} | kubectl diff -f -\n{render} | kubectl apply -f -\n", create(&namespace)),
        ),
        command(Tool::Kustomize, "Render into a base", kustomize(&commit, &name, &namespace)),
        command(Tool::Argo, "Create the Application", adapt_example(ARGO_CD, &name, &namespace, &folder)),
        command(
            Tool::Flux,
            "Create the GitRepository and the Kustomization",
            adapt_example(FLUX, &name, &namespace, &folder),
        ),
        command(Tool::Helm, "Export a chart, and install it", helm),
    ];
    let apply = format!("rqchart apply {name} --namespace {namespace}{chart} --values values.yaml");
    let plan = format!("rqchart plan --from-cluster values.yaml --release {name} --namespace {namespace}{chart}");
    let version = input.release.kube_version.as_deref().map(|it| format!(" --kube-version {}", quoted(it)));
    let apis: String = input.release.api_versions.iter().flat_map(|api| [" --api-versions ", api]).collect();
    let arguments = format!("{name} -n {namespace}{}{chart}{apis} -f values.yaml", version.unwrap_or_default());
    Ok(Commands { render, arguments, apply, plan, folder, commands })
}

/// Returns the command that creates the namespace. Every cluster has `default`.
fn create(namespace: &str) -> String {
    if namespace == "default" {
        return String::new();
    }
    format!("kubectl create namespace {namespace} --dry-run=client -o yaml | kubectl apply -f -\n")
}

fn kustomize(commit: &str, name: &str, namespace: &str) -> String {
    let create = create(namespace);
    format!(
        "\
{commit}
cat > {name}/kustomization.yaml <<'END'
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - manifests.yaml
END
{create}kubectl apply -k {name}
"
    )
}

/// Replaces the names in an example. They get quotes, because YAML doesn't read `no` or `123` as a string.
fn adapt_example(example: &str, name: &str, namespace: &str, folder: &str) -> String {
    let name = format!("name: \"{name}\"");
    example
        .replace("deploy\n", &format!("{folder}\n"))
        .replace("name: rqdb", &name)
        .replace("name: databases", &name)
        .replace("namespace: db", &format!("namespace: \"{namespace}\""))
        .replace("targetNamespace: db", &format!("targetNamespace: \"{namespace}\""))
}

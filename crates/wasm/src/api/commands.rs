//! Commands and GitOps manifests that install the release.

use rqchart_core::diagnostic::Diagnostic;
use schemars::JsonSchema;
use serde::Serialize;

use super::request::Input;

/// The commands that install a release.
#[derive(Serialize, JsonSchema)]
pub(super) struct Commands {
    /// The command that renders the manifests.
    render: String,
    /// The command that installs or changes the release in a cluster.
    apply: String,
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
enum Tool {
    Rqchart,
    Kubectl,
    Kustomize,
    Argo,
    Flux,
}

pub(super) fn commands(input: &Input) -> Result<Commands, String> {
    // The names of a valid release need no quotes in a shell or in YAML.
    let lines = |findings: Vec<Diagnostic>| findings.iter().map(ToString::to_string).collect::<Vec<_>>().join("\n");
    let release = input.release.check().map_err(lines)?;
    let (name, namespace) = (release.name.to_string(), release.namespace.to_string());
    let mut render = format!("rqchart template {name} --namespace {namespace}");
    if input.release.kube_version.is_some() {
        render.push_str(&format!(" --kube-version {}", release.kube_version));
    }
    if !input.release.api_versions.is_empty() {
        render.push_str(&format!(" --api-versions {}", input.release.api_versions.join(",")));
    }
    render.push_str(" --values values.yaml");
    let commit = format!("mkdir -p {name} && {render} > {name}/manifests.yaml");
    let command = |tool, title, text| Command { tool, title, text };
    let commands = vec![
        command(Tool::Rqchart, "Render", format!("{render} > manifests.yaml\n")),
        command(
            Tool::Kubectl,
            "Show the difference, then apply",
            format!("{}{render} | kubectl diff -f -\n{render} | kubectl apply -f -\n", create(&namespace)),
        ),
        command(Tool::Kustomize, "Render into a base", kustomize(&commit, &name, &namespace)),
        command(
            Tool::Argo,
            "Commit the manifests; the Application names their folder",
            argo(&commit, &name, &namespace),
        ),
        command(
            Tool::Flux,
            "Commit the manifests; the Kustomization names their folder",
            flux(&commit, &name, &namespace),
        ),
    ];
    let apply = format!("rqchart apply {name} --namespace {namespace} --values values.yaml");
    Ok(Commands { render, apply, commands })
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

fn argo(commit: &str, name: &str, namespace: &str) -> String {
    format!(
        "\
# {commit}
apiVersion: argoproj.io/v1alpha1
kind: Application
metadata:
  name: \"{name}\"
  namespace: argocd
spec:
  project: default
  source:
    repoURL: https://git.example.com/clusters.git
    targetRevision: HEAD
    path: \"{name}\"
  destination:
    server: https://kubernetes.default.svc
    namespace: \"{namespace}\"
  syncPolicy:
    automated:
      prune: true
      selfHeal: true
    syncOptions:
      - CreateNamespace=true
"
    )
}

fn flux(commit: &str, name: &str, namespace: &str) -> String {
    let create = create(namespace);
    let create = if create.is_empty() { create } else { format!("# {create}") };
    format!(
        "\
# {commit}
{create}apiVersion: kustomize.toolkit.fluxcd.io/v1
kind: Kustomization
metadata:
  name: \"{name}\"
  namespace: flux-system
spec:
  interval: 10m
  sourceRef:
    kind: GitRepository
    name: flux-system
  path: \"./{name}\"
  prune: true
  wait: true
"
    )
}

//! `rqchart plan`: kinds of input, output formats and exit codes.

use insta::assert_snapshot;
use serde_json::Value;

use crate::workdir::Workdir;

/// Returns the lines of a session that start with one of these texts.
fn lines(session: &str, prefixes: &[&str]) -> String {
    let is_meant = |line: &&str| prefixes.iter().any(|beginning| line.starts_with(beginning));
    session.lines().filter(is_meant).map(|line| format!("{line}\n")).collect()
}

fn plan_inputs() -> Workdir {
    let workdir = Workdir::with_values("replicas: 3\n");
    workdir.write("larger.yaml", "storage:\n  size: 20Gi\n");
    workdir
}

#[test]
fn a_plan_lists_consequences_and_steps() {
    assert_snapshot!(plan_inputs().session(&["rqchart plan values.yaml larger.yaml -r rqdb --set resources.requests.cpu=1"]), @r#"
    $ rqchart plan values.yaml larger.yaml -r rqdb --set resources.requests.cpu=1
    Verdict: needs steps

    What happens
      needs steps [volume-expansion] StatefulSet/rqdb: each pod's data volume grows from 10Gi to 20Gi
      safe [rolling-restart] StatefulSet/rqdb: rqdb-2 to rqdb-0 restart one after the other. When the leader restarts, writes fail for about two seconds

    Objects
      ± StatefulSet/rqdb in default (must be recreated)
          spec.template.spec.containers[rqlite].resources.requests.cpu: 100m → 1
          spec.volumeClaimTemplates[data].spec.resources.requests.storage: 10Gi → 20Gi (Kubernetes refuses this change)

    Restarts, in this order
      rqdb-2: 2 of 3 voters up, writes continue
      rqdb-1: 2 of 3 voters up, writes continue
      rqdb-0: 2 of 3 voters up, writes continue

    Steps
      1. Check that Kubernetes accepts the new manifests
           rqchart template rqdb -n default -f larger.yaml --set resources.requests.cpu=1 | kubectl create --dry-run=client -f - && rqchart template rqdb -n default -f larger.yaml --set resources.requests.cpu=1 | kubectl create --dry-run=server -f - 2>&1 | awk '/^Error|^error|is invalid/ && !/already/ { print; bad = 1 } END { exit bad }'
      2. Check that all pods are Ready
           kubectl wait -n default pod/rqdb-0 pod/rqdb-1 pod/rqdb-2 --for=condition=Ready --timeout=30s
      3. If Argo CD or Flux manages the release, pause it, or it interferes: argocd app set NAME --sync-policy none, or flux suspend kustomization NAME
      4. Enlarge the existing claims. Their StorageClass must have allowVolumeExpansion: true
           (for i in $(seq 0 1 2); do kubectl patch -n default pvc/data-rqdb-"$i" --type=merge -p '{"spec":{"resources":{"requests":{"storage":"20Gi"}}}}' || exit; done)
      5. Delete the StatefulSet without its pods, and create it again at once. Don't drain a node now: until the StatefulSet is back, nothing replaces a lost pod
           kubectl delete -n default statefulset/rqdb --cascade=orphan --ignore-not-found --timeout=10m
           rqchart template rqdb -n default -f larger.yaml --set resources.requests.cpu=1 | kubectl apply -f -
      6. Wait until all pods are Ready
           kubectl wait -n default statefulset/rqdb --for=jsonpath='{.status.updatedReplicas}'=3 --timeout=10m
           kubectl rollout status -n default statefulset/rqdb --timeout=10m
      7. If you paused Argo CD or Flux, commit the change, and then resume it: argocd app set NAME --sync-policy automated, or flux resume kustomization NAME
    exit 3
    "#);
}

#[test]
fn the_restart_of_a_single_pod_is_in_the_singular() {
    let run =
        Workdir::with_values("replicas: 1\n").run("rqchart plan values.yaml values.yaml -r rqdb --set revision=b");
    assert!(run.stdout().contains("StatefulSet/rqdb: rqdb-0 restarts. Too few voters stay up"), "{run}");
}

#[test]
fn the_exit_code_is_the_verdict() {
    let session = plan_inputs().session(&[
        "rqchart plan values.yaml values.yaml",
        "rqchart plan values.yaml values.yaml --set revision=a",
        "rqchart plan values.yaml larger.yaml",
        "rqchart plan values.yaml values.yaml --set fullnameOverride=other",
    ]);
    assert_snapshot!(lines(&session, &["$", "Verdict", "exit"]), @"
    $ rqchart plan values.yaml values.yaml
    Verdict: safe
    $ rqchart plan values.yaml values.yaml --set revision=a
    Verdict: safe
    $ rqchart plan values.yaml larger.yaml
    Verdict: needs steps
    exit 3
    $ rqchart plan values.yaml values.yaml --set fullnameOverride=other
    Verdict: dangerous
    exit 4
    ");
}

#[test]
fn steps_contain_no_secrets_of_flags() {
    let workdir = plan_inputs();
    workdir.write("users.yaml", "auth: {users: [{username: ada, password: x, permissions: [all]}]}\n");
    let flags = "--set auth.probePassword=hunter2,replicas=3 --set revision=b --set-string auth.memberPassword=hunter2";
    let session = workdir.session(&[&format!("rqchart plan values.yaml users.yaml -r rqdb {flags}")]);
    assert_snapshot!(lines(&session, &["Verdict", "       rqchart template"]), @r#"
    Verdict: needs steps
           rqchart template rqdb -n default -f users.yaml --set auth.probePassword="${SECRET1:?}" --set revision=b --set-string auth.memberPassword="${SECRET2:?}" | kubectl apply --dry-run=server -f -
           rqchart template rqdb -n default -f users.yaml --set auth.probePassword="${SECRET1:?}" --set revision=b --set-string auth.memberPassword="${SECRET2:?}" | kubectl apply -f -
    "#);
    assert_eq!(session.matches("hunter2").count(), 2, "what was typed: {session}");
}

#[test]
fn old_and_new_can_be_values_manifests_a_package_or_a_folder() {
    let workdir = plan_inputs();
    workdir
        .run("rqchart template rqdb -n db > manifests.yaml && rqchart template rqdb -n db -o json > list.json")
        .success();
    workdir.run("rqchart template rqdb -n db --output-dir folder && rqchart create chart").success();
    workdir.run("rqchart package -f values.yaml -d packages").success();
    let session = workdir.session(&[
        "rqchart plan manifests.yaml list.json",
        "rqchart plan folder manifests.yaml",
        "rqchart plan manifests.yaml values.yaml",
        "rqchart plan manifests.yaml packages/rqlite-0.1.0.tgz",
        "rqchart plan manifests.yaml chart",
        "rqchart plan manifests.yaml values.yaml,larger.yaml",
        "rqchart plan manifests.yaml -f larger.yaml",
        "rqchart plan manifests.yaml - < larger.yaml",
        "rqchart plan - values.yaml < manifests.yaml",
        "rqchart plan values.yaml --preset three-zones",
        "rqchart plan packages/rqlite-0.1.0.tgz packages/rqlite-0.1.0.tgz --set 'podAnnotations.a=it is'",
        "rqchart plan values.yaml manifests.yaml --chart chart",
        "rqchart plan manifests.yaml folder -n other",
    ]);
    assert_snapshot!(lines(&session, &["$", "Verdict", "exit", "       rqchart", "       kubectl apply"]), @r#"
    $ rqchart plan manifests.yaml list.json
    Verdict: safe
    $ rqchart plan folder manifests.yaml
    Verdict: safe
    $ rqchart plan manifests.yaml values.yaml
    Verdict: safe
    $ rqchart plan manifests.yaml packages/rqlite-0.1.0.tgz
    Verdict: safe
    $ rqchart plan manifests.yaml chart
    Verdict: safe
    $ rqchart plan manifests.yaml values.yaml,larger.yaml
    Verdict: needs steps
           rqchart template rqdb -n db -f values.yaml -f larger.yaml | kubectl create --dry-run=client -f - && rqchart template rqdb -n db -f values.yaml -f larger.yaml | kubectl create --dry-run=server -f - 2>&1 | awk '/^Error|^error|is invalid/ && !/already/ { print; bad = 1 } END { exit bad }'
           rqchart template rqdb -n db -f values.yaml -f larger.yaml | kubectl apply -f -
    exit 3
    $ rqchart plan manifests.yaml -f larger.yaml
    Verdict: needs steps
           rqchart template rqdb -n db -f larger.yaml | kubectl create --dry-run=client -f - && rqchart template rqdb -n db -f larger.yaml | kubectl create --dry-run=server -f - 2>&1 | awk '/^Error|^error|is invalid/ && !/already/ { print; bad = 1 } END { exit bad }'
           rqchart template rqdb -n db -f larger.yaml | kubectl apply -f -
    exit 3
    $ rqchart plan manifests.yaml - < larger.yaml
    Verdict: needs steps
           kubectl apply -f NEW
    exit 3
    $ rqchart plan - values.yaml < manifests.yaml
    Verdict: safe
    $ rqchart plan values.yaml --preset three-zones
    Verdict: needs steps
           rqchart template rqlite -n default --preset three-zones | kubectl create --dry-run=client -f - && rqchart template rqlite -n default --preset three-zones | kubectl create --dry-run=server -f - 2>&1 | awk '/^Error|^error|is invalid/ && !/already/ { print; bad = 1 } END { exit bad }'
           rqchart backup rqlite -n default -o rqlite.sqlite
           rqchart template rqlite -n default --preset three-zones | kubectl apply -f -
    exit 3
    $ rqchart plan packages/rqlite-0.1.0.tgz packages/rqlite-0.1.0.tgz --set 'podAnnotations.a=it is'
    Verdict: safe
           rqchart template rqlite -n default --chart packages/rqlite-0.1.0.tgz --set 'podAnnotations.a=it is' | kubectl apply --dry-run=server -f -
           rqchart template rqlite -n default --chart packages/rqlite-0.1.0.tgz --set 'podAnnotations.a=it is' | kubectl apply -f -
    $ rqchart plan values.yaml manifests.yaml --chart chart
    Verdict: safe
    $ rqchart plan manifests.yaml folder -n other
    Verdict: safe
    "#);
}

#[test]
fn wrong_arguments_and_invalid_inputs_are_errors() {
    let workdir = plan_inputs();
    workdir.write("manifests.yaml", "apiVersion: v1\nkind: Service\nmetadata: {name: a}\n");
    workdir
        .write("broken.yaml", "apiVersion: v1\nkind: Service\n---\napiVersion: v1\nmetadata: {name: b}\n---\na: [\n");
    workdir.write("wrong.yaml", "replicas: many\n");
    workdir.write("empty/readme.txt", "nothing\n");
    assert_snapshot!(workdir.session(&[
        "rqchart plan",
        "rqchart plan values.yaml",
        "rqchart plan values.yaml --set replicas=5",
        "rqchart plan --from-cluster values.yaml larger.yaml",
        "rqchart plan - values.yaml",
        "rqchart plan missing.yaml values.yaml",
        "rqchart plan empty values.yaml",
        "rqchart lint values.yaml,manifests.yaml",
        "rqchart plan values.yaml manifests.yaml --set replicas=5",
        "rqchart plan wrong.yaml values.yaml --set repilcas=5",
        "rqchart plan broken.yaml values.yaml",
        "rqchart plan values.yaml values.yaml --set replicas=4 --strict",
    ]), @r#"
    $ rqchart plan
    ! error: OLD is missing: name it, or use --from-cluster
    exit 2
    $ rqchart plan values.yaml
    ! error: NEW is missing: name it, or give values with -f
    exit 2
    $ rqchart plan values.yaml --set replicas=5
    ! error: NEW is missing: name it, or give values with -f
    exit 2
    $ rqchart plan --from-cluster values.yaml larger.yaml
    ! error: --from-cluster reads OLD from the cluster: name only NEW
    exit 2
    $ rqchart plan - values.yaml
    ! error: standard input is empty; for all defaults write `{}`
    exit 2
    $ rqchart plan missing.yaml values.yaml
    ! error: cannot read missing.yaml: No such file or directory
    exit 2
    $ rqchart plan empty values.yaml
    ! error: empty contains neither a chart nor manifests
    exit 2
    $ rqchart lint values.yaml,manifests.yaml
    ! error: values.yaml,manifests.yaml has both values and manifests: give the manifests with -f
    exit 2
    $ rqchart plan values.yaml manifests.yaml --set replicas=5
    ! error: NEW consists of manifests, so value flags can't change it
    exit 2
    $ rqchart plan wrong.yaml values.yaml --set repilcas=5
    ! wrong.yaml:1:11: error[wrong-type]: replicas: expected a whole number, got the text "many"
    !  1 | replicas: many
    !    |           ^^^^
    ! --set:1:1: error[unknown-key]: repilcas: there is no setting "repilcas" here
    !  1 | repilcas=5
    !    | ^^^^^^^^
    !   hint: did you mean "replicas"?
    exit 1
    $ rqchart plan broken.yaml values.yaml
    ! broken.yaml:1:1: error[invalid-manifest]: metadata.name is missing
    !  1 | apiVersion: v1
    !    | ^^^^^^^^^^^^^^
    ! broken.yaml:4:1: error[invalid-manifest]: kind is missing
    !  4 | apiVersion: v1
    !    | ^^^^^^^^^^^^^^
    ! broken.yaml:8:1: error[yaml-syntax]: a value is missing here
    !  8 |
    !    | ^
    !   hint: close each bracket, and put text with brackets in quotes
    exit 1
    $ rqchart plan values.yaml values.yaml --set replicas=4 --strict
    ! --set:1:10: warning[even-voters]: replicas: 4 voters survive the loss of 1, the same as 3
    !  1 | replicas=4
    !    |          ^
    !   note: replaces values.yaml:1:11
    !   hint: use 3 or 5
    exit 1
    "#);
}

#[test]
#[expect(clippy::too_many_lines, reason = "it is one snapshot")]
fn a_plan_can_be_markdown_or_json() {
    let workdir = plan_inputs();
    assert_snapshot!(workdir.session(&[
        "rqchart plan values.yaml larger.yaml -r rqdb -o markdown",
        "rqchart plan values.yaml larger.yaml -r rqdb -o json",
    ]), @r#"
    $ rqchart plan values.yaml larger.yaml -r rqdb -o markdown
    ### Plan: needs steps

    | verdict | consequence | object | explanation |
    | --- | --- | --- | --- |
    | needs steps | `volume-expansion` | `StatefulSet/rqdb` | each pod's data volume grows from 10Gi to 20Gi. No pod restarts for that |

    <details><summary>Objects: 1 recreated</summary>

    ```diff
    ! StatefulSet/rqdb in default (must be recreated)
    !     spec.volumeClaimTemplates[data].spec.resources.requests.storage: 10Gi → 20Gi (Kubernetes refuses this change)
    ```

    </details>

    **Steps**

    1. Check that Kubernetes accepts the new manifests

       ```sh
       rqchart template rqdb -n default -f larger.yaml | kubectl create --dry-run=client -f - && rqchart template rqdb -n default -f larger.yaml | kubectl create --dry-run=server -f - 2>&1 | awk '/^Error|^error|is invalid/ && !/already/ { print; bad = 1 } END { exit bad }'
       ```

    2. Check that all pods are Ready

       ```sh
       kubectl wait -n default pod/rqdb-0 pod/rqdb-1 pod/rqdb-2 --for=condition=Ready --timeout=30s
       ```

    3. If Argo CD or Flux manages the release, pause it, or it interferes: argocd app set NAME --sync-policy none, or flux suspend kustomization NAME

    4. Enlarge the existing claims. Their StorageClass must have allowVolumeExpansion: true

       ```sh
       (for i in $(seq 0 1 2); do kubectl patch -n default pvc/data-rqdb-"$i" --type=merge -p '{"spec":{"resources":{"requests":{"storage":"20Gi"}}}}' || exit; done)
       ```

    5. Delete the StatefulSet without its pods, and create it again at once. Don't drain a node now: until the StatefulSet is back, nothing replaces a lost pod

       ```sh
       kubectl delete -n default statefulset/rqdb --cascade=orphan --ignore-not-found --timeout=10m
       rqchart template rqdb -n default -f larger.yaml | kubectl apply -f -
       ```

    6. Wait until all pods are Ready

       ```sh
       kubectl rollout status -n default statefulset/rqdb --timeout=10m
       ```

    7. If you paused Argo CD or Flux, commit the change, and then resume it: argocd app set NAME --sync-policy automated, or flux resume kustomization NAME
    exit 3
    $ rqchart plan values.yaml larger.yaml -r rqdb -o json
    {
      "verdict": "needs-steps",
      "consequences": [
        {
          "id": "volume-expansion",
          "verdict": "needs-steps",
          "object": "StatefulSet/rqdb",
          "message": "each pod's data volume grows from 10Gi to 20Gi. No pod restarts for that"
        }
      ],
      "objects": [
        {
          "kind": "StatefulSet",
          "namespace": "default",
          "name": "rqdb",
          "change": "replaced",
          "fields": [
            {
              "path": "spec.volumeClaimTemplates[data].spec.resources.requests.storage",
              "from": "10Gi",
              "to": "20Gi",
              "refused": true
            }
          ]
        }
      ],
      "restarts": [],
      "steps": [
        {
          "text": "Check that Kubernetes accepts the new manifests",
          "commands": [
            "rqchart template rqdb -n default -f larger.yaml | kubectl create --dry-run=client -f - && rqchart template rqdb -n default -f larger.yaml | kubectl create --dry-run=server -f - 2>&1 | awk '/^Error|^error|is invalid/ && !/already/ { print; bad = 1 } END { exit bad }'"
          ],
          "actions": [
            {
              "action": "check",
              "condition": {
                "is": "accepted",
                "manifests": {
                  "isOld": false
                },
                "dryRun": "create"
              }
            }
          ]
        },
        {
          "text": "Check that all pods are Ready",
          "commands": [
            "kubectl wait -n default pod/rqdb-0 pod/rqdb-1 pod/rqdb-2 --for=condition=Ready --timeout=30s"
          ],
          "actions": [
            {
              "action": "check",
              "condition": {
                "is": "pods-ready",
                "pods": [
                  {
                    "kind": "Pod",
                    "namespace": "default",
                    "name": "rqdb-0"
                  },
                  {
                    "kind": "Pod",
                    "namespace": "default",
                    "name": "rqdb-1"
                  },
                  {
                    "kind": "Pod",
                    "namespace": "default",
                    "name": "rqdb-2"
                  }
                ]
              }
            }
          ]
        },
        {
          "text": "If Argo CD or Flux manages the release, pause it, or it interferes: argocd app set NAME --sync-policy none, or flux suspend kustomization NAME",
          "commands": [],
          "actions": [
            {
              "action": "confirm"
            }
          ]
        },
        {
          "text": "Enlarge the existing claims. Their StorageClass must have allowVolumeExpansion: true",
          "commands": [
            "(for i in $(seq 0 1 2); do kubectl patch -n default pvc/data-rqdb-\"$i\" --type=merge -p '{\"spec\":{\"resources\":{\"requests\":{\"storage\":\"20Gi\"}}}}' || exit; done)"
          ],
          "actions": [
            {
              "action": "patch-claims",
              "pods": {
                "set": {
                  "kind": "StatefulSet",
                  "namespace": "default",
                  "name": "rqdb"
                },
                "count": 3
              },
              "claim": "data",
              "patch": {
                "spec": {
                  "resources": {
                    "requests": {
                      "storage": "20Gi"
                    }
                  }
                }
              }
            }
          ]
        },
        {
          "text": "Delete the StatefulSet without its pods, and create it again at once. Don't drain a node now: until the StatefulSet is back, nothing replaces a lost pod",
          "commands": [
            "kubectl delete -n default statefulset/rqdb --cascade=orphan --ignore-not-found --timeout=10m",
            "rqchart template rqdb -n default -f larger.yaml | kubectl apply -f -"
          ],
          "actions": [
            {
              "action": "orphan-pods",
              "set": {
                "kind": "StatefulSet",
                "namespace": "default",
                "name": "rqdb"
              }
            },
            {
              "action": "apply",
              "manifests": {
                "isOld": false
              }
            }
          ]
        },
        {
          "text": "Wait until all pods are Ready",
          "commands": [
            "kubectl rollout status -n default statefulset/rqdb --timeout=10m"
          ],
          "actions": [
            {
              "action": "wait",
              "condition": {
                "is": "rolled-out",
                "set": {
                  "kind": "StatefulSet",
                  "namespace": "default",
                  "name": "rqdb"
                }
              }
            }
          ]
        },
        {
          "text": "If you paused Argo CD or Flux, commit the change, and then resume it: argocd app set NAME --sync-policy automated, or flux resume kustomization NAME",
          "commands": [],
          "actions": []
        }
      ]
    }
    exit 3
    "#);
}

#[test]
fn an_empty_plan_has_every_json_field() {
    assert_snapshot!(plan_inputs().session(&["rqchart plan values.yaml values.yaml -o json"]), @r#"
    $ rqchart plan values.yaml values.yaml -o json
    {
      "verdict": "safe",
      "consequences": [],
      "objects": [],
      "restarts": [],
      "steps": []
    }
    "#);
}

#[test]
fn names_from_manifests_are_escaped_for_shell_terminal_and_markdown() {
    let workdir = plan_inputs();
    let hostile =
        "apiVersion: v1\nkind: Service\nmetadata: {name: \"a; touch b\\e[2J`x` <b>|\", namespace: \"$(id)\"}\n";
    workdir.write("hostile.yaml", hostile);
    workdir.write("none.yaml", "apiVersion: v1\nkind: List\nitems: []\n");
    assert_snapshot!(workdir.session(&[
        "rqchart plan hostile.yaml none.yaml",
        "rqchart plan hostile.yaml none.yaml -o markdown",
    ]), @r#"
    $ rqchart plan hostile.yaml none.yaml
    Verdict: needs steps

    What happens
      needs steps [service-gone] Service/a; touch b�[2J`x` <b>|: clients can't resolve a; touch b�[2J`x` <b>|.$(id) any more
      safe [objects-removed] no longer rendered: Service/a; touch b�[2J`x` <b>|. kubectl apply keeps them; Helm, and Argo CD with pruning, delete them

    Objects
      - Service/a; touch b�[2J`x` <b>| in $(id)

    Steps
      1. Switch the clients of a; touch b�[2J`x` <b>|.$(id) to another address before the Service is deleted
      2. Delete the objects that are no longer rendered
           kubectl delete -n '$(id)' 'service/a; touch b�[2J`x` <b>|' --ignore-not-found --timeout=10m
    exit 3
    $ rqchart plan hostile.yaml none.yaml -o markdown
    ### Plan: needs steps

    | verdict | consequence | object | explanation |
    | --- | --- | --- | --- |
    | needs steps | `service-gone` | `Service/a; touch b�[2J'x' <b>\|` | clients can't resolve a; touch b�\[2J\`x\` &lt;b&gt;\|.$(id) any more |
    | safe | `objects-removed` |  | no longer rendered: Service/a; touch b�\[2J\`x\` &lt;b&gt;\|. kubectl apply keeps them; Helm, and Argo CD with pruning, delete them |

    <details><summary>Objects: 1 removed</summary>

    ```diff
    - Service/a; touch b�[2J`x` <b>| in $(id)
    ```

    </details>

    **Steps**

    1. Switch the clients of a; touch b�\[2J\`x\` &lt;b&gt;\|.$(id) to another address before the Service is deleted

    2. Delete the objects that are no longer rendered

       ```sh
       kubectl delete -n '$(id)' 'service/a; touch b�[2J`x` <b>|' --ignore-not-found --timeout=10m
       ```
    exit 3
    "#);
}

/// Writes a stand-in for kubectl that answers from a file and records its arguments.
pub(crate) fn with_kubectl(workdir: &Workdir, script: &str) -> String {
    workdir.write("bin/kubectl", format!("#!/bin/sh\necho \"$@\" >>asked\n{script}\n"));
    workdir.run("chmod +x bin/kubectl").success();
    "PATH=$PWD/bin:$PATH; ".to_owned()
}

#[test]
fn defaults_that_the_cluster_adds_are_no_difference() {
    let workdir = plan_inputs();
    workdir.run("rqchart template rqdb -n db -o json > list.json").success();
    let path = with_kubectl(
        &workdir,
        "case $2 in *cronjobs*) echo \"error: the server doesn't have a resource type \\\"cronjobs\\\"\" >&2; exit 1 ;; *statefulsets*) cat list.json ;; *) echo \"error: the server doesn't have a resource type \\\"$2\\\"\" >&2; exit 1 ;; esac",
    );
    let session = workdir.session(&[
        &format!("{path}rqchart plan --from-cluster values.yaml -r rqdb -n db"),
        &format!("{path}rqchart plan --from-cluster -f larger.yaml -r rqdb -n db"),
    ]);
    assert_snapshot!(lines(&session, &["$", "Verdict", "exit"]), @"
    $ PATH=$PWD/bin:$PATH; rqchart plan --from-cluster values.yaml -r rqdb -n db
    Verdict: safe
    $ PATH=$PWD/bin:$PATH; rqchart plan --from-cluster -f larger.yaml -r rqdb -n db
    Verdict: needs steps
    exit 3
    ");
    assert_snapshot!(workdir.read("asked").lines().take(4).collect::<Vec<_>>().join("\n"), @"
    get networkpolicies,poddisruptionbudgets,serviceaccounts,secrets,configmaps,persistentvolumes,persistentvolumeclaims,services,deployments,horizontalpodautoscalers,statefulsets,cronjobs,ingresses -n db -l app.kubernetes.io/instance=rqdb -o json --ignore-not-found --show-managed-fields
    get networkpolicies,poddisruptionbudgets,serviceaccounts,secrets,configmaps,persistentvolumes,persistentvolumeclaims,services,deployments,horizontalpodautoscalers,statefulsets,ingresses -n db -l app.kubernetes.io/instance=rqdb -o json --ignore-not-found --show-managed-fields
    get Certificate.v1.cert-manager.io -n db -l app.kubernetes.io/instance=rqdb -o json --ignore-not-found --show-managed-fields
    get HTTPRoute.v1.gateway.networking.k8s.io -n db -l app.kubernetes.io/instance=rqdb -o json --ignore-not-found --show-managed-fields
    ");
}

#[test]
fn each_call_and_each_step_names_the_chosen_cluster() {
    const FLAGS: &str = "--context 'my prod' --kubeconfig conf";
    let workdir = plan_inputs();
    let list = workdir.run("rqchart template rqdb -n db -o json").success().to_owned();
    let marked = r#""metadata": { "uid": "1", "annotations": { "meta.helm.sh/release-name": "rqdb" }, "#;
    workdir.write("kubectl.json", &list);
    workdir.write("helm.json", list.replace(r#""metadata": {"#, marked));
    let path = with_kubectl(&workdir, "case $2 in *statefulsets*) cat $OWNER.json ;; esac");
    let changes = ["storage.size=20Gi", "replicas=1", "storage.storageClassName=fast", "fullnameOverride=other"];
    for (owner, change) in ["kubectl", "helm"].into_iter().flat_map(|owner| changes.map(|change| (owner, change))) {
        let plan = |format: &str| {
            let sides = format!("--from-cluster values.yaml --set {change} -r rqdb -n db --fail-on never");
            workdir.run(&format!("{path}OWNER={owner} rqchart plan {sides} {FLAGS} -o {format}")).stdout().to_owned()
        };
        let steps = serde_json::from_str::<serde_json::Value>(&plan("json")).unwrap()["steps"].take();
        let commands: String = steps.as_array().unwrap().iter().map(|step| step["commands"].to_string()).collect();
        let script = plan("script");
        let is_text = |line: &&str| ["#", "if step ", "say ", "need_programs "].iter().any(|it| line.starts_with(it));
        for text in [commands, script.lines().filter(|line| !is_text(line)).collect()] {
            let count = |part: &str| text.matches(part).count();
            assert!(count("kubectl ") > 0 && count("kubectl ") == count(&format!("kubectl {FLAGS} ")), "{text}");
            assert_eq!((count("helm get"), count("helm upgrade")), (0, count("helm upgrade --help")), "{text}");
            assert_eq!(count("helm --kube-context 'my prod' --kubeconfig conf upgrade"), count("helm upgrade --help"));
        }
    }
    workdir.run(&format!("{path}OWNER=kubectl rqchart import manifests --from-cluster -r rqdb -n db {FLAGS}")).stdout();
    let asked = workdir.read("asked");
    assert!(asked.lines().all(|line| line.ends_with(" --context my prod --kubeconfig conf")), "{asked}");
}

#[test]
fn saved_output_of_kubectl_get_works_like_from_cluster() {
    let workdir = plan_inputs();
    let list = workdir.run("rqchart template rqdb -n db -o json").success().to_owned();
    let served = list
        .replace(r#""metadata": {"#, r#""metadata": { "uid": "1", "resourceVersion": "2", "#)
        .replace(r#""spec": {"#, r#""status": { "phase": "a" }, "spec": { "volumeMode": "Filesystem", "#);
    assert_ne!(served, list);
    workdir.write("live.yaml", served);
    let path = with_kubectl(&workdir, "case $2 in *statefulsets*) cat live.yaml ;; esac");
    assert_snapshot!(workdir.session(&[
        "rqchart plan live.yaml values.yaml",
        &format!("{path}rqchart plan --from-cluster values.yaml -r rqdb -n db"),
    ]), @"
    $ rqchart plan live.yaml values.yaml
    Verdict: safe

    Nothing is different.
    $ PATH=$PWD/bin:$PATH; rqchart plan --from-cluster values.yaml -r rqdb -n db
    Verdict: safe

    Nothing is different.
    ");
    let plan = |old: &str| workdir.run(&format!("{path}rqchart plan {old} larger.yaml -r rqdb -n db")).to_string();
    let answer = |old: &str| plan(old).lines().skip(1).map(str::to_owned).collect::<Vec<_>>();
    assert_eq!(answer("live.yaml"), answer("--from-cluster"));
}

/// Writes a stand-in for kubectl that answers from a file and may not read some kinds.
fn with_forbidden_kinds(workdir: &Workdir, kinds: &[&str]) -> String {
    let refused = |kind: &&str| {
        let (name, group) = kind.split_once('.').unwrap_or((kind, ""));
        let why = format!(r#"User "dev" cannot list resource "{name}" in API group "{group}" in the namespace "db""#);
        let said = format!("Error from server (Forbidden): {kind} is forbidden: {why}");
        format!("case ,$2, in *,{name},*) echo '{said}' >&2; failed=1 ;; esac\n")
    };
    let refusals: String = kinds.iter().map(refused).collect();
    with_kubectl(workdir, &format!("{refusals}case $2 in *statefulsets*) cat list.json ;; esac\nexit ${{failed:-0}}"))
}

#[test]
fn forbidden_kinds_are_left_out_with_a_warning() {
    let workdir = plan_inputs();
    let mut list: Value = workdir.run("rqchart template rqdb -n db -o json").success().parse().unwrap();
    list["items"].as_array_mut().unwrap().retain(|object| object["kind"] != "Service");
    workdir.write("list.json", list.to_string());
    let path = with_forbidden_kinds(&workdir, &["networkpolicies.networking.k8s.io", "persistentvolumes", "services"]);
    let unchanged = format!("{path}rqchart plan --from-cluster values.yaml -r rqdb -n db");
    assert_snapshot!(workdir.session(&[&unchanged, &format!("{unchanged} --strict")]), @r#"
    $ PATH=$PWD/bin:$PATH; rqchart plan --from-cluster values.yaml -r rqdb -n db
    Verdict: safe

    Nothing is different.
    ! warning: the plan leaves out NetworkPolicy objects: networkpolicies.networking.k8s.io is forbidden: User "dev" cannot list resource "networkpolicies" in API group "networking.k8s.io" in the namespace "db"
    ! warning: the plan leaves out PersistentVolume objects: persistentvolumes is forbidden: User "dev" cannot list resource "persistentvolumes" in API group "" in the namespace "db"
    ! warning: the plan leaves out Service objects: services is forbidden: User "dev" cannot list resource "services" in API group "" in the namespace "db"
    $ PATH=$PWD/bin:$PATH; rqchart plan --from-cluster values.yaml -r rqdb -n db --strict
    ! warning: the plan leaves out NetworkPolicy objects: networkpolicies.networking.k8s.io is forbidden: User "dev" cannot list resource "networkpolicies" in API group "networking.k8s.io" in the namespace "db"
    ! warning: the plan leaves out PersistentVolume objects: persistentvolumes is forbidden: User "dev" cannot list resource "persistentvolumes" in API group "" in the namespace "db"
    ! warning: the plan leaves out Service objects: services is forbidden: User "dev" cannot list resource "services" in API group "" in the namespace "db"
    exit 1
    "#);
    let path = with_forbidden_kinds(&workdir, &["persistentvolumes", "statefulsets.apps"]);
    assert_snapshot!(workdir.session(&[&format!("{path}rqchart plan --from-cluster values.yaml -r rqdb -n db")]), @r#"
    $ PATH=$PWD/bin:$PATH; rqchart plan --from-cluster values.yaml -r rqdb -n db
    ! error: a plan needs the StatefulSet objects, but they can't be read: statefulsets.apps is forbidden: User "dev" cannot list resource "statefulsets" in API group "apps" in the namespace "db"
    exit 2
    "#);
}

#[test]
fn an_unreachable_cluster_is_an_error() {
    let workdir = plan_inputs();
    let path = with_kubectl(&workdir, "echo 'Unable to connect to the server: EOF' >&2; exit 1");
    assert_snapshot!(workdir.session(&[
        &format!("{path}rqchart plan --from-cluster values.yaml"),
        "PATH=${PATH%%:*}; rqchart plan --from-cluster values.yaml",
    ]), @"
    $ PATH=$PWD/bin:$PATH; rqchart plan --from-cluster values.yaml
    ! error: kubectl get networkpolicies,poddisruptionbudgets,serviceaccounts,secrets,configmaps,persistentvolumes,persistentvolumeclaims,services,deployments,horizontalpodautoscalers,statefulsets,cronjobs,ingresses -n default -l app.kubernetes.io/instance=rqlite failed: Unable to connect to the server: EOF
    exit 2
    $ PATH=${PATH%%:*}; rqchart plan --from-cluster values.yaml
    ! error: cannot run kubectl: No such file or directory
    exit 2
    ");
}

/// Writes a stand-in for a cluster that contains the StatefulSet of a release and nothing else. kubectl finds it in all
/// namespaces only.
fn with_other_release(workdir: &Workdir) -> String {
    workdir
        .run("rqchart template rqdb -n db --set nameOverride=other -s templates/statefulset.yaml -o json > set.json")
        .success();
    with_kubectl(workdir, r#"case "$*" in *" -A "*) cat set.json ;; esac"#)
}

#[test]
fn a_release_with_another_name_or_namespace_is_no_first_install() {
    let workdir = plan_inputs();
    let path = with_other_release(&workdir);
    let session = workdir.session(&[
        &format!("{path}rqchart plan --from-cluster values.yaml"),
        &format!("{path}rqchart plan --from-cluster values.yaml -r other -n db"),
        &format!("{path}rqchart plan --from-cluster values.yaml --first-install"),
        &format!("{path}rqchart plan --from-cluster values.yaml -r rqdb -n elsewhere"),
    ]);
    assert_snapshot!(lines(&session, &["$", "!", "Verdict", "  safe", "exit"]), @"
    $ PATH=$PWD/bin:$PATH; rqchart plan --from-cluster values.yaml
    ! error: default has no release rqlite. The cluster has these rqlite releases; did you mean one of them?
    !        -r rqdb -n db (StatefulSet/rqdb)
    !        If this is a first install, confirm it with --first-install
    exit 2
    $ PATH=$PWD/bin:$PATH; rqchart plan --from-cluster values.yaml -r other -n db
    ! error: db has no release other. The cluster has these rqlite releases; did you mean one of them?
    !        -r rqdb -n db (StatefulSet/rqdb)
    !        If this is a first install, confirm it with --first-install
    exit 2
    $ PATH=$PWD/bin:$PATH; rqchart plan --from-cluster values.yaml --first-install
    Verdict: safe
      safe [first-install] StatefulSet/rqlite: there is no StatefulSet, claim or ConfigMap of this release in default yet; 3 voters create the cluster when all of them are up
    $ PATH=$PWD/bin:$PATH; rqchart plan --from-cluster values.yaml -r rqdb -n elsewhere
    Verdict: safe
      safe [first-install] StatefulSet/rqdb: there is no StatefulSet, claim or ConfigMap of this release in elsewhere yet; 3 voters create the cluster when all of them are up
    ");
}

#[test]
fn what_is_left_of_a_release_is_no_first_install() {
    let workdir = plan_inputs();
    let claim =
        r#"{"apiVersion":"v1","kind":"PersistentVolumeClaim","metadata":{"name":"data-rqdb-0","namespace":"db"}}"#;
    workdir.write("claim.json", claim);
    let path = with_kubectl(&workdir, r#"case "$*" in *persistentvolumeclaims/data-rqdb-0*) cat claim.json ;; esac"#);
    let session = workdir.session(&[&format!("{path}rqchart plan --from-cluster values.yaml -r rqdb -n db")]);
    assert_snapshot!(session, @"
    $ PATH=$PWD/bin:$PATH; rqchart plan --from-cluster values.yaml -r rqdb -n db
    ! error: db has no StatefulSet of the release rqdb, but PersistentVolumeClaim/data-rqdb-0. New pods would use them, and no note says which voters, addresses and version of rqlite they had. If this is a first install, confirm it with --first-install
    exit 2
    ");
}

#[test]
fn a_release_is_found_by_name_if_its_label_was_overwritten() {
    let workdir = plan_inputs();
    workdir.run("rqchart template rqdb -n db -o json > list.json").success();
    let path = with_kubectl(&workdir, r#"case "$*" in *statefulsets/rqdb*) cat list.json ;; esac"#);
    let session =
        workdir.session(&[&format!("{path}rqchart plan --from-cluster values.yaml -r rqdb -n db --set replicas=1")]);
    assert_snapshot!(lines(&session, &["$", "!", "Verdict", "  dangerous", "exit"]), @"
    $ PATH=$PWD/bin:$PATH; rqchart plan --from-cluster values.yaml -r rqdb -n db --set replicas=1
    Verdict: dangerous
      dangerous [scale-in-loses-quorum] StatefulSet/rqdb: from 3 to 1 pods: 2 of 3 voters are deleted at once, but the quorum can lose only 1. Then there is no leader, and nobody can remove the deleted ones from the members
    ! --set:1:10: warning[single-voter]: replicas: with one voter, each restart is an outage, and all data is lost if its disk is lost
    !  1 | replicas=1
    !    |          ^
    !   note: replaces values.yaml:1:11
    !   hint: use 3 in production
    exit 4
    ");
}

#[test]
fn a_release_of_helm_is_upgraded_with_helm() {
    let workdir = plan_inputs();
    let list =
        workdir.run("rqchart template rqdb -n db -o json --set metrics.exporter.enabled=true").success().to_owned();
    let marked = r#""metadata": { "uid": "1", "annotations": { "meta.helm.sh/release-name": "rqdb" }, "#;
    workdir.write("live.yaml", list.replace(r#""metadata": {"#, marked));
    workdir.run("rqchart export helm rqdb -n db -d exported --set minReadySeconds=5").success();
    let apply = |sides: &str| {
        let plan = workdir.run(&format!("rqchart plan {sides} -r rqdb -n db --fail-on never")).stdout().to_owned();
        let (_, step) = plan.split_once("Apply the new manifests").unwrap();
        step.lines().take(2).collect::<Vec<_>>().join("\n")
    };
    let values = apply("live.yaml values.yaml --set minReadySeconds=5");
    assert!(values.contains(
        r#"rqchart export helm rqdb -n db -f values.yaml --set minReadySeconds=5 -d "$chart" && helm upgrade"#
    ));
    assert!(apply("live.yaml exported").contains(" helm upgrade rqdb exported -n db "));
    assert!(apply("live.yaml exported/manifests").starts_with(". Helm owns the release, so run helm upgrade"));
    assert!(apply("values.yaml exported").contains(" kubectl apply -f exported/manifests/"));
}

#[test]
fn manifests_without_an_object_that_the_plan_needs_are_refused() {
    let workdir = plan_inputs();
    workdir.run("rqchart template rqdb -n db > whole.yaml").success();
    workdir.run("rqchart template rqdb -n db -s templates/statefulset.yaml > part.yaml").success();
    workdir.run("rqchart template rqdb -n db -s templates/configmap-scripts.yaml > scripts.yaml").success();
    workdir.write("comments.yaml", "---\n# Source: nothing\n");
    workdir.write("empty.yaml", "\n");
    let object = "apiVersion: v1\nkind: ConfigMap\nmetadata: { name: a }\n---\n";
    workdir.write("object.yaml", object);
    workdir.run("cat object.yaml whole.yaml > once.yaml; cat object.yaml once.yaml > twice.yaml").success();
    assert_snapshot!(workdir.session(&[
        "rqchart plan part.yaml whole.yaml",
        "rqchart plan scripts.yaml whole.yaml",
        "rqchart plan whole.yaml comments.yaml",
        "rqchart plan whole.yaml empty.yaml",
        "rqchart plan whole.yaml twice.yaml",
    ]), @"
    $ rqchart plan part.yaml whole.yaml
    ! error: part.yaml has StatefulSet/rqdb but not its ConfigMap/rqdb-scripts, which says which pods vote. Add the output of: kubectl get -n db configmap/rqdb-scripts -o yaml
    exit 2
    $ rqchart plan scripts.yaml whole.yaml
    ! error: scripts.yaml has ConfigMap/rqdb-scripts but not its StatefulSet/rqdb, which says which pods run. Add the output of: kubectl get -n db statefulset/rqdb -o yaml. If that StatefulSet was deleted, remove the ConfigMap from scripts.yaml
    exit 2
    $ rqchart plan whole.yaml comments.yaml
    ! error: NEW contains no object; for values with all defaults write `{}`
    exit 2
    $ rqchart plan whole.yaml empty.yaml
    ! error: empty.yaml is empty; for all defaults write `{}`
    exit 2
    $ rqchart plan whole.yaml twice.yaml
    ! error[invalid-manifest]: ConfigMap/a is in twice.yaml, line 1, and again in twice.yaml, line 5
    !   hint: remove one of them
    exit 1
    ");
}

#[test]
fn fail_on_decides_which_verdicts_have_a_code_of_their_own() {
    let workdir = plan_inputs();
    let plans = ["larger.yaml", "values.yaml --set replicas=1"];
    let codes =
        |level: &str| plans.map(|new| workdir.run(&format!("rqchart plan values.yaml {new} --fail-on {level}")).code);
    assert_eq!((codes("never"), codes("dangerous"), codes("steps")), ([0, 0], [0, 4], [3, 4]));
}

#[test]
fn a_file_in_any_encoding_is_equal_to_the_clean_one() {
    let workdir = plan_inputs();
    workdir
        .run("rqchart template rqdb -n db > clean.yaml && rqchart template rqdb -n db -o json > list.json")
        .success();
    let clean = workdir.read("clean.yaml");
    let utf16 = |marked: &str| marked.encode_utf16().flat_map(u16::to_le_bytes).collect::<Vec<_>>();
    let list: Value = workdir.read("list.json").parse().unwrap();
    let stream: String = list["items"].as_array().unwrap().iter().map(|object| format!("{object:#}\n")).collect();
    let files = [
        ("marked.yaml", format!("\u{feff}{clean}").into_bytes()),
        ("utf16.yaml", utf16(&format!("\u{feff}{clean}"))),
        ("crlf.yaml", clean.replace('\n', "\r\n").into_bytes()),
        ("stream.json", stream.into_bytes()),
        (
            "numbers.yaml",
            clean.replace("replicas: 3", "replicas: 03.0").replace("cpu: \"100m\"", "cpu: 1e-1").into_bytes(),
        ),
        ("words.yaml", clean.replace(": true", ": yes").replace(": false", ": Off").into_bytes()),
    ];
    for (name, bytes) in files {
        assert_ne!(bytes, clean.as_bytes(), "{name}");
        workdir.write(name, bytes);
        for line in [format!("rqchart plan {name} clean.yaml"), format!("rqchart plan clean.yaml {name}")] {
            assert_eq!(workdir.run(&line).success(), "Verdict: safe\n\nNothing is different.\n", "{line}");
        }
    }
}

#[test]
fn a_folder_is_refused_if_other_manifests_would_be_applied() {
    let workdir = Workdir::new();
    workdir.write("fleet/db/a.yaml", "{}");
    workdir.write("fleet/db/b.yaml", "{}");
    for flags in ["a --output-dir one", "b --output-dir one", "--fleet fleet --output-dir old"] {
        let folder = flags.rsplit(' ').next().unwrap();
        let run = workdir.run(&format!("rqchart template {flags} && rqchart plan {folder} ./{folder}/"));
        assert!(run.stdout().contains("safe"), "{run}");
    }
    workdir.run("cp -R old new; echo --- >>new/Kustomization; rqchart plan old new").success();
    for (edit, message) in [
        ("echo 'namePrefix: eu-' >>db/a/Kustomization", "`kubectl kustomize new/db/a`"),
        ("echo 'resources: [db/a]' >Kustomization", "`kubectl kustomize new`"),
        ("echo 'resources: [db/a, db/b, ../more]' >Kustomization", "`kubectl kustomize new`"),
        ("ln -s ../more.yaml more.yaml", "new/more.yaml is a symbolic link"),
    ] {
        let run = workdir.run(&format!("rm -rf new; cp -R old new; (cd new; {edit}); rqchart plan old new"));
        assert!(run.failure(2).contains(message), "{run}");
    }
}

#[test]
fn an_unknown_update_strategy_is_never_safe() {
    let workdir = Workdir::new();
    let render = |flags| format!("rqchart template {flags} | sed 's/type: RollingUpdate/type: Recreate/'");
    let run =
        workdir.run(&format!("{} > old; {} > new; rqchart plan old new", render(""), render("--set podLabels.a=b")));
    assert!(
        run.code == 3 && run.stdout().contains("all pods at once") && !run.stdout().contains("one after the other"),
        "{run}"
    );
}

#[test]
fn the_name_of_a_release_gets_the_command_to_type() {
    assert_snapshot!(Workdir::with_values("{}").session(&[
        "rqchart plan rqdb -f values.yaml",
        "rqchart plan rqdb values.yaml -n db --from-cluster",
        "rqchart plan missing.yaml values.yaml",
    ]), @r"
    $ rqchart plan rqdb -f values.yaml
    ! error: there is no file or folder rqdb. If it is a release, write --from-cluster -r before its name, as in:
    !        rqchart plan --from-cluster -r rqdb -f values.yaml
    exit 2
    $ rqchart plan rqdb values.yaml -n db --from-cluster
    ! error: there is no file or folder rqdb. If it is a release, write -r before its name, as in:
    !        rqchart plan --from-cluster -r rqdb -n db values.yaml
    exit 2
    $ rqchart plan missing.yaml values.yaml
    ! error: cannot read missing.yaml: No such file or directory
    exit 2
    ");
}

#[test]
fn a_scale_in_says_how_many_voters_may_fail_until_the_members_are_removed() {
    for (old, new, expected) in [
        ("replicas: 5", "replicas=3", Some("no voter")),
        ("{replicas: 5, membership: {grace: null}}", "replicas=3", Some("no voter")),
        ("{replicas: 7, maxVoters: 7}", "replicas=5", Some("only 1 of the 5 voters")),
        ("replicas: 7", "replicas=5", None),
        ("replicas: 5", "replicas=4", None),
    ] {
        let run = Workdir::with_values(old).run(&format!("rqchart plan values.yaml values.yaml --set {new}"));
        let margin = run.stdout().split_once("the cluster can lose ").and_then(|it| it.1.split(". The steps").next());
        assert_eq!(margin, expected, "{run}");
    }
}

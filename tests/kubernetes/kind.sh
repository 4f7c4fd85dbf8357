#!/usr/bin/env bash
# Starts a kind cluster with three workers, runs a command with the variables that the tests need, and deletes the cluster.
#
#     tests/kubernetes/kind.sh cargo xtask drills --kubernetes --sample ordered::
#     tests/kubernetes/kind.sh bash     # a shell, for several runs on one cluster
#
# It needs Linux, Docker, Go and kubectl. It uses sudo to add routes to the pods and Services. Your kubeconfig isn't touched.
# RQCHART_IMAGE_TAG chooses another version of rqlite than the chart's.
set -euo pipefail

readonly NAME=rqchart-tests SERVICES=10.96.0.0/16
root=$(cd "$(dirname "$0")/../.." && pwd)
routes=()

fail() {
  echo "kind.sh: $1" >&2
  exit 2
}

# This version starts Kubernetes 1.37.
kind() { go run sigs.k8s.io/kind@v0.33.0 "$@"; }

# Routes the network $1 through the node $2.
add_route() {
  sudo ip route add "$1" via "$(docker inspect --format '{{.NetworkSettings.Networks.kind.IPAddress}}' "$2")"
  routes+=("$1")
}

clean_up() {
  for route in "${routes[@]}"; do sudo ip route delete "$route" || :; done
  kind delete cluster --name "$NAME"
  rm -r "$folder"
}

[ $# -gt 0 ] || fail "name the command to run, such as: cargo xtask drills --kubernetes --sample ordered::"
for program in docker go kubectl sudo; do
  command -v "$program" >/dev/null || fail "$program is not on PATH"
done
clusters=$(kind get clusters)
if grep -qx "$NAME" <<<"$clusters"; then
  fail "the cluster $NAME exists. If no other run uses it, delete it: kind delete cluster --name $NAME"
fi

folder=$(mktemp -d)
export KUBECONFIG="$folder/kubeconfig"
trap clean_up EXIT
kind create cluster --name "$NAME" --config - <<END
kind: Cluster
apiVersion: kind.x-k8s.io/v1alpha4
networking: { serviceSubnet: $SERVICES }
nodes:
  - { role: control-plane }
  - { role: worker, labels: { topology.kubernetes.io/zone: a } }
  - { role: worker, labels: { topology.kubernetes.io/zone: b } }
  - { role: worker, labels: { topology.kubernetes.io/zone: c } }
END
kubectl wait nodes --all --for=condition=Ready --timeout=5m

version=$(sed -n 's/^appVersion: //p' "$root/chart/Chart.yaml")
rclone=$(grep -om 1 'rclone/rclone:[0-9.]*' "$root/tests/fixtures/examples/s3-backup.snap")
add_route "$SERVICES" "$NAME-control-plane"
for node in "$NAME"-worker{,2,3}; do
  add_route "$(kubectl get node "$node" --output 'jsonpath={.spec.podCIDR}')" "$node"
  # A download during a test would count against its time limits.
  for image in rqlite/rqlite:{"${RQCHART_IMAGE_TAG:-$version}",8.43.4,9.4.5,10.2.6,"$version"} "$rclone"; do
    docker exec "$node" crictl pull "$image"
  done
done

RQCHART_CLUSTER_TESTS=1 RQCHART_NODE_SHELL="docker exec -i {node}" RQCHART_OLDER_IMAGES=1 "$@"

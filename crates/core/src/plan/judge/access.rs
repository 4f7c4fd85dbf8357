//! Rules about TLS, certificates and users.

use serde_json::{Map, json};

use crate::manual::MANUAL;
use crate::opt_outs::ONE_WAY_NODE_TLS;
use crate::plan::draft::{Draft, Method, Phase};
use crate::plan::model::action::{Action, Condition};
use crate::plan::model::change::{Fate, ObjectChange};
use crate::plan::model::concern::intent_question;
use crate::plan::model::consequence::ConsequenceKind;
use crate::plan::model::field::ChangedField;
use crate::plan::model::state::{Set, State};

/// Users and TLS that the voters lose, also in a move to another name.
pub(super) fn lost_protections(draft: &mut Draft<'_>) {
    let Some((old, new)) = draft.voters() else { return };
    let mut losses = Vec::new();
    if old.authenticates && !new.authenticates {
        let message = "the database no longer has users: everybody who can reach it may read and change all data";
        losses.push((ConsequenceKind::UsersRemoved, message.to_owned()));
    }
    for (kind, peers, old, new) in [
        (ConsequenceKind::ClientTlsRemoved, "clients", old.clients, new.clients),
        (ConsequenceKind::NodeTlsRemoved, "other nodes", old.nodes, new.nodes),
    ] {
        if old.tls && !new.tls {
            losses.push((kind, format!("connections of {peers} no longer use TLS")));
        } else if old.mutual && !new.mutual {
            losses.push((kind, format!("the certificates of {peers} are no longer checked")));
        }
    }
    for (kind, message) in losses {
        if draft.asks_about(kind) {
            draft.confirm(Phase::Guard, &intent_question(&old.object().to_string(), &message));
        }
        draft.add_for_set(kind, old, message);
    }
}

/// TLS between nodes.
pub(super) fn node_tls(draft: &mut Draft<'_>) {
    let Some((old, new)) = same_voters(draft) else { return };
    if old.nodes == new.nodes || draft.makes_new_cluster() {
        return;
    }
    if old.nodes.tls == new.nodes.tls {
        return mutual_node_tls(draft, old, new);
    }
    if restarts_one_node(draft) {
        return;
    }
    let change = if new.nodes.tls {
        "nodes use TLS between each other, and can't talk to nodes without it"
    } else {
        "nodes no longer use TLS between each other, and can't talk to nodes that still do"
    };
    let message = format!("{change}. In a rolling update, the first pod would never become Ready");
    draft.add_for_set(ConsequenceKind::NodeTlsChange, old, message);
    draft.require(Method::StopPods);
}

/// rqlited always presents its certificate, so nodes that ask for one can talk to nodes that don't.
fn mutual_node_tls(draft: &mut Draft<'_>, old: &Set, new: &Set) {
    if !new.nodes.mutual {
        return;
    }
    let message = format!(
        "the Raft port begins to ask for a certificate. If the nodes' certificate lacks the usage clientAuth, the first pod that \
         restarts locks the others out, and the update stops there. To ask for none, add this to the values: {}",
        ONE_WAY_NODE_TLS.line()
    );
    draft.add_for_set(ConsequenceKind::MutualNodeTls, old, message);
    // `rqchart apply` reads the certificate itself.
    if !draft.context.is_direct {
        let text = format!(
            "Make sure that the certificate of tls.node has the usage clientAuth: {MANUAL}/certificates.md#mutual-tls-between-nodes"
        );
        draft.confirm(Phase::Guard, &text);
    }
}

/// Certificates of another CA.
pub(super) fn ca(draft: &mut Draft<'_>) {
    let Some((old, new)) = same_voters(draft) else { return };
    if draft.makes_new_cluster() || draft.method >= Method::StopPods && draft.has(ConsequenceKind::NodeTlsChange) {
        return;
    }
    let ports = [("node-tls", old.nodes, new.nodes), ("client-tls", old.clients, new.clients)];
    let stays = ports.into_iter().filter(|(_, old, new)| old.tls && new.tls);
    let volumes: Vec<_> = stays.map(|(volume, ..)| volume).collect();
    let uses_other_secret = |volume: &&str| draft.touches(old, |field| field.is_in_volume(volume));
    let issuers: Vec<_> = draft.objects.iter().filter(|object| is_reissued(object, &volumes)).collect();
    if restarts_one_node(draft) || issuers.is_empty() && !volumes.iter().any(uses_other_secret) {
        return;
    }
    let message = "pods get other certificates. If those are from another CA, a pod that restarts alone and the others don't trust each \
                   other. If the CA stays, kubectl apply is enough";
    draft.add_for_set(ConsequenceKind::CaChange, old, message.to_owned());
    draft.require(Method::StopPods);
    for certificate in issuers {
        let text = format!("Let cert-manager issue {} again, and wait for it", certificate.name);
        draft.step(Phase::Delete, text, reissue(certificate));
    }
}

/// Gives a certificate its new issuer, and waits until cert-manager has issued it again.
fn reissue(certificate: &ObjectChange) -> Vec<Action> {
    let secret = certificate.object().neighbor("Secret", certificate.name.clone());
    let (mut issuer, mut wait) = (Map::new(), Vec::new());
    for field in certificate.changed_fields() {
        let ChangedField::Issuer { key, to: Some(to) } = field else { continue };
        if key.is_empty() {
            continue;
        }
        // cert-manager notes the issuer on the Secret.
        let annotation = format!(r".metadata.annotations.cert-manager\.io/issuer-{key}");
        wait.push(Condition::field(secret.clone(), &annotation, &to).wait());
        issuer.insert(key, json!(to));
    }
    let patch =
        Action::Patch { objects: vec![certificate.object()], patch: json!({ "spec": { "issuerRef": issuer } }) };
    [vec![patch], wait].concat()
}

/// Whether a certificate for one of these volumes gets another issuer.
fn is_reissued(object: &ObjectChange, volumes: &[&str]) -> bool {
    object.is_kind("Certificate")
        && object.change == Fate::Changed
        && object.touches(|field| matches!(field, ChangedField::Issuer { .. }))
        && volumes.iter().any(|volume| object.name.ends_with(volume))
}

/// TLS and users for clients.
pub(super) fn clients(draft: &mut Draft<'_>) {
    let Some((old, new)) = same_voters(draft) else { return };
    if old.clients != new.clients {
        let change = match (old.clients.tls, new.clients.tls) {
            (false, true) if new.clients.mutual => "clients must use HTTPS and show a certificate",
            (false, true) => "clients must use HTTPS",
            (true, false) => "clients must use HTTP",
            (true, true) | (false, false) if new.clients.mutual => "clients must show a certificate",
            (true, true) | (false, false) => "clients no longer need to show a certificate",
        };
        let message = format!("{change}. While pods restart, some expect the old way and some the new one");
        draft.add_for_set(ConsequenceKind::ClientTlsChange, old, message);
        draft.confirm(Phase::Prepare, &format!("Prepare the clients: {change}"));
    }
    if !old.authenticates && new.authenticates {
        draft.add_for_set(ConsequenceKind::AuthChange, old, "clients must log in".to_owned());
        let text = "Configure the users in the clients. Pods that don't ask for a user yet ignore it";
        draft.confirm(Phase::Prepare, text);
    }
}

/// The passwords with which pods probe and join each other. Running pods get them in their files within two minutes, while their
/// rqlited keeps the old ones until it restarts.
pub(super) fn own_passwords(draft: &mut Draft<'_>) {
    let (probe, member) = (draft.changed_secret("probe-password"), draft.changed_secret("member-password"));
    let (Some(secret), Some((old, new))) = (probe.or(member), same_voters(draft)) else { return };
    let spares_pods = draft.is_major_upgrade() || !draft.new.sets.iter().all(Set::updates_all_pods);
    let (kind, message) = match (probe, member) {
        (None, _) => (
            ConsequenceKind::PasswordChange,
            "pods with the new member password can't join pods with the old one, so no pod may lose its disk or its membership until \
             all have restarted",
        ),
        // Pods without claims would lose their data in a stop. `volumes` plans their restart.
        _ if (member.is_some() || spares_pods) && old.has_claims() && new.has_claims() => {
            draft.require(Method::StopPods);
            (
                ConsequenceKind::PasswordChange,
                "probes send the new password within two minutes, and fail in all pods that haven't restarted by then. Kubernetes \
                 would restart those pods in any order",
            )
        }
        _ => (
            ConsequenceKind::WritePause,
            "probes send the new password within two minutes. They fail in all pods that haven't restarted by then, so writes may \
             stop until Kubernetes has restarted those",
        ),
    };
    draft.add_for(kind, secret, message.to_owned());
}

/// Whether the cluster has one running node, which needn't agree with others. Without pods, its size makes no difference.
fn restarts_one_node(draft: &Draft<'_>) -> bool {
    let is_alone = |state: &State| matches!(&state.sets[..], [set] if set.replicas == Some(1));
    is_alone(draft.old) && is_alone(draft.new) && draft.actual.runs_before()
}

/// The voters of both states, if they are the same cluster.
fn same_voters<'a>(draft: &Draft<'a>) -> Option<(&'a Set, &'a Set)> {
    draft.voters().filter(|(old, new)| old.is_same(new))
}

// The texts of the tab Install.
import type { Access, Entrance } from "../engine/types.ts";
import { INSTALL_DOCS, REPOSITORY } from "./words.ts";

const secretsNamed = (names: readonly string[]): string => `the ${names.length === 1 ? "Secret" : "Secrets"} ${names.join(" and ")}`;

export const install = {
  isNew: "These steps install a new cluster. Does it run already?",
  paste: "Paste the running cluster",
  isMove: "These steps install a new release beside your old cluster, and it starts empty. Paste the old cluster to get the steps that copy its rows.",
  pasteOld: "Paste the old cluster",
  runsAlready: (name: string): string => `The release ${name} runs already, so a plain kubectl apply can lose data.`,
  noPlainApply: "Don’t apply these manifests to a running release with a plain kubectl apply: that can lose data.",
  installNew: "Install it as a new cluster",
  before: "Create what the cluster needs",
  purpose: (purpose: string, command: string | null): string => {
    const how = command === null ? " It must exist before you go on." : command.includes("read -rs") ? " In bash or zsh, this asks for each value:" : "";
    return `Purpose: ${purpose}.${how}`;
  },
  create: (kind: string, name: string): string => `Create the ${kind} ${name}`,
  check: "Check what is missing in your cluster",
  users: {
    title: "Create the users",
    app: {
      name: "Application’s user",
      password: "Application’s password",
      permissions: "This user may read, write and see the status: the permissions query, execute and status.",
    },
    admin: {
      name: "Administrator",
      password: "Administrator’s password",
      permissions: "admin may do everything, such as loading a backup or removing members. Don’t give it to applications.",
    },
    hasMistake: "Correct the marked field first.",
    isShort: (length: number): string => `This password is easy to guess. Use at least ${length} characters.`,
    isNew: "These passwords are new: they only count once you download and use this file. This page doesn’t store them.",
    keep: "The file has both passwords, so don’t commit it. This page doesn’t store them.",
    create: "Create the Secret with the users",
    forgotten: (file: string): string => `You downloaded ${file} earlier. The passwords are in that file: this page doesn’t store them.`,
    read: "Read the passwords from the cluster",
    again: "Make new passwords",
  },
  generated: {
    title: "Generate the Secrets",
    about: (names: readonly string[]): string =>
      `The pods need ${secretsNamed(names)}, which the manifests don’t contain. Run this once: each run makes new passwords and keys.`,
    read: "Read the password of app",
    byApply: (names: readonly string[]): string => `It also creates ${secretsNamed(names)}, and never overwrites an existing one.`,
    notInFiles: (names: readonly string[]): string =>
      `These files don’t contain ${secretsNamed(names)}. With a tool other than \`rqchart apply\`, run \`rqchart secrets\` first.`,
  },
  password: {
    title: "Decide whether clients need a password",
    about: "Your values don’t say that the database may run without a password. So `rqchart apply` asks you in a terminal, and refuses in a script.",
    require: "Require a password",
    open: "No password, only for its namespace",
  },
  movedSecrets: {
    title: "Create the Secrets from your old values",
    about: (names: readonly string[]): string => `It contains your passwords and keys, in ${names.join(", ")}. This page doesn’t store it.`,
    forgotten: (names: readonly string[]): string =>
      `This page doesn’t store the passwords and keys for ${names.join(", ")}. If you haven’t downloaded them yet, import the old values again.`,
    again: "Import the old values",
  },
  cli: {
    apply: "Apply with rqchart",
    about: "This command runs preflight checks, shows its plan, and asks before it changes anything.",
    get: "Get rqchart",
    url: INSTALL_DOCS,
  },
  getFiles: "Download both files",
  getValues: "Download your values",
  aboutFiles: {
    manifests: "The Kubernetes objects of the release.",
    values: "Keep it: later changes start from it.",
    valuesForPlan: "The commands below read it. They need the rqchart CLI.",
  },
  states: { missing: "", current: "Downloaded.", outdated: "Changed since the download: download it again." },
  apply: "Apply the manifests, and wait for the pods",
  whichTool: "How do you deploy it?",
  installRelease: "Install the release, and wait for the pods",
  aboutHelm: "rqchart exports a chart that has your values built in. For a later change, edit values.yaml and export it again.",
  gitOps: {
    commit: "Commit the manifests",
    aboutCommit: (file: string, folder: string): string =>
      `Put \`${file}\` into the folder \`${folder}\` of your repository, commit it, and push. Keep \`values.yaml\` outside that folder, because it isn’t a manifest.`,
    releaseFile: "`values.yaml` names its chart. So after a change of it, this command renders the manifests again:",
    secrets: (names: readonly string[]): string =>
      `The manifests have Secrets in plain text: ${names.join(", ")}. Before you commit them, change your values to name existing Secrets, as with auth.existingSecret.`,
    save: (file: string): string => `Save this as \`${file}\`, and replace the values in the marked lines.`,
    create: "Create it, and wait for the pods",
    later: (tool: string): string => `${tool} applies each later commit, even if the change needs steps. Check it here or with rqchart plan before you push.`,
    argo: {
      title: "Create the Application",
      access: "For a private repository, Argo CD needs credentials.",
      pause: (name: string): string =>
        `Pause Argo CD first, or it can interfere: \`argocd app set ${name} --sync-policy none\`. Afterwards, run \`argocd app set ${name} --sync-policy automated --auto-prune\`.`,
    },
    flux: {
      title: "Create the GitRepository and the Kustomization",
      access: "For a private repository, add a `secretRef` to the GitRepository.",
      pause: (name: string): string =>
        `Pause Flux first, or it can interfere: \`flux suspend kustomization ${name}\`. Afterwards, run \`flux resume kustomization ${name}\`.`,
    },
  },
  load: {
    title: "Bring in your database",
    file: "Stop the programs that write to the file.",
    dump: "sqlite3 turns the dump into a database file first.",
    store: "This takes the newest backup of the old release. An encrypted one needs that release’s key.",
    about: "The command asks, replaces all data in the cluster, and checks each pod’s copy. It keeps clients away meanwhile.",
    noName: "NAME",
  },
  nodes: (count: number): string => `Your Kubernetes cluster needs ${count} nodes, because each pod gets its own. With fewer nodes, some pods stay Pending.`,
  open: {
    title: (name = "the application"): string => `Open ${name}`,
    address: ({ kind, name }: Entrance): string => `Address of the ${kind} ${name}`,
    dns: "The host name needs a DNS record that leads to your cluster.",
    find: ({ kind, name }: Entrance): string => `This command shows where the ${kind} ${name} listens`,
  },
  connect: {
    title: "Connect",
    from: "From",
    access: {
      ingress: "elsewhere, by host name",
      loadBalancer: "elsewhere, by IP address",
      cluster: "a pod in this Kubernetes cluster",
      portForward: "my laptop",
    } satisfies Record<Access, string>,
    address: "The address is",
    laterAddress: "The load balancer gets its address after the install. This prints it:",
    whileForwarded: ", while kubectl port-forward runs.",
    copyAddress: "Copy the address",
    url: "The programs below use this address unless `RQLITE_URL` is set. The step “Connect your application” has the variables for a Deployment.",
    user: "The programs log in with `RQLITE_USER` and `RQLITE_PASSWORD`, and need only the permissions execute and query. curl logs in as app, and asks for the password.",
  },
  backup: {
    title: "Test the backup",
    scheduled: "This makes a backup now. If the job doesn’t complete, its log says why.",
    automatic: "Write a row and wait for the backup interval. “Last backup” must then show a time.",
    restore: "Try a restore now, while the database is new. It replaces all rows, and needs the rqchart CLI.",
  },
  application: {
    title: "Connect your application",
    env: "Add this to the container of a Deployment in the same namespace",
    olderSecret: (user: string): string => `Replace ${user} if your user has another name. If the Secret lacks these keys, rqchart users edit adds them.`,
    ownUser: "Also set RQLITE_USER and RQLITE_PASSWORD, from a Secret of your own.",
    ca: "Fetch the CA that clients must trust",
  },
  links: {
    about: "The rqchart CLI applies changes safely, and checks, backs up and restores a cluster.",
    pages: [
      { title: "Get the CLI", url: INSTALL_DOCS },
      { title: "Read the docs", url: `${REPOSITORY}#readme` },
    ],
  },
  renderCommands: "Render the manifests with the CLI",
  otherFiles: "Other files",
  download: (file: string): string => `Download ${file}`,
  files: {
    values: "values.yaml",
    yaml: "Manifests, one file",
    tgz: "Chart package with these values",
    zip: "Manifests, one file per template",
  },
  package: "The chart package works with `rqchart template --chart`. Helm can’t render it.",
  tools: { rqchart: "rqchart", kubectl: "kubectl", kustomize: "Kustomize", argo: "Argo CD", flux: "Flux", helm: "Helm" },
  downloaded: (name: string): string => `${name} was downloaded.`,
  downloadedForRunning: "values.yaml was downloaded. The release runs already, so don’t use a plain kubectl apply.",
  downloadFailed: "The download failed:",
  hasErrors: "Fix the errors in your values to download the manifests.",
  isOpening: "The link is still being opened.",
} as const;

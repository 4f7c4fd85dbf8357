// Charts for tests.
import { execFileSync, spawnSync } from "node:child_process";
import { mkdirSync, readdirSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { fileURLToPath } from "node:url";
import { checked, RQCHART } from "./page.mjs";
import { temporaryFolder } from "./temporary.mjs";

export const SHOP = fileURLToPath(new URL("../../examples/shop-chart", import.meta.url));

const head = (apiVersion, kind) => `apiVersion: ${apiVersion}\nkind: ${kind}\nmetadata: { name: {{ release }}-web, namespace: {{ namespace }} }\n`;

/** A chart without a schema. Its ConfigMap has all of its values. */
export const BOOKKEEPING = {
  "Chart.yaml": "{ name: bookkeepings, version: 10.20.30, extends: rqlite }",
  "custom.schema.json": "{}",
  "values.yaml": `podLabels: { team: books }
custom:
  nameOverride: ""
  # -- (int) Number of **pods**, see [scaling](https://books.test/scale).
  # @default -- one
  replicas: 1
  debug: false # Logs each request
  image:
    ## @param image.repository Name of the image
    ##
    repository: books/web
    tag: 1.2
  podLabels: { tier: web, zone: a }
  resources: {}
  #  limits:
  #    cpu: 100m
  greeting: hello
  adminPassword: change-me
  existingSecret: ""
  nodePort:
  aliases: []
    # - books.test
  env:
    - { name: API_TOKEN, value: t0ken }
  mixed: [a, { b: c }]
  ids: [12345678901234567891]
  ingress:
    enabled: false
    backend: web
    hosts: [books.test]
`,
  "templates/app-config.yaml.tera": `${head("v1", "ConfigMap")}data:\n  all: {{ custom | toJson | b64enc }}\n`,
  "templates/app-service.yaml.tera": `${head("v1", "Service")}spec: { selector: {{ chart.selector }}, ports: [{ name: http, port: 80 }] }\n`,
  "templates/app-deployment.yaml.tera": `${head("apps/v1", "Deployment")}spec:
  replicas: {{ custom.replicas | default(value=1) }}
  selector: { matchLabels: {{ chart.selector }} }
  template:
    metadata: { labels: {{ chart.labels }} }
    spec:
      containers:
        - name: web
          image: {{ custom.image.repository }}:{{ custom.image.tag }}
          ports: [{ containerPort: 80 }]
`,
  "templates/app-ingress.yaml.tera": `{#- when: custom.ingress.enabled -#}\n${head("networking.k8s.io/v1", "Ingress")}spec:
  defaultBackend: { service: { name: {{ names.client if custom.ingress.backend == "db" else release ~ "-web" }}, port: { name: http } } }
  rules:
  {%- for host in custom.ingress.hosts %}
    - host: {{ host }}
  {%- endfor %}
`,
};

const ingress = (name, hosts) => `${head("networking.k8s.io/v1", "Ingress").replace("-web", name)}spec:
  rules:
  {%- for host in ${hosts} %}
    - host: {{ host }}
  {%- endfor %}
  tls: [{ hosts: {{ ${hosts} }} }]
`;

/** A chart whose names mislead: `office.ingress.hosts` isn't its host, and several passwords are in sections that are off. */
export const CLOUD = {
  "Chart.yaml": "{ name: cloud, version: 1.0.0, extends: rqlite, description: 'Files & <b>folders</b>' }",
  "README.md": "# Using it\n![logo](https://pictures.test/a.png) <img src=https://pictures.test/b.png>\n\nSee [the manual](https://cloud.test/manual).\n",
  "custom.schema.json": JSON.stringify({ properties: { theme: { type: "string", writeOnly: false } } }),
  "values.yaml": `custom:
  unused: a
  theme: light
  office:
    enabled: false
    image: { tag: "3" }
    password: changeme
    ingress: { enabled: false, hosts: [office.test] }
  image:
    tag: "1.0"
  ingress:
    enabled: false
    # The class of the controller.
    # className: nginx
  server:
    host: cloud.test
    password: XXXXXXXX
    secretKey: password
  env:
  args: []
  resources: {}
  tolerations:
  variables: {}
  proxy:
    corsOrigin:
  github: {}
  # github:
  #   user: foo
  #   key: |
  #     -----BEGIN PRIVATE KEY-----
`,
  "templates/app-secret.yaml.tera": `${head("v1", "Secret")}data:
  password: {{ custom.server.password | b64enc }}
  key: {{ (custom.github.key or "") | b64enc }}
{% if custom.office.enabled %}  office: {{ custom.office.password | b64enc }}{% endif %}
`,
  "templates/app-deployment.yaml.tera": `${head("apps/v1", "Deployment")}spec:
  replicas: 2
  selector: { matchLabels: {{ chart.selector }} }
  template:
    metadata: { labels: {{ chart.labels }} }
    spec:
      tolerations: {{ custom.tolerations or [] }}
      containers:
        - name: web
          image: cloud/web:{{ custom.image.tag }}
          args: {{ [...custom.args, custom.theme] }}
          resources: {{ custom.resources }}
          env:
            - name: PASSWORD
              valueFrom: { secretKeyRef: { name: {{ release }}-web, key: {{ custom.server.secretKey }} } }
          {%- for one in custom.env or [] %}
            - { name: {{ one.name }}, value: {{ one.value }} }
          {%- endfor %}
          {%- for name, value in custom.variables %}
            - { name: {{ name }}, value: {{ value }} }
          {%- endfor %}
`,
  "templates/app-ingress.yaml.tera": `{#- when: custom.ingress.enabled -#}\n${ingress("-web", "[custom.server.host]")}  ingressClassName: {{ custom.ingress.className or "main" }}\n`,
  "templates/app-office.yaml.tera": `{% if custom.office.enabled and custom.office.ingress.enabled %}\n${ingress("-office", "custom.office.ingress.hosts")}{% endif %}`,
};

const packages = new Map();

/** Packs a chart's folder, or its files. Returns the path of the package. */
export function pack(chart) {
  if (!packages.has(chart)) packages.set(chart, writePackage(chart));
  return packages.get(chart);
}

function writePackage(chart) {
  const folder = temporaryFolder();
  for (const [path, text] of Object.entries(typeof chart === "string" ? {} : chart)) {
    mkdirSync(dirname(join(folder, "chart", path)), { recursive: true });
    writeFileSync(join(folder, "chart", path), text);
  }
  spawnSync(RQCHART, ["package", "--chart", typeof chart === "string" ? chart : "chart"], { cwd: folder });
  return join(folder, readdirSync(folder).find((name) => name.endsWith(".tgz")));
}

export async function importChart(page, archive) {
  await page.getByRole("button", { name: "Import", exact: true }).click();
  await page.getByLabel("Choose a file").setInputFiles(archive);
  await page.getByText("Your values are now for the chart").waitFor();
  await checked(page);
}

/** Writes the site of a chart into a folder. */
export const exportPage = (chart, folder, ...flags) => execFileSync(RQCHART, ["export", "page", "--chart", pack(chart), "-d", folder, ...flags], { stdio: "pipe" });

export const at = (page, path) => page.locator(`[id="set/custom/${path}"]`);

export async function paste(field, text) {
  await field.evaluate((_, value) => navigator.clipboard.writeText(value), text);
  await field.press("Control+v");
}

// Parts of the page that need no browser.
import assert from "node:assert/strict";
import { readdirSync, readFileSync } from "node:fs";
import { after, before, describe, it, mock } from "node:test";
import { fileURLToPath } from "node:url";
import { createServer } from "vite";

let vite;
/** Loads a module of the page. */
const load = (path) => vite.ssrLoadModule(`/src/${path}`);

before(async () => {
  const root = fileURLToPath(new URL("..", import.meta.url));
  vite = await createServer({ root, configFile: false, logLevel: "error", server: { middlewareMode: true, ws: false, watch: null }, optimizeDeps: { noDiscovery: true } });
});
after(() => vite.close());

describe("history", () => {
  it("undoes and redoes, and a new change removes what could be redone", async () => {
    const { addChange, newHistory, redo, undo } = await load("state/history.ts");
    let history = addChange(addChange(newHistory("a"), "b", "", 0), "c", "", 5000);
    history = undo(history);
    assert.equal(history.present, "b");
    assert.equal(redo(history).present, "c");
    history = addChange(history, "d", "", 9000);
    assert.equal(redo(history).present, "d");
    assert.equal(undo(undo(undo(history))).present, "a");
  });

  it("treats typing in one field without a pause as one step", async () => {
    const { addChange, newHistory, undo } = await load("state/history.ts");
    let history = newHistory("");
    for (const [time, text] of [[0, "r"], [200, "re"], [400, "rep"]]) history = addChange(history, text, "text", time);
    assert.equal(undo(history).present, "");
    history = addChange(history, "repl", "text", 5000);
    assert.equal(undo(history).present, "rep");
    assert.equal(undo(addChange(history, "x", "form:/a", 5001)).present, "repl");
    // After a while a new step begins, so that one undo doesn't remove everything.
    for (let time = 5500; time < 40_000; time += 500) history = addChange(history, `${time}`, "text", time);
    assert.ok(Number(undo(history).present) > 5000);
  });
});

describe("JSON", () => {
  it("is read by pointers, but not from prototypes", async () => {
    const { dotted, keysOf, pointer, valueAt } = await load("state/json.ts");
    const value = { "a/b": [{ "~": 1 }] };
    assert.equal(valueAt(value, pointer(["a/b", 0, "~"])), 1);
    assert.deepEqual(keysOf("/a~1b/0/~0"), ["a/b", "0", "~"]);
    assert.equal(valueAt(value, "/constructor"), undefined);
    assert.equal(valueAt(value, "/a~1b/1/x"), undefined);
    // As the engine's messages have it.
    assert.equal(dotted("/tolerations/0/key"), "tolerations[0].key");
    assert.equal(dotted("/labels/example.com~1team"), 'labels["example.com/team"]');
  });

  it("reuses equal parts of the old value", async () => {
    const { reuse } = await load("state/json.ts");
    const old = { a: { b: [1, 2] }, c: 1 };
    assert.equal(reuse(old, structuredClone(old)), old);
    const fresh = reuse(old, { a: { b: [1, 2] }, c: 2 });
    assert.notEqual(fresh, old);
    assert.equal(fresh.a, old.a);
    assert.equal(fresh.c, 2);
    assert.deepEqual(reuse({ a: 1, b: 2 }, { a: 1 }), { a: 1 });
    assert.deepEqual(reuse([1], { 0: 1 }), { 0: 1 });
  });
});

describe("the form", () => {
  const schema = JSON.parse(readFileSync(new URL("../../crates/schema/src/values.schema.json", import.meta.url), "utf8"));

  it("has an editor for every setting of the schema", async () => {
    const { leaves, readSettings } = await load("form/schema.ts");
    const all = leaves(readSettings(schema));
    assert.ok(all.length > 200);
    const byPath = new Map(all.map((setting) => [setting.path, setting]));
    assert.equal(byPath.get("/replicas").kind, "integer");
    assert.equal(byPath.get("/formation").options.length, 2);
    assert.equal(byPath.get("/storage/size").kind, "text");
    assert.equal(byPath.get("/labels").kind, "map");
    const users = byPath.get("/auth/users");
    assert.equal(users.item.kind, "object");
    assert.ok(users.item.children.find((child) => child.key === "password").isSecret);
    // Only settings that take any Kubernetes fields have no editor.
    const withoutEditor = all.filter((setting) => setting.kind === "any").map((setting) => setting.path);
    assert.ok(withoutEditor.length < all.length / 20, withoutEditor.join(", "));
    for (const setting of all) assert.ok(setting.title !== "" && setting.path !== "", setting.path);
  });

  it("makes titles of keys", async () => {
    const { titleOf } = await load("form/schema.ts");
    assert.equal(titleOf("storageClassName"), "Storage class name");
    assert.equal(titleOf("ephemeral-storage"), "Ephemeral storage");
    assert.equal(titleOf("targetCPUUtilizationPercentage"), "Target CPU utilization percentage");
    assert.equal(titleOf("initSql"), "Init SQL");
    assert.equal(titleOf("externalIPs"), "External IPs");
    assert.equal(titleOf("users-and-tls"), "Users and TLS");
  });
});

const pod = (ordinal) => ({ name: `rqdb-${ordinal}`, ordinal, role: "voter", seed: false, mayFound: false, node: `n${ordinal}`, zone: "abc"[ordinal % 3], volumes: [] });

const service = (_, at) => ({ name: `rqdb-${at}`, type: "ClusterIP", ports: [{ name: "http", port: 4001 }], selects: "voters" });
const isIn = (box, around) =>
  box.x >= around.x && box.y >= around.y && box.x + box.width <= around.x + around.width && box.y + box.height <= around.y + around.height;
const isOver = (box, other) =>
  other !== box && other.x < box.x + box.width && box.x < other.x + other.width && other.y < box.y + box.height && box.y < other.y + other.height;

describe("the diagram", () => {
  const spread = { host: "hard", zone: "soft" };
  const set = (name, count) => ({ role: name, name, formation: "ordered", pods: Array.from({ length: count }, (_, at) => ({ ...pod(at), name: `${name}-${at}` })), budget: null, spread });
  /** Each reader is on the node of a voter. */
  const picture = (voters, readers = 0, services = 1) => ({
    sets: [set("voters", voters), set("readers", readers)],
    services: Array.from({ length: services }, service),
    budget: null,
    spread,
    tls: true,
    users: true,
    backups: [{ place: "bucket", schedule: null }, { place: "rqdb-backup", schedule: "@daily" }],
  });

  it("puts every pod on its node and in its zone, and no two things of a kind overlap", async () => {
    const { layOut } = await load("diagram/layout.ts");
    const cases = [[0], [1], [3], [5], [23], [24], [300], [3, 2, 6], [15, 9, 6], [5, 5, 4], [3, 0, 9]];
    const widths = [0, 278, 333, 748, 2000];
    for (const [counts, available] of cases.flatMap((one) => widths.map((width) => [one, width]))) {
      const layout = layOut(picture(...counts), available);
      const { pods, nodes, zones, services, backups, width, height } = layout;
      assert.ok(width <= Math.max(available, 240));
      assert.deepEqual(pods.map(({ pod: { ordinal } }) => ordinal), [...Array(counts[0]).keys(), ...Array(counts[1] ?? 0).keys()]);
      assert.equal(pods.length, counts[0] + (counts[1] ?? 0));
      assert.equal(services.length, counts[2] ?? 1);
      for (const { pod: { name, node, zone }, ...box } of pods) {
        const on = nodes.filter((one) => one.name === node);
        assert.equal(on.length, 1, `${counts}: ${node}`);
        assert.ok(isIn(box, on[0]) && isIn(on[0], zones.find((one) => one.name === zone)), `${counts}: ${name}`);
      }
      const all = [pods, nodes, [...zones, ...services, ...backups]];
      for (const boxes of all) for (const box of boxes) {
        assert.ok(isIn(box, { x: 0, y: 0, width, height }), `${counts}: ${JSON.stringify(box)}`);
        assert.ok(!boxes.some((other) => isOver(box, other)), `${counts}: ${JSON.stringify(box)}`);
      }
    }
  });
});

describe("a place in values.yaml", () => {
  /** Finds the place of the bar in a text: its path, then the keys that are there already. */
  const find = async (text) => {
    const { placeAt } = await load("editor/place.ts");
    const place = placeAt(text.replace("|", ""), text.indexOf("|"));
    return place && `${place.path.join(".")}${place.isKey ? ` has ${[...place.keys].join(" ")}`.trimEnd() : ":"}`;
  };

  it("is found by indentation, in lists, in brackets and in unfinished lines", async () => {
    for (const [text, expected] of [
      ["|", " has"],
      ["rep|", " has"],
      ["replicas: 3\n|\nstorage:\n  size: 1Gi\n", " has replicas storage"],
      ["storage:\n  |", "storage has"],
      ["storage:\n  size: 1Gi\n  st|\ntls: {}\n", "storage has size"],
      ["storage:\n  size: 1Gi\n  # note: x\n\n  |", "storage has size"],
      ["storage:\n  size: 1Gi\n|", " has storage"],
      ["formation: |", "formation:"],
      ["formation: ord|", "formation:"],
      ["a:\n  b:\n    c: 1\n  |", "a has b"],
      ["a:\n  - |", "a.- has"],
      ["a:\n  - b: 1\n    |\n  - c: 1\n", "a.- has b"],
      ["a:\n- b: 1\n  |", "a.- has b"],
      ["a:\n- b: 1\n- |\n  d: 1\n", "a.- has d"],
      ["a:\n  - b: 1\n    c: tr|", "a.-.c:"],
      ["a: { | }", "a has"],
      ["a: { b: 1, |, c: 2 }", "a has b c"],
      ["a: { b: |", "a.b:"],
      ["a: { b: { c: 1 }, d|", "a has b"],
      ["a: [{ b: 1 }, { |", "a.- has"],
      ["a: {\n  b: 1,\n  |\n}\nz: 1\n", "a has b"],
      ["a: { b: 1 }\n|", " has a"],
      ['"a b": { "c, }": 1, |', "a b has c, }"],
      ["a: |", "a:"],
      ["a: 1 # |", null],
    ]) assert.equal(await find(text), expected, text);
    const { placeAt } = await load("editor/place.ts");
    assert.equal(placeAt("a: |\n  text\n  ", 15), null);
  });
});

describe("colours", () => {
  it("leave every character of a line where it was", async () => {
    const { tokens } = await load("manifests/tokens.ts");
    const lines = ["", "---", "# a: b", "a: b", "- name: x", "  a.b/c: \"d: e\"", "key:", "- - 1", "a: {b: c}", "  http://x: y", "\"a b\": 'c'", "  - \"--flag=a: b\""];
    for (const line of lines) assert.equal(tokens(line).map((token) => token.text).join(""), line);
    assert.deepEqual(tokens("replicas: 3").map((token) => token.kind), ["key", "plain", "number"]);
  });
});

/** A queue with workers that answer when the test tells them to. */
async function createQueue() {
  const { WorkerQueue } = await load("engine/worker-queue.ts");
  const { Crashed, Superseded, Unavailable } = await load("engine/errors.ts");
  const [workers, failures] = [[], []];
  const createWorker = () => {
    const listeners = {};
    const worker = {
      received: [],
      isTerminated: false,
      addEventListener: (type, listener) => (listeners[type] = listener),
      postMessage: (request) => worker.received.push(request),
      terminate: () => (worker.isTerminated = true),
      reply: (data) => listeners.message({ data }),
      answer: (answer) => worker.reply({ id: worker.received.at(-1).id, answer: JSON.stringify(answer) }),
    };
    workers.push(worker);
    return worker;
  };
  const queue = new WorkerQueue(createWorker, () => undefined, (message) => failures.push(message));
  /** Resolves to the answer or the error. */
  const ask = (call, request = {}, series = undefined) => queue.ask(call, JSON.stringify(request), series).then((answer) => answer, (error) => error);
  return { ask, workers, failures, Crashed, Superseded, Unavailable };
}

describe("a worker's queue", () => {
  const TYPING = Symbol("typing");

  it("sends one call at a time, and drops superseded ones with their answers", async () => {
    const { ask, workers, Superseded } = await createQueue();
    const [first, second, third] = [ask("preview", 1, TYPING), ask("preview", 2, TYPING), ask("preview", 3, TYPING)];
    const [worker] = workers;
    assert.equal(worker.received.length, 0);
    worker.reply({ ready: true });
    assert.deepEqual(worker.received.map(({ request }) => request), ["3"]);
    assert.ok((await first) instanceof Superseded && (await second) instanceof Superseded);
    const fourth = ask("preview", 4, TYPING);
    assert.equal(worker.received.length, 1);
    worker.answer("third");
    assert.ok((await third) instanceof Superseded);
    worker.answer("fourth");
    assert.equal(await fourth, "fourth");
  });

  it("answers the same call for each series", async () => {
    const { ask, workers } = await createQueue();
    const answers = [ask("share", 1, Symbol("dialog")), ask("share", 2, Symbol("address")), ask("share", 3)];
    workers[0].reply({ ready: true });
    for (const answer of ["a", "b", "c"]) workers[0].answer(answer);
    assert.deepEqual(await Promise.all(answers), ["a", "b", "c"]);
  });

  it("answers every edit", async () => {
    const { ask, workers } = await createQueue();
    const [first, second] = [ask("edit", 1), ask("edit", 2)];
    workers[0].reply({ ready: true });
    workers[0].answer("a");
    workers[0].answer("b");
    assert.deepEqual([await first, await second], ["a", "b"]);
  });

  it("restarts a worker that crashes, and goes on with the waiting calls", async () => {
    const { ask, workers, failures, Crashed } = await createQueue();
    const [first, second] = [ask("edit", 1), ask("edit", 2)];
    workers[0].reply({ ready: true });
    workers[0].reply({ id: null, crash: "panicked" });
    assert.ok((await first) instanceof Crashed);
    assert.ok(workers[0].isTerminated);
    workers[1].reply({ ready: true });
    workers[1].answer("b");
    assert.equal(await second, "b");
    assert.deepEqual(failures, []);
  });

  it("gives up after 20 crashes without an answer in between", async () => {
    const { ask, workers, failures, Unavailable } = await createQueue();
    const crashOnce = async () => {
      const asked = ask("edit");
      const worker = workers.at(-1);
      worker.reply({ ready: true });
      worker.reply({ id: null, crash: "panicked" });
      return asked;
    };
    for (let count = 0; count < 19; count += 1) await crashOnce();
    const answered = ask("edit");
    workers.at(-1).reply({ ready: true });
    workers.at(-1).answer("a");
    assert.equal(await answered, "a");
    for (let count = 0; count < 19; count += 1) await crashOnce();
    assert.deepEqual(failures, []);
    const [last, waiting] = [ask("edit"), ask("edit")];
    workers.at(-1).reply({ ready: true });
    workers.at(-1).reply({ id: null, crash: "panicked" });
    assert.ok((await last) instanceof Unavailable && (await waiting) instanceof Unavailable);
    assert.deepEqual(failures, ["panicked"]);
  });

  it("restarts a worker whose superseded call takes too long, but waits for the latest call", async () => {
    const { ask, workers, Superseded } = await createQueue();
    mock.timers.enable({ apis: ["setTimeout"] });
    try {
      const first = ask("preview", 1, TYPING);
      workers[0].reply({ ready: true });
      const second = ask("preview", 2, TYPING);
      mock.timers.tick(2000);
      assert.ok(!workers[0].isTerminated);
      mock.timers.tick(1000);
      assert.ok((await first) instanceof Superseded);
      assert.ok(workers[0].isTerminated);
      workers[1].reply({ ready: true });
      const third = ask("preview", 3, TYPING);
      workers[1].answer("second");
      assert.ok((await second) instanceof Superseded);
      mock.timers.tick(3000);
      assert.ok(!workers[1].isTerminated);
      workers[1].answer("third");
      assert.equal(await third, "third");
    } finally {
      mock.timers.reset();
    }
  });

  it("rejects all calls if the worker can't be loaded, and tries again with the next one", async () => {
    const { ask, workers, Unavailable } = await createQueue();
    const first = ask("plan");
    workers[0].reply({ id: null, crash: "Failed to fetch" });
    assert.ok((await first) instanceof Unavailable);
    const second = ask("plan");
    assert.equal(workers.length, 2);
    workers[1].reply({ ready: true });
    workers[1].answer("plan");
    assert.equal(await second, "plan");
  });
});

describe("the page's folders", () => {
  /** A file may import from its own folder and from earlier ones. docs/architecture.md describes them. */
  const ORDER = [
    "engine", "text", "state", "ui", "diagram", "form", "steps", "changes", "install", "manifests", "start", "share", "editor", "simulate", "offline", "shell",
  ];

  it("import in one direction", () => {
    const files = readdirSync(new URL("../src", import.meta.url), { recursive: true }).filter((file) => /\/.*\.tsx?$/.test(file));
    const rank = (path) => ORDER.indexOf(path.split("/")[0]);
    assert.deepEqual(new Set(files.map((file) => file.split("/")[0])), new Set(ORDER));
    const backwards = files.flatMap((file) => {
      const imported = readFileSync(new URL(`../src/${file}`, import.meta.url), "utf8").match(/(?<="\.\.\/)\w+\/[^"]+/g) ?? [];
      return imported.filter((path) => rank(path) > rank(file)).map((path) => `${file} imports ${path}`);
    });
    assert.deepEqual(backwards, []);
  });
});

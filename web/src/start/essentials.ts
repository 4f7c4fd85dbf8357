// Chooses the few of a chart's own values that the quick start has.
import { leaves, type Setting } from "../form/schema.ts";
import { isObject, keysOf } from "../state/json.ts";

/** Without marks, the quick start has this many values besides the required ones. */
const FEW = 5;

/** The values that most visitors change: the image's tag, and the switch and the host name of the Ingress. */
const USUAL = [/\/image\/tag$/, /\/ingress\/enabled$/, /\/ingress\/(host|hostname|hosts)$/];
/** Many charts begin with these values, which few visitors change. */
const UNUSUAL = /^\/custom\/(global\/|kubeVersion$|clusterDomain$)|Override$/;

const isSimple = ({ kind, path }: Setting): boolean => ["text", "integer", "enum", "boolean"].includes(kind) && !UNUSUAL.test(path);

/** Returns the required values without a default. Those of an optional object count only if the chart has that object. */
function requiredIn({ children }: Setting): Setting[] {
  return children.flatMap((child) => {
    if (child.kind === "object") return child.required || isObject(child.default) ? requiredIn(child) : [];
    return child.required ? [child] : [];
  });
}

function firstFew(fields: readonly Setting[]): Setting[] {
  const byDepth = fields.toSorted((one, other) => keysOf(one.path).length - keysOf(other.path).length);
  const usual = USUAL.flatMap((pattern) => byDepth.find(({ path }) => pattern.test(path)) ?? []);
  return [...new Set([...usual, ...fields.filter(isSimple)])].slice(0, FEW);
}

export function essentialsOf(root: Setting): Setting[] {
  const fields = leaves([root]).filter(({ level }) => level !== "expert");
  const marked = fields.filter(({ level }) => level === "essential");
  return [...new Set([...requiredIn(root), ...(marked.length > 0 ? marked : firstFew(fields))])];
}

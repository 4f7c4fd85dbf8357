// The values of a chart that the quick start has without a guess.
import { leaves, type Setting } from "../form/schema.ts";
import { isObject } from "../state/json.ts";

/** Returns the required values without a default. Those of an optional object count only if the chart has that object. */
export function requiredIn({ children }: Setting): Setting[] {
  return children.flatMap((child) => {
    if (child.kind === "object") return child.required || isObject(child.default) ? requiredIn(child) : [];
    return child.required ? [child] : [];
  });
}

export const markedIn = (root: Setting): Setting[] => leaves([root]).filter(({ level }) => level === "essential");

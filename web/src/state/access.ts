// Whether clients run on the user's laptop. They connect through a forwarded port, so no setting says so.
import { signal } from "@preact/signals";
import { load, onChange, save } from "./store.ts";

export const isForLaptop = signal(load("laptop", (value) => typeof value === "boolean") ?? false);
onChange(isForLaptop, (value) => save("laptop", value));

/** Returns a function that picks one of some things. */
export function picker(seed) {
  let state = seed * 7919;
  return (all) => {
    state = (state * 48_271) % 2_147_483_647;
    return all[state % all.length];
  };
}

import { Component, type ComponentChildren, type ComponentType } from "preact";

/** Makes a component that is drawn again only if one of its properties changes. */
export function memo<P extends object>(draw: (props: P) => ComponentChildren): ComponentType<P> {
  return class extends Component<P> {
    override shouldComponentUpdate(next: P): boolean {
      // `for … in` allocates no list of keys: there can be thousands of these components.
      for (const name in next) if (!Object.is((this.props as P)[name], next[name])) return true;
      return false;
    }
    override render(props: P): ComponentChildren {
      return draw(props);
    }
  };
}

/** The route in the page's URL. */
export interface PageRoute {
  /** The open group. */
  readonly group?: string;
}

/** Reads `#/group/ID`; anything else is the fleet. */
export const routeFromHash = (hash: string): PageRoute => {
  const found = /^#\/group\/(.+)$/.exec(hash)?.[1];
  if (found === undefined) return {};
  try {
    return { group: decodeURIComponent(found) };
  } catch {
    return {};
  }
};

export const hashOfRoute = ({ group }: PageRoute): string =>
  group === undefined ? '#/' : `#/group/${encodeURIComponent(group)}`;

import type { PageSizes } from './context.js';
import { invalidValueError, refusal } from './errors.js';

export interface ResultPage<Thing> {
  readonly things: readonly Thing[];
  readonly next?: string;
}

export interface PageRequest {
  readonly MaxResults?: number | undefined;
  readonly NextToken?: string | undefined;
}

const encode = (after: number) => Buffer.from(`after:${after}`).toString('base64url');

const decode = (token: string): number => {
  const [, digits] = /^after:(-?\d+)$/.exec(Buffer.from(token, 'base64url').toString()) ?? [];
  if (digits === undefined) throw refusal('InvalidNextToken', `The token '${token}' is invalid`);
  return Number(digits);
};

/** The position of the previous page's last item, or -1 for the first page. */
export const positionInPageToken = ({ NextToken: token }: PageRequest): number =>
  token === undefined ? -1 : decode(token);

/** EC2 API Reference, DescribeInstances: MaxResults is between 5 and 1000. */
const MIN_PAGE_RESULTS = 5;
const MAX_PAGE_RESULTS = 1_000;

/**
 * Returns one page of items in ascending order of `position`. As in EC2, each page is a separate read, so a change
 * between two pages may be seen only in part.
 * @param empty returns no items, and a token for the requested page.
 */
export function pageOfResults<Thing>(
  things: Iterable<Thing>,
  position: (thing: Thing) => number,
  matches: (thing: Thing) => boolean,
  request: PageRequest,
  sizes: PageSizes,
  empty: boolean,
): ResultPage<Thing> {
  const { MaxResults: asked } = request;
  if (asked !== undefined && (asked < MIN_PAGE_RESULTS || asked > MAX_PAGE_RESULTS)) {
    throw invalidValueError(
      'maxResults',
      asked,
      `Expecting a value from ${MIN_PAGE_RESULTS} to ${MAX_PAGE_RESULTS}.`,
    );
  }
  const after = positionInPageToken(request);
  if (empty) return { things: [], next: encode(after) };
  const size = Math.min(asked ?? sizes.byDefault, sizes.atMost);
  const found: Thing[] = [];
  for (const thing of things) {
    if (position(thing) <= after || !matches(thing)) continue;
    if (found.length === size) {
      const last = found.at(-1);
      return { things: found, ...(last === undefined ? {} : { next: encode(position(last)) }) };
    }
    found.push(thing);
  }
  return { things: found };
}

export const allMatchingResults = <Thing>(
  things: Iterable<Thing>,
  matches: (thing: Thing) => boolean,
): readonly Thing[] => [...things].filter(matches);

import type { Ec2Context, PageSizes } from './context.js';
import { invalidValueError, refusal } from './errors.js';

export interface ResultPage<Thing> {
  readonly things: readonly Thing[];
  readonly next?: string;
}

export interface PageRequest {
  readonly MaxResults?: number | undefined;
  readonly NextToken?: string | undefined;
}

/** Where a listing continues: after this many foreign resources, and after the item at this position. */
interface Cursor {
  readonly foreign: number;
  readonly after: number;
}

const encode = ({ foreign, after }: Cursor) => Buffer.from(`after:${after}:${foreign}`).toString('base64url');

const cursorOf = ({ NextToken: token }: PageRequest): Cursor => {
  if (token === undefined) return { foreign: 0, after: -1 };
  const [, after, foreign] = /^after:(-?\d+):(\d+)$/.exec(Buffer.from(token, 'base64url').toString()) ?? [];
  if (after === undefined) throw refusal('InvalidNextToken', `The token '${token}' is invalid`);
  return { foreign: Number(foreign), after: Number(after) };
};

/** EC2 API Reference, DescribeInstances: MaxResults is between 5 and 1000. */
const MIN_PAGE_RESULTS = 5;
const MAX_PAGE_RESULTS = 1_000;

/**
 * Returns one page of items in ascending order of `position`. As in EC2, the page is cut before it is filtered, so it can be empty
 * and still have a successor (github.com/boto/boto3, issue 1776; github.com/aws/aws-sdk-js, issue 940). Each page is a separate
 * read, so a change between two pages may be seen only in part.
 * @param empty returns no items, and a token for the requested page.
 */
export function pageOfResults<Thing>(
  things: Iterable<Thing>,
  position: (thing: Thing) => number,
  matches: (thing: Thing) => boolean,
  request: PageRequest,
  sizes: PageSizes & { readonly foreign?: number },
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
  const cursor = cursorOf(request);
  if (empty) return { things: [], next: encode(cursor) };
  const size = Math.min(asked ?? sizes.byDefault, sizes.atMost);
  const span = Math.min(asked ?? MAX_PAGE_RESULTS, sizes.atMost);
  const unread = Math.max(0, (sizes.foreign ?? 0) - cursor.foreign);
  let scanned = Math.min(unread, span);
  const foreign = cursor.foreign + scanned;
  let { after } = cursor;
  if (unread > span) return { things: [], next: encode({ foreign, after }) };
  const found: Thing[] = [];
  for (const thing of things) {
    if (position(thing) <= cursor.after) continue;
    const fits = scanned < span && matches(thing);
    if (scanned === span || (fits && found.length === size))
      return { things: found, next: encode({ foreign, after }) };
    if (fits) found.push(thing);
    scanned += 1;
    after = position(thing);
  }
  return { things: found };
}

/** Waits as long as one page of a listing takes, and returns the page sizes with the number of foreign resources that come first. */
export const awaitPage = async (
  { clock, faults, pages }: Pick<Ec2Context, 'clock' | 'faults' | 'pages'>,
  kind: 'snapshots' | 'volumes' | 'instances',
): Promise<PageSizes & { readonly foreign: number }> => {
  const rule = faults.foreignResources();
  if (rule?.pageMs) await clock.sleep(rule.pageMs);
  return { ...pages, foreign: rule?.[kind] ?? 0 };
};

export const allMatchingResults = <Thing>(
  things: Iterable<Thing>,
  matches: (thing: Thing) => boolean,
): readonly Thing[] => [...things].filter(matches);

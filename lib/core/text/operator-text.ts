/*
 * Events and JSON keep the released wording of the planner's messages, which programs may match. The command line, the console and
 * chat reword them here, for display only. A phrase that no pattern knows is shown as it is.
 */
import { plural } from './plural.js';

const instances = (count: string | number, adjective = ''): string =>
  plural(Number(count), `${adjective}instance`);

const sumOf = (launches: string): number =>
  (launches.match(/\d{1,6}/g) ?? []).reduce((sum, count) => sum + Number(count), 0);

const PHRASES: readonly (readonly [RegExp, (whole: string, first: string, second: string) => string])[] = [
  [
    /(^|; |: )not done: (?=launch|destroy|replace|move|put|place|keep|change|create|start|stop|stand-by)/g,
    (_, before) => `${before}waiting to `,
  ],
  [/ \(an operator is needed\)/g, () => ''],
  [/(^|; )(\d{1,6}) left(?=$|;|, of which )/g, (_, before, count) => `${before}${count} still in the zone`],
  // The steps offer this command, after the safer ones.
  [/; recover it with holdfast flavor recover [\w.-]{1,128}/g, () => ''],
  [
    /(holds back: |^would )(launch \d{1,6}(?:, launch \d{1,6}){1,9})(?=$|,| and )/g,
    (_, before, launches) => `${before}launch ${sumOf(launches)}`,
  ],
  [/\) holds back: /g, () => ') does not let Holdfast '],
  [
    /(^|waiting to |cannot |Holdfast |would |waits: |, )launch (\d{1,6})(?=$|[:,;]| and )/g,
    (_, before, count) => `${before}launch ${instances(count)}`,
  ],
  [/\blaunch (\d{1,6}) warm(?=$|[:,;]| and )/g, (_, count) => `launch ${instances(count, 'warm ')}`],
  [/\bdestroy (\d{1,6}) more:/g, (_, count) => `terminate ${instances(count, 'more ')}:`],
  [
    /(^|waiting to |cannot |Holdfast |would |waits: |, )destroy (?=i-)/g,
    (_, before) => `${before}terminate `,
  ],
  [/(^|; )waits: the next (?:step|observation)/g, (_, before) => `${before}in progress`],
  [/(^|; )waits: (?=(?:launch|terminate|replace|move|put) )/g, (_, before) => `${before}waiting to `],
  [/(^|; )waits: (?=frozen: |its |alarm ")/g, (_, before) => `${before}on hold: `],
  [/(^|; )waits: (\d{1,6}) new /g, (_, before, count) => `${before}waiting for ${instances(count, 'new ')} `],
  [/(^|; )waits: (\d{1,6}) /g, (_, before, count) => `${before}waiting for ${instances(count)} `],
  [/(^|; )waits: /g, (_, before) => `${before}waiting for `],
  [
    /\b(\d{1,6}) unhealthy, or gone within 10 minutes, more than (\d{1,6}) in a group/g,
    (_, count, limit) => `${count} instances failed within 10 minutes; the limit is ${limit} in a group`,
  ],
  [/(?<![\d,.]|of |to )1 instances\b/g, () => instances(1)],
];

/** A message without the planner's shorthand. */
export const plainWords = (message: string): string =>
  PHRASES.reduce((text, [pattern, reword]) => text.replace(pattern, reword), message);

/** The same, with every time as `2026-11-22 13:56:05 UTC`. */
export const operatorText = (message: string): string =>
  plainWords(message).replace(/\b(\d{4}-\d\d-\d\d)T(\d\d:\d\d:\d\d)(?:\.\d{3})?Z\b/g, '$1 $2 UTC');

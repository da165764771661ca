import { isJsonObject, type Json } from '../core/base/json.js';
import type { FaultSwitch } from './protocol.js';

/** Describes a fault of the local cloud. A fault that the panel does not offer is shown as its rule. */
export const faultText = (rule: Json): string => {
  const { kind, ...fields } = isJsonObject(rule) ? rule : { kind: 'unknown' };
  if (kind === 'no-capacity' && typeof fields.zone === 'string') {
    const market = typeof fields.market === 'string' ? ` ${fields.market}` : '';
    return `insufficient${market} capacity in ${fields.zone}`;
  }
  if (kind === 'events' && fields.how === 'never') return 'EC2 events are dropped';
  if (kind === 'throttle') {
    return typeof fields.service === 'string' ? `${fields.service} throttles calls` : 'AWS throttles calls';
  }
  const rest = Object.entries(fields).map(([key, value]) => `${key} ${String(value)}`);
  return [String(kind), ...rest].join(', ');
};

/** Returns the toggle in the console's fault panel that controls this fault rule, if there is one. */
export const faultSwitchOf = (rule: Json): { readonly by?: FaultSwitch } => {
  if (!isJsonObject(rule)) return {};
  const { kind, zone, how, market } = rule;
  if (kind === 'no-capacity' && typeof zone === 'string' && market === undefined)
    return { by: { kind: 'fill-zone', zone } };
  return kind === 'events' && how === 'never' ? { by: { kind: 'lose-events' } } : {};
};

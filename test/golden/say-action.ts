import type { PlanAction } from '../../lib/core/plan.js';

/** An action as stories tell it. */
export const sayAction = (action: PlanAction): string => {
  switch (action.kind) {
    case 'destroy':
      return `  - destroy ${action.instance} (${action.reason})`;
    case 'stand-by':
      return `  ~ ${action.instance} stands by (${action.reason})`;
    case 'start':
      return `  + start ${action.instance} (${action.reason})`;
    case 'stop':
      return `  ~ stop ${action.instance} (${action.reason})`;
    case 'launch':
      return `  + launch ${action.slot ?? action.count}${action.warm ? ' warm' : ''}${action.zone ? ` in ${action.zone}` : ''} (${action.reason})`;
  }
};

import type { ColorTone } from './bucket.js';
import type { IconName } from './group-status.js';

interface EventStyle {
  readonly tone: ColorTone;
  readonly sign: IconName;
}

const look = (tone: ColorTone, sign: IconName): EventStyle => ({ tone, sign });

/** The colour and icon of each event, by the part of its name after the dot. */
const LOOKS: Readonly<Record<string, EventStyle>> = {
  converged: look('good', 'check'),
  healthy: look('good', 'check'),
  succeeded: look('good', 'check'),
  closed: look('good', 'check'),
  recovered: look('good', 'check'),
  'quorum-regained': look('good', 'check'),
  diverged: look('doubt', 'alert'),
  'needs-attention': look('doubt', 'alert'),
  'refresh-failed': look('doubt', 'alert'),
  'leader-changed': look('doubt', 'turn'),
  throttled: look('doubt', 'alert'),
  hanging: look('doubt', 'alert'),
  forced: look('doubt', 'alert'),
  'load-unknown': look('doubt', 'alert'),
  'cannot-replace': look('doubt', 'alert'),
  'at-maximum': look('doubt', 'alert'),
  'nearly-full': look('doubt', 'alert'),
  unbalanced: look('doubt', 'alert'),
  unknown: look('doubt', 'question'),
  unhealthy: look('bad', 'cross'),
  failed: look('bad', 'cross'),
  gone: look('bad', 'cross'),
  tripped: look('bad', 'alert'),
  'quorum-lost': look('bad', 'cross'),
  'alarm-raised': look('bad', 'alert'),
  'alarm-cleared': look('good', 'check'),
  'not-restored': look('bad', 'cross'),
  restoring: look('busy', 'turn'),
  restored: look('good', 'check'),
  refused: look('bad', 'cross'),
  blocked: look('bad', 'alert'),
  paused: look('doubt', 'pause'),
  stopped: look('doubt', 'pause'),
  'rolling-back': look('doubt', 'turn'),
  'rolled-back': look('doubt', 'turn'),
  untagged: look('doubt', 'alert'),
  foreign: look('doubt', 'question'),
  overridden: look('doubt', 'alert'),
  reported: look('doubt', 'alert'),
  'set-aside': look('doubt', 'pause'),
  'taken-back': look('busy', 'turn'),
  retained: look('doubt', 'pause'),
  retiring: look('doubt', 'alert'),
  churning: look('doubt', 'turn'),
  'tags-refused': look('doubt', 'alert'),
  'drain-forced': look('doubt', 'alert'),
  'drain-retried': look('doubt', 'turn'),
  waiting: look('doubt', 'pause'),
  committed: look('busy', 'plus'),
  ordered: look('busy', 'plus'),
  launched: look('busy', 'plus'),
  adopted: look('busy', 'plus'),
  started: look('busy', 'turn'),
  resumed: look('busy', 'turn'),
  progressed: look('busy', 'turn'),
  prepared: look('busy', 'dot'),
  registered: look('busy', 'dot'),
  'handed-over': look('still', 'turn'),
  frozen: look('busy', 'frost'),
  evacuated: look('doubt', 'alert'),
  reopened: look('good', 'check'),
  leaving: look('leave', 'down'),
  draining: look('leave', 'down'),
  deregistered: look('leave', 'down'),
  destroying: look('leave', 'down'),
  destroyed: look('still', 'dash'),
  finished: look('still', 'dash'),
};

/** Returns an event's colour and icon. An unknown event gets a neutral dot. */
export const eventStyleOf = (event: string): EventStyle =>
  LOOKS[event.slice(event.indexOf('.') + 1)] ?? look('still', 'dot');

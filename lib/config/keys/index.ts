import { interfaceMistakes } from '../ec2/interface-rules.js';
import { allocationRules } from './allocation.js';
import { backupRules } from './backup.js';
import { encryptionRules } from './encryption.js';
import { ephemeralRules } from './ephemeral.js';
import { hookRules } from './hooks.js';
import type { KeyRules } from './key-rules.js';
import { leaderRules } from './leader.js';
import { repairRules } from './repair.js';
import { scalingRules } from './scaling.js';
import { spotRules } from './spot.js';
import { ssmAgentRules } from './ssm-agent.js';
import { tagRules } from './tags.js';
import { updatePolicyKeyRules } from './updating.js';
import { volumeRules } from './volumes.js';
import { warmPoolRules } from './warm.js';
import { windowRules } from './window.js';

/** The rules of all keys, in the order in which their mistakes are reported. */
export const KEY_RULES: readonly KeyRules[] = [
  allocationRules,
  updatePolicyKeyRules,
  repairRules,
  scalingRules,
  windowRules,
  ephemeralRules,
  spotRules,
  encryptionRules,
  ssmAgentRules,
  volumeRules,
  leaderRules,
  backupRules,
  warmPoolRules,
  tagRules,
  hookRules,
  { mistakes: (properties, { allocation }) => interfaceMistakes(properties, allocation) },
];

import { reportPolicyUsage } from '../support/policy-usage.js';
import { hookFunctions } from './stories/hook-functions.js';
import { beforeEnd, beforeService } from './stories/hooks.js';

reportPolicyUsage('hooks');
beforeService();
beforeEnd();
hookFunctions();

import { reportPolicyUsage } from '../support/policy-usage.js';
import { followingAlarms, followingLoad, followingMetrics, scaling } from './stories/scaling.js';
import { scalingAgain } from './stories/scaling-again.js';

reportPolicyUsage('scaling');
scaling();
followingLoad();
followingMetrics();
followingAlarms();
scalingAgain();

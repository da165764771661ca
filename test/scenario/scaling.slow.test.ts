import { reportPolicyUsage } from '../support/policy-usage.js';
import { followingAlarms, followingLoad, followingMetrics, scaling } from './stories/scaling.js';
import { scalingAgain } from './stories/scaling-again.js';
import { scalingByForecast } from './stories/scaling-short.js';

reportPolicyUsage('scaling');
scaling();
followingLoad();
followingMetrics();
followingAlarms();
scalingAgain();
scalingByForecast();

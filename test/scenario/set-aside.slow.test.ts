import { reportPolicyUsage } from '../support/policy-usage.js';
import { detaching, setAside, standBy } from './stories/set-aside.js';

reportPolicyUsage('set-aside');
setAside();
standBy();
detaching();

import { describeOnNodes } from '../support/describe-on-nodes.js';
import { NATS } from '../support/example-software.js';
import { losesNoWrite } from '../support/loses-no-write.js';

describeOnNodes('NATS without volumes', () => void losesNoWrite(NATS, false));

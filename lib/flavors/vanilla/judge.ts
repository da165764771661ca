import type { HealthReport } from '../../core/member/instance.js';
import type { NodeOutput } from '../../ports/flavor.js';
import type { CheckStatus, StatusChecks } from '../../ports/instance-provider.js';
import { type HealthCheck, healthCheckLimitsOf } from './schema.js';

/** Returns an instance's health by its status checks. An impaired check outweighs an unknown one, which outweighs a passing one. */
export const judgeStatusChecks = (checks: StatusChecks | undefined, provider = 'EC2'): HealthReport => {
  if (checks === undefined) return { health: 'unknown', reason: `${provider} reports no status checks` };
  const all = [
    { name: 'instance', status: checks.instance },
    { name: 'system', status: checks.system },
  ];
  const impaired = all.filter(({ status }) => status === 'impaired');
  if (impaired.length > 0) {
    return { health: 'unhealthy', reason: `${namesOf(impaired)} impaired` };
  }
  const open = all.filter(({ status }) => !PASSES[status]);
  if (open.length > 0) {
    return {
      health: 'unknown',
      reason: open.map(({ name, status }) => `${name} status check ${WORDS[status]}`).join(', '),
      ...(provider === 'EC2' &&
        open.every(({ status }) => status === 'initializing') && { initializing: true }),
    };
  }
  return { health: 'healthy', reason: 'status checks pass' };
};

const namesOf = (checks: readonly { readonly name: string }[]): string => {
  const names = checks.map(({ name }) => name).join(' and ');
  return `${names} status ${checks.length === 1 ? 'check' : 'checks'}`;
};

const PASSES: Readonly<Record<CheckStatus, boolean>> = {
  ok: true,
  'not-applicable': true,
  impaired: false,
  initializing: false,
  'insufficient-data': false,
};

const WORDS: Readonly<Record<CheckStatus, string>> = {
  ok: 'passes',
  'not-applicable': 'does not apply',
  impaired: 'impaired',
  initializing: 'is initializing',
  'insufficient-data': 'has insufficient data',
};

const VANILLA_CHECK_OUTPUT = /^check (passes|fails|waits) (\d{1,9})(?: ([^\n]*))?\nend 1\n?$/;

/**
 * Interprets a node's own health check. A missing answer never causes a termination, even of an instance that was never
 * healthy, because the fault may be in the agent, the role or the network.
 */
export const judgeUserHealthCheck = (
  output: NodeOutput | undefined,
  channel = 'Systems Manager',
  wasNotHealthy = false,
): HealthReport => {
  const nothing = (reason: string): HealthReport => ({ health: 'unknown', reason, unanswered: true });
  if (output === undefined)
    return nothing(`the health check got no answer: ${channel} does not reach the node`);
  const [, verdict, failures = '0', said = ''] =
    output.exitCode === 0 ? (VANILLA_CHECK_OUTPUT.exec(output.stdout) ?? []) : [];
  if (verdict === undefined) return nothing('the answer of the health check cannot be read');
  const why = said.trim() === '' ? '' : `: ${said.trim()}`;
  if (verdict === 'fails')
    return { health: 'unhealthy', reason: `the health check failed ${times(failures)}${why}` };
  if (verdict === 'waits') return { health: 'unknown', reason: `the health check has not passed yet${why}` };
  if (failures === '0') return { health: 'healthy', reason: 'the health check passes' };
  // Fewer failures than the threshold leave a healthy instance healthy. An instance that was not healthy before is reported as
  // unknown.
  return {
    health: wasNotHealthy ? 'unknown' : 'healthy',
    reason: `the health check failed ${times(failures)}${why}`,
    belowThreshold: true,
  };
};

/**
 * Interprets the agent's error for a check that could not start. A full root disk is the instance's own failure. Any other error may
 * be the agent's, and is no reason to terminate the instance.
 */
export const judgeUnstartedCheck = (error: string, check: HealthCheck): HealthReport => {
  const { threshold, interval } = healthCheckLimitsOf(check);
  const report = { health: 'unknown', reason: 'the health check did not run', unanswered: true } as const;
  return error.includes('no space left')
    ? { ...report, failsAfter: { threshold, intervalSeconds: interval } }
    : report;
};

const times = (failures: string): string => (failures === '1' ? 'once' : `${failures} times in a row`);

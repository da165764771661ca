import type { HealthReport } from '../../core/member/instance.js';
import { lastHoldfastMessage, lastLine } from '../../core/text/last-line.js';
import type { NodeOutput } from '../../ports/flavor.js';

const CONTAINERD_CHECK_OUTPUT =
  /^task (RUNNING|STOPPED|PAUSED|none)\nprobe (ok|failed|none)(?: ([^\n]*))?\nend 2\n?$/;

const unknown = (reason: string): HealthReport => ({ health: 'unknown', reason });
const unhealthy = (reason: string): HealthReport => ({ health: 'unhealthy', reason });

/**
 * Returns the boot script's note on why it waits or has ended, as a suffix for a health reason. Earlier notes about disks are
 * ignored.
 */
const bootNoteOf = ({ stderr }: NodeOutput): string => {
  const note = lastHoldfastMessage(stderr);
  return /^(?:$|disk |old-data )/.test(note) ? '' : `; ${note}`;
};

/**
 * Returns a node's health from its own report, which is the only source for its task. Nothing restarts a task that has exited, so
 * its instance must be replaced; a paused task is left for the operator to resume.
 */
export const judgeContainerdCheck = (output: NodeOutput | undefined): HealthReport => {
  if (output === undefined) return unknown('did not answer');
  if (output.exitCode !== 0) return unknown(lastLine(output.stderr) || `exit code ${output.exitCode}`);
  const [, task, probe, reason = 'it failed'] = CONTAINERD_CHECK_OUTPUT.exec(output.stdout) ?? [];
  if (task === undefined) return unknown('its answer cannot be read');
  if (task === 'PAUSED') return unknown('its task is paused');
  if (task === 'none') return unhealthy(`containerd runs no task here${bootNoteOf(output)}`);
  if (task === 'STOPPED') return unhealthy('its task has exited');
  if (probe === 'failed') return unhealthy(`its task runs, but the probe failed: ${reason}`);
  return { health: 'healthy', reason: probe === 'ok' ? 'its task runs, the probe passes' : 'its task runs' };
};

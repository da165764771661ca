import {
  EXIT_STATE_UNKNOWN,
  failureResult,
  type SimulatedSsmDocumentHandler,
  type SimulationEnvironment,
  type SoftwareModel,
  successResult,
} from './machine.js';

/** The measured time from the start of containerd 1.6 to a running task, with the image already present. */
const START_MS = 600;

/**
 * Models containerd with one task that is never restarted. Killing a machine's software ends the task, but not
 * containerd.
 */
export const containerdModel = (site: SimulationEnvironment): SoftwareModel => {
  let tasks: Record<string, { readonly probe: string }> = {};

  const look: SimulatedSsmDocumentHandler = ({ id }) => {
    const task = tasks[id];
    if (task === undefined && !site.isUp(id))
      return failureResult(EXIT_STATE_UNKNOWN, 'containerd does not answer');
    if (task === undefined) return successResult(['task none', 'probe none']);
    return successResult(
      site.isUp(id)
        ? ['task RUNNING', `probe ${task.probe === '' ? 'none' : 'ok'}`]
        : ['task STOPPED', 'probe none'],
    );
  };

  return {
    flavors: ['containerd'],
    documents: { 'containerd-look': look },
    boot: async ({ machine, software, isUnderWay }) => {
      await site.clock.sleep(START_MS + site.joinDelayMs());
      if (!isUnderWay()) return;
      tasks[machine.id] = { probe: software.settings.ProbeKind ?? '' };
      site.changed();
    },
    settle: () => {},
    truth: () => [],
    snapshot: () => tasks,
    restore: (state) => {
      tasks = state as typeof tasks;
    },
  };
};

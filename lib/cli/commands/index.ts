import type { Command, CommandFamily, CommandOrFamily } from '../command.js';
import { cloudCommands } from './cloud.js';
import { completionCommand } from './completion.js';
import { consoleCommand } from './console.js';
import { doctorCommand } from './doctor.js';
import { emergencyCommand } from './emergency.js';
import { evacuateCommand } from './evacuate.js';
import { flavorCommands } from './flavor.js';
import { freezeCommand, thawCommand } from './freeze.js';
import {
  describeUpdateCommand,
  groupCommitCommand,
  groupDiffCommand,
  groupValidateCommand,
  groupWatchCommand,
} from './group-commit.js';
import { completeHookCommand } from './group-complete-hook.js';
import { groupDescribeCommand } from './group-describe.js';
import { groupDestroyCommand } from './group-destroy.js';
import { destroyInstanceCommand } from './group-destroy-instance.js';
import { groupEditCommand } from './group-edit.js';
import { groupEventsCommand } from './group-events.js';
import { groupHistoryCommand } from './group-history.js';
import { groupInitCommand } from './group-init.js';
import { groupInspectCommand } from './group-inspect.js';
import { groupListCommand } from './group-ls.js';
import { groupRepairCommand } from './group-repair.js';
import { groupReplayCommand } from './group-replay.js';
import { reportUnhealthyCommand } from './group-report-unhealthy.js';
import {
  groupRestartCommand,
  groupResumeCommand,
  groupRollbackCommand,
  stopUpdateCommand,
} from './group-rollout.js';
import { groupScaleCommand } from './group-scale.js';
import { PROTECT_STANDBY_DETACH_COMMANDS } from './group-set-aside.js';
import { groupSignCommand } from './group-sign.js';
import { groupUnwatchCommand } from './group-unwatch.js';
import { groupWaitCommand } from './group-wait.js';
import { importCommands } from './import.js';
import { instanceCommands } from './instance.js';
import { metricsCommand } from './metrics.js';
import { shellCommand } from './shell.js';
import { statusCommand } from './status.js';
import { upCommand } from './up.js';
import { volumeCommands } from './volume.js';

const under = (heading: string, commands: readonly Command[]): readonly Command[] =>
  commands.map((command) => ({ ...command, heading }));

const group: CommandFamily = {
  name: 'group',
  summary: 'declare, inspect, change and destroy groups',
  examples: ['holdfast group commit web.json', 'holdfast group ls'],
  commands: [
    ...under('Look', [
      groupListCommand,
      groupDescribeCommand,
      groupInspectCommand,
      groupHistoryCommand,
      groupEventsCommand,
      groupWaitCommand,
    ]),
    ...under('Plan', [
      groupInitCommand,
      groupValidateCommand,
      describeUpdateCommand,
      groupDiffCommand,
      groupReplayCommand,
      groupSignCommand,
    ]),
    ...under('Change', [
      groupCommitCommand,
      groupWatchCommand,
      groupEditCommand,
      groupScaleCommand,
      groupRepairCommand,
    ]),
    ...under('Rollout', [stopUpdateCommand, groupResumeCommand, groupRollbackCommand, groupRestartCommand]),
    ...under('One instance', [
      destroyInstanceCommand,
      reportUnhealthyCommand,
      ...PROTECT_STANDBY_DETACH_COMMANDS,
      completeHookCommand,
    ]),
    ...under('Remove', [groupUnwatchCommand, groupDestroyCommand]),
  ],
};

/** Every command, in the order of help. */
export const CLI_COMMANDS: readonly CommandOrFamily[] = [
  upCommand,
  statusCommand,
  doctorCommand,
  consoleCommand,
  metricsCommand,
  group,
  freezeCommand,
  thawCommand,
  evacuateCommand,
  emergencyCommand,
  instanceCommands,
  flavorCommands,
  volumeCommands,
  importCommands,
  shellCommand,
  cloudCommands,
  completionCommand(() => CLI_COMMANDS),
];

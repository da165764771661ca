import type { ApiMethod, ApiParams } from '../../../lib/app/api-types.js';
import { specOf } from './spec-of.js';
import type { Command, Upload } from './story.js';

/** A request to the group API. */
export type Request = {
  readonly [M in ApiMethod]: { readonly method: M; readonly params: ApiParams<M> };
}[ApiMethod];

/** The tag of an instance that a user has launched with `Instance.Provision`. */
export const BY_HAND = 'by-hand';

/** The request for a user's command. `instance` is the instance that it names, or the source of a restore. */
export const requestOf = (command: Exclude<Command, Upload>, instance: () => string): Request => {
  switch (command.do) {
    case 'commit': {
      const Spec = specOf(command.plane, command.group, command.wanted);
      const { along, wanted } = command;
      if (along === undefined)
        return {
          method: command.asInfraKit ? 'Group.Update' : 'Group.CommitGroup',
          params: { Spec, Confirm: true },
        };
      const Specs = [specOf(command.plane, along.group, along.wanted), Spec];
      return {
        method: 'Group.CommitGroups',
        params: { Specs, Message: `version ${wanted.version}`, Confirm: true },
      };
    }
    case 'scale': {
      const params = { ID: command.group, Size: command.size, Confirm: true };
      const held = command.for === undefined ? params : { ...params, For: command.for };
      return { method: 'Group.SetSize', params: held };
    }
    case 'stop-update':
      return { method: 'Group.StopUpdate', params: { ID: command.group } };
    case 'resume':
      return { method: 'Group.Resume', params: { ID: command.group } };
    case 'rollback':
      return { method: 'Group.Rollback', params: { ID: command.group, Confirm: true } };
    case 'restart':
      return { method: 'Group.Restart', params: { ID: command.group, Confirm: true } };
    case 'destroy':
      return { method: 'Group.Destroy', params: { ID: command.group } };
    case 'freeze':
      return { method: 'Group.Freeze', params: { ID: command.group, Reason: 'a story', For: '20m' } };
    case 'thaw':
      return { method: 'Group.Thaw', params: { ID: command.group } };
    case 'freeze-fleet':
      return { method: 'Group.Freeze', params: { Reason: 'a story', For: '10m' } };
    case 'thaw-fleet':
      return { method: 'Group.Thaw', params: {} };
    case 'evacuate':
      return { method: 'Group.Evacuate', params: { Zone: command.zone, For: command.for } };
    case 'reopen':
      return { method: 'Group.EndEvacuation', params: { Zone: command.zone } };
    case 'unwatch':
      return {
        method: command.asInfraKit ? 'Group.FreeGroup' : 'Group.Unwatch',
        params: { ID: command.group },
      };
    case 'watch':
      return { method: 'Group.Watch', params: { ID: command.group, Confirm: true } };
    case 'retire':
      return {
        method: 'Flavor.Retire',
        params: { ID: command.group, Address: command.address, Confirm: command.group },
      };
    case 'override':
      return { method: 'Group.OverrideBreaker', params: { ID: command.group, For: '10m' } };
    case 'set-aside': {
      const params = { ID: command.group, Instance: instance(), As: command.as, For: command.for };
      return { method: 'Group.SetAside', params: { ...params, Reason: 'a story' } };
    }
    case 'take-back':
      return {
        method: 'Group.TakeBack',
        params: { ID: command.group, Instance: instance(), As: command.as },
      };
    case 'declare-emergency':
      return { method: 'Group.DeclareEmergency', params: { Reason: 'a story' } };
    case 'rotate-tokens':
      return { method: 'Flavor.RotateTokens', params: { ID: command.group } };
    case 'provision': {
      const RunInstancesInput = { ImageId: 'ami-0abc', InstanceType: 't3.small', SubnetId: 'subnet-1' };
      const Tags = { 'infrakit.group': command.group, [BY_HAND]: 'true' };
      return { method: 'Instance.Provision', params: { Properties: { RunInstancesInput }, Tags } };
    }
    case 'take-snapshots':
      return { method: 'Volume.Snapshot', params: { ID: command.group } };
    case 'restore':
      return { method: 'Volume.Restore', params: { ID: command.group, From: [instance()] } };
    case 'destroy-instance':
      return { method: 'Instance.Destroy', params: { IDs: [instance()] } };
    case 'report': {
      const HealthStatus = command.as === 'healthy' ? 'Healthy' : 'Unhealthy';
      const params = { ID: command.group, Instance: instance(), HealthStatus, Reason: 'a story' } as const;
      return {
        method: 'Group.SetInstanceHealth',
        params: command.as === 'now' ? { ...params, ShouldRespectGracePeriod: false } : params,
      };
    }
    case 'replace':
    case 'shrink': {
      const params = { ID: command.group, Instances: [instance()], Confirm: true };
      if (command.asInfraKit) return { method: 'Group.DestroyInstances', params };
      return {
        method: 'Group.ReplaceInstances',
        params: command.do === 'shrink' ? { ...params, Shrink: true } : params,
      };
    }
  }
};

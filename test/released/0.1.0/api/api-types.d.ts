import type { Json } from '../../../../lib/core/base/json.js';
import type {
  Committed,
  EventView,
  GroupLine,
  GroupView,
  InstanceDescriptionView,
  RevisionView,
} from './api-views.js';
import type { ClusterReport } from './cluster-report.js';

export type * from './api-views.js';
export interface SpecDocument {
  readonly ID: string;
  readonly Properties: Json;
}
interface Asking {
  readonly RequestId?: string;
}
export interface Api {
  'Group.CommitGroups': {
    params: Asking & {
      Specs: readonly SpecDocument[];
      Pretend?: boolean;
      Confirm?: boolean;
    };
    result: {
      Groups: readonly Committed[];
    };
  };
  'Group.CommitGroup': {
    params: Asking & {
      Spec: SpecDocument;
      Pretend?: boolean;
      Confirm?: boolean;
    };
    result: Committed;
  };
  'Group.DescribeUpdate': {
    params: {
      Spec: SpecDocument;
    };
    result: Committed;
  };
  'Group.Update': {
    params: Asking & {
      Spec: SpecDocument;
      Confirm?: boolean;
    };
    result: Committed;
  };
  'Group.Watch': {
    params: Asking & {
      Spec?: SpecDocument;
      ID?: string;
      Confirm?: boolean;
    };
    result: Committed;
  };
  'Group.Unwatch': {
    params: Asking & {
      ID: string;
    };
    result: {
      ID: string;
    };
  };
  'Group.FreeGroup': {
    params: Asking & {
      ID: string;
    };
    result: {
      ID: string;
    };
  };
  'Group.Inspect': {
    params: {
      ID: string;
    };
    result: {
      ID: string;
      Revision: number;
      Spec: SpecDocument;
    };
  };
  'Group.InspectGroups': {
    params: Record<string, never>;
    result: {
      Groups: readonly {
        ID: string;
        Revision: number;
        Spec: SpecDocument;
      }[];
    };
  };
  'Group.DescribeGroup': {
    params: {
      ID: string;
    };
    result: GroupView;
  };
  'Group.List': {
    params: {
      ID?: string;
    };
    result: {
      Groups: readonly GroupLine[];
    };
  };
  'Group.History': {
    params: {
      ID: string;
    };
    result: {
      ID: string;
      Revisions: readonly RevisionView[];
    };
  };
  'Group.Events': {
    params: {
      ID: string;
      After?: string;
      Limit?: number;
    };
    result: {
      Events: readonly EventView[];
    };
  };
  'Group.Size': {
    params: {
      ID: string;
    };
    result: {
      ID: string;
      Size: number;
    };
  };
  'Group.SetSize': {
    params: Asking & {
      ID: string;
      Size: number;
      Confirm?: boolean;
    };
    result: Committed;
  };
  'Group.Destroy': {
    params: Asking & {
      ID: string;
    };
    result: {
      ID: string;
      Instances: number;
    };
  };
  'Group.StopUpdate': {
    params: Asking & {
      ID: string;
    };
    result: {
      ID: string;
    };
  };
  'Group.Resume': {
    params: Asking & {
      ID: string;
    };
    result: {
      ID: string;
      Approved: boolean;
    };
  };
  'Group.Rollback': {
    params: Asking & {
      ID: string;
      Revision?: number;
      Confirm?: boolean;
      Pretend?: boolean;
    };
    result: Committed;
  };
  'Group.Restart': {
    params: Asking & {
      ID: string;
      Confirm?: boolean;
    };
    result: Committed;
  };
  'Group.DestroyInstances': {
    params: Asking & {
      ID: string;
      Instances: readonly string[];
      Confirm?: boolean;
    };
    result: Committed;
  };
  'Group.ReplaceInstances': {
    params: Asking & {
      ID: string;
      Instances: readonly string[];
      Shrink?: boolean;
      Confirm?: boolean;
    };
    result: Committed;
  };
  'Group.Freeze': {
    params: Asking & {
      ID?: string;
      Reason: string;
      For?: string;
    };
    result: {
      Groups: readonly string[];
      Until?: string;
    };
  };
  'Group.Thaw': {
    params: Asking & {
      ID?: string;
    };
    result: {
      Groups: readonly string[];
    };
  };
  'Group.OverrideBreaker': {
    params: Asking & {
      ID: string;
      For: string;
    };
    result: {
      ID: string;
      Until: string;
    };
  };
  'Instance.Validate': {
    params: {
      Properties: Json;
    };
    result: {
      Valid: true;
      Warnings: readonly string[];
    };
  };
  'Instance.Provision': {
    params: Asking & {
      Properties: Json;
      Tags: Readonly<Record<string, string>>;
      Init?: string;
      LogicalID?: string;
    };
    result: {
      ID: string;
    };
  };
  'Instance.Destroy': {
    params: Asking & {
      IDs: readonly string[];
      Reason?: string;
    };
    result: {
      Destroyed: readonly string[];
    };
  };
  'Instance.DescribeInstances': {
    params: {
      Tags?: Readonly<Record<string, string>>;
      Properties?: boolean;
    };
    result: {
      Instances: readonly InstanceDescriptionView[];
    };
  };
  'Flavor.Validate': {
    params: {
      Plugin: string;
      Properties: Json;
      Allocation: Json;
    };
    result: {
      Valid: true;
      Experimental?: string;
    };
  };
  'Flavor.Prepare': {
    params: {
      Plugin: string;
      Properties: Json;
      Allocation: Json;
      LogicalID?: string;
      Group?: string;
    };
    result: {
      Init: string;
      Tags: Readonly<Record<string, string>>;
    };
  };
  'Flavor.Healthy': {
    params: {
      ID: string;
      Instances?: readonly string[];
    };
    result: {
      Instances: readonly {
        ID: string;
        Health: string;
        Reason: string;
      }[];
      Cluster?: ClusterReport;
    };
  };
  'Flavor.Recover': {
    params: {
      ID: string;
      Instance: string;
      Confirm: string;
    };
    result: {
      ID: string;
      Instance: string;
      Reason: string;
    };
  };
  'Flavor.RotateTokens': {
    params: {
      ID: string;
    };
    result: {
      ID: string;
    };
  };
}
export type Method = keyof Api;
export type Params<M extends Method> = Api[M]['params'];
export type Result<M extends Method> = Api[M]['result'];

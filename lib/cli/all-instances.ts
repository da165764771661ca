import type { ApiParams, ApiResult } from '../app/api-types.js';

type Described = ApiResult<'Instance.DescribeInstances'>;
type Asked = ApiParams<'Instance.DescribeInstances'>;

/** Reads every page of `Instance.DescribeInstances`, and returns the instances as one result. */
export const describeAllInstances = async (
  ask: (params: Asked) => Promise<Described>,
  params: Asked,
): Promise<Described> => {
  const pages = [await ask({ ...params, Limit: PAGE })];
  for (let After = pages[0]?.Next; After !== undefined; After = pages.at(-1)?.Next)
    pages.push(await ask({ ...params, Limit: PAGE, After }));
  return { Instances: pages.flatMap(({ Instances }) => Instances) };
};

const PAGE = 10_000;
